"""Read a bundle into the store: open each file, classify it, and store its events, settings and text."""

import gc
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from dataclasses import replace
from functools import partial
from hashlib import sha256
from io import BytesIO
from itertools import groupby, islice, repeat
from typing import IO, TYPE_CHECKING, cast

from zstandard import frame_content_size

from pcmklog.bundle import LEFT_OUT, Bundle
from pcmklog.bundle.files import is_archived_cib, is_collected_non_log, is_text, may_hold_log
from pcmklog.bundle.limits import LimitNote, format_size
from pcmklog.bundle.unread import summarize_unread_logs
from pcmklog.database.store import Clock
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.cibs import CibCollector
from pcmklog.ingest.files.classify import PlainTexts, ScannedText, SourceKind, classify_source
from pcmklog.ingest.files.command_lines import get_command_lines
from pcmklog.ingest.files.floods import FloodGuard
from pcmklog.ingest.files.foreign_files import set_foreign_files_aside
from pcmklog.ingest.files.journal import JournalStream, is_journal
from pcmklog.ingest.files.locations import SOFTWARE_NOTE
from pcmklog.ingest.files.markers import Marker
from pcmklog.ingest.files.scheduler_inputs import parse_root_attributes
from pcmklog.ingest.files.source import HEAD_BYTES, MAX_CONFIG_BYTES, MAX_TEXT_BYTES, PeekableStream, Source
from pcmklog.ingest.scanner.scan import LARGE_BUNDLE_BYTES, Scanner, SourceSummary
from pcmklog.ingest.shapes.rows import ShapeWriter
from pcmklog.model import (
    READ_ERROR,
    STATUS_FORMAT,
    UNKNOWN_FORMAT,
    UNREAD_FILE,
    Block,
    ConfigResult,
    Member,
    Note,
    PcmklogError,
)
from pcmklog.parsers.chain import extract_records
from pcmklog.parsers.pasted import cib
from pcmklog.parsers.sampling import find_cluster_record
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.ingest.scanner.secrets import SecretCollector

MANY_UNKNOWN = 10  # lines, and a twentieth of the log
LINKED_CONFIGS = ("corosync.conf", "cluster.conf")
MAX_LINKED_CONFIGS = 256  # more than a cluster has nodes; further ones are only listed as links
BATCH_FILES = 200  # short files that go through each step together
COROSYNC_KEY = "corosync/authkey"
UNDECODED = (
    "It has NUL bytes in its text, as UTF-32 and UTF-16 without a byte order mark do. Convert it to UTF-8 with iconv."
)
COLLECTED_EXTRACTS = ("analysis.txt", "events.txt")
NAMED_LIKE_EXTRACT = "has the name of a summary that crm_report writes, so it is analysed only if you name it."
GC_THRESHOLD = 100_000  # allocations between two collections; a block of lines may make 50,000
NO_LOG = (
    "There is no cluster log in it: no message of Corosync, Pacemaker, CMAN, Heartbeat, DRBD, sbd or Proxmox VE, "
    "no output of their commands, and none of their configuration. "
    "Send the log of the time, for example the output of `journalctl -u corosync -u pacemaker`."
)
# What the list of files shows for a kind, as its format and as its note.
FORMATS = {SourceKind.STATUS: STATUS_FORMAT, SourceKind.OTHER_PROGRAM_LOG: "log of another program"}
NOTES = {
    SourceKind.QUOTED_MESSAGES: "It has no log lines. The messages of cluster daemons that it quotes were read.",
    SourceKind.OTHER_PROGRAM_LOG: "not read",
    SourceKind.UNKNOWN_LOG: "format not known",
    SourceKind.SOFTWARE: SOFTWARE_NOTE,
}
# The columns of the table `source`, with the values that they have for any plain text.
TEXT_ROW: dict[str, object] = {
    "id": None, "path": None, "role": "text", "format": None, "host": None, "bytes": 0, "lines": 0, "first_line": 1,
    "parsed": 0, "continued": 0, "unknown": 0, "classified": 0, "cut_lines": 0, "mtime": None, "digest": "",
    "same_as": None, "note": None, "first_year": None, "first_local": None, "first_zone": None,
    "last_year": None, "last_local": None, "last_zone": None,
}  # fmt: skip
Progress = Callable[[int, int], None]


