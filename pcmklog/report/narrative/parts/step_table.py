"""The startup or shutdown that went wrong next to a good one, in a few rows."""

from pcmklog.report import wording
from pcmklog.report.blocks.model import Block, Piece, Table, TableRow, make_section, plain
from pcmklog.report.facts import Report
from pcmklog.report.narrative.keys.types import Waterfall
from pcmklog.report.sequences.comparison import ComparisonTable, StepCell, compare_with_good
from pcmklog.report.sequences.timing import TimedSequence, format_offset, has_whole_second
from pcmklog.words import NOBODY, format_node

MAX_ROWS = 4
FORKED = "forked "  # with a daemon, a step of the stack models


def write_comparison(report: Report, waterfall: Waterfall) -> list[Block]:
    """Return the marked steps and those that led to them; nothing if fewer than two are known."""
    failing, good = waterfall["failing"], waterfall["good"]
    table = compare_with_good(report, failing["id"], good["id"] if good else None, waterfall)
    places = _select_rows(table) if table else []
    if table is None or len(places) < 2:
        return []
    is_compared = sum(cell.at is not None for place in places for cell in table.rows[place][1][1:]) > 1
    count = 3 if is_compared else 2
    sequences = (f"{format_node(walk.sequence['node'])} ({walk.sequence['id']})" for walk in table.walks)
    rows = [
        TableRow(
            [*map(plain, _write_row(table, place, places[0])[:count])], 1 if table.rows[place][1][0].is_fault else None
        )
        for place in places
    ]
    node = Piece("this node") if failing["node"] == NOBODY else Piece(failing["node"], "name")
    heading = [Piece(f"{failing['kind'].capitalize()} of "), node]
    return make_section(heading, [Table(["Step", *sequences][:count], rows, main_column=1)])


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
    return [f"✗ {step}" if cells[0].is_fault else step, *texts]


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
