"""What all commands do before they write a file: check its folder and name, protect the inputs, create the writer."""

import os
import re
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from itertools import count
from pathlib import Path
from typing import TYPE_CHECKING

from pcmklog.cli.options import ReadOptions
from pcmklog.common.packaged import USER_TOML
from pcmklog.model import PcmklogError

if TYPE_CHECKING:
    from pcmklog.report.output.writer import OutputWriter


def list_input_paths(paths: Iterable[Path | None], reading: ReadOptions) -> list[Path]:
    """Return the given paths and the files that the options make a command read: rules, messages and the name map."""
    folders = (*reading.rules, *reading.messages)
    own = [file for folder in folders for pattern in ("*.py", USER_TOML) for file in folder.glob(pattern)]
    return [path for path in (*paths, *own, reading.names) if path]


def protect_inputs(output: Path | None, inputs: Sequence[Path]) -> None:
    """Raise PcmklogError if writing `output` would overwrite an input."""
    if output and is_input(output, inputs):
        raise PcmklogError(f"{output} is an input of this command and is not overwritten: name another file.")


def is_input(output: Path, inputs: Sequence[Path]) -> bool:
    """Return whether `output` is an existing file that is read through one of `inputs`, under any name."""
    if not output.is_file():
        return False
    file = Path(os.path.realpath(output))
    for path in inputs:
        with suppress(OSError):  # a missing input is reported when it is read
            if _is_read_through(file, path):
                return True
    return False


def is_analysed(report: Path, inputs: Sequence[Path]) -> bool:
    """The same for the path of a report.  An earlier report in an input directory is skipped, so it may be replaced."""
    from pcmklog.bundle import own_outputs

    if not is_input(report, inputs):
        return False
    if is_input(report, [path for path in inputs if not path.is_dir()]):
        return True
    with suppress(OSError), report.open("rb") as stream:
        return not own_outputs.is_own_output(report.name, stream.read(own_outputs.SIGNATURE_BYTES))
    return True


def make_writer(inputs: Iterable[Path | None], reading: ReadOptions) -> OutputWriter:
    """Return the writer for files that quote these inputs.  Files that show passwords are private."""
    from pcmklog.report.output.writer import OutputWriter

    return OutputWriter([path for path in inputs if path], is_private=reading.show_secrets)


def _is_read_through(file: Path, path: Path) -> bool:
    from pcmklog.bundle import machine, parts

    if str(path) == "-":
        return os.path.samestat(file.stat(), os.fstat(0))
    if not path.is_dir():
        return any(
            map(file.samefile, [path, *parts.list_sibling_parts(path)] if parts.is_part_name(path.name) else [path])
        )
    if not machine.is_machine_root(path):
        return any(map(path.samefile, file.parents))
    places = ((Path(os.path.realpath(path / place)), names) for place, names in machine.PLACES)
    return any(
        file.is_relative_to(place) and re.fullmatch(names, file.relative_to(place).as_posix())
        for place, names in places
    )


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
