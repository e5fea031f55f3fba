"""The unpacked files of a trial's nodes: their text, their time zone, and the times of their log lines."""

import bz2
import gzip
import lzma
import zlib
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from tools.score.timestamps import Calendar
from tools.score.trials.record import make_calendar
from tools.score.trials.views.archives import list_plain_files
from tools.score.trials.views.view import Truth

Coder = Callable[[bytes], bytes]
UNPACKERS: dict[str, Coder] = {".bz2": bz2.decompress, ".gz": gzip.decompress, ".xz": lzma.decompress}
PACKERS: dict[str, Coder] = {".bz2": bz2.compress, ".gz": gzip.compress, ".xz": lzma.compress}


class Line(NamedTuple):
    """A log line, with the second of its timestamp."""

    at: float
    file: str
    text: str

    @property
    def node(self) -> str:
        return self.file.partition("/")[0]


def find_calendar(root: Path, truth: Truth) -> Calendar:
    """Return the calendar of a trial, with the zone of its plan, or else that of its nodes."""
    zones = (path.read_text("utf-8").strip() for path in root.glob("*/etc/timezone"))
    return make_calendar(truth, next(zones, "UTC"))


def read_text(path: Path) -> str | None:
    """Return the text of a file, also of a compressed one; None for a link and for a binary or damaged file."""
    if path.is_symlink():
        return None
    raw = path.read_bytes()
    try:
        plain = UNPACKERS.get(path.suffix, bytes)(raw)
    except OSError, EOFError, ValueError, lzma.LZMAError, zlib.error:
        return None
    is_binary = b"\0" in plain.lstrip(b"\0").partition(b"\n")[0]  # a reset may leave zeros in a log
    return None if is_binary else plain.decode("utf-8", "surrogateescape")


def write_text(path: Path, text: str) -> None:
    """Write a text, compressed if the name of the file says so."""
    path.write_bytes(PACKERS.get(path.suffix, bytes)(text.encode("utf-8", "surrogateescape")))


def is_log(name: str) -> bool:
    """Return whether a file of a node is a log."""
    return "/var/log/" in name or name.endswith(".log")


def list_lines(root: Path, calendar: Calendar) -> list[Line]:
    """Return the lines of all logs that have a timestamp, each log's in their order."""
    return [
        Line(int(at), name, text)
        for name in filter(is_log, list_plain_files(root))
        for text in (read_text(root / name) or "").split("\n")
        if (at := calendar.read_line_time(text))
    ]
