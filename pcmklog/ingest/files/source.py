"""One file of a bundle, opened so that it can be inspected before it is read."""

import io
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from functools import cached_property, wraps
from hashlib import sha256
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.bundle.files import (
    SCHEDULER_INPUT,
    describe_file_type,
    is_archived_cib,
    is_collected_non_log,
    is_text_file,
)
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.blocks import BLOCK_BYTES
from pcmklog.ingest.files.journal import Readable
from pcmklog.ingest.files.locations import is_source_code
from pcmklog.ingest.files.other_logs import has_cluster_line, is_log_of_other_program
from pcmklog.ingest.scanner.scan import Scanner
from pcmklog.model import ConfigParser, ConfigResult, Member
from pcmklog.parsers import Layout, apply_layout, config
from pcmklog.parsers.chain import read_layout
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.parsers.headers import may_have_records
from pcmklog.parsers.pasted.cib import CibText, find_cib
from pcmklog.parsers.sampling import ANY_TIME, find_cluster_record
from pcmklog.parsers.transform import Context

if TYPE_CHECKING:
    from pcmklog.parsers.cib.tree import Element

HEAD_BYTES = 1 << 16
MAX_CONFIG_BYTES = 32 << 20
MAX_TEXT_BYTES = 8 << 20
MAX_COPY_BYTES, MAX_VERDICTS = 1 << 18, 50_000
PASTE_BYTES = 1 << 20  # of a longer text only the part that looks like configuration is parsed
# Where collectors keep what `crm configure show` and `pcs config` print.
LISTING_NAME = compile_lazily(r"cib\.txt$|pcs[_-]config|crm[_-]configure|(?:^|[/!])ha\.txt")


class ParsedCib(NamedTuple):
    """What a file has of a CIB.  Only one that can be used has a `root`; a file that is cut has settings too."""

    text: CibText | None
    config: ConfigResult | None = None
    root: Element | None = None


class PeekableStream(io.RawIOBase):
    """A stream whose first bytes can be looked at and are still read afterwards."""

    def __init__(self, head: bytes, rest: Readable) -> None:
        super().__init__()
        self._head = memoryview(head)
        self._rest = rest

    def peek(self, size: int) -> bytes:
        """Return the next `size` bytes without consuming them."""
        if len(self._head) < size:
            self._head = memoryview(b"".join((self._head, self._rest.read(size - len(self._head)))))
        whole = self._head.obj
        return whole if isinstance(whole, bytes) and len(whole) == len(self._head) <= size else bytes(self._head[:size])

    def read(self, size: int | None = -1, /) -> bytes:
        if not self._head:
            return self._rest.read(-1 if size is None else size)
        count = len(self._head) if size is None or size < 0 else size
        taken, self._head = self._head[:count], self._head[count:]
        if size is None or size < 0:
            return b"".join((taken, self._rest.read()))
        return b"".join((taken, self._rest.read(size - len(taken)))) if len(taken) < size else bytes(taken)


def _share_between_copies(test: Callable[[Source], bool]) -> Callable[[Source], bool]:
    """Make a test of the content only once for equal files."""

    @wraps(test)
    def shared(source: Source) -> bool:
        if source.content_key is None:
            return test(source)
        if (key := (test, *source.content_key)) not in source.verdicts:
            if len(source.verdicts) >= MAX_VERDICTS:
                return test(source)
            source.verdicts[key] = test(source)
        return source.verdicts[key]

    return shared


