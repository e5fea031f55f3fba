"""`pcmklog fleet`: many bundles, kept as an archive of what was found in them."""

import importlib.util
from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from pcmklog.cli.app import FAULTS, FINE, PLAIN, CommandSet, app, print_quoting_remark
from pcmklog.cli.brief import BriefGroup
from pcmklog.cli.options import BundleArgument, RulesOption
from pcmklog.cli.outputs import protect_inputs
from pcmklog.cli.progress import show_progress
from pcmklog.cli.terminal import get_terminal_width, write_stdout
from pcmklog.model import PcmklogError
from pcmklog.query.incident_names import INCIDENT_ID, find_incident

if TYPE_CHECKING:
    from pcmklog.cli.fleet.archive import Archive
    from pcmklog.cli.fleet.sources import BundleSource
    from pcmklog.cli.fleet.work import AddSummary

fleet = CommandSet(cls=BriefGroup, help="Archive many cases, and search for similar incidents.", **PLAIN)
app.add_typer(fleet, name="fleet")

ArchiveArgument = Annotated[Path, typer.Argument(metavar="ARCHIVE", help="Directory of the archive.")]
MOST_SIMILAR = 5
MIN_LIKENESS = 0.1  # unrelated incidents get a few percent from their stack, version and routine messages
MISSING = (
    "This needs Dask, which comes with the extra `fleet`: run `pipx install --force '.[fleet]'` in the source folder "
    "of pcmklog, or `pip install distributed` in its environment."
)
SHOWN = 20  # bundles that are listed on the terminal


@dataclass(frozen=True)
class FleetAddOptions:
    """The command-line options of `pcmklog fleet add`."""

    customer: Annotated[
        str | None,
        typer.Option("--customer", metavar="NAME", help="Record the customer of these bundles."),
    ] = None
    notes: Annotated[
        Path | None,
        typer.Option("--notes", metavar="FILE", help="Notes to store (default: NAME.notes.md, if present)."),
    ] = None
    by_folder: Annotated[bool, typer.Option("--by-folder", help="Treat the archives in a directory as one bundle.")] = (
        False
    )
    whole: Annotated[bool, typer.Option("--whole", help="Treat each given directory as one bundle.")] = False
    again: Annotated[bool, typer.Option("--again", help="Reanalyse known bundles, keeping notes and customers.")] = (
        False
    )
    scheduler: Annotated[
        str | None,
        typer.Option("--scheduler", metavar="ADDRESS", help="Use a running Dask scheduler, such as tcp://host:8786."),
    ] = None
    jobs: Annotated[
        int | None,
        typer.Option("--jobs", "-j", min=1, metavar="N", help="Number of processes.  [default: one per core]"),
    ] = None
    timeout: Annotated[int, typer.Option("--timeout", min=1, metavar="SECONDS", help="How long to wait for Dask.")] = 30
    rules: RulesOption = field(default_factory=list)
    quiet: Annotated[bool, typer.Option("--quiet", "-q", help="Hide the progress bar and the summary.")] = False


@fleet.command()
def add(
    bundles: Annotated[
        list[str],
        typer.Argument(metavar="BUNDLE", show_default=False, hidden=True),
    ],
    *,
    into: Annotated[Path, typer.Option("--into", metavar="ARCHIVE", help="Archive directory, created if needed.")],
    adding: FleetAddOptions,
) -> int:
    """Analyse bundles and add their findings to an archive.

    Example: pcmklog fleet add /srv/cases --into fleet

    BUNDLE is a bundle, a directory of bundles, or an fsspec URL (s3://...). Known bundles are skipped, so you can
    interrupt and restart the command.

    Exit status: 0 on success, 1 if bundles or notes were left out, 2 on failure.
    """
    if importlib.util.find_spec("distributed") is None:
        raise PcmklogError(MISSING)
    from pcmklog.cli.fleet.layout import is_log_name
    from pcmklog.cli.fleet.sources import attach_adjacent_notes, attach_named_notes, list_bundles
    from pcmklog.cli.fleet.work import AddOptions
    from pcmklog.cli.fleet.work import add_bundles as added

    found, others = list_bundles(bundles, by_folder=adding.by_folder, whole=adding.whole)
    problems: list[str] = []
    if adding.notes:
        found = attach_named_notes(found, adding.notes)
    else:
        found, others, problems = attach_adjacent_notes(found, others)
    if logs := [path for path in others if is_log_name(path)]:
        problems.append(
            f"Logs that lie beside bundles were left out, such as {logs[0]}: name them, or add their folder with "
            "--whole."
        )
    # Workers have another current folder, and may have rules that this machine lacks.
    rules = tuple(folder.absolute() if folder.exists() else folder for folder in adding.rules)
    options = AddOptions(
        adding.customer, adding.scheduler, adding.jobs, rules, timeout=adding.timeout, again=adding.again
    )
    archive = _open_for_adding(into, found, adding.notes)
    with show_progress(quiet=adding.quiet) as bar:
        done = added(archive, found, options, bar.show_bundles if bar else None)
    for warning in (*problems, *done.warnings):
        _warn(warning)
    if adding.quiet:
        for path, reason in done.failures:
            _warn(f"{path}: {reason}")
    else:
        write_stdout(_summarize_adding(into, done, found, others))
    return FAULTS if done.failures or done.incomplete or problems else FINE


