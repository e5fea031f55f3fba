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

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.database.near import index_by_time
from pcmklog.model import Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.forks._ending import Ending
from pcmklog.rules.forks._endings import list_endings, split_series
from pcmklog.state.divergence.exits import DaemonExit, read_exit
from pcmklog.store import Store
from pcmklog.words import clock, times, version_key

EPISODE = 120.0
OF_SHELL, OF_SYSTEMD = (126, 127), (200, 203)
VARIANTS = {
    "missing": ("No such file", -1),
    "status-127": ("(status 127)", 127),
    "not-executable": ("Permission denied", 126),
    "limited": ("Resource temporarily unavailable", -1),
}
SAID = """
select 1 from event
where node = ? and pid = ? and ts between ?::double - 60 and ?::double + 1 and daemon not in ('pacemakerd', 'corosync')
limit 1
"""
FORKED = """
select id, node, ts, fields->>'pid' as pid, if(kind = 'child.respawn_inhibited', fields->>'child', null) as child
from event where kind in ('child.forked', 'child.respawn_inhibited')
"""
_forked = index_by_time(FORKED)


class ExecFailure(NamedTuple):
    """A program that could not be executed, with the reason, time and evidence."""

    what: str
    why: str
    ts: float
    proofs: tuple[int, ...]
    status: int | None = None


@rule(
    "FRK202",
    "exec-failed",
    "error",
    reads=("child.forked", "child.exec_failed", "child.exited", "unit.main_exited", "pacemakerd.started"),
)
def exec_failed(store: Store) -> Iterator[Finding]:
    """Report daemons that could not be executed, in one finding for each daemon and episode."""
    kept: dict[tuple[str, str], list[tuple[float, ExecFailure]]] = defaultdict(list)
    for node, failure in (*_said(store), *_silent(store)):
        kept[node, failure.what].append((failure.ts, failure))
    for (node, what), failures in kept.items():
        failures.sort(key=lambda pair: pair[0])
        for group in split_series(store, failures, EPISODE):
            first, last = group[0], group[-1]
            often = f" ({times(len(group))}, the last at {clock(last.ts)})" if len(group) > 1 else ""
            yield Finding(
                node,
                f"{what} could not be executed on {node} at {clock(first.ts)}: {first.why}{often}.",
                at=first.ts,
                until=last.ts if last.ts != first.ts else None,
                evidence=tuple(dict.fromkeys(proof for failure in group[:MAX_REPEATS] for proof in failure.proofs)),
                daemon=what if daemons.get_role(what) else "",
                variant=_choose_variant(first),
                extra={"program": what, "why": first.why},
                advice=get_advice("FRK202", "missing-glue")
                if _choose_variant(first) in ("missing", "status-127") and _is_of_glue(store, node, what)
                else "",
            )


def _is_of_glue(store: Store, node: str, program: str) -> bool:
    release = next((version_key(row.pacemaker) for row in store.table("node") if row.name == node), ())
    return program == "lrmd" and bool(release) and release < (1, 1, 8)


def _choose_variant(failure: ExecFailure) -> str:
    """Return what is wrong with a program of Pacemaker; the package of any other is not known."""
    if failure.status == OF_SYSTEMD[0]:
        return "no-directory"
    if daemons.get_role(failure.what) not in ("mcp", *daemons.PACEMAKER_CHILDREN):
        return ""
    fitting = (name for name, (error, status) in VARIANTS.items() if error in failure.why or status == failure.status)
    return next(fitting, "")


def _describe_status(end: DaemonExit) -> str:
    return f"{code.meaning} (status {end.status})" if (code := end.decode()) else ""


def _said(store: Store) -> Iterator[tuple[str, ExecFailure]]:
    for event in store.events("child.exec_failed", "unit.main_exited"):
        if event.node is None or event.ts is None:
            continue
        fields = event.fields
        if event.kind == "child.exec_failed":
            why = fields.get("reason") or "no reason logged"
            what = fields.get("path") or fields.get("child", "")
            yield event.node, ExecFailure(what.rsplit("/", 1)[-1], why, event.ts, (event.id,))
        elif (end := read_exit(event)) and end.status in OF_SYSTEMD:
            yield event.node, ExecFailure(end.daemon, _describe_status(end), event.ts, (event.id,), end.status)


def _silent(store: Store) -> Iterator[tuple[str, ExecFailure]]:
    """Children of which only the status tells."""
    for end in list_endings(store).ends:
        why = (
            _describe_status(DaemonExit(end.daemon, end.pid, end.ts, "", end.status)) if end.status in OF_SHELL else ""
        )
        if (
            not why
            and end.status == 100
            and _by_corosync(store, end)
            and not store.one(SAID, end.node, end.pid, end.ts, end.ts)
        ):
            why = "it exited with status 100 and logged no reason"
        if why and not end.ordered:
            forks = _forked(store).between([end.node], end.ts - 60, end.ts + 2)
            ours = (row.id for row in forks if row.pid == str(end.pid) or row.child == end.daemon)
            yield end.node, ExecFailure(end.daemon, why, end.ts, (*end.events, *sorted(ours, reverse=True)), end.status)


def _by_corosync(store: Store, end: Ending) -> bool:
    """Whether Corosync was its parent."""
    teller = store.event(end.events[0])
    return end.pid is not None and daemons.get_role(teller.daemon) == "messaging"
