"""Find the reasons that a resource has by itself: in the cluster, its nodes, its own settings and its failures."""

from collections import defaultdict
from collections.abc import Iterator

from pcmklog.parsers.cib.expressions import describe_rule
from pcmklog.parsers.cib.model import Cib, Location, Resource, Ticket, Value
from pcmklog.parsers.cib.values import (
    INFINITY,
    PROMOTED,
    STARTED,
    STOPPED,
    UNPROMOTED,
    parse_bool,
    parse_int,
    parse_role,
    parse_score,
)
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.placement.membership import NodeState
from pcmklog.state.placement.operations import Failure
from pcmklog.state.placement.reasons import Reason, Strikes
from pcmklog.state.placement.status import ResourceState, Status, can_fence
from pcmklog.words import listing, times

# By node-health-strategy; the other strategies take these scores from properties.
COLOUR_SCORES = {
    "migrate-on-red": {"red": -INFINITY, "yellow": 0, "green": 0},
    "only-green": {"red": -INFINITY, "yellow": -INFINITY, "green": 0},
}


OwnReasons = dict[str, tuple[ResourceState, list[Reason], list[Reason]]]
"""For each resource a state, and what follows from that and the CIB alone: why it is unmanaged, and other reasons."""


def strike_roots(cib: Cib, status: Status, strikes: Strikes, known: OwnReasons) -> None:
    """Add the root reasons of all resources; `known` saves work when the same CIB is asked about another loss."""
    finder = _Finder(cib, status, strikes)
    for state in status.resources.values():
        finder.strike(cib.resources.get(state.id) or cib.implicit[state.id], state, known)


def list_node_reasons(cib: Cib, status: Status, node: str) -> list[Reason]:
    """Return what keeps every resource from a node; the reasons name no resource."""
    return list(_check_node(cib, status, status.nodes[node]))


def _check_node(cib: Cib, status: Status, state: NodeState) -> Iterator[Reason]:
    name, attributes = state.name, cib.nodes[state.name].attributes
    is_connectable = state.kind != "cluster" and name in status.resources  # see propagation.py
    if name in status.lost:
        yield Reason("offline", "", name, (), f"{name} has been lost from the cluster")
    elif state.unclean_because and (state.is_seen or not is_connectable):
        yield Reason("unclean", "", name, (), f"{name} is unclean because {state.unclean_because}")
    elif state.is_pending:
        yield Reason("pending", "", name, (), f"{name} has not finished joining the cluster")
    elif not state.is_online and not is_connectable:
        yield Reason("offline", "", name, (), f"{name} is offline")
    elif state.is_shutting_down and state.is_online:
        yield Reason("shutdown", "", name, attributes.ids("shutdown"), f"{name} is shutting down")
    if state.standby_after:
        text = f"{name} is in standby mode because {state.standby_after} failed there with on-fail=standby"
        yield Reason("standby", "", name, (), text, subject=state.standby_after)
    elif state.is_standby:
        yield Reason(
            "standby",
            "",
            name,
            attributes.ids("standby"),
            f"{name} is in standby mode",
            of_nodes=("", " are in standby mode"),
        )
    if state.is_in_maintenance:
        yield Reason("maintenance", "", name, attributes.ids("maintenance"), f"{name} is in maintenance mode")


def describe_failure(failure: Failure) -> str:
    """Return a failure in words, such as `the start of db failed on node1 (error: port in use)`."""
    entry = failure.entry
    result = ": ".join(filter(None, (entry.result, entry.element.get("exit-reason"))))
    return f"the {entry.name} operation of {failure.resource} failed on {failure.node} ({result})"


def identify_failure(failure: Failure) -> tuple[str, ...]:
    """Return what is equal in all records of an operation that failed in the same way."""
    entry = failure.entry
    return failure.resource, failure.node, entry.name, entry.result, entry.element.get("exit-reason") or ""


def _describe_setting(value: Value) -> str:
    if value.owner == "crm_config":
        return f"the cluster property {value.name} is {value.value}"
    owner = "the resource defaults have" if value.owner == "rsc_defaults" else f"{value.owner} has"
    return f"{owner} {value.name}={value.value}"


