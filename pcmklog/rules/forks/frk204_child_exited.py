"""A cluster daemon exited with an error.

## What it finds
Daemons that exited with a status other than 0 and 100 outside a shutdown, according to their parent or to themselves,
that a new pacemakerd did not find running, or that ended on a SIGTERM which their parent had not sent. Exits within
four seconds on one node are one finding: if lrmd, cib or pengine dies, the controller exits with 2 (1.1.24: 201,
later 1) and attrd with 1, 104 or 102; if Corosync is lost, all of them exit. Status 100 is FRK210. Exit status 1 of
the last daemon in a shutdown is normal with 1.1.7.

## Why it matters
If the controller exits, the other nodes recover the resources of this node or fence it. Without fencing they may
start resources that are still running here.

## What to do
1. [asks] Find out what happened on <node> just before the exit. Look for an error from the daemon itself, a killed
   daemon (FRK203), the loss of Corosync (ORD101), a full disk or a SIGTERM from a script:
   @read-cluster-errors
2. [reads: cluster] If nothing happened before, read the last lines of that daemon's pid.
3. [changes] Raise its log level in /etc/sysconfig/pacemaker or /etc/default/pacemaker for the next startup (before
   2.0.0 the controller is `crmd`):
   `PCMK_debug=pacemaker-controld`
4. [reads] The text in brackets that 1.1.24 logs (`Operation not permitted`) is only the errno name of the exit status.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows, make_row
from pcmklog.model import Event, Finding
from pcmklog.parsers.daemons import PACEMAKER_CHILDREN, get_role
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.events import name_entry, select_entries
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.forks._ends import FATAL_STATUS, report_ends, select_ends, select_single_ends
from pcmklog.rules.forks._failed_units import detect_failed_units
from pcmklog.state.nodes.daemon_ends import DaemonEnd
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, read_runs
from pcmklog.state.sequences.units import find_unit_failures
from pcmklog.store import Store, once
from pcmklog.words import clock, listing

CASCADE_S = 4.0  # in which the other daemons exit after one has died
LOSSES = ("pacemaker.messaging_lost", "pacemakerd.lost_messaging")


@rule(
    "FRK204",
    "child-exited",
    "error",
    reads=(
        "child.forked",
        "child.respawned",
        "pacemakerd.signalled",
        "child.exited",
        "daemon.exiting",
        "pacemaker.messaging_lost",
        "pacemakerd.started",
    ),
)
def child_exited(store: Store) -> Iterator[Finding]:
    """Report daemons that exited with an error.  Those that exited together are one finding."""
    ends = select_single_ends(store)
    for exits in group_rows(filter(_is_error_exit, ends), "node").values():
        for cascade in _split_cascades(exits):
            if any(end.reporters for end in cascade) or _has_lost_parent(store, cascade):
                yield _report(store, cascade)
    for end in (end for end in ends if end.is_unwatched):
        title = f"{end.name} on {end.node} exited before {clock(end.ts)} while pacemakerd was not running."
        yield replace(report_ends(store, [end], title), variant="without-parent")
    yield from _report_units(store)


def _is_error_exit(end: DaemonEnd) -> bool:
    if end.is_kill or end.is_unwatched or end.role in (MCP, MESSAGING):
        return False
    if end.status == 0:  # a clean exit is a fault only if an unexpected SIGTERM caused it
        return end.sigterm is not None
    return end.status != FATAL_STATUS and not end.is_fatal


def _split_cascades(exits: Sequence[DaemonEnd]) -> list[list[DaemonEnd]]:
    """Group the exits that follow a first exit within CASCADE_S, because daemons exit when they lose each other."""
    cascades: list[list[DaemonEnd]] = []
    for end in exits:
        if not cascades or end.ts - cascades[-1][0].ts > CASCADE_S:
            cascades.append([])
        cascades[-1].append(end)
    return cascades


def _has_lost_parent(store: Store, cascade: Sequence[DaemonEnd]) -> bool:
    """Return whether the daemons announced their exits at about the time when pacemakerd or Corosync ended.

    A parent that was still running would have reported the exits, so the announcements alone do not prove them.
    """
    if not _list_complaints(store, cascade):  # The daemons only failed to start.
        return False
    return _index_parent_ends(store).has(cascade[0].node, cascade[0].ts - CASCADE_S, cascade[-1].ts + CASCADE_S)


@once
def _index_parent_ends(store: Store) -> TimeIndex:
    parents = (run for run in read_runs(store) if run.role in (MCP, MESSAGING))
    ended = (run for run in parents if run.how in ("killed", "lost", "exited", "failed"))
    return TimeIndex(make_row(id=run.id, node=run.node, ts=run.ended) for run in ended)


def _report(store: Store, cascade: Sequence[DaemonEnd]) -> Finding:
    node, first = cascade[0].node, cascade[0].ts
    kill = _index_kills(store).first(node, first - CASCADE_S, first + CASCADE_S)
    complaints = _list_complaints(store, cascade)
    variant, because = "", ""
    if kill is not None:
        variant = "lost-corosync" if kill.end.daemon == "corosync" else "lost-daemon"
        because = f" after {kill.end.name} was killed or crashed"
    elif any(event.kind in LOSSES for event in complaints):
        variant, because = "lost-corosync", " after losing Corosync"
    # The exits that a parent has reported are certain, so they are listed first.
    names = listing(map(_word_exit, sorted(cascade, key=lambda end: not end.reporters)))
    finding = report_ends(store, cascade, f"{names} on {node} exited at {clock(first)}{because}.")
    signals = (end.sigterm.id for end in cascade if end.sigterm)
    evidence = dict.fromkeys(
        (*signals, *finding.evidence, *(event.id for event in complaints if event.daemon != "pacemakerd"))
    )
    return replace(
        finding,
        evidence=tuple(evidence)[:MAX_COURSE_LINES],
        other_pids=(*finding.other_pids, kill.end.pid) if kill and kill.end.pid else finding.other_pids,
        variant=variant,
    )


def _word_exit(end: DaemonEnd) -> str:
    if end.status is None:
        return end.name
    return f"{end.name} (status {end.status})" if end.status else f"{end.name} (on SIGTERM)"


@once
def _index_kills(store: Store) -> TimeIndex:
    kills = (end for end in select_ends(store) if end.is_kill and not end.is_in_stop)
    return TimeIndex(make_row(id=end.events[0], node=end.node, ts=end.ts, end=end) for end in kills)


def _list_complaints(store: Store, ends: Sequence[DaemonEnd]) -> list[Event]:
    """Return the messages with which Pacemaker's daemons announced their exits around these ends."""
    return _index_complaints(store).between([ends[0].node], ends[0].ts - CASCADE_S, ends[-1].ts + CASCADE_S)


@once
def _index_complaints(store: Store) -> TimeIndex:
    exits = (event for event in store.events("daemon.exiting") if event.fields.get("status", "0") not in ("0", "100"))
    complaints = (*store.events(*LOSSES, "ipc.cib_lost"), *exits)
    return TimeIndex(event for event in complaints if get_role(event.daemon) in (MCP, *PACEMAKER_CHILDREN))


def _report_units(store: Store) -> Iterator[Finding]:
    """Yield the failures of running units that only systemd reports.  One without a time has no entry."""
    entries = {entry.proofs[0]: name_entry(entry) for entry in select_entries(store, "unit-failed")}
    for failure in find_unit_failures(store):
        if not failure.starting:
            evidence = tuple(event.id for event in failure.events)
            yield Finding(
                failure.node, failure.describe(), at=failure.at, evidence=evidence, confidence=0.6,
                daemon=failure.daemon, variant="unit-failed", entry=entries.get(evidence[0]),
            )  # fmt: skip


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report systemd units whose process exited with an error or is gone."""
    return detect_failed_units(store, "exited")
