"""Decide whether a declared risk (risks.toml) is a danger in this cluster, and return what the step must say.

A step in words and a command are judged by the same function, whichever rule, check or view they come from.
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from functools import cached_property

from pcmklog.model import Goal
from pcmklog.parsers.cib.edits import apply_edits
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.changes import ENABLE_FENCING, find_stop_beyond_cib
from pcmklog.rules.advice.conditions import ANNOUNCEMENTS, STACK_UNITS
from pcmklog.rules.advice.edits import Assessment, Lookup
from pcmklog.rules.advice.final_state import FinalState, read_cib_state, read_final_state
from pcmklog.rules.advice.guard import load_risks
from pcmklog.rules.advice.resource_cautions import (
    Reach,
    describe_obstacles,
    describe_reach,
    describe_runbook,
    describe_start_obstacles,
    fences_after_stop,
    find_placement_reach,
    make_plain,
)
from pcmklog.rules.advice.runbook import NODE_RUNS
from pcmklog.rules.checks.fenceable import find_two_node_obstacle, has_positional_keys, keeps_quorum
from pcmklog.rules.checks.setup import Setup, UndecidedError
from pcmklog.state.divergence.jobs import find_last_blocker
from pcmklog.state.host.boots.unit_hosts import list_unit_hosts
from pcmklog.state.nodes.roster import WITHOUT_COROSYNC
from pcmklog.state.placement.consequences import list_newly_fenced
from pcmklog.state.placement.explain import Placement
from pcmklog.state.placement.history import explain_cib
from pcmklog.state.placement.needs import collect_reachable, map_successors
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.outside.managed import ManagedUnit, find_managed_unit, list_exclusive_mounts
from pcmklog.state.unfencing import uses_unfencing
from pcmklog.store import Store, once
from pcmklog.words import listing

MAX_NAMED = 3
NO_DANGER, UNDECIDED = Assessment(), Assessment(is_undecided=True)
MENTIONS_SCSI = "select 1 from event where contains(text, 'fence_scsi') limit 1"
RESETTING_SOFTWARE = {"sbd": "sbd", "dlm": "DLM"}  # by the kind of its hazard


class Cluster:
    """The cluster that the steps are for.  A single CIB file has no `store`."""

    def __init__(self, state: FinalState, store: Store | None = None) -> None:
        self.state, self.store = state, store

    @cached_property
    def setup(self) -> Setup | None:
        """The configuration, if the bundle has a CIB."""
        setup = Setup(self.store) if self.store else None
        return setup if setup and setup.placement and not setup.has_rgmanager else None

    @property
    def placement(self) -> Placement | None:
        return self.setup.placement if self.setup else self.state.placement

    @property
    def may_fence(self) -> bool:
        if self.store is None and self.placement:
            return self.placement.cib.is_fencing_enabled
        return self.state.environment.may_fence

    @property
    def can_fence(self) -> bool:
        """Whether fencing is enabled, and the input does not rule out a fence device."""
        return self.may_fence and self.state.can_fence

    @cached_property
    def fencing_forecast(self) -> Assessment:
        """What follows when fencing is enabled."""
        return _forecast_fencing(self)

    @cached_property
    def failed_stops(self) -> Mapping[str, str]:
        """The node on which each resource last failed to stop."""
        failures = find_failures(self.store) if self.store else ()
        return {strip_instance(own.rsc): own.node or "a node" for own in failures if own.task == "stop"}

    @cached_property
    def successors(self) -> Mapping[str, set[str]]:
        return map_successors(self.placement.cib) if self.placement else {}

    @cached_property
    def mentions_fence_scsi(self) -> bool:
        return bool(self.store and self.store.rows(MENTIONS_SCSI))

    def list_hosts(self, resource: str) -> tuple[str, ...]:
        """Return the nodes that run a resource at the end of the logs, or else according to the CIB."""
        place = self.state.find_places().get(resource)
        if place and place.state != "unknown":
            return place.nodes
        known = self.placement.resources.get(resource) if self.placement else None
        return known.running_on if known else ()

    def list_affected(self, resource: str | None) -> list[str]:
        """Return the primitives of a resource, and those that start after them."""
        if not resource:
            return []
        name = strip_instance(resource)
        units = (self.placement.cib.units(name) if self.placement else ()) or (name,)
        later = {other for unit in units for other in collect_reachable(self.successors, unit)}
        return [*units, *sorted(later.difference(units))]


def assess_risk(source: Store | Placement, risk: str, lookup: Lookup) -> Assessment:
    """Return what a step with a risk must say, for a bundle or a single CIB file; `lookup` has the step's values."""
    cluster = Cluster(read_cib_state(source)) if isinstance(source, Placement) else _load_cluster(source)
    try:
        return ASSESSORS[risk](cluster, lookup)
    except UndecidedError:  # the bundle lacks a file that the assessment needs
        return UNDECIDED


