"""Turn one block of lines into rows; only the lines in which the automaton finds a literal are parsed.

What a block gives depends on the block alone, so that blocks can be read by several processes; what runs on from block
to block (the year, the last timestamp, line numbers) is put right where they come together (`scan.py`).
"""

import json
import re
from collections.abc import Mapping
from functools import cached_property, lru_cache
from itertools import repeat
from typing import TYPE_CHECKING

import numpy as np

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.catalog import Catalog, Template, is_plain
from pcmklog.ingest.files.excerpts import MAX_EXCERPT_LINES
from pcmklog.ingest.files.markers import (
    CASELESS,
    EXACT,
    HARMLESS,
    MARKER_BITS,
    PIECE_BYTES,
    REPEATED,
    SECRET_WORDS,
    Marker,
    SeenLines,
)
from pcmklog.ingest.recovery import plain_words
from pcmklog.ingest.recovery.edited import EditedMessageMatcher
from pcmklog.ingest.scanner.headers import (
    HOSTED_SUBSYSTEMS,
    Head,
    HeadParser,
    HeadWithPid,
    LineParts,
    LineTime,
    classify_timestamps,
    find_timestamp_ends,
    may_emit,
    name_daemon,
)
from pcmklog.ingest.scanner.matcher import NO_HITS, Hits, Matcher
from pcmklog.ingest.scanner.rows import MAX_MESSAGE_BYTES, BlockRows, LineBounds, Row, decode_message, fill_columns
from pcmklog.ingest.scanner.template_matches import PlacedMatch, TemplateMatch, TemplatesByLiteral, rank_match
from pcmklog.ingest.shapes.logins import MANY_LOGINS, MANY_REPEATS, OF_STACK, ROUTINE_KINDS, STEP_KINDS, choose_logins
from pcmklog.parsers import clean_block, daemons, formats
from pcmklog.parsers.chain import clean_if_marked, list_cleaning_marks

if TYPE_CHECKING:
    from pcmklog.ingest.shapes.counter import SortedLines
    from pcmklog.ingest.shapes.twins import Twins, TwinSearch

BEFORE_MESSAGE = (b": ", b"] ", b") ", b"  ")
# A line that carries one of these is worth a look even if no template knows it: errors and warnings not recognised.
LEVEL_WORDS = (b"emerg", b"alert", b"crit", b"error", b"warning")
SEVERE = tuple(word + b": " for word in (*LEVEL_WORDS, b"EMERG", b"ALERT", b"CRIT", b"ERROR", b"WARN", b"WARNING"))
SEVERE += tuple(b"corosync" + gap + word for gap in (b" ", b"") for word in LEVEL_WORDS)
SEVERE += tuple(b"<%s> " % word for word in (*LEVEL_WORDS[:3], b"err", b"warning"))  # rgmanager until RHEL 5
SEVERE += (b":emerg :", b":alert :", b":crit  :", b":err   :")  # `dmesg -x`
SEVERE_LEVELS = frozenset({"emerg", "alert", "crit", "error", "warning"})
AGENT = compile_lazily(r"(?P<agent>[\w.-]+)\((?P<rsc>[^()\s]+)\)")  # how a resource agent logs: `apache(web)`
COMPLAINT = "agent.complained"
UNEXPLAINED = "log.unexplained"
# Agents name their functions after operations: `ERROR: pgsql_promote: ...`
TASK = compile_lazily(rb"\w_(start|stop|promote|demote|monitor|migrate_to|migrate_from):[ \t]*\Z")
IS_COMMAND = np.array(MARKER_BITS) == Marker.COMMAND
DIGIT = compile_lazily(rb"\d")
MAX_FUNCTION_BYTES = 60
LONG_LINE_BYTES, MAX_LONG_LINE_HITS = 1 << 16, 32
MAX_CACHED_TEXTS = 10_000  # texts whose templates are remembered: most messages of a large log were there before
RowValues = tuple[Head, int | None, str, int, str, str, str] | None  # a row behind its place, if a template gives one


