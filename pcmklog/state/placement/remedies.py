"""Choose the step that lifts a reason.  Its commands are references to the table in `rules/advice/commands`."""

import re
from collections.abc import Callable

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cib.model import Cib, Location, Values
from pcmklog.parsers.cib.values import parse_bool
from pcmklog.state.attributes.setters import is_agent_attribute, is_agent_standby, is_measured
from pcmklog.state.placement.explain import explain
from pcmklog.state.placement.handlers import is_drbd_fence
from pcmklog.state.placement.membership import read_node_state
from pcmklog.state.placement.needs import is_ordered_after
from pcmklog.state.placement.reasons import Reason

SAFE_NAME = compile_lazily(r"#?\w[\w.:-]*", re.ASCII)
MAX_PEERS = 2
CLEARED, ENABLED, MANAGED = "@goal failure-cleared", "@goal resource-enabled", "@goal maintenance-ended"
AGENT_ATTRIBUTE = (
    "[reads] Do not change the rule or its attribute, because a resource agent appears to manage the attribute. "
    "Find out why the attribute has this value"
)
OUTDATED = (
    "DRBD created this constraint when a copy was outdated. "
    "DRBD removes it after the resync only if an unfence handler is configured."
)
# By kind: the sentence, and the command with the arguments that it takes.
STEPS: dict[str, tuple[str, ...]] = {
    "fail-count": ("", f"{CLEARED} form=node", "resource", "node"),
    "hard-error": (
        "[changes] Fix the error that the resource agent reports",
        f"{CLEARED} form=node",
        "resource",
        "node",
    ),
    "fatal-error": ("[changes] Correct the parameters of the resource", CLEARED, "resource"),
    "on-fail": ("[changes] Check the service and fix the cause of its failure", CLEARED, "resource"),
    "unclean": ("[asks] Check whether the node has been fenced", "@show-fencing-history"),
    "quorum": ("[asks] Check which nodes or votes are missing", "@show-quorum"),
    "ticket": (
        "[asks] Check which site holds the ticket. If no other site has it, see `pcmklog explain grant-ticket`",
        "@show-tickets",
    ),
    "no-promotion-score": (
        (
            "[reads] Only the resource agent sets the promotion score. Find out why the agent does not trust any copy, "
            "and compare the node attributes"
        ),
        "@show-attributes",
    ),
}


def lift_step(reason: Reason, cib: Cib, former_value: str = "") -> str | None:
    """Return a step of advice, without its number, that lifts a root reason; None if there is none to give.

    `former_value` is that of an attribute that the node has lost.
    """
    kind = "" if reason.after else reason.kind
    if kind == "rule" and former_value:
        return _give_attribute(reason, cib, [name for name in reason.attributes if name[:1] != "#"], former_value)
    if kind in LIFTERS and (step := LIFTERS[kind](reason, cib)):
        return step
    if kind not in STEPS:
        return None
    sentence, command, *names = STEPS[kind]
    known = {"resource": reason.subject or reason.resource, "node": reason.node or ""}
    return _write_step(sentence, command, **{name: known[name] for name in names})


def write_last_resort(reason: Reason, cib: Cib) -> str | None:
    """Return a step that lifts a root reason at the cost of data, for the case that `lift_step` cannot be followed."""
    if (fence := _find_drbd_fence(reason, cib)) is None:
        return None
    if not _find_absent_current(fence, cib):
        sentence = (
            "[loses-data: drbd-fence] Remove the constraint, and configure crm-unfence-peer in DRBD, "
            "which does that after each resync"
        )
        return _write_step(sentence, "@remove-stale-drbd-fence", constraint=reason.subject)
    sentence = "[loses-data: drbd-fence] If the current copy cannot be recovered, continue with the outdated copy"
    return _write_step(sentence, "@remove-drbd-fence", constraint=reason.subject)


def _write_step(sentence: str, command: str, **arguments: str) -> str:
    """Names stay out of the sentence, and one that is not plain stays a placeholder: the step is read as a template."""
    given = (f"{name}={value if SAFE_NAME.fullmatch(value) else ''}" for name, value in arguments.items())
    reference = " ".join((command, *given))
    if command.startswith("@goal"):
        return f"{sentence}.\n   {reference}" if sentence else reference
    return f"{sentence}:\n   {reference}" if command else f"{sentence}."


