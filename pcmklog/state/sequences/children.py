"""What follows for Pacemaker's daemons from the run of pacemakerd, where their forks and exits are not logged.

`Forked child` and `exited with status 0` have the level info, which syslog and the journal do not get by default.  But
pacemakerd forks what it does not adopt, and logs `Shutdown complete` only when all have ended (pcmkd_subdaemons.c).
"""

from bisect import bisect_right
from collections.abc import Iterable, Sequence
from math import inf

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import has_time_between
from pcmklog.model import DatedEvent
from pcmklog.parsers import daemons
from pcmklog.state.sequences.daemon_run import DaemonRun


def put_children_in_order(runs: Sequence[DaemonRun]) -> list[DaemonRun]:
    """Return the runs with Pacemaker's daemons in the order of their forks, which is that of their IDs."""
    children = iter(sorted((run for run in runs if run.role in daemons.PACEMAKER_CHILDREN), key=lambda run: run.id))
    return [next(children) if run.role in daemons.PACEMAKER_CHILDREN else run for run in runs]


class UnloggedChildren:
    """Infers the starts and ends of a node's Pacemaker daemons from pacemakerd's run, where they are not logged."""

    def __init__(self, events: Sequence[DatedEvent] = ()) -> None:
        self._forks = sorted(event.ts for event in events if event.kind == "child.forked")
        self._starts = sorted(event.ts for event in events if event.kind == "pacemakerd.started")
        self._asked: dict[str, float | None] = {}  # when each role was told to stop

    def is_new(self, event: DatedEvent, before: DaemonRun | None, parent: DaemonRun | None) -> bool:
        """Return whether a line is the first of a daemon whose fork is not logged; `before` had its role so far."""
        if parent is None or not parent.is_open or before is None:
            return False
        is_older = parent.began is not None and before.parent != parent.id
        if before.is_open:
            is_other = is_older and event.pid != before.pid
        else:
            is_other = parent.stopping is None and (is_older or event.pid != before.pid)
        return is_other and not self._has_forks(parent)

    def date_fork(self, run: DaemonRun, event: DatedEvent, before: DaemonRun | None, parent: DaemonRun | None) -> None:
        """Let a daemon begin with its parent, or with the end of its predecessor, if its fork is not logged."""
        if parent is None or not parent.is_open or self._has_forks(parent):
            return
        run.parent = run.forked_by = parent.id
        if known := [ts for ts in (parent.began, before.ended if before else None) if ts is not None]:
            run.began, run.events["began"] = max(known), event.id

    def note_stop_request(self, event: DatedEvent) -> None:
        """Remember when a daemon was told to stop."""
        self._asked[daemons.get_role(event.fields.get("child", ""))] = event.ts

    def end_all(self, runs: Iterable[DaemonRun], parent: DaemonRun, complete: DatedEvent) -> None:
        """End the daemons that are left at `Shutdown complete`: with their last line after they were told to stop."""
        for run in runs:
            if run.is_open and run.role in daemons.PACEMAKER_CHILDREN and run.parent in (None, parent.id):
                asked = self._asked.get(run.role)
                run.end(complete, "stopped", asked and max(asked, run.last or asked))
        self._asked.clear()

    def _has_forks(self, parent: DaemonRun) -> bool:
        """Return whether forks are logged in the run of a pacemakerd."""
        since = -inf if parent.began is None else parent.began - ROUNDING_S
        following = bisect_right(self._starts, parent.last or -inf)
        return has_time_between(self._forks, since, self._starts[following] if following < len(self._starts) else inf)
