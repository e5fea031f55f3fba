"""Answer `pcmklog show` from an analysed bundle."""

from __future__ import annotations

from collections.abc import Mapping

from pcmklog.model import PcmklogError
from pcmklog.query.show.citations import choose_file, resolve_citation
from pcmklog.query.show.comparison import compare_copies
from pcmklog.query.show.copies import find_copies
from pcmklog.query.show.excerpt import read_excerpt
from pcmklog.query.show.files import list_files
from pcmklog.query.show.reader import FileReader
from pcmklog.query.show.types import FileList, Shown
from pcmklog.words import natural


def check_request(place: str | None, context: int, *, diff: bool) -> None:
    """Raise PcmklogError for what is wrong whatever the bundle holds."""
    if diff and place is None:
        raise PcmklogError("--diff needs a file: pcmklog show BUNDLE corosync.conf --diff.")
    if context < 0:
        raise PcmklogError(f"The context is a number of lines, and cannot be {context}.")


def show_place(reader: FileReader, links: Mapping[str, str], place: str | None, context: int, *, diff: bool) -> Shown:
    """Return the list of files, the lines that `place` cites, or how its file differs between the nodes."""
    files = list_files(reader.store, links, reader.clean)
    if place is None:
        listed = (file.shown for file in files)
        return FileList(tuple(sorted(listed, key=lambda file: (natural(file.node or ""), file.path))))
    citation, matches = resolve_citation(files, place)
    if diff:
        return compare_copies(reader, find_copies(files, citation.name, matches), context)
    return read_excerpt(reader, choose_file(files, citation.name, matches), citation.spans, context)
