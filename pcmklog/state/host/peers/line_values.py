"""Tell which values in a line of another program's configuration may be shown.

If the name of a setting says what its value is, the value is judged like a parameter of the CIB.  So are the settings
of the well-known formats that name all their secrets.  No list knows where other programs have their secrets, so any
other value is hidden unless it is plainly harmless or public: an error names it.  The names of the settings stay.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Literal, NamedTuple

from pcmklog.bundle.files import SECRET_PATH
from pcmklog.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import (
    Rating,
    announces_name,
    describes_value,
    is_descriptive,
    is_flag,
    may_name_secret,
    rate_name,
    takes_choices,
    takes_words,
)
from pcmklog.state.config.secret_values import has_secret
from pcmklog.state.host.peers.compound_values import narrow_hidden_spans
from pcmklog.state.host.peers.known_formats import blank_known_parts, is_free_form, names_its_secrets
from pcmklog.state.host.peers.plain_values import (
    MAX_VALUE_CHARS,
    IsPublic,
    Span,
    is_built_from_words,
    is_never_secret,
    is_plain_value,
)

Secrecy = Literal["open", "unknown", "secret"]

OPEN_FILE = compile_lazily(
    r"/(?:proc|sys)/|/etc/(?:hosts|hostname|resolv\.conf|exports|selinux/config|corosync/corosync\.conf)$"
    r"|/etc/(?:sysconfig/)?(?:nftables|ip6?tables|firewalld|sysctl|modules|modprobe\.d|tmpfiles\.d)"
    r"|/etc/(?:lvm/lvm(?:local)?\.conf|multipath\.conf|(?:default|sysconfig)/sbd)$"
)
"""Files that have no secret, or only behind a name that says so."""
SECRET_FILE = compile_lazily(r"(?i)passw|secret|credential|(?:pass|pwd?|key|token|psk|creds?|\bpin)(?![a-z])")
WORD = compile_lazily(
    r"(?:[#\\]0(?:40|1[12])|\\+[nt]|\\+s[*+]?|\\ )|(?P<word>(?:(?![#\\]0(?:40|1[12])|\\{1,4}[nst ])\S)+)"
)
"""Blanks may be escaped, as syslog, printf and sed have them."""
NAME = (
    r"(?>[a-z]{2,}[246][a-z]{2,}|(?>(?:[A-Z]{0,7}+[a-z]{2,}+(?:11)?){1,8})[A-Z]{0,7}+"
    r"|[A-Za-z][a-z]+(?:[A-Z][a-z]+)*|[A-Z]+|[a-z])"
    r"(?:\d?[_.-][A-Za-z]+)*"
)
DIRECTIVE = compile_lazily(rf"{NAME}:?")
SECTION = compile_lazily(rf"\s*+(?:(?:- )?{NAME}\d{{0,2}}:|</{NAME}>)\s*+")
"""A key of YAML whose values follow on the next lines, or the closing tag of an XML element."""
ATTRIBUTE = compile_lazily(rf'{NAME}="[^"\\]*"')
"""A setting with its whole value, so that the next word begins another setting."""
ASSIGNED = compile_lazily(rf"""-{{0,2}}({NAME})(?:=(?!=)|":)["']?""")
OPENING, CLOSING = "\\\"'^#$(<{", "\\\"'$;,)>}"
LIST_BEGINS, LIST_ENDS = compile_lazily(r"""^\[(?=["'])"""), compile_lazily(r"""(?<=["'])(?:\]|/>)$""")
OPERATORS = ("=", ":", "=>", ":=", "to", "TO")
KEYWORD = compile_lazily(r"[a-z][a-z_-]{1,19}")
LIKE_NAME = compile_lazily(r"(?:[\w.,+*@/\[\]-]|:(?=[\d/:])|(?<=/)%)+")
"""A name, a path or a list of them.  Any other colon, and any other sign, may introduce a password."""
LIKE_CHOICES = compile_lazily(r"[\w.,:+!@=/-]+")
LIKE_HOST = compile_lazily(r"[\w.-]+\.(?:com|net|org|edu|gov|local|lan|internal)")
"""A line that begins with a host may go on with the secret for that host."""
LIKE_TEXT = compile_lazily(r"[A-Za-z]+(?:[_-][A-Za-z]+)*")
LIKE_WORDS = compile_lazily(r"(?!\d+$)[\w.,-]+")


class Value(NamedTuple):
    """A value in a line.  `name` is the setting that it belongs to, and `secret_name` a secret's name before it."""

    span: Span
    name: str
    secret_name: str
    is_first: bool


def classify_files(paths: Iterable[str]) -> Secrecy:
    """Return how likely a text is secret that belongs in these files."""
    paths = [*paths]
    if paths and all(map(OPEN_FILE.match, paths)):
        return "open"
    if names_its_secrets(paths):
        return "unknown"
    return "secret" if any(SECRET_PATH.search(path) or SECRET_FILE.search(path) for path in paths) else "unknown"


def list_hidden_spans(
    line: str,
    secrecy: Secrecy,
    is_public: IsPublic,
    counterpart: str = "",
    paths: Iterable[str] = (),
    *,
    name: str = "",
) -> list[Span]:
    """Return where a line has values that are not shown; neighbours are joined.

    `counterpart` is the same setting before an edit, or on a peer.  If an error names a keyword of that, the setting
    takes keywords, and the one in its place is shown too.  More is shown if the files at `paths` have a known format.
    A `name` is given if the text is only the value of that setting.
    """
    if secrecy != "secret" and not name and SECTION.fullmatch(line):
        return []
    paths = [*paths]
    rest = line if secrecy == "secret" or name else blank_known_parts(line, paths)
    others = [counterpart[slice(*other.span)] for other in _split_values(counterpart)] if rest == line else []
    is_known_format = names_its_secrets(paths)
    spans: list[Span] = []
    for place, found in enumerate(_split_values(rest, name, is_first=rest == line and not name)):
        begin, end = found.span
        value, other = line[begin:end], others[place] if place < len(others) else ""
        if found.secret_name or secrecy == "secret":
            is_shown = is_never_secret(value) or _is_description(found, value)
        else:
            is_choice = KEYWORD.fullmatch(value) and KEYWORD.fullmatch(other) and is_public(other)
            is_shown = (
                secrecy == "open"
                or is_plain_value(value, is_public)
                or is_built_from_words(value)
                or bool(is_choice)
                or _is_announced(found, value, is_known_format=is_known_format)
            )
        if not is_shown:
            spans.append((spans.pop()[0] if spans and line[spans[-1][1] : begin].isspace() else begin, end))
    return spans if rate_name(name) is Rating.SECRET else narrow_hidden_spans(line, spans, paths)


def _is_description(found: Value, value: str) -> bool:
    """Return whether a value is harmless although its name or its file suggests a secret."""
    if not (found.is_first or takes_choices(found.name)) or found.secret_name not in ("", found.name):
        return False
    if describes_value(found.name, value):
        return True
    is_ambiguous = rate_name(found.name) in (Rating.SUSPECT, Rating.DESCRIPTION) or found.name.lower().endswith("login")
    is_plain = is_plain_value(value) or (value.isalpha() and is_built_from_words(value))
    return is_ambiguous and is_plain and not (value.isdecimal() and len(value) > 3)


def _is_announced(found: Value, value: str, *, is_known_format: bool) -> bool:
    """Return whether the name or the format says what a value is, and the rule for parameters finds no secret in it."""
    if not found.name or len(value) > MAX_VALUE_CHARS or LIKE_HOST.fullmatch(found.name):
        return False
    if found.is_first and describes_value(found.name, value) and not has_secret(found.name, value):
        return True
    is_choice = takes_choices(found.name) and announces_name(found.name)
    is_name = not is_free_form(found.name) if is_known_format else found.is_first and announces_name(found.name)
    if is_choice:
        form = LIKE_CHOICES
    elif is_name:
        form = LIKE_NAME
    elif found.is_first and is_descriptive(found.name):
        form = LIKE_WORDS
    elif takes_words(found.name):
        form = LIKE_TEXT
    else:
        return False
    if not form.fullmatch(value):
        return False
    if "://" in value:  # any address may be that of a webhook, for which the strictest rule applies
        return not has_secret("webhook", value)
    return not has_secret(found.name if found.is_first or is_choice else "", value)


def _split_values(line: str, name: str = "", *, is_first: bool = True) -> Iterator[Value]:
    """Yield the values without names and quotes.

    If the text `is_first` in its line, it may begin with the name of a setting.  Otherwise `name` may give that.
    """
    words = [found for found in WORD.finditer(line) if found["word"]]
    secret_name, is_first_value = name if _names_secret(name) else "", True
    for found in words:
        begin, word = _strip_syntax(found)
        if found[0].startswith("#") and not is_first:  # a comment belongs to no setting
            name = ""
        if not word:
            continue
        label = _read_label(found[0], word, is_first=is_first) if found is not words[-1] and not secret_name else ""
        assigned = None if secret_name else ASSIGNED.match(word)
        if assigned and (assigned.end() < len(word) or is_first):
            label, begin, word = assigned[1], begin + assigned.end(), word[assigned.end() :]
        elif label:
            word = ""
        if label:
            name, is_first_value = label, True
            secret_name = label if _names_secret(label) else ""
        if word:
            yield Value((begin, begin + len(word)), name, secret_name, is_first_value)
            is_first_value = is_first_value and (word in OPERATORS or found[0].endswith(('",', "',")))
        if label and ATTRIBUTE.fullmatch(found[0]) and line.lstrip().startswith("<"):
            name = secret_name = ""
        is_first = False


def _strip_syntax(found: re.Match[str]) -> tuple[int, str]:
    """Return where a word begins behind its quotes and the bracket of its list, and the word without them."""
    word = LIST_BEGINS.sub("", found[0]).lstrip(OPENING)
    return found.end() - len(word), LIST_ENDS.sub("", word).rstrip(CLOSING)


def _read_label(typed: str, word: str, *, is_first: bool) -> str:
    """Return the name that a word gives to the values behind it: that of the line's setting, or that of a secret."""
    if not DIRECTIVE.fullmatch(word.lstrip("-")) or is_flag(word):
        return ""
    name = word.strip("-:")
    is_quoted = typed[0] in "\"'"
    return name if _names_secret(name) or (is_first and not is_quoted) else ""


def _names_secret(name: str) -> bool:
    """Return whether a setting may hold a secret; a login may include the password, and Corosync's token is a time."""
    if name in ("token", "totem.token"):
        return False
    return name.lower().endswith("login") or may_name_secret(name)
