"""Keep the routine of the hosts from becoming events in the hours in which nothing else happened.

Health checks, timers and monitoring logins make systemd log the same few lines for weeks.  Each would be joined with
its copies, put on the cluster's clock and read by every later question.  `sql/routine.sql` takes those out of `fact`
that report success, recur hundreds of times in a file, and are not of the cluster.  They stay in `raw_event`, in the
text and in the counts of shapes.  These remain events:

- all within an hour of another event of any node, unless that is there day and night too, like an idle transition;
- the first and the last repeat between two such times, so that the state and the last run of each unit are known;
- the lines around the longest silence of each hour, and all before a step back in time, which show how clocks were set.
"""

import numpy as np

from pcmklog.ingest.shapes.logins import ROUTINE_KINDS
from pcmklog.store import Store

MANY_LINES = 2000  # of routine in one file, from which it is worth leaving any out
MANY_REPEATS = 200  # of a line in one file
EVERYDAY_HOURS = 100  # in which a line occurs that is no sign that anything happened
MIN_ROUTINE_FALL_S = 2.0  # by which timestamps go back where the clock was set, and lines did not just change places
HAS_MUCH_ROUTINE = "select 1 from raw_event where list_contains(?, kind) group by source having count(*) >= ? limit 1"
LIMITS = "create temp table routine_limit as select ? as kinds, ? as repeats, ? as hours, ? as fall_s"
SKIPPED = "skipped_fact"


def skip_quiet_routine(store: Store) -> None:
    """Move the routine of quiet hours from `fact` to `skipped_fact`, which only a bundle with much routine gets."""
    if store.one(HAS_MUCH_ROUTINE, [*ROUTINE_KINDS], MANY_LINES):
        store.execute(LIMITS, [*ROUTINE_KINDS], MANY_REPEATS, EVERYDAY_HOURS, MIN_ROUTINE_FALL_S)
        store.script("routine")


def read_skipped_times(store: Store, node: str) -> np.ndarray:
    """Return in order the times at which a node logged routine that is no event, until `forget_skipped_times`."""
    if SKIPPED not in store.relations:
        return np.empty(0)
    return np.sort([row.logged for row in store.rows("select logged from skipped_fact where node = ?", node)])


def forget_skipped_times(store: Store) -> None:
    """Drop the times of the skipped routine, which only the comparison of clocks needs."""
    store.drop(SKIPPED)
