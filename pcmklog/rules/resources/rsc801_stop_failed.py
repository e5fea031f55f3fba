"""A resource could not be stopped.

## What it finds
Stop operations that failed or timed out, as reported by executor, controller, scheduler or the agent itself.
Several resources of one node within five minutes are one finding. A stop that is slow but succeeds is not reported.

## Why it matters
After a failed stop it is not known whether the resource is still active, so the cluster must not start it elsewhere.
With fencing the node is fenced; without it the resource stays blocked, and a shutdown of that node hangs.

## What to do
1. [reads] Read what the agent and the service logged during the stop:
   @read-log
2. [changes] If the service only needs more time, increase the timeout of its stop operation.
3. [goal: debug-agent] nothing of <resource> is left running on <node>.
   @goal failure-cleared form=node when='If <resource> is really stopped'
4. [reads] Make sure that fencing works, because only fencing recovers from a failed stop automatically.
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.resources._operations import READS, advise_on_denial, group_episodes, quote_bare_output
from pcmklog.rules.resources._status import abandoned_resources, failed_operations
from pcmklog.state.fencing.episodes import list_fencing_episodes
from pcmklog.state.fencing.requests import ATTEMPT_KINDS
from pcmklog.store import Store

STOP_TO_FENCING_PLAN_S = 10.0  # from a failed stop to the plan to fence the node


@rule("RSC801", "stop-failed", "critical", reads=READS)
def stop_failed(store: Store) -> Iterator[Finding]:
    """Report the stops that failed, by node."""
    waiting = (
        one
        for one in list_fencing_episodes(store)
        if not (one.successes or one.failures or one.select_lines(ATTEMPT_KINDS))
    )
    planned = TimeIndex(make_row(id=0, node=one.target, ts=one.began) for one in waiting)
    for episode in group_episodes(store, lambda failure: failure.task == "stop"):
        found = advise_on_denial(store, episode.finding())
        if planned.around(episode.node, episode.at, after=STOP_TO_FENCING_PLAN_S):
            then = "The node was due to be fenced, but the logs do not show the result"
            found = replace(found, title=f"{found.title.rstrip('.')}. {then}.")
        yield found
    yield from quote_bare_output(store, ["stop"])


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report failed stops, and services that rgmanager could not stop."""
    yield from failed_operations(store, lambda fact: fact.action == "stop")
    yield from abandoned_resources(store, ("clustat",), "{name} failed and could not be stopped", "rgmanager-gave-up")
