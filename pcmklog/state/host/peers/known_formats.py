"""Know which parts of a line hold no secret in well-known formats, such as those of DRBD, fstab and units."""

import re
from collections.abc import Iterable, Mapping
from functools import cache, lru_cache
from typing import Any

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily

COMMENT = compile_lazily(r"#(?!0(?:40|11))|$")
ESCAPED_BLANK = compile_lazily(r"#0(?:40|11)|^\^")
"""As sudo logs a blank; and the anchor of a pattern, which stands where an indent would."""


def blank_known_parts(line: str, paths: Iterable[str]) -> str:
    """Return a line with blanks in place of what is harmless in the format that all these files have.

    >>> blank_known_parts("protocol C; shared-secret x;", ["/etc/drbd.conf"])
    '            shared-secret x;'
    """
    formats = {*map(_find_format, paths)}
    if len(formats) != 1 or (shown := formats.pop()) is None:
        return line
    setting = COMMENT.split(line, 1)[0]
    rest, count = shown.subn(_blank, ESCAPED_BLANK.sub(_blank, setting))
    return rest + line[len(setting) :] if count else line


def names_its_secrets(paths: Iterable[str]) -> bool:
    """Return whether all these files have a format in which the name of a setting tells if its value is secret."""
    named = [re.search(_load_table()["named"]["path"], f"/{path}", re.VERBOSE) for path in paths]
    return bool(named) and all(named)


def is_free_form(name: str) -> bool:
    """Return whether a directive of such a format takes any text, which may therefore be a secret."""
    return re.fullmatch(_load_table()["named"]["free_form"], name.lower(), re.VERBOSE) is not None


def is_plain_directive(name: str) -> bool:
    """Return whether a directive of one word is known in such a format, and takes a name or a keyword."""
    return re.fullmatch(_load_table()["named"]["plain"], name.lower(), re.VERBOSE) is not None


def _blank(found: re.Match[str]) -> str:
    return " " * len(found[0])


@lru_cache(256)
def _find_format(path: str) -> re.Pattern[str] | None:
    formats = (one for one in _load_table().values() if "shown" in one)
    return next((re.compile(one["shown"], re.VERBOSE) for one in formats if re.search(one["path"], f"/{path}")), None)


@cache
def _load_table() -> Mapping[str, Any]:
    of_services = packaged.table("pcmklog.parsers.software", "setting_formats.toml")
    return {**packaged.table("pcmklog.state.host.peers", "known_formats.toml"), **of_services}