class NoClusterLogError(PcmklogError):
    """The files were read and stored, but none is a log, configuration or status of a cluster."""


def read_bundle(
    bundle: Bundle,
    store: Store,
    catalog: Catalog,
    progress: Progress | None = None,
    jobs: int = 0,
    *,
    secrets: SecretCollector | None = None,
) -> None:
    """Read a bundle into the store.

    `progress` is called with the bytes that were read and the bytes in all; `jobs` is with how many processes large
    logs are read (0: what the machine has), and `secrets` searches all text that is stored.  Raises PcmklogError
    when the bundle holds no line of any cluster daemon.
    """

    def tick() -> None:
        if progress is not None:
            progress(bundle.bytes_read, bundle.bytes_total)

    scanner = Scanner(catalog, jobs, bundle.bytes_total or LARGE_BUNDLE_BYTES, secrets)
    reader = _Reader(store, scanner, tick)
    with closing(scanner), _reduced_gc():
        for member, by_hand, alone in _list_members(bundle):
            if bundle.kind == "sosreport":
                scanner.allow_backlog()
            reader.read(member, by_hand=by_hand, alone=alone)
            tick()
        reader.complete_pending()
        reader.read_linked_configs(bundle.links)
        reader.complete_pending()
    reader.finish(bundle)


def _list_members(bundle: Bundle) -> Iterator[tuple[Member, bool, bool]]:
    """Yield each member with `by_hand` and `alone`, which are described at `Source`.

    A short first file is held in memory until it is known whether another follows, so that a directory or archive with
    one excerpt is read like the excerpt itself.
    """
    members = iter(bundle)
    for first in islice(members, 1):
        by_hand, is_whole_input = bundle.kind == "logs", first.path == bundle.name
        if is_whole_input or not by_hand:
            yield first, by_hand, by_hand and is_whole_input
            break
        head = first.stream.read(HEAD_BYTES)
        if len(head) == HEAD_BYTES or is_journal(head):
            yield replace(first, stream=cast("IO[bytes]", PeekableStream(head, first.stream))), True, False
            break
        second = next(members, None)
        yield replace(first, stream=BytesIO(head), file=None), True, second is None
        if second is not None:
            yield second, bundle.kind == "logs", False
    for member in members:
        yield member, bundle.kind == "logs", False


@contextmanager
def _reduced_gc() -> Iterator[None]:
    """Run the garbage collector less often: lines make millions of objects, and hardly any form a cycle."""
    before = gc.get_threshold()
    gc.set_threshold(max(GC_THRESHOLD, before[0]), *before[1:])
    try:
        yield
    finally:
        gc.set_threshold(*before)


