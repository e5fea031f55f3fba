"""Incidents: findings that belong together in time and cause, with what was down, for how long, and how it ended.

A finding and its cause are one incident unless much time lies between them, for a wrong setting may cause trouble again
and again.  What befell the same nodes at the same time is one incident as well.  Remarks about configuration, versions
and logs that led to nothing belong to none.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from pcmklog.incidents.downtime import OUTAGES, assign_outages
from pcmklog.incidents.impact import get_impact
from pcmklog.model import SEVERITIES, Finding, Line
from pcmklog.rules.engine import causes
from pcmklog.state.nodes.absences import Absence, list_absences
from pcmklog.store import Row, Store

FAR = 600.0  # seconds between a cause and its effect from which on they are two incidents
NEAR = 30.0  # ... between two faults of the same nodes below which they are one
BEFORE = 10.0  # seconds within which the same fault on several nodes is one


@dataclass(frozen=True)
class Incident:
    """What happened in one time range: `headline` is the finding that matters most, `root` the one it goes back to.

    `findings` are in the order of telling: each cause before what followed from it.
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
    found = group_findings(findings, store.rows(OUTAGES))
    return [_add_absences(store, incident) for incident in found]


def _add_absences(store: Store, incident: Incident) -> Incident:
    if incident.began is None or incident.ended is None:
        return incident
    near = list_absences(store, incident.nodes, incident.began - BEFORE, incident.ended + NEAR)
    own = tuple(one for one in near if not one.is_planned or one.left <= incident.ended + 1)
    signs = ((one.node, min(filter(None, (one.booted, one.rejoined)), default=None)) for one in own if one.fenced)
    return replace(incident, absences=own, returned={node: at for node, at in signs if at is not None})


def group_findings(findings: Sequence[Finding], outages: Sequence[Row] = ()) -> list[Incident]:
    """Group linked findings into incidents, the gravest first and the latest of equals."""
    groups = [group for group in _with_undated_states(_merged(_trees(findings))) if not _is_remark(group)]
    groups.sort(key=lambda group: (-_grave(group), -max((f.at or 0.0 for f in group), default=0.0), group[0].id))
    down = assign_outages(outages, groups, [(_begin(group), _end(group)) for group in groups])
    return [_incident(number, group, down[number - 1]) for number, group in enumerate(groups, 1)]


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


def _trees(findings: Sequence[Finding]) -> list[list[Finding]]:
    """Findings with what followed from them soon; information joins what it belongs to and begins nothing."""
    by_id = {finding.id: finding for finding in findings}
    roots: dict[str, str] = {}

    def root(name: str) -> str:
        path = []
        while name not in roots:
            path.append(name)
            cause = next(iter(by_id[name].caused_by), None)
            if cause is None or cause not in by_id or _far(by_id[cause], by_id[name]):
                roots[name] = name
                break
            name = cause
        found = roots[name]
        roots.update(dict.fromkeys(path, found))
        return found

    groups: dict[str, list[Finding]] = defaultdict(list)
    for finding in findings:
        groups[root(finding.id)].append(finding)
    return [group for group in groups.values() if any(f.severity != "info" for f in group)]


def _far(cause: Finding, effect: Finding) -> bool:
    if cause.at is None or effect.at is None:
        return False
    return effect.at - max(cause.at, cause.until or cause.at) > FAR


