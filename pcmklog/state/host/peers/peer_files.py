"""Compare the small text files under /etc of a node with those of the same name on its peers."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple

from pcmklog.bundle.files import SECRET_PATH
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.once import once_per_arguments
from pcmklog.model import Line
from pcmklog.state.host.collected.collection import is_section
from pcmklog.state.host.collected.file_times import read_file_times
from pcmklog.store import Row, Store, once

UNDER_ETC = compile_lazily(r"(?:^|[/!])(etc/[^!]+)$")
MAY_BE_SECRET = compile_lazily(r"(?i)shadow|key|secret|pass|cred|token|private|psk|\.crt$|/(?:ssl|pki)/")
OWN_FILE = compile_lazily(
    r"(?i)/(?:hostname|machine-id|hostid|adjtime|mailname|mtab|initiatorname\.iscsi|\.updated)$"
    r"|/lvm/(?:archive|backup)/"
)
"""Files that identify or describe one machine, and differ for that reason."""
COMMENTS = ("#", ";")
MAX_FILE_BYTES = 1 << 18  # a packaged file may have 100 kB of comments
MAX_FILES = 300  # that differ; of more, those nearest to /etc are compared


class FileLine(NamedTuple):
    """A line of a node's file, with single blanks between its words."""

    node: str
    text: str
    proof: Line


class FileDifference(NamedTuple):
    """How a file such as `/etc/hosts` differs: the lines that no peer has, and those missing here that all peers have.

    `modified` is the time of this node's file, and `peers_modified` that of each peer's, on the common clock.  It is
    None if the bundle lacks it, and the time of the copy if that did not preserve it.
    """

    path: str
    only_here: tuple[FileLine, ...]
    only_on_peers: tuple[FileLine, ...]
    modified: float | None
    peers_modified: dict[str, float | None]


@once_per_arguments
def compare_peer_files(store: Store, node: str | None) -> list[FileDifference]:
    """Return the differences by path; comments, blanks and the order of lines do not count.

    Files of keys and passwords are left out.  The report hides the values of other files: see `quoted_lines`.
    """
    files = [(path, copies) for path, copies in _list_differing_files(store) if node in copies][:MAX_FILES]
    found = (
        _compare(store, path, copies[node], [one for one in copies.values() if one.node != node])
        for path, copies in files
    )
    return sorted((one for one in found if one.only_here or one.only_on_peers), key=lambda one: one.path)


@once
def list_etc_files(store: Store) -> list[tuple[str, Row]]:
    """Return the small files below /etc, each with its path on the node."""
    files = store.find_sources(UNDER_ETC)
    small = (row for row in files if row.role in ("text", "config") and row.bytes <= MAX_FILE_BYTES)
    return [(f"/{at[1]}", row) for row in small if (at := UNDER_ETC.search(row.path))]


@once
def _map_etc_files(store: Store) -> dict[str | None, dict[str, Row]]:
    """Return those files by node and path."""
    files: dict[str | None, dict[str, Row]] = {}
    for path, row in list_etc_files(store):
        files.setdefault(row.node, {})[path] = row
    return files


def read_etc_files(store: Store, node: str | None, is_wanted: Callable[[str], bool]) -> dict[str, list[FileLine]]:
    """Return the lines of the wanted files of a node by path, without comments, and without files of secrets."""
    files = _map_etc_files(store).get(node, {})
    wanted = [
        path for path in files if is_wanted(path) and not (SECRET_PATH.search(path) or MAY_BE_SECRET.search(path))
    ]
    return {path: [*read_file_lines(store, files[path]).values()] for path in wanted[:MAX_FILES]}


def count_differing_files(store: Store) -> int:
    """Return how many files differ in their bytes; only `MAX_FILES` of them are compared."""
    return len(_list_differing_files(store))


def is_compared_by_lines(path: str, copies: Iterable[Row]) -> bool:
    """Return whether the copies of a file are small texts under /etc that are not named like a secret."""
    is_small = all(row.role in ("text", "config") and row.bytes <= MAX_FILE_BYTES for row in copies)
    return is_small and path.startswith("/etc/") and not (SECRET_PATH.search(path) or MAY_BE_SECRET.search(path))


@once
def _list_differing_files(store: Store) -> list[tuple[str, dict[str | None, Row]]]:
    """Return the paths whose content is not the same on all nodes, each with the source of each node."""
    copies: dict[str, dict[str | None, Row]] = defaultdict(dict)
    for path, row in list_etc_files(store):
        if row.node:
            copies[path].setdefault(row.node, row)
    differing = (path for path, own in copies.items() if len({row.digest for row in own.values()}) > 1)
    wanted = (path for path in differing if not any(one.search(path) for one in (SECRET_PATH, MAY_BE_SECRET, OWN_FILE)))
    return [(path, copies[path]) for path in sorted(wanted, key=lambda path: (path.count("/"), path))]


def _compare(store: Store, path: str, own: Row, peers: Sequence[Row]) -> FileDifference:
    here, others = read_file_lines(store, own), [read_file_lines(store, peer) for peer in peers]
    if any("PRIVATE KEY" in text for lines in (here, *others) for text in lines):
        here, others = {}, [{}]
    return FileDifference(
        path,
        tuple(line for text, line in here.items() if not any(text in other for other in others)),
        tuple(line for text, line in others[0].items() if text not in here and all(text in one for one in others)),
        _read_time(store, own),
        {peer.node: _read_time(store, peer) for peer in peers},
    )


def read_file_lines(store: Store, source: Row) -> dict[str, FileLine]:
    """Return the lines of a file by their text, without comments."""
    lines: dict[str, FileLine] = {}
    for number, raw in enumerate(store.raw_lines(source.id, 1, source.lines), 1):
        if (text := " ".join(raw.split())) and not text.startswith(COMMENTS):
            lines.setdefault(text, FileLine(source.node, text, Line(source.id, number)))
    return lines


def _read_time(store: Store, source: Row) -> float | None:
    if is_section(source):
        path = f"/{source.path.rpartition('!')[2]}"
        return next((file.ts for file in read_file_times(store, source.node, lambda listed: listed == path)), None)
    offset = next((row.offset_s for row in store.table("clock") if row.node == source.node), None)
    return source.mtime - (offset or 0.0) if source.mtime else None
