"""Track the runs of the daemons of a node through its events.

A run begins with the daemon's banner or its parent's `Forked child`, and ends with its own last words, its parent's
report, or silence.  `how` says which:

    stopped    asked to stop, and ended
    exited     ended by itself, with `status`
    killed     died of a signal (`signal` if known)
    refused    the attempt to start was turned down (a second instance, no messaging layer, the wrong plugin mode)
    failed     the start ended with an error
    lost       no word about its end, but it is gone: a new run, a boot, or its clients say so
    running    alive when the log ends, or where lines are missing that may have its end
"""

from collections.abc import Callable, Iterable, Sequence
from itertools import count
from math import inf
from typing import ClassVar

from pcmklog.common.times import is_after, is_at_or_after, require_time, unknown_first
from pcmklog.common.windows import SYSLOG_AFTER_COROSYNC_S, TRAILING_LINES_S
from pcmklog.database.near import has_time_between
from pcmklog.ingest.time.backlog import BACKLOG_S
from pcmklog.model import DatedEvent
from pcmklog.parsers import daemons
from pcmklog.state.sequences.banners import OTHER_START_KINDS, SAME_BANNER_S, drop_copied_banners, put_banners_first
from pcmklog.state.sequences.children import UnloggedChildren, put_children_in_order
from pcmklog.state.sequences.daemon_run import (
    MCP,
    MESSAGING,
    DaemonRun,
    EndSign,
    parse_boot_duration,
    parse_int,
)

START_ATTEMPT_S = 30.0  # seconds in which an attempt to start pacemakerd shows what became of it
DOUBLE_START_S = 8.0  # seconds in which a second Corosync finds the first
STARTING_KINDS = ("totem.transport", "corosync.engine_loaded", "quorum.provider")  # they follow Corosync's banner
CONFIG_CHECKED = "corosync.config_checked"  # the last line of `corosync -t`
BAD_CONFIG = 8  # COROSYNC_DONE_MAINCONFIGREAD, which only a process that is starting ends with
ALREADY_RUNNING = 18  # the exit status of a second instance (corosync exec/main.h)
MESSAGING_STOP_KINDS = (
    "corosync.stopped_by_signal",
    "corosync.stopped_by_admin",
    "corosync.unloading",
    "corosync.engine_unloaded",
)


def _get_parent_role(event: DatedEvent) -> str:
    """Return the role of the daemon that logged a line about its child."""
    return MCP if event.daemon == "pacemakerd" else MESSAGING


