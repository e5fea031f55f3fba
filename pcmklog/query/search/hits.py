"""Search the lines of a bundle as `show` prints them, so that a hit says nothing about what is hidden."""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain, islice
from math import inf
from typing import NamedTuple

import numpy as np

from pcmklog.bundle.files import SCHEDULER_INPUT
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import shorten
from pcmklog.ingest.time.raw_lines import find_chunks
from pcmklog.privacy.standins import StandIns
from pcmklog.query.line_copies import TIME_AND_HOST, CopyCounter
from pcmklog.query.search.chunk_texts import map_chunks
from pcmklog.query.search.found_lines import get_log_index, sort_lines
from pcmklog.query.search.log_search import Scope, search_logs
from pcmklog.query.search.needs import list_needs
from pcmklog.query.search.sieve import Sieve
from pcmklog.query.show.files import list_files
from pcmklog.query.show.reader import FileReader
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.report.privacy.secrets.known_values import fold_case
from pcmklog.report.wording import LOG_LINE, flatten_text
from pcmklog.state.host.logs.service_logs import PAGE_LINES, ServiceLog, find_service_logs
from pcmklog.store import Row, Store
from pcmklog.words import natural

BLANKS = compile_lazily(r"\s+")
BATCH_LINES = 250  # about a page
MAX_GAP = 8  # lines between two candidates that are masked with them, since each reading looks at the lines above
MARGIN = 100  # characters that a long line keeps of its beginning, and on each side of the match


class Hit(NamedTuple):
    """A line as it is cited and shown, and where it was found."""

    file: str
    line: int
    text: str
    origin: Candidate


class BundleSearch:
    """Searches one bundle; `clean` is the filter of all output.  `checkpoint` is called often, and may raise."""

    def __init__(self, store: Store, clean: Redactor, names: StandIns | None, checkpoint: Callable[[], None]) -> None:
        self._store, self._clean, self._names, self._checkpoint = store, clean, names, checkpoint
        self._reader = FileReader(store, Redactor(store) if names else clean)
        self._files = {file.source.id: file for file in list_files(store, {}, list)}

    def find(self, wanted: str, nodes: Sequence[str], times: tuple[float, float] | None) -> Iterator[Hit]:
        """Yield the log lines that have a text; without `times`, then also the lines of the other files."""
        pattern = r"\s+".join(map(re.escape, fold_text(wanted).split()))
        sieve = Sieve(self._store, list_needs([pattern], self._names))
        finder = CandidateFinder(self._store, sieve, nodes, self._checkpoint)
        candidates = finder.find_timed(*times or (-inf, inf))
        if wanted and not times:
            candidates = chain(candidates, finder.find_untimed())
        return _drop_copies(self._confirm(candidates, sieve, fold_text(wanted)))

    def _confirm(self, candidates: Iterator[Candidate], sieve: Sieve, wanted: str) -> Iterator[Hit]:
        while batch := [*islice(candidates, BATCH_LINES)]:
            texts = dict(self._read_masked(batch))
            for one in batch:
                text = texts.get((one.source, one.number))
                # Sifted again without its secrets: else a right guess would use up stand-ins, which can be seen.
                if text is None or not sieve.admits(text):
                    continue
                text = self._clean.text(text) if self._names else text
                if wanted in fold_text(text):
                    file = self._files[one.source]
                    yield Hit(self._clean.text(file.path), one.number + file.shown.first_line - 1, text, one)

    def _read_masked(self, batch: Iterable[Candidate]) -> Iterator[tuple[tuple[int, int], str]]:
        """Yield source and number of the lines that may be shown, with their text without secrets."""
        spans: list[list[int]] = []
        for source, number in sorted((one.source, one.number) for one in batch):
            if spans and spans[-1][0] == source and number - spans[-1][2] <= MAX_GAP:
                spans[-1][2] = number
            else:
                spans.append([source, number, number])
        for source, first, last in spans:
            self._checkpoint()
            if not self._reader.explain_refusal(file := self._files[source]):
                for number, text in enumerate(self._reader.read_lines(file, first, last), first):
                    yield (source, number), text


def fold_text(text: str) -> str:
    """Return a text as it is compared: in lower case, and with one blank for each run of white space."""
    return BLANKS.sub(" ", fold_case(text))


