"""Word the timeline of an incident: the entries of its period, and rows for the other lines that its cause cites."""

from collections.abc import Iterator, Sequence
from datetime import datetime
from itertools import pairwise
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.claims import concluded, observed
from pcmklog.incidents.claims.grades import ACTS
from pcmklog.incidents.comparisons.lead import FileWritten, Lead
from pcmklog.incidents.findings.roles import load_finding_roles
from pcmklog.incidents.grouping.cited_events import CitedEvent, is_inferred
from pcmklog.incidents.grouping.concern import Concern
from pcmklog.incidents.grouping.period import find_period, find_places
from pcmklog.incidents.grouping.shown_events import ShownEntry
from pcmklog.model import Evidence, Finding
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.claims import name_claim, word_entry
from pcmklog.report.narrative.comparisons import word_change
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.entries import limit_rows, list_own_places, write_report_rows
from pcmklog.report.narrative.nouns import add_noun
from pcmklog.report.narrative.prose import locate, make_sentence, quote_line, say
from pcmklog.report.narrative.types import EventLine, Prose
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.nodes.absences import find_absence
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Details, Entry, Proof, load_kinds
from pcmklog.words import NOBODY, format_iso

ROLES = ("cause", "repair", "trigger", "exposure", "worse", "change", "fault")
"""A row that shows several cited events gets the first of their roles."""
DATED_BY_LINE = (*ACTS, observed.Observed, observed.PacemakerStarted, observed.ShutdownRequested)
COROSYNC_START = ("software-started", "Corosync")
STARTUP_STEPS = ("booted", "software-started", "node-joined", "node-rejoined", "quorum-gained", "dc-changed")
STARTUP_STEPS_S = 60.0  # from the first of these steps to the last
CHANGES_ON_NODE = ("command", "task", "package-changed")
CHANGE_ROLLOUT_S = 60.0  # from the first node on which a change is made to the last
SHUT_DOWN_BUT_UNCLEAN = "The status output listed this node as unclean, although it had shut down in an orderly way"


class IncidentRow(NamedTuple):
    """A row of an incident's timeline, with the entries that it stands for and the lines that the diagnosis cites."""

    line: EventLine
    entries: Sequence[Entry]
    cited: Sequence[Proof]
    is_omission: bool = False  # it says that a step of a startup or shutdown did not happen


def list_incident_rows(case: IncidentContext) -> list[IncidentRow]:
    """Return the rows in order of time."""
    shown = case.shown_events
    lines = write_report_rows(case.store, [entry.folded for entry in shown.entries])
    rows = [_mark_entry(line, entry) for line, entry in zip(lines, limit_rows(shown.entries), strict=True)]
    for row in _list_evidence_rows(case, shown.unmatched, tuple(rows)):
        if row.is_omission and (last_step := _find_end_of_startup(row, rows)) is not None:
            row.line["at"] = rows[last_step].line["at"]
            rows.insert(last_step + 1, row)
        else:
            rows.insert(_find_place(row.line, [other.line for other in rows]), row)
    _count_skipped_events(case, [row.line for row in rows])
    concern = Concern(case.store, case.report)
    for row in rows:
        is_cited = not row.entries or row.cited or row.line["findings"]
        if not (is_cited or any(map(concern.includes, row.entries))):
            row.line["is_omitted"] = True
        add_noun(row.line, case.report)
    _mark_same_changes(rows)
    return rows


def _mark_same_changes(rows: Sequence[IncidentRow]) -> None:
    """Mark the rows of a change that was made on one node after the other, unless the cluster reacted in between."""
    runs: dict[tuple[str, Details], list[int]] = {}
    for place, row in enumerate(rows):
        entry = row.entries[0] if len(row.entries) == 1 else None
        if entry is None or entry.kind not in CHANGES_ON_NODE:
            continue
        earlier = runs.setdefault((entry.kind, entry.details), [])
        if earlier and _continues_runs(rows, earlier, place):
            rows[earlier[0]].line["same_change"] = row.line["same_change"] = earlier[0]
        else:
            earlier.clear()
        earlier.append(place)


def _continues_runs(rows: Sequence[IncidentRow], earlier: Sequence[int], place: int) -> bool:
    entry = rows[place].entries[0]
    seconds = entry.ts - rows[earlier[0]].entries[0].ts
    if seconds > CHANGE_ROLLOUT_S or any(rows[other].line["node"] == entry.node for other in earlier):
        return False
    between = (row.line for row in rows[earlier[0] : place] if not row.line.get("is_omitted"))
    return seconds <= SAME_MOMENT_S or all(line.get("subject") == "administration" for line in between)


def _find_end_of_startup(omission: IncidentRow, rows: Sequence[IncidentRow]) -> int | None:
    """Return the place of the last row of the startup that lacks a step; None if no startup dates the omission.

    A finding is dated by the beginning of that startup, but the step is missing only after the other steps.
    """
    at, node, last = _parse_time(omission.line["at"]), omission.line["node"], None
    for place, row in enumerate(rows):
        if not row.entries or node not in (None, row.line["node"]):
            continue
        entry = row.entries[0]
        if last is None:
            is_beginning = entry.kind == "booted" or (entry.kind, entry.details.program) == COROSYNC_START
            if is_beginning and abs(entry.ts - at) <= SAME_MOMENT_S:
                last = place
        elif entry.kind in STARTUP_STEPS and entry.ts - at <= STARTUP_STEPS_S:
            last = place
        else:
            break
    return last


