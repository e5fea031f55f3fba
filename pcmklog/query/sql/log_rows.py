"""The rows of the view `log` in batches, with their text or, at a fraction of the cost, without it."""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from pcmklog.query.search.found_lines import FoundLines, get_log_index, sort_lines
from pcmklog.query.search.log_search import Scope, search_logs
from pcmklog.query.search.needs import list_needs
from pcmklog.query.search.sieve import Sieve
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.privacy.standins import StandIns

Origin = tuple[str | None, str]
"""The node and the file of a line."""


class LinePlaces(NamedTuple):
    """When and where lines were written; `origin` is a number of `LogRows.origins`."""

    ts: np.ndarray
    origin: np.ndarray
    line: np.ndarray


class LogRows:
    """Reads the lines of a time range in order of time; `origins` numbers, from 1, those that were met.

    A line is left out if it cannot match all `patterns` once it is masked and has its `pseudonyms`.
    """

    def __init__(
        self, store: Store, since: float, until: float, patterns: Sequence[str] = (), pseudonyms: StandIns | None = None
    ) -> None:
        self._store, self._scope = store, Scope(since, until)
        self._sieve = Sieve(store, list_needs(patterns, pseudonyms))
        self.origins: dict[Origin, int] = {}

    def read(self, *, with_text: bool) -> Iterator[tuple[LinePlaces, list[str] | None]]:
        """Yield the lines with their texts, which are not masked, or with None."""
        for lines in sort_lines(self._store, search_logs(self._store, self._scope, self._sieve, with_text=with_text)):
            places = LinePlaces(lines.ts, self._number_origins(lines), lines.line)
            yield places, lines.text.tolist() if with_text else None

    def _number_origins(self, lines: FoundLines) -> np.ndarray:
        index, known = get_log_index(self._store), self.origins
        _, firsts, pairs = np.unique(lines.node * len(index.files) + lines.file, return_index=True, return_inverse=True)
        origins = [*zip(index.name_nodes(lines.node[firsts]), index.paths[lines.file[firsts]], strict=True)]
        for pair in np.argsort(firsts):
            known.setdefault(origins[pair], len(known) + 1)
        return np.asarray(np.array([known[origin] for origin in origins], np.int32)[pairs])
