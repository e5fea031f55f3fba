"""A cluster daemon did not stop in time and was killed.

## What it finds
`Child <name> not terminating in a timely manner, forcing` of pacemakerd (three minutes after its SIGTERM), `taking
too long to terminate, sending SIGKILL` of the plugin, and a daemon that systemd kills because the stop timeout of its
unit expired. The SIGSEGV that follows `forcing` is sent on purpose to get a core dump: it is no crash.

## Why it matters
Resources may still be running if the executor was killed, and the last changes of the configuration may be lost if it
was the CIB manager.

## What to do
1. [asks] Check that no daemon is left on <node> before the next startup:
   @list-daemons
2. [reads: cluster] Read the last lines of the daemon: usually it waited for a disk or NFS below /var, or for another
   node, or it was itself stopped (state T).
3. [asks] Look for its core dump:
   @list-core-dumps
4. [reads] If somebody else killed it, wait next time: pacemakerd kills its daemons itself after three minutes each, but
   never the controller, which first has to stop the resources.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from operator import attrgetter

from pcmklog.database.near import TimeIndex
from pcmklog.model import Finding
from pcmklog.parsers.daemons import PACEMAKER_CHILDREN
from pcmklog.rule import rule
from pcmklog.rules.engine.events import report_entry, select_entries
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.forks._ends import report_ends, select_ends, split_series
from pcmklog.state.nodes.daemon_ends import SIGKILL, DaemonEnd
from pcmklog.store import Store
from pcmklog.timeline.entry import Entry
from pcmklog.words import clock, listing

FORCED_STOP_GAP_S = 600.0  # between two kills of one shutdown, which pacemakerd sends every three minutes
FORCED_END_S = 30.0  # in which a killed daemon is gone


@rule(
    "FRK208",
    "child-killed-in-shutdown",
    "error",
    reads=("child.stopping", "child.forced", "unit.killing", "pacemakerd.stopping"),
)
def child_killed_in_shutdown(store: Store) -> Iterator[Finding]:
    """Report daemons that were killed because they did not stop in time, in one finding for each shutdown."""
    # First come the kills by the daemon's parent or by systemd, which log that the stop took too long.
    forcings = {event.id for event in store.events("child.forced")}
    forced = [entry for entry in select_entries(store, "shutdown-stalled") if entry.proofs[0] in forcings]
    forced += (entry for end, entry in select_ends(store).items() if "unit.killing" in end.reporters)
    requests = TimeIndex(store.events("child.stopping") if forced else ())
    for series in split_series(store, forced, FORCED_STOP_GAP_S, attrgetter("node")):
        yield _report_forced(store, series, requests)
    # Any other SIGKILL during a shutdown came from somebody else, such as an operator.
    reported = {(entry.node, entry.details.program) for entry in forced}
    by_others = (
        end for end in select_ends(store) if _is_killed_in_stop(end) and (end.node, end.daemon) not in reported
    )
    for ends in split_series(store, by_others, FORCED_STOP_GAP_S, attrgetter("node")):
        names, first = listing(end.name for end in ends), ends[0]
        title = f"{names} on {first.node} was killed (SIGKILL) during a shutdown at {clock(first.ts)}."
        yield report_ends(store, ends, title)


def _is_killed_in_stop(end: DaemonEnd) -> bool:
    return end.is_in_stop and end.signal == SIGKILL and not end.was_unresponsive and end.role in PACEMAKER_CHILDREN


def _report_forced(store: Store, series: Sequence[Entry], requests: TimeIndex) -> Finding:
    """Return the finding for the kills of one shutdown.  Its evidence includes the stop `requests` and the exits."""
    first, node = series[0], series[0].node or ""
    names = [entry.details.program for entry in series]
    near = requests.between([node], first.ts - FORCED_STOP_GAP_S, series[-1].ts + FORCED_END_S)
    request_ids = [event.id for event in reversed(near) if event.fields.get("child") in names]
    ends = (end for end in select_ends(store) if end.node == node and 0 <= end.ts - first.ts <= FORCED_END_S)
    end_ids = [event for end in ends if end.daemon in names for event in end.events]
    title = f"{listing(names)} on {node} did not stop in time and was killed at {clock(first.ts)}."
    finding = report_entry(first, title, series[1:])
    evidence = dict.fromkeys((*finding.evidence[:MAX_REPEATS], *request_ids[:MAX_REPEATS], *end_ids))
    return replace(finding, evidence=tuple(evidence))
