"""A cluster daemon could not fork.

## What it finds
Failures to create a process: pacemakerd, or Corosync with the plugin's `ver: 0`, that aborts on the assertion
`child->pid != -1`; an executor or controller that cannot run an agent (`Resource temporarily unavailable`, or
`Too many open files` for its pipes); a CIB
manager that logs `Disabling disk writes after fork failure`; the kernel's `fork rejected by pids controller` for a
unit of the cluster. What belongs to one failure is one finding.

## Why it matters
Resources can be neither monitored nor stopped, so the node may be fenced. pacemakerd, or Corosync with the plugin's
`ver: 0`, aborts at once and leaves its daemons behind.

## What to do
1. [changes] Check whether <node> has reached a process limit or has run out of memory. Then raise that limit or free
   some memory:
   @show-task-limit
   @show-cgroup-task-limits
   @show-process-limit
   @show-memory
2. [asks] Find out which user has the most processes:
   @count-processes
3. For Pacemaker before 1.1.18 set `TasksMax=infinity` in a drop-in:
   @edit-unit unit=pacemaker
4. [reads] A CIB manager that could not fork no longer writes the configuration to disk.
   @goal cib-saved when='If it logged "Disabling disk writes"'
5. [interrupts] If Corosync itself starts the daemons (plugin with `ver: 0`), change to `ver: 1` with pacemakerd, to
   CMAN, or to a current Corosync. For `ver: 1`, see `pcmklog explain migrate-to-ver-1`.
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.events import report_entry, select_entries
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.state.nodes.daemon_faults import ForkFailure, ForkSymptom, list_fork_failures
from pcmklog.store import Store
from pcmklog.timeline.entry import Entry, Proof
from pcmklog.words import clock, listing, times

NO_FILES = "Too many open files"  # for the pipes to the new process
MAX_REFUSALS = 3  # of the kernel's messages in the evidence
SYMPTOMS = {
    ForkSymptom.PARENT_ABORTED: "could not create a process and aborted",
    ForkSymptom.AGENT_NOT_RUN: "could not create a process for a resource agent",
    ForkSymptom.CIB_NOT_WRITTEN: "could not create a process and stopped writing the CIB to disk",
    ForkSymptom.KERNEL_REFUSED: "could not create a process within the limit of its control group",
}


@rule(
    "FRK201",
    "fork-failed",
    "critical",
    reads=("child.forked", "child.fork_failed", "process.fork_failed", "cib.writes_disabled", "kernel.fork_refused"),
)
def fork_failed(store: Store) -> Iterator[Finding]:
    """Report failed forks, in one finding for each node, episode and kind of symptom."""
    failures: dict[Proof, ForkFailure] = {failure.events[0].id: failure for failure in list_fork_failures(store)}
    for entry in select_entries(store, "fork-failed", "process-refused"):
        if failure := failures.get(entry.proofs[0]):  # The other entries are repeats.
            yield _report(entry, failure)


def _report(entry: Entry, failure: ForkFailure) -> Finding:
    symptom, events, refusals = failure
    first = events[0]
    forks = [
        event for event in events if event.kind != "resource.failed"
    ] or events  # The controller only reports them.
    programs = listing(event.daemon for event in forks if event.daemon)
    until = f", the last at {clock(forks[-1].ts)}" if clock(forks[-1].ts) != clock(first.ts) else ""
    often = f" ({times(len(forks))}{until})" if len(forks) > 1 else ""
    variant = "task-limit" if any("pacemaker.service" in event.text for event in (*events, *refusals)) else ""
    if NO_FILES in first.text:
        variant, often = "file-limit", f": {NO_FILES}{often}"
    return replace(
        report_entry(entry, f"{programs} on {entry.node} {SYMPTOMS[symptom]} at {clock(first.ts)}{often}."),
        at=first.ts,
        until=events[-1].ts if len(events) > 1 else None,
        evidence=tuple(event.id for event in (*events[:MAX_COURSE_LINES], *refusals[:MAX_REFUSALS])),
        daemon=first.daemon,
        extra={"aborted": first.daemon} if symptom is ForkSymptom.PARENT_ABORTED else {},
        variant=variant,
    )
