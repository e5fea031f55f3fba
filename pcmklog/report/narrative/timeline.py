"""Choose and word the rows of an incident's timeline: one short event each, with its node and citation."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from math import inf

from pcmklog.incidents.claims import concluded, observed
from pcmklog.incidents.first_failure import is_restated
from pcmklog.incidents.grades import ACTS
from pcmklog.incidents.impact import get_time_of_effect
from pcmklog.incidents.story.entry import (
    CameBack,
    Consequences,
    MovedBack,
    NodeLeft,
    StoryEntry,
    WentDown,
    load_story_table,
)
from pcmklog.incidents.story.links import cite_finding
from pcmklog.model import GRAVE, Evidence, Finding
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.chain import find_move_target
from pcmklog.report.narrative.claims import name_claim, word_act, word_because, word_entry
from pcmklog.report.narrative.context import MOMENT_AFTER_S, IncidentContext
from pcmklog.report.narrative.prose import be, locate, make_sentence, say
from pcmklog.report.narrative.types import EventLine, Prose
from pcmklog.report.postmortem.types import Waterfall
from pcmklog.rules.engine.causes import is_setting, load_graph
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.resources.tables import NO_WRITES
from pcmklog.words import NOBODY, format_iso

MAX_ROWS = 12  # further rows are added only for outages, fencing operations and recoveries
MIN_ROWS = 4  # with fewer, minor findings get rows too
MAX_MILESTONES = 40
STACK_START = "Corosync started"  # a step of a waterfall
SAME_ACT_S = 2.0
USUAL_WAIT_S = 10.0  # a wait that lasted longer than this was a fault in itself
REJOINING = """
select id from event where kind = 'node.state' and (fields->>'state') = 'member' and (fields->>'node') = ?
  and ts between ? and ? order by ts, id limit 1
