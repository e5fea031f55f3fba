"""`pcmklog sequences`: the startups and shutdowns of the nodes, or the steps of one."""

from dataclasses import replace
from typing import Annotated, Literal

import typer

from pcmklog.cli.app import app, build_time_selection, prepare_analysis
from pcmklog.cli.options import TIME_HELP, NamedArgument, NodeRangeOptions, ReadOptions
from pcmklog.cli.terminal import get_terminal_width, write_paged
from pcmklog.cli.words import parse_arguments
from pcmklog.model import PcmklogError
from pcmklog.query.incident_names import INCIDENT_ID, choose_moment

OutputFormat = Literal["text", "json", "csv", "md"]


@app.command(epilog=TIME_HELP)
def sequences(
    bundles: NamedArgument,
    *,
    window: NodeRangeOptions,
    fmt: Annotated[
        OutputFormat,
        typer.Option("--format", "-f", metavar="FORMAT", help="text, json, csv or md.", show_default=False),
    ] = "text",
    reading: ReadOptions,
) -> None:
    """List startups and shutdowns, or show the steps of one.

    `pcmklog sequences BUNDLE [NODE]` prints one line for each startup and shutdown, and then a table that compares each
    faulty one with good ones. A crash appears as a missing shutdown. Add an id such as s3 to see its table, every
    logged step and the process tree.

    Exit status: 0 on success, 2 if the bundle, a name or an option is invalid.
    """
    from pcmklog import analyze
    from pcmklog.query.sequences.views import render_sequences

    bundles, window, names = parse_arguments(bundles, window, takes_names=True)
    if names and INCIDENT_ID.fullmatch(names[-1]) and (names[1:] or (window.within and not window.around)):
        window = replace(window, around=choose_moment(names.pop(), window.around))
    if len(names) > 1:
        raise PcmklogError("Name one node, or one startup or shutdown such as s1.")
    with prepare_analysis(reading, bundles, [fmt]) as options:
        answer = analyze.sequences(bundles, next(iter(names), None), build_time_selection(window), **options)
    write_paged(render_sequences(answer, fmt, get_terminal_width(100)))
