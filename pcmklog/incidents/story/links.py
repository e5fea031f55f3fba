"""List the entries of a timeline that belong to the incident: its chains, findings, outages and recovery."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from math import inf

from pcmklog.incidents.assessment import is_refuted_loss
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import (
    MISSTEP,
    NOT_RULED_OUT,
    Concluded,
    EffectStands,
    RecoveryWaited,
    UnitOutOfOrder,
    WrongNodeFenced,
)
from pcmklog.incidents.claims.observed import CommandRun, Found, HostRecorded, NodeReturned
from pcmklog.incidents.diagnosis.citations import cite_activity, cite_change, read_typed_commands
from pcmklog.incidents.end_states import is_without_pacemaker
from pcmklog.incidents.first_failure import is_restated
from pcmklog.incidents.grades import ACTS
from pcmklog.incidents.impact import get_time_of_effect
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.planned_work import LEAVING_S, MOVE_S, REJOINED_S, RESTART_S, list_absences_at_begin
from pcmklog.incidents.story.entry import (
    CameBack,
    Consequences,
    Kind,
    LastStart,
    MovedBack,
    NodeLeft,
    Recovered,
    StoryEntry,
    WentDown,
    load_story_table,
)
from pcmklog.incidents.work_sentences import describe_step
from pcmklog.model import Finding
from pcmklog.rules.engine.causes import is_coincidence
from pcmklog.state.config.changes import read_changes
from pcmklog.state.config.origins import find_next_change
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.nodes.absences import Absence
from pcmklog.state.nodes.returns import read_returns
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.procedures.work import list_work
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import MOVES, NO_WRITES, list_outages
from pcmklog.state.sequences.daemon_run import MCP
from pcmklog.store import Row, Store

# Weights.
CHAIN, OUTAGE, CLUE, RETURN, CONSEQUENCES, LAST_START = 120, 100, 90, 80, 75, 70
BY_SEVERITY = {"critical": 90, "error": 80, "warning": 65}
EVENTS = (*ACTS, NodeReturned, RecoveryWaited, UnitOutOfOrder, WrongNodeFenced)
MAX_STARTS, MAX_WORK_STEPS = 2, 5
SAME_ROW_S = 30.0  # within which consequences share an entry
LAST_RUN = """
select since, since_event from resource_run where resource = ? and role = ? and node = ? and since <= ?
order by since desc limit 1
"""
FIRST_STEP = """
select p.event from step p join sequence s on s.id = p.sequence
where s.kind = 'startup' and s.node = ? and s.began between ? and ? and p.event is not null
order by s.began desc, p.n limit 1
"""


def list_links(store: Store, report: IncidentReport) -> list[StoryEntry]:
    """Return what the report of an incident says, as entries; each finding is in one of them."""
    chains = _merge_commands([*_drop_repeated(_list_chains(report))])
    chains = [_show_command(store, entry, report.incident.began) for entry in chains]
    told = {name for entry in chains for name in entry.findings}
    outages = sorted((claim.outage for claim in report.outages), key=lambda row: row.began)
    causes = [one.at for one in chains if one.at and one.kind in ("trigger", "exposure", "cause")]
    links = [
        *_find_last_start(store, outages),
        *chains,
        *_list_findings([claim for claim in report.related if claim.finding.id not in told], report.main_facts),
        *_list_outages(outages, causes, [claim.outage for claim in report.outages if claim.may_have_run]),
        *_list_repairs(store, report),
        *_list_node_events(store, report, {entry.proof for entry in chains}),
        *_list_moves_back(store, report, outages),
    ]
    return [*links, *sorted(_list_work_steps(store, report, links), key=lambda step: step.at or 0.0)[-MAX_WORK_STEPS:]]


def _show_command(store: Store, entry: StoryEntry, began: float | None) -> StoryEntry:
    """Replace a conclusion that has the line of an earlier command by that command, which is what happened then."""
    if entry.kind == "cause" and entry.is_detail and entry.at and began and entry.at < began - REJOINED_S:
        for typed in read_typed_commands(store, entry.at - 1, entry.at + 1, None):
            if typed.proof == entry.proof:
                return _cite(cite_activity(typed, "cause", "inferred"), "cause", CHAIN)._replace(at=entry.at)
    return entry


def _list_work_steps(store: Store, report: IncidentReport, links: Sequence[StoryEntry]) -> Iterator[StoryEntry]:
    """Yield the steps before the incident of the work whose deviation is the cause, unless `links` have them."""
    blamed = {claim.evidence for claim in report.cause if isinstance(claim, Concluded) and claim.kind == MISSTEP}
    cited, left = {link.proof for link in links if link.at}, {link.node for link in links if link.kind == "left"}
    for work in list_work(store) if blamed else ():
        for step in work.steps if any((misstep.proof,) in blamed for misstep in work.missteps) else ():
            proof = step.command.proof if step.command else step.proof
            is_told = proof in cited or (step.kind in ("stop", "reboot") and step.node in left)
            if not is_told and step.began <= (report.incident.began or inf):
                cited.add(proof)
                text = describe_step(step) + (f' with the command "{step.command.subject}"' if step.command else "")
                node = step.command.node if step.command else step.node or None
                yield _cite(HostRecorded(text=text, **cite("logged", proof, step.began, node)), "work", RETURN)


def _list_moves_back(store: Store, report: IncidentReport, outages: Sequence[Row]) -> Iterator[StoryEntry]:
    """Yield the moves with which the services of the incident followed their node as soon as it was back."""
    rejoined = {one.absence.node: one.absence.rejoined for one in report.returns if one.absence.rejoined}
    left = {(name, row.source) for row in outages for name in row.resources if row.source in rejoined}
    moves = (
        row
        for row in (list_outages(store) if left else ())
        if (row.resource, row.target) in left and row.reason in MOVES and row.ended
        if 0 <= row.began - rejoined[row.target or ""] <= MOVE_S and row not in report.incident.outages
    )
    for row in merge_outages(moves):
        yield StoryEntry(row.began, row.target, "consequence", MovedBack(row), row.began_event, CONSEQUENCES)


def _list_node_events(store: Store, report: IncidentReport, told: Collection[object]) -> Iterator[StoryEntry]:
    """Yield the orderly stops in or after which the incident began, and the returns of its nodes."""
    incident = report.incident
    began, own = incident.began or inf, list_absences_at_begin(store, incident)
    planned = [one for one in own if one.is_planned]
    stops = (entry for away in own for entry in _list_stops(store, report, away, told))
    starts = (entry for away in planned for entry in _list_starts(store, report, away, told))
    yield from {(one.node, one.at, one.proof): one for one in (*stops, *starts)}.values()  # a node may leave twice
    returns = {one.absence: one for one in report.returns}
    for away in (one for one in planned if one.rejoined and one.rejoined > began and one not in returns):
        is_bare = is_without_pacemaker(store, away, report.state)
        returns[away] = NodeReturned(
            absence=away, lacks_pacemaker=is_bare, **cite("logged", None, away.rejoined, away.node)
        )
    for away, claim in returns.items():
        # The start of that boot is what failed, and the boot may be logged only after it.
        is_later_start = away.rejoined and (away.left if away.is_planned else away.booted or inf) <= began
        yield _cite_return(store, replace(claim, absence=away._replace(booted=None)) if is_later_start else claim)
    if incident.recovered and incident.recovered > began + 1 and not (returns or incident.outages):
        yield StoryEntry(incident.recovered, None, "up", Recovered(), None, RETURN)


def _list_stops(store: Store, report: IncidentReport, away: Absence, told: Collection[object]) -> Iterator[StoryEntry]:
    """Yield the command that stopped Pacemaker on a node, and a later one that took the node out."""
    since = away.left - (RESTART_S if away.is_planned else LEAVING_S)
    typed = read_typed_commands(store, since, away.left + 1, {away.node})
    orders = [one for one in typed if is_command_of_kind(one.subject, "stops_cluster", "reboots")]
    run = find_last_run(store, away.node, MCP, away.left) if orders[1:] else None
    stopping = run.stopping if run and run.stopping else -inf
    order = next((one for one in orders if -1 <= stopping - one.ts <= REJOINED_S), orders[0] if orders else None)
    if order.proof not in told if order else away.is_planned:
        at, proof = (order.ts, order.proof) if order else (_date_stop(report, away), None)
        yield StoryEntry(at, away.node, "left", NodeLeft(away.node, order, away.is_planned), proof, RETURN)
    for last in (one for one in orders[:1] if one is not order and one.proof not in told):
        yield StoryEntry(last.ts, away.node, "left", last, last.proof, RETURN)


def _list_starts(store: Store, report: IncidentReport, away: Absence, told: Collection[object]) -> Iterator[StoryEntry]:
    """Yield the first commands with which somebody tried to bring a node back during the incident."""
    incident = report.incident
    until = incident.recovered or (incident.ended or away.left) + LEAVING_S
    typed = reversed(read_typed_commands(store, away.left - 1, until, {away.node}))
    starts = [one for one in typed if is_command_of_kind(one.subject, "starts_cluster") and one.proof not in told]
    return (StoryEntry(one.ts, away.node, "start", one, one.proof, RETURN) for one in starts[:MAX_STARTS])


def _date_stop(report: IncidentReport, away: Absence) -> float:
    """Return when a node began to leave: its services are stopped before its peers miss it."""
    own = (row.began for row in report.incident.outages if (row.source, row.cause) == (away.node, "stopped"))
    return min([away.left, *(at for at in own if away.left - at <= LEAVING_S)])


def _list_repairs(store: Store, report: IncidentReport) -> Iterator[StoryEntry]:
    """Yield what removed a cause, and what took back the change of the CIB that had set off an outage."""
    claims = {one.evidence: one for one in report.repairs}
    ended = max((row.ended or inf for row in report.incident.outages), default=-inf)
    for at in (one.at for one in report.trigger if one.at and isinstance(one, ACTS)):
        for change in [one for one in read_changes(store) if one.by_hand and 0 <= one.ts - at <= REJOINED_S][:1]:
            if (undo := find_next_change(store, change.ids, change.ts + REJOINED_S)) and undo.ts <= ended < inf:
                claim = cite_change(store, undo, "clue", "inferred")
                claims.setdefault(claim.evidence, claim)
    return (_cite(one, "repair", CHAIN) for one in claims.values())


def _list_chains(report: IncidentReport) -> Iterator[StoryEntry]:
    parts: dict[Kind, Sequence[AnyClaim]] = {
        "trigger": report.first_triggers,
        "exposure": report.exposures,
        "cause": report.cause,
        "worse": report.worse,
    }
    failures, causes = report.select_graded("failure"), report.select_graded("cause")
    acts = {one.evidence for one in report.list_reasons() if isinstance(one, ACTS)}
    for kind, claims in parts.items():
        for claim in (one for one in claims if one.family != NOT_RULED_OUT):  # a possibility is no event
            is_link = claim.basis != "same time" and (kind != "cause" or claim.role == "cause" or claim in causes)
            entry = _cite(claim, "fault" if claim in failures else kind, CHAIN) if is_link else _cite_unlinked(claim)
            is_act = (
                is_link and isinstance(claim, EffectStands) and claim.evidence not in acts
            )  # as a file's time shows
            yield entry._replace(is_detail=False) if is_act else entry
    yield from map(_cite_unlinked, report.nearby)
    faults = (cite_finding(one) for one in (report.root, report.prolonging) if one and not is_refuted_loss(one, causes))
    headline = _cite(report.headline, "fault", CHAIN)
    yield headline._replace(is_detail=headline.is_detail or is_restated(report.root, report.headline.finding))
    yield from (_cite(claim, "fault", CHAIN) for claim in faults)


def cite_finding(finding: Finding) -> Found:
    """Return the claim of a finding, for one that no part of the report has."""
    proof = next(iter(finding.evidence), None)
    return Found(finding=finding, **cite("logged", proof, get_time_of_effect(finding), finding.node))


def _cite_unlinked(claim: AnyClaim) -> StoryEntry:
    return _cite(claim, "fault" if claim.finding else "clue", CLUE)


def _cite(claim: AnyClaim, kind: Kind, weight: int) -> StoryEntry:
    sort, findings = (claim.finding.code, (claim.finding.id,)) if claim.finding else ("", ())
    proofs = claim.evidence or (claim.finding.evidence if claim.finding else ())
    entry = StoryEntry(claim.at, claim.node, kind, claim, next(iter(proofs), None), weight, sort, findings)
    return entry._replace(is_detail=is_coincidence(claim.finding) if claim.finding else not isinstance(claim, EVENTS))


def _drop_repeated(entries: Iterable[StoryEntry]) -> Iterator[StoryEntry]:
    """Yield the first entry of each finding, and none that has neither a time nor a line."""
    seen: set[str] = set()
    for entry in entries:
        if seen.isdisjoint(entry.findings) and (entry.at is not None or entry.proof is not None):
            seen.update(entry.findings)
            yield entry


def _merge_commands(entries: Sequence[StoryEntry]) -> list[StoryEntry]:
    """Keep one entry of a command and what is concluded from its line: the command, in the part of the first."""
    commands = {one.proof: one.subject for one in entries if isinstance(one.subject, CommandRun) and one.proof}
    kept: dict[object, StoryEntry] = {}
    for place, entry in enumerate(entries):
        is_shared = entry.proof in commands and not entry.findings
        typed = commands[entry.proof] if is_shared and entry.proof else None
        own = entry._replace(subject=typed, at=typed.at, node=typed.node, is_detail=False) if typed else entry
        kept.setdefault(("line", entry.proof) if is_shared else place, own)
    return [*kept.values()]


def _list_findings(claims: Sequence[Found], main_facts: Collection[Finding]) -> Iterator[StoryEntry]:
    codes = load_story_table()["consequences"]
    following = {}
    for claim in claims:
        if claim.finding.code in codes and claim.finding.caused_by and claim.at is not None:
            following[claim.finding.id] = claim
        else:
            weight = BY_SEVERITY.get(claim.finding.severity or "", 0)
            is_main = _is_milestone(claim.finding) or claim.finding in main_facts
            yield _cite(claim, "fault", weight)._replace(is_detail=not is_main)
    ordered = sorted(following.values(), key=lambda claim: claim.at or 0.0)
    for group in group_consequences(claim.finding for claim in ordered):
        first = _cite(following[group[0].id], "consequence", CONSEQUENCES)
        first = first._replace(is_detail=not any(map(_is_milestone, group)))
        names = tuple(one.id for one in group)
        yield first._replace(node=None, subject=Consequences((*group,)), findings=names) if group[1:] else first


def _is_milestone(finding: Finding) -> bool:
    return finding.code.startswith((*load_story_table()["milestones"],))


def group_consequences(findings: Iterable[Finding]) -> list[list[Finding]]:
    """Group findings, given in order of time, that follow from one fault or are alike, and lie near each other."""
    groups: list[list[Finding]] = []
    latest: dict[str, list[Finding]] = {}  # by the code, the id and the causes of each finding in it
    for finding in findings:
        keys = (*finding.caused_by, finding.id, finding.code)
        known = (latest[key] for key in keys if key in latest)
        group = next((one for one in known if (finding.at or 0.0) - (one[0].at or 0.0) <= SAME_ROW_S), [])
        if not group:
            groups.append(group)
        group.append(finding)
        latest |= dict.fromkeys(keys, group)
    return groups


def _cite_return(store: Store, claim: NodeReturned) -> StoryEntry:
    """Return the entry of a node's return, with the line of its boot or else of its startup."""
    absence = claim.absence
    boot = absence.booted and read_returns(store)[absence.node].find_first(["boot"], absence.booted)
    row = boot or store.one(FIRST_STEP, absence.node, absence.left, claim.at)
    entry = _cite(claim, "booted" if absence.rejoined is None or claim.lacks_pacemaker else "up", RETURN)
    return entry._replace(proof=row.event) if row else entry


