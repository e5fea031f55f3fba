"""`pcmklog fleet`: many bundles, kept as an archive of what was found in them."""

from __future__ import annotations

import importlib.util
import sys
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path
from typing import Annotated

import typer

from pcmklog.cli.app import FAULTS, FINE, PLAIN, app, report_errors
from pcmklog.cli.arguments import BriefTyper
from pcmklog.cli.options import BundleArgument, DebugOption, RulesOption, expand_option_groups
from pcmklog.cli.outputs import protect_inputs
from pcmklog.cli.progress import show_progress
from pcmklog.cli.terminal import get_terminal_width, write_stdout
from pcmklog.model import PcmklogError

fleet = BriefTyper(help="Keep the findings of many bundles; find similar ones.", **PLAIN)
app.add_typer(fleet, name="fleet")

ArchiveArgument = Annotated[Path, typer.Argument(metavar="ARCHIVE", help="The folder of the archive.")]
MISSING = (
    "This needs Dask, which comes with the extra `fleet`: run `pipx install --force '.[fleet]'` in the source folder "
    "of pcmklog, or `pip install distributed` in its environment."
)
SHOWN = 20  # failures on the terminal; the page has all


@dataclass(frozen=True)
class FleetAddOptions:
    """The command-line options of `pcmklog fleet add`."""

    customer: Annotated[
        str | None,
        typer.Option("--customer", metavar="NAME", help="Customer of these bundles; a column in the archive."),
    ] = None
    notes: Annotated[
        Path | None,
        typer.Option(
            "--notes", metavar="FILE", help="Notes to store with the bundle.  [default: NAME.notes.md beside a bundle]"
        ),
    ] = None
    by_folder: Annotated[bool, typer.Option("--by-folder", help="Treat the archives in a folder as one bundle.")] = (
        False
    )
    scheduler: Annotated[
        str | None,
        typer.Option(
            "--scheduler", metavar="ADDRESS", help="A running Dask scheduler: tcp://host:8786.  [default: this machine]"
        ),
    ] = None
    jobs: Annotated[
        int | None,
        typer.Option("--jobs", "-j", min=1, metavar="N", help="Number of processes.  [default: one per core]"),
    ] = None
    timeout: Annotated[
        int, typer.Option("--timeout", min=1, metavar="SECONDS", help="How long to wait for a scheduler or workers.")
    ] = 30
    rules: RulesOption = field(default_factory=list)
    quiet: Annotated[bool, typer.Option("--quiet", "-q", help="No progress bar and no summary.")] = False
    debug: DebugOption = False


@fleet.command()
@expand_option_groups
def add(
    bundles: Annotated[
        list[str],
        typer.Argument(metavar="BUNDLE", show_default=False, hidden=True),
    ],
    *,
    into: Annotated[Path, typer.Option("--into", metavar="ARCHIVE", help="Folder of the archive; created if missing.")],
    adding: FleetAddOptions,
) -> int:
    """Analyse bundles and add their findings to an archive.

    pcmklog fleet add /srv/cases --into fleet

    BUNDLE is a bundle, a folder of bundles, or an address that fsspec supports (s3://...).  Each bundle is analysed
    once; the command can be stopped and started again at any time.

    Exit status: 0 done, 1 some bundles or notes were left out, 2 not done.
    """
    with report_errors(debug=adding.debug):
        if importlib.util.find_spec("distributed") is None:
            raise PcmklogError(MISSING)
        from pcmklog.cli.fleet.archive import Archive
        from pcmklog.cli.fleet.note_files import attach_adjacent_notes, attach_named_notes
        from pcmklog.cli.fleet.sources import list_bundles
        from pcmklog.cli.fleet.work import AddOptions
        from pcmklog.cli.fleet.work import add_bundles as added
        from pcmklog.report.wording import flatten_text

        found, others = list_bundles(bundles, by_folder=adding.by_folder)
        problems: list[str] = []
        if adding.notes:
            found = attach_named_notes(found, adding.notes)
        else:
            found, others, problems = attach_adjacent_notes(found, others)
        options = AddOptions(
            adding.customer, adding.scheduler, adding.jobs, tuple(adding.rules), timeout=adding.timeout
        )
        with show_progress(quiet=adding.quiet) as bar:
            done = added(Archive.made(into), found, options, bar.show_bundles if bar else None)
        for warning in (*problems, *done.warnings):
            print(f"pcmklog: warning: {flatten_text(warning)}", file=sys.stderr)
        if not adding.quiet:
            lines = [
                f"{into}: {done.new} bundles added, {done.known} were there, {len(done.failures)} without a result."
            ]
            lines += [f"  {path}: {reason}" for path, reason in done.failures[:SHOWN]]
            if len(done.failures) > SHOWN:
                lines.append(f"  and {len(done.failures) - SHOWN} more")
            if done.noted:
                lines.append(f"The notes of {done.noted} bundle{'s' * (done.noted > 1)} were stored.")
            if others:
                lines.append(f"{len(others)} files are no archives and were left out, such as {others[0]}.")
            write_stdout("\n".join(lines) + "\n")
        return FAULTS if done.failures or problems else FINE


