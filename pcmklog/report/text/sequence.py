"""The startup or shutdown that went wrong, in a few lines of the summary."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.incidents.sequences.faults import load_fault_models
from pcmklog.report import wording
from pcmklog.report.facts import Report
from pcmklog.report.postmortem.types import Waterfall
from pcmklog.report.sequences.comparison import ComparisonTable, StepCell, compare_with_good
from pcmklog.report.sequences.timing import TimedSequence, format_offset, has_whole_second
from pcmklog.report.text.blocks import Line, StyledText
from pcmklog.report.text.cells import measure_width, pad_to_width
from pcmklog.report.text.paragraphs import INDENT
from pcmklog.words import format_node

MAX_ROWS, GAP = 4, "  "
FORKED = "forked "  # with a daemon, a step of the stack models


class BrokenSequence(NamedTuple):
    """The lines of the table, and the findings of which they say all."""

    lines: Sequence[Line] = ()
    findings: frozenset[str] = frozenset()


def write_broken_sequence(report: Report, waterfall: Waterfall, width: int) -> BrokenSequence:
    """Return the marked steps and those that led to them; a narrow screen loses the good sequence, and then all."""
    failing, good = waterfall["failing"], waterfall["good"]
    table = compare_with_good(report, failing["id"], good["id"] if good else None, waterfall)
    places = _select_rows(table) if table else []
    if table is None or len(places) < 2:
        return BrokenSequence()
    title = f"{failing['kind'].capitalize()} of {format_node(failing['node'])} ({failing['id']})"
    head = [title, failing["node"], *(f"{walk.sequence['node']} ({walk.sequence['id']})" for walk in table.walks[1:])]
    rows = [wording.flatten_texts(head), *(_write_row(table, place, places[0]) for place in places)]
    styles = ["head", *("error" if table.rows[place][1][0].mood == "bad" else "" for place in places)]
    shown, models = {table.rows[place][0] for place in places}, load_fault_models()
    faults = (fault for fault in table.walks[0].sequence["faults"] if fault["step"] in shown)
    whole = {code for code, own in models.items() if any(model.is_whole for model in own)}
    told = frozenset(fault["finding"] for fault in faults if fault["code"] in whole)
    is_compared = sum(cell.at is not None for place in places for cell in table.rows[place][1][1:]) > 1
    for count in (3, 2) if is_compared else (2,):
        widths = [max(measure_width(row[column]) for row in rows) for column in range(count)]
        texts = [INDENT + GAP.join(map(pad_to_width, row, widths)).rstrip() for row in rows]
        if max(map(measure_width, texts)) <= width:
            return BrokenSequence([(StyledText(*pair),) for pair in zip(texts, styles, strict=True)], told)
    return BrokenSequence()


def _select_rows(table: ComparisonTable) -> list[int]:
    """Return the rows of the faults, of the stack's first step, and of the forks or else the last good step."""
    cells = [own[0] for _, own in table.rows]
    marked = [place for place, cell in enumerate(cells) if cell.is_fault][: MAX_ROWS - 1]
    if not marked:
        return []
    done = [place for place, cell in enumerate(cells[: marked[0]]) if cell.row and cell.row.get("daemon")]
    forks = [place for place in done if table.rows[place][0].startswith(FORKED)]
    last = [place for place in done[-1:] if not forks]
    done = [place for place in done if place not in forks] or done  # another log may have a fork before its parent
    forks = [place for place in forks if place >= done[0]]
    return sorted([*dict.fromkeys((*marked, *done[:1], *forks[:1], *last))][:MAX_ROWS])


def _write_row(table: ComparisonTable, place: int, first: int) -> list[str]:
    step, cells = table.rows[place]
    if step.startswith(FORKED) and place != first:
        step, texts = "daemons forked", [_describe_forks(walk) for walk in table.walks]
    else:
        texts = [_describe_cell(cell, origin) for cell, origin in zip(cells, table.rows[first][1], strict=True)]
    return [f"{'✗' if cells[0].is_fault else ' '} {wording.flatten_text(step)}", *wording.flatten_texts(texts)]


def _describe_forks(walk: TimedSequence) -> str:
    forks = {stride.step: stride.row for stride in walk.strides if stride.row and stride.step.startswith(FORKED)}
    if not forks:
        return "not logged"
    parent = "the plugin" if walk.sequence["stack"] == "plugin-v0" else next(iter(forks.values()))["daemon"]
    return f"{len(forks)} by {parent}"


def _describe_cell(cell: StepCell, origin: StepCell) -> str:
    """Return the time of a step, as the seconds since the first row if that has a time, and what went wrong."""
    if cell.row is None or cell.at is None:
        return cell.words if cell.is_fault else "" if cell.mark == "" else "not logged"
    if cell is origin or origin.at is None:
        when = wording.format_timestamp(cell.row["at"], cell.row["at"]).partition(".")[0]
    else:
        when = format_offset((cell.at - origin.at) / 1000, is_coarse=has_whole_second(cell.row, origin.row))
    return f"{when}, {cell.words}" if cell.is_fault else when
