"""Secrets on lines that do not show by themselves what they hold: below their name, wrapped, or in a key."""

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.wrapped_lines import QUOTE_MARKS
from pcmklog.parsers.secret_names import IN_NAMES, NAMES
from pcmklog.report.privacy.secrets.masking import extract_secrets
from pcmklog.report.privacy.secrets.patterns import KEY_BEGINS, KEY_ENDS, is_random, is_unlike_password
from pcmklog.store import Store

KEY_BLOCK = compile_lazily(KEY_BEGINS)
KEY_END = compile_lazily(KEY_ENDS)
BASE64 = compile_lazily(r"(?<!\\)[A-Za-z0-9+/]{4,}={0,2}")
ESCAPED_BREAK = compile_lazily(r"\\+[nr]|#01[25]")
FULL_LINE = 40  # characters of Base64; PEM has 64 in each line but the last, OpenSSH 70
MAX_KEY_CHARACTERS = 1 << 16  # of a block with the headers of its lines
MAX_OTHER_LINES = 20  # in a row, after which a block without an end counts as cut
TOKENS = compile_lazily(r""""tokens"\s*:\s*\{([^{}]+)""")  # of pcsd, each below the name of its node
TOKEN = compile_lazily(r""":\s*"([^"]+)""")
# In YAML, in XML, and where a fence agent logs what it answered.
BELOW = compile_lazily(
    rf"""(?i)(?:{NAMES}[\w.-]{{0,60}}["']?(?:</\w+>)?[ \t\r]*\n\s*(?:<\w*value>|\w*value:[ \t]*)"""
    rf"""|{NAMES}[\w.-]{{0,60}}["']?:[ \t]*[|>][+-]?[ \t\r]*\n\s*"""
    r"""|password[^\n]{0,200}\n[^\n]{0,300}?\bsent:[ \t]+)["']?([^\s"'<>]+)"""
)
OPEN_END = compile_lazily(
    rf"""(?i)(?:{NAMES}[\w.-]{{0,60}}(?<!ref)(?<!policy)["'>]?(?: for \S+)?[ \t]*(?:[:=]|=>)?"""
    r"|identified (?:with \S+ )?(?:by|as))$"
)
ANNOUNCEMENT = compile_lazily(r"(?i)\bpassword(?: [^\s:]+){1,8}:$")
LIST_HEADINGS = (" passwords", " passwords:")
ACCOUNT = compile_lazily(r"[A-Za-z_][\w.-]*:(\S+)")
"""As chpasswd reads it, and as cloud-init 22.4 lists the passwords that it generated (cc_set_passwords.py)."""
OPEN_QUOTE = compile_lazily(rf"""(?i){NAMES}[\w.-]{{0,60}}(?: +| ?[:=] ?)(["'])[^\s"'][^"']*$""")
OPEN_END_WORDS = (*sorted(IN_NAMES), "identified")
IN_OPEN_ENDS = compile_lazily(
    rf"(?:{'|'.join(OPEN_END_WORDS)})(?:(?<=identified) |(?<=pass)word .*:$|[\w.-]*+"
    r"""(?:["'>]?(?: for \S+)?[ \t]*(?:[:=]|=>)?|[ :=]++["'][^"']++)$)""",
    re.DOTALL,
)
"""Matches the lower case of each ASCII text that one of those three does, in a fraction of their time."""
OPEN_END_REACH = 150  # characters at the end of a line that OPEN_END is sought in
INDENT = compile_lazily(r"^(?:\s|#011)+")
QUOTED_START = compile_lazily(r"""[EN]?(["'])(?:(?!\1).)+\1(?!\s*:)""")
NUMBER = compile_lazily(r"\d+")
MAX_HEADER = 200


def find_key_material(text: str) -> Iterator[str]:
    """Yield the lines of private keys without what a log put around them, and the tokens of pcsd."""
    for tokens in TOKENS.findall(text):
        yield from TOKEN.findall(tokens)
    begins = [found.end() for found in KEY_BLOCK.finditer(text)]
    for begin, following in zip(begins, [*begins[1:], len(text)], strict=False):
        body = KEY_END.split(text[begin : min(following, begin + MAX_KEY_CHARACTERS)], 1)[0]
        yield from _read_key(ESCAPED_BREAK.sub("\n", body).split("\n"))


def find_unterminated_key(text: str) -> int | None:
    """Return the position of a private key that may continue past the end of the text, or None."""
    begin = text.rfind("-----BEGIN", max(len(text) - MAX_KEY_CHARACTERS, 0))
    return begin if begin >= 0 and KEY_BLOCK.match(text, begin) and "-----END" not in text[begin:] else None


