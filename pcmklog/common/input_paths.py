"""Accept one path or several, as strings or path objects, wherever the Python interface takes paths."""

from collections.abc import Sequence
from os import PathLike
from pathlib import Path

Paths = str | PathLike[str] | Sequence[str | PathLike[str]]


def list_paths(paths: Paths) -> list[Path]:
    """Return the paths as a list.  A string is one path, and not a sequence of characters."""
    if isinstance(paths, str | PathLike):
        return [Path(paths)]
    return [Path(path) for path in paths]