"""
IMPORTANCE = (
    "cause", "trigger", "exposure", "repair", "fault", "worse", "left", "work", "up", "booted", "start", "consequence",
)  # fmt: skip
"""The kinds of entries that can be rows; if there are too many, the last kinds are dropped first."""
ORDER = (
    "left", "work", "cause", "trigger", "exposure", "start", "repair", "fault", "worse", "consequence", "down",
    "booted", "up",
)  # fmt: skip
"""The order of rows that have the same time."""


def list_event_lines(case: IncidentContext, further: Sequence[EventLine] = ()) -> list[EventLine]:
    """Return the timeline in order of time.  The `further` rows are added if no other row has their line."""
    links = [entry for entry in case.links if entry.kind in ORDER]
    entries = [*_drop_restated(_list_entries(case, links, has_details=False))]
    if len(entries) < MIN_ROWS:
        entries = [*_drop_restated(_list_entries(case, links, has_details=True))]
    entries.sort(key=lambda entry: (round(entry.at or 0.0, 3), ORDER.index(entry.kind)))
    rows = [(entry, row) for entry in entries if (row := _write_row(case, entry))]
    rows = [(entry, row) for entry, row in rows if not _is_late_boot(entry, entries)]
    rows = [*{_identify(row): (entry, row) for entry, row in reversed(rows)}.values()][::-1]
    milestones = [row for _, row in rows if row["is_milestone"]]
    if len(milestones) > MAX_MILESTONES:  # the table of outages has all
        milestones = [*milestones[: MAX_MILESTONES // 2], *milestones[-MAX_MILESTONES // 2 :]]
    others = sorted((pair for pair in rows if not pair[1]["is_milestone"]), key=lambda pair: _rank(case, pair[0]))
    room = max(MAX_ROWS - len(milestones), MAX_ROWS // 2)
    kept = {*map(id, milestones), *(id(row) for _, row in others[:room])}
    lines = [row for _, row in rows if id(row) in kept]
    added = [row for row in further if all(row["line"] != other["line"] for other in lines) or not row["line"]]
    return sorted((*_list_missing_cause(case, [*added, *lines]), *added, *lines), key=lambda row: row["at"])


def _list_missing_cause(case: IncidentContext, rows: Sequence[EventLine]) -> list[EventLine]:
    """Return a row for the root cause, if it was logged before the first failure and no row shows it."""
    cause, failed = case.cause, get_time_of_effect(case.first_failure)
    if cause is None or isinstance(cause, observed.Found) or any(row["is_cause"] for row in rows):
        return []
    proofs = [proof for proof in cause.evidence[:1] if isinstance(proof, int)]
    logged = next((event.ts for event in case.store.known(set(proofs)).values()), None)
    line, text = case.report.find_line(cause), word_because(cause)
    if cause.at is None or logged is None or failed is None or line is None or not text:
        return []
    is_event = abs(logged - cause.at) <= SAME_ACT_S and cause.at < failed - SAME_ACT_S
    if not is_event or any(row["line"] == locate(line) for row in rows) or (at := format_iso(cause.at)) is None:
        return []
    row: EventLine = {
        "at": at,
        "node": None if line.node == NOBODY else line.node,
        "text": make_sentence(text),
        "line": locate(line),
        "is_milestone": False,
        "is_cause": True,
        "is_estimate": False,
    }
    return [row]


def _is_late_boot(entry: StoryEntry, entries: Sequence[StoryEntry]) -> bool:
    """Return whether a boot was logged only after a failure of that same startup, so that its row would mislead."""
    if not isinstance(entry.subject, observed.NodeReturned) or entry.subject.absence.rejoined is not None:
        return False
    faults = (one for one in entries if isinstance(one.subject, observed.Found) and one.node == entry.node)
    return any(0 <= (entry.at or 0.0) - (fault.at or 0.0) <= SAME_ACT_S for fault in faults)


def _identify(row: EventLine) -> object:
    return row["at"][:19], row["node"], repr(row["text"])


def _rank(case: IncidentContext, entry: StoryEntry) -> tuple[bool, int]:
    is_on_path = any(finding.id in entry.findings for finding in case.path)
    return not (is_on_path or entry.kind == "cause"), IMPORTANCE.index(entry.kind)


def _list_entries(case: IncidentContext, links: Iterable[StoryEntry], *, has_details: bool) -> Iterator[StoryEntry]:
    """Yield the events of the incident, with one entry for each finding."""
    for entry in links:
        if isinstance(entry.subject, Consequences):
            events = (one for one in entry.subject.findings if _is_event(case, one, is_detail=not has_details))
            yield from (_make_entry(entry, cite_finding(finding)) for finding in events if finding.at is not None)
        elif isinstance(entry.subject, observed.Found):
            if _is_event(case, entry.subject.finding, is_detail=entry.is_detail and not has_details):
                yield entry
        elif not _is_repeat(case, entry):
            yield entry


def list_sequence_begin(waterfall: Waterfall | None) -> list[EventLine]:
    """Return the row with which the startup began that went wrong."""
    sequence = waterfall["failing"] if waterfall and waterfall.get("is_first_fault") else None
    steps = (step for step in (sequence["steps"] if sequence else ()) if step["step"] == STACK_START)
    step = next((own for own in steps if own["evidence"] and not own["failed"] and own.get("since") is None), None)
    if sequence is None or step is None or (line := step["evidence"]) is None:
        return []
    row: EventLine = {
        "at": step["at"],
        "node": None if sequence["node"] == NOBODY else sequence["node"],
        "text": ["Corosync began its startup."],
        "line": {key: line[key] for key in ("node", "file", "line")},
        "is_milestone": False,
        "is_cause": False,
        "is_estimate": False,
    }
    return [row]


def _make_entry(group: StoryEntry, claim: observed.Found) -> StoryEntry:
    proof = next(iter(claim.evidence), None)
    return group._replace(at=claim.at, node=claim.node, subject=claim, proof=proof, findings=(claim.finding.id,))


def _is_event(case: IncidentContext, finding: Finding, *, is_detail: bool) -> bool:
    if any(fencing.id in finding.caused_by for fencing in case.fencings) and finding not in case.path:
        return False  # every fencing operation takes its node out of the cluster
    fenced_at = min((one.at for one in case.fencings if one.at and one.node == finding.node), default=inf)
    is_aftermath = finding.code in load_story_table()["consequences"] and fenced_at < (finding.at or 0.0)
    is_standing_obstacle = finding.code in load_story_table()["obstacles"] and bool(finding.nodes[1:])
    if (is_aftermath or is_standing_obstacle or is_setting(finding)) and finding not in case.path:
        return False
    is_milestone = finding.code in load_story_table()["milestones"]
    return not is_detail or is_milestone or finding in case.path or finding in case.fencings


def _is_repeat(case: IncidentContext, entry: StoryEntry) -> bool:
    """Return whether another row says the same: a command stands for its effect, and an effect for a tool's record."""
    claim, reasons = entry.subject, case.report.list_reasons()
    if isinstance(claim, concluded.EffectStands | concluded.ParameterChanged):
        others = [one for one in reasons if isinstance(one, observed.CommandRun | observed.ConfigurationChanged)]
        times = [one.at for one in others if one.at]
    elif isinstance(claim, observed.HostRecorded) and entry.kind == "cause":
        effects = (link for link in case.links if isinstance(link.subject, concluded.EffectStands))
        times = [link.at for link in effects if link.at and link.kind in ORDER]
    else:
        times = []
    return any(abs(at - (entry.at or 0.0)) <= SAME_ACT_S for at in times)