def _merged(trees: list[list[Finding]]) -> list[list[Finding]]:
    """Trees of the same time and the same nodes, or the same first fault, as one; in one pass in the order of time."""
    apart = [tree for tree in trees if _begin(tree) is None or _is_remark(tree)]
    dated = [tree for tree in trees if not (_begin(tree) is None or _is_remark(tree))]
    open_: list[tuple[float, set[str], list[Finding]]] = []  # when it ended, its nodes, its findings
    done: list[list[Finding]] = []
    for tree in sorted(dated, key=lambda tree: _begin(tree) or 0.0):
        begin, end, nodes, whole = _begin(tree) or 0.0, _end(tree) or 0.0, _nodes(tree), tree
        alike = _first_faults(tree)
        is_deliberate = any(f.variant in causes.load_graph().deliberate and not f.caused_by for f in tree)
        still = []
        for group in open_:
            if group[0] + (0 if is_deliberate else NEAR) < begin:
                done.append(group[2])
            elif not nodes or not group[1] or nodes & group[1] or _began_alike(alike, begin, group[2]):
                end, nodes, whole = max(end, group[0]), nodes | group[1], [*group[2], *whole]
            else:
                still.append(group)
        open_ = [*still, (end, nodes, whole)]
    return [*done, *(whole for _, _, whole in open_), *apart]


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
    return {(f.code, f.daemon) for f in first if f.daemon} | {("resource", name) for f in first for name in f.resources}


def _began_alike(faults: set[tuple[str, str]], begin: float, group: Iterable[Finding]) -> bool:
    """Return whether the same daemon had the same fault, or the same resource any, on another node within seconds."""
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
    """Whether all of it is about configuration, versions, clocks or logs, and nothing failed."""
    return all(map(causes.is_remark, group))


def _incident(number: int, group: Sequence[Finding], outages: tuple[Row, ...]) -> Incident:
    by_id = {f.id: f for f in group}
    headline = min(
        group if outages else _without_last_word(group),
        key=lambda f: (-SEVERITIES.index(f.severity or "info"), get_impact(f.code).rank, f.at or 0.0, f.id),
    )
    roots = causes.find_roots(
        [f if f.caused_by and f.caused_by[0] in by_id else replace(f, caused_by=()) for f in group]
    )
    root = next((by_id[one.id] for one in roots if not _is_later(one, headline, by_id)), headline)
    began, ended, nodes = _begin(group), _end(group), _nodes(group)
    return Incident(
        id=f"i{number}",
        severity=SEVERITIES[_grave(group)],
        began=min([began, *(row.latest for row in outages)]) if began is not None else None,
        ended=max([ended, *(row.ended for row in outages if row.ended is not None)]) if ended is not None else None,
        findings=tuple(_told(root, by_id)),
        headline=headline.id,
        root=root.id,
        nodes=tuple(sorted(nodes)),
        outages=outages,
    )


def _without_last_word(group: Sequence[Finding]) -> Sequence[Finding]:
    """Leave out a state that only ends the story of a wrong setting: it has no cause and no effect, and came last."""
    last = max(group, key=lambda f: f.at or 0.0)
    led = {cause for f in group for cause in f.caused_by}
    is_loose = last.code in causes.load_graph().closing and not last.caused_by and last.id not in led
    has_story = any(causes.is_setting(f) and f.id in led and f.severity != "warning" for f in group)
    return [f for f in group if f is not last] if is_loose and has_story else group


def _is_later(root: Finding, headline: Finding, by_id: Mapping[str, Finding]) -> bool:
    """Return whether a finding came after the headline and did not lead to it, so that it began nothing."""
    if (
        root.at is None
        or headline.at is None
        or any(one.id == root.id for one in causes.list_ancestors(headline, by_id))
    ):
        return False
    return root.at > headline.at + causes.STAMP_SLACK


def _told(first: Finding, group: Mapping[str, Finding]) -> Iterator[str]:
    """The order of telling: the first root with what followed from it, deep before wide, then the others by time."""
    effects: dict[str, list[Finding]] = defaultdict(list)
    ordered = sorted(group.values(), key=lambda f: (f.at is None, f.at or 0.0, f.id), reverse=True)
    for finding in ordered:
        if finding.caused_by and finding.caused_by[0] in group:
            effects[finding.caused_by[0]].append(finding)
    stack = [f for f in ordered if not (f.caused_by and f.caused_by[0] in group) and f is not first]
    stack.append(first)
    while stack:
        finding = stack.pop()
        yield finding.id
        stack += effects[finding.id]
