"""When the files of a node were last modified, by the listings of `ls -l` that the collectors save.

Source: add_dir_listing of sos 4.12.0; bin/supportconfig of supportutils 3.2.12; the output of coreutils 9.1.
"""

import posixpath
import re
from collections.abc import Callable, Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.model import Line
from pcmklog.state.host.collected.outputs import CommandOutput, NumberedLines, read_node_outputs
from pcmklog.store import Store

LISTING = CommandOutput.named("ls [a-zA-Z]+")
# A file that is older than six months has its year in place of a time, and is of no interest.
FILE = compile_lazily(r"-[-rwxsStT]{9}.*? ((?:\d{4}-\d\d-\d\d|[A-Z][a-z]{2} [ \d]\d) \d\d:\d\d) (?P<name>\S.*)")
LISTING_PRECISION_S = 60.0  # a listing of files gives their times in whole minutes


class FileTime(NamedTuple):
    """The begin of the minute in which a file was last modified, on the cluster's clock."""

    path: str
    ts: float
    proof: Line


def read_file_times(store: Store, node: str | None, is_wanted: Callable[[str], bool]) -> Iterator[FileTime]:
    """Yield the times of the wanted files of a node."""
    for lines in read_node_outputs(store, node, LISTING):
        for path, found, proof in parse_listing(lines, FILE):
            if is_wanted(path) and (ts := get_clock(store, node).read_time(f"{found[1]}:00")) is not None:
                yield FileTime(path, ts, proof)


def parse_listing(lines: NumberedLines, entry: re.Pattern[str]) -> Iterator[tuple[str, re.Match[str], Line]]:
    """Yield the path, match and line of some entries; the listing of a single folder does not name that."""
    folder = ""
    for proof, text in lines:
        if text.startswith("/") and text.endswith(":"):
            folder = text[:-1]
        elif (found := entry.match(text)) and (path := posixpath.join(folder, found["name"])).startswith("/"):
            yield path, found, proof
