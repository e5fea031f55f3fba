"""Write what an incident did to services and nodes, and in which state it left them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf

from pcmklog.incidents.claims.concluded import is_misstep
from pcmklog.incidents.claims.observed import (
    EndState,
    NodeEndState,
    NoOutage,
    PrimaryLost,
    ServiceDown,
    ServiceEndState,
    ServicesMoved,
)
from pcmklog.incidents.downtime import is_lasting
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.outage_sentences import (
    MAX_NODES,
    describe_harm,
    describe_outage_briefly,
    explain_range,
    format_outage_length,
    group_alike,
)
from pcmklog.incidents.sentences import (
    describe_claim,
    describe_end_states,
)
from pcmklog.model import GRAVE
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report import wording
from pcmklog.report.data.waits import describe_main_wait, describe_parts
from pcmklog.report.postmortem.types import Entry, make_entry, omit_from_summary
from pcmklog.rules.advice.table import load_commands
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.resources.service_outages import MOMENT_S
from pcmklog.state.resources.tables import Outage
from pcmklog.state.resources.waits import select_main_waits
from pcmklog.store import Row
from pcmklog.words import clock, list_first, listing

MAX_OUTAGES = 6
MAX_STATES = 8
LOST_REDUNDANCY = "The cluster has lost redundancy: no service can fail over to {nodes}."
BY_HAND = "; it rejoined only after the cluster was started on it by hand"
CLUSTERS_VIEW = "Clients may have been served by {resource} between its restarts. As the cluster saw it,"
ALSO_OUT = "Apart from this incident, {state} If that is not intended, find out why the cluster did not start there."
EARLIER, LATER = "Before this fault, ", "After the failover, "
FAILBACK = "In the failback to {node}, "


def write_impact(report: IncidentReport) -> list[Entry]:
    """Return the outages, and then what else the incident cost."""
    outages = _write_outages(report)
    _mention_failbacks(report, outages)
    entries = _limit(outages, MAX_OUTAGES, "outage")
    entries += _write_other_impact(report, has_outages=bool(outages))
    if outages and report.locked_out:
        view, first = CLUSTERS_VIEW.format(resource=report.locked_out), entries[0]
        first["for_customer"], first["brief"] = f"{view} {first['for_customer']}", f"{view} {first['brief']}"
    elif entries and not outages and (lack := _describe_lost_redundancy(report)):
        entries[0]["for_customer"] = f"{lack} {_describe_beside_absence(report, entries[0])}".strip()
    elif outages and (lack := _describe_absences(report)):
        entries[-1]["for_customer"] = f"{entries[-1].get('for_customer', entries[-1]['text'])} {lack}"
    return entries


def _write_outages(report: IncidentReport) -> list[Entry]:
    """Return an entry for each outage, with the main outages first."""
    # Services that went down in the same second waited for the same things.
    firsts = {int(claim.outage.began): claim for claim in reversed(report.outages)}.values()
    outages: list[Entry] = []
    is_in_headline = bool(describe_harm(report.outages, report.state))
    is_paused = any(one.code in load_graph().pauses for one in report.findings)
    main = {*map(id, report.main_outages)}
    has_length = not (is_in_headline and _fit_headline(report))
    shared = {} if report.takeovers else _share_sentences(report.main_outages[:MAX_OUTAGES], has_length=has_length)
    for claim in sorted(report.outages, key=lambda claim: id(claim) not in main):
        data = _describe_takeovers(report, claim.outage)
        words = _write_outage(
            report, claim, data, is_main=id(claim) in main, is_first=claim in firsts, is_paused=is_paused
        )
        words["brief"] = shared.get(id(claim), words["brief"])
        is_mentioned = claim.is_aftermath and claim.outage.ended is not None and bool(main)
        if is_mentioned or not words["brief"]:  # an earlier sentence has it too
            omit_from_summary(words)
        if not outages and (wait := _describe_main_wait(report, claim.outage)):
            words["brief"] += f" {wait}"
            words["for_customer"] += f" {wait}"
        is_told = (is_in_headline or not is_lasting(claim.outage)) and not claim.may_have_run
        outages.append(words | {"is_minor": True} if outages and is_told and not data else words)
    return outages


def _write_outage(
    report: IncidentReport,
    claim: ServiceDown,
    takeovers: Sequence[str],
    *,
    is_main: bool,
    is_first: bool,
    is_paused: bool,
) -> Entry:
    """Return an outage's texts, with the waits and the range explained only for the first outage of a second."""
    parts = describe_parts(claim.outage, report.waits.get(claim.outage, ())) if is_first else ""
    lead = _introduce_outage(claim, is_main=is_main)
    full = " ".join(filter(None, (lead + describe_claim(claim), parts, *takeovers)))
    brief = " ".join((lead + describe_outage_briefly(claim), *takeovers))
    whole = f"{brief} {explain_range(claim.outage) if is_first and not is_paused else ''}".strip()
    return make_entry(full, basis=claim.basis) | {"for_customer": whole, "brief": brief}


