"""Where each resource runs at a time, and whether the bundle shows that at all.

The newest CIB or status output that lists a resource is carried forward, node by node, by what was logged after it.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import LEFT_DOWN_S, SAME_MOMENT_S
from pcmklog.database.once import once_per_bundle
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.state.fact import UNKNOWN, Fact
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.online import find_node_statuses
from pcmklog.state.resources.operations import CHANGING_TASKS, ResourceOperation, select_operations
from pcmklog.state.resources.tables import IN_PLACE, Outage, Run, index_services, list_outages, list_runs
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.status.observations import CIB, RUNNING, Instance, Observation, list_observations
from pcmklog.store import Store, once
from pcmklog.words import natural

CHANGES = f"""
stage in ('result', 'confirmation') and ts > ?
and (task in {CHANGING_TASKS} or task = 'monitor' and result in ('not running', 'failed'))
"""
WITHOUT_PACEMAKER = ("no pacemaker", "stopped", "no corosync", "booted")
State = Literal["running", "unpromoted", "down", "stopped", "removed", "unknown"]


class Place(NamedTuple):
    """Where a resource runs; `tool` and `taken` name the status output or CIB that shows it, where the logs do not."""

    state: State
    nodes: tuple[str, ...] = ()
    promoted: tuple[str, ...] = ()
    tool: str = ""
    taken: float | None = None

    @property
    def may_run(self) -> bool:
        """Whether it runs, or the bundle leaves that open."""
        return bool(self.nodes) or self.state == "unknown"


@once_per_bundle
def find_places(store: Store) -> dict[str, Place]:
    """Return where the resources run at the end of the bundle."""
    return find_places_at(store, inf, list_observations(store))


def find_places_at(store: Store, at: float, observations: Sequence[Observation]) -> dict[str, Place]:
    """Return where the resources ran at a time, from the logs and the observations up to that time."""
    places = {name: _load_history(store).find_place(name, at) for name in index_services(store)}
    if newest := {name: one for one in observations for name in one.resources}:
        changes = _Changes(store, min(one.ts for one in newest.values()) - SAME_MOMENT_S, at)
        for name, one in newest.items():
            places[name] = _carry_forward(name, one, places.get(name, Place("unknown")), changes)
    return places | {name: Place("unknown") for name in _list_changing(store, at)}


def _list_changing(store: Store, at: float) -> list[str]:
    """Return the resources that an operation was starting or stopping at a time; it may take effect at any moment."""
    return [] if at == inf else [name for name, since, until in _list_operations(store) if since <= at < until]


@once
def _list_operations(store: Store) -> list[tuple[str, float, float]]:
    """Return the resource, the last request and the result of each operation that changes a place."""
    found, requests = [], {}
    for row in select_operations(store, f"task in {CHANGING_TASKS} and stage in ('request', 'result', 'confirmation')"):
        if row.stage == "request":
            requests[row.resource, row.node, row.task] = row.ts
        elif (since := requests.pop((row.resource, row.node, row.task), None)) is not None:
            found.append((row.resource, since, row.ts))
    return found


def find_requested_stops(store: Store) -> dict[str, Outage]:
    """Return the open outage of each resource that was stopped cleanly and is neither being started nor running."""
    stops = (one for one in list_outages(store) if one.role == "started" and one.is_left_stopped)
    return {one.resource: one for one in stops if not one.is_removed and not find_places(store)[one.resource].nodes}


@dataclass(frozen=True)
class ServiceHistory:
    """Whether and where each resource ran.

    The logs show all reactions of the cluster up to `settled`.  They are `of_one_node` if they name no other, and end
    `without_pacemaker` if no start can follow.  `ends` are the places in the end, by status output and CIBs as well.
    """

    runs: Mapping[str, Sequence[Run]]
    outages: Mapping[str, Sequence[Outage]]
    results: Mapping[str, Sequence[ResourceOperation]] = field(default_factory=dict)
    settled: float = inf
    of_one_node: bool = False
    without_pacemaker: bool = False
    ends: Mapping[str, Place] = field(default_factory=dict)
    unfenced: Mapping[str, float] = field(default_factory=dict)  # when the last fencing of a node failed

    def is_running(self, name: str, at: float = inf, role: str = "started") -> Fact:
        """Return whether a resource had a role on any node at a time, or at the end of the bundle."""
        place = self.ends[name] if at == inf and name in self.ends else self.find_place(name, at)
        outages = [one for one in self.outages.get(name, ()) if one.role in (role, "started")]
        if any(coalesce(one.earliest, one.began) <= at < one.latest for one in outages):
            return UNKNOWN
        if nodes := place.promoted if role == "promoted" else place.nodes:
            runs = (run for run in self.runs.get(name, ()) if run.role == role and run.node in nodes)
            return Fact.yes(*(run.since_event for run in runs if run.covers(at)))
        if place.state in ("unknown", "running"):
            return UNKNOWN
        return Fact.no(*(one.began_event for one in outages if one.covers(at)))

    def list_successes(self, name: str, task: str) -> list[ResourceOperation]:
        """Return the good results of a start, stop, promotion, demotion or migration, in order of time."""
        return [row for row in self.results.get(name, ()) if row.task == task and row.ok]

    def list_failed_stops(self) -> set[str]:
        """Return the resources that have failed to stop at any time."""
        stops = ((name, row) for name, rows in self.results.items() for row in rows if row.task == "stop")
        return {name for name, row in stops if row.result is not None and not row.ok}

    def list_hosts(self, name: str, before: float) -> list[str]:
        """Return the nodes that ran a resource before a time, or since an unknown one."""
        return [run.node for run in self.runs.get(name, ()) if run.since is None or run.since < before]

    def find_place(self, name: str, at: float) -> Place:
        """Return where a resource ran at a time by the logs alone."""
        runs = [run for run in self.runs.get(name, ()) if run.covers(at)]
        own = (one for one in self.outages.get(name, ()) if one.covers(at) and one.cause not in IN_PLACE)
        outages = {one.role: one for one in own if one.is_removed or not one.unseen_on}
        if nodes := _sort(run.node for run in runs if run.role == "started"):
            promoted = _sort(run.node for run in runs if run.role == "promoted")
            return Place("unpromoted" if "promoted" in outages else "running", nodes, promoted)
        down = outages.get("started")
        if down and down.is_removed:
            return Place("removed")
        if down is None or self.of_one_node or (down.is_partial and down.ended is None):
            return Place("unknown")
        is_final = self.without_pacemaker and down.is_left_stopped
        is_waiting = down.cause == "node lost" and not (down.requested or down.fenced or down.ended)
        is_final |= is_waiting and self.unfenced.get(down.source, -inf) >= down.began
        return Place("down" if is_final or _is_settled(down, self.settled) else "unknown")


@once
def read_service_history(store: Store) -> ServiceHistory:
    """Return the history by all witnesses."""
    results = (row for row in read_witnesses(store).operations if row.stage != "request" and row.task in CHANGING_TASKS)
    return replace(_load_history(store), results=group_rows(results, "resource"), ends=find_places(store))


@once
def _load_history(store: Store) -> ServiceHistory:
    return ServiceHistory(
        group_rows(list_runs(store), "resource"),
        group_rows(list_outages(store), "resource"),
        settled=_find_settled(store),
        of_one_node=len(store.table("node")) < 2,
        without_pacemaker=_has_no_pacemaker(store),
        unfenced={row.target: row.ended for row in read_fencings(store) if row.outcome == "failed" and row.ended},
    )


class _Changes:
    """What the logs show between an observation and a later time."""

    def __init__(self, store: Store, since: float, until: float) -> None:
        self._store, self._until = store, until
        self._nodes = find_node_statuses(store, until, ())
        rows = select_operations(store, CHANGES, since)
        self._results = {(row.resource, row.node): row.ts for row in rows if row.ts <= until}  # the last of each

    def has_changed(self, name: str, node: str, since: float) -> bool:
        """Return whether a resource was started, stopped or lost on a node, or changed its role there."""
        runs = (run for run in _load_history(self._store).runs[name] if run.node == node)
        times = [ts for run in runs for ts in (run.since, run.until) if ts is not None]
        return self._results.get((name, node), -inf) >= since or any(since <= ts <= self._until for ts in times)

    def has_died_unnoticed(self, name: str, node: str) -> bool:
        """Return whether a resource is down by the host's lines, while the cluster has it running on a node."""
        own = (one for one in list_outages(self._store) if (one.resource, one.source) == (name, node))
        return any(one.sign == "last words" and one.noticed is None and one.covers(self._until) for one in own)

    def has_left(self, node: str, since: float) -> bool:
        """Return whether a node went offline."""
        return node in self._nodes and self._nodes[node].status == "offline" and self._nodes[node].since >= since

    def is_cut_off(self, node: str) -> bool:
        """Return whether a node runs apart from the cluster in the end."""
        state = find_node_states(self._store).get(node)
        return state is not None and state.state == "separated" and self._until == inf

    def is_logged(self, node: str, ts: float) -> bool:
        """Return whether the log of a node reaches a time."""
        return find_coverage(self._store).covers(ts, 0.0, node)

    def was_found(self, name: str, node: str, since: float) -> bool:
        """Return whether a resource was started on a node, or found running there."""
        runs = _load_history(self._store).runs[name]
        return any(run.node == node and since <= run.first_seen <= self._until for run in runs)

    def has_run(self, name: str, since: float) -> bool:
        """Return whether a resource was started anywhere, or found running."""
        return any(since <= run.first_seen <= self._until for run in _load_history(self._store).runs[name])

    def is_cloned(self, name: str) -> bool:
        """Return whether a resource is known to have several instances."""
        service = index_services(self._store).get(name)
        return service is not None and service.form in ("clone", "promotable")


