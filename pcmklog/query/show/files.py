"""The files of a bundle, with the links to them, under the names that the output gives them."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

from pcmklog.bundle.files import SECRET_PATH
from pcmklog.query.show.types import BundleFile
from pcmklog.report.data.paths import SEPARATOR
from pcmklog.store import Row, Store

Clean = Callable[[Sequence[str]], list[str]]
SECRET_KIND = "key or password file"  # noqa: S105 - a label
SOME_SOURCES = "from source where path in (select unnest(?::varchar[]))"
LAST_LINES = "select source, max(first_line + lines - 1) as last from chunk group by source"
SOME_LAST_LINES = f"from ({LAST_LINES}) where source in (select unnest(?::integer[]))"


class StoredFile(NamedTuple):
    """A file or link with its true `path` and `node`, the `source` that has its text, and how it is `shown`."""

    path: str
    node: str | None
    source: Row
    shown: BundleFile


def list_files(
    store: Store, links: Mapping[str, str], clean: Clean, only: Collection[str] | None = None
) -> list[StoredFile]:
    """Return the files in the order of the bundle, and then the links to them; or `only` some paths."""
    rows = store.table("source") if only is None else store.rows(SOME_SOURCES, sorted(only))
    sources = {row.path: row for row in sorted(rows, key=lambda row: row.id)}
    ends = store.rows(LAST_LINES) if only is None else store.rows(SOME_LAST_LINES, [row.id for row in rows])
    stored = {row.source: int(row.last) for row in ends}
    linked = {path: sources[target] for path, target in links.items() if path not in sources and target in sources}
    owners = _map_folder_owners(sources) if linked else {}
    files = sources | linked
    nodes = {path: source.node if path in sources else _find_owner(path, owners) for path, source in files.items()}
    texts = [*files, *{*filter(None, nodes.values())}]
    names = dict(zip(texts, clean(texts), strict=True))
    return [
        StoredFile(
            path,
            node := nodes[path],
            source,
            BundleFile(
                names[path],
                names[node] if node else None,
                _name_kind(path, source),
                stored.get(source.id, 0),
                source.bytes or 0,
                source.first_line or 1,
                names[source.path] if path in linked else None,
            ),
        )
        for path, source in files.items()
    ]


def find_paths_ending_with(store: Store, ends: Collection[str]) -> list[str]:
    """Return the paths of the files whose true paths end with one of these texts."""
    return [row.path for end in ends for row in store.rows("select path from source where ends_with(path, ?)", end)]


def _name_kind(path: str, source: Row) -> str:
    if not source.classified and (SECRET_PATH.search(path) or SECRET_PATH.search(source.path)):
        return SECRET_KIND
    if source.role == "config":
        return "configuration"
    return str(source.role if source.role == "log" else source.format or source.role)


def _list_folders(path: str) -> Iterator[str]:
    """Yield the folders above a file, the innermost first."""
    return reversed([path[: found.start()] for found in SEPARATOR.finditer(path)])


def _map_folder_owners(sources: Mapping[str, Row]) -> dict[str, set[str | None]]:
    owners = defaultdict(set)
    for path, source in sources.items():
        for folder in _list_folders(path):
            owners[folder].add(source.node)
    return dict(owners)


def _find_owner(link: str, owners: Mapping[str, set[str | None]]) -> str | None:
    """Return the node to which the files around a link belong, if that is one."""
    nodes = next((owners[folder] for folder in _list_folders(link) if folder in owners), set())
    return next(iter(nodes)) if len(nodes) == 1 else None
