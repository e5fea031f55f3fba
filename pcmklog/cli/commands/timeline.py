"""`pcmklog timeline`: the nodes side by side."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import typer

from pcmklog.cli import words
from pcmklog.cli.app import FINE, app, chosen_lines, reader, sentences
from pcmklog.cli.options import Chosen, ColorOption, FileOption, NamedArgument, Reading, When, check_output, grouped
from pcmklog.cli.outputs import input_paths, output_mode, protect_inputs
from pcmklog.cli.terminal import colour, columns, out, paged
from pcmklog.database import atomic_write


class View(StrEnum):
    """What a timeline can be written as."""

    TEXT = "text"
    CSV = "csv"
    JSON = "json"
    MD = "md"
    SVG = "svg"
    PNG = "png"


@app.command()
@grouped
def timeline(  # noqa: PLR0913 - one parameter an option
    bundles: NamedArgument,
    *,
    chosen: Chosen,
    fmt: Annotated[
        View,
        typer.Option("--format", "-f", metavar="FORMAT", help="text, csv, json, md, svg, png.", show_default=False),
    ] = View.TEXT,
    output: FileOption = None,
    width: Annotated[int | None, typer.Option(min=40, metavar="COLUMNS", help="Width of a line.")] = None,
    color: ColorOption = When.AUTO,
    reading: Reading,
) -> int:
    """Show what happened on each node, side by side on one clock.

    pcmklog timeline BUNDLE vip around f1 has what is about a name near a finding.
    TIME is 10:56, "2019-03-22 10:56 +08:00", -2h (before end) or f3.

    Exit status: 0 done, 2 the bundle cannot be analysed or an option is wrong.
    """
    with sentences(debug=reading.debug):
        from pcmklog.analyze import picture
        from pcmklog.analyze import timeline as laid_out
        from pcmklog.query.timeline import render

        bundles, chosen, names = words.wanted(bundles, chosen)
        wanted = chosen_lines(chosen, names)
        check_output([fmt], to_stdout=output is None)
        protect_inputs(output, input_paths(bundles, reading))
        with reader(reading) as options:
            if fmt in (View.SVG, View.PNG):
                content: str | bytes = picture(bundles, wanted, fmt, **options)
            else:
                found = laid_out(bundles, wanted, **options)
                shown = colour(color) and (output is None or color is When.ALWAYS)
                brief = not (chosen.min_severity or chosen.where or chosen.daemon or names)
                if names and not (found.entries or found.left_out):
                    words.nothing(names)
                content = render(found, fmt, colour=shown, width=width or columns(160), brief=brief)
        if output is None:
            with paged():
                out(content)
        else:
            encoded = content if isinstance(content, bytes) else content.encode("utf-8", "replace")
            atomic_write.write_file(output, encoded, output_mode(reading))
        return FINE
