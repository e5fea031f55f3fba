"""Traps in the resources and their constraints."""

from pcmklog.model import Line
from pcmklog.parsers.cib.model import Cib, Location, Resource
from pcmklog.parsers.cib.values import PROMOTED, STOPPED, parse_role
from pcmklog.rules.checks.setup import Setup, Trap, Traps, UndecidedError
from pcmklog.state.hazards import CLUSTER_FILE_SYSTEMS
from pcmklog.state.placement.handlers import is_drbd_fence
from pcmklog.state.placement.reasons import Reason
from pcmklog.state.resources.side_effects import list_uninterleaved_orders
from pcmklog.words import clock, day, listing

LEFT_BY_TOOLS = ("cli-ban-", "cli-prefer-", "cli-standby-")
"""How the constraints of `crm_resource --ban` and `--move` begin; the last is the ban of old releases."""
FAILED = ("fail-count", "hard-error")
NEVER_THERE = ("ban", "opt-in", "node-kind")
"""Kinds of reasons: those that a cleanup lifts, and those beside which that would change nothing."""


def list_leftovers(cib: Cib) -> list[Location]:
    """Return the constraints of moves and bans that do not expire by themselves."""
    return [
        one
        for one in cib.locations
        if one.id.startswith(LEFT_BY_TOOLS)
        and not (one.rule and any(part.tag == "date_expression" for part in one.rule.walk()))
    ]


def check_leftover_constraints(setup: Setup) -> Traps:
    """Find what a move or ban has left."""
    traps = []
    for one in list_leftovers(setup.cib):
        what = f"the promoted role of {one.resource}" if one.role == PROMOTED else one.resource
        nodes = listing([one.node] if one.node else one.scores)
        effect = f"pins {what} to {nodes}" if one.id.startswith("cli-prefer-") else f"bans {what} from {nodes}"
        values = {"resource": one.resource, "constraint": one.id}
        traps.append(Trap(f"{one.id} {effect}.", setup.locate(one.id), (one.id,), values, is_change=True))
    return traps


def check_drbd_fences(setup: Setup) -> Traps:
    """Find the constraints with which DRBD keeps an outdated copy from being promoted."""
    traps = []
    for one in (one for one in setup.cib.locations if is_drbd_fence(setup.cib, one)):
        text = f"{one.id} keeps {one.resource} from being promoted on {listing(one.scores) or 'some nodes'}."
        traps.append(Trap(text, setup.locate(one.id), (one.id,), {"resource": one.resource}))
    return traps if traps or any(one.software.provides == "drbd" for one in setup.primitives) else None


def check_monitors(setup: Setup) -> Traps:
    """Find the services, and the promoted roles, that nothing monitors; and the monitors that do harm."""
    traps = []
    for one in (one for one in setup.primitives if not one.is_fence_device):
        monitors = [op for op in one.operations if op.name == "monitor" and op.interval_ms and op.enabled]
        roles = {parse_role(op.role) for op in monitors}
        if not one.software.needs_monitor:
            if one.software.monitor_harm and (ids := tuple(op.id for op in monitors if op.on_fail != "ignore")):
                text = f"{one.id} must not have a recurring monitor: {one.software.monitor_harm}."
                traps.append(Trap(text, setup.locate(*ids), (one.id, *ids), {"resource": one.id}, cause="harm"))
        elif not roles or (one.is_promotable and (PROMOTED not in roles or len(roles) == 1)):
            role = f" for its {'unpromoted' if PROMOTED in roles else 'promoted'} role" if roles else ""
            is_disabled = parse_role(one.meta.text("target-role")) == STOPPED
            text = f"{one.id}{', which is disabled,' * is_disabled} has no enabled recurring monitor{role}."
            traps.append(Trap(text, setup.locate(one.id), (one.id,), {"resource": one.id}, is_remark=is_disabled))
    return traps


