"""When the state of a node changed, by its own log or by those of its peers: the table `state_change`.

Values: a ring id; the names of the members; `yes` or `no`; the name of the DC; what became of a daemon (`running` or
how its run ended); `pending`, `fenced` or `failed`.  `none` where there is nothing (Corosync is down), `unknown`
where the log has a gap, or ended.
"""

from collections.abc import Iterable, Iterator
from itertools import pairwise
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.windows import MEMBER_LIST_DELAY_S, ORDER_STEP_S
from pcmklog.database.rows import coalesce, get_first_field, make_row
from pcmklog.state.membership.members import NAMELESS, map_node_ids, resolve_node_ids
from pcmklog.state.sequences.daemon_run import DaemonRunRow, read_runs
from pcmklog.store import Query, Row, Store

VIEW_ASPECTS = ("ring", "members", "quorum", "dc")
ASPECTS_BY_ROLE = {"messaging": VIEW_ASPECTS, "controller": ("dc",)}
# Quorum is taken from Corosync, else from the controller, else from any daemon.
LOGGED_CHANGES = Query(
    requires="quorum.* | dc.* | totem.membership_formed | plugin.membership_stable | attrd.set",
    sql="""
insert into state_change
with quorum as (
  select *, case role when 'messaging' then 0 when 'controller' then 1 else 2 end as trust from event
  where kind in (
    'quorum.gained', 'quorum.retained', 'quorum.lost', 'quorum.still_lost', 'quorum.provider'
  ) and ts is not null and node is not null
), best as (
  select node, min(trust) as trust from quorum where kind <> 'quorum.provider' group by node
), logged as (
  select node, 'ring' as aspect, fields->>'ring' as value, ts, id from event
  where kind in ('totem.membership_formed', 'plugin.membership_stable') and fields->>'ring' is not null
  union all
  select node, 'dc', case
      when kind in ('dc.unset', 'dc.released') then 'none' when kind = 'dc.taken' then node else fields->>'node' end,
    ts, id from event
  where kind in ('dc.set', 'dc.taken', 'dc.unset', 'dc.released')
  union all
  select q.node, 'quorum', case when kind in ('quorum.gained', 'quorum.retained') then 'yes' else 'no' end, q.ts, q.id
  from quorum q join best h using (node) where q.trust = h.trust or q.kind = 'quorum.provider'
  union all
  select fields->>'node', 'shutdown', case when fields->>'new' in ('(unset)', '0', '(null)') then 'no' else 'asked' end,
    ts, id from event
  where kind = 'attrd.set' and fields->>'name' = 'shutdown' and fields->>'new' <> fields->>'old'
)
select node, aspect, value, ts, id, id from logged where ts is not null and node is not null and value is not null
""",
)
# A logger that dropped lines may have dropped a change: unknown until the next, unless another file has the aspect too.
DROPPED_LINES = Query(
    requires="syslog.rate_limited | journal.suppressed | log.dropped | corosync.log_lost",
    sql="""
insert into state_change
with gap as (
  select e.node, e.ts, e.id, w.source from event e join witness w on w.event = e.id
  where e.kind in ('syslog.rate_limited', 'journal.suppressed', 'log.dropped', 'corosync.log_lost') and e.ts is not null
), covered as (
  select distinct c.node, c.aspect, w.source from state_change c join witness w on w.event = c.event
)
select h.node, a.aspect, 'unknown', h.ts, min(h.id), min(h.id)
from gap h join (select distinct node, aspect from state_change where aspect in ('ring', 'members', 'quorum', 'dc')) a
  using (node)
where not exists (
  select 1 from covered c where c.node = a.node and c.aspect = a.aspect and c.source <> h.source
)
group by h.node, a.aspect, h.ts
""",
)
MODES = Query(
    requires="node.standby | node.maintenance",
    sql="""
select id, ts, node as scheduler, kind, fields->>'node' as node from event
where kind in ('node.standby', 'node.maintenance', 'transition.calculated') and ts is not null
  and node in (select node from event where role = 'scheduler' and level = 'info')
  and exists (select 1 from event where kind in ('node.standby', 'node.maintenance'))
order by ts, id
""",
)


class StateChange(NamedTuple):
    """A row of `state_change`."""

    node: str
    aspect: str
    value: str
    ts: float
    event: int | None


def fill_state_changes(store: Store) -> None:
    """Fill `state_change` with all that follows directly from events and daemon runs."""
    store.execute(LOGGED_CHANGES)
    add_state_changes(store, [*_list_member_changes(store), *_list_mode_changes(store), *_list_daemon_changes(store)])
    store.add("state_change", [*_list_boot_changes(store)])
    store.execute(DROPPED_LINES)


def add_state_changes(store: Store, changes: Iterable[StateChange]) -> None:
    """Append rows to `state_change`."""
    rows = list(changes)
    columns = {name: [getattr(row, name) for row in rows] for name in StateChange._fields}
    store.insert("state_change", {**columns, "n": columns["event"]})


