"""Know which parts of a line hold no secret in the formats of DRBD, fstab, network interfaces, units and iSCSI."""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import lru_cache

from pcmklog import packaged
from pcmklog.lazy_regex import compile_lazily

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


def _blank(found: re.Match[str]) -> str:
    return " " * len(found[0])


@lru_cache(256)
def _find_format(path: str) -> re.Pattern[str] | None:
    formats = packaged.table("pcmklog.state.host.peers", "known_formats.toml").values()
    return next((re.compile(one["shown"], re.VERBOSE) for one in formats if re.search(one["path"], f"/{path}")), None)
