"""Give other kinds to lines that have the wording of a boot, a shutdown, an exit or quorum, and mean something else.

A syslog daemon logs its start and its end at a boot and a shutdown, but also when it is restarted, and older ones at
each log rotation.  The systemd instance of a user logs `Startup finished` and `Reached target Shutdown` at each login
and logout.  The subsystem SYNC of openais and Corosync 1.x logs `within the primary component` for every membership,
with quorum or without (exec/sync.c).  A journal marks its own first record of each boot, which in that of a user or
a unit can come days after the boot.

The check `corosync -t` is a second process that reads the configuration and logs `exiting normally`, without a banner
(exec/main.c).  The daemon unloads its services before it logs the same message.
"""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.times import keep_dated_events
from pcmklog.common.windows import BOOT_S, BOOT_TO_CLUSTER_S, LONGEST_REBOOT_S, ROUNDING_S, SHUTDOWN_S, SYSLOG_START_S
from pcmklog.database.near import TimeIndex, load_event_times
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import DatedEvent
from pcmklog.parsers import daemons
from pcmklog.state.sequences.banners import START_KINDS
from pcmklog.state.sequences.run_tracker import CONFIG_CHECKED, MESSAGING_STOP_KINDS
from pcmklog.store import Query, Store

STARTED, STOPPED = "syslog.started", "syslog.stopped"
ROTATION_WORDS = ("restart", "(re)start", "imklog")  # logged on SIGHUP too, by sysklogd and by rsyslog before 6
MIN_REBOOT_S = 10.0  # a syslog daemon that is back sooner was restarted
CLUSTER_FAMILIES = ("corosync", "pacemaker", "cman", "heartbeat", "proxmox", "sbd")
PEER_LOST = ("totem.token_lost", "totem.left_without_leave", "fencing.succeeded", "heartbeat.node_dead")
# The first line of a cluster daemon after each event, if the same process had logged before it.
SURVIVORS = """
with logged as (
  select node, daemon, pid, ts from event where role in (select unnest($1::varchar[])) and pid is not null
),
asked as (select id, node, ts from event where id in (select unnest($2::bigint[]))),
following as (
  select a.id, a.node, a.ts as asked, s.daemon, s.pid, s.ts
  from asked a asof join logged s on s.node = a.node and s.ts > a.ts
)
select f.id, f.ts, f.pid from following f
asof join logged s on s.node = f.node and s.daemon = f.daemon and s.pid = f.pid and s.ts <= f.asked
"""
# When the journals that have a boot marker last logged before it.
BEFORE_MARKERS = """
with marker as (select event, source, line from witness where event in (select unnest($1::bigint[]))),
logged as (
  select w.source, w.line, e.ts from witness w join event e on e.id = w.event
  where w.source in (select source from marker) and e.ts is not null
)
select m.event as id, max(coalesce(l.ts, s.first_ts)) as ts, bool_and(m.line >= s.lines) as is_last
from marker m join source s on s.id = m.source asof left join logged l on l.source = m.source and l.line < m.line
group by m.event
"""

MAX_CHECK_S = 2.0  # a check may log warnings before its last line
# The daemon forks after its banner, so the pid of those lines says nothing.
EXITS = """
with logged as (select id, node, ts, pid, kind from event where role = 'messaging' and pid is not null),
exits as (select * from logged where kind = 'corosync.exited'),
stops as (select node, ts from event where kind in (select unnest($1::varchar[]))),
own as (select node, pid, ts from logged semi join exits using (node, pid)),
running as (select node, ts, pid from logged where kind not in ('corosync.started', 'corosync.features')),
ends as (select node, ts, pid from exits)
select e.id, r.pid <> e.pid as follows_another,
  exists (select 1 from logged o where o.node = e.node and o.ts < e.ts - $2) as follows_any
from exits e
asof left join stops s on s.node = e.node and s.ts <= e.ts + $2
asof left join ends x on x.node = e.node and x.ts < e.ts - $2
asof left join own o on o.node = e.node and o.pid = e.pid and o.ts < e.ts - $2
asof left join running r on r.node = e.node and r.ts < e.ts - $2
where o.ts is null and (s.ts is null or s.ts < e.ts - $3 or x.ts >= s.ts)
  and e.id in (select id from event where contains(text, 'exiting normally'))
"""


def mark_lookalikes(store: Store) -> None:
    """Relabel events that read like a boot, a shutdown or quorum but mean something else.

    With other kinds they mislead no later stage.
    """
    machine = store.events("system.booted", "system.shutting_down")
    sessions = [event.id for event in machine if event.daemon == "systemd" and event.pid not in (None, 1)]
    kinds = {
        "systemd.target_reached": sessions,
        "syslog.reopened": [*_find_syslog_restarts(store)],
        "journal.resumed": [*_find_late_markers(store, {*sessions})],
        "corosync.sync_begun": [event.id for event in store.events("quorum.gained") if event.subsystem == "SYNC"],
    }
    for kind, ids in kinds.items():
        if ids:
            store.execute("update event set kind = ? where id in (select unnest(?::bigint[]))", kind, ids)


