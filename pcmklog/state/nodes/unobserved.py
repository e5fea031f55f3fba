"""The periods in which only nodes without logs in the bundle can have run the cluster."""

from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.state.membership.missing_members import list_members_without_logs
from pcmklog.state.sequences.coverage import Span
from pcmklog.state.sequences.daemon_run import MESSAGING, NO_START, read_runs
from pcmklog.store import Store, once

MIN_UNOBSERVED_S = 60.0  # a restart of the daemons takes less


@once
def list_unobserved_periods(store: Store) -> list[Span]:
    """Return when Corosync was not running on any node with logs, until it was started again on one.

    The list is empty if the bundle has the logs of all members, because then nothing happened unobserved.
    """
    if not list_members_without_logs(store):
        return []
    runs = [run for run in read_runs(store) if run.role == MESSAGING and run.how not in NO_START]
    periods = []
    observed_until = None
    for began, ended in sorted((coalesce(run.began, -inf), coalesce(run.ended, inf)) for run in runs):
        if observed_until is not None and began - observed_until >= MIN_UNOBSERVED_S:
            periods.append((observed_until, began))
        observed_until = ended if observed_until is None else max(observed_until, ended)
    return periods
