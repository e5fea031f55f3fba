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

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.windows import LONGEST_REBOOT_S, STONITH_TIMEOUT_S
from pcmklog.model import EntryName, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_COURSE_LINES
from pcmklog.rules.fencing._episodes import REQUESTS, SUCCESSES, select_episodes
from pcmklog.state.fencing.episodes import FencingEpisode, list_randomly_delayed
from pcmklog.state.fencing.requests import FENCING_KINDS, PLAN_KINDS
from pcmklog.state.fencing.startup import UNCLEAN, UNSEEN, has_met
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.store import Store
from pcmklog.words import clock

ABSENT = (UNCLEAN, UNSEEN, "no longer part of the cluster", "un-expectedly down")
"""The scheduler's reasons that say no more than that the node is not there."""


class Attempt(NamedTuple):
    """An episode of fencing whose time is known, with the nodes that requested it and its first entry."""

    began: float
    episode: FencingEpisode
    askers: frozenset[str]
    entry: EntryName | None


@rule("FEN605", "fencing-loop", "critical", reads=FENCING_KINDS)
def fencing_loop(store: Store) -> Iterator[Finding]:
    """Report each pair of nodes that requested each other's fencing, in one finding for the pair."""
    selected = select_episodes(store, *REQUESTS, *SUCCESSES, "fencing-failed")
    attempts = [Attempt(episode.began, episode, episode.askers, entry) for episode, entry in selected if episode.began]
    reported: set[frozenset[str]] = set()
    for place, first in enumerate(attempts):
        for second in attempts[place + 1 :]:
            if second.began - first.began >= LONGEST_REBOOT_S:
                break
            pair = frozenset((first.episode.target, second.episode.target))
            if pair not in reported and (finding := _judge_pair(store, first, second)):
                reported.add(pair)
                yield finding


def _judge_pair(store: Store, first: Attempt, second: Attempt) -> Finding | None:
    """Return the finding of two attempts if they are a race or a loop."""
    earlier, later = first.episode, second.episode
    is_mutual = earlier.target != later.target and later.target in first.askers and earlier.target in second.askers
    if not is_mutual:
        return None
    if earlier.fenced is not None and has_met(store, earlier.target, later.target, earlier.fenced, second.began):
        return None
    if second.began - first.began < STONITH_TIMEOUT_S and (earlier.successes or later.successes):
        return _report(store, first, second, "requested fencing of each other", (first.began, second.began))
    if earlier.successes and later.successes and not _has_own_cause(store, second, first.began):
        return _report(store, first, second, "fenced each other in turn", (earlier.fenced, later.fenced))
    return None


def _has_own_cause(store: Store, attempt: Attempt, since: float) -> bool:
    """Return whether a node was fenced for more than being out of reach of a peer that had just booted."""
    episode = attempt.episode
    reasons = (row.reason for row in episode.select_lines(PLAN_KINDS) if row.reason)
    if episode.manual_command or any(not any(words in reason for words in ABSENT) for reason in reasons):
        return True
    shutdowns = (row for row in store.table("sequence") if (row.kind, row.node) == ("shutdown", episode.target))
    return any(row.began is not None and since < row.began < attempt.began for row in shutdowns)


def _report(store: Store, first: Attempt, second: Attempt, words: str, moments: Sequence[float | None]) -> Finding:
    names = sorted((first.episode.target, second.episode.target))
    half, device = MAX_COURSE_LINES // 2, _find_own_device(store, *names)
    variant, extra = "", {}
    if device:
        variant, extra = "own-devices", {"fence device": device}
    elif randomized := list_randomly_delayed(store):
        variant, extra = "random-delay", {"fence device": randomized[0], "survivor": names[0]}
    return Finding(
        None,
        f"{names[0]} and {names[1]} {words} at {' and '.join(dict.fromkeys(map(clock, moments)))}.",
        at=first.began,
        until=second.began if second.began != first.began else None,
        evidence=(*first.episode.events[:half], *second.episode.events[:half]),
        nodes=tuple(names),
        extra=extra,
        variant=variant,
        entry=first.entry,
    )


def _find_own_device(store: Store, node: str, peer: str) -> str | None:
    """Return the only device that fences a node, if the newest CIB shows that it does not fence the peer too."""
    from pcmklog.rules.checks.fence_devices import map_fence_targets  # noqa: PLC0415 - only a bundle with a CIB needs it

    cib = load_latest_cib(store)
    targets = map_fence_targets(cib) if cib else {}
    devices = [name for name, nodes in targets.items() if nodes is None or node in nodes]
    is_own = len(devices) == 1 and peer not in (targets[devices[0]] or {peer})
    return devices[0] if is_own else None
