"""`pcmklog sql`: questions about a bundle."""

import os
import sys
from contextlib import nullcontext
from itertools import takewhile
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Literal

import typer

from pcmklog.cli.app import app, prepare_analysis
from pcmklog.cli.options import FileOption, ReadOptions
from pcmklog.cli.outputs import list_input_paths, make_writer, protect_inputs
from pcmklog.cli.terminal import get_terminal_width, use_pager, write_stdout
from pcmklog.model import PcmklogError

if TYPE_CHECKING:
    from pcmklog.cli.fleet.archive import Archive
    from pcmklog.query.sql import SqlSession
    from pcmklog.report.output.writer import OutputWriter


OutputFormat = Literal["table", "csv", "json", "parquet"]


@app.command()
def sql(
    words: Annotated[
        list[str],
        typer.Argument(metavar="BUNDLE [QUERY]", show_default=False, hidden=True),
    ],
    *,
    fmt: Annotated[
        OutputFormat,
        typer.Option("--format", "-f", metavar="FORMAT", help="table, csv, json or parquet.", show_default=False),
    ] = "table",
    output: FileOption = None,
    reading: ReadOptions,
) -> None:
    """Query a bundle or a fleet archive with SQL.

    Example: pcmklog sql BUNDLE "select * from findings"

    Without a query, pcmklog opens a prompt or reads queries from standard input. The views include incidents, causes,
    findings, changes, events, log, nodes, resources, outages, startups, processes, states, fencing and settings. To
    list the columns of a view, use a query such as "describe events". For more examples, see docs/reference/sql.md.

    Exit status: 0 on success, 2 if the bundle or the query is invalid.
    """
    from pcmklog.analyze import answers
    from pcmklog.query.sql import SqlSession
    from pcmklog.report.output.stamps import hash_location

    bundles, question = _parted(words)
    if fmt == "parquet" and output is None:
        raise PcmklogError("A terminal cannot show Parquet: write it to a file with --output.")
    protect_inputs(output, list_input_paths(bundles, reading))
    if question is None and not sys.stdin.isatty():
        question = sys.stdin.read()
    writer = make_writer(bundles, reading)
    if archive := _archive(bundles[0]) if len(bundles) == 1 else None:
        known = SqlSession(archive.connect(), [archive.folder])
        writer.origin = hash_location(archive.folder)
    else:
        with prepare_analysis(reading) as options:
            options["on_read"] = writer.identify if output else None
            known = answers(bundles, **options)
    if question is None:
        from pcmklog.cli.prompt import run_sql_prompt

        run_sql_prompt(known, fmt)
        return
    with archive.reporting_damage() if archive else nullcontext():
        _write(known, question, fmt, output, writer)


def _archive(folder: Path) -> Archive | None:
    """Return the fleet archive in a folder, or None if there is none."""
    if not folder.is_dir():
        return None
    from pcmklog.cli.fleet.archive import Archive, is_archive

    return Archive(folder.absolute()) if is_archive(folder) else None


def _parted(words: list[str]) -> tuple[list[Path], str | None]:
    """The bundles and the question, which stands behind them, or before them if it has blanks and is no file."""
    if len(words) > 1 and " " in words[0].strip() and not _exists(words[0]):
        words = [*words[1:], words[0]]
    bundles = [Path(words[0]), *(Path(word) for word in takewhile(_is_bundle, words[1:]))]
    question = " ".join(words[len(bundles) :]).strip()
    is_view = question.isidentifier() and question.lower() != "help"
    return bundles, f"from {question}" if is_view else question or None


def _exists(word: str) -> bool:
    return os.path.exists(word)  # noqa: PTH110 - `Path.exists` raises for a word that is too long for a file name


def _is_bundle(word: str) -> bool:
    """Whether a word names a file, if perhaps one that is not there; questions may come without quotes."""
    return _exists(word) or ("." in word and not any(map(str.isspace, word)))


def _write(known: SqlSession, question: str, fmt: str, output: Path | None, writer: OutputWriter) -> None:
    from pcmklog.cli.prompt import answer_help
    from pcmklog.query.sql import format_result

    if (listing := answer_help(known, question)) is not None:
        write_stdout(listing)
        return
    if output is None:
        width = get_terminal_width(0) or None
        with use_pager():
            all(write_stdout(text) for answer in known.ask(question) for text in format_result(answer, fmt, width))
        return
    with writer.open_file(output) as stream:
        if fmt == "parquet":
            stream.writelines(known.parquet(question))
            return
        for answer in known.ask(question):
            for text in format_result(answer, fmt):
                stream.write(text.encode("utf-8", "replace"))