class RunTracker:
    """Follows the events of one node in order of time; each handler is named after what happened."""

    def __init__(self, node: str, numbers: count[int], banner_waits: Sequence[tuple[float, float]] = ()) -> None:
        self.node = node
        self.numbers = numbers
        self.banner_waits = banner_waits
        self.runs: list[DaemonRun] = []
        self.current: dict[str, DaemonRun] = {}
        self.attempt: DaemonRun | None = None
        self.boots: list[tuple[DatedEvent, float | None, int | None]] = []
        self.boot_spans: list[tuple[float, float]] = []  # from the begin of each boot to its end, as systemd says
        self.last_logged: dict[int | None, float] = {}  # by the pid of a Corosync
        self.before_pause: dict[int, tuple[float, int | None]] = {}  # by run: its last line before it was quiet
        self.banners: dict[str, list[float]] = {}  # their times, by role
        self.first_of_boot = 0  # the place in `runs` before which a pid means another process
        self.syslog_stopped: float | None = None
        self.children = UnloggedChildren()

    def track(self, events: Iterable[DatedEvent]) -> list[DaemonRun]:
        """Return all runs on the node in the order of their start."""
        events = put_banners_first([event for event in drop_copied_banners(events) if event.kind != CONFIG_CHECKED])
        self.banners = {
            role: sorted(event.ts for event in events if event.kind == kind)
            for role, kind in ((MESSAGING, "corosync.started"), (MCP, "pacemakerd.started"))
        }
        self.last_logged = {event.pid: event.ts for event in events if daemons.get_role(event.daemon) == MESSAGING}
        self.boot_spans = [
            (event.ts - parse_boot_duration(event.fields.get("duration", "")), event.ts)
            for event in events
            if event.kind == "system.booted" and event.pid in (None, 1)
        ]
        self.children = UnloggedChildren(events)
        for event in events:
            handler = self.HANDLERS.get(event.kind)
            if handler is not None:
                handler(self, event)
            self._record_activity(event)
        self._drop_attempt(None)
        return put_children_in_order(self.runs)

    # ------------------------------------------------------------------ all daemons

    def _begin_run(
        self, event: DatedEvent, daemon: str, role: str, pid: int | None, *, known: bool = True
    ) -> DaemonRun:
        run = DaemonRun(next(self.numbers), self.node, daemon, role, pid, began=event.ts if known else None)
        if known:
            run.events["began"] = event.id
        run.last, run.last_event = event.ts, event.id
        self.runs.append(run)
        self.current[role] = run
        return run

    def _record_activity(self, event: DatedEvent) -> None:
        """Take a line as a sign that its daemon runs."""
        role = daemons.get_role(event.daemon)
        if not role or role in ("systemd", "kernel", "syslog", "journal", "time", "init_script"):
            return
        run = self.current.get(role)
        gone = run is None or (not run.is_open and not self._is_trailing(run, event))
        is_child = role in daemons.PACEMAKER_CHILDREN and event.pid is not None
        if gone and role == MESSAGING:
            run = self._begin_run(event, event.daemon, role, event.pid, known=False)
        elif is_child and (run is None or self.children.is_new(event, run, self.current.get(MCP))):
            run = self._begin_unforked(event, event.daemon, role, event.pid)
        if run is not None and run.is_open and (role == MESSAGING or event.pid is None or run.pid in (None, event.pid)):
            if run.last is not None and event.ts - run.last > TRAILING_LINES_S:
                self.before_pause[run.id] = run.last, run.last_event
            run.last, run.last_event = event.ts, event.id

    def _is_trailing(self, run: DaemonRun, event: DatedEvent) -> bool:
        """Return whether a line only trails a run that has ended."""
        soon = run.ended is not None and event.ts - run.ended < TRAILING_LINES_S
        return soon or event.pid == run.pid or run.role != MESSAGING

    def _get_open(self, role: str) -> DaemonRun | None:
        run = self.current.get(role)
        return run if run is not None and run.is_open else None

    def _end_silently(self, role: str) -> None:
        """End a run without a line about its end, because a new one begins.

        A Corosync that its clients did not miss ended with them, however long it had nothing to say.
        """
        run = self._get_open(role)
        if run is not None:
            missed = role != MESSAGING or "clients_lost" in run.events
            last_lines = [other.last for other in self.current.values() if other.is_open and other.last is not None]
            run.end(None, "lost", None if missed else max(last_lines, default=None))

    def _disown_preamble(self, role: str, banner: DatedEvent) -> None:
        """Take from an old run what a new process logged before its banner: after a boot it may have the same pid."""
        run = self._get_open(role)
        if run is None or run.id not in self.before_pause or run.pid is None or run.pid != banner.pid:
            return
        if is_at_or_after(run.last, banner.ts - TRAILING_LINES_S):
            run.last, run.last_event = self.before_pause[run.id]

    def _booted(self, event: DatedEvent) -> None:
        """End what ran before the machine came up; pid 1 logs the boot only when all services have started."""
        if event.daemon == "systemd" and event.pid not in (None, 1):
            return
        began = event.ts - parse_boot_duration(event.fields.get("duration", ""))
        running = [run for run in self.current.values() if run.is_open and run.last is not None and run.last <= began]
        spans = self.boot_spans
        if event.kind != "system.booted":  # it has the time of the syslog daemon, which may come up well after Corosync
            spans = [(since, until + BACKLOG_S) for since, until in (*spans, *self.banner_waits)]
        first = min((since for since, until in spans if since <= began <= until), default=inf)
        running = [
            run for run in running if run.began is None or run.began < min(first, began - SYSLOG_AFTER_COROSYNC_S)
        ]
        # A new Corosync has ended the old one by now.
        lost = [run for run in self.runs[self.first_of_boot :] if run.how == "lost"] if running else []
        lost = [run for run in lost if (run.last or inf) < min(first, began - SYSLOG_AFTER_COROSYNC_S)]
        self._forget_pids(began - SYSLOG_AFTER_COROSYNC_S)
        if not running:
            return
        last = max((*running, *lost), key=lambda run: unknown_first(run.last))
        alive, proof, mcp = require_time(last.last), last.last_event, self.current.get(MCP)
        if mcp and mcp.how == "stopped" and mcp.ended and alive < mcp.ended <= began:  # that needs a running Corosync
            alive, proof = mcp.ended, mcp.events.get("ended", proof)
        self.boots.append((event, alive, proof))
        for run in running:
            run.end(None, "lost", alive)
            run.events["ended"] = event.id

    def _forget_pids(self, booted: float) -> None:
        """Let no later line be about a run that logged last before a boot."""
        while self.first_of_boot < len(self.runs) and unknown_first(self.runs[self.first_of_boot].last) < booted:
            self.first_of_boot += 1

    def _end_earlier_boot(self, banner: DatedEvent) -> None:
        """End the children of a pacemakerd whose pid a new one has: the machine booted, although no line says so."""
        old, booted = self._get_open(MCP), banner.ts - TRAILING_LINES_S
        if old is not None and old.pid == banner.pid is not None and unknown_first(old.last) < booted:
            self._forget_pids(booted)
            for role in daemons.PACEMAKER_CHILDREN:
                if (child := self._get_open(role)) and unknown_first(child.last) < booted:
                    child.end(None, "lost")

    def _syslog_stopped(self, event: DatedEvent) -> None:
        self.syslog_stopped = event.ts

    def _syslog_started(self, event: DatedEvent) -> None:
        """Take the start of a syslog daemon that had not been stopped as a boot."""
        stopped, self.syslog_stopped = self.syslog_stopped, None
        if stopped is None:
            self._booted(event)

    def _other_started(self, event: DatedEvent) -> None:
        role = daemons.get_role(event.daemon)
        self._end_silently(role)
        self._begin_run(event, event.daemon, role, event.pid)

    # ------------------------------------------------------------------ messaging layer

    def _messaging_started(self, event: DatedEvent) -> None:
        run = self.current.get(MESSAGING)
        if run is not None and run.is_open and run.stopping is None and run.began == event.ts:
            return
        self._end_silently(MESSAGING)
        new = self._begin_run(event, event.daemon, MESSAGING, event.pid)
        new.version = event.fields.get("version")
        new.replaced = run.id if run is not None and run.how == "lost" else None

    def _messaging_starting(self, event: DatedEvent) -> None:
        """Begin a run whose banner is missing, as when Corosync starts before syslog does."""
        run, at = self.current.get(MESSAGING), event.ts
        since = None if run is None else run.ready or (run.last if run.began is None or not run.is_open else None)
        has_banner = has_time_between(self.banners[MESSAGING], at - START_ATTEMPT_S, at + SAME_BANNER_S)
        if since is None or at - since < START_ATTEMPT_S or has_banner:
            return
        if self._get_open(MCP) is None:  # the lines of an orderly stop may be missing too
            self._begin_run(event, event.daemon, MESSAGING, event.pid)
        elif has_time_between(self.banners[MCP], at, at + START_ATTEMPT_S):
            self._messaging_started(event)

    def _messaging_ready(self, event: DatedEvent) -> None:
        run = self._get_open(MESSAGING)
        if run is not None and run.ready is None:
            run.ready = event.ts
            run.events["ready"] = event.id

    def _messaging_stopping(self, event: DatedEvent) -> None:
        run = self._find_messaging(event)
        is_own_stop = event.kind != "corosync.stopped_by_admin"  # all nodes log that one was shut down by sysadmin
        if run.is_open and run.stopping is None and is_own_stop:
            run.stopping = event.ts
            run.events["stopping"] = event.id

    def _find_messaging(self, event: DatedEvent) -> DaemonRun:
        return self.current.get(MESSAGING) or self._begin_unannounced(event, MESSAGING)

    def _messaging_exited(self, event: DatedEvent) -> None:
        run = self._find_messaging(event)
        status = parse_int(event.fields.get("status")) or 0
        if not run.is_open:
            return
        if status == ALREADY_RUNNING:
            self._messaging_refused(event)
            return
        run.status = status
        run.end(event, "failed" if status else "stopped")

    def _messaging_refused(self, event: DatedEvent) -> None:
        """End the run of a second instance, and let the first one go on."""
        run = self._get_open(MESSAGING)
        if run is None:
            return
        recent = run.began is not None and event.ts - run.began < DOUBLE_START_S
        if not recent:
            return
        run.end(event, "refused")
        before = next((old for old in reversed(self.runs) if old.id == run.replaced), None)
        if before is not None:
            before.how, before.ended = "running", None
            before.events.pop("ended", None)
            self.current[MESSAGING] = before

    def _messaging_failed(self, event: DatedEvent) -> None:
        run = self.current.get(MESSAGING)
        if run is None or not run.is_open or (run.ready is not None and event.kind == "corosync.config_error"):
            if event.kind == "corosync.config_error" and (run is None or not run.is_open):
                self._begin_run(event, event.daemon, MESSAGING, event.pid).end(event, "failed")
            return
        status = parse_int(event.fields.get("status"))
        if status == BAD_CONFIG and self._outlives(run, event):  # `corosync -t`
            return
        run.status = status
        run.end(event, "failed")

    def _outlives(self, run: DaemonRun, event: DatedEvent) -> bool:
        """Return whether another process logged the event, and that of the run still logs afterwards."""
        is_other = None not in (run.pid, event.pid) and run.pid != event.pid
        return is_other and is_after(self.last_logged.get(run.pid), event.ts)

    def _messaging_lost(self, event: DatedEvent) -> None:
        """Remember that a client lost Corosync; `correct_endings` decides when the whole log is known."""
        run = self.current.get(MESSAGING)
        if run is not None:
            run.events.setdefault("clients_lost", event.id)
            if "clients_lost_last" not in run.events or run.is_open:
                run.events["clients_lost_last"] = event.id

    # ------------------------------------------------------------------ pacemakerd

    def _mcp_invoked(self, event: DatedEvent) -> None:
        run = self._get_open(MCP)
        if run is not None and run.began == event.ts and "started" not in run.events:
            run.events = {"started": run.events["began"], "began": event.id}  # two files, one second: out of order
            return
        self._drop_attempt(event)
        if self.attempt is None:
            self.attempt = self._make_attempt(event)
            self.attempt.events["began"] = event.id

    def _make_attempt(self, event: DatedEvent) -> DaemonRun:
        return DaemonRun(next(self.numbers), self.node, event.daemon, MCP, event.pid, began=event.ts, last=event.ts)

    def _mcp_waits(self, event: DatedEvent) -> None:
        if daemons.get_role(event.daemon) != MCP:  # a child that connects anew
            return
        if self.attempt is None and not self._is_mcp_alive(event):
            self._mcp_invoked(event)
        if self.attempt is not None:
            self.attempt.events.setdefault("waiting", event.id)
            self.attempt.last = event.ts

    def _is_mcp_alive(self, event: DatedEvent) -> bool:
        run = self._get_open(MCP)
        return run is not None and (run.pid is None or run.pid == event.pid)

    def _drop_attempt(self, event: DatedEvent | None) -> None:
        """Close an attempt that logged nothing more: with Pacemaker 1.1.3 the plugin shows that it came up."""
        attempt = self.attempt
        if attempt is None or (event is not None and attempt.began is not None and event.ts - attempt.began < 1):
            return
        self.attempt = None
        attempt.how, attempt.ended = "unknown", attempt.last
        self.runs.append(attempt)

    def _mcp_started(self, event: DatedEvent) -> None:
        if event.daemon != "pacemakerd":
            return
        self._disown_preamble(MCP, event)
        self._end_earlier_boot(event)
        self._end_silently(MCP)
        attempt, self.attempt = self.attempt, None
        run = self._begin_run(event, event.daemon, MCP, event.pid)
        run.version = event.fields.get("version")
        if attempt is not None and attempt.began is not None and event.ts - attempt.began < START_ATTEMPT_S:
            run.began = attempt.began
            run.events = {**attempt.events, "started": event.id}

    def _mcp_ready(self, event: DatedEvent) -> None:
        run = self._get_open(MCP)
        if run is not None and run.ready is None:
            run.ready = event.ts
            run.events["ready"] = event.id

    def _find_mcp(self, event: DatedEvent) -> DaemonRun:
        run = self.current.get(MCP)
        if run is None or not (run.is_open or event.kind == "pacemakerd.exited" or self._follows_exit(run, event)):
            return self._begin_unannounced(event, MCP)
        return run

    def _begin_unannounced(self, event: DatedEvent, role: str) -> DaemonRun:
        """Begin a run whose banner is missing.  A pacemakerd may at least have logged its invocation."""
        run = self._begin_run(event, event.daemon, role, event.pid, known=False)
        if role == MCP and self.attempt is not None:
            run.began, run.events, self.attempt = self.attempt.began, dict(self.attempt.events), None
        return run

    def _follows_exit(self, run: DaemonRun, event: DatedEvent) -> bool:
        """Return whether a line is of a pacemakerd that has just exited: syslog stamps later than the detail log."""
        is_own = run.how in ("stopped", "exited") and event.pid is not None and event.pid == run.pid
        return is_own and run.ended is not None and event.ts - run.ended < TRAILING_LINES_S

    def _mcp_stopping(self, event: DatedEvent) -> None:
        if event.daemon != "pacemakerd":
            return
        run = self._find_mcp(event)
        if run.is_open and run.stopping is None:
            run.stopping = event.ts
            run.events["stopping"] = event.id

    def _mcp_stopped(self, event: DatedEvent) -> None:
        if event.daemon != "pacemakerd":
            return
        if event.kind == "pacemakerd.exited" and self._was_only_attempt(event.pid):
            return
        run = self._find_mcp(event)
        if run.is_open:
            run.status = parse_int(event.fields.get("status"))
            ordered = run.stopping is not None or event.kind == "pacemakerd.stopped"
            run.end(event, "stopped" if ordered else "exited")
        if event.kind == "pacemakerd.stopped":
            run.how = "stopped"
            self.children.end_all(self.current.values(), run, event)

    def _was_only_attempt(self, pid: int | None) -> bool:
        """Return whether this process never became the pacemakerd of the node."""
        if (running := self._get_open(MCP)) and running.pid == pid and running.ready is not None:
            return False
        tried = [self.attempt] if self.attempt is not None else []
        tried += [run for run in self.runs[self.first_of_boot :] if run.role == MCP and run.how == "refused"]
        return pid is not None and any(run.pid == pid for run in tried)

    def _mcp_refused(self, event: DatedEvent) -> None:
        attempt = self.attempt or self._make_attempt(event)
        self.attempt = None
        attempt.events["refused"] = event.id
        attempt.end(event, "refused")
        self.runs.append(attempt)

    # ------------------------------------------------------------------ children

    def _parse_child(self, event: DatedEvent) -> tuple[str, str, int | None]:
        child = event.fields.get("child", "")
        return child, daemons.get_role(child), parse_int(event.fields.get("pid"))

    def _forked(self, event: DatedEvent) -> None:
        child, role, pid = self._parse_child(event)
        if not role:
            return
        parent, run = self._find_parent(event), self._get_open(role)
        if run is not None and run.began is None and run.pid == pid is not None:
            # The child logged before its parent did, but it takes its place among the runs from its fork.
            run.id, run.daemon, run.began, run.events["began"] = next(self.numbers), child, event.ts, event.id
        else:
            self._end_silently(role)
            run = self._begin_run(event, child, role, pid)
        run.parent = run.forked_by = parent.id

    def _begin_unforked(self, event: DatedEvent, daemon: str, role: str, pid: int | None) -> DaemonRun:
        """Begin the run of a child whose fork was not seen."""
        before = self.current.get(role)
        if before is not None and self.children.is_new(event._replace(pid=pid), before, self.current.get(MCP)):
            self._end_silently(role)
        run = self._begin_run(event, daemon, role, pid, known=False)
        self.children.date_fork(run, event, before, self.current.get(MCP))
        return run

    def _child_stopping(self, event: DatedEvent) -> None:
        self.children.note_stop_request(event)

    def _find_parent(self, event: DatedEvent) -> DaemonRun:
        """Return the run of the process that logged a fork or an adoption, and begin one if its banner is missing."""
        role = _get_parent_role(event)
        run = self.current.get(role)
        if run is None or not run.may_have_logged(event, TRAILING_LINES_S):
            self._end_silently(role)
            run = self._begin_unannounced(event, role)
        if run.began is not None:  # syslog may have dated the banner later than the fork
            run.began = min(run.began, event.ts)
        return run

    def _is_parent_stopping(self, event: DatedEvent) -> bool:
        parent = self.current.get(_get_parent_role(event))
        return parent is not None and parent.stopping is not None

    def _adopted(self, event: DatedEvent) -> None:
        child, role, pid = self._parse_child(event)
        if not role:
            return
        run = self.current.get(role)
        if run is None or not run.is_open or (pid is not None and run.pid not in (None, pid)):
            run = self._begin_run(event, child, role, pid, known=False)
        run.adopted = True
        run.events["adopted"] = event.id
        run.parent = self._find_parent(event).id

    def _find_ending_child(self, event: DatedEvent) -> DaemonRun | None:
        child, role, pid = self._parse_child(event)
        if not role:
            return None
        run = self.current.get(role)
        is_same_pid = run is not None and (pid is None or run.pid is None or run.pid == pid)
        if run is not None and is_same_pid and not self._was_ended_by_boot(run):
            return run if run.is_open else None
        for old in reversed(self.runs[self.first_of_boot :]):
            if old.role == role and old.pid == pid:
                return old if old.how in ("running", "lost") else None
        return self._begin_unforked(event, child, role, pid)

    def _was_ended_by_boot(self, run: DaemonRun) -> bool:
        """Return whether a run lasted until the latest boot, after which another process can have its PID."""
        return any(run.events.get("ended") == boot.id for boot, _, _ in self.boots[-1:])

    def _child_exited(self, event: DatedEvent) -> None:
        if (run := self._find_ending_child(event)) is not None:
            run.status = parse_int(event.fields.get("status"))
            ordered = self._is_parent_stopping(event) or event.kind == "child.stop_confirmed"
            run.end(event, "stopped" if ordered else "exited")

    def _child_failed(self, event: DatedEvent) -> None:
        if (run := self._find_ending_child(event)) is not None:
            run.end(event, "exited", sign=EndSign.FATAL_FAILURE)

    def _child_signalled(self, event: DatedEvent) -> None:
        if (run := self._find_ending_child(event)) is not None:
            run.signal = parse_int(event.fields.get("signal"))
            ordered = self._is_parent_stopping(event) and run.signal in (None, 15)
            run.end(event, "stopped" if ordered else "killed")

    # ------------------------------------------------------------------ systemd

    def _unit_exited(self, event: DatedEvent) -> None:
        unit = event.fields.get("unit", "")
        role = {"corosync.service": MESSAGING, "pacemaker.service": MCP}.get(unit)
        run = self.current.get(role or "")
        if run is None or not run.is_open:
            if run and run.how == "lost" and run.ended and abs(event.ts - run.ended) < TRAILING_LINES_S:
                run.how = "killed"
                run.events["ended"] = event.id
            return
        code = event.fields.get("code", "")
        status = parse_int((event.fields.get("status") or "").split("/")[0])
        if code in ("killed", "dumped"):
            run.signal = status
            run.end(event, "killed")
        elif status and status != 100:  # the unit counts 100 as a success
            run.status = status
            run.end(event, "failed" if run.ready is None else "exited")

    HANDLERS: ClassVar[dict[str, Callable[[RunTracker, DatedEvent], None]]] = {
        "corosync.started": _messaging_started,
        **dict.fromkeys(STARTING_KINDS, _messaging_starting),
        "corosync.synced": _messaging_ready,
        **dict.fromkeys(MESSAGING_STOP_KINDS, _messaging_stopping),
        "corosync.exited": _messaging_exited,
        "corosync.duplicate": _messaging_refused,
        "corosync.failed": _messaging_failed,
        "corosync.config_error": _messaging_failed,
        "pacemakerd.invoked": _mcp_invoked,
        "pacemakerd.started": _mcp_started,
        "pacemakerd.ready": _mcp_ready,
        "pacemakerd.signalled": _mcp_stopping,
        "pacemakerd.stopping": _mcp_stopping,
        "pacemakerd.stopped": _mcp_stopped,
        "pacemakerd.exited": _mcp_stopped,
        "pacemakerd.duplicate": _mcp_refused,
        "pacemakerd.needs_plugin_v1": _mcp_refused,
        "pacemakerd.gave_up": _mcp_refused,
        "pacemakerd.no_messaging": _mcp_waits,
        "child.forked": _forked,
        "child.adopted": _adopted,
        "child.stopping": _child_stopping,
        "child.exited": _child_exited,
        "child.stop_confirmed": _child_exited,
        "child.fatal": _child_failed,
        "child.signalled": _child_signalled,
        "child.terminated": _child_signalled,
        "unit.main_exited": _unit_exited,
        "system.booted": _booted,
        "kernel.booted": _booted,
        "syslog.stopped": _syslog_stopped,
        "syslog.started": _syslog_started,
        "pacemaker.messaging_lost": _messaging_lost,
        **dict.fromkeys(OTHER_START_KINDS, _other_started),
    }
    """The method for each kind of event that begins, changes or ends a run."""
