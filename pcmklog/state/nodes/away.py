"""Which nodes could run no resource, or gave no vote, at a time; since when, and how that came about."""

from collections.abc import Iterator
from itertools import pairwise
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import DYING_S
from pcmklog.database.rows import coalesce
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.nodes.node_losses import date_absence
from pcmklog.state.nodes.run_index import find_last_run, group_runs
from pcmklog.state.sequences.failed_starts import find_failed_start
from pcmklog.state.sequences.start_failure import FailedStart
from pcmklog.store import Store

How = Literal["stopped", "not started", "lost", "separated", "no pacemaker", "failed to start", "not joined"]
"""It was shut down in order; it booted without the cluster; it failed or was fenced; its Corosync started and did not
join; only its Corosync runs; the cluster was started there and did not stay up; its Pacemaker runs and
has not joined."""
ENABLED_START_S = 10.0  # after a boot, by when an enabled Corosync has logged its start


class Away(NamedTuple):
    """A node that is out of service; `restarted` is when its Corosync, or else its machine, started again.

    It `is_lasting` if it is not back when the logs end.  `fenced` is when it was fenced, if it had been by then.
    """

    node: str
    how: How
    since: float
    event: int | None = None
    restarted: float | None = None
    is_lasting: bool = False
    fenced: float | None = None
    failure: FailedStart | None = None


def list_nodes_away(store: Store, at: float, *, voters: bool = False) -> list[Away]:
    """Return the nodes that the logs show to be no members at a time and, without `voters`, those without Pacemaker."""
    absences = {one.node: one for one in read_absences(store) if one.left <= at < coalesce(one.rejoined, inf)}
    found = {node: _describe_absence(store, absence, at) for node, absence in absences.items()}
    idle = () if voters else _list_without_pacemaker(store, at)
    away = {one.node: one for one in idle} | {node: one for node, one in found.items() if one.since <= at}
    return [_add_failure(store, away[node], at) for node in sorted(away)]


def _add_failure(store: Store, away: Away, at: float) -> Away:
    failure = None if away.how == "separated" else find_failed_start(store, away.node, away.since + DYING_S, at)
    return away._replace(how="failed to start", event=failure.event, failure=failure) if failure else away


def list_quorum_losses(store: Store) -> list[float]:
    """Return when any node lost its quorum, in order of time."""
    pairs = (pair for own in group_intervals(store, "quorum").values() for pair in pairwise(own))
    return sorted(after.since for before, after in pairs if (before.value, after.value) == ("yes", "no"))


def _describe_absence(store: Store, absence: Absence, at: float) -> Away:
    corosync = find_last_run(store, absence.node, "messaging", at)
    is_lasting, left = absence.rejoined is None, date_absence(store, absence)
    if corosync and coalesce(corosync.began, -inf) > absence.left and coalesce(corosync.ended, inf) > at:
        return Away(absence.node, "separated", left, corosync.began_event, corosync.began, is_lasting)
    if (
        absence.booted is not None
        and absence.booted + ENABLED_START_S <= at
        and not (corosync and coalesce(corosync.began, -inf) > absence.left)
    ):
        event = corosync.ended_event if corosync else None
        return Away(absence.node, "not started", left, event, absence.booted, is_lasting)
    if absence.is_planned:
        return Away(absence.node, "stopped", absence.left, corosync.ended_event if corosync else None, None, is_lasting)
    fenced = absence.fenced if coalesce(absence.fenced, inf) <= at else None
    return Away(absence.node, "lost", left, None, None, is_lasting, fenced)


def _list_without_pacemaker(store: Store, at: float) -> Iterator[Away]:
    for node in sorted({node for node, _ in group_runs(store)}):
        controller, corosync = (find_last_run(store, node, role, at) for role in ("controller", "messaging"))
        if controller is None or controller.ended is None or controller.ended > at:
            continue
        is_lasting = controller is group_runs(store)[node, "controller"][-1]
        if corosync is None or coalesce(corosync.ended, inf) > at:
            restarted = corosync.began if corosync and coalesce(corosync.began, -inf) > controller.ended else None
            yield Away(node, "no pacemaker", controller.ended, controller.ended_event, restarted, is_lasting)
        else:
            how: How = "stopped" if corosync.how == "stopped" else "lost"
            yield Away(node, how, controller.ended, controller.ended_event, None, is_lasting)
