"""Follow a path through the symbolic links that the bundle, a listing of `ls -l` or a logged command shows."""

import posixpath
from collections.abc import Iterator, Mapping

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.history.change import is_within
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.collected.file_times import LISTING, parse_listing
from pcmklog.state.host.collected.outputs import STORED, read_node_outputs
from pcmklog.store import Store

# For example: lrwxrwxrwx 1 root root 10 Mar  1 02:00 app -> /mnt/app-2
LISTED_LINK = compile_lazily(
    r"l[-rwx]{9}.*? (?:\d\d:\d\d(?::[\d.]+ [-+]\d{4})?|\d \s?\d{4}) (?P<name>\S.*?) -> (?P<to>.+)"
)
MAX_HOPS = 8  # links can form a loop


def map_symlinks(store: Store, node: str, at: float) -> dict[str, str]:
    """Return the target of each link of a node.  Commands before the time `at` override the collected files."""
    links = dict(_list_collected_links(store, node))
    for lines in read_node_outputs(store, node, LISTING):
        links |= {path: found["to"] for path, found, _ in parse_listing(lines, LISTED_LINK)}
    history = read_change_history(store)
    for change in (*history.undated, *(change for change in history.dated if change.ts <= at)):
        call = change.call
        is_symbolic = call.program == "ln" and call.has("-s", "--symbolic") and len(call.operands) == 2
        if is_symbolic and change.node in (node, None):
            links[change.target] = call.operands[0]
    return {link: posixpath.normpath(posixpath.join(posixpath.dirname(link), to)) for link, to in links.items()}


def follow_symlinks(links: Mapping[str, str], path: str) -> Iterator[tuple[str, str]]:
    """Yield each link on the way from a path to its file, with the path to which that link leads.

    >>> [*follow_symlinks({"/srv/app": "/mnt/app-2"}, "/srv/app/a.db")]
    [('/srv/app', '/mnt/app-2/a.db')]
    """
    for _ in range(MAX_HOPS):
        link = min((link for link in links if is_within(path, link)), key=len, default=None)
        if link is None:
            return
        path = links[link] + path.removeprefix(link)
        yield link, path


def _list_collected_links(store: Store, node: str) -> Iterator[tuple[str, str]]:
    """Yield the links among the copies of a node's files.  A link to another node's copy only saves space."""
    node_files = {row.path for row in store.sources if row.node == node}
    for link, target in (store.parent or store).links.items():
        # For `node1/etc/app.conf`, the path on the node is `etc/app.conf`, and the root is `node1/`.
        stored = STORED.search(link) if target in node_files else None
        if stored is None:
            continue
        root = link[: stored.start(1)]
        if target.startswith(root):
            yield f"/{stored[1]}", f"/{target.removeprefix(root)}"
