r"""Decode what logs write in place of characters, so that secrets are looked for in plain text.

?next=%2Flogin%3Fpassword%3Dx                 URL encoding
PASSWORD#040'x'                               octal escapes of syslog daemons and sudo
{\x22password\x22:\x22x\x22}                  escapes of nginx, systemd and JSON
user=a&amp;password&#61;x                     entities of XML
['mysql', '-px']                              a command as a list of words
proctitle=6D7973716C002D7078                  audit's hexadecimal
"""

import html
import re
from bisect import bisect_right
from collections.abc import Callable, Iterable, Iterator
from urllib.parse import unquote

from pcmklog.common.lazy_regex import compile_lazily

MARKS = (
    *(f"%{digit}" for digit in "234567cde"),
    *("#0", "\\x", "\\u", "\\0", "\\n", "\\t", "\\/", "\\\\", "&#", "&amp;", "&quot;", "&apos;", "&lt;", "&gt;"),
    *("cmd=", "proctitle", " data=", " argc="),
)
"""A text in lower case that has something worth decoding has one of these."""
ESCAPE = compile_lazily(
    r"%(?!20)[0-7][0-9A-Fa-f]|%[C-Fc-f][0-9A-Fa-f](?:%[89ABab][0-9A-Fa-f]){1,3}|[#\\]0[0-7]{2}"
    r"|\\(?:x[0-7][0-9A-Fa-f]|u[0-9A-Fa-f]{4}|[nrt/\\])|&(?:amp|quot|apos|lt|gt|#\d{2,3}|#x[0-9A-Fa-f]{2});"
)
ENCODED_BLANK = compile_lazily(r"%20|(?<=\S)\+(?=\S)")
CONTROLS = {"n": "\n", "r": "\r", "t": "\t", "/": "/", "\\": "\\"}
WORD = r"""(?P<quote>["'])(?P<word>(?>(?:\\.|(?!(?P=quote))[^\\\n]){0,2000}))(?P=quote)"""
LISTED_WORD = compile_lazily(WORD)
WORD_LIST = compile_lazily(
    rf"""(?=["'][\w/.][^\s:"']{{0,200}}["'])(?<![^\s\[(=])(?>(?:{WORD}(?:, ?| +|(?=[\])])|$)){{2,}})"""
)
"""Two or more words in quotes, of which the first may be a program."""
GAPS = ('" ', '",', "',", "' '")  # between such words
# The kernel and libaudit write a text in capital hexadecimal digits if it has a blank, a quote or a control character.
HEXADECIMAL = r"((?:[0-9A-F]{2}){3,})(?=[\s'\"\\,]|$)"
AUDIT_FIELD = compile_lazily(rf'(\b(?:cmd|proctitle|data)=|(?i:proctitle)" ?: ?"){HEXADECIMAL}')  # the last in JSON
EXECVE_FIELD = compile_lazily(rf"\b(a\d+(?:\[\d+\])?=){HEXADECIMAL}")
EXECVE_NAME = compile_lazily(r"(?<= )a\d+=")
UNREADABLE = compile_lazily("[\x01-\x08\x0b\x0c\x0e-\x1a\x1c-\x1f\ufffd]")
BREAKS = str.maketrans({'"': "'", "\n": "#012", "\r": "#015", "\t": "#011", "\x1b": "#033", "\x7f": "#177"})

Change = tuple[int, int, str]
"""A part of a text by its begin and end, and what it stands for."""


class DecodedText:
    """A text with one layer of encoding removed, which maps each character back to its original position."""

    def __init__(self, original: str, changes: Iterable[Change]) -> None:
        parts: list[str] = []
        self._begins: list[int] = []  # of the changes in the decoded text
        self._changes: list[Change] = []
        done = length = 0
        for change in changes:
            begin, end, new = change
            parts += (original[done:begin], new)
            self._begins.append(length + begin - done)
            self._changes.append(change)
            length, done = self._begins[-1] + len(new), end
        self.text = "".join([*parts, original[done:]])

    def locate(self, begin: int, end: int) -> tuple[int, int]:
        """Return where a part of the decoded text stands in the original."""
        return self._locate_character(begin)[0], self._locate_character(end - 1)[1]

    def _locate_character(self, position: int) -> tuple[int, int]:
        number = bisect_right(self._begins, position) - 1
        if number < 0:
            return position, position + 1
        begin, end, new = self._changes[number]
        behind = position - self._begins[number] - len(new)
        return (begin, end) if behind < 0 else (end + behind, end + behind + 1)


