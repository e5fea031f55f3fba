"""Decide exactly which of the lines that a search has found the user asks for, whether they are recognised or not.

A pattern is matched with the line as it is shown, so that no filter can find a secret.  The header of a line gives
its daemon and level.  The line's event supplies the daemon if the header has none, and takes precedence for the level.
"""

import re
from collections.abc import Collection, Sequence
from functools import cached_property, reduce
from operator import and_
from typing import TYPE_CHECKING

import numpy as np
from duckdb import ColumnExpression as Column
from duckdb import ConstantExpression as Constant
from duckdb import Expression

from pcmklog.ingest.scanner.headers import NO_TIMESTAMP, Head, HeadParser, HeadWithPid
from pcmklog.parsers import formats
from pcmklog.query.search.found_lines import FoundLines, get_log_index
from pcmklog.query.timeline import fields
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.store import Row, Store
from pcmklog.timeline import Wanted

if TYPE_CHECKING:
    from pcmklog.query.timeline.filters import Filter

HEAD_FIELDS = frozenset(("daemon", "role", "subsystem", "pid", "level"))
TABLE = """
create or replace temp table asked_line (
  n integer, source integer, number bigint, node varchar, daemon varchar, subsystem varchar, pid bigint, level varchar,
  text varchar, file varchar, line bigint
)
"""
# The columns of `timeline.sql` that a filter can name.
FIELDS = f"""
select distinct on (a.n) a.n, a.node, a.text, a.file, a.line, coalesce(a.pid, r.pid) as pid,
  coalesce(nullif(a.daemon, ''), r.daemon, '') as daemon, coalesce(d.role, '') as role,
  coalesce(nullif(a.subsystem, ''), r.subsystem, '') as subsystem, coalesce(r.kind, '') as kind,
  {fields.write_severity("coalesce(nullif(r.level, ''), a.level)")} as severity
from asked_line a
left join raw_event r on r.source = a.source and r.line = a.number
left join daemon d on d.name = coalesce(nullif(a.daemon, ''), r.daemon)
"""  # noqa: S608 - our own text

LINES_ABOVE = 32  # that are read at once in search of a header


class LineFilter:
    """The names and filters of one search; `clean` is the filter of all output.

    Creating it raises PcmklogError if a filter is invalid.
    """

    def __init__(self, store: Store, wanted: Wanted, clean: Redactor | None) -> None:
        self._store, self._clean, self._index = store, clean, get_log_index(store)
        self._names = [name.lower() for name in wanted.about]
        self._heads = HeadReader(store)
        # Masking costs more than parsing, so the conditions that do not need the text are applied first.
        self._on_header: list[tuple[Expression, Collection[str]]] = []
        self._on_text: list[tuple[Expression, Collection[str]]] = []
        if wanted.daemons:
            self._on_header.append((fields.match_daemons(wanted.daemons), ["daemon"]))
        self.where: Filter | None = None
        if wanted.where:
            from pcmklog.query.timeline.filters import parse_filter  # noqa: PLC0415 - pyparsing is slow to import

            self.where = parse_filter(wanted.where)
            stage = self._on_text if "text" in self.where.fields else self._on_header
            stage.append((self.where.condition, self.where.fields))
        for operator, patterns in (("~", wanted.grep), ("!~", wanted.exclude)):
            self._on_text += ((fields.build_comparison("text", operator, [one]), ["text"]) for one in patterns)
        if wanted.min_severity:
            self._on_header.append((Column("severity") >= Constant(fields.parse_level(wanted.min_severity)), ["level"]))

    def apply(self, lines: FoundLines) -> FoundLines:
        """Return the wanted lines, still unmasked and in the same order."""
        if self._names and len(lines.ts):
            lines = self._select_by_names(lines)
        if self._on_header and len(lines.ts):
            lines = self._select(lines, self._on_header, ())
        if self._on_text and len(lines.ts):
            texts = lines.text.tolist()
            lines = self._select(lines, self._on_text, self._clean.texts(texts) if self._clean else texts)
        return lines

    def _select_by_names(self, lines: FoundLines) -> FoundLines:
        """Return the lines of nodes with one of the names, and those that mention one outside of their secrets."""
        nodes = self._index.name_nodes(lines.node).tolist()
        is_wanted = np.array([(node or "").lower() in self._names for node in nodes])
        rows = np.flatnonzero(~is_wanted)
        rows = rows[self._find_mentions(lines.text[rows].tolist())]
        if self._masker:
            rows = rows[self._find_mentions(self._masker.texts(lines.text[rows].tolist()))]
        is_wanted[rows] = True
        return lines.select(is_wanted)

    def _find_mentions(self, texts: Sequence[str]) -> np.ndarray:
        """Return for each text whether it has a name as `fields.make_name_pattern` finds it.

        What precedes a name is checked last, because an expression that begins with letters is ten times as fast.
        """
        names = map(re.escape, self._names)
        pattern = "|".join(rf"{name}(?<![\w.-]{name})(?=$|[^\w-]|_[a-z]+(?:_[a-z]+)*_\d)" for name in names)
        return np.fromiter(map(bool, map(re.compile(pattern).search, map(str.lower, texts))), bool, len(texts))

    @cached_property
    def _masker(self) -> Redactor | None:
        """Hides only the secrets, because the user gives true names even with `--redact`."""
        return Redactor(self._store) if self._clean and self._clean.replaces_names else self._clean

    def _select(
        self, lines: FoundLines, conditions: Sequence[tuple[Expression, Collection[str]]], texts: Sequence[str]
    ) -> FoundLines:
        """Return the lines that satisfy all conditions, each of which comes with the fields that it needs."""
        store, needed = self._store, {field for _, names in conditions for field in names}
        store.execute(TABLE)
        store.insert("asked_line", self._make_columns(lines, needed, texts))
        rows = store.connection.sql("from asked_line" if needed == {"text"} else FIELDS)
        found = rows.filter(reduce(and_, (condition for condition, _ in conditions))).project("n").fetchnumpy()
        return lines.select(np.sort(np.asarray(found["n"])))

    def _make_columns(self, lines: FoundLines, needed: set[str], texts: Sequence[str]) -> dict[str, Sequence[object]]:
        index = self._index
        sources, first_lines = np.array([(row.id, row.first_line) for row in index.files])[lines.file].T
        columns: dict[str, Sequence[object]] = {"n": range(len(lines.ts))}
        if "text" in needed:
            columns["text"] = texts
        if needed != {"text"}:
            columns |= {"source": sources.tolist(), "number": (lines.line - first_lines + 1).tolist()}
        places = {"node": index.name_nodes(lines.node), "file": index.paths[lines.file], "line": lines.line}
        columns |= {field: values.tolist() for field, values in places.items() if field in needed}
        if needed & HEAD_FIELDS:
            heads, pids = zip(*self._heads.read_heads(lines), strict=True)
            columns |= {field: [getattr(head, field) for head in heads] for field in ("daemon", "subsystem", "level")}
            columns["pid"] = pids
        return columns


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
