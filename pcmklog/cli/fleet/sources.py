"""List bundles and their notes in files and folders, local or at any address that fsspec knows, and fetch them."""

import tarfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory

import fsspec
from fsspec.core import url_to_fs
from fsspec.implementations.local import LocalFileSystem

from pcmklog.cli.fleet.layout import NOTES_SUFFIX, divide_folder, strip_packing
from pcmklog.database.atomic_write import make_temporary_prefix
from pcmklog.model import PcmklogError
from pcmklog.query.notes.parse import Section, parse_notes, read_notes


@dataclass(frozen=True)
class NotesFile:
    """Notes as they were read, not masked yet; `is_named` if the user gave the file, and it was not just found."""

    path: str
    modified: float
    sections: tuple[Section, ...]
    is_named: bool = False


@dataclass(frozen=True)
class BundleSource:
    """A bundle and its location: one or several paths or URLs."""

    name: str
    places: tuple[str, ...]
    size: int
    modified: float
    notes: NotesFile | None = field(default=None, repr=False, compare=False)
    is_unpacked: bool = False

    @property
    def path(self) -> str:
        return self.places[0] if len(self.places) == 1 else str(PurePosixPath(self.places[0]).parent)


def list_bundles(
    named: Sequence[str], *, by_folder: bool = False, whole: bool = False
) -> tuple[list[BundleSource], list[str]]:
    """Return the bundles at the given paths or URLs, and the other files next to them.

    Each archive and each unpacked case in a folder is a bundle.  With `by_folder` the archives of each folder are one
    bundle, as where each node of a cluster sent its own.  With `whole` no folder is divided.
    """
    found: list[BundleSource] = []
    others: list[str] = []
    for name in named:
        files, place = url_to_fs(name)
        if isinstance(files, LocalFileSystem) and ".." in PurePosixPath(place).parts:
            place = str(Path(place).resolve())
        if not files.exists(place):
            raise PcmklogError(f"{name}: No such file or folder.")
        if place.endswith(NOTES_SUFFIX):  # `cases/*` names them too
            others.append(place)
        elif whole or not files.isdir(place):
            found.append(_make_source(files, [place]))
        else:
            contents = divide_folder(place, files.find(place), partial(_is_tar, files), by_folder=by_folder)
            found += [_make_source(files, places) for places in contents.bundles]
            others += contents.others
    return found, others


def _is_tar(files: fsspec.AbstractFileSystem, path: str) -> bool:
    try:
        with files.open(path) as stream:
            return tarfile.is_tarfile(stream)
    except OSError, EOFError:
        return False


def _make_source(files: fsspec.AbstractFileSystem, places: Sequence[str]) -> BundleSource:
    """Return files or folders as one bundle, with their size and the time of their last change."""
    infos = [info for place in places for info in files.find(place, detail=True).values()]
    stamps = [info.get("mtime") or info.get("LastModified") or 0.0 for info in infos]
    modified = max((stamp if isinstance(stamp, int | float) else stamp.timestamp() for stamp in stamps), default=0.0)
    first = PurePosixPath(places[0])
    return BundleSource(
        name=first.name if len(places) == 1 else first.parent.name,
        places=tuple(files.unstrip_protocol(place).removeprefix("file://") for place in places),
        size=sum(info["size"] for info in infos),
        modified=modified,
        is_unpacked=any(info["name"] not in places for info in infos),
    )


@contextmanager
def fetch_bundle(source: BundleSource) -> Iterator[list[Path]]:
    """Provide a bundle as local paths, copying remote files to a temporary folder for as long as needed."""
    if not any("://" in place for place in source.places):
        yield [Path(place) for place in source.places]
        return
    with TemporaryDirectory(prefix=make_temporary_prefix()) as folder:
        yield [_copy(place, Path(folder) / str(number)) for number, place in enumerate(source.places)]


def _copy(place: str, folder: Path) -> Path:
    files, path = url_to_fs(place)
    target = folder / PurePosixPath(path).name
    folder.mkdir()
    files.get(path, str(target), recursive=True)
    return target


def check_visible(source: BundleSource) -> None:
    """Raise PcmklogError unless this process sees the same files as the one that listed them."""
    size = 0
    for place in source.places:
        files, path = url_to_fs(place)
        if not files.exists(path):
            raise PcmklogError(f"The worker cannot see {place}: bundles must be on storage that all workers share.")
        size += _make_source(files, [path]).size
    if size != source.size:
        raise PcmklogError(f"The worker sees {size:,} of its {source.size:,} bytes: it is not shared, or has changed.")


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
    file = _make_source(files, [place])
    with fetch_bundle(file) as (path,):
        return NotesFile(file.path, file.modified, tuple(parse_notes(read_notes(path))))