def _name_setting(reason: Reason, cib: Cib) -> str:
    pair = cib.elements.get(reason.ids[0])
    return pair.get("name") if pair else ""


def _lift_switch(reason: Reason, cib: Cib) -> str:
    """Return the goal for resources that are disabled or unmanaged."""
    if reason.subject == "crm_config":
        return MANAGED if reason.kind == "unmanaged" else f"{ENABLED} form=all"
    if reason.subject == "rsc_defaults":
        return _write_step("[goal] the resource defaults no longer have this setting, unless it is intended", "")
    if reason.kind == "target-role":
        return _write_step("", ENABLED, resource=reason.subject)
    name = _name_setting(reason, cib)
    value = "true" if name == "is-managed" else "false"
    return _write_step("", f"{MANAGED} form=resource", resource=reason.subject, name=name, value=value)


def _lift_instance_limit(reason: Reason, cib: Cib) -> str:
    if not (name := _name_setting(reason, cib)):
        return _write_step("[changes] Raise the number of replicas of the bundle", "")
    sentence = "If this setting is no longer intended, change it"
    value = {"clone-max": str(len(cib.nodes)), "promoted-max": "1", "master-max": "1"}.get(name, "")
    if reason.subject == "rsc_defaults":
        return _write_step(sentence, "@set-resource-default", name=name, value=value)
    return _write_step(sentence, "@set-meta-attribute", resource=reason.subject, name=name, value=value)


def _is_awaited_by_guest(resource: str, node: str, cib: Cib) -> bool:
    """Return whether a node is a guest whose machine or container starts only after a resource."""
    connection = cib.implicit.get(node)
    return connection is not None and is_ordered_after(cib, connection.container, resource)


def _lift_location(reason: Reason, cib: Cib) -> str:
    node = reason.node or ""
    resource = cib.elements[reason.subject].get("rsc") if reason.subject in cib.elements else ""
    if _is_awaited_by_guest(reason.resource, node, cib):
        return _write_step("[reads] Keep this constraint, because the guest node starts only after this resource", "")
    if reason.subject == f"cli-ban-{resource}-on-{node}":
        return _write_step(
            "Clear the ban left behind by a move or ban command", "@clear-ban", resource=resource, node=node
        )
    if fence := _find_drbd_fence(reason, cib):
        return _restore_current_copy(fence, node, cib)
    return _lift_by_attribute(reason, cib) or _write_step(
        "If the constraint is no longer wanted, remove it", "@remove-location", constraint=reason.subject
    )


def _lift_by_attribute(reason: Reason, cib: Cib) -> str | None:
    """Return the step for a rule that tests a node attribute."""
    tested = [name for name in reason.attributes if not name.startswith("#")]
    if any(is_measured(cib, name) for name in tested):
        sentence = "[asks] Find out what should set the attribute, such as a ping resource, and why"
        return _write_step(sentence, "@show-attributes")
    if any(is_agent_attribute(cib, name) for name in reason.attributes):
        return _write_step(AGENT_ATTRIBUTE, "@show-attributes")
    return _give_attribute(reason, cib, tested) if tested else None


def _give_attribute(reason: Reason, cib: Cib, tested: list[str], former_value: str = "") -> str:
    """Return the step that sets an attribute for good, also on the peers that would lose theirs at a restart."""
    node = reason.node or ""
    own = cib.nodes[node].attributes if node in cib.nodes else Values()
    name = next((one for one in tested if one not in own), tested[0])
    if name in own and own[name].owner == "status":  # it overrides a permanent one
        return _write_step("[asks] Find out who gave the transient attribute this value, and why", "@show-attributes")
    is_plain = len(tested) == 1 or name not in own
    value = _find_required_value(reason.subject, name, cib) or former_value
    value = (value or _find_allowed_value(reason.subject, name, cib)) * is_plain
    sentence = "Set the node attribute that the rule requires"
    steps = [_write_step(sentence, "@set-node-attribute", node=node, name=name, value=value)]
    held = ((one.name, one.attributes[name]) for one in cib.nodes.values() if name in one.attributes)
    for peer, found in [pair for pair in held if pair[1].owner == "status"][:MAX_PEERS]:
        sentence = "Make the attribute permanent on any node that would lose it at a restart"
        steps.append(_write_step(sentence, "@set-node-attribute", node=peer, name=name, value=found.value))
    return "\n   ".join(steps)


