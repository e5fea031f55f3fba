"""Collect from the owners in `state/` what a plan needs to know of the end of a bundle."""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import TYPE_CHECKING

from pcmklog.model import AdviceStep, Event, Finding
from pcmklog.parsers.software.facts import list_software
from pcmklog.rules.advice.environment import Environment, detect_environment
from pcmklog.state.config.corosync import CorosyncConfig, read_corosync_configs
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.fencing.devices import lacks_fence_device
from pcmklog.state.hazards import Hazard, list_hazards, list_hazards_in_cib, list_unseen, list_unsettled_settings
from pcmklog.state.membership.links import DeadLink, list_fallen_links
from pcmklog.state.nodes.last_runs import list_connected_nodes, list_fenced_nodes, list_unused_nodes, list_waiting_nodes
from pcmklog.state.nodes.presence import NodeState, find_lasting_start, find_node_states
from pcmklog.state.nodes.remote_hosts import find_remote_nodes
from pcmklog.state.nodes.roster import (
    WITH_COROSYNC,
    is_cluster_stopped,
    list_ahead,
    list_unconfirmed,
    load_last_placement,
    map_cib_states,
    map_last_states,
)
from pcmklog.state.nodes.run_index import find_running_pacemaker
from pcmklog.state.nodes.stacks import CMAN
from pcmklog.state.placement.consequences import list_taken
from pcmklog.state.placement.needs import map_tied
from pcmklog.state.procedures.unloaded_settings import map_unloaded_settings
from pcmklog.state.resources.outside.manual_work import ManualWork, map_manual_work
from pcmklog.state.resources.outside.second_copies import Stray, list_strays
from pcmklog.state.resources.places import Place, find_places, read_service_history
from pcmklog.state.resources.untried import list_untried
from pcmklog.state.sequences.daemon_run import MCP
from pcmklog.state.unfencing import judge_unfencing, list_unfencers, uses_unfencing
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement


