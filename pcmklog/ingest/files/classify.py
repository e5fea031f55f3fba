"""Decide what a file of a bundle is, and so how it is read."""

import re
from collections.abc import Sequence
from enum import Enum, auto
from functools import lru_cache
from hashlib import blake2b
from typing import NamedTuple

from pcmklog.bundle.files import (
    BULK_PATH,
    CIB_HISTORY,
    SCHEDULER_INPUT,
    SHELL_HISTORY,
    describe_file_type,
    is_text_file,
)
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.locations import is_source_code
from pcmklog.ingest.files.other_logs import has_only_weak_headers, is_generated_table, is_log_of_other_program
from pcmklog.ingest.files.source import LISTING_NAME, Source
from pcmklog.ingest.scanner.scan import Scanner, SourceSummary
from pcmklog.model import Block
from pcmklog.parsers import config
from pcmklog.parsers.chain import clean_block
from pcmklog.parsers.headers import may_have_untimed_records
from pcmklog.parsers.plugins import load_plugins
from pcmklog.parsers.registry import list_transforms
from pcmklog.parsers.sampling import ANY_TIME
from pcmklog.parsers.transform import Stage

# Collectors repeat lines of all nodes in these; the original lines are in the logs of the same bundle.
# A redacted copy lists the files that it left out.
EXTRACTS = compile_lazily(r"(?:^|/)(?:analysis|events|pcmklog-left-out)\.txt$")
# sos and supportconfig save the status of all units, each with a few lines that the journal also has.
UNIT_STATUS = compile_lazily(r"(?:(?:^|[/!])sos_commands/[^/!]+/|\.txt!)systemctl_status[^/!]*$")
LOG_NAME = compile_lazily(
    r"(?:^|/)(?:messages|syslog|[\w.-]*(?:\.log|-log)(?:[.-][\w-]+)*|ha-log(?:\.txt)?|journal[\w.-]*)$", re.IGNORECASE
)

KNOWN_NAME_PART = compile_lazily(r"log|messages|journal|cib|pe-|\.txt|fdata|wtmp|btmp")
"""Each file that the classifier recognises by its name has one of these in its lower-case name."""
KNOWN_PATH_PART = compile_lazily(r"var/log/|blackbox/|sa/sa|pcs[_-]config|crm[_-]configure|ha\.txt")
"""Each file that the classifier recognises by its path has one of these in that path."""
DOCUMENT_MARK = compile_lazily(rb"<cib|<configuration>|=> \{|Current DC: |: \[ |Quorate: |\0")
DOCUMENT_START = compile_lazily(rb"\s*(?:[<{]|\[(?![\w .-]+\]\n))")
"""A text without times and words of a cluster has nothing to extract, unless one of these two is found."""
CLOCK = compile_lazily(rb":\d\d:\d\d|\.\d{6}\]")
EPOCH = compile_lazily(rb"(?<![\dx])[1-9]\d{8,9}(?:\.\d{1,6})? \S+ [^\s:]+:")
"""The header of each built-in format with a time has one of these two."""
ADDRESS = compile_lazily(rb"\b(?:[\da-f]{2}(?::[\da-f]{2}){5,}|[\da-f]{4}:[\da-f]{2}:[\da-f]{2}\.[0-7])\b")
"""The address of a network card or a PCI device, such as `0000:00:03.0`, which resembles a time of day."""
PRINTABLE = b"\t\n" + bytes(range(32, 127))
MAX_KEPT_BYTES = 8 << 20  # of the contents that are remembered, with ENTRY_BYTES for each
ENTRY_BYTES = 512


class SourceKind(Enum):
    """What a file is."""

    LOG = auto()
    QUOTED_MESSAGES = auto()  # a letter without log lines whose sentences quote messages
    CONFIG = auto()
    EXTRACT = auto()
    SCHEDULER_INPUT = auto()
    BINARY = auto()
    STATUS = auto()  # output of commands, and no log lines
    OTHER_PROGRAM_LOG = auto()
    UNKNOWN_LOG = auto()  # named like a log, in no known format
    SOFTWARE = auto()  # source code or a template
    TEXT = auto()

    @property
    def role(self) -> str:
        """The value of the column `source.role`."""
        return ROLES.get(self, "text")