def _find_required_value(constraint: str, attribute: str, cib: Cib) -> str:
    """Return the value of an attribute without which the rule of a constraint bans a node, if it names only one."""
    rules = (one.rule for one in cib.locations if one.id == constraint and one.rule and one.score < 0)
    tests = (one for rule in rules for one in rule.children if one.get("attribute") == attribute)
    values = {one.get("value") for one in tests if one.get("operation") == "ne" and not one.get("value-source")}
    return values.pop() if len(values) == 1 else ""


def _find_allowed_value(constraint: str, attribute: str, cib: Cib) -> str:
    """Return the value of an attribute on the nodes that a constraint allows, if they agree."""
    banned = {node for one in cib.locations if one.id == constraint for node, score in one.scores.items() if score < 0}
    values = {node.attributes.text(attribute) for node in cib.nodes.values() if node.name not in banned}
    return values.pop() if len(values) == 1 else ""


def _find_drbd_fence(reason: Reason, cib: Cib) -> Location | None:
    if reason.kind != "rule" or reason.after:
        return None
    return next((one for one in cib.locations if one.id == reason.subject and is_drbd_fence(cib, one)), None)


def _find_absent_current(fence: Location, cib: Cib) -> str | None:
    """Return a node with the current data, if all of them are offline; the constraint spares those nodes."""
    current = [node for node in cib.nodes.values() if node.kind == "cluster" and node.name not in fence.scores]
    return current[0].name if current and not any(read_node_state(cib, node).is_online for node in current) else None


def _restore_current_copy(fence: Location, outdated: str, cib: Cib) -> str:
    if current := _find_absent_current(fence, cib):
        return _write_step(
            f"[reads] {OUTDATED} The node with the current data is not in the cluster", "@goal node-runs", node=current
        )
    sentence = (
        f"[reads] {OUTDATED} Remove the constraint manually only if both copies are connected and UpToDate. "
        "The command is in `pcmklog why`. Check the state of the copies"
    )
    return _write_step(sentence, "@show-drbd", node=outdated)


def _lift_node_state(reason: Reason, cib: Cib) -> str | None:
    if reason.kind == "standby" and reason.subject:
        return lift_step(reason._replace(kind="fail-count"), cib)
    node = cib.nodes[reason.subject or reason.node or ""]
    if reason.kind == "offline":
        goal = "@goal node-runs when='After you have found out why the node is down'"
        return _write_step("", goal, node=node.name) if node.kind == "cluster" else None
    if reason.kind == "standby" and is_agent_standby(node):
        sentence = (
            "[reads] Wait for the platform's scheduled event to finish. A resource agent put the node in standby mode "
            "for that event, and ends standby mode afterwards. Check the state of the event"
        )
        return _write_step(sentence, "@show-attributes")
    if not node.attributes.flag(reason.kind):  # a remote node whose connection is unmanaged
        return _write_step("[goal] the cluster manages the connection to the node again", "")
    is_transient = node.attributes[reason.kind].owner == "status"
    if reason.kind == "standby":
        return _write_step("", f"@goal standby-ended {'form=transient' if is_transient else 'note=no'}", node=node.name)
    transient = "[goal] the node's transient maintenance attribute is removed when the work is done."
    return transient if is_transient else _write_step("", f"{MANAGED} form=node", node=node.name)


def _lift_fencing(reason: Reason, _cib: Cib) -> str:
    if reason.subject:
        return _write_step("[goal: confirm-fencing] fencing works again, or the node is confirmed to be off", "")
    return _write_step("Configure a fence device", "@create-fence-device")


def _lift_shutdown_lock(_reason: Reason, _cib: Cib) -> str:
    sentence = (
        "Disable the lock, so that another node takes over. To keep the lock for short reboots, "
        "set shutdown-lock-limit "
        "instead"
    )
    return _write_step(sentence, "@set-property", property="shutdown-lock", value="false")