def _blame_setting(kind: str, resource: Resource, value: Value, role: str = STARTED) -> Reason:
    return Reason(kind, resource.id, None, (value.id,), _describe_setting(value), role, subject=value.owner)


def check_health(cib: Cib, node: str) -> Iterator[tuple[Reason, int]]:
    """Yield the reason and the score of a node whose health attributes are negative together."""
    properties = cib.properties
    strategy = properties.text("node-health-strategy", "none")
    colours = COLOUR_SCORES.get(strategy) or {
        colour: parse_score(properties.text(f"node-health-{colour}"), default)
        for colour, default in COLOUR_SCORES["migrate-on-red"].items()
    }
    values = [each for name, each in cib.nodes[node].attributes.items() if name.startswith("#health")]
    scores = {each: colours.get(each.value.lower(), parse_score(each.value)) for each in values}
    total = sum(scores.values()) + (properties.number("node-health-base") if strategy == "progressive" else 0)
    total = -INFINITY if -INFINITY in scores.values() else total
    if strategy != "none" and total < 0 and (bad := [each for each, score in scores.items() if score < 0]):
        text = listing(f"{each.name}={each.value}" for each in bad)
        text += f", and node-health-strategy is {strategy}"
        ids, names = tuple(each.id for each in bad), tuple(each.name for each in bad)
        yield (
            Reason("health", "", node, ids, f"{node} has {text}", attributes=names, of_nodes=("", f" have {text}")),
            total,
        )


def blame_location(cib: Cib, resource: Resource, location: Location, node: str) -> Reason:
    """Return the reason for a location constraint that bans a resource from a node."""
    what = location.resource if location.role == STARTED else f"the promoted role of {location.resource}"
    ids: tuple[str, ...] = (location.id,)
    tested: tuple[str, ...] = ()
    bans, how, values = f"location constraint {location.id} bans {what} from ", "", ""
    if location.scores[node] > -INFINITY:
        how += f" with a score of {location.scores[node]}, which no other score outweighs"
    if rule := location.rule:
        attributes = cib.nodes[node].attributes
        names = [each.get("attribute") for each in (*rule.children, *rule.find_all("rule", "expression"))]
        tested = tuple(name for name in dict.fromkeys([*names, rule.get("score-attribute")]) if name)
        names = [name for name in tested if not name.startswith("#")]
        actual = [f"{name}={attributes[name].value}" if name in attributes else f"no {name}" for name in names]
        how, values = f'{how} through the rule "{describe_rule(rule)}"', listing(actual)
        ids = (location.id, rule.id, *attributes.ids(*names))
    return Reason(
        "rule" if location.rule else "ban",
        resource.id,
        node,
        ids,
        f"{bans}{node}{how}" + (values and f", and {node} has {values}"),
        location.role,
        subject=location.id,
        attributes=tested,
        of_nodes=(f"The {bans}", how + (values and f", and these nodes have {values}")),
    )


