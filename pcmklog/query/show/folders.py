"""Select the files below a folder of a bundle."""

from collections.abc import Mapping

from pcmklog.query.show.files import list_files
from pcmklog.query.show.reader import FileReader
from pcmklog.query.show.types import BundleFile, FileList
from pcmklog.report.data.paths import split_path
from pcmklog.words import natural


def list_folder(reader: FileReader, links: Mapping[str, str], place: str) -> FileList | None:
    """Return the files below a folder, if any; it is named by the end of its shown path, perhaps behind its node."""
    wanted = split_path(place)
    files = [file.shown for file in list_files(reader.store, links, reader.clean)]
    below = [file for file in files if _is_below(file, wanted)]
    below = below or [file for file in files if [file.node] == wanted[:1] and _is_below(file, wanted[1:])]
    return FileList(tuple(sorted(below, key=lambda file: (natural(file.node or ""), file.path)))) if below else None


def _is_below(file: BundleFile, wanted: list[str]) -> bool:
    parts = split_path(file.path)
    return any(parts[at : at + len(wanted)] == wanted for at in range(len(parts) - len(wanted)))