@dataclass
class Source:
    """A file and the facts that classify it; each is computed when it is first needed.

    `by_hand` means that no collector made the bundle, so any text may hold pasted lines. `alone` means that the file
    is the whole bundle, so a message quoted in a sentence counts too.  `verdicts` are shared between the files
    of a bundle, whose nodes have much the same in /etc.
    """

    member: Member
    stream: PeekableStream
    scanner: Scanner
    by_hand: bool = False
    alone: bool = False
    verdicts: dict[tuple[object, ...], bool] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.path = self.member.path
        self.head = self.stream.peek(HEAD_BYTES)
        self.is_archived_cib = is_archived_cib(self.path, self.head)

    @cached_property
    def content_key(self) -> tuple[object, ...] | None:
        """All on which the tests of its content depend; None for a long file, or one with a CIB."""
        content = self.stream.peek(MAX_COPY_BYTES)
        if len(content) == MAX_COPY_BYTES or self.cib is not None or self._is_known_by_head:
            return None
        return sha256(content).digest(), (self.member.mtime or 0) // 86400, self.by_hand, self._may_be_copy

    @cached_property
    def is_software(self) -> bool:
        """Whether it is source code or a template, whose content is not inspected."""
        return not self.member.is_named and is_source_code(self.path)

    @cached_property
    def _may_be_copy(self) -> bool:
        return self.by_hand or not is_collected_non_log(self.path)

    @cached_property
    def is_text(self) -> bool:
        return is_text_file(self.head)

    @cached_property
    def known_type(self) -> str:
        """What the name or the first bytes say that it is, such as `core dump`; empty if they do not."""
        return describe_file_type(self.path, self.head)

    @cached_property
    def layout(self) -> Layout:
        """How its lines are unwrapped; detected once, for the classifier and the scanner."""
        return read_layout(self._peek_blocks(), strip_terminal_codes, self.member.mtime, may_be_copy=self._may_be_copy)[
            0
        ]

    @cached_property
    @_share_between_copies
    def begins_as_log(self) -> bool:
        head = self._peek_beside_cib(HEAD_BYTES)
        return may_have_records(head) and self.scanner.looks_like_a_log(b"".join(self._unwrap([head])))

    @cached_property
    @_share_between_copies
    def has_cluster_line(self) -> bool:
        return self.is_text and any(
            has_cluster_line(self.scanner.reader, text) for text in self._unwrap(self._peek_blocks())
        )

    @cached_property
    def begins_with_status(self) -> bool:
        from pcmklog.parsers import status  # noqa: PLC0415 - an ordinary log does not need it

        return status.is_status(strip_terminal_codes(self._peek_beside_cib(HEAD_BYTES)), by_hand=self.by_hand)

    @cached_property
    @_share_between_copies
    def has_status(self) -> bool:
        """Whether it has the output of a status command; only in a text sent by hand that may come far down."""
        from pcmklog.parsers import status  # noqa: PLC0415 - an ordinary log does not need it

        longer = self.by_hand and len(self.head) == HEAD_BYTES
        return self.begins_with_status or (
            longer and status.begins_output(strip_terminal_codes(self._peek_beside_cib(MAX_TEXT_BYTES)))
        )

    @cached_property
    def _parser(self) -> ConfigParser | None:
        if self.is_software or self.is_archived_cib or SCHEDULER_INPUT.search(self.path):
            return None
        return config.find_parser(self.path, self.head)

    @property
    def is_cib_file(self) -> bool:
        """Whether it begins as a CIB, and is neither an older one nor an input of the scheduler."""
        return getattr(self._parser, "FILE", "") == "cib.xml"

    @property
    def _may_have_paste(self) -> bool:
        return self.by_hand and not self.is_software and not self.known_type and self.is_text

    @cached_property
    def parsed_cib(self) -> ParsedCib:
        """The CIB in it with its settings and elements; listings are not looked for."""
        is_searched = self.is_cib_file or self._may_have_paste or self.path.endswith("cib.xml")
        cib = find_cib(self.stream.peek, listings=False) if is_searched and not self.is_software else None
        if cib is None or (cib.problem and not self.is_cib_file):
            return ParsedCib(cib)
        if not cib.xml:
            return ParsedCib(cib, ConfigResult())
        from pcmklog.parsers.cib.tree import read_elements  # noqa: PLC0415
        from pcmklog.parsers.config.cib_xml import Reader  # noqa: PLC0415 - an ordinary log does not need them

        root, errors = read_elements(cib, reader := Reader())
        result = ConfigResult(tuple(reader.found), errors)
        if problem := cib.problem or (cib.describe_error(errors[0]) if errors else ""):
            return ParsedCib(cib._replace(problem=problem), result if self.is_cib_file else None)
        return ParsedCib(cib, result, root)

    @property
    def cib(self) -> CibText | None:
        """The CIB in it, also one that cannot be used."""
        return self.parsed_cib.text

    @property
    def has_whole_cib(self) -> bool:
        return self.cib is not None and not self.cib.problem

    def peek_listing(self) -> bytes:
        """Return the text in which the output of `crm configure show` or `pcs config` may stand, if there is one."""
        if self.is_software:
            return b""
        is_candidate = self._may_have_paste or LISTING_NAME.search(self.path) is not None
        return self._peek_beside_cib(MAX_TEXT_BYTES) if is_candidate and (self.cib is None or self.cib.is_part) else b""

    @cached_property
    def file_config(self) -> ConfigResult | None:
        """The result of the configuration parser that takes the file as a whole, if one does."""
        if self.is_cib_file and self.cib is not None:
            return self.parsed_cib.config
        if self._parser is None:
            return None
        data = self.stream.peek(MAX_CONFIG_BYTES)
        result = self._parser.settings(data)
        return ConfigResult(result.settings) if len(data) == MAX_CONFIG_BYTES else result  # the cut is no syntax error

    @cached_property
    def may_have_pasted_config(self) -> bool:
        """Whether somebody may have put a title or log lines around configuration; a collector does not."""
        if self.cib is not None and not self.cib.is_part:
            return self._may_have_paste and bool(self._peek_beside_cib(MAX_TEXT_BYTES).strip())
        understood = self.file_config is not None and self.file_config.settings and not self.file_config.errors
        return self._may_have_paste and not understood

    @cached_property
    def pasted_config(self) -> ConfigResult | None:
        """The configuration that stands between other text, if there is any."""
        cib, other = self.parsed_cib.config, self._parse_pasted() if self.may_have_pasted_config else None
        if cib is None or other is None:
            return other or (cib if self.may_have_pasted_config or not self.is_cib_file else None)
        return ConfigResult(cib.settings + other.settings, cib.errors)

    def _parse_pasted(self) -> ConfigResult | None:
        text = self._peek_beside_cib(PASTE_BYTES)
        if len(text) == PASTE_BYTES:
            text = config.cut_config_excerpt(self._peek_beside_cib(MAX_TEXT_BYTES), PASTE_BYTES)
        result = config.parse_pasted_config(strip_terminal_codes(text)) if text else None
        return None if result is None or result.errors else result  # lines of a log may look like pieces of a file

    @cached_property
    def quoted_messages(self) -> bytes | None:
        """The head with a line for each message that its sentences quote; None if it quotes none."""
        if (
            not self.is_text
            or self.has_whole_cib
            or config.parse_pasted_config(strip_terminal_codes(self.head))
            or self._is_command_output()
        ):
            return None
        return self.scanner.quotes.split_messages(self.head)

    def _peek_beside_cib(self, size: int) -> bytes:
        """Return the first bytes of the text without its CIB, whose lines are no log and may be very many."""
        if size > HEAD_BYTES and self._is_known_by_head:
            return self.head[: self.head.rfind(b"\n") + 1]
        return self.stream.peek(size) if self._beside_cib is None else self._beside_cib[:size]

    @cached_property
    def _is_known_by_head(self) -> bool:
        """Whether it is a long, dated log of another program in /var/log, to which no cluster daemon has written."""
        if len(self.head) < HEAD_BYTES or self.cib is not None or not is_log_of_other_program(self.path, self.head):
            return False
        lines = self.head.split(b"\n")[:-1]
        is_dated = sum(ANY_TIME.search(line) is not None for line in lines) * 2 > len(lines)
        return is_dated and find_cluster_record(self.stream.peek(MAX_TEXT_BYTES)) is None

    @cached_property
    def _beside_cib(self) -> bytes | None:
        cib = self.cib
        return None if cib is None or cib.is_part else cib.remove_from(self.stream.peek, MAX_TEXT_BYTES)

    def _peek_blocks(self) -> Iterator[bytes]:
        """Yield the first MAX_TEXT_BYTES as blocks of whole lines, without consuming them."""
        start = 0
        for size in range(BLOCK_BYTES, MAX_TEXT_BYTES + 1, BLOCK_BYTES):
            data = self._peek_beside_cib(size)
            if len(data) < size or size == MAX_TEXT_BYTES:
                yield data[start:].removesuffix(b"\n") + b"\n"
                return
            if (end := data.rfind(b"\n") + 1) > start:
                yield data[start:end]
                start = end

    def _unwrap(self, blocks: Iterable[bytes]) -> Iterator[bytes]:
        return (
            text
            for _, text in apply_layout(self.layout, blocks, strip_terminal_codes, Context(self.member.mtime))
            if text
        )

    def _is_command_output(self) -> bool:
        """Return whether commands printed the text; they share some messages with the daemons."""
        from pcmklog.parsers import status  # noqa: PLC0415 - an ordinary log does not need it

        if not self.begins_with_status:
            return False
        text = strip_terminal_codes(self.head)
        facts = sum(
            len(snapshot.facts) for snapshot in status.find_snapshots(text.decode("utf-8", "replace").split("\n"))
        )
        logged = [line for line in text.split(b"\n") if b"notice: " in line and self.scanner.quotes.parse_message(line)]
        return len(logged) <= 2 * max(facts, 1)
