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

from pcmklog.common.windows import NOTABLE_WAIT_S
from pcmklog.database.near import has_time_between
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.events import name_entry, select_entries
from pcmklog.state.config.cluster_windows import find_loss_detection_s
from pcmklog.state.nodes.ends.pauses import Pause, find_pauses
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.state.virtual_time import get_real_time
from pcmklog.store import Store
from pcmklog.timeline.entry import Proof
from pcmklog.words import clock, duration, times


@rule("MEM405", "not-scheduled", "warning", reads=("totem.not_scheduled", "totem.paused", "totem.membership_formed"))
def not_scheduled(store: Store) -> Iterator[Finding]:
    """Report that Corosync got no CPU time; a node's pauses within a minute are one finding."""
    pauses: dict[Proof, Pause] = {event.id: pause for pause in find_pauses(store) for event in pause.events}
    losses = sorted(entry.ts for entry in select_entries(store, "node-lost", "fenced"))
    for entry in select_entries(store, "software-paused"):
        pause = pauses[entry.proofs[0]]
        first, last = pause.events[0].ts, pause.events[-1].ts
        detection_s = find_loss_detection_s(store)
        # A pause below the token timeout must not be mistaken for the cause of a nearby loss.
        is_near_loss = has_time_between(losses, first - detection_s, last + detection_s)
        is_minor = pause.is_short and (is_near_loss or _is_in_start(store, pause.node, first, last))
        finding = replace(_report_pause(pause), severity="info" if is_minor else None, entry=name_entry(entry))
        yield _date_from_timeout(finding, pause)


def _report_pause(pause: Pause) -> Finding:
    events, length, token = pause.events, duration(pause.seconds), f"{(pause.token_s or 0) * 1000:.0f} ms"
    at = get_real_time(events[0].ts)
    until = "" if at is None else f" until {clock(at)}"
    again = f", {times(len(events))} in all" if len(events) > 1 else ""
    short = f", less than the token timeout ({token})" if pause.is_short else ""
    return Finding(
        pause.node,
        f"Corosync on {pause.node} was paused for {length}{until}{again}{short}.",
        at=at,
        until=get_real_time(events[-1].ts) if len(events) > 1 else None,
        evidence=tuple(event.id for event in events),
        variant=pause.extent,
        extra={"length": length, "token": token} if pause.extent else {"length": length},
    )


def _date_from_timeout(finding: Finding, pause: Pause) -> Finding:
    """Let a long pause begin when the token timed out, because the other nodes reacted long before it was logged."""
    overrun_s = pause.seconds - (pause.token_s or 0.0)
    if not pause.extent or overrun_s <= NOTABLE_WAIT_S or finding.at is None or finding.at != pause.ended:
        return finding
    return replace(finding, at=finding.at - overrun_s, until=finding.at, names_end=True)


def _is_in_start(store: Store, node: str, first: float, last: float) -> bool:
    """Return whether Corosync was still initialising.  Its timer counts that time, and it has no token to lose."""
    run = find_last_run(store, node, MESSAGING, first)
    return run is not None and run.began is not None and run.ready is not None and last <= run.ready
