"""A look at the recent lines: an analysis of them, by a process of its own where processes can be forked.

That process has the rules and the catalogue at once, and gives all its memory back when it ends, so that a watch that
runs for months stays as small as it was.
"""

from __future__ import annotations

import io
import multiprocessing
import os
import signal
import tarfile
import tempfile
from collections.abc import Iterable, Sequence
from contextlib import suppress
from multiprocessing.connection import Connection
from pathlib import Path
from time import time
from typing import Any, NamedTuple

from pcmklog import analyze
from pcmklog.analyze import Examined, Options
from pcmklog.bundle.entries import Entry
from pcmklog.bundle.machine import configuration, hostname
from pcmklog.database.rows import coalesce, record
from pcmklog.findings.evidence import shown
from pcmklog.findings.incidents import Incident
from pcmklog.findings.verdict import next_step, urgent
from pcmklog.model import SEVERITIES, Finding, PcmklogError
from pcmklog.reading.workers import forks, threads
from pcmklog.report.content.incidents import incidents
from pcmklog.state.lost import unplanned
from pcmklog.store import Store
from pcmklog.words import natural, shown_in

Told = dict[str, Any]
NICE = 10  # the daemons of the cluster come first
NEAR = 30.0  # seconds around an incident in which nodes go that belong to it
PROOFS = 3  # log lines of an incident
EXPECTED = frozenset({"MEM408", "ORD104", "ORD108", "QRM502"})  # something did not happen, and may do so yet
PATIENCE = 120.0  # seconds that a node may take for it: administrators start nodes one after the other


class Mark(NamedTuple):
    """A finding by which an incident is known again: its code, nodes, time, and its place in SEVERITIES."""

    code: str
    nodes: tuple[str, ...]
    at: float | None
    grave: int
    title: str


class Seen(NamedTuple):
    """An incident: what is told of it, its findings, and whether a node is still away or a service down.

    Until `due` it may turn out to be none.
    """

    told: Told
    marks: tuple[Mark, ...]
    lasts: bool
    due: float


class Recording(NamedTuple):
    """The recent lines of a log."""

    name: str
    text: bytes


def look(logs: Sequence[Recording], options: Options, *, machine: bool) -> list[Seen]:
    """The incidents in some logs, with the configuration of this `machine`, if they are its own.

    Raises PcmklogError for what cannot be analysed.
    """
    if not forks() or threads() > 1:
        return _look(logs, options, machine=machine)
    context = multiprocessing.get_context("fork")
    ours, theirs = context.Pipe(duplex=False)
    process = context.Process(target=_send, args=(theirs, logs, options, machine), daemon=True)
    process.start()
    theirs.close()
    try:
        found = ours.recv()
    except EOFError:
        found = PcmklogError("The analysis ended without a result; there may be too little memory for it.")
    except BaseException:
        process.kill()
        raise
    finally:
        process.join()
        ours.close()
    if isinstance(found, Exception):
        raise found
    return list(found)


def _send(pipe: Connection, logs: Sequence[Recording], options: Options, machine: bool) -> None:  # noqa: FBT001 - as a process takes it
    """What the other process does."""
    for number in (signal.SIGINT, signal.SIGTERM):  # the process that asked decides
        signal.signal(number, signal.SIG_DFL)
    os.nice(NICE)
    try:
        found: object = _look(logs, options, machine=machine)
    except Exception as error:  # noqa: BLE001 - it is raised where the result is asked for
        found = error if isinstance(error, PcmklogError) else PcmklogError(f"{type(error).__name__}: {error}")
    pipe.send(found)


def _look(logs: Sequence[Recording], options: Options, *, machine: bool) -> list[Seen]:
    with tempfile.TemporaryFile() as file:
        _pack(file, logs, machine=machine)
        done = analyze.examine([Path(f"/dev/fd/{file.fileno()}")], **options)
    with shown_in(done.store.zone):
        return _seen(done, secrets=options.get("secrets", False))


