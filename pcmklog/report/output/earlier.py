"""Decide whether an earlier file may be replaced, and move it to a safe place if not."""

import logging
import os
from collections.abc import Mapping
from contextlib import suppress
from enum import Enum
from pathlib import Path

from pcmklog.report.output.stamps import hash_content, move_stamped, read_stamp

logger = logging.getLogger(__name__)


class Reason(Enum):
    """Why an earlier file cannot be written again."""

    CHANGED = "was changed after pcmklog wrote it"
    OTHER_INPUT = "was written for other logs"
    UNKNOWN = "may contain work that pcmklog cannot write again"


def find_reason_to_keep(old: Path, origin: str | None, new_content: str | None) -> Reason | None:
    """Return why a file must not be replaced by new content from the input `origin`, or None if nothing is lost."""
    if not old.is_file() or old.stat().st_size == 0:  # scripts create an empty file with mktemp
        return None
    content, stamp = hash_content(old), read_stamp(old)
    if content and content == new_content:
        return None
    if stamp is None or content is None:
        return Reason.UNKNOWN
    if stamp.origin != origin:
        return Reason.OTHER_INPUT
    return None if stamp.content == content else Reason.CHANGED


def is_of_other_input(file: Path, origin: str | None) -> bool:
    """Return whether pcmklog is known to have written a file for another input."""
    stamp = read_stamp(file) if file.is_file() and not file.is_symlink() else None
    return stamp is not None and stamp.origin != origin


def keep_files(reasons: Mapping[Path, Reason], label: str) -> None:
    """Move files into a new directory `LABEL.kept-N` next to them, and log a warning for each.

    The files keep their names, so a post-mortem still finds its picture, and a pattern such as `*.json` matches only
    the new files.  If a path is a symbolic link, the file behind it is moved.
    """
    folders: dict[Path, Path] = {}
    try:
        for path, reason in reasons.items():
            file = Path(os.path.realpath(path)) if path.is_symlink() else path
            if file.parent not in folders:
                folders[file.parent] = _create_folder(file.parent, label)
            kept = folders[file.parent] / file.name
            move_stamped(file, kept)
            logger.warning("%s %s, so it was moved to %s", path, reason.value, kept)
    except OSError:
        for folder in folders.values():
            with suppress(OSError):  # it stays if it has a file
                folder.rmdir()
        raise


def _create_folder(parent: Path, label: str) -> Path:
    number = 1
    while True:
        with suppress(FileExistsError):
            (folder := parent / f"{label}.kept-{number}").mkdir()
            return folder
        number += 1