def _describe_takeovers(report: IncidentReport, outage: Row) -> list[str]:
    """Return the sentences about the takeovers that belong to an outage."""
    own = (one for one in report.takeovers if _is_part_of(one.takeover.outage, outage))
    return [*filter(None, map(describe_claim, own))]


def _write_other_impact(report: IncidentReport, *, has_outages: bool) -> Iterator[Entry]:
    """Yield the entries for the impact other than outages."""
    for one in report.impact:
        if not isinstance(one, ServiceDown | PrimaryLost) and (text := describe_claim(one)):
            entry = make_entry(text, basis=one.basis)
            if isinstance(one, NoOutage) and _adds_nothing(one):
                omit_from_summary(entry)
            yield entry | {"is_minor": True} if has_outages and isinstance(one, ServicesMoved) else entry


def _introduce_outage(claim: ServiceDown, *, is_main: bool) -> str:
    """Return the opening words for an outage that the cause of the incident does not explain."""
    if claim.is_aftermath:
        return FAILBACK.format(node=claim.outage.destination)
    if not is_main:
        return LATER
    return EARLIER if claim.is_earlier else ""


def _mention_failbacks(report: IncidentReport, outages: list[Entry]) -> None:
    """Add the failbacks to the first outage of a summary.  The headline omits them, and later entries may not fit."""
    if not (report.main_outages and outages):
        return
    failbacks = [claim.outage for claim in report.outages if claim.is_aftermath and claim.outage.ended is not None]
    if lengths := [f"{row.resource} for {format_outage_length(row)}" for row in failbacks]:
        outages[0]["brief"] += f" The failback then interrupted {list_first(lengths, MAX_NODES)}."


def _describe_beside_absence(report: IncidentReport, first: Entry) -> str:
    """Return the first impact without the general effect of a fencing, which the absence of the node tells."""
    if isinstance(claim := report.impact[0], NoOutage) and report.headline.finding.code == "FEN601":
        return describe_claim(replace(claim, effect=""))
    return first["text"]


def _fit_headline(report: IncidentReport) -> bool:
    """Return whether a headline that tells the harm has the length of each outage."""
    rows = [claim.outage for claim in report.main_outages if not claim.is_earlier]
    names = {row.resource for row in rows if row.ended is not None and row.role == rows[0].role}
    return len(names) == len(report.outages) <= MAX_NODES


def _adds_nothing(claim: NoOutage) -> bool:
    """Return whether it only says that whatever else went down did so in order."""
    return claim.is_orderly and not (claim.effect or claim.unplaced or claim.left_stopped or claim.open_stops)


def _describe_main_wait(report: IncidentReport, outage: Row) -> str:
    """Return what took most of an outage, unless the failure or a setting tells that already."""
    waits = select_main_waits(outage, report.waits.get(outage, ()))
    if not waits or waits[0].subject in map(strip_instance, report.root.resources):
        return ""
    seconds = sum(wait.seconds for wait in waits)
    if any(told.is_shown and abs(told.decision.reaction.seconds - seconds) <= MOMENT_S for told in report.decisions):
        return ""
    return describe_main_wait(waits)


def _share_sentences(outages: Sequence[ServiceDown], *, has_length: bool) -> dict[int, str]:
    """Return the brief words of each outage by its `id`: the first of those that are alike speaks for all."""
    words = dict.fromkeys(map(id, outages), "")
    for first, *others in group_alike(outages):
        lead = EARLIER if first.is_earlier else ""
        words[id(first)] = lead + describe_outage_briefly(first, *others, has_length=has_length)
    return words


def _describe_lost_redundancy(report: IncidentReport) -> str:
    incident = report.incident
    is_down = any(isinstance(one, NoOutage) and one.left_stopped for one in report.impact)  # that is worse
    if incident.is_open and not is_down and (out := _list_nodes_out(report.state)):
        return LOST_REDUNDANCY.format(nodes=listing(out))
    return _describe_absences(report)


def _describe_absences(report: IncidentReport) -> str:
    """Return for how long nodes were out, and which fenced ones still are."""
    incident = report.incident
    bare = {one.absence for one in report.returns if one.lacks_pacemaker}
    earlier = (away for one in report.impact if isinstance(one, NoOutage) for away in one.absences)
    over = [
        one
        for one in dict.fromkeys((*earlier, *incident.absences))
        if one.rejoined and one.rejoined > (incident.began or inf) and one not in bare
    ]
    by_hand = {node for one in report.impact if isinstance(one, NoOutage) for node in one.started_by_hand}
    lasting = (
        f"{one.node} was fenced at {clock(one.fenced)}; until it rejoins, no service can fail over to it."
        for one in incident.absences
        if one.fenced and not one.rejoined
    )
    finished = (
        f"{one.node} was {'fenced, and was ' * bool(one.fenced)}out of the cluster from {clock(one.noticed)} to "
        f"{clock(one.rejoined)}{BY_HAND * (one.node in by_hand)}."
        for one in over
    )
    idle = [LOST_REDUNDANCY.format(nodes=listing(sorted({one.node for one in bare})))] if bare else []
    return " ".join([*idle, *lasting, *finished][:MAX_OUTAGES])


