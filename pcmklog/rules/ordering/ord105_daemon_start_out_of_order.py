"""Pacemaker's daemons did not start in the order that is normal for their version.

## What it finds
The order in which the parent (pacemakerd, or Corosync with the plugin's `ver: 0`) started the daemons, compared with
the order of the release: stonith-ng, cib, lrmd, attrd, pengine, crmd up to 1.1.6; the CIB manager first since 1.1.7.
Not compared: the restart of a single daemon, a pacemakerd that adopts running daemons, and the order of the daemons'
own first lines.

## Why it matters
A controller that starts before the CIB manager, the fencer or the executor cannot connect to them and may give up;
the node then runs no resources. A different order points to a patched or mixed installation.

## What to do
1. [asks] Check that all Pacemaker packages on <node> are of one build:
   @list-packages
   @verify-packages
2. [changes: cluster-packages] If they are not, or if the order is wrong again at the next startup, reinstall the
   packages.
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.sequences.model import FORKED
from pcmklog.state.sequences.record import list_sequences
from pcmklog.store import Store
from pcmklog.words import clock

MIN_FORKS = 3  # fewer may be the restarts of single daemons


@rule("ORD105", "daemon-start-out-of-order", "warning", reads=("child.forked",))
def daemon_start_out_of_order(store: Store) -> Iterator[Finding]:
    """Report startups in which the daemons were not forked in the order of their release."""
    for startup in list_sequences(store):
        broken = [pair for pair in startup.list_broken_orders() if all(step.step.startswith(FORKED) for step in pair)]
        forks = {step.step: step.event for step in reversed(startup.steps) if step.step.startswith(FORKED)}
        if not broken or len(forks) < MIN_FORKS:
            continue
        early, late = broken[0]
        yield Finding(
            startup.node,
            f"{early.step.removeprefix(FORKED)} was started before {late.step.removeprefix(FORKED)} "
            f"on {startup.node} at {clock(early.ts)} (Pacemaker {startup.version}).",
            at=early.ts,
            until=late.ts if late.ts != early.ts else None,
            evidence=tuple(dict.fromkeys((early.event, late.event, *sorted(forks.values())))),
        )
