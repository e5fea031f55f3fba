"""From what the user named to members: archives in archives, links, limits, and notes of what was left out."""

import io
import tempfile
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, nullcontext
from functools import lru_cache, partial
from pathlib import Path
from typing import IO, NamedTuple

from pcmklog.bundle import decode, kinds, names, own_outputs
from pcmklog.bundle.containers import office
from pcmklog.bundle.containers.foreign import (
    KINDS,
    LibarchiveError,
    LibarchiveFormat,
    detect_libarchive_format,
    explain_missing_libarchive,
    read_with_libarchive,
)
from pcmklog.bundle.containers.mail import (
    drop_encoded_html,
    drop_html_alternative,
    extract_attachments,
    is_mail,
    parse_sent_time,
)
from pcmklog.bundle.containers.sections import has_sections, split_sections
from pcmklog.bundle.containers.tars import is_tar, read_tar
from pcmklog.bundle.containers.zips import is_zip, read_zip
from pcmklog.bundle.decode import RepetitionGuard
from pcmklog.bundle.encodings import convert_to_utf8
from pcmklog.bundle.entries import Entry, convert_link_to_file, is_timezone_link, open_bytes
from pcmklog.bundle.files import (
    IS_ENCRYPTED,
    JOURNAL,
    explain_unreadable_document,
    is_encrypted,
    is_text,
    may_link_evidence,
)
from pcmklog.bundle.folder import read_folder
from pcmklog.bundle.limits import LimitNote, Limits, UnpackBudget, format_size
from pcmklog.bundle.machine import read_machine_files
from pcmklog.bundle.names import is_os_metadata
from pcmklog.bundle.parts import is_part_name
from pcmklog.bundle.streams import BrokenError, CountingFile, LimitError, ReadError, Stream, copy_aside
from pcmklog.bundle.unread import CANNOT_OPEN, select_unread_logs
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import READ_ERROR, UNREAD_FILE, UNUSED_FILE, Bundle, Member, Note, PcmklogError

HEAD = 1 << 16
SHORT_BYTES = 1 << 14  # a shorter text needs no stream; a sosreport has tens of thousands
SPOOLED_IN_MEMORY = 16 << 20
MAX_MAIL_BYTES = 256 << 20
MANY_ZEROS = 512
ZEROS = "It begins with {} zeros, as after a crash, or when it was truncated while a daemon wrote; the rest was read."
# Corosync, and libxml2 without a declaration, read UTF-8 only.
CONFIGURATION = compile_lazily(r"(?:^|[/!_.-])(?:corosync|openais)\.conf$")
ENCODED = "It is saved as {}, which Corosync cannot read: on the node this file has to be plain UTF-8."
ASCII_TEXT = b"\t\n" + bytes(range(32, 127))
MAGIC_STARTS = (
    *(start for codec in decode.CODECS for start in codec.starts),
    *(start for kind in KINDS for start in kind.starts),
)
# As for links of links in Linux, path_resolution(7).
LONGEST_CHAIN = 40
EXPORTED_LINES = "pcmklog skipped this file because it has log lines that pcmklog exported."
REDACTED_COPY = "pcmklog skipped this redacted copy because the input also has the original logs."


class FileLocation(NamedTuple):
    """The location of a file in a bundle: `label` for notes, `prefix` for its members, `path` if it is plain.

    `given` means that the user named this file; `first_line` is that of a section in its text.
    """

    label: str
    prefix: str
    path: str
    given: bool = False
    first_line: int = 1


@lru_cache(512)  # most files of a sosreport hold a number or a word that others hold too
def _is_bare_text(content: bytes) -> bool:
    """Return whether a file is ASCII lines in which there is nothing to unpack or to convert."""
    is_packed = content.startswith(MAGIC_STARTS) or is_zip(content) or explain_unreadable_document(content)
    return not (is_packed or content.translate(None, ASCII_TEXT) or is_mail(content) or has_sections(content))