@once
def _load_cluster(store: Store) -> Cluster:
    return Cluster(read_final_state(store), store)


def _write(template: str, names: Mapping[str, str]) -> str:
    return template.format_map({key: make_plain(name) for key, name in names.items()})


def _warn(risk: str, case: str, **names: str) -> Assessment:
    return Assessment((_write(load_risks()[risk].caution[case], names),))


def _join(*assessments: Assessment) -> Assessment:
    return Assessment(tuple(caution for own in assessments for caution in own.cautions))


# ---------------------------------------------------------------------- fencing and quorum


def _forecast_fencing(cluster: Cluster) -> Assessment:
    if cluster.state.environment.facts.get("manager", "pacemaker") != "pacemaker":
        return NO_DANGER
    before = cluster.placement
    if before and before.cib.is_fencing_enabled and cluster.may_fence:
        return NO_DANGER  # a node that waits for its fencing is a hazard of the plan
    enabled = apply_edits(before.cib, [(ENABLE_FENCING.verb, *ENABLE_FENCING.arguments)]) if before else None
    after = explain_cib(enabled) if enabled else None
    found = [*_list_fenced(cluster, before, after)] if before and after else []
    if not found and cluster.store and (stop := find_stop_beyond_cib(cluster.store)):
        found.append(_warn("enable-fencing", "failed-stop", nodes=stop.node or "a node", resource=stop.resource))
    if absent := _list_absent(cluster, after):
        found.append(_warn("enable-fencing", "absent", nodes=listing(absent)))
    if enabled and uses_unfencing(enabled):
        found.append(_warn("enable-fencing", "unfencing"))
    if found:
        return _join(*found)
    return NO_DANGER if enabled and enabled.has_status else UNDECIDED


def _list_fenced(cluster: Cluster, before: Placement, after: Placement) -> Iterator[Assessment]:
    """Yield the cautions about the online nodes that would be fenced."""
    if not (fenced := list_newly_fenced(before, after)):
        return
    yield _warn("enable-fencing", "failed", nodes=listing(fenced))
    members = (name for name, node in after.nodes.items() if node.is_online and node.kind == "cluster")
    remaining = [name for name in members if name not in fenced]
    if cluster.setup and remaining and keeps_quorum(cluster.setup, remaining) is False:
        yield _warn("enable-fencing", "quorum")


def _list_absent(cluster: Cluster, after: Placement | None) -> list[str]:
    """Return the nodes that are out of the cluster and did not leave it in an orderly way."""
    nodes = after.nodes.values() if after and after.cib.has_status else ()
    unclean = {node.name for node in nodes if node.unclean_because and not node.is_online}
    unclean.update(node for hazard in cluster.state.select("unfenced") for node in hazard.nodes)
    return sorted(node for node in unclean if cluster.state.nodes.get(node) != "member")


def _assess_watchdog_fencing(cluster: Cluster, _lookup: Lookup) -> Assessment:
    configs = cluster.state.configs
    if not configs or not configs[0].nodes:
        return UNDECIDED
    is_pair = len(configs[0].nodes) == 2 and not configs[0].has_device
    return _warn("watchdog-fencing", "pair") if is_pair else NO_DANGER


def _assess_nodelist(cluster: Cluster, _lookup: Lookup) -> Assessment:
    if cluster.placement:
        has_keys = has_positional_keys(cluster.placement.cib)
    else:
        has_keys = bool(cluster.state.unfencers) or cluster.mentions_fence_scsi
    return _warn("nodelist", "keys") if has_keys else NO_DANGER


def _assess_two_node(cluster: Cluster, _lookup: Lookup) -> Assessment:
    if not cluster.may_fence:
        return _warn("two-node", "unfenced", reason="fencing is disabled")
    if cluster.setup is None or not cluster.setup.cib.nodes:
        return UNDECIDED
    obstacle = find_two_node_obstacle(cluster.setup, cluster.setup.cluster_nodes)
    if obstacle is None:
        return NO_DANGER
    return _warn("two-node", "reset" if obstacle.outcome == "reset" else "unfenced", reason=obstacle.text)


