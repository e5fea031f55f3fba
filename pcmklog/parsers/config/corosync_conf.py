"""`corosync.conf`, `openais.conf` and the files in `service.d` and `uidgid.d`.

    totem {
            version: 2
            interface {
                    ringnumber: 0
            }
    }

gives `totem.version` and `totem.interface[0].ringnumber`.  Sections that may repeat always have a number; a second
`totem` goes on where the first one ended.  Of equal paths the last one counts, as it does for Corosync.

The rules are those of corosync 3.1 exec/coroparse.c: a statement is a line, `#` begins a comment only at the beginning
of a line, a line with `{` opens a section even if it has a `:` before.  What stops Corosync 3 is an error.  Releases
before 3 skip a line that is no statement, so reading goes on behind it.

Every file of a bundle is offered to `wants`, so pyparsing is imported only when the first statement is parsed.
"""

import re
from collections import Counter
from collections.abc import Mapping
from functools import cache, lru_cache
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigError, ConfigResult, Setting
from pcmklog.parsers.config._text import COPY, get_file_name, number_lines

if TYPE_CHECKING:
    import pyparsing

FILE = "corosync.conf"
REPEATED = frozenset({
    "interface", "node", "service", "logger", "logger_subsys", "logging_daemon", "member", "uidgid", "clusternode",
    "altname", "method", "fencedevice",
})  # fmt: skip
# uidgid.uid and .gid may stand several times in one section, and all of them count.
LISTS = compile_lazily(r"^uidgid\[\d+\]\.")
KEY = compile_lazily(r"[A-Za-z_][\w.-]*")
MAX_PATH_LENGTH = 255  # ICMAP_KEYNAME_MAXLEN, corosync/icmap.h
MAX_LINE_LENGTH = 510  # char line[512] with its line feed, coroparse.c
MAX_LINES = 20_000  # no file that Corosync reads is nearly as long
MAX_ERRORS = 20

NAME = compile_lazily(r"(?:^|[-_.])(?:corosync|openais)\.conf(?:\.txt)?$")
FOLDER = compile_lazily(r"(?:^|[/!])(?:service|uidgid)\.d/[^/]+$")
SECTIONS = rb"totem|logging|quorum|nodelist|service|uidgid|aisexec|amf|cluster|event|pload|qb|resources|system|nozzle"
FIRST = compile_lazily(
    rb"(?:\xef\xbb\xbf)?(?:[ \t\r]*(?:#[^\n]*)?\n)*[ \t]*"
    rb"(?:compatibility[ \t]*:|(?:" + SECTIONS + rb")[ \t]*\{[ \t]*\r?(?:\n|\Z))"
)
TOTEM = compile_lazily(rb"^[ \t]*totem[ \t]*\{", re.MULTILINE)
MARK = b"\xef\xbb\xbf"


def wants(path: str, head: bytes) -> bool:
    """Return whether a file is a Corosync configuration, by its name or content.

    `corosync.conf.txt` is read; `corosync.conf.example` is not in force and is not read.
    """
    name = get_file_name(path)
    if COPY.search(name) or head.lstrip().startswith(b"<"):
        return False
    if NAME.search(name):
        return True
    return FIRST.match(head) is not None and (FOLDER.search(path) is not None or TOTEM.search(head) is not None)


def settings(data: bytes) -> ConfigResult:
    """Parse a file into settings and errors; what was read before an error is kept."""
    text, nul, _ = data.removeprefix(MARK).partition(b"\0")
    parser = _Parser()
    if data.startswith(MARK):
        message = "expected text, found a byte order mark, which Corosync takes for a part of the first name"
        parser.add_error(1, 1, message)
    count = text.count(b"\n") + (not text.endswith(b"\n"))
    for number, line in number_lines(text):
        if parser.stopped or number > count:
            break
        parser.parse_line(number, line)
    if nul and not parser.stopped:
        parser.add_fatal_error(count, len(text) - text.rfind(b"\n"), "expected text, found a NUL byte")
    return parser.build_result(count, len(text.removesuffix(b"\n").rpartition(b"\n")[2].rstrip(b"\r")))


@cache
def _build_grammar() -> pyparsing.ParserElement:
    """Build the grammar of one statement: `section {`, `key: value` or `}`.

    Nesting is not part of the grammar: Corosync counts braces line by line, and recursion would let a deeply nested
    file exhaust the stack.  `rest` is whatever follows a brace, where Corosync accepts nothing.
    """
    import pyparsing as pp  # noqa: PLC0415 - slow to import

    section = pp.Regex(r"[^{]*[^{: \t]")("section")
    key = pp.Regex(r"[^{:]*[^{: \t]")("key")
    rest = pp.Opt(pp.Regex(".+")("rest"))
    opening = section + pp.Regex(r"[: \t]*\{").leave_whitespace() + rest
    setting = key + ":" + pp.Opt(pp.Regex(".+")("value"))
    closing = "}" + rest
    return (opening | setting | closing).parse_with_tabs()


