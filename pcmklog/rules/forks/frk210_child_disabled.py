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

from collections import defaultdict
from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.forks._endings import split_series
from pcmklog.store import Store
from pcmklog.words import clock, listing

EPISODE, SAME_START_S = 30.0, 2.0
PROPERTY = compile_lazily(r"\b\w+-watchdog-timeout\b")
PARENT = ("child.fatal", "child.respawn_inhibited", "sbd.watchdog_refused")
SHUTDOWNS = ("child.fatal", "sbd.watchdog_refused")  # Pacemaker stops on the node after these messages.


@rule(
    "FRK210",
    "child-disabled",
    "error",
    reads=("child.forked", "child.exited", "child.fatal", "child.respawn_inhibited", "pacemakerd.started"),
)
def child_disabled(store: Store) -> Iterator[Finding]:
    """Report daemons that were not restarted after a fatal exit, in one finding for each node and episode."""
    kept: dict[str, list[tuple[float, Event]]] = defaultdict(list)
    for event in store.events("child.exited", *PARENT, "pacemakerd.respawn_inhibited", "daemon.respawn_inhibited"):
        fatal = event.kind != "child.exited" or event.fields.get("status") == "100"
        if fatal and event.node is not None and event.ts is not None:
            kept[event.node].append((event.ts, event))
    for node, events in kept.items():
        for group in split_series(store, events, EPISODE):
            yield from _finding(node, group)


def _finding(node: str, group: list[Event]) -> Iterator[Finding]:
    told = [event for event in group if event.kind in PARENT]
    exits = [event for event in group if event.kind == "child.exited"]
    if not told and not exits:
        return
    proofs = [*told, *exits]
    names = [event.fields.get("child") or event.daemon for event in sorted(proofs, key=lambda e: (e.ts or 0.0, e.id))]
    first, last = (pick(event.ts or 0.0 for event in proofs) for pick in (min, max))
    down = any(event.kind in SHUTDOWNS for event in told)
    after = "Pacemaker shut down" if down else "it was not restarted"
    why = next((event.text for event in told if event.kind == "sbd.watchdog_refused"), "")
    quote = why.removeprefix("Shutting down: ")
    lead = f"{listing(names)} on {node} exited at {clock(first)} with a fatal status, and {after}"
    yield Finding(
        node,
        f"{lead}: {quote}." if quote else f"{lead}.",
        quote=quote,
        lead=f"{lead}.",
        at=first,
        until=last if last - first > SAME_START_S else None,
        evidence=tuple(event.id for event in (*proofs, *(event for event in group if event not in proofs))),
        daemon=names[0],
        variant="watchdog-too-short" if "too short" in why else "no-sbd" if why else "",
        extra={"property": named[0]} if (named := PROPERTY.search(why)) else {},
    )