def _has_diskless_sbd(cluster: Cluster) -> bool:
    with suppress(UndecidedError):
        return cluster.setup is not None and cluster.setup.has_diskless_sbd
    return False


def _assess_votes(cluster: Cluster, _lookup: Lookup) -> Assessment:
    if _has_diskless_sbd(cluster):
        return _warn("votes", "sbd")
    policy = cluster.placement.cib.no_quorum_policy if cluster.placement else ""
    return _warn("votes", "policy") if policy == "fence" else NO_DANGER


def _assess_quorum_device(cluster: Cluster, _lookup: Lookup) -> Assessment:
    return _warn("quorum-device", "sbd") if _has_diskless_sbd(cluster) else NO_DANGER


# ---------------------------------------------------------------------- what only the cluster may start


def _assess_mount(cluster: Cluster, lookup: Lookup) -> Assessment:
    if cluster.placement is None:
        return UNDECIDED
    mounts = list_exclusive_mounts(cluster.placement.cib)
    path = lookup("path") or ""
    if path.startswith("/"):
        mounts = [own for own in mounts if f"{path}/".startswith(f"{own.provided.rstrip('/')}/")]
    mounts = [own for own in mounts if lookup("node") not in cluster.list_hosts(own.id)]
    if not mounts:
        return NO_DANGER
    tied = cluster.state.list_tied(strip_instance(lookup("resource") or ""))
    mounts.sort(key=lambda own: own.id not in tied)
    others = ["others"] if len(mounts) > MAX_NAMED else []
    directories = listing([*(own.provided for own in mounts[:MAX_NAMED]), *others])
    resources = listing([*(own.id for own in mounts[:MAX_NAMED]), *others])
    return _warn("mount", "managed", directories=directories, resources=resources)


def _warn_of_unit(managed: ManagedUnit) -> Assessment:
    case = "same-program" if managed.kind == "program" else "managed"
    return _warn("start-unit", case, unit=managed.unit, resource=managed.resource)


def _assess_unit_start(cluster: Cluster, lookup: Lookup) -> Assessment:
    unit = lookup("unit")
    managed = find_managed_unit(cluster.placement.cib, unit) if cluster.placement and unit else None
    return _warn_of_unit(managed) if managed else NO_DANGER


def _assess_wanted_unit(cluster: Cluster, lookup: Lookup) -> Assessment:
    unit, state = lookup("unit"), cluster.state
    if not unit or cluster.store is None:
        return UNDECIDED
    hosts = list_unit_hosts(cluster.store, unit)
    others = [node for node in state.nodes if node not in hosts and node not in state.remotes]
    return _warn("wanted-unit", "elsewhere", unit=unit, nodes=listing(others)) if others else NO_DANGER


def _assess_boot_start(cluster: Cluster, lookup: Lookup) -> Assessment:
    """Give a node that is out of the cluster the cautions of its start, because its next boot has the same effect."""
    node, state = lookup("node") or "", cluster.state
    if state.nodes.get(node) not in WITHOUT_COROSYNC:
        return NO_DANGER
    goal, found = Goal(NODE_RUNS, (node,)), [Assessment(tuple(describe_start_obstacles(node, state)))]
    if ANNOUNCEMENTS["lone-start"](goal, state):
        found.append(_warn("start-at-boot", "alone", node=node))
    if copies := listing(ANNOUNCEMENTS["resync"](goal, state)):
        found.append(_warn("start-at-boot", "copies", node=node, resources=copies))
    if cautions := describe_runbook(goal, state):
        found += [_warn("start-at-boot", "resources", node=node), Assessment(tuple(cautions))]
    return _join(*found)


def _assess_enabled_unit(cluster: Cluster, lookup: Lookup) -> Assessment:
    unit = lookup("unit")
    is_of_cluster = not unit or unit.removesuffix(".service") in STACK_UNITS
    return _assess_boot_start(cluster, lookup) if is_of_cluster else NO_DANGER


