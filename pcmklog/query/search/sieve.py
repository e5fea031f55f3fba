"""Find with hyperscan the lines of a chunk that meet the needs of a search."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from threading import local
from typing import Any

import hyperscan
import numpy as np

from pcmklog.common.arrays import sort_distinct
from pcmklog.common.decoding import decode_part
from pcmklog.ingest.scanner.headers import HeadParser
from pcmklog.parsers import formats
from pcmklog.parsers.journal.fields import quote_entry
from pcmklog.query.search.chunk_texts import LineBlock
from pcmklog.query.search.needs import Need
from pcmklog.report.privacy.secrets.encodings import decode_audit_fields
from pcmklog.store import Row, Store

MAX_NEEDS = 4  # further needs would take longer to compile than they save
REST_OF_LINE = r"[^\n]*\n"  # makes hyperscan report each line once
FOLDED_LETTERS = r"\xc4[\xb0\xb1]|\xc5\xbf|\xe2\x84\xaa"
"""The letters beyond ASCII that have an ASCII letter as their other case: two forms of i, the long s and Kelvin."""
AUDIT_FIELD = r'(?:cmd=|proctitle(?:=|" ?: ?")| data=)[0-9a-f]{6}| argc='
"""A line with such a field is shown decoded if the field contains a secret."""
NO_LINES = np.empty(0, np.int64)


class LineMatcher:
    """Searches for groups of expressions in one pass.  Threads may share it."""

    def __init__(self, groups: Sequence[Sequence[str]], flags: int = 0) -> None:
        self._database = hyperscan.Database(mode=hyperscan.HS_MODE_BLOCK)
        expressions = [expression.encode("latin-1") for group in groups for expression in group]
        ids = [number for number, group in enumerate(groups) for _ in group]
        self._database.compile(expressions=expressions, ids=ids, flags=flags)
        self._groups = len(groups)
        self._thread = local()

    def find_lines(self, block: LineBlock) -> list[np.ndarray]:
        """Return for each group the indices of the lines in which a match ends, in order."""
        if not hasattr(self._thread, "scratch"):
            self._thread.scratch = hyperscan.Scratch(self._database)
        found: list[list[int]] = [[] for _ in range(self._groups)]

        def add_match(group: int, _start: int, end: int, _flags: int, _context: Any) -> None:
            found[group].append(end - 1)

        self._database.scan(block.text, match_event_handler=add_match, scratch=self._thread.scratch)
        return [_drop_repeats(np.searchsorted(block.bounds[1], ends)) if ends else NO_LINES for ends in found]


class Sieve:
    """Admits every line that meets all `needs`, and possibly some more.  Threads may share it."""

    def __init__(self, store: Store, needs: Iterable[Need] = ()) -> None:
        self._matchers: list[tuple[Need, LineMatcher]] = []
        for need in sorted(needs, key=lambda need: -need.weight)[:MAX_NEEDS]:
            with suppress(hyperscan.error):  # if an expression is too large, the exact condition decides alone
                self._matchers.append((need, _compile_need(need)))
        logs = (row.id for row in store.sources if row.format == "syslog-rfc5424")
        self._journals = {source for source in logs if store.is_binary_journal(source)}
        self._thread = local()

    def excludes(self, source: int) -> bool:
        """Return whether a source need not be read."""
        return any(source in need.excluded_sources for need, _ in self._matchers)

    def admits(self, line: str) -> bool:
        """Return whether a single line meets the needs, none of which may concern its header."""
        block = LineBlock(line.encode(errors="replace") + b"\n")
        return all(len(self._find_in_text(matcher, block)) for _, matcher in self._matchers)

    def find_lines(self, chunk: Row, block: LineBlock) -> np.ndarray | None:
        """Return the indices of the admitted lines of a chunk in order, or None if the sieve does not apply to it."""
        matchers = [(need, matcher) for need, matcher in self._matchers if chunk.source not in need.exempt_sources]
        if matchers and chunk.source in self._journals:
            block = LineBlock("\n".join(map(quote_entry, decode_part(block.text).split("\n"))).encode())
        admitted = None
        for need, matcher in matchers:
            found = self._find_by_header(matcher, block) if need.is_in_header else self._find_in_text(matcher, block)
            if (numbers := need.exempt_lines.get(chunk.source)) is not None:
                begin, end = np.searchsorted(numbers, (chunk.first_line, chunk.first_line + chunk.lines))
                found = sort_distinct(found, numbers[begin:end] - chunk.first_line)
            admitted = found if admitted is None else np.intersect1d(admitted, found, assume_unique=True)
            if not len(admitted):
                break
        return admitted

    def _find_in_text(self, matcher: LineMatcher, block: LineBlock) -> np.ndarray:
        found, encoded = matcher.find_lines(block)
        if not len(encoded):
            return found
        decoded = "".join(decode_audit_fields(decode_part(line)) for line in block.cut_lines(encoded))
        return sort_distinct(found, encoded[matcher.find_lines(LineBlock(decoded.encode()))[0]])

    def _find_by_header(self, matcher: LineMatcher, block: LineBlock) -> np.ndarray:
        """Return the lines with a match, and the lines without a header below a match or at the top of the chunk."""
        if not hasattr(self._thread, "heads"):
            self._thread.heads = HeadParser(formats())
        has_header, text = self._thread.heads.has_header, block.text
        (found,) = matcher.find_lines(block)
        if not len(found) and has_header(text, 0, text.find(b"\n")):
            return found
        starts, ends = block.bounds
        continued = []
        for above, stop in zip([-1, *found.tolist()], [*found.tolist(), len(ends)], strict=True):
            for index in range(above + 1, stop):
                if has_header(text, starts[index], ends[index]):
                    break
                continued.append(index)
        return sort_distinct(found, continued) if continued else found


def _compile_need(need: Need) -> LineMatcher:
    flags = hyperscan.HS_FLAG_CASELESS | hyperscan.HS_FLAG_MULTILINE
    expressions = [*(f"(?:{expression}){REST_OF_LINE}" for expression in need.expressions), FOLDED_LETTERS]
    if need.is_in_header:  # the expressions of log formats have look-arounds, which hyperscan can only approximate
        return LineMatcher([expressions], flags | hyperscan.HS_FLAG_PREFILTER)
    return LineMatcher([expressions, [AUDIT_FIELD]], flags)


def _drop_repeats(indices: np.ndarray) -> np.ndarray:
    return sort_distinct(indices) if len(indices) > 1 else indices
