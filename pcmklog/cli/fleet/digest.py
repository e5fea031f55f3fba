"""Identify a bundle by its content."""

import hashlib
from collections.abc import Iterable, Sequence
from pathlib import Path

EMPTY = hashlib.sha256().hexdigest()
"""The digest of paths at which there is no file."""


def hash_bundle(paths: Sequence[Path]) -> str:
    """Return the SHA-256 of a file, or of the names and contents of several files and folders."""
    return list_digests(paths)[0]


def list_digests(paths: Sequence[Path]) -> list[str]:
    """Return the digest of a bundle, and then those of the folders in it or around it if they had the same files."""
    if len(paths) == 1 and paths[0].is_file():
        return [_digest(paths[0])]
    files = [
        (file.relative_to(path).parts if path.is_dir() else (file.name,), _digest(file))
        for path in paths
        for file in (sorted(path.rglob("*")) if path.is_dir() else [path])
        if file.is_file()
    ]
    digests = [_hash_listing(files)]
    if len(paths) == 1 and files:
        around = paths[0].absolute().parts
        digests += (
            _hash_listing((around[start:] + name, digest) for name, digest in files) for start in range(1, len(around))
        )
        while len(files[0][0]) > 1 and len({name[0] for name, _ in files}) == 1:
            files = [(name[1:], digest) for name, digest in files]
            digests.append(_hash_listing(files))
    return digests


def _hash_listing(files: Iterable[tuple[tuple[str, ...], str]]) -> str:
    listing = "".join(f"{'/'.join(name)}\0{digest}\n" for name, digest in files)
    return hashlib.sha256(listing.encode("utf-8", "surrogateescape")).hexdigest()


def _digest(path: Path) -> str:
    with path.open("rb") as stream:
        return hashlib.file_digest(stream, "sha256").hexdigest()
