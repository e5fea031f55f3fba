"""Analyse bundles on Dask workers and add the results to an archive; Dask has the queue and the memory limits."""

import json
import time
from collections import defaultdict
from collections.abc import Callable, Collection, Generator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING, Any, Self

from pcmklog.bundle.unread import STOPPED, summarize_unread_logs
from pcmklog.cli.fleet.archive import Archive, fetch_rows
from pcmklog.cli.fleet.digest import EMPTY, list_digests
from pcmklog.cli.fleet.rows import Row, Tables, add_bundle_id, make_storable
from pcmklog.cli.fleet.sources import BundleSource, check_visible, fetch_bundle
from pcmklog.model import READ_ERROR, PcmklogError, interrupted

if TYPE_CHECKING:
    from pcmklog.report.data.types import Report

BATCH_SIZE, BATCH_AGE_S = 200, 60.0  # bundles, and seconds, after which what was found is written
Known = defaultdict[int, set[str]]  # by the size of bundles, the digests of their contents
ORIGIN = ("name", "path", "size", "modified", "customer", "added")  # columns that stay in a new analysis
ENDED = "its process ended each time, as happens when memory is short"
# Archives store only the text of a failure, so that has to tell whether another try can give anything else.
NO_CONTENT = ("There is no cluster log in it", "There is no file in", "Nothing could be read from")
ENVIRONMENT = (
    "libarchive",
    "no journalctl",
    "could be read: ",
    "cannot be read",
    "Permission denied",
    "TMPDIR",
    STOPPED,
    "could not be read",
)
# Only a bundle of the same size can have the same content.
CANDIDATES = """
select bundle, name, path, size, modified, customer, added::text as added, notes_modified, failure from bundles
where size in (select unnest($sizes::json::bigint[]))
  or (failure is not null and path in (select unnest($paths::json::text[])))
"""


@dataclass(frozen=True)
class AddOptions:
    """The options of `fleet add`; `scheduler` is the address of a Dask scheduler, `jobs` a number of processes.

    `timeout` is how many seconds the scheduler may be silent, or without workers.  `again` analyses known bundles too.
    """

    customer: str | None = None
    scheduler: str | None = None
    jobs: int | None = None
    rules: tuple[Path, ...] = ()
    timeout: float = 30
    again: bool = False


@dataclass(frozen=True)
class BundleResult:
    """The digest of one bundle with its rows or its failure; it has neither if the archive has it already.

    With `again`, the `outline` of its report serves to tie the kept notes to the new incidents.  `unread` is the
    sentence on the logs that are damaged or otherwise unreadable.
    """

    bundle: str
    tables: Tables | None = None
    failure: str | None = None
    outline: Report | None = None
    clusters: int = 0
    unread: str = ""


@dataclass
class AddSummary:
    """The outcome of `fleet add`: the numbers of new and already archived bundles, and the failures.

    `noted` counts the bundles whose notes were stored, and `renewed` the known ones that `again` replaced.
    `incomplete` counts the bundles that were analysed without some of their logs.
    """

    new: int = 0
    known: int = 0
    failures: list[tuple[str, str]] = field(default_factory=list)
    noted: int = 0
    renewed: int = 0
    incomplete: int = 0
    warnings: list[str] = field(default_factory=list)


def analyze_source(source: BundleSource, known: Collection[str], options: AddOptions) -> BundleResult:
    """Analyse one bundle, unless the archive has the same content and nothing asks for it."""
    from pcmklog.cli.fleet.causes import build_tables_and_report, describe_internal_errors, make_outline
    from pcmklog.pipeline import examine

    number = ""
    try:
        check_visible(source)
        with fetch_bundle(source) as paths:
            digests = list_digests(paths)
            number = next((digest for digest in digests if digest in known), digests[0])
            if number in known and not source.notes and not options.again:
                return BundleResult(number)
            done = examine(paths, jobs=1, rules=options.rules, page=False, stories=False)
            with closing(done.store):
                if unread := summarize_unread_logs(note for note in done.bundle.notes if note.code == READ_ERROR):
                    return BundleResult(number, None, unread)  # the archive would never read it again
                tables, report = build_tables_and_report(
                    done._replace(notes=source.notes.sections) if source.notes else done
                )
            if errors := describe_internal_errors(report):
                return BundleResult(number, None, f"{errors} It is not stored; the same command tries it again.")
            outline = make_outline(report) if options.again else None
            return BundleResult(number, tables, None, outline, len(done.parts), report["postmortem"]["unread"])
    except PcmklogError as error:
        record = (
            {"bundles": [{"failure": str(error)}]} if is_permanent_failure(str(error), number, source.size) else None
        )
        return BundleResult(number, record, str(error))
    except Exception as error:
        if interrupted(error):
            raise
        return BundleResult(number, None, f"{type(error).__name__}: {error}")


