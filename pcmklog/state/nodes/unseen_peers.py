"""Startup fencing that hit a running node, which the fencing node could not see.

A node that starts with quorum fences the nodes that it has not seen.  Such a node may have been down for hours.  If it
logged after that start, or the fencing node had no way to see it, nothing suggests that it was down before its fencing.
"""

from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import load_event_times
from pcmklog.database.rows import coalesce
from pcmklog.state.fencing.requests import FencingRow
from pcmklog.state.nodes.absences import find_absence
from pcmklog.state.nodes.misnamed import find_misnamed_run
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.store import Store


def find_separate_start(store: Store, fencing: FencingRow, *, search: bool) -> float | None:
    """Return when the node that requested a startup fencing had started apart from its running target.

    With `search`, the lines of all programs count as signs of life, and not only the recognised ones.
    """
    asked = coalesce(fencing.wanted, fencing.ended)
    if not fencing.is_startup or not fencing.origin or asked is None:
        return None
    own_run = find_last_run(store, fencing.origin, MESSAGING, asked)
    if own_run is None or own_run.began is None:
        return None
    if _has_logged(store, fencing.target, own_run.began + SAME_MOMENT_S, asked, search=search):
        return own_run.began
    if find_misnamed_run(store, fencing.origin, asked) and not _may_have_failed_together(store, fencing, own_run.began):
        return own_run.began
    return None


def _has_logged(store: Store, node: str, since: float, until: float, *, search: bool) -> bool:
    if coalesce(load_event_times(store)[node].last(before=until), -inf) > since:
        return True
    if not search or since >= until:
        return False
    from pcmklog.state.host.logs.lines import read_lines  # noqa: PLC0415 - only where a node was fenced at a startup

    return any(line.node == node for line in read_lines(store, node, since, until, limit=1))


def _may_have_failed_together(store: Store, fencing: FencingRow, restarted: float) -> bool:
    """Return whether the fencing node had gone down uncleanly, and the target did not log that loss."""
    absence = find_absence(store, fencing.origin or "", restarted)
    return absence is not None and not absence.is_planned and fencing.target not in absence.observers