def find_continued_secrets(line: str, below: str) -> set[str]:
    """Return the secrets of the first line in `below` that has text, if it continues `line`.

    It does if `line` ends in a backslash, in the name of a secret or within its quotes, or announces a password.
    Below the heading of a list of passwords, all of them are returned.
    """
    line = line.rstrip()
    listed = {*_read_accounts(line, below)} if line.endswith(LIST_HEADINGS) else set()
    return listed or _read_next_line(line, below)


def _read_next_line(line: str, below: str) -> set[str]:
    is_continued, end = line.endswith("\\"), line[-OPEN_END_REACH:]
    has_name = not end.isascii() or IN_OPEN_ENDS.search(end.lower())
    is_announced = has_name and line.endswith(":") and ANNOUNCEMENT.search(end)
    unclosed = OPEN_QUOTE.search(end) if has_name else None
    if not (is_continued or is_announced or unclosed or (has_name and OPEN_END.search(end))):
        return set()
    rests = (each[_measure_header(line, each) :].rstrip() for each in below.split("\n"))
    rest = next(filter(None, rests), "")
    value = INDENT.sub("", rest)
    if unclosed and not is_continued:
        inside, closing, _ = value.partition(unclosed[1])
        return {inside} if closing and inside and not inside.endswith((" ", "=")) else set()
    is_word = " " not in value and not value.endswith(":")
    if is_announced:
        return {value} if is_word and is_random(value) else set()
    is_value = is_word and line.endswith((":", "=", ">")) and (value != rest or not is_unlike_password(value))
    if not (is_continued or is_value or QUOTED_START.match(value)):
        return set()
    if line.endswith(">"):  # an element of XML, whose end is on a later line
        return extract_secrets(f"{line}{value}</") - extract_secrets(line)
    return extract_secrets(line.removesuffix("\\") + " " + value) - extract_secrets(line)


def find_wrapped_secrets(store: Store, source: int) -> Iterator[str]:
    """Yield the secrets in the joined lines of a short text, and their parts as the raw lines have them."""
    for line in (one for one in store.whole_lines(source) if one.last > one.first):
        for secret in extract_secrets(line.text):
            yield secret
            yield from _list_parts(secret, store.raw_lines(source, line.first, line.last))


def _list_parts(secret: str, lines: Sequence[str]) -> Iterator[str]:
    """Yield the parts of a secret on both sides of each line break in it.

    >>> [*_list_parts("abcdefgh", ["passwd=abc", "> def", "> gh login=x"])]
    ['abc', 'def', 'def', 'gh']
    """
    for upper, lower in pairwise(filter(None, (QUOTE_MARKS.sub("", line).rstrip() for line in lines))):
        for cut in range(1, len(secret)):
            before, after = secret[:cut][-len(upper) :], secret[cut:][: len(lower)]
            if upper.endswith(before) and lower.startswith(after):
                yield from (before, after)


def _read_accounts(heading: str, below: str) -> Iterator[str]:
    for text in filter(None, (each[_measure_header(heading, each) :].strip() for each in below.split("\n"))):
        if not (account := ACCOUNT.fullmatch(text)):
            return
        yield account[1]


def _read_key(lines: list[str]) -> Iterator[str]:
    above: list[str] = []  # the words of the line before, if that was a full line
    others = 0
    for line in lines:
        words = BASE64.findall(line)
        full = [word for word in words if len(word) >= FULL_LINE and not word.islower()]
        if not full and above:  # the last line is shorter: it has one word that is no part of the log's header
            own = [word for word in words if word not in above and not word.isdigit() and not word.islower()]
            yield from (word for word in own[-1:] if line.rstrip('\r", }').endswith(word))
        yield from full
        others = 0 if full else others + 1
        above = words if full else above if others == 1 and not words else []
        if others > MAX_OTHER_LINES:
            return


def _measure_header(line: str, below: str) -> int:
    """Return the length of the header that `below` shares with the line above it, but for its numbers.

    >>> _measure_header("10:00:09 db[7]: [5-1] SET", "10:00:10 db[7]: [5-2] 'x'"), _measure_header("a b", " c")
    (22, 0)
    """
    length = 0
    pairs = zip(re.finditer(r"\S+ ?", line[:MAX_HEADER]), re.finditer(r"\S+ ?", below[:MAX_HEADER]), strict=False)
    for upper, lower in pairs:
        if NUMBER.sub("0", upper[0].rstrip()) != NUMBER.sub("0", lower[0].rstrip()):
            break
        length = lower.end()
    return length
