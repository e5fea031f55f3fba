"""When the DC was at work, and when it had nothing left to do."""

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import REACTION_S
from pcmklog.store import Query, Store, once

UNSEEN_WORK_S = 30.0  # what the DC is taken to need where its log is missing
DC_STATES = Query(
    requires="controller.state",
    sql="""
with said as (
  select id, ts, fields->>'to' as state from event
  where kind = 'controller.state' and ts is not null and (fields->>'to') in (
    'S_IDLE', 'S_ELECTION', 'S_INTEGRATION', 'S_POLICY_ENGINE', 'S_TRANSITION_ENGINE', 'S_NOT_DC')
), told as (  -- a node has joined a DC whose log is missing, if no DC logged any work around that time
  select id, ts, case state when 'S_IDLE' then 'idle' when 'S_NOT_DC' then 'unseen' else 'busy' end as activity
  from said
  qualify state <> 'S_NOT_DC' or not bool_or(state not in ('S_NOT_DC', 'S_ELECTION'))
    over (order by ts range between 5 preceding and 60 following)
)
select ts, activity from told
qualify activity is distinct from lag(activity) over (order by ts, id)
order by ts, id
""",
)


class DcActivity(NamedTuple):
    """When a DC became idle, when one began to work, and from when its log is missing; all in order of time."""

    idle: Sequence[float] = ()
    busy: Sequence[float] = ()
    unseen: Sequence[float] = ()

    def is_idle(self, at: float) -> bool | None:
        """Return whether the DC had nothing to do at a time; None if the logs do not show it."""
        idle, busy = find_last(self.idle, at), find_last(self.busy, at)
        return None if max(idle, busy) <= find_last(self.unseen, at) else idle >= busy

    def find_reaction_end(self, since: float) -> float:
        """Return until when an idle DC may still be about to act on a change: not once it has come to rest after it."""
        return min(since + REACTION_S, find_next(self.idle, since))

    def find_rest(self, since: float) -> float:
        """Return when the DC had done all that a change at this time asked of it."""
        is_idle = self.is_idle(since + REACTION_S)
        if is_idle is None:
            return since + UNSEEN_WORK_S
        # The first rest counts: what wakes the DC after it is something new.
        first = find_next(self.idle, since)
        if is_idle and first > since + REACTION_S:
            return since
        return min(first, find_next(self.unseen, since) + UNSEEN_WORK_S)

    def measure_idleness(self, since: float, until: float) -> float:
        """Return for how many seconds the DC had nothing to do after it came to rest in a time range."""
        rests = self.idle[bisect_left(self.idle, since) : bisect_right(self.idle, until)]
        return sum(min(find_next(self.busy, at), find_next(self.unseen, at), until) - at for at in rests)


@once
def read_dc_activity(store: Store) -> DcActivity:
    """Return the activity of all DCs of a cluster."""
    states = store.rows(DC_STATES)
    return DcActivity(*([row.ts for row in states if row.activity == name] for name in DcActivity._fields))


def find_last(times: Sequence[float], until: float) -> float:
    """Return the last of some sorted times up to one, or `-inf`."""
    place = bisect_right(times, until)
    return times[place - 1] if place else -inf


def find_next(times: Sequence[float], since: float) -> float:
    """Return the first of some sorted times from one on, or `inf`."""
    place = bisect_left(times, since)
    return times[place] if place < len(times) else inf
