"""Write the final state: whether the outage is over, and then the services and nodes at the end of the logs."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Sequence
from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims.observed import NodeEndState, SecondaryMissing, ServiceEndState
from pcmklog.incidents.end_states import sort_end_states
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE
from pcmklog.report.narrative.context import lasts_to_end
from pcmklog.report.narrative.outages import SECOND_COPY
from pcmklog.report.narrative.prose import be, compose, join_sentences, list_names, list_prose, make_sentence, say
from pcmklog.report.narrative.types import Outcome, Prose
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.engine.causes import is_setting, load_graph
from pcmklog.state.nodes.roster import list_standby_nodes
from pcmklog.state.resources.left_down import list_down_services
from pcmklog.state.resources.tables import Outage
from pcmklog.store import Store
from pcmklog.words import NOBODY, clock

Clause = tuple[str, str, dict[str, str | Sequence[str]]]
"""A service or node, the template of its predicate, and the values for that template."""
MAX_CLAUSES = 6  # on services, and as many on nodes
MAX_NAMES = 12
SAME_MOMENT_S = 1.0
FATES = {
    "down": "<was> not running",
    "unpromoted": "had no promoted instance",
    "stopped": "had been stopped cleanly",
    "removed": "had been removed from the configuration",
}
UNCONCERNED = {
    "stopped": "<was> no longer running the cluster software",
    "down": "<was> shut down",
    "offline": "<was> offline",
}


def write_final_state(store: Store, reports: Sequence[IncidentReport]) -> Prose:
    """Return the paragraph for some incidents of one cluster."""
    states = sort_end_states(dict.fromkeys(state for report in reports for state in (*report.state, *report.also_out)))
    services = [state for state in states if isinstance(state, ServiceEndState)]
    nodes = [state for state in states if isinstance(state, NodeEndState)]
    clauses = [
        *_group_clauses(_list_service_states(store, services)),
        *_group_clauses(_list_node_states(store, nodes)),
        *_describe_online(store, nodes, may_be_whole=all(map(_leaves_stack_working, reports))),
    ]
    return join_sentences(
        [judge_outcome(store, reports)[1], *_join_clauses(clauses), *_list_remarks(store, reports, nodes)]
    )


def describe_unrecovered(report: IncidentReport, named_nodes: Container[str]) -> Prose:
    """Return the nodes of an incident that are not back, without `named_nodes`, and services that may run twice."""
    states = sort_end_states(state for state in report.state if not state.is_well)
    nodes = [state for state in states if isinstance(state, NodeEndState) and state.name not in named_nodes]
    doubled = [state for state in states if isinstance(state, ServiceEndState) and state.second_copy_on]
    clauses = [*_group_clauses(_list_affected_services(doubled)), *_group_clauses(_list_affected_nodes(nodes))]
    return join_sentences(_join_clauses(clauses))


def _join_clauses(clauses: Sequence[Prose]) -> Iterator[Prose]:
    """Yield the states as sentences.  The first two share one, unless either lists several names."""
    has_lists = any(" and " in part for clause in clauses[:2] for part in clause if isinstance(part, str))
    count = 1 if has_lists else 2
    if clauses:
        yield say("At the end of the logs, <states>", states=list_prose(clauses[:count], ", and "))
    yield from map(make_sentence, clauses[count:])


def is_restored(store: Store, reports: Sequence[IncidentReport]) -> bool:
    """Return whether everything that some incidents hit is known to be back, and nothing is down or may be damaged."""
    states = (state for report in reports for state in (*report.state, *report.also_out))
    has_recovered = all(report.incident.recovery.fact.is_yes for report in reports)
    ran_twice = any(finding.code == SECOND_COPY for report in reports for finding in report.findings)
    if ran_twice or judge_outcome(store, reports)[0] != "recovered":
        return False
    is_complete = not is_excerpt(store) and not list_down_services(store)
    all_members = all(state == "member" for state in read_final_state(store).nodes.values())
    return has_recovered and is_complete and all_members and all(state.is_well for state in states)


def judge_outcome(store: Store, reports: Sequence[IncidentReport]) -> tuple[Outcome, Prose]:
    """Return whether some incidents are over, as a value and as a sentence."""
    rows = [claim.outage for report in reports for claim in report.outages]
    if rows:
        outcome, verdict = _judge_outages(store, reports, rows)
        unreachable = [] if outcome in ("down", "open") else _describe_unreachable(reports)
        return ("open", unreachable) if unreachable else (outcome, verdict)
    if any(report.incident.is_open for report in reports):
        return "open", ["The problem is not resolved."]
    if any(is_setting(report.root) and report.root.at is None for report in reports):
        return "open", ["The problem is not resolved. The configuration in the bundle still has this fault."]
    if _lacks_secondary(reports):
        return "partial", ["The cluster has not fully recovered, because a secondary is missing."]
    recovered = [report.incident.recovered for report in reports if _is_seen_recovered(report)]
    if len(recovered) == len(reports):
        return "recovered", [f"The cluster had recovered by {clock(max(filter(None, recovered)))}."]
    return _judge_without_recovery(store, reports)


def _describe_unreachable(reports: Sequence[IncidentReport]) -> Prose:
    """Return that the problem continues if a service is running where clients do not reach it."""
    findings = [one for report in reports for one in report.findings if one.code in load_graph().unreachable]
    names = [name for finding in findings for name in finding.resources]
    verb = "cannot" if all(finding.severity in GRAVE for finding in findings) else "may be unable to"
    return say(f"The problem is not resolved, because clients {verb} reach `<names>`", names=names) if names else []


def _judge_without_recovery(store: Store, reports: Sequence[IncidentReport]) -> tuple[Outcome, Prose]:
    if is_excerpt(store):
        return "unknown", []
    states = (report.headline.finding for report in reports if report.headline.finding.code in load_graph().lasting)
    if any(lasts_to_end(store, finding) for finding in states):
        return "open", ["The problem is not resolved."]
    return "unknown", ["The logs do not show whether the problem is resolved."]


def _judge_outages(store: Store, reports: Sequence[IncidentReport], rows: Sequence[Outage]) -> tuple[Outcome, Prose]:
    services = [state for report in reports for state in report.state if isinstance(state, ServiceEndState)]
    down = {name for state in services if state.place.state in ("down", "unpromoted") for name in state.resources}
    running = {name for state in services if state.is_well for name in state.resources}
    unfinished = [row for row in rows if row.ended is None and not row.is_removed]
    is_several = sum(bool(report.outages) for report in reports) > 1
    outage = "the outage of `<names>`" if is_several else "the outage"
    if lasting := [row.resource for row in unfinished if down.intersection(row.resources)]:
        if _are_only_blocked(services, down):
            return "open", ["The problem is not resolved."]
        return "down", say(f"{outage} is not over", names=lasting)
    if unknown := [row.resource for row in unfinished if not running.issuperset(row.resources)]:
        return "unknown", say(f"The logs do not show whether {outage} is over", names=unknown)
    if down or list_down_services(store):
        noun = "outages" if is_several else "outage"
        return "ended", [f"The {noun} ended, but not all services were running afterwards."]
    return _judge_recovery(reports, "All outages are over" if is_several else "The outage is over")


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
    if any(recovered <= coalesce(probe.at, inf) + SAME_MOMENT_S for probe in failed_probes):
        return False  # the service merely kept running on another node
    return all(state.is_well for state in report.state)


def _group_clauses(states: Iterable[Clause]) -> Iterator[Prose]:
    """Yield one clause for all names that have the same template and values."""
    alike: dict[str, tuple[str, dict[str, str | Sequence[str]], list[str]]] = {}
    for name, template, values in states:
        alike.setdefault(repr((template, values)), (template, values, []))[2].append(name)
    groups = [*alike.values()]
    for template, values, names in groups[:MAX_CLAUSES]:
        if names == [NOBODY]:
            yield compose(f"this node {template}", values, was="was")
            continue
        yield compose(f"<names> {template}", values, names=list_names(names, MAX_NAMES), was=be(names))
    if rest := [name for _, _, names in groups[MAX_CLAUSES:] for name in names]:
        yield compose("the JSON report has the state of `<names>`", names=rest)


def _list_service_states(store: Store, states: Sequence[ServiceEndState]) -> Iterator[Clause]:
    covered = {name for state in states for name in state.resources}
    for service in list_down_services(store):
        if service.fate in FATES and covered.isdisjoint(service.resources):
            yield service.name, FATES[service.fate], {}
    yield from _list_affected_services(states)


def _list_affected_services(states: Sequence[ServiceEndState]) -> Iterator[Clause]:
    for state in states:
        place = state.place
        values: dict[str, str | Sequence[str]] = {"nodes": place.nodes, "promoted": place.promoted}
        if state.may_run_on:
            yield state.name, "<was> blocked and possibly still running on `<node>`", {"node": state.may_run_on}
        elif state.second_copy_on:
            template = "<was> running on `<nodes>` and possibly also on `<node>`"
            yield state.name, template, values | {"node": state.second_copy_on}
        elif place.promoted:
            yield state.name, "<was> promoted on `<promoted>`", {"promoted": place.promoted}
        elif place.nodes:
            role = " without a promoted instance" if place.state == "unpromoted" else ""
            yield state.name, f"<was> running on `<nodes>`{role}", values
        elif place.state in FATES:
            yield state.name, FATES[place.state], {}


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
    yield from ((node, "<was> in standby mode", {}) for node in list_standby_nodes(store) if _is_member(node, states))


def _list_affected_nodes(states: Sequence[NodeEndState]) -> Iterator[Clause]:
    for claim in states:
        if not claim.is_premature and (template := _name_node_state(claim)):
            yield claim.name, template, {"daemon": claim.state.lacks} if "<daemon>" in template else {}


def _name_node_state(claim: NodeEndState) -> str:
    """Return the predicate for a node that an incident hit; nothing if it is an ordinary member again."""
    state = claim.state
    if state.state == "broken pacemaker":
        return "<was> running without `<daemon>`" if state.lacks else "<was> running Corosync but no working Pacemaker"
    if state.state == "no corosync" or (claim.has_failed and state.state == "stopped"):
        return "<was> not running Corosync"
    if state.state == "no pacemaker":
        return "<was> running Corosync but not Pacemaker"
    absence = state.absence
    if state.state == "booted" and absence and coalesce(absence.booted, inf) < coalesce(absence.fenced, -inf):
        return "had booted before the fencing was confirmed, and <was> out of the cluster"
    if state.is_waiting:
        return "<was> waiting for the other nodes without quorum"
    return {
        "member": "had rejoined with Corosync, although the logs do not show Pacemaker working there"
        if state.is_pacemaker_unseen
        else "",
        "booted": "had booted but had not rejoined the cluster",
        "separated": "<was> running but had not rejoined the other nodes",
        "stopped": UNCONCERNED["stopped"],
        "down": "had not rejoined the cluster",
    }.get(state.state, "")


def _is_member(node: str, states: Sequence[NodeEndState]) -> bool:
    return not any(claim.name == node and (claim.is_premature or _name_node_state(claim)) for claim in states)


def _leaves_stack_working(report: IncidentReport) -> bool:
    """Return whether members can be called online: an incident is over, or is only about resources."""
    is_of_resources = all(finding.resources for finding in report.findings if finding.severity in GRAVE)
    return report.incident.recovery.fact.is_yes or is_of_resources


def _describe_online(store: Store, states: Sequence[NodeEndState], *, may_be_whole: bool) -> Iterator[Prose]:
    """Yield that all nodes were online, or which of those that an incident hit were."""
    final = read_final_state(store)
    standby = list_standby_nodes(store)
    online = [node for node, state in final.nodes.items() if state == "member" and _is_member(node, states)]
    online = [node for node in online if node not in final.unconfirmed and node not in standby]
    if len(online) == len(final.nodes) > 1 and may_be_whole and not is_excerpt(store):
        yield ["both nodes were online" if len(online) == 2 else f"all {len(online)} nodes were online"]
    elif back := [claim.name for claim in states if _is_member(claim.name, states) and claim.name not in standby]:
        yield compose("`<nodes>` had rejoined the cluster", nodes=back)


def _list_remarks(store: Store, reports: Sequence[IncidentReport], nodes: Sequence[NodeEndState]) -> Iterator[Prose]:
    states = [state for report in reports for state in report.state]
    if unseen := [service.name for service in list_down_services(store) if service.fate == "unseen"]:
        yield say("<names> stopped, and the logs do not show a later start", names=list_names(unseen, MAX_NAMES))
    if joining := [claim.name for claim in nodes if claim.may_be_joining]:
        yield say("The logs end seconds after the boot of `<nodes>`, possibly before it could rejoin", nodes=joining)
    if any(report.is_unrepaired for report in reports) and all(state.is_well for state in states):
        yield ["The logs show no repair of the cause, so the fault can return."]
