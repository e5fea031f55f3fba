"""A cluster daemon was killed or crashed.

## What it finds
Daemons that ended on a signal outside a shutdown, according to their parent (`terminated with signal`), systemd
(`code=killed`, `code=dumped`), the kernel (OOM killer, segfault) or the daemons that lost them. A crash of the
controller during a shutdown is a warning. Not reported here:
SIGTERM after `Stopping <daemon>`, a daemon that pacemakerd killed because it did not stop (FRK208) or did not respond
(FRK209), and one of many in a loop (FRK205).

## Why it matters
Operations on the node are interrupted, and the other nodes may recover its resources or fence it. The daemon is
restarted within a second.

## What to do
1. [reads] On <node>, check whether the OOM killer sent signal 9; if not, look for a script or operator who used `kill`:
   @search-kernel-log pattern='oom|killed process'
2. [reads] After signal 6, 7, 8 or 11 the daemon crashed. Save the core dump and report it with the exact release:
   @show-core-dump
3. [reads] After signal 7 check whether /dev/shm is full:
   @show-free-space-of files=/dev/shm
4. [reads] pacemakerd with signal 6 and `child->pid != -1` could not create a process: see FRK201.
5. [interrupts] With the plugin's `ver: 0` such crashes are common because Corosync itself forks: change to `ver: 1`,
   CMAN or a current Corosync. For `ver: 1`, see `pcmklog explain migrate-to-ver-1`.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.windows import BURST_GAP_S
from pcmklog.model import Finding
from pcmklog.parsers.result_codes import find_code
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.forks._ends import report_ends, select_single_ends, split_series
from pcmklog.rules.forks._failed_units import detect_failed_units
from pcmklog.state.nodes.daemon_ends import DaemonEnd, is_in_shutdown
from pcmklog.state.nodes.run_index import find_next_run
from pcmklog.store import Store
from pcmklog.words import clock, listing, times

WITHOUT_COROSYNC = (
    "The node left the cluster at once: Pacemaker's daemons exit, and the resources keep running without supervision. "
    "The other nodes fence it, or start the same resources a second time if fencing is not available."
)
CORE_DUMP_S = 30.0  # between a crash and the time of its core dump
CRASHES = (4, 6, 7, 8, 11)  # SIGILL, SIGABRT, SIGBUS, SIGFPE and SIGSEGV
KILLS = (9, 15)  # SIGKILL and SIGTERM, which another process sends
OOM_KILL = "kernel.oom_killed"
WITNESSES = {
    OOM_KILL: " by the OOM killer",
    "child.terminated": ", according to pacemakerd",
    "unit.main_exited": ", according to systemd",
}


@rule(
    "FRK203",
    "child-killed-by-signal",
    "error",
    reads=(
        "child.forked",
        "child.signalled",
        "child.terminated",
        "unit.main_exited",
        "corosync.started",
        "pacemakerd.started",
    ),
)
def child_killed_by_signal(store: Store) -> Iterator[Finding]:
    """Report each daemon that a signal killed.  Equal repeats without a recovery between them are one finding."""
    killed = (end for end in select_single_ends(store) if end.is_kill and not end.was_unresponsive)
    for series in split_series(store, killed, BURST_GAP_S, _identify_repeat, healthy_s=0.0):
        yield _name_core(store, _report(store, series), series[-1])


def _identify_repeat(end: DaemonEnd) -> tuple[str, str, int | None, str]:
    return end.node, end.daemon, end.signal, _get_witness(end)


def _get_witness(end: DaemonEnd) -> str:
    """Return the kind of the message that reported the end first, unless the OOM killer's message explains it."""
    return OOM_KILL if OOM_KILL in end.reporters else next(iter(end.reporters), "")


def _report(store: Store, series: Sequence[DaemonEnd]) -> Finding:
    end = series[0]
    again = f" ({times(len(series))}, pids {listing(str(each.pid) for each in series)})" if len(series) > 1 else ""
    ending = f"{_word_signal(end)} at {clock(end.ts)}{again}{_word_witness(end)}"
    # The controller was ending anyway.  Whatever its crash left behind has a finding of its own.
    is_minor = end.role == "controller" and is_in_shutdown(store, end)
    finding = report_ends(store, series, f"{end.daemon if again else end.name} on {end.node} {ending}.")
    return replace(
        finding,
        evidence=(*finding.evidence, *_cite_next_start(store, end)),
        severity="warning" if is_minor else None,
        explanation=WITHOUT_COROSYNC if end.role == "messaging" else "",
        advice=_advise(end),
        variant=_choose_variant(end),
        extra={"ending": ending},
    )


def _cite_next_start(store: Store, end: DaemonEnd) -> list[int]:
    """Return the daemon's next start, which confirms an end that nobody reported."""
    successor = None if end.reporters else find_next_run(store, end.node, end.role, end.ts)
    return [successor.began_event] if successor and successor.began_event is not None else []


def _name_core(store: Store, finding: Finding, end: DaemonEnd) -> Finding:
    """Return a crash with the advice to report the core dump that its node wrote then, if the bundle has that."""
    if end.signal not in CRASHES or end.daemon == "pacemakerd":
        return finding
    cores = (row for row in store.sources if (row.node, row.format) == (end.node, "core dump") and row.mtime)
    path = next((row.path for row in cores if abs(row.mtime - end.ts) <= CORE_DUMP_S), None)
    if not path:
        return finding
    return replace(finding, advice=get_advice("FRK203", "core-in-bundle"), extra={**finding.extra, "core": path})


def _choose_variant(end: DaemonEnd) -> str:
    if OOM_KILL in end.reporters:
        return "oom-killed"
    if end.signal is None:
        return ""
    return "crashed" if end.signal in CRASHES else "killed" if end.signal in KILLS else "other-signal"


def _advise(end: DaemonEnd) -> str:
    """Return only the steps for this signal, because the rule's page covers all signals."""
    if end.signal is None and not end.reporters:
        return get_advice("FRK203", "silent")
    if end.signal in KILLS:
        return get_advice("FRK203", "find-sender")
    return get_advice("FRK203", "save-core") if end.signal in CRASHES and end.daemon != "pacemakerd" else ""


def _word_signal(end: DaemonEnd) -> str:
    if end.signal is None:
        return "terminated unexpectedly"
    code = find_code("signal", end.signal)
    return f"was killed by signal {end.signal}{f' ({code.name})' if code else ''}"


def _word_witness(end: DaemonEnd) -> str:
    if end.assertion and (condition := end.assertion.fields.get("condition")):
        return f" after the assertion `{condition}` failed"
    if end.signal is None and not end.reporters:
        return " without logging an error or a shutdown"
    return WITNESSES.get(_get_witness(end), "")


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report systemd units whose process was killed or dumped core."""
    return detect_failed_units(store, "killed")
