"""Incidents: findings that belong together in time and cause, with what was down, for how long, and how it ended.

An incident ends when the cluster has recovered, and takes nothing from after that.  Until then all that happens is part
of it, except the failure of a service that it cannot have reached.
"""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, partial
from itertools import filterfalse
from math import inf
from operator import attrgetter
from types import MappingProxyType
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.times import find_latest, is_after, keep_dated_findings, unknown_first
from pcmklog.common.windows import SAME_INCIDENT_S, SAME_MOMENT_S
from pcmklog.incidents.findings.tables import find_failed_refencings, get_impact
from pcmklog.incidents.grouping import joins
from pcmklog.incidents.grouping.joins import SEPARATE_INCIDENTS_S, STANDING, find_begin, find_end, find_span, list_nodes
from pcmklog.incidents.grouping.outage_owners import (
    Owner,
    add_colocation_stops,
    add_timeout_outages,
    assign_outages,
    map_stranded,
    select_by_standby,
    select_shut_down,
)
from pcmklog.incidents.impact.downtime import is_lasting
from pcmklog.incidents.impact.stuck_nodes import find_lasting_faults
from pcmklog.incidents.incident import SHARED_FAULT_S, Incident
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE, IS_OVER, LINK_TEST, SEVERITIES, DatedFinding, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine import causes
from pcmklog.rules.engine.periods import Periods
from pcmklog.state.disruptions import RELAPSE_S, Disruptions, Harm, Recovery, find_disruptions, judge_restart
from pcmklog.state.fact import Fact
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.nodes.absences import Absence, list_absences
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.state.resources.blocked import list_barred
from pcmklog.state.resources.occupancy import find_second_copies
from pcmklog.state.resources.outage_reasons import map_colocation_stops, map_timeout_outages
from pcmklog.state.resources.places import ServiceHistory, read_service_history
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import NO_SERVICES, Outage, list_outages
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.incidents.grouping.unrelated import Ties

FATAL = "fatal"  # that of a failed start which status output still shows, and which bars all nodes
LOST_COROSYNC = "lost-corosync"  # the variant of daemons that exit because Corosync has gone
PEER_STOPPED = ("peer-stopped", "policy-ignore")  # the variants of a loss of quorum by a clean shutdown
SEVERE_S = 30.0
"""A severe fault ranks like an outage of at least this many seconds, even if no service was down."""


class History(NamedTuple):
    """What grouping asks of the history of a cluster; the outages are in order of time."""

    disruptions: Disruptions = Disruptions()
    outages: Sequence[Outage] = ()
    shut_down: Sequence[Outage] = ()
    list_absences: Callable[[Iterable[str], float, float], list[Absence]] = lambda *_: []
    load_ties: Callable[[], Ties] = dict
    load_services: Callable[[], ServiceHistory] = lambda: ServiceHistory({}, {})
    lasting: frozenset[str] = frozenset()  # the findings that keep a node or clients out, or a second copy running
    barred: Sequence[Outage] = ()
    is_device: Callable[[str], bool] = lambda _resource: False  # for fencing
    connections: Sequence[Outage] = ()  # the outages of the connections to remote nodes
    timeouts: Mapping[Outage, int] = MappingProxyType({})  # the outages after a start timeout, with its event
    colocation_stops: Mapping[Outage, str] = MappingProxyType({})  # each with the resource that it depends on
    stranded: Mapping[Outage, Collection[str]] = MappingProxyType({})  # each with the nodes that could not take over

    def is_about_devices(self, finding: Finding) -> bool:
        """Return whether only fencing devices failed; a service that failed at the same time matters more."""
        return bool(finding.operation and finding.resources) and all(map(self.is_device, finding.resources))


