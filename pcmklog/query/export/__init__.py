"""A bundle in the formats of other tools: `pcmklog export`.

Each format is a module of this package.  Its `files` gives the files of the format with their content in pieces, under
no name if there is only one.  What the rows of a format are is a query over the views of `pcmklog sql`, beside it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from importlib import import_module
from importlib.resources import files as packaged
from itertools import chain
from pathlib import Path
from typing import Any, NamedTuple

from pcmklog.database import atomic_write
from pcmklog.query.sql import BundleSession
from pcmklog.report.data.types import Report

Files = Iterator[tuple[str, Iterator[bytes]]]


class ExportSource(NamedTuple):
    """An analysed bundle as the exporters need it: its SQL views and its report."""

    answers: BundleSession
    report: Callable[[], Report]

    def rows(self, query: str) -> Iterator[dict[str, Any]]:
        """What a query of this package gives, each row by the names of its columns."""
        for answer in self.answers.ask(packaged(__name__).joinpath(query).read_text("utf-8")):
            for batch in answer.batches:
                yield from (dict(zip(answer.names, row, strict=True)) for row in batch)


def export_files(case: ExportSource, fmt: str) -> Files:
    """Return the files of an export; `fmt` is the name of a module in this package."""
    found: Files = import_module(f"{__name__}.{fmt}").files(case)
    return found


def save_files(
    found: Files, target: Path, mode: int | None = None, check: Callable[[Path], None] | None = None
) -> None:
    """Write the only file to `target`, or several into a folder of that name; an error leaves none of them.

    `mode` is that of the files.  `check` is called for each file of an existing folder before any is replaced.
    """
    first = next(found)
    if not first[0]:
        _write(target, first[1], mode)
        return
    with atomic_write.open_folder(target, check) as folder:
        for name, pieces in chain([first], found):
            _write(folder / name, pieces, mode)


def _write(path: Path, pieces: Iterator[bytes], mode: int | None) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    with atomic_write.open_file(path, mode) as stream:
        stream.writelines(pieces)
