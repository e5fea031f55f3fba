"""Order messages whose timestamps leave their order open.

A timestamp is an interval: `10:00:07` means any time in that second, and `10:00:07.845` any in that millisecond.
Within its interval, a message follows the messages above it in every file that has a copy of it.  It gets the earliest
time that this allows, so it never leaves its interval.

For example, a line with `10:00:07` that is below a line with `10:00:07.845` in any file gets the time 10:00:07.845.

Where files contradict each other, the timestamps decide, and then the preferred file.  `restore_file_order` applies
this to the events in the store, and `place_lines` applies it to raw log lines.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

import numpy as np

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.store import Store

SECOND_US = 1_000_000
Predecessors = dict[int, list[int]]
"""For a message, the messages that are directly above it in its files."""

CLOCK = compile_lazily(r"(?<!\d)\d\d?:\d\d:\d\d(?P<fraction>[.,:]\d)?")
MAX_CLOCK_END = 80  # characters from the start of a line

# All copies of the events of each second in which the order of the timestamps contradicts one of their files.
# A line without a timestamp has the one of the line above it.
CONTESTED_COPIES = """
with stamped as (
  select id, node, source, if(source in (from upwards), -line, line) as position,
    round(logged * 1e6)::bigint as since,
    case when digits >= 0 then least(digits, 6) when since % 1000000 = 0 then 0 else 6 end as decimals,
    since + pow(10, 6 - decimals)::bigint as until
  from fact where logged is not null and node is not null
), copies as (
  select o.id, f.* exclude (id), e.since as event_since, e.until as event_until,
    hash(f.node, e.since // 1000000) as second
  from event_order o join stamped e on e.id = o.fact
  join fact_leader l using (leader) join stamped f on f.id = l.fact
), contested as (
  select second from copies
  where event_since < until and event_until > since
  qualify lag(id) over (partition by source, node, since order by position) > id
)
select c.id, event_since, event_until, dense_rank() over (order by -s.lines, c.source, c.node) as file,
  position, since, until
from copies c join source s on s.id = c.source where second in (from contested)
"""
RENUMBER = "update event_order set id = r.new_id from renumbered r where r.id = event_order.id; drop table renumbered"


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
            contradicts_earlier_run = first_position <= reached.get(first_run, -1)
            contradicts_timestamps = until[message] <= earliest
            if contradicts_earlier_run or contradicts_timestamps:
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


# Place log lines with whole-second timestamps among the other lines of their second.
#
# Such a line gets the time of a more precise copy of its message.  Without one, it follows the line above it in its
# file.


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
    # Each line that is not a copy is the leader of one message.  The messages are numbered in order of time.
    leaders = np.lexsort((lines.line, lines.file, begins))
    leaders = leaders[~is_copy[leaders]]
    messages = np.empty(len(since), np.int64)
    messages[leaders] = np.arange(len(leaders))
    messages[is_copy] = messages[originals[is_copy]]
    order, times = order_messages(
        Intervals(begins[leaders], stamps.until[leaders]), Copies(messages, lines.file, lines.line, stamps)
    )
    message_ranks = np.argsort(order)[messages]
    ranks = _keep_file_order(lines, message_ranks)
    # A coarse line stays coarse if it has no precise original, or if it was moved away from that original.
    stays_coarse = is_coarse & (is_coarse[leaders][messages] | (ranks != message_ranks))
    placed = times[order[ranks]]
    return Placement(
        np.lexsort((lines.line, lines.file, is_coarse, ranks)),
        np.where(placed == since, lines.ts, placed / SECOND_US),
        stays_coarse,
    )


def _keep_file_order(lines: LoggedLines, ranks: np.ndarray) -> np.ndarray:
    """Raise the rank of a line to that of the line above it, where another file has the two in the opposite order."""
    rows, runs = split_into_runs(lines.file, lines.line, lines.ts)
    run_offsets = runs * len(ranks)  # so that no rank carries over to the next run
    kept = np.empty_like(ranks)
    kept[rows] = np.maximum.accumulate(ranks[rows] + run_offsets) - run_offsets
    return kept


def restore_file_order(store: Store) -> None:
    """Correct the ids in the table `event_order`; `within.sql` later adapts the times to them."""
    events, event_since, event_until, files, positions, since, until = store.arrays(CONTESTED_COPIES)
    if not len(events):
        return
    ids, first_copies, numbers = np.unique(events, return_index=True, return_inverse=True)
    order, _ = order_messages(
        Intervals(event_since[first_copies], event_until[first_copies]),
        Copies(numbers, files, positions, Intervals(since, until)),
    )
    store.execute("create temp table renumbered (id bigint, new_id bigint)")
    store.insert("renumbered", {"id": ids[order].tolist(), "new_id": ids.tolist()})
    store.execute(RENUMBER)
