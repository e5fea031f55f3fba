"""The updates of the cluster's configuration, from the log of the CIB's daemon and the inputs of the scheduler."""

from bisect import bisect_left

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.once import once_per_bundle
from pcmklog.state.config.updates.inputs import compare_inputs
from pcmklog.state.config.updates.logged import CibUpdate, read_logged_updates
from pcmklog.store import Store


@once_per_bundle
def list_updates(store: Store) -> list[CibUpdate]:
    """Return those of the logs, and between two inputs of the scheduler those that no log has, in order of time."""
    known = [*read_logged_updates(store)]
    times = sorted(change.ts for change in known)

    def is_logged(since: float, until: float) -> bool:
        near = bisect_left(times, since - SAME_MOMENT_S)
        return near < len(times) and times[near] <= until + SAME_MOMENT_S

    known += [change for _, change in compare_inputs(store, is_logged)]
    return sorted(known, key=lambda change: change.ts)