@dataclass(frozen=True)
class FinalState:
    """The state of one cluster when its logs end.

    `nodes` has the states of `roster.py`.  `unseen` are the kinds of hazards that the input cannot show.  `started` has
    the last good start of each resource on each node, and under the name "" that of a Pacemaker which still runs.
    """

    environment: Environment = field(default_factory=Environment)
    nodes: Mapping[str, str] = field(default_factory=dict)
    hazards: Sequence[Hazard] = ()
    unseen: Collection[str] = ()
    placement: Placement | None = None
    configs: Sequence[CorosyncConfig] = ()
    unsettled: Collection[str] = ()  # the settings of Corosync that differ between files, or wait for a restart
    dropped: Collection[str] = ()  # the nodes that their peers lost, perhaps through the network
    unconfirmed: Collection[str] = ()  # the nodes that count as members only because nothing says otherwise
    ahead: Collection[str] = ()  # the nodes whose CIB on disk is newer than that of the running cluster
    unfencers: Collection[str] = ()  # the fence devices whose change restarts the services
    untried: Collection[str] = ()  # the resources that have never run, while others do
    started: Mapping[tuple[str, str], float] = field(default_factory=dict)
    find_environment: Callable[[str], Environment] | None = None  # of one node
    list_strays: Callable[[], Iterable[Stray]] = tuple  # the services that run outside the cluster
    without_attrd: Collection[str | None] = ()  # the nodes on which that daemon has failed
    given_up: Collection[str] = ()  # the nodes whose pacemakerd runs on, and no longer respawns some daemon
    find_places: Callable[[], Mapping[str, Place]] = dict  # where the resources run
    remotes: Collection[str] = ()  # the remote and guest nodes, for those that no CIB lists
    unloaded: Mapping[str, Collection[str]] = field(default_factory=dict)  # the edits that a reload would apply
    fenced: Collection[str] = ()  # the nodes that were fenced during their last absence
    waiting: Collection[str] = ()  # the nodes that have been alone and without quorum since Corosync started
    failed_stops: Collection[str] = ()  # the resources that have failed to stop at some time in the logs
    find_manual_work: Callable[[], Mapping[str, Sequence[ManualWork]]] = dict  # on the storage of each resource
    is_fence_device: Callable[[str], bool] = field(default=lambda _resource: False)
    lacks_fence_device: bool = False  # the input proves that the cluster has none
    unused: Collection[str] = ()  # the nodes that have run no resource since their Pacemaker started
    dead_links: Sequence[DeadLink] = ()  # the links that are down between two members
    find_connected: Callable[[], Collection[str]] = tuple  # the nodes whose last Corosync reached all peers
    without_daemons: Collection[str] = ()  # the nodes whose own log shows that Corosync and Pacemaker have ended
    down_services: Sequence[str] = ()  # of the incident that a plan is for
    vain_cleanups: Mapping[str, float] = field(default_factory=dict)  # by resource; its start then failed again

    @property
    def can_fence(self) -> bool:
        """Whether fencing is possible.  If a node waits to be fenced, an earlier step may add the missing device."""
        return self.environment.may_fence and (not self.lacks_fence_device or bool(self.select("unfenced")))

    @property
    def running(self) -> list[str]:
        """The nodes whose Corosync runs."""
        return [node for node, state in self.nodes.items() if state in WITH_COROSYNC]

    def with_nodes(self, states: Mapping[str, str]) -> FinalState:
        """Return a copy with other states of some nodes; a node that runs alone is no partition."""
        changed = replace(self, nodes={**self.nodes, **states})
        is_split = len(changed.running) > 1
        return replace(changed, hazards=[own for own in self.hazards if is_split or own.kind != "partition"])

    def select(self, kind: str) -> list[Hazard]:
        """Return the hazards of one kind."""
        return [hazard for hazard in self.hazards if hazard.kind == kind]

    def are_idle(self, nodes: Collection[str]) -> bool:
        """Return whether a restart of some nodes costs nothing: they run no service, and have no quorum to lose."""
        if not nodes or self.may_host(nodes):
            return False
        sides = self.select("partition")
        if sides and all(side.is_idle and {*nodes} <= {*side.nodes}.intersection(self.waiting) for side in sides):
            return True
        lacking = self.select("no-quorum")
        if not (lacking and lacking[0].is_idle):
            return False
        return all(self.nodes.get(node) in ("member", "no pacemaker") for node in nodes)

    def may_host(self, nodes: Collection[str]) -> bool:
        """Return whether a resource runs on one of some nodes, or the place of a resource is unknown."""
        places = self.find_places().values()
        return any(place.state == "unknown" or not {*nodes}.isdisjoint(place.nodes) for place in places)

    def is_stopped_on(self, resources: Collection[str], node: str) -> bool:
        """Return whether none of some resources runs on a node, as far as their places are all known."""
        places = [place for name, place in self.find_places().items() if name in resources]
        return bool(places) and all(place.state != "unknown" and node not in place.nodes for place in places)

    def get_environment(self, node: str | None) -> Environment:
        """Return the environment of a node, or that of the cluster."""
        found = self.find_environment(node) if node and self.find_environment else self.environment
        configured = self.placement.nodes.get(node or "") if self.placement else None
        is_remote = configured.kind != "cluster" if configured else node in self.remotes
        return found.with_facts(stack="remote") if is_remote else found

    def list_tied(self, resource: str) -> frozenset[str]:
        """Return the primitives that a change of a resource can reach; none if that is not known."""
        cib = self.placement.cib if self.placement else None
        units = [cib.resources[name] for name in cib.units(resource) if name in cib.resources] if cib else []
        if not units or units[0].is_fence_device or units[0].is_connection:
            return frozenset()
        return self._tied.get(units[0].id, frozenset())

    def list_taken(self, resources: Collection[str]) -> list[str]:
        """Return what the start of some resources, or of those tied to them, would take from others."""
        addresses = [address for config in self.configs for node in config.nodes for address in node.addresses]
        tied = {name for resource in resources for name in self.list_tied(resource)}
        return [*list_taken(self.placement, tied, addresses)] if self.placement and tied else []

    @cached_property
    def rendered_warnings(self) -> dict[object, list[AdviceStep]]:
        """The warnings that `hazard_steps.py` has rendered so far, which the advice of each finding can repeat."""
        return {}

    @cached_property
    def _tied(self) -> Mapping[str, frozenset[str]]:
        return map_tied(self.placement.cib) if self.placement else {}


