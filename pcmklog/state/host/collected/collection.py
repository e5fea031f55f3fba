"""Which collector saved the files of a node, and what it cut or left out.

Source: sos 4.12.0 sos/report/__init__.py and plugins/__init__.py; supportutils 3.2.12 bin/supportconfig.rc.
"""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pcmklog.bundle.kinds import SOSREPORT, SUPPORTCONFIG
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import group_rows
from pcmklog.model import UNUSED_FILE
from pcmklog.state.host.collected.outputs import MAX_LINE_LENGTH, CommandOutput, read_outputs
from pcmklog.store import Row, Store, once
from pcmklog.words import NOBODY, list_first

SOS_LOG = CommandOutput(compile_lazily(r"(?:^|[/!])sos_logs/(?:ui|sos)\.log$"))
TIMEOUT = compile_lazily(r"\bPlugin (\w+) timed out|\[plugin:(\w+)\] command '.*' timed out")
SECTION = compile_lazily(r"\.txt![^!/]+/")
TAIL_LINES = 502  # the last 500 of a log, and the two empty ones that end a section of supportconfig
MAX_NAMED = 3


class Omissions(NamedTuple):
    """The files of a node of which a collector kept only the end, the logs first, and its plugins that timed out."""

    cut_files: list[Row]
    plugins: list[str]


def is_section(source: Row) -> bool:
    """Return whether a file is part of a text of supportconfig: it has lost its time, and by default its comments."""
    return SECTION.search(source.path) is not None


def has_original_lines(store: Store, node: str | None, path: str) -> bool:
    """Return whether the lines of a node's file have the same numbers in the bundle."""
    copies = (row for row in store.sources if row.node == node and row.path.endswith(path.lstrip("/")))
    return not any(map(is_section, copies))


@once
def map_collectors(store: Store) -> Mapping[str | None, str]:
    """Return `sosreport` or `supportconfig` for the nodes that one of them ran on."""
    collectors = {}
    for node, rows in group_rows(store.sources, "node").items():
        if any(SOSREPORT.search(row.path) for row in rows):
            collectors[node] = "sosreport"
        elif any(is_section(row) or SUPPORTCONFIG.search(row.path) for row in rows):
            collectors[node] = "supportconfig"
    return collectors


@once
def map_omissions(store: Store) -> Mapping[str | None, Omissions]:
    """Return what is missing, for the nodes that miss something."""
    found: dict[str | None, Omissions] = {}
    for source in sorted(filter(_is_cut, store.sources), key=lambda row: (row.role != "log", row.path)):
        found.setdefault(source.node, Omissions([], [])).cut_files.append(source)
    for source, lines in read_outputs(store, SOS_LOG):
        for timeout in filter(None, (TIMEOUT.search(text[:MAX_LINE_LENGTH]) for text in lines)):
            found.setdefault(source.node, Omissions([], [])).plugins.append(timeout[1] or timeout[2])
    return found


def describe_omissions(store: Store, node: str | None) -> Iterator[str]:
    """Yield a sentence for each kind of omission on a node."""
    files, plugins = map_omissions(store).get(node, Omissions([], []))
    where = "" if node in (None, NOBODY) else f" on {node}"
    if files:
        names = list_first([*dict.fromkeys(row.path.rpartition("/")[2] for row in files)], MAX_NAMED)
        kept = "supportconfig kept only the last 500 lines" if is_section(files[0]) else "sos kept only the end"
        yield f"Files were cut{where}: {kept} of {names}."
    if plugins := sorted({*plugins}):
        names = f"plugin{'s' * (len(plugins) > 1)} {list_first(plugins, MAX_NAMED)}"
        yield f"The sosreport{where} is incomplete: the {names} timed out."


def summarize_omissions(store: Store) -> str:
    """Return one line on the nodes with a cut log or a plugin that timed out; nothing if there are none."""
    nodes = [
        "a node" if node is None or node == NOBODY else node
        for node, (files, plugins) in map_omissions(store).items()
        if plugins or files[0].role == "log"
    ]
    return f"Cut or incomplete: the collection of {list_first(nodes, MAX_NAMED)}." if nodes else ""


def summarize_unused_files(store: Store) -> str:
    """Return which logs, configuration or status output pcmklog chose not to analyse; nothing if it used all."""
    notes = sorted((note.path, note.text) for note in store.table("note") if note.code == UNUSED_FILE)
    if not notes:
        return ""
    (path, reason), *others = notes
    if not others:
        return f"{path}: {reason} To analyse it anyway, name it on the command line."
    more = others[0][0] if len(others) == 1 else f"{len(others)} other files"
    return f"{path}: {reason} pcmklog also skipped {more}. To analyse a skipped file, name it on the command line."


def _is_cut(source: Row) -> bool:
    is_tail = is_section(source) and source.lines == TAIL_LINES and "!var/log/" in source.path
    return bool(is_tail or source.path.endswith(".tailed"))
