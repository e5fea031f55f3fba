"""`pcmklog evidence`: what changed, differs, is new and stands."""

import shlex
from typing import Annotated

import typer

from pcmklog.cli.app import app, build_time_selection, prepare_analysis
from pcmklog.cli.options import (
    TIME_HELP,
    FormatOption,
    IncidentRangeOptions,
    NamedArgument,
    ReadOptions,
    TextOrJson,
)
from pcmklog.cli.terminal import write_paged
from pcmklog.cli.words import parse_arguments
from pcmklog.model import PcmklogError


@app.command(epilog=TIME_HELP)
def evidence(  # noqa: PLR0913 - one parameter an option
    bundles: NamedArgument,
    *,
    window: IncidentRangeOptions,
    size: Annotated[
        int | None, typer.Option(metavar="BYTES", help="Maximum size of the text (default: 16000).", show_default=False)
    ] = None,
    brief: Annotated[bool, typer.Option("--brief", help="Print a compact text of 8000 bytes.")] = False,
    no_summary: Annotated[bool, typer.Option("--no-summary", help="Only the four lists.")] = False,
    prompt: Annotated[bool, typer.Option("--prompt", help="Add instructions for a language model.")] = False,
    question: Annotated[
        str, typer.Option(metavar="TEXT", help="Question for the language model.", show_default=False)
    ] = "",
    fmt: FormatOption = "text",
    reading: ReadOptions,
) -> None:
    """List changes, differences, unusual lines and settings.

    These four lists cite the evidence for the most urgent incident by file and line. To select a different incident,
    add an id such as i2 or f1. If the cluster did not detect the problem, use --around TIME.

    Exit status: 0 on success, 2 if the bundle or an option is invalid.
    """
    from pcmklog import analyze
    from pcmklog.query.evidence import text
    from pcmklog.query.notes.draft import write_prompt
    from pcmklog.report import json_view
    from pcmklog.words import shown_in

    bundles, window, names = parse_arguments(bundles, window, takes_findings=True)
    if len(names) > 1:
        raise PcmklogError("Name one finding or incident, such as f1 or i1.")
    if size is not None and size < text.SMALLEST:
        raise PcmklogError(f"--size takes at least {text.SMALLEST} bytes.")
    _check_combination(fmt, question, prompt=prompt, brief=brief)
    brief_size = (size or text.BRIEF_SIZE) if brief else None
    with prepare_analysis(reading, bundles, [fmt]) as options:
        name, wanted = next(iter(names), None), build_time_selection(window)
        found, zone = analyze.answer_evidence(
            bundles, options, name, wanted, summary=not no_summary, question=question, brief_size=brief_size
        )
    named = "BUNDLE" if reading.redact or prompt or len(bundles) > 1 else shlex.quote(str(bundles[0]))
    with shown_in(zone):
        if fmt == "json":
            content = json_view.render(found if size is None else text.fit_evidence(found, size, named))
        else:
            content = text.render_evidence(found, brief_size or size or text.SIZE, named, brief=brief)
    if prompt:
        content = write_prompt(content, found["heading"], found["question"], zone.name)
    write_paged(content)


def _check_combination(fmt: TextOrJson, question: str, *, prompt: bool, brief: bool) -> None:
    if question and not prompt:
        raise PcmklogError("--question needs --prompt.")
    if fmt == "json" and (prompt or brief):
        option = "--prompt" if prompt else "--brief"
        raise PcmklogError(f"{option} writes text, and cannot be used with --format json.")
