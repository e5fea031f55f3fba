"""Tell quickly that a short file of a collector is mere text, as tens of thousands in a sosreport are.

In a folder of bulk files that is any text without a time of day.  Elsewhere, whatever may be more is left to
`classify_source`.  Most files hold a number or a word that many others hold too, so each content is scanned once.
"""

from collections.abc import Sequence
from functools import lru_cache
from hashlib import blake2b
from typing import NamedTuple

from pcmklog.bundle.files import BULK_PATH, CIB_HISTORY, describe_file_type
from pcmklog.bundle.text import is_text_file
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.classify import EXTRACTS, LOG_NAME
from pcmklog.ingest.files.locations import is_source_code
from pcmklog.ingest.files.source import LISTING_NAME
from pcmklog.ingest.scanner.scan import Scanner, SourceSummary
from pcmklog.model import Block
from pcmklog.parsers import config
from pcmklog.parsers.chain import clean_block
from pcmklog.parsers.headers import may_have_untimed_records
from pcmklog.parsers.plugins import load_plugins
from pcmklog.parsers.registry import list_transforms
from pcmklog.parsers.sampling import ANY_TIME
from pcmklog.parsers.transform import Stage

TELLING_NAME = compile_lazily(r"log|messages|journal|cib|pe-|\.txt|fdata|wtmp|btmp")
"""In the lower-case name of each file that the classifier knows by its name alone."""
TELLING_PATH = compile_lazily(r"var/log/|blackbox/|sa/sa|pcs[_-]config|crm[_-]configure|ha\.txt")
"""In the path of each other file that it knows without its content."""
DOCUMENT_MARK = compile_lazily(rb"<cib|<configuration>|=> \{|Current DC: |: \[ |Quorate: |\0")
DOCUMENT_START = compile_lazily(rb"\s*(?:[<{]|\[(?![\w .-]+\]\n))")
"""A text without times and words of a cluster has nothing to extract, unless one of these two is found."""
CLOCK = compile_lazily(rb":\d\d:\d\d|\.\d{6}\]")
EPOCH = compile_lazily(rb"(?<![\dx])[1-9]\d{8,9}(?:\.\d{1,6})? \S+ [^\s:]+:")
"""The header of each built-in format with a time has one of these two."""
ADDRESS = compile_lazily(rb"\b(?:[\da-f]{2}(?::[\da-f]{2}){5,}|[\da-f]{4}:[\da-f]{2}:[\da-f]{2}\.[0-7])\b")
"""That of a network card or a PCI device, which resembles a time of the day."""
PRINTABLE = b"\t\n" + bytes(range(32, 127))
MAX_KEPT_BYTES = 8 << 20  # of the contents that are remembered, with ENTRY_BYTES for each
ENTRY_BYTES = 512


class ScannedText(NamedTuple):
    """A plain text as it is stored."""

    blocks: Sequence[Block]
    bytes: int
    lines: int
    digest: str


class PlainTexts:
    """Scans the short files of one bundle that are mere text."""

    def __init__(self, scanner: Scanner) -> None:
        self._scanner = scanner
        self._known: dict[bytes, ScannedText] = {}
        self._kept_bytes = 0
        self._verdicts: dict[bytes, bool] = {}  # by the digest of a content

    def is_plain(self, path: str, content: bytes) -> bool:
        """Return whether a whole file surely has no log lines, configuration or status, and no name with a meaning."""
        if BULK_PATH.search(path) and (content in self._known or _is_untimed_text(content)):
            return True
        is_plain = not _has_telling_path(path) and self._judge(content)
        return is_plain and not config.find_parser(path, content)

    def _judge(self, content: bytes) -> bool:
        if (key := blake2b(content, digest_size=16).digest()) not in self._verdicts:
            self._verdicts[key] = _is_plain_content(content)
        return self._verdicts[key]

    def scan(self, content: bytes) -> ScannedText:
        """Return the blocks of a plain file; one with a marker or a word of secrets is scanned each time."""
        if known := self._known.get(content):
            return known
        summary = SourceSummary()
        blocks = [*self._scanner.scan_short_text(content, summary)]
        scanned = ScannedText(blocks, summary.bytes, summary.lines, summary.digest)
        if not any(block.signs or (block.secrets and block.secrets.has_words) for block in blocks):
            if self._kept_bytes > MAX_KEPT_BYTES:
                self._known, self._kept_bytes = {}, 0
            self._known[content] = scanned
            self._kept_bytes += len(content) + ENTRY_BYTES
        return scanned


def _is_untimed_text(content: bytes) -> bool:
    return not (content.translate(None, PRINTABLE) or CLOCK.search(content))


def _has_telling_path(path: str) -> bool:
    is_known = _is_telling_name(path.rpartition("/")[2]) or TELLING_PATH.search(path) is not None
    return is_known or is_source_code(path)


@lru_cache(1024)
def _is_telling_name(name: str) -> bool:
    if not TELLING_NAME.search(name.lower()):
        return False
    is_listed = any(pattern.search(name) for pattern in (LOG_NAME, EXTRACTS, LISTING_NAME, CIB_HISTORY))
    return is_listed or name.endswith("cib.xml") or bool(describe_file_type(name, b""))


def _is_plain_content(content: bytes) -> bool:
    if DOCUMENT_MARK.search(content) or not is_text_file(content) or may_have_untimed_records(content):
        return False
    if ANY_TIME.search(content) and not _has_only_numbers(content):
        return False
    if DOCUMENT_START.match(content) and _has_transform(content, Stage.EXTRACT):
        return False
    from pcmklog.parsers import status  # noqa: PLC0415 - an ordinary log does not need it

    return not status.is_status(content, by_hand=False)


def _has_only_numbers(content: bytes) -> bool:
    """Return whether all that resembles a time in a text is a counter, a mask or an address, as in sys/ and proc/."""
    if content.translate(None, PRINTABLE) or load_plugins().formats or EPOCH.search(content):
        return False
    if CLOCK.search(content) and CLOCK.search(ADDRESS.sub(b"", content)):
        return False
    lines = content.removesuffix(b"\n") + b"\n"
    return clean_block(lines) == lines and not _has_transform(lines, Stage.UNWRAP)


def _has_transform(content: bytes, stage: Stage) -> bool:
    return any(transform.detect(content) for transform in list_transforms(stage))
