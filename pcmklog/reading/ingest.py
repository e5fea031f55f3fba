"""Bundle -> store: every member is looked at once, and becomes a log, a configuration file, a text or a binary."""

from __future__ import annotations

import gc
import io
import re
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from typing import IO, cast

from pcmklog.bundle import LEFT_OUT, Bundle
from pcmklog.bundle.files import SCHEDULER_INPUT, what
from pcmklog.bundle.text import is_text
from pcmklog.model import ConfigResult, Member, Note, PcmklogError, Setting
from pcmklog.parsers import config, status
from pcmklog.parsers.lined import lined
from pcmklog.reading.blocks import plain
from pcmklog.reading.catalog import Catalog
from pcmklog.reading.glance import has_cluster_line
from pcmklog.reading.journal import Journal, Readable, is_journal
from pcmklog.reading.quoted import LONGEST
from pcmklog.reading.quoted import TOLD as QUOTED
from pcmklog.reading.scan import LARGE, Scanner, Summary
from pcmklog.reading.snapshots import FORMAT as STATUS
from pcmklog.store import Store

HEAD = 1 << 16
LARGEST_CONFIG = 1 << 25
LARGEST_TEXT = 1 << 23
LARGEST_PASTE = 1 << 20
MANY_UNKNOWN = 10  # lines, and a twentieth of the log
# Collectors repeat lines of all nodes in these; the lines themselves stand in the logs beside them.
# A redacted copy lists the files that it left out.
EXTRACTS = re.compile(r"(?:^|/)(?:analysis|events|pcmklog-left-out)\.txt$")
LOG_NAME = re.compile(
    r"(?:^|/)(?:messages|syslog|[\w.-]*(?:\.log|-log)(?:[.-][\w-]+)*|ha-log(?:\.txt)?|journal[\w.-]*)$", re.IGNORECASE
)
RAN = {
    "execution_date": re.compile(r' execution-date="(\d{9,10})"'),
    "cib.cib-last-written": re.compile(r' cib-last-written="([^"]{24})"'),
    "cib.admin_epoch": re.compile(r' admin_epoch="(\d+)"'),
    "cib.epoch": re.compile(r' epoch="(\d+)"'),
    "cib.update-origin": re.compile(r' update-origin="([^"]+)"'),
    "cib.update-client": re.compile(r' update-client="([^"]+)"'),
    "cib.update-user": re.compile(r' update-user="([^"]+)"'),
}
MOST_INPUTS = 200  # of the scheduler whose text is kept, and as many more with another configuration
AT_ONCE = 100_000  # objects before those that hold each other are looked for; a block of lines may make 50,000
NO_LOG = (
    "There is no cluster log in it: no message of Corosync, Pacemaker, CMAN, Heartbeat, DRBD, sbd or Proxmox VE, "
    "no output of their commands, and none of their configuration. "
    "Send the log of the time, for example the output of `journalctl -u corosync -u pacemaker`."
)
Progress = Callable[[int, int], None]


def read(
    bundle: Bundle,
    store: Store,
    catalog: Catalog,
    progress: Progress | None = None,
    jobs: int = 0,
    engine: str = "",
) -> None:
    """Reads a bundle into the store.

    `progress` is called with the bytes that were read and the bytes in all; `jobs` is with how many processes large
    logs are read (0: what the machine has), `engine` is the name of a matcher.  Raises PcmklogError when the bundle
    holds no line of any cluster daemon.
    """

    def tick() -> None:
        if progress is not None:
            progress(bundle.bytes_read, bundle.bytes_total)

    scanner = Scanner(catalog, engine, jobs, bundle.bytes_total or LARGE)
    reader = _Reader(store, scanner, tick)
    with closing(scanner), _collected_seldom():
        for member in bundle:
            by_hand = bundle.kind == "logs"
            reader.read(member, by_hand=by_hand, alone=by_hand and member.path == bundle.name)
            tick()
    reader.finish(next((note.text for note in bundle.notes if note.text.startswith(LEFT_OUT)), ""))
    store.add_notes([*bundle.notes, *reader.notes])


@contextmanager
def _collected_seldom() -> Iterator[None]:
    """Looks for objects that hold each other once in some blocks: lines make millions, and hardly any do."""
    before = gc.get_threshold()
    gc.set_threshold(AT_ONCE, *before[1:])
    try:
        yield
    finally:
        gc.set_threshold(*before)


