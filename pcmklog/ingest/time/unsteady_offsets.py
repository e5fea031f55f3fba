"""Compute the offset of a clock that drifts or was set, for any line of its node.

The offset depends on the node and the timestamp, not on the file, so a line has one time wherever it stands.  Only
where a clock was set back and showed a time twice does the place in the file decide.
"""

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from pcmklog.common.windows import ROUNDING_S
from pcmklog.ingest.time.sync.clock_models import MIN_STEP_S
from pcmklog.store import Query, Row, Store, once

EVENTS = Query(
    requires="event_shift",
    sql="""
select node, list(id order by logged, id) as ids, list(logged order by logged, id) as logged,
  list(offset_s order by logged, id) as offsets
from event_shift x join event e on e.id = x.event group by node
""",
)
STEPS = Query(
    requires="clock_step",
    sql="""
select s.node, s.logged as first_after, e.logged as last_before, s.before_s, s.after_s
from clock_step s join event e on e.id = s.last_event order by s.logged - s.after_s
""",
)
WITNESSES = """
select w.line, w.event from witness w join event_shift x using (event) join event e on e.id = w.event
where w.source = ? and e.node = ? order by w.line
"""


class UnsteadyClock(NamedTuple):
    """The events of a node in the order of their timestamps; a period is the time between two steps of the clock."""

    node: str
    steps: Sequence[Row]
    logged: np.ndarray
    offsets: np.ndarray
    periods: dict[int, tuple[np.ndarray, np.ndarray]]  # `logged` and `offsets` of those that have events
    period_of_event: dict[int, int]

    def compute_offset(self, logged: float) -> float:
        """Return how many seconds the clock was ahead at a timestamp; of one that it showed twice, the first time."""
        period = sum(logged > _find_step_time(step) for step in self.steps)
        return float(np.interp(logged, *self.periods.get(period, (self.logged, self.offsets))))

    def compute_offsets(self, store: Store, source: int, lines: np.ndarray, logged: np.ndarray) -> np.ndarray:
        """Return how many seconds the clock was ahead at some lines of this node in one file, given in its order."""
        periods = np.zeros(len(logged), int)
        for step in self.steps:
            periods += _is_after(step, logged)
        witnesses = store.rows(WITNESSES, source, self.node) if any(map(_went_back, self.steps)) else []
        if witnesses:  # a line belongs to the period of the events around it
            places = np.array([row.line for row in witnesses])
            known = np.array([0, *(self.period_of_event[row.event] for row in witnesses), len(self.steps)])
            above, below = known[np.searchsorted(places, lines, "right")], known[np.searchsorted(places, lines) + 1]
            periods = np.clip(periods, np.minimum(above, below), np.maximum(above, below))
        offsets = np.interp(logged, self.logged, self.offsets)
        for period, events in self.periods.items() if self.steps else ():
            offsets[periods == period] = np.interp(logged[periods == period], *events)
        return np.asarray(offsets)


@once
def load_unsteady_clocks(store: Store) -> dict[str, UnsteadyClock]:
    """Return the clocks that have no single offset, by node."""
    clocks = {}
    for row in store.rows(EVENTS):
        steps = [step for step in store.rows(STEPS) if step.node == row.node]
        logged, offsets = np.array(row.logged), np.array(row.offsets)
        periods = np.zeros(len(logged), int)
        for step in steps:
            later = (logged - offsets) - (step.first_after - step.after_s)
            has_new_offset = abs(offsets - step.after_s) < abs(offsets - step.before_s)
            periods += np.where(abs(later) <= abs(step.after_s - step.before_s), has_new_offset, later > 0)
        by_event = dict(zip(row.ids, periods.tolist(), strict=True))
        by_period = {n: (logged[periods == n], offsets[periods == n]) for n in set(by_event.values())}
        clocks[row.node] = UnsteadyClock(row.node, steps, logged, offsets, by_period, by_event)
    return clocks


def _went_back(step: Row) -> bool:
    return bool(step.after_s < step.before_s)


def _is_after(step: Row, logged: np.ndarray) -> np.ndarray:
    """Return for each timestamp of a file whether it was written after a step."""
    jump = step.after_s - step.before_s
    if jump < 0:  # where timestamps fall back into the time that the clock showed twice
        was, now = logged[:-1], logged[1:]
        low, high = sorted((step.last_before, step.first_after))
        is_near = (low <= was) & (was <= high - jump) & (low + jump <= now) & (now <= high)
        falls = np.flatnonzero((was - now >= ROUNDING_S) & is_near)
        if len(falls):
            return np.arange(len(logged)) > int(falls[np.argmax((was - now)[falls])])
    return np.asarray(logged > _find_step_time(step))


def _find_step_time(step: Row) -> float:
    """Return the last timestamp that counts as written before a step."""
    # The first lines after a step need not be events.  With the old offset they would come after the first event.
    return float(max(step.first_after - max(step.after_s - step.before_s, MIN_STEP_S), step.last_before))
