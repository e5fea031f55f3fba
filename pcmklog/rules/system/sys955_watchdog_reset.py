"""A watchdog reset the machine, or was about to.

## What it finds
- Corosync's watchdog service that found a resource failed (`NOT tickling the watchdog!`).
- A watchdog whose owner died while the timer runs on (`Unexpected close, not stopping watchdog!`, `watchdog did not
  stop!`), or that sbd could not write to. At the end of an orderly reboot these lines are normal.
- As a warning: sbd that reported no liveness and came close to a reset, or that had no sign of health from
  Corosync or Pacemaker while a member was lost. In a two-node cluster that is normal when the peer leaves.
- A hardware watchdog that the kernel names as the reason of a panic.
- Proxmox VE's `watchdog-mux` that gave up (`watchdog expired - disable watchdog updates`).

## Why it matters
The machine is reset without stopping its resources as soon as the watchdog timeout expires.

## What to do
1. [asks] Find out which program used the watchdog of <node>. Only one of sbd, Corosync and systemd
   (`RuntimeWatchdogSec`) may use it:
   @list-watchdogs
   @search-log pattern=watchdog
2. [asks] Find out why that program stopped renewing the watchdog. It may have been killed, hung or received no CPU
   time (SYS954, MEM405). Latency warnings from sbd indicate unavailable storage.
3. [changes] Make the timeout longer than the longest pause of the machine, backups and live migration included.
   With sbd, first increase the timeouts that must remain longer, which are the fencing timeout and msgwait or
   `stonith-watchdog-timeout`.
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.common.spans import split_runs
from pcmklog.common.times import measure_gap
from pcmklog.common.windows import EPISODE_GAP_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.engine.series import report_series
from pcmklog.store import Query, Row, Store, once
from pcmklog.words import clock

QUERY = Query(
    requires="corosync.watchdog_fired | kernel.watchdog_closed | sbd.watchdog_failed | pve.watchdog_expired | "
    "kernel.panicked | kernel.watchdog_fired",
    sql="""
select id, ts, node, kind, text from event
where node is not null and (kind in ('corosync.watchdog_fired', 'kernel.watchdog_closed', 'sbd.watchdog_failed',
    'pve.watchdog_expired', 'kernel.watchdog_fired')
  or (kind = 'kernel.panicked' and contains(lower(text), 'watchdog')))
  and not text like 'Cannot open watchdog%'
order by ts nulls first, id
""",
)

# sbd that comes near its time limit; where the node then boots, FEN604 tells it
NEAR = Query(
    requires="sbd.latency",
    sql="""
select s.node, min(s.ts) as ts, max(s.ts) as last, list(s.id order by s.ts, s.id) as events,
  arg_max(s.text, (coalesce(s.ts, '-infinity'::double), s.id)) as text
from event s
where s.kind = 'sbd.latency' and s.text like '%No liveness%' and s.node is not null and not exists (
  select 1 from event b where b.node = s.node and b.ts between s.ts and s.ts + 180
    and b.kind in ('kernel.booted', 'sbd.rebooting', 'sbd.reset_requested')
) and not exists (select 1 from boot b where b.node = s.node and b.ts between s.ts and s.ts + 180)
group by s.node
order by s.node
""",
)
# Corosync or Pacemaker that did not report health to sbd while members were lost; sbd lived on by its disks.  The age
# in the line is no time of silence: after `UNHEALTHY` it is the uptime of the machine (sbd-inquisitor.c).
SILENT = Query(
    requires="sbd.servant_outdated",
    sql="""
select s.node, s.ts, s.id, s.fields->>'servant' as servant from event s
where s.kind = 'sbd.servant_outdated' and s.fields->>'servant' in ('cluster', 'pcmk') and exists (
  select 1 from event l where l.node = s.node and abs(l.ts - s.ts) < 60
    and (l.kind = 'dc.left' or (l.kind = 'node.state' and l.fields->>'state' = 'lost'))
) and not exists (
  select 1 from event b where b.node = s.node and b.ts between s.ts and s.ts + 180
    and b.kind in ('kernel.booted', 'sbd.rebooting', 'sbd.reset_requested', 'sbd.latency')
) and not exists (
  select 1 from event t where t.node = s.node and t.ts between s.ts - 2 and s.ts
    and t.role = 'sbd' and contains(t.text, 'requires both nodes present')
) and not exists (select 1 from boot b where b.node = s.node and b.ts between s.ts and s.ts + 180)
order by s.ts, s.id
""",
)
SERVANTS = {"cluster": "Corosync", "pcmk": "Pacemaker"}


@rule(
    "SYS955",
    "watchdog-reset",
    "critical",
    reads=(
        "corosync.watchdog_fired",
        "corosync.started",
        "kernel.watchdog_closed",
        "kernel.watchdog_fired",
        "sbd.started",
        "kernel.booted",
        "pve.watchdog_opened",
    ),
)
def watchdog_reset(store: Store) -> Iterator[Finding]:
    """Report that a watchdog reset a node or was about to; a node's lines within five minutes are one finding."""
    yield from _near(store)
    for node, rows in group_rows(store.rows(QUERY), "node").items():
        for group in split_runs(rows, lambda last, row: measure_gap(last.ts, row.ts) < EPISODE_GAP_S):
            if all(_at_shutdown(store, row) for row in group):
                continue
            what = f"no longer renewed at {clock(group[0].ts)}: {group[0].text.rstrip('.!')}"
            if expired := next((row for row in group if row.kind == "pve.watchdog_expired"), None):
                why = "ended without closing it" if "did not stop" in expired.text else "no longer renewed it"
                what = f"left to reset the machine at {clock(expired.ts)}: Proxmox HA {why}"
            finding = report_series(node, f"The watchdog of {node} was {what}.", group)
            yield replace(finding, extra={"unwatched host": node or ""})


def _at_shutdown(store: Store, row: Row) -> bool:
    """Whether it is the watchdog that systemd leaves running on purpose, in case the reboot hangs."""
    return row.kind == "kernel.watchdog_closed" and bool(
        _shutdowns(store).around(row.node, row.ts, before=EPISODE_GAP_S)
    )


@once
def _shutdowns(store: Store) -> TimeIndex:
    return TimeIndex(store.events("system.shutting_down", "pve.watchdog_closed"))


def _near(store: Store) -> Iterator[Finding]:
    for row in store.rows(NEAR):
        yield Finding(
            row.node,
            f"{row.node} was close to a reset by its watchdog at {clock(row.ts)}: {row.text.rstrip('.')}.",
            at=row.ts,
            until=row.last if row.last != row.ts else None,
            evidence=tuple(row.events[:MAX_REPEATS]),
            severity="warning",
            explanation="sbd resets the node if this lasts as long as the watchdog's timeout. No reset is in this log.",
            confidence=0.7,
        )
    told: set[str] = set()
    for row in store.rows(SILENT):
        if row.node in told:
            continue
        told.add(row.node)
        yield Finding(
            row.node,
            f"sbd on {row.node} no longer considered {SERVANTS[row.servant]} healthy at {clock(row.ts)}.",
            at=row.ts,
            evidence=(row.id,),
            severity="warning",
            explanation="Without a disk that answers, sbd resets the node in this state. No reset is in this log.",
            confidence=0.7,
        )
