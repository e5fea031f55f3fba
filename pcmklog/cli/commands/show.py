"""`pcmklog show`: what a citation points to."""

import os
import re
from collections.abc import Sequence
from pathlib import Path
from typing import Annotated

import typer

from pcmklog.cli.app import app, prepare_analysis, save_name_map
from pcmklog.cli.options import TIME_HELP, FormatOption, IncidentOption, MomentOption, ReadOptions
from pcmklog.cli.terminal import use_pager, write_stdout
from pcmklog.cli.words import split_moment
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError
from pcmklog.query.show.types import CONFIGURATION

ARCHIVE = compile_lazily(r"\.(?:tar(?:\.\w+)?|t[gx]z|tbz2?|zip)$")


@app.command(epilog=TIME_HELP)
def show(  # noqa: PLR0913 - one parameter an option
    words: Annotated[
        list[str], typer.Argument(metavar="BUNDLE [FILE[:LINE] | config [RESOURCE]]", show_default=False, hidden=True)
    ],
    *,
    context: Annotated[
        int,
        typer.Option(
            "--context", "-C", min=0, metavar="N", help="Show N lines before and after LINE.", show_default=False
        ),
    ] = 5,
    diff: Annotated[bool, typer.Option("--diff", help="Compare the file between the nodes.")] = False,
    at: MomentOption = None,
    incident: IncidentOption = None,
    fmt: FormatOption = "text",
    reading: ReadOptions,
) -> None:
    """Show a cited line, a file, or the configuration.

    Example: pcmklog show BUNDLE node1/messages:812

    FILE is the last part of a path in the bundle, and LINE is a number or a range such as 10-20. Without FILE, the
    files of the bundle are listed. The word config shows the cluster configuration in the layout of `pcs config`, as it
    was at the end of the logs or at the time that you select.

    Exit status: 0 on success, 2 if the bundle cannot be analysed, or if the file or line is missing or hidden.
    """
    from pcmklog import analyze
    from pcmklog.query.show import output

    end = words.index(CONFIGURATION, 1) + 1 if CONFIGURATION in words[1:] else len(words)
    bundles, place = _split_arguments(words[:end])
    names, at = split_moment(words[end:], at, incident)
    if len(names) > 1:
        raise PcmklogError(f"Name one resource, not {' and '.join(names)}.")
    resource = names[0] if names else None
    with prepare_analysis(reading, bundles, [fmt]) as options:
        shown = analyze.show(bundles, place, context=context, diff=diff, resource=resource, at=at, **options)
    with use_pager():
        all(map(write_stdout, (output.render_json if fmt == "json" else output.render_text)(shown)))
    save_name_map(reading, options["redact"])


def _split_arguments(words: Sequence[str]) -> tuple[list[Path], str | None]:
    """Take the last word for the file, even if this machine has one of that name, unless it is an archive or folder."""
    *bundles, last = words
    if bundles and last == CONFIGURATION:
        return [*map(Path, bundles)], last
    # Unlike the methods of Path, these take a name of any length.
    if not bundles or os.path.isdir(last) or (ARCHIVE.search(last) and os.path.isfile(last)):  # noqa: PTH112, PTH113
        return [*map(Path, words)], None
    folder = f"{bundles[0].rstrip('/')}/"
    if len(bundles) == 1 and os.path.isfile(re.sub(r":[\d-]+$", "", last)):  # noqa: PTH113
        last = last.removeprefix(folder)  # as the shell completes it
    return [*map(Path, bundles)], last
