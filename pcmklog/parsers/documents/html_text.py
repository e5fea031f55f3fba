"""Extract log lines from HTML: a saved page, a mail, or a paste with `<br>` and entities.

<p>Nov 02 10:15:01 alpha corosync[2112]:&nbsp; [TOTEM ] A processor failed, forming new configuration.<br>
<tr><td>12</td><td>Nov 02 10:15:02 alpha crmd[2306]:  notice: State transition S_IDLE -&gt; S_STOPPING</td></tr>

Only the tags of HTML are taken off: `<err>` and `<cib>` are words of the cluster.
"""

import re
from collections.abc import Iterator
from html import unescape

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.sampling import HINT, PAGE, has_cluster_hint
from pcmklog.parsers.sorting import STAMPED
from pcmklog.parsers.transform import Context

BLOCKS = rb"p|div|tr|li|pre|h[1-6]|table|ul|ol|body|html|head|title|blockquote|section|article"
TAGS = (
    rb"!doctype|a|abbr|b|big|br|button|code|em|font|footer|form|header|hr|i|iframe|img|input|label|link|main|mark|meta"
    rb"|nav|noscript|o:p|ac:[a-z-]+|s|samp|script|small|span|strong|style|sub|sup|svg|path|tbody|td|th|thead|time|tt|u|"
    + BLOCKS
)
TAG = compile_lazily(rb"</?(?:" + TAGS + rb")(?=[\s/>])[^<>]*>|<!--[^<>]*-->|<!\[CDATA\[|\]\]>", re.IGNORECASE)
CELL = compile_lazily(rb"</t[dh]\s*>\s*<t[dh]\b", re.IGNORECASE)
BLOCK = compile_lazily(rb"<(?:br|/?(?:" + BLOCKS + rb"))(?:[\s/][^<>]*)?>|<!\[CDATA\[|\]\]>", re.IGNORECASE)
BLOCK_END = compile_lazily(rb"(<br\s*/?>|</(?:" + BLOCKS + rb")\s*>)(?!\s*\n)", re.IGNORECASE)
SILENT = compile_lazily(rb"<(script|style|svg)\b.*?(?:</\1\s*>|$)", re.IGNORECASE | re.DOTALL)
SILENT_END = compile_lazily(rb"</(?:script|style|svg)\s*>", re.IGNORECASE)
ENTITY = compile_lazily(rb"&(?:[gl]t|quot|amp|nbsp|#\d{1,6}|#x[0-9a-f]{1,6});", re.IGNORECASE)
PREFORMATTED = compile_lazily(rb"<(/?)(?:pre|textarea)\b", re.IGNORECASE)
PARAGRAPH_END = compile_lazily(rb"<(?:br|hr|/(?:" + BLOCKS + rb"))\s*/?>\s*$", re.IGNORECASE)
MAX_PARAGRAPH_LINES = 200  # lines of a paragraph


def detect(head: bytes) -> bool:
    """Return whether it is a page, or most lines that may be records have HTML tags or entities."""
    if not has_cluster_hint(head) or not (TAG.search(head) or ENTITY.search(head)):
        return False
    if PAGE.match(head):
        return True
    lines = [text for text in head.split(b"\n") if HINT.search(text)]
    if sum(TAG.search(text) is not None for text in lines) * 2 >= len(lines) > 0:
        return True
    # Where arrows are always written with an entity, all entities are those of a page.
    return b"-&gt;" in head and b"->" not in head


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Yield the text of each line; a paragraph or table row of several lines is put on its first one."""
    silent, paragraphs = False, None
    for block in blocks:
        paragraphs = paragraphs or _Paragraphs(PAGE.match(block) is not None)
        lines: list[bytes] = []
        for text in block.split(b"\n")[:-1]:
            if silent:
                end = SILENT_END.search(text)
                silent = end is None
                text = text[end.end() :] if end else b""  # noqa: PLW2901
            bare = SILENT.sub(b"", text)
            silent = silent or (bare != text and SILENT_END.search(text) is None)
            lines += paragraphs.add(bare)
        if lines:
            yield b"".join(_strip_tags(text) + b"\n" for text in lines)
    if paragraphs and (rest := paragraphs.flush()):
        yield b"".join(_strip_tags(text) + b"\n" for text in rest)


class _Paragraphs:
    """Joins the lines of a page that a browser shows as one; preformatted text and log lines stay apart."""

    def __init__(self, page: bool) -> None:  # noqa: FBT001
        self.page = page
        self.preformatted = False
        self.waiting: list[bytes] = []  # the paragraph, and an empty line for each further one that it had

    def add(self, text: bytes) -> list[bytes]:
        """Add a line, and return the lines that are now complete."""
        if not self.page:
            return [text]
        text = text.rstrip(b"\r")
        done: list[bytes] = []
        if self.waiting and self._continues(text):
            self.waiting[0] += b" " + text.strip()
            self.waiting.append(b"")
        else:
            done, self.waiting = self.waiting, [text]
        if found := PREFORMATTED.findall(text):
            self.preformatted = found[-1] == b""
        if (
            self.preformatted
            or PARAGRAPH_END.search(text)
            or not text.strip()
            or len(self.waiting) > MAX_PARAGRAPH_LINES
        ):
            done, self.waiting = done + self.waiting, []
        return done

    def flush(self) -> list[bytes]:
        """Return the lines that are still waiting."""
        done, self.waiting = self.waiting, []
        return done

    def _continues(self, text: bytes) -> bool:
        """Return whether the line continues the paragraph or a tag before it."""
        last, text = self.waiting[0], text.lstrip()
        return not STAMPED.match(text) and (last.rfind(b"<") > last.rfind(b">") or not BLOCK.match(text))


def break_paragraphs(page: bytes) -> bytes:
    """Insert a line feed behind each `<br>` and each paragraph."""
    return BLOCK_END.sub(rb"\1\n", page)


def _strip_tags(line: bytes) -> bytes:
    """Return the text of a line, with tabs between table cells."""
    if b"<" in line:
        parts = [TAG.sub(b"", part).strip(b" ") for part in BLOCK.split(CELL.sub(b"\t<td", line))]
        line = b" ".join([part for part in parts if HINT.search(part)] or [part for part in parts if part])
    if b"&" in line:
        text = unescape(line.decode("utf-8", "surrogateescape")).replace("\u00a0", " ").replace("\n", " ")
        line = text.encode("utf-8", "surrogateescape" if text.isprintable() else "replace")
    return line
