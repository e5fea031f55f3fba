"""Analyse bundles on Dask workers and add the results to an archive; Dask has the queue and the memory limits."""

from __future__ import annotations

import json
import time
from collections import defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, Self

from pcmklog.bundle.unread import STOPPED, summarize_unread_logs
from pcmklog.cli.fleet import cluster
from pcmklog.cli.fleet.archive import Archive, fetch_rows
from pcmklog.cli.fleet.digest import EMPTY, hash_bundle
from pcmklog.cli.fleet.rows import Row, Tables, add_bundle_id
from pcmklog.cli.fleet.sources import BundleSource, check_visible, fetch_bundle
from pcmklog.model import READ_ERROR, PcmklogError, interrupted

BATCH_SIZE, BATCH_AGE_S = 200, 60.0  # bundles, and seconds, after which what was found is written
Known = defaultdict[int, set[str]]  # by the size of bundles, the digests of their contents
ORIGIN = ("name", "path", "size", "modified", "customer", "added")  # columns that stay when notes are added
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


@dataclass(frozen=True)
class AddOptions:
    """The options of `fleet add`; `scheduler` is the address of a Dask scheduler, `jobs` a number of processes.

    `timeout` is how many seconds the scheduler may be silent, or without workers.
    """

    customer: str | None = None
    scheduler: str | None = None
    jobs: int | None = None
    rules: tuple[Path, ...] = ()
    messages: tuple[Path, ...] = ()
    timeout: float = 30


@dataclass(frozen=True)
class BundleResult:
    """The digest of one bundle with its rows or its failure; it has neither if the archive has it already."""

    bundle: str
    tables: Tables | None = None
    failure: str | None = None


@dataclass
class AddSummary:
    """The outcome of `fleet add`: the numbers of new and already archived bundles, and the failures.

    `noted` counts the bundles whose notes were stored, and `warnings` are about notes.
    """

    new: int = 0
    known: int = 0
    failures: list[tuple[str, str]] = field(default_factory=list)
    noted: int = 0
    warnings: list[str] = field(default_factory=list)


