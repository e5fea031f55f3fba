"""Find the daemon, pid and level of found lines.  A line without a header has those of the nearest header above it."""

from pcmklog.ingest.scanner.headers import NO_TIMESTAMP, Head, HeadParser, HeadWithPid
from pcmklog.parsers import formats
from pcmklog.query.search.found_lines import FoundLines, get_log_index
from pcmklog.store import Row, Store

LINES_ABOVE = 32  # that are read at once in search of a header


class HeadReader:
    """Serves one search.  The result for a line does not depend on which other lines were found."""

    def __init__(self, store: Store) -> None:
        self._store, self._index = store, get_log_index(store)
        self._parsers: dict[str, HeadParser] = {}
        self._last: dict[int, tuple[int, HeadWithPid]] = {}  # by source: the number of the last line, and its head

    def read_heads(self, lines: FoundLines) -> list[HeadWithPid]:
        """Return the head and the pid of each line."""
        heads = []
        for file, line, text in zip(lines.file.tolist(), lines.line.tolist(), lines.text.tolist(), strict=True):
            source = self._index.files[file]
            number = line - source.first_line + 1
            head = self._parse_line(source, text) or self._find_head_above(source, number)
            self._last[source.id] = number, head
            heads.append(head)
        return heads

    def _find_head_above(self, source: Row, number: int) -> HeadWithPid:
        top, head = self._last.get(source.id, (number, None))
        if head is None or top >= number:
            top, head = 0, (Head(), None)
        for last in range(number - 1, top, -LINES_ABOVE):
            for text in reversed(self._store.quote_lines(source.id, max(last - LINES_ABOVE, top) + 1, last)):
                if found := self._parse_line(source, text):
                    return found
        return head

    def _parse_line(self, source: Row, text: str) -> HeadWithPid | None:
        if log := self._index.services.get(source.id):
            stamped = log.split(text)
            return (Head(daemon=log.program, level=stamped[1].level), stamped[1].pid) if stamped else None
        if source.format not in self._parsers:  # the format of the file is tried first
            self._parsers[source.format] = HeadParser(sorted(formats(), key=lambda form: source.format != form.NAME))
        parser, line = self._parsers[source.format], text.encode("utf-8", "replace")
        parts = parser.split_line(line, 0, len(line))
        if parts.header is None:
            return None
        if parts.header is not parser.headers[0]:
            parser.reset_order()
        return parser.get_head(line, parts, (0, 0), NO_TIMESTAMP)
