"""Where reports are written: a folder that is tried before the analysis, and a name that is allowed."""

import os
from collections.abc import Callable
from itertools import count
from pathlib import Path

from pcmklog.model import PcmklogError


def check_writable(folder: Path) -> str:
    """Return why a folder, which may not exist yet, cannot be written to, or ""."""
    there = next(path for path in (folder, *folder.absolute().parents) if path.exists() or path.is_symlink())
    if not there.is_dir():
        return f"{there} is not a folder."
    if not os.access(there, os.W_OK | os.X_OK):
        return f"{there} cannot be written to."
    return ""


def require_writable_folder(folder: Path) -> None:
    """Raise PcmklogError if no report can be written to a folder."""
    if why := check_writable(folder):
        raise PcmklogError(f"No report can be written to {folder}: {why} Name another folder with --output.")


def choose_file_stem(wanted: Path, is_taken: Callable[[Path], bool]) -> Path:
    """Return the first of `wanted`, `wanted-2`, `wanted-3` and so on that is not taken."""
    stems = (wanted if number == 1 else Path(f"{wanted}-{number}") for number in count(1))
    return next(stem for stem in stems if not is_taken(stem))