@once
def read_final_state(store: Store) -> FinalState:
    """Return the state that a bundle shows."""
    nodes, history = map_last_states(store), read_service_history(store)
    started = {(name, row.node): row.ts for name in history.results for row in history.list_successes(name, "start")}
    started |= {("", node): since for node in nodes if (since := find_lasting_start(store, node))}
    return FinalState(
        detect_environment(store),
        nodes,
        list_hazards(store),
        list_unseen(store),
        load_last_placement(store),
        read_corosync_configs(store, with_cman=True),
        list_unsettled_settings(store),
        {node for node, state in find_node_states(store).items() if _may_be_cut_off(state)},
        list_unconfirmed(store),
        list_ahead(store),
        list_unfencers(store),
        list_untried(store),
        started,
        lambda node: detect_environment(store, Finding(node, "")),
        lambda: list_strays(store, find_places(store)),
        given_up={
            event.node or "" for event in store.events("child.respawn_limit") if _is_of_lasting_run(store, event)
        },
        find_places=lambda: find_places(store),
        remotes=find_remote_nodes(store),
        unloaded=map_unloaded_settings(store),
        fenced=list_fenced_nodes(store),
        waiting=list_waiting_nodes(store),
        failed_stops=history.list_failed_stops(),
        is_fence_device=lambda resource: is_fence_device(store, resource),
        lacks_fence_device=lacks_fence_device(store),
        unused=list_unused_nodes(store),
        dead_links=[link for link in list_fallen_links(store) if all(nodes.get(end) == "member" for end in link.nodes)],
        find_connected=lambda: list_connected_nodes(store),
        find_manual_work=lambda: _find_manual_work(store),
        without_daemons={node for node in nodes if is_cluster_stopped(store, node)},
    )


@once
def _find_manual_work(store: Store) -> Mapping[str, Sequence[ManualWork]]:
    placement = load_last_placement(store)
    return map_manual_work(store, placement.cib) if placement else {}


def _may_be_cut_off(state: NodeState) -> bool:
    """Return whether the peers have lost a node, unless its own log shows that Corosync had ended by then."""
    absence = state.absence
    if absence is None or absence.rejoined is not None or absence.is_planned:
        return False
    has_ended_first = state.state == "no corosync" and state.since is not None and state.since <= absence.left
    return not has_ended_first


def _is_of_lasting_run(store: Store, event: Event) -> bool:
    """Return whether the pacemakerd that logged a line still runs, and was not asked to stop."""
    run = find_running_pacemaker(store, event.node, MCP)
    if run is None or run.stopping is not None or event.ts is None:
        return False
    return run.began is None or run.began <= event.ts


def read_cib_state(placement: Placement) -> FinalState:
    """Return the state that a CIB without logs shows."""
    found = list_hazards_in_cib(placement)
    return FinalState(nodes=map_cib_states(placement), hazards=found, unseen=("partition",), placement=placement)


def read_state(environment: Environment) -> FinalState:
    """Return the final state of the cluster that an environment belongs to, as seen from that environment."""
    cluster = environment.cluster
    if cluster is None:
        return FinalState(environment)
    state = read_final_state(cluster) if isinstance(cluster, Store) else read_cib_state(cluster)
    return replace(state, environment=environment)


def is_possible(state: FinalState, circumstance: str) -> bool:
    """Return whether a circumstance may apply to a cluster."""
    if circumstance == "fencing":
        return state.can_fence
    if circumstance == "fence-device":
        return not state.lacks_fence_device
    if circumstance == "unfencing":
        return _may_unfence(state)
    if circumstance == "sbd":
        return state.environment.facts.get("stack") not in CMAN or bool(state.select("sbd"))
    return _may_have_services(state)


def _may_unfence(state: FinalState) -> bool:
    if isinstance(cluster := state.environment.cluster, Store):
        return not judge_unfencing(cluster).is_no
    return state.placement is None or uses_unfencing(state.placement.cib)


def _may_have_services(state: FinalState) -> bool:
    """Return whether a resource may hold an address, a process or data, which test agents such as Dummy do not."""
    if state.placement is None:
        return True
    harmless = {agent for software in list_software() for agent in software.without_effect}
    primitives = (own for own in state.placement.cib.resources.values() if own.kind == "primitive")
    return any(not own.is_fence_device and own.agent_type not in harmless for own in primitives)
