"""Set aside the files that do not describe the cluster: test data, quotations in documents, and other clusters' files.

Neither a path nor a file shows this on its own, so the decision is made after the whole bundle was read.  A file that
is set aside stays in the store as plain text, so it can still be shown and searched.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.classify import LOG_NAME
from pcmklog.ingest.files.excerpts import MAX_EXCERPT_LINES
from pcmklog.ingest.files.locations import (
    FOREIGN_NOTE,
    SOFTWARE_NOTE,
    find_software_directory,
    find_sosreport_roots,
    flatten_path,
    is_collected,
    is_in_doubtful_place,
)
from pcmklog.model import STATUS_FORMAT, UNUSED_FILE, Note
from pcmklog.store import Row, Store

FOREIGN = "pcmklog skipped this file because it seems to describe another cluster."
SOFTWARE = "pcmklog skipped this file because it is among the tests, examples or documents of a program."
QUOTED = "pcmklog skipped the log lines in this file because it is a document that only quotes them."
SEARCHED_LINES = 2000
WORD = compile_lazily(r"[\w-]+")
# A line that begins with a capital letter and has five words in a row, but no time of day and no field of a log record.
SENTENCE = compile_lazily(
    r"(?!.*(?:\d:\d\d:\d\d|: +\S|\w=))(?:[#>*-]+ |\d+[.)] )?[A-ZÀ-Þ].*?(?:[^\W\d_]+,? ){4}[^\W\d_]"
)
TITLE = compile_lazily(r"(?:#+ )?[A-ZÀ-Þ][\w ,'-]*[:.]?\s*$")
NODE_STATUS = compile_lazily(r"Current DC: (?!NONE)|Online: \[|Failed (?:Resource )?Actions:")
MAX_SENTENCE_CHARS = 300  # that are examined
DOCUMENT_NAME = compile_lazily(r"\.(?:md|rst|adoc)$|(?:^|/)README[^/]*$")
MAX_QUOTED_PER_SENTENCE = 10  # lines; a longer log with a few words of introduction is still a log
FILES = "select id, path, role, format, lines, parsed, first_line, first_local from source order by id"
# The node names in each file.  The `origin` of a name is `speaker` if a cluster daemon logged under that name, `host`
# if it comes from the machine's `hostname` file, and `member` if the cluster's configuration lists it.
NAMES = r"""
select r.source, r.host as name, 'speaker' as origin from raw_event r join daemon d on d.name = r.daemon
where d.family <> 'system' and r.host not in ('', 'localhost') group by all
union all
select source, value, case file when 'hostname' then 'host' else 'member' end from setting
where (file = 'hostname' and path = 'hostname')
   or (file = 'corosync.conf' and regexp_matches(path, '^nodelist\.node\[\d+\]\.name$'))
   or (file = 'cluster.conf' and regexp_matches(path, 'clusternode\[\d+\]\.name$'))
   or (file = 'cib.xml' and regexp_matches(path, '^node\[\d+\]\.uname$'))
"""
CLUSTER_LOGS = """
select distinct r.source from raw_event r join daemon d on d.name = r.daemon where d.family <> 'system'
"""
CLUSTER_SETTINGS = "select distinct source from setting where file in ('corosync.conf', 'cluster.conf', 'cib.xml')"
MAKE_TEXT = """
update source set role = 'text', format = ?, host = null, parsed = 0, continued = 0, unknown = 0, note = ?,
  first_year = null, first_local = null, first_zone = null, last_year = null, last_local = null, last_zone = null
where id in (select unnest(?::integer[]))
"""
# A note that a file is damaged would make the analysis incomplete, although the file is not used.
DROP_NOTES = """
delete from note where code in ('LOG004', 'cib-unread', 'cib-incomplete')
  and path in (select path from source where id in (select unnest(?::integer[])))
