"""Write the part "State at the end of the logs": what has not recovered, and then the services and the nodes."""

from collections.abc import Container, Iterator, Sequence
from dataclasses import replace
from math import inf

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims.observed import NodeEndState, SecondaryMissing, ServiceEndState
from pcmklog.incidents.findings.tables import load_finding_roles
from pcmklog.incidents.impact.end_states import sort_end_states
from pcmklog.incidents.impact.leftovers import list_leftovers, map_unready_nodes
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.context import lasts_to_end, shows_final_state
from pcmklog.report.narrative.end_states import (
    FATES,
    MAX_CLAUSES,
    MAX_NAMES,
    UNCONCERNED,
    Clause,
    conjugate,
    group_clauses,
    list_affected_services,
    make_node_clause,
    name_node_state,
)
from pcmklog.report.narrative.outages import SECOND_COPY
from pcmklog.report.narrative.prose import compose, join_sentences, list_names, list_prose, make_sentence, say
from pcmklog.report.narrative.risks import describe_leftovers, keeps_down, list_down_resources
from pcmklog.report.narrative.types import Outcome, Prose
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.engine.causes import is_setting, load_graph
from pcmklog.state.nodes.roster import list_standby_nodes
from pcmklog.state.resources.cut_off import EITHER_END
from pcmklog.state.resources.left_down import list_down_services
from pcmklog.state.resources.places import Place
from pcmklog.state.resources.tables import NO_SERVICES, Outage, index_services
from pcmklog.store import Store
from pcmklog.words import clock

ANY_SETTING = "select 1 from setting limit 1"
STILL_CONFIGURED = "The problem is not resolved. The configuration in the bundle still has this fault."


def write_final_state(store: Store, reports: Sequence[IncidentReport]) -> Prose:
    """Return the paragraph for some incidents of one cluster."""
    states = sort_end_states(dict.fromkeys(state for report in reports for state in (*report.state, *report.also_out)))
    services = [state for state in states if isinstance(state, ServiceEndState)]
    nodes = [state for state in states if isinstance(state, NodeEndState)]
    outcome, verdict = judge_outcome(store, reports) if reports else ("recovered", [])
    if outcome != "recovered" and not shows_final_state(store):
        return verdict
    named = {part["text"] for part in verdict if not isinstance(part, str)} if outcome == "down" else set()
    service_states = (
        own for own in _list_service_states(store, services) if own[0] not in named or own[1] != FATES["down"]
    )
    clauses = [
        *group_clauses(service_states),
        *group_clauses(_list_node_states(store, nodes)),
        *_describe_online(store, nodes, may_be_whole=all(map(_leaves_stack_working, reports))),
    ]
    has_outage = any(report.outages for report in reports)
    is_shown_by_states = bool(clauses) and has_outage and outcome in ("recovered", "ended")
    return join_sentences(
        [[] if is_shown_by_states else verdict, *_join_clauses(clauses), *_list_remarks(store, nodes)]
    )


def describe_unrecovered(store: Store, report: IncidentReport, named_nodes: Container[str]) -> Prose:
    """Return the nodes of an incident that are not back, without `named_nodes`, and services that may run twice."""
    if not shows_final_state(store):
        return []
    states = sort_end_states(state for state in report.state if not state.is_well)
    nodes = [state for state in states if isinstance(state, NodeEndState) and state.name not in named_nodes]
    doubled = [state for state in states if isinstance(state, ServiceEndState) and state.second_copy_on]
    clauses = [*group_clauses(list_affected_services(doubled)), *group_clauses(_list_affected_nodes(nodes))]
    return join_sentences(_join_clauses(clauses))


def _join_clauses(clauses: Sequence[Prose]) -> Iterator[Prose]:
    """Yield the states as sentences.  The first two share one, unless either lists several names."""
    has_lists = any(" and " in part for clause in clauses[:2] for part in clause if isinstance(part, str))
    count = 1 if has_lists else 2
    if clauses:
        yield make_sentence(list_prose(clauses[:count], ", and "))
    yield from map(make_sentence, clauses[count:])


