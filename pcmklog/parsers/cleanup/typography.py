r"""Undo what word processors, chats and wikis do to plain characters.

notice: State transition S_IDLE \u2192 S_STOPPING      `->` became an arrow
Operation \u2018reboot\u2019 targeting node2              quotation marks became typographic ones
corosync[2112]\uff1a [TOTEM ] \uff08...\uff09                  an input method wrote them as wide as its own characters
corosync\[2112\]: \[TOTEM \] A new                      Markdown escapes its own signs
2013``/01/30_22``:41:09                                a page had pieces of code side by side
"""

import re

from pcmklog.common.lazy_regex import compile_lazily

PLAIN = {
    "\u2018": "'", "\u2019": "'", "\u201c": '"', "\u201d": '"', "\u201e": '"', "\u2013": "-", "\u2014": "--",
    "\u2026": "...", "\u2192": "->", "\u21d2": "=>", "\u200b": "", "\u2060": "", "\ufeff": "", "\u00ad": "",
    "\u0085": "", "\u202f": " ", "\u2009": " ", "\u2003": " ", "\u2002": " ", "\u3000": " ",
}  # fmt: skip
BYTES = {made.encode(): meant.encode() for made, meant in PLAIN.items()}
BYTES |= dict.fromkeys((b"&#39;", b"&#039;", b"&#x27;", b"&amp;#39;", b"&amp;#x27;"), b"'")  # a page's, in a ticket
WIDE = compile_lazily(rb"\xef(?:\xbc[\x81-\xbf]|\xbd[\x80-\x9e])")
MARKDOWN, ESCAPED = compile_lazily(rb"\\\[\d+\\\]:"), compile_lazily(rb"\\([][_*#<>`|~'])")
SPLIT = compile_lazily(rb"(?<=[\w:])``(?=[/:\w])")
MARKS = (*BYTES, b"\xef\xbc", b"\xef\xbd", b"\\]:", b"``/", b"``:")


def clean(block: bytes) -> bytes:
    """Replace typographic characters by plain ones."""
    if b"\\]:" in block and MARKDOWN.search(block):
        block = ESCAPED.sub(rb"\1", block)
    if b"``" in block:
        block = SPLIT.sub(b"", block)
    if block.isascii() and b"&" not in block:
        return block
    for made, meant in BYTES.items():
        block = block.replace(made, meant)
    return WIDE.sub(_convert_full_width, block)


def _convert_full_width(found: re.Match[bytes]) -> bytes:
    """Return the ASCII character that a full-width one stands for."""
    return chr(ord(found[0].decode()) - 0xFEE0).encode()