def _find_place(evidence: EventLine, lines: Sequence[EventLine]) -> int:
    """Return where a row of evidence belongs.  The entries keep their order, which whole seconds do not give."""
    logged_earlier = [place for place, other in enumerate(lines) if _is_logged_just_before(other, evidence)]
    first = logged_earlier[-1] + 1 if logged_earlier else 0
    for place in range(first, len(lines)):
        if _precedes(evidence, lines[place]) or _is_logged_just_before(evidence, lines[place]):
            return place
    return len(lines)


def _is_logged_just_before(first: EventLine, second: EventLine) -> bool:
    """Return whether two rows have the same time, and the line of the first stands before the other in one file."""
    earlier, later = first["line"], second["line"]
    if first["at"] != second["at"] or not (earlier and later):
        return False
    return bool(earlier["file"] == later["file"] and earlier["line"] < later["line"])


def _parse_time(at: str) -> float:
    return datetime.fromisoformat(at).timestamp()


def _count_skipped_events(case: IncidentContext, lines: Sequence[EventLine]) -> None:
    """Note how many events lie between the period and a cited change that was made much earlier or later."""
    period, timeline = find_period(case.store, case.report), read_timeline(case.store)
    for earlier, later in pairwise(lines):
        since = _parse_time(earlier.get("last") or earlier["at"])
        until = _parse_time(later["at"])
        if period and (since < period.since - 1 or until > period.until + 1):
            between = find_places(timeline, since + SAME_MOMENT_S + 1, until - SAME_MOMENT_S - 1)
            if count := sum(not timeline[place].is_routine for place in between):
                later["left_out_before"] = count


def _precedes(evidence: EventLine, other: EventLine) -> bool:
    """Return whether a row of evidence stands before another row.  At the same time, a cause comes first."""
    if evidence["at"] == other["at"]:
        return evidence.get("role") != "fault" and other.get("role") not in ("cause", "trigger")
    return evidence["at"] < other["at"]


def _mark_entry(line: EventLine, shown: ShownEntry) -> IncidentRow:
    """Add to the row of an entry which part it has in the incident."""
    entry = shown.folded.entry
    roles = {event.role for event in shown.events if not isinstance(event.subject, observed.Found)}
    if role := next((role for role in ROLES if role in roles), ""):
        line["role"] = role
    is_act = load_kinds()[entry.kind].subject == "administration"
    line["is_cause"] = is_act and role in ("cause", "repair")
    line["findings"] = [finding.id for finding in shown.findings]
    cited = [proof for event in shown.events for proof in event.proofs]
    return IncidentRow(line, (entry, *shown.folded.repeats), cited)


def _list_evidence_rows(
    case: IncidentContext, events: Sequence[CitedEvent], entry_rows: Sequence[IncidentRow]
) -> Iterator[IncidentRow]:
    """Yield a row for each cited event that no other row shows.  A command stands for its effects."""
    cited = {proof for row in entry_rows for proof in row.cited}
    places = _list_shown_places(entry_rows)
    acts: list[CitedEvent] = []
    others = [event for event in events if not event.is_omission]
    for event in sorted(others, key=lambda event: not isinstance(event.subject, observed.CommandRun)):
        is_known_act = event.is_act and any(_is_same_act(event, act) for act in acts)
        if is_known_act or not cited.isdisjoint(event.proofs[:1]):
            continue
        line = _write_evidence(case, event)
        if line and not (line["line"] and line["line"] in places):
            cited.update(event.proofs[:1])
            if event.is_act:
                acts.append(event)
            yield IncidentRow(line, (), event.proofs)
    yield from _list_omission_rows(case, [event for event in events if event.is_omission], entry_rows)


def _list_shown_places(entry_rows: Sequence[IncidentRow]) -> list[object]:
    """Return the lines that need no further row.  The row of a mere start does not say what was wrong with it."""
    lines = (row.line for row in entry_rows if row.line["kind"] != "service-started")
    return [place for line in lines for place in list_own_places(line)]


def _list_omission_rows(
    case: IncidentContext, events: Sequence[CitedEvent], entry_rows: Sequence[IncidentRow]
) -> Iterator[IncidentRow]:
    """Yield a row for each step that did not happen, unless the row of a failure already cites the same line."""
    failures = [row.line for row in entry_rows if row.line["is_fault"]]
    places = [place for line in failures for place in list_own_places(line)]
    commands = [row.line["line"] for row in entry_rows if row.line["kind"] == "command"]
    shown = {finding for line in failures for finding in line["findings"]}
    for event in events:
        line = _write_evidence(case, event)
        if line and shown.isdisjoint(line["findings"]) and line["line"] not in places:
            shown.update(line["findings"])
            is_of_command = line["line"] in commands  # so its time is not that of a whole startup
            if is_of_command:
                line["is_inferred"] = True
            yield IncidentRow(line, (), event.proofs, is_omission=not is_of_command)


