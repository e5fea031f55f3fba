"""Find the operations of resources that failed; the lines of several daemons about one failure are merged."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from typing import NamedTuple

from pcmklog.common.times import measure_gap, require_time, unknown_first, unknown_last
from pcmklog.common.windows import EPISODE_GAP_S, MAX_ZONE_DIFFERENCE_S, SAME_RESULT_S, SLOW_OPERATION_S, ZONE_STEP_S
from pcmklog.database.near import TimeIndex, load_event_times
from pcmklog.database.once import once_per_bundle
from pcmklog.database.rows import get_first_field, group_rows
from pcmklog.ingest.time.node_clock import get_own_clock
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.onset import read_timeout
from pcmklog.state.resources.complaints import DEFAULT_TASK, find_task, list_complaints
from pcmklog.state.resources.operations import ResourceOperation, select_operations
from pcmklog.state.resources.reasons import (
    CODE_NAME,
    FailedOperation,
    FailureReason,
    find_reasons,
    find_undated_reason,
    shorten_message,
)
from pcmklog.store import Row, Store, once
from pcmklog.words import clock, day

PROXMOX_ROUND_S = 15.0  # in which the manager of Proxmox HA reports a failure; it checks every ten seconds
REMOTE_LOSS_S = 15.0  # seconds in which the interrupted operations of a lost remote node are counted
MAX_EXPLAINED_OF_SERIES = 5
MAX_REPORT_DELAY_S = 120.0  # from the time that is named to the line, where that is to prove another zone
MIN_RECORD_AGE_S = 60.0  # a younger record may be the first news of an operation that took long
GOOD_STATUSES = {"", "ok", "not running", "promoted", "master", "cancelled", "pending", "degraded"}
FAILED_PROMOTED = ("promoted (failed)", "master (failed)")  # exit status 9
PROBE_STATUSES = {"ok", "not running", "not installed", "promoted", "master"}  # what a probe may find
NOT_INSTALLED = "not installed ("  # the exit reason follows
GENERIC_STATUSES = {"", "error", "error occurred", "unknown error", "ok", "timed out"}
CONNECTION_LOST = ("executor connection was dropped", "No executor connection", "Remote executor did not respond")
TIME_FORMATS = ("%b %d %H:%M:%S %Y", "%a %b %d %H:%M:%S %Y", "%Y-%m-%d %H:%M:%S")

# All but the requests, and what only says that an operation succeeded.
REPORTS = """
stage not in ('request', 'output') and kind not in ('resource.ok', 'resource.cancelled', 'transition.action_confirmed')
and (kind <> 'executor.operation' or rc <> 0 and task in ('start', 'stop', 'promote', 'demote'))
"""
RANKS = {
    "resource.unexpected_result": 1,
    **dict.fromkeys(("resource.failure_recorded", "resource.failcount_updated", "resource.unrecoverable"), 2),
    **dict.fromkeys(("attrd.set", "process.exited", "rgmanager.service_relocating"), 3),
}
"""How far a kind of line is from the failure: 0 its result, 1 the DC's echo, 2 a dated record, 3 an undated one."""
# How far the clock of each node is from that of the cluster.
CLOCK_ERRORS = """
select node, median(ts - logged) as wrong from event where ts is not null and logged is not null and node is not null
group by node
"""
DECLARED = "asyncmon"
"""The operation that the controller makes up where `crm_resource --fail` tells it that a resource has failed."""
OF_TIMEOUTS = ("Resource agent did not", "Investigate reason for timeout")  # exit reasons that the executor makes up
SIMULATED = "Simulated failure"  # its exit reason
SAME_COMPLAINT_S = 60.0  # within which the same complaint of an agent is about the same failure
FAILED_IN_STATUS = (
    "select name from snapshot_fact where subject = 'operation' or subject = 'resource' and state = 'failed'"
)


