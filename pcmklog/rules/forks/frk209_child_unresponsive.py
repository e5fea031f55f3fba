"""A cluster daemon was running but did not respond.

## What it finds
`is unresponsive to ipc after <n> tries` of pacemakerd (2.1.3 and later), which checks its daemons over IPC. The first
try may fail in the first second of a daemon; it is reported from the second try on. After the fifth pacemakerd kills
the daemon. One that was still starting, and was not killed, is only information.

## Why it matters
Until it responds or is restarted, the node may have no monitors, configuration or vote in elections. pacemakerd kills
it after the fifth try, and the daemons that depend on it exit too.

## What to do
1. [changes] [premise: daemons-remain] Check the state of the daemons on <node>
   (T: stopped, continue it with `kill -CONT`; D: waits for a disk):
   @list-daemons
2. [asks] Look for a hanging disk (SYS954) or high load (SYS956):
   @read-kernel-log
   @show-load
3. [reads] If the controller hangs at startup, check the quorum provider (QRM505) and the executor (FRK205).
4. If it happens again, save a core dump while the daemon hangs:
   @dump-process
"""

from bisect import bisect
from collections.abc import Iterator, Sequence
from dataclasses import replace
from operator import attrgetter

from pcmklog.common.windows import DYING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, group_rows, make_row
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.events import report_entry, select_entries
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.forks._ends import find_loops, select_ends, split_series
from pcmklog.state.nodes.daemon_faults import UNRESPONSIVE_KILL, Hang, is_during_start, list_hangs
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry, Proof
from pcmklog.words import clock, times

HANG_GAP_S = 150.0  # between the starts of two hangs of one episode; pacemakerd's five tries take 30 seconds


@rule(
    "FRK209",
    "child-unresponsive",
    "error",
    reads=("child.unresponsive", UNRESPONSIVE_KILL, "pacemakerd.ready", "child.forked"),
)
def child_unresponsive(store: Store) -> Iterator[Finding]:
    """Report daemons that did not respond to pacemakerd, in one finding for each daemon and episode."""
    hangs: dict[Proof, Hang] = {hang.events[0].id: hang for hang in list_hangs(store)}
    entries = select_entries(store, "daemon-unresponsive", with_routine=True)
    boots = group_rows(select_entries(store, "booted", with_routine=True), "node")

    def identify_repeat(entry: Entry) -> tuple[str | None, str, int]:
        """Return the key of a series.  Hangs before and after a reboot are separate findings."""
        earlier_boots = bisect(boots.get(entry.node, ()), entry.ts, key=attrgetter("ts"))
        return entry.node, entry.details.program, earlier_boots

    for series in split_series(store, entries, HANG_GAP_S, identify_repeat):
        finding = _report(store, series[0], [hangs[entry.proofs[0]] for entry in series])
        if not _is_in_loop(store, series[0], coalesce(finding.until, series[0].ts)):
            yield finding


def _report(store: Store, entry: Entry, hangs: Sequence[Hang]) -> Finding:
    daemon, events = entry.details.program, [event for hang in hangs for event in hang.events]
    kills = [hang.events[-1] for hang in hangs if hang.was_killed]
    tries = max(hang.tries for hang in hangs)
    if kills:
        outcome = f" and was killed {times(len(kills))}" if len(kills) > 1 else " and was killed"
        severity = None  # the rule's default
    elif is_during_start(store, hangs[0]):
        outcome, severity = f" while it was starting ({tries} tries)", "info"
    else:
        outcome, severity = f" ({tries} tries)", "warning"
    until = coalesce(events[-1].ts, entry.ts)
    title = f"{daemon} on {entry.node} did not respond to pacemakerd from {clock(entry.ts)} to {clock(until)}{outcome}."
    ends = _index_ends(store).between([entry.node or ""], entry.ts, until + DYING_S)
    of_ends = [event for row in ends if row.end.daemon == daemon for event in row.end.events]
    return replace(
        report_entry(entry, title),
        until=until if len(events) > 1 else None,
        evidence=(*(event.id for event in (*kills, *events)[:MAX_COURSE_LINES]), *of_ends),
        severity=severity,
        pid=None,
        variant="replaced" if kills else "",
    )


def _is_in_loop(store: Store, entry: Entry, until: float) -> bool:
    """Return whether the daemon was being respawned repeatedly, so that no process was there to respond."""
    loops = (loop for loop in find_loops(store) if (loop.node, loop.daemon) == (entry.node, entry.details.program))
    return any(loop.first <= entry.ts and until <= loop.last for loop in loops)


@once
def _index_ends(store: Store) -> TimeIndex:
    ends = (end for end in select_ends(store) if end.was_unresponsive)
    return TimeIndex(make_row(id=end.events[0], node=end.node, ts=end.ts, end=end) for end in ends)
