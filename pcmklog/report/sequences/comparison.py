"""Pair the single steps of startups or shutdowns by name, and label those that went wrong.

This is the detail behind the step table, for the JSON and CSV output and for the list of all logged steps.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.sequences.timing import (
    TimedSequence,
    add_faults,
    add_host_steps,
    build_timed_sequence,
    format_seconds,
    has_whole_second,
    list_broken_orders,
)
from pcmklog.report.sequences.types import BrokenOrder, Waterfall

LATE_SLACK_S = 5.0
"""A step that was done longer than this before a wait ended is not what was waited for."""


class StepCell(NamedTuple):
    """What became of one step in one startup or shutdown."""

    words: str
    mood: str
    row: Row | None = None  # the step as it was logged
    gap: float | None = None  # seconds since the step before, or the begin
    is_fault: bool = False  # a finding or a broken order shows it
    is_coarse: bool = False  # the time since the start is known only in whole seconds


class ComparisonTable(NamedTuple):
    """The name of each step with a cell for each sequence."""

    walks: tuple[TimedSequence, ...]
    rows: tuple[tuple[str, tuple[StepCell, ...]], ...]


NOT_LOGGED = StepCell("not in the logs", "quiet")
EXPECTED = StepCell("expected, not logged", "slow")


def compare_with_good(
    report: Report, name: str, good: str | None, waterfall: Waterfall | None = None
) -> ComparisonTable | None:
    """Return all steps of the sequence `name` and its host beside those of `good`; None if the report lacks it.

    Its `waterfall` adds the units and resources that the diagnosis found to matter.
    """
    rows = {row["id"]: row for row in facts.get_rows(report, "sequences")}
    if name not in rows:
        return None
    columns = (waterfall["failing"], waterfall["good"]) if waterfall else ()
    others = {column["id"]: column["steps"] for column in columns if column}
    walks = [
        build_timed_sequence(add_faults(add_host_steps(rows[own], others.get(own, ())), rows[own].get("faults", ())))
        for own in (name, good)
        if own and own in rows
    ]
    return compare_sequences(walks, waterfall["broken"] if waterfall else ())


def compare_sequences(walks: Sequence[TimedSequence], broken: Sequence[BrokenOrder] = ()) -> ComparisonTable:
    """Return sequences side by side, with the steps in the order of the first; it has also `broken` these orders."""
    orders = [list_broken_orders(walk.sequence) for walk in walks]
    orders[0] += broken
    steps, columns = _order_steps(walks, orders), []
    for walk, own in zip(walks, orders, strict=True):
        cells = dict(_cells(walk))
        columns.append([_mark_fault(step, cells.get(step, NOT_LOGGED), walk.sequence, own) for step in steps])
    return ComparisonTable(tuple(walks), tuple(zip(steps, zip(*columns, strict=True), strict=True)))


def _order_steps(walks: Sequence[TimedSequence], orders: Sequence[Sequence[BrokenOrder]]) -> list[str]:
    """Return the steps of all; what the first was still waiting for follows all that it did."""
    logged = [[stride.step for stride in walk.strides if stride.row] for walk in walks]
    awaited = [
        [*(fault["step"] for fault in facts.get_rows(walk.sequence, "faults")), *(order["first"] for order in own)]
        for walk, own in zip(walks, orders, strict=True)
    ]
    merged = _merge_orders([[*logged[0], *awaited[0]], *logged[1:]])
    missing = (stride.step for walk in walks for stride in walk.strides)
    return [*dict.fromkeys((*merged, *(step for own in awaited for step in own), *missing))]


def _mark_fault(step: str, cell: StepCell, sequence: Row, broken: Sequence[BrokenOrder]) -> StepCell:
    """Return the cell of a step, marked if the step failed, was not done in time or broke an order."""
    fault = next((fault for fault in sequence.get("faults", ()) if fault["step"] == step), None)
    if fault and fault["result"] and not fault["first"]:
        words = fault["result"]
    elif cell.row and cell.row.get("failed"):
        words = "failed"
    elif cell.row and any(order["then"] == step for order in broken):
        words = "too early"
    elif any(order["first"] == step for order in broken):
        words = "too late" if cell.row else "not by then"
    elif fault and cell.row is None:
        waited = wording.measure_seconds(sequence["began"], fault["at"])
        words = f"not within {format_seconds(waited)}" if waited and waited >= 1 else "not reached"
    elif fault and cell.row and (wording.measure_seconds(cell.row["at"], fault["at"]) or 0) <= LATE_SLACK_S:
        words = "late"
    else:
        return cell
    return cell._replace(words=words, mood="bad", is_fault=True)


def _cells(walk: TimedSequence) -> Iterator[tuple[str, StepCell]]:
    """The first time of each step."""
    seen: set[str] = set()
    notes = {stride.step: stride.notes for stride in walk.strides if stride.row and stride.notes}
    for stride in walk.strides:
        if stride.step in seen:
            continue
        seen.add(stride.step)
        if stride.row is None:
            yield stride.step, EXPECTED
            continue
        offset = wording.measure_seconds(walk.sequence.get("began"), stride.row.get("at"))
        gap = round((offset or 0.0) if stride.gap is None else stride.gap, 3)
        is_coarse = has_whole_second(walk.first_step, stride.row)
        cell = StepCell("done", "ok", row=stride.row, gap=gap, is_coarse=is_coarse)
        if stride.step in notes:
            cell = cell._replace(words="; ".join(notes[stride.step]), mood="bad")
        yield stride.step, cell


def _merge_orders(orders: Iterable[Sequence[str]]) -> list[str]:
    """Return the steps in the first order, and each of the others behind the step that it came after."""
    merged: list[str] = []
    for order in orders:
        before = -1
        for step in dict.fromkeys(order):
            if step not in merged:
                merged.insert(before + 1, step)
            before = merged.index(step)
    return merged
