"""Find configuration between other text: below a title or a prompt, in a ticket, beside log lines.

    [root@node1 ~]# cat /etc/corosync/corosync.conf
    totem {
            version: 2
    }

Everything else is blanked out, so that lines keep their numbers.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import pairwise

from pcmklog.lazy_regex import compile_lazily
from pcmklog.model import ConfigError, ConfigResult, Setting
from pcmklog.parsers.config import cib_xml, cluster_conf, corosync_conf
from pcmklog.parsers.pasted.carriers import strip_carrier

QUOTED = compile_lazily(rb"^(?:[ \t]*>)+ ?", re.MULTILINE)
# What web pages and word processors make of blanks and quotation marks.
TYPED = (("\u00a0", " "), ("\u201c", '"'), ("\u201d", '"'), ("\u201e", '"'), ("\u2033", '"'), ("\u200b", ""))
DOCUMENTS = (
    (cib_xml, compile_lazily(rb"^[ \t]*<cib\s.*?</cib\s*>", re.DOTALL | re.MULTILINE)),
    (cluster_conf, compile_lazily(rb"^[ \t]*<cluster\s.*?</cluster\s*>", re.DOTALL | re.MULTILINE)),
)
# A configuration may stand in it, in whatever is around its lines.
BEGUN = (  # one expression each, for those that begin with a word are fast
    compile_lazily(rb"<c(?:ib|luster)(?:\s|&nbsp;)"),
    compile_lazily(rb"&lt;c(?:ib|luster)(?:\s|&nbsp;)"),
    compile_lazily(rb"totem(?:[ \t\\]|\xc2?\xa0|&nbsp;|&#\w+;|=\w\w|<[^>\n]{0,80}>)*\{"),
)
FIRST_LINE = compile_lazily(rb"<(?:cib|cluster)\s|(?:totem|nodelist)[ \t]*\{")
BEGINS = (((b"<cib", b"<cluster", b"totem", b"nodelist"), lambda: FIRST_LINE),)
SECTION = compile_lazily(rb"[ \t]*(?:" + corosync_conf.SECTIONS + rb")[ \t]*\{[ \t\r]*$")
STATEMENT = compile_lazily(rb"[ \t]*(?:#.*|[\w.-]+[ \t]*(?:\{|:.*)|\})?[ \t\r]*$")


def parse_pasted(data: bytes) -> ConfigResult | None:
    """Parse all configuration in a text; return None if there is none."""
    begun = any(expression.search(data) for expression in BEGUN)
    if not begun and data.isascii():
        return None
    found = list(_parse_parts(_restore_characters(strip_carrier(data, BEGINS) if begun else data)))
    if not found:
        return None
    settings: list[Setting] = []
    errors: list[ConfigError] = []
    for part in found:
        settings += part.settings
        errors += part.errors
    return ConfigResult(tuple(settings), tuple(errors))


def _parse_parts(data: bytes) -> Iterator[ConfigResult]:
    for module, expression in DOCUMENTS:
        if match := expression.search(data):
            yield module.settings(_blank_lines(data[: match.start()]) + match[0])
    if b"totem" in data and (text := _isolate_corosync_conf(data)):
        yield corosync_conf.settings(text)


def _restore_characters(data: bytes) -> bytes:
    """Undo typographic characters and mail quoting; what is no UTF-8 is taken as Windows-1252."""
    try:
        data.decode("utf-8")
    except UnicodeDecodeError:
        data = data.decode("cp1252", "replace").encode()
    if data.count(b"\n>") * 2 > data.count(b"\n"):
        data = QUOTED.sub(b"", data)
    for shown, typed in TYPED if not data.isascii() else ():
        data = data.replace(shown.encode(), typed.encode())
    return data


def _blank_lines(data: bytes) -> bytes:
    return b"\n" * data.count(b"\n")


def _isolate_corosync_conf(data: bytes) -> bytes:
    """Return the sections of a corosync.conf, with the lines before them blanked out.

    Nothing without a whole `totem`, or where a line that is not understood may be a slip in the configuration itself.
    """
    lines = data.split(b"\n")
    sections: list[tuple[int, int]] = []
    depth = 0
    for number, line in enumerate(lines):
        if depth == 0 and SECTION.match(line):
            depth, begun = 1, number
        elif depth and not STATEMENT.match(line):
            return b""
        elif depth:
            depth += line.rstrip().endswith(b"{") - (line.strip() == b"}")
            if depth == 0:
                sections.append((begun, number + 1))
    if depth or not any(lines[begin].lstrip().startswith(b"totem") for begin, _ in sections):
        return b""
    first, last = sections[0][0], sections[-1][1]
    between = [line for (_, end), (begin, _) in pairwise(sections) for line in lines[end:begin]]
    outside = lines[:first] + lines[last:]
    if not all(STATEMENT.match(line) for line in between) or any(line.strip() in (b"{", b"}") for line in outside):
        return b""
    return b"\n" * first + b"\n".join(lines[first:last]) + b"\n"
