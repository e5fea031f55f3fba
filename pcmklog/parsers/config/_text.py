"""What the parsers of this package have in common: lines with numbers, and names of files."""

import re
from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily

LONGEST = 4096
LONGEST_NAME = 255
COROSYNC_OBJECTS = (
    "totem", "logging", "quorum", "nodelist", "service", "uidgid", "aisexec", "amf", "cluster", "runtime",
    "internal_configuration", "libccs",
)  # fmt: skip
# Copies that editors and packages leave beside the file that is in force.
COPY = compile_lazily(
    r"(?:~|[._-](?:bak|backup|old|orig|save|saved|example|sample|template|rpmnew|rpmsave|rpmorig|dpkg-\w+|ucf-\w+|sw[po]|udpu))"
    r"[\d._-]*$",
    re.IGNORECASE,
)


def number_lines(data: bytes) -> Iterator[tuple[int, str]]:
    """Return the lines with their 1-based numbers.

    Only a line feed ends a line, so that numbers are those of an editor.  What is no UTF-8, and NUL, shows as U+FFFD.
    Lines beyond 4096 characters are cut: no line that the inventories look for is nearly as long.
    """
    for number, raw in enumerate(data.split(b"\n"), 1):
        yield number, raw[:LONGEST].decode("utf-8", "replace").replace("\0", "\ufffd").rstrip("\r")


def get_file_name(path: str) -> str:
    """Return the name of a file: `corosync.conf` of `report.tar.gz!alpha/corosync.conf`."""
    return path[max(path.rfind("/"), path.rfind("!")) + 1 :][-LONGEST_NAME:]


def is_text(head: bytes) -> bool:
    """Return whether the first bytes of a file are text, that is, have no NUL byte."""
    return b"\0" not in head