class _Reader:
    def __init__(self, store: Store, scanner: Scanner, tick: Callable[[], None]) -> None:
        self.tick = tick
        self.store = store
        self.scanner = scanner
        self.notes: list[Note] = []
        self.rows: dict[str, list[object]] = {}
        self.digests: dict[str, int] = {}
        self.count = 0
        self.inputs: list[tuple[str, str]] = []
        self.reason = ""  # why there may be no log

    def read(self, member: Member, *, by_hand: bool = False, alone: bool = False) -> None:
        """Reads a member.

        `by_hand`: no collector made the bundle, and any text may hold some lines of a log; `alone`: it is all there is,
        and a message in a sentence counts too.
        """
        head = member.stream.read(HEAD)
        stream = _Rewound(head, member.stream)
        if is_journal(head):
            journal = Journal(stream, member.file)
            first = journal.read(HEAD)
            self._read(member, first or head, _Rewound(first, journal) if first else stream, by_hand=False)
            if journal.failure:
                self.notes.append(Note("", member.path, journal.failure))
                self.reason = self.reason or f"Nothing could be read from {member.path}. {journal.failure}"
        else:
            lines = lined(head, member.stream)
            if lines:
                head, stream = lines.text[:HEAD], _Rewound(lines.text, member.stream)
            note = lines.told if lines else ""
            if alone and (text := self._quotes(head, stream)):
                self._read(member, text[:HEAD], _Rewound(text, member.stream), by_hand=by_hand, note=QUOTED)
            else:
                self._read(member, head, stream, by_hand=by_hand, note=note)

    def _read(self, member: Member, head: bytes, rewound: _Rewound, *, by_hand: bool, note: str = "") -> None:
        stream = cast("IO[bytes]", rewound)
        self.count += 1
        source, summary = self.count, Summary(when=member.mtime, quoted=note == QUOTED)
        configuration, whole = self._configuration(member.path, head, rewound, by_hand=by_hand)
        if configuration is not None:
            self._settings(source, configuration)
        if configuration is not None and whole:
            role = "config"
            summary.formats.update(setting.file for setting in configuration.settings[:1])
            self._text(source, stream, summary)
        elif EXTRACTS.search(member.path):
            role = "extract"
            self._text(source, stream, summary)
        elif summary.quoted or self.scanner.looks_like_a_log(head) or (by_hand and self._mentions(rewound, head)):
            role = "log"
            before = None
            for block in self.scanner.scan(stream, summary):
                self.store.add_block(source, block, before or summary.first, summary.last)
                before = summary.last
                self.tick()
        elif SCHEDULER_INPUT.search(member.path) or not _is_text(head):
            role = "binary"
            if SCHEDULER_INPUT.search(member.path):
                self._input(source, head, stream)
            summary.bytes = member.size or len(head)
        else:
            role = "text"
            if status.is_status(plain(head), by_hand=by_hand):
                summary.formats[STATUS] += 1
            else:
                note = self._not_understood(member.path, head)
            self._text(source, stream, summary)
        if role in ("binary", "text") and (kind := what(member.path, head)):
            summary.formats[kind] += 1
        self._row(source, member, role, summary, note)

    def _configuration(
        self, path: str, head: bytes, rewound: _Rewound, *, by_hand: bool
    ) -> tuple[ConfigResult | None, bool]:
        """What a member says as configuration, and whether it is nothing else.

        People put titles above it, and paste it beside logs; a collector's copy is as it was on the node.
        """
        if SCHEDULER_INPUT.search(path):
            return None, False
        parser = config.find(path, head)
        result = parser.settings(rewound.ahead(LARGEST_CONFIG)) if parser is not None else None
        understood = result is not None and result.settings and not result.errors
        if understood or not by_hand or not _is_text(head) or what(path, head):
            return result, result is not None and not (by_hand and status.is_status(plain(head)))
        text = rewound.ahead(LARGEST_PASTE)
        if len(text) == LARGEST_PASTE:  # nobody pastes more, but it may stand below a long log
            text = config.excerpt(rewound.ahead(LARGEST_TEXT), LARGEST_PASTE)
        other = config.pasted(plain(text)) if text else None
        if other is None or other.errors:  # lines of a log may look like pieces of a CIB
            return result, result is not None and not self._mentions(rewound, head)
        return other, not status.is_status(plain(head)) and not self._mentions(rewound, head)

    def _mentions(self, stream: _Rewound, head: bytes) -> bool:
        """Whether a text has a line of a cluster daemon, as far as it is looked through."""
        return _is_text(head) and has_cluster_line(self.scanner.reader, stream.ahead(LARGEST_TEXT))

    def _quotes(self, head: bytes, stream: _Rewound) -> bytes | None:
        """The text with a line for each message that it quotes, if it holds nothing else that can be read."""
        if len(head) > LONGEST or not _is_text(head) or config.pasted(plain(head)) or self._is_output(plain(head)):
            return None
        if self.scanner.looks_like_a_log(head) or self._mentions(stream, head):
            return None
        return self.scanner.quotes.apart(head)

    def _is_output(self, text: bytes) -> bool:
        """Whether commands printed it; they share some messages with the daemons, whose own may be far more."""
        if not status.is_status(text):
            return False
        facts = sum(len(one.facts) for one in status.find(text.decode("utf-8", "replace").split("\n")))
        logged = [line for line in text.split(b"\n") if b"notice: " in line and self.scanner.quotes.message(line)]
        return len(logged) <= 2 * max(facts, 1)

    def finish(self, denied: str = "") -> None:
        """Writes what is still held back; raises PcmklogError without any log; `denied` says what is missing."""
        self.store.flush()
        self.store.insert("source", self.rows)
        rows = zip(self.rows.get("role", ()), self.rows.get("format", ()), strict=True)
        if not any(role == "log" or form == STATUS or role == "config" for role, form in rows):
            raise PcmklogError(self.reason or f"{NO_LOG} {denied}".rstrip())

    def _not_understood(self, path: str, head: bytes) -> str:
        if head.strip() and LOG_NAME.search(path) and head.count(b"\n") > 1:
            self.notes.append(Note("LOG004", path, "The format of this file was not recognised."))
            return "format not known"
        return ""

    def _text(self, source: int, stream: IO[bytes], summary: Summary) -> None:
        for block in self.scanner.text(stream, summary):
            if summary.bytes <= LARGEST_TEXT:
                self.store.add_block(source, block)

    def _input(self, source: int, head: bytes, stream: IO[bytes]) -> None:
        """An input of the scheduler: when it ran, and its text as long as there are not too many."""
        ran = _ran(head)
        self._settings(source, ran)
        known = {setting.path: setting.value for setting in ran.settings}
        version = known.get("cib.admin_epoch", ""), known.get("cib.epoch", "")
        if len(self.inputs) < MOST_INPUTS or (version not in self.inputs and len(self.inputs) < 2 * MOST_INPUTS):
            self.inputs.append(version)
            self._text(source, stream, Summary())

    def _settings(self, source: int, result: ConfigResult) -> None:
        self.store.add_settings(source, result.settings)
        errors = result.errors
        self.store.insert(
            "config_error",
            {
                "source": [source] * len(errors),
                "line": [e.line for e in errors],
                "column": [e.column for e in errors],
                "text": [e.text for e in errors],
            },
        )

    def _row(self, source: int, member: Member, role: str, summary: Summary, note: str) -> None:
        note = " ".join(filter(None, (note, *summary.told))).rstrip(".")  # what stood around its lines
        if n := summary.cut_lines:
            said = "1 line longer than a megabyte was cut." if n == 1 else f"{n} lines longer than a megabyte were cut."
            self.notes.append(Note("", member.path, said))
        if n := summary.impossible:
            said = "1 line has an impossible timestamp" if n == 1 else f"{n} lines have impossible timestamps"
            told = f"{said}, such as 25:61:61 or Feb 30; the timestamp of the line before is used instead."
            self.notes.append(Note("", member.path, told))
        if summary.unknown >= MANY_UNKNOWN and summary.unknown * 20 >= summary.lines:
            told = f"{summary.unknown} of {summary.lines} lines have no known header"
            self.notes.append(Note("", member.path, f"{told}; the first is line {summary.first_unknown}."))
        same_as = self.digests.setdefault(summary.digest, source) if summary.digest and summary.bytes else source
        first, last = summary.first or (None, None, None), summary.last or (None, None, None)
        row = {
            "id": source, "path": member.path, "role": role,
            "format": summary.format or None,
            "host": summary.hosts.most_common(1)[0][0] if summary.hosts else None,
            "bytes": summary.bytes, "lines": summary.lines, "first_line": member.first_line,
            "parsed": summary.parsed, "continued": summary.continued, "unknown": summary.unknown, "classified": 0,
            "cut_lines": summary.cut_lines, "mtime": member.mtime, "digest": summary.digest,
            "same_as": None if same_as == source else same_as, "note": note or None,
            "first_year": first[0], "first_local": first[1], "first_zone": first[2],
            "last_year": last[0], "last_local": last[1], "last_zone": last[2],
        }  # fmt: skip
        for name, value in row.items():
            self.rows.setdefault(name, []).append(value)