def is_restored(store: Store, reports: Sequence[IncidentReport]) -> bool:
    """Return whether everything that some incidents hit is known to be back, and nothing is down or may be damaged."""
    if not reports:
        return False
    states = (state for report in reports for state in (*report.state, *report.also_out))
    has_recovered = all(report.incident.recovery.fact.is_yes for report in reports)
    ran_twice = any(finding.code == SECOND_COPY for report in reports for finding in report.findings)
    if ran_twice or judge_outcome(store, reports)[0] != "recovered":
        return False
    is_complete = not is_excerpt(store) and not list_down_services(store)
    all_members = all(state == "member" for state in read_final_state(store).nodes.values())
    return has_recovered and is_complete and all_members and all(state.is_well for state in states)


def judge_outcome(store: Store, reports: Sequence[IncidentReport]) -> tuple[Outcome, Prose]:
    """Return whether some incidents are over, as a value and as a sentence.

    An input without a final state can show a recovery or a faulty configuration, but not that a fault continues.
    """
    outcome, verdict = _judge_logged_outcome(store, reports)
    if outcome == "recovered" or shows_final_state(store):
        return outcome, verdict
    if any(_is_still_configured(store, report) for report in reports):
        return "open", [STILL_CONFIGURED]
    return "unknown", []


def _is_still_configured(store: Store, report: IncidentReport) -> bool:
    """Return whether a configuration file of the input has the fault, and not merely a line without a timestamp."""
    root = report.root
    is_logged = bool(root.evidence) and all(isinstance(proof, int) for proof in root.evidence)
    return is_setting(root) and root.at is None and not is_logged and bool(store.rows(ANY_SETTING))


def _judge_logged_outcome(store: Store, reports: Sequence[IncidentReport]) -> tuple[Outcome, Prose]:
    rows = [claim.outage for report in reports for claim in report.outages]
    if rows:
        outcome, verdict = _judge_outages(store, reports, rows)
        lasting = [] if outcome in ("down", "open") else _describe_unreachable(reports) or _describe_lasting(reports)
        return ("open", lasting) if lasting else (outcome, verdict)
    unreachable = _describe_unreachable([report for report in reports if not _is_seen_recovered(report)])
    if unreachable or any(report.incident.is_open for report in reports):
        return "open", unreachable or ["The problem is not resolved."]
    if any(_is_still_configured(store, report) for report in reports):
        return "open", [STILL_CONFIGURED]
    if _lacks_secondary(reports):
        return "partial", ["The cluster has not fully recovered, because a secondary is missing."]
    recovered = [report.incident.recovered for report in reports if _is_seen_recovered(report)]
    if len(recovered) == len(reports):
        return "recovered", [f"The fault was over by {clock(max(filter(None, recovered)))}."]
    return _judge_without_recovery(store, reports)


def _describe_lasting(reports: Sequence[IncidentReport]) -> Prose:
    """Return that an incident without an outage continues, although the outages of the others are over."""
    lasting = (report for report in reports if report.incident.is_open and not report.outages)
    events = [findings.name_event(report.headline.finding) for report in lasting]
    return say("One problem is not resolved: <event>", event=events[0]) if events else []


def _describe_unreachable(reports: Sequence[IncidentReport]) -> Prose:
    """Return that the problem continues if a service is running where clients do not reach it."""
    faults = [one for report in reports for one in report.findings if one.code in load_graph().unreachable]
    names = [finding.extra.get("service") or name for finding in faults for name in finding.resources]
    is_certain = all(finding.severity in GRAVE and finding.variant != EITHER_END for finding in faults)
    verb = "cannot" if is_certain else "may be unable to"
    return say(f"The problem is not resolved, because clients {verb} reach `<names>`", names=names) if names else []


def _judge_without_recovery(store: Store, reports: Sequence[IncidentReport]) -> tuple[Outcome, Prose]:
    if is_excerpt(store) or all(map(_was_only_refused, reports)):
        return "unknown", []
    states = (report.headline.finding for report in reports if report.headline.finding.code in load_graph().lasting)
    if any(lasts_to_end(store, finding) for finding in states):
        return "open", ["The problem is not resolved."]
    return "unknown", ["No recovery was found in the logs."]


def _was_only_refused(report: IncidentReport) -> bool:
    """Return whether the cluster software only refused a start or a stop, so that nothing had to recover."""
    headline, refusals = report.headline.finding, load_finding_roles()["refusals"]
    is_refusal = headline.code in refusals or f"{headline.code}:{headline.variant}" in refusals
    return is_refusal and all(state.is_well for state in report.state)


