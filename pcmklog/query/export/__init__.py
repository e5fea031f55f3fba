"""A bundle in the formats of other tools: `pcmklog export`.

Each format is a module of this package.  Its `files` gives the files of the format with their content in pieces, under
no name if there is only one.  What the rows of a format are is a query over the views of `pcmklog sql`, beside it.
"""

from collections.abc import Callable, Iterator
from importlib import import_module
from importlib.resources import files as packaged
from pathlib import Path
from string import Template
from typing import Any, NamedTuple

from pcmklog.query.sql import BundleSession
from pcmklog.report.data.types import Report
from pcmklog.report.output.writer import OutputWriter

Files = Iterator[tuple[str, Iterator[bytes]]]


class ExportSource(NamedTuple):
    """An analysed bundle as the exporters need it: its SQL views and its report."""

    answers: BundleSession
    report: Callable[[], Report]

    def rows(self, query: str, **numbers: float | None) -> Iterator[dict[str, Any]]:
        """Yield the rows of a query of this package by column name, with the `numbers` in place of its `$names`."""
        template = Template(packaged(__name__).joinpath(query).read_text("utf-8"))
        constants = {name: "null::double" if value is None else f"'{value}'::double" for name, value in numbers.items()}
        for answer in self.answers.ask(template.substitute(constants)):
            for batch in answer.batches:
                yield from (dict(zip(answer.names, row, strict=True)) for row in batch)


def export_files(case: ExportSource, fmt: str) -> Files:
    """Return the files of an export; `fmt` is the name of a module in this package."""
    found: Files = import_module(f"{__name__}.{fmt}").files(case)
    return found


def save_files(found: Files, target: Path, writer: OutputWriter, check: Callable[[Path], None] | None = None) -> None:
    """Write the only file to `target`, or several into a folder of that name; an error leaves none of them.

    `check` is called with the path of each file before any is replaced, and may raise.
    """
    with writer.open_batch(target) as batch:
        for name, pieces in found:
            if check:
                check(target / name)
            with batch.open_file(target / name) as stream:
                stream.writelines(pieces)
