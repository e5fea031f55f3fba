"""The times in which the operating system of a node was shutting down."""

from bisect import bisect_right
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.windows import LONGEST_SHUTDOWN_S, SAME_MOMENT_S
from pcmklog.model import Line
from pcmklog.store import Query, Store, once

# The manager of a user has a startup and a shutdown of its own.
SIGNS = Query(
    requires="system.shutting_down",
    sql="""
select e.node, e.ts, e.kind = 'system.shutting_down' as is_shutdown, w.source, w.line
from event e join witness w on w.event = e.id and w.rank = 1
where (e.kind in ('system.shutting_down', 'kernel.booted', 'system.booted', 'syslog.started', 'journal.started',
    'corosync.started') or e.kind = 'unit.starting' and contains(e.text, 'Flush Journal to Persistent Storage'))
  and (e.daemon is distinct from 'systemd' or coalesce(e.pid, 1) = 1) and e.ts is not null and e.node is not null
order by e.ts, e.id
""",
)


class HostShutdown(NamedTuple):
    """A shutdown or reboot, from its first sign; `until` is the first sign of the next boot, or the latest end."""

    node: str
    began: float
    until: float
    proof: Line


def find_host_shutdown(store: Store, node: str | None, ts: float) -> HostShutdown | None:
    """Return the shutdown that a node was in at a time; None if there was none, or the logs do not show it."""
    own = _list_shutdowns(store).get(node, [])
    place = bisect_right(own, ts + SAME_MOMENT_S, key=attrgetter("began"))
    return own[place - 1] if place and ts <= own[place - 1].until else None


def list_host_shutdowns(store: Store, node: str) -> list[HostShutdown]:
    """Return the shutdowns of a node in order of time."""
    return _list_shutdowns(store).get(node, [])


@once
def _list_shutdowns(store: Store) -> dict[str | None, list[HostShutdown]]:
    found: dict[str | None, list[HostShutdown]] = {}
    for sign in store.rows(SIGNS):
        own = found.setdefault(sign.node, [])
        is_open = bool(own) and sign.ts < own[-1].until
        if sign.is_shutdown and not is_open:
            own.append(HostShutdown(sign.node, sign.ts, sign.ts + LONGEST_SHUTDOWN_S, Line(sign.source, sign.line)))
        elif is_open and not sign.is_shutdown:
            own[-1] = own[-1]._replace(until=sign.ts)
    return found
