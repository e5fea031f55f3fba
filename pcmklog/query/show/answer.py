"""Answer `pcmklog show`: a list of files, the cited lines of one file, or its copies on all nodes."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import takewhile

from pcmklog.ingest.identity.host_keys import drop_domain
from pcmklog.model import PcmklogError
from pcmklog.parsers.journal.fields import write_search_command
from pcmklog.query.show.citations import (
    Citation,
    list_readings,
    match_citation,
    raise_ambiguity,
    resolve_citation,
    shorten_path,
)
from pcmklog.query.show.comparison import compare_copies, group_copies, list_missing_nodes
from pcmklog.query.show.files import StoredFile, find_paths_ending_with, list_files
from pcmklog.query.show.reader import FileReader, is_log
from pcmklog.query.show.types import BundleFile, FileList, FileText, NumberedLine, Shown
from pcmklog.report.data.paths import split_path
from pcmklog.state.host.peers.peer_files import UNDER_ETC
from pcmklog.words import listing, natural

ANY_NODE = "\0"

Spans = Sequence[tuple[int, int]]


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
        return _sort_files(file.shown for file in files)
    citation, matches = resolve_citation(files, place)
    if diff:
        return compare_copies(reader, _find_copies(files, citation.name, matches), context)
    if len({file.source.id for file in matches}) == 1:
        return _read_excerpt(reader, matches[0], citation.spans, context)
    _require_equal_copies(reader, files, citation, matches)
    text = _read_excerpt(reader, matches[0], citation.spans, context)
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
    """Raise PcmklogError unless all matching files are equal.  If the nodes have different versions, list the nodes."""
    has_different_numbering = citation.spans and len({file.shown.first_line for file in matches}) > 1
    if has_different_numbering or not all(map(_can_compare, matches)):
        raise_ambiguity(files, citation.name, matches)
    groups = group_copies(reader.store, matches)
    if len(groups) == 1:
        return
    owners = [*map(_list_nodes, groups)]
    has_node_with_two_versions = sum(map(len, owners)) > len(_list_nodes(matches))
    if not all(owners) or has_node_with_two_versions:
        raise_ambiguity(files, citation.name, matches)
    versions, example = "; ".join(map(listing, owners)), shorten_path(files, groups[0][0])
    raise PcmklogError(
        f"{citation.name} differs between the nodes ({versions}): add --diff, or name one copy, such as {example}."
    )


def _can_compare(file: StoredFile) -> bool:
    is_fully_stored = 0 < file.source.lines <= file.shown.lines
    return not is_log(file) and bool(file.source.digest or is_fully_stored)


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


def _find_copies(files: Sequence[StoredFile], name: str, matches: Sequence[StoredFile]) -> list[StoredFile]:
    """Return each node's copy of a file.  `matches` are the files that match the `name` which the user typed."""
    by_node = defaultdict(list)
    for file in files:
        if file.node:
            by_node[file.node].append(file)
    places = {file.path: place for node in by_node for file, place in _locate_on_node(node, by_node[node])}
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
    """Return each file with the part of its path that is the same on every node.

    That part begins at `etc/`, or else below the last directory with the node's name, or else below the directories
    that all files of the node share.  For example, `report/db1/sysinfo.txt` becomes `sysinfo.txt`.
    """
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


def _read_excerpt(reader: FileReader, file: StoredFile, spans: Spans, context: int) -> FileText:
    """Return the lines in the spans with `context` lines around each; without spans, the whole file."""
    if refusal := reader.explain_refusal(file):
        raise PcmklogError(refusal)
    for first, last in spans:
        _check_span(file, first, last)
    above = file.shown.first_line - 1  # a section of a text is cited by its lines in that text
    cited = sorted(_complete_span(reader, file, first - above, last - above) for first, last in spans)
    windows = [(first - context, last + context) for first, last in cited] or [(1, file.shown.lines)]
    notes = (*reader.list_notes(file), *_explain_journal(reader, file, cited))
    return FileText(file.shown, _number_lines(reader, file, windows, cited), notes)


def _explain_journal(reader: FileReader, file: StoredFile, cited: Spans) -> Iterator[str]:
    """Yield how to find the first cited entry of a binary journal without pcmklog."""
    if cited and reader.store.is_binary_journal(file.source.id):
        (line,) = reader.store.raw_lines(file.source.id, cited[0][0], cited[0][0])
        yield "A binary journal has no line numbers of its own. This finds the entry by its time:"
        yield write_search_command(file.shown.path, line)


def _check_span(file: StoredFile, first: int, last: int) -> None:
    shown = file.shown
    end = shown.first_line + shown.lines - 1
    if last < first:
        raise PcmklogError(f"The lines {first}-{last} end before they begin: write {last}-{first}.")
    if end < first < shown.first_line + file.source.lines:
        raise PcmklogError(f"The text of {shown.path} was stored only up to line {end}, so line {first} is missing.")
    if not shown.first_line <= first <= end:
        extent = f"its lines are {shown.first_line} to {end}" if shown.lines else "it is empty"
        raise PcmklogError(f"{shown.path} has no line {first}; {extent}.")


def _complete_span(reader: FileReader, file: StoredFile, first: int, last: int) -> tuple[int, int]:
    """Extend a single line to all its parts if it was wrapped, as reports quote it."""
    if first < last:
        return first, last
    parts = reader.store.find_line_parts(file.source.id, first)
    return parts[0], parts[-1]


def _number_lines(reader: FileReader, file: StoredFile, windows: Spans, cited: Spans) -> Iterator[NumberedLine]:
    done = 0
    for first, last in windows:
        begin, end = max(first, done + 1), min(last, file.shown.lines)
        for number, text in enumerate(reader.read_lines(file, begin, end), begin):
            is_cited = any(low <= number <= high for low, high in cited)
            yield NumberedLine(number + file.shown.first_line - 1, text, is_cited)
        done = max(done, end)


def list_folder(reader: FileReader, links: Mapping[str, str], place: str) -> FileList | None:
    """Return the files below a folder, if any; it is named by the end of its shown path, perhaps behind its node."""
    wanted = split_path(place)
    files = [file.shown for file in list_files(reader.store, links, reader.clean)]
    below = [file for file in files if _is_below(file, wanted)]
    below = below or [file for file in files if [file.node] == wanted[:1] and _is_below(file, wanted[1:])]
    return _sort_files(below) if below else None


def _is_below(file: BundleFile, wanted: list[str]) -> bool:
    parts = split_path(file.path)
    return any(parts[at : at + len(wanted)] == wanted for at in range(len(parts) - len(wanted)))


def _sort_files(files: Iterable[BundleFile]) -> FileList:
    return FileList(tuple(sorted(files, key=lambda file: (natural(file.node or ""), file.path))))
