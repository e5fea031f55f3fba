"""Place log lines with whole-second timestamps among the other lines of their second.

Such a line gets the time of a more precise copy of its message.  Without one, it follows the line above it in its file.
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

import numpy as np

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.message_order import SECOND_US, Copies, Intervals, order_messages, split_into_runs

CLOCK = compile_lazily(r"(?<!\d)\d\d?:\d\d:\d\d(?P<fraction>[.,:]\d)?")
MAX_CLOCK_END = 80  # characters from the start of a line


class LoggedLines(NamedTuple):
    """Log lines as columns: the number of the file, the line number, and the time on the cluster's clock."""

    file: np.ndarray
    line: np.ndarray
    ts: np.ndarray


class Placement(NamedTuple):
    """The rows in chronological order, and for each row its time and whether only the second of that time is known."""

    order: np.ndarray
    ts: np.ndarray
    is_coarse: np.ndarray


def find_coarse_lines(lines: LoggedLines, texts: Sequence[str]) -> np.ndarray:
    """Return for each line whether its timestamp has whole seconds.

    The time alone does not show that, because a clock correction adds a fraction and a precise time may end in `.000`.
    The first of a file's lines with the same time decides for all, since the others may have no timestamp.
    """
    rows, runs = split_into_runs(lines.file, lines.line, lines.ts)
    firsts = rows[np.flatnonzero(np.diff(runs, prepend=-1))]
    is_coarse_run = lines.ts[firsts] % 1 == 0
    for run, row in enumerate(firsts.tolist()):
        if clock := CLOCK.search(texts[row], 0, MAX_CLOCK_END):
            is_coarse_run[run] = clock["fraction"] is None
    is_coarse = np.empty(len(rows), bool)
    is_coarse[rows] = is_coarse_run[runs]
    return is_coarse


def find_earliest_times(lines: LoggedLines, known: Sequence[Mapping[int, float]]) -> np.ndarray:
    """Return the earliest time of each line; `known` has, for each file, the lines that are later than they seem."""
    earliest = lines.ts.copy()
    for file, times in enumerate(known):
        if times:
            rows = np.flatnonzero((lines.file == file) & np.isin(lines.line, [*times]))
            earliest[rows] = [times[line] for line in lines.line[rows].tolist()]
    return earliest


def place_lines(
    lines: LoggedLines, is_coarse: np.ndarray, originals: np.ndarray, earliest: np.ndarray | None = None
) -> Placement:
    """Order the lines so that each file keeps its order and a copy follows its original.

    `originals` has for each line the row of the most precise copy of its message, or -1.  `earliest` may put a line
    later within its second.
    """
    since = np.rint(lines.ts * SECOND_US).astype(np.int64)
    stamps = Intervals(since, since + np.where(is_coarse, SECOND_US, 1))
    is_copy = (originals >= 0) & (since <= since[originals]) & (since[originals] < stamps.until)
    begins = (
        since if earliest is None else np.clip(np.rint(earliest * SECOND_US).astype(np.int64), since, stamps.until - 1)
    )
    leaders = np.lexsort((lines.line, lines.file, begins))
    leaders = leaders[~is_copy[leaders]]
    messages = np.empty(len(since), np.int64)
    messages[leaders] = np.arange(len(leaders))
    messages[is_copy] = messages[originals[is_copy]]
    order, times = order_messages(
        Intervals(begins[leaders], stamps.until[leaders]), Copies(messages, lines.file, lines.line, stamps)
    )
    own_ranks = np.argsort(order)[messages]
    ranks = _keep_file_order(lines, own_ranks)
    is_open = is_coarse & (is_coarse[leaders][messages] | (ranks != own_ranks))
    placed = times[order[ranks]]
    return Placement(
        np.lexsort((lines.line, lines.file, is_coarse, ranks)),
        np.where(placed == since, lines.ts, placed / SECOND_US),
        is_open,
    )


def _keep_file_order(lines: LoggedLines, ranks: np.ndarray) -> np.ndarray:
    """Raise the rank of a line to that of the line above it, where another file has the two in the opposite order."""
    rows, runs = split_into_runs(lines.file, lines.line, lines.ts)
    run_offsets = runs * len(ranks)  # so that no rank carries over to the next run
    kept = np.empty_like(ranks)
    kept[rows] = np.maximum.accumulate(ranks[rows] + run_offsets) - run_offsets
    return kept
