"""Pacemaker, Corosync or CMAN was started, but its startup did not complete.

## What it finds
- A controller that did not join the cluster: it could not connect to the CIB manager or the executor, found no DC
  twice, or the election had no result.
- Status output with no DC and no node online, where the bundle has no logs.
- A parent that could not start all of its daemons and died.
- A startup of Corosync or Pacemaker that failed or timed out according to systemd.
- A startup of CMAN that failed, got no quorum in time, or found lock spaces of an earlier run in the kernel (`found
  uncontrolled`).

The first wait for a DC (20 seconds, 60 up to Pacemaker 1.1.5) and the election after it are normal.

## Why it matters
The node runs no resources although it looks started, and `systemctl` may show it as active. As a member it can delay
the other nodes.

## What to do
1. [reads] Read the last errors on <node>: a daemon waits for the CIB manager, the executor, a DC, quorum or memory:
   @read-cluster-errors
2. [reads] After `found uncontrolled lockspace`, see `pcmklog explain restart-with-dlm`.
3. [changes] If CMAN timed out waiting for quorum, raise CMAN_QUORUM_TIMEOUT.
4. [changes] If Pacemaker waits for sbd, set SBD_SYNC_RESOURCE_STARTUP to the same value for both.
5. @goal pacemaker-restarted when='Once the cause is removed'
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.common.spans import split_runs
from pcmklog.common.windows import EPISODE_GAP_S
from pcmklog.detectors.status import FIRST, status_candidate, status_finding
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.forks._failed_units import detect_failed_units
from pcmklog.state.sequences.failed_starts import list_failed_starts
from pcmklog.state.sequences.start_failure import UNDATED, FailedStart, FailureKind
from pcmklog.state.sequences.units import find_unit_failures
from pcmklog.state.status.status_facts import group_by_snapshot, has_dated_logs
from pcmklog.store import Store
from pcmklog.words import begin_sentence, clock, duration, fill_placeholders, times

TIMEOUT = "systemd's start timeout for <subject> expired"
REASONS = {
    FailureKind.UNIT_TIMED_OUT: (TIMEOUT, ""),
    FailureKind.WAITED_FOR_SBD: (f"it waited for sbd until {TIMEOUT}", "sbd"),
    FailureKind.CMAN_FAILED: ("<reason>", ""),
    FailureKind.CMAN_CONFIGURATION: ("<reason>", "cman-config"),
    FailureKind.CMAN_WITHOUT_QUORUM: ("<reason>", "no-quorum"),
    FailureKind.CMAN_LEFTOVERS: ("<reason>", "leftovers"),
    FailureKind.FORK_FAILED: ("<subject> could not start all of its daemons", ""),
    FailureKind.GAVE_UP_ON_CIB: ("<subject> could not connect to the CIB manager and gave up", ""),
    FailureKind.CIB_UNREACHABLE: ("<subject> could not connect to the CIB manager for <wait>", ""),
    FailureKind.EXECUTOR_UNREACHABLE: ("<subject> could not connect to the executor for <wait>", ""),
    FailureKind.NO_DC_FOUND: ("<subject> found no DC for <wait>", "no-dc"),
    FailureKind.NO_DC_ELECTED: ("no DC was elected within <wait>", "no-dc"),
    FailureKind.OWN_WELCOME_DISCARDED: (
        "<subject> kept discarding its own join offer and did not join within <wait>",
        "no-dc",
    ),
    FailureKind.STAYED_PENDING: ("<subject> stayed in S_PENDING for <wait>", "no-dc"),
    FailureKind.STAYED_STARTING: ("<subject> stayed in S_STARTING for <wait>", "no-dc"),
}
"""The wording and the variant for each kind of failure that this rule reports."""

ABSENT = ("offline", "unclean")


@rule(
    "ORD107",
    "startup-incomplete",
    "error",
    reads=(
        "controller.state",
        "controller.cib_failed",
        "dc.timeout",
        "child.forked",
        "unit.timed_out",
        "unit.start_failed",
        "unit.failed",
        "cman.started",
        "cman.start_failed",
    ),
)
def startup_incomplete(store: Store) -> Iterator[Finding]:
    """Report startups that did not complete; consecutive ones of a node are one finding."""
    starts = (start for start in list_failed_starts(store) if start.kind in REASONS)
    ordered = sorted(starts, key=lambda start: (start.node, start.at))
    episodes = split_runs(
        ordered, lambda last, start: last.node == start.node and start.at <= last.until + EPISODE_GAP_S
    )
    yield from map(_report_episode, episodes)
    for failure in find_unit_failures(store):
        if failure.starting:
            yield Finding(
                failure.node, failure.describe(), at=failure.at, evidence=tuple(event.id for event in failure.events),
                advice=get_advice("ORD107", "unit-failed"),
                extra={"unit": failure.name.lower(), "failed service": failure.name},
                confidence=0.8,
            )  # fmt: skip


def _report_episode(starts: list[FailedStart]) -> Finding:
    first, until = starts[0], max(start.until for start in starts)
    template, variant = REASONS[first.kind]
    values = {"subject": first.subject, "reason": first.reason, "wait": duration(first.seconds)}
    why = fill_placeholders(template, values)
    ending = f": {why}" if template == "<reason>" else f". {begin_sentence(why)}"  # a reason is a quoted message
    at = None if first.at == UNDATED else first.at
    again = f" ({times(len(starts))})" if len(starts) > 1 else ""
    return Finding(
        first.node,
        f"The startup of {first.name} on {first.node} at {clock(at)} did not complete{ending}{again}.",
        at=at,
        until=until if until > first.at else None,
        evidence=tuple(dict.fromkeys(proof for start in starts for proof in start.evidence)),
        variant=variant,
        extra={"failed service": first.name},
    )


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report systemd units that could not be started, or timed out, and a Pacemaker that has not joined."""
    yield from detect_failed_units(store, "not-started")
    yield from _detect_not_joined(store)


def _detect_not_joined(store: Store) -> Iterator[Candidate]:
    """Yield a candidate for each such status; where the bundle has logs, they show whether it lasted."""
    for facts in group_by_snapshot(store):
        no_dc = next((fact for fact in facts if (fact.subject, fact.state) == ("quorum", "no DC")), None)
        nodes = [fact for fact in facts if fact.subject == "node"]
        if (
            no_dc
            and nodes
            and all(one.state in ABSENT and not one.says_online for one in nodes)
            and not has_dated_logs(store)
        ):
            on = f" on {no_dc.host}" if no_dc.host else ""
            what = f"Pacemaker is running{on} but has not joined: it saw no DC and no node online"
            finding = status_finding(no_dc, no_dc.host, what, variant="not-joined", severity="warning")
            finding = replace(finding, nodes=tuple(dict.fromkeys((*finding.nodes, *(one.name for one in nodes)))))
            yield status_candidate(store, no_dc, finding, stage=FIRST)