def check_fail_counts(setup: Setup) -> Traps:
    """Find the fail counts that keep a resource from a node.  Those of a node that leaves are forgotten anyway."""
    if not setup.cib.has_status or not setup.placement or not setup.input:
        raise UndecidedError("the CIB has no status; `cibadmin --query` prints one with it")
    placement, traps = setup.placement, []
    for name, counts in placement.status.fail_counts.items():
        roots = [one for one in placement.reasons(name) if not one.after] if name in placement.resources else []
        forbidden = {one.node for one in roots if one.kind in NEVER_THERE and one.role != PROMOTED}
        barring = {one.node: one for one in roots if one.kind in FAILED and one.node not in forbidden}
        for node, count in counts.items():
            if node in barring and placement.nodes[node].is_online and not placement.nodes[node].is_shutting_down:
                trap = _report_fail_count(setup.cib, barring[node], count.last)
                traps.append(trap._replace(proofs=(Line(setup.input.source, count.line),), ids=count.ids))
    return traps


def _report_fail_count(cib: Cib, reason: Reason, last: int) -> Trap:
    """A fence device is used in spite of its fail count; without the time of the CIB a count may have expired."""
    resource = cib.resources[reason.resource]
    timeout = resource.meta.seconds("failure-timeout") if last else 0
    lead = f"{resource.id} is barred from {reason.node}: " if reason.failure else ""
    since = f" It last failed there on {day(last)} at {clock(last)}" if last else ""
    until = f"; failure-timeout ends that at {day(last + timeout)} {clock(last + timeout)}" if timeout else ""
    return Trap(
        f"{lead}{reason.text}.{since}{until}{'.' if last else ''}",
        values={"resource": resource.id, "node": reason.node or ""},
        is_remark=resource.is_fence_device or bool(timeout and cib.now is None),
    )


def check_cluster_fs_quorum(setup: Setup) -> Traps:
    """Find a quorum policy that stops a cluster file system.  Two nodes without a quorum device keep their quorum."""
    mounts, policy = [one.id for one in _list_cluster_mounts(setup)], setup.cib.no_quorum_policy
    if not mounts or (len(setup.cluster_nodes) <= 2 and not setup.has_qdevice):
        return None
    if policy in ("freeze", "fence"):
        return []
    ids = (*setup.cib.properties.ids("no-quorum-policy"), *mounts)
    text = f"no-quorum-policy is {policy}, with the cluster file system {listing(mounts)}."
    would_freeze = policy == "ignore" and not setup.cib.has_quorum
    return [Trap(text, setup.locate(*ids), ids, cause="no-quorum" if would_freeze else "")]


def check_cluster_fs_interleave(setup: Setup) -> Traps:
    """Find the clones of cluster file systems that are ordered after all instances of another clone."""
    cib = setup.cib
    clones = {
        one.id: one for mount in _list_cluster_mounts(setup) for one in cib.ancestors(mount) if one.kind == "clone"
    }
    if not clones:
        return None
    traps = {}
    for order in cib.orders:
        before = [name for name in order.first if name in cib.resources and cib.resources[name].kind == "clone"]
        if before and order.is_mandatory and order.then in clones and not clones[order.then].meta.flag("interleave"):
            ids = (order.then, order.id)
            text = f"{order.then} comes after {listing(before)} ({order.id}) and is not interleaved."
            traps[order.then] = Trap(text, setup.locate(*ids), ids, {"resource": order.then})
    return list(traps.values())


def check_clone_interleave(setup: Setup) -> Traps:
    """Find the other clones that start after all instances of another clone."""
    cib = setup.cib
    mounts = {one.id for mount in _list_cluster_mounts(setup) for one in cib.ancestors(mount)}
    clones = {name for name, one in cib.resources.items() if one.kind == "clone"}
    if not any(order.then in clones - mounts and order.first[0] in clones for order in cib.orders):
        return None
    traps = {}
    for order in (one for one in list_uninterleaved_orders(cib) if one.then not in mounts):
        ids = (order.then, order.id)
        text = f"{order.then} comes after {order.first[0]} ({order.id}) and is not interleaved."
        traps[order.then] = Trap(text, setup.locate(*ids), ids, {"resource": order.then})
    return list(traps.values())


def _list_cluster_mounts(setup: Setup) -> list[Resource]:
    mounts = (one for one in setup.primitives if one.software.provides == "mount")
    return [one for one in mounts if one.parameters.text("fstype").lower() in CLUSTER_FILE_SYSTEMS]