def find_incidents(store: Store, findings: Sequence[Finding]) -> list[Incident]:
    """Group findings into incidents, with the outages and the absent nodes that the store knows."""
    outages = [row for row in list_outages(store) if row.form not in NO_SERVICES]
    absences, ties = partial(list_absences, store), cache(partial(_load_ties, store))
    services = partial(read_service_history, store)
    history = History(find_disruptions(store), outages, select_shut_down(store, outages), absences, ties, services)
    connections = [row for row in list_outages(store) if row.form == "connection"]
    history = history._replace(is_device=partial(is_fence_device, store), connections=connections)
    history = history._replace(
        timeouts=map_timeout_outages(store, outages),
        colocation_stops=map_colocation_stops(store, outages),
        stranded=map_stranded(store, [*history.shut_down, *select_by_standby(store, outages)]),
    )
    of_stack = (one for one in findings if not one.code.startswith("SYS"))  # a stopped node may fill its disk, too
    lasting = {} if is_excerpt(store) else find_lasting_faults(store, of_stack)
    unreachable = [one.id for one in findings if one.code in causes.load_graph().unreachable]
    unresolved = frozenset(_list_second_copy_findings(store, findings)).union(unreachable, *lasting.values())
    return group_findings(findings, history._replace(lasting=unresolved, barred=list_barred(store)))


def _list_second_copy_findings(store: Store, findings: Iterable[Finding]) -> list[str]:
    """Return the findings that cite the start of a second copy which still runs in the end."""
    starts = {twice.events[1] for twice in find_second_copies(store).values()}
    return [finding.id for finding in findings if not starts.isdisjoint(finding.evidence)]


def _load_ties(store: Store) -> Ties:
    from pcmklog.incidents.grouping.unrelated import FENCING  # noqa: PLC0415 - only for two faults at one time
    from pcmklog.state.placement.needs import map_tied  # noqa: PLC0415 - only for two faults at one time

    cib = load_latest_cib(store)
    if cib is None:
        return {}
    devices = {name for name, one in cib.resources.items() if one.is_fence_device}
    return {name: tied | {FENCING} if name in devices else tied for name, tied in map_tied(cib).items()}


def group_findings(findings: Sequence[Finding], history: History | None = None) -> list[Incident]:
    """Group linked findings into incidents, in the order of `order_incidents`."""
    history = history or History()
    periods = causes.find_periods(findings, history.disruptions)
    groups = joins.join_findings(findings, periods, history.disruptions)
    undated = [_build_incident(group, history) for group in groups if find_begin(group) is None]
    groups = joins.sort_dated(groups)
    if len(groups) > 1 and any(all(map(joins.only_halts, group)) for group in groups):
        owners = [_Draft(group, periods, history).owner for group in groups]
        groups = joins.join_halted(groups, assign_outages(history.outages, owners))
    drafts = [draft for group in groups for draft in _list_drafts(group, periods, history)]
    drafts.sort(key=lambda draft: draft.owner.began)
    owners = [draft.owner for draft in drafts]
    down = assign_outages(
        history.outages, owners, history.shut_down, history.barred, history.connections, history.stranded
    )
    down = add_timeout_outages(down, owners, history.timeouts)
    down = add_colocation_stops(down, owners, history.colocation_stops)
    incidents = [*_point_back([*map(_Draft.finish, drafts, down, strict=False)], findings), *undated]
    of_devices = {one.id for one in findings if history.is_about_devices(one)}
    return order_incidents(sorted(incidents, key=lambda one: one.headline in of_devices), findings)


def _point_back(incidents: Sequence[Incident], findings: Sequence[Finding]) -> Iterator[Incident]:
    """Yield incidents that are in order of time, each with the earlier ones that it follows."""
    by_id = {one.id: one for one in findings}
    roots: dict[str, str] = {}
    for incident in incidents:
        earlier = (roots[cause] for name in incident.findings for cause in by_id[name].caused_by if cause in roots)
        yield replace(incident, follows=tuple(dict.fromkeys(earlier)))
        roots |= {name: incident.root for name in incident.findings if not causes.is_setting(by_id[name])}


