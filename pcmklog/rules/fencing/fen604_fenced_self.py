"""A node fenced itself, or kept running after its fencing.

## What it finds
- sbd that reset its node: a message in its slot, no majority of disks, its own watchdog, or a reboot right after sbd
  reported no liveness. If it had lost its disks before, that is named as the cause.
- OCFS2 and the quorum disk daemon that reset their node, and a fencer that relied on a node to fence itself by its
  watchdog.
- `We were allegedly just fenced by ... for ...!` on a node that still runs, or that rebooted faster than its fencing
  was confirmed.

## Why it matters
The node went down without stopping its resources. If it kept running although its fencing was reported as successful,
two nodes may have run the same resources, which can destroy data.

## What to do
1. [reads] Read what sbd and the kernel logged before the reset:
   @read-log
2. [reads] With sbd on a shared disk, check the disk and its timeouts; the watchdog timeout must be longer than a
   failover of the storage's paths:
   @show-sbd-timeouts
3. [changes] If the node was cut off from the cluster, repair its network; the reset was intended then.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from pcmklog.common.spans import split_runs
from pcmklog.common.windows import BURST_GAP_S, DYING_S, LEAD_UP_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows, make_row
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.events import name_entry, report_entry, select_entries
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.fencing._early_return import explain_report, find_return
from pcmklog.state.invariants import list_breaches
from pcmklog.state.nodes.ends.watchdog import find_disk_loss, ignores_pacemaker
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry
from pcmklog.words import clock

OWN_FENCING = "own-fencing-reported"
WATCHDOG_TO_BOOT_S = 180.0  # from sbd's complaint to the boot that follows the reset
MAX_COMPLAINTS = 8  # in the evidence
# The messages after which sbd may stop feeding the watchdog.
NO_LIVENESS = ("sbd.latency", "sbd.unhealthy", "sbd.servant_outdated", "sbd.majority_lost")
COMPLAINTS = (*NO_LIVENESS, "sbd.pacemaker_lost", "sbd.messaging_lost", "sbd.disk_failed")
ALL_CLEAR = ("system.shutting_down", "sbd.servant_healthy", "sbd.healthy")  # after which no reset was due
WORDS = {
    "fencing.of_us": "kept running at {} although its fencing had been reported as successful",
    "fencing.self": "was left to fence itself by its watchdog at {}",
    "fencing.own_required": "had to fence itself by its watchdog at {}",
    "qdisk.rebooting": "was rebooted by its quorum disk daemon at {}",
    "ocfs.reset": "was reset by OCFS2 at {}",
    "ocfs.heartbeat_failed": "had to be reset by OCFS2 at {}: its heartbeat failed",
}


@rule(
    "FEN604",
    "fenced-self",
    "critical",
    reads=(
        "fencing.of_us",
        "fencing.self",
        "fencing.succeeded",
        "sbd.started",
        "sbd.latency",
        "sbd.unhealthy",
        "qdisk.started",
        "ocfs.heartbeat_failed",
        "controller.state",
        "fencing.device_added",
    ),
)
def fenced_self(store: Store) -> Iterator[Finding]:
    """Report nodes that fenced themselves or outlived their fencing.  A node's close entries are one finding."""
    entries = select_entries(store, "self-reset", "self-reset-due", OWN_FENCING)
    # FEN606 reports the resets by Pacemaker and Heartbeat.
    entries = [entry for entry in entries if entry.node and entry.details.program not in ("Pacemaker", "Heartbeat")]
    for of_node in group_rows(entries, "node").values():
        for series in split_runs(of_node, partial(_is_same_episode, store)):
            yield _report(store, series)
    reported = TimeIndex(make_row(id=0, node=entry.node, ts=entry.ts) for entry in entries)
    yield from _report_survivors(store, reported)
    yield from _report_silent_resets(store, reported)


def _is_reported(reported: TimeIndex, node: str | None, at: float | None) -> bool:
    return at is not None and reported.has(node or "", at - BURST_GAP_S, at + BURST_GAP_S)