def decode_layer(text: str, *, is_url: bool = False) -> DecodedText | None:
    """Remove the outermost layer of encoding from a text; return None if it has none.

    Encoded blanks come last: while they are encoded, a value that has some is still one word.  `is_url` says that an
    outer layer was URL encoding, in which `+` is a blank.

    >>> decode_layer("a%253Db%20c").text, decode_layer("a=b%20c").text, decode_layer("run ['a', '-b', 'c d']").text
    ('a%3Db%20c', 'a=b c', "run [ a -b 'c d']")
    """
    changes = [(*found.span(), _unescape(found[0])) for found in ESCAPE.finditer(text)]
    if not changes and (is_url or "%20" in text):
        changes = [(*found.span(), " ") for found in ENCODED_BLANK.finditer(text)]
    if not changes and any(gap in text for gap in GAPS):
        changes = [change for found in WORD_LIST.finditer(text) for change in _join_words(text, *found.span())]
    return DecodedText(text, changes) if changes else None


def rewrite_audit_fields(text: str, change: Callable[[str], str]) -> str:
    """Return the text with audit's hexadecimal fields decoded, if `change` changes something in that form.

    >>> rewrite_audit_fields("cmd=6C73202F", str.upper), rewrite_audit_fields("cmd=6C73202F", str.strip)
    ('CMD="LS /"', 'cmd=6C73202F')
    """
    plain = decode_audit_fields(text)
    if plain != text and (changed := change(plain)) != plain:
        return changed
    return change(text)


def decode_audit_fields(text: str) -> str:
    """Return the text with audit's hexadecimal fields decoded and in quotes."""
    if "cmd=" in text or "proctitle" in text or "PROCTITLE" in text or " data=" in text:
        text = AUDIT_FIELD.sub(_spell_field, text)
    # In the record of a system call, a0 to a3 are numbers.
    return EXECVE_FIELD.sub(_spell_field, text) if " argc=" in text else text


def blank_argument_names(text: str) -> str:
    """Replace `a0=`, `a1=` ... in audit's EXECVE record by spaces, so that the arguments keep their positions."""
    return EXECVE_NAME.sub(lambda found: " " * len(found[0]), text) if " argc=" in text else text


def _unescape(escape: str) -> str:
    if escape[0] == "%":
        return unquote(escape)
    if escape[0] == "&":
        return html.unescape(escape)
    if escape[1] in CONTROLS:
        return CONTROLS[escape[1]]
    return chr(int(escape[2:], 16 if escape[1] in "xu" else 8))


def _join_words(text: str, begin: int, end: int) -> Iterator[Change]:
    """Yield the changes that turn a list of quoted words into a command line."""
    done = None
    for found in LISTED_WORD.finditer(text, begin, end):
        first, last = found.span() if " " in found["word"] or not found["word"] else found.span("word")
        gap = (found.start(), first, " " * (first - found.start())) if done is None else (done, first, " ")
        if text[gap[0] : gap[1]] != gap[2]:
            yield gap
        done, end = last, found.end()
    if done is not None and done < end:
        yield done, end, " "


def _spell_field(found: re.Match[str]) -> str:
    """Return a field with its text in quotes, as audit writes a text without blanks; binary data stays."""
    text = bytes.fromhex(found[2]).decode("utf-8", "replace").removesuffix("\ufffd")  # it may be cut in a character
    if len(UNREADABLE.findall(text)) * 10 > len(text):
        return found[0]
    words = text.rstrip("\0").split("\0")  # of a process title
    text = " ".join(f"'{word}'" if " " in word and len(words) > 1 else word for word in words)
    quote = "" if found[1].endswith('"') else '"'
    return f"{found[1]}{quote}{UNREADABLE.sub('?', text).translate(BREAKS)}{quote}"
