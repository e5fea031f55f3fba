"""Tell which values in a line of another program's configuration may be shown.

No list knows where each program has its secrets.  So a value is hidden unless it is plainly harmless (a number, an
address, a path, a common keyword) or public: an error names it.  The names of the settings stay.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from typing import Literal

from pcmklog import packaged
from pcmklog.bundle.files import SECRET_PATH
from pcmklog.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import may_name_secret
from pcmklog.state.host.peers.known_formats import blank_known_parts

Span = tuple[int, int]
IsPublic = Callable[[str], bool]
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
    r"(?>[a-z]{2,}[246][a-z]{2,}|[A-Za-z][a-z]+(?:[A-Z][a-z]+)*|[A-Z]{2,5}(?:[a-z]{2,}[A-Z]?)+|[A-Z]+|[a-z])"
    r"(?:\d?[_.-][A-Za-z]+)*"
)
DIRECTIVE = compile_lazily(rf"{NAME}:?")
ASSIGNED = compile_lazily(rf"""-{{0,2}}({NAME})(?:=(?!=)|":)["']?""")
OPENING, CLOSING = "\\\"'^#$(<{", "\\\"'$;,)>}"
PATTERN = compile_lazily(
    r"\.\\?[*+]|\\+\d|(?:\[\^?\[:[a-z]+:\]\]|\[[^\[\]]{1,20}\])(?:\\?[*+?]|\\?\{\d+,?\d*\\?\}?)|\\+[+?()]?"
)
"""Parts of a regular expression, or of its replacement."""
HOST = (
    r"(?:\d{1,3}(?:\.\d{1,3}){3}|-?\[?(?=[\da-f]*:[\da-f]*:)[\da-f]{0,4}(?::[\da-f]{0,4}){2,7}\]?|localhost|\*"
    r"|(?:[a-z\d_@-]+\.)+(?:com|net|org|example|local|lan|internal|conf|cfg|cnf|log|pid|sock|so|service|target|mount))"
)
PATH = r"(?:\.{0,2}/[a-z][a-z_.-]*\d{0,3}(?:/[\w.@%*:-]*)*)"
PLACE = compile_lazily(rf"(?:unix:|-)?{PATH}|(?:{HOST}|[a-z]+://[a-z\d._-]+)(?:[:/]\d{{1,5}})?(?::?/[a-z/._-]*)?")
NUMBER = compile_lazily(
    r"(?i:[:+-]?(?:\d{1,7}|\d{1,4}0{4,12})(?:[.:/-]\d{1,5}){0,3}(?:[kmgt]i?b?|[mu]?s|sec|min|[hdb%])?)"
)
INTERFACE = compile_lazily(
    r"(?:(?:eth|em|bond|team|br|virbr|vmbr|vlan|ib)\d{1,4}|(?:en|ib)(?:P\d{1,5})?[ops]\d{1,8}(?:(?:np|[sfduv])\d{1,3}){0,4})"
    r"(?:[.:]\d{1,4})?"
)
LIBRARY = compile_lazily(
    r"[a-z][a-z_+-]{1,40}(?:[.-]?\d{1,3}){0,3}\.(?:so(?:\.\d{1,4}){0,3}|ko|jar)|(?:pg|mod|pam)_[a-z_]{2,30}|[a-z_]{2,30}_module"
)
BONDING_MODE = compile_lazily(r"(?:mode=)?(?:active-backup|balance-(?:rr|xor|tlb|alb)|broadcast|802\.3ad)")
SYNTAX = compile_lazily(r"\W{0,3}|\*+|%[sd]|\*/\d+|-[A-Za-z]|--[a-z-]+|\[[A-Za-z][a-z_-]*\]")
WITH_PORT = compile_lazily(r"([\w.-]+):\d{1,5}")
GENERATED = compile_lazily(r"(?<![A-Za-z\d])(?=[A-Za-z\d]{10})\d*[A-Za-z]+\d+[A-Za-z]+\d")
KEYWORD = compile_lazily(r"[a-z][a-z_-]{1,19}")
MAX_VALUE_CHARS = 300


def classify_files(paths: Iterable[str]) -> Secrecy:
    """Return how likely a text is secret that belongs in these files."""
    paths = [*paths]
    if paths and all(map(OPEN_FILE.match, paths)):
        return "open"
    return "secret" if any(SECRET_PATH.search(path) or SECRET_FILE.search(path) for path in paths) else "unknown"


def list_hidden_spans(
    line: str, secrecy: Secrecy, is_public: IsPublic, counterpart: str = "", paths: Iterable[str] = ()
) -> list[Span]:
    """Return where a line has values that are not shown; neighbours are joined.

    `counterpart` is the same setting before an edit, or on a peer.  If an error names a keyword of that, the setting
    takes keywords, and the one in its place is shown too.  More is shown if the files at `paths` have a known format.
    """
    rest = line if secrecy == "secret" else blank_known_parts(line, paths)
    others = [counterpart[slice(*span)] for span, _ in _split_values(counterpart)] if rest == line else []
    spans: list[Span] = []
    for place, ((begin, end), is_behind_secret) in enumerate(_split_values(rest, is_first=rest == line)):
        value, other = line[begin:end], others[place] if place < len(others) else ""
        if is_behind_secret or secrecy == "secret":
            is_shown = _is_never_secret(value)
        else:
            is_choice = KEYWORD.fullmatch(value) and KEYWORD.fullmatch(other)
            is_shown = secrecy == "open" or is_plain_value(value, is_public) or bool(is_choice and is_public(other))
        if not is_shown:
            spans.append((spans.pop()[0] if spans and line[spans[-1][1] : begin].isspace() else begin, end))
    return spans


def is_plain_value(value: str, is_public: IsPublic = lambda _: False) -> bool:
    """Return whether a value, or each in a list, is harmless by its look or public.

    >>> [is_plain_value(value) for value in ("128mb", "192.0.2.1:80", "/srv/a", "rw,noatime", "sunshine", "svc:x")]
    [True, True, True, True, False, False]
    """
    if len(value) > MAX_VALUE_CHARS:
        return False
    return all(_is_plain_part(part, is_public) for part in PATTERN.sub("", value).split(","))


def _is_plain_part(part: str, is_public: IsPublic) -> bool:
    if _is_never_secret(part) or NUMBER.fullmatch(part) or (part.isdecimal() and int(part) % 1024 == 0):
        return True
    if any(form.fullmatch(part) for form in (INTERFACE, BONDING_MODE, LIBRARY)) or part.lower() in _load_words("words"):
        return True
    if {*re.split("[-_]", part.lower().strip("_:"))} <= _load_words("words") | _load_words("switches"):
        return True
    endpoint = WITH_PORT.fullmatch(part)
    return is_public(endpoint[1] if endpoint else part)


def _is_never_secret(value: str) -> bool:
    if len(value) > MAX_VALUE_CHARS:
        return False
    value = PATTERN.sub("", value)
    is_place = PLACE.fullmatch(value) and not GENERATED.search(value)
    return bool(is_place or SYNTAX.fullmatch(value)) or value.lower() in _load_words("switches")


def _split_values(line: str, *, is_first: bool = True) -> Iterator[tuple[Span, bool]]:
    """Yield the values without names and quotes, each with whether the name of a secret stands before it.

    If the text `is_first` in its line, it may begin with the name of a setting.
    """
    words = [found for found in WORD.finditer(line) if found["word"]]
    is_behind_secret = False
    for found in words:
        word = found[0].lstrip(OPENING)
        begin, word = found.end() - len(word), word.rstrip(CLOSING)
        if not word:
            continue
        is_last = found is words[-1]
        if (assigned := ASSIGNED.match(word)) and (assigned.end() < len(word) or is_first) and not is_behind_secret:
            is_behind_secret = _names_secret(assigned[1])
            yield (begin + assigned.end(), begin + len(word)), is_behind_secret
        else:
            is_name = not is_last and not is_behind_secret and DIRECTIVE.fullmatch(word.lstrip("-"))
            names_secret = bool(is_name and _names_secret(word.rstrip(":")))
            if not (names_secret or (is_name and is_first and found[0][0] not in "\"'")):
                yield (begin, begin + len(word)), is_behind_secret
            is_behind_secret |= names_secret
        is_first = False


def _names_secret(name: str) -> bool:
    """Return whether a setting may hold a secret; a login may include the password, and Corosync's token is a time."""
    if name in ("token", "totem.token"):
        return False
    return name.lower().endswith("login") or may_name_secret(name)


@cache
def _load_words(key: str) -> frozenset[str]:
    return frozenset(packaged.table("pcmklog.state.host.peers", "plain_values.toml")[key].split())
