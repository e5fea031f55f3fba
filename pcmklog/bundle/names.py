"""Names of members: what an archive calls its files, made harmless and unique.

No file is ever opened or written under such a name; they are shown, compared and stored.
"""

import re
from collections.abc import Iterable

from pcmklog.common.lazy_regex import compile_lazily

LONGEST = 1000
# Control characters, marks that turn the direction of writing, line separators, and bytes that are no UTF-8.
UNSAFE = compile_lazily("[\x00-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ud800-\udfff]")

ADDED = compile_lazily(
    r"[/\\](?:__MACOSX(?:[/\\].*)?|\._[^/\\]*|\.DS_Store|\.(?:Spotlight-V100|Trashes|fseventsd)(?:[/\\].*)?"
    r"|Thumbs\.db|ehthumbs\.db|desktop\.ini|\$RECYCLE\.BIN(?:[/\\].*)?|System Volume Information(?:[/\\].*)?)$",
    re.IGNORECASE,
)
# systemd names units with such escapes: `dev-disk-by\x2duuid.swap`.
ESCAPED = compile_lazily(r"\\x[0-9a-f]{2}")


def escape_unprintable(text: str) -> str:
    r"""Escape the control characters and undecodable bytes in a text.

    >>> escape_unprintable("mess\nages\udcff")
    'mess\\x0aages\\xff'
    """
    return text if text.isprintable() else UNSAFE.sub(_escape, text)


def _escape(found: re.Match[str]) -> str:
    code = ord(found[0])
    # Python keeps a byte that is no UTF-8 as a surrogate, PEP 383.
    code = code - 0xDC00 if 0xDC80 <= code <= 0xDCFF else code
    return f"\\x{code:02x}" if code <= 0xFF else f"\\u{code:04x}"


def is_harmless(name: str) -> bool:
    """Return True only if `sanitize_name` would leave a name as it is; this is far quicker."""
    framed = f"/{name}/"
    return len(name) <= LONGEST and "//" not in framed and "./" not in framed and name.isprintable()


def sanitize_name(name: str) -> str:
    """Return a member's name as a printable relative path without `.` and `..`.

    >>> sanitize_name("./a//b"), sanitize_name("/etc/passwd"), sanitize_name("../../x"), sanitize_name("/")
    ('a/b', 'etc/passwd', 'x', 'unnamed')
    """
    parts = [part for part in name.split("/") if part not in ("", ".", "..")]
    return escape_unprintable("/".join(parts))[:LONGEST] or "unnamed"


def was_renamed(name: str) -> bool:
    """Return whether `sanitize_name` changes more in a name than redundant parts such as `./`."""
    return name.startswith("/") or ".." in name.split("/") or len(name) > LONGEST or escape_unprintable(name) != name


def resolve_symlink(path: str, target: str) -> str | None:
    """Return the path inside the bundle that a symbolic link points to, or None if it points outside.

    >>> resolve_symlink("etc/corosync.conf", "../corosync.conf")
    'corosync.conf'
    >>> resolve_symlink("etc/shadow", "/etc/shadow"), resolve_symlink("a", "../b")
    (None, None)
    """
    if target.startswith("/"):
        return None
    parts = path.split("/")[:-1]
    for part in target.split("/"):
        if part == ".." and not parts:
            return None
        if part == "..":
            parts.pop()
        elif part not in ("", "."):
            parts.append(part)
    return sanitize_name("/".join(parts)) if parts else ""


def collect_parent_folders(paths: Iterable[str]) -> set[str]:
    """Return all folders and archives that contain any of the paths.

    >>> sorted(collect_parent_folders(["a/b/c", "x.tar!y"]))
    ['', 'a', 'a/b', 'x.tar']
    """
    found = {""}
    for path in paths:
        above = path
        while (end := max(above.rfind("/"), above.rfind("!"))) > 0 and (above := above[:end]) not in found:
            found.add(above)
    return found


def make_unique(path: str, taken: dict[str, int]) -> str:
    """Return the path, with a number appended if it is taken; `taken` has the last number of each path.

    >>> taken = {}
    >>> make_unique("messages", taken), make_unique("messages", taken), make_unique("messages", taken)
    ('messages', 'messages (2)', 'messages (3)')
    """
    found = path
    number = taken.get(path, 0)
    while found in taken:
        number += 1
        found = f"{path} ({number})"
    taken[path] = max(number, 1)
    taken.setdefault(found, 1)
    return found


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
