"""Starts and stops of several nodes side by side: a row for each step, a column for each sequence.

The waterfall of an incident is such a table of two, with a bar for each step.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.facts import Report, Row
from pcmklog.report.postmortem.types import Waterfall, WaterfallSequence
from pcmklog.report.timed_sequences import TimedSequence, build_timed_sequence
from pcmklog.words import natural

Hole = tuple[float, float]
NEAR = 60_000
"""Milliseconds before the first and behind the last step that is seen in which others may have been."""

COLUMNS = 6
"""More than this side by side nobody reads; those that went wrong stay."""


class StepBar(NamedTuple):
    """The place of a step on the time axis of a waterfall, in percent."""

    left: float
    width: float


class StepCell(NamedTuple):
    """The table cell for one step of one startup or shutdown: its symbol, its text and the time since the start."""

    mark: str
    words: str
    after: str
    mood: str
    at: int | None = None
    bar: StepBar | None = None


class ComparisonTable(NamedTuple):
    """Startups or shutdowns of one stack side by side; `left_out` counts the omitted columns.

    `broken` are the steps of a broken order.
    """

    title: str
    walks: tuple[TimedSequence, ...]
    rows: tuple[tuple[str, tuple[StepCell, ...]], ...]
    left_out: int
    broken: frozenset[str] = frozenset()

    @property
    def marks(self) -> str:
        """The marks that stand in it."""
        return "".join(sorted({cell.mark for _, cells in self.rows for cell in cells}))


NOT_LOGGED = StepCell("?", "not in the logs", "", "quiet")
NO_LOG = StepCell("▨", "no log of this time", "", "quiet")


def list_comparison_tables(walks: Sequence[TimedSequence], report: Report) -> list[ComparisonTable]:
    """Return a table for each kind of startup or shutdown that occurs at least twice."""
    holes = _find_holes(report)
    by_kind: dict[tuple[str, str], list[TimedSequence]] = {}
    for walk in walks:
        if walk.strides:
            kind = str(walk.sequence.get("kind") or "sequence"), str(walk.sequence.get("stack") or "")
            by_kind.setdefault(kind, []).append(walk)
    return [_table(kind, stack, found, holes) for (kind, stack), found in by_kind.items() if len(found) > 1]


def build_waterfall_table(waterfall: Waterfall, report: Report) -> ComparisonTable:
    """Return the failing sequence of an incident beside the good one, on one time axis."""
    failing, good = waterfall["failing"], waterfall["good"]
    sequences = [failing, *filter(None, [good])]
    walks = [build_timed_sequence(failing)._replace(well=False), *map(build_timed_sequence, sequences[1:])]
    logged = _merge_orders([step["step"] for step in one["steps"]] for one in sequences)
    broken = [step for order in waterfall["broken"] for step in (order["then"], order["first"])]
    steps = [*dict.fromkeys((*logged, *(stride.step for stride in walks[0].strides), *broken))]
    holes, columns = _find_holes(report), []
    for walk, one, bars in zip(walks, sequences, _place_bars(sequences), strict=True):
        cells = _column(walk, steps, holes.get(one["node"], ()))
        columns.append([cell._replace(bar=bars.get(step)) for step, cell in zip(steps, cells, strict=True)])
    columns[0] = [_mark_fault(step, cell, waterfall) for step, cell in zip(steps, columns[0], strict=True)]
    rows = tuple(zip(steps, zip(*columns, strict=True), strict=True))
    return ComparisonTable(_write_title(failing, good), tuple(walks), rows, 0, frozenset(broken))


def _write_title(failing: WaterfallSequence, good: WaterfallSequence | None) -> str:
    title = f"The {failing['kind']} of {failing['node']}"
    if good is None:
        return f"{title}; these logs have no good one to compare with"
    if good["node"] != failing["node"]:
        return f"{title}, beside that of {good['node']}"
    return f"{title}, beside {'its last' if good['began'] < failing['began'] else 'a later'} good one"


def _mark_fault(step: str, cell: StepCell, waterfall: Waterfall) -> StepCell:
    """Return the cell of a step of the failing sequence, marked if the step failed or broke an order."""
    if any(one["step"] == step and one["failed"] for one in waterfall["failing"]["steps"]):
        return cell._replace(mark="✗", words="failed", mood="bad")
    if cell.at is not None and any(order["then"] == step for order in waterfall["broken"]):
        return cell._replace(mark="!", words="too early", mood="bad")
    if all(order["first"] != step for order in waterfall["broken"]):
        return cell
    return cell._replace(mark="✗" if cell.at is None else "!", words="not done in time", mood="bad")


def has_whole_seconds(waterfall: Waterfall) -> bool:
    """Return whether a log has whole seconds only, so that the order of the steps within a second is not known."""
    steps = (step for one in (waterfall["failing"], waterfall["good"]) if one for step in one["steps"])
    return any((wording.parse_epoch_ms(step["at"]) or 0) % 1000 == 0 for step in steps)


def _place_bars(sequences: Sequence[WaterfallSequence]) -> list[dict[str, StepBar]]:
    """Return the bars of each sequence by step; all have one scale, on which their beginnings are at one place."""
    offsets = [
        {
            step["step"]: [
                wording.measure_seconds(one["began"], at) or 0.0 for at in (step["since"] or step["at"], step["at"])
            ]
            for step in one["steps"]
        }
        for one in sequences
    ]
    every = [offset for own in offsets for pair in own.values() for offset in pair]
    first = min(every, default=0.0)
    scale = 100 / (max(every, default=0.0) - first or 1.0)
    return [
        {step: StepBar(round((a - first) * scale, 1), round(max(b - a, 0) * scale, 1)) for step, (a, b) in own.items()}
        for own in offsets
    ]


def _table(
    kind: str, stack: str, found: Sequence[TimedSequence], holes: Mapping[str, Sequence[Hole]]
) -> ComparisonTable:
    places = sorted(range(len(found)), key=lambda place: found[place].well)[:COLUMNS]
    shown = sorted((found[place] for place in sorted(places)), key=lambda walk: natural(walk.sequence.get("node")))
    steps = _steps(shown)
    columns = [list(_column(walk, steps, holes.get(str(walk.sequence.get("node")), ()))) for walk in shown]
    rows = tuple(zip(steps, zip(*columns, strict=True), strict=True))
    words = {"startup": "Startups", "shutdown": "Shutdowns"}.get(kind, kind.capitalize())
    return ComparisonTable(
        f"{words} side by side{f' ({stack})' if stack else ''}", tuple(shown), rows, len(found) - len(shown)
    )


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
    for stride in walk.strides:
        if stride.step in seen:
            continue
        seen.add(stride.step)
        if stride.row is None:
            yield stride.step, StepCell("✗", "; ".join(stride.notes) or "missing", "", "bad")
            continue
        told = _format_offset(wording.measure_seconds(walk.sequence.get("began"), stride.row.get("at")))
        mood = "bad" if stride.notes else "slow" if stride.long else "ok"
        words = "; ".join(stride.notes) or ("done, later than usual" if stride.long else "done")
        yield (
            stride.step,
            StepCell("✓" if mood == "ok" else "!", words, told, mood, wording.parse_epoch_ms(stride.row.get("at"))),
        )


def _format_offset(seconds: float | None) -> str:
    if seconds is None:
        return ""
    return f"{'-' if seconds < 0 else '+'}{wording.format_exact_duration(abs(seconds))}"


def _steps(walks: Sequence[TimedSequence]) -> list[str]:
    """The steps of all, in the order of the longest."""
    longest_first = sorted(walks, key=lambda walk: -len(walk.strides))
    return _merge_orders([stride.step for stride in walk.strides] for walk in longest_first)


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
