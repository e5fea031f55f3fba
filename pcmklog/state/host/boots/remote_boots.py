"""Whether a remote node was still off, or had booted without its executor, when the cluster tried to connect."""

from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import DYING_S
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.store import Store

SIGNS = """
select id, ts, kind from event
where node = ? and ts is not null and (daemon in ('pacemaker-remoted', 'pacemaker_remoted')
  or starts_with(kind, 'unit.') and (contains(text, 'pacemaker_remote') or contains(text, 'Pacemaker Remote')))
order by ts, id
"""
STOPS = ("unit.stopping", "unit.stopped", "unit.deactivated", "pacemakerd.signalled")
LOGGED = "select 1 from event where node = ? and ts between ? and ? limit 1"


class RemoteBoot(NamedTuple):
    """The `state` of a remote node during an attempt, with the line that shows its late start or its boot."""

    state: Literal["off", "booting", "not-started"]
    ts: float
    event: int


def find_remote_boot(store: Store, node: str, began: float, ended: float) -> RemoteBoot | None:
    """Return the boot that explains why nothing answered an attempt to connect.

    A later boot counts only after a logged stop: a node that hung is booted by the fencing that follows the attempt.
    """
    boots, signs = list_boot_spans(store, node), store.rows(SIGNS, node)
    last = max((row.ts for row in signs if row.ts <= ended), default=-inf)
    later = [row for row in signs if row.ts > ended]
    start = next((row for row in later if row.kind in ("remote.ready", "unit.started", "remote.started")), None)
    boot = next((span for span in reversed(boots) if last < span.began <= ended), None)
    following = next((span for span in boots if span.began > ended), None)
    if boot and start and start.ts <= min(boot.ended, following.began if following else inf):
        return RemoteBoot("booting", start.ts, start.id)
    if boot:
        return RemoteBoot("not-started", boot.ended, boot.event) if boot.is_exact and boot.ended <= ended else None
    was_stopped = last < began and any(row.kind in STOPS and last - DYING_S <= row.ts <= last for row in signs)
    if (
        was_stopped
        and following
        and start
        and following.began <= start.ts
        and not store.one(LOGGED, node, began, ended)
    ):
        return RemoteBoot("off", start.ts, start.id)
    return None


def is_executor_started(store: Store, node: str) -> bool:
    """Return whether a remote node has started its executor in its last boot, and no line shows an end of it."""
    booted = max((span.began for span in list_boot_spans(store, node)), default=inf)
    kinds = (*STOPS, "unit.failed", "unit.main_exited", "remote.ready")
    steps = [row.kind for row in store.rows(SIGNS, node) if row.ts >= booted and row.kind in kinds]
    return steps[-1:] == ["remote.ready"]
