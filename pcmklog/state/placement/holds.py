"""Find what keeps the cluster from recovering a resource that has failed."""

from collections.abc import Iterator

from pcmklog.parsers.cib.expressions import Context
from pcmklog.parsers.cib.model import Cib, Value
from pcmklog.parsers.cib.resources import read_operation_defaults
from pcmklog.parsers.cib.values import INFINITY
from pcmklog.state.placement.explain import Placement, Reason
from pcmklog.state.placement.operations import Failure

POLICY, FAILED_STOP, THRESHOLD = "failure policy", "failed stop", "fail-count"
"""Kinds of reasons: the on-fail of an operation, what blocks a resource after a failed stop, and its fail count."""
SETTINGS = frozenset({"unmanaged", "maintenance", "target-role", "stop-all", "ticket", "shutdown-lock"})
EFFECTS = {
    "block": "so the cluster neither restarts nor moves {resource} after a failure",
    "stop": "so the cluster stops {resource} after a failure and does not start it on any node",
    "standby": "so the failure put {node} in standby mode, and no other node can run {resource}",
}


def list_holds(placement: Placement, name: str) -> Iterator[Reason]:
    """Yield the settings that leave a failed resource down; nothing if the cluster is free to recover it."""
    failures = placement.resources[name].failures
    yield from filter(None, (_blame_policy(placement, one) for one in reversed(failures)))
    counts = placement.status.fail_counts.get(name, {})
    for reason in placement.chain(name) if failures else ():
        if reason.after or reason.resource != name:
            continue
        count = counts.get(reason.node or "")
        is_threshold = reason.kind == THRESHOLD and count is not None and count.count < INFINITY
        if is_threshold or (reason.kind in SETTINGS and (reason.node is None or reason.kind != "maintenance")):
            yield reason


def find_policy_setting(cib: Cib, failure: Failure) -> Value | None:
    """Return the on-fail of a failed operation.  Its `id` is that of the operation, or else of a name-value pair."""
    resource, key = cib.resources.get(failure.resource), (failure.entry.action, failure.entry.interval_ms)
    if resource is None:
        return None
    own = next((cib.elements.get(op.id) for op in resource.operations if (op.name, op.interval_ms) == key), None)
    if own is not None and own.get("on-fail"):
        return Value(own.get("on-fail"), own.id, own.line, own.id)
    for pair in own.find_all("meta_attributes", "nvpair") if own is not None else ():
        if pair.get("name") == "on-fail":
            return Value(pair.get("value"), pair.id, pair.line, own.id if own else "")
    return read_operation_defaults(cib, Context(cib.now, resource=resource, operation=key)).get("on-fail")


def _blame_policy(placement: Placement, failure: Failure) -> Reason | None:
    cib, name, policy = placement.cib, failure.resource, failure.on_fail
    state = placement.resources.get(name)
    if policy not in EFFECTS or state is None:
        return None
    if not (failure.node in state.failed_on if policy == "block" else placement.is_blocked(name)):
        return None
    setting, is_stop = find_policy_setting(cib, failure), failure.entry.action == "stop"
    effect = EFFECTS[policy].format(resource=name, node=failure.node)
    if is_stop and not cib.is_fencing_enabled:
        text = f"stonith-enabled is false, so the failed stop of {name} blocks it, and no other node may start it"
        return Reason(FAILED_STOP, name, None, cib.properties.ids("stonith-enabled"), text)
    if setting is None:
        return None
    origin = " from op_defaults" * (setting.owner == "op_defaults")
    unfenced = " and fencing is disabled" * (setting.value.lower() == "fence")
    text = f"the {failure.entry.name} operation of {name} has on-fail={setting.value}{origin}{unfenced}, {effect}"
    return Reason(FAILED_STOP if is_stop else POLICY, name, None, (setting.id,), text, subject=setting.owner)
