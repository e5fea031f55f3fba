"""When the daemons of each node logged anything: eight bytes an event, for "what came last before that?"."""

from collections import defaultdict
from collections.abc import Collection
from math import inf

import numpy as np

from pcmklog.database.once import once
from pcmklog.database.store import Store

TIMES = "select node, role, list(coalesce(ts, 'infinity')) as times from event where node is not null group by all"


class EventTimes:
    """The sorted event times of a node by daemon role; `roles=None` stands for all roles."""

    def __init__(self) -> None:
        self.roles: dict[str, np.ndarray] = {}  # of lines without a time the role alone

    def first(self, roles: Collection[str] | None = None, after: float = -inf) -> float | None:
        """The earliest one after a time."""
        later = (times[times.searchsorted(after, "right") :] for times in self._of(roles))
        return min((float(times[0]) for times in later if len(times)), default=None)

    def last(self, roles: Collection[str] | None = None, before: float = inf) -> float | None:
        """The latest one before a time."""
        earlier = (times[: times.searchsorted(before)] for times in self._of(roles))
        return max((float(times[-1]) for times in earlier if len(times)), default=None)

    def _of(self, roles: Collection[str] | None) -> list[np.ndarray]:
        return [times for role, times in self.roles.items() if roles is None or role in roles]


@once
def load_event_times(store: Store) -> defaultdict[str, EventTimes]:
    """Return the event times of each node; the clocks must already be aligned."""
    found: defaultdict[str, EventTimes] = defaultdict(EventTimes)
    for node, role, times in zip(*store.arrays(TIMES), strict=True):
        found[node].roles[role] = np.sort(times[times < inf])
    return found