def _open_for_adding(into: Path, found: Sequence[BundleSource], notes: Path | None) -> Archive:
    """Open or create an archive.  A new one is restricted to those who can read all of its local bundles.

    An existing archive keeps its permissions, because changing them would lock out the colleagues who share it.
    """
    from pcmklog.cli.fleet.archive import Archive, is_archive
    from pcmklog.report.output.readers import find_readers, restrict_access

    is_new = not is_archive(into)
    archive = Archive.made(into)
    inputs = [Path(place) for source in found for place in source.places if "://" not in place]
    allowed = find_readers([*inputs, notes] if notes else inputs, into)
    if is_new:
        restrict_access(into, allowed)
    elif inputs and (present := find_readers([into], inputs[0])).intersect(allowed) != present:
        _warn(f"Not everyone who can read {into} can read these bundles. To close it, run `chmod go= {into}`.")
    return archive


def _summarize_adding(into: Path, done: AddSummary, found: Sequence[BundleSource], others: Sequence[str]) -> str:
    from pcmklog.report.wording import escape_controls, flatten_text, format_count

    added = format_count(done.new, "bundle")
    lines = [f"{into}: {added} added, {done.known} already there, {len(done.failures)} without a result."]
    lines += _list_some([flatten_text(f"{path}: {reason}") for path, reason in done.failures])
    if done.renewed:
        lines.append(f"Analysed again: {format_count(done.renewed, 'bundle')}.")
    if done.noted:
        lines.append(f"The notes of {format_count(done.noted, 'bundle')} were stored.")
    folders = [" + ".join(source.places) for source in found if source.is_unpacked]
    if folders and done.new:
        lines += ["Directories that count as one bundle each:", *_list_some(folders)]
    if copies := [path for path in others if path.endswith("/")]:
        lines += ["Left out, because an archive of the same name lies beside it:", *_list_some(copies)]
    if files := [path for path in others if not path.endswith("/")]:
        lines.append(f"Left out: {format_count(len(files), 'file')} outside any bundle, such as {files[0]}.")
    return "\n".join(map(escape_controls, lines)) + "\n"


def _list_some(items: Sequence[str]) -> list[str]:
    lines = [f"  {item}" for item in items[:SHOWN]]
    if len(items) > SHOWN:
        lines.append(f"  and {len(items) - SHOWN} more")
    return lines


def _warn(text: str) -> None:
    print_quoting_remark(f"warning: {text}")


def _locate_page(archive: Path) -> Path:
    return archive.resolve().with_name(f"{archive.resolve().name}.html")


