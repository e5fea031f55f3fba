"""Turn the status in a CIB into the facts that the output of crm_mon gives, so that the same rules apply."""

from pcmklog.parsers.cib.values import PROMOTED, STARTED, STOPPED, parse_int, parse_role
from pcmklog.parsers.status import PrintedTime, Snapshot, classify_fail_count, date_result
from pcmklog.state.placement.explain import Placement
from pcmklog.state.placement.operations import TIMED_OUT, Failure
from pcmklog.state.placement.status import ResourceState

TOOL = "the CIB"
NODE_KINDS = {"cluster": "", "remote": "remote"}


def build_snapshot(placement: Placement) -> Snapshot:
    """Return the nodes, resources and failures of a CIB that has a status."""
    cib, line = placement.cib, placement.cib.root.line
    snapshot = Snapshot(TOOL, line, at=_to_moment(cib.executed), cluster=cib.properties.text("cluster-name"))
    snapshot.version = cib.properties.text("dc-version")
    snapshot.stack = cib.properties.text("cluster-infrastructure")
    snapshot.dc = next((name for name, node in cib.nodes.items() if node.attributes.flag("#is_dc")), "")
    if said := cib.root.get("have-quorum"):
        snapshot.add(line, "quorum", "", "yes" if cib.has_quorum else "no", said=f"have-quorum={said}")
    if cib.properties.flag("maintenance-mode"):
        where = cib.properties["maintenance-mode"].line
        snapshot.add(where, "warning", "maintenance mode", "on", said="maintenance-mode=true")
    if not cib.root.find_all("status", "node_state"):  # an empty status says nothing of any node or resource
        return snapshot
    for node in placement.status.nodes.values():
        # crm_mon shows a guest node that is lost with resources on it as offline, and these as FAILED.
        word = "unclean" if node.is_guest_lost else node.state
        said = f"UNCLEAN ({'online' if node.is_online else 'offline'})" if word == "unclean" else word
        if node.kind != "bundle" or node.is_guest_lost:
            snapshot.add(node.line, "node", node.name, word, said=said, action=NODE_KINDS.get(node.kind, "guest"))
    for state in placement.resources.values():
        _add_resource(snapshot, placement, state)
        _add_failures(snapshot, placement, state)
    return snapshot


def _to_moment(ts: float | None) -> PrintedTime | None:
    return PrintedTime(ts, 0) if ts else None


def _add_resource(snapshot: Snapshot, placement: Placement, state: ResourceState) -> None:
    resource = placement.cib.resources[state.id]
    line, target = resource.line, parse_role(resource.meta.text("target-role"))
    # The input of the scheduler is the state before a transition, which starts and promotes whatever it can.
    is_final = placement.cib.executed is None
    lacks_promotion = state.is_promotable and state.is_managed and not state.promoted_on
    lacks_promotion = lacks_promotion and target in (STARTED, PROMOTED)
    for node in dict.fromkeys((*state.running_on, *state.failed_on)):
        word = "started" if state.is_managed and placement.nodes[node].state != "maintenance" else "unmanaged"
        said = "Promoted" if node in state.promoted_on else "Unpromoted" if state.is_promotable else "Started"
        if node in state.failed_on:
            word, said = "blocked" if node in state.held_on and state.is_managed else "failed", "FAILED"
        snapshot.add(line, "resource", state.id, word, said=said, node=node, action=resource.agent)
    if not state.running_on and not state.failed_on:
        word = "disabled" if target == STOPPED else "stopped"
        reason = "" if is_final or placement.is_blocked(state.id) else "nothing forbids its start in this transition"
        snapshot.add(line, "resource", state.id, word, said="Stopped", action=resource.agent, reason=reason)
    elif len(state.running_on) > 1 and not resource.is_cloned and not _is_migrating(placement, state):
        snapshot.add(line, "resource", state.id, "active twice", said=" ".join(state.running_on))
    elif lacks_promotion and (is_final or placement.is_blocked(state.id, PROMOTED)):
        snapshot.add(line, "promotion", state.id, "missing", said="Unpromoted")


def _is_migrating(placement: Placement, state: ResourceState) -> bool:
    return any(instance.migration for instance in placement.status.instances[state.id])


def _add_failures(snapshot: Snapshot, placement: Placement, state: ResourceState) -> None:
    """Add the last failure of each operation on each node, and the fail counts."""
    last: dict[tuple[str, str, str, int], Failure] = {}
    for each in state.failures:
        is_absent = each.entry.is_probe and each.bars == "node" and each.node not in state.running_on
        is_shown = placement.status.nodes[each.node].is_online or each.node in state.failed_on
        if is_shown and not (is_absent and state.running_on):  # an agent need not be installed on every node
            last[each.resource, each.node, each.entry.action, each.entry.interval_ms] = each
    for each in last.values():
        entry, took_ms = each.entry, parse_int(each.entry.element.get("exec-time"))
        snapshot.add(
            entry.element.line, "operation", each.resource, "timed out" if entry.status == TIMED_OUT else "failed",
            said=entry.result, node=each.node, action=entry.name, reason=entry.element.get("exit-reason"),
            at=date_result(_to_moment(entry.at), took_ms, is_recurring=bool(entry.interval_ms)),
        )  # fmt: skip
    for instance in placement.status.instances.get(state.id, ()):
        if instance.migration and instance.node in state.failed_on and not instance.failures:
            snapshot.add(
                instance.line, "operation", state.id, "failed", said="not completed on the target",
                node=instance.node, action=instance.migration.action, at=_to_moment(instance.migration.at),
            )  # fmt: skip
    threshold = placement.cib.resources[state.id].meta.text("migration-threshold")
    for node, count in placement.status.fail_counts.get(state.id, {}).items():
        word = classify_fail_count(str(count.count), threshold)
        said = f"fail-count={count.count}"
        snapshot.add(count.line, "failures", state.id, word, said=said, node=node, at=_to_moment(count.last))