def _drop_restated(entries: Iterable[StoryEntry]) -> Iterator[StoryEntry]:
    """Yield the entries without the findings that are another rule's view of an earlier one."""
    seen: list[Finding] = []
    for entry in entries:
        if not isinstance(entry.subject, observed.Found):
            yield entry
        elif not any(is_restated(other, entry.subject.finding) for other in seen[:MAX_MILESTONES]):
            seen.append(entry.subject.finding)
            yield entry


def _locate_entry(case: IncidentContext, entry: StoryEntry) -> tuple[float | None, Evidence | None]:
    """Return the time of an event, and a line of that time that shows it."""
    subject = entry.subject
    if isinstance(subject, observed.Found):
        return case.locate_event(subject.finding)
    if isinstance(subject, observed.NodeReturned) and (at := subject.absence.rejoined):
        joining = case.store.one(REJOINING, subject.absence.node, at - SAME_ACT_S, at + SAME_ACT_S)
        return at, case.report.read_line(joining.id) if joining else None
    return entry.at, None if entry.proof is None else case.report.read_line(entry.proof)


def _write_row(case: IncidentContext, entry: StoryEntry) -> EventLine | None:
    subject = entry.subject
    at, line = _locate_entry(case, entry)
    is_inferred = _is_inferred(case, entry, at)
    is_estimate = isinstance(subject, WentDown) and subject.is_estimate
    if (
        is_inferred
        and isinstance(subject, observed.Found)
        and subject.finding.code not in load_story_table()["obstacles"]
    ):
        shown, at = at, get_time_of_effect(subject.finding) or at
        is_estimate = (
            subject.finding.code not in load_graph().lasting and abs((shown or 0.0) - (at or 0.0)) > SAME_ACT_S
        )
    at = _follow_causes(case, entry, at)
    node = entry.node or (line.node if line else None)
    text = _word_entry(case, entry, node)
    is_unproven = line is None and isinstance(subject, NodeLeft | observed.NodeReturned)
    if not text or is_unproven or (stamp := format_iso(at)) is None:
        return None
    is_fencing = isinstance(subject, observed.Found) and subject.finding in case.fencings
    return {
        "at": stamp,
        "node": None if node == NOBODY else node,
        "text": text,
        "line": locate(line) if line else None,
        "is_milestone": is_fencing or isinstance(subject, WentDown | CameBack),
        "is_cause": entry.kind in ("cause", "repair") and not entry.findings,
        "is_estimate": is_estimate,
        "is_fault": isinstance(subject, observed.Found) and subject.finding.severity in GRAVE,
        "is_inferred": is_inferred and line is not None,
    }