def _is_same_act(event: CitedEvent, other: CitedEvent) -> bool:
    return abs(event.at - other.at) <= SAME_MOMENT_S and event.node in (None, other.node)


def _write_evidence(case: IncidentContext, event: CitedEvent) -> EventLine | None:
    """Return the row of a cited event; None for a state or a conclusion, which no line dates."""
    subject, at = event.subject, event.at
    line = case.report.read_line(event.proofs[0]) if event.proofs else None
    if isinstance(subject, Lead):
        text = make_sentence(word_change(subject))
        if isinstance(subject.subject, FileWritten):  # only the time of the file shows the change
            line = None
    elif isinstance(subject, observed.Found):
        at, line, text = _word_finding(case, subject.finding, event)
    else:
        text = _word_claim(case, event, line)
    if not text or (stamp := format_iso(at)) is None:
        return None
    node = event.node or (line.node if line else None)
    finding = subject.finding if isinstance(subject, observed.Found) else None
    return {
        "at": stamp,
        "node": None if node == NOBODY else node,
        "text": text,
        "line": locate(line) if line else None,
        "is_milestone": False,
        "is_cause": event.role in ("cause", "repair") and finding is None,
        "is_estimate": False,
        "is_fault": finding is not None,
        "is_inferred": line is not None and _is_inferred(case, event),
        "role": event.role,
        "findings": [finding.id] if finding else [],
    }


def _word_finding(case: IncidentContext, finding: Finding, event: CitedEvent) -> tuple[float, Evidence | None, Prose]:
    """Return the time, line and text of a finding.  If its line is of another time, the line is quoted."""
    at, line = case.locate_event(finding)
    if at is None or line is None:
        return event.at, None, []
    if _is_unclean_after_shutdown(case, finding):
        return at, line, say(SHUT_DOWN_BUT_UNCLEAN)
    has_own_sentence = is_inferred(finding) or abs(at - event.at) <= SAME_MOMENT_S
    proof = next(proof for proof in finding.evidence if case.report.read_line(proof) == line)
    logged = None if has_own_sentence else _find_logged_time(case, proof)
    if logged is None:  # status output has one time for all its lines
        return at, line, findings.word_row(finding, finding.node)
    return logged, line, _quote(line)


def _is_unclean_after_shutdown(case: IncidentContext, finding: Finding) -> bool:
    """Return whether a status calls a node unclean only because the restarted cluster has not seen it yet."""
    if finding.code not in load_graph().node_losses or finding.variant != "unclean" or finding.node is None:
        return False
    absence = find_absence(case.store, finding.node, finding.at)
    return absence is not None and absence.is_planned and absence.rejoined is None and absence.lost is None


def _word_claim(case: IncidentContext, event: CitedEvent, line: Evidence | None) -> Prose:
    claim = event.subject
    if isinstance(claim, observed.ProgramLogged):
        return make_sentence(name_claim(claim, line)) if claim is case.cause else []
    if isinstance(claim, DATED_BY_LINE):
        return make_sentence(name_claim(claim))
    if isinstance(claim, concluded.EffectStands):
        return make_sentence(word_entry(claim, "text"))
    if isinstance(claim, concluded.Conclusion) and (text := word_entry(claim, "event")):
        return make_sentence(text)
    is_aggravation = isinstance(claim, observed.RuleStates) and event.role == "worse"
    if line and (claim is case.cause or is_aggravation) and _is_logged_at_its_time(case, event):
        return _quote(line)
    return []


def _is_logged_at_its_time(case: IncidentContext, event: CitedEvent) -> bool:
    """Return whether the first line of an event is a log message from the time of that event."""
    proof = event.proofs[0]
    if isinstance(proof, int):
        logged = _find_logged_time(case, proof)
        return logged is not None and abs(logged - event.at) <= SAME_MOMENT_S
    near = read_lines(case.store, event.node, event.at - SAME_MOMENT_S, event.at + SAME_MOMENT_S)
    return any(line.proof == proof for line in near)


def _quote(line: Evidence) -> Prose:
    return say("The log contains <message>", message=quote_line(line))


def _find_logged_time(case: IncidentContext, proof: Proof) -> float | None:
    event = case.store.known({proof}).get(proof) if isinstance(proof, int) else None
    return event.ts if event else None


def _is_inferred(case: IncidentContext, event: CitedEvent) -> bool:
    """Return whether an event is only concluded from its line, which is of another time or belongs to a file."""
    proof = event.proofs[0]
    if isinstance(event.subject, observed.Found):  # a line of a status output states its finding
        is_last_line = event.subject.finding.code in load_finding_roles()["dated_by_last_line"]
        return is_inferred(event.subject.finding) and (isinstance(proof, int) or is_last_line)
    if isinstance(event.subject, Lead):
        return False
    if not isinstance(proof, int):
        return isinstance(event.subject, concluded.EffectStands) and proof.line <= 1
    logged = _find_logged_time(case, proof)
    return logged is not None and abs(logged - event.at) > SAME_MOMENT_S
