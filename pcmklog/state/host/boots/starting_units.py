"""Find the units that systemd was still starting at a time, and those for which another unit was waiting."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S, SYSLOG_START_S
from pcmklog.state.host.boots.boot_history import read_boot_history
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.store import Store

MAX_UNIT_START_S = 900.0  # a unit that takes longer is a job, or the line on its end was lost


class StartingUnit(NamedTuple):
    """A unit that was still starting.  `step` is its first line, and `end` is the line that ended the start, if any."""

    step: UnitChange
    end: UnitChange | None

    @property
    def began(self) -> float | None:
        return self.step.ts if self.step.action == "starting" else None

    @property
    def finished(self) -> float | None:
        return self.end.ts if self.end and self.end.action in ("started", "finished", "deactivated") else None


def find_start_range(store: Store, node: str, at: float) -> tuple[float, float]:
    """Return the time range around a time in which units may have started.  It extends into no other boot."""
    boots = [boot.ts - SYSLOG_START_S for boot in read_boot_history(store) if boot.node == node]
    since = max((ts for ts in boots if ts <= at), default=-inf)
    until = min((ts for ts in boots if ts > at), default=inf)
    return max(since, at - MAX_UNIT_START_S), min(until, at + MAX_UNIT_START_S)


def list_starting_units(store: Store, node: str, at: float) -> list[StartingUnit]:
    """Return the units and mounts that systemd had begun to start before a time, and had not finished starting."""
    since, until = find_start_range(store, node, at)
    steps = read_unit_changes(store, node, since, until, with_mounts=True)
    has_booted_recently = since > at - MAX_UNIT_START_S
    if not has_booted_recently:
        # Without a later line, the unit may have started long ago in a gap of the log.
        return [unit for unit in _pair_steps(steps, at) if unit.end]
    # Once systemd has reported the end of the boot, a start counts only if a later line ends it.
    has_boot_ended = any(boot.is_exact for boot in list_boot_spans(store, node, since, at))
    return [*(unit for unit in _pair_steps(steps, at) if unit.end or not has_boot_ended), *_find_late_ends(steps, at)]


def _pair_steps(steps: Sequence[UnitChange], at: float) -> Iterator[StartingUnit]:
    """Yield the units whose last line up to a time is "Starting", each with its next line."""
    last = {step.name: step for step in steps if step.ts <= at}
    started = {step.name: step.ts for step in steps if step.ts <= at and step.action == "started"}
    following = {step.name: step for step in reversed(steps) if step.ts > at}
    for name, step in last.items():
        end = following.get(name)
        is_restarted = end is not None and end.action == "starting"
        # Old versions of systemd log "Starting" just after "Started" for a unit that is ready at once.
        is_reversed = step.ts - started.get(name, -inf) <= ROUNDING_S
        if step.action == "starting" and not (is_restarted or is_reversed):
            yield StartingUnit(step, end)


def _find_late_ends(steps: Sequence[UnitChange], at: float) -> Iterator[StartingUnit]:
    """Yield the units whose first line is the end of their start.  They began before the logger of that boot did."""
    first = {step.name: step for step in reversed(steps)}
    for step in steps:
        if step is first[step.name] and step.action == "finished" and step.ts > at:
            yield StartingUnit(step, step)


def list_awaited_units(changes: Sequence[UnitChange], unit: str, judged: float) -> list[UnitChange]:
    """Return the starts of other units for which `unit` may have been waiting at the time `judged`.

    `changes` begin with the request to start `unit`.  The result is empty if systemd had already logged a step of
    `unit` or the failure of a unit, or if an awaited unit failed later.  In those cases `unit` did not merely wait.
    """
    before = [change for change in changes if change.ts <= judged and not change.is_base_system]
    if any(change.unit == unit or change.action == "failed" for change in before):
        return []
    last = {change.name: change for change in before if not change.is_controlled}
    awaited = [change for change in last.values() if change.action == "starting"]
    failed = {change.name for change in changes if change.action == "failed"}
    return awaited if failed.isdisjoint(change.name for change in awaited) else []
