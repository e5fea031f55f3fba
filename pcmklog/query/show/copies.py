"""Find the copies that the nodes have of one file."""

import re
from collections import defaultdict
from collections.abc import Sequence
from itertools import takewhile

from pcmklog.ingest.identity.host_keys import drop_domain
from pcmklog.model import PcmklogError
from pcmklog.query.show.citations import raise_ambiguity
from pcmklog.query.show.files import StoredFile
from pcmklog.report.paths import split_path
from pcmklog.state.host.peers.peer_files import UNDER_ETC
from pcmklog.words import natural

ANY_NODE = "\0"


def find_copies(files: Sequence[StoredFile], name: str, matches: Sequence[StoredFile]) -> list[StoredFile]:
    """Return one copy for each node that has the file, which the `matches` are on one node or on several."""
    by_node = defaultdict(list)
    for file in files:
        if file.node:
            by_node[file.node].append(file)
    places = {file.path: place for node, own in by_node.items() for file, place in _locate_on_node(node, own)}
    sources = {file.source.id for file in matches}
    # A collector keeps a file that is equal on all nodes once, and links to it.
    named = [file for file in matches if file.node] or [
        file for file in files if file.node and _is_copy(file, sources, matches[0])
    ]
    if not named:
        raise PcmklogError(f"{matches[0].shown.path} belongs to no single node, so there are no copies to compare.")
    wanted = {places[file.path]: file for file in reversed(named)}
    if len(wanted) > 1:
        raise_ambiguity(files, name, [*wanted.values()])
    copies: dict[str | None, StoredFile] = {}
    for file in (*named, *files):
        if places.get(file.path) in wanted:
            copies.setdefault(file.node, file)
    return sorted(copies.values(), key=lambda file: natural(file.node))


def _is_copy(file: StoredFile, sources: set[int], original: StoredFile) -> bool:
    is_same = file.source.id in sources or file.source.same_as in sources
    return is_same and split_path(file.path)[-1] == split_path(original.path)[-1]


def _locate_on_node(node: str, files: Sequence[StoredFile]) -> list[tuple[StoredFile, str]]:
    """Return each file with the part of its path that is the same on every node."""
    name = re.compile(rf"(?i)(?<![a-z\d])(?:{re.escape(node)}|{re.escape(drop_domain(node))})(?![a-z\d])")
    paths = [split_path(file.path) for file in files]
    levels = zip(*(parts[:-1] for parts in paths), strict=False)
    shared = len([*takewhile(lambda folders: len({*folders}) == 1, levels)])
    located = []
    for file, parts in zip(files, paths, strict=True):
        if found := UNDER_ETC.search(file.path):
            place = found[1]
        else:
            depths = [depth for depth, folder in enumerate(parts[:-1], 1) if name.search(folder)]
            place = "/".join(parts[max(depths, default=shared) :])
        located.append((file, name.sub(ANY_NODE, place)))
    return located
