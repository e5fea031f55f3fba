"""Name a file of a bundle briefly, and find the files that such a name means."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Protocol

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.data.postmortem.types import ShortPath

SEPARATOR = compile_lazily(r"[/!]")
GAP = "..."  # stands for some folders


class NodeFile(Protocol):
    """A file of a bundle, with the node that it belongs to."""

    @property
    def path(self) -> str: ...

    @property
    def node(self) -> str | None: ...


def split_path(path: str) -> list[str]:
    """Return the folders and the name of a file; an archive counts as a folder."""
    return [part for part in SEPARATOR.split(path) if part not in ("", ".")]


def match_paths[File](
    files: Sequence[File], wanted: list[str], locate: Callable[[File], tuple[str, str | None]]
) -> list[File]:
    """Return the files with this whole path, else with this end of it, else with a node and the end of a path.

    `TOP/.../END` is for the copies that several collections have of one node's file: TOP ends a folder above END.
    """
    places = [(file, split_path(path), node) for file in files for path, node in [locate(file)]]
    if wanted[1:2] == [GAP] and (end := wanted[2:]):
        ending = ((file, parts[: -len(end)]) for file, parts, _ in places if parts[-len(end) :] == end)
        if found := [file for file, above in ending if any(folder.endswith(wanted[0]) for folder in above)]:
            return found
    return (
        [file for file, parts, _ in places if parts == wanted]
        or [file for file, parts, _ in places if parts[-len(wanted) :] == wanted]
        or [file for file, parts, node in places if node == wanted[0] and parts[1 - len(wanted) :] == wanted[1:]]
    )


def list_cited_files(part: object) -> Iterator[str]:
    """Yield the file of each line that a part of a report quotes or cites."""
    if isinstance(part, dict) and part.keys() >= {"file", "line"}:
        yield part["file"]
    elif isinstance(part, dict | list):
        for value in part.values() if isinstance(part, dict) else part:
            yield from list_cited_files(value)


def list_short_paths(sources: Sequence[NodeFile], paths: Iterable[str]) -> Iterator[ShortPath]:
    """Yield for each path the shortest name that means only that file."""
    for path in dict.fromkeys(filter(None, paths)):
        parts = split_path(path)
        alike = [row for row in sources if row.path.endswith(parts[-1])]
        own = [row for row in alike if row.path == path]
        names = _list_names(parts, own[0].node) if own else ()
        short = next((name for name in names if match_paths(alike, name, lambda row: (row.path, row.node)) == own), ())
        if short and len("/".join(short)) < len(path):
            yield {"path": path, "short": "/".join(short)}


def _list_names(parts: list[str], node: str | None) -> list[list[str]]:
    """Return the ways to name a file: first those that show its node, and of these the short ones."""
    ends = [parts[-count:] for count in range(1, len(parts))]
    names = [*ends, *([node, *end] for end in ends if node)]
    gapped = [[top.rpartition("-")[2], GAP, *end] for end in ends[:2] for top in parts[: -len(end)]]
    ranked = sorted((*names, *gapped), key=lambda name: (node not in name, len("/".join(name)) + 10 * (GAP in name)))
    return [name for name in ranked if name[0]]