def _follow_causes(case: IncidentContext, entry: StoryEntry, at: float | None) -> float | None:
    """Return the time of a row.  A wait is dated by its beginning, but is no fault before what prolonged it."""
    if at is None or not isinstance(entry.subject, observed.Found):
        return at
    finding = entry.subject.finding
    if finding.code not in (*load_graph().lasting, *load_story_table()["obstacles"]):
        return at
    causes = (one for one in case.report.findings if one.id in finding.caused_by and not is_setting(one))
    began = min(filter(None, (case.locate_event(one)[0] for one in causes)), default=-inf)
    return began + MOMENT_AFTER_S if at <= began <= at + USUAL_WAIT_S else at


def _is_inferred(case: IncidentContext, entry: StoryEntry, at: float | None) -> bool:
    """Return whether an event is only concluded from its line: that is of another time, or shows something else."""
    subject = entry.subject
    if isinstance(subject, observed.Found):
        finding = subject.finding
        shows_later = not finding.operation and (at or 0.0) - (get_time_of_effect(finding) or inf) > SAME_ACT_S
        return shows_later or (finding.code in load_story_table()["inferred"] and not finding.is_of_line)
    if isinstance(subject, observed.NodeReturned):
        return subject.lacks_pacemaker
    if isinstance(subject, WentDown) and subject.is_estimate:
        return True
    if not isinstance(entry.proof, int):
        return isinstance(subject, concluded.EffectStands) and bool(entry.proof and entry.proof.line <= 1)
    logged = (event.ts for event in case.store.known({entry.proof}).values())
    return any(ts is not None and abs(ts - (at or ts)) > SAME_ACT_S for ts in logged)


def _word_entry(case: IncidentContext, entry: StoryEntry, node: str | None) -> Prose:
    """Return an event without its time; nothing for a state or a conclusion, which is no event."""
    match subject := entry.subject:
        case WentDown():
            return _word_begin(case, subject)
        case CameBack():
            state = {"promoted": "promoted", NO_WRITES: "completing writes"}.get(subject.role, "running")
            state = state if subject.is_seen else f"found {state}"
            return say("`<names>` <was> <state> again", names=subject.services, was=be(subject.services), state=state)
        case MovedBack(row):
            return say("`<name>` began to move back to this node", name=row.resource)
        case NodeLeft(order=None):
            return ["The cluster software was stopped." if subject.is_complete else "The node began to shut down."]
        case NodeLeft(order=Activity() as order) | (Activity() as order):
            return make_sentence(word_act(order))
        case _:
            return _word_claim(case, entry, node)


def _word_begin(case: IncidentContext, down: WentDown) -> Prose:
    what = "may have gone down" if down.is_doubted else "went down"
    what = {"promoted": "stopped running in the promoted role", NO_WRITES: "stopped completing writes"}.get(
        down.role, what
    )
    rows = (claim.outage for claim in case.report.outages if claim.outage.latest == down.latest)
    row = next((own for own in rows if own.resource in down.services), None)
    if row and (target := find_move_target(case, row)):
        return say("`<names>` <what> for the move to `<node>`", names=down.services, what=what, node=target)
    return say("`<names>` <what>", names=down.services, what=what)


def _word_claim(case: IncidentContext, entry: StoryEntry, node: str | None) -> Prose:
    claim = entry.subject
    if isinstance(claim, observed.Found):
        return findings.word_row(claim.finding, node)
    if isinstance(claim, observed.ProgramLogged):
        return make_sentence(name_claim(claim, case.report.find_line(claim))) if claim is case.cause else []
    if own := _word_node_event(claim, node):
        return [own]
    if isinstance(claim, (*ACTS, observed.Observed, observed.PacemakerStarted)):
        return make_sentence(name_claim(claim))
    if isinstance(claim, concluded.Conclusion):
        return make_sentence(word_entry(claim, "text" if isinstance(claim, concluded.EffectStands) else "event"))
    return []


def _word_node_event(claim: object, node: str | None) -> str:
    if isinstance(claim, observed.NodeReturned):
        if claim.lacks_pacemaker:
            return "Corosync rejoined the cluster, but Pacemaker did not."
        return "The node booted." if claim.absence.rejoined is None else "The node rejoined the cluster."
    if isinstance(claim, observed.PacemakerStarted) and claim.nodes == (node,):
        return "Pacemaker started."
    return "Pacemaker was asked to shut down." if isinstance(claim, observed.ShutdownRequested) else ""