@fleet.command()
def like(
    bundles: BundleArgument,
    *,
    archive: Annotated[Path, typer.Option("--in", metavar="ARCHIVE", help="The folder of the archive.")],
    incident: Annotated[
        str, typer.Option("--incident", metavar="ID", help="The incident to compare; i1 is the most severe.")
    ] = "i1",
    most: Annotated[int, typer.Option("--most", "-n", min=1, metavar="N", help="Number of incidents to show.")] = 5,
    debug: DebugOption = False,
) -> int:
    """Find incidents similar to an incident in a bundle.

    pcmklog fleet like customer.tar.xz --in fleet

    The findings, their causes, the messages, the releases and the stack are compared.  The most similar incidents come
    first, with the differences and with what their notes concluded.

    Exit status: 0 done, 2 not done.
    """
    with report_errors(debug=debug):
        from pcmklog.cli.fleet.archive import Archive
        from pcmklog.cli.fleet.causes import build_tables
        from pcmklog.cli.fleet.cited_lines import find_similar_lines
        from pcmklog.cli.fleet.digest import hash_bundle
        from pcmklog.cli.fleet.like import find_similar_incidents, format_similar_incidents
        from pcmklog.cli.fleet.rows import add_bundle_id
        from pcmklog.pipeline import examine

        known = Archive(archive)
        number = hash_bundle(bundles)
        done = examine(bundles, page=False, stories=False)
        with closing(done.store):
            given = add_bundle_id(number, build_tables(done))
            lines = find_similar_lines(known, done, incident)
        found = find_similar_incidents(known, given, number, incident, most, lines=lines)
        write_stdout(format_similar_incidents(given, incident, found, get_terminal_width(100)))
        return FINE


@fleet.command()
def report(
    archive: ArchiveArgument,
    *,
    output: Annotated[
        Path | None, typer.Option("--output", "-o", metavar="FILE", help="File to write.  [default: ARCHIVE.html]")
    ] = None,
    debug: DebugOption = False,
) -> int:
    """Write a page about the most frequent faults.

    Shows faults by finding, release, stack, customer and month; what a release made better or worse; and clusters with
    repeat cases.

    Exit status: 0 done, 2 not done.
    """
    with report_errors(debug=debug):
        from pcmklog.cli.fleet.archive import Archive
        from pcmklog.cli.fleet.page import render_page
        from pcmklog.database import atomic_write

        found = render_page(Archive(archive))
        target = output or archive.resolve().with_name(f"{archive.resolve().name}.html")
        protect_inputs(target, [archive])
        atomic_write.write_file(target, found.encode("utf-8", "replace"))
        write_stdout(f"Page: {target}\n")
        return FINE
