"""Orders between the stack and its host that nothing enforces, as the last logged boot and shutdown show.

A race that did no harm is a remark: a drop-in may exist without being in the bundle, and a resource may do without
what it names.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import QUIET_MARGIN_S, SAME_MOMENT_S
from pcmklog.parsers.cib.model import Resource
from pcmklog.parsers.inventory.unit_properties import UNIT_NAME, name_mount
from pcmklog.rules.checks.orders import list_named_things
from pcmklog.rules.checks.setup import MissedOrder, Setup, Trap, Traps, UndecidedError
from pcmklog.state.host.boots.boot_spans import BootSpan, find_last_boot
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.boots.unit_jobs import UnitJob, find_phase, read_unit_jobs
from pcmklog.state.host.boots.unit_names import describe_unit
from pcmklog.state.host.boots.unit_order import COROSYNC, PACEMAKER, find_opposite_order, get_unit_order
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.collected.inventory import Inventory, find_inventory
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.placement.needs import list_provided
from pcmklog.state.resources.outside.units import map_units
from pcmklog.state.sequences.units import identify_unit
from pcmklog.store import Store
from pcmklog.words import clock, day

NARROW_LEAD_S = 5.0  # a lead that the next boot may not have
LATE_LINK_S = 30.0  # a link that comes up later has nothing to do with the boot
LOOPBACK = r"(?:localhost|127\.\d+\.\d+\.\d+|\[?::1\]?)"
LOCAL_HOST = compile_lazily(rf"{LOOPBACK}$")
LOCAL_PORT = compile_lazily(rf"(?<![\w.]){LOOPBACK}:(\d{{1,5}})\b")
SOCKET = compile_lazily(r"/run/([\w-]+)(?:/[\w./-]{0,100})?\.sock(?:et)?\b")
UNIT = compile_lazily(r"(?<![\w.-])([\w-]+)\.service\b")
Span = tuple[float, float] | None

STARTS = 2  # one may be chance


class Race(NamedTuple):
    """A step of a unit that was not kept apart from Pacemaker's, and the clause that says so."""

    step: UnitChange
    text: str


def check_lucky_orders(setup: Setup) -> Traps:
    """Find the units that were missed in a reboot, and those in use and the network where they raced with the stack."""
    store, traps = setup.store, {("", unit): trap for unit, trap in _list_missed_orders(setup)}
    boots = {node: find_last_boot(store, node) for node in setup.node_names}
    for node, boot in boots.items():
        if boot and (trap := _find_late_link(store, node, boot)):
            traps[node, "network"] = trap
        for resource, tie, race in _list_races(setup, node, boot):
            step = race.step
            text = (
                f"{tie}. On {node} ({day(step.ts)} {clock(step.ts)}) "
                f"{race.text}; the bundle shows no drop-in that orders the two."
            )
            values = {"unit": step.unit, "resource": resource.id}
            trap = Trap(text, (step.proof,), (resource.id,), values, is_remark=True)
            traps.setdefault(("", step.name), avoid_cycle(store, trap, node, step.name))
    if not traps and not any(boots.values()):
        raise UndecidedError("the log of a boot, with the lines of systemd, is not in the bundle")
    return list(traps.values())


def _find_late_link(store: Store, node: str, boot: BootSpan) -> Trap | None:
    """Return a remark if Corosync was started before the first link of its node was up."""
    events = store.dated_events("corosync.started", "kernel.link_up", node=node)
    near = [one for one in events if boot.began <= one.ts <= boot.ended + LATE_LINK_S]
    first = {one.kind: one for one in sorted(near, key=lambda one: -one.ts)}
    start, link = first.get("corosync.started"), first.get("kernel.link_up")
    if not (start and link and start.ts <= boot.ended and start.ts < link.ts):
        return None
    text = (
        f"At the boot of {node} on {day(start.ts)}, Corosync started at {clock(start.ts)}, and the first link that the "
        f"kernel logged ({link.fields.get('interface')}) came up {link.ts - start.ts:.1f} s later."
    )
    return Trap(text, (link.id, start.id), values={"node": node}, cause="network", is_remark=True)


