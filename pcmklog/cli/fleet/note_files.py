"""Find and read the notes that are to be kept with bundles."""

import time
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path, PurePosixPath

from fsspec.core import url_to_fs

from pcmklog.cli.fleet.layout import NOTES_SUFFIX, strip_packing
from pcmklog.cli.fleet.sources import BundleSource, NotesFile, fetch_bundle, make_source
from pcmklog.model import PcmklogError
from pcmklog.query.notes.parse import parse_notes, read_notes


def attach_named_notes(found: Sequence[BundleSource], path: Path) -> list[BundleSource]:
    """Return the only bundle with these notes; raise PcmklogError if there are several, or the notes are unreadable."""
    if len(found) != 1:
        raise PcmklogError(
            f"--notes is for one bundle, not {len(found)}: put a file NAME{NOTES_SUFFIX} beside each instead."
        )
    sections = tuple(parse_notes(read_notes(path)))
    modified = path.stat().st_mtime if path.is_file() else time.time()
    name = "the notes" if str(path) == "-" else str(path)
    return [replace(found[0], notes=NotesFile(name, modified, sections, is_named=True))]


def attach_adjacent_notes(
    found: Sequence[BundleSource], others: Sequence[str]
) -> tuple[list[BundleSource], list[str], list[str]]:
    """Return the bundles with the notes beside them, the `others` that are no notes, and why notes were left out."""
    attached, used, problems = [], set[str](), []
    for source in found:
        files, place = url_to_fs(source.places[0])
        bundle = PurePosixPath(place) if len(source.places) == 1 else PurePosixPath(place).parent
        paths = [path for path in _list_names(bundle) if files.isfile(path)]
        used.update(paths)
        problems += [f"{path} is left out: its bundle also has {paths[0]}." for path in paths[1:]]
        try:
            attached.append(replace(source, notes=_load_notes(files.unstrip_protocol(paths[0]))) if paths else source)
        except (PcmklogError, OSError) as error:
            problems.append(f"{PurePosixPath(paths[0]).name} is left out. {error}")
            attached.append(source)
    unused = (path for path in others if path.endswith(NOTES_SUFFIX) and path not in used)
    problems += [f"{path} is left out: no bundle beside it has that name." for path in unused]
    return attached, [path for path in others if not path.endswith(NOTES_SUFFIX)], problems


def _list_names(bundle: PurePosixPath) -> list[str]:
    return [f"{name}{NOTES_SUFFIX}" for name in dict.fromkeys((str(bundle), strip_packing(str(bundle))))]


def _load_notes(address: str) -> NotesFile:
    files, place = url_to_fs(address)
    file = make_source(files, [place])
    with fetch_bundle(file) as (path,):
        return NotesFile(file.path, file.modified, tuple(parse_notes(read_notes(path))))
