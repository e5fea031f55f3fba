"""Archives, folders and files as one stream of members.

A bundle is untrusted: nothing is written to, or opened under, a name that stands in an archive; what it may cost is
limited by `Limits`; whatever was left out, renamed or damaged has a note.
"""

import os
import stat
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import chain
from pathlib import Path
from typing import NamedTuple

from pcmklog.bundle import folder, names, pipes
from pcmklog.bundle.containers.office import PICTURED
from pcmklog.bundle.limits import Limits
from pcmklog.bundle.machine import is_machine_root, read_hostname
from pcmklog.bundle.parts import (
    ALONE,
    LOOKED_AT,
    JoinedStream,
    group_split_archives,
    is_first_part,
    is_part_name,
    list_sibling_parts,
)
from pcmklog.bundle.streams import CountingFile, Stream
from pcmklog.bundle.walk import BundleReader, FileLocation
from pcmklog.common.input_paths import Paths, list_paths
from pcmklog.model import READ_ERROR, Bundle, Member, Note, PcmklogError

__all__ = ["DENIED", "LEFT_OUT", "Bundle", "Limits", "name_special_input", "open_bundle"]
DENIED = "Not everything could be read"
LEFT_OUT = (DENIED, ALONE, PICTURED)  # how notes begin that explain why no log was found
HOW = ": {} files or folders need root, or a member of the groups adm, systemd-journal and haclient (try `sudo`)."

DEFAULT = Limits()


class InputPath(NamedTuple):
    """One input that the user named: a file, folder, pipe or split archive; `label` is its name in reports."""

    label: str
    paths: tuple[Path, ...]

    @property
    def path(self) -> Path:
        """The first of its files."""
        return self.paths[0]


def open_bundle(paths: Paths, limits: Limits = DEFAULT) -> Bundle:
    """Open archives, folders and log files as one bundle, whose members can be read in one pass.

    `-` is standard input.  The root folder of a machine gives what tells of its cluster: its journal, the logs below
    `/var/log` and its configuration.  Raises PcmklogError, with a sentence for the user, when one of the paths cannot
    be opened or there is nothing in them.
    """
    paths = list_paths(paths)
    if not paths:
        raise PcmklogError("No bundle was named.")
    errors: list[OSError] = []
    total = sum(_size(path, limits, lambda _path, error: errors.append(error)) for path in paths)
    try:
        given = _given(paths)
        alone = [each for each in given if _is_lone_part(each)]
    except OSError as error:
        raise _unreadable(Path(error.filename or paths[0]), error) from error
    labels = [each.label for each in given]
    bundle = Bundle(_together(labels) if len(labels) > 1 else labels[0], total, inputs=len(labels))
    bundle.has_system_error = bool(errors)
    bundle.notes += (Note("LOG003", each.label, f"{ALONE}.") for each in alone)
    members = _members(bundle, limits, given)
    # The first member is looked for at once, so that a bundle without any is an error here and not later.
    first = next(members, None)
    if first is None and bundle.own_outputs and not any(map(pipes.is_pipe, paths)):
        # The user named a directory or archive that has nothing but our output, such as an export for lnav.
        bundle.notes, bundle.own_outputs = [], []
        members = _members(bundle, limits, given, reads_own_outputs=True)
        first = next(members, None)
    if first is None:
        raise PcmklogError(_nothing(bundle, labels))
    bundle.members = chain([first], members)
    return bundle


def _is_lone_part(given: InputPath) -> bool:
    return len(given.paths) == 1 and given.path.is_file() and is_first_part(given.path.name, _head(str(given.path)))


def _members(
    bundle: Bundle, limits: Limits, given: Sequence[InputPath], *, reads_own_outputs: bool = False
) -> Iterator[Member]:
    walk = BundleReader(bundle, limits, alone=len(given) == 1, reads_own_outputs=reads_own_outputs)
    for each in given:
        label, path = each.label, each.path
        place = FileLocation(label, "" if len(given) == 1 else f"{label}/", label)
        try:
            if len(each.paths) > 1:
                parts = [partial(_opened, part, bundle.count) for part in each.paths]
                yield from walk.stream(JoinedStream(parts), place._replace(given=True))
            elif pipes.is_pipe(path):
                # What is piped in was written just now, as a file's time tells of others.
                yield from walk.stream(
                    pipes.open_pipe(path, bundle.count), place._replace(given=True), None, time.time()
                )
            elif path.is_dir():
                walk.mark(f"{label}/")
                yield from walk.folder(path, place, machine=is_machine_root(path))
            else:
                yield from walk.file(path, place._replace(given=True))
        except OSError as error:
            raise _unreadable(path, error) from error
        if walk.denied and path.is_dir() and is_machine_root(path):
            walk.note("", label, DENIED + HOW.format(walk.denied))
    walk.finish()


