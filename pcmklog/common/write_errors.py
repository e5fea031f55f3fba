"""The words for a write that failed, with the folder that has no room or may not be written."""

import tempfile
from pathlib import Path

NO_TEMPORARY = "no temporary folder can be written; set TMPDIR to one that can"


def describe_error(error: OSError, folder: Path) -> str:
    """Describe why a write failed, and in which folder."""
    return f"{error.strerror or error} (folder {folder})"


def describe_temporary_error(error: OSError) -> str:
    """Describe why a write to the system's temporary folder failed, and how to choose another."""
    try:
        return f"{describe_error(error, Path(tempfile.gettempdir()))}; set TMPDIR to another folder"
    except FileNotFoundError:
        return NO_TEMPORARY
