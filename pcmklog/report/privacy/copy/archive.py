"""Write a redacted copy of a bundle as one tar archive."""

import bz2
import gzip
import io
import lzma
import posixpath
import tarfile
import tempfile
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import nullcontext
from pathlib import Path, PurePosixPath
from typing import IO, Any, NamedTuple, cast

import zstandard

from pcmklog.bundle import open_bundle
from pcmklog.bundle.files import is_text_file
from pcmklog.bundle.unread import COPY_LISTING, NoteFields, format_damage, select_unread_logs, summarize_unread_logs
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.journal import JournalStream, Readable, is_journal
from pcmklog.model import UNREAD_CIB, Member, PcmklogError
from pcmklog.parsers.registry import get_transform
from pcmklog.parsers.transform import Context
from pcmklog.report.output.stamps import hash_logs
from pcmklog.report.output.writer import OutputWriter
from pcmklog.report.privacy.copy.extracts import make_extracts
from pcmklog.report.privacy.copy.selection import Omission, OmissionReason, select_files
from pcmklog.report.privacy.redaction import Redaction

MODES = {".gz": "w:gz", ".tgz": "w:gz", ".bz2": "w:bz2", ".tbz": "w:bz2", ".xz": "w:xz", ".txz": "w:xz", ".tar": "w:"}
BLOCK = 1 << 20
GZIP_LEVEL = 6  # level 9, the default of `tarfile`, takes almost twice as long and saves 2 %
IN_MEMORY = 16 << 20
ZONE = b"TZif"  # the rules of a time zone
ARCHIVED = compile_lazily(r"(?:\.(?:tar|tgz|tbz2?|txz|zip|gz|bz2|xz|zst))+!")
COMPRESSORS: dict[str, Callable[[Any], Any]] = {
    ".gz": lambda file: gzip.GzipFile("", "wb", GZIP_LEVEL, file, mtime=0),
    ".bz2": lambda file: bz2.BZ2File(file, "wb"),
    ".xz": lambda file: lzma.LZMAFile(file, "wb", preset=1),  # noqa: SIM115 - the caller closes it
    ".zst": lambda file: zstandard.ZstdCompressor().stream_writer(file, closefd=False),
}
PADDING = "pcmklog-padding.txt"
LISTING_HEADER = f"""\
These files of the original were left out by `pcmklog redact`. Where one of them exists in this copy, it is an empty or
generated placeholder that keeps the findings the same. So is {PADDING}, if it exists.
"""
DAMAGE_HEADER = "The original could not be read completely. An analysis of this copy reports each of the next lines."


class CopyResult(NamedTuple):
    """The number of files that were copied, and the reason and redacted name of each that was left out.

    `foreign` are the redacted names of the copied logs of other programs; `unread` tells of logs that it lacks.
    """

    copied: int
    left_out: list[tuple[OmissionReason, str]]
    foreign: tuple[str, ...] = ()
    unread: str = ""


def choose_tar_mode(output: Path) -> str:
    """Return the mode of `tarfile.open` for a file name; raise PcmklogError for an unknown suffix."""
    if output.suffix not in MODES:
        raise PcmklogError(
            f"{output} names no archive that can be written: end it with .tar.gz, .tar.bz2, .tar.xz or .tar."
        )
    return MODES[output.suffix]


def write_redacted_copy(
    paths: Sequence[Path], output: Path, redaction: Redaction, map_path: Path | None = None
) -> CopyResult:
    """Write the redacted copy of the bundle at `paths`; raise PcmklogError if it cannot be written.

    The map is saved before the copy gets its name, so no copy exists without its map.
    """
    selection = select_files(redaction.store)
    left_out: list[tuple[OmissionReason, str]] = []
    foreign: list[str] = []
    copied = 0
    with OutputWriter(is_private=True, origin=hash_logs(redaction.store)).open_file(output) as stream:
        with _open_tar(stream, choose_tar_mode(output)) as tar:
            seen: Counter[str] = Counter()
            for member in (bundle := open_bundle(paths)):
                name = _redact_path(redaction, member.path)
                seen[name] += 1
                name = name if seen[name] == 1 else f"{name}.{seen[name]}"
                if member.path in selection.copied and (blocks := _read_text(member)) is not None:
                    _add_file(tar, name, member.mtime, map(redaction.lines, blocks))
                    copied += 1
                    foreign += [name] if member.path in selection.foreign else []
                    continue
                # A file that appeared after the analysis is unknown too.
                default = Omission(OmissionReason.BINARY if member.path in selection.copied else OmissionReason.UNKNOWN)
                reason, placeholder = selection.omitted.get(member.path, default)
                left_out.append((reason, name))
                if placeholder is not None:
                    _add_file(tar, name, member.mtime, [placeholder])
            for link in (link for link in bundle.links.items() if selection.copied.issuperset(link)):
                name, target = (_redact_path(redaction, path) for path in link)
                if name not in seen:  # it was read as a file of its node
                    _add_link(tar, name, target)
            for path, text in make_extracts(redaction.store, lambda word: redaction.text(word) != word).items():
                _add_file(tar, _redact_path(redaction, path), None, [redaction.lines(text.encode("utf-8", "replace"))])
            left_out.sort(key=lambda entry: ([*OmissionReason].index(entry[0]), entry[1]))
            notes = [*((note.code, note.path, note.text) for note in redaction.store.table("note")), *bundle.notes]
            damage = _record_damage(notes, redaction, selection.copied, seen)
            if left_out or damage:
                listing = "\n".join([LISTING_HEADER, *format_omissions(left_out), *damage, ""])
                _add_file(tar, COPY_LISTING, None, [listing.encode("utf-8", "backslashreplace")])
            if selection.padding:
                _add_file(tar, PADDING, None, [selection.padding])
        if map_path:
            redaction.standins.save(map_path)
    return CopyResult(copied, left_out, tuple(foreign), summarize_unread_logs(notes))


