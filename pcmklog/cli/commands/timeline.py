"""`pcmklog timeline`: the nodes side by side."""

from __future__ import annotations

from dataclasses import replace
from enum import StrEnum
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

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
from pcmklog.model import PcmklogError
from pcmklog.query.incident_names import INCIDENT_ID

if TYPE_CHECKING:
    from pcmklog.query.options import Options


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
    story: Annotated[
        bool, typer.Option("--story", help="Only the important events of one incident: f1 or i1.")
    ] = False,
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
    """Show what each node did, side by side on one timeline.

    pcmklog timeline BUNDLE vip around f1 shows the entries about a name near a finding.
    TIME is 10:56, "2019-03-22 10:56 +08:00", -2h (before end) or f3.

    Exit status: 0 done, 2 the bundle cannot be analysed or an option is wrong.
    """
    with report_errors(debug=reading.debug):
        from pcmklog.analyze import picture
        from pcmklog.analyze import timeline as laid_out
        from pcmklog.query.timeline import render

        bundles, chosen, names = words.parse_arguments(bundles, chosen, takes_names=True)
        incident = _name_incident(chosen, names, fmt) if story else None
        wanted = build_line_selection(chosen, names)
        check_output([fmt], to_stdout=output is None)
        protect_inputs(output, list_input_paths(bundles, reading))
        with prepare_analysis(reading, bundles) as options:
            if story:
                content: str | bytes = _tell_story(bundles, incident, fmt, width or get_terminal_width(120), options)
            elif fmt in (OutputFormat.SVG, OutputFormat.PNG):
                content = picture(bundles, wanted, fmt, **options)
            else:
                found = laid_out(bundles, wanted, **options)
                shown = should_use_colour(color) and (output is None or color is ColourMode.ALWAYS)
                names = [name for name in names if name in found.nodes or not INCIDENT_ID.fullmatch(name)]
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


def _name_incident(chosen: FilterOptions, names: list[str], fmt: OutputFormat) -> str | None:
    """Return the id that stands beside --story, if any; raise PcmklogError for what cannot be used with it."""
    if fmt not in (OutputFormat.TEXT, OutputFormat.MD, OutputFormat.JSON):
        raise PcmklogError(f"--story cannot be written as {fmt}: choose text, md or json.")
    ids = [*filter(None, [chosen.around]), *names]
    if len(ids) > 1 or replace(chosen, around=None) != FilterOptions():
        raise PcmklogError("--story takes one finding or incident, such as f1 or i1, and no time range or filter.")
    return next(iter(ids), None)


def _tell_story(bundles: list[Path], name: str | None, fmt: OutputFormat, width: int, options: Options) -> str:
    from pcmklog.analyze import make_redactor
    from pcmklog.pipeline import examine
    from pcmklog.query.story import render_story, tell_incident
    from pcmklog.words import shown_in

    done = examine(bundles, **options)
    clean = make_redactor(done, secrets=options["secrets"], redact=options["redact"])
    with shown_in(done.store.zone):
        story = tell_incident(done, name)
        return render_story(clean(story) if clean else story, fmt, width)
