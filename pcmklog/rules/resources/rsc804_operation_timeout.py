"""A resource operation timed out.

## What it finds
Start, monitor, probe and other operations that the executor ended because they took too long. Stops are RSC801.

## Why it matters
The agent was killed in the middle of its work, and the cluster recovers the resource although the service may only have
been slow. If several resources time out at once, the cause is the machine: load, storage or name resolution.

## What to do
1. [asks] Find out what <resource> was waiting for. Read the last messages from its agent, the service and the kernel
   before the timeout:

   @read-log
2. [reads: detail] Compare the timeout with the usual run time of the operation (`exec-time` in pacemaker.log).
3. [changes] If the service is only slow, raise the timeout of that operation to several times its usual run time.
4. @goal failure-cleared form=node
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.known.lines import read_short_input
from pcmklog.rules.resources._operations import READS, group_episodes
from pcmklog.rules.resources._status import failed_operations, timed_out
from pcmklog.store import Store
from pcmklog.words import listing

WAITING = compile_lazily(r"Waiting for (\d{1,4}) resources? to (?:stop|start again):")
LISTED = compile_lazily(r"(?m)(?:^| )\* ([\w.:-]+)$")


@rule("RSC804", "operation-timeout", "error", reads=READS)
def operation_timeout(store: Store) -> Iterator[Finding]:
    """Report the operations other than stops that timed out, by node."""
    for episode in group_episodes(store, lambda failure: failure.timed_out and failure.task != "stop"):
        yield episode.finding()


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report the operations other than stops that timed out."""
    for candidate in failed_operations(store, timed_out):
        finding = candidate.finding
        remaining = _list_remaining(store) if finding.operation == "restart" else []
        if remaining and {*remaining}.isdisjoint(finding.resources):
            title = f"{finding.title.rstrip('.')}: the command was still waiting for {listing(remaining)}."
            finding = replace(
                finding, title=title, advice=get_advice("RSC804", "other-remains"), extra={"resource": remaining[0]}
            )
        yield candidate._replace(finding=finding)


def _list_remaining(store: Store) -> list[str]:
    """Return the resources that `crm_resource --restart` lists at its timeout, behind its first list."""
    text = "\n".join(one.text for one in read_short_input(store))
    waits = [*WAITING.finditer(text)]
    return LISTED.findall(text, waits[-1].end())[int(waits[-1][1]) :] if waits else []