def _list_drafts(group: list[Finding], periods: Periods, history: History) -> list[_Draft]:
    roots = [one for one in group if not one.caused_by and one.severity != "info"]
    if len(roots) < 2 or not any(map(causes.is_service_end, roots)):
        return [_Draft(group, periods, history)]
    from pcmklog.incidents.grouping.unrelated import split_unrelated  # noqa: PLC0415 - only for two faults at one time

    first = bisect_left(history.outages, unknown_first(find_begin(group)) - SAME_INCIDENT_S, key=attrgetter("began"))
    last = bisect_right(history.outages, unknown_first(find_end(group)) + SHARED_FAULT_S, key=attrgetter("began"))
    parts = [*split_unrelated(group, history.outages[first:last], history.load_ties)]
    beside = frozenset(name for _, confined in parts for name in confined)
    return [_Draft(findings, periods, history, confined, beside) for findings, confined in parts]


class _Draft:
    """Dated findings that make an incident: `confined` to some resources, or else about all but those `beside` it."""

    def __init__(
        self,
        findings: list[Finding],
        periods: Periods,
        history: History,
        confined: frozenset[str] = frozenset(),
        beside: frozenset[str] = frozenset(),
    ) -> None:
        self._findings, self._history, self._confined, self._beside = findings, history, confined, beside
        faults = keep_dated_findings(one for one in findings if one.severity != "info")
        began, ended = find_span(faults)
        self._last = max(map(_date_last_harm, faults))
        recovered = history.disruptions.find_recovery(self._last, self._is_own).at
        over = min(periods.find_end(ended), inf if recovered is None else max(recovered, ended))
        self.owner = Owner(faults, began, ended, over, confined)

    def _is_own(self, harm: Harm) -> bool:
        return harm.resource in self._confined if self._confined else harm.resource not in self._beside

    def finish(self, outages: tuple[Outage, ...]) -> Incident:
        """Return the incident with these outages, its absent nodes and its recovery."""
        owner, nodes = self.owner, () if self._confined else sorted(list_nodes(self._findings))
        began = min([owner.began, *(row.latest for row in outages)])
        ended = max([owner.ended, *(row.ended for row in outages if row.ended is not None)])
        near = self._history.list_absences(
            nodes, began - SHARED_FAULT_S, min(ended + SAME_INCIDENT_S, max(owner.over, ended))
        )
        absences = tuple(one for one in near if not one.is_planned or one.left <= ended + 1)
        incident = _build_incident(self._findings, self._history, outages)
        incident = replace(incident, began=began, ended=ended, absences=absences)
        if not self._history.lasting.isdisjoint(incident.findings):
            return replace(incident, recovery=Recovery(Fact.no()))
        until = -inf if _is_aside(self._findings) else min(owner.over, owner.ended + SAME_INCIDENT_S)
        judge = self._history.disruptions.judge_recovery
        recovery = judge(owner.began, self._last, until, self._list_ends(incident), self._is_own)
        hung = (one for one in owner.faults if one.code in causes.load_graph().lasting and one.severity != "warning")
        if owner.faults and all(map(causes.is_late_start, owner.faults)) and not (outages or recovery.fact.is_no):
            recovery = Recovery(Fact.yes(), find_latest(*(one.until for one in owner.faults)))
        is_outlasted = not outages and any(is_after(one.until, (recovery.at or inf) + RELAPSE_S) for one in hung)
        return replace(incident, recovery=Recovery() if is_outlasted else recovery)

    def _list_ends(self, incident: Incident) -> list[float | None]:
        """Return when each thing that an incident took away was back, as `judge_recovery` takes it."""
        ends: list[float | None] = [row.ended for row in incident.outages if row.ended is not None]
        ends += (None if row.unseen_on else inf for row in incident.outages if is_lasting(row))
        ends += (one.rejoined or inf for one in incident.absences if one.rejoined or not one.is_planned)
        if self._has_lost_node_for_good():
            ends.append(None)
        for fault in () if incident.outages else self.owner.faults:
            if fault.id == incident.headline and fault.operation == "start":  # a clone may lack that instance
                span, names = (self._last, self.owner.over), map(strip_instance, fault.resources)
                ends += (judge_restart(self._history.load_services(), name, span, node=fault.node).at for name in names)
        mended = [*map(self._date_end, self.owner.faults)]
        if all(mended):
            return [*ends, *mended]
        # Services return at each turn of a restart loop, so their return does not show that the loop has ended.
        return ends if self._history.timeouts.keys().isdisjoint(incident.outages) else [*ends, None]

    def _date_end(self, fault: Finding) -> float | None:
        """Return when a fault was over, if its rule or a line of its evidence shows that."""
        return fault.until if IS_OVER in fault.extra else self._history.disruptions.date_mending(fault.evidence)

    def _has_lost_node_for_good(self) -> bool:
        """Return whether Corosync was stopped under Pacemaker, which looks like an orderly leave, and is not back."""
        for fault in self.owner.faults:
            if fault.variant == LOST_COROSYNC and fault.node and fault.at is not None:
                absences = self._history.list_absences(
                    [fault.node], fault.at - SHARED_FAULT_S, fault.at + SHARED_FAULT_S
                )
                if any(absence.rejoined is None for absence in absences):
                    return True
        return False


