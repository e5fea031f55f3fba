"""What the rules of child processes share: how each daemon of a node ended, and whether a stop was under way.

One fold over the events of a node.  A death has several tellers (the parent, cluster-glue, the kernel, systemd, the
core dump service): they are joined by role and pid.  A stop that Pacemaker began by itself because it lost its
messaging layer is no ordered stop; what its children do in it is told by the rules.
"""

from bisect import bisect_left, bisect_right, insort
from collections import defaultdict
from collections.abc import Iterable, Iterator
from operator import itemgetter

from pcmklog.common.spans import split_runs
from pcmklog.database.rows import group_rows, sort_rows
from pcmklog.model import Event
from pcmklog.parsers import daemons
from pcmklog.rules.forks._ending import Ending, Endings, find_daemon_by_process
from pcmklog.state.disruptions import HEALTHY_S, find_disruptions
from pcmklog.state.divergence.exits import find_daemon_by_unit, parse_leading_number
from pcmklog.state.nodes.run_index import index_starts
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.store import Store, once

JOIN = 5.0  # seconds in which two tellers speak of one death
ECHO = 3.0  # seconds after a death in which its parent says what it does about it
NEXT = 2.0  # seconds from the end of one child to the stop of the next
BY_ITSELF = 5.0  # seconds after the loss of the messaging layer in which pacemakerd begins to stop unasked
SIGABRT, SIGKILL, SIGSEGV, SIGTERM = 6, 9, 11, 15
STOPS = ("pacemakerd.stopping", "plugin.stopping", "heartbeat.stopping")
STARTS = ("pacemakerd.started", "pacemakerd.ready", "corosync.started", "heartbeat.started", "child.forked")
KERNEL = ("kernel.oom_killed", "kernel.segfault", "coredump.noted")


class _Node:
    """The fold over one node."""

    def __init__(self, node: str) -> None:
        self.node = node
        self.ends: list[Ending] = []
        self.spans: list[tuple[float, float]] = []
        self.stop: float | None = None
        self.lost: float | None = None
        self.sent: dict[int | None, str] = {}
        self.hung: set[int | None] = set()
        self.timed_out: dict[str, float] = {}
        self.asserted: dict[str, Event] = {}  # the failed assertion of each role that no end has yet

    def take(self, event: Event) -> None:
        """Takes one event into account."""
        kind, ts = event.kind, event.ts or 0.0
        if kind in STOPS:
            by_itself = self.lost is not None and ts - self.lost <= BY_ITSELF
            if self.stop is None and not by_itself and (event.daemon == "pacemakerd" or kind != "pacemakerd.stopping"):
                self.stop = ts
        elif kind in STARTS:
            self.start(kind, ts)
        elif kind == "pacemakerd.lost_messaging":
            self.lost = ts
        elif kind == "child.stopping":
            self.sent[parse_leading_number(event.fields.get("pid"))] = event.fields.get("signal", "15")
            for end in self.ends[-4:]:  # a log that begins amid a stop: the child before was told so too
                end.ordered = end.ordered or (end.signal == SIGTERM and ts - end.ts <= NEXT)
        elif kind == "child.killed_unresponsive":
            self.hung.add(parse_leading_number(event.fields.get("pid")))
        elif kind in ("unit.timed_out", "unit.killing"):
            self.timed_out[event.fields.get("unit", "")] = ts
        elif kind in ("child.respawned", "child.respawn_delayed", "pacemakerd.panicked"):
            self.echo(event)
        else:
            self.end(event)

    def aborted(self, event: Event) -> None:
        """A failed assertion is the reason of the end that follows it, or that systemd told a moment before."""
        role = daemons.get_role(event.daemon)
        for end in reversed(self.ends[-4:]):
            if end.role == role and end.signal == SIGABRT and not end.why and (event.ts or 0.0) - end.ts <= ECHO:
                end.events.insert(0, event.id)
                end.why = event.fields.get("condition", "")
                return
        self.asserted[role] = event

    def start(self, kind: str, ts: float) -> None:
        """Forget what a start makes obsolete."""
        self.close(ts)
        if kind != "child.forked":
            self.lost = None
        if kind == "corosync.started":  # after a boot, other processes have these pids
            self.sent, self.hung = {}, set()

    def close(self, ts: float) -> None:
        """A new start ends what is left of the stop before it."""
        if self.stop is not None:
            self.spans.append((self.stop, ts))
            self.stop = None

    def echo(self, event: Event) -> None:
        """What the parent does about a death proves it too."""
        role = daemons.get_role(event.fields.get("child", ""))
        for end in reversed(self.ends[-8:]):
            if end.role == role and (event.ts or 0.0) - end.ts <= ECHO:
                end.events.append(event.id)
                return

    def end(self, event: Event) -> None:
        """A line about an end: of a child, of a process, of a unit."""
        if event.kind in ("unit.main_exited", "daemon.asserted"):
            self.unit(event) if event.kind == "unit.main_exited" else self.aborted(event)
            return
        name = event.fields.get("child") or find_daemon_by_process(event.fields.get("program", ""))
        role, pid = daemons.get_role(name), parse_leading_number(event.fields.get("pid"))
        if not role or (event.kind == "process.killed" and event.daemon not in ("pacemakerd", "crmd", "heartbeat")):
            return
        signal = parse_leading_number(event.fields.get("signal"))
        if event.kind in KERNEL and signal is None:
            signal = {"kernel.oom_killed": SIGKILL, "kernel.segfault": SIGSEGV}.get(event.kind)
        # pacemakerd never forces the controller to end, and resources stay active if it crashes during a shutdown.
        is_controller_crash = role == "controller" and signal in (SIGABRT, SIGSEGV)
        ordered = (self.stop is not None and not is_controller_crash) or (
            event.kind == "child.terminated" and event.level == "notice"
        )
        ordered = ordered or (signal in (SIGTERM, None) and pid in self.sent and event.kind not in KERNEL)
        self.add(event, Ending(self.node, name, role, pid, event.ts or 0.0, signal, ordered=ordered))

    def unit(self, event: Event) -> None:
        """The main process of a unit is gone; systemd's own SIGKILL after a timeout is no crash."""
        unit = event.fields.get("unit", "")
        name = find_daemon_by_unit(unit)
        code, status = event.fields.get("code", ""), parse_leading_number(event.fields.get("status"))
        if not name or code not in ("killed", "dumped") or status == SIGTERM:
            return
        ts = event.ts or 0.0
        ordered = ts - self.timed_out.get(unit, float("-inf")) <= 2 * JOIN or (
            name == "pacemakerd" and self.stop is not None
        )
        self.add(event, Ending(self.node, name, daemons.get_role(name), None, ts, status, ordered=ordered))

    def add(self, event: Event, new: Ending) -> None:
        """Adds an end, or the event to the end that another teller has told already."""
        if event.kind in ("child.exited", "heartbeat.child_exited"):
            new.status = parse_leading_number(event.fields.get("status"))
        new.hung = new.pid is not None and new.pid in self.hung
        new.teller = event.kind
        for old in reversed(self.ends[-12:]):
            known = None not in (old.pid, new.pid)
            same = old.pid == new.pid if known else old.role in ("mcp", "messaging") and old.teller != new.teller
            if old.role == new.role and same and new.ts - old.ts <= JOIN:
                old.events.append(event.id)
                old.signal, old.pid = old.signal or new.signal, old.pid or new.pid
                return
        new.events.append(event.id)
        said = self.asserted.pop(new.role, None)
        if said is not None and new.signal == SIGABRT and new.ts - (said.ts or 0.0) <= JOIN:
            new.events.insert(0, said.id)
            new.why = said.fields.get("condition", "")
        self.ends.append(new)