def format_hit(hit: Hit, wanted: str) -> str:
    """Return a hit on one line; a long text keeps its beginning and the match."""
    text, wanted = flatten_text(hit.text), fold_case(flatten_text(wanted))
    at = fold_case(text).find(wanted)
    if len(text) > LOG_LINE and at + len(wanted) + MARGIN > LOG_LINE and at > 2 * MARGIN:
        text = f"{text[:MARGIN]}…{text[at - MARGIN :]}"
    return f"{flatten_text(hit.file)}:{hit.line}  {shorten(text, max(LOG_LINE, len(wanted) + 3 * MARGIN))}\n"


def _drop_copies(hits: Iterable[Hit]) -> Iterator[Hit]:
    """Yield a node's message of one second as often as one log has it, and not again from a collector's extract."""
    counter, logged = CopyCounter(), set()
    for hit in hits:
        source, _, node, ts = hit.origin
        if ts is not None and TIME_AND_HOST.match(hit.text):
            logged.add(hit.text)
        if hit.text not in logged if ts is None else counter.add(source, node, ts, hit.text):
            yield hit


class Candidate(NamedTuple):
    """A line by its source and its number in that, from 1."""

    source: int
    number: int
    node: str | None
    ts: float | None = None


class CandidateFinder:
    """Serves one search of some `nodes`, or of all; `checkpoint` is called for each chunk."""

    def __init__(self, store: Store, sieve: Sieve, nodes: Sequence[str], checkpoint: Callable[[], None]) -> None:
        self._store, self._sieve, self._nodes, self._checkpoint = store, sieve, nodes, checkpoint

    def find_timed(self, since: float, until: float) -> Iterator[Candidate]:
        """Yield the log lines of a time range."""
        store, index, scope = self._store, get_log_index(self._store), Scope(since, until, self._nodes)
        batches = search_logs(store, scope, self._sieve, with_text=False, checkpoint=self._checkpoint)
        for lines in sort_lines(store, batches):
            columns = (column.tolist() for column in (lines.file, lines.line, index.name_nodes(lines.node), lines.ts))
            for file, line, node, ts in zip(*columns, strict=True):
                source = index.files[file]
                yield Candidate(source.id, line - source.first_line + 1, node, ts)

    def find_untimed(self) -> Iterator[Candidate]:
        """Yield all other lines; those of the scheduler's inputs, which are many and alike, come last."""
        store = self._store
        sources = {row.id: row for row in store.table("source") if not self._nodes or row.node in self._nodes}
        logs = {(log.source.node, log.source.digest): log for log in find_service_logs(store)}
        ends = {row.id: self._find_first_record(logs.get((row.node, row.digest))) for row in sources.values()}
        timed = {(chunk.source, chunk.first_line) for chunk in find_chunks(store, -inf, inf)}
        chunks = [
            chunk
            for chunk in store.table("chunk")
            if chunk.first_line < ends.get(chunk.source, 0)
            and (sources[chunk.source].same_as or chunk.source, chunk.first_line) not in timed
        ]
        found = sorted(self._sift(chunks), key=lambda pair: _rank_chunk(sources[pair[0].source], pair[0]))
        for chunk, numbers in found:
            for number in numbers[numbers < ends[chunk.source]].tolist():
                yield Candidate(chunk.source, number, sources[chunk.source].node)

    def _sift(self, chunks: Sequence[Row]) -> Iterator[tuple[Row, np.ndarray]]:
        """Yield the chunks that have admitted lines, with the numbers of those lines."""
        for chunk, indices in zip(chunks, map_chunks(self._store, chunks, self._sieve.find_lines), strict=True):
            self._checkpoint()
            if indices is None:
                yield chunk, np.arange(chunk.lines) + chunk.first_line
            elif len(indices):
                yield chunk, indices + chunk.first_line

    def _find_first_record(self, log: ServiceLog | None) -> float:
        """Return the number of the first line that has a time."""
        if log is None:
            return inf
        lines = (
            page * PAGE_LINES + line[0] + 1 for page in log.pages for line in log.read_timed_text(self._store, page)
        )
        return next(lines, inf)


def _rank_chunk(source: Row, chunk: Row) -> tuple[object, ...]:
    return bool(SCHEDULER_INPUT.search(source.path)), natural(source.path), source.id, chunk.first_line