class _Reader:
    """Stores the files of one bundle in their order; a log may still be scanned while the next file is classified."""

    def __init__(self, store: Store, scanner: Scanner, tick: Callable[[], None]) -> None:
        self.tick = tick
        self.store = store
        self.scanner = scanner
        self.notes: list[Note] = []
        self.cibs = CibCollector(store)
        self.plain_texts = PlainTexts(scanner)
        self.rows: dict[str, list[object]] = defaultdict(list)
        self.shapes = ShapeWriter(store)
        self.config_texts: dict[str, bytes] = {}  # to which a link may lead, by path
        self.verdicts: dict[tuple[object, ...], bool] = {}  # see `Source`
        self.digests: dict[str, int] = {}
        self.short_files: list[tuple[Member, bytes]] = []  # of a collector, which wait for their batch
        self.count = 0  # also the id of the source that is being read
        self.named_paths: set[str] = set()  # of the files that the user named
        self.reason = ""  # why there may be no log

    def read(self, member: Member, *, by_hand: bool = False, alone: bool = False) -> None:
        """Read a member; `by_hand` and `alone` are described at `Source`."""
        head = member.stream.read(HEAD_BYTES)
        if member.is_named:
            self.named_paths.add(member.path)
        if by_hand or len(head) == HEAD_BYTES or is_journal(head):
            self._read_short_files()
            self._read_file(member, head, by_hand=by_hand, alone=alone)
        else:
            self.short_files.append((member, head))
            if len(self.short_files) >= BATCH_FILES:
                self._read_short_files()

    def complete_pending(self) -> None:
        """Store all that `read` has left for later."""
        self._read_short_files()
        self.scanner.wait()

    def _read_short_files(self) -> None:
        files, self.short_files = self.short_files, []
        for is_plain, run in groupby(files, lambda file: self.plain_texts.is_plain(file[0].path, file[1])):
            if is_plain:
                self._read_plain_texts(*zip(*run, strict=True))
            else:
                for member, content in run:
                    self._read_file(replace(member, stream=BytesIO()), content)  # its own is at its end, and closed

    def _read_file(self, member: Member, head: bytes, *, by_hand: bool = False, alone: bool = False) -> None:
        if is_journal(head):
            self._read_journal(member, head)
        else:
            stream, note = self._extract(member, head, by_hand=by_hand)
            self._read_source(Source(member, stream, self.scanner, by_hand, alone, self.verdicts), note)

    def read_linked_configs(self, links: Mapping[str, str]) -> None:
        """Read corosync.conf and cluster.conf again for each link to them: collectors link the files that are equal."""
        linked = {path: target for path, target in links.items() if path.endswith(LINKED_CONFIGS)}
        places = {path: place for place, path in enumerate(self.rows.get("path", ()))} if linked else {}
        for path, target in islice(linked.items(), MAX_LINKED_CONFIGS):
            if path not in places and (text := self.config_texts.get(target)):
                mtime = cast("float | None", self.rows["mtime"][places[target]])
                self.read(Member(path, len(text), mtime, BytesIO(text)))

    def _read_journal(self, member: Member, head: bytes) -> None:
        """Read a binary journal through journalctl, or list it as a binary file if that gives nothing."""
        binary = PeekableStream(head, member.stream)
        journal = JournalStream(binary, member.file, member.path)
        first = journal.read(HEAD_BYTES)
        self._read_source(Source(member, PeekableStream(first or head, journal), self.scanner))
        if journal.failure:
            self.scanner.wait()
            self.notes.append(
                Note(READ_ERROR if journal.has_system_error else UNREAD_FILE, member.path, journal.failure)
            )
            self.reason = self.reason or f"Nothing could be read from {member.path}. {journal.failure}"

    def _read_plain_texts(self, members: Sequence[Member], contents: Sequence[bytes]) -> None:
        texts = [*map(self.plain_texts.scan, contents)]
        numbers = range(self.count + 1, self.count + 1 + len(texts))
        self.count += len(texts)
        self.scanner.call_after(partial(self._store_plain_texts, numbers, members, texts))

    def _store_plain_texts(self, numbers: range, members: Sequence[Member], texts: Sequence[ScannedText]) -> None:
        for number, text in zip(numbers, texts, strict=True):
            for block in text.blocks:
                self._store_block(number, block)
        _, sizes, lines, digests = zip(*texts, strict=True)
        columns: dict[str, Iterable[object]] = {
            "id": numbers, "path": (member.path for member in members), "bytes": sizes, "lines": lines,
            "first_line": (member.first_line for member in members), "mtime": (member.mtime for member in members),
            "digest": digests, "same_as": map(self._find_original, numbers, digests, sizes, strict=False),
        }  # fmt: skip
        for name, value in TEXT_ROW.items():
            self.rows[name].extend(columns.get(name) or repeat(value, len(texts)))

    def _find_original(self, source: int, digest: str, size: int) -> int | None:
        """Return the earlier source with the same content, if there is one."""
        first = self.digests.setdefault(digest, source) if digest and size else source
        return None if first == source else first

    def _extract(self, member: Member, head: bytes, *, by_hand: bool) -> tuple[PeekableStream, str]:
        """Return the text with each record on a line of its own, and a sentence on what was done for that."""
        if is_archived_cib(member.path, head):
            return PeekableStream(head, member.stream), ""
        extracted = extract_records(head, member.stream, may_be_copy=by_hand or not is_collected_non_log(member.path))
        if extracted is None:
            return PeekableStream(head, member.stream), ""
        self.scanner.call_after(
            partial(self.notes.extend, [LimitNote(UNREAD_FILE, member.path, one) for one in extracted.limits])
        )
        return PeekableStream(extracted.text, member.stream), extracted.note

    def _note_undecoded_log(self, source: Source) -> None:
        """Report a log that counts as binary only because of its NUL bytes, so that no verdict passes over it."""
        if may_hold_log(source.path):
            rest = source.head.replace(b"\0", b"")
            if is_text(rest) and find_cluster_record(rest) is not None:
                self.scanner.call_after(partial(self.notes.append, Note(UNREAD_FILE, source.path, UNDECODED)))

    def _read_source(self, source: Source, note: str = "") -> None:
        """Store a source as what it is; `note` is shown beside it in the list of files."""
        self.count += 1
        kind = classify_source(source)
        summary = SourceSummary(
            written_at=source.member.mtime, quoted=kind is SourceKind.QUOTED_MESSAGES, by_hand=source.by_hand
        )
        configuration = source.pasted_config or source.file_config
        self.cibs.add(self.count, source)
        listing = source.peek_listing()
        if configuration is not None:
            self._store_settings(configuration)
            if _name_format(source, kind, configuration) in LINKED_CONFIGS and len(source.head) < HEAD_BYTES:
                self.config_texts[source.path] = source.head
        match kind:
            case SourceKind.LOG | SourceKind.QUOTED_MESSAGES:
                self._store_log(source, summary)
            case SourceKind.SCHEDULER_INPUT:
                summary.bytes = self._store_scheduler_input(source)
            case SourceKind.BINARY:
                summary.bytes = source.member.size or len(source.head)
                self._note_undecoded_log(source)
                if source.path.endswith(COROSYNC_KEY):  # it is not stored, but the nodes' keys are compared
                    summary.digest = sha256(source.head).hexdigest()
            case _:
                self._store_text(source, kind, summary)
        self._list_source(source, kind, summary, listing, note)

    def _list_source(self, source: Source, kind: SourceKind, summary: SourceSummary, listing: bytes, note: str) -> None:
        """Add the row and the notes of a source once its blocks are stored; its text is not held until then."""
        number, member = self.count, replace(source.member, stream=BytesIO(), file=None)
        name = _name_format(source, kind, source.pasted_config or source.file_config)
        cib_lines = source.cib.last + 1 - source.cib.first if source.cib else 0

        def add() -> None:
            if kind is not SourceKind.LOG or summary.parsed < summary.lines or summary.layout:
                self.cibs.add_listing(number, member.path, listing)  # no record of a log is part of one
            if kind is SourceKind.UNKNOWN_LOG:
                self.notes.append(Note("LOG004", member.path, UNKNOWN_FORMAT))
            if name:
                summary.formats[name] += 1
            self._note_damage(member.path, summary, cib_lines)
            self._add_row(number, member, kind.role, summary, NOTES.get(kind, note))

        self.scanner.call_after(add)

    def _store_log(self, source: Source, summary: SourceSummary) -> None:
        stream, layout = source.stream, source.layout
        if summary.quoted:
            stream.read(len(source.head))
            stream = PeekableStream(source.quoted_messages or b"", stream)
        guard, path = FloodGuard(stream), source.path
        before: Clock = None
        number, late_markers, size = self.count, 0, 0

        def store(block: Block) -> None:
            nonlocal before, late_markers, size
            guard.count_progress(block, summary.last[1] if summary.last else None)
            self._store_block(number, guard.thin(block), before or summary.first, summary.last)
            before = summary.last
            size += frame_content_size(block.z)  # `summary.bytes` is ahead by what the workers have
            late_markers |= block.signs if size > MAX_TEXT_BYTES else 0
            self.tick()

        def note_late_config() -> None:
            if late_markers & Marker.CONFIG and source.pasted_config is None and source.cib is None:
                self._note_limit(
                    source.path, MAX_TEXT_BYTES, "were searched for configuration: send that as a file of its own"
                )

        self.scanner.submit_log(cast("IO[bytes]", guard), summary, layout, store)
        self.scanner.call_after(lambda: self.notes.extend(guard.list_notes(path)))
        if source.by_hand:
            self.scanner.call_after(note_late_config)

    def _store_scheduler_input(self, source: Source) -> int:
        """Store the text of a scheduler input, and return its unpacked size."""
        self.store.add_settings(self.count, parse_root_attributes(source.head))
        summary = SourceSummary()
        for block in self.scanner.scan_scheduler_input(cast("IO[bytes]", source.stream), summary, cib.MAX_CIB_BYTES):
            self.scanner.call_after(partial(self._store_block, self.count, block))
        self.cibs.add_scheduler_input(source.path, cib.describe_limit() if summary.bytes > cib.MAX_CIB_BYTES else "")
        return summary.bytes

    def _store_text(self, source: Source, kind: SourceKind, summary: SourceSummary) -> None:
        limit = MAX_CONFIG_BYTES if kind is SourceKind.CONFIG else MAX_TEXT_BYTES
        if source.cib is not None and source.cib.xml:
            limit += cib.MAX_CIB_BYTES
        is_log = kind in (SourceKind.OTHER_PROGRAM_LOG, SourceKind.UNKNOWN_LOG)  # its end matters most
        number, guard, path = self.count, FloodGuard(source.stream), source.path

        def store(block: Block) -> None:
            if is_log:
                guard.count_progress(block)
            self._store_block(number, block)

        self.scanner.submit_text(cast("IO[bytes]", guard), summary, store, None if is_log else limit)
        if is_log:
            self.scanner.call_after(lambda: self.notes.extend(guard.list_notes(path)))
        if summary.bytes > limit and kind is SourceKind.UNKNOWN_LOG and source.by_hand:
            self.scanner.call_after(
                partial(self._note_limit, source.path, limit, "were searched for lines of a cluster", UNREAD_FILE)
            )
        elif summary.bytes > limit and not is_log and (source.cib is None or source.cib.xml or source.cib.is_part):
            what = "were read, the limit for a file that does not begin as a log"
            # A collector's other long texts are listings of the host, whose end shows no fault of the cluster.
            may_hide_fault = kind is SourceKind.STATUS or (source.by_hand and kind is SourceKind.TEXT)
            code = UNREAD_FILE if may_hide_fault else ""
            self.scanner.call_after(partial(self._note_limit, source.path, limit, what, code))

    def _store_block(self, source: int, block: Block, first: Clock = None, last: Clock = None) -> None:
        self.store.add_block(source, block, first, last)
        if block.commands is not None:
            get_command_lines(self.store)[source, block.first_line] = block.commands
        if block.shapes:
            self.shapes.add(source, block.first_line, block.shapes)
        if self.scanner.secrets and block.secrets:
            self.scanner.secrets.add((source, block.first_line), block.secrets, block.z)

    def _store_settings(self, result: ConfigResult) -> None:
        self.store.add_settings(self.count, result.settings)
        errors = [(self.count, error.line, error.column, error.text) for error in result.errors]
        self.store.add_tuples("config_error", ("source", "line", "column", "text"), errors)

    def _note_limit(self, path: str, size: int, what: str, code: str = "") -> None:
        self.notes.append(LimitNote(code, path, f"Only its first {format_size(size)} {what}."))

    def _note_damage(self, path: str, summary: SourceSummary, cib_lines: int) -> None:
        """Note lines that were cut, have impossible timestamps, or have no known header, and limits of transforms."""
        self.notes += [LimitNote(UNREAD_FILE, path, text) for text in dict.fromkeys(summary.limits)]
        self.notes += [LimitNote("", path, text) for text in dict.fromkeys(summary.skipped_repairs)]
        if n := summary.cut_lines:
            remark = (
                "1 line longer than a megabyte was cut." if n == 1 else f"{n} lines longer than a megabyte were cut."
            )
            self.notes.append(Note("", path, remark))
        if n := summary.impossible:
            count = "1 line has an impossible timestamp" if n == 1 else f"{n} lines have impossible timestamps"
            remark = f"{count}, such as 25:61:61 or Feb 30; the timestamp of the line before is used instead."
            self.notes.append(Note("", path, remark))
        if summary.unknown - cib_lines >= MANY_UNKNOWN and summary.unknown * 20 >= summary.lines:
            count = f"{summary.unknown} of {summary.lines} lines have no known header"
            self.notes.append(Note("", path, f"{count}; the first is line {summary.first_unknown}."))

    def _add_row(self, source: int, member: Member, role: str, summary: SourceSummary, note: str) -> None:
        """Add the row of the table `source`."""
        note = " ".join(filter(None, (note, *summary.remarks))).rstrip(".")
        first, last = summary.first or (None, None, None), summary.last or (None, None, None)
        row = {
            "id": source, "path": member.path, "role": role,
            "format": summary.format or None,
            "host": summary.hosts.most_common(1)[0][0] if summary.hosts else None,
            "bytes": summary.bytes, "lines": summary.lines, "first_line": member.first_line,
            "parsed": summary.parsed, "continued": summary.continued, "unknown": summary.unknown, "classified": 0,
            "cut_lines": summary.cut_lines, "mtime": member.mtime, "digest": summary.digest,
            "same_as": self._find_original(source, summary.digest, summary.bytes), "note": note or None,
            "first_year": first[0], "first_local": first[1], "first_zone": first[2],
            "last_year": last[0], "last_local": last[1], "last_zone": last[2],
        }  # fmt: skip
        for name, value in row.items():
            self.rows[name].append(value)

    def finish(self, bundle: Bundle) -> None:
        """Write what is still held back; raise PcmklogError if there was no log."""
        self.shapes.flush()
        self.store.flush()
        for number, shell in self.cibs.finish().items():
            if self.rows["role"][number - 1] == "text" and self.rows["format"][number - 1] != STATUS_FORMAT:
                self.rows["role"][number - 1], self.rows["format"][number - 1] = "config", f"listing of {shell}"
        self.store.flush()
        self.store.insert("source", self.rows)
        self.notes += (Note("", path, f"It {NAMED_LIKE_EXTRACT}") for path in self._list_doubtful_extracts(bundle))
        bundle.has_system_error |= any(note.code == READ_ERROR for note in self.notes)
        self.store.add_notes([*bundle.notes, *self.notes, *self.cibs.notes])
        if not set_foreign_files_aside(self.store, self.named_paths):
            raise NoClusterLogError(self.reason or self._explain_missing_log(bundle))

    def _list_doubtful_extracts(self, bundle: Bundle) -> list[str]:
        """Return the files that were skipped as a collector's extracts, although no collector made the bundle."""
        if bundle.kind != "logs":
            return []
        files = zip(self.rows.get("path", ()), self.rows.get("role", ()), strict=True)
        return [str(path) for path, role in files if role == "extract" and str(path).endswith(COLLECTED_EXTRACTS)]

    def _explain_missing_log(self, bundle: Bundle) -> str:
        """Return the message for a bundle without a cluster log, with the limit or damage that may be the reason."""
        if unread := next(iter(self.cibs.notes), None):
            return f"{unread.path}: {unread.text}"
        limits = (note for note in (*bundle.notes, *self.notes) if isinstance(note, LimitNote))
        if bundle.kind == "logs" and (limit := next(limits, None)):
            return f"There is no cluster log in it, as far as {limit.path} was read. {limit.text}"
        reasons = [note.text for note in bundle.notes if isinstance(note, LimitNote) or note.text.startswith(LEFT_OUT)]
        reasons += filter(None, [summarize_unread_logs(note for note in bundle.notes if note.code == READ_ERROR)])
        reasons += (f"{path} {NAMED_LIKE_EXTRACT}" for path in self._list_doubtful_extracts(bundle))
        reasons += (f"pcmklog wrote {path}, so it is analysed only if you name it." for path in bundle.own_outputs[:1])
        if SOFTWARE_NOTE in (notes := self.rows.get("note", [])):
            example = self.rows["path"][notes.index(SOFTWARE_NOTE)]
            reasons.append(f"Source code, such as {example}, counts only if you name it.")
        if self.rows.get("path") == [bundle.name] and cast("int", self.rows["bytes"][0]) > HEAD_BYTES:
            reasons.append(f"Messages quoted in sentences are looked for in its first {format_size(HEAD_BYTES)} only.")
        return " ".join([NO_LOG, *reasons[:1]])


def _name_format(source: Source, kind: SourceKind, configuration: ConfigResult | None) -> str:
    """Return the format of a source that is no log; empty if it is not known."""
    if kind is SourceKind.CONFIG and configuration is not None:
        return configuration.settings[0].file if configuration.settings else ""
    if kind is SourceKind.SOFTWARE:
        return ""
    return FORMATS.get(kind) or (source.known_type if kind.role in ("binary", "text") else "")
