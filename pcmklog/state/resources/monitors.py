"""The recurring monitors of a resource on a node, and what the failure of one says about when the service went down.

A resource may have several, for different roles or depths of the check.  The interval tells them apart.
"""

from dataclasses import dataclass, field
from math import inf

from pcmklog.common.windows import SAME_RESULT_S
from pcmklog.database.near import TimeIndex
from pcmklog.state.onset import Onset, read_timeout
from pcmklog.state.resources.operations import ResourceOperation, select_operations
from pcmklog.store import Store, once

MONITOR_CANCELLED_S = 5.0  # a monitor is also cancelled just before each stop
NAMING_KINDS = ("resource.unexpected_result", "attrd.set", "process.timed_out", "executor.timed_out")
"""Lines beside the result that name a failed monitor with its interval; in syslog the result itself does not."""


@dataclass
class Monitors:
    """The monitors of one copy of a resource, by their intervals in seconds; None is one whose interval is unknown."""

    running: set[float] = field(default_factory=set)
    ended: set[float] = field(default_factory=set)  # they may have been started again without a line in these logs
    paused: dict[float | None, float] = field(default_factory=dict)  # since when, as in maintenance

    def see(self, row: ResourceOperation) -> None:
        """Note the monitor that a request or a result starts or ends."""
        if row.kind == "resource.cancelled":
            self.paused.setdefault(row.interval, row.ts)
        if row.task == "stop":
            self._end({*self.running})
        elif row.interval and (row.kind == "resource.cancelled" or row.task == "cancel"):
            self._end({row.interval})
        elif row.interval:
            self.running.add(row.interval)
            self.ended.clear()

    def _end(self, intervals: set[float]) -> None:
        self.running -= intervals
        self.ended |= intervals

    def bound_failure(self, store: Store, row: ResourceOperation, since: float) -> Onset:
        """Return when a service that ran `since` failed: after the last good run of the monitor that found it.

        If no line names that monitor, it may have been the slowest.
        """
        named = (row.interval or _find_interval(store, row)) if row.task == "monitor" else None
        interval = (named or max(self.running or self.ended, default=None)) if row.task == "monitor" else None
        timeout = read_timeout(row.timeout_text) if row.timed_out else None
        began = row.ts - (timeout or 0.0)
        paused = min((ts for which, ts in self.paused.items() if not named or which in (named, None)), default=inf)
        if paused < row.ts - MONITOR_CANCELLED_S:  # the first monitor after a pause
            onset = Onset(max(began, since), max(paused - (interval or 0.0), since), row.ts, "monitor", row.id)
        elif interval is None or (row.timed_out and not timeout):
            onset = Onset(max(began, since), None, row.ts, "monitor", row.id)
        elif row.timed_out:
            onset = Onset(max(began, since), max(began - interval, since), row.ts, "monitor", row.id)
        else:
            onset = Onset.between(max(began - interval, since), row.ts, "monitor", row.id)
        return onset._replace(noticed=row.ts, is_coarse=row.is_coarse)


def _find_interval(store: Store, result: ResourceOperation) -> float | None:
    """Return the interval that other lines give for a failed monitor; of several that failed at once, the shortest."""
    beside = _index_failed_monitors(store).between([result.node], result.ts - SAME_RESULT_S, result.ts + SAME_RESULT_S)
    return min((row.interval for row in beside if row.name == result.name), default=None)


@once
def _index_failed_monitors(store: Store) -> TimeIndex:
    return TimeIndex(select_operations(store, f"kind in {NAMING_KINDS} and task = 'monitor' and interval is not null"))
