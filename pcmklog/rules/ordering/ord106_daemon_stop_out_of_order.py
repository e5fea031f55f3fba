"""Pacemaker's daemons did not stop in the order that is normal for their version.

## What it finds
A shutdown stops the daemons in the reverse order of the startup: the controller first, and the CIB manager (up to
1.1.6 stonith-ng) last. Reported are a parent that stopped a daemon too early, and a daemon that ended on its own
while the controller was still stopping resources. Daemons that were killed or crashed, and the loss of Corosync, are
other findings.

## Why it matters
The controller stops the resources first and needs the other daemons for that. If one of them is missing, resources
keep running, the shutdown hangs, or the node is fenced.

## What to do
1. [changes] Correct the script, monitoring or runbook that signals single daemons on <node>: only pacemakerd may stop
   them.
2. [asks] Check whether resources or daemons were left running there:
   @list-daemons
   @show-status on=other
"""

from collections.abc import Iterator

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.near import index_by_time
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.sequences.model import ENDED, STOPPING
from pcmklog.state.sequences.record import SequenceRecord, list_sequences
from pcmklog.store import Store
from pcmklog.words import clock

LOSS_BEFORE_SHUTDOWN_S = 30.0  # before a shutdown, in which the loss of a daemon explains its order
_index_losses = index_by_time("""
select id, node, ts from event
where kind in ('child.signalled', 'child.forced', 'child.killed_unresponsive', 'child.fatal', 'child.respawn_inhibited',
  'pacemaker.messaging_lost', 'pacemakerd.lost_messaging')
""")


@rule("ORD106", "daemon-stop-out-of-order", "warning", reads=("child.stopping", "child.exited", "child.stop_confirmed"))
def daemon_stop_out_of_order(store: Store) -> Iterator[Finding]:
    """Report shutdowns in which the daemons did not stop in the reverse order of the startup."""
    for shutdown in list_sequences(store):
        if shutdown.outcome in ("killed", "crashed"):
            continue
        finding = _report_early_request(shutdown) or _report_early_end(shutdown)
        if finding and not _index_losses(store).has(
            shutdown.node, shutdown.began - LOSS_BEFORE_SHUTDOWN_S, shutdown.ended + ROUNDING_S
        ):
            yield finding


def _report_early_request(shutdown: SequenceRecord) -> Finding | None:
    for early, late in shutdown.list_broken_orders():
        if early.step.startswith(STOPPING) and late.step.startswith(STOPPING):
            requests = {step.step: step.event for step in reversed(shutdown.steps) if step.step.startswith(STOPPING)}
            return Finding(
                shutdown.node,
                f"{early.step.removeprefix(STOPPING)} was stopped before {late.step.removeprefix(STOPPING)} "
                f"on {shutdown.node} at {clock(early.ts)} (Pacemaker {shutdown.version}).",
                at=early.ts,
                evidence=tuple(dict.fromkeys((early.event, late.event, *sorted(requests.values())))),
            )
    return None


def _report_early_end(shutdown: SequenceRecord) -> Finding | None:
    for early, late in shutdown.list_broken_orders():
        if early.step.endswith(ENDED) and late.step.endswith(ENDED):
            return Finding(
                shutdown.node,
                f"{early.step.removesuffix(ENDED)} on {shutdown.node} ended at {clock(early.ts)} during a shutdown, "
                f"before {late.step.removesuffix(ENDED)} had ended at {clock(late.ts)}.",
                at=early.ts,
                until=late.ts,
                evidence=(early.event, late.event),
            )
    return None
