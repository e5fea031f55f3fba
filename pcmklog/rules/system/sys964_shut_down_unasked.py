"""A node's machine was shut down in order, and no log shows who asked for it.

## What it finds
An orderly shutdown of one machine while the rest of the cluster stayed up, without a logged command. It is an error if
the node has not booted again when the logs end. It is a warning if a service was interrupted and the node is back,
provided that its log records commands.

## Why it matters
A hypervisor, a guest agent, a BMC, a UPS or a root shell can shut a machine down without leaving a command in its log.
Its services are interrupted, and the cluster lacks that node until it is back.

## What to do
1. Look in the log of the hypervisor, cloud or BMC for who shut <node> down at <time>, and power on the machine unless
   it is to stay off. If the cluster does not start with it:
   @start-cluster
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.host.commands.logged import read_commands
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.unexplained import find_unasked_shutdowns
from pcmklog.store import Store
from pcmklog.words import clock


@rule("SYS964", "shut-down-unasked", "error")
def shut_down_unasked(store: Store) -> Iterator[Finding]:
    """Report each such shutdown that left a node off, or that interrupted a service."""
    for one in find_unasked_shutdowns(store):
        node, absence = one.absence.node, one.absence
        is_off = absence.rejoined is None and absence.booted is None and find_node_states(store)[node].state != "member"
        if is_off or (one.outages and any(typed.node == node and typed.user for typed in read_commands(store))):
            outcome = ", and has not come back" if is_off else ""
            yield Finding(
                node,
                f"{node} was shut down in order at {clock(one.ts)}{outcome}; the logs do not show who asked for it.",
                at=one.ts,
                until=absence.left,
                evidence=(one.event,),
                severity=None if is_off else "warning",
                variant="" if is_off else "back",
                extra={"time": clock(one.ts)},
                resources=tuple(dict.fromkeys(row.resource for row in one.outages)),
            )
