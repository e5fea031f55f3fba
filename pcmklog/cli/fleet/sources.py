"""List the bundles in files and folders, local or at any address that fsspec knows, and fetch them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory

import fsspec
from fsspec.core import url_to_fs

from pcmklog.model import PcmklogError
from pcmklog.query.notes.parse import Section

PACKED = (".tar", ".gz", ".tgz", ".bz2", ".tbz", ".tbz2", ".xz", ".txz", ".zst", ".tzst", ".zip", ".7z", ".rar")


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

    @property
    def path(self) -> str:
        return self.places[0] if len(self.places) == 1 else str(PurePosixPath(self.places[0]).parent)


def list_bundles(named: Sequence[str], *, by_folder: bool = False) -> tuple[list[BundleSource], list[str]]:
    """Return the bundles at the given paths or URLs, and the other files next to them.

    Each archive in a folder is a bundle; a folder without archives is one itself.  With `by_folder` the archives of
    each folder are one bundle, as where each node of a cluster sent its own.
    """
    found: list[BundleSource] = []
    others: list[str] = []
    for name in named:
        files, place = url_to_fs(name)
        if not files.exists(place):
            raise PcmklogError(f"{name}: No such file or folder.")
        if not files.isdir(place):
            found.append(_source(files, [place]))
            continue
        inside = sorted(files.find(place))
        packed = [path for path in inside if path.lower().endswith(PACKED)]
        if not packed:
            found.append(_source(files, [place]))
            continue
        others += [path for path in inside if not path.lower().endswith(PACKED)]
        groups: dict[str, list[str]] = defaultdict(list)
        for path in packed:
            groups[str(PurePosixPath(path).parent) if by_folder else path].append(path)
        found += [_source(files, group) for group in groups.values()]
    return found, others


def _source(files: fsspec.AbstractFileSystem, places: Sequence[str]) -> BundleSource:
    infos = [info for place in places for info in files.find(place, detail=True).values()]
    stamps = [info.get("mtime") or info.get("LastModified") or 0.0 for info in infos]
    modified = max((stamp if isinstance(stamp, int | float) else stamp.timestamp() for stamp in stamps), default=0.0)
    first = PurePosixPath(places[0])
    return BundleSource(
        name=first.name if len(places) == 1 else first.parent.name,
        places=tuple(files.unstrip_protocol(place).removeprefix("file://") for place in places),
        size=sum(info["size"] for info in infos),
        modified=modified,
    )


@contextmanager
def fetch_bundle(source: BundleSource) -> Iterator[list[Path]]:
    """Provide a bundle as local paths, copying remote files to a temporary folder for as long as needed."""
    if not any("://" in place for place in source.places):
        yield [Path(place) for place in source.places]
        return
    with TemporaryDirectory(prefix="pcmklog-") as folder:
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
        size += _source(files, [path]).size
    if size != source.size:
        raise PcmklogError(f"The worker sees {size:,} of its {source.size:,} bytes: it is not shared, or has changed.")
