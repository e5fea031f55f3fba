"""`pcmklog compare`: what differs between two bundles."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import typer

from pcmklog.cli.app import FAULTS, FINE, app, prepare_analysis, report_errors
from pcmklog.cli.options import BundleArgument, ReadOptions, expand_option_groups
from pcmklog.cli.terminal import get_terminal_width, use_pager, write_stdout
from pcmklog.model import GRAVE, PcmklogError


class OutputFormat(StrEnum):
    """The output formats of `pcmklog compare`."""

    TEXT = "text"
    MD = "md"
    JSON = "json"


@app.command()
@expand_option_groups
def compare(
    bundles: BundleArgument,
    *,
    sequence: Annotated[str | None, typer.Option(metavar="ID", help="A startup or shutdown of one bundle: s1")] = None,
    other: Annotated[
        str | None, typer.Option("--with", metavar="ID", help="The startup or shutdown to compare with: s3")
    ] = None,
    fmt: Annotated[
        OutputFormat, typer.Option("--format", "-f", metavar="FORMAT", help="text, md or json.", show_default=False)
    ] = OutputFormat.TEXT,
    reading: ReadOptions,
) -> int:
    """Show what differs between a bad and a good bundle.

    Compares releases, configuration, findings (matched by code and node, not by time), how often nodes were lost and
    fenced, and the steps of startups and shutdowns side by side.  Use --sequence and --with to compare two startups or
    shutdowns in one bundle. `pcmklog sequences` lists their ids.

    Exit status: 0 no errors found, 1 errors found on either side, 2 not done.
    """
    with report_errors(debug=reading.debug):
        from pcmklog.analyze import compare as compared
        from pcmklog.compare import render

        if (sequence is None) != (other is None):
            message = "--sequence and --with go together: each names a startup or shutdown."
            raise PcmklogError(message)
        with prepare_analysis(reading) as options:
            found = compared(bundles, (sequence, other) if sequence and other else None, **options)
        with use_pager():
            write_stdout(render(found, fmt, width=get_terminal_width(100)))
        return FAULTS if GRAVE & {*found["a"]["findings"], *found["b"]["findings"]} else FINE
