"""Choose the obstacles that a runbook would run into, and choose the steps that remove them beforehand."""

from collections.abc import Iterator, Mapping

from pcmklog.common import packaged
from pcmklog.common.text_fit import shorten_at_word
from pcmklog.model import Goal
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.interruptions import map_hosts
from pcmklog.rules.advice.resource_cautions import MAX_NAMED, MAX_QUOTED_CHARS, PLAIN, Reach, find_runbook_reach
from pcmklog.rules.advice.runbook import STARTS
from pcmklog.state import obstacles
from pcmklog.state.obstacles import Obstacle
from pcmklog.store import Store
from pcmklog.words import fill_placeholders, list_first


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
    """Return whether resource_cautions.py already quotes the command that has mounted a file system."""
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
    return {name: " ".join(text.translate(PLAIN).split()) for name, text in values.items()}


def _get_words(obstacle: Obstacle) -> Mapping[str, str]:
    words: Mapping[str, str] = packaged.table("pcmklog.rules.advice", "preparations.toml")[obstacle.kind]
    return words
