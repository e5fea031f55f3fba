"""Link changes to a failure by the objects that they share, and rank them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from math import inf, log2
from typing import NamedTuple

from pcmklog.incidents.leads.objects import SAME_NAME, NamedObject, list_match_keys, rate_match
from pcmklog.incidents.since_success.candidates import HARMLESS, WORKLOAD, Candidate
from pcmklog.incidents.since_success.value import (
    ClusterConfigured,
    Link,
    LinkKind,
    PackageChanged,
    RankedChange,
)
from pcmklog.state.history.change import is_within
from pcmklog.state.history.changes import ChangeHistory

POINTS: Mapping[LinkKind, float] = {
    "error": 10.0, "earlier error": 10.0, "parameter": 8.0, "unit": 8.0, "port": 8.0, "agent": 7.0,
    "software": 7.0, "configured": 6.5, "difference": 6.0, "dependency": 5.0, "subsystem": 4.0,
}  # fmt: skip
FOR_WORD = 0.6  # the share that is left if either object is a mere word
FOR_FURTHER_LINK = 0.2  # the share with which the best link of each other kind counts
PER_SHARER = 0.15  # by which an object counts less for each doubling of the changes that share it
LEAST_LINK = 3.0
BEFORE_SUCCESS, UNDONE, UNDATED, ON_PEER, ROUTINE = 0.75, 0.6, 0.9, 0.6, 0.6  # the shares that are left
ON_SEVERAL = 0.7  # the share of an unlinked change that was also made on other nodes
MAX_REPEATS = 4  # of a change on one node; more are routine
RECENCY, HALF_RECENCY_S = 1.0, 600.0
REACHING_LINKS = ("error", "earlier error", "difference")
MAX_CHANGES, MAX_UNLINKED, MAX_CHECKED = 5, 3, 20
MAX_CANDIDATES = 10_000  # different changes that are compared; the latest are kept


class Match(NamedTuple):
    """An object of a change or a difference, with its link to the failure."""

    points: float
    shared: NamedObject
    link: Link


class Linker:
    """Matches objects against all that a failure depends on.  Each object is compared only once."""

    def __init__(self, links: Iterable[Link] = (), ignored: Iterable[str] = ()) -> None:
        names = {name.lower() for name in ignored}
        distinct: dict[tuple[LinkKind, NamedObject], Link] = {}
        for link in links:
            if link.needed and link.needed.name.lower() not in names:
                distinct.setdefault((link.kind, link.needed), link)
        self._links = [*distinct.values()]
        self._places: dict[str, list[int]] = {}
        for place, (_, needed) in enumerate(distinct):
            for key in list_match_keys(needed):
                self._places.setdefault(key, []).append(place)
        self._known: dict[NamedObject, list[Match]] = {}

    def match(self, objects: Iterable[NamedObject]) -> list[Match]:
        """Return the best match of each kind of link, the best first."""
        best: dict[LinkKind, Match] = {}
        for match in (match for one in objects for match in self._match_object(one)):
            if match.link.kind not in best or match.points > best[match.link.kind].points:
                best[match.link.kind] = match
        return sorted(best.values(), key=lambda match: -match.points)

    def _match_object(self, changed: NamedObject) -> list[Match]:
        if changed not in self._known:
            places = {place for key in list_match_keys(changed) for place in self._places.get(key, ())}
            links = (self._links[place] for place in sorted(places))
            matches = (Match(_rate_link(changed, link), changed, link) for link in links)
            self._known[changed] = [match for match in matches if match.points >= LEAST_LINK]
        return self._known[changed]


def _rate_link(changed: NamedObject, link: Link) -> float:
    needed = link.needed
    if needed is None:
        return 0.0
    closeness = rate_match(changed, needed)
    is_exact_only = link.kind == "agent" or changed.kind == "resource"  # these names say nothing of the software
    if is_exact_only and changed.kind != needed.kind:
        return 0.0
    if link.kind in ("agent", "dependency", "configured") and closeness < SAME_NAME:
        return 0.0
    return POINTS[link.kind] * closeness * (FOR_WORD if "word" in (changed.kind, needed.kind) else 1.0)


@dataclass(frozen=True, kw_only=True)
class Scope:
    """Which changes can have led to a failure `at` a time.

    `bounds` has the time of the last success for each failed node.  A success clears all earlier changes only on the
    `cleared` nodes: it proves nothing about a peer, or about a fault that takes time to show.
    """

    at: float
    bounds: Mapping[str, float]
    cleared: frozenset[str] = frozenset()
    shared_directories: Sequence[str] = ()
    involves_peers: bool = False  # as a join or a fencing operation does
    other_failures: Linker = field(default_factory=Linker)  # of other incidents
    lists_unlinked: bool = True
    history: ChangeHistory = field(default_factory=ChangeHistory)


class _Rated(NamedTuple):
    points: float
    change: RankedChange
    candidate: Candidate


def rank_changes(candidates: Iterable[Candidate], linker: Linker, scope: Scope) -> tuple[list[RankedChange], int]:
    """Return the most relevant changes, and the number of further ones since the last success."""
    groups: dict[object, list[Candidate]] = {}
    for candidate in sorted(candidates, key=lambda one: one.change.at or -inf):
        groups[candidate.change.act] = [*groups.pop(candidate.change.act, ())[-2 * MAX_REPEATS :], candidate]
    rated = [one for group in [*groups.values()][-MAX_CANDIDATES:] if (one := _rate(group, linker, scope))]
    sharers = Counter(one.change.link.needed for one in rated)
    rated = sorted((_weigh_rarity(one, sharers[one.change.link.needed]) for one in rated), key=_order)
    best = sorted((_weigh_undoing(one, scope) for one in rated[:MAX_CHECKED]), key=_order)
    chosen = _choose(best)
    return chosen, sum(not one.change.is_before_success for one in rated if one.change not in chosen)


def _order(rated: _Rated) -> tuple[bool, float]:
    return rated.change.link.kind == "none", -rated.points


def _rate(repeats: Sequence[Candidate], linker: Linker, scope: Scope) -> _Rated | None:
    """Rate the last occurrence of a change on a failed node, or else on any; None if it is out of scope."""
    own = [one for one in repeats if one.change.node in scope.bounds]
    candidate = (own or repeats)[-1]
    change, matches = candidate.change, linker.match(candidate.objects)
    share = _weigh_place(candidate, matches, scope) * _weigh_time(change, matches, scope)
    if not share or not (matches or _is_listed_unlinked(candidate, scope)):
        return None
    is_routine = max(Counter(one.change.node for one in repeats).values()) > MAX_REPEATS
    share *= candidate.weight * (ROUTINE if is_routine else 1.0)
    others = sorted({one.change.node for one in repeats if one.change.node} - {change.node})
    if others and candidate.needs_link and matches[0].shared == WORKLOAD:  # what runs everywhere is routine
        return None
    change = replace(change, other_nodes=tuple(others), is_before_success=_is_before_success(change, scope))
    recency = 0.0 if change.at is None else RECENCY / (1 + max(scope.at - change.at, 0.0) / HALF_RECENCY_S)
    if not matches:
        return _Rated(share * (ON_SEVERAL if others else 1.0) * (1 + recency), change, candidate)
    best, *further = matches
    link = best.link._replace(kind="definition") if isinstance(change.act, ClusterConfigured) else best.link
    points = best.points + FOR_FURTHER_LINK * sum(match.points for match in further) + recency
    return _Rated(share * points, replace(change, shared=best.shared, link=link), candidate)


def _weigh_place(candidate: Candidate, matches: Sequence[Match], scope: Scope) -> float:
    """A change on another node counts only if its effect can reach the failed node."""
    change = candidate.change
    if change.node is None or change.node in scope.bounds or isinstance(change.act, ClusterConfigured):
        return 1.0
    paths = [match.shared.name for match in matches if match.shared.kind == "path"]
    if any(is_within(path, directory) for path in paths for directory in scope.shared_directories):
        return 1.0
    if scope.involves_peers:
        return 1.0 if matches else HARMLESS
    # The failed node may lack what was set up there, or a client there may have used up the service's connections.
    may_reach = any(match.link.kind in REACHING_LINKS or match.shared == WORKLOAD for match in matches)
    return ON_PEER if may_reach else 0.0


def _is_before_success(change: RankedChange, scope: Scope) -> bool:
    bound = scope.bounds.get(change.node or "", min(scope.bounds.values()))
    return change.at is not None and change.at < bound


def _weigh_time(change: RankedChange, matches: Sequence[Match], scope: Scope) -> float:
    if change.at is None:
        return UNDATED
    if not _is_before_success(change, scope):
        return 1.0
    is_cleared = change.node in scope.cleared or scope.cleared.issuperset(scope.bounds)
    if is_cleared or not matches or isinstance(change.act, ClusterConfigured):
        return 0.0
    return BEFORE_SUCCESS


def _is_listed_unlinked(candidate: Candidate, scope: Scope) -> bool:
    """Return whether a change is listed for being recent; not if it concerns what failed in another incident."""
    if candidate.needs_link or not scope.lists_unlinked:
        return False
    return not scope.other_failures.match(candidate.objects)


def _weigh_rarity(rated: _Rated, sharers: int) -> _Rated:
    if rated.change.link.kind == "none":
        return rated
    return rated._replace(points=rated.points / (1 + PER_SHARER * log2(sharers)))


def _weigh_undoing(rated: _Rated, scope: Scope) -> _Rated:
    """Lower a change that a later one took back before the failure."""
    effects = rated.candidate.effects
    if rated.change.at is None or not effects:
        return rated
    is_undone = all(scope.history.find_end(effect).at < scope.at for effect in effects)
    return rated._replace(points=rated.points * UNDONE) if is_undone else rated


def _choose(ranked: Sequence[_Rated]) -> list[RankedChange]:
    """Keep the linked changes and a few others; one unlinked package stands for a whole update."""
    packages = [one for one in ranked if one.change.link.kind == "none" and isinstance(one.change.act, PackageChanged)]
    changes = [one.change for one in ranked if one not in packages[1:]]
    unlinked = [change for change in changes if not change.is_linked]
    surplus = unlinked[MAX_UNLINKED - (unlinked != changes) :]
    return [change for change in changes if change not in surplus][:MAX_CHANGES]