class BundleReader:
    """Traverses folders and nested archives, yielding their members and recording notes in the bundle.

    Memory holds the names of members, no more than `Limits.members`, and nothing of their content.
    """

    def __init__(self, bundle: Bundle, limits: Limits, *, alone: bool, reads_own_outputs: bool = False) -> None:
        self._bundle = bundle
        self._limits = limits
        self._alone = alone
        self._reads_own_outputs = reads_own_outputs
        self._budget = UnpackBudget(limits.unpacked)
        self._paths: dict[str, int] = {}
        self._marks: set[str] = set()
        self._entries = 0
        self._failed: set[str] = set()  # paths with an error of the system
        self._has_unread_log = False
        self.denied = 0  # files and folders that this user may not read

    def folder(self, root: Path, place: FileLocation, *, machine: bool = False) -> Iterator[Member]:
        """The members of a folder; of the root of a `machine` what tells of its cluster."""

        def unreadable(path: str, error: OSError) -> None:
            self._unreadable(place.prefix + names.sanitize_name(path), error)

        def probe(is_wanted: Callable[[str], bool]) -> Iterator[Member]:
            wanted = (entry for entry in read_folder(root, lambda _: None, lambda *_: None) if is_wanted(entry.name))
            reader = BundleReader(Bundle(place.label), self._limits, alone=False)  # its notes are discarded
            return reader._all(wanted, place, 0)

        if machine:
            yield from self._all(read_machine_files(root, self._bundle.count, unreadable), place, 0)
            return
        copies: list[str] = []
        for paths in own_outputs.find_redacted_copies(root, probe):
            self.note(UNUSED_FILE, place.prefix + names.sanitize_name(paths[0]), REDACTED_COPY)
            copies += paths
        entries = read_folder(root, self._bundle.count, unreadable)
        yield from self._all((entry for entry in entries if not own_outputs.is_within(entry.name, copies)), place, 0)

    def file(self, path: Path, place: FileLocation) -> Iterator[Member]:
        """The members of a file: itself, or what it holds if it is an archive."""
        info = path.stat()
        yield from self.stream(CountingFile(path, self._bundle.count).stream(), place, info.st_size, info.st_mtime)

    def stream(
        self, stream: Stream, place: FileLocation, size: int | None = None, mtime: float | None = None
    ) -> Iterator[Member]:
        """The members of what comes as a stream."""
        with stream:
            yield from self._open(stream, place, size, mtime, 0)
        self._ended(stream, place.label)

    def note(self, code: str, path: str, text: str, *, limit: bool = False) -> None:
        """Note what was left out, because of a `limit` or not; of very many notes the first ones are kept.

        So is the first on a log that could not be read, without which the verdict could be an all-clear.
        """
        note = LimitNote(UNREAD_FILE, path, text) if limit else Note(code, path, text)
        is_first_unread = not self._has_unread_log and bool(select_unread_logs([note]))
        self._has_unread_log |= is_first_unread
        room = self._limits.notes - len(self._bundle.notes)
        if room == 0:
            self._bundle.notes.append(Note("", self._bundle.name, "Further notes were left out (limit `notes`)."))
        if room > 0 or is_first_unread:
            self._bundle.notes.append(note)

    def mark(self, path: str) -> None:
        """Looks whether a name tells which tool made the bundle; a sosreport stays one, whatever it holds."""
        if self._bundle.kind != "sosreport" and not (found := kinds.find_tool_markers(path)) <= self._marks:
            self._marks |= found
            self._bundle.kind = kinds.detect_bundle_kind(self._marks)

    def finish(self) -> None:
        """Notes that the end was not reached; else everything was read, the padding of archives too."""
        if self._budget.spent:
            text = f"Its archives hold more than {self._limits.unpacked:,} bytes (limit `unpacked`)"
            self.note("", self._bundle.name, f"{text}; the rest was left out.", limit=True)
        elif not self.full:
            self._bundle.bytes_read = self._bundle.bytes_total

    @property
    def full(self) -> bool:
        """Whether a limit of the bundle was reached."""
        return self._budget.spent or self._entries > self._limits.members

    def _reject(self, place: FileLocation, text: str, code: str = "") -> None:
        """Note a file that cannot be read at all, or end the run if it is the only input."""
        if place.given and self._alone:
            raise PcmklogError(f"{place.label} {text}")
        self.note(code, place.label, f"It {text}")

    def _open(
        self, stream: Stream, place: FileLocation, size: int | None, mtime: float | None, layer: int
    ) -> Iterator[Member]:
        try:
            yield from self._unpack(stream, place, size, mtime, layer)
        except ReadError as error:  # of a reader that uses the file, and not its stream
            self._damaged(place.label, error)

    def _unpack(
        self, stream: Stream, place: FileLocation, size: int | None, mtime: float | None, layer: int
    ) -> Iterator[Member]:
        head = stream.head(HEAD)
        if not place.given and self._skip_own_output(place.path, head):
            return
        known = decode.detect_codec(head)
        other = detect_libarchive_format(head)
        packed = known or other or is_tar(head) or is_zip(head)
        if said := explain_unreadable_document(head):
            self._reject(place, said)
            if not place.given:
                yield from self._plain(stream, place, size, mtime)
        elif not packed and is_encrypted(place.path, head):
            self._reject(place, IS_ENCRYPTED, UNREAD_FILE)
        elif office.is_office_document(head) and layer < self._limits.layers:
            yield from self._office(stream, place, mtime, layer + 1)
        elif packed and layer >= self._limits.layers:
            self.note(
                "",
                place.label,
                f"It was not unpacked: it is nested in more than {layer} archives or compressions (limit `layers`).",
                limit=True,
            )
        elif known:
            yield from self._decoded(known, stream, place, mtime, layer + 1)
        elif other:
            yield from self._foreign(other, stream, place, mtime, layer + 1)
        elif packed:
            yield from self._archive(stream, head, place, layer + 1)
        else:
            yield from self._text(stream, place, size, mtime, layer)

    def _skip_own_output(self, path: str, head: bytes) -> bool:
        """Return whether a file is skipped because pcmklog wrote it, and record such a file in the bundle."""
        if self._reads_own_outputs or not own_outputs.is_own_output(path, head):
            return False
        if own_outputs.is_export_of_lines(head):
            self.note(UNUSED_FILE, path, EXPORTED_LINES)
        self._bundle.own_outputs.append(path)
        return True

    def _short_text(self, path: str, entry: Entry, text: bytes) -> Iterator[Member]:
        if not self._skip_own_output(path, text):
            with io.BytesIO(text) as content:
                yield Member(self._register_path(path), entry.size, entry.mtime, content)

    def _office(self, stream: Stream, place: FileLocation, mtime: float | None, layer: int) -> Iterator[Member]:
        with self._seekable(stream, place) as file:
            report = partial(self.note, "", place.label)
            text = office.extract_text_xml(file, self._budget, report)
            yield from self._text(text, place, None, mtime, layer)
            self._ended(text, place.label)

    def _text(
        self, stream: Stream, place: FileLocation, size: int | None, mtime: float | None, layer: int
    ) -> Iterator[Member]:
        text, encoding, zeros = convert_to_utf8(stream, HEAD)
        if layer:
            text = Stream(RepetitionGuard(text, self._limits, self._budget).pull)
        head = text.head(HEAD)
        if zeros >= MANY_ZEROS and head:
            self.note("", place.label, ZEROS.format(zeros))
        if encoding and CONFIGURATION.search(place.path):
            self.note("", place.label, ENCODED.format(encoding))
        if is_mail(head) and layer < self._limits.layers:
            yield from self._mail(text, place, mtime, layer + 1)
        elif has_sections(head):
            yield from self._sections(text, place, mtime)
        elif not place.given or self._readable(stream, head, place, zeros):
            yield from self._plain(text, place, size, mtime)
        if layer:
            self._ended(text, place.label)

    def _mail(self, stream: Stream, place: FileLocation, mtime: float | None, layer: int) -> Iterator[Member]:
        """A mail as a text, and what is attached to it."""
        text = drop_html_alternative(stream.read(MAX_MAIL_BYTES))
        if stream.head(1):
            said = f"Only its first {format_size(MAX_MAIL_BYTES)} were read, the limit for mails."
            self.note("", place.label, said, limit=True)
        yield from self._plain(open_bytes(drop_encoded_html(text)), place, len(text), parse_sent_time(text) or mtime)
        yield from self._all(extract_attachments(text), place._replace(prefix=f"{place.path}!"), layer)

    def _decoded(
        self, known: decode.Codec, packed: Stream, place: FileLocation, mtime: float | None, layer: int
    ) -> Iterator[Member]:
        stream = Stream(decode.DecompressingReader(known, packed, self._budget, self._limits).pull)
        if place.given:
            place = place._replace(path=place.path.removesuffix(known.suffix) or place.path)
        yield from self._open(stream, place, None, mtime, layer)
        self._ended(stream, place.label)

    def _sections(self, stream: Stream, place: FileLocation, mtime: float | None) -> Iterator[Member]:
        for section in split_sections(stream):
            self._entries += 1
            if self._entries > self._limits.members:
                self._too_many(place)
                return
            path = f"{place.path}!{section.name}" if section.name else place.path
            yield from self._plain(
                section.stream, place._replace(path=path, first_line=section.first_line), None, mtime
            )

    def _archive(self, stream: Stream, head: bytes, place: FileLocation, layer: int) -> Iterator[Member]:
        def report(text: str) -> None:
            # When the stream below broke, that is the reason, and gets the note.
            if not stream.failure:
                self._damaged(place.label, BrokenError(text))

        if is_tar(head):
            yield from self._all(read_tar(stream, self._budget, report), place, layer)
            return
        with self._seekable(stream, place) as file:
            yield from self._all(read_zip(file, self._budget, report), place, layer)

    def _foreign(
        self, kind: LibarchiveFormat, stream: Stream, place: FileLocation, mtime: float | None, layer: int
    ) -> Iterator[Member]:
        if said := explain_missing_libarchive(kind):
            self._reject(place, said, UNREAD_FILE)
            return
        with self._seekable(stream, place, on_disk=True) as file:
            entries = read_with_libarchive(file, kind, self._budget, partial(self._damaged, place.label))
            if kind.is_archive:
                yield from self._all(entries, place, layer)
                return
            path = place.path.removesuffix(kind.suffix) if place.given else place.path
            for entry in entries:
                with entry.open() as content:
                    yield from self._open(content, place._replace(path=path or place.path), None, mtime, layer)
                self._ended(content, place.label)

    def _seekable(
        self, stream: Stream, place: FileLocation, *, on_disk: bool = False
    ) -> AbstractContextManager[IO[bytes]]:
        """The zip itself when it stands on the disk, or a copy that has no name."""
        if stream.file is not None:
            return nullcontext(stream.file)
        # A reader that needs a descriptor would move the copy to the disk later, where an error has no explanation.
        create = tempfile.TemporaryFile if on_disk else partial(tempfile.SpooledTemporaryFile, SPOOLED_IN_MEMORY)
        copy = copy_aside(stream.read, create, self._limits.spooled, place.label)
        if stream.read(1):
            self.note("", place.label, f"Only its first {copy.tell():,} bytes were read (limit `spooled`).", limit=True)
        return copy

    def _plain(self, stream: Stream, place: FileLocation, size: int | None, mtime: float | None) -> Iterator[Member]:
        with io.BufferedReader(stream, HEAD) as buffered:
            path = self._register_path(place.path)
            yield Member(path, size, mtime, buffered, place.first_line, stream.file, is_named=place.given)

    def _register_path(self, wanted: str) -> str:
        """Return the path of a new member, which no other has."""
        path = names.make_unique(wanted, self._paths)
        if path != wanted:
            self.note("", path, f"There are several files named {wanted}; this one was renamed.")
        self.mark(path)
        return path

    def _readable(self, stream: Stream, head: bytes, place: FileLocation, zeros: int) -> bool:
        """Whether a file that the user named can be a log."""
        if not head and zeros:
            self._reject(place, "holds no file, only zeros.")
            return False
        if not head:
            # A compressed file of which nothing came has its note already.
            if not stream.failure:
                self._reject(place, "is empty.")
            return False
        if not is_text(head) and not head.startswith(JOURNAL):
            part = " (of a split archive all parts have to be named)" if is_part_name(place.path) else ""
            self._reject(place, f"is neither an archive nor text{part}.")
            return False
        return True

    def _all(self, entries: Iterator[Entry], place: FileLocation, layer: int) -> Iterator[Member]:
        links: dict[str, str] = {}
        leftovers = 0
        for entry in entries:
            self._entries += 1
            if self._entries > self._limits.members:
                self._too_many(place)
            elif is_os_metadata(entry.name):
                leftovers += 1
            elif entry.kind == "file":
                yield from self._file(entry, place, layer)
            elif entry.kind == "symlink" and is_timezone_link(entry.name, entry.target):
                yield from self._file(convert_link_to_file(entry), place, layer)
            elif entry.kind == "special":
                self.note("", self._named(entry, place), "It is a device, a pipe or a socket and was left out.")
            elif target := self._target(entry, place):
                links[self._named(entry, place)] = target
            if self.full:
                break
        if leftovers:
            self.note("", place.label, f"{leftovers} files that macOS or Windows adds were left out.")
        self._settle(links, place)

    def _too_many(self, place: FileLocation) -> None:
        # Archives around this one meet the limit again.
        if self._entries == self._limits.members + 1:
            self.note(
                "",
                place.label,
                f"More than {self._limits.members:,} files (limit `members`); the rest was left out.",
                limit=True,
            )

    def _file(self, entry: Entry, place: FileLocation, layer: int) -> Iterator[Member]:
        path = self._named(entry, place)
        if entry.content is not None and len(entry.content) < SHORT_BYTES and _is_bare_text(entry.content):
            yield from self._short_text(path, entry, entry.content)
            return
        try:
            stream = entry.open()
            if not (head := stream.head(SHORT_BYTES)) and stream.failure:
                raise stream.failure
        except BrokenError as error:
            self._damaged(path, error)
            return
        except OSError as error:
            self._unreadable(path, error)
            return
        with stream:
            if len(head) < SHORT_BYTES and _is_bare_text(head):
                yield from self._short_text(path, entry, head)
            else:
                yield from self._open(stream, FileLocation(path, f"{path}!", path), entry.size, entry.mtime, layer)
        self._ended(stream, path)
        if entry.target:
            self._bundle.links[path] = place.prefix + names.sanitize_name(entry.target)

    def _named(self, entry: Entry, place: FileLocation) -> str:
        if names.is_harmless(entry.name):
            return place.prefix + entry.name
        path = place.prefix + names.sanitize_name(entry.name)
        if names.was_renamed(entry.name):
            shown = names.escape_unprintable(entry.name)[: names.LONGEST]
            self.note("", path, f"It was renamed: no file may be called {shown} in a bundle.")
        return path

    def _target(self, entry: Entry, place: FileLocation) -> str:
        """Where a link leads, as a path of the bundle; empty, with a note, when it leads out."""
        path = names.sanitize_name(entry.name)
        hard = entry.kind == "hardlink"
        inside = names.sanitize_name(entry.target) if hard else names.resolve_symlink(path, entry.target)
        leaves = hard and names.was_renamed(entry.target) and place.prefix + str(inside) not in self._paths
        self.mark(place.prefix + path)
        if inside is None or leaves:
            shown = names.escape_unprintable(entry.target)[: names.LONGEST]
            if may_link_evidence(path, entry.target):
                self.note("", place.prefix + path, f"It was not followed: it is a link out of the bundle, to {shown}.")
            return ""
        return place.prefix + inside

    def _settle(self, links: dict[str, str], place: FileLocation) -> None:
        """Follows the links to members; they may point to each other, and to members that come later."""
        lost = {}
        for path, target in links.items():
            last, steps = target, 0
            while last in links and steps < LONGEST_CHAIN:
                last, steps = links[last], steps + 1
            if last not in self._paths:
                lost[path] = last
            elif path not in self._paths:
                self._bundle.links[path] = last
        lost = {path: target for path, target in lost.items() if may_link_evidence(path, target)}
        inside = names.collect_parent_folders(self._paths) if lost else set()
        lost = {path: target for path, target in lost.items() if target.rstrip("/!") not in inside}
        if lost:
            path, target = next(iter(lost.items()))
            text = f"Links to files that are not in the bundle: {len(lost)}, such as the link from {path} to {target}."
            self.note("", place.label, text)

    def _unreadable(self, path: str, error: OSError) -> None:
        self.denied += isinstance(error, PermissionError) and path not in self._failed
        self._note_system_error(path, f"{CANNOT_OPEN}{error.strerror}.")

    def _note_system_error(self, path: str, text: str) -> None:
        self._bundle.has_system_error = True
        if path not in self._failed:
            self._failed.add(path)
            self.note(READ_ERROR, path, text)

    def _ended(self, stream: Stream, label: str) -> None:
        if stream.failure:
            self._damaged(label, stream.failure)

    def _damaged(self, label: str, error: BrokenError) -> None:
        self._bundle.has_system_error |= isinstance(error, LibarchiveError)
        if isinstance(error, ReadError):
            self._note_system_error(label, str(error))
        elif not self._budget.spent:  # behind a limit everything looks cut
            self.note(error.code, label, str(error), limit=isinstance(error, LimitError))
