"""Identify a bundle by its content."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from pathlib import Path

EMPTY = hashlib.sha256().hexdigest()
"""The digest of paths at which there is no file."""


def hash_bundle(paths: Sequence[Path]) -> str:
    """Return the SHA-256 of a file, or of the names and contents of several files and folders."""
    if len(paths) == 1 and paths[0].is_file():
        return _digest(paths[0])
    whole = hashlib.sha256()
    for path in paths:
        for file in sorted(path.rglob("*")) if path.is_dir() else [path]:
            if file.is_file():
                name = file.relative_to(path) if path.is_dir() else file.name
                whole.update(f"{name}\0{_digest(file)}\n".encode("utf-8", "surrogateescape"))
    return whole.hexdigest()


def _digest(path: Path) -> str:
    with path.open("rb") as stream:
        return hashlib.file_digest(stream, "sha256").hexdigest()
