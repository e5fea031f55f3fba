"""Find the unit because of which systemd stopped or started another one.

With Requires=, PartOf= or BindsTo=, a stop or restart of one unit becomes a job for the other one too.  BindsTo= also
acts if the unit ends by itself.  systemd does not log that reason, but it runs the two jobs without a pause.

Source: systemd.unit(5); transaction_add_job_and_dependencies in src/core/transaction.c.
"""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import Line
from pcmklog.state.host.boots.unit_order import get_unit_order, list_unit_files
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.collected.outputs import number_lines
from pcmklog.state.sequences.units import identify_unit
from pcmklog.store import Store

STOPPING, STARTING = ("Requires", "PartOf", "BindsTo"), ("Requires", "Wants", "BindsTo")
SAME_TRANSACTION_S = 0.25  # between two jobs of one transaction
IMMEDIATE_S = 0.02  # the same, if nothing delays systemd
DEPENDENCY_SEARCH_S = 300.0  # around a stop or start, in which the other jobs of its transaction are read
ENDS = ("stopping", "stopped", "deactivated", "failed")


class Dependency(NamedTuple):
    """The step of the other unit.  The `directive` and its line are known if the bundle has the unit's settings."""

    step: UnitChange
    directive: str = ""
    line: Line | None = None

    @property
    def has_failed(self) -> bool:
        """Whether the other unit ended by itself, so that nobody asked for a stop."""
        return self.step.action in ("failed", "deactivated")


def list_stop_dependencies(store: Store, node: str, unit: str, at: float) -> list[Dependency]:
    """Return the units that went down together with a unit.  A declared or immediate one excludes the others."""
    steps = read_unit_changes(store, node, at - ROUNDING_S, at + DEPENDENCY_SEARCH_S, with_mounts=True)
    own = [step for step in steps if step.unit == unit and step.action in ("stopping", "stopped")]
    if not own:
        return []
    began, ended = own[0].ts, next((step.ts for step in own if step.action == "stopped"), own[0].ts)
    firsts = {step.name: step for step in reversed(steps) if step.action in ENDS and _is_other(step, unit)}
    declared = (_find_declaration(store, step, unit, step.unit, STOPPING) for step in firsts.values())
    if known := [found for found in declared if found and found.step.ts <= ended + ROUNDING_S]:
        return sorted(known, key=lambda found: found.step.ts)[:1]
    adjacent = [step for step in firsts.values() if _is_adjacent(step, began, ended)]
    immediate = [step for step in adjacent if _is_immediate(steps, step, unit)]
    return [Dependency(step) for step in immediate or adjacent]


def list_start_dependencies(store: Store, node: str, unit: str, at: float) -> list[Dependency]:
    """Return the first unit that was started together with a unit, and whose file pulls that unit in."""
    steps = read_unit_changes(store, node, at - DEPENDENCY_SEARCH_S, at + DEPENDENCY_SEARCH_S)
    starts = [step for step in steps if step.action in ("starting", "started", "finished")]
    own = [step.ts for step in starts if step.unit == unit and step.ts >= at - ROUNDING_S][:2]
    near = [step for step in starts if own and own[0] - ROUNDING_S <= step.ts <= own[-1] + ROUNDING_S]
    firsts = {step.name: step for step in reversed(near) if _is_other(step, unit)}
    declared = (_find_declaration(store, step, step.unit, unit, STARTING) for step in firsts.values())
    return [*filter(None, declared)][:1]


def _is_immediate(steps: Sequence[UnitChange], step: UnitChange, unit: str) -> bool:
    """Return whether no other step and no noticeable time lies between a step of a unit and this one."""
    place = steps.index(step)
    neighbours = [*steps[max(place - 1, 0) : place], *steps[place + 1 : place + 2]]
    return any(other.unit == unit and abs(other.ts - step.ts) <= IMMEDIATE_S for other in neighbours)


def _is_other(step: UnitChange, unit: str) -> bool:
    is_unit = not step.unit or step.unit.endswith((".service", ".mount"))
    return is_unit and step.unit != unit and not (step.is_base_system or identify_unit(step.name))


def _is_adjacent(step: UnitChange, began: float, ended: float) -> bool:
    """Return whether a job began with another one, or directly after it, as it does if the two are ordered."""
    return min(abs(step.ts - began), abs(step.ts - ended)) <= SAME_TRANSACTION_S


def _find_declaration(
    store: Store, step: UnitChange, dependent: str, needed: str, directives: Sequence[str]
) -> Dependency | None:
    known = get_unit_order(store, step.node).get_dependencies(dependent)
    directive = next((name for name in directives if (name, needed) in known), None)
    if directive is None:
        return None
    return Dependency(step, directive, next(_find_lines(store, step.node, dependent, directive, needed), None))


def _find_lines(store: Store, node: str, dependent: str, directive: str, needed: str) -> Iterator[Line]:
    setting = re.compile(rf"\s*{directive}\s*=(?:.*\s)?{re.escape(needed)}(?!\S)")
    for unit, source in list_unit_files(store):
        if unit == dependent and source.node in (node, None):
            yield from (proof for proof, text in number_lines(store, source) if setting.match(text))
