"""Join the findings that belong together in time and cause.

Where the logs show neither harm nor recovery, a finding and its cause are one incident unless much time lies between
them, and so is what befell the same nodes at the same time.  Remarks about configuration, versions and logs that led to
nothing belong to none, nor do lines that are only quoted.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.times import are_near, is_between, require_time, unknown_first
from pcmklog.common.windows import SAME_INCIDENT_S
from pcmklog.incidents.findings.tables import get_impact
from pcmklog.incidents.grouping.outage_owners import list_halts
from pcmklog.incidents.incident import SHARED_FAULT_S
from pcmklog.model import Finding, Line
from pcmklog.rules.engine import causes
from pcmklog.rules.engine.periods import Periods
from pcmklog.state.disruptions import Disruptions
from pcmklog.store import Row

STANDING = "standing"  # the variant of a ban by a failure from before the logs
SEPARATE_INCIDENTS_S = 600.0  # between a cause and its effect, from which they are two incidents


def join_findings(findings: Sequence[Finding], periods: Periods, disruptions: Disruptions) -> list[list[Finding]]:
    """Return the groups of findings that can become incidents."""
    confined = [causes.confine_to_period(one, periods, disruptions) for one in findings]
    merged = _merge_trees(_build_trees(confined, periods), periods, disruptions)
    return [group for group in _join_undated(_with_undated_states(_join_listed(merged))) if not _is_remark(group)]


def _build_trees(findings: Sequence[Finding], periods: Periods) -> list[list[Finding]]:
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

    A fault that outlasts recoveries, such as a wrong setting, goes with the first harm that it did.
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
        is_over = not causes.is_remark(cause) and periods.was_mended(cause.at, finding.at)
        if not (causes.outlasts_recovery(cause) and (is_over or periods.are_apart(first, finding.at))):
            parents[finding.id] = cause.id
    return parents


def _far(cause: Finding, effect: Finding) -> bool:
    if cause.at is None or effect.at is None:
        return False
    return effect.at - max(cause.at, cause.until or cause.at) > SEPARATE_INCIDENTS_S


class _Group(NamedTuple):
    """Findings that are being merged: their end, their nodes, and the periods in which any of them began."""

    findings: list[Finding]
    end: float
    nodes: set[str]
    periods: set[int]

    def join(self, later: _Group) -> _Group:
        findings = [*self.findings, *later.findings]
        return _Group(findings, max(self.end, later.end), self.nodes | later.nodes, self.periods | later.periods)


def _merge_trees(trees: list[list[Finding]], periods: Periods, disruptions: Disruptions) -> list[list[Finding]]:
    """Merge the trees of a period that one harm spans, or that have their time and their nodes or first fault alike."""
    apart = [tree for tree in trees if find_begin(tree) is None or _is_remark(tree)]
    current: list[_Group] = []
    done: list[_Group] = []
    for tree in sort_dated(trees):
        (begin, end), alike = find_span(tree), _first_faults(tree)
        period, own = periods.locate(begin), {periods.locate(f.at) for f in tree if f.at is not None}
        whole = _Group(tree, end, list_nodes(tree), own)
        is_deliberate = any(f.variant in causes.load_graph().deliberate and not f.caused_by for f in tree)
        still = []
        for group in current:
            is_held = disruptions.is_still_harmed(group.end, begin)
            shares_nodes = not (whole.nodes and group.nodes and whole.nodes.isdisjoint(group.nodes))
            if period > max(group.periods) or not (
                is_held or begin <= group.end + (0 if is_deliberate else SAME_INCIDENT_S)
            ):
                done.append(group)
            elif period in group.periods and (is_held or shares_nodes or _began_alike(alike, begin, group.findings)):
                whole = group.join(whole)
            else:
                still.append(group)
        current = [*still, whole]
    return [*(group.findings for group in (*done, *current)), *apart]


def _with_undated_states(groups: list[list[Finding]]) -> list[list[Finding]]:
    """Add what undated status output says of a node to its latest incident; of resources, only to one about them."""
    dated = [group for group in groups if find_begin(group) is not None and not _is_remark(group)]
    latest = {
        node: group
        for group in sorted(dated, key=lambda one: unknown_first(find_end(one)))
        for node in list_nodes(group)
    }
    failed = {(one.node, name): group for group in dated for one in group if one.operation for name in one.resources}
    kept = []
    for group in groups:
        first = group[0]
        home = latest.get(first.node or "") if len(group) == 1 and _is_undated_state(first) else None
        if len(group) == 1 and first.at is None and first.resources and first.variant == STANDING:
            home = failed.get((first.node, first.resources[0]))  # a ban goes with the failure that it counts
        if home is not None and {*first.resources} <= {name for one in home for name in one.resources}:
            home.append(first)
        else:
            kept.append(group)
    return kept


def _join_listed(groups: list[list[Finding]]) -> list[list[Finding]]:
    """Join the nodes for which status output lists the same failure at about the same time."""
    latest: dict[object, list[Finding]] = {}
    kept = []
    for group in groups:
        first = group[0]
        key = first.operation, first.resources, first.quote
        if first.operation and first.quote and all(isinstance(proof, Line) for proof in first.evidence):
            home = latest.get(key)
            if home and first.node not in list_nodes(home) and _are_listed_together(first, home[0]):
                home += group
                continue
            latest[key] = group
        kept.append(group)
    return kept


def _are_listed_together(first: Finding, second: Finding) -> bool:
    """Return whether two failures are near in time; if neither has a time, whether one file lists both."""
    if first.at is None or second.at is None:
        return first.at == second.at and not _list_files([first]).isdisjoint(_list_files([second]))
    return abs(first.at - second.at) <= SEPARATE_INCIDENTS_S


def _list_files(group: Iterable[Finding]) -> set[int]:
    return {proof.source for finding in group for proof in finding.evidence if isinstance(proof, Line)}


def _join_undated(groups: list[list[Finding]]) -> list[list[Finding]]:
    """Join the resources that one file shows as failed or stopped, and the nodes that have the same wrong setting."""
    joined: dict[object, list[Finding]] = {}
    for place, group in enumerate(groups):
        is_shown = all(_is_undated_state(one) and one.resources and not one.operation for one in group)
        first, files = group[0], _list_files(group)
        is_shared = len(group) == 1 and first.at is None and causes.is_setting(first)
        key = (first.code, first.variant) if is_shared and get_impact(first.code).merges_nodes else place
        joined.setdefault((*files,) if is_shown and len(files) == 1 else key, []).extend(group)
    return [*joined.values()]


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
    return bool(faults) and not faults.isdisjoint(
        _first_faults(f for f in group if are_near(f.at, begin, SHARED_FAULT_S))
    )


def sort_dated(groups: Iterable[list[Finding]]) -> list[list[Finding]]:
    """Return the groups that have a time and are more than remarks, the earliest first."""
    dated = (group for group in groups if find_begin(group) is not None and not _is_remark(group))
    return sorted(dated, key=lambda group: unknown_first(find_begin(group)))


def find_span(group: Sequence[Finding]) -> tuple[float, float]:
    """Return when the first fault began and when the last one ended; at least one must have a time."""
    return require_time(find_begin(group)), require_time(find_end(group))


def find_begin(group: Iterable[Finding]) -> float | None:
    """Return when the first fault began, if any has a time."""
    return min((f.at for f in group if f.at is not None and f.severity != "info"), default=None)


def find_end(group: Iterable[Finding]) -> float | None:
    """Return when the last fault ended, if any has a time."""
    return max((max(f.at, f.until or f.at) for f in group if f.at is not None and f.severity != "info"), default=None)


def list_nodes(group: Iterable[Finding]) -> set[str]:
    """Return the nodes that some findings name."""
    return {name for f in group for name in (f.node, *f.nodes) if name}


def _is_remark(group: Sequence[Finding]) -> bool:
    """Whether all of it is only quoted, or about configuration, versions, clocks or logs, and nothing failed."""
    return all(map(causes.is_remark, group))


def join_halted(groups: Sequence[list[Finding]], down: Sequence[Sequence[Row]]) -> list[list[Finding]]:
    """Put a lack of quorum or of a node into a neighbour whose outage it prolongs, or that has the same lack."""
    joined = [[*group] for group in groups]
    for place, group in enumerate(groups):
        began, ended = find_begin(group), find_end(group)
        if down[place] or began is None or ended is None or not all(map(only_halts, group)):
            continue
        for other in (other for other in (place + 1, place - 1) if 0 <= other < len(groups) and joined[place]):
            since, until = find_begin(groups[other]) or inf, find_end(groups[other]) or -inf
            is_near = since - SEPARATE_INCIDENTS_S <= ended and began <= until + SEPARATE_INCIDENTS_S
            is_prolonged = any(row.began <= began and (row.ended or inf) >= ended for row in down[other])
            if is_near and joined[other] and (is_prolonged or _only_shows_halt(group, groups[other])):
                joined[place], joined[other] = [], sorted((*joined[place], *joined[other]), key=causes.make_sort_key)
    return [*filter(None, joined)]


def only_halts(finding: Finding) -> bool:
    """Return whether a finding says no more than that the quorum or a node was lacking."""
    return finding.severity == "info" or finding.code in causes.load_graph().halting or _is_shown_absence(finding)


def _is_shown_absence(finding: Finding) -> bool:
    is_only_shown = all(isinstance(proof, Line) for proof in finding.evidence)
    return is_only_shown and finding.code in causes.load_graph().with_fencing


def _only_shows_halt(group: Sequence[Finding], other: Sequence[Finding]) -> bool:
    """Return whether findings only say that status output lacked a node, while the `other` had no quorum."""
    at = find_begin(group)
    is_halted = any(is_between(at, since, until + SAME_INCIDENT_S) for since, until in list_halts(other))
    return is_halted and all(map(_is_shown_absence, group))
