"""Complete the runs of daemons beside Corosync and Pacemaker: when they were ready, asked to stop, and ended.

Which events say so stands in `companions.toml`.
"""

from collections.abc import Iterator, Mapping, Sequence
from functools import cache

from pcmklog.common import packaged
from pcmklog.model import DatedEvent
from pcmklog.parsers import daemons
from pcmklog.state.sequences.daemon_run import DaemonRun, parse_int

Milestones = Mapping[str, Sequence[str]]


@cache
def _load_milestones() -> dict[str, Milestones]:
    """Return the kinds of events that mark each milestone, by the role of the daemon."""
    data: dict[str, Milestones] = packaged.table("pcmklog.state.sequences", "companions.toml")
    return data


@cache
def list_milestone_kinds() -> frozenset[str]:
    """Return the kinds of events that show an auxiliary daemon becoming ready, being asked to stop, or ending."""
    return frozenset(
        kind for by_milestone in _load_milestones().values() for kinds in by_milestone.values() for kind in kinds
    )


def complete_companions(
    runs: list[DaemonRun], events: Sequence[DatedEvent], node: str, numbers: Iterator[int]
) -> list[DaemonRun]:
    """Add to a node's runs when its auxiliary daemons were ready, asked to stop and ended; return the runs."""
    for event in events:
        role = daemons.get_role(event.daemon) if event.kind in list_milestone_kinds() else ""
        for milestone, known in _load_milestones().get(role, {}).items():
            if event.kind in known:
                _record_milestone(_find_run(runs, event, role, node, numbers), milestone, event)
    return runs


def _find_run(runs: list[DaemonRun], event: DatedEvent, role: str, node: str, numbers: Iterator[int]) -> DaemonRun:
    """Return the last run that had begun by an event, or a new one of which only the end is in the log."""
    for run in reversed(runs):
        if run.role == role and (run.began is None or run.began <= event.ts):
            return run
    run = DaemonRun(next(numbers), node, event.daemon, role, event.pid, last=event.ts, last_event=event.id)
    runs.append(run)
    return run


def _record_milestone(run: DaemonRun, milestone: str, event: DatedEvent) -> None:
    if milestone == "ended":
        if run.how in ("running", "lost"):
            run.status = parse_int(event.fields.get("status"))
            run.end(event, "failed" if run.status else "stopped")
    elif milestone not in run.events:
        if milestone == "ready":
            run.ready = event.ts
        else:
            run.stopping = event.ts
        run.events[milestone] = event.id
