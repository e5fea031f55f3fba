"""A resource operation timed out.

## What it finds
Start, monitor, probe and other operations that the executor ended because they took too long. Stops are RSC801.

## Why it matters
The agent was killed in the middle of its work, and the cluster recovers the resource although the service may only have
been slow. If several resources time out at once, the cause is the machine: load, storage or name resolution.

## What to do
1. [reads] Check load, storage and name resolution of <node> at that time.
2. [reads] Compare the timeout with the usual run time of the operation (`exec-time` in pacemaker.log).
3. [changes] If the service is only slow, raise the timeout of that operation to several times its usual run time.
4. Clean up the failure:
   @clean-up-on-node
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.resources._operations import READS, group_episodes
from pcmklog.rules.resources._status import failed_operations, timed_out
from pcmklog.store import Store


@rule("RSC804", "operation-timeout", "error", reads=READS)
def operation_timeout(store: Store) -> Iterator[Finding]:
    """Report the operations other than stops that timed out, by node."""
    for episode in group_episodes(store, lambda failure: failure.timed_out and failure.task != "stop"):
        yield episode.finding()


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report the operations other than stops that timed out."""
    return failed_operations(store, timed_out)
