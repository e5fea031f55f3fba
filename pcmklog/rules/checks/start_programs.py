"""The programs that log whenever the cluster starts a unit, and at no other time: it runs them, or talks to them."""

from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise

from pcmklog.common.windows import QUIET_MARGIN_S
from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.store import Store

STARTS = 2  # one may be chance


def find_start_programs(store: Store, changes: Sequence[UnitChange], units: Collection[str]) -> set[str]:
    """Return the programs that logged in each of the last starts of these units among the changes of one node."""
    starts = [*_list_starts(changes, units)][-STARTS:]
    if len(starts) < STARTS:
        return set()
    return set.intersection(*(_list_programs(store, *start) for start in starts))


def _list_starts(changes: Sequence[UnitChange], units: Collection[str]) -> Iterator[tuple[str, float, float]]:
    """Yield node, begin and end of each start by the cluster that succeeded."""
    own = [one for one in changes if one.unit in units and one.is_controlled]
    for first, second in pairwise(own):
        if (first.action, second.action) == ("starting", "started"):
            yield first.node, first.ts, second.ts


def _list_programs(store: Store, node: str, began: float, ended: float) -> set[str]:
    lines = read_lines(store, node, began - QUIET_MARGIN_S, ended + QUIET_MARGIN_S)
    outside = {one.program for one in lines if not began <= one.ts <= ended}
    return {one.program for one in lines if one.program} - outside
