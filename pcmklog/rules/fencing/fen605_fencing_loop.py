"""Nodes fenced each other.

## What it finds
Two nodes that each requested the fencing of the other within a minute (a fence race), or that fenced each other in
turn within an hour: one boots, fences the other, and is fenced when that one boots. A second fencing with a cause of
its own is no loop: the two had been members together again, or it followed a shutdown, a failed resource or a command.

## Why it matters
If both nodes are fenced, all services are down, and it can happen again after each boot. Most often this is a two-node
cluster whose link failed: with `two_node` each side keeps quorum.

## What to do
1. Give the fence device a random delay, so that one node acts first. If there are several devices, set the delay on
   each:
   @randomize-fence-delay
2. [changes] Or, if each node has a device of its own, give one of the two a fixed delay (most agents accept `delay`).
   The node that this device fences then survives. On a device that fences both nodes, a fixed delay leaves the race as
   it is.
3. Alternatively, let the node with the more important resources (meta attribute `priority`) survive:
   @prefer-busy-node
4. [changes] To prevent loops, keep `wait_for_all: 1` in corosync.conf (the default with `two_node: 1`). A node that
   boots alone then does not fence its peer. With CMAN use a quorum disk, or do not start the cluster at boot.
5. [changes: quorum-device] Repair the link between the nodes. Then add a second link, or replace `two_node` with a
   quorum device.
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.state.fencing.episodes import FencingEpisode, list_fencing_episodes
from pcmklog.state.fencing.races import list_randomly_delayed
from pcmklog.state.fencing.requests import FENCING_KINDS, PLAN_KINDS
from pcmklog.state.fencing.startup import UNCLEAN, UNSEEN, has_met
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.store import Store
from pcmklog.words import clock

RACE, LOOP = 60.0, 3600.0  # seconds
ABSENT = (UNCLEAN, UNSEEN, "no longer part of the cluster", "un-expectedly down")
"""The scheduler's reasons that say no more than that the node is not there."""


@rule("FEN605", "fencing-loop", "critical", reads=FENCING_KINDS)
def fencing_loop(store: Store) -> Iterator[Finding]:
    """Report each pair of nodes that requested each other's fencing, in one finding for the pair."""
    known = [(episode, episode.askers) for episode in list_fencing_episodes(store) if episode.began is not None]
    told: set[frozenset[str]] = set()
    for n, (one, askers) in enumerate(known):
        for other, others in known[n + 1 :]:
            gap = (other.began or 0.0) - (one.began or 0.0)
            if gap >= LOOP:
                break
            pair = frozenset((one.target, other.target))
            if len(pair) < 2 or pair in told or other.target not in askers or one.target not in others:
                continue
            if one.fenced is not None and has_met(store, one.target, other.target, one.fenced, other.began or 0.0):
                continue
            if gap < RACE and (one.successes or other.successes):
                told.add(pair)
                yield _finding(store, one, other, "requested fencing of each other", one.began, other.began)
            elif one.successes and other.successes and not _has_own_cause(store, other, one.began or 0.0):
                told.add(pair)
                yield _finding(store, one, other, "fenced each other in turn", one.fenced, other.fenced)


def _has_own_cause(store: Store, episode: FencingEpisode, since: float) -> bool:
    """Return whether a node was fenced for more than being out of reach of a peer that had just booted."""
    reasons = (row.reason for row in episode.select_lines(PLAN_KINDS) if row.reason)
    if episode.manual_command or any(not any(words in reason for words in ABSENT) for reason in reasons):
        return True
    shutdowns = (row for row in store.table("sequence") if (row.kind, row.node) == ("shutdown", episode.target))
    return any(since < (row.began or 0.0) < (episode.began or 0.0) for row in shutdowns)


def _finding(
    store: Store, one: FencingEpisode, other: FencingEpisode, words: str, first: float | None, second: float | None
) -> Finding:
    names = sorted((one.target, other.target))
    half, device = MAX_COURSE_LINES // 2, _find_own_device(store, *names)
    variant, extra = "", {}
    if device:
        variant, extra = "own-devices", {"fence device": device}
    elif randomized := list_randomly_delayed(store):
        variant, extra = "random-delay", {"fence device": randomized[0], "survivor": names[0]}
    return Finding(
        None,
        f"{names[0]} and {names[1]} {words} at {' and '.join(dict.fromkeys(map(clock, (first, second))))}.",
        at=one.began,
        until=other.began if other.began != one.began else None,
        evidence=(*one.events[:half], *other.events[:half]),
        nodes=tuple(names),
        extra=extra,
        variant=variant,
    )


def _find_own_device(store: Store, node: str, peer: str) -> str | None:
    """Return the only device that fences a node, if the newest CIB shows that it does not fence the peer too."""
    from pcmklog.rules.checks.fence_devices import map_fence_targets  # noqa: PLC0415 - only a bundle with a CIB needs it

    cib = load_latest_cib(store)
    targets = map_fence_targets(cib) if cib else {}
    devices = [name for name, nodes in targets.items() if nodes is None or node in nodes]
    is_own = len(devices) == 1 and peer not in (targets[devices[0]] or {peer})
    return devices[0] if is_own else None
