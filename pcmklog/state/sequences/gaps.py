"""The gaps in the logs of a node: a rotated file is missing, or its peers log its work while it logs nothing.

A node that is quiet or off does no work, and so has no gap.
"""

from collections.abc import Iterable, Iterator, Sequence
from math import inf
from operator import itemgetter
from typing import Literal, NamedTuple

import numpy as np

from pcmklog.common.windows import SAME_RESULT_S, ZONE_STEP_S
from pcmklog.database.near import has_time_between
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.excerpts import MAX_EXCERPT_LINES
from pcmklog.ingest.time.node_clock import get_own_clock
from pcmklog.ingest.time.raw_lines import find_chunks, unpack_chunk
from pcmklog.model import Line
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock

UNSYNCED_S = 60.0  # from a line that a reset took out of the page cache until the peers have lost the node
MAX_WITNESSES = 3
ROTATED = Query(
    requires="rotation",
    sql="select h.*, o.lines from log_hole h join source o on o.id = h.older where began < until",
)
# What shows that a log has the everyday lines of a daemon, and not only its errors.
EVERYDAY = "role in ('messaging', 'cib', 'fencer', 'attrd', 'controller') and level in ('', 'info', 'notice')"
# Work of which the daemon `role` of the node logs a notice itself, without an event of the node at that time.
# A failed operation is none: the node may not have answered.
UNLOGGED_WORK = f"""
with told as (
  select id, ts, node as peer, pid, role, kind, level, fields, fields->>'node' as node from event
  where ts is not null and kind in ('transition.action_confirmed', 'fencing.succeeded', 'node.state', 'attrd.set',
    'controller.peer_stop_requested', 'dc.set', 'dc.unset', 'dc.left', 'resource.execution_requested')
  -- What a node logged before its clock was set back has a wrong time.
  qualify ts < {UNSYNCED_S} + min(ts) over (partition by source, event.node order by line desc)
), work as (
  select id, ts, peer, node, role, 'operation' as kind from told
  where kind = 'transition.action_confirmed' and regexp_matches(lower(fields->>'result'), '^(ok|not running)')
    and regexp_matches(fields->>'op_key', '_(start|stop|promote|demote|monitor)_0$')
    and not contains(fields->>'op_key', '_notify_')
  union all
  select id, ts, peer, fields->>'device', 'fencer', 'fencing' from told
  where kind = 'fencing.succeeded' and (fields->>'device') <> (fields->>'target') and peer <> (fields->>'target')
  union all
  select id, ts, peer, node, if(role in ('controller', 'mcp'), 'messaging', role), 'join' from told
  where kind = 'node.state'
  qualify (fields->>'state') = 'member'
    and lag(fields->>'state') over (partition by peer, role, pid, node order by id) = 'lost'
  union all
  select id, ts, peer, node, role, 'shutdown' from told where kind = 'controller.peer_stop_requested'
  union all
  select id, ts, peer, node, role, 'attribute' from told
  where kind = 'attrd.set' and level = 'notice' and (fields->>'source') = node and (
    (fields->>'old') <> '(unset)'
    -- A first value may be an old one that a join passes on, unless it is the present time in some zone.
    or starts_with(fields->>'name', 'last-failure-')
      and (abs(ts - try_cast(fields->>'new' as bigint)) + {SAME_RESULT_S}) % {ZONE_STEP_S} < 2 * {SAME_RESULT_S}
  )
  union all
  select id, ts, peer, last_value(
    case when kind = 'dc.set' then node when kind like 'dc.%' or (fields->>'state') = 'lost' then '' end ignore nulls
  ) over (partition by peer, pid order by id), role, 'request' from told where role = 'controller'
  qualify kind = 'resource.execution_requested'
), own as (
  select distinct node, role, floor(ts / {SAME_RESULT_S}) as period from event where {EVERYDAY}
)
select w.* from work w semi join own using (node, role)
anti join own o on o.node = w.node and o.period = floor(w.ts / {SAME_RESULT_S})
where w.node <> w.peer order by w.ts, w.id
"""  # noqa: S608 - of constants
CLUSTER_LOGS = f"""
select e.node, s.id, s.lines, s.first_ts, s.last_ts, list(distinct e.role) as roles
from (from event where {EVERYDAY}) e join witness w on w.event = e.id join source s on s.id = w.source
where s.role = 'log' and s.first_ts is not null and s.last_ts is not null group by all
"""  # noqa: S608


class Work(NamedTuple):
    """Something that a node did, according to an event of a peer."""

    ts: float
    kind: Literal["operation", "fencing", "join", "shutdown", "attribute", "request"]
    peer: str
    event: int


class Gap(NamedTuple):
    """A time of which lines of a node are missing: from -inf if its logs begin late, until inf if they end early."""

    began: float
    until: float
    witnesses: tuple[Work, ...] = ()  # the first ones; none for a rotated file
    edges: tuple[Line, ...] = ()  # the lines before and after it

    @property
    def evidence(self) -> tuple[int | Line, ...]:
        return (*self.edges, *(work.event for work in self.witnesses))


def describe_gap(began: float, until: float) -> str:
    """Return a gap in words that follow "the logs of a node"."""
    if until == inf:
        return f"end at {clock(began)}"
    return f"begin at {clock(until)}" if began == -inf else f"have no line from {clock(began)} to {clock(until)}"


