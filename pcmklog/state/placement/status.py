"""Derive the state of all nodes and resources from the status section.  Source: lib/pengine/unpack.c."""

from collections import defaultdict
from dataclasses import dataclass, field
from typing import NamedTuple

from pcmklog.common.times import is_after
from pcmklog.parsers.cib.model import Cib, Node, Resource
from pcmklog.parsers.cib.tree import Element
from pcmklog.parsers.cib.values import INFINITY, PROMOTED, STARTED, STOPPED, parse_int, parse_score
from pcmklog.parsers.resource_names import FAILURE_ATTRIBUTE, strip_instance
from pcmklog.state.placement.membership import NodeState, read_node_state
from pcmklog.state.placement.operations import (
    DONE,
    NOT_CONNECTED,
    NOT_RUNNING,
    OK,
    Circumstances,
    Entry,
    Failure,
    Instance,
    read_entries,
    replay,
)


class ResourceState(NamedTuple):
    """A primitive with all its instances, or a bundle on its hosts.

    As in crm_mon, `running_on` includes nodes on which it has failed or that are unclean.  `held_on` are those of them
    on which the cluster leaves it alone.
    """

    id: str
    running_on: tuple[str, ...]
    promoted_on: tuple[str, ...]
    failed_on: tuple[str, ...]
    held_on: tuple[str, ...]
    is_managed: bool
    is_promotable: bool
    failures: tuple[Failure, ...]

    @property
    def failed(self) -> bool:
        return bool(self.failed_on)


@dataclass(slots=True)
class FailCount:
    """The failures of a resource on a node, with the ids of the attributes that count them."""

    count: int = 0
    last: int = 0
    ids: tuple[str, ...] = ()
    line: int = 0


@dataclass
class Status:
    """The state of a cluster.  What is by resource id includes the implicit resources."""

    nodes: dict[str, NodeState]
    resources: dict[str, ResourceState] = field(default_factory=dict)
    instances: dict[str, list[Instance]] = field(default_factory=lambda: defaultdict(list))
    fail_counts: dict[str, dict[str, FailCount]] = field(default_factory=lambda: defaultdict(dict))
    locks: dict[str, str] = field(default_factory=dict)  # the node to which a shutdown has locked a resource
    probed: dict[str, set[str]] = field(default_factory=dict)  # by pending node: the resources that it has probed
    has_fence_device: bool = False
    lost: frozenset[str] = frozenset()  # nodes that are supposed to have failed


def is_managed(cib: Cib, resource: Resource) -> bool:
    """Return whether the configuration lets the cluster start and stop a resource."""
    in_maintenance = cib.properties.flag("maintenance-mode") or resource.meta.flag("maintenance")
    return not in_maintenance and resource.meta.flag("is-managed", default=True)


def can_fence(cib: Cib, status: Status, node: NodeState) -> bool:
    """Return whether the cluster is able and allowed to fence a node."""
    if node.kind in ("guest", "bundle"):
        return True
    is_allowed = cib.has_quorum or cib.no_quorum_policy == "ignore" or node.is_online
    return cib.is_fencing_enabled and status.has_fence_device and is_allowed


def read_status(cib: Cib) -> Status:
    """Return the state of the cluster; without a status section all nodes are online and nothing runs."""
    return _Reader(cib).read()