def format_omissions(left_out: Iterable[tuple[OmissionReason, str]]) -> list[str]:
    """Return one line for each file that was left out: the reason and the name."""
    width = max(len(reason.value) for reason in OmissionReason)
    return [f"  {reason:{width}}  {name}" for reason, name in left_out]


def _record_damage(
    notes: Iterable[NoteFields], redaction: Redaction, copied: Collection[str], names: Collection[str]
) -> list[str]:
    """Return the lines that record what could not be read.  `names` are the redacted names of the bundle's files.

    The text of a note is not recorded, and its path only if the copy shows that name anyway.  The name of the archive
    or of an unread directory can identify the customer or a host for which there is no pseudonym.
    """
    records = set()
    for code, path, text in notes:
        is_lost_cib = code == UNREAD_CIB and path not in copied  # a CIB that is copied shows its own damage
        if is_lost_cib or select_unread_logs([(code, path, text)]):
            name = _redact_path(redaction, path)
            records.add(format_damage(code, name if name in names else ""))
    return ["", DAMAGE_HEADER, *sorted(records)] if records else []


def _open_tar(stream: IO[bytes], mode: str) -> tarfile.TarFile:
    options = {"compresslevel": GZIP_LEVEL} if mode == "w:gz" else {}
    return cast("Callable[..., tarfile.TarFile]", tarfile.open)(fileobj=stream, mode=mode, **options)


def _redact_path(redaction: Redaction, path: str) -> str:
    return redaction.text(ARCHIVED.sub("/", path).replace("!", "/")).lstrip("/")


def _add_link(tar: tarfile.TarFile, name: str, target: str) -> None:
    info = tarfile.TarInfo(name)
    info.type, info.linkname = tarfile.SYMTYPE, posixpath.relpath(f"/{target}", posixpath.dirname(f"/{name}"))
    tar.addfile(info)


def _add_file(tar: tarfile.TarFile, name: str, mtime: float | None, blocks: Iterable[bytes]) -> None:
    """Add a file to the archive, compressed as its name says."""
    info = tarfile.TarInfo(name)
    info.mtime = mtime or 0
    compress = COMPRESSORS.get(PurePosixPath(name).suffix, nullcontext)
    with tempfile.SpooledTemporaryFile(IN_MEMORY) as spool:
        with compress(spool) as target:
            for block in blocks:
                target.write(block)
        info.size = spool.tell()
        spool.seek(0)
        tar.addfile(info, cast("IO[bytes]", spool))


def _read_text(member: Member) -> Iterator[bytes] | None:
    """Return the text of a member in blocks of whole lines, or None if it is binary."""
    head = member.stream.read(BLOCK)
    if is_journal(head):
        journal = JournalStream(_Joined(head, member.stream), member.file)
        return _split_blocks(journal.read(BLOCK), journal)
    if head.startswith(ZONE):
        return iter([head])
    if not is_text_file(head):
        return None
    blocks = _split_blocks(head, member.stream)
    # A name that was broken over two lines would stay; and lines of another length are not recognised as wrapped.
    wrapped, cib = get_transform("wrapped"), get_transform("wrapped-cib")
    if cib.detect(head):
        blocks = cib.apply(blocks, Context())
    return wrapped.apply(_end_with_newline(blocks), Context()) if wrapped.detect(head) else blocks


def _end_with_newline(blocks: Iterator[bytes]) -> Iterator[bytes]:
    """Yield the blocks, and a line break if the last line has none."""
    last = b"\n"
    for block in blocks:
        yield block
        last = block or last
    if not last.endswith(b"\n"):
        yield b"\n"


def _split_blocks(head: bytes, stream: Readable | IO[bytes]) -> Iterator[bytes]:
    rest = head
    while more := stream.read(BLOCK):
        end = rest.rfind(b"\n") + 1
        if end:
            yield rest[:end]
        rest = rest[end:] + more
    yield rest


class _Joined(io.RawIOBase):
    """A stream that returns `head` and then the rest of another stream."""

    def __init__(self, head: bytes, rest: IO[bytes]) -> None:
        super().__init__()
        self._head = io.BytesIO(head)
        self._rest = rest

    def read(self, size: int | None = -1, /) -> bytes:
        return self._head.read(size) or self._rest.read(-1 if size is None else size)
