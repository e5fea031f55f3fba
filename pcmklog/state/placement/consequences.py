"""What becomes of the running resources if a node leaves or returns, or if the cluster manages them again."""

from collections.abc import Collection, Iterator, Mapping
from functools import lru_cache
from typing import TYPE_CHECKING

from pcmklog.parsers.cib.values import PROMOTED
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.placement.history import explain_cib
from pcmklog.state.placement.needs import list_provided, map_tied
from pcmklog.words import natural

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource
    from pcmklog.state.placement.explain import Placement

NOT_RUNNING = "7"
UNMANAGING = ("is-managed", "maintenance", "maintenance-mode")


@lru_cache(1)
def _map_hosts(placement: Placement) -> dict[str, set[str]]:
    """Return the online nodes on which each service works; of a promotable one, those of its primary."""
    online = {name for name, node in placement.nodes.items() if node.is_online}
    hosts = {
        name: online.intersection(state.promoted_on or state.running_on).difference(state.failed_on)
        for name, state in placement.resources.items()
        if name in placement.cib.resources and not placement.cib.resources[name].is_fence_device
    }
    return {name: nodes for name, nodes in hosts.items() if nodes}


def list_stranded(placement: Placement, nodes: Collection[str], out: Collection[str]) -> list[str]:
    """Return the services on some nodes that cannot leave them, while further nodes are `out`."""
    own = [name for name, hosts in _map_hosts(placement).items() if hosts <= {*nodes}]
    after = placement.without([node for node in {*nodes, *out} if node in placement.nodes]) if own else placement
    failures = ((name, failure) for name, state in placement.resources.items() for failure in state.failures)
    return [name for name in own if _has_no_place(after, name, placement)] + [
        name for name, failure in failures if failure.node in nodes and failure.entry.action == "stop"
    ]


def _has_no_place(placement: Placement, name: str, before: Placement) -> bool:
    is_primary = bool(before.resources[name].promoted_on)
    return placement.is_blocked(name) or (is_primary and placement.is_blocked(name, PROMOTED))


def find_harm_if_managed(placement: Placement, resource: str = "") -> tuple[str, list[str]] | None:
    """Return the gravest reason why the cluster would stop or fence something once it manages a resource again.

    The reason comes with the resources or nodes that it concerns.  Without a resource, all resources count.
    """
    units = placement.cib.units(resource)
    harms = {**_map_harms_if_managed(placement.cib), "deleted": [*_list_orphans(placement.cib)]}
    for reason, names in harms.items():
        if concerned := [name for name in dict.fromkeys(names) if not units or name in units]:
            return reason, concerned
    return None


def _list_orphans(cib: Cib) -> Iterator[str]:
    """Yield the resources that were deleted while they ran."""
    for history in cib.root.find_all("status", "node_state", "lrm", "lrm_resources", "lrm_resource"):
        name = strip_instance(history.id)
        if name not in cib.resources and name not in cib.implicit and history.children:
            last = max(history.children, key=lambda entry: natural(entry.get("call-id")))
            if last.get("operation") != "stop" and last.get("rc-code") != NOT_RUNNING:
                yield name


def list_newly_fenced(before: Placement, after: Placement) -> list[str]:
    """Return the online nodes that the cluster fences after a change of its configuration."""
    doomed = (name for name, node in after.nodes.items() if node.unclean_because and after.cib.is_fencing_enabled)
    online = (name for name in doomed if name in before.nodes and before.nodes[name].is_online)
    return [name for name in online if not (before.cib.is_fencing_enabled and before.nodes[name].unclean_because)]


@lru_cache(1)
def _map_harms_if_managed(cib: Cib) -> dict[str, list[str]]:
    from pcmklog.parsers.cib.edits import apply_edits  # noqa: PLC0415 - only a bundle with a CIB needs it

    settings = (element.id for element in cib.elements.values() if element.get("name") in UNMANAGING)
    managed = explain_cib(apply_edits(cib, [("delete", *settings)]) or cib)
    monitors = ((name, own) for name, rsc in cib.resources.items() for own in rsc.operations if own.interval_ms)
    hosts = _map_hosts(managed)
    return {
        "terminate": [name for name, node in cib.nodes.items() if node.attributes.text("terminate")],
        "on-fail": [name for name, own in monitors if own.on_fail in ("fence", "standby")],
        "twice": [name for name, nodes in hosts.items() if len(nodes) > 1 and not cib.resources[name].is_cloned],
        "failed": [
            name for name, state in managed.resources.items() if state.failed_on and not _is_dead(managed, name)
        ],
        "misplaced": [
            name
            for name in hosts
            if _has_no_place(managed, name, managed)
            or not {*managed.resources[name].running_on} <= {*managed.open_nodes(name)}
        ],
    }