def _ran(head: bytes) -> ConfigResult:
    """When the scheduler worked on its input, and when the CIB in it was last changed, by the root element."""
    root = head[: head.find(b">")].decode("utf-8", "replace")
    found = ((path, match[1]) for path, told in RAN.items() if (match := told.search(root)))
    return ConfigResult(tuple(Setting("scheduler input", path, value, 1) for path, value in found))


def _is_text(head: bytes) -> bool:
    return head.count(b"\0") * 20 <= len(head) and is_text(head)


class _Rewound(io.RawIOBase):
    """A stream whose head was read already, from its beginning."""

    def __init__(self, head: bytes, rest: Readable) -> None:
        super().__init__()
        self.head = memoryview(head)
        self.rest = rest

    def ahead(self, size: int) -> bytes:
        """The first bytes, which stay to be read."""
        if len(self.head) < size:
            self.head = memoryview(b"".join((self.head, self.rest.read(size - len(self.head)))))
        whole = self.head.obj
        return whole if isinstance(whole, bytes) and len(whole) == len(self.head) <= size else bytes(self.head[:size])

    def read(self, size: int | None = -1, /) -> bytes:
        if not self.head:
            return self.rest.read(-1 if size is None else size)
        count = len(self.head) if size is None or size < 0 else size
        taken, self.head = self.head[:count], self.head[count:]
        if size is None or size < 0:
            return b"".join((taken, self.rest.read()))
        return b"".join((taken, self.rest.read(size - len(taken)))) if len(taken) < size else bytes(taken)
