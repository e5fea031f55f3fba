"""A cluster daemon failed and was restarted repeatedly.

## What it finds
- The same daemon ended five times or more with at most a minute between two ends.
- `Child respawn count exceeded` of pacemakerd, after 100 restarts.
- A unit that systemd restarts repeatedly or gives up (`Start request repeated too quickly`).

The single exits are no findings of their own.

## Why it matters
The daemon will keep failing until the original cause is fixed. After the last try it is not restarted, while the node
remains a member and may hold resources.

## What to do
1. [reads] Read the earliest errors of <node>, logged before the daemon first terminated:
   @read-cluster-errors
2. [changes] Status 126 or 127: the file cannot be executed; reinstall the package (FRK202). Status 1 of the controller:
   check the executor and the CIB manager.
3. If systemd has reached its start limit, lift that:
   @reset-failed-services
4. @goal pacemaker-restarted when='Once the cause is removed'
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from math import ceil

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.events import name_entry
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.forks._ends import RespawnLoop, find_loops
from pcmklog.state.nodes.daemon_ends import SIGKILL, DaemonEnd
from pcmklog.store import Store
from pcmklog.words import clock, duration, times

MAX_LIMITS, EDGE_SAMPLES, MIDDLE_SAMPLES = 3, 4, 8  # in the evidence


@rule(
    "FRK205",
    "respawn-loop",
    "critical",
    reads=(
        "child.exited",
        "child.signalled",
        "child.respawned",
        "child.respawn_limit",
        "unit.restart_scheduled",
        "child.forked",
    ),
)
def respawn_loop(store: Store) -> Iterator[Finding]:
    """Report daemons that failed and were restarted repeatedly, in one finding for each loop."""
    for loop in find_loops(store):
        of_ends = [event for end in _sample(loop.ends) for event in end.events]
        yield Finding(
            loop.node,
            f"{_word_loop(loop)}, starting at {clock(loop.first)}{_word_limit(loop)}.",
            at=loop.first,
            until=loop.last,
            evidence=tuple(dict.fromkeys((*loop.limits[:MAX_LIMITS], *loop.restarts[:MAX_REPEATS], *of_ends))),
            daemon=loop.daemon,
            extra={"signal": str(SIGKILL)} if _is_always_killed(loop) else {},
            entry=name_entry(loop.entry) if loop.entry else None,
        )


def _sample(ends: Sequence[DaemonEnd]) -> Sequence[DaemonEnd]:
    """Return the first and the last few ends, and some between them."""
    if len(ends) <= MAX_REPEATS:
        return ends
    middle = ends[EDGE_SAMPLES:-EDGE_SAMPLES]
    return [*ends[:EDGE_SAMPLES], *middle[:: ceil(len(middle) / MIDDLE_SAMPLES)], *ends[-EDGE_SAMPLES:]]


def _is_always_killed(loop: RespawnLoop) -> bool:
    return {end.signal for end in loop.ends} == {SIGKILL}


def _word_loop(loop: RespawnLoop) -> str:
    spread = f" in {duration(loop.last - loop.first)}"
    if loop.restarts:
        return f"systemd restarted {loop.daemon} on {loop.node} {times(len(loop.restarts))}{spread}"
    if not loop.ends:
        return f"{loop.daemon} on {loop.node} was restarted too often"
    if _is_always_killed(loop):
        return f"{loop.daemon} on {loop.node} was killed with SIGKILL {times(len(loop.ends))}{spread}"
    ways = Counter(f"signal {end.signal}" if end.is_kill else f"status {end.status}" for end in loop.ends)
    return f"{loop.daemon} on {loop.node} failed {times(len(loop.ends))}{spread} ({ways.most_common(1)[0][0]})"


def _word_limit(loop: RespawnLoop) -> str:
    if not loop.limits:
        return ""
    return ", and then gave up" if loop.restarts else ", and was then no longer restarted"
