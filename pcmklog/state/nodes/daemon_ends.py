"""The ends of daemons that did not simply stop when they were asked to, with all reports about each end.

The table `life` has the ends that a parent, systemd or the daemon's clients show.  This module adds the witnesses that
`life` does not follow: the kernel, the core dump service, Heartbeat, and systemd for the units of other daemons.  Such
a report belongs to the end of a run if there is one, and otherwise shows an end of its own.
"""

from bisect import bisect_left, bisect_right, insort
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from math import inf, nextafter
from operator import attrgetter

from pcmklog.common.windows import DYING_S, SAME_MOMENT_S, SAME_RESULT_S, SURVIVAL_S, TRAILING_LINES_S
from pcmklog.database.near import TimeIndex
from pcmklog.model import Event
from pcmklog.parsers import daemons
from pcmklog.state.divergence.exits import find_daemon_by_unit, parse_leading_number
from pcmklog.state.sequences.daemon_run import CONTROLLER, DaemonRunRow, EndSign, map_runs, read_runs
from pcmklog.store import Query, Store, once

SIGABRT, SIGKILL, SIGSEGV, SIGTERM = 6, 9, 11, 15
SIGTERM_TO_RESPAWN_S = 15.0  # A daemon first finishes its work.
FAMILIES = ("corosync", "pacemaker", "cman", "heartbeat", "sbd")
PROCESS_NAME_LENGTH = 15  # to which the kernel cuts the name of a program
KERNEL_SIGNALS = {"kernel.oom_killed": SIGKILL, "kernel.segfault": SIGSEGV, "unit.killing": SIGKILL}
FATAL_REPORTS = ("child.fatal", "child.respawn_inhibited", "sbd.watchdog_refused")  # of an exit with status 100
REPORTS = (
    *KERNEL_SIGNALS, *FATAL_REPORTS, "coredump.noted", "process.killed", "heartbeat.child_exited",
    "heartbeat.child_killed", "unit.main_exited",
)  # fmt: skip
PARENTS = ("pacemakerd", "crmd", "heartbeat")  # Other daemons log `process.killed` for their agents and helpers.
REACTIONS = ("child.respawned", "child.respawn_delayed", "pacemakerd.panicked")
STOPS = ("pacemakerd.stopping", "plugin.stopping", "heartbeat.stopping")
STARTS = ("pacemakerd.started", "pacemakerd.ready", "corosync.started", "heartbeat.started", "child.forked")
# The runs (`old`) without a logged end that a new pacemakerd replaced (`new`) while it adopted other daemons.  The
# parameter is the longest time from the start of that pacemakerd to its fork.
UNWATCHED_ENDS = Query(
    requires=["life:lost", "life:adopted"],
    sql="""
select old.id as run, new.began as noticed, new.began_event as fork, (
    select list(adopted_event order by adopted_event) from life
    where adopted_event is not null and parent = parent_run.id
  ) as adoptions
from life parent_run
join life new on new.parent = parent_run.id and new.began between parent_run.began and parent_run.began + ?::double
join life old on old.node = new.node and old.role = new.role and old.how = 'lost' and old.began < parent_run.began
where parent_run.role = 'mcp' and adoptions is not null
  and not exists (
    select 1 from life x where x.node = old.node and x.role = old.role and x.began > old.began and x.began < new.began)
  and not exists (select 1 from boot where boot.node = old.node and boot.ts between old.began and new.began)
order by new.began, old.id
""",
)


@dataclass(eq=False)
class DaemonEnd:
    """The end of one process.  The first of its `events` shows the end, and the others confirm it."""

    node: str
    daemon: str
    pid: int | None
    ts: float
    events: list[int]
    is_kill: bool  # It died of a signal, which may be unknown, and did not exit.
    status: int | None = None
    signal: int | None = None
    sign: str | None = None  # an `EndSign`, if nobody reported the end
    reporters: list[str] = field(default_factory=list)  # the kinds of the messages that report it, in order of time
    run: DaemonRunRow | None = None
    assertion: Event | None = None  # the failed assertion that made it abort
    sigterm: Event | None = None  # the message with which it obeyed a SIGTERM, if it was then started again
    is_in_stop: bool = False  # It was being stopped anyway.
    was_unresponsive: bool = False  # pacemakerd killed it because it did not respond.
    is_unwatched: bool = False  # It ended while no pacemakerd ran, at an unknown time before `ts`.

    @property
    def role(self) -> str:
        """The task of the daemon, such as `controller`."""
        return daemons.get_role(self.daemon)

    @property
    def is_fatal(self) -> bool:
        """Whether a message says that the daemon exited in a way after which it is not respawned."""
        return any(kind in FATAL_REPORTS for kind in self.reporters)

    @property
    def name(self) -> str:
        """The daemon with its PID, such as `pacemaker-execd[138]`."""
        return self.daemon if self.pid is None else f"{self.daemon}[{self.pid}]"


