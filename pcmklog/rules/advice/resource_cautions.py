"""Word what the start or stop of a resource can cost, and the obstacles that a runbook or repair would run into.

A step is first reduced to its `Reach`.  Each caution then depends only on that and on the state at the end of the logs.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.text_fit import shorten_at_word
from pcmklog.model import Goal
from pcmklog.parsers.cib.values import INFINITY, PROMOTED
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.guard import load_cautions
from pcmklog.rules.advice.interruptions import forecast_runbook, list_displaced, map_hosts
from pcmklog.rules.advice.runbook import (
    FAILURE_CLEARED,
    MAINTENANCE_ENDED,
    MISSING_DAEMONS,
    STANDBY_ENDED,
    STARTS,
    load_runbooks,
)
from pcmklog.state import obstacles
from pcmklog.state.obstacles import Obstacle
from pcmklog.state.placement.consequences import name_service
from pcmklog.state.placement.needs import collect_reachable, map_successors
from pcmklog.store import Store
from pcmklog.words import fill_placeholders, list_first

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource
    from pcmklog.state.placement.explain import Placement
    from pcmklog.state.resources.outside.manual_work import ManualWork

MAX_NAMED = 3
MAX_QUOTED_CHARS = 160
VOLATILE_TYPES = ("tmpfs", "ramfs")
STARTING = ("moves", "checks", "restarts", "fencing")
"""The announcements of the runbooks after which the cluster can start resources."""
RESOURCE_ENABLED = "resource-enabled"


class Reach(NamedTuple):
    """The primitives that the cluster may start after a step, and those that it may stop.  A move is both."""

    starts: frozenset[str] = frozenset()
    stops: frozenset[str] = frozenset()


def find_runbook_reach(goal: Goal, state: FinalState) -> Reach:
    """Return what the cluster may start and stop after a runbook."""
    book = load_runbooks()[goal.name]
    if state.placement is None or {*book.announces}.isdisjoint(STARTING):
        return Reach()
    cib, hosts, resource = state.placement.cib, map_hosts(state.placement, state), goal.get("resource")
    scope = _list_scope(cib, state, resource)
    enabled = cib.units(resource) if goal.name == RESOURCE_ENABLED else ()
    wanted = {name for name in scope if name in enabled or not _is_disabled(cib.resources[name])}
    starts = wanted.difference(hosts)
    stops = _find_displaced(goal, state, state.placement, scope, starts)
    if "restarts" in book.announces:
        successors = map_successors(cib)
        starts, stops = set(), {name for unit in cib.units(resource) for name in collect_reachable(successors, unit)}
    if goal.name in STARTS and book.stops and goal.form != MISSING_DAEMONS:
        stops.update(name for name, nodes in hosts.items() if not nodes.isdisjoint(goal.nodes))
    if goal.name in (*STARTS, STANDBY_ENDED) or resource:
        starts.update(name for name in wanted if _can_gain_instance(cib, name, goal, hosts.get(name, ())))
    return Reach(frozenset(starts | stops), frozenset(stops))


def _find_displaced(
    goal: Goal, state: FinalState, placement: Placement, scope: Iterable[str], starts: Iterable[str]
) -> set[str]:
    """Return the running primitives that may move after a runbook, also to follow those that it `starts`."""
    cib, hosts = placement.cib, map_hosts(placement, state)
    single = {name for name in scope if name in hosts and not cib.resources[name].is_cloned}
    services: set[str] = set()
    if "moves" in load_runbooks()[goal.name].announces:
        forecast = forecast_runbook(goal, state)
        services = {*forecast.services, *list_displaced(goal, state)}
        if forecast.unmodelled:
            services.update(single)
    stops = {unit for service in services for unit in cib.units(service) if unit in hosts}
    incomplete = {name_service(cib, name) for name in starts}  # the forecast covers only services that work
    stops.update(name for name in single if name_service(cib, name) in incomplete and hosts[name] != {*goal.nodes})
    return stops


def find_placement_reach(resource: str, state: FinalState) -> Reach:
    """Return what may start or move after a change of where a resource, or any resource, is allowed to run."""
    if state.placement is None:
        return Reach()
    cib, hosts = state.placement.cib, map_hosts(state.placement, state)
    scope = {name for name in _list_scope(cib, state, resource) if not _is_disabled(cib.resources[name])}
    own = cib.units(resource)
    starts = {name for name in scope if name in own or name not in hosts or not cib.resources[name].is_cloned}
    return Reach(frozenset(starts), frozenset(starts.intersection(hosts)))


def describe_reach(reach: Reach, state: FinalState, warned: Collection[str] = ()) -> list[str]:
    """Return the cautions for a step.  The `warned` resources already have a caution about their on-fail setting."""
    if state.placement is None:
        return []
    cib = state.placement.cib
    cautions = [*_describe_manual_work(state.placement, reach.starts, state)]
    stopped = [cib.resources[name] for name in sorted(reach.stops) if name in cib.resources]
    mounts = [resource for resource in stopped if resource.software.provides == "mount"]
    if volatile := [own for own in mounts if own.parameters.text("fstype") in VOLATILE_TYPES]:
        cautions.append(_describe_mounts("volatile", volatile))
    if unforced := [own for own in mounts if _keeps_users(own)]:
        cautions.append(_describe_mounts("busy-fences" if fences_after_stop(unforced, state) else "busy", unforced))
    started = (cib.resources[name] for name in reach.starts if name in cib.resources and name not in warned)
    if state.can_fence and (fencing := [own.id for own in started if _fences_after_start(cib, own)]):
        cautions.append(_fill("on-fail", names=_list_names(fencing)))
    return cautions


def describe_runbook(goal: Goal, state: FinalState, warned: Collection[str] = ()) -> list[str]:
    """Return the cautions for the runbook of a goal, whether it is given or withheld."""
    return [*_describe_held_fencing(goal, state), *describe_reach(find_runbook_reach(goal, state), state, warned)]


def list_warned_by_command(goal: Goal, state: FinalState) -> set[str]:
    """Return the resources whose on-fail setting the risk `run-operations` covers for the command of a runbook."""
    if state.placement is None or goal.name not in (FAILURE_CLEARED, RESOURCE_ENABLED):
        return set()
    cib = state.placement.cib
    successors = map_successors(cib)
    affected = {name for unit in cib.units(goal.get("resource")) for name in collect_reachable(successors, unit)}
    resources = (cib.resources[name] for name in affected if name in cib.resources)
    return {own.id for own in resources if any(op.name == "start" for op in own.operations)}


def _list_scope(cib: Cib, state: FinalState, resource: str) -> list[str]:
    names = state.list_tied(resource) or cib.units(resource) or cib.resources
    return [name for name in names if name in cib.resources and cib.resources[name].agent]


def _is_disabled(resource: Resource) -> bool:
    return resource.meta.text("target-role").lower() == "stopped"


def _can_gain_instance(cib: Cib, name: str, goal: Goal, hosts: Collection[str]) -> bool:
    if not cib.resources[name].is_cloned:
        return False
    service = name_service(cib, name)
    locations = (own for own in cib.locations if own.resource in (name, service) and own.role != PROMOTED)
    banned = {node for own in locations for node, score in own.scores.items() if score <= -INFINITY}
    return any(node not in hosts and node not in banned for node in goal.nodes or cib.nodes)


def _describe_manual_work(placement: Placement, names: Iterable[str], state: FinalState) -> Iterator[str]:
    """Yield a caution that quotes the open commands; mounts come first, and then the latest commands."""
    cib, hosts = placement.cib, map_hosts(placement, state)
    works: dict[ManualWork, list[str]] = {}
    for name in sorted(names):
        for work in state.find_manual_work().get(name, ()):
            if _is_open(work, cib.resources[name], cib, hosts, state):
                works.setdefault(work, []).append(name)
    chosen = sorted(works, key=lambda work: (not work.mounted, -work.activity.ts))[:MAX_NAMED]
    for work in sorted(chosen, key=lambda work: work.activity.ts):
        yield _fill("mounted" if work.mounted else "worked", act=_describe_act(work), names=_list_names(works[work]))


def _describe_act(work: ManualWork) -> str:
    """Return who did what.  Only a logged command is quoted, and not one that we composed from the action of a tool."""
    activity = work.activity
    node = activity.node or "a node"
    if activity.is_equivalent:
        return _fill("tool-acted", action=shorten_at_word(activity.text, MAX_QUOTED_CHARS), node=node)
    return _fill("command-ran", command=shorten_at_word(activity.subject, MAX_QUOTED_CHARS), node=node)


def _is_open(work: ManualWork, resource: Resource, cib: Cib, hosts: Mapping[str, set[str]], state: FinalState) -> bool:
    """Return whether a command can still matter.  Each instance of a clone has its own data or mount."""
    nodes = [work.activity.node or ""] if resource.is_cloned else state.nodes
    starts = (state.started.get((resource.id, node)) for node in nodes)
    if any(start is not None and start > work.activity.ts for start in starts):
        return False
    if not work.has_ended:
        return True
    if resource.is_cloned:
        return work.activity.node not in hosts.get(resource.id, ())
    return any(unit not in hosts for unit in cib.units(name_service(cib, resource.id)))


def _keeps_users(mount: Resource) -> bool:
    """Return whether the agent leaves the processes alone that use a file system."""
    return mount.parameters.text("force_unmount").lower() in ("false", "no", "off", "0")


def fences_after_stop(resources: Iterable[Resource], state: FinalState) -> bool:
    """Return whether a failed stop of one of the resources leads to fencing."""
    policies = (next((op.on_fail for op in own.operations if op.name == "stop"), "") for own in resources)
    return state.can_fence and any(policy in ("", "fence") for policy in policies)


def _fences_after_start(cib: Cib, resource: Resource) -> bool:
    """Return whether a failed start leads to fencing; op_defaults also apply to a start that is not configured."""
    if starts := [operation for operation in resource.operations if operation.name == "start"]:
        return any(operation.on_fail == "fence" for operation in starts)
    sets = cib.root.find_all("configuration", "op_defaults", "meta_attributes")
    pairs = (pair for own in sets if not [*own.find_all("rule")] for pair in own.find_all("nvpair"))
    return any(pair.get("name") == "on-fail" and pair.get("value") == "fence" for pair in pairs)


def _describe_held_fencing(goal: Goal, state: FinalState) -> Iterator[str]:
    """Yield which nodes are fenced for a failed stop once their resources are managed again."""
    if goal.name != MAINTENANCE_ENDED or state.placement is None or not state.can_fence:
        return
    cib = state.placement.cib
    for name in cib.units(goal.get("resource")) or cib.resources:
        known = state.placement.resources.get(name)
        nodes = {failure.node for failure in known.failures if failure.entry.action == "stop"} if known else set()
        if nodes and fences_after_stop([cib.resources[name]], state):
            yield _fill("held-fencing", names=name, node=_list_names(nodes))


def _describe_mounts(key: str, mounts: Collection[Resource]) -> str:
    names, directories = _list_names(own.id for own in mounts), _list_names(own.provided for own in mounts)
    return _fill(key, names=names, directories=directories)


def _list_names(names: Iterable[str]) -> str:
    return list_first(sorted(names), MAX_NAMED)


def make_plain(text: str) -> str:
    """Return a text from a bundle so that no part of it can pass for a command, a mark or a placeholder."""
    return " ".join(text.translate(str.maketrans("`[]<>", "'()()")).split())


def _fill(key: str, **values: str) -> str:
    sentence = load_cautions()["resource"][key]
    return fill_placeholders(sentence, {name: make_plain(text) for name, text in values.items()})


def list_preparations(goal: Goal, state: FinalState) -> Iterator[tuple[str, Mapping[str, str]]]:
    """Yield the template and the values of each step that precedes a runbook, whether it is given or withheld."""
    found = [*_list_for_reach(find_runbook_reach(goal, state), state)]
    if goal.name in STARTS:
        found += (obstacle for node in goal.nodes for obstacle in _list_for_start(node, state))
    for obstacle in dict.fromkeys(found):
        yield _get_words(obstacle)["step"], {**_list_values(obstacle, state), "danger": _describe(obstacle, state)}


def describe_start_obstacles(node: str, state: FinalState) -> list[str]:
    """Return the cautions for a repair after which a node joins the cluster by itself."""
    return [_describe(obstacle, state) for obstacle in _list_for_start(node, state)]


def describe_obstacles(reach: Reach, state: FinalState) -> list[str]:
    """Return the cautions for a repair after which the cluster may start, stop or move resources."""
    cautions = []
    for obstacle in _list_for_reach(reach, state):
        remedy = fill_placeholders(_get_words(obstacle).get("before_repair", ""), _list_values(obstacle, state))
        cautions.append(f"{_describe(obstacle, state)} {remedy}".rstrip())
    return cautions


def _list_for_start(node: str, state: FinalState) -> Iterator[Obstacle]:
    if state.placement and state.environment.may_fence:
        yield from obstacles.list_termination_requests(state.placement.cib, node)
    store = state.environment.cluster
    if not isinstance(store, Store):
        return
    if state.nodes.get(node) == "down":
        yield from obstacles.list_suspensions(store, node)
    # A start of the node need not start the resource, so no other caution may quote the command that mounted it.
    is_outside_cluster = state.nodes.get(node) == "booted"
    mounts = obstacles.list_outside_mounts(store, state.nodes) if is_outside_cluster else _list_mounts(state)
    yield from (mount for mount in mounts if mount.node == node)
    yield from obstacles.list_killing_jobs(store, node)


def _list_for_reach(reach: Reach, state: FinalState) -> Iterator[Obstacle]:
    if reach.starts:
        yield from (mount for mount in _list_mounts(state) if not reach.starts.isdisjoint(mount.resources))
    yield from _list_for_stops(reach, state)


def _list_mounts(state: FinalState) -> list[Obstacle]:
    store = state.environment.cluster
    mounts = obstacles.list_outside_mounts(store, state.nodes) if isinstance(store, Store) else ()
    return [mount for mount in mounts if not _is_mounted_by_command(mount, state)]


def _is_mounted_by_command(mount: Obstacle, state: FinalState) -> bool:
    """Return whether another caution already quotes the command that has mounted a file system."""
    works = state.find_manual_work().get(mount.resources[0], ())
    return any(work.mounted and work.activity.node == mount.node for work in works)


def _list_for_stops(reach: Reach, state: FinalState) -> Iterator[Obstacle]:
    store = state.environment.cluster
    if not (reach.stops and state.placement and isinstance(store, Store)):
        return
    hosts = map_hosts(state.placement, state)
    for removal in obstacles.list_removed_agents(store):
        stopped = (name for name in removal.resources if name in reach.stops)
        if stuck := tuple(name for name in stopped if removal.node in hosts.get(name, ())):
            yield removal._replace(resources=stuck)


def _describe(obstacle: Obstacle, state: FinalState) -> str:
    words, values = _get_words(obstacle), _list_values(obstacle, state)
    sentences = [words["danger"]]
    if state.environment.may_fence:
        sentences.append(words.get("with_fencing", ""))
    if values["hosts"]:
        sentences.append(words.get("with_hosts", ""))
    return fill_placeholders(" ".join(filter(None, sentences)), values)


def _list_values(obstacle: Obstacle, state: FinalState) -> dict[str, str]:
    hosts = map_hosts(state.placement, state) if state.placement else {}
    others = {node for name in obstacle.resources for node in hosts.get(name, ()) if node != obstacle.node}
    values = {
        "node": obstacle.node,
        "subject": shorten_at_word(obstacle.subject, MAX_QUOTED_CHARS),
        "names": list_first(obstacle.resources, MAX_NAMED),
        "hosts": list_first(sorted(others), MAX_NAMED),
    }
    return {name: make_plain(text) for name, text in values.items()}


def _get_words(obstacle: Obstacle) -> Mapping[str, str]:
    words: Mapping[str, str] = packaged.table("pcmklog.rules.advice", "preparations.toml")[obstacle.kind]
    return words
