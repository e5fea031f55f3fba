"""List the bundles in files and folders, local or at any address that fsspec knows, and fetch them."""

import tarfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory

import fsspec
from fsspec.core import url_to_fs
from fsspec.implementations.local import LocalFileSystem

from pcmklog.cli.fleet.layout import NOTES_SUFFIX, divide_folder
from pcmklog.database.atomic_write import make_temporary_prefix
from pcmklog.model import PcmklogError
from pcmklog.query.notes.parse import Section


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
            found.append(make_source(files, [place]))
        else:
            contents = divide_folder(place, files.find(place), partial(_is_tar, files), by_folder=by_folder)
            found += [make_source(files, places) for places in contents.bundles]
            others += contents.others
    return found, others


def _is_tar(files: fsspec.AbstractFileSystem, path: str) -> bool:
    try:
        with files.open(path) as stream:
            return tarfile.is_tarfile(stream)
    except OSError, EOFError:
        return False


def make_source(files: fsspec.AbstractFileSystem, places: Sequence[str]) -> BundleSource:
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
        size += make_source(files, [path]).size
    if size != source.size:
        raise PcmklogError(f"The worker sees {size:,} of its {source.size:,} bytes: it is not shared, or has changed.")