def _assess_needed_unit(cluster: Cluster, lookup: Lookup) -> Assessment:
    """Compare the unit that a step names with the resources, and also the units through which it is required."""
    named, node = lookup("needed") or lookup("unit"), lookup("node")
    blocker = find_last_blocker(cluster.store, node) if cluster.store and node else None
    units, error = [named] if named else [], ""
    if blocker and (not named or named in (blocker.unit, *blocker.through)):
        units, error = [blocker.unit, *blocker.through], blocker.line.message
    if cluster.placement is None:
        is_mount = any(unit.endswith(".mount") or unit.startswith("/") for unit in units)
        return UNDECIDED if is_mount else NO_DANGER
    found = (find_managed_unit(cluster.placement.cib, unit, error) for unit in units)
    if (managed := next(filter(None, found), None)) is None:
        return NO_DANGER
    if managed.kind == "program":
        return _warn_of_unit(managed)
    template = load_risks()["needed-unit"].instead[managed.kind]
    return Assessment(replacement=_write(template, {"unit": managed.unit, "resource": managed.resource}))


# ---------------------------------------------------------------------- work on a running node or resource


def _assess_network(cluster: Cluster, lookup: Lookup) -> Assessment:
    if len(cluster.state.nodes) < 2:
        return UNDECIDED
    if not _reaches_running_node(cluster, lookup("node")):
        return NO_DANGER
    return _warn("network", "fenced" if cluster.can_fence else "split")


def _reaches_running_node(cluster: Cluster, node: str | None) -> bool:
    """Return whether Corosync runs on the node of a step, or on any node if the step is not about a single one."""
    return node in cluster.state.running if node in cluster.state.nodes else bool(cluster.state.running)


def _assess_packages(cluster: Cluster, lookup: Lookup) -> Assessment:
    software = [name for kind, name in RESETTING_SOFTWARE.items() if cluster.state.select(kind)]
    if not software or not _reaches_running_node(cluster, lookup("node")):
        return NO_DANGER
    return _warn("cluster-packages", "reset", software=listing(software))


def _assess_restart(cluster: Cluster, lookup: Lookup) -> Assessment:
    if not cluster.can_fence:
        return NO_DANGER
    running = [name for name in cluster.list_affected(lookup("resource")) if cluster.list_hosts(name)]
    configured = cluster.placement.cib.resources if cluster.placement else {}
    for name in (name for name in running if name in cluster.failed_stops):
        if name not in configured or fences_after_stop([configured[name]], cluster.state):
            return _warn("restart", "failed-stop", resource=name, node=cluster.failed_stops[name])
    return _assess_operations(cluster, lookup) if running else NO_DANGER


def _assess_restarted_resources(cluster: Cluster, lookup: Lookup) -> Assessment:
    affected = cluster.list_affected(lookup("resource"))
    running = frozenset(name for name in affected if cluster.list_hosts(name))
    reach = Reach(frozenset(affected), running)
    cautions = [*describe_obstacles(reach, cluster.state), *describe_reach(reach, cluster.state, warned=affected)]
    return _join(_assess_restart(cluster, lookup), Assessment(tuple(cautions)))


def _assess_placement(cluster: Cluster, lookup: Lookup) -> Assessment:
    reach = find_placement_reach(strip_instance(lookup("resource") or ""), cluster.state)
    return Assessment((*describe_obstacles(reach, cluster.state), *describe_reach(reach, cluster.state)))


def _assess_operations(cluster: Cluster, lookup: Lookup) -> Assessment:
    if cluster.placement is None or not cluster.can_fence:
        return NO_DANGER
    resources = cluster.placement.cib.resources
    for name in cluster.list_affected(lookup("resource")):
        operations = resources[name].operations if name in resources else ()
        if any(own.on_fail == "fence" and own.name in ("start", "monitor") for own in operations):
            return _warn("run-operations", "on-fail", resource=name)
    return NO_DANGER


ASSESSORS: Mapping[str, Callable[[Cluster, Lookup], Assessment]] = {
    "enable-fencing": lambda cluster, _lookup: cluster.fencing_forecast,
    "watchdog-fencing": _assess_watchdog_fencing,
    "nodelist": _assess_nodelist,
    "two-node": _assess_two_node,
    "votes": _assess_votes,
    "quorum-device": _assess_quorum_device,
    "mount": _assess_mount,
    "start-unit": _assess_unit_start,
    "wanted-unit": _assess_wanted_unit,
    "start-at-boot": _assess_enabled_unit,
    "needed-unit": _assess_needed_unit,
    "network": _assess_network,
    "cluster-packages": _assess_packages,
    "restart": _assess_restarted_resources,
    "placement": _assess_placement,
    "run-operations": _assess_operations,
}
"""The function that decides each entry of risks.toml."""
