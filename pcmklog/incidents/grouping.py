"""Incidents: findings that belong together in time and cause, with what was down, for how long, and how it ended.

An incident ends when the cluster has recovered; until then all that happens is part of it.  Where the logs show neither
harm nor recovery, a finding and its cause are one incident unless much time lies between them, and so is what befell
the same nodes at the same time.  Remarks about configuration, versions and logs that led to nothing belong to none,
nor do lines that are only quoted.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from math import inf
from typing import NamedTuple

from pcmklog.incidents.downtime import OUTAGES, Span, assign_outages, is_lasting, select_shut_down
from pcmklog.incidents.impact import get_impact
from pcmklog.model import GRAVE, SEVERITIES, Finding, Line
from pcmklog.rules.engine import causes
from pcmklog.rules.engine.periods import Periods
from pcmklog.state.disruptions import Disruptions, find_disruptions
from pcmklog.state.nodes.absences import Absence, list_absences
from pcmklog.store import Query, Row, Store

FAR = 600.0  # seconds between a cause and its effect from which on they are two incidents
NEAR = 30.0  # ... between two faults of the same nodes below which they are one
BEFORE = 10.0  # seconds within which the same fault on several nodes is one
# Without a further finding, a harm that lasts is the normal state of the cluster after so long.
STANDING_OUTAGE_S, STANDING_ABSENCE_S = 86400.0, 1800.0


@dataclass(frozen=True)
class Incident:
    """What happened in one time range: `headline` is the finding that matters most, `root` the one it goes back to.

    `findings` are in the order of telling: each cause before what followed from it.  `ended` is the last of its
    findings and outages, and `recovered` when the cluster was whole again, if the logs show it.  It `is_open` if a
    service or node that it hit is still down when the logs end.
    """

    id: str
    severity: str
    began: float | None
    ended: float | None
    findings: tuple[str, ...]
    headline: str
    root: str
    nodes: tuple[str, ...]
    outages: tuple[Row, ...] = ()
    returned: Mapping[str, float] = field(default_factory=dict)  # when fenced nodes were seen again
    absences: tuple[Absence, ...] = ()
    recovered: float | None = None
    is_open: bool = False

    def covers(self, at: float | None) -> bool:
        """Return whether a time lies in the incident, or within seconds of it."""
        if self.began is None or self.ended is None:
            return False
        return at is not None and self.began - BEFORE <= at <= self.ended + NEAR

    def renamed(self, names: Mapping[str, str]) -> Incident:
        """The incident with other ids of its findings."""
        told = tuple(names[name] for name in self.findings)
        return replace(self, headline=names[self.headline], root=names[self.root], findings=told)


def find_incidents(store: Store, findings: Sequence[Finding]) -> list[Incident]:
    """Group findings into incidents, with the outages and the absent nodes that the store knows."""
    disruptions = find_disruptions(store)
    periods = causes.find_periods(findings, disruptions)
    outages = store.rows(Query(OUTAGES, requires="outage"))
    found = group_findings(findings, outages, disruptions, select_shut_down(store, outages))
    return order_incidents([_add_absences(store, incident, periods) for incident in found], findings)


def _add_absences(store: Store, incident: Incident, periods: Periods) -> Incident:
    if incident.began is None or incident.ended is None:
        return incident
    until = min(incident.ended + NEAR, periods.find_end(incident.ended))
    near = list_absences(store, incident.nodes, incident.began - BEFORE, until)
    own = tuple(one for one in near if not one.is_planned or one.left <= incident.ended + 1)
    signs = ((one.node, min(filter(None, (one.booted, one.rejoined)), default=None)) for one in own if one.fenced)
    is_open = incident.is_open or any(not one.is_planned and one.rejoined is None for one in own)
    return replace(
        incident,
        absences=own,
        returned={node: at for node, at in signs if at is not None},
        recovered=None if is_open else incident.recovered,
        is_open=is_open,
    )


def group_findings(
    findings: Sequence[Finding],
    outages: Sequence[Row] = (),
    disruptions: Disruptions | None = None,
    shut_down: Sequence[Row] = (),
) -> list[Incident]:
    """Group linked findings into incidents, in the order of `order_incidents`; see `select_shut_down`."""
    disruptions = disruptions or Disruptions()
    periods = causes.find_periods(findings, disruptions)
    merged = _merged(_trees(findings, periods), periods, disruptions)
    groups = [group for group in _with_undated_states(merged) if not _is_remark(group)]
    groups.sort(key=lambda group: causes.make_sort_key(group[0]))
    down = assign_outages(outages, groups, [*map(_find_harmful_span, groups)])
    if joined := _join_halted(groups, down):
        groups, down = joined, assign_outages(outages, joined, [*map(_find_harmful_span, joined)])
    down = [*_add_halted(groups, down, shut_down)]
    incidents = (_incident(*each, periods, disruptions) for each in zip(groups, down, strict=True))
    return order_incidents(incidents, findings)


def _find_harmful_span(group: Sequence[Finding]) -> Span:
    return (None, None) if _is_aside(group) else (_begin(group), _end(group))


def _is_aside(group: Iterable[Finding]) -> bool:
    return all(causes.is_aside(finding) for finding in group if finding.severity != "info")


def _join_halted(groups: Sequence[list[Finding]], down: Sequence[Sequence[Row]]) -> list[list[Finding]] | None:
    """Put a lack of quorum or of a node into a neighbour whose outage it prolongs, or that has the same lack.

    Returns None if there is none.
    """
    joined = [[*group] for group in groups]
    for place, group in enumerate(groups):
        began, ended = _begin(group), _end(group)
        if down[place] or began is None or ended is None or not all(map(_only_halts, group)):
            continue
        for other in (other for other in (place + 1, place - 1) if 0 <= other < len(groups) and joined[place]):
            is_near = (_begin(groups[other]) or inf) - FAR <= ended and began <= (_end(groups[other]) or 0.0) + FAR
            is_prolonged = any(row.began <= began and (row.ended or inf) >= ended for row in down[other])
            if is_near and joined[other] and (is_prolonged or _only_shows_halt(group, groups[other])):
                joined[place], joined[other] = [], sorted((*joined[place], *joined[other]), key=causes.make_sort_key)
    return [*filter(None, joined)] if [] in joined else None


def _only_halts(finding: Finding) -> bool:
    return finding.severity == "info" or finding.code in causes.load_graph().halting or _is_shown_absence(finding)


def _is_shown_absence(finding: Finding) -> bool:
    is_only_shown = all(isinstance(proof, Line) for proof in finding.evidence)
    return is_only_shown and finding.code in causes.load_graph().with_fencing


def _only_shows_halt(group: Sequence[Finding], other: Sequence[Finding]) -> bool:
    """Return whether findings only say that status output lacked a node, while the `other` had no quorum."""
    at = _begin(group) or 0.0
    is_halted = any(since <= at <= until + NEAR for since, until in _list_halts(other))
    return is_halted and all(map(_is_shown_absence, group))


def _list_halts(group: Iterable[Finding]) -> list[tuple[float, float]]:
    halts = (finding for finding in group if finding.code in causes.load_graph().halting and finding.severity in GRAVE)
    return [(halt.at, halt.until) for halt in halts if halt.at is not None and halt.until is not None]


def _add_halted(
    groups: Sequence[Sequence[Finding]], down: Sequence[tuple[Row, ...]], shut_down: Sequence[Row]
) -> Iterator[tuple[Row, ...]]:
    """Yield the outages of each group, with those of an earlier shutdown that its lack of quorum kept from ending."""
    taken = {row for rows in down for row in rows}
    for group, own in zip(groups, down, strict=True):
        halts = [] if own else _list_halts(group)[:1]
        kept = (row for since, until in halts for row in shut_down if row.began <= since <= until <= (row.ended or inf))
        halted = tuple(row for row in kept if row not in taken)
        taken.update(halted)
        yield own or halted


def order_incidents(incidents: Iterable[Incident], findings: Iterable[Finding]) -> list[Incident]:
    """Sort and number incidents: the open ones before those that are over, then the gravest, then the latest.

    One that is only a state without a cause, and took no service down, comes after its equals.
    """
    states = {finding.id for finding in findings if causes.is_seldom_root(finding)}

    def rank(one: Incident) -> tuple[bool, int, bool, float]:
        is_mere_state = one.root in states and not one.outages
        return not one.is_open, -SEVERITIES.index(one.severity), is_mere_state, -(one.began or 0.0)

    return [replace(incident, id=f"i{number}") for number, incident in enumerate(sorted(incidents, key=rank), 1)]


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
    rest.sort(key=lambda f: (-SEVERITIES.index(f.severity or "info"), f.at or 0.0))
    return {name: f"f{at}" for at, name in enumerate((*place, *(finding.id for finding in rest)), 1)}


def replace_ids(finding: Finding, names: Mapping[str, str]) -> Finding:
    """Return a finding with new ids for itself and its causes."""
    return replace(finding, id=names[finding.id], caused_by=tuple(names[cause] for cause in finding.caused_by))


def _trees(findings: Sequence[Finding], periods: Periods) -> list[list[Finding]]:
    """Findings with what followed from them soon; information joins what it belongs to and begins nothing."""
    by_id = {finding.id: finding for finding in findings}
    parents = _choose_parents(by_id, periods)
    roots: dict[str, str] = {}

    def root(name: str) -> str:
        path = []
        while name not in roots and name in parents:
            path.append(name)
            name = parents[name]
        found = roots.get(name, name)
        roots.update(dict.fromkeys(path, found))
        return found

    groups: dict[str, list[Finding]] = defaultdict(list)
    for finding in findings:
        groups[root(finding.id)].append(finding)
    return [group for group in groups.values() if any(f.severity != "info" for f in group)]


def _choose_parents(by_id: Mapping[str, Finding], periods: Periods) -> dict[str, str]:
    """Return the cause of each finding that is of one incident with it.

    A fault that outlasts recoveries, such as a wrong setting, goes with what it caused first.
    """
    parents: dict[str, str] = {}
    first_effects: dict[str, float | None] = {}
    for finding in sorted(by_id.values(), key=lambda one: one.at or inf):
        cause = by_id.get(finding.caused_by[0]) if finding.caused_by else None
        if cause is None or _far(cause, finding):
            continue
        first = first_effects.get(cause.id)
        if first is None and finding.severity != "info":
            first_effects[cause.id] = finding.at
        if not (causes.outlasts_recovery(cause) and periods.are_apart(first, finding.at)):
            parents[finding.id] = cause.id
    return parents


def _far(cause: Finding, effect: Finding) -> bool:
    if cause.at is None or effect.at is None:
        return False
    return effect.at - max(cause.at, cause.until or cause.at) > FAR


class _Group(NamedTuple):
    """Findings that are being merged: their end, their nodes, and the periods in which any of them began."""

    findings: list[Finding]
    end: float
    nodes: set[str]
    periods: set[int]

    def join(self, later: _Group) -> _Group:
        return _Group(
            [*self.findings, *later.findings],
            max(self.end, later.end),
            self.nodes | later.nodes,
            self.periods | later.periods,
        )


def _merged(trees: list[list[Finding]], periods: Periods, disruptions: Disruptions) -> list[list[Finding]]:
    """Merge the trees of a period that one harm spans, or that have their time and their nodes or first fault alike."""
    apart = [tree for tree in trees if _begin(tree) is None or _is_remark(tree)]
    dated = [tree for tree in trees if not (_begin(tree) is None or _is_remark(tree))]
    current: list[_Group] = []
    done: list[_Group] = []
    for tree in sorted(dated, key=lambda tree: _begin(tree) or 0.0):
        begin, alike = _begin(tree) or 0.0, _first_faults(tree)
        period, own = periods.locate(begin), {periods.locate(f.at) for f in tree if f.at is not None}
        whole = _Group(tree, _end(tree) or 0.0, _nodes(tree), own)
        is_deliberate = any(f.variant in causes.load_graph().deliberate and not f.caused_by for f in tree)
        still = []
        for group in current:
            is_held = _is_still_harmed(group.end, begin, disruptions)
            if period > max(group.periods) or not (is_held or begin <= group.end + (0 if is_deliberate else NEAR)):
                done.append(group)
            elif period in group.periods and (
                is_held or _share_nodes(whole, group) or _began_alike(alike, begin, group.findings)
            ):
                whole = group.join(whole)
            else:
                still.append(group)
        current = [*still, whole]
    return [*(group.findings for group in (*done, *current)), *apart]


def _is_still_harmed(end: float, at: float, disruptions: Disruptions) -> bool:
    """Return whether the harm that findings up to `end` belong to has not ended at a later time."""
    disruption = disruptions.find(at, at)
    is_acute = disruptions.is_acute(end + causes.STAMP_SLACK, at)
    if disruption is None or at - end > (STANDING_OUTAGE_S if is_acute else STANDING_ABSENCE_S):
        return False
    return disruption.began <= end + causes.STAMP_SLACK and at <= disruption.ended


def _share_nodes(one: _Group, other: _Group) -> bool:
    return not one.nodes or not other.nodes or bool(one.nodes & other.nodes)


def _with_undated_states(groups: list[list[Finding]]) -> list[list[Finding]]:
    """Add what undated status output says of a node to its latest incident; of resources, only to one about them."""
    dated = [group for group in groups if _begin(group) is not None and not _is_remark(group)]
    latest = {node: group for group in sorted(dated, key=lambda one: _end(one) or 0.0) for node in _nodes(group)}
    kept = []
    for group in groups:
        first = group[0]
        home = latest.get(first.node or "") if len(group) == 1 and _is_undated_state(first) else None
        if home is not None and {*first.resources} <= {name for one in home for name in one.resources}:
            home.append(first)
        else:
            kept.append(group)
    return kept


def _is_undated_state(finding: Finding) -> bool:
    is_from_files = all(isinstance(proof, Line) for proof in finding.evidence)
    is_old = finding.variant in causes.load_graph().of_any_age
    return finding.at is None and is_from_files and not (is_old or causes.is_setting(finding))


def _first_faults(tree: Iterable[Finding]) -> set[tuple[str, str]]:
    first = [f for f in tree if not f.caused_by]
    kinds = {(f.code, f.daemon) for f in first if f.daemon or not f.resources}
    return kinds | {("resource", name) for f in first for name in f.resources}


def _began_alike(faults: set[tuple[str, str]], begin: float, group: Iterable[Finding]) -> bool:
    """Return whether another node had the same fault, or any of the same resource, within seconds."""
    return bool(faults) and not faults.isdisjoint(_first_faults(f for f in group if abs((f.at or 0) - begin) <= BEFORE))


def _begin(group: Iterable[Finding]) -> float | None:
    return min((f.at for f in group if f.at is not None and f.severity != "info"), default=None)


def _end(group: Iterable[Finding]) -> float | None:
    return max((max(f.at, f.until or f.at) for f in group if f.at is not None and f.severity != "info"), default=None)


def _nodes(group: Iterable[Finding]) -> set[str]:
    return {name for f in group for name in (f.node, *f.nodes) if name}


def _grave(group: Iterable[Finding]) -> int:
    return max(SEVERITIES.index(f.severity or "info") for f in group)


def _is_remark(group: Sequence[Finding]) -> bool:
    """Whether all of it is only quoted, or about configuration, versions, clocks or logs, and nothing failed."""
    return all(map(causes.is_remark, group))


def _incident(group: Sequence[Finding], near: Sequence[Row], periods: Periods, disruptions: Disruptions) -> Incident:
    """Build an incident; of the outages `near` it, those that began when it was over are not its own."""
    by_id, began, ended = {f.id: f for f in group}, _begin(group), _end(group)
    recovered, is_open, outages = None, False, tuple(near)
    if began is not None and ended is not None:
        recovered = _find_recovery(group, disruptions)
        over = min(periods.find_end(ended), inf if recovered is None else max(recovered, ended))
        outages = tuple(row for row in near if row.latest <= over)
        is_harmed = disruptions.has_lasting_harm(began - causes.STAMP_SLACK, min(over, ended + NEAR))
        is_open = any(map(is_lasting, outages)) or (is_harmed and not _is_aside(group))
        began = min([began, *(row.latest for row in outages)])
        ended = max([ended, *(row.ended for row in outages if row.ended is not None)])
    headline = min(
        sorted(group if outages else _without_last_word(group), key=causes.make_sort_key),
        key=lambda f: (-SEVERITIES.index(f.severity or "info"), get_impact(f.code).rank, f.at or 0.0),
    )
    root = _choose_root(headline, by_id)
    if root is headline and not outages and (fault := _find_fault_of_survivor(headline, group)):
        root = headline = fault
    return Incident(
        id="",
        severity=SEVERITIES[_grave(group)],
        began=began,
        ended=ended,
        findings=tuple(_told(root, by_id)),
        headline=headline.id,
        root=root.id,
        nodes=tuple(sorted(_nodes(group))),
        outages=outages,
        recovered=None if is_open else recovered,
        is_open=is_open,
    )


def _find_fault_of_survivor(fencing: Finding, group: Sequence[Finding]) -> Finding | None:
    """Return the first fault of another machine after a fencing: that was the recovery, and this is what is wrong."""
    if fencing.code not in causes.load_graph().fencings or fencing.caused_by or fencing.at is None:
        return None
    faults = (f for f in group if f.code in causes.load_graph().of_machine and f.severity in ("error", "critical"))
    later = (f for f in faults if not f.caused_by and f.node not in (None, fencing.node) and (f.at or 0) > fencing.at)
    return min(later, key=causes.make_sort_key, default=None)


def _find_recovery(group: Sequence[Finding], disruptions: Disruptions) -> float | None:
    """Return when the cluster had recovered from the last of some dated findings, if the logs show it."""
    # The end of a state or of a warning that is logged again and again is no new harm.
    last = max(
        f.at if f.code in causes.load_graph().unbroken or f.severity == "warning" else f.until or f.at
        for f in group
        if f.at is not None and f.severity != "info"
    )
    disruption = disruptions.find(last - causes.STAMP_SLACK, last + causes.STAMP_SLACK)
    return max(last, disruption.recovered) if disruption and disruption.recovered < inf else None


def _without_last_word(group: Sequence[Finding]) -> Sequence[Finding]:
    """Leave out a state that only ends the story of a wrong setting: it has no cause and no effect, and came last."""
    last = max(group, key=lambda f: f.at or 0.0)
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
    latest = inf if headline.at is None else headline.at + causes.STAMP_SLACK
    roots = [by_id[f.id] for f in causes.find_roots(inside) if f.id == end.id or (f.at or 0.0) <= latest]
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
