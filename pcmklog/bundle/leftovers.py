"""What a Mac or Windows adds to folders and archives: no configuration, and no log."""

import re
from collections.abc import Iterable

from pcmklog.common.lazy_regex import compile_lazily

ADDED = compile_lazily(
    r"[/\\](?:__MACOSX(?:[/\\].*)?|\._[^/\\]*|\.DS_Store|\.(?:Spotlight-V100|Trashes|fseventsd)(?:[/\\].*)?"
    r"|Thumbs\.db|ehthumbs\.db|desktop\.ini|\$RECYCLE\.BIN(?:[/\\].*)?|System Volume Information(?:[/\\].*)?)$",
    re.IGNORECASE,
)
# systemd names units with such escapes: `dev-disk-by\x2duuid.swap`.
ESCAPED = compile_lazily(r"\\x[0-9a-f]{2}")


def is_os_metadata(name: str) -> bool:
    """Return whether a file is metadata that macOS or Windows added to an archive.

    >>> is_os_metadata("case/._corosync.conf"), is_os_metadata("__MACOSX/a/b"), is_os_metadata("case/corosync.conf")
    (True, True, False)
    """
    return ADDED.search(f"/{name}") is not None


def has_backslashes(names: Iterable[str]) -> bool:
    r"""Return whether an archive separates folders by backslashes, as .NET and old packers do.

    >>> has_backslashes(["node1\\messages", "readme.txt"]), has_backslashes(["a/b\\x2dc"])
    (True, False)
    """
    plain = [ESCAPED.sub("", name) for name in names]
    return any("\\" in name for name in plain) and not any("/" in name for name in plain)
