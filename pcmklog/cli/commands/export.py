"""`pcmklog export`: a bundle for other tools."""

import sys
from pathlib import Path
from typing import Annotated, Literal

import typer

from pcmklog.cli.app import app, prepare_analysis
from pcmklog.cli.options import BundleArgument, FileOption, ReadOptions
from pcmklog.cli.outputs import check_writable, list_input_paths, make_writer, protect_inputs
from pcmklog.cli.terminal import CLOSED, write_stdout
from pcmklog.model import PcmklogError

ExportFormat = Literal["perfetto", "timesketch", "lnav", "sarif", "parquet", "sqlite"]
"""Each is a module of `pcmklog.query.export`."""

FOLDERS = frozenset({"lnav", "parquet"})
BINARY = frozenset({"perfetto", "sqlite"})
NEXT = {
    "perfetto": "Open {} at https://ui.perfetto.dev.",
    "timesketch": "Upload {} to a sketch; its name has to end with .jsonl.",
    "lnav": "Open it: lnav -I {0} {0}/merged.jsonl",
    "sarif": "Written: {}",
    "parquet": "Written: {}, a file for each view.",
    "sqlite": "Open it in a browser: datasette {}",
}


@app.command()
def export(
    bundles: BundleArgument,
    *,
    target: Annotated[
        ExportFormat,
        typer.Option("--to", "--format", "-f", metavar="FORMAT", help="One of the formats described above."),
    ],
    output: FileOption = None,
    reading: ReadOptions,
) -> None:
    """Export a bundle to Perfetto, lnav and other tools.

    Example: pcmklog export BUNDLE --to perfetto -o case.pftrace

    The perfetto format shows incidents, resources, startups and states as tracks. The timesketch format has every log
    line and finding as JSON Lines, and sarif has the findings with their rules. The sqlite format (for Datasette) and
    parquet contain the views of `pcmklog sql`. The lnav format is the merged log with a format definition. For lnav and
    parquet, --output must be a directory.

    Exit status: 0 on success, 2 if the analysis or the export failed.
    """
    from shlex import quote

    from pcmklog.analyze import case
    from pcmklog.query.export import export_files, save_files

    _check(target, output)
    inputs = list_input_paths(bundles, reading)
    protect_inputs(output, inputs)
    writer = make_writer(bundles, reading)
    with prepare_analysis(reading) as options:
        options["on_read"] = writer.identify
        found = export_files(case(bundles, **options), target)
    if output is None:
        all(write_stdout(piece) for _, pieces in found for piece in pieces)
        return
    save_files(found, output, writer, lambda file: protect_inputs(file, inputs))
    if not reading.quiet and not CLOSED:
        write_stdout(NEXT[target].format(quote(str(output))) + "\n")


def _check(target: ExportFormat, output: Path | None) -> None:
    """Refuse an output that would only fail after the work was done; raises PcmklogError."""
    message = ""
    if output is None and target in FOLDERS:
        message = f"This writes several files: name a folder for them with --output (--to {target})."
    elif output is None and target in BINARY and sys.stdout.isatty():
        message = f"A terminal cannot show this: write it to a file with --output (--to {target})."
    elif output and target not in FOLDERS and output.is_dir():
        message = f"{output} is a folder: name a file."
    elif output:
        message = check_writable(output if target in FOLDERS else output.parent)
    if message:
        raise PcmklogError(message)