@lru_cache(1024)  # each node has nearly the same file
def _parse_statement(text: str) -> Mapping[str, str] | None:
    """Return the named parts of a statement, or None if the line is not one."""
    import pyparsing as pp  # noqa: PLC0415 - slow to import

    try:
        return _build_grammar().parse_string(text).as_dict()
    except pp.ParseException:
        return None


class _Parser:
    """Collects settings and errors line by line, and tracks the open sections."""

    def __init__(self) -> None:
        self.settings: dict[tuple[str, str], Setting] = {}
        self.errors: list[ConfigError] = []
        self.open_sections: list[tuple[str, int]] = []  # path and line number
        self.section_counts: Counter[str] = Counter()
        self.stopped = False
        self.first_line = 0  # a pasted file can begin far down in a log

    def parse_line(self, number: int, line: str) -> None:
        """Skip a comment or a blank line, enforce the limits, and apply a statement."""
        text = line.rstrip(" \t")
        unindented = text.lstrip(" \t")
        if not unindented or unindented.startswith("#"):
            return
        self.first_line = self.first_line or number
        if number - self.first_line >= MAX_LINES:
            self.add_fatal_error(number, 1, f"expected at most {MAX_LINES} lines; the rest was not read")
        elif len(text) > MAX_LINE_LENGTH:
            message = f"expected at most {MAX_LINE_LENGTH} characters in a line (Corosync: Line too long)"
            self.add_fatal_error(number, MAX_LINE_LENGTH + 1, message)
        else:
            self._apply_statement(number, len(text) - len(unindented) + 1, text)

    def _apply_statement(self, number: int, column: int, text: str) -> None:
        parts = _parse_statement(text)
        if parts is None:
            message = f"expected `section {{`, `key: value` or `}}`, found {_quote_text(text.strip())}"
            self.add_error(number, column, message)
        elif rest := parts.get("rest"):
            message = f"expected the end of the line, found {_quote_text(rest)}"
            self.add_fatal_error(number, len(text) - len(rest) + 1, message)
        elif not (name := parts.get("section") or parts.get("key")):
            self._close_section(number, column)
        elif len(self._section_path) + len(name) + 1 >= MAX_PATH_LENGTH:
            message = f"expected a path of at most {MAX_PATH_LENGTH} characters down to {_quote_text(name)}"
            self.add_fatal_error(number, column, message)
        elif "section" in parts:
            self._open_section(number, name)
        else:
            self._add_setting(number, name, parts.get("value", ""))

    @property
    def _section_path(self) -> str:
        return self.open_sections[-1][0] if self.open_sections else ""

    def _open_section(self, number: int, name: str) -> None:
        path = f"{self._section_path}.{name}".lstrip(".")
        if name in REPEATED:
            self.section_counts[path] += 1
            path = f"{path}[{self.section_counts[path] - 1}]"
        self.open_sections.append((path, number))

    def _close_section(self, number: int, column: int) -> None:
        if self.open_sections:
            self.open_sections.pop()
        else:
            message = "expected a section or the end of the file, found '}' (Corosync: Unexpected closing brace)"
            self.add_fatal_error(number, column, message)

    def _add_setting(self, number: int, name: str, value: str) -> None:
        if not self.open_sections and not KEY.fullmatch(name):
            return  # a log line that was pasted below the file has a colon too, and Corosync would ignore it
        path = f"{self._section_path}.{name}".lstrip(".")
        key = (path, value if LISTS.match(path) else "")
        self.settings.pop(key, None)  # a repeated setting moves to its last place
        self.settings[key] = Setting(FILE, path, value, number)

    def add_error(self, line: int, column: int, message: str) -> None:
        """Record an error; parsing continues until there are `MAX_ERRORS`."""
        self.errors.append(ConfigError(line, column, message))
        self.stopped = len(self.errors) >= MAX_ERRORS

    def add_fatal_error(self, line: int, column: int, message: str) -> None:
        """Record an error and stop parsing."""
        self.add_error(line, column, message)
        self.stopped = True

    def build_result(self, last_line: int, last_width: int) -> ConfigResult:
        """Return the settings and errors, with one more error if a section is still open."""
        if self.open_sections and not self.stopped:
            path, begun = self.open_sections[-1]
            message = f"expected '}}' for the section `{path}` that begins in line {begun}, found the end of the file"
            self.add_error(last_line, last_width + 1, f"{message} (Corosync: Missing closing brace)")
        return ConfigResult(tuple(self.settings.values()), tuple(self.errors))


def _quote_text(text: str, limit: int = 40) -> str:
    return repr(text if len(text) <= limit else f"{text[:limit]}...")