def _carry_forward(name: str, seen: Observation, logged: Place, changes: _Changes) -> Place:
    """Return the place that an observation shows, with the later changes in the logs.

    The cluster does not know what runs on an unclean node, and does not watch an unmanaged resource: there, too, the
    logs decide.
    """
    instances, since = seen.resources[name], seen.ts - SAME_MOMENT_S
    shown = {one.node: one for one in instances if one.node and one.state in RUNNING}
    added = {node for node in logged.nodes if node not in shown and changes.was_found(name, node, since)}
    has_moved = bool(added) and len(instances) == 1 and not changes.is_cloned(name)
    if not shown or changes.is_cloned(name):
        added |= {node for node in logged.nodes if node not in shown and _is_hidden(name, node, seen, changes)}
    outdated = {
        node
        for node, one in shown.items()
        if has_moved
        or changes.has_changed(name, node, since)
        or changes.has_left(node, since)
        or seen.nodes.get(node) == "unclean"
        or (logged.state == "down" and (one.state == "unmanaged" or changes.has_died_unnoticed(name, node)))
    }
    kept = shown.keys() - outdated
    later = {*added, *outdated}
    nodes = _sort([*kept, *later.intersection(logged.nodes)])
    if not nodes:
        is_doubtful = seen.tool == CIB and "unclean" in seen.nodes.values()  # it may run there
        return _judge_stopped(instances, logged, is_open=is_doubtful or bool(outdated) or changes.has_run(name, since))
    promoted = _sort([*(node for node in kept if shown[node].is_promoted), *later.intersection(logged.promoted)])
    is_promotable = any(one.is_promoted or one.is_unpromoted for one in instances) or logged.state == "unpromoted"
    place = Place("unpromoted" if is_promotable and not promoted else "running", nodes, promoted)
    is_logged = (nodes, promoted) == (logged.nodes, logged.promoted)
    return place if is_logged else place._replace(tool=seen.tool, taken=seen.taken)