def _find_syslog_restarts(store: Store) -> Iterator[int]:
    """Yield the starts and stops of syslog daemons across which the machine kept running."""
    dated = [event for event in store.dated_events(STARTED, STOPPED) if event.node]
    restarts = [pair for events in group_rows(dated, "node").values() for pair in _pair_with_stops(events)]
    roles = _list_cluster_roles()
    # Before the first line of a cluster daemon it makes no difference.
    restarts = [
        pair for pair in restarts if load_event_times(store)[pair[1].node or ""].last(roles, pair[1].ts) is not None
    ]
    if not restarts:
        return
    signs = _BootDetector(store, roles, [start.id for _, start in restarts])
    for stop, start in restarts:
        if not signs.is_boot(stop, start):
            yield from (event.id for event in (stop, start) if event is not None)


def _find_late_markers(store: Store, sessions: set[int]) -> Iterator[int]:
    """Yield the boot markers of journals that were quiet during the boot: another log has it, or a daemon ran on.

    One that ends its file has no line that would date it.
    """
    events = store.events("system.booted", "kernel.booted")
    boots = keep_dated_events(event for event in events if event.node and event.id not in sessions)
    markers = {event.id: event for event in boots if event.daemon == "systemd-journald"}
    if not markers:
        return
    logged, signs = TimeIndex(boots), _BootDetector(store, _list_cluster_roles(), [*markers])
    for before in store.rows(BEFORE_MARKERS, [*markers]):
        marker = markers[before.id]
        other = None if before.ts is None else logged.after(marker.node or "", before.ts)
        if before.is_last or (other and other.ts < marker.ts - SYSLOG_START_S) or signs.has_survivor(marker):
            yield marker.id


def _pair_with_stops(events: Sequence[DatedEvent]) -> Iterator[tuple[DatedEvent | None, DatedEvent]]:
    """Yield each start with the stop directly before it, if there is one."""
    stop, last_start = None, None
    for event in events:
        if event.kind == STOPPED:
            stop, last_start = event, None
            continue
        if last_start is not None and event.ts - last_start.ts > SYSLOG_START_S:
            stop = None
        last_start = event
        yield stop, event


class _BootDetector:
    """What the other lines of the bundle say about the starts of syslog daemons, and about boot markers."""

    def __init__(self, store: Store, roles: Sequence[str], starts: Sequence[int]) -> None:
        self._daemon_starts = TimeIndex(store.events(*START_KINDS))
        self._kernel_boots = TimeIndex(store.events("kernel.booted"))
        self._losses = TimeIndex(store.events(*PEER_LOST))
        self._nodes = {*load_event_times(store)}
        self._survivors = {row.id: row for row in store.rows(SURVIVORS, roles, starts)}

    def is_boot(self, stop: DatedEvent | None, start: DatedEvent) -> bool:
        """Return whether the machine came up with this start."""
        node, at = start.node or "", start.ts
        if self._kernel_boots.has(node, max(at - BOOT_S, stop.ts if stop else -inf), at + SYSLOG_START_S):
            return True
        if (stop is not None and at - stop.ts <= MIN_REBOOT_S) or self.has_survivor(start):
            return False
        if stop is not None or not any(word in start.text for word in ROTATION_WORDS):
            return True
        lost = self._losses.between(self._nodes - {node}, at - LONGEST_REBOOT_S, at)
        return bool(lost) or self._daemon_starts.has(node, at - ROUNDING_S, at + BOOT_TO_CLUSTER_S)

    def has_survivor(self, start: DatedEvent) -> bool:
        """Return whether a cluster daemon went on logging; after a boot a new one may get the same pid."""
        survivor = self._survivors.get(start.id)
        if survivor is None:
            return False
        fresh = self._daemon_starts.between([start.node or ""], start.ts - SYSLOG_START_S, survivor.ts + ROUNDING_S)
        return not any(event.ts <= survivor.ts or event.pid == survivor.pid for event in fresh)


def _list_cluster_roles() -> list[str]:
    names = (name for name in daemons.get_roles() if daemons.get_family(name) in CLUSTER_FAMILIES)
    return sorted({daemons.get_role(name) for name in names} - {"", "init_script"})


def mark_config_checks(store: Store) -> None:
    """Relabel the exit events of `corosync -t` configuration checks, so that they do not count as the daemon's.

    With a kind of their own, no later stage takes them for a stop or for a sign of life.
    """
    if not store.one(
        Query(
            "select 1 as one from event where kind = 'corosync.exited' and pid is not null limit 1",
            requires="corosync.exited",
        )
    ):
        return
    exits = store.rows(EXITS, [*MESSAGING_STOP_KINDS], MAX_CHECK_S, SHUTDOWN_S)
    # An excerpt may have nothing but the last line of the daemon.
    checks = [row.id for row in exits if row.follows_another or not (row.follows_any or is_excerpt(store))]
    if checks:
        store.execute(
            "update event set kind = ?, role = '' where id in (select unnest(?::bigint[]))", CONFIG_CHECKED, checks
        )