def _pack(file: Any, logs: Sequence[Recording], *, machine: bool) -> None:
    """An archive as collectors make it, for the files of a node to be known as such."""
    root = f"{hostname(Path('/'))}/" if machine else ""
    with tarfile.open(fileobj=file, mode="w", format=tarfile.PAX_FORMAT) as archive:
        for log in logs:
            _add(archive, root + log.name.lstrip("/"), log.text, time())
        for entry in configuration(Path("/")) if machine else ():
            with suppress(OSError):  # this user may not read everything
                _add(archive, root + entry.name, _content(entry), entry.mtime or 0.0)
    file.flush()
    file.seek(0)


def _content(entry: Entry) -> bytes | str:
    """The content of a file, or where a link leads."""
    if entry.kind == "symlink":
        return entry.target
    with entry.open() as stream:
        return stream.read()


def _add(archive: tarfile.TarFile, name: str, content: bytes | str, mtime: float) -> None:
    info = tarfile.TarInfo(name)
    info.mtime = mtime
    if isinstance(content, str):
        info.type, info.linkname = tarfile.SYMTYPE, content
        archive.addfile(info)
    else:
        info.size = len(content)
        archive.addfile(info, io.BytesIO(content))


def _seen(done: Examined, *, secrets: bool) -> list[Seen]:
    clean = analyze.shown(done, secrets=secrets, redact=None)
    by_id = {finding.id: finding for finding in done.findings}
    fenced = (row for row in done.store.table("fencing") if row.outcome in ("succeeded", "confirmed"))
    left = [*unplanned(done.store)]
    left += [record(node=row.target, ts=coalesce(row.ended, row.wanted), back=row.returned) for row in fenced]
    found = []
    for incident, row in zip(done.incidents, incidents(done.incidents, done.findings), strict=True):
        findings = [by_id[name] for name in incident.findings]
        away = _away(incident, left)
        told = _told(done.store, incident, row, by_id) | {"away": sorted(away, key=natural)}
        lasts = bool(away) or any(outage.ended is None for outage in incident.outages)
        marks = tuple(_mark(finding) for finding in findings if finding.severity != "info")
        due = max(((mark.at or 0.0) + PATIENCE * (mark.code in EXPECTED) for mark in marks), default=0.0)
        if any(mark.code not in EXPECTED for mark in marks):
            due = 0.0
        found.append(Seen(clean(told) if clean else told, clean(marks) if clean else marks, lasts, due))
    return found


def _told(store: Store, incident: Incident, row: Told, by_id: dict[str, Finding]) -> Told:
    headline, root = by_id[incident.headline], by_id[incident.root]
    proofs = list(dict.fromkeys([*headline.evidence[:1], *root.evidence[:1], *headline.evidence[1:]]))[:PROOFS]
    lines = [shown(lines[0]) for lines in store.evidences(proofs, most=1) if lines]
    return {
        **{key: row[key] for key in ("severity", "began", "ended", "nodes")},
        "title": headline.title,
        "sentences": row["sentences"],
        "brief": row["brief"],
        "next": next_step(urgent(headline, root)),
        "services": row["services"],
        "codes": list(dict.fromkeys(by_id[name].code for name in incident.findings)),
        "log": [{key: line[key] for key in ("node", "file", "text")} for line in lines],
    }


def _mark(finding: Finding) -> Mark:
    nodes = tuple(dict.fromkeys(name for name in (finding.node, *finding.nodes) if name))
    return Mark(finding.code, nodes, finding.at, SEVERITIES.index(finding.severity or "info"), finding.title)


def _away(incident: Incident, left: Iterable[Any]) -> set[str]:
    """The nodes that went with the incident and were not seen again."""
    if incident.began is None:
        return set()
    until = max(incident.began, incident.ended or incident.began) + NEAR
    rows = [row for row in left if row.node in incident.nodes and incident.began - NEAR <= row.ts <= until]
    return {row.node for row in rows} - {row.node for row in rows if row.back is not None}
