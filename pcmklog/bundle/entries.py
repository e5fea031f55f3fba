"""What archives and folders hold, before anything is decided about it."""

import io
from collections.abc import Callable
from typing import Literal, NamedTuple

from pcmklog.bundle.streams import Stream
from pcmklog.common.lazy_regex import compile_lazily

Report = Callable[[str], None]
ZONE = compile_lazily(r"(?:^|/)zoneinfo/")
ZONE_LINK = compile_lazily(r"(?:^|/)localtime$")


class Entry(NamedTuple):
    """A file, link or special file in an archive or folder.

    `kind` tells what it is; `open` gives the content of a file, or raises BrokenError or OSError.  `target` is where
    a link points to, as it is written there; for a file of a folder that was reached over a link, the name of the file
    itself.  `size` is None when it is not known beforehand; `packed_size` is its compressed size in a zip.
    `content` is all of a file, if that is at hand anyway.
    """

    name: str
    kind: Literal["file", "symlink", "hardlink", "special"]
    open: Callable[[], Stream]
    size: int | None = None
    mtime: float | None = None
    target: str = ""
    packed_size: int | None = None
    content: bytes | None = None


def open_bytes(content: bytes) -> Stream:
    """Return a stream of some bytes."""
    return Stream(io.BytesIO(content).read)


def open_empty_stream() -> Stream:
    """Return an empty stream, for entries that have no content."""
    return Stream(lambda _size: b"")


def is_timezone_link(name: str, target: str) -> bool:
    """Return whether a link is `/etc/localtime` and points to a time zone."""
    return ZONE_LINK.search(name) is not None and ZONE.search(target) is not None


def convert_link_to_file(entry: Entry) -> Entry:
    """Return a link as a regular file whose content is the link's target."""
    said = f"{entry.target}\n".encode(errors="replace")
    return entry._replace(kind="file", open=lambda: open_bytes(said), size=len(said), target="")
