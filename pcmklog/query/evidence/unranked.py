"""Collect two lists that are complete instead of ranked: the logged commands, and the log before the failure.

A ranked list leaves open what it has omitted, so a careful reader searches for exactly these two next.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.incidents.diagnosis.citations import read_typed_commands
from pcmklog.ingest.shapes.records import match_header
from pcmklog.model import Evidence, Finding
from pcmklog.parsers.daemons import get_family
from pcmklog.query.evidence.select import AFTERWARDS_S, Choice
from pcmklog.query.evidence.types import UnrankedLists, UnrankedRow
from pcmklog.query.examined import Examined
from pcmklog.query.timeline.brief_lines import condense_lines
from pcmklog.query.timeline.whole_seconds import read_placed_lines
from pcmklog.rules.engine.causes import load_graph
from pcmklog.store import Store
from pcmklog.words import NOBODY, format_iso

COMMANDS_BEFORE_S, LOG_BEFORE_S = 86_400.0, 60.0
MAX_ROWS = 200  # the latest; a text has room for fewer


def collect_unranked(done: Examined, choice: Choice) -> UnrankedLists | None:
    """Return both lists for an incident; None if there is no incident, or it has no time."""
    incident = choice.incident
    if incident is None or incident.began is None:
        return None
    store, findings = done.find_cluster(incident.findings[0])
    own = [finding for finding in findings if finding.id in incident.findings]
    failure = _find_first_failure(own)
    until = inf if incident.is_open else (incident.recovered or incident.ended or incident.began) + AFTERWARDS_S
    commands = [*_list_commands(store, incident.began - COMMANDS_BEFORE_S, until)]
    node = failure.node if failure and failure.node != NOBODY else None
    at = max(incident.began, failure.at or -inf) if failure else incident.began
    return {"commands": commands[-MAX_ROWS:], "command_count": len(commands), "log": _read_log(store, node, at)}


def _find_first_failure(findings: Sequence[Finding]) -> Finding | None:
    """Return the earliest failure.  A wait comes last, because it is dated by its beginning."""
    failures = (finding for finding in findings if finding.at is not None and finding.severity != "info")
    return min(failures, key=lambda finding: (finding.code in load_graph().lasting, finding.at or 0.0), default=None)


def _list_commands(store: Store, since: float, until: float) -> Iterator[UnrankedRow]:
    commands = read_typed_commands(store, since, until, None)[::-1]
    for command, line in zip(commands, store.locate_lines([command.proof for command in commands]), strict=True):
        if line:
            yield _make_row(None if command.is_undated else command.ts, line._replace(text=command.text))


def _read_log(store: Store, node: str | None, at: float) -> list[UnrankedRow]:
    """Return the last lines up to a time, of one node or else of all.  Pacemaker's own lines would fill the list."""
    lines = read_placed_lines(store, at - LOG_BEFORE_S, at, [node] if node else [])
    last = deque((line for line in lines if not _is_of_pacemaker(line.text)), MAX_ROWS)
    return [_make_row(line.ts, Evidence(line.node, line.file, line.line, line.text)) for line in condense_lines(last)]


def _is_of_pacemaker(text: str) -> bool:
    header = match_header(text.encode(errors="replace"))
    program = (header.groupdict().get("prog") or b"") if header else b""
    return get_family(program.decode(errors="replace")) == "pacemaker"


def _make_row(at: float | None, line: Evidence) -> UnrankedRow:
    return {"at": format_iso(at), "node": line.node, "file": line.file, "line": line.line, "text": line.text}
