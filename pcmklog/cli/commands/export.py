"""`pcmklog export`: a bundle for other tools."""

from __future__ import annotations

import sys
from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from pcmklog.cli.app import FINE, app, reader, sentences
from pcmklog.cli.options import BundleArgument, FileOption, Reading, grouped
from pcmklog.cli.outputs import input_paths, output_mode, protect_inputs
from pcmklog.cli.terminal import CLOSED, out
from pcmklog.model import PcmklogError


class Target(StrEnum):
    """What a bundle can be written for: modules of `pcmklog.query.export`."""

    PERFETTO = "perfetto"
    TIMESKETCH = "timesketch"
    LNAV = "lnav"
    SARIF = "sarif"
    PARQUET = "parquet"
    SQLITE = "sqlite"


FOLDERS = frozenset({Target.LNAV, Target.PARQUET})
BINARY = frozenset({Target.PERFETTO, Target.SQLITE})
NEXT = {
    Target.PERFETTO: "Open {} at https://ui.perfetto.dev.",
    Target.TIMESKETCH: "Upload {} to a sketch; its name has to end with .jsonl.",
    Target.LNAV: "Open it: lnav -I {0} {0}/merged.jsonl",
    Target.SARIF: "Written: {}",
    Target.PARQUET: "Written: {}, a file for each view.",
    Target.SQLITE: "Open it in a browser: datasette {}",
}


@app.command()
@grouped
def export(
    bundles: BundleArgument,
    *,
    target: Annotated[
        Target,
        typer.Option("--to", "--format", "-f", metavar="FORMAT", help="One of these formats."),
    ],
    output: FileOption = None,
    reading: Reading,
) -> int:
    """Write a bundle for Perfetto, Timesketch, lnav and other tools.

    pcmklog export BUNDLE --to perfetto -o case.pftrace

    perfetto: incidents, resources, startups and states as tracks.  timesketch: every log line and finding as JSON
    lines.  sarif: the findings with their rules.  sqlite: the views of `pcmklog sql`, for Datasette.  lnav: the
    merged log with its format; parquet: the views: --output names a folder for their files.

    Exit status: 0 written, 2 the bundle cannot be analysed or the file cannot be written.
    """
    with sentences(debug=reading.debug):
        from shlex import quote

        from pcmklog.analyze import case
        from pcmklog.query.export import export_files, save_files

        _check(target, output)
        inputs = input_paths(bundles, reading)
        protect_inputs(output, inputs)
        with reader(reading) as options:
            found = export_files(case(bundles, **options), target)
        if output is None:
            all(out(piece) for _, pieces in found for piece in pieces)
            return FINE
        save_files(found, output, output_mode(reading), lambda file: protect_inputs(file, inputs))
        if not reading.quiet and not CLOSED:
            out(NEXT[target].format(quote(str(output))) + "\n")
        return FINE


def _check(target: Target, output: Path | None) -> None:
    """Refuse an output that would only fail after the work was done; raises PcmklogError."""
    from pcmklog.cli.report_files import problem

    message = ""
    if output is None and target in FOLDERS:
        message = f"This writes several files: name a folder for them with --output (--to {target})."
    elif output is None and target in BINARY and sys.stdout.isatty():
        message = f"A terminal cannot show this: write it to a file with --output (--to {target})."
    elif output and target not in FOLDERS and output.is_dir():
        message = f"{output} is a folder: name a file."
    elif output:
        message = problem(output if target in FOLDERS else output.parent)
    if message:
        raise PcmklogError(message)
