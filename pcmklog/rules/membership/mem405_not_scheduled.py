"""Corosync was paused because it got no CPU time.

## What it finds
`Corosync main process was not scheduled for ... ms`, and `Process pause detected` of Corosync 1.x and of unknown
releases. A pause whose length increases from second to second is caused by membership changes (MEM403) and not
reported. The node's other logs show whether the whole machine stood still or only Corosync. A pause shorter than the
token timeout does not explain a lost node, and is only information beside one or during the start of Corosync.

## Why it matters
If the pause is longer than the token timeout, the other nodes drop the node from the cluster and fence it.

## What to do
1. [asks] Find out what paused <node> at that time. Possible causes are a snapshot, backup or live migration of the
   virtual machine, maintenance by the cloud provider, memory pressure, and a disk that hung:
   @read-kernel-log
   @show-past-cpu
2. [asks] Check that Corosync runs with real-time priority (CFG712):
   @show-corosync-priority
3. [changes] If such pauses cannot be avoided, increase `totem.token` on all nodes so that it exceeds the longest pause
   (Azure recommends 30000 ms).
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.ends.pauses import Pause, find_pauses
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.state.virtual_time import get_real_time
from pcmklog.store import Store
from pcmklog.words import clock, duration, times

LONG_S = 15.0  # beyond the token timeout
LOSS_S = 120.0  # between a pause and a loss that it could be blamed for


@rule("MEM405", "not-scheduled", "warning", reads=("totem.not_scheduled", "totem.paused", "totem.membership_formed"))
def not_scheduled(store: Store) -> Iterator[Finding]:
    """Report that Corosync got no CPU time; a node's pauses within a minute are one finding."""
    for pause in find_pauses(store):
        events, length, token = pause.events, duration(pause.seconds), f"{(pause.token_s or 0) * 1000:.0f} ms"
        again = f", {times(len(events))} in all" if len(events) > 1 else ""
        at = get_real_time(events[0].ts)
        until = "" if at is None else f" until {clock(at)}"
        short = f", less than the token timeout ({token})" if pause.is_short else ""
        is_minor = pause.is_short and (_is_beside_loss(store, pause) or _is_in_start(store, pause))
        found = Finding(
            pause.node,
            f"Corosync on {pause.node} was paused for {length}{until}{again}{short}.",
            at=at,
            until=get_real_time(events[-1].ts) if len(events) > 1 else None,
            evidence=tuple(event.id for event in events),
            severity="info" if is_minor else None,
            variant=pause.extent,
            extra={"length": length, "token": token} if pause.extent else {"length": length},
        )
        yield _date_from_timeout(found, pause)


def _date_from_timeout(found: Finding, pause: Pause) -> Finding:
    """Let a long pause begin when the token timed out: the other nodes reacted long before it was logged."""
    overrun = pause.seconds - (pause.token_s or 0.0)
    if not pause.extent or overrun <= LONG_S or found.at is None or found.at != pause.ended:
        return found
    return replace(found, at=found.at - overrun, until=found.at, names_end=True)


def _is_beside_loss(store: Store, pause: Pause) -> bool:
    since, until = (pause.events[0].ts or 0.0) - LOSS_S, (pause.events[-1].ts or 0.0) + LOSS_S
    return any(since <= ts <= until for one in read_absences(store) if (ts := one.lost or one.fenced))


def _is_in_start(store: Store, pause: Pause) -> bool:
    """Return whether Corosync was still initialising: its timer counts that time, and it has no token to lose."""
    first, last = pause.events[0].ts or 0.0, pause.events[-1].ts or 0.0
    run = find_last_run(store, pause.node, MESSAGING, first)
    return run is not None and run.began is not None and run.ready is not None and last <= run.ready