def _judge_outages(store: Store, reports: Sequence[IncidentReport], rows: Sequence[Outage]) -> tuple[Outcome, Prose]:
    services = [state for report in reports for state in report.state if isinstance(state, ServiceEndState)]
    down = {name for state in services if state.place.state in ("down", "unpromoted") for name in state.resources}
    is_several = sum(bool(report.outages) for report in reports) > 1
    unfinished = [row for row in rows if row.ended is None and not row.is_removed]
    if judgement := _judge_unfinished(unfinished, services, down, is_several=is_several):
        return judgement
    if down or list_down_services(store):
        noun = "outages" if is_several else "outage"
        return "ended", [f"The {noun} ended, but not all services were running afterwards."]
    return _judge_recovery(reports, "All outages are over" if is_several else "The outage is over")


def _judge_unfinished(
    unfinished: Sequence[Outage], services: Sequence[ServiceEndState], down: set[str], *, is_several: bool
) -> tuple[Outcome, Prose] | None:
    """Return the outcome of the outages without a logged end; None if all their services are running."""
    outage = "the outage of `<names>`" if is_several else "the outage"
    if lasting := [row.resource for row in unfinished if down.intersection(row.resources)]:
        if _are_only_blocked(services, down):
            return "open", ["The problem is not resolved."]
        if all(row.role == "started" and not row.is_partial for row in unfinished if row.resource in lasting):
            return "down", say("`<names>` <is> still down", conjugate(lasting), names=lasting)
        return "down", say(f"{outage} is not over", names=lasting)
    running = {name for state in services if state.is_well for name in state.resources}
    if unknown := [row.resource for row in unfinished if not running.issuperset(row.resources)]:
        return "unknown", say(f"No end of {outage} was found in the logs", names=unknown)
    return None


def _are_only_blocked(services: Sequence[ServiceEndState], down: set[str]) -> bool:
    """Return whether each service that counts as down failed to stop, and so may still be running."""
    return all(state.may_run_on for state in services if not down.isdisjoint(state.resources))


def _judge_recovery(reports: Sequence[IncidentReport], verdict: str) -> tuple[Outcome, Prose]:
    """Return whether the cluster is whole again after its outages have ended."""
    is_at_risk = _lacks_secondary(reports) or any(_needs_caution(report) for report in reports)
    if all(state.is_well for report in reports for state in report.state) and not is_at_risk:
        return "recovered", [f"{verdict}."]
    return "partial", [f"{verdict}, but the cluster has not fully recovered."]


def _needs_caution(report: IncidentReport) -> bool:
    """Return whether a recovery is still due that has a hazard, such as copies of the data that differ."""
    return any(action.warning and action.restores for action in report.plan.actions)


def _lacks_secondary(reports: Sequence[IncidentReport]) -> bool:
    """Return whether a primary is still alone at the end of the logs."""
    impacts = (claim for report in reports for claim in report.impact)
    return any(isinstance(claim, SecondaryMissing) and claim.alone.until is None for claim in impacts)


def _is_seen_recovered(report: IncidentReport) -> bool:
    """Return whether an incident without an outage has ended; a failed resource may be down without one."""
    is_of_service = any(finding.resources and finding.severity in GRAVE for finding in report.findings)
    if (is_of_service and not report.state) or report.root.variant == "left-out":
        return False
    recovered = report.incident.recovered
    if recovered is None or not report.incident.recovery.fact.is_yes:
        return False
    failed_probes = (finding for finding in report.findings if finding.operation == "probe" and finding.at)
    if any(recovered <= coalesce(probe.at, inf) + ROUNDING_S for probe in failed_probes):
        return False  # the service merely kept running on another node
    return all(state.is_well for state in report.state)


def _list_service_states(store: Store, states: Sequence[ServiceEndState]) -> Iterator[Clause]:
    covered = {name for state in states for name in state.resources}
    for service in list_down_services(store):
        if service.fate in FATES and covered.isdisjoint(service.resources):
            yield service.name, FATES[service.fate], {}
    yield from list_affected_services([_name_by_group(store, state) for state in states])
    if not states and not is_excerpt(store):
        yield from _list_running_services(store)