class LineReader:
    """Reads blocks with one automaton, which is made once."""

    def __init__(self, catalog: Catalog) -> None:
        literals, numbers, leading, words = catalog.index
        self.severe_from = len(literals)
        self.marks_from = self.severe_from + len(SEVERE)
        self.templates = TemplatesByLiteral(catalog.templates, numbers)
        # Where a message begins with its literal, it is not looked for in the middle of others.
        self.only_leading = np.array(leading, bool)
        # A word that is followed by a blank in all its templates is not looked at inside a longer word.
        self.words = np.array(words, bool)
        self.lengths = np.array([len(literal) for literal in (*literals, *SEVERE)])
        self.signs_from = self.marks_from + len(list_cleaning_marks())
        samples = (_make_sample_line(template) for template in catalog.templates if template.sample)
        self.matcher = Matcher([*literals, *SEVERE, *list_cleaning_marks(), *EXACT], CASELESS, samples=samples)
        self._literals = literals
        self.may_give_row = lru_cache(MAX_CACHED_TEXTS)(self._may_give_row)
        self.heads = HeadParser(formats())
        self.seen = SeenLines()
        self.edited = EditedMessageMatcher(catalog.templates)
        self.known: dict[
            tuple[int, bytes], list[TemplateMatch]
        ] = {}  # by the number of a literal, and the text from it on
        self.cached_rows: dict[
            tuple[int, int, bytes], RowValues
        ] = {}  # by style, number of candidates, and the line behind its timestamp

    def clean(self, block: bytes) -> tuple[bytes, Hits, Hits]:
        """Clean a block; return it with the hits of the automaton in it, and those in the block as it was."""
        hits = self.matcher.find_hits(block)
        clean = self._apply_cleaning(block, hits)
        return clean, hits if clean == block else self.matcher.find_hits(clean), hits

    def clean_twins(self, block: bytes) -> tuple[Twins, Hits, Hits]:
        """Do what `clean` does, but return the clean block with its twins; that is quicker where lines recur."""
        raw_hits, twins = self._twin_search.search(block)
        clean = self._apply_cleaning(block, raw_hits)
        hits, twins = (raw_hits, twins) if clean == block else self._twin_search.search(clean)
        return twins, hits, raw_hits

    def _apply_cleaning(self, block: bytes, hits: Hits) -> bytes:
        is_marked = ((hits[0] >= self.marks_from) & (hits[0] < self.signs_from)).any()
        return clean_if_marked(block) if is_marked else clean_block(block, marked=False)

    @cached_property
    def _twin_search(self) -> TwinSearch:
        from pcmklog.ingest.shapes.twins import TwinSearch  # noqa: PLC0415 - only for a large log

        literals = *self._literals, *list_cleaning_marks(), *EXACT, *CASELESS, *map(bytes.upper, CASELESS)
        return TwinSearch(self.matcher, filter(DIGIT.search, literals))

    def find_marker_hits(self, block: bytes) -> Hits:
        """Return the hits of the markers alone, which is three times as fast, with their numbers among all literals."""
        numbers, ends = self._marker_matcher.find_hits(block)
        return numbers + self.signs_from, ends

    @cached_property
    def _marker_matcher(self) -> Matcher:
        return Matcher([*EXACT], CASELESS)

    def match_templates(self, literal: int, text: bytes) -> list[TemplateMatch]:
        """Match and cache the templates of a literal against a text that begins with it."""
        found, plain = [], is_plain(text)
        for behind, before, near, template in self.templates[literal]:
            if text.find(behind) >= 0 and (match := (template.plain if plain else template.tail).match(text)):
                found.append(TemplateMatch(template, match, before, near=near))
                if not before:  # what is less specific is not asked any more
                    break
        if len(self.known) >= MAX_CACHED_TEXTS:
            self.known.clear()
        self.known[literal, text] = found
        return found

    def _may_give_row(self, program: str, literal: int) -> bool:
        """Return whether a literal may make a row of a line of this program; an empty name stands for any."""
        daemon = name_daemon(program.encode())
        if not daemon:
            return True
        if literal >= self.severe_from:
            return _classify_complaint(daemon) is not None
        return any(may_emit(template, daemon, HOSTED_SUBSYSTEMS[0]) for *_, template in self.templates[literal])

    def select_marker_hits(self, block: bytes, hits: Hits) -> Hits:
        """Return the hits of markers that are not HARMLESS, by their numbers in MARKER_BITS."""
        if not len(hits[0]) or not len(ours := np.flatnonzero(hits[0] >= self.signs_from)):
            return NO_HITS
        ours = ours[~np.fromiter(map(block.startswith, repeat(HARMLESS), hits[1][ours].tolist()), bool, len(ours))]
        return hits[0][ours] - self.signs_from, hits[1][ours]

    def find_markers(self, block: bytes, marker_hits: Hits) -> Mapping[int, int]:
        """Return what later stages have to look for, by the number of the PIECE_BYTES of the block."""
        found: dict[int, int] = {}
        numbers, ends = marker_hits
        if len(block) > PIECE_BYTES:  # one hit of each word in a piece is enough
            _, firsts = np.unique((ends - 1) // PIECE_BYTES * len(MARKER_BITS) + numbers, return_index=True)
            numbers, ends = numbers[firsts], ends[firsts]
        for number, end in zip(numbers.tolist(), ends.tolist(), strict=True):
            piece, marker = (end - 1) // PIECE_BYTES, MARKER_BITS[number]
            known = found.get(piece, 0)
            if known & marker:
                continue
            # A short text with the marker is read again for wrapped lines; in a long one it costs less than this test.
            if len(block) > PIECE_BYTES or number not in REPEATED or self.seen.is_new(block, end):
                found[piece] = known | marker
        return found

    @staticmethod
    def select_commands(marker_hits: Hits) -> np.ndarray:
        """Return the offsets of the last bytes of the markers of commands."""
        return np.asarray(marker_hits[1][IS_COMMAND[marker_hits[0]]] - 1)

    @staticmethod
    def select_secret_words(marker_hits: Hits) -> Hits:
        """Return the hits of SECRET_WORDS, by their numbers there."""
        if marker_hits is NO_HITS:
            return NO_HITS
        numbers = marker_hits[0] - (len(MARKER_BITS) - len(SECRET_WORDS))
        ours = numbers >= 0
        return numbers[ours], marker_hits[1][ours]

    def read(
        self,
        block: bytes,
        hits: Hits,
        starts: np.ndarray,
        ends: np.ndarray,
        *,
        excerpt: bool = False,
        kinds: SortedLines | None = None,
    ) -> BlockRows:
        """Return the rows of a clean block, whose lines stand at `starts` to `ends`; an `excerpt` is read leniently.

        Where the `kinds` of the lines are known, routine is skipped without a look at it.
        """
        failing = frozenset(range(len(starts)) if excerpt and len(starts) <= MAX_EXCERPT_LINES else ())
        return _BlockReader(self, block, starts, ends, kinds).read(hits, failing)


class _BlockReader:
    """The state of one block while it is read."""

    def __init__(
        self, reader: LineReader, block: bytes, starts: np.ndarray, ends: np.ndarray, kinds: SortedLines | None
    ) -> None:
        self.kinds = kinds
        self.reader = reader
        self.heads = reader.heads
        self.block = block
        self.data = np.frombuffer(block, np.uint8)
        self.starts = starts
        self.ends = ends
        self.found = BlockRows()
        self.rows: list[Row] = []
        self.severe: dict[int, list[int]] = {}  # by line: where words end that say that it is severe
        self.failing: frozenset[int] = frozenset()

    def read(self, hits: Hits, failing: frozenset[int]) -> BlockRows:
        """Return the rows; `failing` are lines that may speak of a failure in words that no template has."""
        found = self.found
        self.failing = failing
        self.heads.reset_order()
        literals, offsets = hits
        row_values = literals < self.reader.marks_from
        found.add_time(self.read_time(0))
        if row_values.any() or failing:
            self._read_hits((literals[row_values], offsets[row_values]))
        fill_columns(found, self.rows, self)
        if not self.rows and (host := self._find_host()):
            found.hosts[host] += 1
        found.add_time(self.heads.find_last_time(self.block, self.starts, self.ends))
        return found

    def _find_host(self) -> str:
        """Return the host of the first line if a cluster program wrote it; used for a block without events."""
        start, end = int(self.starts[0]), int(self.ends[0])
        head, _ = self.heads.get_head(self.block, self.heads.split_line(self.block, start, end), (start, start), 0)
        ours = AGENT.fullmatch(head.daemon) or daemons.get_family(head.daemon) not in ("", "system")
        return head.host if ours else ""

    def read_time(self, line: int) -> LineTime | None:
        """Return the timestamp of a line, whatever its format."""
        return self.heads.split_line(self.block, int(self.starts[line]), int(self.ends[line])).time

    def _read_hits(self, hits: Hits) -> None:
        """Try the templates whose literals were found, and read the matching lines in order."""
        candidates = self._match_hits(*hits) if self.kinds is None else self._match_beside_routine(hits, self.kinds)
        lines = np.array(sorted(candidates.keys() | self.severe.keys() | self.failing), int)
        starts = self.starts[lines]
        kinds = classify_timestamps(self.data, starts)
        columns = lines, starts, find_timestamp_ends(self.data, starts, kinds), self._find_stops(lines), kinds
        if len(self.reader.cached_rows) >= MAX_CACHED_TEXTS:
            self.reader.cached_rows.clear()
        for place in zip(*map(np.ndarray.tolist, columns), strict=True):
            line = place[0]
            if line in candidates and (row_values := self._read_line(place, candidates[line])):
                self.rows.append((place, *row_values))
            elif line in self.failing:
                self._read_excerpt_line(place)
            elif line in self.severe:
                self._read_unexplained(place)

    def _match_hits(self, literals: np.ndarray, offsets: np.ndarray) -> dict[int, list[PlacedMatch]]:
        """Note the severe words among some hits, and return by line the templates that match at the others."""
        is_severe = literals >= self.reader.severe_from
        severe = np.sort(offsets[is_severe])
        for line, end in zip(np.searchsorted(self.ends, severe).tolist(), severe.tolist(), strict=True):
            self.severe.setdefault(line, []).append(end)
        return self._match_literals(*self._filter_hits(literals[~is_severe], offsets[~is_severe]))

    def _find_own_hits(self, literals: np.ndarray, lines: np.ndarray, kinds: SortedLines) -> np.ndarray:
        """Return for each hit whether the program of its line may log its templates."""
        programs, of_hits = kinds.number_programs(lines)
        is_own = np.zeros((len(programs), self.reader.marks_from), bool)
        is_own[of_hits, literals] = True
        for program, literal in map(divmod, np.flatnonzero(is_own).tolist(), repeat(self.reader.marks_from)):
            is_own[program, literal] = self.reader.may_give_row(programs[program], literal)
        return np.asarray(is_own[of_hits, literals])

    def _filter_hits(self, literals: np.ndarray, offsets: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the literals that may begin a message, with their offsets."""
        begins = offsets - self.reader.lengths[literals]
        after = self.data[np.minimum(offsets, len(self.data) - 1)]
        apart = ~self.reader.words[literals] | (after == 32) | (after == 9) | (after == 35)
        literals, begins = literals[apart], begins[apart]
        if self._has_usual_headers:
            keep = self._may_begin_message(begins) | ~self.reader.only_leading[literals]
            literals, begins = literals[keep], begins[keep]
        return self._limit_long_lines(literals, begins)

    def _limit_long_lines(self, literals: np.ndarray, begins: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return only the first hits of a very long line, since the rest of the line is copied for each."""
        for line in np.flatnonzero(self.ends - self.starts > LONG_LINE_BYTES):
            inside = np.flatnonzero((begins >= self.starts[line]) & (begins < self.ends[line]))
            late = inside[np.argsort(begins[inside], kind="stable")[MAX_LONG_LINE_HITS:]]
            literals, begins = np.delete(literals, late), np.delete(begins, late)
        return literals, begins

    def _match_beside_routine(self, hits: Hits, kinds: SortedLines) -> dict[int, list[PlacedMatch]]:
        """Return what `_match_hits` does, but for the lines of logins and other routine that add nothing."""
        hit_lines = self.ends.searchsorted(hits[1])
        is_own = self._find_own_hits(hits[0], hit_lines, kinds)

        def match_lines(is_wanted: np.ndarray) -> dict[int, list[PlacedMatch]]:
            chosen = np.flatnonzero(is_wanted[hit_lines] & is_own)
            return self._match_hits(hits[0][chosen], hits[1][chosen])

        is_login = kinds.find_logins()
        is_repeat = kinds.find_inner_repeats(MANY_LOGINS, MANY_REPEATS) & ~is_login
        candidates = match_lines(~(is_login | is_repeat))
        is_skipped = is_repeat & kinds.find_kinds(self._list_quiet_kinds(candidates, kinds))
        candidates |= match_lines(is_repeat & ~is_skipped)
        is_frequent = kinds.find_frequent(MANY_REPEATS)
        events = [line for line, own in candidates.items() if not (is_frequent[line] and _name_kind(own) in STEP_KINDS)]
        is_kept = np.zeros(len(self.starts), bool)
        is_kept[choose_logins(self.data, self.starts, np.flatnonzero(is_login | is_skipped), events)] = True
        return candidates | match_lines(is_kept)

    def _list_quiet_kinds(self, candidates: Mapping[int, list[PlacedMatch]], kinds: SortedLines) -> list[int]:
        """Return the kinds of lines that only report a success of the host; none if anything else happened."""
        found = {line: _name_kind(matches) for line, matches in candidates.items()}
        if not STEP_KINDS.issuperset(found.values()):
            return []
        samples = {kinds.numbers.item(line): line for line, own in found.items() if own in ROUTINE_KINDS}
        texts = ((kind, self.block[self.starts[line] : self.ends[line]]) for kind, line in samples.items())
        return [kind for kind, text in texts if not OF_STACK.search(text.partition(b": ")[2])]

    def _find_stops(self, lines: np.ndarray) -> np.ndarray:
        """Return where these lines end, without a carriage return."""
        ends = self.ends[lines]
        stops: np.ndarray = ends - (self.data[np.maximum(ends - 1, self.starts[lines])] == ord("\r"))
        return stops

    def _match_literals(self, literals: np.ndarray, begins: np.ndarray) -> dict[int, list[PlacedMatch]]:
        """Return by line the most specific template that matches from each of its literals on.

        Most literals stand in messages of others, which this tells at the least cost: no header is parsed for them.
        """
        lines = np.searchsorted(self.ends, begins)
        order = np.lexsort((begins, literals, lines))
        lines = lines[order]
        columns = lines, literals[order], self.starts[lines], begins[order], self._find_stops(lines)
        block, known, learn = self.block, self.reader.known, self.reader.match_templates
        candidates: dict[int, list[PlacedMatch]] = {}
        needed = {literal: self.reader.templates.find_word_before(literal) for literal in set(literals.tolist())}
        for line, literal, start, begin, end in zip(*map(np.ndarray.tolist, columns), strict=True):
            if (word := needed[literal]) and block.rfind(word, start, begin) < 0:
                continue
            text = block[begin:end]
            found = known.get((literal, text))
            for candidate in learn(literal, text) if found is None else found:
                if before := candidate.before:
                    at = block.rfind(before, start, begin)
                    if at < 0 or (candidate.near and b" " in block[at:begin].rstrip()):
                        continue
                candidates.setdefault(line, []).append((candidate, begin))
                break
        return candidates

    def _try_next_template(self, candidate: TemplateMatch, begin: int, end: int) -> list[PlacedMatch]:
        """Match the next template of the same literal, after the first one was rejected."""
        for other in self.reader.templates.less[candidate.template.id]:
            if found := other.tail.match(self.block, begin, end):
                return [(TemplateMatch(other, found), begin)]
        return []

    @cached_property
    def _has_usual_headers(self) -> bool:
        """Whether messages of this block begin only behind `: `, `] `, `) ` or a tab.

        A sample of lines tells.  It saves looking at short literals in the middle of other messages.
        """
        usual_block = True
        for start, end, parts in self.heads.sample_lines(self.block, self.starts, self.ends):
            before = self.block[max(0, parts.outer - 2) : parts.outer]
            usual = before in BEFORE_MESSAGE or before[-1:] == b"\t"
            if parts.header is not None:
                self.found.sampled[parts.header.name] += 1
                usual_block &= not (start < parts.outer < end and (parts.bare or not usual))
        return usual_block

    def _may_begin_message(self, begins: np.ndarray) -> np.ndarray:
        """Tell for each offset whether it is at a line start, or behind a colon, bracket or tab.

        Where a log was copied without its tabs, messages stand right behind the colon of a function.
        """
        gap, before = self.data[begins - 1], self.data[begins - 2]
        colon = (before == 58) | (before == 93) | (before == 41) | (before == 32) | (before == 9)
        placed: np.ndarray = (begins < 2) | (gap == 10) | (gap == 9) | (gap == 58) | ((gap == 32) & colon)
        return placed

    def _read_line(self, place: LineBounds, candidates: list[PlacedMatch]) -> RowValues:
        """Return the row of a line by the most specific template that matches."""
        _, start, stop, end, style = place
        key, known = (style, len(candidates), self.block[stop:end]), self.reader.cached_rows
        if key in known:
            return known[key]
        parts, row_values, usual = None, None, end - stop <= MAX_MESSAGE_BYTES
        candidates.reverse()  # of equals the first is meant
        while candidates and not row_values:
            if len(candidates) > 1:
                candidates.sort(key=rank_match)
            candidate, begin = candidates.pop()
            template = candidate.template
            if template.leads:
                parsed = (
                    self.heads.parse_before(self.block, (start, stop, begin, end), style) if begin >= stop else None
                )
                meant = candidate if parsed and parsed[0].may_log(template) else None
            else:
                parts = parts or self.heads.split_line(self.block, start, end)
                parsed = self.heads.get_head(self.block, parts, (start, stop), style)
                whole = self._match_whole(template, parts, end) if parsed[0].may_log(template) else None
                meant = TemplateMatch(template, whole) if whole else None
            usual = usual and parsed is not None and parsed[0].usual
            if parsed and meant:
                row_values = (
                    *parsed,
                    template.kind,
                    template.id,
                    parsed[0].level or template.level,
                    *meant.message_and_fields,
                )
            else:
                candidates += self._try_next_template(candidate, begin, end)
        if usual:  # with another timestamp it tells the same
            known[key] = row_values
        return row_values

    def _match_whole(self, template: Template, parts: LineParts, end: int) -> re.Match[bytes] | None:
        """Match a template that does not begin with its literal."""
        block, pattern = self.block, template.pattern
        if template.anywhere:
            return pattern.search(block, parts.outer, end)
        match = pattern.match(block, parts.inner, end)
        if match is None and parts.outer != parts.inner:
            match = pattern.match(block, parts.outer, end)
        if match is None and parts.bare:
            match = pattern.match(block, parts.bare, end)
        return match

    def _read_excerpt_line(self, place: LineBounds) -> None:
        """Add the row of an excerpt's line that no template matches; `error: ` in it may be no level."""
        rows = len(self.rows)
        if not self._read_edited(place) and place[0] in self.severe:
            self._read_unexplained(place)
        if len(self.rows) == rows:
            self._read_plain_words(place)

    def _read_edited(self, place: LineBounds) -> bool:
        """Add the row of a message that somebody shortened or retyped; its wording proves no release."""
        _, start, stop, end, style = place
        parts = self.heads.split_line(self.block, start, end)
        parsed = self.heads.get_head(self.block, parts, (start, stop), style)
        texts = (decode_message(self.block, begin, end) for begin in sorted({parts.inner, parts.outer}))
        if found := self.reader.edited.find(parsed[0], texts):
            known, text, fields = found
            self.rows.append((place, *parsed, known.kind, -1, parsed[0].level or known.level, text, json.dumps(fields)))
        return found is not None

    def _read_unexplained(self, place: LineBounds) -> None:
        """Add the row of a severe line that no template matches."""
        _, start, stop, end, style = place
        found = self._parse_up_to_level(place)
        if found is not None:
            parsed, begin = found
        else:
            parts = self.heads.split_line(self.block, start, end)
            parsed, begin = self.heads.get_head(self.block, parts, (start, stop), style), parts.inner
        head, _ = parsed
        complaint = _classify_complaint(head.daemon) if head.level in SEVERE_LEVELS and head.known else None
        if complaint is not None:
            kind, fields = complaint
            if kind == COMPLAINT and (task := TASK.search(self.block[max(start, begin - MAX_FUNCTION_BYTES) : begin])):
                fields = json.dumps({**json.loads(fields), "task": task[1].decode()})
            self.rows.append((place, *parsed, kind, -1, head.level, decode_message(self.block, begin, end), fields))

    def _read_plain_words(self, place: LineBounds) -> None:
        """Add the row of an unknown line that reports a failure without a severe level."""
        _, start, stop, end, style = place
        parts = self.heads.split_line(self.block, start, end)
        parsed = self.heads.get_head(self.block, parts, (start, stop), style)
        head, agent = parsed[0], AGENT.fullmatch(parsed[0].daemon)
        begin = parts.inner if agent else parts.outer  # `INFO:` looks like a function
        if head.known and plain_words.is_failure(head.daemon, head.level, self.block[begin:end]):
            kind, fields = _classify_complaint(head.daemon) or (UNEXPLAINED, "{}")
            level = head.level or ("info" if agent else "warning")
            self.rows.append((place, *parsed, kind, -1, level, decode_message(self.block, begin, end), fields))

    def _parse_up_to_level(self, place: LineBounds) -> tuple[HeadWithPid, int] | None:
        """Return the head of a severe line and its message's offset, if its level comes last."""
        line, start, stop, end, style = place
        for begin in self.severe[line]:
            parsed = (
                self.heads.parse_before(self.block, (start, stop, begin, end), style)
                if style and begin >= stop
                else None
            )
            more = (
                parsed[0].more.match(self.block, begin, end) if parsed and parsed[0].usual and parsed[0].more else None
            )
            if parsed and more and not any(more.groupdict().get(part) for part in ("subsys", "sev")):
                return parsed, more.end()
        return None


def _name_kind(matches: list[PlacedMatch]) -> str:
    """Return the kind of event of the most specific match in a line."""
    return (matches[0] if len(matches) == 1 else max(matches, key=rank_match))[0].template.kind


def _make_sample_line(template: Template) -> str:
    """Return the sample of a template with a header, as a large log might have it."""
    writer = f"pacemaker-{next(iter(template.emitter), '')}  [{template.id}] ({template.function})"
    return f"Nov 22 07:20:39.236 node-1 {writer} \tinfo: {template.sample}"


@lru_cache(4096)
def _classify_complaint(daemon: str) -> tuple[str, str] | None:
    """Return kind and fields of an unknown message, if a cluster daemon or an agent logged it."""
    if agent := AGENT.fullmatch(daemon):
        return COMPLAINT, json.dumps(agent.groupdict())
    family = daemons.get_family(daemon)
    if family == "agents":
        return COMPLAINT, json.dumps({"agent": daemon})
    return (UNEXPLAINED, "{}") if family else None