def _lift_anti_colocation(reason: Reason, cib: Cib) -> str:
    element = cib.elements.get(reason.subject)
    if element is None or element.children:  # its sets may have scores of their own
        return _write_step(
            "If the resources may share a node, remove the constraint", "@remove-colocation", constraint=reason.subject
        )
    sentence = "Give the constraint a finite score, or remove it. The resources then share a node if no other is left"
    return _write_step(sentence, "@soften-anti-colocation", constraint=reason.subject)


def _lift_opt_in(reason: Reason, cib: Cib) -> str:
    top = [*cib.ancestors(cib.resources.get(reason.resource) or cib.implicit[reason.resource])][-1]
    online = (name for name, node in cib.nodes.items() if read_node_state(cib, node).is_online)
    is_exclusive = any(one.is_exclusive and one.id in reason.ids for one in cib.locations)
    return _write_step(
        "Add a location constraint that allows the resource on the node",
        "@allow-on-exclusive-node" if is_exclusive else "@allow-on-node",
        resource=top.id,
        node=reason.node or next(online, ""),
    )


def _lift_utilization(reason: Reason, cib: Cib) -> str:
    """The capacity has to do for what runs on the node, and for all that waits for a place."""
    placement, node = explain(cib), reason.node or ""
    name = cib.elements[reason.ids[0]].get("name") if reason.ids[0] in cib.elements else ""
    waiting = (one for one in placement.resources if placement.is_blocked(one))
    guests = {one for one in waiting if all(each.kind != "target-role" for each in placement.reasons(one))}
    guests.update(one for one, state in placement.resources.items() if node in state.running_on)
    needed = sum(cib.resources[one].utilization.number(name) for one in guests)
    is_enough = needed > cib.nodes[node].utilization.number(name)
    sentence = (
        "If the resources' requirements or placement-strategy were set by mistake, correct those. "
        "Otherwise raise the capacity"
    )
    return _write_step(sentence, "@set-node-capacity", node=node, name=name, value=str(needed) * is_enough)


def _lift_health(reason: Reason, cib: Cib) -> str:
    node = cib.nodes[reason.node or ""]
    attribute = next(one for one in node.attributes.values() if one.id in reason.ids)
    if any(one.meta.flag("allow-unhealthy-nodes") for one in cib.resources.values()):  # as a health agent should be
        return _write_step(
            "[changes] Fix the problem that the health agent reports. The agent then resets the attribute",
            "@show-attributes",
        )
    sentence = (
        "Repair what the health attribute reports, if that problem still exists. Then delete the attribute, "
        "because no health agent can run on an unhealthy node to reset it"
    )
    command = "@delete-transient-attribute" if attribute.owner == "status" else "@delete-node-attribute"
    return _write_step(sentence, command, node=node.name, name=attribute.name)


def _is_granted(ticket: str, cib: Cib) -> bool:
    states = cib.root.find_all("status", "tickets", "ticket_state")
    return any(one.id == ticket and parse_bool(one.get("granted")) for one in states)


def _lift_ticket(reason: Reason, cib: Cib) -> str | None:
    if _is_granted(reason.subject, cib):
        return _write_step("[goal: grant-ticket] the ticket is no longer in standby mode", "")
    if any(resource.agent_type == "booth-site" for resource in cib.resources.values()):
        return None
    sentence = (
        "[interrupts] Confirm that no other site holds the ticket or runs its resources, and that this site has the "
        "data to keep. Only then grant the ticket to this site, with the tool that manages the ticket"
    )
    return _write_step(sentence, "")


LIFTERS: dict[str, Callable[[Reason, Cib], str | None]] = {
    **dict.fromkeys(("target-role", "unmanaged", "stop-all"), _lift_switch),
    "clone-max": _lift_instance_limit,
    **dict.fromkeys(("ban", "rule"), _lift_location),
    **dict.fromkeys(("standby", "maintenance", "offline"), _lift_node_state),
    "fencing": _lift_fencing,
    "shutdown-lock": _lift_shutdown_lock,
    "anti-colocation": _lift_anti_colocation,
    "opt-in": _lift_opt_in,
    "utilization": _lift_utilization,
    "health": _lift_health,
    "ticket": _lift_ticket,
}
"""The kinds of reasons whose step depends on the CIB."""