def _list_races(setup: Setup, node: str, boot: BootSpan | None) -> Iterator[tuple[Resource, str, Race]]:
    """Yield the resources that race with a unit on a node, each with the sentence on what ties them."""
    store = setup.store
    resources = [one for one in setup.primitives if one.parameters] if setup.placement else []
    has_ports = any(_list_local_ports(one) for one in resources)
    inventory = find_inventory(store, node) if has_ports else Inventory()
    ties = [(one, *tie) for one in resources for tie in list_named_programs(one, inventory)]
    mounted = {value for one in resources for _, value in list_provided(one)}  # by the cluster itself
    ties += ((one, name, folder) for one in resources for name, folder in _list_folders(one) if folder not in mounted)
    units = map_units(store) if setup.placement else {}
    changes = read_unit_changes(store, node, -inf, inf, with_mounts=True) if ties or units else []
    pacemaker = [one for one in changes if identify_unit(one.name) == "Pacemaker"]
    stops = (find_host_shutdown(store, node, one.ts) for one in reversed(pacemaker) if one.action == "stopping")
    shutdown = next(filter(None, stops), None)
    managed = {unit for own in units.values() for unit in own}
    others = [one for one in changes if one.unit not in managed and not one.is_controlled]
    spans = (
        (boot.began, boot.ended) if boot else None,
        (shutdown.began - SAME_MOMENT_S, shutdown.until) if shutdown else None,
    )
    races = {name: _find_race_of(name, others, pacemaker, spans) for name in {name for _, _, name in ties}}
    for resource, parameter, name in ties:
        if (race := races[name]) and not _is_settled(store, race.step, name):
            yield resource, f"{resource.id} refers to {describe_unit(race.step.name)} in {parameter}", race
    for resource in setup.primitives if units and others and any(spans) else ():
        for name in sorted(_find_start_programs(store, changes, units.get(resource.id, ()))):
            race = _find_race_of(name, others, pacemaker, spans)
            if race and not _is_settled(store, race.step, name):
                unit = describe_unit(race.step.name)
                tie = f"{resource.id} seems to use {unit}: the program {name} logs during its starts"
                yield resource, tie, race


def _is_settled(store: Store, step: UnitChange, program: str) -> bool:
    """Return whether Pacemaker now waits for a unit; one that the log only describes may be named like its program."""
    return is_ordered(store, step.node, step.unit or f"{program}.service")


def _find_race_of(
    name: str, changes: Sequence[UnitChange], pacemaker: Sequence[UnitChange], spans: tuple[Span, Span]
) -> Race | None:
    """Return the race of a program or a mount point.  A short lead is none for a mount: most precede all services."""
    if name.startswith("/"):
        unit = name_mount(name)
        own = [one for one in changes if one.unit == unit]
        return find_race(own, pacemaker, *spans, close_s=-1)
    return find_race([one for one in changes if _runs_program(one, name) and not one.is_base_system], pacemaker, *spans)


def _list_folders(resource: Resource) -> Iterator[tuple[str, str]]:
    """Yield the parameters with a path, each with all that may be its mount point."""
    for name, value in resource.parameters.items():
        for things in list_named_things(value.value):
            yield from ((name, folder) for kind, folder in things if kind == "path" and folder != "/")


def _list_local_ports(resource: Resource) -> list[tuple[str, str]]:
    """Return the parameters with a port of this host: behind a loopback address, or beside one."""
    values = {name: value.value for name, value in resource.parameters.items()}
    ports = [(name, port) for name, text in values.items() for port in LOCAL_PORT.findall(text)]
    if any(map(LOCAL_HOST.match, values.values())):
        ports += ((name, text) for name, text in values.items() if name.endswith("port") and text.isdecimal())
    return ports


def list_named_programs(resource: Resource, inventory: Inventory) -> Iterator[tuple[str, str]]:
    """Yield the parameters that name a program of the host, each with that: by its unit, its socket or its port."""
    for name, value in resource.parameters.items():
        yield from ((name, program) for form in (UNIT, SOCKET) for program in form.findall(value.value))
    for name, port in _list_local_ports(resource):
        listeners = [one.program for one in inventory.listeners or () if str(one.port) == port and one.program]
        started = (one.program for one in inventory.processes or () if port in re.split(r"[\s=:]", one.command))
        yield from ((name, program) for program in dict.fromkeys(listeners or started))


def _runs_program(change: UnitChange, program: str) -> bool:
    if change.unit:
        name, _, kind = change.unit.rpartition(".")
        return kind == "service" and program in (name, f"{name}d", re.split(r"[-@]", name)[0])
    return program.lower() in change.description.lower().split()


def find_race(
    own: Sequence[UnitChange],
    pacemaker: Sequence[UnitChange],
    boot: Span,
    shutdown: Span,
    close_s: float = NARROW_LEAD_S,
) -> Race | None:
    """Return what shows that a unit is not ordered before Pacemaker, in a boot or in a shutdown.

    A unit that is ordered starts just before Pacemaker too, so a short lead counts only without a shutdown that tells.
    """
    stop = _find_step(own, shutdown, "stopping", "stopped")
    end = _find_step(pacemaker, shutdown, "stopped", "deactivated", "failed")
    if stop and (end is None or stop.ts < end.ts):
        return Race(stop, "a shutdown stopped it while Pacemaker was still running")
    ready, start = _find_step(own, boot, "started", "finished"), _find_step(pacemaker, boot, "starting", "started")
    if ready and start and ready.ts > start.ts:
        return Race(ready, f"a boot had it ready only {ready.ts - start.ts:.1f} s after the start of Pacemaker")
    if ready and start and not stop and start.ts - ready.ts <= close_s:
        return Race(ready, f"a boot had it ready only {start.ts - ready.ts:.1f} s before the start of Pacemaker")
    return None


