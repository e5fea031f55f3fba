"""Tell which values in a line of another program's configuration may be shown.

A value that has its own name is judged like a parameter of the CIB.  So are the arguments in the well-known formats
that name all their secrets.  Among the unnamed arguments of other programs a password can be anywhere, so these are
hidden unless they are plainly harmless or public: an error names them.  The names of the settings stay.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache, lru_cache
from itertools import chain, repeat
from typing import Literal, NamedTuple

from pcmklog.bundle.files import SECRET_PATH
from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import (
    Rating,
    announces_name,
    declares_name,
    describes_value,
    is_descriptive,
    is_single_word,
    leaves_value_open,
    may_name_secret,
    mentions_secret,
    rate_name,
    takes_choices,
    takes_words,
)
from pcmklog.parsers.setting_names import is_keyword
from pcmklog.state.config.secret_values import has_secret, looks_generated
from pcmklog.state.host.peers.known_formats import (
    blank_known_parts,
    is_free_form,
    is_plain_directive,
    names_its_secrets,
)
from pcmklog.state.host.peers.line_settings import ASSIGNED, DEFINITION, SECTION, Value, is_assignment, split_values
from pcmklog.state.host.peers.peer_files import COMMENTS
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
ACCOUNT_FILE = compile_lazily(r"(?i)(?:users?|logins?|accounts?|auth)(?![a-z])[^/]*$")
"""In such a file, the first word of a line may be a user, and its value the password."""
HEADING = compile_lazily(r"""\s*+(?:\[([\w .-]{1,60})\]|["']?([\w.-]{1,60})["']?\s*+(?::|[:=]?\s*+\{))\s*+""")
"""The beginning of a section in an INI file, in YAML or in braces."""
ACCOUNTS = ("users", "logins", "accounts")
KEYWORD = compile_lazily(r"[a-z][a-z_-]{1,19}")
LIKE_NAME = compile_lazily(r"(?:[\w.,+*@/\[\]-]|:(?=[\d/:])|(?<=/)%)+")
"""A name, a path or a list of them.  Any other colon, and any other sign, may introduce a password."""
LIKE_CHOICES = compile_lazily(r"[\w.,:+!@=/-]+")
LIKE_HOST = compile_lazily(r"[\w.-]+\.(?:com|net|org|edu|gov|local|lan|internal)")
"""A line that begins with a host may go on with the secret for that host."""
LIKE_TEXT = compile_lazily(r"[A-Za-z]+(?:[_-][A-Za-z]+)*")
LIKE_SECTION = compile_lazily(r"[A-Za-z]+\d{0,2}(?:[_-][A-Za-z]+\d{0,2}){0,3}")
LIKE_PHRASE = compile_lazily(r"(?![/$]|.*\s-)[\w\s.,@+*&/-]+")
"""Several words that are neither a command nor a call of a function."""
LIKE_PAIR = compile_lazily(r""":(?![\d/:])|:\d++[^\W\d]|:\d{6}|["'(=|]|\w%\w|^[\w.-]+/[^/]*$(?<!\d)""")
"""A value with several parts, one of which may be a password, as in `user:password`."""
LIKE_PASSWORD = compile_lazily(r"(?=.{8})[A-Za-z]++\d[A-Za-z\d]*+")
LIKE_ACCOUNT = compile_lazily(r"[a-z]+\d{0,2}(?:_[a-z]+\d{0,2}){1,2}")
IN_COUNTRY_DOMAIN = compile_lazily(
    r"(?:[a-z][a-z._-]+@|[a-z][a-z\d-]+\.)(?:[a-z][a-z\d-]+\.){1,4}[a-z]{2}(?::\d{1,5})?"
)
LIKE_ADDRESS = compile_lazily(r"(?:[a-z][a-z\d._-]*@|[a-z][a-z\d-]*\.)(?:[a-z][a-z\d-]*\.)+[a-z]{2,3}(?::\d{1,5})?")

PART = compile_lazily(r"@([A-Z_]+)@")
NAME = compile_lazily(r"[\w.-]{8,}")
HIDDEN_RUN = compile_lazily(rb"\x01+")
MIN_TOKEN_CHARS = 10  # a shorter word in the place of a user is a name
SYNTAX = " \t\"'"


class LineContext(NamedTuple):
    """What is known about all values of a line.  The `line` has blanks in place of the parts that its format shows."""

    line: str
    secrecy: Secrecy
    is_public: IsPublic
    is_known_format: bool
    is_doubtful: bool


def classify_files(paths: Iterable[str]) -> Secrecy:
    """Return how likely a text is secret that belongs in these files."""
    paths = [*paths]
    if paths and all(map(OPEN_FILE.match, paths)):
        return "open"
    if names_its_secrets(paths):
        return "unknown"
    return "secret" if any(SECRET_PATH.search(path) or SECRET_FILE.search(path) for path in paths) else "unknown"


def has_account_section(lines: Iterable[str]) -> bool:
    """Return whether some lines have a section such as `[passwords]`, in which a name may be that of a user."""
    titles = (found[1] or found[2] for found in map(HEADING.fullmatch, lines) if found)
    return any(title.lower() in ACCOUNTS or rate_name(title.removesuffix("s")) is Rating.SECRET for title in titles)


def is_comment(line: str) -> bool:
    """Return whether a line is a comment, which may be a former setting or a note of a password."""
    return line.lstrip().startswith(COMMENTS) and not DEFINITION.match(line)


def list_hidden_spans(  # noqa: PLR0913 - each parameter is a fact about the place of the line
    line: str,
    secrecy: Secrecy,
    is_public: IsPublic,
    counterpart: str = "",
    paths: Iterable[str] = (),
    *,
    name: str = "",
    has_doubtful_names: bool = False,
) -> list[Span]:
    """Return where a line has values that are not shown; neighbours are joined.

    `counterpart` is the same setting before an edit, or on a peer.  If an error names a keyword of that, the setting
    takes keywords, and the one in its place is shown too.  More is shown if the files at `paths` have a known format.
    A `name` is given if the text is only the value of that setting, or a part of it.  A text
    `has_doubtful_names` if a name may be that of a user, or a directive of whose arguments the text has only some.
    """
    if secrecy != "secret" and not name and SECTION.fullmatch(line):
        return []
    paths = [*paths]
    rest = line if secrecy == "secret" or name else blank_known_parts(line, paths)
    others = [counterpart[slice(*other.span)] for other in split_values(counterpart)] if rest == line else []
    is_doubtful = has_doubtful_names or any(map(ACCOUNT_FILE.search, paths))
    context = LineContext(rest, secrecy, is_public, names_its_secrets(paths), is_doubtful)
    values = split_values(rest, name, is_first=rest == line and not name)
    hidden = [
        found
        for found, other in zip(values, chain(others, repeat("")), strict=False)
        if not _is_shown(context, found, line[slice(*found.span)], other)
    ]
    spans = _join_neighbours(line, hidden if secrecy == "secret" else _drop_names_of_login(line, hidden))
    return spans if rate_name(name) is Rating.SECRET else _narrow_hidden_spans(line, spans, paths)


def _is_shown(context: LineContext, found: Value, value: str, other: str) -> bool:
    """Return whether a value is shown.  `other` is the word that has its place in the counterpart of the line."""
    if found.secret_name or context.secrecy == "secret":
        return is_never_secret(value) or _is_description(found, value)
    if context.secrecy == "open" or _looks_harmless(value, context.is_public):
        return True
    if KEYWORD.fullmatch(value) and KEYWORD.fullmatch(other) and context.is_public(other):
        return True
    if _may_be_password(context.line, found, is_known_format=context.is_known_format):
        return False
    if declares_name(found.name) and found.whole and LIKE_SECTION.fullmatch(value):
        return True
    is_harmless = _is_harmless_parameter(context.line, found, is_doubtful=context.is_doubtful)
    return is_harmless or _is_announced(found, value, is_known_format=context.is_known_format)


def _looks_harmless(value: str, is_public: IsPublic) -> bool:
    """Return whether a value is shown under any name that does not suggest a secret."""
    if is_plain_value(value, is_public) or is_built_from_words(value):
        return True
    return IN_COUNTRY_DOMAIN.fullmatch(value) is not None or _is_plain_assignment(value)


def _is_plain_assignment(value: str) -> bool:
    """Return whether a value is itself a harmless setting, as the first one in `OPTIONS="--port=80 -v"` is."""
    assigned = ASSIGNED.match(value)
    if assigned is None or may_name_secret(assigned[1]):
        return False
    name, inner = assigned[1], value[assigned.end() :]
    if announces_name(name) and LIKE_SECTION.fullmatch(inner):
        return not _is_likely_password(inner)
    return bool(inner) and not leaves_value_open(name) and is_plain_value(inner)


def _join_neighbours(line: str, values: list[Value]) -> list[Span]:
    spans: list[Span] = []
    for begin, end in (value.span for value in values):
        spans.append((spans.pop()[0] if spans and line[spans[-1][1] : begin].isspace() else begin, end))
    return spans


def _may_be_password(line: str, found: Value, *, is_known_format: bool) -> bool:
    """Return whether a value may be a password because its name is a single word, which may only say whose it is."""
    name, value = found.name, line[slice(*found.span)]
    if not is_single_word(name):
        return False
    if not is_known_format and looks_generated(value):
        return True
    is_only_argument = bool(found.whole) and found.name_end > 0 and not is_assignment(line, found)
    is_explained = announces_name(name) or takes_words(name) or declares_name(name)
    return is_only_argument and not (is_explained or (is_known_format and is_plain_directive(name)))


def _is_harmless_parameter(line: str, found: Value, *, is_doubtful: bool) -> bool:
    """Return whether a word is part of a value with its own name, and the rule for parameters finds no secret in it."""
    name, whole = found.name, found.whole
    if not whole or len(whole) > MAX_VALUE_CHARS or LIKE_HOST.fullmatch(name) or leaves_value_open(name):
        return False
    if LIKE_PAIR.search(whole) or is_free_form(name) or (" " in whole and not LIKE_PHRASE.fullmatch(whole)):
        return False
    if not (is_descriptive(name) or announces_name(name)):
        # A single word may also be a user, or the directive of a line of which an edit has only a part.
        if is_doubtful or (not is_assignment(line, found) and _is_likely_password(whole)):
            return False
    elif is_doubtful and " " in whole:
        return False
    # Any address may be that of a webhook, for which the strictest rule applies.
    return not has_secret("webhook" if "://" in whole else name, whole)


def _drop_names_of_login(line: str, hidden: list[Value]) -> list[Value]:
    """Return the hidden arguments without the hosts, mailboxes and the account that precede a likely password."""
    if not hidden or not all(value.name and not value.secret_name and not value.whole for value in hidden):
        return hidden
    *before, password = hidden
    if not _is_likely_password(line[slice(*password.span)]):
        return hidden
    unknown = [value for value in before if not LIKE_ADDRESS.fullmatch(line[slice(*value.span)])]
    if len(unknown) == 1 and line[unknown[0].span[1] : password.span[0]].isspace():
        account = line[slice(*unknown[0].span)]
        if LIKE_ACCOUNT.fullmatch(account) and not mentions_secret(account):
            return [password]
    return [*unknown, password]


def _is_likely_password(word: str) -> bool:
    return bool(LIKE_PASSWORD.fullmatch(word)) or looks_generated(word)


def _is_description(found: Value, value: str) -> bool:
    """Return whether a value is harmless although its name or its file suggests a secret."""
    takes_several = takes_choices(found.name) or (is_keyword(value) and rate_name(found.name) is Rating.DESCRIPTION)
    if not (found.is_first or takes_several) or found.secret_name not in ("", found.name):
        return False
    if describes_value(found.name, value):
        return True
    is_ambiguous = rate_name(found.name) in (Rating.SUSPECT, Rating.DESCRIPTION) or found.name.lower().endswith("login")
    is_name = value.isalpha() and is_built_from_words(value) and not has_secret(found.name, value)
    is_plain = is_plain_value(value) or is_name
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
    elif takes_words(found.name):
        form = LIKE_TEXT
    else:
        return False
    if not form.fullmatch(value):
        return False
    if "://" in value:  # any address may be that of a webhook, for which the strictest rule applies
        return not has_secret("webhook", value)
    return not has_secret(found.name if found.is_first or is_choice else "", value)


class Form(NamedTuple):
    """A format of compound_values.toml."""

    path: re.Pattern[str] | None
    line: re.Pattern[str] | None
    form: re.Pattern[str]


def _narrow_hidden_spans(line: str, spans: list[Span], paths: Sequence[str]) -> list[Span]:
    """Return the hidden spans of a line without the parts that its format shows to be harmless.

    >>> _narrow_hidden_spans("url: amqp://shop:a@b c@mq1/orders", [(5, 33)], [])
    [(17, 22)]
    """
    matches = [*_match_forms(line, tuple(paths), has_hidden_values=bool(spans))]
    if not matches:
        return spans
    is_hidden = bytearray(len(line))
    secrets = [found.span("secret") for found in matches if found.groupdict().get("secret")]
    for parts, mark in ((spans, b"\1"), ([found.span() for found in matches], b"\0"), (secrets, b"\1")):
        for begin, end in parts:
            is_hidden[begin:end] = mark * (end - begin)
    return [span for run in HIDDEN_RUN.finditer(is_hidden) for span in _trim(line, *run.span())]


def _match_forms(line: str, paths: tuple[str, ...], *, has_hidden_values: bool) -> Iterator[re.Match[str]]:
    """Yield the matches in a line.  The format of a file may have a secret that no other rule has found."""
    of_file, general = _select_forms(paths)
    for form in of_file + general if has_hidden_values else of_file:
        if form.line is None or form.line.search(line):
            yield from filter(_shows_only_names, form.form.finditer(line))


@lru_cache(256)
def _select_forms(paths: tuple[str, ...]) -> tuple[list[Form], list[Form]]:
    """Return the forms that belong to all these files, and those that any file may have."""
    forms = _load_forms()
    of_file = [form for form in forms if form.path and paths and all(form.path.search(f"/{path}") for path in paths)]
    return of_file, [form for form in forms if form.path is None]


def _shows_only_names(found: re.Match[str]) -> bool:
    """Return whether nothing in the shown parts of a match looks like a key, which may take the place of a name."""
    groups = found.groupdict(default="")
    user = groups.get("token", "")
    if (len(user) >= MIN_TOKEN_CHARS and looks_generated(user)) or has_secret("webhook", groups.get("web", "")):
        return False
    shown = found[0]
    if groups.get("secret"):
        shown = (
            f"{found.string[found.start() : found.start('secret')]} {found.string[found.end('secret') : found.end()]}"
        )
    return not any(has_secret("name", word) for word in NAME.findall(shown))


def _trim(line: str, begin: int, end: int) -> Iterator[Span]:
    """Yield a span without the blanks at its ends, unless only blanks and quotes are left of it."""
    text = line[begin:end]
    if text.strip(SYNTAX):
        yield end - len(text.lstrip()), begin + len(text.rstrip())


@cache
def _load_forms() -> list[Form]:
    table = packaged.table("pcmklog.state.host.peers", "compound_values.toml")

    def compile_entry(expression: str) -> re.Pattern[str]:
        return compile_lazily(f"(?x){_expand(expression, table['parts'])}")

    return [
        Form(
            compile_entry(entry["path"]) if "path" in entry else None,
            compile_entry(entry["line"]) if "line" in entry else None,
            compile_entry(entry["form"]),
        )
        for entry in table["forms"].values()
    ]


def _expand(expression: str, parts: Mapping[str, str]) -> str:
    return PART.sub(lambda name: _expand(parts[name[1]], parts), expression)
