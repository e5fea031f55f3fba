"""When what changed: the moments at which a node saw, or its peers saw of it, that something became something else.

Values: a ring id; the names of the members; `yes` or `no`; the name of the DC; what became of a daemon (`running` or
how its life ended); `pending`, `fenced` or `failed`.  `none` where there is nothing (Corosync is down), `unknown`
where the log has a hole, or ended.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from operator import attrgetter
from typing import Any, NamedTuple

from pcmklog.database.rows import coalesce, hole, record
from pcmklog.state.nodes.members import NAMELESS, listed, names
from pcmklog.store import Query, Row, Store

SEEN = ("ring", "members", "quorum", "dc")
VIEWS = {"messaging": SEEN, "controller": ("dc",)}
NEAR = 2.0  # seconds from the event of the plugin to its list of members
# Of those who tell of quorum the first is heard: Corosync, else the controller, else whoever there is.
TOLD = """
insert into state_change
with quorum as (
  select *, case role when 'messaging' then 0 when 'controller' then 1 else 2 end as trust from event
  where kind in (
    'quorum.gained', 'quorum.retained', 'quorum.lost', 'quorum.still_lost', 'quorum.provider'
  ) and ts is not null and node is not null
), heard as (
  select node, min(trust) as trust from quorum where kind <> 'quorum.provider' group by node
), told as (
  select node, 'ring' as aspect, fields->>'ring' as value, ts, id from event
  where kind in ('totem.membership_formed', 'plugin.membership_stable') and fields->>'ring' is not null
  union all
  select node, 'dc', case
      when kind in ('dc.unset', 'dc.released') then 'none' when kind = 'dc.taken' then node else fields->>'node' end,
    ts, id from event
  where kind in ('dc.set', 'dc.taken', 'dc.unset', 'dc.released')
  union all
  select q.node, 'quorum', case when kind in ('quorum.gained', 'quorum.retained') then 'yes' else 'no' end, q.ts, q.id
  from quorum q join heard h using (node) where q.trust = h.trust or q.kind = 'quorum.provider'
  union all
  select fields->>'node', 'shutdown', case when fields->>'new' in ('(unset)', '0', '(null)') then 'no' else 'asked' end,
    ts, id from event
  where kind = 'attrd.set' and fields->>'name' = 'shutdown' and fields->>'new' <> fields->>'old'
)
select node, aspect, value, ts, id, id from told where ts is not null and node is not null and value is not null
"""
# A logger that dropped lines may have dropped a change: unknown until the next, unless another file has the aspect too.
HOLES = Query(
    requires="syslog.rate_limited | journal.suppressed | log.dropped | corosync.log_lost",
    sql="""
insert into state_change
with hole as (
  select e.node, e.ts, e.id, w.source from event e join witness w on w.event = e.id
  where e.kind in ('syslog.rate_limited', 'journal.suppressed', 'log.dropped', 'corosync.log_lost') and e.ts is not null
), covered as (
  select distinct c.node, c.aspect, w.source from state_change c join witness w on w.event = c.event
)
select h.node, a.aspect, 'unknown', h.ts, min(h.id), min(h.id)
from hole h join (select distinct node, aspect from state_change where aspect in ('ring', 'members', 'quorum', 'dc')) a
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


class Change(NamedTuple):
    """A row of `state_change`."""

    node: str
    aspect: str
    value: str
    ts: float
    event: int


def note_changes(store: Store) -> None:
    """Fills `state_change` with all that events and lives say by themselves."""
    store.execute(TOLD)
    add(store, [*_members(store), *_modes(store), *_lived(store)])
    store.add("state_change", [*_booted(store)])
    store.execute(HOLES)


def add(store: Store, changes: Iterable[Change]) -> None:
    """Appends to `state_change`."""
    rows = list(changes)
    columns = {name: [getattr(row, name) for row in rows] for name in Change._fields}
    store.insert("state_change", {**columns, "n": columns["event"]})


def _members(store: Store) -> list[Change]:
    """The lists of votequorum and CMAN are one line; the plugin's list is a line for each member after its event."""
    known = names(store)
    found: list[Change] = []
    stable: Row | None = None
    seen: set[str] = set()
    told: Iterable[Row] = store.events("quorum.members", "plugin.membership_stable", "plugin.member")
    placed = (row for row in told if row.ts is not None and row.node is not None)
    for row in sorted(placed, key=attrgetter("node", "ts", "id")):
        if row.kind == "quorum.members":
            found.append(_list(row.node, listed(hole(row, "members"), known), row.ts, row.id))
        elif row.kind == "plugin.membership_stable":
            stable, seen = row, set()
        elif stable is not None and stable.node == row.node and row.ts - stable.ts <= NEAR:
            name, nodeid = hole(row, "node"), hole(row, "nodeid")
            seen.add(known.get(nodeid, name if name and name not in NAMELESS else f"node {nodeid}"))
            if found and found[-1].ts == stable.ts and found[-1].node == row.node and len(seen) > 1:
                found.pop()
            found.append(_list(row.node, seen, stable.ts, row.id))
    return found


def _list(node: str, members: set[str], ts: float, event: int) -> Change:
    return Change(node, "members", ", ".join(sorted(members)), ts, event)


def _modes(store: Store) -> list[Change]:
    """Standby and maintenance: a scheduler says so before each transition, and nothing where it is not so."""
    found: list[Change] = []
    heard: dict[str, dict[tuple[str, str], tuple[float, int]]] = {}
    on: set[tuple[str, str]] = set()
    for row in store.rows(MODES):
        said = heard.setdefault(row.scheduler, {})
        if row.kind != "transition.calculated":
            said[(row.node, row.kind.removeprefix("node."))] = (row.ts, row.id)
            continue
        found.extend(Change(node, mode, "yes", *said[(node, mode)]) for node, mode in said)
        found.extend(Change(node, mode, "no", row.ts, row.id) for node, mode in sorted(on - set(said)))
        on = set(said)
        said.clear()
    return found


def _lived(store: Store) -> Iterator[Change]:
    """What became of each daemon; one that ended took its view along."""
    first = {node.name: node.first_ts for node in store.table("node")}
    lives = [life for life in store.table("life") if life.how not in ("refused", "unknown") and life.role]
    for life in lives:
        began = coalesce(life.began, first.get(life.node)), coalesce(life.began_event, life.last_event)
        yield Change(life.node, f"daemon.{life.role}", "running", *began)
    for life in lives:
        if life.how != "running":
            end, lost = (coalesce(life.ended, life.last), _last(life)), life.how == "lost"
            yield Change(life.node, f"daemon.{life.role}", "unknown" if lost else life.how, *end)
            for aspect in VIEWS.get(life.role, ()):
                yield Change(life.node, aspect, "unknown" if lost else "none", *end)
    if parents := [life for life in store.table("life") if life.role == "mcp" and life.ended is not None]:
        asked = {row.node for row in store.rows("select node from state_change where aspect = 'shutdown'")}
        yield from (Change(one.node, "shutdown", "no", one.ended, _last(one)) for one in parents if one.node in asked)


def _last(life: Row) -> Any:
    return coalesce(life.ended_event, life.last_event)


def _booted(store: Store) -> Iterator[Row]:
    """A boot says that there is no view any more, and that the time before it is unknown."""
    for boot in store.table("boot"):
        for aspect in SEEN if boot.last is not None else ():
            for value, ts, event in (("unknown", boot.last, boot.last_event), ("none", boot.ts, boot.event)):
                yield record(node=boot.node, aspect=aspect, value=value, ts=ts, event=event, n=boot.event)