class _Ends:
    """The ends that are known so far, by node and role, in order of time."""

    def __init__(self) -> None:
        self.by_role: dict[tuple[str | None, str], list[DaemonEnd]] = defaultdict(list)

    def add(self, end: DaemonEnd) -> None:
        insort(self.by_role[end.node, end.role], end, key=attrgetter("ts"))

    def select(self, node: str | None, daemon: str, since: float, until: float) -> list[DaemonEnd]:
        ends, get_time = self.by_role[node, daemons.get_role(daemon)], attrgetter("ts")
        return ends[bisect_left(ends, since, key=get_time) : bisect_right(ends, until, key=get_time)]


@once
def list_daemon_ends(store: Store) -> list[DaemonEnd]:
    """Return the ends of the daemons of all nodes in order of time."""
    known = _Ends()
    for end in _list_ends_of_runs(store):
        known.add(end)
    for event in store.events(*REPORTS):
        if report := _read_report(event):
            _merge_report(known, report)
    _add_assertions(store, known)
    _add_reactions(store, known)
    _add_sigterms(store, known)
    ends = [end for of_role in known.by_role.values() for end in of_role]
    for end in ends:
        end.is_in_stop = end.is_in_stop or _is_in_stop(store, end)
        end.was_unresponsive = _has_message(store, "child.killed_unresponsive", end)
    unexpected = [end for end in ends if not _is_requested(store, end)]
    return sorted((*unexpected, *_list_unwatched_ends(store)), key=lambda end: (end.ts, end.events[0]))


def find_daemon_by_process(program: str) -> str:
    """Return the cluster daemon that has this process name, or the empty string."""
    for name in daemons.get_roles():
        if name[:PROCESS_NAME_LENGTH] == program[:PROCESS_NAME_LENGTH] and daemons.get_family(name) in FAMILIES:
            return name
    return ""


def _list_ends_of_runs(store: Store) -> Iterator[DaemonEnd]:
    runs = [run for run in read_runs(store) if run.how in ("killed", "exited")]
    events = store.known({run.ended_event for run in runs if run.ended_event is not None})
    for run in runs:
        if run.ended is None or run.ended_event is None:
            continue
        event = events[run.ended_event]
        end = DaemonEnd(run.node, run.daemon, run.pid, run.ended, [event.id], is_kill=run.how == "killed", run=run)
        end.status, end.signal, end.sign = run.status, run.signal, run.end_sign
        if run.end_sign in (None, EndSign.FATAL_FAILURE):
            end.reporters.append(event.kind)
        # pacemakerd logs the end of an adopted daemon as an error, unless it had asked the daemon to stop.
        end.is_in_stop = event.kind == "child.terminated" and event.level == "notice"
        yield end


def _read_report(event: Event) -> DaemonEnd | None:
    """Return the end of a cluster daemon that a message reports."""
    daemon, fields = _name_reported_daemon(event), event.fields
    if not daemons.get_role(daemon) or event.node is None or event.ts is None:
        return None
    pid, status = parse_leading_number(fields.get("pid")), parse_leading_number(fields.get("status"))
    end = DaemonEnd(event.node, daemon, pid, event.ts, [event.id], is_kill=True, reporters=[event.kind])
    if event.kind == "heartbeat.child_exited":
        end.is_kill, end.status = False, status
    elif event.kind in FATAL_REPORTS:
        end.is_kill, end.sign = False, EndSign.FATAL_FAILURE
    elif event.kind == "unit.main_exited":
        end.signal = status
    else:
        end.signal = KERNEL_SIGNALS.get(event.kind) or parse_leading_number(fields.get("signal"))
    return end