def _date_last_harm(fault: DatedFinding) -> float:
    """Return when a fault last did harm: the end of a state, or of a warning that is repeated, does none."""
    is_state = fault.code in causes.load_graph().unbroken or fault.severity == "warning"
    return (None if is_state else fault.until) or fault.at


def _is_aside(group: Iterable[Finding]) -> bool:
    return all(causes.is_aside(finding) for finding in group if finding.severity != "info")


def order_incidents(incidents: Iterable[Incident], findings: Sequence[Finding]) -> list[Incident]:
    """Sort and number incidents: the open ones, first those with a service down, then the gravest, then the latest.

    One that is only a state without a cause, and took no service down, comes after its equals.  A fault comes before
    the loss of quorum with which its cluster was shut down.

    Stored notes refer to these IDs, so this order must not change.  `leading.py` decides the order of the report.
    """
    states = {finding.id for finding in findings if causes.is_seldom_root(finding)}

    bans = {finding.id for finding in findings if finding.variant == STANDING}

    fatal = {finding.id for finding in findings if finding.variant == FATAL}

    def rank(one: Incident) -> tuple[bool, bool, int, bool, bool, float]:
        is_mere_state, is_over = one.root in states and not one.outages, bans.isdisjoint(one.findings)
        return (
            not one.is_open and (one.headline not in fatal or one.recovery.fact.is_yes),
            not (one.is_open and any(map(is_lasting, one.outages))),
            -SEVERITIES.index(one.severity),
            is_mere_state,
            is_over and bool(bans) and not one.outages,
            -unknown_first(one.began),
        )

    ordered = put_fault_before_shutdown(sorted(incidents, key=rank), findings)
    placeholders = [*_list_placeholders(findings)]
    for placeholder in placeholders:
        later = (place for place, incident in enumerate(ordered) if rank(incident) > rank(placeholder))
        ordered.insert(next(later, len(ordered)), placeholder)
    numbered = enumerate(ordered, 1)
    return [replace(incident, id=f"i{number}") for number, incident in numbered if incident not in placeholders]


def _list_placeholders(findings: Sequence[Finding]) -> Iterator[Incident]:
    """Yield the incident that each test of a link would be.  Stored notes count it, so its number stays unused."""
    for finding in findings:
        if finding.variant == LINK_TEST:
            yield Incident("", "warning", finding.at, finding.until, (finding.id,), finding.id, finding.id, ())


def put_fault_before_shutdown(ordered: list[Incident], findings: Sequence[Finding]) -> list[Incident]:
    """Return incidents in an order that does not begin with a mere loss of quorum at a shutdown after a fault."""
    if ordered and (fault := _find_fault_before_shutdown(ordered, findings)):
        return [fault, *(incident for incident in ordered if incident is not fault)]
    return ordered


def _find_fault_before_shutdown(ordered: Sequence[Incident], findings: Sequence[Finding]) -> Incident | None:
    """Return the fault that shortly precedes the first incident, if that is only a loss of quorum at a shutdown."""
    first, *others = ordered
    own = (one for one in findings if one.id in first.findings and one.severity != "info")
    if first.outages or first.began is None or any(one.variant not in PEER_STOPPED for one in own):
        return None
    return next(
        (one for one in others if one.ended is not None and 0 <= first.began - one.ended <= SEPARATE_INCIDENTS_S), None
    )


