"""`pcmklog timeline`: what happened in the cluster, or the messages of the nodes side by side."""

from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Literal, NamedTuple, cast

import typer

from pcmklog.cli import words
from pcmklog.cli.app import app, build_line_selection, prepare_analysis
from pcmklog.cli.options import (
    TIME_HELP,
    ColorOption,
    FileOption,
    FilterOptions,
    NamedArgument,
    ReadOptions,
    check_output,
)
from pcmklog.cli.outputs import list_input_paths, make_writer, protect_inputs
from pcmklog.cli.terminal import get_terminal_width, should_use_colour, write_paged
from pcmklog.model import PcmklogError
from pcmklog.query.incident_names import INCIDENT_ID

if TYPE_CHECKING:
    from pcmklog.query.options import Options
    from pcmklog.report.data.types import Report
    from pcmklog.timeline import Wanted


OutputFormat = Literal["text", "csv", "json", "md", "svg", "png"]


class _Style(NamedTuple):
    """How a text is to be written."""

    fmt: OutputFormat
    width: int
    has_colour: bool


@app.command(epilog=TIME_HELP)
def timeline(  # noqa: PLR0913 - one parameter an option
    bundles: NamedArgument,
    *,
    story: Annotated[
        bool, typer.Option("--story", help="Show only the key events of one incident, such as i1.")
    ] = False,
    raw: Annotated[bool, typer.Option("--raw", help="Show log messages instead. Message filters imply this.")] = False,
    chosen: FilterOptions,
    fmt: Annotated[
        OutputFormat,
        typer.Option("--format", "-f", metavar="FORMAT", help="text, csv, json, md, svg or png.", show_default=False),
    ] = "text",
    output: FileOption = None,
    width: Annotated[int | None, typer.Option(min=40, metavar="COLUMNS", help="Width of the output.")] = None,
    color: ColorOption = "auto",
    reading: ReadOptions,
) -> None:
    """List the boots, fencings, outages and other events.

    For example, `pcmklog timeline BUNDLE vip around f1` shows the events that mention vip within a minute of finding 1.

    Exit status: 0 on success, 2 if the bundle or an option is invalid.
    """
    from pcmklog.analyze import picture

    bundles, chosen, names = words.parse_arguments(bundles, chosen, takes_names=True)
    incident = _name_incident(chosen, names, fmt) if story else None
    wanted = build_line_selection(chosen, names)
    check_output([fmt], to_stdout=output is None)
    protect_inputs(output, list_input_paths(bundles, reading))
    shown = should_use_colour(color) and (output is None or color == "always")
    writer = make_writer(bundles, reading)
    with prepare_analysis(reading, bundles, [fmt]) as options:
        options["on_read"] = writer.identify if output else None
        if story:
            content: str | bytes = _render_story(
                bundles, incident, fmt, options, width=width or get_terminal_width(120), colour=shown
            )
        elif fmt in ("svg", "png"):
            content = picture(bundles, wanted, fmt, **options)
        else:
            style = _Style(fmt, width or get_terminal_width(160), shown)
            if raw or wanted.filters_messages:
                content = _render_messages(bundles, wanted, options, style, chosen, names)
            else:
                content = _render_entries(bundles, wanted, options, style)
    if output is None:
        write_paged(content)
    else:
        writer.write_file(output, content if isinstance(content, bytes) else content.encode("utf-8", "replace"))


def _render_entries(bundles: list[Path], wanted: Wanted, options: Options, style: _Style) -> str:
    from pcmklog.analyze import read_chronicle
    from pcmklog.query.chronicle.formats import render_chronicle

    is_for_reading = style.fmt in ("text", "md")
    chronicle = read_chronicle(bundles, wanted, options, folds_repeats=is_for_reading)
    if chronicle.names and not chronicle.rows:
        words.raise_no_match(chronicle.names)
    return render_chronicle(chronicle, style.fmt, width=style.width, colour=style.has_colour)


def _render_messages(
    bundles: list[Path], wanted: Wanted, options: Options, style: _Style, chosen: FilterOptions, names: list[str]
) -> str:
    from pcmklog.analyze import timeline as lay_out_messages
    from pcmklog.query.timeline import render

    found = lay_out_messages(bundles, wanted, **options)
    names = [name for name in names if name in found.nodes or not INCIDENT_ID.fullmatch(name)]
    brief = not (chosen.min_severity or chosen.where or chosen.daemon or names)
    if names and not (found.entries or found.left_out):
        words.raise_no_match(names)
    return render(found, style.fmt, colour=style.has_colour, width=style.width, brief=brief)


def _name_incident(chosen: FilterOptions, names: list[str], fmt: OutputFormat) -> str | None:
    """Return the id that stands beside --story, if any; raise PcmklogError for what cannot be used with it."""
    if fmt not in ("text", "md", "json"):
        raise PcmklogError(f"--story cannot be written as {fmt}: choose text, md or json.")
    ids = [*filter(None, [chosen.around]), *names]
    if len(ids) > 1 or replace(chosen, around=None) != FilterOptions():
        raise PcmklogError("--story takes one finding or incident, such as f1 or i1, and no time range or filter.")
    return next(iter(ids), None)


def _render_story(
    bundles: list[Path], name: str | None, fmt: OutputFormat, options: Options, *, width: int, colour: bool
) -> str:
    from pcmklog.analyze import make_redactor
    from pcmklog.pipeline import assemble_in_steps, examine
    from pcmklog.query import story
    from pcmklog.report import json_view
    from pcmklog.report.markdown.document import render_document as render_markdown
    from pcmklog.report.text.document import render_document
    from pcmklog.words import shown_in

    done = examine(bundles, **options)
    clean = make_redactor(done, secrets=options["secrets"], redact=options["redact"])
    with shown_in(done.store.zone):
        incident = story.choose_incident(done, name)
        report, _ = assemble_in_steps(done.keep_incident(incident), None)
        story.add_story_paths(report, done.store.sources)
        shown = cast("Report", clean.report(dict(report))) if clean else report
        if fmt == "json":
            return json_view.render(story.tell_incident(shown, incident.id))
        document = story.build_story_document(shown, incident.id)
        if fmt == "md":
            return render_markdown(document, level=2)
        return render_document(document, width, colour=colour)