def _find_last_start(store: Store, outages: Sequence[Row]) -> Iterator[StoryEntry]:
    """Yield when the service that went down first had been started, if the logs have that."""
    for outage in outages[:1]:
        runs = [store.one(LAST_RUN, name, outage.role, outage.source, outage.began) for name in outage.resources]
        if last := max(filter(None, runs), key=lambda run: run.since, default=None):
            yield StoryEntry(
                last.since, outage.source, "good", LastStart(outage.resource, outage.role), last.since_event, LAST_START
            )


def _list_outages(outages: Sequence[Row], causes: Sequence[float], doubted: Sequence[Row]) -> Iterator[StoryEntry]:
    """Yield the begins and ends; services that went down or came back on a node in the same second share an entry.

    An estimated begin is not put before the `causes` that its range allows.
    """
    begins: dict[object, list[Row]] = {}
    ends: dict[object, list[Row]] = {}
    for row in (one for one in outages if one.sign != "silence"):
        begins.setdefault((int(row.began), row.source, row.role, row in doubted), []).append(row)
        if row.ended is not None and not row.is_removed:
            ends.setdefault((int(row.ended), row.target, row.role, row.is_end_seen), []).append(row)
    for rows in begins.values():
        row, names = rows[0], tuple(one.resource for one in rows)
        down = WentDown(
            names, NO_WRITES if row.cause == NO_WRITES else row.role, row.earliest, row.latest, row in doubted
        )
        began = max([row.began, *(at for at in causes if at <= row.latest)])
        yield StoryEntry(began, row.source, "down", down, row.began_proof, OUTAGE, "service")
    for rows in ends.values():
        row, names = rows[0], tuple(one.resource for one in rows)
        is_in_place = row.cause == NO_WRITES and row.requested is None
        back = CameBack(names, NO_WRITES if is_in_place else row.role, row.is_end_seen)
        yield StoryEntry(row.ended, row.target, "up", back, row.ended_proof, OUTAGE, "service")
