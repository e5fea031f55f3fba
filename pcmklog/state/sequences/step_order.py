"""Put the steps of a startup or shutdown in order, although some logs have only whole seconds.

A timestamp is an interval: `10:50:19` is any time in that second.  Where two intervals overlap, a file that has both
messages decides their order.  If no file has both, the order of the stack's model is assumed, because the logs do not
prove another.  A step then gets the earliest time in its interval that this order allows.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from heapq import heappop, heappush
from itertools import pairwise
from typing import NamedTuple

from pcmklog.state.sequences.draft import ObservedStep, SequenceDraft
from pcmklog.state.sequences.model import StepModel
from pcmklog.store import Store

STAMPS = """
select e.id, e.digits, w.source, case when w.source in (from upwards) then -w.line else w.line end as position
from event e join witness w on w.event = e.id
where e.id in (select unnest(?::bigint[]))
"""


class Stamp(NamedTuple):
    """The length of the interval that a timestamp stands for, and the position of its message in each file."""

    seconds: float
    positions: dict[int, int]


def read_stamps(store: Store, sequences: Sequence[SequenceDraft]) -> dict[int, Stamp]:
    """Return the stamps of all steps by the id of their event."""
    events = [step.event for sequence in sequences for step in sequence.steps]
    stamps: dict[int, Stamp] = {}
    for row in store.rows(STAMPS, events) if events else ():
        stamp = stamps.setdefault(row.id, Stamp(10.0 ** -max(row.digits, 0), {}))
        stamp.positions[row.source] = row.position
    return stamps


def order_steps(sequence: SequenceDraft, models: Sequence[StepModel], stamps: Mapping[int, Stamp]) -> None:
    """Sort the steps of a sequence in place, and move the time of a step forward within its interval if necessary."""
    steps = sequence.steps
    pairs = [*_list_file_orders(steps, stamps)]
    has_lost_corosync = any("clients_lost" in run.events for run in sequence.runs)
    if not has_lost_corosync:  # otherwise the logs show that the order of the model was not kept
        pairs += _list_assumed_orders(steps, models, stamps)
    possible = [(first, then) for first, then in pairs if steps[first].ts < _find_latest(steps[then], stamps)]
    sequence.steps = [steps[place] for place in _sort_topologically(steps, possible)]
    for before, step in pairwise(sequence.steps):
        if step.ts < before.ts < _find_latest(step, stamps):
            if sequence.ended is not None and step.ts <= sequence.ended:
                sequence.ended = max(sequence.ended, before.ts)
            step.ts = before.ts


def _find_latest(step: ObservedStep, stamps: Mapping[int, Stamp]) -> float:
    """Return the end of the interval of a step."""
    return step.ts + stamps[step.event].seconds


def _list_file_orders(steps: Sequence[ObservedStep], stamps: Mapping[int, Stamp]) -> Iterator[tuple[int, int]]:
    """Yield the places in `steps` of each two steps that follow each other in a file."""
    by_file: dict[int, list[tuple[int, int]]] = {}
    for place, step in enumerate(steps):
        for source, position in stamps[step.event].positions.items():
            by_file.setdefault(source, []).append((position, place))
    for lines in by_file.values():
        yield from pairwise(place for _, place in sorted(lines))


def _list_assumed_orders(
    steps: Sequence[ObservedStep], models: Sequence[StepModel], stamps: Mapping[int, Stamp]
) -> Iterator[tuple[int, int]]:
    """Yield the places of each two steps that the model orders, unless one file has both."""
    places = {step.step: place for place, step in reversed([*enumerate(steps)])}
    for first, then in (pair for model in models for pair in model.orders):
        if first in places and then in places:
            files, other_files = (stamps[steps[places[name]].event].positions for name in (first, then))
            if files.keys().isdisjoint(other_files):
                yield places[first], places[then]


def _sort_topologically(steps: Sequence[ObservedStep], pairs: Sequence[tuple[int, int]]) -> list[int]:
    """Return the places of the steps in order of time, each after the steps that must come first.

    If the pairs contradict each other, the earliest of the waiting steps goes first.
    """
    followers: dict[int, list[int]] = {}
    waits = [0] * len(steps)
    for first, then in pairs:
        followers.setdefault(first, []).append(then)
        waits[then] += 1
    ready = [(step.ts, place) for place, step in enumerate(steps) if not waits[place]]  # sorted, and so a heap
    done: dict[int, None] = {}
    remaining = iter(range(len(steps)))
    while len(done) < len(steps):
        if not ready:
            place = next(place for place in remaining if place not in done)
        elif (place := heappop(ready)[1]) in done:
            continue
        done[place] = None
        for follower in followers.get(place, ()):
            waits[follower] -= 1
            if not waits[follower]:
                heappush(ready, (steps[follower].ts, follower))
    return [*done]
