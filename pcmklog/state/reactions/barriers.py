"""Name the settings behind the reasons that keep a resource from a node, and behind a fencing."""

from collections.abc import Iterable, Iterator

from pcmklog.parsers.cib.values import INFINITY, STARTED, parse_bool
from pcmklog.state.placement.explain import Placement, Reason
from pcmklog.state.placement.operations import Failure
from pcmklog.state.reactions.model import Factor, OptionValue, Setting
from pcmklog.state.reactions.settings import CibSettings

PROPERTIES = {
    "stop-all": ("stop-all-resources", "false"),
    "shutdown-lock": ("shutdown-lock", "false"),
    "quorum": ("no-quorum-policy", "ignore"),
    "fencing": ("stonith-enabled", "false"),
    "health": ("node-health-strategy", "none"),
    "utilization": ("placement-strategy", "default"),
}
"""By the kind of a reason: the cluster property behind it, and a value with which it would not hold."""
FENCING_PROPERTIES = (("node-pending-timeout", "0"), ("no-quorum-policy", "stop"), ("startup-fencing", "false"))
RELATIONS = {"ban": "bans", "rule": "bans", "colocation": "with", "anti-colocation": "apart", "order": "after"}
HEALTH_SCORES = ("node-health-base", "node-health-red", "node-health-yellow", "node-health-green")
MAX_DEPTH = 50  # members of a group that are followed


def change_option(setting: OptionValue | None, value: str, *context: Setting | None) -> list[Factor]:
    """Return the factor of an option that could have another value; none without the option."""
    if setting is None:
        return []
    name, owner = setting.name, setting.owner
    edits = {
        "cluster": ("set-property", name, value),
        "node": ("set-attribute", owner, name, value),
        "remote": ("set-parameter", owner, name, value),
    }
    of_meta = ("set-default", name, value) if owner == "rsc_defaults" else ("set-meta", owner, name, value)
    unusual = (each for each in context if each and not (isinstance(each, OptionValue) and each.is_default))
    return [Factor((setting, *unusual), edits.get(setting.scope, of_meta))]


def remove_constraint(settings: CibSettings, element: str, relation: str, resource: str, other: str) -> list[Factor]:
    """Return the factor of a constraint; none if the id is not that of one."""
    constraint = settings.read_constraint(element, relation, resource, other)
    return [Factor((constraint,), ("delete", element))] if constraint else []


def change_policy(settings: CibSettings, failure: Failure, value: str) -> list[Factor]:
    """Return the factor of the on-fail of a failed operation."""
    resource, task, interval_ms = failure.resource, failure.entry.action, failure.entry.interval_ms
    setting = settings.read_operation(resource, task, "on-fail", interval_ms)
    edit = "set-operation", resource, task, str(interval_ms), "on-fail", value
    return [Factor((setting,), edit)] if setting else []


def list_priorities(settings: CibSettings, resource: str) -> list[OptionValue | None]:
    """Return the priority of a resource, and the highest among those that need capacity too."""
    needing = (each for each in settings.cib.resources.values() if each.utilization)
    first = max(needing, key=lambda each: each.meta.number("priority"), default=None)
    return [settings.read_meta(name, "priority") for name in dict.fromkeys((resource, first.id if first else resource))]


def list_fencing_factors(placement: Placement, settings: CibSettings, node: str) -> Iterator[list[Factor]]:
    """Yield what may have made a node unclean, apart from its loss; the likeliest comes first."""
    failures = [each for state in placement.resources.values() for each in state.failures if each.node == node]
    if fatal := [failure for failure in failures if failure.on_fail == "fence"]:
        yield [factor for failure in fatal for factor in change_policy(settings, failure, "block")]
    if not (attribute := settings.read_attribute(node, "terminate")).is_default:
        yield [Factor((attribute,), ("delete-attribute", node, "terminate"))]
    for name, value in FENCING_PROPERTIES:
        if not (setting := settings.read_property(name)).equals(value):
            yield change_option(setting, value)


def list_deadman_factors(placement: Placement, settings: CibSettings, node: str) -> list[Factor]:
    """Return the constraints with loss-policy=fence whose ticket is lost while their resource runs on a node."""
    cib = placement.cib
    states = cib.root.find_all("status", "tickets", "ticket_state")
    granted = {state.id for state in states if parse_bool(state.get("granted"))}
    return [
        factor
        for each in cib.tickets
        if each.loss_policy == "fence" and each.ticket not in granted
        if any(node in placement.resources[unit].running_on for unit in cib.units(each.resource))
        for factor in remove_constraint(settings, each.id, "ticket", each.resource, each.ticket)
    ]