def _is_dead(placement: Placement, name: str) -> bool:
    """Return whether a monitor has only found a resource stopped, so that its recovery stops nothing."""
    resource, state = placement.cib.resources.get(name), placement.resources[name]
    if resource is None or resource.is_cloned or not state.failures or {*state.running_on} - {*state.failed_on}:
        return False
    return all(own.entry.action == "monitor" and own.entry.rc == int(NOT_RUNNING) for own in state.failures)


def map_last_hosts(placement: Placement, logged: Mapping[str, set[str]]) -> dict[str, set[str]]:
    """Return the nodes on which each running resource works at the end.

    An input of the scheduler lacks the result of its own transition, so the `logged` hosts come first.  An empty set
    there means that the resource has stopped.
    """
    cib, hosts = placement.cib, dict(_map_hosts(placement))
    for name in logged.keys() & placement.resources.keys():
        if not logged[name]:
            hosts.pop(name, None)
        elif (known := logged[name] & placement.nodes.keys()) and not cib.resources[name].is_fence_device:
            hosts[name] = known
    return hosts


def is_serving(cib: Cib, service: str, running: Collection[str]) -> bool:
    """Return whether a service runs whole, or more of it than an address or a disk."""
    active = [cib.resources[name] for name in cib.units(service) if name in running]
    return len(active) == len(cib.units(service)) or not all(any(_list_exclusive(own)) for own in active)


def list_displaced(placement: Placement, hosts: Mapping[str, set[str]], resource: str = "") -> set[str]:
    """Return the running services that may have to make room once a resource, or any that is down, starts."""
    cib = placement.cib
    within = map_tied(cib).get(next(iter(cib.units(resource)), ""), placement.resources)
    starting = {name for name in within if name in cib.resources and name not in hosts}
    apart = (own for own in cib.colocations if own.score < 0 and not starting.isdisjoint(cib.units(own.primary)))
    found = {name for colocation in apart for name in cib.units(colocation.resource)}
    if starting and cib.properties.text("placement-strategy", "default") != "default":
        highest = max(cib.resources[name].meta.number("priority") for name in starting)
        found.update(name for name in hosts if cib.resources[name].meta.number("priority") < highest)
    return {name_service(cib, name) for name in found if name in hosts}


def name_service(cib: Cib, resource: str) -> str:
    """Return the outermost group, clone or bundle around a resource, or else the resource itself."""
    return [*cib.ancestors(cib.resources[resource])][-1].id if resource in cib.resources else resource


def uses_unit(placement: Placement, unit: str, nodes: Collection[str] | None) -> bool:
    """Return whether a resource is this unit, and works on one of the nodes if any are given."""
    own = (name for name, rsc in placement.cib.resources.items() if rsc.agent_type.removesuffix(".service") == unit)
    return any(nodes is None or not _map_hosts(placement).get(name, set()).isdisjoint(nodes) for name in own)


def list_taken(placement: Placement, resources: Collection[str], addresses: Collection[str]) -> Iterator[str]:
    """Yield the addresses, folders and disks that stopped resources would take from a node or a running service."""
    cib, hosts = placement.cib, _map_hosts(placement)
    used = {*addresses, *(value for name in hosts for value in _list_exclusive(cib.resources[name]))}
    for name in sorted({*resources} - hosts.keys()):
        for value in _list_exclusive(cib.resources[name]):
            if value in used or any(other.startswith(f"{value}/") for other in used):
                yield value


def _list_exclusive(resource: Resource) -> Iterator[str]:
    yield from (value for _, value in list_provided(resource))
    if resource.software.provides == "volume-group" and resource.provided:
        yield resource.provided
    if resource.software.provides == "mount" and (device := resource.parameters.text("device")).startswith("/dev/"):
        yield device


def list_switching_devices(cib: Cib) -> list[str]:
    """Return the fence devices whose harmless actions are mapped to ones that switch a node."""
    names = [f"pcmk_{action}_action" for action in ("monitor", "status", "list", "on")]
    return [rsc.id for rsc in cib.resources.values() if {*map(rsc.parameters.text, names)} & {"reboot", "off"}]