class _Finder:
    def __init__(self, cib: Cib, status: Status, strikes: Strikes) -> None:
        self.cib, self.status, self.strikes = cib, status, strikes
        self.node_reasons = [
            reason for name in sorted(strikes.nodes) for reason in list_node_reasons(cib, status, name)
        ]
        self.unhealthy = [reason for name in sorted(strikes.nodes) for reason in check_health(cib, name)]
        self.remote_nodes = sorted(name for name in strikes.nodes if cib.nodes[name].kind != "cluster")
        self.locations: dict[str, list[Location]] = defaultdict(list)
        self.tickets: dict[str, list[Ticket]] = defaultdict(list)
        for location in cib.locations:
            for unit in cib.units(location.resource):
                self.locations[unit].append(location)
        for ticket in cib.tickets:
            for unit in cib.units(ticket.resource):
                self.tickets[unit].append(ticket)
        self.ticket_states = {each.id: each for each in cib.root.find_all("status", "tickets", "ticket_state")}
        # Colocations add scores of their own: they can outweigh a finite score, and stand in for a promotion score.
        ends = (name for each in cib.colocations if each.score > 0 for name in (each.resource, each.primary))
        self.attracted = {unit for name in ends for unit in cib.units(name)}
        self.promoted_with = {
            unit for each in cib.colocations if each.role == PROMOTED and each.score > 0
            for unit in cib.units(each.resource)
        }  # fmt: skip
        self.held_behind = self._find_held_members()
        self.guest_hosts = {each.container for each in cib.implicit.values() if not each.parent}

    def strike(self, resource: Resource, state: ResourceState, known: OwnReasons) -> None:
        add, own = self.strikes.add, known.get(resource.id)
        if own is None or own[0] is not state:
            checks = self._check_settings, self._check_locations, self._check_failures, self._check_active_nodes
            reasons = [reason for check in checks for reason in check(resource, state)]
            own = state, [*self._check_management(resource, state)], reasons
            known.setdefault(resource.id, own)
        _, unmanaged, reasons = own
        if unmanaged or state.held_on:
            self._strike_unmanaged(resource, state, unmanaged)
        for reason in self.node_reasons:
            add(Reason(reason.kind, resource.id, *reason[2:]))
        for reason, score in (
            self.unhealthy if self.unhealthy and not resource.meta.flag("allow-unhealthy-nodes") else ()
        ):
            if score <= -INFINITY or not self._may_outweigh(resource, state, reason.node or ""):
                add(reason._replace(resource=resource.id))
        if not self.cib.has_quorum:
            self._strike_without_quorum(resource, state)
        capacity = self._check_capacity(resource, state) if resource.utilization else ()
        for reason in (*reasons, *capacity, *(() if state.running_on else self._check_waiting(resource))):
            add(reason)
        if self.cib.has_status and (self.tickets or resource.is_promotable):
            self._strike_without_ticket(resource, state)
            for reason in self._check_promotion_scores(resource, state):
                add(reason)

    def _strike_unmanaged(self, resource: Resource, state: ResourceState, reasons: list[Reason]) -> None:
        """Strike out all nodes but those on which a resource is left running, and note that it stays on these."""
        online = {node for node in state.running_on if self.status.nodes[node].is_online}
        held = (online if reasons else online.intersection(state.held_on)).difference(state.failed_on)
        for reason in reasons:
            self.strikes.add(reason, held)
            for node in sorted(held.difference(state.promoted_on)) if resource.is_promotable else ():
                self.strikes.add(reason._replace(role=PROMOTED, node=node))
        self.strikes.held[resource.id] = frozenset(held)

    def _check_management(self, resource: Resource, state: ResourceState) -> Iterator[Reason]:
        """Yield what keeps the cluster from starting, stopping and moving a resource."""
        properties = self.cib.properties
        for values, name, holds in (
            (properties, "maintenance-mode", True), (resource.meta, "maintenance", True),
            (resource.meta, "is-managed", False),
        ):  # fmt: skip
            if values.flag(name, default=not holds) == holds:
                yield _blame_setting("unmanaged", resource, values[name])
        if self.cib.is_fencing_enabled and not self.status.has_fence_device:
            text = "fencing is enabled but no fence device is configured, so no resource is started"
            yield Reason("fencing", resource.id, None, properties.ids("stonith-enabled"), text)
        if resource.is_cloned or not state.is_managed or not state.held_on:
            return
        if blocking := [each for each in state.failures if each.on_fail == "block" or each.entry.action == "stop"]:
            text = f"{describe_failure(blocking[-1])}, and the cluster is not allowed to recover the resource"
            entry_id, failure = blocking[-1].entry.element.id, identify_failure(blocking[-1])
            yield Reason("on-fail", resource.id, None, (entry_id,), text, subject=resource.id, failure=failure)
        elif len(state.running_on) > 1 and resource.meta.text("multiple-active") == "block":
            yield self._blame_multiple_active(resource, state)
        else:
            node = state.held_on[0]
            text = f"{resource.id} is active on {node}, which is in maintenance mode"
            ids = self.cib.nodes[node].attributes.ids("maintenance")
            yield Reason("maintenance", resource.id, None, ids, text, subject=node)

    def _blame_multiple_active(self, resource: Resource, state: ResourceState) -> Reason:
        setting = resource.meta["multiple-active"]
        text = f"{resource.id} is active on {listing(state.running_on)}, and {_describe_setting(setting)}"
        return Reason("on-fail", resource.id, None, (setting.id,), text)

    def _strike_without_quorum(self, resource: Resource, state: ResourceState) -> None:
        policy = self.cib.no_quorum_policy
        is_exempt = resource.meta.text("requires") == "nothing" and policy != "freeze"
        if policy == "ignore" or is_exempt:
            return
        text = f"the partition has no quorum, and no-quorum-policy is {policy}"
        reason = Reason("quorum", resource.id, None, self.cib.properties.ids("no-quorum-policy"), text)
        stays = policy == "freeze" or (policy == "demote" and resource.is_promotable)
        self.strikes.add(reason, state.running_on if stays else ())
        if stays and resource.is_promotable and state.running_on:
            self.strikes.add(reason._replace(role=PROMOTED), state.promoted_on if policy == "freeze" else ())

    def _strike_without_ticket(self, resource: Resource, state: ResourceState) -> None:
        for each in self.tickets.get(resource.id, ()):
            known = self.ticket_states.get(each.ticket)
            is_granted = known is not None and parse_bool(known.get("granted"))
            if known and is_granted and not parse_bool(known.get("standby")):
                continue
            text = f"{each.resource} needs the ticket {each.ticket}, which is "
            text += "in standby" if is_granted else "not granted"
            role = PROMOTED if each.role == PROMOTED and each.loss_policy != "stop" else STARTED
            frozen = state.promoted_on if role == PROMOTED else state.running_on
            reason = Reason("ticket", resource.id, None, (each.id,), text, role, subject=each.ticket)
            self.strikes.add(reason, frozen if each.loss_policy == "freeze" and not is_granted else ())

    def _check_settings(self, resource: Resource, state: ResourceState) -> Iterator[Reason]:
        inner = [self.cib.resources[child] for child in resource.children]  # the primitive in a bundle
        for meta in (each.meta for each in inner or [resource]):
            role = parse_role(meta.text("target-role"))
            if role == STOPPED or (role == UNPROMOTED and resource.is_promotable):
                yield _blame_setting(
                    "target-role", resource, meta["target-role"], STARTED if role == STOPPED else PROMOTED
                )
        if self.cib.properties.flag("stop-all-resources"):
            yield _blame_setting("stop-all", resource, self.cib.properties["stop-all-resources"])
        if resource.is_cloned and resource.meta.number("clone-max", 1) <= 0:
            yield _blame_setting("clone-max", resource, resource.meta["clone-max"])
        if resource.is_promotable and resource.meta.number("promoted-max", 1) <= 0:
            yield _blame_setting("clone-max", resource, resource.meta["promoted-max"], PROMOTED)
        if resource.is_fence_device or resource.is_connection or resource.id in self.guest_hosts:
            what = "a fence device" if resource.is_fence_device else "a resource that provides a remote or guest node"
            for node in self.remote_nodes:
                yield Reason(
                    "node-kind", resource.id, node, (), f"{what} cannot run on {node}, which is not a full cluster node"
                )
        if not resource.is_cloned:
            yield from self._check_lock(resource, state)

    def _check_lock(self, resource: Resource, state: ResourceState) -> Iterator[Reason]:
        if not self.cib.properties.flag("shutdown-lock") or resource.is_fence_device or resource.is_connection:
            return
        hosts = [self.status.nodes[node] for node in state.running_on]
        leaving = [host.name for host in hosts if host.is_shutting_down and not host.unclean_because]
        if node := next(iter(leaving), "") if hosts else self.status.locks.get(resource.id):
            text = f"shutdown-lock=true keeps the resources of {node} locked to that node while it is shut down"
            for other in sorted(self.strikes.nodes - {node}):
                ids = self.cib.properties.ids("shutdown-lock")
                yield Reason("shutdown-lock", resource.id, other, ids, text, subject=node)

    def _check_locations(self, resource: Resource, state: ResourceState) -> Iterator[Reason]:
        locations = self.locations.get(resource.id, [])
        for each in locations:
            for node, score in each.scores.items():
                if score <= -INFINITY or (
                    score < 0 and each.role == STARTED and not self._may_outweigh_location(resource, state, node)
                ):
                    yield blame_location(self.cib, resource, each, node)
        placing = [each for each in locations if each.role == STARTED]
        if exclusive := [each for each in placing if each.is_exclusive]:
            ids = tuple(dict.fromkeys(each.id for each in exclusive))
            text = f"{resource.id} is limited to other nodes by resource-discovery=exclusive in {listing(ids)}"
            yield from self._strike_unnamed(resource, exclusive, ids, text)
        elif not self.cib.properties.flag("symmetric-cluster", default=True) and not resource.container:
            top = [*self.cib.ancestors(resource)][-1]
            text = f"symmetric-cluster is false, and no location constraint allows {top.id}"
            if not any(self.cib.elements[name].tag == "rsc_location" for name in self.cib.undecided if name):
                ids = self.cib.properties.ids("symmetric-cluster")
                yield from self._strike_unnamed(resource, locations, ids, text, names_node=True)

    def _may_outweigh_location(self, resource: Resource, state: ResourceState, node: str) -> bool:
        has_health_scores = self.cib.properties.text("node-health-strategy") in ("progressive", "custom")
        return has_health_scores or self._may_outweigh(resource, state, node)

    def _may_outweigh(self, resource: Resource, state: ResourceState, node: str) -> bool:
        """Return whether stickiness or a constraint can add a positive score to a finite negative one."""
        if node in state.running_on or resource.parent or resource.id in self.attracted:
            return True
        return any(each.scores.get(node, 0) > 0 or node in each.unknown for each in self.locations[resource.id])

    def _strike_unnamed(
        self,
        resource: Resource,
        locations: list[Location],
        ids: tuple[str, ...],
        text: str,
        *,
        names_node: bool = False,
    ) -> Iterator[Reason]:
        named = {node for each in locations for node in (*each.scores, *each.unknown)}
        for node in sorted(self.strikes.nodes - named) if named else [None]:
            yield Reason("opt-in", resource.id, node, ids, f"{text} on {node}" if node and names_node else text)

    def _check_failures(self, resource: Resource, state: ResourceState) -> Iterator[Reason]:
        if (
            resource.is_unique or resource.kind == "bundle"
        ):  # a failure bars one instance, and another may take its place
            return
        for failure in state.failures:
            yield from self._blame_failure(resource, failure)
        threshold = parse_score(resource.meta.text("migration-threshold"), INFINITY)
        is_ignored = any(failure.on_fail == "ignore" for failure in state.failures)
        for node, count in self.status.fail_counts.get(resource.id, {}).items():
            if count.count >= threshold > 0 and not is_ignored:
                last = [failure for failure in state.failures if failure.node == node][-1:]
                text = "its fail count on that node is INFINITY"
                if count.count < INFINITY:
                    text = f"it has failed there {times(count.count)}, with migration-threshold={threshold}"
                text = (
                    f"{describe_failure(last[0])}, and {text}"
                    if last
                    else f"{resource.id} can no longer run on {node} because {text}"
                )
                yield Reason(
                    "fail-count", resource.id, node, count.ids, text, subject=resource.id, at=count.last or None,
                    failure=identify_failure(last[0]) if last else (),
                )  # fmt: skip

    def _check_active_nodes(self, resource: Resource, state: ResourceState) -> Iterator[Reason]:
        """Yield what follows from where a resource is active: on several nodes, or on one that cannot be fenced."""
        if resource.is_cloned:
            return
        if len(state.running_on) > 1 and resource.meta.text("multiple-active") == "stop_only":
            yield self._blame_multiple_active(resource, state)
        if resource.meta.text("requires") in ("nothing", "quorum") or resource.is_fence_device:
            return
        for host in (self.status.nodes[node] for node in state.running_on):
            is_lost = host.unclean_because and not host.is_online and host.kind == "cluster"
            if is_lost and not can_fence(self.cib, self.status, host):
                text = f"{resource.id} may still be active on {host.name}, which cannot be fenced"
                yield Reason("fencing", resource.id, None, (), text, subject=host.name)

    def _blame_failure(self, resource: Resource, failure: Failure) -> Iterator[Reason]:
        def blame(kind: str, node: str | None, consequence: str) -> Reason:
            text = f"{describe_failure(failure)}, {consequence}"
            return Reason(
                kind,
                resource.id,
                node,
                (failure.entry.element.id,),
                text,
                subject=resource.id,
                at=failure.entry.at or None,
                failure=identify_failure(failure),
            )

        if failure.bars == "all":
            yield blame("fatal-error", None, "which prevents the resource from running on any node")
        elif failure.bars:
            yield blame("hard-error", failure.node, "which prevents the resource from running on that node")
        if failure.on_fail == "stop":
            yield blame("on-fail", None, "and its on-fail setting keeps the resource stopped")
        elif failure.on_fail == "reset-remote" and resource.parameters.seconds("reconnect_interval"):
            yield blame("on-fail", None, "and reconnect_interval has not passed")
        elif failure.entry.action == "stop" and failure.on_fail not in ("ignore", "restart-container"):
            yield blame("on-fail", failure.node, "which prevents the resource from running on that node")

    def _check_waiting(self, resource: Resource) -> Iterator[Reason]:
        """Yield what the start of a stopped resource waits for: a probe, or the stop of a later member of its group."""
        if resource.kind == "bundle":
            return
        constraints = (self.cib.elements.get(each.id) for each in self.locations.get(resource.id, ()))
        is_probed_everywhere = all(
            not each or each.get("resource-discovery", "always") == "always" for each in constraints
        )
        for node, probed in self.status.probed.items():
            if resource.id not in probed and is_probed_everywhere:
                text = f"resources must first be probed on {node}, which has not finished joining the cluster"
                yield Reason("pending", resource.id, None, (), text)
        if held := self.held_behind.get(resource.id):
            text = (
                f"{held} in group {resource.parent} would have to stop first, and the cluster is not allowed to stop it"
            )
            yield Reason("group", resource.id, None, (resource.parent,), text)

    def _find_held_members(self) -> dict[str, str]:
        """Return for members of groups a later one that cannot be stopped, with only active ones between them."""
        found = {}
        for group in self.cib.resources.values():
            held = ""
            for name in reversed(group.children) if group.kind == "group" and not group.is_cloned else ():
                state = self.status.resources.get(name)
                if held and group.meta.flag("ordered", default=True):
                    found[name] = held
                held = (name if state.held_on else held) if state and state.running_on else ""
        return found

    def _check_capacity(self, resource: Resource, _: ResourceState) -> Iterator[Reason]:
        if self.cib.properties.text("placement-strategy", "default") == "default":
            return
        for name, need in resource.utilization.items():
            for node in sorted(self.strikes.nodes):
                capacity = self.cib.nodes[node].utilization
                if parse_int(need.value) > capacity.number(name):
                    text = f"{resource.id} needs {name}={need.value}, and {node} has {capacity.number(name)} in total"
                    yield Reason("utilization", resource.id, node, (need.id, *capacity.ids(name)), text)

    def _check_promotion_scores(self, resource: Resource, state: ResourceState) -> Iterator[Reason]:
        if not resource.is_promotable or resource.id in self.promoted_with:
            return
        top = [*self.cib.ancestors(resource)][-1]
        members = resource.children or self.cib.units(top.id)
        names = {f"master-{member}" for member in members}
        preferred = {
            node for each in self.locations.get(resource.id, ()) if each.role == PROMOTED
            for node in (*each.unknown, *(node for node, score in each.scores.items() if score > 0))
        }  # fmt: skip
        if resource.kind == "bundle":
            preferred.update(state.promoted_on)
        inside = [name for name, part in self.cib.implicit.items() if part.parent == resource.id and part.container]
        for node in sorted(self.strikes.open_nodes(resource.id) - preferred):
            scores = [
                each for place in (node, *inside) for name, each in self.cib.nodes[place].attributes.items()
                if strip_instance(name) in names
            ]  # fmt: skip
            if any(parse_score(each.value) >= 0 for each in scores):
                continue
            if scores:
                text = f"the promotion score of {members[0]} on {node} is negative ({scores[0].name}={scores[0].value})"
            elif node in state.running_on:
                text = f"the agent of {members[0]} has set no promotion score on {node} (attribute master-{members[0]})"
            else:
                text = f"{members[0]} is not running on {node} and has no promotion score there"
            kind = "no-promotion-score" if scores or node in state.running_on else "not-running"
            yield Reason(kind, resource.id, node, tuple(each.id for each in scores), text, PROMOTED)