def _list_nodes_out(states: Sequence[EndState]) -> list[str]:
    return [one.name for one in select_known_states(states) if isinstance(one, NodeEndState) and not one.is_well]


def _is_part_of(outage: Outage, merged: Row) -> bool:
    return outage.resource in merged.resources and bool(merged.began <= outage.began <= (merged.ended or inf))


def write_states(report: IncidentReport, *, is_alone: bool) -> list[Entry]:
    """Return the last states; they share sentences only where no other incident may have named one of them."""
    known = select_known_states(report.state)
    is_whole = is_alone and len(known) == len(report.state)
    texts = describe_end_states(report.state) if is_whole else map(describe_claim, known)
    news = " ".join(describe_end_states([one for one in known if not _is_in_impact(one, report)][:MAX_STATES]))
    entries = _limit([*map(make_entry, texts)], MAX_STATES, "entry")
    entries = [
        omit_from_summary(entry) if at or not news else entry | {"brief": news} for at, entry in enumerate(entries)
    ]
    incident = report.incident
    is_of_service = any(finding.resources and finding.severity in GRAVE for finding in report.findings)
    is_open = is_of_service or report.root.variant == "left-out"
    if not (report.state or report.outages or is_open) and incident.recovery.fact.is_yes and incident.recovered:
        entries = [make_entry(f"The cluster had recovered from this incident by {clock(incident.recovered)}.")]
    if entries and (remarks := [*_explain_states(report)]):
        entries[-1]["for_customer"] = " ".join((entries[-1]["text"], *remarks))
    return [*entries, *map(make_entry, _describe_also_out(report))]


def _describe_also_out(report: IncidentReport) -> Iterator[str]:
    """Yield the states of nodes that run without the cluster: first those of this incident or its work, then others."""
    is_of_work = any(map(is_misstep, report.cause))
    subjects = {finding.node for finding in report.findings if not finding.resources}
    own = [state for state in report.also_out if is_of_work or state.name in subjects]
    yield from describe_end_states(own)
    for text in describe_end_states(state for state in report.also_out if state not in own):
        yield ALSO_OUT.format(state=text)


def _explain_states(report: IncidentReport) -> Iterator[str]:
    """Yield what the last states mean to a customer."""
    known = select_known_states(report.state)
    nodes = [one for one in known if isinstance(one, NodeEndState)]
    if joining := [one.name for one in nodes if one.may_be_joining]:
        yield f"The logs end seconds after the boot of {listing(joining)}, perhaps before it could rejoin."
    elif (out := _list_nodes_out(known)) and (report.outages or not report.incident.is_open):
        yield f"In this state, {listing(out)} cannot take over services."
    if failed := [one.name for one in nodes if one.has_failed and one.state.state == "stopped"]:
        yield f"Pacemaker has not worked on {listing(failed)} since its fatal error."
    if unknown := [one.name for one in report.state if one not in known]:
        yield f"The logs do not show whether {listing(unknown)} came back."
    if report.is_unrepaired and all(one.is_well for one in report.state):
        yield "The logs show no repair of the cause, so the fault can return."


def write_steps_remark(report: IncidentReport) -> str:
    """Return what a customer has to know about the steps while a node is no member."""
    nodes = [one for one in select_known_states(report.state) if isinstance(one, NodeEndState)]
    steps = filter(None, (*report.actions, report.verification))
    entries = filter(None, (load_commands().get(name) for step in steps for name in step.commands))
    if any(one.state.state != "member" for one in nodes) and any(one.default.on == "any" for one in entries):
        return 'If a step says "one node" or "any node", choose a node on which the cluster is running.'
    return ""


def _is_in_impact(state: EndState, report: IncidentReport) -> bool:
    """Return whether a service is in the end as one of its outages left it."""
    if not isinstance(state, ServiceEndState):
        return False
    rows = [claim.outage for claim in report.outages if not {*claim.outage.resources}.isdisjoint(state.resources)]
    if any(row.ended is None for row in rows):
        return state.place.state == "down" or (state.is_well and all(len(row.resources) > 1 for row in rows))
    return state.is_well and any([row.target] == [*(state.place.promoted or state.place.nodes)] for row in rows)


def select_known_states(states: Sequence[EndState]) -> list[EndState]:
    """Return the states to name, those that are not well first; of an unknown one, the impact says all there is."""
    known = (
        one
        for one in states
        if not (one.place.state == "unknown" if isinstance(one, ServiceEndState) else one.is_premature)
    )
    return sorted(known, key=lambda claim: claim.is_well)


def _limit(entries: Sequence[Entry], most: int, noun: str) -> list[Entry]:
    return [*entries[:most], *count_rest(len(entries) - most, noun)]


def count_rest(left: int, noun: str) -> list[Entry]:
    """Return the entry that counts what is left out, if anything is."""
    return [make_entry(f"The full report has {wording.format_count(left, f'more {noun}')}.")] if left > 0 else []
