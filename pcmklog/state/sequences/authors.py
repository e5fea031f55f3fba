"""Identify the run that wrote a line by its pid, because a restart can take less time than a timestamp resolves."""

from collections import defaultdict
from collections.abc import Sequence
from math import inf

from pcmklog.common.windows import TRAILING_LINES_S
from pcmklog.model import DatedEvent
from pcmklog.parsers import daemons
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, DaemonRun


class RunAuthors:
    """The runs of one node, by role and pid."""

    def __init__(self, runs: Sequence[DaemonRun]) -> None:
        self._by_id = {run.id: run for run in runs}
        self._by_process: dict[tuple[str, int | None], list[DaemonRun]] = defaultdict(list)
        for run in runs:
            if run.pid is not None and run.how != "refused":
                self._by_process[run.role, run.pid].append(run)

    def is_from_other_run(self, event: DatedEvent, runs: Sequence[DaemonRun]) -> bool:
        """Return whether a line is from an earlier or later Corosync or pacemakerd than these, or from its child."""
        candidates = self._by_process.get((daemons.get_role(event.daemon), event.pid), ())
        owners = [self._find_owner(run) for run in candidates if _was_alive(run, event.ts)]
        roles, ids = {run.role for run in runs}, {run.id for run in runs}
        return bool(owners) and all(owner and owner.role in roles and owner.id not in ids for owner in owners)

    def _find_owner(self, run: DaemonRun) -> DaemonRun | None:
        """Return the Corosync or pacemakerd that a run is or belongs to; None if that is not known."""
        if run.role in (MESSAGING, MCP):
            return run
        parent = self._by_id.get(run.parent or 0)
        # The children of a pacemakerd that did not stop them can be adopted by the next one.
        return parent if parent and parent.how in ("stopped", "running") else None


def _was_alive(run: DaemonRun, at: float) -> bool:
    began = -inf if run.began is None else run.began
    ended = inf if run.ended is None else run.ended
    return began - TRAILING_LINES_S <= at <= ended + TRAILING_LINES_S
