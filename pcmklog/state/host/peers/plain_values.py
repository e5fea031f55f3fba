"""Tell which values are harmless by their look: numbers, addresses, paths, interfaces and common keywords."""

import re
from collections.abc import Callable
from functools import cache

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.setting_names import MEASUREMENT, is_keyword

Span = tuple[int, int]
IsPublic = Callable[[str], bool]

PATTERN = compile_lazily(
    r"\.\\?[*+]|\\+\d|(?:\[\^?\[:[a-z]+:\]\]|\[[^\[\]]{1,20}\])(?:\\?[*+?]|\\?\{\d+,?\d*\\?\}?)|\\+[+?()]?"
)
"""Parts of a regular expression, or of its replacement."""
HOST = (
    r"(?:\d{1,3}(?:\.\d{1,3}){3}|-?\[?(?=[\da-f]*:[\da-f]*:)[\da-f]{0,4}(?::[\da-f]{0,4}){2,7}\]?|localhost|\*"
    r"|(?:[a-z\d_@-]+\.)+(?:com|net|org|edu|gov|io|eu|corp|intra|example|local|lan|internal|conf|cfg|cnf|log|pid|sock|so|service|target|mount"
    r"|key|pem|crt|jks|p12|keytab))"
)
PATH = r"(?:\.{0,2}/[a-z][a-z_.-]*\d{0,3}(?:/[\w.@%*:-]*)*)"
PATH_TYPE = r"(?:unix|file|FILE|hash|lmdb|btree|regexp|pcre|cidr)"
"""Precedes the path of a socket, a key table or a lookup table."""
PLACE = compile_lazily(
    rf"(?:{PATH_TYPE}:|-)?{PATH}|(?:{HOST}|[a-z]+://[a-z\d._-]+)(?:[:/]\d{{1,5}})?(?::?/[a-z/._-]*)?"
)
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
BONDING_MODE = compile_lazily(
    r"(?:mode=)?(?:active-backup|balance-(?:rr|xor|tlb|alb)|broadcast|802\.3ad)|layer[23]\+[34]"
)
CLOUD_ID = compile_lazily(r"(?:i|ami|vol|vpc|subnet|sg|rtb|eni|eipalloc)-[\da-f]{8,17}")
JVM_OPTION = compile_lazily(r"-X(?:m[snx]|ss)\d{1,6}[kKmMgG]?|-XX:[+-][A-Z][A-Za-z\d]{2,50}")
SYNTAX = compile_lazily(r"\W{0,3}|\*+|%[sd]|\*/\d+|-[A-Za-z]|--[a-z-]+|\[[A-Za-z][a-z_-]*\]")
WITH_PORT = compile_lazily(r"([\w.-]+):\d{1,5}")
GENERATED = compile_lazily(r"(?<![A-Za-z\d])(?=[A-Za-z\d]{10})\d*[A-Za-z]+\d+[A-Za-z]+\d")
WEBHOOK = compile_lazily(r"://\S*/\w*hooks?/\w")
"""What follows this part of a URL is a credential, even if it is a plain word."""
SITE_NAME = compile_lazily(r"(?:[a-z]++|\d{1,8}+(?!\d)|[_.-]){1,12}")
MAX_VALUE_CHARS = 300
MAX_ABBREVIATION_CHARS = 2


def is_plain_value(value: str, is_public: IsPublic = lambda _: False) -> bool:
    """Return whether a value, or each in a list, is harmless by its look or public.

    >>> [is_plain_value(value) for value in ("128mb", "192.0.2.1:80", "/srv/a", "rw,noatime", "sunshine", "svc:x")]
    [True, True, True, True, False, False]
    """
    if len(value) > MAX_VALUE_CHARS:
        return False
    return all(_is_plain_part(part, is_public) for part in PATTERN.sub("", value).split(","))


def _is_plain_part(part: str, is_public: IsPublic) -> bool:
    if is_never_secret(part) or NUMBER.fullmatch(part) or (part.isdecimal() and int(part) % 1024 == 0):
        return True
    if is_keyword(part.removeprefix("@")) or part.lower() in _load_words("words"):
        return True
    if any(form.fullmatch(part) for form in (INTERFACE, BONDING_MODE, LIBRARY, MEASUREMENT, JVM_OPTION, CLOUD_ID)):
        return True
    if {*re.split("[-_]", part.lower().strip("_:"))} <= _load_words("words") | _load_words("switches"):
        return True
    endpoint = WITH_PORT.fullmatch(part)
    return is_public(endpoint[1] if endpoint else part)


def is_never_secret(value: str) -> bool:
    """Return whether a value is a path, an address, a switch or mere syntax, which no password looks like."""
    if len(value) > MAX_VALUE_CHARS:
        return False
    value = PATTERN.sub("", value)
    is_place = PLACE.fullmatch(value) and not (GENERATED.search(value) or WEBHOOK.search(value))
    return bool(is_place or SYNTAX.fullmatch(value)) or value.lower() in _load_words("switches")


def is_built_from_words(value: str) -> bool:
    """Return whether a value consists of numbers and of the lower-case words from which sites build their names.

    >>> [*map(is_built_from_words, ("frontend2026", "db01prod", "kestrel28vx", "Backup2026", "x7k2m9q4"))]
    [True, True, False, False, False]
    """
    if not SITE_NAME.fullmatch(value):
        return False
    words = re.findall("[a-z]+", value)
    unknown = [word for word in words if not _compile_name_words().fullmatch(word)]
    has_long_word = any(len(word) > MAX_ABBREVIATION_CHARS for word in words if word not in unknown)
    return has_long_word and len("".join(unknown)) <= MAX_ABBREVIATION_CHARS


@cache
def _compile_name_words() -> re.Pattern[str]:
    return re.compile(f"(?:{'|'.join(sorted(_load_words('name_words')))}){{1,3}}")


@cache
def _load_words(key: str) -> frozenset[str]:
    return frozenset(packaged.table("pcmklog.state.host.peers", "plain_values.toml")[key].split())
