"""`pcmklog compare`: what differs between two bundles."""

from typing import Annotated, Literal

import typer

from pcmklog.cli.app import app, get_exit_status, prepare_analysis
from pcmklog.cli.options import BundleArgument, ReadOptions
from pcmklog.cli.terminal import get_terminal_width, write_paged
from pcmklog.model import PcmklogError

OutputFormat = Literal["text", "md", "json"]


@app.command()
def compare(
    bundles: BundleArgument,
    *,
    sequence: Annotated[
        str | None, typer.Option(metavar="ID", help="The startup or shutdown to examine, such as s1.")
    ] = None,
    other: Annotated[
        str | None, typer.Option("--with", metavar="ID", help="The startup or shutdown to compare it with, such as s3.")
    ] = None,
    fmt: Annotated[
        OutputFormat, typer.Option("--format", "-f", metavar="FORMAT", help="text, md or json.", show_default=False)
    ] = "text",
    reading: ReadOptions,
) -> int:
    """Show what differs between a bad and a good bundle.

    `pcmklog compare BAD GOOD` compares the software versions, the configuration, the findings, how often nodes were
    lost or fenced, and the steps of startups and shutdowns. Findings are matched by rule and node, regardless of their
    time.

    To compare two startups or shutdowns in a cluster's archives, use --sequence and --with. Run `pcmklog sequences`
    to list their ids.

    Exit status: 0 if no errors were found, 1 if either side has errors, 2 if the comparison failed or either
    analysis is incomplete.
    """
    from pcmklog.analyze import compare as compared
    from pcmklog.compare import render

    if (sequence is None) != (other is None):
        raise PcmklogError("--sequence and --with go together: each names a startup or shutdown.")
    with prepare_analysis(reading, formats=[fmt]) as options:
        found = compared(bundles, (sequence, other) if sequence and other else None, **options)
    write_paged(render(found, fmt, width=get_terminal_width(100)))
    return get_exit_status([found["a"]["status"], found["b"]["status"]])
