"""Turn one source into events: blocks of bytes -> hits of the automaton -> header and template -> columns.

Lines are not objects.  A block is 1 to 3 MB of whole lines; the automaton finds the literals of all templates in it,
and only the lines with a hit are looked at.  What leaves is columns (lists of equal length), and the block's raw text,
compressed, for the store.
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property, partial
from hashlib import sha256
from io import BytesIO
from itertools import groupby, islice
from typing import IO, TYPE_CHECKING, NamedTuple

import numpy as np
import zstandard

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.blocks import BLOCK_BYTES, count_lines, find_line_bounds, read_blocks
from pcmklog.ingest.files.excerpts import MAX_EXCERPT_LINES
from pcmklog.ingest.files.markers import ALL_MARKERS, PIECE_BYTES, Marker
from pcmklog.ingest.files.other_logs import only_resembles_syslog
from pcmklog.ingest.files.scheduler_inputs import KnownTags
from pcmklog.ingest.files.workers import Workers, can_fork, count_processors, count_threads
from pcmklog.ingest.recovery import skipped
from pcmklog.ingest.recovery.chopped import MAX_RESTORED_BYTES, RESTORED_NOTE, MessageCompleter
from pcmklog.ingest.scanner.cut_records import read_divided
from pcmklog.ingest.scanner.frames import choose_cuts, combine_markers
from pcmklog.ingest.scanner.headers import LineTime
from pcmklog.ingest.scanner.lines import LineReader
from pcmklog.ingest.scanner.matcher import NO_HITS, Hits, cut_hits
from pcmklog.ingest.scanner.rows import BlockRows, count_year_turns
from pcmklog.ingest.shapes.rows import BlockCounters
from pcmklog.model import Block, Columns, FrameSecrets, ShapeRow
from pcmklog.parsers import Layout, apply_layout, clean_block, config
from pcmklog.parsers.cleanup import nul_bytes
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.parsers.sorting import LineClassification, classify_lines
from pcmklog.parsers.transform import Context

if TYPE_CHECKING:
    from pcmklog.ingest.recovery.quoted import QuotedMessageFinder
    from pcmklog.ingest.scanner.secrets import SecretCollector

NO_FIELD = compile_lazily(rb'\n(?![A-Z0-9_]++=|[ \t]*+"[\w.@-]++" ?:)(.+)')
"""A line that is no field of a journal record or of a JSON object."""
CLUSTER_WORD = compile_lazily(rb"pacemaker|corosync|crmd|pengine|lrmd|cib|attrd|stonith")
PROBES, PROBE_BYTES = 32, 160
FIRST_YEAR = 1000  # what is below counts turns of the year
MAX_JOBS = 4  # one process decompresses and stores, and keeps about that many busy
MAX_BACKLOG = 160  # blocks of about 3 MB, which keep a worker busy during the 40,000 short files of a sosreport
FIRST_LINES = 400
SAMPLED_LINES = 80  # lines of its beginning that tell a log
LARGE_BUNDLE_BYTES = 1 << 19  # bytes of a bundle as it is on the disk: 10 to 20 times as many when it is unpacked
HUGE_BUNDLE_BYTES = 12 << 20  # the same, from which the workers start at once
SINGLE_BLOCKS, JOINED_BLOCKS = 12, 3  # behind so many blocks of a source, so many are read as one
NO_LINES, NO_ROWS = LineClassification(0, 0, [], []), BlockRows()
MIN_BLOCKS_FOR_WORKERS = 12  # blocks that are read before other processes are worth their start


@dataclass
class SourceSummary:
    """What is known of a source in the end; `first` and `last` are (year or its turns, local seconds, zone)."""

    bytes: int = 0
    lines: int = 0
    parsed: int = 0
    continued: int = 0
    unknown: int = 0
    first_unknown: int = 0
    layout: str = ""
    written_at: float | None = None  # the file was written, in seconds since 1970
    quoted: bool = False  # whether it has messages without any header
    by_hand: bool = False  # whether somebody may have copied its lines
    remarks: tuple[str, ...] = ()  # what was taken off around its lines, in sentences
    limits: list[str] = field(default_factory=list)  # a sentence for each that a transform reached
    skipped_repairs: list[str] = field(default_factory=list)  # a sentence for each that the source was too long for
    cut_lines: int = 0
    impossible: int = 0  # lines that became rows, and whose timestamp no clock shows
    digest: str = ""  # of the compressed blocks: equal files are cut and compressed alike, and they are far shorter
    formats: Counter[str] = field(default_factory=Counter)  # of the lines that became rows
    sampled: Counter[str] = field(default_factory=Counter)  # of some lines of each block
    hosts: Counter[str] = field(default_factory=Counter)
    first: tuple[int, float, int | None] | None = None
    last: tuple[int, float, int | None] | None = None

    @property
    def format(self) -> str:
        """How the source is laid out, or else the header format of most of its lines; empty if there was none."""
        counts = self.formats or self.sampled
        return self.layout or (counts.most_common(1)[0][0] if counts else "")


class _Task(NamedTuple):
    """A block as it is in the file, and its text for reading where that differs; `begun` unless it is the first."""

    raw: bytes
    text: bytes | None
    begun: bool
    has_events: bool = True
    is_log: bool = True


class _Part(NamedTuple):
    """Some lines of a block: their text as they are in the file, compressed, and the last timestamp in them, if any."""

    lines: int
    frame: bytes
    markers: int
    last: LineTime | None
    secrets: FrameSecrets | None
    commands: Mapping[int, bytes] | None = None


class _TaskResult(NamedTuple):
    """What was made of a block."""

    parts: list[_Part]
    sorts: LineClassification
    found: BlockRows
    shapes: list[ShapeRow]


class Scanner:
    """Scans sources one after the other with the same automaton.

    Large ones are read by `jobs` processes (0: as many as there are processors, up to MAX_JOBS), which are forked now
    or never: only while this process has one thread.  `size` is that of the bundle, in bytes.
    """

    def __init__(
        self,
        catalog: Catalog,
        jobs: int = 1,
        size: int = LARGE_BUNDLE_BYTES,
        secrets: SecretCollector | None = None,
    ) -> None:
        self.secrets = secrets
        self.catalog = catalog
        self.reader = LineReader(catalog)
        self.counters = BlockCounters()
        self._known_tags = KnownTags()
        self.compress = zstandard.ZstdCompressor(level=1).compress
        self.jobs = jobs if jobs and can_fork() else min(MAX_JOBS, count_processors())
        several = size >= LARGE_BUNDLE_BYTES and self.jobs > 1 and count_threads() == 1
        self._workers: Workers[_Task, _TaskResult] | None = Workers(self.read_task, self.jobs) if several else None
        self._blocks_alone = 0 if size >= HUGE_BUNDLE_BYTES else MIN_BLOCKS_FOR_WORKERS

    @cached_property
    def completer(self) -> MessageCompleter:
        """Completes lines that were cut."""
        return MessageCompleter(self.catalog, self.reader.heads)

    @cached_property
    def quotes(self) -> QuotedMessageFinder:
        """Finds messages in sentences."""
        from pcmklog.ingest.recovery.quoted import QuotedMessageFinder  # noqa: PLC0415 - only a text without log lines needs it

        return QuotedMessageFinder(self.reader)

    def looks_like_a_log(self, text: bytes) -> bool:
        """Return whether at least a tenth of a sample of the first lines, once unwrapped, have a known header."""
        first = clean_block(b"\n".join([*text.split(b"\n", FIRST_LINES)[:FIRST_LINES], b""]))
        lines = [line for line in first.split(b"\n") if line.strip()]
        lines = lines[:: max(1, len(lines) // SAMPLED_LINES)]
        known = sum(
            self.reader.heads.has_header(line, 0, len(line)) and not only_resembles_syslog(line) for line in lines
        )
        return known > 0 and known * 10 >= len(lines)

    def submit_log(
        self, stream: IO[bytes], summary: SourceSummary, layout: Layout, store: Callable[[Block], None]
    ) -> None:
        """Read a log to its end, and call `store` with each block; `summary` is brought up to that block.

        The last blocks may come during later calls, so that the workers have tasks while the next file is opened.
        """
        scan = _SourceScan(self, summary, layout)

        def take(result: _TaskResult) -> None:
            for block in scan.make_blocks(result):
                store(block)

        for task in _merge_tasks(scan.make_tasks(stream)):
            self._submit(task, take)

    def scan_scheduler_input(self, stream: IO[bytes], summary: SourceSummary, limit: int) -> Iterator[Block]:
        """Yield the raw text of an input up to `limit` bytes; lines that an earlier one had are not searched."""
        for block in read_blocks(stream, summary):
            if summary.bytes > limit:
                return
            markers, secrets = self._search_text(self._known_tags.select_new(block))
            lines = count_lines(block)
            yield Block(summary.lines + 1, lines, self.compress(block), {}, markers, secrets, [])
            summary.lines += lines

    def call_after(self, action: Callable[[], None]) -> None:
        """Call a function as soon as all logs that were submitted so far are stored."""
        if self._workers is None:
            action()
        else:
            self._workers.call_after(action)

    def wait(self) -> None:
        """Finish all logs that were submitted."""
        if self._workers is not None:
            self._workers.wait()

    def submit_text(
        self, stream: IO[bytes], summary: SourceSummary, store: Callable[[Block], None], limit: int | None = None
    ) -> None:
        """Read a file without events to its end, and call `store` with its raw text, now or during later calls.

        One without a `limit` on the bytes that are stored is the log of another program, whose lines are counted.
        """
        digest = sha256()
        summary.digest = digest.hexdigest()

        def take(result: _TaskResult, *, is_kept: bool) -> None:
            (part,) = result.parts
            digest.update(part.frame)
            if is_kept:
                store(Block(summary.lines + 1, part.lines, part.frame, {}, part.markers, part.secrets, result.shapes))
            summary.lines, summary.digest = summary.lines + part.lines, digest.hexdigest()

        for number, block in enumerate(read_blocks(stream, summary)):
            task = _Task(block, None, begun=number > 0, has_events=False, is_log=limit is None)
            self._submit(task, partial(take, is_kept=limit is None or summary.bytes <= limit))

    def _submit(self, task: _Task, take: Callable[[_TaskResult], None]) -> None:
        # The markers of a short text depend on the lines that its process has seen.
        is_long = len(task.raw) > PIECE_BYTES
        if is_long:
            self._blocks_alone -= 1  # the workers are used once there were enough blocks to be worth their start
        if is_long and self._workers is not None and self._blocks_alone < 0:
            self._workers.submit(task, take)
        else:
            self.call_after(partial(take, self.read_task(task)))

    def allow_backlog(self) -> None:
        """Let blocks wait for the workers, so that these have work while many short files are read here."""
        if self._workers is not None:
            self._workers.allow_backlog(MAX_BACKLOG)

    def scan_short_text(self, text: bytes, summary: SourceSummary) -> Iterable[Block]:
        """Return at once what `submit_text` stores of a short text without NUL; a sosreport has tens of thousands."""
        digest, blocks = sha256(), []
        for raw in [text] if text.endswith(b"\n") else read_blocks(BytesIO(text), summary):
            part = self._read_text(raw)
            digest.update(part.frame)
            blocks.append(Block(summary.lines + 1, part.lines, part.frame, {}, part.markers, part.secrets, []))
            summary.lines += part.lines
        summary.bytes, summary.digest = len(text), digest.hexdigest()
        return blocks

    def close(self) -> None:
        """Stop the worker processes."""
        if self._workers is not None:
            self._workers.close()
            self._workers = None

    def read_task(self, task: _Task) -> _TaskResult:
        """Read one block; the result depends on that block alone, whichever process does it."""
        raw, text, begun, has_events, is_log = task
        if not has_events:
            counter = self.counters.choose(len(raw)) if is_log else None
            return _TaskResult([self._read_text(raw)], NO_LINES, NO_ROWS, counter.count(raw) if counter else [])
        twins = None
        if _is_mostly_of_host(block := raw if text is None else text):
            twins, hits, raw_hits = self.reader.clean_twins(block)
            block, starts, ends = twins.block, twins.starts, twins.ends
        else:
            block, hits, raw_hits = self.reader.clean(block)
            starts, ends = find_line_bounds(block)
        self.reader.heads.reset_order()
        sorts = classify_lines(block, starts, ends, self.reader.heads.has_header, begun=begun)
        sample = self.reader.heads.sample_lines(block, starts, ends)
        counter = self.counters.choose(len(raw), (parts.header.name for *_, parts in sample if parts.header))
        kinds = (counter.sort_twins(twins) if twins else counter.sort(block, starts, ends)) if counter else None
        if reset := _mark_reset(raw):
            found = read_divided(self.reader, block, excerpt=not begun)
        else:
            found = self.reader.read(block, hits, starts, ends, excerpt=not begun, kinds=kinds)
        shapes = counter.count_sorted(kinds) if counter and kinds else []
        headerless = sorts.headerless if begun or len(raw) > BLOCK_BYTES // 2 else []  # a small log is searched whole

        def join_headerless(first: int, stop: int) -> bytes:
            lines = headerless[bisect_left(headerless, first) : bisect_left(headerless, stop)]
            return b"".join(block[starts[line] : ends[line] + 1] for line in lines)

        if text is not None:  # what was rewritten may have lost a marker
            others = _join_other_lines(raw, starts == ends, headerless) if begun or len(raw) > BLOCK_BYTES // 2 else b""
            pasted = _find_pasted(join_headerless(0, len(ends)) + others)
            signs = int(ALL_MARKERS) | pasted | reset
            part = _Part(len(ends), self.compress(raw), signs, found.last, self._find_secrets(raw, None))
            return _TaskResult([part], sorts, found, shapes)
        marked = self.reader.select_marker_hits(raw, raw_hits)
        markers, words = self.reader.find_markers(raw, marked), self.reader.select_secret_words(marked)
        if twins and block is raw and self.secrets:
            words = self.secrets.sieve_twins(raw, words, twins.find_originals(words[1]))
        stops = ends if block is raw else find_line_bounds(raw)[1]
        commands = sorted({*stops.searchsorted(self.reader.select_commands(marked)).tolist()})
        parts, begin, before = [], 0, 0
        for line in (*choose_cuts(stops, markers), len(stops)):
            end = int(stops[line - 1]) + 1
            last = self.reader.heads.find_last_time(block, starts[before:line], ends[before:line])
            part_signs = combine_markers(markers, begin, end) | _find_pasted(join_headerless(before, line))
            piece = raw[begin:end]
            secrets = self._find_secrets(piece, None if reset else cut_hits(words, begin, end))
            own = commands[bisect_left(commands, before) : bisect_left(commands, line)]
            texts = {at - before: raw[stops[at - 1] + 1 if at else 0 : stops[at] + 1] for at in own}
            parts.append(_Part(line - before, self.compress(piece), part_signs | reset, last, secrets, texts))
            begin, before = end, line
        return _TaskResult(parts, sorts, found, shapes)

    def _read_text(self, raw: bytes) -> _Part:
        markers, secrets = self._search_text(raw)
        return _Part(count_lines(raw), self.compress(raw), markers, None, secrets)

    def _search_text(self, raw: bytes) -> tuple[int, FrameSecrets | None]:
        """Return the markers and the secrets of a text without events."""
        find_hits = self.reader.find_marker_hits if len(raw) > BLOCK_BYTES // 2 else self.reader.matcher.find_hits
        hits, reset = self.reader.select_marker_hits(raw, find_hits(raw)), _mark_reset(raw)
        markers = combine_markers(self.reader.find_markers(raw, hits), 0, len(raw)) if hits is not NO_HITS else 0
        secrets = self._find_secrets(raw, None if reset else self.reader.select_secret_words(hits))
        return markers | reset, secrets

    def _find_secrets(self, raw: bytes, words: Hits | None) -> FrameSecrets | None:
        """Search a frame as it will be quoted; one with a run of NUL has to come without `words`."""
        return self.secrets.find(raw if words else nul_bytes.replace_runs(raw), words) if self.secrets else None


class _SourceScan:
    """The state of one source while it is read: what runs on from block to block."""

    def __init__(self, scanner: Scanner, summary: SourceSummary, layout: Layout) -> None:
        self.layout = layout
        self.scanner = scanner
        self.summary = summary
        self.month = 0
        self.year = 0
        self.last_time: tuple[int, float, int | None] | None = None
        self.digest = sha256()
        summary.digest = self.digest.hexdigest()

    def make_blocks(self, result: _TaskResult) -> Iterator[Block]:
        """Yield the blocks of the next result, and bring the summary up to each."""
        summary = self.summary
        parts, sorts, found, shapes = result
        self._count_lines(sorts)
        before, turns = summary.last, self._count_turns(found)
        columns = self._continue_columns(found, summary.lines + 1, turns)
        if summary.by_hand and not summary.lines and sum(part.lines for part in parts) > MAX_EXCERPT_LINES:
            summary.skipped_repairs += skipped.find_edited_message(columns, self.scanner.reader.edited)
        last = summary.last
        for number, part in enumerate(parts, 1):
            self.digest.update(part.frame)
            if number == len(parts):
                summary.last = last
            elif timestamp := part.last:
                turned = turns + count_year_turns(found.months[0], timestamp.month)
                before = summary.last = timestamp.year or turned, timestamp.local, timestamp.zone
            else:
                summary.last = before or summary.first
            counts = shapes if number == 1 else ()
            yield Block(
                summary.lines + 1, part.lines, part.frame, columns, part.markers, part.secrets, counts, part.commands
            )
            columns = {}
            summary.lines += part.lines
        summary.digest = self.digest.hexdigest()

    def make_tasks(self, stream: IO[bytes]) -> Iterator[_Task]:
        """Yield the tasks of the source, whose results `make_blocks` needs in the same order."""
        begun, size = False, 0
        summary = self.summary
        if summary.quoted:
            for raw in read_blocks(stream, summary):
                yield _Task(raw, self.scanner.quotes.convert_block(raw, summary.written_at), begun=True)
            return
        layout, context = self.layout, Context(summary.written_at, limits=summary.limits)
        summary.layout, summary.remarks = next(iter(layout.names), ""), layout.notes
        for raw, text in apply_layout(layout, read_blocks(stream, summary), strip_terminal_codes, context):
            size += len(text)
            if "chopped" in layout.names:
                text = self.scanner.completer.complete_cut_lines(text)  # noqa: PLW2901
            elif size < MAX_RESTORED_BYTES and (whole := self.scanner.completer.restore_messages(text)) != text:
                text, summary.remarks = whole, (*layout.notes, RESTORED_NOTE)  # noqa: PLW2901
            if summary.by_hand and not begun:
                summary.skipped_repairs += skipped.find_damaged_lines(text, self.scanner.completer)
            yield _Task(raw, None if text == raw else text, begun)
            begun = True

    def _count_lines(self, sorts: LineClassification) -> None:
        """Add the counts of parsed, continued and unknown lines to the summary."""
        summary = self.summary
        if sorts.unknown and not summary.first_unknown:
            summary.first_unknown = summary.lines + sorts.unknown[0] + 1
        summary.parsed += sorts.parsed
        summary.continued += sorts.continued
        summary.unknown += len(sorts.unknown)

    def _continue_columns(self, found: BlockRows, first_line: int, turns: int) -> Columns:
        """Return the columns of a block with line numbers, years and timestamps continued from the last."""
        summary = self.summary
        summary.formats += found.formats
        summary.sampled += found.sampled
        summary.hosts += found.hosts
        summary.impossible += found.impossible
        before = self.last_time
        for line_time in (found.first, found.last):
            if line_time is not None:
                self.last_time = line_time.year or self.year, line_time.local, line_time.zone
                summary.first = summary.first or (line_time.year or turns, line_time.local, line_time.zone)
                summary.last = self.last_time
        columns = found.columns
        if not columns:
            return {}
        years = np.array(columns["year"])
        columns["line"] = (np.array(columns["line"]) + first_line).tolist()
        columns["year"] = np.where(years < FIRST_YEAR, years + turns, years).tolist()
        if before is not None and columns["local"][0] is None:
            _carry_timestamp(columns, before)
        return columns

    def _count_turns(self, found: BlockRows) -> int:
        """Return how often the year had turned at the block's first timestamp, and advance to its last."""
        first, last = found.months
        turns = self.year
        if first:
            turns += count_year_turns(self.month, first)
            self.month, self.year = last, turns + found.turns
        return turns


