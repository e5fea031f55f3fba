"""Find the secrets in the value of a parameter or of an environment variable.

The name decides first.  If it does not mark the whole value, the value is read as a command line: its assignments
and long options are judged by their own names, and any other word by its position and its appearance.

    password    tulip                                       the whole value
    run_opts    -e DB_PW=tulip --basic-auth ops:tulip       named options
    trap_opts   -a SHA -A tulip                             a short option that usually takes a password
    recipient   https://chat.example/hooks/x7k2m9q4w1z8     a generated part of a URL
    extra       kestrel28vx                                 a word that looks like a password
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache

from pcmklog.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import Rating, may_name_secret, rate_name
from pcmklog.state.host.peers.plain_values import Span, is_plain_value

NO_SECRET = compile_lazily(
    r"(?i)\**|true|false|yes|no|on|off|none|null|\(null\)"
    r"|(?-i:\$\{?[A-Z_]+\}?|<[a-z_ -]+>)|@/(?:etc|root|var|opt|home|run)/[\w./-]+"
)
"""A value that a collector has masked, a switch, a placeholder, or a reference to a variable or a file."""
MASK = "[hidden by pcmklog]"
"""What outputs have instead of a secret.  A redacted copy has it in its input too."""
PATH = compile_lazily(
    r"@?(?:~|\.{1,2}|\$\{?\w+\}?)?/(?:(?:[a-z.][\w.@:%,-]*|[A-Z]\w{1,9})(?:/[\w.@:%,*-]*)+|[a-z_.-]*\d{0,3})"
)
FILE_OR_HOST = compile_lazily(r"[\w.@+-]+\.[a-z]{2,8}\d?(?:\.\d+)*(?::\d+)?")
RESERVATION_KEY = compile_lazily(r"(?i)(?:0x)?[\da-f]{1,16}")
"""The parameter `key` of fence_scsi and fence_mpath, which any node can read from the disk."""
MAPS_OF_NODES = ("pcmk_host_map", "pcmk_delay_base")

NAME = r"[^\W\d][\w.-]{0,80}+"
NAMED = compile_lazily(
    rf"""(?<![\w.-])(?:(?:-D|--?)?(?P<assigned>{NAME})(?:\\?["']?\s?=>?[ ]?(?!{NAME}=[^=])|\\?["']:\s*|:\s+)"""
    rf"""|(?<![^\s"'])(?:--?(?P<option>(?=\w\w){NAME})|(?P<word>{NAME}))\s+(?![-=]))"""
    r"(?:(?i:bearer|basic|token)\s+(?!-))?"
)
"""What introduces a value: `name=`, `"name":`, `Header: Bearer`, `--option` or a mere word."""
VALUE = compile_lazily(
    r"""\\?(["'])(?P<quoted>.*?)(?:\\?\1|$)|\{(?P<braced>[^{}"]+)\}"""
    r"""|(?P<bare>(?:\\ |(?![;,&][\w .-]{1,40}=|;?["']?(?:\s|$)).)+)"""
)
SHORT_OPTION = compile_lazily(
    r"""(?<![^\s"'])-(?P<letter>[A-Za-z])(?:\s+(?!-)|(?<=[pPw])(?=\S{5})(?![a-z-]+(?:[\s=]|$)))"""
)
PASSWORD_LETTERS = frozenset("pPwWaAXkKy")
"""As in mysql, ipmitool, ldapsearch, redis-cli, the SNMP tools, openssl and nsupdate."""
NAME_LETTERS = frozenset("hHuUlnrdiI")
"""Options that usually take a host, user, database or interface."""
SNMP = compile_lazily(r"(?i)snmp|trap|-v ?(?:1|2c)\b")
"""In the name or the value, if `-c` is followed by a community."""
ALGORITHM = compile_lazily(
    r"(?i)(?:sha|md5|aes|des|rsa)[\d-]*|basic|digest|password|plain|ldap|pam|krb5\w?|kerberos|sourceip[a-z-]*"
)
USER_NAME = compile_lazily(r"(?i)(?:user(?:name|id)?|login|logon|account|admin|connect|^u)$")
AFTER_USER = compile_lazily(r"[\w.@\\-]{1,80}[:%/,](?!/)(?P<secret>[^\s@]{5,}+)")
BEFORE_HOST = compile_lazily(
    r"""://[^\s/:@]{0,100}:(?!\d{1,5}/)(?P<in_url>[^\s"']{1,300})@"""
    r"""|(?<![^\s"'=])[\w.-]{1,64}[:/](?!/)(?P<bare>[^\s"'/]{3,300})@(?!sha256:)(?=[\w/])"""
)
URL = compile_lazily(r"""://(?:(?P<user>[^\s/:@"']{1,300})@)?[^\s/?#"']*(?P<rest>[^\s"']*)""")
URL_PART = compile_lazily(r"[^/?#&=;@:]{8,}")
WORD = compile_lazily(r"""[^\s"',;=(){}\[\]|]+(?:=+(?![^\s"',;]))?""")
SEPARATOR = compile_lazily(r"[_.:/@-]")
SIGNS = "!#$%^&*+?~"
GENERATED = compile_lazily(
    r"(?=\w{8})(?:\d*+[A-Za-z]++\d++[A-Za-z]{2}|(?:[A-Za-z]*+\d++[A-Za-z]){2})\w*"  # digits between letters
    r"|[A-Za-z]{5,}\d{3,}|\d{3,}[A-Za-z]{5,}|[A-Za-z]{20,}|[A-Z]{16,}|\d{16,}"
    r"|(?=[a-z]{12})[a-z]*?[b-df-hj-np-tv-z]{7}[a-z]*"  # too many consonants for words
    r"|(?=\w{10})[A-Z]*(?:[a-z]{1,2}[A-Z]+){3}[A-Za-z]*",  # the case changes too often for words
    re.ASCII,
)
WORD_WITH_YEAR = compile_lazily(r"[A-Z][a-z]+[_.@-]\d{4}\W?")
UUID = compile_lazily(r"(?i)[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}")
GROUPED = compile_lazily(r"(?=.*\d)[A-Z\d]{4,6}(?:-[A-Z\d]{4,6}){2,}|(?:(?=[a-z]*\d)[a-z\d]{4,6}(?:-|$)){3,}")
"""A licence key."""
BEFORE_RECEIVER = compile_lazily(
    r"snmp://([^\s@]+)@|([^\s@]+)@[\w.-]+:162$|((?=[a-z]*\d[a-z]+\d+[a-z]+\d)[a-z\d]{16,})@"
)
"""The community of an SNMP trap, or the generated address of a service that receives alerts by mail."""
TECHNICAL = compile_lazily(r"(?i)0x[\da-f]{1,16}|(?:sha|aes|utf|tls|iso|latin|cp|java|jdk|python)v?\d+[a-z]{0,4}\d?")
SHORTEST_KEY = 6  # characters; a shorter value of a parameter such as `auth` selects a method
SHORTEST = 8  # characters of a password that is recognised by its appearance

KNOWN_VARIABLE = compile_lazily(
    r"(?:PCMK|SBD|COROSYNC|CMAN|CLUSTER|FENCE|FENCED|DLM|LRMD|HA|OCF|CIB|LIBQB|VALGRIND|MALLOC|G|LC|LD)_\w+|LANG|TZ|PATH"
)
"""The variables of the cluster's daemons and of the libraries that they use."""


@lru_cache(1 << 14)
def find_secrets(name: str, value: str) -> tuple[Span, ...]:
    """Return the sorted and disjoint positions of the secrets in the value of a parameter.

    >>> find_secrets("smtp_pw", "tulip"), find_secrets("options", "-v -A tulip"), find_secrets("timeout", "20s")
    (((0, 5),), ((6, 11),), ())
    """
    value = value.replace(MASK, "*" * len(MASK))
    if _is_wholly_secret(name, value):
        return ((0, len(value)),)
    if name in MAPS_OF_NODES or value.isdecimal():
        return ()
    spans = [*_find_named_values(value), *_find_short_options(name, value), *_find_in_urls(value)]
    spans += _find_after_user(name, value, 0)
    is_command = value.startswith(("/", "-")) and " " in value
    if is_command or rate_name(name) is Rating.UNKNOWN:
        spans += _find_by_appearance(value)
    return _merge(span for span in spans if not NO_SECRET.fullmatch(value, *span))


def find_variable_secrets(name: str, value: str) -> tuple[Span, ...]:
    """The same for a variable of a cluster daemon; one that the site added is secret unless it is plainly harmless."""
    is_name = rate_name(name) is Rating.HARMLESS and not looks_generated(value)
    if KNOWN_VARIABLE.fullmatch(name) or is_name or all(map(_is_plain_argument, value.split())):
        return find_secrets(name, value)
    return ((0, len(value)),)


def has_secret(name: str, value: str) -> bool:
    """Return whether the value of a parameter is a secret or contains one."""
    return bool(find_secrets(name, value))


def replace_secrets(name: str, value: str, placeholder: str) -> str:
    """Return the value of a parameter with a placeholder instead of each secret."""
    for begin, end in reversed(find_secrets(name, value)):
        value = value[:begin] + placeholder + value[end:]
    return value


def looks_generated(word: str) -> bool:
    """Return whether a word looks like a password or a key, and not like a name, a path or a quantity.

    >>> [*map(looks_generated, ("kestrel28vx", "Autumn-2031", "p@ss+w0rd", "rsc_SAP_HA1", "db01.example.com"))]
    [True, True, True, False, False]
    """
    if GROUPED.fullmatch(word):
        return True
    if len(word) < SHORTEST or _is_harmless(word) or FILE_OR_HOST.fullmatch(word):
        return False
    if WORD_WITH_YEAR.fullmatch(word) or UUID.fullmatch(word):
        return True
    parts = [part for part in SEPARATOR.split(word) if not TECHNICAL.fullmatch(part)]
    if any(GENERATED.fullmatch(part) or _is_mixed(part) for part in parts):
        return True
    has_sign = any(sign in word[1:] for sign in f"{SIGNS}@")
    return has_sign and _count_kinds(word) > 2


def _is_mixed(part: str) -> bool:
    return len(part) >= SHORTEST and _count_kinds(part) > 2


def _count_kinds(word: str) -> int:
    return sum(any(map(is_kind, word)) for is_kind in (str.islower, str.isupper, str.isdigit, SIGNS.__contains__))


def _is_harmless(value: str) -> bool:
    return bool(PATH.fullmatch(value) or NO_SECRET.fullmatch(value) or ALGORITHM.fullmatch(value)) or is_plain_value(
        value
    )


def _is_plain_argument(word: str) -> bool:
    return _is_harmless(word.partition("=")[2] if word.startswith("-") and "=" in word else word)


def _is_wholly_secret(name: str, value: str) -> bool:
    rating = rate_name(name)
    if rating is Rating.SECRET:
        return not NO_SECRET.fullmatch(value)
    if not may_name_secret(name) or (name == "key" and RESERVATION_KEY.fullmatch(value)):
        return False
    is_pin = value.isdecimal() and len(value) > 3 and name.lower().endswith(("code", "key"))
    if is_pin or GROUPED.fullmatch(value):
        return True
    is_choice = rating is Rating.SUSPECT and len(value) < SHORTEST_KEY
    return not (is_choice or _is_harmless(value) or _is_url(value))


def _is_url(value: str) -> bool:
    return re.fullmatch(r"[a-z]{2,10}://\S+", value) is not None


def _locate_value(text: str, begin: int) -> Span:
    """Return the position of the value that begins at an offset, without its quotes."""
    found = VALUE.match(text, begin)
    return found.span(found.lastgroup) if found and found.lastgroup else (begin, begin)


def _find_named_values(text: str) -> Iterator[Span]:
    done = 0
    for named in NAMED.finditer(text):
        name = named["assigned"] or named["option"] or named["word"]
        if named["word"]:
            is_relevant = rate_name(name) is Rating.SECRET
        else:
            is_relevant = may_name_secret(name) or USER_NAME.search(name) is not None
        if named.end() < done or not is_relevant:
            continue
        begin, done = _locate_value(text, named.end())
        value = text[begin:done]
        if _is_wholly_secret(name, value) and not PATH.fullmatch(value):
            yield begin, done
        else:
            yield from _find_after_user(name, value, begin)


def _find_short_options(name: str, text: str) -> Iterator[Span]:
    letters = PASSWORD_LETTERS | {"c"} if SNMP.search(f"{name} {text}") else PASSWORD_LETTERS
    done = 0
    for option in SHORT_OPTION.finditer(text):
        letter = option["letter"]
        if option.end() < done or not (letter in letters or letter in "uU"):
            continue
        begin, done = _locate_value(text, option.end())
        value = text[begin:done]
        if letter in "uU":
            yield from _find_after_user(letter, value, begin)
        elif len(value) > 3 and not (_is_harmless(value) or _is_port_mapping(value)):
            yield begin, done


def _is_port_mapping(value: str) -> bool:
    return re.fullmatch(r"[\d.-]+:[\d.:-]+(?:/(?:tcp|udp))?", value) is not None


def _find_after_user(name: str, value: str, offset: int) -> Iterator[Span]:
    """Yield the password in a value such as `ops:tulip`, where the name only announces a user."""
    login = AFTER_USER.match(value) if USER_NAME.search(name) else None
    if login and not _is_harmless(login["secret"]) and not value.startswith(f"{login['secret']}:"):
        yield offset + login.start("secret"), offset + login.end("secret")


def _find_in_urls(text: str) -> Iterator[Span]:
    if receiver := BEFORE_RECEIVER.match(text):
        yield receiver.span(receiver.lastindex or 0)
    if "@" in text:
        yield from (login.span("in_url" if login["in_url"] else "bare") for login in BEFORE_HOST.finditer(text))
    for url in URL.finditer(text):
        if url["user"] and looks_generated(url["user"]):
            yield url.span("user")
        yield from (part.span() for part in URL_PART.finditer(text, *url.span("rest")) if looks_generated(part[0]))


def _find_by_appearance(text: str) -> Iterator[Span]:
    """Yield the words that look like passwords, unless what precedes them announces a name."""
    named = (found for found in NAMED.finditer(text) if not found["word"])
    exempt = {found.end() for found in named if rate_name(found["assigned"] or found["option"]) is Rating.HARMLESS}
    exempt.update(found.end() for found in SHORT_OPTION.finditer(text) if found["letter"] in NAME_LETTERS)
    for word in WORD.finditer(text):
        is_name = text.startswith("=", word.end()) or word[0].startswith("-")
        is_announced = word.start() in exempt or (word.start() - 1 in exempt and text[word.start() - 1] in "\"'")
        is_endpoint = "://" in word[0] or re.fullmatch(r"[\w.-]+:(?:\d{2,5}|(?:\d{2,5}:)?/.*)", word[0])
        if not (is_name or is_announced or is_endpoint) and looks_generated(word[0]):
            yield word.span()


def _merge(spans: Iterator[Span]) -> tuple[Span, ...]:
    merged: list[Span] = []
    for begin, end in sorted(spans):
        if merged and begin <= merged[-1][1]:
            merged[-1] = merged[-1][0], max(end, merged[-1][1])
        else:
            merged.append((begin, end))
    return tuple(merged)