def _find_step(changes: Sequence[UnitChange], span: Span, *actions: str) -> UnitChange | None:
    return next((one for one in changes if span and span[0] <= one.ts <= span[1] and one.action in actions), None)


def _find_start_programs(store: Store, changes: Sequence[UnitChange], units: Collection[str]) -> set[str]:
    """Return the programs that logged in each of the last starts of these units among the changes of one node."""
    starts = [*_list_starts(changes, units)][-STARTS:]
    if len(starts) < STARTS:
        return set()
    return set.intersection(*(_list_programs(store, *start) for start in starts))


def _list_starts(changes: Sequence[UnitChange], units: Collection[str]) -> Iterator[tuple[str, float, float]]:
    """Yield node, begin and end of each start by the cluster that succeeded."""
    own = [one for one in changes if one.unit in units and one.is_controlled]
    for first, second in pairwise(own):
        if (first.action, second.action) == ("starting", "started"):
            yield first.node, first.ts, second.ts


def _list_programs(store: Store, node: str, began: float, ended: float) -> set[str]:
    lines = read_lines(store, node, began - QUIET_MARGIN_S, ended + QUIET_MARGIN_S)
    outside = {one.program for one in lines if not began <= one.ts <= ended}
    return {one.program for one in lines if one.program} - outside


def _list_missed_orders(setup: Setup) -> Iterator[tuple[str, Trap]]:
    """Yield the units of the last such faults with their traps, unless a drop-in or the cluster now orders them."""
    store = setup.store
    last = {(one.unit, one.resource): one for one in sorted(setup.missed_orders, key=lambda one: one.ts)}
    managed = {unit for units in map_units(store).values() for unit in units} if last else set()
    for one in last.values():
        is_removed = setup.placement and not one.is_of_corosync and one.resource not in setup.cib.resources
        later = COROSYNC if one.is_of_corosync else PACEMAKER
        if not (is_removed or one.unit in managed or is_ordered(store, one.node, one.unit, later)):
            trap = _make_trap(one, has_held=_has_held_since(store, one))
            yield one.unit, avoid_cycle(store, trap, one.node, one.unit, later)


def _make_trap(missed: MissedOrder, *, has_held: bool) -> Trap:
    what = "was ready too late" if missed.phase == "boot" else "was stopped too early"
    needs = "needs" if missed.is_proven else "may need"
    outlook = (
        f"The last {missed.phase} had the right order, but the bundle shows no drop-in that enforces it."
        if has_held
        else "The bundle shows no drop-in that orders the two, so the next reboot may fail in the same way."
    )
    text = (
        f"{missed.resource} {needs} {describe_unit(missed.unit)}, which {what} in a {missed.phase} of {missed.node} "
        f"({day(missed.ts)} {clock(missed.ts)}). {outlook}"
    )
    values = {"unit": missed.unit if UNIT_NAME.fullmatch(missed.unit) else "", "resource": missed.resource}
    ids, cause = ((), "corosync") if missed.is_of_corosync else ((missed.resource,), "")
    return Trap(text, missed.proofs, ids, values, cause=cause, is_remark=has_held or not missed.is_proven)


def _has_held_since(store: Store, missed: MissedOrder) -> bool:
    """Return whether the node's last boot, or last shutdown, came after the fault and had the right order."""
    daemon = "Corosync" if missed.is_of_corosync else "Pacemaker"
    failed = find_phase(store, missed.node, missed.ts)
    changes = read_unit_changes(store, missed.node, failed.until if failed else missed.ts, inf)
    action = "started" if missed.phase == "boot" else "stopping"
    times = (one.ts for one in reversed(changes) if one.action == action and identify_unit(one.name) == daemon)
    phases = (find_phase(store, missed.node, ts) for ts in times)
    phase = next((one for one in phases if one and one.kind == missed.phase and one != failed), None)
    jobs = read_unit_jobs(store, phase) if phase else []
    needed = next((one for one in jobs if one.key == missed.unit), None)
    stack = next((one for one in jobs if identify_unit(one.key) == daemon), None)
    return bool(needed and stack and _is_in_order(needed, stack, missed.phase))


def _is_in_order(needed: UnitJob, stack: UnitJob, phase: str) -> bool:
    return needed.done <= stack.began if phase == "boot" else stack.done <= needed.began


def is_ordered(store: Store, node: str, name: str, daemon: str = PACEMAKER) -> bool:
    """Return whether a daemon waits for a unit."""
    return get_unit_order(store, node).enforces(name, daemon)


def avoid_cycle(store: Store, trap: Trap, node: str, name: str, daemon: str = PACEMAKER) -> Trap:
    """Return a trap with other advice if the drop-in for a unit would close an ordering cycle."""
    opposite = find_opposite_order(store, node, name, daemon)
    return trap._replace(cause="cycle", values={**trap.values, **opposite.values}) if opposite else trap
