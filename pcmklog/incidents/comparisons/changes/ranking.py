"""Link changes to a failure by the objects that they share, and rank them."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from math import inf, log2
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.comparisons.changes.candidates import WORKLOAD, Candidate
from pcmklog.incidents.comparisons.changes.subsystems import is_narrow
from pcmklog.incidents.comparisons.changes.value import Link, LinkKind, RankedChange, Strength
from pcmklog.incidents.comparisons.changes.weights import HARMLESS, UNKNOWN_EFFECT
from pcmklog.incidents.comparisons.objects import SAME_NAME, NamedObject, list_match_keys, rate_match
from pcmklog.state.history.change import is_within
from pcmklog.state.history.changes import ChangeHistory

POINTS: Mapping[LinkKind, float] = {
    "error": 10.0, "earlier error": 10.0, "parameter": 8.0, "unit": 8.0, "port": 8.0, "agent": 7.0,
    "software": 7.0, "configured": 7.0, "difference": 6.0, "dependency": 5.0, "account": 8.0, "companion": 8.0,
    "symlink": 9.0, "error class": 7.0, "subsystem": 4.5,
}  # fmt: skip
CLASS_LINKS = ("error class", "subsystem")
INDIRECT_LINKS = ("software", "difference", "dependency")  # these are strong only if the class of the error agrees
FOR_WORD = 0.55  # the share that is left if either object is a mere word
FOR_AGREEMENT = 0.7  # the share with which the weaker of a shared object and a matching class counts
OF_OTHER_CLASS = 0.55  # the share of a change that seldom causes this class of error
UNLINKED, FOR_WHOLE_NODE = 1.2, 1.3  # the points of an unlinked change; their factor if it can affect any program
LEAST_STRONG = 6.0
FOR_FURTHER_LINK = 0.2  # the share with which the best link of each other kind counts
PER_SHARER = 0.15  # by which an object counts less for each doubling of the changes that share it
LEAST_LINK = 3.0
BEFORE_SUCCESS, UNDONE, UNDATED, ON_PEER, ROUTINE = 0.75, 0.6, 0.9, 0.6, 0.6  # the shares that are left
ON_SEVERAL = 0.7  # the share of an unlinked change that was also made on other nodes
INSTALLATION = 0.6  # the share of a modification time before the last success, which is often that of the setup
OUT_OF_SCOPE = 0.3  # the share of a change outside the scope
MAX_REPEATS = 4  # of a change on one node; more are routine
RECENCY = 1.0
HALF_RECENCY_S = 600.0  # the age at which a change gets half of the points for being recent
REACHING_LINKS = ("error", "earlier error", "difference")
MAX_LINKED, MAX_CHECKED = 5, 20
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
        self.has_error_class = any(link.kind == "error class" for link in self._links)
        self._places: dict[str, list[int]] = {}
        for place, (_, needed) in enumerate(distinct):
            for key in list_match_keys(needed):
                self._places.setdefault(key, []).append(place)
        self._known: dict[NamedObject, list[Match]] = {}

    def match(self, objects: Iterable[NamedObject]) -> list[Match]:
        """Return the best match of each kind of link and of each subsystem, the best first."""
        best: dict[object, Match] = {}
        for match in (match for one in objects for match in self._match_object(one)):
            key = match.link if match.link.kind in CLASS_LINKS else match.link.kind
            if key not in best or match.points > best[key].points:
                best[key] = match
        return sorted(best.values(), key=lambda match: -match.points)

    def _match_object(self, changed: NamedObject) -> list[Match]:
        if changed not in self._known:
            places = {place for key in list_match_keys(changed) for place in self._places.get(key, ())}
            links = (self._links[place] for place in sorted(places))
            matches = (Match(_rate_link(changed, link), changed, link) for link in links)
            self._known[changed] = [match for match in matches if _is_worth_keeping(match)]
        return self._known[changed]


def _is_worth_keeping(match: Match) -> bool:
    """A weak match of a class is kept because it can still strengthen a shared object."""
    return match.points > 0 if match.link.kind in CLASS_LINKS else match.points >= LEAST_LINK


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
    lists_all: bool = False  # a change outside the scope only counts less
    history: ChangeHistory = field(default_factory=ChangeHistory)


class Rated(NamedTuple):
    """A change with its link and its points."""

    points: float
    change: RankedChange
    candidate: Candidate
    is_convincing: bool = False  # its link is strong if it keeps enough points
    is_late: bool = False  # it was made after the failure


def conclude_change(rated: Rated) -> RankedChange:
    """Return a change with the strength of its link.  The times of two files do not show the same change."""
    change = replace(rated.change, strength=_find_strength(rated))
    return replace(change, other_nodes=()) if change.is_only_file_time else change


def list_linked_changes(candidates: Iterable[Candidate], linker: Linker, scope: Scope) -> list[Rated]:
    """Return the most relevant changes within the scope that share an object or a subsystem with the failure."""
    ranked = _rank(candidates, linker, scope)
    # Routine, such as a scheduled job, touches some subsystem all the time.
    return [one for one in ranked if one.change.is_linked or not one.candidate.needs_link][:MAX_LINKED]


def rank_all_changes(candidates: Iterable[Candidate], linker: Linker, scope: Scope) -> list[Rated]:
    """Return every change, the most relevant first, including those outside the scope."""
    return _rank(candidates, linker, replace(scope, lists_all=True))


def _rank(candidates: Iterable[Candidate], linker: Linker, scope: Scope) -> list[Rated]:
    groups: dict[object, list[Candidate]] = {}
    for candidate in sorted(candidates, key=lambda one: one.change.at or -inf):
        groups[candidate.change.act] = [*groups.pop(candidate.change.act, ())[-2 * MAX_REPEATS :], candidate]
    rated = [one for group in [*groups.values()][-MAX_CANDIDATES:] if (one := _rate(group, linker, scope))]
    sharers = Counter(map(_get_sharing_key, rated))
    rated = sorted((_weigh_rarity(one, sharers[_get_sharing_key(one)]) for one in rated), key=_order)
    return [*sorted((_weigh_undoing(one, scope) for one in rated[:MAX_CHECKED]), key=_order), *rated[MAX_CHECKED:]]


def _get_sharing_key(rated: Rated) -> object:
    change = rated.change
    return change.link.needed if change.is_linked else change.shared


def _order(rated: Rated) -> tuple[bool, float]:
    return rated.is_late, -rated.points


def _find_strength(rated: Rated) -> Strength:
    if rated.change.link.kind == "none":
        return "none"
    return "strong" if rated.is_convincing and rated.points >= LEAST_STRONG else "weak"


def _rate(repeats: Sequence[Candidate], linker: Linker, scope: Scope) -> Rated | None:
    """Rate the last occurrence of a change on the first failed node that has one; None if it is out of scope."""
    timely = _select_timely(repeats, scope)
    last = {one.change.node: one for one in timely}
    candidate = next((last[node] for node in scope.bounds if node in last), timely[-1])
    change, matches = candidate.change, _select_matches(candidate, linker)
    share = _weigh_scope(candidate, matches, scope)
    if not share:
        return None
    is_routine = max(Counter(one.change.node for one in repeats).values()) > MAX_REPEATS
    others = sorted(node for node in last if node and node != change.node)
    if others and candidate.needs_link and matches and matches[0].shared == WORKLOAD:  # it runs everywhere
        return None
    change = replace(change, other_nodes=tuple(others), is_cleared=not _weigh_time(candidate, matches, scope))
    rated = _rate_matches(candidate._replace(change=change), matches, linker, scope)
    if not rated.change.is_linked and not scope.bounds.keys() >= set(others):
        share *= ON_SEVERAL
    return rated._replace(points=rated.points * share * (ROUTINE if is_routine else 1.0))


def _select_timely(repeats: Sequence[Candidate], scope: Scope) -> Sequence[Candidate]:
    """Return the occurrences of a change up to the failure, or all if it was only made afterwards."""
    return [one for one in repeats if (one.change.at or -inf) <= scope.at + ROUNDING_S] or repeats


def _weigh_scope(candidate: Candidate, matches: Sequence[Match], scope: Scope) -> float:
    """Return the share that the node and the time of a change leave it; 0 if it is not listed."""
    for_place, for_time = _weigh_place(candidate, matches, scope), _weigh_time(candidate, matches, scope)
    if scope.lists_all:
        return (for_place or OUT_OF_SCOPE) * (for_time or OUT_OF_SCOPE)
    return for_place * for_time if matches else 0.0


def _select_matches(candidate: Candidate, linker: Linker) -> list[Match]:
    """Return the matches of a change; none if it only touches some unrelated part of a subsystem."""
    matches = linker.match(candidate.objects)
    is_only_part = all(match.shared.kind == "subsystem part" for match in matches)
    is_unlikely = candidate.needs_link or candidate.weight < UNKNOWN_EFFECT
    if matches and is_only_part and (is_unlikely or matches[0].points < LEAST_LINK):
        return []
    return matches


def _rate_matches(candidate: Candidate, matches: Sequence[Match], linker: Linker, scope: Scope) -> Rated:
    """Rate a change by its shared objects, by its class, and by how likely it is to break anything."""
    change, weight = candidate.change, candidate.weight
    age = inf if change.at is None else scope.at - change.at
    recency, is_late = RECENCY / (1 + max(age, 0.0) / HALF_RECENCY_S), age < 0
    if not matches:
        reach = FOR_WHOLE_NODE if any(one.kind == "subsystem" for one in candidate.objects) else 1.0
        return Rated(weight * reach * (UNLINKED + recency), change, candidate, is_late=is_late)
    objects = [match for match in matches if match.link.kind not in CLASS_LINKS]
    classes = [match for match in matches if match.link.kind in CLASS_LINKS]
    best = (objects or classes)[0]
    if _is_in_error(best):  # even a backup or an empty file matters if the error is about it
        weight = max(weight, UNKNOWN_EFFECT)
    elif linker.has_error_class and not classes and is_narrow(candidate.objects):
        weight *= OF_OTHER_CLASS
    weaker, stronger = sorted((_add_points(objects), _add_points(classes)))
    link = best.link._replace(kind="definition") if candidate.is_of_cib else best.link
    is_direct = bool(objects) and (bool(classes) or link.kind not in INDIRECT_LINKS)
    is_convincing = is_direct and weight >= UNKNOWN_EFFECT and best.shared.kind != "word"
    return Rated(
        weight * (stronger + FOR_AGREEMENT * weaker + recency),
        replace(change, shared=best.shared, link=link),
        candidate,
        is_convincing=is_convincing,
        is_late=is_late and not (is_convincing and -age < ROUNDING_S),
    )


def _add_points(matches: Sequence[Match]) -> float:
    return sum(match.points * (FOR_FURTHER_LINK if place else 1.0) for place, match in enumerate(matches))


def _is_in_error(match: Match) -> bool:
    return match.link.kind == "error" and match.shared.kind == "path" and match.shared == match.link.needed


def _weigh_place(candidate: Candidate, matches: Sequence[Match], scope: Scope) -> float:
    """A change on another node counts only if its effect can reach the failed node."""
    change = candidate.change
    if change.node is None or change.node in scope.bounds or candidate.is_cluster_wide:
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


def _weigh_time(candidate: Candidate, matches: Sequence[Match], scope: Scope) -> float:
    change = candidate.change
    if change.at is None:
        return UNDATED
    if not _is_before_success(change, scope):
        return 1.0
    is_cleared = change.node in scope.cleared or scope.cleared.issuperset(scope.bounds)
    is_unrelated = all(match.shared.kind == "subsystem part" for match in matches)
    if (is_cleared and not candidate.is_deferred) or is_unrelated or candidate.is_of_cib:
        return 0.0
    return BEFORE_SUCCESS * (INSTALLATION if change.is_only_file_time else 1.0)


def _weigh_rarity(rated: Rated, sharers: int) -> Rated:
    if rated.change.link.kind == "none":
        return rated
    return rated._replace(points=rated.points / (1 + PER_SHARER * log2(sharers)))


def _weigh_undoing(rated: Rated, scope: Scope) -> Rated:
    """Lower a change that a later one took back or superseded before the failure."""
    at = rated.change.at
    if at is None:
        return rated
    effects = [one for one in scope.history.list_between(at, at) if one.activity.proof == rated.change.proof]
    if effects and all(scope.history.find_end(effect).at < scope.at for effect in effects):
        return rated._replace(points=rated.points * UNDONE, is_convincing=False)
    return rated