def _name_reported_daemon(event: Event) -> str:
    fields = event.fields
    if event.kind == "unit.main_exited":
        is_kill = fields.get("code") in ("killed", "dumped") and parse_leading_number(fields.get("status")) != SIGTERM
        return find_daemon_by_unit(fields.get("unit", "")) if is_kill else ""
    if event.kind == "sbd.watchdog_refused":  # The controller announces its own exit.
        return event.daemon
    if event.kind == "process.killed" and event.daemon not in PARENTS:
        return ""
    daemon = fields.get("child") or find_daemon_by_process(fields.get("program", ""))
    if event.kind == "unit.killing":  # systemd reports the end of a unit's main process in another message.
        is_timeout = fields.get("signame", "SIGKILL").endswith("KILL") and "client request" not in event.text
        return daemon if is_timeout and daemons.get_role(daemon) in daemons.PACEMAKER_CHILDREN else ""
    return daemon


def _merge_report(known: _Ends, report: DaemonEnd) -> None:
    """Add a report to the end of the same process, or as a new end."""
    near = known.select(report.node, report.daemon, report.ts - SAME_RESULT_S, report.ts + SAME_RESULT_S)
    if any(report.events[0] in end.events for end in near):
        return
    same = (end for end in near if _is_same_process(end, report))
    end = min(same, key=lambda end: abs(end.ts - report.ts), default=None)
    if end is None:
        known.add(report)
        return
    end.pid = end.pid or report.pid
    is_inferred = end.sign in (EndSign.CLIENTS, EndSign.COMPLAINT)
    if is_inferred and report.signal is not None:  # A witness of the end is better evidence than its consequences.
        end.sign, end.is_kill, end.events = None, True, [*report.events, *end.events]
    else:
        end.events += report.events
    end.signal = end.signal or report.signal
    end.reporters.insert(0 if report.ts < end.ts else len(end.reporters), report.reporters[0])


def _is_same_process(end: DaemonEnd, report: DaemonEnd) -> bool:
    if end.pid is not None and report.pid is not None:
        return end.pid == report.pid
    return report.reporters[0] not in end.reporters  # A witness reports each end only once.


def _add_assertions(store: Store, known: _Ends) -> None:
    """Add a failed assertion to the abort that follows it.  systemd's report of the abort can overtake the message."""
    for event in store.events("daemon.asserted"):
        if event.ts is None:
            continue
        near = known.select(event.node, event.daemon, event.ts - TRAILING_LINES_S, event.ts + DYING_S)
        aborts = [end for end in near if end.signal == SIGABRT and end.assertion is None]
        if aborts:
            aborts[0].assertion = event


def _add_reactions(store: Store, known: _Ends) -> None:
    """Add the messages in which a parent says what it does about the end of its child."""
    for event in store.events(*REACTIONS):
        if event.ts is None:
            continue
        ends = known.select(event.node, event.fields.get("child", ""), event.ts - TRAILING_LINES_S, event.ts)
        # A daemon in a loop can end several times within one second, so the order of the lines has to decide.
        if earlier := [end for end in ends if (end.ts, end.events[0]) < (event.ts, event.id)]:
            earlier[-1].events.append(event.id)


def _add_sigterms(store: Store, known: _Ends) -> None:
    """Add a SIGTERM to the clean exit that follows it, if the parent has shown that it did not want that exit."""
    signals = [event for event in store.events("pacemakerd.signalled") if _is_sigterm(event)]
    restarts = TimeIndex(store.events("child.respawned", "child.forked") if signals else ())
    for event in signals:
        if event.node is None or event.ts is None:
            continue
        until = event.ts + SIGTERM_TO_RESPAWN_S
        exits = [end for end in known.select(event.node, event.daemon, event.ts, until) if end.pid == event.pid]
        later = restarts.between([event.node], event.ts, until) if exits else ()
        if any(restart.fields.get("child") == event.daemon for restart in later):
            exits[0].sigterm = event


def _is_sigterm(event: Event) -> bool:
    return event.fields.get("name") == "Terminated" or event.fields.get("signal") == str(SIGTERM)


def is_in_shutdown(store: Store, end: DaemonEnd) -> bool:
    """Return whether Pacemaker or Heartbeat had been asked to stop before an end, and had not been started again."""
    index = _index_stops_and_starts(store)
    # A fatal exit and the shutdown that follows it often have the same timestamp.
    simultaneous = [event for event in index.between([end.node], end.ts, end.ts) if event.id < end.events[0]]
    last = simultaneous[-1] if simultaneous else index.last(end.node, nextafter(end.ts, -inf))
    return last is not None and last.kind in STOPS