def is_permanent_failure(failure: str, bundle: str, size: int) -> bool:
    """Return whether a failure lies in the bundle's content, and not in what the worker could see or had installed."""
    was_seen = bundle != EMPTY or size == 0
    return was_seen and failure.startswith(NO_CONTENT) and not any(sign in failure for sign in ENVIRONMENT)


def add_bundles(
    archive: Archive,
    found: Sequence[BundleSource],
    options: AddOptions | None = None,
    progress: Callable[[int, int], None] | None = None,
) -> AddSummary:
    """Analyse the bundles that the archive does not have yet, and add their results to it.

    One that it has is analysed again if it comes with new notes, which replace the kept ones, or with `again`.
    If that fails, its rows stay.

    A bundle without cluster logs is recorded with the reason and not tried again; the next run retries any other
    failure.  Raises PcmklogError if the scheduler is lost or has no workers; the results until then are saved.
    """
    options = options or AddOptions()
    with archive.writing():
        kept, unsettled = _read_candidates(archive, found)
        known: Known = defaultdict(set)
        for row in kept.values():
            known[row["size"]].add(row["bundle"])
        places = {(row["path"], row["size"], row["modified"]): row for row in kept.values()}
        done, todo = AddSummary(), []
        for source in found:
            same = places.get((make_storable(source.path), source.size, source.modified))
            if options.again or same is None or _check_notes_are_new(source, same, done):
                todo.append(source)
        done.known = len(found) - len(todo)
        if not todo:
            return done
        with (
            closing(_analyze_sources(todo, known, options)) as results,
            _Batch(archive, unsettled, kept, done.warnings) as batch,
        ):
            for count, (source, result) in enumerate(results, 1):
                _record_result(source, result, known, batch, done, options)
                if progress:
                    progress(count, len(todo))
    return done


def _analyze_sources(
    sources: Sequence[BundleSource], known: Known, options: AddOptions
) -> Generator[tuple[BundleSource, BundleResult]]:
    """Yield each bundle with its result; for a single one, starting Dask would cost more than the analysis."""
    if len(sources) == 1 and not options.scheduler:
        yield sources[0], analyze_source(sources[0], known[sources[0].size], options)
        return
    from pcmklog.cli.fleet import cluster

    with cluster.connect(options.scheduler, options.jobs, options.timeout) as client:
        calls = ((source, tuple(known[source.size]), options) for source in sources)
        for call, result in cluster.run_all(client, analyze_source, calls, options.timeout):
            yield call[0], result or BundleResult("", None, ENDED)


def _read_candidates(archive: Archive, found: Sequence[BundleSource]) -> tuple[dict[str, Row], list[Row]]:
    """Return by digest the archived bundles that may be among the found ones, and such failures as are not final."""
    values = {
        "sizes": json.dumps([source.size for source in found]),
        "paths": json.dumps([make_storable(source.path) for source in found]),
    }
    kept, unsettled = {}, []
    with archive.reading(tables=["bundles"]) as database:
        for row in fetch_rows(database, CANDIDATES, values):
            if row["failure"] is None or is_permanent_failure(row["failure"], row["bundle"], row["size"]):
                kept[row["bundle"]] = row
            else:
                unsettled.append(row)
    return kept, unsettled


def _check_notes_are_new(source: BundleSource, kept: Row, done: AddSummary) -> bool:
    """Return whether a bundle comes with notes that replace the kept ones; warn of older ones."""
    notes, modified = source.notes, kept.get("notes_modified")
    if notes is None or notes.is_named or modified is None:
        return notes is not None
    if notes.modified < modified:
        done.warnings.append(f"{notes.path} is older than the notes in the archive; use --notes to replace them.")
    return bool(notes.modified > modified)


def _accept_notes(source: BundleSource, row: Row, kept: Row, done: AddSummary) -> bool:
    """Collect the warnings on the notes in a row of `bundles`; leave them in it if they are new and say something."""
    text = row.pop("case_notes", None)
    if not (text and source.notes and _check_notes_are_new(source, kept, done)):
        return False
    notes = json.loads(text)
    if not notes["conclusions"]:
        done.warnings.append(f"{source.notes.path}: nothing is filled in, so no notes were added or replaced.")
        return False
    done.warnings += (f"line {own['line']} of {source.notes.path}: {own['text']}" for own in notes["warnings"])
    row |= {"case_notes": text, "notes_modified": source.notes.modified}
    done.noted += 1
    return True


