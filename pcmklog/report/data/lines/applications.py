"""Tell the lines of applications from those of the cluster, to name their logs or to leave them out.

An application is any program but the cluster's daemons, tools and agents, the kernel, systemd and the daemons for time,
storage and logging: it may write into a log of its own, into syslog or into the journal.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Container, Iterator, Sequence
from functools import lru_cache

from pcmklog.bundle.files import SCHEDULER_INPUT
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.shapes.records import split_cut_header, split_known_header
from pcmklog.model import Evidence, Section
from pcmklog.parsers import clean_block, daemons
from pcmklog.state.host.logs.service_logs import find_service_logs, find_undated_logs
from pcmklog.state.host.logs.system_logs import AGENT_OUTPUT
from pcmklog.store import Store, once

LineFilter = Callable[[Section], bool]
LEFT_OUT = "[line of an application left out]"
OWN_NAME = compile_lazily(r"[\w.-]+\([\w.:@-]+\)|crmsh(?:\.\w+)*|systemd-(?!cat$|run$|nspawn$)[\w-]+|\([\w.@-]+\)")
"""A resource agent, which logs as NAME(RESOURCE), a module of crmsh, a part of systemd that relays nothing, or a child
of systemd, which logs as (PROGRAM) until it has executed that."""
OUTPUT_MARKS = tuple(mark.decode() for mark in AGENT_OUTPUT)
OUTPUT_NAME = "output of agents"


def identify_application(program: str, text: str) -> str | None:
    """Return the application that wrote a line of a system log, "" if that is unknown, or None if none did.

    What an agent printed counts, since it may be anything that its service said.

    >>> [identify_application(program, "") for program in ("nginx", "pgsql(db)", "kernel", "docker", "", "(nginx)")]
    ['nginx', None, None, 'docker', '', None]
    """
    if not _is_own(program):
        return program
    for mark in OUTPUT_MARKS:
        if mark in text:
            return OUTPUT_NAME
    return None


@once
def find_application_logs(store: Store) -> frozenset[str]:
    """Return the paths of the files in which every line is an application's."""
    digests = {row.digest for row in (*(log.source for log in find_service_logs(store)), *find_undated_logs(store))}
    return frozenset(row.path for row in store.sources if row.role == "text" and row.digest in digests)


def mask_application_lines(store: Store, report: Section) -> dict[str, list[Section]]:
    """Return the key `context` with a placeholder for each line of an application that is no evidence."""
    cited = {(line["file"], line["line"]) for line in list_evidence(report)}
    return {
        finding: [one | {"lines": hide_application_lines(store, one, cited)} for one in excerpts]
        for finding, excerpts in report["context"].items()
    }


def hide_application_lines(store: Store, excerpt: Section, cited: Container[tuple[str, int]]) -> list[str]:
    """Return the lines of an excerpt, with a placeholder for each one of an application that is not cited."""
    lines = enumerate(zip(excerpt["lines"], _name_writers(store, excerpt), strict=True), excerpt["first_line"])
    return [text if name is None or (excerpt["file"], number) in cited else LEFT_OUT for number, (text, name) in lines]


def make_line_filter(store: Store, report: Section) -> LineFilter:
    """Return a test that passes the lines that a report cites, and those that no application wrote."""
    cited = {(line["file"], line["line"]) for line in list_evidence(report)}
    return lambda line: (line["file"], line["line"]) in cited or name_application(store, line) is None


def allow_any_line(_line: Section) -> bool:
    """Pass every line, for a report that may quote applications."""
    return True


def mask_quoted_lines(store: Store, report: Section) -> Section:
    """Return the key `postmortem` without the lines of applications that it only lists: no finding rests on them."""
    is_allowed = make_line_filter(store, report)

    def mask_incident(incident: Section) -> Section:
        return incident | {
            part: [entry for entry in incident[part] if all(map(is_allowed, entry["lines"]))]
            for part in ("key_lines", "ruled_out", "no_link")
        }

    def mask_pasted(row: Section) -> Section:
        if is_allowed(row["evidence"]):
            return row
        return row | {"evidence": row["evidence"] | {"text": LEFT_OUT}, "meaning": ""}

    masked: Section = {**report["postmortem"]}
    if paste := masked.get("paste"):
        masked["paste"] = paste | {"quoted": [*map(mask_pasted, paste["quoted"])], "step": ""}
    if account := masked.get("line_account"):
        masked["line_account"] = account | {"quoted": [*map(mask_pasted, account["quoted"])]}
    for key in ("incidents", "other_incidents"):
        masked[key] = [*map(mask_incident, masked[key])]
    for key in ("lines", "not_covered"):
        masked[key] = [entry | {"lines": [*filter(is_allowed, entry["lines"])]} for entry in masked[key]]
    return masked


