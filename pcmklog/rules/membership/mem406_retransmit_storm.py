"""Corosync had to retransmit messages repeatedly.

## What it finds
Eight or more `Retransmit List` lines on one node within a minute, or `FAILED TO RECEIVE`. A single line is normal
under load or when another node starts; a burst within seconds of its return is only information.

## Why it matters
Packets between the nodes are lost or delayed. Each node logs what any of them has missed, so the one that logs it need
not be the one with the fault. If it gets worse, the token times out or the node drops out of the
cluster.

## What to do
1. [asks] Look for packet loss in the error and drop counters of the switch ports and network interfaces:
   @show-interface-counters on=each
   @show-udp-counters on=each
2. [reads] Test the MTU between the nodes (1472 for an MTU of 1500):
   @test-mtu
3. [reads] With multicast, check IGMP snooping on the switch. For a change to `transport: knet` (`udpu` before
   Corosync 3), see `pcmklog explain restart-all-nodes`.
4. [changes] If one node is much slower than the others, find out what loads it, and lower `totem.window_size`.
"""

from collections.abc import Iterator

from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.episodes import count_repeats, group_episodes
from pcmklog.state.nodes.absences import read_absences
from pcmklog.store import Store
from pcmklog.words import clock, duration, times

MANY = 8
WITHIN = 60.0
JOIN_S = 5.0  # in which a new membership settles
CHOSEN = 3600.0  # seconds between lines that somebody chose because they come again and again


@rule(
    "MEM406",
    "retransmit-storm",
    "warning",
    reads=("totem.retransmit", "totem.failed_to_receive", "totem.membership_formed"),
)
def retransmit_storm(store: Store) -> Iterator[Finding]:
    """Report each node's bursts of Corosync retransmissions."""
    gap = CHOSEN if is_excerpt(store) else WITHIN / MANY
    events = store.events("totem.retransmit", "totem.failed_to_receive")
    for node, group in group_episodes((event for event in events if event.level not in ("debug", "trace")), gap):
        deaf = any(event.kind == "totem.failed_to_receive" for event in group)
        said = sum(count_repeats(event) for event in group)
        if said < MANY and not deaf:
            continue
        first, last = group[0].ts or 0.0, group[-1].ts or 0.0
        within = f" within {duration(last - first)}" if last - first >= 1 else ""
        yield Finding(
            node,
            f"{node} no longer received messages from the other members at {clock(last)} (FAILED TO RECEIVE)."
            if deaf
            else f"Corosync messages were lost or delayed, and were requested again {times(said)}{within}, "
            f"according to {node} at {clock(first)}.",
            at=first,
            until=last,
            names_end=bool(deaf),
            evidence=tuple(event.id for event in sorted(group, key=lambda e: e.kind != "totem.failed_to_receive")[:20]),
            severity="error" if deaf else "info" if _is_in_join(store, first, last) else None,
        )


def _is_in_join(store: Store, first: float, last: float) -> bool:
    """Return whether a burst began and ended within seconds of a node's return."""
    returns = () if is_excerpt(store) else (one.rejoined for one in read_absences(store))
    return any(at and at - JOIN_S <= first and last <= at + JOIN_S for at in returns)