def _name_by_group(store: Store, state: ServiceEndState) -> ServiceEndState:
    """Return the state of a resource under the name of its group, if the whole group is running with it."""
    final, group = read_final_state(store), index_services(store)[state.resources[0]].parent
    if not (group and final.placement and state.is_well and state.place.nodes):
        return state
    members = [name for name, resource in final.placement.cib.resources.items() if resource.parent == group]
    places = final.find_places()
    runs_together = len(members) > 1 and all(name in places and places[name][:3] == state.place[:3] for name in members)
    return replace(state, name=group) if runs_together else state


def _list_running_services(store: Store) -> Iterator[Clause]:
    """Yield where the services run, if they are few.  A group is listed only if all its members run together."""
    members: dict[str, list[Place]] = {}
    places = read_final_state(store).find_places()
    for name, service in index_services(store).items():
        if service.form not in NO_SERVICES and name in places:
            members.setdefault(service.parent or name, []).append(places[name])
    if len(members) > MAX_CLAUSES:
        return
    for name, (place, *others) in members.items():
        if place.state != "running" or any(other[:3] != place[:3] for other in others):
            continue
        if place.promoted:
            yield name, "<is> promoted on `<promoted>`", {"promoted": place.promoted}
        else:
            yield name, "<is> running on `<nodes>`", {"nodes": place.nodes}


def _list_node_states(store: Store, states: Sequence[NodeEndState]) -> Iterator[Clause]:
    yield from _list_affected_nodes(states)
    if is_excerpt(store):
        return
    final, known = read_final_state(store), {claim.name for claim in states}
    yield from (
        (node, UNCONCERNED[state], {})
        for node, state in final.nodes.items()
        if state in UNCONCERNED and node not in known
    )
    yield from ((node, "<is> in standby mode", {}) for node in list_standby_nodes(store) if _is_member(node, states))
    unready = map_unready_nodes(store).items()
    yield from ((node, UNCONCERNED[state], {}) for node, state in unready if _is_member(node, states))


def _list_affected_nodes(states: Sequence[NodeEndState]) -> Iterator[Clause]:
    for claim in states:
        if not claim.is_premature and name_node_state(claim):
            yield make_node_clause(claim)


def _is_member(node: str, states: Sequence[NodeEndState]) -> bool:
    return not any(claim.name == node and (claim.is_premature or name_node_state(claim)) for claim in states)


def _leaves_stack_working(report: IncidentReport) -> bool:
    """Return whether members can be called online: an incident is over, or is only about resources."""
    is_of_resources = all(finding.resources for finding in report.findings if finding.severity in GRAVE)
    return report.incident.recovery.fact.is_yes or is_of_resources


def _describe_online(store: Store, states: Sequence[NodeEndState], *, may_be_whole: bool) -> Iterator[Prose]:
    """Yield that all nodes were online, or which of those that an incident hit were."""
    final = read_final_state(store)
    standby = [*list_standby_nodes(store), *map_unready_nodes(store)]
    online = [node for node, state in final.nodes.items() if state == "member" and _is_member(node, states)]
    online = [node for node in online if node not in final.unconfirmed and node not in standby]
    if len(online) == len(final.nodes) > 1 and may_be_whole and not (is_excerpt(store) or standby):
        yield ["both nodes are online" if len(online) == 2 else f"all {len(online)} nodes are online"]
    elif back := [claim.name for claim in states if _is_member(claim.name, states) and claim.name not in standby]:
        yield compose("`<nodes>` <has> rejoined the cluster", conjugate(back), nodes=back)


def _list_remarks(store: Store, nodes: Sequence[NodeEndState]) -> Iterator[Prose]:
    down = list_down_resources(store)
    bars = (leftover for leftover in list_leftovers(store) if keeps_down(leftover, down))
    yield from describe_leftovers(bars) if down and not is_excerpt(store) else ()
    if unseen := [service.name for service in list_down_services(store) if service.fate == "unseen"]:
        yield say("<names> stopped, and the logs do not show a later start", names=list_names(unseen, MAX_NAMES))
    if joining := [claim.name for claim in nodes if claim.may_be_joining]:
        yield say("The logs end seconds after the boot of `<nodes>`", nodes=joining)