"""


def set_foreign_files_aside(store: Store, named_paths: Collection[str]) -> bool:
    """Turn the files that do not describe the cluster into plain text, except those that the user named.

    Return whether any log, configuration or status output is left.
    """
    files = store.rows(FILES)
    roots = find_sosreport_roots(row.path for row in files)
    unnamed = [row for row in files if row.path not in named_paths]
    used = [row for row in files if _is_evidence(row)]

    software = _select_software(store, unnamed, used, roots)
    _set_aside(store, software, SOFTWARE_NOTE, SOFTWARE)
    used = _exclude(used, software)

    documents = _select_documents(store, used, named_paths)
    in_doubtful_place = [row for row in used if row.path not in named_paths and is_in_doubtful_place(row.path, roots)]
    foreign = _select_foreign(store, [*_exclude(in_doubtful_place, documents), *documents])
    _set_aside(store, foreign, FOREIGN_NOTE, FOREIGN)
    _set_quotations_aside(store, _exclude(documents, foreign))
    return bool(used)


def _is_evidence(source: Row) -> bool:
    return source.role in ("log", "config") or source.format in (STATUS_FORMAT, "scheduler input")


def _exclude(sources: list[Row], excluded: Iterable[Row]) -> list[Row]:
    ids = {source.id for source in excluded}
    return [source for source in sources if source.id not in ids]


def _set_aside(store: Store, sources: list[Row], label: str, reason: str) -> None:
    """Turn files into plain text, with a note on each that would otherwise have been analysed."""
    if not sources:
        return
    ids = [source.id for source in sources]
    for table in ("raw_event", "raw_shape", "setting", "config_error"):
        store.execute(f"delete from {table} where source in (select unnest(?::integer[]))", ids)  # noqa: S608
    store.execute(MAKE_TEXT, None, label, ids)
    store.execute(DROP_NOTES, ids)
    store.add_notes(Note(UNUSED_FILE, source.path, reason) for source in sources if _is_evidence(source))


def _select_software(store: Store, files: list[Row], evidence: list[Row], sosreport_roots: set[str]) -> list[Row]:
    """Return the files in directories of test data, examples and documentation.

    Customers also choose names such as `test_data` for a directory with the logs of their nodes.  Such a directory is
    accepted, and the directories below it are then judged in the same way.
    """
    accepted: set[str] = set()
    software = files
    while True:
        directories = {row.id: find_software_directory(row.path, accepted) for row in software}
        software = [row for row in software if directories[row.id]]
        if not software:
            return []
        inside: dict[str, list[Row]] = defaultdict(list)
        for row in evidence:
            inside[directories.get(row.id, "")].append(row)
        others = inside.pop("", [])
        cluster_directories = _select_cluster_directories(store, inside, others, sosreport_roots)
        if not cluster_directories:
            return [row for row in software if not is_collected(row.path)]
        accepted |= cluster_directories


def _select_cluster_directories(
    store: Store, inside: dict[str, list[Row]], others: list[Row], sosreport_roots: set[str]
) -> set[str]:
    """Return the directories that hold files of the cluster, although their names suggest test data or examples.

    `inside` has the logs, configuration and status output in each such directory, and `others` has those elsewhere.
    """
    if not inside:
        return set()
    names = store.rows(NAMES)
    other_ids = {row.id for row in others}
    members = {_shorten(row.name) for row in names if row.source in other_ids and row.origin != "host"}
    with_member_lines = {row.source for row in names if row.origin == "speaker" and _shorten(row.name) in members}

    def has_node_logs(directory: str) -> bool:
        if any(directory.startswith(root) and directory != root for root in sosreport_roots):
            return False  # the directory is a part of one node's file system
        logs = [row for row in inside[directory] if row.role == "log"]
        return any(not members or is_collected(row.path) or row.id in with_member_lines for row in logs)

    if with_logs := set(filter(has_node_logs, inside)):
        return with_logs
    # Configuration or status output without logs is the bundle if there is nothing else.
    return set() if others else set(inside)


def _select_documents(store: Store, evidence: list[Row], named_paths: Collection[str]) -> list[Row]:
    """Return the runbooks, tickets and other documents with log lines or status output, if there are real logs too."""
    if len(evidence) < 2:
        return []
    documents = [row for row in evidence if row.path not in named_paths and _is_document(store, row)]
    if not documents:
        return []
    cluster_logs = {row.source for row in store.rows(CLUSTER_LOGS)}
    logs = [row for row in _exclude(evidence, documents) if row.id in cluster_logs]
    # A short excerpt does not count as a real log, because a person selected its lines just like those of a quotation.
    has_collected_log = any("/" in row.path and LOG_NAME.search(row.path) for row in logs)
    has_real_logs = has_collected_log or sum(row.lines for row in logs) > MAX_EXCERPT_LINES
    return documents if has_real_logs else []


def _is_document(store: Store, source: Row) -> bool:
    """Return whether a person wrote a file and put log lines or status output between the sentences."""
    path = flatten_path(source.path)
    is_section = source.first_line > 1
    if source.role not in ("log", "text") or is_section or is_collected(path) or LOG_NAME.search(path):
        return False
    if source.parsed > SEARCHED_LINES:
        return False
    lines = [line[:MAX_SENTENCE_CHARS] for line in store.raw_lines(source.id, 1, SEARCHED_LINES)]
    if source.role == "log" and source.parsed <= MAX_EXCERPT_LINES:
        has_title = any(map(TITLE.match, lines[:1]))
        if DOCUMENT_NAME.search(path) or (has_title and source.first_local is None):
            return True
    if source.role == "text" and not any(map(NODE_STATUS.search, lines)):
        return False  # without the names of nodes, nothing shows which cluster an output describes
    sentences = sum(SENTENCE.match(line) is not None for line in lines)
    return sentences > 0 and source.parsed <= sentences * MAX_QUOTED_PER_SENTENCE


def _set_quotations_aside(store: Store, documents: list[Row]) -> None:
    """Drop the log lines that documents quote.  Their status output and configuration still count."""
    if not documents:
        return
    from pcmklog.parsers import status  # noqa: PLC0415 - an ordinary log does not need it

    names = store.rows(NAMES)
    document_ids = {row.id for row in documents}
    others = [row for row in names if row.source not in document_ids]
    logged = {_shorten(row.name) for row in others if row.origin == "speaker"}
    unlogged = {_shorten(row.name) for row in others if row.origin == "member"} - logged
    # A ticket can have the only lines of a member whose logs were not collected.
    only_witnesses = {row.source for row in names if row.origin == "speaker" and _shorten(row.name) in unlogged}
    for source in documents:
        if source.role != "log" or source.id in only_witnesses:
            continue
        text = "\n".join(store.raw_lines(source.id, 1, SEARCHED_LINES))
        has_status = status.is_status(text.encode(errors="replace")) and _mentions_cluster(text, others)
        for table in ("raw_event", "raw_shape"):
            store.execute(f"delete from {table} where source = ?", source.id)  # noqa: S608
        store.execute(MAKE_TEXT, STATUS_FORMAT if has_status else None, FOREIGN_NOTE, [source.id])
        store.add_notes([Note(UNUSED_FILE, source.path, QUOTED)])


def _select_foreign(store: Store, doubtful: list[Row]) -> list[Row]:
    """Return the doubtful files that describe some cluster, but not the cluster of the other files."""
    if not doubtful:
        return []
    doubtful_ids = {source.id for source in doubtful}
    names = store.rows(NAMES)
    trusted = [row for row in names if row.source not in doubtful_ids]
    if all(row.origin == "host" for row in trusted):  # the other files show no cluster, as on a log server
        return []
    members = {_shorten(row.name) for row in trusted}
    configurations = {row.source for row in store.rows(CLUSTER_SETTINGS)}
    foreign = []
    for source in doubtful:
        if source.role == "log":
            speakers = {_shorten(row.name) for row in names if row.source == source.id and row.origin == "speaker"}
            is_foreign = bool(speakers) and speakers.isdisjoint(members)
        elif source.role == "text" or source.id in configurations:
            is_foreign = not _mentions_cluster("\n".join(store.raw_lines(source.id, 1, SEARCHED_LINES)), trusted)
        else:
            is_foreign = False
        if is_foreign:
            foreign.append(source)
    return foreign


def _mentions_cluster(text: str, names: list[Row]) -> bool:
    """Return whether a text mentions one of the bundle's hosts, or two members of its cluster."""
    hosts = {_shorten(row.name) for row in names if row.origin != "member"}
    members = {_shorten(row.name) for row in names}
    words = {*WORD.findall(text.lower())}
    # One member alone proves little, because examples and default files have names such as `node1`.
    return not words.isdisjoint(hosts) or len(words & members) >= min(2, len(members))


def _shorten(name: str) -> str:
    return name.partition(".")[0].lower()
