"""Load the TOML tables of the package through a cache on disk.

Parsing them takes a fifth of a small analysis.  The parsed values are cached until the file changes: beside the
bytecode, or in the user's cache folder where none is written.

A cache file is `marshal` of `(key, values)`, followed by the CRC-32 of that.  A damaged one is made anew.
"""

from __future__ import annotations

import marshal
import os
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import lru_cache
from importlib.resources import files
from importlib.resources.abc import Traversable
from importlib.util import cache_from_source
from pathlib import Path
from threading import get_ident
from typing import Any
from zlib import crc32

CHECKSUM_BYTES = 4
USER_TOML, USER_ENCODING = "*.[tT][oO][mM][lL]", "utf-8-sig"
"""The names and the encoding of users' files: Windows tools write capitals and a byte order mark."""
filled_caches: list[Path] = []
"""The caches whose values this process had to build."""
_find_folder = lru_cache(None)(files)


def table(package: str, name: str) -> dict[str, Any]:
    """Return the content of the TOML file `name` of a package."""
    file = _find_folder(package).joinpath(name)
    if not isinstance(file, Path):  # in a zip
        return _parse_toml(file)
    stat = file.stat()
    cache = Path(cache_from_source(str(file))).with_suffix(".table")
    found: dict[str, Any] = load_cached(cache, (stat.st_mtime_ns, stat.st_size), lambda: _parse_toml(file))
    return found


def read_folder(package: str, name: str) -> dict[str, dict[str, Any]]:
    """Return the content of the TOML files in the subfolders of a package's folder, by their names; with one cache."""
    folder = _find_folder(package).joinpath(name)
    found = [file for own in folder.iterdir() if own.is_dir() for file in own.iterdir() if file.name.endswith(".toml")]

    def parse_all() -> dict[str, dict[str, Any]]:
        return {file.name: _parse_toml(file) for file in found}

    if not isinstance(folder, Path):  # in a zip
        return parse_all()
    key = sorted((file.name, (stat := os.stat(str(file))).st_mtime_ns, stat.st_size) for file in found)  # noqa: PTH116
    cache = Path(cache_from_source(f"{folder}.py")).with_suffix(".table")
    tables: dict[str, dict[str, Any]] = load_cached(cache, key, parse_all)
    return tables


def derive_cached(sources: Sequence[Traversable], suffix: str, build: Callable[[], Any]) -> Any:
    """Return what is built from files of the package, cached until one changes; the first one names the cache."""
    key = [(file.name, *_fingerprint_file(file)) for file in sources]
    return load_cached(Path(cache_from_source(str(sources[0]))).with_suffix(suffix), key, build)


def _fingerprint_file(file: Traversable) -> tuple[int, int]:
    """Return values that change when the file does."""
    if isinstance(file, Path):
        state = file.stat()
        return state.st_mtime_ns, state.st_size
    return 0, crc32(file.read_bytes())  # in a zip


def load_cached(cache: Path, key: Any, build: Callable[[], Any]) -> Any:
    """Return the values cached under `key`, or else build and cache them.  They must be plain values."""
    if (values := read_cached(cache, key)) is None:
        write_cached(cache, key, values := build())
    return values


def read_cached(cache: Path, key: Any) -> Any:
    """Return the values cached under `key`; None if there are none, or they are damaged."""
    for path in _readable_copies(cache):
        with suppress(OSError, EOFError, ValueError, TypeError):
            cached_key, values = _decode(path.read_bytes())
            if cached_key == key:
                return values
    return None


def write_cached(cache: Path, key: Any, values: Any) -> None:
    """Cache plain values under `key`, if there is a place for them."""
    filled_caches.append(cache)
    content = marshal.dumps((key, values))
    _write_cache(cache, content + _checksum(content))


def _parse_toml(file: Traversable) -> dict[str, Any]:
    import tomllib  # noqa: PLC0415 - not needed while the cache is valid

    return tomllib.loads(file.read_text("utf-8"))


def _checksum(content: bytes) -> bytes:
    return crc32(content).to_bytes(CHECKSUM_BYTES)


def _decode(stored: bytes) -> Any:
    """Check a cache file and unpack it; `marshal` itself returns wrong values for damaged input, or crashes."""
    content = stored[:-CHECKSUM_BYTES]
    if stored[-CHECKSUM_BYTES:] != _checksum(content):
        raise ValueError("the checksum is wrong")
    return marshal.loads(content)  # noqa: S302 - written by ourselves


def _readable_copies(cache: Path) -> Iterator[Path]:
    """Yield the file beside the bytecode, then the one in the user's cache if that user wrote it."""
    yield cache
    with suppress(OSError):
        if (path := _user_cache_path(cache)) and path.stat().st_uid == os.geteuid():
            yield path


def _write_cache(cache: Path, content: bytes) -> None:
    """Write to the first place that can be written; there may be none."""
    with suppress(OSError):
        if not sys.dont_write_bytecode:
            cache.parent.mkdir(exist_ok=True)
            _replace_file(cache, content)
            return
    with suppress(OSError):
        if path := _user_cache_path(cache):
            path.parent.parent.mkdir(0o700, exist_ok=True)
            path.parent.mkdir(0o700, exist_ok=True)
            _replace_file(path, content)


def _replace_file(path: Path, content: bytes) -> None:
    temporary = path.with_suffix(f".{os.getpid()}-{get_ident()}")
    try:
        temporary.write_bytes(content)
        temporary.replace(path)
    finally:
        temporary.unlink(missing_ok=True)


def _user_cache_path(cache: Path) -> Path | None:
    """Return the same file in the user's cache folder."""
    folder = locate_user_cache()
    return folder and folder / f"{crc32(bytes(cache.parent)):08x}-{cache.name}"


def locate_user_cache() -> Path | None:
    """Return the user's cache folder, which need not exist; None if it is somebody else's, as under `sudo`."""
    from platformdirs.unix import Unix  # noqa: PLC0415 - not needed while the file beside the bytecode is valid

    with suppress(OSError, RuntimeError):  # no home
        folder = Unix("pcmklog").user_cache_path  # ~/.cache on macOS too
        if next(one for one in (folder, *folder.parents) if one.exists()).stat().st_uid == os.geteuid():
            return folder
    return None
