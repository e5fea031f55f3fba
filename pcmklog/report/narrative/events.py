"""Word the timeline of an incident: the entries of its period, and rows for the other lines that its cause cites."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.claims import concluded, observed
from pcmklog.incidents.claims.grades import ACTS
from pcmklog.incidents.comparisons.lead import FileWritten, Lead
from pcmklog.incidents.findings.tables import load_finding_roles
from pcmklog.incidents.grouping.cited_events import CitedEvent, is_inferred
from pcmklog.incidents.grouping.selection import ShownEntry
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
from pcmklog.store import Store
from pcmklog.timeline.entry import Details, Entry, Proof, load_kinds
from pcmklog.timeline.order import merge_entries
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
    event: Entry  # the first of the `entries`; for another cited line, only its time, node and line
    entries: Sequence[Entry]
    cited: Sequence[Proof]


def list_incident_rows(case: IncidentContext) -> list[IncidentRow]:
    """Return the rows in the order of the timeline."""
    selection = case.selection
    lines = write_report_rows(case.store, [shown.folded for shown in selection.rows])
    entry_rows = [_mark_entry(line, shown) for line, shown in zip(lines, limit_rows(selection.rows), strict=True)]
    rows = _merge_rows(case.store, entry_rows, [*_list_evidence_rows(case, selection.unmatched, entry_rows)])
    for earlier, later in pairwise(rows):
        if count := selection.count_skipped((earlier.entries or [earlier.event])[-1].ts, later.event.ts):
            later.line["left_out_before"] = count
    for row in rows:
        add_noun(row.line, case.report)
    _mark_same_changes(rows)
    return rows


def _merge_rows(store: Store, entry_rows: Sequence[IncidentRow], evidence: Sequence[IncidentRow]) -> list[IncidentRow]:
    """Return all rows in order.  At the same time, a cause precedes its effects, and a failure follows the entries."""
    times_of_causes = {row.line["at"] for row in entry_rows if row.line.get("role") in ("cause", "trigger")}
    first, last = list[IncidentRow](), list[IncidentRow]()
    for row in evidence:
        is_redated = row.line["line"] is not None and not row.event.proofs  # a step that is missing after the others
        is_effect = row.line["role"] == "fault" or row.line["at"] in times_of_causes or is_redated
        (last if is_effect else first).append(row)
    rows = [*first, *entry_rows, *last]
    order = merge_entries(store, *([row.event for row in part] for part in (first, entry_rows, last)))
    return [rows[place] for place in order]


def _date_omission(omission: IncidentRow, entries: Iterable[Entry]) -> IncidentRow:
    """Return the row of a missing step with the time of the last step of its startup, if the entries have that.

    A finding is dated by the beginning of that startup, but the step is missing only after the other steps.
    """
    began, last = omission.event.ts, None
    for entry in (entry for entry in entries if omission.event.node in (None, entry.node)):
        is_beginning = entry.kind == "booted" or (entry.kind, entry.details.program) == COROSYNC_START
        if last is None:
            last = entry if is_beginning and abs(entry.ts - began) <= SAME_MOMENT_S else None
        elif entry.kind in STARTUP_STEPS and entry.ts - began <= STARTUP_STEPS_S:
            last = entry
        else:
            break
    if last is None:
        return omission
    omission.line["at"] = format_iso(last.ts) or ""
    return omission._replace(event=omission.event._replace(ts=last.ts, proofs=()))  # its line no longer dates it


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
    entry = rows[place].event
    seconds = entry.ts - rows[earlier[0]].event.ts
    if seconds > CHANGE_ROLLOUT_S or any(rows[other].line["node"] == entry.node for other in earlier):
        return False
    between = (row.line for row in rows[earlier[0] : place] if not row.line.get("is_omitted"))
    return seconds <= SAME_MOMENT_S or all(line.get("subject") == "administration" for line in between)


def _mark_entry(line: EventLine, shown: ShownEntry) -> IncidentRow:
    """Add to the row of an entry which part it has in the incident."""
    entry = shown.folded.entry
    roles = {event.role for event in shown.events if not isinstance(event.subject, observed.Found)}
    if role := next((role for role in ROLES if role in roles), ""):
        line["role"] = role
    is_act = load_kinds()[entry.kind].subject == "administration"
    line["is_cause"] = is_act and role in ("cause", "repair")
    line["findings"] = [finding.id for finding in shown.findings]
    if not shown.is_related:
        line["is_omitted"] = True
    cited = [proof for event in shown.events for proof in event.proofs]
    return IncidentRow(line, entry, (entry, *shown.folded.repeats), cited)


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
        row = _write_evidence(case, event)
        if row and row.line["line"] not in places:
            cited.update(event.proofs[:1])
            if event.is_act:
                acts.append(event)
            yield row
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
    for row in filter(None, (_write_evidence(case, event) for event in events)):
        if not shown.isdisjoint(row.line["findings"]) or row.line["line"] in places:
            continue
        shown.update(row.line["findings"])
        if row.line["line"] in commands:  # so its time is not that of a whole startup
            row.line["is_inferred"] = True
            yield row
        else:
            yield _date_omission(row, (other.event for other in entry_rows))


def _is_same_act(event: CitedEvent, other: CitedEvent) -> bool:
    return abs(event.at - other.at) <= SAME_MOMENT_S and event.node in (None, other.node)


def _write_evidence(case: IncidentContext, event: CitedEvent) -> IncidentRow | None:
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
    row: EventLine = {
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
    proofs = finding.evidence if finding else event.proofs
    cited = next(((proof,) for proof in proofs if case.report.read_line(proof) == line), ()) if line else ()
    return IncidentRow(row, Entry(at, "cited", row["node"], cited), (), event.proofs)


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
