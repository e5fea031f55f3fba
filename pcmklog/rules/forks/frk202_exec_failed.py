"""A cluster daemon could not be executed.

## What it finds
`FATAL: Cannot exec` or `Could not execute` of the new process, which still logs as pacemakerd; systemd's status
203/EXEC or 200/CHDIR for a unit of the cluster. The plugin with `ver: 0` logs nothing; there, exit status 126 or 127,
or 100 without any line of the daemon, shows it.

## Why it matters
The node runs no resources: with pacemakerd, one daemon that cannot be executed stops Pacemaker on that node. With the
plugin's `ver: 0` the node continues without that daemon.

## What to do
1. [changes] Check that <program> exists on <node> and can be executed; if not, reinstall its package:
   @verify-packages
   @goal node-runs form=pacemaker
2. [changes] `No such file`: install the missing package. `Permission denied`: check for mode 0755, SELinux or AppArmor,
   and a `noexec` mount. `Exec format error`: wrong architecture, or a script without `#!`.
3. [reads] `Resource temporarily unavailable`: check the process limit of user hacluster (FRK201).
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from pcmklog.common.windows import BURST_GAP_S, EPISODE_GAP_S, SAME_MOMENT_S
from pcmklog.database.near import index_by_time
from pcmklog.model import Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.rules.engine.events import report_entry, select_entries
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.forks._ends import FATAL_STATUS, select_ends, split_series
from pcmklog.state.divergence.exits import DaemonExit
from pcmklog.state.nodes.daemon_ends import DaemonEnd
from pcmklog.store import Store
from pcmklog.timeline.daemons import EXIT_CHDIR
from pcmklog.timeline.entry import Entry, Proof
from pcmklog.words import clock, times, version_key

NOT_EXECUTABLE, NOT_FOUND = 126, 127  # the exit statuses of a shell
# Each variant of the finding, with the error text and the exit status, either of which selects that variant.
VARIANTS = {
    "missing": ("No such file", None),
    "status-127": ("(status 127)", NOT_FOUND),
    "not-executable": ("Permission denied", NOT_EXECUTABLE),
    "limited": ("Resource temporarily unavailable", None),
}
MESSAGE_OF_PROCESS = """
select 1 from event
where node = ? and pid = ? and ts between ?::double and ?::double and daemon not in ('pacemakerd', 'corosync')
limit 1
"""  # until the exec succeeds, the new process logs under its parent's name
_index_forks = index_by_time("select id, node, ts, fields->>'pid' as pid from event where kind = 'child.forked'")


class ExecFailure(NamedTuple):
    """A program that could not be executed, with the reason and the evidence."""

    ts: float
    entry: Entry
    program: str
    reason: str
    proofs: tuple[Proof, ...]
    status: int | None


@rule(
    "FRK202",
    "exec-failed",
    "error",
    reads=("child.forked", "child.exec_failed", "child.exited", "unit.main_exited", "pacemakerd.started"),
)
def exec_failed(store: Store) -> Iterator[Finding]:
    """Report daemons that could not be executed, in one finding for each daemon and episode."""
    failures = (*_list_reported(store), *_list_by_status(store))
    for series in split_series(store, failures, EPISODE_GAP_S, lambda failure: (failure.entry.node, failure.program)):
        first, last = series[0], series[-1]
        node, program, variant = first.entry.node, first.program, _choose_variant(first)
        often = f" ({times(len(series))}, the last at {clock(last.ts)})" if len(series) > 1 else ""
        title = f"{program} could not be executed on {node} at {clock(first.ts)}: {first.reason}{often}."
        lacks_glue = variant in ("missing", "status-127") and _is_of_glue(store, node, program)
        yield replace(
            report_entry(first.entry, title),
            until=last.ts if last.ts != first.ts else None,
            evidence=tuple(dict.fromkeys(proof for failure in series[:MAX_REPEATS] for proof in failure.proofs)),
            daemon=program if daemons.get_role(program) else "",
            pid=None,
            variant=variant,
            extra={"program": program, "why": first.reason},
            advice=get_advice("FRK202", "missing-glue") if lacks_glue else "",
        )


def _is_of_glue(store: Store, node: str | None, program: str) -> bool:
    """Return whether the package cluster-glue provides a program, as it does for lrmd up to Pacemaker 1.1.7."""
    release = next((version_key(row.pacemaker) for row in store.table("node") if row.name == node), ())
    return program == "lrmd" and bool(release) and release < (1, 1, 8)


def _choose_variant(failure: ExecFailure) -> str:
    """Return what is wrong with a program of Pacemaker.  The package of any other program is not known."""
    if failure.status == EXIT_CHDIR:
        return "no-directory"
    if daemons.get_role(failure.program) not in ("mcp", *daemons.PACEMAKER_CHILDREN):
        return ""
    for variant, (error, status) in VARIANTS.items():
        if error in failure.reason or (status is not None and status == failure.status):
            return variant
    return ""


def _describe_status(end: DaemonExit) -> str:
    return f"{code.meaning} (status {end.status})" if (code := end.decode()) else ""


def _list_reported(store: Store) -> Iterator[ExecFailure]:
    for entry in select_entries(store, "exec-failed"):
        program, status = entry.details.program, entry.details.status
        reason = entry.details.reason or "no reason logged"
        if status is not None:  # Only systemd's report has a status.
            reason = _describe_status(DaemonExit(program, None, entry.ts, unit=program, status=status))
        yield ExecFailure(entry.ts, entry, program, reason, entry.proofs, status)


def _list_by_status(store: Store) -> Iterator[ExecFailure]:
    """Yield the failures that only the exit status shows."""
    for end, entry in select_ends(store).items():
        if end.is_in_stop:
            continue
        if end.status in (NOT_EXECUTABLE, NOT_FOUND):
            reason = _describe_status(DaemonExit(end.daemon, end.pid, end.ts, status=end.status))
        elif end.status == FATAL_STATUS and _is_silent_child_of_corosync(store, end):
            reason = "it exited with status 100 and logged no reason"
        else:
            continue
        near = _index_forks(store).between([end.node], end.ts - BURST_GAP_S, end.ts + SAME_MOMENT_S)
        forks = [fork.id for fork in near if fork.pid == str(end.pid)]
        yield ExecFailure(end.ts, entry, end.daemon, reason, (*end.events, *forks), end.status)


def _is_silent_child_of_corosync(store: Store, end: DaemonEnd) -> bool:
    """Return whether Corosync's plugin reported the end of a process that had logged nothing as a daemon."""
    if end.pid is None or daemons.get_role(store.event(end.events[0]).daemon) != "messaging":
        return False
    return not store.one(MESSAGE_OF_PROCESS, end.node, end.pid, end.ts - BURST_GAP_S, end.ts + SAME_MOMENT_S)
