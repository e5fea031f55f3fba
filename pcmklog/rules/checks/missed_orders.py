"""Ordering faults that have happened, and that nothing in the bundle keeps from happening again."""

from collections.abc import Iterator
from math import inf

from pcmklog.parsers.inventory.unit_properties import UNIT_NAME
from pcmklog.rules.checks.drop_ins import avoid_cycle, is_ordered
from pcmklog.rules.checks.setup import MissedOrder, Setup, Trap
from pcmklog.state.host.boots.unit_jobs import UnitJob, find_phase, read_unit_jobs
from pcmklog.state.host.boots.unit_names import describe_unit
from pcmklog.state.host.boots.unit_order import COROSYNC, PACEMAKER
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.resources.outside.units import map_units
from pcmklog.state.sequences.units import identify_unit
from pcmklog.store import Store
from pcmklog.words import clock, day


def list_missed_orders(setup: Setup) -> Iterator[tuple[str, Trap]]:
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