class _Reader:
    def __init__(self, cib: Cib) -> None:
        self.cib = cib
        self.status = Status({name: read_node_state(cib, node) for name, node in cib.nodes.items()})
        self.status.has_fence_device = cib.properties.flag("have-watchdog") or any(
            resource.is_fence_device for resource in cib.resources.values()
        )
        self.nodes, self.instances = self.status.nodes, self.status.instances
        self.histories = {name: _list_histories(node) for name, node in cib.nodes.items()}
        self.failed: dict[str, set[str]] = defaultdict(set)  # the nodes on which each resource shows as FAILED
        self.reset: set[str] = set()  # remote nodes whose connection is to be recovered by fencing
        self.has_locks = cib.properties.flag("shutdown-lock")

    def read(self) -> Status:
        if self.cib.has_status:
            for node in self.cib.nodes.values():
                self._count_failures(node)
            self._read_nodes()
        for resource in (*self.cib.resources.values(), *self.cib.implicit.values()):
            if self.cib.units(resource.id) == (resource.id,):
                summarize = self._summarize_bundle if resource.kind == "bundle" else self._summarize
                self.status.resources[resource.id] = summarize(resource)
        return self.status

    def _find_resource(self, name: str) -> Resource | None:
        return self.cib.resources.get(strip_instance(name)) or self.cib.implicit.get(name)

    def _count_failures(self, node: Node) -> None:
        counts: dict[str, FailCount] = defaultdict(FailCount)
        for name, attribute in node.attributes.items():
            if match := FAILURE_ATTRIBUTE.fullmatch(name):
                each = counts[match[2]]
                if match[1] == "fail-count":
                    each.count = min(INFINITY, each.count + parse_score(attribute.value))
                    each.ids, each.line = (*each.ids, attribute.id), attribute.line
                else:
                    each.last = max(each.last, parse_int(attribute.value))
        for name, each in counts.items():
            resource = self._find_resource(name)
            if resource and each.count > 0 and not 0 < each.last < self._find_expiry(resource):
                self._add_count(name, node.name, each)
                if resource.container and not (resource.parent and name in self.cib.implicit):
                    self._add_count(resource.container, node.name, each)  # what fails inside it counts against it

    def _add_count(self, name: str, node: str, more: FailCount) -> None:
        total = self.status.fail_counts[name].setdefault(node, FailCount(line=more.line))
        total.count, total.last = min(INFINITY, total.count + more.count), max(total.last, more.last)
        total.ids += more.ids

    def _find_expiry(self, resource: Resource) -> float:
        """Return the time up to which the failures of a resource have expired; 0 if they do not."""
        timeout = resource.is_connection and resource.parameters.seconds("reconnect_interval")
        timeout = timeout or resource.meta.seconds("failure-timeout")
        return self.cib.now - timeout if timeout and self.cib.now else 0

    def _read_nodes(self) -> None:
        """Read cluster nodes first, then each remote or guest node once its connection is known to run."""
        waiting = []
        for name, state in self.nodes.items():
            if state.kind != "cluster":
                waiting.append(name)
            elif state.is_online or self.cib.is_fencing_enabled or self.has_locks:
                self._read_node(name)
        while ready := [name for name in waiting if self._is_connected(name)]:
            waiting = [name for name in waiting if name not in ready]
            for name in ready:
                self._read_remote_node(name, with_history=True)
        for name in waiting:
            self._read_remote_node(name, with_history=self.cib.is_fencing_enabled or self.has_locks)

    def _list_hosts(self, name: str) -> list[str]:
        return [instance.node for instance in self.instances.get(name, ()) if instance.is_active]

    def _is_connected(self, name: str) -> bool:
        connection = self._find_resource(name)
        parts = (name, connection.container or name) if connection else ()
        return bool(parts) and all(self._list_hosts(part) for part in parts)

    def _read_remote_node(self, name: str, *, with_history: bool) -> None:
        state, connection = self.nodes[name], self._find_resource(name)
        if connection is None:
            return
        hosts = [self.nodes[host] for host in self._list_hosts(name)] if connection.container else []
        is_host_lost = len(hosts) == 1 and not hosts[0].is_online and hosts[0].unclean_because
        has_failed = self.failed.get(name) or self.failed.get(connection.container)
        state.is_online = self._is_connected(name) and not has_failed and not is_host_lost
        if with_history and self.cib.nodes[name].status:
            if name not in self.reset:
                state.unclean_because, state.is_seen = "", True
            state.is_in_maintenance = state.is_in_maintenance or not is_managed(self.cib, connection)
            self._read_node(name)

    def _read_node(self, node: str) -> None:
        state = self.nodes[node]
        if state.is_pending and state.is_online:
            known = (name for name, history in self.histories[node].items() if history.children)
            self.status.probed[node] = {strip_instance(name) for name in known}
        for name, history in self.histories[node].items():
            if self.has_locks:
                self._read_lock(name, node, history)
            if _is_only_probed(history):
                continue
            resource = self._find_resource(name)
            if resource is None:  # removed from the configuration, and possibly still running
                resource = Resource(name, "primitive")
            elif resource.kind != "primitive":
                continue
            instance, entries = Instance(resource, node, history.line), read_entries(history)
            is_up, expiry = state.is_online and not state.unclean_because, self._find_expiry(resource)
            if expiry and not self._can_expire(resource, node, entries):
                expiry = 0
            fences = can_fence(self.cib, self.status, state)
            replay(self.cib, instance, entries, Circumstances(is_managed(self.cib, resource), fences, is_up, expiry))
            if instance.migration:
                self._settle_migration(name, instance, instance.migration, entries)
            self._add_instance(instance)

    def _can_expire(self, resource: Resource, node: str, entries: list[Entry]) -> bool:
        """Return False if a later failure keeps the fail count alive, or a failure blocks, or fencing is still due."""
        if node in self.status.fail_counts.get(resource.id, ()):
            return False
        remote = self.cib.nodes.get(resource.id) if resource.parameters.seconds("reconnect_interval") else None
        if remote and self.cib.is_fencing_enabled and not _is_fenced(remote):
            return not any(entry.interval_ms and entry.rc != entry.expected for entry in entries)
        blocking = {(op.name, op.interval_ms) for op in resource.operations if op.on_fail == "block"}
        return not any(
            (entry.action, entry.interval_ms) in blocking and entry.rc != entry.expected for entry in entries
        )

    def _read_lock(self, name: str, node: str, history: Element) -> None:
        since, limit = parse_int(history.get("shutdown-lock")), self.cib.properties.seconds("shutdown-lock-limit")
        if since and not (limit and is_after(self.cib.now, since + limit)):
            self.status.locks[name] = node

    def _settle_migration(self, name: str, instance: Instance, entry: Entry, own: list[Entry]) -> None:
        """Decide where a resource is active whose history on one node has half of a live migration."""
        is_source = entry.action == "migrate_to"
        peer = entry.element.get("migrate_target" if is_source else "migrate_source")
        history = self.histories.get(peer, {}).get(name)
        entries = read_entries(history) if history else []
        half = "migrate_from" if is_source else "migrate_to"
        other = next((each for each in entries if each.action == half), None)
        is_superseded = any(_supersedes(each, other, entry) for each in entries)
        has_failed = (entry.rc, entry.status) != (OK, DONE)
        went_on = any(each.call > entry.call and each.action != "monitor" for each in own)
        if went_on and other and not has_failed:
            return
        if not has_failed and other and (other.rc, other.status) == (OK, DONE):
            instance.role = STOPPED  # only the stop on the source is missing
        elif peer in self.nodes and self.nodes[peer].is_online and not is_superseded:
            if entries and peer not in self._list_hosts(instance.resource.id):
                self.instances[instance.resource.id].append(Instance(instance.resource, peer, instance.line, STARTED))
        elif not (has_failed or went_on):
            self.failed[instance.resource.id].add(instance.node)

    def _add_instance(self, instance: Instance) -> None:
        """Record an instance, and what its failure or its node's loss means for nodes and containers."""
        resource, state = instance.resource, self.nodes[instance.node]
        self.instances[resource.id].append(instance)
        if instance.is_active and not (state.is_online or state.is_in_maintenance) and is_managed(self.cib, resource):
            if state.kind in ("guest", "bundle"):
                self.failed[resource.id].add(state.name)
                state.is_guest_lost = True
                self._fence(state, "")
            elif self.cib.is_fencing_enabled:
                state.is_seen = state.is_seen and bool(self.failed.get(state.name))
                self._fence(state, f"it is down while {resource.id} is thought to be active there")
        if state.kind != "cluster" and any(each.entry.status == NOT_CONNECTED for each in instance.failures):
            self.failed[state.name].update(self._list_hosts(state.name))
        if state.unclean_because:
            instance.on_fail = "ignore"
        if instance.on_fail != "ignore":
            self._recover(instance, state)

    def _recover(self, instance: Instance, state: NodeState) -> None:
        resource = instance.resource
        if instance.is_active or instance.on_fail in ("restart-container", "reset-remote"):
            self.failed[resource.id].add(state.name)
        match instance.on_fail:
            case "fence":
                self._fence(state, f"the {instance.failures[-1].entry.name} of {resource.id} failed there")
            case "standby":
                state.is_standby, state.standby_after = True, resource.id
            case "block":
                instance.is_blocked = True
            case "reset-remote" if self.cib.is_fencing_enabled and not _is_fenced(self.cib.nodes[resource.id]):
                self._fence(self.nodes[resource.id], "its connection failed and cannot be recovered")
                self.nodes[resource.id].is_seen = True

    def _fence(self, state: NodeState, because: str) -> None:
        """Mark a node unclean; a guest node is fenced by restarting its container."""
        connection = self._find_resource(state.name) if state.kind != "cluster" else None
        container = self._find_resource(connection.container) if connection else None
        if container is None:
            self.reset.add(state.name)
            state.mark_unclean(because or "its container is gone")
        elif is_managed(self.cib, container):
            self.failed[container.id].update(self._list_hosts(container.id))

    def _summarize(self, resource: Resource) -> ResourceState:
        instances = self.instances.get(resource.id, [])
        active = [instance for instance in instances if instance.is_active]
        managed = is_managed(self.cib, resource)
        held = [each.node for each in active if each.is_blocked or self.nodes[each.node].is_in_maintenance]
        running = tuple(dict.fromkeys(instance.node for instance in active))
        blocks = not resource.is_cloned and len(running) > 1 and resource.meta.text("multiple-active") == "block"
        return ResourceState(
            resource.id,
            running,
            tuple(dict.fromkeys(instance.node for instance in active if instance.role == PROMOTED)),
            tuple(sorted(self.failed.get(resource.id, ()))),
            tuple(dict.fromkeys(held)) if managed and not blocks else running,
            managed,
            resource.is_promotable,
            tuple(failure for instance in instances for failure in instance.failures),
        )

    def _summarize_bundle(self, bundle: Resource) -> ResourceState:
        """Return the state of the primitive inside a bundle, or else of its containers, on the hosts."""
        parts = [part for part in self.cib.implicit.values() if part.parent == bundle.id]
        hosts = {part.id: self._list_hosts(part.container) for part in parts if part.container}
        inner = [self.cib.resources[child] for child in bundle.children] or parts
        states = [self._summarize(each) for each in inner]

        def on_hosts(nodes: list[str]) -> tuple[str, ...]:
            return tuple(dict.fromkeys(host for node in nodes for host in hosts.get(node, [node])[:1]))

        running = on_hosts([node for state in states for node in state.running_on])
        held = on_hosts([node for state in states for node in state.held_on])
        failed = [node for state in states for node in state.failed_on]
        return ResourceState(
            bundle.id,
            running,
            on_hosts([node for state in states for node in state.promoted_on]),
            on_hosts(failed) or tuple(failed),
            tuple(node for node in running if node in held or self.nodes[node].is_in_maintenance),
            is_managed(self.cib, bundle),
            bundle.is_promotable,
            tuple(
                failure
                for name in (*bundle.children, *(part.id for part in parts))
                for instance in self.instances.get(name, ())
                for failure in instance.failures
            ),
        )


def _list_histories(node: Node) -> dict[str, Element]:
    histories = node.status.find_all("lrm", "lrm_resources", "lrm_resource") if node.status else []
    return {history.attributes.get("id", ""): history for history in histories}


def _is_only_probed(history: Element) -> bool:
    """Return whether a probe found the resource stopped and nothing followed: most histories of a large cluster."""
    if len(history.children) != 1:
        return not history.children
    get = history.children[0].attributes.get
    return (get("operation"), get("rc-code"), get("op-status"), get("interval")) == ("monitor", "7", "0", "0")


def _is_fenced(node: Node) -> bool:
    return node.status is not None and parse_int(node.status.get("node_fenced")) > 0


def _supersedes(entry: Entry, own_half: Entry | None, other_half: Entry) -> bool:
    """Return whether an entry tells the state of a resource after the migration that the two halves belong to."""
    tells_state = entry.action in ("start", "stop", "migrate_to", "migrate_from") or entry.rc == NOT_RUNNING
    is_later = entry.call > own_half.call >= 0 if own_half else entry.at > other_half.at > 0
    return tells_state and is_later