def list_quoted_lines(part: object) -> Iterator[Section]:
    """Yield the lines of the bundle that stand anywhere in a part of a report."""
    if isinstance(part, dict) and part.keys() >= {"file", "line", "text"}:
        yield part
    elif isinstance(part, (dict, list)):
        for value in part.values() if isinstance(part, dict) else part:
            yield from list_quoted_lines(value)


def name_application(store: Store, line: Section) -> str | None:
    """Return the application that wrote a line, or its file if that is unknown; None if no application did."""
    name = next(_name_writers(store, {"file": line["file"], "lines": [line["text"] or ""]}))
    return line["file"].rpartition("/")[2] if name == "" else name


def is_of_application(store: Store, line: Evidence) -> bool:
    """Return whether an application wrote a line, or may have."""
    return name_application(store, line._asdict()) is not None


def list_evidence(report: Section) -> Iterator[Section]:
    """Yield the lines that the findings, diagnoses and notes of a report cite."""
    statements = [one for row in report["incidents"] for one in (row["diagnosis"] or {}).get("statements", ())]
    yield from (line for row in (*report["findings"], *statements) for line in row["evidence"])
    for conclusion in report.get("case_notes", {}).get("conclusions", ()):
        yield from (citation["line"] for citation in conclusion["evidence"] if citation["line"])


def list_application_logs(store: Store, report: Section, raw: Section | None) -> list[Section]:
    """Return the files of which the page has lines of applications, most lines first.

    `programs` are the applications in a system log; a file that belongs to one application has none.
    """
    whole = find_application_logs(store)
    found: dict[str, Counter[str]] = defaultdict(Counter)
    counts = Counter(_list_in_excerpts(store, report))
    if raw:
        counts.update(_count_in_raw_lines(raw, whole))
    for (file, name), count in counts.items():
        if file in whole or name:
            found[file][name or ""] += count
    return [
        {"file": file, "programs": [] if file in whole else [name for name, _ in found[file].most_common()]}
        for file in sorted(found, key=lambda file: (file not in whole, -found[file].total(), file))
    ]


def _list_in_excerpts(store: Store, report: Section) -> Iterator[tuple[str, str | None]]:
    cited = [{"file": line["file"], "lines": [line["text"]]} for line in list_evidence(report)]
    for excerpt in (*cited, *(one for excerpts in report["context"].values() for one in excerpts)):
        names = zip(excerpt["lines"], _name_writers(store, excerpt), strict=True)
        yield from ((excerpt["file"], name) for text, name in names if text != LEFT_OUT)


def _count_in_raw_lines(raw: Section, whole: frozenset[str]) -> Counter[tuple[str, str | None]]:
    files: Sequence[str] = raw["files"]
    examples = dict(zip(raw["like"], raw["texts"], strict=True))
    counts: Counter[tuple[str, str | None]] = Counter()
    for (file, daemon, like), count in Counter(zip(raw["file"], raw["daemon"], raw["like"], strict=True)).items():
        name = "" if files[file] in whole else identify_application(raw["daemons"][daemon], examples[like])
        counts[files[file], name] += count
    return counts


def _name_writers(store: Store, excerpt: Section) -> Iterator[str | None]:
    """Yield the application of each line of an excerpt; one without a header continues the line above it."""
    is_system_log = excerpt["file"] in _find_system_logs(store)
    name = "" if is_system_log or excerpt["file"] in find_application_logs(store) else None
    for text in excerpt["lines"]:
        if is_system_log and (program := _read_program(text)) is not None:
            name = identify_application(program, text)
        yield name


@once
def _find_system_logs(store: Store) -> frozenset[str]:
    paths = (row.path for row in store.sources if row.role not in ("text", "config"))
    return frozenset(path for path in paths if not SCHEDULER_INPUT.search(path))


@lru_cache(4096)
def _read_program(text: str) -> str | None:
    line = text.encode(errors="replace")
    record = split_known_header(line) or split_known_header(clean_block(line + b"\n")[:-1]) or split_cut_header(line)
    return record.program if record else None


@lru_cache(1024)
def _is_own(program: str) -> bool:
    # Supervisors pass on what their containers print, and `journal` is any program that gave no name.
    is_relay = daemons.get_role(program) == "supervisor" or program == "journal"
    return (daemons.is_needed(program) and not is_relay) or OWN_NAME.fullmatch(program) is not None
