"""`pcmklog timeline`: the nodes side by side."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import typer

from pcmklog.cli import words
from pcmklog.cli.app import FINE, app, build_line_selection, prepare_analysis, report_errors
from pcmklog.cli.options import (
    ColorOption,
    ColourMode,
    FileOption,
    FilterOptions,
    NamedArgument,
    ReadOptions,
    check_output,
    expand_option_groups,
)
from pcmklog.cli.outputs import choose_file_mode, list_input_paths, protect_inputs
from pcmklog.cli.terminal import get_terminal_width, should_use_colour, use_pager, write_stdout
from pcmklog.database import atomic_write


class OutputFormat(StrEnum):
    """The output formats of `pcmklog timeline`."""

    TEXT = "text"
    CSV = "csv"
    JSON = "json"
    MD = "md"
    SVG = "svg"
    PNG = "png"


@app.command()
@expand_option_groups
def timeline(  # noqa: PLR0913 - one parameter an option
    bundles: NamedArgument,
    *,
    chosen: FilterOptions,
    fmt: Annotated[
        OutputFormat,
        typer.Option("--format", "-f", metavar="FORMAT", help="text, csv, json, md, svg, png.", show_default=False),
    ] = OutputFormat.TEXT,
    output: FileOption = None,
    width: Annotated[int | None, typer.Option(min=40, metavar="COLUMNS", help="Width of a line.")] = None,
    color: ColorOption = ColourMode.AUTO,
    reading: ReadOptions,
) -> int:
    """Show what happened on each node, side by side on one clock.

    pcmklog timeline BUNDLE vip around f1 has what is about a name near a finding.
    TIME is 10:56, "2019-03-22 10:56 +08:00", -2h (before end) or f3.

    Exit status: 0 done, 2 the bundle cannot be analysed or an option is wrong.
    """
    with report_errors(debug=reading.debug):
        from pcmklog.analyze import picture
        from pcmklog.analyze import timeline as laid_out
        from pcmklog.query.timeline import render

        bundles, chosen, names = words.parse_arguments(bundles, chosen)
        wanted = build_line_selection(chosen, names)
        check_output([fmt], to_stdout=output is None)
        protect_inputs(output, list_input_paths(bundles, reading))
        with prepare_analysis(reading) as options:
            if fmt in (OutputFormat.SVG, OutputFormat.PNG):
                content: str | bytes = picture(bundles, wanted, fmt, **options)
            else:
                found = laid_out(bundles, wanted, **options)
                shown = should_use_colour(color) and (output is None or color is ColourMode.ALWAYS)
                brief = not (chosen.min_severity or chosen.where or chosen.daemon or names)
                if names and not (found.entries or found.left_out):
                    words.raise_no_match(names)
                content = render(found, fmt, colour=shown, width=width or get_terminal_width(160), brief=brief)
        if output is None:
            with use_pager():
                write_stdout(content)
        else:
            encoded = content if isinstance(content, bytes) else content.encode("utf-8", "replace")
            atomic_write.write_file(output, encoded, choose_file_mode(reading))
        return FINE
