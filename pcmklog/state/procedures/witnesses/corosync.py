"""The steps that change Corosync's configuration: by its files and their backups, its reloads, and new members.

Source: corosync 3.1.9, exec/cfg.c (each node reads its own file at a reload) and exec/totemconfig.c (a new key counts
as new encryption); pcs 0.12.0, pcsd/cfgsync.rb (a backup has the time at which it was replaced in its name).
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise
from math import inf
from re import fullmatch
from typing import NamedTuple

from pcmklog.database.rows import group_rows
from pcmklog.ingest.identity.backups import BACKUP
from pcmklog.model import Event, Line
from pcmklog.state.config.config_files import ConfigFile, list_nodes, read_files
from pcmklog.state.config.corosync import COROSYNC_CONF
from pcmklog.state.procedures.model import SLACK_S, WorkStep, load_step_kinds
from pcmklog.state.procedures.witnesses.cib import load_cib_before
from pcmklog.state.procedures.witnesses.commands import list_commands
from pcmklog.state.procedures.witnesses.nodes import group_parent_runs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store, once

MAX_RELOADS = 50  # the latest are examined
LOADING_S = 600.0  # from an edit to the reload that is meant for it
COLLECTING_S = 5.0  # a file that is younger at the end of the logs may only have been copied by the collector
NEWCOMER_S = 30.0  # by which the first start of a new node follows the begin of the logs at least
BY_COMMAND = ("cipher", "key", "token", "qdevice-added", "qdevice-removed")
DEVICE = "quorum.device.model"


class Reload(NamedTuple):
    """A reload of the cluster: the line of each node, and what they logged about it."""

    ts: float
    requests: tuple[Event, ...]
    results: tuple[Event, ...]

    def select(self, *kinds: str) -> list[Event]:
        """Return its results of some kinds."""
        return [event for event in self.results if event.kind in kinds]


class FileVersion(NamedTuple):
    """A corosync.conf or a backup of it; `written` is None unless that was in the time of the logs."""

    file: ConfigFile
    written: float | None


@once
def list_reloads(store: Store) -> list[Reload]:
    """Return the reloads in order of time."""
    if not store.has("corosync.reload_requested"):
        return []
    found: list[Reload] = []
    kinds = "corosync.reload_requested", "corosync.reload_failed", "totem.crypto_changed", "totem.link_configured"
    for event in store.events(*kinds):
        last = found[-1] if found and (event.ts or inf) - found[-1].ts <= SLACK_S else None
        if event.kind != kinds[0]:
            found[-1:] = [last._replace(results=(*last.results, event))] if last else found[-1:]
        elif last and all(request.node != event.node for request in last.requests):
            found[-1] = last._replace(requests=(*last.requests, event))
        elif event.ts is not None:
            found.append(Reload(event.ts, (event,), ()))
    return found[-MAX_RELOADS:]


@once
def map_last_files(store: Store) -> dict[str, FileVersion]:
    """Return the corosync.conf of each node that has one."""
    files = read_files(store, COROSYNC_CONF)
    return {file.node: FileVersion(file, _date_file(store, file)) for file in files if file.node}


def _date_file(store: Store, file: ConfigFile) -> float | None:
    mtime = next(source.mtime for source in store.table("source") if source.id == file.source)
    began, ended = find_coverage(store).find_extent() or (inf, -inf)
    return mtime if mtime and began - SLACK_S <= mtime <= ended - COLLECTING_S else None


def list_corosync_steps(store: Store, node_steps: Sequence[WorkStep]) -> list[WorkStep]:
    """Return the changes, and the reloads.  A change that several witnesses show comes once, by the best of them."""
    reloads = list_reloads(store)
    starts = [
        step._replace(ts=step.until) for step in node_steps if step.kind == "stop" and step.until and step.end_proof
    ]
    loads = sorted([*(reload.ts for reload in reloads), *(step.ts for step in starts)])
    edits = [*_compare_files(store), *_read_commands(store, loads)]
    edits = [step._replace(ts=next((at for at in loads if -1 <= at - step.ts <= LOADING_S), step.ts)) for step in edits]
    found: dict[tuple[str, str, float], WorkStep] = {}
    for step in (*edits, *_read_reloads(store, reloads)):
        if step.kind != "key" or ("cipher", "", step.ts) not in found:
            known = found.setdefault(key := (step.kind, step.node, step.ts), step)
            found[key] = known._replace(command=known.command or step.command)
    return [
        *found.values(),
        *(WorkStep(reload.ts, "reload", reload.requests[0].id) for reload in reloads),
        *_find_newcomers(store),
    ]


def _compare_files(store: Store) -> Iterator[WorkStep]:
    """Yield what the files that were written in the time of the logs changed, against backups or else older peers."""
    last = map_last_files(store)
    edited = {node: version for node, version in last.items() if version.written}
    if not edited:
        return
    backups = group_rows(store.settings(f"{COROSYNC_CONF}{BACKUP}"), "node", "source")
    sources = {source.id: source for source in store.table("source")}
    oldest = min(last.values(), key=lambda version: version.written or -inf)
    for node, version in edited.items():
        own = [ConfigFile(*key, {row.path: row for row in rows}) for key, rows in backups.items() if key[0] == node]
        own.sort(key=lambda file: sources[file.source].mtime or -inf)
        for old, new in pairwise([*(own or [oldest.file]), version.file]):
            is_of_pcsd = sources[old.source].path.rpartition(".")[2].isdecimal()
            if at := version.written if new is version.file else is_of_pcsd and _date_file(store, old):
                yield from compare_versions(old, new, at)


def compare_versions(old: ConfigFile, new: ConfigFile, at: float) -> Iterator[WorkStep]:
    """Yield the steps that turn one corosync.conf into another."""
    for path in sorted(path for path in {*old.values, *new.values} if old.get(path) != new.get(path)):
        step = WorkStep(
            at, "", next(new.locate(path), None) or next(old.locate(path)), "", path, old.get(path), new.get(path)
        )
        if path == DEVICE:
            yield step._replace(kind="qdevice-added" if step.new else "qdevice-removed")
        kinds = (kind for kind, entry in load_step_kinds().items() if fullmatch(entry.get("setting", ""), path))
        yield from (step._replace(kind=kind) for kind in kinds)
    before, after = ({entry.nodeid or entry.name: entry for entry in list_nodes(file)} for file in (old, new))
    for kind, own, other in (("node-added", after, before), ("node-removed", before, after)):
        yield from (WorkStep(at, kind, own[key].lines[0], own[key].name) for key in own if other and key not in other)
    for key in sorted(before.keys() & after.keys()):
        for link in map(str, range(8)):
            paths = (f"{entries[key].section}.ring{link}_addr" for entries in (before, after))
            was, now = (file.values.get(path) for file, path in zip((old, new), paths, strict=True))
            if was and now and was.value != now.value and before[key].name == after[key].name:
                yield WorkStep(at, "address", Line(new.source, now.line), after[key].name, link, was.value, now.value)
            elif (row := was or now) and not (was and now):
                yield WorkStep(at, "link-added" if now else "link-removed", Line(row.source, row.line), subject=link)


def _read_commands(store: Store, loads: Sequence[float]) -> Iterator[WorkStep]:
    """Yield the changes that a command names, if Corosync read its files afterwards, or one was written then."""
    effects = sorted([*loads, *filter(None, (version.written for version in map_last_files(store).values()))])
    for kind in BY_COMMAND if effects else ():
        for command in list_commands(store, kind, effects[0] - LOADING_S, effects[-1] + 1):
            if any(-1 <= at - command.ts <= LOADING_S for at in effects):
                yield WorkStep(command.ts + 1, kind, command.proof, command=command)


def _read_reloads(store: Store, reloads: Sequence[Reload]) -> Iterator[WorkStep]:
    """Yield what the lines of a reload show: new encryption, and links that came or went."""
    files = map_last_files(store)
    for reload in reloads:
        for event in reload.select("totem.crypto_changed")[:1]:
            written = files[event.node].written if event.node in files else None
            is_edited = (
                written and written <= reload.ts and not any(written <= other.ts < reload.ts for other in reloads)
            )
            yield WorkStep(reload.ts, "cipher" if is_edited else "key", event.id)


def _find_newcomers(store: Store) -> Iterator[WorkStep]:
    """Yield the first start of each node that the CIB of the running cluster did not have."""
    firsts = [runs[0] for runs in group_parent_runs(store).values()]
    began = min((run.began or -inf for run in firsts), default=inf)
    for run in firsts:
        if run.began and run.began_event is not None and run.began > began + NEWCOMER_S:
            cib = load_cib_before(store, run.began)
            if (
                cib
                and cib.resources
                and all(name.partition(".")[0] != run.node for name in cib.nodes)
                and run.node not in cib.nodes
            ):
                yield WorkStep(run.began, "node-added", run.began_event, run.node)