def _size(path: Path, limits: Limits, unreadable: folder.Unreadable) -> int:
    """The bytes of what was named; raises PcmklogError unless it can be opened."""
    try:
        if pipes.is_terminal(path):
            raise PcmklogError("Nothing is piped into standard input: try `journalctl -u corosync -u pacemaker | ...`.")
        if pipes.is_pipe(path):
            return 0
        info = path.stat()
        if stat.S_ISDIR(info.st_mode):
            os.scandir(path).close()
            return 0 if is_machine_root(path) else folder.measure_folder(path, limits.members, unreadable)
        if stat.S_ISREG(info.st_mode):
            CountingFile(path, lambda _count: None).close()
            return info.st_size
    except FileNotFoundError as error:
        raise PcmklogError(f"{_shown(path)} does not exist.") from error
    except OSError as error:
        raise _unreadable(path, error) from error
    except ValueError as error:  # a NUL in the name
        raise PcmklogError(f"{_shown(path)} cannot be the name of a file.") from error
    raise PcmklogError(f"{_shown(path)} is neither a file nor a folder.")


def _unreadable(path: Path, error: OSError) -> PcmklogError:
    return PcmklogError(f"{_shown(path)} cannot be read: {error.strerror}.")


def _given(paths: Sequence[Path]) -> list[InputPath]:
    """What the paths are, with the parts of split archives put together, in the order in which they were named."""
    by_name = {str(path): path for path in paths if path.is_file()}
    if len(paths) == 1 and by_name and is_part_name(paths[0].name):  # who names one part means the whole archive
        by_name |= {str(path): path for path in list_sibling_parts(paths[0]) if path.is_file()}
    whole = group_split_archives(by_name, _head) if len(by_name) > 1 else {}
    of_whole = {part: stem for stem, parts in whole.items() for part in parts}
    groups: dict[str, tuple[Path, ...]] = {}
    for number, path in enumerate(paths):
        stem = of_whole.get(str(path))
        groups[stem or f"{number}:{path}"] = tuple(by_name[part] for part in whole[stem]) if stem else (path,)
    named = [Path(stem) if stem in whole else group[0] for stem, group in groups.items()]
    return [InputPath(label, group) for label, group in zip(_labels(named), groups.values(), strict=True)]


def _opened(path: Path, count: Callable[[int], None]) -> Stream:
    return CountingFile(path, count).stream()


def _head(name: str) -> bytes:
    try:
        with Path(name).open("rb") as file:
            return file.read(LOOKED_AT)
    except OSError as error:
        raise _unreadable(Path(name), error) from error


def _shown(path: Path) -> str:
    return names.escape_unprintable(str(path))


def name_special_input(path: Path) -> str:
    """Return the name in reports of a pipe or of a machine's root folder; "" for any other path."""
    return pipes.name_pipe(path) or (read_hostname(path) if path.is_dir() and is_machine_root(path) else "")


def _name(path: Path) -> str:
    if given := name_special_input(path):
        return given
    # `.` and `..` have a name too.
    return names.sanitize_name(path.name if path.name not in ("", "..") else path.resolve().name)


def _together(labels: Sequence[str]) -> str:
    """One name for several: `a.tar and b.tar`, `a.tar and 2 more`."""
    return f"{labels[0]} and {labels[1] if len(labels) == 2 else f'{len(labels) - 1} more'}"


def _labels(paths: Sequence[Path]) -> list[str]:
    """A name for each: without folders, or with the one they stand in where names are equal (host/messages)."""
    known = [_name(path) for path in paths]
    count = Counter(known)
    return [
        name if count[name] == 1 else f"{_name(path.absolute().parent)}/{name}"
        for path, name in zip(paths, known, strict=True)
    ]


def _nothing(bundle: Bundle, labels: Sequence[str]) -> str:
    named = ", ".join(labels)
    # What was damaged says more than what was left out.
    reasons = sorted(bundle.notes, key=lambda note: (note.code != READ_ERROR, note.code != "LOG003"))
    if reasons:
        return f"Nothing could be read from {named}. {reasons[0].text}"
    return f"There is no file in {named}."
