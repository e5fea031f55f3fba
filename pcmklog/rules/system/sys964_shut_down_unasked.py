"""A node's machine was shut down in order, and no logged command asked for it.

## What it finds
An orderly shutdown of one machine while the rest of the cluster stayed up, without a logged command. It is an error if
the node has not booted again when the logs end. It is a warning if a service was interrupted and the node is back,
provided that its log records who changes the cluster. On that condition, also a stop of Pacemaker alone after which a
service stayed down, or during which all nodes were out. A reboot after which the node rejoined is planned work.

## Why it matters
A hypervisor, a guest agent, a BMC, a UPS or a root shell can shut a machine down without leaving a command in its log.
Its services are interrupted, and the cluster lacks that node until it is back.

## What to do
1. [asks] Check the log of the hypervisor, cloud provider or BMC to find out who shut <node> down at <time>, and
   whether it should stay off.
   @goal node-runs when='If the node is meant to run'
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.unexplained import find_unasked_shutdowns, find_unasked_stops, records_commands
from pcmklog.store import Store
from pcmklog.words import clock


@rule("SYS964", "shut-down-unasked", "error")
def shut_down_unasked(store: Store) -> Iterator[Finding]:
    """Report each such shutdown that left a node off, or that interrupted a service."""
    shutdowns = [*find_unasked_shutdowns(store)]
    for one in shutdowns:
        node, absence = one.absence.node, one.absence
        is_off = absence.rejoined is None and absence.booted is None and find_node_states(store)[node].state != "member"
        is_planned = one.is_reboot and absence.rejoined is not None
        if is_off or (one.outages and not is_planned and records_commands(store, node)):
            is_watched = absence.observers or find_coverage(store).covers(absence.left, 0.0, but=node)
            away = "has not come back" if is_watched else "these logs do not show its return"
            outcome = f", and {away}" if is_off else ""
            yield Finding(
                node,
                f"{node} was shut down cleanly at {clock(one.ts)}{outcome}. No logged command requested this.",
                at=one.ts,
                until=absence.left,
                evidence=(one.event,),
                severity=None if is_off else "warning",
                variant="" if is_off else "back",
                extra={"time": clock(one.ts)},
                resources=tuple(dict.fromkeys(row.resource for row in one.outages)),
            )
    told = {row for one in shutdowns for row in one.outages}
    for stop in (stop for stop in find_unasked_stops(store) if told.isdisjoint(stop.outages)):
        node = stop.outages[0].source
        yield Finding(
            node,
            f"Pacemaker was stopped on {node} at {clock(stop.ts)} with its services. No logged command requested this.",
            at=stop.ts,
            until=max(row.began for row in stop.outages),
            evidence=tuple(filter(None, (row.began_event for row in stop.outages))),
            severity="warning",
            variant="stack",
            extra={"time": clock(stop.ts)},
            resources=tuple(dict.fromkeys(row.resource for row in stop.outages)),
        )