READS = (
    "child.signalled", "child.exited", "child.terminated", "child.stopping", "child.killed_unresponsive",
    "child.respawned", "child.respawn_delayed", "process.killed", "heartbeat.child_exited", "heartbeat.child_killed",
    "pacemakerd.lost_messaging", "pacemakerd.panicked", "unit.main_exited", "unit.timed_out", "unit.killing",
    "daemon.asserted", *STOPS, *STARTS, *KERNEL,
)  # fmt: skip


@once
def list_endings(store: Store) -> Endings:
    """Return how the daemons of all nodes ended."""
    placed = (event for event in store.events(*READS) if event.node is not None and event.ts is not None)
    nodes: dict[str, list[Event]] = group_rows(placed, "node")
    found = Endings()
    for node, events in nodes.items():
        folded = _Node(node)
        for event in sorted(events, key=lambda e: (e.ts or 0.0, e.id)):
            folded.take(event)
        folded.close(float("inf"))
        found.ends.extend(folded.ends)
        found.stops[node] = folded.spans
    _add_silent(store, found)
    found.ends.sort(key=lambda end: (end.ts, end.events[0]))
    return found


def _add_silent(store: Store, found: Endings) -> None:
    """Corosync or pacemakerd that died without a line about it; its clients or its successor prove it."""
    known: dict[tuple[str, str], list[float]] = defaultdict(list)
    for end in found.ends:
        insort(known[end.node, end.role], end.ts)
    parents = [run for run in read_runs(store) if run.role in ("mcp", "messaging")]
    later = {role: index_starts(own) for role, own in group_rows(parents, "role").items()}
    killed = (run for run in parents if run.how == "killed" and None not in (run.ended, run.ended_event))
    for run in sort_rows(killed, "ended", "id"):
        heir = later[run.role].after(run.node, run.ended)
        times = known[run.node, run.role]
        if bisect_right(times, run.ended + JOIN) > bisect_left(times, run.ended - JOIN):
            continue
        insort(times, run.ended)
        end = Ending(run.node, run.daemon, run.role, run.pid, run.ended, run.signal, teller="life")
        end.events = [event for event in (run.ended_event, heir and heir.began_event) if event is not None]
        found.ends.append(end)


def split_series[Item](store: Store, items: Iterable[tuple[float, Item]], gap: float) -> Iterator[list[Item]]:
    """Yield what `group_episodes` does, with a new group wherever the cluster had recovered."""
    for series in group_episodes(((pair[0], pair) for pair in items), gap):
        for part in find_disruptions(store).split_repeats(series, itemgetter(0), HEALTHY_S):
            yield [item for _, item in part]


def group_episodes[Item](items: Iterable[tuple[float, Item]], gap: float) -> list[list[Item]]:
    """Group items that are in order of time; in a group none is more than `gap` seconds after the last."""
    runs = split_runs(items, lambda last, pair: pair[0] - last[0] <= gap)
    return [[item for _, item in run] for run in runs]
