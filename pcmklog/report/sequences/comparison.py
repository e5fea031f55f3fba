"""Starts and stops of several nodes side by side: a row for each step, a column for each sequence."""

import math
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.facts import Report, Row
from pcmklog.report.narrative.keys.types import BrokenOrder, Waterfall
from pcmklog.report.sequences.timing import (
    TimedSequence,
    add_faults,
    add_host_steps,
    build_timed_sequence,
    format_offset,
    format_seconds,
    has_whole_second,
    list_broken_orders,
    list_step_models,
)
from pcmklog.words import format_node

Hole = tuple[float, float]
NEAR = 60_000
"""Milliseconds before the first and behind the last step that is seen in which others may have been."""

LATE_SLACK_S = 5.0
"""A step that was done longer than this before a wait ended is not what was waited for."""

COLUMNS = 4
"""So many stand side by side until the reader chooses others."""


class StepCell(NamedTuple):
    """The table cell for one step of one startup or shutdown: its symbol, its text and the time since the start."""

    mark: str
    words: str
    after: str
    mood: str
    at: int | None = None
    row: Row | None = None  # the step as it was logged
    gap: float | None = None  # seconds since the step before, or the begin
    is_fault: bool = False  # a finding or a broken order shows it
    is_coarse: bool = False  # the time since the start is known only in whole seconds


class ComparisonTable(NamedTuple):
    """Startups or shutdowns side by side; the `hidden` columns are shown only on request.

    `broken` are the steps of a broken order.
    """

    title: str
    walks: tuple[TimedSequence, ...]
    rows: tuple[tuple[str, tuple[StepCell, ...]], ...]
    broken: frozenset[str] = frozenset()
    hidden: frozenset[int] = frozenset()


NOT_LOGGED = StepCell("?", "not in the logs", "", "quiet")
EXPECTED = StepCell("?", "expected, not logged", "", "slow")
OTHER_STACK = StepCell("≠", "no such step on this stack", "", "slow")
NO_STEP = StepCell("", "", "", "quiet")
NO_LOG = StepCell("▨", "no log of this time", "", "quiet")


def list_comparison_tables(walks: Sequence[TimedSequence], report: Report) -> list[ComparisonTable]:
    """Return a table for each kind of startup or shutdown that occurs at least twice."""
    by_kind: dict[str, list[TimedSequence]] = {}
    for walk in walks:
        if walk.strides:
            by_kind.setdefault(str(walk.sequence.get("kind") or "sequence"), []).append(walk)
    return [_compare_all(kind, found, report) for kind, found in by_kind.items() if len(found) > 1]


def build_waterfall_table(waterfall: Waterfall, report: Report) -> ComparisonTable:
    """Return the failing sequence of an incident beside the good one."""
    failing, good = waterfall["failing"], waterfall["good"]
    sequences = [failing, *filter(None, [good])]
    walks = [build_timed_sequence(failing)._replace(well=False), *map(build_timed_sequence, sequences[1:])]
    return compare_sequences(walks, report, waterfall["broken"])._replace(title=_write_title(failing, good))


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
    table = compare_sequences(walks, report, waterfall["broken"] if waterfall else ())
    return table._replace(title=_write_title(rows[name], rows.get(good)))


def compare_sequences(
    walks: Sequence[TimedSequence], report: Report, broken: Sequence[BrokenOrder] = ()
) -> ComparisonTable:
    """Return sequences side by side, with the steps in the order of the first; it has also `broken` these orders."""
    orders = [list_broken_orders(walk.sequence) for walk in walks]
    orders[0] += broken
    steps, holes = _order_steps(walks, orders), _find_holes(report)
    failures = _list_failure_steps(walks)
    columns = []
    for walk, own, foreign in zip(walks, orders, _list_foreign_steps(walks, report), strict=True):
        logged = zip(steps, _column(walk, steps, holes.get(str(walk.sequence.get("node")), ())), strict=True)
        cells = ((step, OTHER_STACK if step in foreign and cell.row is None else cell) for step, cell in logged)
        plain = ((step, NO_STEP if step in failures and cell.row is None else cell) for step, cell in cells)
        columns.append([_mark_fault(step, cell, walk.sequence, own) for step, cell in plain])
    rows = tuple(zip(steps, zip(*columns, strict=True), strict=True))
    named = frozenset(step for order in orders[0] for step in (order["then"], order["first"]))
    return ComparisonTable("", tuple(walks), rows, named)


def _list_foreign_steps(walks: Sequence[TimedSequence], report: Report) -> list[set[str]]:
    """Return for each sequence the steps that only the stacks of the others have; none if its stack is not known."""
    rows = {row.get("id"): row for row in facts.get_rows(report, "sequences")}
    sequences = [rows.get(walk.sequence.get("id"), walk.sequence) for walk in walks]
    steps = [{model.step for model in list_step_models(sequence)} for sequence in sequences]
    every = {step for own in steps for step in own}
    return [every - own if row.get("stack") else set() for row, own in zip(sequences, steps, strict=True)]


def _list_failure_steps(walks: Sequence[TimedSequence]) -> set[str]:
    """Return the steps that are known only where they fail, such as an exec."""
    return {
        fault["step"]
        for walk in walks
        for fault in facts.get_rows(walk.sequence, "faults")
        if fault["result"] and all(model.step != fault["step"] for model in list_step_models(walk.sequence))
    }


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