def _report_survivors(store: Store, reported: TimeIndex) -> Iterator[Finding]:
    """Yield the nodes that kept logging after their fencing, unless their own message about it is `reported`."""
    fenced = TimeIndex(
        make_row(id=0, node=entry.node, ts=entry.ts, entry=entry) for entry in select_entries(store, "fenced")
    )
    for breach in list_breaches(store, "fenced-is-silent"):
        node = breach.nodes[0]
        if not _is_reported(reported, node, breach.ts):
            fencing = None if breach.ts is None else fenced.last(node, breach.ts)
            entry = name_entry(fencing.entry) if fencing else None
            yield Finding(node, breach.text, at=breach.ts, evidence=tuple(breach.events), entry=entry)


def _report_silent_resets(store: Store, reported: TimeIndex) -> Iterator[Finding]:
    """Yield the boots that followed sbd's warnings.  A watchdog resets its node without a log message."""
    for boot in select_entries(store, "booted"):
        complaints = _list_last_complaints(store, boot)
        if complaints and not any(_is_reported(reported, boot.node, at) for at in (complaints[0].ts, boot.ts)):
            yield _report_watchdog(store, boot, complaints)


def _is_same_episode(store: Store, last: Entry, entry: Entry) -> bool:
    """Return whether an entry follows another closely, and the node has not come back between them."""
    back = find_return(store, entry.node or "", entry.ts) if entry.kind == OWN_FENCING else None
    return entry.ts - last.ts < BURST_GAP_S and not (back and back.ts > last.ts)


def _report(store: Store, series: Sequence[Entry]) -> Finding:
    first = series[0]
    events = [store.event(proof) for entry in series[:MAX_REPEATS] for proof in entry.proofs if isinstance(proof, int)]
    began, ended = first.ts, max(event.ts for event in events if event.ts is not None)
    near = _index_sbd(store).between([first.node or ""], began - LEAD_UP_S, ended + DYING_S)
    complaints = [event.id for event in near if event.kind in COMPLAINTS and event.level not in ("info", "debug")]
    words = WORDS.get(events[0].kind, "was reset by sbd at {}")
    finding = replace(
        report_entry(first, f"{first.node} {words.format(clock(began))}."),
        until=ended if ended > began else None,
        evidence=(*(event.id for event in events[:MAX_REPEATS]), *sorted(complaints[-MAX_COMPLAINTS:])),
    )
    if events[0].kind == "fencing.of_us":
        return explain_report(store, finding)
    return _add_disk_loss(store, finding, ended) if events[0].kind == "sbd.rebooting" else finding


def _list_last_complaints(store: Store, boot: Entry) -> list[Event]:
    """Return the messages with which sbd stopped feeding the watchdog, if the node logged a boot next."""
    recent = _index_sbd(store).between([boot.node or ""], boot.ts - WATCHDOG_TO_BOOT_S, boot.ts)
    cleared = max((event.ts for event in recent if event.kind in ALL_CLEAR), default=None)
    return [event for event in recent if event.kind in NO_LIVENESS and (cleared is None or event.ts > cleared)]


@once
def _index_sbd(store: Store) -> TimeIndex:
    return TimeIndex(store.events(*COMPLAINTS, *ALL_CLEAR))


def _report_watchdog(store: Store, boot: Entry, complaints: Sequence[Event]) -> Finding:
    at = complaints[0].ts
    title = f"{boot.node} was apparently reset by its watchdog after {clock(at)}: sbd had reported no liveness."
    evidence = (*(event.id for event in complaints[:MAX_REPEATS]), boot.proofs[0])
    finding = replace(report_entry(boot, title), at=at, until=boot.ts, evidence=evidence, confidence=0.8)
    return _add_disk_loss(store, replace(finding, variant="starved"), boot.ts)


def _add_disk_loss(store: Store, finding: Finding, reset: float) -> Finding:
    """Return a reset by sbd with the loss of the disk that led to it, if there was one."""
    node = finding.node or ""
    loss = find_disk_loss(store, node, reset)
    if loss is None:
        return finding
    variant = "sbd-only-disk-lost" if ignores_pacemaker(store, node) else "sbd-disk-lost"
    return replace(finding, variant=variant, evidence=tuple(dict.fromkeys((*finding.evidence, loss.id))))