@once
def _index_stops_and_starts(store: Store) -> TimeIndex:
    losses = TimeIndex(store.events("pacemakerd.lost_messaging"))
    requests = [stop for stop in store.events(*STOPS) if _is_request_to_stop(stop, losses)]
    return TimeIndex((*requests, *store.events(*STARTS)))


def _is_request_to_stop(stop: Event, losses: TimeIndex) -> bool:
    if stop.node is None or stop.ts is None:
        return False
    if stop.kind == "pacemakerd.stopping" and stop.daemon != "pacemakerd":  # Its children log the same words.
        return False
    # pacemakerd also shuts down by itself when it has lost Corosync.
    recent = losses.between([stop.node], stop.ts - DYING_S, stop.ts)
    return not any((loss.ts, loss.id) < (stop.ts, stop.id) for loss in recent)


def _is_in_stop(store: Store, end: DaemonEnd) -> bool:
    """Return whether a daemon was being stopped anyway when it ended, by systemd or in a shutdown of Pacemaker."""
    if "unit.killing" in end.reporters or ("unit.main_exited" in end.reporters and _has_timed_out(store, end)):
        return True
    # pacemakerd never forces the controller to end, and resources stay active if it crashes during a shutdown.
    if end.role == CONTROLLER and end.signal in (SIGABRT, SIGSEGV):
        return False
    if end.sign == EndSign.ABORT:
        return False
    # A log can begin after the start of the shutdown, and then has only the request to this daemon.
    if end.signal in (None, SIGTERM) and _has_message(store, "child.stopping", end):
        return True
    is_stopped_with_pacemaker = daemons.get_family(end.daemon) in ("pacemaker", "heartbeat")
    return is_stopped_with_pacemaker and is_in_shutdown(store, end)


def _has_timed_out(store: Store, end: DaemonEnd) -> bool:
    """Return whether systemd itself killed the main process of a unit."""
    recent = _index_timeouts(store).between([end.node], end.ts - SURVIVAL_S, end.ts)
    return any(daemons.get_role(find_daemon_by_unit(event.fields.get("unit", ""))) == end.role for event in recent)


@once
def _index_timeouts(store: Store) -> TimeIndex:
    return TimeIndex(store.events("unit.timed_out", "unit.killing"))


def _is_requested(store: Store, end: DaemonEnd) -> bool:
    """Return whether a daemon ended as its parent had asked.  A log can begin after the start of the shutdown."""
    is_abnormal = end.sign or end.signal not in (None, SIGTERM) or end.status
    if is_abnormal:
        return False
    if end.is_in_stop:
        return True
    # pacemakerd stops the next daemon as soon as one has ended.
    stops_next = _index_requests(store).has(end.node, end.ts, end.ts + SAME_MOMENT_S)
    return end.signal == SIGTERM and stops_next


@once
def _index_requests(store: Store) -> TimeIndex:
    return TimeIndex(store.events("child.stopping"))


def _has_message(store: Store, kind: str, end: DaemonEnd) -> bool:
    """Return whether the parent logged a message about a process.  After a boot, another process can have its PID."""
    began = end.run.began if end.run else None
    times = _map_messages(store).get((kind, end.node, end.pid), ())
    return any(ts <= end.ts and (began is None or began <= ts) for ts in times)


@once
def _map_messages(store: Store) -> dict[tuple[str, str | None, int | None], list[float]]:
    times: dict[tuple[str, str | None, int | None], list[float]] = defaultdict(list)
    for event in store.events("child.stopping", "child.killed_unresponsive"):
        pid = parse_leading_number(event.fields.get("pid"))
        if pid is not None and event.ts is not None:
            times[event.kind, event.node, pid].append(event.ts)
    return times


def _list_unwatched_ends(store: Store) -> Iterator[DaemonEnd]:
    """Yield the daemons that ended while no pacemakerd ran.  The next one adopts the others, and has to fork these."""
    for row in store.rows(UNWATCHED_ENDS, SURVIVAL_S):
        run, events = map_runs(store)[row.run], [row.fork, *row.adoptions]
        yield DaemonEnd(run.node, run.daemon, run.pid, row.noticed, events, is_kill=False, run=run, is_unwatched=True)
