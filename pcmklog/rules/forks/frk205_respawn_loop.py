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
from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.forks._ending import Ending
from pcmklog.rules.forks._loops import RespawnLoop, find_loops
from pcmklog.store import Store
from pcmklog.words import clock, duration, times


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
        ends = [event for end in _sample(loop.ends) for event in end.events]
        lines = (*loop.limit[:3], *loop.restarts[:MAX_REPEATS])
        yield Finding(
            loop.node,
            f"{_told(loop)}, starting at {clock(loop.first)}{_limit(loop)}.",
            at=loop.first,
            until=loop.last,
            evidence=tuple(dict.fromkeys([*(event.id for event in lines), *ends])),
            daemon=loop.daemon,
            extra={"signal": "9"} if {end.signal for end in loop.ends} == {9} else {},
        )


def _sample(ends: list[Ending]) -> list[Ending]:
    """The first few, the last few, and some between them."""
    middle = ends[4:-4]
    return ends if len(ends) <= MAX_REPEATS else [*ends[:4], *middle[:: -(-len(middle) // 8)], *ends[-4:]]


def _told(loop: RespawnLoop) -> str:
    spread = f" in {duration(loop.last - loop.first)}"
    if loop.restarts:
        return f"systemd restarted {loop.daemon} on {loop.node} {times(len(loop.restarts))}{spread}"
    if not loop.ends:
        return f"{loop.daemon} on {loop.node} was restarted too often"
    if {end.signal for end in loop.ends} == {9}:
        return f"{loop.daemon} on {loop.node} was killed with SIGKILL {times(len(loop.ends))}{spread}"
    return f"{loop.daemon} on {loop.node} failed {times(len(loop.ends))}{spread} ({_how(loop.ends)})"


def _how(ends: list[Ending]) -> str:
    kinds = Counter(f"status {end.status}" if not end.died else f"signal {end.signal}" for end in ends)
    return kinds.most_common(1)[0][0]


def _limit(loop: RespawnLoop) -> str:
    if not loop.limit:
        return ""
    return ", and then gave up" if loop.restarts else ", and was then no longer restarted"
