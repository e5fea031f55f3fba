"""Load the TOML tables of the package through a cache on disk.

Parsing them takes a fifth of a small analysis.  A wheel brings the parsed values along (`tools/precompile.py`).  Those
of other or edited files are cached until the file changes: beside the bytecode, or in the user's cache folder where
none is written.

A cache file is `marshal` of `(key, values)`, followed by the CRC-32 of that.  A damaged one is made anew.
"""

import marshal
import os
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import lru_cache
from hashlib import sha256
from importlib.resources import files
from importlib.resources.abc import Traversable
from importlib.util import cache_from_source
from pathlib import Path
from threading import get_ident
from typing import Any
from zlib import crc32

CHECKSUM_BYTES = 4
PRECOMPILED = "precompiled.marshal"
PORTABLE_MARSHAL = 4
"""The version of the format that each Python since 3.4 reads; a wheel may be built with a newer one than runs it."""
USER_TOML = "*.[tT][oO][mM][lL]"
"""The names of users' files, which Windows tools may write in capitals."""
filled_caches: list[Path] = []
"""The caches whose values this process had to build."""
_recordings: list[dict[str, Any]] = []
_find_folder = lru_cache(None)(files)


def table(package: str, name: str) -> dict[str, Any]:
    """Return the content of the TOML file `name` of a package."""
    return read_table(_find_folder(package).joinpath(name))


def read_table(file: Traversable) -> dict[str, Any]:
    """Return the content of a TOML file of the package."""
    found: dict[str, Any] = derive_cached([file], ".table", lambda: _parse_toml(file))
    return found


def read_folder(package: str, name: str) -> dict[str, dict[str, Any]]:
    """Return the content of the TOML files in the subfolders of a package's folder, by their names; with one cache."""
    folder = _find_folder(package).joinpath(name)
    listed = (file for own in folder.iterdir() if own.is_dir() for file in own.iterdir())
    found = sorted((file for file in listed if file.name.endswith(".toml")), key=lambda file: file.name)
    tables: dict[str, dict[str, Any]] = derive_cached(
        found, ".tables", lambda: {file.name: _parse_toml(file) for file in found}
    )
    return tables


def derive_cached(sources: Sequence[Traversable], suffix: str, build: Callable[[], Any]) -> Any:
    """Return what is built from files of the package, cached until one changes; the first one names the cache."""
    if (values := _derive_precompiled(sources, suffix, build)) is not None:
        return values
    key = [(file.name, *_fingerprint_file(file)) for file in sources]
    return load_cached(Path(cache_from_source(str(sources[0]))).with_suffix(suffix), key, build)


def _derive_precompiled(sources: Sequence[Traversable], suffix: str, build: Callable[[], Any]) -> Any:
    """Return what the wheel has for these files as they are now, or None; while one is built, record it."""
    if not (_recordings or _load_precompiled()):
        return None
    name = name_precompiled(suffix.encode(), *(part for file in sources for part in _identify_file(file)))
    if _recordings:
        return _recordings[-1].setdefault(name, build())
    return read_precompiled(name)


def _identify_file(file: Traversable) -> tuple[bytes, bytes]:
    return file.name.encode(), file.read_bytes()


def name_precompiled(*parts: bytes) -> str:
    """Return the name of a precompiled value, from all that it depends on; installing changes the times of files."""
    return sha256(b"\0".join(parts)).hexdigest()


def read_precompiled(name: str) -> Any:
    """Return a value that came with the wheel; None if there is none."""
    content = _load_precompiled().get(name)
    return None if content is None else marshal.loads(content)  # noqa: S302 - a file of the package


@lru_cache(1)
def _load_precompiled() -> dict[str, bytes]:
    with suppress(OSError, EOFError, ValueError, TypeError):
        return dict(_decode(Path(__file__).with_name(PRECOMPILED).read_bytes()))
    return {}


@contextmanager
def record_precompiled(file: Path) -> Iterator[dict[str, Any]]:
    """Write to a file all that `derive_cached` builds within the block, and what is added to the yielded values."""
    values: dict[str, Any] = {}
    _recordings.append(values)
    try:
        yield values
    finally:
        _recordings.pop()
    each = {name: marshal.dumps(value, PORTABLE_MARSHAL) for name, value in sorted(values.items())}
    content = marshal.dumps(each, PORTABLE_MARSHAL)
    file.write_bytes(content + _checksum(content))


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