def _identities(bundle: Mapping[str, Any]) -> set[object]:
    """Return what identifies a row of `bundles`; a bundle that no worker saw has no digest of its own."""
    return {bundle["path"], (bundle["name"], bundle["size"]), bundle["bundle"]} - {EMPTY}


def _record_result(
    source: BundleSource, result: BundleResult, known: Known, batch: _Batch, done: AddSummary, options: AddOptions
) -> None:
    if result.failure:
        done.failures.append((make_storable(source.path), result.failure))
    if result.unread:
        done.incomplete += 1
        done.warnings.append(f"The analysis of {make_storable(source.path)} is incomplete. {result.unread}")
    if source.is_unpacked and result.clusters > 1:
        done.warnings.append(
            f"{make_storable(source.path)} was added as one bundle, but has {result.clusters} clusters; if they are "
            "separate cases, remove it with `pcmklog fleet forget` and name each."
        )
    kept = batch.kept.get(result.bundle, {})
    row = result.tables["bundles"][0] if result.tables else {}
    has_notes = _accept_notes(source, row, kept, done)
    if result.bundle in known[source.size]:
        done.known += 1
        if result.tables and not result.failure and (has_notes or options.again):
            row |= {key: kept[key] for key in ORIGIN}
            if options.customer and not (options.again and kept["customer"]):
                row["customer"] = options.customer
            done.renewed += options.again
            batch.replace(result.bundle, result.tables, None if has_notes else result.outline)
    elif result.tables:
        known[source.size].add(result.bundle)
        done.new += not result.failure
        result.tables["bundles"][0] |= {
            "name": make_storable(source.name), "path": make_storable(source.path), "size": source.size,
            "modified": source.modified, "customer": options.customer,
        }  # fmt: skip
        batch.add(result.bundle, result.tables)


def _join_tables(bundles: Mapping[str, Tables]) -> Tables:
    joined: Tables = {}
    for bundle, tables in bundles.items():
        for table, rows in add_bundle_id(bundle, tables).items():
            joined.setdefault(table, []).extend(rows)
    return joined


class _Batch:
    """Rows of several bundles that are written together; also when a run is ended.

    They replace the `unsettled` failures that earlier releases recorded for the same bundles.
    """

    def __init__(self, archive: Archive, unsettled: list[Row], kept: dict[str, Row], warnings: list[str]) -> None:
        self.archive, self.unsettled, self.kept, self.warnings = archive, unsettled, kept, warnings
        self.clear()

    def clear(self) -> None:
        self.additions: dict[str, Tables] = {}
        self.replacements: dict[str, Tables] = {}
        self.awaiting_notes: dict[str, tuple[Tables, Report]] = {}
        self.began = time.monotonic()

    def add(self, bundle: str, tables: Tables) -> None:
        added = datetime.now(UTC).replace(tzinfo=None).isoformat(timespec="seconds")
        tables["bundles"][0]["added"] = added
        self._collect(self.additions, bundle, tables)

    def replace(self, bundle: str, tables: Tables, outline: Report | None) -> None:
        """Collect the new rows of a known bundle; with an `outline` they get the notes that the archive has."""
        if bundle in self.replacements:
            self.write()
        if outline and self.kept[bundle].get("notes_modified") is not None:
            for incident in tables["incidents"]:  # from notes that were refused
                incident.update(cause_rejected=None, cited=None)
            self.awaiting_notes[bundle] = tables, outline
        self._collect(self.replacements, bundle, tables)

    def _collect(self, waiting: dict[str, Tables], bundle: str, tables: Tables) -> None:
        row = tables["bundles"][0]
        self.kept.setdefault(bundle, {}).update({key: row[key] for key in (*ORIGIN, "notes_modified") if key in row})
        waiting[bundle] = tables
        if len(waiting) >= BATCH_SIZE or time.monotonic() - self.began > BATCH_AGE_S:
            self.write()

    def write(self) -> None:
        rows, replacements, awaiting_notes = _join_tables(self.additions), self.replacements, self.awaiting_notes
        self.clear()  # first, so that an interruption does not write them twice
        if rows:
            added = set().union(*map(_identities, rows["bundles"]))
            if settled := [row for row in self.unsettled if _identities(row) & added]:
                self.archive.remove(settled)
                self.unsettled = [row for row in self.unsettled if not _identities(row) & added]
            self.archive.add(rows, rows["bundles"][0]["added"][:7])
        if awaiting_notes:
            from pcmklog.cli.fleet.causes import restore_notes

            self.warnings += restore_notes(self.archive, awaiting_notes)
        if replacements:
            self.archive.replace(_join_tables(replacements))
        self.began = time.monotonic()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.write()
