"""A cluster daemon exited with a fatal status and was not restarted.

## What it finds
Exit status 100 of a daemon. pacemakerd since 1.1.7 then shuts down all of Pacemaker (`no longer wishes to be
respawned. Shutting ourselves down`, `had fatal failure`); older ones, and the plugin with `ver: 0`, continue without
that daemon. Also a controller that exits because `fencing-watchdog-timeout` (before 3.0.2 `stonith-watchdog-timeout`)
is set although sbd is not running, or is too short.

## Why it matters
The node runs no resources until somebody starts Pacemaker again; current releases stop Corosync too. With older
releases the node stays a member without that daemon and cannot shut down.

## What to do
1. [reads] Read the last errors of that daemon on <node>; they name the reason:
   @read-cluster-errors
2. [changes] If it names `fencing-watchdog-timeout` (before 3.0.2 `stonith-watchdog-timeout`): that property needs a
   running sbd. Set it to twice the watchdog timeout of sbd, or delete it.
3. [reads] Otherwise see the finding for the reason: `incompatible` or `feature set` VER306; `permissions` or `digest`
   CFG710; `share the same name` CFG713; `allegedly just fenced` FEN604; `Cannot exec` FRK202; `does not support` VER308
   and VER313.
4. @goal node-runs form=pacemaker when='Once the reason is removed'
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from operator import attrgetter

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import SAME_ATTEMPT_S, SAME_INCIDENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.forks._ends import FATAL_STATUS, report_ends, select_ends, split_series
from pcmklog.state.nodes.daemon_ends import FATAL_REPORTS, DaemonEnd
from pcmklog.store import Store
from pcmklog.words import clock, listing

PROPERTY = compile_lazily(r"\b\w+-watchdog-timeout\b")
SHUTDOWNS = ("child.fatal", "sbd.watchdog_refused")  # Pacemaker stops on the node after these messages.


@rule(
    "FRK210",
    "child-disabled",
    "error",
    reads=("child.forked", "child.exited", "child.fatal", "child.respawn_inhibited", "pacemakerd.started"),
)
def child_disabled(store: Store) -> Iterator[Finding]:
    """Report daemons that were not restarted after a fatal exit, in one finding for each node and episode."""
    inhibitions = TimeIndex(store.events("pacemakerd.respawn_inhibited", "daemon.respawn_inhibited"))
    for series in split_series(store, filter(_is_disabled, select_ends(store)), SAME_INCIDENT_S, attrgetter("node")):
        finding = _report(store, series)
        near = inhibitions.between([series[0].node], series[0].ts - SAME_INCIDENT_S, series[-1].ts + SAME_INCIDENT_S)
        yield replace(finding, evidence=(*finding.evidence, *(event.id for event in near)))


def _is_disabled(end: DaemonEnd) -> bool:
    return end.is_fatal or (end.status == FATAL_STATUS and "child.exited" in end.reporters)


def _report(store: Store, ends: Sequence[DaemonEnd]) -> Finding:
    first = ends[0]
    events = store.known({event for end in ends for event in end.events})
    reports = [event for _, event in sorted(events.items()) if event.kind in FATAL_REPORTS]
    outcome = "Pacemaker shut down" if any(event.kind in SHUTDOWNS for event in reports) else "it was not restarted"
    refusal = next((event.text for event in reports if event.kind == "sbd.watchdog_refused"), "")
    quote = refusal.removeprefix("Shutting down: ")
    names = listing(end.daemon for end in ends)
    lead = f"{names} on {first.node} exited at {clock(first.ts)} with a fatal status, and {outcome}"
    finding = report_ends(store, ends, f"{lead}: {quote}." if quote else f"{lead}.")
    return replace(
        finding,
        quote=quote,
        lead=f"{lead}.",
        until=finding.until if ends[-1].ts - first.ts > SAME_ATTEMPT_S else None,
        evidence=tuple(dict.fromkeys((*(event.id for event in reports), *finding.evidence))),
        pid=None,
        other_pids=(),
        variant=_choose_variant(refusal),
        extra={"property": named[0]} if (named := PROPERTY.search(refusal)) else {},
    )


def _choose_variant(refusal: str) -> str:
    if not refusal:
        return ""
    return "watchdog-too-short" if "too short" in refusal else "no-sbd"