@fleet.command()
def forget(
    bundles: Annotated[list[str] | None, typer.Argument(metavar="BUNDLE", show_default=False, hidden=True)] = None,
    *,
    archive: Annotated[Path, typer.Option("--in", metavar="ARCHIVE", help="Directory of the archive.")],
    customer: Annotated[
        str | None,
        typer.Option("--customer", metavar="NAME", help="Remove only this customer's bundles, by default all."),
    ] = None,
    dry_run: Annotated[bool, typer.Option("--dry-run", help="List the bundles without removing them.")] = False,
) -> None:
    """Remove bundles or a customer from an archive.

    Example: pcmklog fleet forget 4711.tar.xz --in fleet

    BUNDLE is the name, path or digest of a bundle in the archive, or a copy of that bundle. Its findings and notes are
    permanently deleted from the archive. The bundle itself is not changed.

    Exit status: 0 on success, 2 on failure.
    """
    from pcmklog.cli.fleet.archive import Archive
    from pcmklog.cli.fleet.forget import describe_bundle, forget_bundles, select_bundles
    from pcmklog.report.wording import format_count

    if dry_run:
        found, outcome = select_bundles(Archive(archive), bundles or (), customer), "would be removed"
    else:
        found, outcome = forget_bundles(Archive(archive), bundles or (), customer), "removed"
    write_stdout(f"{archive}: {format_count(len(found), 'bundle')} {outcome}.\n")
    write_stdout("".join(f"  {describe_bundle(row)}\n" for row in found))
    if not dry_run and (page := _locate_page(archive)).exists():
        _warn(f"{page} may still show what was removed; `pcmklog fleet report` replaces it.")


@fleet.command()
def like(
    bundles: BundleArgument,
    *,
    archive: Annotated[Path, typer.Option("--in", metavar="ARCHIVE", help="Directory of the archive.")],
    incident: Annotated[
        str, typer.Option("--incident", metavar="ID", help="The incident to compare, instead of the most urgent one.")
    ] = "",
    most: Annotated[
        int | None,
        typer.Option("--most", "-n", min=1, metavar="N", help="List N incidents, even if they match poorly."),
    ] = None,
) -> None:
    """Find archived incidents that resemble a new one.

    Example: pcmklog fleet like customer.tar.xz --in fleet

    This compares the findings, causes, log messages, software versions and cluster stack. It lists up to five incidents
    that are at least 10% alike, with their differences and the conclusions from their notes. The most similar incident
    comes first.

    Exit status: 0 on success, 2 on failure.
    """
    from pcmklog.cli.fleet.archive import Archive
    from pcmklog.cli.fleet.causes import build_tables_and_report, describe_internal_errors
    from pcmklog.cli.fleet.cited_lines import find_similar_lines
    from pcmklog.cli.fleet.digest import hash_bundle
    from pcmklog.cli.fleet.like import find_similar_incidents, format_similar_incidents
    from pcmklog.cli.fleet.rows import add_bundle_id
    from pcmklog.pipeline import examine

    if bundles[1:] and INCIDENT_ID.fullmatch(str(bundles[-1])) and not bundles[-1].exists():
        bundles, incident = bundles[:-1], str(bundles[-1])
    known = Archive(archive)
    number = hash_bundle(bundles)
    done = examine(bundles, page=False, stories=False)
    with closing(done.store):
        tables, analysis = build_tables_and_report(done)
        incident = incident or next((one.id for one in done.incidents), "i1")
        if errors := describe_internal_errors(analysis):
            if incident not in (row["id"] for row in tables["incidents"]):
                raise PcmklogError(errors)
            _warn(errors)
        given = add_bundle_id(number, tables)
        incident = find_incident(done.incidents, incident).id
        lines = find_similar_lines(known, done, incident)
    gravest = {one.headline for one in done.incidents if one.id == incident}
    quote = next((finding.quote for finding in done.findings if finding.id in gravest), "")
    found = find_similar_incidents(known, given, number, incident, most or MOST_SIMILAR, lines=lines, error=quote)
    min_likeness = 0.0 if most else MIN_LIKENESS
    write_stdout(format_similar_incidents(given, incident, found, get_terminal_width(100), min_likeness))


@fleet.command()
def report(
    archive: ArchiveArgument,
    *,
    output: Annotated[
        Path | None, typer.Option("--output", "-o", metavar="FILE", help="File to write.  [default: ARCHIVE.html]")
    ] = None,
) -> None:
    """Write an HTML report on the most frequent faults.

    The report counts faults by finding, software version, cluster stack, customer and month. It also shows which faults
    became more or less frequent with a version, and which clusters had repeated cases.

    Exit status: 0 on success, 2 on failure.
    """
    from pcmklog.cli.fleet.archive import Archive
    from pcmklog.cli.fleet.page import render_page
    from pcmklog.report.output.stamps import hash_location
    from pcmklog.report.output.writer import OutputWriter

    found = render_page(Archive(archive))
    target = output or _locate_page(archive)
    protect_inputs(target, [archive])
    OutputWriter([archive], origin=hash_location(archive)).write_file(target, found.encode("utf-8", "replace"))
    write_stdout(f"Page: {target}\n")
