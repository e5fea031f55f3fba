"""A daemon refused a connection, request or message because of its protocol version.

## What it finds
The refusals at those [version gates](stacks.md#version-gates) that no other rule reports. Examples are an executor
that refuses the protocol of a controller, an IPC message of a newer version, and a request that a daemon does not know.

## Why it matters
The sender and the receiver have different versions. The refused request is not carried out, so the tool, agent or
daemon that sent it can fail or hang.

## What to do
1. [reads] Compare the installed versions, including those on remote nodes and in containers:
   @list-packages on=each
2. [interrupts] If the versions differ, complete the upgrade. See `pcmklog explain work-on-node`.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.windows import RETRY_GAP_S
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.series import report_series
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.releases.gates import list_kinds, list_refusals, select_gates
from pcmklog.store import Store
from pcmklog.words import clock, times

GATES = select_gates("VER316")


@rule("VER316", "protocol-refused", "error", reads=(*list_kinds(GATES), "pacemakerd.started"))
def protocol_refused(store: Store) -> Iterator[Finding]:
    """Report the refusals at each gate, in one finding for each node and episode."""
    refusals = list_refusals(store, GATES)
    for gate in GATES:
        events = [refusal.event for refusal in refusals if refusal.gate is gate]
        for node, episode in split_episodes(store, events, RETRY_GAP_S):
            yield replace(
                report_series(node, _write_title(node, episode), episode),
                severity="warning" if gate.is_tolerated else None,
                variant=gate.name if gate.is_tolerated else "",
            )


def _write_title(node: str, episode: Sequence[Event]) -> str:
    first = episode[0]
    again = f" ({times(len(episode))})" if len(episode) > 1 else ""
    return f"{node} logged a protocol mismatch at {clock(first.ts)}: {first.text.rstrip('.')}{again}."