class Barriers:
    """The settings that bar resources from nodes in one placement."""

    def __init__(self, placement: Placement, settings: CibSettings) -> None:
        self.placement, self.settings = placement, settings

    def list_reasons(self, resource: str, node: str | None, role: str = STARTED) -> list[Reason]:
        """Return what bars a resource from a node; without one, what bars it from all at once."""
        reasons = self.placement.reasons(resource) if resource in self.placement.resources else ()
        return [each for each in reasons if each.role in (STARTED, role) and each.node in (None, node)]

    def list_factors(self, resource: str, node: str | None, role: str = STARTED, depth: int = 0) -> list[Factor] | None:
        """Return the factors of those reasons; None if one of them is no setting, such as a lost node."""
        found: list[Factor] = []
        for reason in self.list_reasons(resource, node, role):
            if not (factors := self._blame_reason(reason, node, depth)):
                return None
            found += factors
        return [*dict.fromkeys(found)]

    def _blame_reason(self, reason: Reason, node: str | None, depth: int) -> list[Factor] | None:
        if reason.kind in PROPERTIES:
            name, value = PROPERTIES[reason.kind]
            return change_option(self.settings.read_property(name), value, *self._list_context(reason))
        if factors := self._blame_constraint(reason):
            return factors
        if reason.after:  # in a group, a container or on a remote node, it shares the fate of the other
            if depth >= MAX_DEPTH:
                return None
            return self.list_factors(reason.after[0], node or self._pick_node(reason), reason.after_role, depth + 1)
        return self._blame_option(reason)

    def _pick_node(self, reason: Reason) -> str | None:
        """Return a node to ask about, if only the reasons of single nodes block what a resource needs."""
        if self.list_reasons(reason.after[0], None, reason.after_role):
            return None
        return next(iter(self.placement.resources[reason.resource].running_on), None)

    def _list_context(self, reason: Reason) -> Iterable[OptionValue | None]:
        if reason.kind == "health":
            return map(self.settings.read_property, HEALTH_SCORES)
        if reason.kind == "utilization":
            return list_priorities(self.settings, reason.resource)
        if reason.kind == "shutdown-lock":
            return [self.settings.read_property("shutdown-lock-limit")]
        return []

    def _blame_constraint(self, reason: Reason) -> list[Factor]:
        cib, settings, resource = self.placement.cib, self.settings, reason.resource
        if reason.kind == "ticket":
            return remove_constraint(settings, reason.ids[0], "ticket", resource, reason.subject)
        if reason.kind == "opt-in":
            removals = (remove_constraint(settings, element, "only", resource, "") for element in reason.ids)
            exclusive = [factor for factors in removals for factor in factors]
            return exclusive or change_option(settings.read_property("symmetric-cluster"), "true")
        minimum = settings.read_meta(reason.after[0], "clone-min", "clone") if reason.kind == "order" else None
        if minimum and not minimum.is_default and self.placement.open_nodes(reason.after[0]):
            return change_option(minimum, "0")
        if reason.kind in ("group", "colocation") and not reason.after and reason.node:  # it has no influence
            critical = settings.read_meta(resource, "critical")
            if critical and not critical.is_default:
                return change_option(critical, "true")
        if reason.kind not in RELATIONS or not reason.ids:
            return []
        primaries = (each.primary for each in cib.colocations if each.id == reason.ids[0])
        other = next(iter(reason.after), "") or next(primaries, reason.node or "")
        return remove_constraint(settings, reason.ids[0], RELATIONS[reason.kind], resource, other)

    def _blame_option(self, reason: Reason) -> list[Factor] | None:  # noqa: PLR0911 - one case for each kind
        settings, resource, node = self.settings, reason.resource, reason.node or reason.subject
        match reason.kind:
            case "target-role":
                return change_option(settings.read_meta(resource, "target-role"), "Started")
            case "standby" if reason.subject:
                return self._blame_policy(reason.subject, "standby")
            case "standby" | "maintenance":
                attribute = settings.read_attribute(node, reason.kind)
                return [Factor((attribute,), ("delete-attribute", node, reason.kind))] if attribute.is_set else None
            case "unmanaged":
                return self._blame_management(resource)
            case "clone-max":
                name = "clone-max" if reason.role == STARTED else "promoted-max"
                return change_option(settings.read_meta(resource, name, "clone"), "1")
            case "fail-count":
                return self._blame_fail_count(resource, node)
            case "on-fail":
                return self._blame_policy(resource, "block", "stop") or self._blame_hold(resource)
        return None

    def _blame_policy(self, resource: str, *policies: str) -> list[Factor]:
        state = self.placement.resources.get(resource)
        failures = [each for each in state.failures if each.on_fail in policies] if state else []
        if any(each.entry.action == "stop" for each in failures) and not self.placement.cib.is_fencing_enabled:
            return change_option(self.settings.read_property("stonith-enabled"), "true")
        return [factor for failure in failures for factor in change_policy(self.settings, failure, "restart")]

    def _blame_hold(self, resource: str) -> list[Factor]:
        if len(self.placement.resources[resource].running_on) > 1:
            return change_option(self.settings.read_meta(resource, "multiple-active"), "stop_start")
        interval = self.settings.read_parameter(resource, "reconnect_interval", "remote")
        return change_option(interval, "0") if interval and interval.seconds else []

    def _blame_management(self, resource: str) -> list[Factor]:
        settings = self.settings
        metas = (settings.read_meta(resource, name) for name in ("maintenance", "is-managed"))
        unusual = (each for each in (settings.read_property("maintenance-mode"), *metas) if each)
        return [each for own in unusual if not own.is_default for each in change_option(own, own.default or "")]

    def _blame_fail_count(self, resource: str, node: str) -> list[Factor]:
        """The controller, not the scheduler, counts a failed start as INFINITY; only a threshold of 0 ignores that."""
        threshold = self.settings.read_meta(resource, "migration-threshold")
        factors = change_option(threshold, "0")
        failures = self.placement.resources[resource].failures
        has_failed_start = any((each.node, each.entry.action) == (node, "start") for each in failures)
        if factors and has_failed_start and self.placement.status.fail_counts[resource][node].count >= INFINITY:
            fatal = self.settings.read_property("start-failure-is-fatal")
            return [factors[0]._replace(settings=(fatal,))]
        return factors
