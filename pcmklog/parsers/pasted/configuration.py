"""Find corosync.conf and cluster.conf between other text: below a title or a prompt, in a ticket, beside log lines.

    [root@node1 ~]# cat /etc/corosync/corosync.conf
    totem {
            version: 2
    }

Everything else is blanked out, so that lines keep their numbers.  For a CIB see `cib.py`.
"""

import re
from collections.abc import Iterator
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigError, ConfigResult, Setting
from pcmklog.parsers.config import cluster_conf, corosync_conf
from pcmklog.parsers.pasted.carriers import restore_characters, strip_carrier

QUOTED = compile_lazily(rb"^(?:[ \t]*>)+ ?", re.MULTILINE)
CLUSTER_CONF = compile_lazily(rb"^[ \t]*<cluster\s.*?</cluster\s*>", re.DOTALL | re.MULTILINE)
# A configuration may stand in it, in whatever is around its lines.
BEGUN = (  # one expression each, for those that begin with a word are fast
    compile_lazily(rb"<cluster(?:\s|&nbsp;)"),
    compile_lazily(rb"&lt;cluster(?:\s|&nbsp;)"),
    compile_lazily(rb"totem(?:[ \t\\]|\xc2?\xa0|&nbsp;|&#\w+;|=\w\w|<[^>\n]{0,80}>)*\{"),
)
FIRST_LINE = compile_lazily(rb"<cluster\s|(?:totem|nodelist)[ \t]*\{")
BEGINS = (((b"<cluster", b"totem", b"nodelist"), lambda: FIRST_LINE),)
SECTION = compile_lazily(rb"[ \t]*(?:" + corosync_conf.SECTIONS + rb")[ \t]*\{[ \t\r]*$")
STATEMENT = compile_lazily(rb"[ \t]*(?:#.*|[\w.-]+[ \t]*(?:\{|:.*)|\})?[ \t\r]*$")


def parse_pasted(data: bytes) -> ConfigResult | None:
    """Parse the corosync.conf and cluster.conf files pasted into a text; None if there is none."""
    begun = any(expression.search(data) for expression in BEGUN)
    if not begun and data.isascii():
        return None
    found = list(_parse_parts(_unquote(restore_characters(strip_carrier(data, BEGINS) if begun else data))))
    if not found:
        return None
    settings: list[Setting] = []
    errors: list[ConfigError] = []
    for part in found:
        settings += part.settings
        errors += part.errors
    return ConfigResult(tuple(settings), tuple(errors))


def _parse_parts(data: bytes) -> Iterator[ConfigResult]:
    if match := CLUSTER_CONF.search(data):
        yield cluster_conf.settings(_blank_lines(data[: match.start()]) + match[0])
    if b"totem" in data and (text := _isolate_corosync_conf(data)):
        yield corosync_conf.settings(text)


def _unquote(data: bytes) -> bytes:
    return QUOTED.sub(b"", data) if data.count(b"\n>") * 2 > data.count(b"\n") else data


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
