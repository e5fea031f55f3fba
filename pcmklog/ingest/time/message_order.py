"""Order messages whose timestamps leave their order open.

A timestamp is an interval: `10:00:07` means any time in that second, and `10:00:07.845` any in that millisecond.
Within its interval, a message follows the messages above it in every file that has a copy of it.  It gets the earliest
time that this allows, so it never leaves its interval.

Where files contradict each other, the timestamps decide, and then the preferred file.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

import numpy as np

SECOND_US = 1_000_000
Predecessors = dict[int, list[int]]
"""For a message, the messages that are directly above it in its files."""


class Intervals(NamedTuple):
    """Time intervals as columns, in microseconds; `until` is the first time after an interval."""

    since: np.ndarray
    until: np.ndarray


class Copies(NamedTuple):
    """Log lines as columns: the number of the message, the file, the position in that file, and the line's timestamp.

    A file with a lower number is preferred.
    """

    message: np.ndarray
    file: np.ndarray
    position: np.ndarray
    stamps: Intervals


def order_messages(messages: Intervals, copies: Copies) -> tuple[np.ndarray, np.ndarray]:
    """Return the numbers of the messages in chronological order, and the earliest possible time of each message.

    `messages` has the most precise timestamp of each message.  Messages keep the order of their numbers where neither
    the timestamps nor the files decide.
    """
    since, until = messages.since.tolist(), messages.until.tolist()
    predecessors = _link_messages(_list_runs(messages, copies), since, until)
    order = np.fromiter(_sort_topologically(len(since), predecessors), np.int64, len(since))
    for message in order.tolist():
        for earlier in predecessors.get(message, ()):
            if since[message] < since[earlier] < until[message]:
                since[message] = since[earlier]
    times = np.array(since, np.int64)
    return order[np.argsort(times[order], kind="stable")], times


def split_into_runs(files: np.ndarray, positions: np.ndarray, times: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the rows sorted by file, timestamp and position, and the number of each sorted row's run.

    A run is the lines of one file that have the same timestamp.
    """
    rows = np.lexsort((positions, times, files))
    is_first = np.ones(len(rows), bool)
    is_first[1:] = (np.diff(files[rows]) != 0) | (np.diff(times[rows]) != 0)
    return rows, np.cumsum(is_first) - 1


def _list_runs(messages: Intervals, copies: Copies) -> Iterator[list[int]]:
    """Yield the messages of each run that has several, except those that another file dates outside of the run."""
    rows, runs = split_into_runs(copies.file, copies.position, copies.stamps.since)
    numbers, since, until = copies.message[rows], copies.stamps.since[rows], copies.stamps.until[rows]
    overlaps = (messages.since[numbers] < until) & (messages.until[numbers] > since)
    numbers, runs = numbers[overlaps], runs[overlaps]
    _, starts, lengths = np.unique(runs, return_index=True, return_counts=True)
    for start, length in zip(starts[lengths > 1].tolist(), lengths[lengths > 1].tolist(), strict=True):
        yield numbers[start : start + length].tolist()


def _link_messages(runs: Iterator[list[int]], since: Sequence[int], until: Sequence[int]) -> Predecessors:
    """Link each message to the one above it, unless that contradicts the timestamps or an earlier run."""
    predecessors: Predecessors = {}
    first_places: dict[int, tuple[int, int]] = {}  # of a message: the first run that has it, and its position there
    for run_number, run in enumerate(runs):
        reached: dict[int, int] = {}  # by run: the position of the latest message that was linked
        above, earliest = None, since[run[0]]
        for position, message in enumerate(run):
            first_run, first_position = first_places.setdefault(message, (run_number, position))
            if first_position <= reached.get(first_run, -1) or until[message] <= earliest:
                continue
            if above is not None:
                predecessors.setdefault(message, []).append(above)
            reached[first_run] = first_position
            above, earliest = message, max(earliest, since[message])
    return predecessors


def _sort_topologically(count: int, predecessors: Predecessors) -> Iterator[int]:
    """Yield the messages by number, each after its predecessors; a link that would close a circle is ignored."""
    is_seen = bytearray(count)
    for first in range(count):
        if is_seen[first]:
            continue
        is_seen[first] = True
        waiting = [first]
        while waiting:
            for earlier in predecessors.get(waiting[-1], ()):
                if not is_seen[earlier]:
                    is_seen[earlier] = True
                    waiting.append(earlier)
                    break
            else:
                yield waiting.pop()
