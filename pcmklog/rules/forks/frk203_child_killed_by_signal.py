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

from pcmklog.database.rows import group_rows
from pcmklog.model import Finding
from pcmklog.parsers.result_codes import find_code
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.forks._ending import Ending
from pcmklog.rules.forks._endings import group_episodes, list_endings
from pcmklog.rules.forks._failed_units import detect_failed_units
from pcmklog.rules.forks._loops import GAP, find_loops, list_loop_endings
from pcmklog.state.disruptions import find_disruptions
from pcmklog.store import Store
from pcmklog.words import clock, listing, times

LEFT = """The node left the cluster at once: Pacemaker's daemons exit, and the resources keep running without
supervision. The other nodes fence it, or start the same resources a second time if fencing is not available."""
DUMP_S = 30.0  # between a crash and the time of its core dump
CRASHES = (4, 6, 7, 8, 11)
KILLS = (9, 15)  # another process sends these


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
    """Report each daemon that a signal killed; like repeats without a recovery between are one finding."""
    told = list_loop_endings(find_loops(store))
    endings = list_endings(store)
    killed = (end for end in endings.ends if end.died and not end.ordered and not end.hung)
    new = (end for end in killed if id(end) not in told)
    for ends in group_rows(new, "node", "daemon", "signal", "teller").values():
        for series in group_episodes(((end.ts, end) for end in ends), GAP):
            for group in find_disruptions(store).split_repeats(series, lambda end: end.ts):
                finding = _name_core(store, _finding(group), group[-1])
                # The controller was ending anyway. Whatever its crash left behind has a finding of its own.
                is_in_shutdown = group[0].role == "controller" and endings.stopping(group[0].node, group[0].ts)
                yield replace(finding, severity="warning") if is_in_shutdown else finding


def _name_core(store: Store, finding: Finding, end: Ending) -> Finding:
    """Return a crash with the advice to report the core dump that its node wrote then, if the bundle has that."""
    if end.signal not in CRASHES or end.daemon == "pacemakerd":
        return finding
    cores = (row for row in store.sources if (row.node, row.format) == (end.node, "core dump") and row.mtime)
    path = next((row.path for row in cores if abs(row.mtime - end.ts) <= DUMP_S), None)
    if not path:
        return finding
    return replace(finding, advice=get_advice("FRK203", "core-in-bundle"), extra={**finding.extra, "core": path})


def _finding(group: Sequence[Ending]) -> Finding:
    end = group[0]
    again = f" ({times(len(group))}, pids {listing(str(e.pid) for e in group)})" if len(group) > 1 else ""
    ending = f"{_cause(end)} at {clock(end.ts)}{again}{_teller(end)}"
    return Finding(
        end.node,
        f"{end.daemon if again else end.name} on {end.node} {ending}.",
        at=end.ts,
        until=group[-1].ts if again else None,
        evidence=tuple(dict.fromkeys(event for each in group for event in each.events)),
        explanation=" ".join(LEFT.split()) if end.role == "messaging" else "",
        advice=_advice(end),
        daemon=end.daemon,
        pid=end.pid,
        other_pids=tuple(each.pid for each in group[1:] if each.pid is not None),
        variant=_choose_variant(end),
        extra={"ending": ending},
    )


def _choose_variant(end: Ending) -> str:
    if end.teller == "kernel.oom_killed":
        return "oom-killed"
    if end.signal is None:
        return ""
    return "crashed" if end.signal in CRASHES else "killed" if end.signal in KILLS else "other-signal"


def _advice(end: Ending) -> str:
    """What to do where the page would speak of too much."""
    if end.teller == "life" and end.signal is None:
        return get_advice("FRK203", "silent")
    if end.signal in KILLS:
        return get_advice("FRK203", "find-sender")
    return get_advice("FRK203", "save-core") if end.signal in CRASHES and end.daemon != "pacemakerd" else ""


def _cause(end: Ending) -> str:
    if end.signal is None:
        return "terminated unexpectedly"
    code = find_code("signal", end.signal or 0)
    named = f" ({code.name})" if code else ""
    return f"was killed by signal {end.signal}{named}"


def _teller(end: Ending) -> str:
    if end.why:
        return f" after the assertion `{end.why}` failed"
    return {
        "life": " without logging an error or a shutdown" if end.signal is None else "",
        "kernel.oom_killed": " by the OOM killer",
        "child.terminated": ", according to pacemakerd",
        "unit.main_exited": ", according to systemd",
    }.get(end.teller, "")


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report systemd units whose process was killed or dumped core."""
    return detect_failed_units(store, "killed")
