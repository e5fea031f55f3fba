"""Search the bundle for a file or unit that a node lacks: on the other nodes, and under an almost identical name."""

import posixpath
from collections.abc import Iterable

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.boots.unit_states import map_unit_states
from pcmklog.state.host.collected.outputs import map_node_files
from pcmklog.store import Store
from pcmklog.words import count_common_start

UNIT_DIRECTORIES = ("/etc/systemd/system", "/usr/lib/systemd/system")
BACKUP_SUFFIX = compile_lazily(r"\.(?:bak|old|orig|new|off|disabled|rpmnew|rpmsave|dpkg-(?:old|new|dist))$")
DIGITS = compile_lazily(r"\d+")
MIN_STEM_CHARS = 4  # shorter names differ in one letter by chance


def list_nodes_with(store: Store, name: str) -> list[str]:
    """Return the nodes on which the bundle shows a file with this absolute path, or a unit with this name."""
    return sorted(row.name for row in store.table("node") if name in _list_names(store, row.name))


def find_similar_name(store: Store, node: str, name: str) -> str | None:
    """Return a file or unit of a node whose name is almost identical to one that is missing there."""
    return select_similar_name(name, _list_names(store, node))


def select_similar_name(name: str, present: Iterable[str]) -> str | None:
    """Return the name that differs only in case, in the suffix of a backup, or by one typing error.

    Names that differ only in their numbers usually belong to other nodes or instances, so they do not count.

    >>> select_similar_name("/etc/shop/tuning.conf", ["/etc/shop/timing.conf", "/etc/shop/tuning.conf.rpmsave"])
    '/etc/shop/tuning.conf.rpmsave'
    >>> [select_similar_name("/etc/node1.pem", [other]) for other in ("/etc/ndoe1.pem", "/etc/node2.pem")]
    ['/etc/ndoe1.pem', None]
    """
    return min((other for other in present if other != name and _is_similar(name.lower(), other.lower())), default=None)


def _is_similar(name: str, other: str) -> bool:
    if BACKUP_SUFFIX.sub("", other) == name:
        return True
    if DIGITS.sub("0", name) == DIGITS.sub("0", other):
        return False
    stem = posixpath.basename(name).partition(".")[0]
    return len(stem) >= MIN_STEM_CHARS and _differs_by_one_typing_error(name, other)


def _differs_by_one_typing_error(first: str, second: str) -> bool:
    """Return whether one character was added, omitted or replaced, or two adjacent characters were swapped."""
    same = count_common_start([first, second])
    left, right = first[same:], second[same:]
    is_swapped = left[:2] == right[:2][::-1] and left[2:] == right[2:]
    return is_swapped or left[1:] in (right, right[1:]) or left == right[1:]


def _list_names(store: Store, node: str) -> set[str]:
    """Return the paths of the files that were collected from a node, and the names of its units."""
    paths = {path for path, copies in map_node_files(store).items() if node in copies}
    units = {posixpath.basename(path) for path in paths if posixpath.dirname(path) in UNIT_DIRECTORIES}
    return {*paths, *units, *map_unit_states(store).get(node, {})}
