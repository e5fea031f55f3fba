"""Stops of Pacemaker that systemd began because another unit ended or began."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import BASELINE_S, DIRECT_COMMAND_S, QUIET_MARGIN_S, ROUNDING_S
from pcmklog.model import Event
from pcmklog.state.divergence.exits import find_daemon_by_unit
from pcmklog.state.host.actions.activities import read_activities
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.boots.unit_order import COROSYNC, PACEMAKER, get_unit_order
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.sequences.units import identify_unit, name_service
from pcmklog.store import Store

BOUND_STOP_S = 0.02  # from the end of a unit to the stop of one that is bound to it


def list_bound_stops(store: Store) -> Iterator[tuple[UnitChange, Event]]:
    """Yield the units that ended by themselves, each with the stop of Pacemaker that systemd began at once.

    If Pacemaker had only just been started, a service counts too whose own start came between the two.
    """
    for stop in store.events("unit.stopping"):
        if not (stop.node and stop.ts and name_service(stop) == "Pacemaker"):
            continue
        changes = _list_changes_before(store, stop.node, stop.ts)
        ends = [change for change in changes if _has_bound_end(store, change, stop.ts)]
        ends = ends or (_list_interrupting(changes, stop.ts) if stop.ts % 1 else [])
        if not ends or any(change.action == "stopping" for change in changes):
            continue
        acts = read_activities(store, stop.ts - DIRECT_COMMAND_S, stop.ts + ROUNDING_S)
        is_asked = any(is_command_of_kind(act.subject, "stops_cluster", "reboots") for act in acts)
        if not (is_asked or find_host_shutdown(store, stop.node, stop.ts)):
            yield ends[-1], stop


def _list_changes_before(store: Store, node: str, stopped: float) -> list[UnitChange]:
    """Return the steps of units before a stop of Pacemaker; within one second, the order of the lines decides."""
    changes = read_unit_changes(store, node, stopped - QUIET_MARGIN_S, stopped)
    own = (n for n, step in enumerate(changes) if step.action == "stopping" and identify_unit(step.name) == "Pacemaker")
    return changes[: max(own, default=0)]


def _has_bound_end(store: Store, change: UnitChange, stopped: float) -> bool:
    """Return whether a step is the end of a unit that explains a stop.

    Whole seconds leave room for chance, so they need the binding in a unit file, or a failure that is rare.
    """
    if change.action not in ("deactivated", "failed") or stopped - change.ts > ROUNDING_S:
        return False
    order = get_unit_order(store, change.node)
    if any(change.unit in order.get_bindings(unit) for unit in (PACEMAKER, COROSYNC)):
        return not find_daemon_by_unit(change.unit)
    if stopped - change.ts > BOUND_STOP_S or not (_is_other_service(change) or _is_lasting_mount(change)):
        return False
    return bool(stopped % 1) or _is_rare_failure(store, change)


def _is_rare_failure(store: Store, change: UnitChange) -> bool:
    earlier = read_unit_changes(store, change.node, change.ts - BASELINE_S, change.ts - ROUNDING_S)
    return change.action == "failed" and ("failed", change.unit) not in {(step.action, step.unit) for step in earlier}


def _list_interrupting(changes: Sequence[UnitChange], stopped: float) -> list[UnitChange]:
    started = (step.ts for step in changes if step.action == "started" and identify_unit(step.name) == "Pacemaker")
    since = max(started, default=inf)
    last = {
        step.name: step
        for step in changes
        if step.ts >= since >= stopped - DIRECT_COMMAND_S and _is_other_service(step)
    }
    running = [step for step in last.values() if step.action == "starting"]
    return running if len(running) == 1 else []


def _is_other_service(change: UnitChange) -> bool:
    return change.unit.endswith(".service") and not (change.is_base_system or find_daemon_by_unit(change.unit))


def _is_lasting_mount(change: UnitChange) -> bool:
    """Return whether the unit is a mount outside /run, where those of sessions and containers come and go."""
    return change.unit.endswith(".mount") and not change.unit.startswith("run-")