def _is_hidden(name: str, node: str, seen: Observation, changes: _Changes) -> bool:
    """Return whether an observation cannot show what the logs have on a node.

    If it has the node offline, and the node's log breaks off before, the stop is rather missing in the log.
    A node that is cut off has all others offline.
    """
    if seen.nodes.get(node) == "offline":
        online = [other for other, state in seen.nodes.items() if state not in ("offline", "unclean")]
        is_minority = bool(online) and all(map(changes.is_cut_off, online))
        return is_minority or changes.has_left(node, -inf) or changes.is_logged(node, seen.ts)
    return seen.nodes.get(node) == "unclean" or seen.is_blind(name, node)


def _judge_stopped(instances: Sequence[Instance], logged: Place, *, is_open: bool) -> Place:
    """Return the place of a resource that is shown on no node; if that `is_open` to doubt, the logs decide."""
    if is_open or any(one.is_about_to_start for one in instances):
        return Place("unknown") if logged.nodes else logged
    return Place("stopped" if all(one.state == "disabled" for one in instances) else "down")


def _has_no_pacemaker(store: Store) -> bool:
    """Return whether Pacemaker is known to run on no node when the logs end, so that no start can follow."""
    states = find_node_states(store)
    return all(node.name in states and states[node.name].state in WITHOUT_PACEMAKER for node in store.table("node"))


def _find_settled(store: Store) -> float:
    """Return the time up to which the logs show all reactions of the cluster: they go on, or it became idle."""
    idle = (event.ts for event in store.events("controller.state") if "-> S_IDLE" in event.text)
    return max(filter(None, (*idle, coalesce(find_coverage(store).find_end(), -inf) - LEFT_DOWN_S)), default=-inf)


def _is_settled(outage: Outage, settled: float) -> bool:
    """Return whether a start would be in the logs; none follows a death that the cluster did not notice."""
    if outage.ended is not None:
        return outage.is_end_seen
    is_unnoticed = outage.sign == "last words" and outage.noticed is None
    return is_unnoticed or coalesce(outage.stopped, outage.latest) <= settled


def _sort(nodes: Iterable[str]) -> tuple[str, ...]:
    return tuple(sorted({*nodes}, key=natural))