def list_root_causes(findings: Sequence[Finding], incidents: Sequence[Incident]) -> list[Finding]:
    """Return the findings that nothing caused, the most likely first.

    These are where the incidents go back to: those that took a service or node down in the order of the report, then
    the others in order of time.  Mere states, and remarks that led to nothing, come last.
    """
    by_id = {finding.id: finding for finding in findings}
    ordered = sorted(incidents, key=lambda one: -inf if one.outages or one.absences else one.began or inf)
    roots = (causes.find_origin(by_id[incident.root], by_id) for incident in ordered)
    likely = (root for root in roots if not causes.is_seldom_root(root))
    return [*{one.id: one for one in (*likely, *causes.find_roots(findings))}.values()]


def renumber_findings(findings: Sequence[Finding], told: Sequence[Incident]) -> tuple[list[Finding], list[Incident]]:
    """Return findings and incidents with the findings numbered in the order of the report."""
    names = assign_ids(findings, told)
    return [replace_ids(finding, names) for finding in findings], [incident.renamed(names) for incident in told]


def assign_ids(findings: Sequence[Finding], told: Sequence[Incident]) -> dict[str, str]:
    """Return a new id for each finding: by incident, then the rest, the gravest first."""
    place = dict.fromkeys(name for incident in told for name in incident.findings)
    rest = [finding for finding in findings if finding.id not in place]
    rest.sort(key=lambda f: (-SEVERITIES.index(f.severity or "info"), unknown_first(f.at)))
    return {name: f"f{at}" for at, name in enumerate((*place, *(finding.id for finding in rest)), 1)}


def replace_ids(finding: Finding, names: Mapping[str, str]) -> Finding:
    """Return a finding with new ids for itself and its causes."""
    return replace(finding, id=names[finding.id], caused_by=tuple(names[cause] for cause in finding.caused_by))


def _build_incident(group: Sequence[Finding], history: History, outages: tuple[Outage, ...] = ()) -> Incident:
    """Return an incident with its headline and root, and as yet without times."""
    by_id = {f.id: f for f in group}
    has_mismatch = any(map(causes.is_mismatch, group))

    def rank(finding: Finding) -> tuple[int, int, float, bool]:
        severity = SEVERITIES.index(finding.severity or "info")
        return -severity, get_impact(finding.code).rank, unknown_first(finding.at), history.is_about_devices(finding)

    candidates = group if outages and not has_mismatch else _without_last_word(group)
    headline = min(sorted(candidates, key=causes.make_sort_key), key=rank)
    if headline.code in causes.load_graph().fencings:  # the latest attempt decides
        headline = next(iter(find_failed_refencings(group).values()), headline)
    root = _choose_root(headline, by_id)
    if root is headline and not outages and (fault := _find_fault_of_survivor(headline, group)):
        root = headline = fault
    elif causes.is_failed_restart(root, headline, ("demote", "start", "promote")):
        headline = root
    elif has_mismatch and not outages:  # what hung or failed later came of the failed join
        failed = (f for f in group if f.code in causes.load_graph().failed_joins and f.caused_by)
        headline = next((f for f in failed if causes.find_origin(f, by_id) is root), headline)
    return Incident(
        id="",
        severity=max((f.severity or "info" for f in group), key=SEVERITIES.index),
        began=None,
        ended=None,
        findings=tuple(_told(root, by_id)),
        headline=headline.id,
        root=root.id,
        nodes=tuple(sorted(list_nodes(group))),
        outages=outages,
    )


