"""Answer `pcmklog show` from an analysed bundle."""

from collections.abc import Mapping, Sequence

from pcmklog.model import PcmklogError
from pcmklog.query.show.citations import (
    Citation,
    list_readings,
    match_citation,
    raise_ambiguity,
    resolve_citation,
    shorten_path,
)
from pcmklog.query.show.comparison import compare_copies, group_copies, list_missing_nodes
from pcmklog.query.show.copies import find_copies
from pcmklog.query.show.excerpt import read_excerpt
from pcmklog.query.show.files import StoredFile, find_paths_ending_with, list_files
from pcmklog.query.show.reader import FileReader, is_log
from pcmklog.query.show.types import FileList, Shown
from pcmklog.report.paths import split_path
from pcmklog.words import listing, natural


def check_request(place: str | None, context: int, *, diff: bool) -> None:
    """Raise PcmklogError for what is wrong whatever the bundle holds."""
    if diff and place is None:
        raise PcmklogError("--diff needs a file: pcmklog show BUNDLE corosync.conf --diff.")
    if context < 0:
        raise PcmklogError(f"The context is a number of lines, and cannot be {context}.")


def show_place(reader: FileReader, links: Mapping[str, str], place: str | None, context: int, *, diff: bool) -> Shown:
    """Return the list of files, the lines that `place` cites, or how its file differs between the nodes."""
    namesakes = _list_namesakes(reader, links, place) if place and not diff else []
    files = namesakes or list_files(reader.store, links, reader.clean)
    if place is None:
        listed = (file.shown for file in files)
        return FileList(tuple(sorted(listed, key=lambda file: (natural(file.node or ""), file.path))))
    citation, matches = resolve_citation(files, place)
    if diff:
        return compare_copies(reader, find_copies(files, citation.name, matches), context)
    if len({file.source.id for file in matches}) == 1:
        return read_excerpt(reader, matches[0], citation.spans, context)
    _require_equal_copies(reader, files, citation, matches)
    text = read_excerpt(reader, matches[0], citation.spans, context)
    return text._replace(notes=(*text.notes, *_describe_copies(reader, matches)))


def _list_namesakes(reader: FileReader, links: Mapping[str, str], place: str) -> list[StoredFile]:
    """Return the files that have the name in a citation, since to list all files of a large bundle takes a second.

    Return none if all files are needed: to match a pseudonym, to find the node of a link, or to suggest other names.
    """
    names = tuple(name for reading in list_readings(place) for name in split_path(reading.name)[-1:])
    is_storable = place.isprintable()  # a command line can have bytes that are not UTF-8
    if reader.replaces_names or not is_storable or any(link.endswith(names) for link in links):
        return []
    files = list_files(reader.store, {}, reader.clean, find_paths_ending_with(reader.store, names))
    return files if match_citation(files, place) else []


def _require_equal_copies(
    reader: FileReader, files: Sequence[StoredFile], citation: Citation, matches: Sequence[StoredFile]
) -> None:
    """Raise PcmklogError unless any of the files gives the same answer; name the nodes if it depends on these."""
    is_numbered_apart = citation.spans and len({file.shown.first_line for file in matches}) > 1
    if is_numbered_apart or not all(map(_can_compare, matches)):
        raise_ambiguity(files, citation.name, matches)
    groups = group_copies(reader.store, matches)
    if len(groups) == 1:
        return
    owners = [*map(_list_nodes, groups)]
    if not all(owners) or sum(map(len, owners)) > len(_list_nodes(matches)):
        raise_ambiguity(files, citation.name, matches)
    versions, example = "; ".join(map(listing, owners)), shorten_path(files, groups[0][0])
    raise PcmklogError(
        f"{citation.name} differs between the nodes ({versions}): add --diff, or name one copy, such as {example}."
    )


def _can_compare(file: StoredFile) -> bool:
    return not is_log(file) and bool(file.source.digest or 0 < file.source.lines <= file.shown.lines)


def _list_nodes(copies: Sequence[StoredFile]) -> list[str]:
    return sorted({file.shown.node for file in copies if file.shown.node}, key=natural)


def _describe_copies(reader: FileReader, copies: Sequence[StoredFile]) -> list[str]:
    nodes = _list_nodes(copies)
    if len(nodes) < 2:
        return [f"The bundle has {len(copies)} equal copies of the file."]
    notes = [f"The file is the same on {listing(nodes)}."]
    if missing := list_missing_nodes(reader, copies):
        notes.append(f"The bundle has no copy from {listing(missing)}.")
    return notes
