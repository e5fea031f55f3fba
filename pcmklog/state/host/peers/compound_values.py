"""Hide only the secret part of a value whose format says which part that is, such as a URL or a line of `.pgpass`."""

import re
from collections.abc import Iterator, Mapping, Sequence
from functools import cache, lru_cache
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.config.secret_values import has_secret, looks_generated
from pcmklog.state.host.peers.plain_values import Span

PART = compile_lazily(r"@([A-Z_]+)@")
NAME = compile_lazily(r"[\w.-]{8,}")
HIDDEN_RUN = compile_lazily(rb"\x01+")
MIN_TOKEN_CHARS = 10  # a shorter word in the place of a user is a name
SYNTAX = " \t\"'"


class Form(NamedTuple):
    """A format of compound_values.toml."""

    path: re.Pattern[str] | None
    line: re.Pattern[str] | None
    form: re.Pattern[str]


def narrow_hidden_spans(line: str, spans: list[Span], paths: Sequence[str]) -> list[Span]:
    """Return the hidden spans of a line without the parts that its format shows to be harmless.

    >>> narrow_hidden_spans("url: amqp://shop:a@b c@mq1/orders", [(5, 33)], [])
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