def analyze_source(source: BundleSource, known: Collection[str], options: AddOptions) -> BundleResult:
    """Analyse one bundle on a Dask worker, unless the archive already has the same content and it has no notes."""
    from pcmklog.cli.fleet.causes import build_tables
    from pcmklog.pipeline import examine

    number = ""
    try:
        check_visible(source)
        with fetch_bundle(source) as paths:
            number = hash_bundle(paths)
            if number in known and not source.notes:
                return BundleResult(number)
            done = examine(paths, jobs=1, rules=options.rules, messages=options.messages, page=False, stories=False)
            with closing(done.store):
                if unread := summarize_unread_logs(note for note in done.bundle.notes if note.code == READ_ERROR):
                    return BundleResult(number, None, unread)  # the archive would never read it again
                return BundleResult(
                    number, build_tables(done._replace(notes=source.notes.sections) if source.notes else done)
                )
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

    One that it has is analysed again if it comes with new notes, which replace the kept ones.

    A bundle without cluster logs is recorded with the reason and not tried again; the next run retries any other
    failure.  Raises PcmklogError if the scheduler is lost or has no workers; the results until then are saved.
    """
    options = options or AddOptions()
    with archive.writing():
        known, places, unsettled = _read_bundles(archive)
        kept, done, todo = _read_kept(archive), AddSummary(), []
        for source in found:
            number = places.get((_printable(source.path), source.size, source.modified))
            if number is None or _check_notes_are_new(source, kept.get(number, {}), done):
                todo.append(source)
        done.known = len(found) - len(todo)
        if not todo:
            return done
        with (
            cluster.connect(options.scheduler, options.jobs, options.timeout) as client,
            _Batch(archive, unsettled, kept) as batch,
        ):
            calls = ((source, tuple(known[source.size]), options) for source in todo)
            for count, (call, result) in enumerate(cluster.run_all(client, analyze_source, calls, options.timeout), 1):
                _record_result(call[0], result or BundleResult("", None, ENDED), known, batch, done, options)
                if progress:
                    progress(count, len(todo))
    return done


def _read_bundles(archive: Archive) -> tuple[Known, dict[tuple[str, int, float], str], list[Row]]:
    """Return the digests that the archive has, where those bundles were, and recorded failures that are not final."""
    known: Known = defaultdict(set)
    places, unsettled = {}, []
    with archive.reporting_damage(), archive.connect() as database:
        for row in fetch_rows(database, "select bundle, name, path, size, modified, failure from bundles"):
            if row["failure"] is None or is_permanent_failure(row["failure"], row["bundle"], row["size"]):
                known[row["size"]].add(row["bundle"])
                places[row["path"], row["size"], row["modified"]] = row["bundle"]
            else:
                unsettled.append(row)
    return known, places, unsettled


def _read_kept(archive: Archive) -> dict[str, Row]:
    """Return by digest what the archive knows of each analysed bundle, apart from its content."""
    question = "select * exclude (case_notes) from bundles where failure is null"
    with archive.reporting_damage(), archive.connect() as database:
        rows = fetch_rows(database, question)
    return {row["bundle"]: row | {"added": row["added"] and row["added"].isoformat()} for row in rows}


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
        done.failures.append((_printable(source.path), result.failure))
    kept, is_known = batch.kept.get(result.bundle, {}), result.bundle in known[source.size]
    row = result.tables["bundles"][0] if result.tables else {}
    if is_known and not kept and row.pop("case_notes", None):
        done.warnings.append(f"The notes of {source.name} are left out: the archive has that bundle as a failure.")
    has_notes = _accept_notes(source, row, kept, done)
    if is_known:
        done.known += 1
        if has_notes and result.tables:
            row |= {key: kept[key] for key in ORIGIN} | {"customer": options.customer or kept["customer"]}
            batch.replace(result.bundle, result.tables)
    elif result.tables:
        known[source.size].add(result.bundle)
        done.new += not result.failure
        result.tables["bundles"][0] |= {
            "name": _printable(source.name), "path": _printable(source.path), "size": source.size,
            "modified": source.modified, "customer": options.customer,
        }  # fmt: skip
        batch.add(result.bundle, result.tables)


class _Batch:
    """Rows of several bundles that are written together; also when a run is ended.

    They replace the `unsettled` failures that earlier releases recorded for the same bundles.
    """

    def __init__(self, archive: Archive, unsettled: list[Row], kept: dict[str, Row]) -> None:
        self.archive, self.unsettled, self.kept = archive, unsettled, kept
        self.clear()

    def clear(self) -> None:
        self.rows: Tables = {}
        self.replacements: Tables = {}
        self.began = time.monotonic()

    def add(self, bundle: str, tables: Tables) -> None:
        added = datetime.now(UTC).replace(tzinfo=None).isoformat(timespec="seconds")
        tables["bundles"][0]["added"] = added
        self._collect(self.rows, bundle, tables)

    def replace(self, bundle: str, tables: Tables) -> None:
        if any(row["bundle"] == bundle for row in self.replacements.get("bundles", ())):
            self.write()
        self._collect(self.replacements, bundle, tables)

    def _collect(self, rows: Tables, bundle: str, tables: Tables) -> None:
        if "failure" not in (row := tables["bundles"][0]):
            self.kept[bundle] = {key: row.get(key) for key in (*ORIGIN, "notes_modified")}
        for table, found in add_bundle_id(bundle, tables).items():
            rows.setdefault(table, []).extend(found)
        if len(rows["bundles"]) >= BATCH_SIZE or time.monotonic() - self.began > BATCH_AGE_S:
            self.write()

    def write(self) -> None:
        if self.rows:
            added = set().union(*map(_identities, self.rows["bundles"]))
            if settled := [row for row in self.unsettled if _identities(row) & added]:
                self.archive.remove_failures(settled)
                self.unsettled = [row for row in self.unsettled if not _identities(row) & added]
            self.archive.add(self.rows, self.rows["bundles"][0]["added"][:7])
            self.rows = {}
        if self.replacements:
            self.archive.replace(self.replacements)
        self.clear()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.write()


def _printable(path: str) -> str:
    """A path as text, for names on disk may be none."""
    return path.encode("utf-8", "surrogateescape").decode("utf-8", "backslashreplace")
