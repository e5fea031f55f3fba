"""`pcmklog check`: traps in the configuration, and what the loss of each node would stop."""

from pathlib import Path
from typing import Annotated

import typer

from pcmklog.cli.app import FAILED, FAULTS, FINE, app, prepare_analysis
from pcmklog.cli.options import FormatOption, ReadOptions
from pcmklog.cli.terminal import get_terminal_width, should_use_colour, write_paged


@app.command()
def check(
    bundles: Annotated[list[Path], typer.Argument(metavar="BUNDLE", show_default=False, hidden=True)],
    *,
    fmt: FormatOption = "text",
    reading: ReadOptions,
) -> int:
    """Check whether the cluster can survive a failure.

    This command looks for contradictions and risks in the CIB, corosync.conf and the sbd settings. Examples are a node
    that no device can fence, inconsistent timeouts and a forgotten ban. For each node, it lists the resources that
    could not run anywhere if that node failed.

    BUNDLE can also be a single configuration file. The output then lists the checks that need other files.

    Exit status: 0 if no check failed, 1 if a check failed, 2 if the bundle cannot be analysed completely or contains
    no configuration.
    """
    from pcmklog.analyze import check as check_bundle
    from pcmklog.query import checks
    from pcmklog.query.data_formats import format_json

    with prepare_analysis(reading, bundles, [fmt]) as options:
        answer = check_bundle(bundles, **options)
    width, colour = get_terminal_width(100), should_use_colour()
    write_paged(format_json(answer) if fmt == "json" else checks.render_text(answer, width, colour=colour))
    if checks.count_status(answer, "failed"):
        return FAULTS
    return FAILED if answer["unread"] else FINE