def _list_member_changes(store: Store) -> list[StateChange]:
    """Return the member lists: votequorum and CMAN log one line, the plugin a line for each member."""
    known = map_node_ids(store)
    found: list[StateChange] = []
    stable: Row | None = None
    seen: set[str] = set()
    events: Iterable[Row] = store.events("quorum.members", "plugin.membership_stable", "plugin.member")
    placed = (row for row in events if row.ts is not None and row.node is not None)
    for row in sorted(placed, key=attrgetter("node", "ts", "id")):
        if row.kind == "quorum.members":
            found.append(
                _make_member_change(row.node, resolve_node_ids(get_first_field(row, "members"), known), row.ts, row.id)
            )
        elif row.kind == "plugin.membership_stable":
            stable, seen = row, set()
        elif stable is not None and stable.node == row.node and row.ts - stable.ts <= MEMBER_LIST_DELAY_S:
            name, nodeid = get_first_field(row, "node"), get_first_field(row, "nodeid")
            seen.add(known.get(nodeid, name if name and name not in NAMELESS else f"node {nodeid}"))
            if found and found[-1].ts == stable.ts and found[-1].node == row.node and len(seen) > 1:
                found.pop()
            found.append(_make_member_change(row.node, seen, stable.ts, row.id))
    return found


def _make_member_change(node: str, members: set[str], ts: float, event: int) -> StateChange:
    return StateChange(node, "members", ", ".join(sorted(members)), ts, event)


def _list_mode_changes(store: Store) -> list[StateChange]:
    """Return the changes of standby and maintenance, which a scheduler logs before each transition while on."""
    found: list[StateChange] = []
    by_scheduler: dict[str, dict[tuple[str, str], tuple[float, int]]] = {}
    on: set[tuple[str, str]] = set()
    for row in store.rows(MODES):
        modes = by_scheduler.setdefault(row.scheduler, {})
        if row.kind != "transition.calculated":
            modes[(row.node, row.kind.removeprefix("node."))] = (row.ts, row.id)
            continue
        found.extend(StateChange(node, mode, "yes", *modes[(node, mode)]) for node, mode in modes)
        found.extend(StateChange(node, mode, "no", row.ts, row.id) for node, mode in sorted(on - set(modes)))
        on = set(modes)
        modes.clear()
    return found


def _list_daemon_changes(store: Store) -> Iterator[StateChange]:
    """Yield the start and the end of each daemon; its view of the cluster ends with it."""
    first = {node.name: node.first_ts for node in store.table("node")}
    runs = [run for run in read_runs(store) if run.how not in ("refused", "unknown") and run.role]
    for run in runs:
        began = coalesce(run.began, first.get(run.node)), coalesce(run.began_event, run.last_event)
        yield StateChange(run.node, f"daemon.{run.role}", "running", *began)
    for run in runs:
        if run.how != "running":
            end, lost = (coalesce(run.ended, run.last), _get_end_event(run)), run.how == "lost"
            yield StateChange(run.node, f"daemon.{run.role}", "unknown" if lost else run.how, *end)
            for aspect in ASPECTS_BY_ROLE.get(run.role, ()):
                yield StateChange(run.node, aspect, "unknown" if lost else "none", *end)
    yield from _list_unlogged_ends(runs)
    if parents := [run for run in read_runs(store) if run.role == "mcp" and run.ended is not None]:
        asked = {row.node for row in store.rows("select node from state_change where aspect = 'shutdown'")}
        yield from (
            StateChange(one.node, "shutdown", "no", one.ended, _get_end_event(one))
            for one in parents
            if one.node in asked and one.ended is not None
        )


def _list_unlogged_ends(runs: Iterable[DaemonRunRow]) -> Iterator[StateChange]:
    """Yield that a new Corosync has no view, where the end of the one before it is not in the logs."""
    for old, new in pairwise(run for run in runs if run.role == "messaging"):
        if old.node == new.node and old.how == "running" and new.began is not None:
            yield from (
                StateChange(new.node, aspect, "none", new.began - ORDER_STEP_S, new.began_event)
                for aspect in VIEW_ASPECTS
            )


def _get_end_event(run: DaemonRunRow) -> int | None:
    return run.last_event if run.ended_event is None else run.ended_event


def _list_boot_changes(store: Store) -> Iterator[Row]:
    """Yield the changes of each boot: there is no view any more, and the time before it is unknown."""
    for boot in store.table("boot"):
        for aspect in VIEW_ASPECTS if boot.last is not None else ():
            for value, ts, event in (("unknown", boot.last, boot.last_event), ("none", boot.ts, boot.event)):
                yield make_row(node=boot.node, aspect=aspect, value=value, ts=ts, event=event, n=boot.event)