def find_silences(
    times: Sequence[float] | np.ndarray, works: Iterable[Work], crashes: Sequence[float] = (), error_s: float = 0.0
) -> list[Gap]:
    """Return the gaps between the times of a node's lines in which it worked; all arguments are in order of time.

    `crashes` are when its peers lost it without a shutdown, and `error_s` is by how much the clocks may disagree.
    """
    bounds, found = np.concatenate(([-inf], times, [inf])), dict[tuple[float, float], list[Work]]()
    for work in works:
        place = bounds.searchsorted(work.ts)
        began, until = float(bounds[place - 1]), float(bounds[place])
        is_unsynced = has_time_between(
            crashes, work.ts - SAME_RESULT_S, min(until + SAME_RESULT_S, work.ts + UNSYNCED_S)
        )
        if min(work.ts - began, until - work.ts) > SAME_RESULT_S + error_s and not is_unsynced:
            found.setdefault((began, until), []).append(work)
    return [Gap(began, until, tuple(own[:MAX_WITNESSES])) for (began, until), own in found.items()]


def read_gaps(store: Store) -> dict[str, tuple[Gap, ...]]:
    """Return the gaps of each node that has any, in order of time."""
    found: dict[str, list[Gap]] = {}
    for row in store.rows(ROTATED):
        edges = Line(row.older, row.lines), Line(row.newer, 1)
        found.setdefault(row.node, []).append(Gap(row.began, row.until, edges=edges))
    for node, silences in _read_silences(store):
        rotated = found.setdefault(node, [])
        rotated += [one for one in silences if not any(g.began < one.witnesses[0].ts < g.until for g in rotated)]
    return {node: tuple(sorted(own)) for node, own in found.items() if own}


def _read_silences(store: Store) -> Iterator[tuple[str, list[Gap]]]:
    """Yield the gaps that peers show.  Without a proved clock, a node's own line may stand at any other time."""
    proved = (row for row in store.table("clock") if row.anchors or row.given or row.node == row.reference)
    errors = {row.node: (row.error_s or 0.0) + get_own_clock(store, row.node).swing_s for row in proved}
    unlogged = (
        [row for row in store.rows(UNLOGGED_WORK) if {row.node, row.peer} <= {*errors}] if len(errors) > 1 else []
    )
    all_logs = group_rows(store.rows(CLUSTER_LOGS), "node") if unlogged else {}
    for node, rows in group_rows(unlogged, "node").items():
        logs = all_logs.get(node, [])
        works = [Work(row.ts, row.kind, row.peer, row.id) for row in rows if _would_be_logged(row, logs)]
        if works and any(log.lines > MAX_EXCERPT_LINES for log in logs):
            lines = _read_line_times(store, node, logs, [work.ts for work in works])
            error_s = errors[node] + max(errors[work.peer] for work in works)
            gaps = find_silences(lines[0], works, _list_crashes(store, node), error_s)
            yield node, [gap._replace(edges=edges) for gap in gaps if (edges := _find_edges(gap, lines))]


def _would_be_logged(work: Row, logs: Sequence[Row]) -> bool:
    """Return False if the logs of that time are only those of other daemons."""
    current = [log for log in logs if log.first_ts <= work.ts <= log.last_ts]
    return any(work.role in log.roles for log in current or logs)


def _read_line_times(store: Store, node: str, logs: Sequence[Row], near: Sequence[float]) -> np.ndarray:
    """Return the times, sources and numbers of a node's lines as three rows, in order of time.

    Of a chunk that has none of the times `near`, only the first and the last line are taken.
    """
    sources, parts = {log.id for log in logs}, [np.empty((3, 0))]
    for chunk in (chunk for chunk in find_chunks(store, -inf, inf, [node]) if chunk.source in sources):
        times, indices = np.array([chunk.first_ts, chunk.last_ts], float), np.array([0, chunk.lines - 1])
        if has_time_between(near, chunk.since, chunk.until):
            lines = unpack_chunk(store, chunk)
            indices = np.flatnonzero(lines.match_nodes([node]))
            times = lines.ts[indices]
        parts.append(np.array([times, np.full(len(times), chunk.source), indices + chunk.first_line]))
    found = np.concatenate(parts, axis=1)
    found = found[:, np.isfinite(found[0])]
    return found[:, found[0].argsort(kind="stable")]


def _find_edges(gap: Gap, lines: np.ndarray) -> tuple[Line, ...]:
    after = lines[0].searchsorted(gap.until)
    return tuple(Line(int(source), int(line)) for _, source, line in lines.T[max(after - 1, 0) : after + 1])


def _list_crashes(store: Store, node: str) -> list[float]:
    """Return when peers lost or fenced a node, other than at the end of its shutdown."""
    events = store.events("node.state", "node.expected", "controller.peer_stopped", "fencing.succeeded")
    about = [(one.ts, one) for one in events if one.ts and node in (one.fields.get("node"), one.fields.get("target"))]
    found, is_stopping = [], False
    for ts, event in sorted(about, key=itemgetter(0)):
        state = event.fields.get("state")
        if event.kind == "fencing.succeeded" or (state == "lost" and not is_stopping):
            found.append(ts)
        elif state != "lost":
            is_stopping = state == "down" or event.text.startswith("do_shutdown")
    return found
