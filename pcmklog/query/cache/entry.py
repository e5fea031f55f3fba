"""One entry of the cache: a folder that appears whole, by a rename.

    tables.duckdb   the tables of a saved database, as they are before the rules run
    text.zst        the frames of the raw text
    entry.json      the bundle's name, and the checksums of those two
    results-KEY     the findings and the other results of `once_per_bundle`, for one set of options

The last two begin with a line that has their own checksum.  No other code ever reads an entry, so it has no version.
"""

import json
import marshal
import os
import shutil
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import IO

import duckdb
from isal.isal_zlib import crc32

from pcmklog.database import atomic_write, saved
from pcmklog.database.rawtext import FrameFile, FrameSource
from pcmklog.model import Bundle, PcmklogError
from pcmklog.query.cache.folder import MANIFEST, MAX_BYTES, PRIVATE_FOLDER, remove_entry
from pcmklog.store import Store

TABLES, TEXT = "tables.duckdb", "text.zst"
BUFFER_BYTES = 1 << 20
SIZES = """
select (select coalesce(max(place + size), 0) from chunk) as text, (select count(*) from raw_event) as events
"""
BYTES_PER_EVENT = 400  # in all tables together
SPARE_BYTES = 64 << 20  # that stay free on the disk, for the reports


def open_entry(path: Path) -> tuple[Store, Bundle] | None:
    """Return the store and the bundle of an entry; None if there is none.  A damaged one is deleted."""
    if not path.exists():
        return None
    try:
        manifest = json.loads(_read_checked(path / MANIFEST))
        if manifest["checksums"] == _compute_checksums(path):
            store = Store(bare=True)
            store.links = manifest["bundle"]["links"]
            store.use(FrameFile(path / TEXT))
            saved.attach_tables(store, path / TABLES, manifest["tables"])
            with suppress(OSError):
                os.utime(path)
            return store, Bundle(**manifest["bundle"])
    except OSError, ValueError, duckdb.Error:
        pass
    remove_entry(path)
    return None


def start_writing(
    path: Path, store: Store, bundle: Bundle, paths: Sequence[Path], is_current: Callable[[], bool]
) -> None:
    """Write the store as it is now into an entry, in a thread; it is kept if the bundle then still `is_current`."""
    text_bytes, events = store.rows(SIZES)[0]
    if text_bytes + events * BYTES_PER_EVENT > min(MAX_BYTES, shutil.disk_usage(path.parent).free - SPARE_BYTES):
        return
    tables = [*store.relations]
    manifest = {
        "paths": [str(one.absolute()) for one in paths],
        "bundle": {"name": bundle.name, "kind": bundle.kind, "links": bundle.links, "inputs": bundle.inputs},
        "tables": tables,
    }

    def write(cursor: duckdb.DuckDBPyConnection) -> None:
        failures = OSError, MemoryError, PcmklogError, duckdb.Error
        with suppress(*failures), atomic_write.staging_folder(path.parent) as staging:
            (new := staging / "entry").mkdir(PRIVATE_FOLDER)
            saved.copy_tables(cursor, new / TABLES, tables, events)
            _write_text(store.frames, text_bytes, new / TEXT)
            _write_checked(new / MANIFEST, json.dumps(manifest | {"checksums": _compute_checksums(new)}).encode())
            if is_current():
                new.rename(path)  # fails if another run was quicker

    store.read_in_background(write)


def read_results(file: Path) -> dict[str, bytes]:
    """Return the pickled results in a file by name; none if it is missing or damaged."""
    with suppress(OSError, ValueError):
        return dict(marshal.loads(_read_checked(file)))  # noqa: S302 - only this user can have written it
    return {}


def write_results(file: Path, results: dict[str, bytes]) -> None:
    """Replace the results in a file, if that can be done."""
    with suppress(PcmklogError):
        _write_checked(file, marshal.dumps(results))


def _write_text(frames: FrameSource, size: int, file: Path) -> None:
    file.touch(atomic_write.PRIVATE)
    with file.open("wb") as stream:
        stream.writelines(frames.read(place, BUFFER_BYTES) for place in range(0, size, BUFFER_BYTES))


def _compute_checksums(path: Path) -> list[int]:
    """DuckDB would notice a damaged block only when it reads it, in the middle of an answer."""
    checksums = []
    for name in (TABLES, TEXT):
        with _open_own(path / name) as stream:
            checksums.append(0)
            for data in iter(partial(stream.read, BUFFER_BYTES), b""):
                checksums[-1] = crc32(data, checksums[-1])
    return checksums


def _write_checked(file: Path, content: bytes) -> None:
    with atomic_write.open_file(file, atomic_write.PRIVATE) as stream:
        stream.write(b"%d\n" % crc32(content))
        stream.write(content)


def _read_checked(file: Path) -> bytes:
    with _open_own(file) as stream:
        checksum, content = stream.readline(), stream.read()
    if int(checksum) != crc32(content):
        raise ValueError("the checksum is wrong")
    return content


def _open_own(file: Path) -> IO[bytes]:
    """Open a file that nobody but this user can have written: to unpickle another's would run their code."""
    stream = file.open("rb")
    state = os.fstat(stream.fileno())
    if state.st_uid != os.geteuid() or state.st_mode & 0o022:
        stream.close()
        raise PermissionError(file)
    return stream
