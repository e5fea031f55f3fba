"""Operations of resources that failed, each once: what several daemons say of one is one."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from typing import NamedTuple

from pcmklog.database.near import Near
from pcmklog.database.rows import hole
from pcmklog.state.resources.complaints import DEFAULT_TASK, complaints, operation
from pcmklog.state.resources.reasons import CODE_NAME, plain, untimed, words
from pcmklog.store import Row, Store, once
from pcmklog.words import clock

MOMENT = 3.0  # seconds in which controller, transition and scheduler report one failure
ROUND = 15.0  # ... and the manager of Proxmox HA, which looks every ten seconds
LOSS = 15.0  # seconds in which the interrupted operations of a lost remote node are counted
SERIES = 300.0  # seconds without a further failure of an operation that end a series
LOOKED_AT = 5
RAN = 900.0  # seconds that an operation may have run: the scheduler names the time when it began
ZONE_STEP_S, MAX_ZONE_SHIFT_S = 900.0, 26 * 3600.0  # zones differ by quarters of an hour
MAX_REPORT_DELAY_S = 120.0  # from the time that is named to the line, where that is to prove another zone
FINE = {"", "ok", "not running", "promoted", "master", "cancelled", "pending", "degraded"}
EXPECTED = {"ok", "not running", "not installed", "promoted", "master"}  # what a probe may find
PLAIN = {"", "error", "error occurred", "unknown error", "ok", "timed out"}
DROPPED = ("executor connection was dropped", "No executor connection", "Remote executor did not respond")
DATES = ("%b %d %H:%M:%S %Y", "%a %b %d %H:%M:%S %Y", "%Y-%m-%d %H:%M:%S")

# The operation's name stands in a field of its own, in its key (`vip_monitor_10000`), or in that of a fail count
# (`fail-count-vip#monitor_10000`); an interval of 0 is a probe.  Results come first, then what repeats them.
TOLD = r"""
with named as (
  select id, ts, logged, node, daemon, kind, fields, role, case kind
      when 'attrd.set' then replace(substr(fields->>'name', 12), '#', '_')
      when 'process.timed_out' then fields->>'what'
      when 'process.exited' then regexp_replace(fields->>'child', ':(\w+)$', '_\1_0')
      else fields->>'op_key' end as op_key,
    case kind when 'resource.unexpected_result' then 1 when 'resource.failure_recorded' then 2
      when 'resource.failcount_updated' then 2 when 'resource.unrecoverable' then 2 when 'attrd.set' then 3
      when 'process.exited' then 3 when 'rgmanager.service_relocating' then 3 else 0 end as trust
  from event
  where kind in (
    'resource.failed', 'resource.timed_out', 'resource.result', 'resource.not_running', 'resource.unexpected_result',
    'resource.failure_recorded', 'resource.failcount_updated', 'resource.start_failed', 'resource.stop_failed',
    'resource.monitor_failed', 'resource.migrate_failed', 'executor.timed_out'
  ) or (kind = 'process.timed_out' and role <> 'fencer')
    or (kind = 'executor.operation' and coalesce(fields->>'rc', '0') <> '0'
      and fields->>'action' in ('start', 'stop', 'promote', 'demote'))
    or (kind = 'process.exited' and regexp_matches(text, ':(start|stop|promote|demote) process .* code [1-9]'))
    or (kind = 'resource.unrecoverable' and (fields->>'at') is not null)
    -- rgmanager relocates a service "that failed" when it could not be started
    or (kind = 'rgmanager.service_relocating' and text like '#71:%')
    or (kind = 'attrd.set' and fields->>'name' like 'fail-count-%#%' and regexp_matches(fields->>'new', '^([1-9]|INF)'))
), told as (
  select id, ts, logged, node, daemon, kind, fields, trust, coalesce(op_key, '') as op_key,
    coalesce(fields->>'rsc', regexp_extract(op_key, '^(.+?)_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1)) as rsc,
    -- an action may be told by its number in the transition
    coalesce(fields->>'task', nullif(regexp_replace(fields->>'action', '^\d+$', ''), ''),
      case kind when 'resource.start_failed' then 'start' when 'rgmanager.service_relocating' then 'start'
        when 'resource.stop_failed' then 'stop' when 'resource.monitor_failed' then 'monitor'
        when 'resource.migrate_failed' then 'migrate_to' end,
      regexp_extract(op_key, '_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1)) as task,
    regexp_extract(coalesce(op_key, ''), '_(\d+)$', 1) as every
  from named
)
select id, ts, logged, daemon, kind, rsc, every, trust, node as observer,
  case when task = 'monitor' and every = '0' then 'probe' else task end as task,
  coalesce(fields->>'node', node) as node,
  coalesce(fields->>'rc', '') as rc,
  lower(coalesce(fields->>'result', '')) as result,
  coalesce(fields->>'reason', '') as reason,
  fields->>'at' as at
from told
where task <> '' and rsc <> '' and op_key not like '%!_last!_failure!_0' escape '!'
order by trust, ts nulls last, id
"""
# How far the clock of each node is from that of the cluster.
CLOCKS = """
select node, median(ts - logged) as wrong from event where ts is not null and logged is not null and node is not null
group by node
"""
DECLARED = "asyncmon"
"""The operation that the controller makes up where `crm_resource --fail` tells it that a resource has failed."""
SIMULATED = "Simulated failure"  # its exit reason
NEAR = 60.0  # seconds


class Failure(NamedTuple):
    """One operation that failed on one node, with the events that prove it; `sure` if one of them is its result.

    `quoted` is whether the reason is what its agent said.  `is_time_read` is false where the scheduler only repeats
    the failure without its date: it happened then or at any time before.  `is_task_read` is false where nothing names
    the operation, not even the words of the agent.
    """

    ts: float | None
    node: str
    rsc: str
    task: str
    reason: str
    timed_out: bool
    events: tuple[int, ...]
    sure: bool = True
    quoted: bool = False
    is_time_read: bool = True
    is_task_read: bool = True

    @property
    def when(self) -> str:
        """Its time in words, as exactly as it is known."""
        return f"{'at' if self.is_time_read or self.ts is None else 'at or before'} {clock(self.ts)}"


class _Group(NamedTuple):
    """What was logged of one failure; `ts` is when it happened."""

    ts: float | None
    rows: list[Row]


class _Groups:
    """The failures of one operation on one node, in the order of time."""

    def __init__(self) -> None:
        self.undated: list[_Group] = []
        self.dated: list[_Group] = []
        self.times: list[float] = []

    def add(self, group: _Group) -> None:
        """Puts a further failure into its place."""
        if group.ts is None:
            self.undated.append(group)
        else:
            at = bisect_right(self.times, group.ts)
            self.times.insert(at, group.ts)
            self.dated.insert(at, group)

    def first(self, since: float | None, until: float | None) -> _Group | None:
        """The first failure of a time range; what has no time fits any."""
        at = 0 if since is None else bisect_left(self.times, since)
        if at < len(self.times) and (until is None or self.times[at] <= until):
            return self.dated[at]
        return self.undated[0] if self.undated else None

    def last(self, until: float) -> _Group | None:
        """The latest failure up to a time."""
        at = bisect_right(self.times, until)
        return self.dated[at - 1] if at else self.first(None, until)

    def all(self) -> list[_Group]:
        """Those without a time first."""
        return [*self.undated, *self.dated]


@once
def failures(store: Store) -> list[Failure]:
    """All failures of operations in order of time."""
    remotes: dict[str, list[float]] = {node.name: [] for node in store.table("node") if node.stack == "remote"}
    for event in store.events("controller.remote_lost", "remote.announced"):
        lost = remotes.setdefault(hole(event, "node"), [])
        if event.kind == "controller.remote_lost" and event.ts is not None:
            lost.append(event.ts)
    zones = {row.node: row.utc_offset for row in store.table("node_zone") if row.utc_offset is not None}
    nodes = [node.name for node in store.table("node")]
    found: dict[tuple[str, str, str], _Groups] = {}
    shifts: dict[str, float] = defaultdict(float)  # from the zone of a node's messages to that of their timestamps
    relayed: dict[str, set[str]] = defaultdict(set)  # whose results a host logged; a syslog may not say they are remote
    for row in _told(store):
        if row.node is None or not _failed(row) or _of_connection(row, remotes):
            continue
        task = "monitor" if row.task == "probe" else row.task
        if row.trust == 0 and row.node != row.observer:
            relayed[row.observer].add(row.node)
        is_from_dc = row.kind == "resource.unexpected_result"
        node = _place(found, row, task, [*remotes, *sorted(relayed[row.node])]) if is_from_dc else row.node
        node = _place(found, row, task, nodes) if row.daemon == "pve-ha-crm" else node
        groups = found.setdefault((node, _primitive(row), task), _Groups())
        began = _began(row, zones) if row.trust == 2 else None
        if began is not None:
            began += _clocks(store).get(node, 0.0) + shifts[row.observer]
            shift = _zone_shift(groups, row, began)
            began, shifts[row.observer] = began + shift, shifts[row.observer] + shift
        group = _same(groups, row, began)
        if group is not None:
            group.rows.append(row)
        elif row.trust < 2 or not any(abs((row.ts or 0.0) - ts) < LOSS for ts in remotes.get(node, ())):
            groups.add(_Group(began if began is not None else row.ts, [row]))
        # else: what the lost connection interrupted counts as failed
    told = [(node, group) for (node, _, _), groups in found.items() for group in groups.all()]
    failed = list(_explained(store, told))
    failed += _complaints(store, failed)
    return sorted(failed, key=lambda f: (f.ts is None, f.ts or 0.0, f.events))


def _primitive(row: Row) -> str:
    """The scheduler numbers the instances of a clone, and the executor does not; `vm:100` is a guest."""
    name, _, number = row.rsc.rpartition(":")
    return str(name if number.isdigit() and name not in ("", "vm", "ct", "pvevm", "service") else row.rsc)


def _of_connection(row: Row, remotes: Mapping[str, list[float]]) -> bool:
    """Whether it is the loss of a remote node (MEM413), and no failure of the service."""
    dropped = any(text in row.reason or text.lower() in row.result for text in DROPPED)
    return (row.node in remotes and dropped) or (
        row.rsc in remotes and row.task == "monitor" and (dropped or row.result in PLAIN)
    )


def _place(found: Mapping[tuple[str, str, str], _Groups], row: Row, task: str, nodes: Iterable[str]) -> str:
    """The node of an operation: a DC names the host of the connection for remote nodes, and Proxmox HA none."""
    for node in nodes:
        groups = found.get((node, _primitive(row), task))
        if groups is not None and _near(groups, row) is not None:
            return node
    return str(row.node)


def _near(groups: _Groups, row: Row) -> _Group | None:
    late = ROUND if row.daemon == "pve-ha-crm" else MOMENT
    return groups.first(None, None) if row.ts is None else groups.first(row.ts - late, row.ts + MOMENT)


def _same(groups: _Groups, row: Row, began: float | None) -> _Group | None:
    """The failure that a line repeats: scheduler and attrd do so for as long as it is kept."""
    if row.trust < 2 or row.ts is None:
        return _near(groups, row)
    if began is not None:
        return groups.first(began - MOMENT, began + RAN)
    return groups.last(row.ts + MOMENT)


def _zone_shift(groups: _Groups, row: Row, began: float) -> float:
    """Return by how much a time in a message is off because the log was exported with timestamps of another zone.

    The scheduler names the latest failure of an operation.  So the time is that of the last result before the line,
    and never later than the line itself.
    """
    if row.ts is None or row.at.strip().isdigit() or _same(groups, row, began) is not None:
        return 0.0
    latest = groups.last(row.ts + MOMENT)
    anchors = [latest.ts] if latest is not None and latest.ts is not None and latest.rows[0].trust < 2 else []
    for anchor in [*anchors, *([row.ts] if began > row.ts + MOMENT else [])]:
        steps, delay = divmod(anchor - began + MOMENT, ZONE_STEP_S)
        if delay <= MAX_REPORT_DELAY_S and abs(steps * ZONE_STEP_S) <= MAX_ZONE_SHIFT_S:
            return steps * ZONE_STEP_S
    return 0.0


def _began(row: Row, zones: dict[str, float]) -> float | None:
    """The time that a scheduler or controller gives for the failure itself: seconds, or a date in its own zone."""
    text = " ".join((row.at or "").split())
    if text.isdigit():
        return float(text)
    for form in DATES:
        try:
            return datetime.strptime(f"{text} +0000", f"{form} %z").timestamp() - (zones.get(row.observer) or 0.0)
        except ValueError:
            continue
    return None


def _told(store: Store) -> Iterator[Row]:
    """The rows of TOLD, but for those of a controller that is stopping and has no executor any more."""
    for row in store.rows(TOLD):
        alone = row.ts is not None and "no executor connection" in f"{row.result}{row.reason}".lower()
        if not (alone and _stopping(store).has(row.observer, row.ts - 60, row.ts)):
            yield row


@once
def _clocks(store: Store) -> dict[str, float]:
    return dict(store.rows(CLOCKS))


@once
def _stopping(store: Store) -> Near:
    return Near(event for event in store.events("controller.state") if hole(event, "to") == "S_STOPPING")


def _failed(row: Row) -> bool:
    if row.kind in ("resource.timed_out", "process.timed_out", "executor.timed_out"):
        return True
    if row.kind == "resource.not_running":
        return bool(row.task in ("start", "promote") or (row.task == "monitor" and row.every != "0"))
    if row.task == "probe" and (row.rc in ("0", "5", "7", "8") or row.result in EXPECTED):
        return False
    if row.result in ("pending", "cancelled"):
        return False
    if row.kind == "resource.result":
        return bool(row.rc not in ("", "0", "7", "8") or row.result.split(" (")[0] not in FINE)
    return True


def _explained(store: Store, told: Sequence[tuple[str, _Group]]) -> Iterator[Failure]:
    """Each failure with its reason and the lines around it."""
    dated = _begun(told)
    asked = [(told[n][1].ts or 0.0, told[n][0], told[n][1].rows[0].rsc, _task(told[n][1])) for n in dated]
    said = dict(zip(dated, words(store, asked), strict=True))
    said |= {
        n: untimed(store, group.rows[0].rsc, group.rows[0].id) for n, (_, group) in enumerate(told) if group.ts is None
    }
    for n, (node, group) in enumerate(told):
        first, rows = group.rows[0], group.rows
        given = next((r.reason for r in rows if r.reason and not r.reason.startswith("Resource agent did not")), "")
        result = next((r.result for r in rows if r.result not in PLAIN and not (r.result or "").isdigit()), "") or (
            "not running" if any(r.kind == "resource.not_running" for r in rows) else ""
        )
        late = any(r.kind.endswith(".timed_out") or "timed out" in f"{r.result} {r.reason}".lower()
                   or "did not complete" in r.reason for r in rows)  # fmt: skip
        agent = said[n].reason if n in said and first.task != DECLARED else ""
        events = [row.id for row in rows[:8]] + [*(said[n].events if n in said else ())]
        given = "" if late and plain(given).lower() in PLAIN else plain(given)
        quoted = bool(agent) and (not given or CODE_NAME.fullmatch(given) is not None)
        reason = agent if quoted else given or ("" if late else result)
        is_repeated = first.kind == "resource.failure_recorded" and _began(first, {}) is None
        proofs = tuple(dict.fromkeys(events))
        yield Failure(
            group.ts, node, first.rsc, first.task, reason, late, proofs, quoted=quoted, is_time_read=not is_repeated
        )


def _begun(told: Sequence[tuple[str, _Group]]) -> list[int]:
    """The failures whose surroundings are looked up: the first ones of each series."""
    found: list[int] = []
    series, before = 0, None
    for n, (node, group) in enumerate(told):
        if group.ts is None:
            continue
        this = (node, group.rows[0].rsc, _task(group), group.ts)
        goes_on = before is not None and before[:3] == this[:3] and group.ts - before[3] < SERIES
        series, before = series + 1 if goes_on else 0, this
        if series < LOOKED_AT:
            found.append(n)
    return found


def _task(group: _Group) -> str:
    task = group.rows[0].task
    return "monitor" if task == "probe" else str(task)


def _complaints(store: Store, known: Sequence[Failure]) -> Iterator[Failure]:
    """What agents complained of where no result of an operation on that resource says why, or what became of it."""
    seen = {(f.node, f.rsc): f for f in known}
    last = {f.node: f for f in known}
    told: dict[tuple[str, str], Failure] = {}
    for row in complaints(store):
        before = told.get((row.node, row.rsc))
        if before is not None:  # further lines of the same complaint
            if _close(before, row):
                told[row.node, row.rsc] = before._replace(events=(*before.events, row.id))
            continue
        if _close(last.get(row.node) if row.unnamed else seen.get((row.node, row.rsc)), row):
            continue
        task = row.task or operation(store, row)
        events = tuple(event for event in (row.id, row.sent) if event is not None)
        failure = Failure(
            row.ts, row.node, row.rsc, task or DEFAULT_TASK, plain(row.text),
            timed_out=False, events=events, sure=False, is_task_read=bool(task),
        )  # fmt: skip
        told[row.node, row.rsc] = last[row.node] = failure
    yield from told.values()


def _close(near: Failure | None, row: Row) -> bool:
    """Whether a line is of the time of a failure that is known."""
    return near is not None and (near.ts is None or row.ts is None or abs(near.ts - row.ts) < NEAR)