def _is_mostly_of_host(block: bytes) -> bool:
    """Return whether a block is large, and few of its lines seem to be the cluster's; this only affects the speed."""
    if len(block) < BLOCK_BYTES // 2:
        return False
    places = range(0, len(block), len(block) // PROBES)
    return sum(CLUSTER_WORD.search(block, at, at + PROBE_BYTES) is not None for at in places) * 4 < PROBES


def _join_other_lines(raw: bytes, emptied: np.ndarray, headerless: list[int]) -> bytes:
    """Return the lines of a transformed block that gave no record and are no field of one, as the file has them."""
    data = np.frombuffer(raw, np.uint8)
    lengths = np.diff(np.flatnonzero(data == ord("\n")), prepend=-1)
    if len(lengths) != len(emptied):
        return raw
    wanted = emptied.copy()
    wanted[headerless] = True
    return b"".join(line + b"\n" for line in NO_FIELD.findall(b"\n" + data[wanted.repeat(lengths)].tobytes()))


def _mark_reset(raw: bytes) -> int:
    return int(Marker.RESET) if nul_bytes.has_run(raw) else 0


def _find_pasted(lines: bytes) -> int:
    """Return the markers of status output and of configuration in lines that are no log records."""
    if not lines:
        return 0
    from pcmklog.parsers import status  # noqa: PLC0415 - an ordinary log does not need it

    return int(Marker.STATUS) * status.begins_output(lines) | int(Marker.CONFIG) * config.begins_in(lines)


def _merge_tasks(tasks: Iterator[_Task]) -> Iterator[_Task]:
    """Merge the blocks of a large log to save per-block work; a transformed block is one frame and stays small."""
    yield from islice(tasks, SINGLE_BLOCKS)
    for as_written, run in groupby(tasks, lambda task: task.text is None):
        while some := [*islice(run, JOINED_BLOCKS if as_written else 1)]:
            yield some[0]._replace(raw=b"".join(task.raw for task in some))


def _carry_timestamp(columns: Columns, before: tuple[int, float, int | None]) -> None:
    """Give the first lines of a block that have no timestamp that of the previous line."""
    timestamps = columns["local"]
    bare = next((row for row, timestamp in enumerate(timestamps) if timestamp is not None), len(timestamps))
    for name, value in zip(("year", "local", "zone"), before, strict=True):
        columns[name][:bare] = [value] * bare
