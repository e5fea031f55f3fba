"""Pacemaker's daemons were started in a different order than in this release.

## What it finds
The order in which the parent (pacemakerd, or Corosync with the plugin's `ver: 0`) started the daemons, compared with
the order of the release: stonith-ng, cib, lrmd, attrd, pengine, crmd up to 1.1.6; the CIB manager first since 1.1.7.
Not compared: the restart of a single daemon, a pacemakerd that adopts running daemons, and the order of the daemons'
own first lines.

## Why it matters
A controller that starts before the CIB manager, the fencer or the executor cannot connect to them and may give up;
the node then runs no resources. A different order points to a patched or mixed installation.

## What to do
1. [reads] Check that all Pacemaker packages on <node> are of one build:
   @list-packages
   @verify-packages
2. [changes] If they are not, or if the order is wrong again at the next startup, reinstall the packages.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator

from pcmklog.database.rows import coalesce
from pcmklog.model import Event, Finding
from pcmklog.parsers import daemons
from pcmklog.rule import rule
from pcmklog.state.nodes.run_index import list_started_runs
from pcmklog.state.sequences import get_child_order
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.store import Row, Store
from pcmklog.words import clock

BURST = 10.0  # seconds in which a parent has forked all of its children


@rule("ORD105", "daemon-start-out-of-order", "warning", reads=("child.forked",))
def daemon_start_out_of_order(store: Store) -> Iterator[Finding]:
    """Report startups in which the daemons were not forked in the order of their release."""
    told: dict[str, list[Event]] = {}
    for event in store.events("child.forked", "child.exited", "child.signalled", "child.respawned"):
        if event.node is not None and event.ts is not None:
            told.setdefault(event.node, []).append(event)
    for parent in _parents(store):
        order = get_child_order(parent.role, parent.version)
        forks = list(_burst(told.get(parent.node, []), parent))
        if not order or len(forks) < 3:
            continue
        wrong = _first_wrong(forks, order)
        if wrong is None:
            continue
        early, late = wrong
        yield Finding(
            parent.node,
            f"{early.fields['child']} was started before {late.fields['child']} on {parent.node} "
            f"at {clock(early.ts)} (Pacemaker {parent.version}).",
            at=early.ts,
            until=late.ts if late.ts != early.ts else None,
            evidence=tuple(dict.fromkeys((early.id, late.id, *(fork.id for fork in forks)))),
        )


def _burst(told: list[Event], parent: Row) -> Iterator[Event]:
    """The forks of one start, up to the first daemon that comes back or ends; `told` is in the order of time."""
    seen: set[str] = set()
    for event in told[bisect_left(told, parent.began - 1, key=lambda event: event.ts or 0.0) :]:
        if (event.ts or 0.0) > parent.began + BURST:
            return
        if (daemons.get_role(event.daemon) == "mcp") != (parent.role == "mcp"):
            continue
        role = daemons.get_role(event.fields.get("child", ""))
        if event.kind != "child.forked" or role in seen:
            return
        if role:
            seen.add(role)
            yield event


def _first_wrong(forks: list[Event], order: tuple[str, ...]) -> tuple[Event, Event] | None:
    """The first pair of forks in the wrong order: the one that came too early, and the one it overtook."""
    known = [fork for fork in forks if daemons.get_role(fork.fields["child"]) in order]
    ranks = [order.index(daemons.get_role(fork.fields["child"])) for fork in known]
    for n, rank in enumerate(ranks):
        for m in range(n + 1, len(ranks)):
            if ranks[m] < rank:
                return known[n], known[m]
    return None


def _parents(store: Store) -> Iterator[Row]:
    """The lives that forked all their children themselves, each with the release of Pacemaker."""
    releases = {node.name: node.pacemaker for node in store.table("node")}
    adopting = {run.parent for run in read_runs(store) if run.adopted}
    for run in list_started_runs(store, "mcp", "messaging"):
        if run.began is not None and run.id not in adopting and (run.role == "mcp" or run.stack == "plugin-v0"):
            yield run._replace(version=coalesce(run.version if run.role == "mcp" else None, releases.get(run.node)))
