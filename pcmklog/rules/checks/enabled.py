"""Traps in what the nodes start at boot: the units of the stack, and the services that only the cluster may start."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pcmklog.model import Line
from pcmklog.parsers.cib.model import Resource
from pcmklog.rules.checks.setup import Setup, Trap, Traps
from pcmklog.state.host.boots.boot_spans import BootSpan, find_last_boot
from pcmklog.state.host.boots.unit_states import map_unit_states
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.nodes.stacks import find_stack, has_pacemaker
from pcmklog.state.resources.outside.units import (
    UNIT_CLASSES,
    find_outside_start,
    list_units_of_agent,
    was_managed_before,
)
from pcmklog.state.sequences.units import identify_unit
from pcmklog.store import Store
from pcmklog.words import clock, day, listing

COROSYNC, PACEMAKER, CMAN, SBD, QDEVICE = STACK_UNITS = ("corosync", "pacemaker", "cman", "sbd", "corosync-qdevice")
SOURCES = "a list of enabled units or the log of a boot"
UNNAMED_NODE = "a node"
SAME_SETTINGS_S = 86400.0  # between two boots that are further apart, somebody may have changed all nodes


class AtBoot(NamedTuple):
    """Whether a node starts a unit at boot: by a list of units, or else as its last `boot` in the logs shows.

    It `is_doubtful` if that boot may be from before the cluster was set up.
    """

    node: str
    unit: str
    is_enabled: bool
    proof: int | Line
    boot: BootSpan | None = None
    is_doubtful: bool = False

    def __str__(self) -> str:
        if self.boot is None:
            return f"{self.unit} is {'enabled' if self.is_enabled else 'not enabled'} on {self.node}"
        when = f"{day(self.boot.ended)} {clock(self.boot.ended)}"
        verb = "started" if self.is_enabled else "did not start"
        return f"the last logged boot of {self.node} ({when}) {verb} {self.unit}"


Stack = Mapping[str, AtBoot]
"""The units of the stack on one node, as far as they are known."""


def check_stack_enabled(setup: Setup) -> Traps:
    """Find the nodes that come up with another stack than their peers, or with a part of it."""
    nodes, kind = setup.node_names, find_stack(setup.store)
    if not has_pacemaker(setup.store, kind) or kind == "heartbeat":
        return None
    main = COROSYNC if kind == "plugin-v0" else PACEMAKER  # that plugin starts Pacemaker's daemons itself
    stacks = {node: _read_stack(setup, node) for node in _add_unnamed_node(setup.store, nodes)}
    traps = [
        *(trap for stack in stacks.values() for trap in _find_missing_parts(setup, stack, main, kind)),
        *_find_differences([stack for stack in stacks.values() if not _lacks_pacemaker(stack, main)], main),
    ]
    known = [stack[main] for stack in stacks.values() if main in stack and not stack[main].is_doubtful]
    if not traps:
        setup.require_of_all_nodes(SOURCES, {one.node for one in known})
    if not traps and not any(one.is_enabled for one in known):
        text = "No node starts the cluster at boot; after a reboot or a fencing somebody has to start it."
        return [Trap(text, tuple(one.proof for one in known), cause="nowhere", is_remark=True)]
    return traps


def _add_unnamed_node(store: Store, nodes: list[str]) -> list[str]:
    """A list of units that is given as a single file is that of some node."""
    return [*nodes, UNNAMED_NODE] if set(map_unit_states(store)) == {None} else nodes


def _look_up(store: Store, node: str, unit: str) -> AtBoot | None:
    """Return what the lists say of a service; a timer may start it in place of the boot itself."""
    states = map_unit_states(store).get(None if node == UNNAMED_NODE else node, {})
    timer, service = states.get(f"{unit}.timer"), states.get(f"{unit}.service")
    state = timer if timer and timer.is_enabled else service
    return AtBoot(node, unit, state.is_enabled, state.proof) if state else None


def _read_stack(setup: Setup, node: str) -> Stack:
    listed = {unit: state for unit in STACK_UNITS if (state := _look_up(setup.store, node, unit))}
    if listed or not setup.reads_logs or (boot := find_last_boot(setup.store, node)) is None:
        return listed
    steps = read_unit_changes(setup.store, node, boot.began, boot.ended)
    changes = [one for one in steps if boot.includes(one.ts, one.proof)]
    return infer_stack(node, boot, changes, ran_before=_ran_before(setup.store, node, boot.began))


def _ran_before(store: Store, node: str, ts: float) -> bool:
    return any(run.node == node and (run.began or run.last or ts) < ts for run in store.table("life"))


def infer_stack(node: str, boot: BootSpan, changes: list[UnitChange], *, ran_before: bool) -> Stack:
    """Return what a boot shows of the stack.  That a unit is missing counts only where its start would be logged."""
    last = {_name_stack_unit(one): one for one in changes}
    stack = {unit: AtBoot(node, unit, True, last[unit].proof, boot) for unit in STACK_UNITS if unit in last}  # noqa: FBT003
    missing = []
    if any(one.is_base_system for one in changes) and all(last[unit].action == "started" for unit in stack):
        missing.append(PACEMAKER)  # it starts after the syslog daemon, and not at all if what it requires has failed
        if any(one.action == "starting" and _name_stack_unit(one) == COROSYNC for one in changes):
            missing += (SBD, QDEVICE)
    is_doubtful = not stack and not ran_before
    return {unit: AtBoot(node, unit, False, boot.event, boot, is_doubtful) for unit in missing} | stack  # noqa: FBT003


def _name_stack_unit(change: UnitChange) -> str:
    return (identify_unit(change.name) or change.unit.removesuffix(".service")).lower()


def _is(stack: Stack, unit: str, *, enabled: bool) -> bool:
    return unit in stack and stack[unit].is_enabled == enabled


def _lacks_pacemaker(stack: Stack, main: str) -> AtBoot | None:
    """Return the messaging layer of a node that starts it without Pacemaker."""
    layers = (stack[unit] for unit in (CMAN, COROSYNC) if _is(stack, unit, enabled=True))
    return next(layers, None) if main == PACEMAKER and _is(stack, PACEMAKER, enabled=False) else None


def _find_missing_parts(setup: Setup, stack: Stack, main: str, kind: str | None) -> Iterator[Trap]:
    """With systemd Pacemaker requires Corosync, and with CMAN its init script starts that; neither need be enabled."""
    if layer := _lacks_pacemaker(stack, main):
        yield _report_missing(layer, stack[PACEMAKER], "no pacemaker")
    if _is(stack, main, enabled=True):
        needed = {COROSYNC: kind == "plugin-v1", QDEVICE: _has_qdevice(setup)}
        for unit in (unit for unit, is_needed in needed.items() if is_needed and _is(stack, unit, enabled=False)):
            yield _report_missing(stack[main], stack[unit], "part")
    # sbd cannot be started by hand: it has to be enabled even where the cluster is not.
    if _is(stack, SBD, enabled=False) and setup.placement and setup.cib.properties.flag("have-watchdog"):
        off = stack[SBD]
        text = f"The cluster uses sbd (have-watchdog), but {off}."
        yield Trap(text, (off.proof,), values=_list_values(off), cause="part")


def _has_qdevice(setup: Setup) -> bool:
    return bool(setup.store.settings("corosync.conf")) and setup.has_qdevice


def _list_values(state: AtBoot) -> dict[str, str]:
    return {"unit": state.unit} | ({} if state.node == UNNAMED_NODE else {"node": state.node})


def _report_missing(present: AtBoot, missing: AtBoot, cause: str) -> Trap:
    text = f"{_begin_sentence(present)}, but not {missing.unit}."
    return Trap(text, (missing.proof, present.proof), values=_list_values(missing), cause=cause)


def _begin_sentence(state: AtBoot) -> str:
    """Only a clause that begins with the name of a unit keeps its small letter."""
    text = str(state)
    return text[0].upper() + text[1:] if state.boot else text


def _find_differences(stacks: list[Stack], unit: str) -> Iterator[Trap]:
    states = [stack[unit] for stack in stacks if unit in stack]
    enabled = [one for one in states if one.is_enabled]
    for off in (one for one in states if enabled and not one.is_enabled):
        peer = min(enabled, key=lambda one: _measure_gap(one, off))
        is_remark = off.is_doubtful or _measure_gap(peer, off) > SAME_SETTINGS_S
        text = f"{_begin_sentence(off)}, but {peer}."
        yield Trap(text, (off.proof, peer.proof), values=_list_values(off), is_remark=is_remark)


def _measure_gap(one: AtBoot, other: AtBoot) -> float:
    return abs(one.boot.ended - other.boot.ended) if one.boot and other.boot else 0.0


# ---------------------------------------------------------------------- managed services


def check_services_disabled(setup: Setup) -> Traps:
    """Find the units of resources that a boot starts as well."""
    managed = [(one, unit) for one in setup.primitives if _is_managed_on_host(setup, one) for unit in _list_units(one)]
    if not managed:
        return None
    nodes, traps = setup.node_names, []
    for resource, unit in managed:
        states = (_find_service(setup, node, resource, unit) for node in _add_unnamed_node(setup.store, nodes))
        if enabled := [one for one in states if one and one.is_enabled]:
            traps.append(_report_service(resource, enabled))
    if not traps:
        setup.require_of_all_nodes(SOURCES, {node for node in nodes if _shows_services(setup, node, managed)})
    return traps


def _is_managed_on_host(setup: Setup, resource: Resource) -> bool:
    is_in_bundle = any(one.kind == "bundle" for one in setup.cib.ancestors(resource))
    return resource.meta.flag("is-managed", default=True) and not is_in_bundle


def _list_units(resource: Resource) -> list[str]:
    units = list_units_of_agent(resource.agent.partition(":")[0], resource.agent_type)
    return [unit.removesuffix(".service") for unit in units]


def _find_service(setup: Setup, node: str, resource: Resource, unit: str) -> AtBoot | None:
    if (listed := _look_up(setup.store, node, unit)) or not setup.reads_logs:
        return listed
    boot = find_last_boot(setup.store, node)
    start = find_outside_start(setup.store, [resource.id], [node], boot.ended) if boot else None
    if boot is None or start is None or start.ts < boot.began or start.unit != f"{unit}.service":
        return None
    if start.ts == boot.ended and start.event > boot.event:  # by hand, in the second in which the boot ended
        return None
    is_doubtful = not was_managed_before(setup.store, resource.id, boot.began)
    return AtBoot(node, unit, is_enabled=True, proof=start.event, boot=boot, is_doubtful=is_doubtful)


def _shows_services(setup: Setup, node: str, managed: list[tuple[Resource, str]]) -> bool:
    """Return whether an enabled service would be seen.

    Services start after basic.target.  A syslog may lack the lines up to there, and an older systemd names no units.
    """
    if any(_look_up(setup.store, node, unit) for _, unit in managed):
        return True
    boot = find_last_boot(setup.store, node) if setup.reads_logs else None
    if boot is None:
        return False
    targets = setup.store.dated_events("systemd.target_reached", node=node)
    return any("basic.target" in one.text and boot.began <= one.ts <= boot.ended for one in targets)


def _report_service(resource: Resource, enabled: list[AtBoot]) -> Trap:
    """It is a remark for a clone, which runs there anyway, and for an agent, which may run another instance."""
    is_same = resource.agent.partition(":")[0] in UNIT_CLASSES
    is_doubtful = all(one.is_doubtful for one in enabled)
    unit = enabled[0].unit
    listed = [one.node for one in enabled if not one.boot]
    clauses = [f"{unit} is enabled on {listing(listed)}"] * bool(listed) + [str(one) for one in enabled if one.boot]
    doubt = " The resource may have been created since." if is_doubtful else ""
    return Trap(
        f"{resource.id} {'manages' if is_same else 'runs the program of'} {unit}, and {listing(clauses)}.{doubt}",
        tuple(one.proof for one in enabled),
        (resource.id,),
        {"unit": unit, "resource": resource.id},
        cause="" if is_same else "agent",
        is_remark=is_doubtful or resource.is_cloned or not is_same,
    )