def _find_fault_of_survivor(fencing: Finding, group: Sequence[Finding]) -> Finding | None:
    """Return the first fault of another machine after a fencing: that was the recovery, and this is what is wrong."""
    if fencing.code not in causes.load_graph().fencings or fencing.caused_by or fencing.at is None:
        return None
    faults = (f for f in group if f.code in causes.load_graph().of_machine and f.severity in ("error", "critical"))
    later = (f for f in faults if not f.caused_by and f.node not in (None, fencing.node) and is_after(f.at, fencing.at))
    return min(later, key=causes.make_sort_key, default=None)


def _without_last_word(group: Sequence[Finding]) -> Sequence[Finding]:
    """Leave out a state that only ends the story of a wrong setting: it has no cause and no effect, and came last."""
    last = max(group, key=lambda f: unknown_first(f.at))
    led = {cause for f in group for cause in f.caused_by}
    is_loose = last.code in causes.load_graph().closing and not last.caused_by and last.id not in led
    has_story = any(causes.is_setting(f) and f.id in led and f.severity != "warning" for f in group)
    return [f for f in group if f is not last] if is_loose and has_story else group


def _choose_root(headline: Finding, by_id: Mapping[str, Finding]) -> Finding:
    """Return where the links from the headline end, or else an earlier fault if nothing is lost by that.

    Nothing is where they end at a mere state or the last link of a chain.  An act from outside, such as a kill, also
    comes before a headline without a cause.
    """
    end = causes.find_origin(headline, by_id)
    inside = [f if f.caused_by and f.caused_by[0] in by_id else replace(f, caused_by=()) for f in by_id.values()]
    latest = inf if headline.at is None else headline.at + SAME_MOMENT_S
    roots = [by_id[f.id] for f in causes.find_roots(inside) if f.id == end.id or not is_after(f.at, latest)]
    if causes.is_seldom_root(end):
        return roots[0]
    is_alone = end is headline and not causes.is_from_outside(end)
    return next(filter(causes.is_from_outside, roots), end) if is_alone else end


def _told(first: Finding, group: Mapping[str, Finding]) -> Iterator[str]:
    """The order of telling: the first root with what followed from it, deep before wide, then the others by time."""
    effects: dict[str, list[Finding]] = defaultdict(list)
    ordered = sorted(group.values(), key=causes.make_sort_key)[::-1]
    for finding in ordered:
        if finding.caused_by and finding.caused_by[0] in group:
            effects[finding.caused_by[0]].append(finding)
    stack = [f for f in ordered if not (f.caused_by and f.caused_by[0] in group) and f is not first]
    stack.append(first)
    while stack:
        finding = stack.pop()
        yield finding.id
        stack += effects[finding.id]


# ---------------------------------------------------------------------- the order of the report
# Decide in which order a report presents its incidents.  The order changes no ID, because stored notes use IDs.


def order_by_impact(incidents: Sequence[Incident], findings: Sequence[Finding]) -> list[Incident]:
    """Return incidents in the order of the report: those that continue, and then the others by their impact.

    `incidents` are in the order of their IDs, which already has the most urgent of the continuing ones first.
    """
    bans = {finding.id for finding in findings if finding.variant == STANDING}
    fatal_starts = {finding.id for finding in findings if finding.variant == FATAL}

    def continues(incident: Incident) -> bool:
        if incident.is_open or not bans.isdisjoint(incident.findings):
            return True
        may_be_down = incident.headline in fatal_starts or any(outage.ended is None for outage in incident.outages)
        return may_be_down and not incident.recovery.fact.is_yes

    others = sorted(filterfalse(continues, incidents), key=_measure_impact, reverse=True)
    return put_fault_before_shutdown([*filter(continues, incidents), *others], findings)


def _measure_impact(incident: Incident) -> tuple[float, float]:
    """Return the seconds by which an incident ranks, and the downtime of all its services together."""
    outages = merge_outages(outage for outage in incident.outages if not outage.is_partial)
    downtime = sum(outage.seconds or 0.0 for outage in outages)
    is_impact_unknown = incident.severity in GRAVE and not (incident.outages or incident.recovery.fact.is_yes)
    is_severe = incident.severity == "critical" or any(absence.fenced for absence in incident.absences)
    return max(downtime, SEVERE_S) if is_severe or is_impact_unknown else downtime, downtime
