"""Recognise a fencing loop: a node is fenced, boots into the cluster, and has to be fenced again."""

from collections.abc import Iterable
from itertools import pairwise

from pcmklog.state.fencing.requests import FencingRow

MIN_REQUESTS = 3
MAX_UPTIME_S = 300.0  # a node that stays up for longer can be repaired between two resets


def is_in_loop(node: str, fencings: Iterable[FencingRow]) -> bool:
    """Return whether the latest request to fence a node continues a loop.  A failed request ends the loop."""
    latest = [fencing for fencing in fencings if fencing.target == node][-MIN_REQUESTS:]
    if len(latest) < MIN_REQUESTS or latest[-1].outcome == "failed":
        return False
    return all(_follows_return(earlier, later) for earlier, later in pairwise(latest))


def _follows_return(earlier: FencingRow, later: FencingRow) -> bool:
    if earlier.outcome != "succeeded" or earlier.returned is None or later.wanted is None:
        return False
    return 0 <= later.wanted - earlier.returned <= MAX_UPTIME_S
