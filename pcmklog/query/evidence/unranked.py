"""Collect three lists that are in order of time instead of ranked.

These are the timeline, the commands that acted on the cluster before or after its period, and the log before the
failure.  A ranked list leaves open what it has omitted, so a careful reader searches for exactly these next.
"""

from collections import deque
from collections.abc import Sequence
from math import inf

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import RECENT_ACTIVITY_S
from pcmklog.incidents.grouping.selection import Selection
from pcmklog.ingest.shapes.records import match_header
from pcmklog.model import Evidence, Finding
from pcmklog.parsers.daemons import get_family
from pcmklog.query.evidence.select import LEADS_AFTER_INCIDENT_S, Choice, find_report
from pcmklog.query.evidence.types import UnrankedLists, UnrankedRow
from pcmklog.query.examined import Examined
from pcmklog.query.timeline.line_output import condense_lines
from pcmklog.query.timeline.rawlines import read_placed_lines
from pcmklog.report.narrative.entries import limit_rows, spell_prose, write_entry_lines
from pcmklog.rules.engine.causes import load_graph
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry, load_kinds
from pcmklog.timeline.selection import FoldedEntry, fold_repeats, select_period
from pcmklog.words import NOBODY, clock, format_iso

LOG_MARGIN_S = 60.0  # around an incident, in which timeline entries and lines are listed
MAX_COMMANDS = 100  # before the incident, and again after it
MAX_LOG_LINES = 200  # the latest; a text has room for fewer


def collect_unranked(done: Examined, choice: Choice) -> UnrankedLists | None:
    """Return the lists for an incident or a time range; None if the subject has no time."""
    if choice.span:
        since, until = choice.span
        return _collect_entries(
            done.store, _select_usual(done.store, since, until), since, until + LEADS_AFTER_INCIDENT_S
        )
    incident = choice.incident
    if incident is None or incident.began is None:
        return None
    store, findings = done.find_cluster(incident.findings[0])
    ended = incident.recovered or incident.ended or incident.began
    if report := find_report(choice):
        entries = Selection(store, report).entries
    else:
        entries = _select_usual(store, incident.began - LOG_MARGIN_S, ended + LOG_MARGIN_S)
    lists = _collect_entries(
        store, entries, incident.began, inf if incident.is_open else ended + LEADS_AFTER_INCIDENT_S
    )
    failure = _find_first_failure([finding for finding in findings if finding.id in incident.findings])
    node = failure.node if failure and failure.node != NOBODY else None
    at = max(incident.began, failure.at or -inf) if failure else incident.began
    lists["log"] = _read_log(store, node, at)
    return lists


def _select_usual(store: Store, since: float, until: float) -> list[Entry]:
    return [entry for entry in select_period(read_timeline(store), since, until) if not entry.is_routine]


def _collect_entries(store: Store, entries: Sequence[Entry], began: float, until: float) -> UnrankedLists:
    """Return a timeline, and the administration that it lacks from a day before it `began`."""
    shown = set(entries)
    around = _select_usual(store, began - RECENT_ACTIVITY_S, until)
    acts = [entry for entry in around if load_kinds()[entry.kind].subject == "administration" and entry not in shown]
    timeline, commands = [*fold_repeats(entries)], [*fold_repeats(acts)]
    return {
        "timeline": _write_entries(store, limit_rows(timeline)),
        "timeline_count": len(timeline),
        "commands": _write_entries(store, _select_nearest(commands, began)),
        "command_count": len(commands),
        "log": [],
    }


def _select_nearest(commands: Sequence[FoldedEntry], at: float) -> Sequence[FoldedEntry]:
    place = sum(folded.entry.ts <= at for folded in commands)
    return commands[max(place - MAX_COMMANDS, 0) : place + MAX_COMMANDS]


def _find_first_failure(findings: Sequence[Finding]) -> Finding | None:
    """Return the earliest failure.  A wait comes last, because it is dated by its beginning."""
    failures = (finding for finding in findings if finding.at is not None and finding.severity != "info")
    return min(
        failures, key=lambda finding: (finding.code in load_graph().lasting, unknown_first(finding.at)), default=None
    )


def _write_entries(store: Store, entries: Sequence[FoldedEntry]) -> list[UnrankedRow]:
    rows: list[UnrankedRow] = []
    for folded, row in zip(entries, write_entry_lines(store, entries), strict=True):
        if (line := row["line"]) is None:
            continue
        text = spell_prose(row["text"])
        if folded.repeats:
            text += f" ({1 + len(folded.repeats)} times, the last at {clock(folded.repeats[-1].ts)})"
        if folded.entry.bounds:
            text += " (estimated time)"
        kind = load_kinds()[folded.entry.kind]
        is_key = kind.is_fault or bool(kind.milestone) or kind.subject == "administration"
        rows.append(
            {
                "at": row["at"],
                "node": row["node"],
                "file": line["file"],
                "line": line["line"],
                "text": text,
                "is_key": is_key,
            }
        )
    return rows


def _read_log(store: Store, node: str | None, at: float) -> list[UnrankedRow]:
    """Return the last lines up to a time, of one node or else of all.  Pacemaker's own lines would fill the list."""
    lines = read_placed_lines(store, at - LOG_MARGIN_S, at, [node] if node else [])
    last = deque((line for line in lines if not _is_of_pacemaker(line.text)), MAX_LOG_LINES)
    return [_make_row(line.ts, Evidence(line.node, line.file, line.line, line.text)) for line in condense_lines(last)]


def _is_of_pacemaker(text: str) -> bool:
    header = match_header(text.encode(errors="replace"))
    program = (header.groupdict().get("prog") or b"") if header else b""
    return get_family(program.decode(errors="replace")) == "pacemaker"


def _make_row(at: float | None, line: Evidence) -> UnrankedRow:
    return {"at": format_iso(at), "node": line.node, "file": line.file, "line": line.line, "text": line.text}