ROLES = {
    SourceKind.LOG: "log",
    SourceKind.QUOTED_MESSAGES: "log",
    SourceKind.CONFIG: "config",
    SourceKind.EXTRACT: "extract",
    SourceKind.SCHEDULER_INPUT: "binary",
    SourceKind.BINARY: "binary",
}


def classify_source(source: Source) -> SourceKind:
    """Return the kind of a file, which is that of the first test that it passes.

    See `Source` for the meaning of `by_hand` and `alone`.
    """
    if source.is_software:
        return SourceKind.SOFTWARE if source.is_text else SourceKind.BINARY
    if source.is_archived_cib:
        return SourceKind.SCHEDULER_INPUT if SCHEDULER_INPUT.search(source.path) else SourceKind.TEXT
    if not source.by_hand and is_generated_table(source.path, source.head) and source.is_text:
        return SourceKind.OTHER_PROGRAM_LOG if is_log_of_other_program(source.path, source.head) else SourceKind.TEXT
    tests = (
        (SourceKind.TEXT, lambda: SHELL_HISTORY.search(source.path) and source.is_text),  # whatever was pasted there
        (SourceKind.TEXT, lambda: UNIT_STATUS.search(source.path) and not source.alone),
        (SourceKind.CONFIG, lambda: _is_only_config(source)),
        (SourceKind.EXTRACT, lambda: _is_extract(source)),
        (SourceKind.LOG, lambda: _begins_as_our_log(source) or (source.by_hand and source.has_cluster_line)),
        (SourceKind.QUOTED_MESSAGES, lambda: source.alone and source.quoted_messages),
        (SourceKind.SCHEDULER_INPUT, lambda: SCHEDULER_INPUT.search(source.path)),
        (SourceKind.BINARY, lambda: not source.is_text),
        (SourceKind.STATUS, lambda: source.has_status),
        (SourceKind.TEXT, lambda: not source.head.strip()),
        (
            SourceKind.OTHER_PROGRAM_LOG,
            lambda: not source.known_type and is_log_of_other_program(source.path, source.head),
        ),
        (SourceKind.UNKNOWN_LOG, lambda: LOG_NAME.search(source.path) and source.head.count(b"\n") > 1),
    )
    return next((kind for kind, passes in tests if passes()), SourceKind.TEXT)


def _is_extract(source: Source) -> bool:
    """Return whether a collector or pcmklog wrote a file.  An `events.txt` that the user names is a log."""
    is_chosen = source.alone or source.member.is_named
    return EXTRACTS.search(source.path) is not None and not is_chosen


def _begins_as_our_log(source: Source) -> bool:
    """Return whether a file begins as a log of the system or the cluster, and does not just resemble one."""
    if not source.begins_as_log:
        return False
    is_doubtful = not source.alone and {*source.layout.names} <= {"respelled"}
    return not (is_doubtful and has_only_weak_headers(source.path, source.head)) or source.has_cluster_line


def _is_only_config(source: Source) -> bool:
    """Return whether a file is configuration, with neither log lines nor status output pasted beside it."""
    if source.cib is not None and source.file_config is not None and not source.may_have_pasted_config:
        return True
    if source.pasted_config is None and source.file_config is None:
        return False
    # A parser that reports no error proves nothing, because most of them pass over the lines that they do not know.
    return not (source.by_hand and (source.begins_with_status or source.has_cluster_line or _begins_as_our_log(source)))


# A fast path for the tens of thousands of short files in a sosreport that are plain text.
#
# In a directory such as `sys/devices` (see `BULK_PATH`), any text without a time of day is plain.  Elsewhere, a file
# that might be anything else is left to `classify_source`.  Most files hold a number or a word that many others hold
# too, so each content is scanned only once.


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
        is_plain = not _has_known_path(path) and self._judge(content)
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


def _has_known_path(path: str) -> bool:
    is_known = _is_known_name(path.rpartition("/")[2]) or KNOWN_PATH_PART.search(path) is not None
    return is_known or is_source_code(path)


@lru_cache(1024)
def _is_known_name(name: str) -> bool:
    if not KNOWN_NAME_PART.search(name.lower()):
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
