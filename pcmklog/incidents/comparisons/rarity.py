"""Rate how rare the shape of a line is, from its history on its node and on the peers."""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Sequence
from math import inf, log2
from typing import NamedTuple

from pcmklog.common.windows import DAY_S
from pcmklog.incidents.comparisons.busy_times import BOOT_CHATTER_S, find_occasion
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.state.host.logs.routine import Routine
from pcmklog.state.host.logs.shapes import ShapeHistory
from pcmklog.store import Store

# What is left of a line's points.
SEEN_BEFORE, SEEN_ON_OTHER_DAYS, ON_PEERS, STEADY, WHEN_ALL_WAS_WELL = 0.8, 0.4, 0.85, 0.25, 0.3
DOUBLINGS = 10  # logs cover weeks after so many doublings of that time
RARITY_UNIT_S = 600.0  # the time without a message from which its rarity begins to be certain


class Rarity(NamedTuple):
    """`value` is 1 for a line that was never logged before, and 0 for routine.

    It came so many `times` since `first` on its node, on average every `interval` seconds, and also on the `peers`.
    `certainty` grows with the time that the logs cover, from 0 for minutes to 1 for weeks.
    """

    value: float = 1.0
    times: int = 1
    first: float | None = None
    interval: float = inf
    peers: tuple[str, ...] = ()
    certainty: float = 0.0

    @property
    def is_routine(self) -> bool:
        """Whether it recurs without harm."""
        return self.value <= STEADY


class Histories:
    """The histories of shapes by their program and shape, which a `key` of the caller stands for."""

    def __init__(self, store: Store, focus: Focus, histories: Iterable[ShapeHistory]) -> None:
        self._store, self._focus = store, focus
        self._by_shape: dict[tuple[str, Hashable], list[ShapeHistory]] = defaultdict(list)
        self._log_begins: dict[tuple[str | None, str], float] = {}
        begins = {row.id: row.first_ts for row in store.sources if row.first_ts is not None}
        self._rated: dict[tuple[str, Hashable], tuple[float, dict[str | None, ShapeHistory]]] = {}
        self.all = [*histories]
        for history in self.all:
            self._by_shape[history.program, history.shape].append(history)
            key, begin = (history.node, history.program), begins.get(history.first_line.source, history.first_ts)
            self._log_begins[key] = min(begin, self._log_begins.get(key, inf))
        quiet = focus.onset - min(self._log_begins.values(), default=inf)
        self._certainty = min(log2(max(quiet / RARITY_UNIT_S, 1)) / DOUBLINGS, 1)

    def rate(self, node: str | None, program: str, shape: Hashable) -> Rarity:
        """Return the rarity of a shape on a node.  Somebody chose the lines of an excerpt, so none is usual there."""
        if (key := (program, shape)) not in self._rated:
            alike = [found for found in self._by_shape.get(key, ()) if found.first_ts <= self._focus.until]
            self._rated[key] = self._rate_alike(alike), {history.node: history for history in alike}
        value, by_node = self._rated[key]
        peers = tuple(sorted(other for other in by_node if other and other != node))
        value = 1.0 if is_excerpt(self._store) else value * (ON_PEERS if peers else 1)
        if own := by_node.get(node):
            return Rarity(value, max(own.lines, 1), own.first_ts, own.interval, peers, self._certainty)
        return Rarity(value, peers=peers, certainty=self._certainty)

    def find(self, program: str, shape: Hashable) -> Sequence[ShapeHistory]:
        """Return the histories of a shape on all nodes, including those that begin after the focus."""
        return self._by_shape.get((program, shape), ())

    def _rate_alike(self, alike: Sequence[ShapeHistory]) -> float:
        pairs = [(Routine(self._log_begins[one.node, one.program], self._focus.onset), one) for one in alike]
        if any(routine.is_daily(history.quiet_days, history).is_yes for routine, history in pairs):
            return 0.0
        if any(routine.is_steady(history).is_yes for routine, history in pairs):
            return STEADY
        before = [history for history in alike if self._focus.was_well(history.first_ts)]
        is_repeated = len(alike) > 1 or any(history.last_ts - history.first_ts > BOOT_CHATTER_S for history in alike)
        occasions = {find_occasion(self._store, history.node, history.first_ts) for history in before}
        if is_repeated and occasions - {None, "later startup"}:
            return WHEN_ALL_WAS_WELL
        if any(history.quiet_days > 1 for history in alike):
            return SEEN_ON_OTHER_DAYS
        return SEEN_BEFORE if any(history.earlier for history in before) else 1.0


def list_troubled_days(focus: Focus) -> list[int]:
    """Return the days since 1970 that are not quiet: those of its moments, and of other incidents."""
    return sorted({int(at // DAY_S) for span in (*focus.troubled, *focus.windows) for at in span})