class Failure(NamedTuple):
    """One operation that failed on one node, with the events that prove it; `sure` if one of them is its result.

    `quoted` is whether the reason is what its agent said.  `is_time_read` is false where the scheduler only repeats
    the failure without its date: it happened then or at any time before.  `is_task_read` is false where nothing names
    the operation, not even the words of the agent.  `is_before_logs` is true where only a record tells of it, and the
    log of its node begins later: what it left behind is a standing condition.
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
    is_before_logs: bool = False
    timeout_s: float | None = None
    result: str = ""  # as it was logged, such as "not installed"

    @property
    def when(self) -> str:
        """Its time in words, as exactly as it is known."""
        if self.is_before_logs and self.ts is not None:
            return f"at {clock(self.ts)} on {day(self.ts)}, before these logs begin"
        return f"{'at' if self.is_time_read or self.ts is None else 'at or before'} {clock(self.ts)}"


class _Group(NamedTuple):
    """What was logged of one failure; `ts` is when it happened."""

    ts: float | None
    rows: list[ResourceOperation]


class _Groups:
    """The failures of one operation on one node, in the order of time."""

    def __init__(self) -> None:
        self.undated: list[_Group] = []
        self.dated: list[_Group] = []
        self.times: list[float] = []

    def add(self, group: _Group) -> None:
        """Put a further failure into its place."""
        if group.ts is None:
            self.undated.append(group)
        else:
            at = bisect_right(self.times, group.ts)
            self.times.insert(at, group.ts)
            self.dated.insert(at, group)

    def first(self, since: float | None, until: float | None) -> _Group | None:
        """Return the first failure of a time range; what has no time fits any."""
        at = 0 if since is None else bisect_left(self.times, since)
        if at < len(self.times) and (until is None or self.times[at] <= until):
            return self.dated[at]
        return self.undated[0] if self.undated else None

    def last(self, until: float) -> _Group | None:
        """Return the latest failure up to a time."""
        at = bisect_right(self.times, until)
        return self.dated[at - 1] if at else self.first(None, until)

    def all(self) -> list[_Group]:
        """Return all failures, those without a time first."""
        return [*self.undated, *self.dated]


@once_per_bundle
def find_failures(store: Store) -> list[Failure]:
    """Return the failed operations in order of time."""
    remotes: dict[str, list[float]] = {node.name: [] for node in store.table("node") if node.stack == "remote"}
    for event in store.events("controller.remote_lost", "remote.announced"):
        lost = remotes.setdefault(get_first_field(event, "node"), [])
        if event.kind == "controller.remote_lost" and event.ts is not None:
            lost.append(event.ts)
    nodes = [node.name for node in store.table("node")]
    found: dict[tuple[str, str, str], _Groups] = {}
    shifts: dict[str, float] = defaultdict(float)  # from the zone of a node's messages to that of their timestamps
    relayed: dict[str, set[str]] = defaultdict(set)  # whose results a host logged; a syslog may not say they are remote
    for row in _list_reports(store):
        if row.node is None or not _is_failure(row) or _is_connection_loss(row, remotes):
            continue
        task = "monitor" if row.task == "probe" else row.task
        if _get_rank(row) == 0 and row.node != row.observer:
            relayed[row.observer].add(row.node)
        is_from_dc = row.kind == "resource.unexpected_result"
        node = _find_node(found, row, task, [*remotes, *sorted(relayed[row.node])]) if is_from_dc else row.node
        node = _find_node(found, row, task, nodes) if row.daemon == "pve-ha-crm" else node
        groups = found.setdefault((node, row.resource, task), _Groups())
        began = _parse_time(store, row) if _get_rank(row) == 2 else None
        if began is not None:
            began += _map_clock_errors(store).get(node, 0.0) + shifts[row.observer]
            shift = _find_zone_shift(groups, row, began)
            began, shifts[row.observer] = began + shift, shifts[row.observer] + shift
        group = _find_repeated(groups, row, began)
        if group is not None:
            group.rows.append(row)
        elif _get_rank(row) < 2 or not any(measure_gap(row.ts, ts) < REMOTE_LOSS_S for ts in remotes.get(node, ())):
            groups.add(_Group(began if began is not None else row.ts, [row]))
        # else: what the lost connection interrupted counts as failed
    told = [(node, group) for (node, _, _), groups in found.items() for group in groups.all()]
    failed = list(_explain_failures(store, told))
    failed += _list_unanswered(store, failed)
    return sorted(failed, key=lambda f: (unknown_last(f.ts), f.events))


def _get_rank(row: ResourceOperation) -> int:
    return RANKS.get(row.kind, 0)


def _is_connection_loss(row: ResourceOperation, remotes: Mapping[str, list[float]]) -> bool:
    """Return whether it is the loss of a remote node (MEM413), and no failure of the service."""
    dropped = any(text in row.reason or text.lower() in row.status for text in CONNECTION_LOST)
    return (row.node in remotes and dropped) or (
        row.name in remotes and row.task == "monitor" and (dropped or row.status in GENERIC_STATUSES)
    )


def _find_node(
    found: Mapping[tuple[str, str, str], _Groups], row: ResourceOperation, task: str, nodes: Iterable[str]
) -> str:
    """Return the node of an operation: a DC names the host of the connection for remote nodes, and Proxmox HA none."""
    for node in nodes:
        groups = found.get((node, row.resource, task))
        if groups is not None and _find_near(groups, row) is not None:
            return node
    return row.node


def _find_near(groups: _Groups, row: ResourceOperation) -> _Group | None:
    late = PROXMOX_ROUND_S if row.daemon == "pve-ha-crm" else SAME_RESULT_S
    return groups.first(None, None) if row.ts is None else groups.first(row.ts - late, row.ts + SAME_RESULT_S)


def _find_repeated(groups: _Groups, row: ResourceOperation, began: float | None) -> _Group | None:
    """Return the failure that a line repeats: scheduler and attrd do so for as long as it is kept."""
    if _get_rank(row) < 2 or row.ts is None:
        return _find_near(groups, row)
    if began is not None:
        return groups.first(began - SAME_RESULT_S, began + SLOW_OPERATION_S)
    return groups.last(row.ts + SAME_RESULT_S)


def _find_zone_shift(groups: _Groups, row: ResourceOperation, began: float) -> float:
    """Return by how much a time in a message is off because the log was exported with timestamps of another zone.

    The scheduler names the latest failure of an operation.  So the time is that of the last result before the line,
    and never later than the line itself.
    """
    if row.ts is None or (row.time_text or "").strip().isdigit() or _find_repeated(groups, row, began) is not None:
        return 0.0
    latest = groups.last(row.ts + SAME_RESULT_S)
    anchors = [latest.ts] if latest is not None and latest.ts is not None and _get_rank(latest.rows[0]) < 2 else []
    for anchor in [*anchors, *([row.ts] if began > row.ts + SAME_RESULT_S else [])]:
        steps, delay = divmod(anchor - began + SAME_RESULT_S, ZONE_STEP_S)
        if delay <= MAX_REPORT_DELAY_S and abs(steps * ZONE_STEP_S) <= MAX_ZONE_DIFFERENCE_S:
            return steps * ZONE_STEP_S
    return 0.0


def _parse_time(store: Store, row: ResourceOperation) -> float | None:
    """Return the time that a line gives for the failure itself: seconds, or a date in its own zone."""
    text = " ".join((row.time_text or "").split())
    if text.isdigit():
        return float(text)
    for form in TIME_FORMATS:
        try:
            shown = datetime.strptime(f"{text} +0000", f"{form} %z").timestamp()
        except ValueError:
            continue
        return shown - get_own_clock(store, row.observer).get_utc_offset(shown)
    return None


def _list_reports(store: Store) -> Iterator[ResourceOperation]:
    """Yield the lines that may tell of a failure, results first, but for those of a controller that is stopping."""
    for row in sorted(select_operations(store, REPORTS, is_placed=False), key=_get_rank):
        alone = row.ts is not None and "no executor connection" in f"{row.status}{row.reason}".lower()
        if not (alone and _index_stopping(store).has(row.observer, row.ts - 60, row.ts)):
            yield row


@once
def _map_clock_errors(store: Store) -> dict[str, float]:
    return dict(store.rows(CLOCK_ERRORS))


@once
def _index_stopping(store: Store) -> TimeIndex:
    return TimeIndex(
        event for event in store.events("controller.state") if get_first_field(event, "to") == "S_STOPPING"
    )


def _is_failure(row: ResourceOperation) -> bool:
    if row.kind in ("resource.timed_out", "process.timed_out", "executor.timed_out"):
        return True
    if row.kind == "resource.not_running":
        return row.task in ("start", "promote", "monitor")
    if row.task == "probe" and (row.rc in (0, 5, 7, 8) or row.status in PROBE_STATUSES):
        return False
    if row.status in ("pending", "cancelled"):
        return False
    if row.kind == "resource.result":
        is_good = row.status.split(" (")[0] in GOOD_STATUSES and not row.status.startswith(FAILED_PROMOTED)
        return row.rc not in (None, 0, 7, 8) or not is_good
    return True


def _explain_failures(store: Store, told: Sequence[tuple[str, _Group]]) -> Iterator[Failure]:
    """Yield each failure with its reason and the lines around it."""
    said = _find_agent_reasons(store, told)
    for n, (node, group) in enumerate(told):
        first, rows = group.rows[0], group.rows
        given = _find_exit_reason(rows)
        result = _find_specific_result(store, rows)
        late = any(map(_reports_timeout, rows))
        agent = said[n].reason if n in said and first.task != DECLARED else ""
        events = [row.id for row in rows[:8]] + [*(said[n].events if n in said else ())]
        given = "" if late and shorten_message(given).lower() in GENERIC_STATUSES else shorten_message(given)
        quoted = bool(agent) and (not given or CODE_NAME.fullmatch(given) is not None)
        reason = agent if quoted else given or ("" if late else result)
        is_repeated = first.kind == "resource.failure_recorded" and _parse_time(store, first) is None
        proofs = tuple(dict.fromkeys(events))
        yield Failure(
            group.ts, node, first.name, first.task, reason, late, proofs,
            quoted=quoted, is_time_read=not is_repeated, is_before_logs=_is_before_logs(store, node, group),
            timeout_s=next(filter(None, (read_timeout(row.timeout_text) for row in rows if row.timed_out)), None),
            result=result or _find_generic_result(rows),
        )  # fmt: skip


def _find_agent_reasons(store: Store, groups: Sequence[tuple[str, _Group]]) -> dict[int, FailureReason]:
    """Return what the agents logged, by position in `groups`, for undated failures and the first ones of a series."""
    dated = _select_series_starts(groups)
    asked = [
        FailedOperation(require_time(group.ts), node, group.rows[0].name, _get_task(group))
        for node, group in (groups[position] for position in dated)
    ]
    said = dict(zip(dated, find_reasons(store, asked), strict=True))
    said |= {
        n: find_undated_reason(store, group.rows[0].name, group.rows[0].id)
        for n, (_, group) in enumerate(groups)
        if group.ts is None
    }
    return said


def _find_exit_reason(rows: Sequence[ResourceOperation]) -> str:
    """Return the first exit reason that the executor did not generate for a timeout."""
    return next((row.reason for row in rows if row.reason and not row.reason.startswith(OF_TIMEOUTS)), "")


def _find_specific_result(store: Store, rows: Sequence[ResourceOperation]) -> str:
    """Return the first result that is neither generic nor a bare number."""
    specific = (row for row in rows if row.status not in GENERIC_STATUSES and not row.status.isdigit())
    if result := next((_spell_status(store, row) for row in specific), ""):
        return result
    return "not running" if any(row.kind == "resource.not_running" for row in rows) else ""


def _reports_timeout(row: ResourceOperation) -> bool:
    """Return whether Pacemaker says that the operation timed out.

    An agent's exit reason can mention a timeout of its own, such as that of a connection, although it ended in time.
    """
    return (
        row.kind.endswith(".timed_out")
        or "timed out" in row.status
        or row.reason.lower().startswith("timed out")
        or "did not complete" in row.reason
    )


def _find_generic_result(rows: Sequence[ResourceOperation]) -> str:
    """Return the result of an operation that ended with exit status 1, if a line shows that status."""
    return "error" if any(row.rc == 1 or row.status in ("unknown error", "error occurred") for row in rows) else ""


def _spell_status(store: Store, row: ResourceOperation) -> str:
    """Return a status in lower case, but the name of what is not installed as it was logged."""
    if not row.status.startswith(NOT_INSTALLED):
        return row.status
    return NOT_INSTALLED + store.event(row.id).fields.get("result", row.status)[len(NOT_INSTALLED) :]


def _is_before_logs(store: Store, node: str, group: _Group) -> bool:
    """Return whether a failure is known from a later record alone, and older than the log of its controller."""
    record = group.rows[0]
    if _get_rank(record) != 2 or group.ts is None or record.ts is None or record.ts - group.ts < MIN_RECORD_AGE_S:
        return False
    begins = (load_event_times(store)[name].first(["controller"]) for name in (node, record.observer))
    return group.ts < min(filter(None, begins), default=record.ts) - SAME_RESULT_S and not _may_be_shifted(group)


def _may_be_shifted(group: _Group) -> bool:
    """Return whether a record seems old by just the difference of two zones."""
    if group.ts is None or group.rows[0].ts is None:
        return False
    age: float = group.rows[0].ts - group.ts + SAME_RESULT_S
    return ZONE_STEP_S <= age <= MAX_ZONE_DIFFERENCE_S and age % ZONE_STEP_S <= MIN_RECORD_AGE_S


def _select_series_starts(told: Sequence[tuple[str, _Group]]) -> list[int]:
    """Return the failures whose surroundings are looked up: the first ones of each series."""
    found: list[int] = []
    series, before = 0, None
    for n, (node, group) in enumerate(told):
        if group.ts is None:
            continue
        this = (node, group.rows[0].name, _get_task(group), group.ts)
        goes_on = before is not None and before[:3] == this[:3] and group.ts - before[3] < EPISODE_GAP_S
        series, before = series + 1 if goes_on else 0, this
        if series < MAX_EXPLAINED_OF_SERIES:
            found.append(n)
    return found


def _get_task(group: _Group) -> str:
    task = group.rows[0].task
    return "monitor" if task == "probe" else task


def _list_unanswered(store: Store, known: Sequence[Failure]) -> Iterator[Failure]:
    """Yield a failure for each complaint of an agent that no result of an operation accounts for."""
    ordered = sorted(known, key=lambda one: unknown_first(one.ts))
    of_resource, of_node = group_rows(ordered, "node", "rsc"), group_rows(ordered, "node")
    last: dict[str, Failure] = {}
    told: dict[tuple[str, str], Failure] = {}
    for row in (row for row in list_complaints(store) if _shows_failure(store, row)):
        before = told.get((row.node, row.rsc))
        if before is not None:  # further lines of the same complaint
            if _is_close(before, row):
                told[row.node, row.rsc] = before._replace(events=(*before.events, row.id))
            continue
        own = of_node[row.node] if row.unnamed else of_resource[row.node, row.rsc]
        place = bisect_left(own, unknown_first(row.ts), key=lambda one: unknown_first(one.ts))
        near = [*own[:1], *own[max(0, place - 1) : place + 1], last.get(row.node) if row.unnamed else None]
        if any(_is_close(one, row) for one in near):
            continue
        task = row.task or find_task(store, row)
        events = tuple(event for event in (row.id, row.sent) if event is not None)
        failure = Failure(
            row.ts, row.node, row.rsc, task or DEFAULT_TASK, shorten_message(row.text),
            timed_out=False, events=events, sure=False, is_task_read=bool(task),
        )  # fmt: skip
        told[row.node, row.rsc] = last[row.node] = failure
    yield from told.values()


def find_bare_output(store: Store) -> list[Row]:
    """Return what agents wrote to stderr in operations of which nothing says that they failed."""
    rows = [row for row in list_complaints(store) if not _shows_failure(store, row)]
    failures = group_rows(find_failures(store) if rows else (), "node")
    return [row for row in rows if not any(one.rsc == row.rsc and _is_close(one, row) for one in failures[row.node])]


def _shows_failure(store: Store, row: Row) -> bool:
    """Return whether a complaint is a failure; bare output is only if its agent or status output reports one too."""
    if not row.is_bare or strip_instance(row.rsc or "") in _list_failed_in_status(store):
        return True
    return any(
        not one.is_bare and (one.node, one.rsc) == (row.node, row.rsc) and _is_close(one, row)
        for one in list_complaints(store)
    )


@once
def _list_failed_in_status(store: Store) -> frozenset[str]:
    return frozenset(strip_instance(row.name) for row in store.rows(FAILED_IN_STATUS) if row.name)


def _is_close(near: Failure | Row | None, row: Row) -> bool:
    """Return whether a line is of the time of a failure that is known."""
    return near is not None and (near.ts is None or row.ts is None or abs(near.ts - row.ts) < SAME_COMPLAINT_S)