def _write_title(failing: Row, good: Row | None) -> str:
    title = f"The {failing['kind']} of {format_node(failing['node'])}"
    if good is None:
        return f"{title}; these logs have no good one to compare with"
    if good["node"] != failing["node"]:
        return f"{title}, beside that of {good['node']}"
    return f"{title}, beside {'an earlier' if good['began'] < failing['began'] else 'a later'} good one"


def _mark_fault(step: str, cell: StepCell, sequence: Row, broken: Sequence[BrokenOrder]) -> StepCell:
    """Return the cell of a step, marked if the step failed, was not done in time or broke an order."""
    fault = next((fault for fault in sequence.get("faults", ()) if fault["step"] == step), None)
    if fault and fault["result"] and not fault["first"]:
        mark, words = "✗", fault["result"]
    elif cell.row and cell.row.get("failed"):
        mark, words = "✗", "failed"
    elif cell.row and any(order["then"] == step for order in broken):
        mark, words = "!", "too early"
    elif any(order["first"] == step for order in broken):
        mark, words = ("!", "too late") if cell.row else ("✗", "not by then")
    elif fault and cell.row is None:
        waited = wording.measure_seconds(sequence["began"], fault["at"])
        mark, words = "✗", f"not within {format_seconds(waited)}" if waited and waited >= 1 else "not reached"
    elif fault and cell.row and (wording.measure_seconds(cell.row["at"], fault["at"]) or 0) <= LATE_SLACK_S:
        mark, words = "!", "late"
    else:
        return cell
    return cell._replace(mark=mark, words=words, mood="bad", is_fault=True)


def has_whole_seconds(waterfall: Waterfall) -> bool:
    """Return whether a log has whole seconds only, so that the order of the steps within a second is not known."""
    steps = (step for one in (waterfall["failing"], waterfall["good"]) if one for step in one["steps"])
    return has_whole_second(*steps)


def _compare_all(kind: str, walks: Sequence[TimedSequence], report: Report) -> ComparisonTable:
    """Return all of a kind; at first it shows those that went wrong, and at least one that did not."""
    wrong = [place for place, walk in enumerate(walks) if not walk.well]
    well = [place for place, walk in enumerate(walks) if walk.well]
    hidden = frozenset([*well[:1], *wrong, *well[1:]][COLUMNS:])
    title = f"{kind.capitalize()}s side by side"
    return compare_sequences(walks, report)._replace(title=title, broken=frozenset(), hidden=hidden)


def _find_holes(report: Report) -> dict[str, list[Hole]]:
    return {str(row.get("node")): _holes(row) for row in facts.get_rows(report, "logs")}


def _holes(log: Row) -> list[Hole]:
    """When a node has no log: before its first line, after its last, and where a part is missing."""
    found = [
        (wording.parse_epoch_ms(row.get("began")), wording.parse_epoch_ms(row.get("until")))
        for row in (*(log.get("holes") or ()), *(log.get("gaps") or ()))
    ]
    ends = [(-math.inf, wording.parse_epoch_ms(log.get("began"))), (wording.parse_epoch_ms(log.get("ended")), math.inf)]
    return [(since, until) for since, until in (*ends, *found) if since is not None and until is not None]


def _column(walk: TimedSequence, steps: Sequence[str], holes: Sequence[Hole]) -> Iterator[StepCell]:
    """The cells of a sequence; a step that is not seen may lie in a hole, if one is where it should be."""
    known = dict(_cells(walk))
    whole = walk.sequence.get("outcome") == "complete"  # then nothing is lacking at its ends
    for place, step in enumerate(steps):
        if step in known:
            yield known[step]
            continue
        before = [at for name in steps[:place] if (at := known.get(name, NOT_LOGGED).at) is not None]
        behind = [at for name in steps[place:] if (at := known.get(name, NOT_LOGGED).at) is not None]
        near = 0 if whole else NEAR
        since = max(before) if before else min(behind, default=math.inf) - near
        until = min(behind) if behind else max(before, default=-math.inf) + near
        lost = since < until and any(hole[0] < until and hole[1] > since for hole in holes)
        yield NO_LOG if lost else NOT_LOGGED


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
        at = wording.parse_epoch_ms(stride.row.get("at"))
        gap = round((offset or 0.0) if stride.gap is None else stride.gap, 3)
        is_coarse = has_whole_second(walk.first_step, stride.row)
        after = _format_offset(offset, is_coarse=is_coarse)
        cell = StepCell("✓", "done", after, "ok", at, row=stride.row, gap=gap, is_coarse=is_coarse)
        if stride.step in notes:
            cell = cell._replace(mark="!", words="; ".join(notes[stride.step]), mood="bad")
        elif stride.long and stride.latest is not None:
            cell = cell._replace(words=f"slow: all others within {format_seconds(stride.latest)}", mood="slow")
        yield stride.step, cell


def _format_offset(seconds: float | None, *, is_coarse: bool) -> str:
    if seconds is None:
        return ""
    if is_coarse:
        return format_offset(seconds, is_coarse=True)
    return f"{'-' if seconds < 0 else '+'}{wording.format_exact_duration(abs(seconds))}"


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
