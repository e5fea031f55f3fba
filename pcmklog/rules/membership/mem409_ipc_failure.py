"""A cluster daemon could not send its messages through Corosync.

## What it finds
Errors of Corosync's message groups (CPG) or of the plugin's IPC, growing message queues, and clients that were
disconnected because they did not read, while Corosync was running on that node. Errors after Corosync died or during
a shutdown are not reported. It is a warning if the logs end too soon to rule that out.

## Why it matters
Operations and fencing that need this node time out: it is a member, but misses elections, joins and changes of the
configuration.

## What to do
1. [asks] Check whether Corosync is slow. Look for pauses (MEM405), retransmissions (MEM406) and frequent membership
   changes (MEM403):
   @show-links
   @show-load
2. [asks] Check the free space for the daemons' message buffers:
   @show-free-space-of files=/dev/shm
3. @goal pacemaker-restarted when='If a daemon still logs "Bad handle" or "Bad file descriptor"'
4. [changes] If a client is disconnected repeatedly, find out what blocks that daemon. Pacemaker 1.1.17 to 3.0.1 can
   buffer more with the property `cluster-ipc-limit`. Later versions ignore that property.
"""

from collections.abc import Iterator

from pcmklog.common.windows import BURST_GAP_S
from pcmklog.database.near import has_time_between
from pcmklog.model import DatedEvent, Finding
from pcmklog.rule import rule
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.membership.member_losses import PlannedStops, read_planned_stops
from pcmklog.state.nodes.run_index import index_messaging_runs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Row, Store
from pcmklog.words import clock, times

CLIENT_ERRORS_S = 10.0  # seconds around the end of a daemon in which its clients complain
MANY = 3
EVICTED = ("ipc.client_evicted", "pacemaker.evicted")
STOP_UNDER_WAY_S = 300.0  # seconds that a stop may take
MAY_BE_ENDING = "This is normal while Corosync is being stopped; these logs do not show whether it was."
ENDS = """
select node, list(ended order by ended) filter (ended is not null) as ended,
  list(stopping order by stopping) filter (stopping is not null) as stopping
from life where role in ('messaging', 'mcp') group by node
"""


@rule(
    "MEM409",
    "ipc-failure",
    "error",
    reads=("cpg.send_failed", "cpg.overloaded", "cpg.joined", "messaging.connected", *EVICTED),
)
def ipc_failure(store: Store) -> Iterator[Finding]:
    """Report failures to send messages through Corosync, by node, except around its crashes and stops."""
    stops = read_planned_stops(store)
    told = store.dated_events("cpg.send_failed", "cpg.overloaded", *EVICTED)
    said = [event for event in told if event.level not in ("debug", "trace", "info")]
    ends = {row.node: row for row in store.rows(ENDS)} if said else {}
    kept = (event for event in said if not _ending(stops, ends.get(event.node), event))
    for node, group in split_episodes(store, kept, BURST_GAP_S):
        if len(group) < MANY and all(event.kind == "cpg.overloaded" for event in group):
            continue
        again = f" ({times(len(group))})" if len(group) > 1 else ""
        is_unknown = _may_be_ending(store, node, group)
        yield Finding(
            node,
            f"{_what(group)} on {node} at {clock(group[0].ts)}{again}.",
            at=group[0].ts,
            until=group[-1].ts if len(group) > 1 else None,
            evidence=tuple(event.id for event in group[:20]),
            severity="warning" if is_unknown else None,
            explanation=MAY_BE_ENDING if is_unknown else "",
            extra={"failure": _what(group)},
        )


def _ending(stops: PlannedStops, ends: Row | None, event: DatedEvent) -> bool:
    """Whether Corosync or Pacemaker of the node ended then, or was being stopped."""
    ts = event.ts
    if stops.was_stopping(event.node or "", ts, after=CLIENT_ERRORS_S):
        return True
    return ends is not None and (
        has_time_between(ends.ended or (), ts - CLIENT_ERRORS_S, ts + CLIENT_ERRORS_S)
        or has_time_between(ends.stopping or (), ts - STOP_UNDER_WAY_S, ts + CLIENT_ERRORS_S)
    )


def _may_be_ending(store: Store, node: str, group: list[DatedEvent]) -> bool:
    """Return whether sending failed at the end of a log that has no line of Corosync."""
    ts = group[0].ts
    is_shown = any(index_messaging_runs(store).list_running(node, ts)) or find_coverage(store).covers(
        ts, CLIENT_ERRORS_S, node
    )
    return not is_shown and all(event.kind == "cpg.send_failed" for event in group)


def _what(group: list[DatedEvent]) -> str:
    """What went wrong first; who was thrown out counts more than what could not be sent."""
    event = next((event for event in group if event.kind in EVICTED), group[0])
    if event.kind == "ipc.client_evicted":
        client = event.fields.get("client") or f"process {event.fields.get('pid', '')}"
        return f"{event.daemon} disconnected {client}, which did not read its messages,"
    if event.kind == "pacemaker.evicted":
        return f"{event.daemon} was removed from its message group"
    return f"{event.daemon} could not send messages through Corosync"
