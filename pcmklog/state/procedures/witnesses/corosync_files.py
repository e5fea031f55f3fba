"""The steps that the nodes' corosync.conf shows: by its time, and against its backups or an older copy on a peer.

Source: pcs 0.12.0, pcsd/cfgsync.rb (a backup is written when the file is replaced, and has that time in its name).
"""

from collections.abc import Iterator
from itertools import pairwise
from math import inf
from re import fullmatch
from typing import NamedTuple

from pcmklog.common.times import is_after
from pcmklog.common.windows import SAME_MOMENT_S, SYSLOG_START_S
from pcmklog.database.rows import group_rows
from pcmklog.ingest.identity.backups import BACKUP
from pcmklog.model import Event, Line
from pcmklog.state.config.config_files import ConfigFile, list_nodes, read_files
from pcmklog.state.config.corosync import COROSYNC_CONF
from pcmklog.state.procedures.model import STEP_REACTION_S, WorkStep, load_step_kinds
from pcmklog.state.procedures.witnesses.cib_history import load_cib_before
from pcmklog.state.procedures.witnesses.nodes import date_first_start
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MESSAGING, read_runs
from pcmklog.store import Store, once

EDIT_TO_RELOAD_S = 600.0  # from an edit to the reload or start that is meant for it
FILE_COLLECTION_S = 120.0  # that it takes to copy the files of a node
MAX_LINKS = 8  # of knet
DEVICE = "quorum.device.model"


class FileVersion(NamedTuple):
    """A corosync.conf; `written` is None unless that is known to have been in the time of the logs."""

    file: ConfigFile
    written: float | None


@once
def map_last_files(store: Store) -> dict[str, FileVersion]:
    """Return the corosync.conf of each node; none if one is broken or of another cluster, which no plan intends."""
    files = read_files(store, COROSYNC_CONF)
    broken = {row.source for row in store.table("config_error")} if files else ()
    if len({file.get("totem.cluster_name") for file in files}) > 1 or any(file.source in broken for file in files):
        return {}
    return {file.node: FileVersion(file, _date_file(store, file)) for file in files if file.node}


def _date_file(store: Store, file: ConfigFile) -> float | None:
    """Return when a file was written, if the collector has kept its time; crm_report keeps neither time nor folder."""
    own = {source.id: source for source in store.sources if source.node == file.node and source.mtime}
    if file.source not in own or "etc/corosync/" not in own[file.source].path:
        return None
    ahead = next((row.offset_s or 0.0 for row in store.table("clock") if row.node == file.node), 0.0)
    written, oldest = own[file.source].mtime - ahead, min(source.mtime for source in own.values()) - ahead
    began, ended = find_coverage(store).find_extent() or (inf, -inf)
    are_times_kept = oldest < max(began + SAME_MOMENT_S, ended - FILE_COLLECTION_S) or written < ended - STEP_REACTION_S
    since = max(
        began - STEP_REACTION_S,
        date_first_start(store) + SAME_MOMENT_S,
        _date_opening_start(store, began) + SAME_MOMENT_S,
    )
    return written if are_times_kept and since <= written <= ended + STEP_REACTION_S else None


def _date_opening_start(store: Store, began: float) -> float:
    """Return the start of Corosync with which the logs begin, or -inf; another node's log may have lost its own."""
    runs = [run for run in read_runs(store) if run.role == MESSAGING]
    first = min((run.began for run in runs if run.began), default=inf)
    is_restart = any(run.ended and run.ended <= first for run in runs)
    return first if first <= began + SYSLOG_START_S and not is_restart else -inf


def list_dated_backups(store: Store, node: str) -> list[tuple[float, ConfigFile]]:
    """Return the backups of a node's corosync.conf that were made in the time of the logs, the oldest first."""
    backups = group_rows(store.settings(f"{COROSYNC_CONF}{BACKUP}"), "node", "source")
    own = (ConfigFile(node, key[1], {row.path: row for row in rows}) for key, rows in backups.items() if key[0] == node)
    dated = ((at, file) for file in own if (at := _date_file(store, file)))
    return sorted(dated, key=lambda pair: (pair[0], pair[1].source))


def list_file_steps(store: Store) -> Iterator[WorkStep]:
    """Yield what the files changed that were written in the time of the logs; where that is not known, the edit."""
    last = map_last_files(store)
    edited = sorted((version.written, node) for node, version in last.items() if version.written)
    if not edited:
        return
    sources = {source.id: source for source in store.sources}
    oldest = min(last.values(), key=lambda version: version.written or -inf).file
    began, _ = find_coverage(store).find_extent() or (inf, inf)
    for written, node in edited:
        recent = list_dated_backups(store, node)
        for (at, old), (_, new) in pairwise(recent):
            if at >= began and sources[old.source].path.rpartition(".")[2].isdecimal():
                yield from compare_versions(old, new, at)
        is_own = recent and recent[-1][0] >= written - EDIT_TO_RELOAD_S  # an older backup lacks other changes too
        yield from compare_versions(recent[-1][1] if is_own else oldest, last[node].file, written)
    file = last[edited[-1][1]].file
    first = next(at for at, _ in edited if at >= edited[-1][0] - EDIT_TO_RELOAD_S)
    yield WorkStep(first, "edit", Line(file.source, 1), new=file.get("totem.token"))
    yield from _compare_with_device(store, file, first)
    yield from _compare_with_links(store, file, first)
    yield from _compare_with_members(store, file, first)


def _compare_with_members(store: Store, file: ConfigFile, at: float) -> Iterator[WorkStep]:
    """Yield the nodes that only one of a new file and the CIB from before it has, by their ids."""
    cib, listed = load_cib_before(store, at), {entry.nodeid: entry for entry in list_nodes(file)}
    known = {node.id: node.name for node in cib.nodes.values() if node.kind == "cluster"} if cib else {}
    if not any(known.get(key) == entry.name for key, entry in listed.items()):
        return
    names = {entry.name for entry in list_nodes(file)}  # two may have the same id
    for key, entry in listed.items():
        if entry.name and entry.name not in known.values():
            yield WorkStep(
                at, "node-renamed" if key in known else "node-added", entry.lines[0], entry.name, old=known.get(key, "")
            )
    for key in sorted(known.keys() - listed.keys()):
        if known[key] not in names:
            yield WorkStep(at, "node-removed", Line(file.source, 1), known[key])


def list_links(file: ConfigFile) -> set[str]:
    """Return the numbers of the links that the nodelist of a file has."""
    return {found[1] for path in file.values if (found := fullmatch(r"nodelist\..*\.ring(\d)_addr", path))}


def _compare_with_links(store: Store, file: ConfigFile, at: float) -> Iterator[WorkStep]:
    """Yield the links that only one of a new file and the running Corosync has."""
    links = list_links(file)
    events = [*store.events("knet.link_down", "knet.link_up", "totem.link_configured")]
    near = [event for event in events if abs((event.ts or inf) - at) <= EDIT_TO_RELOAD_S]
    lost = {event.fields["link"]: event for event in near if event.kind == "knet.link_down"}
    for link in sorted(lost.keys() - links) if links else ():
        yield WorkStep(at, "link-removed", lost[link].id, subject=link)
    # When a node leaves, all its links go down: one that did not, and was never up, is new.
    for link in sorted(links - lost.keys()) if lost and lost.keys() <= links else ():
        own = [event for event in events if event.fields["link"] == link]
        if own and all(event.kind == "totem.link_configured" and is_after(event.ts, at) for event in own):
            yield WorkStep(at, "link-added", own[0].id, subject=link)


def list_device_events(store: Store) -> list[Event]:
    """Return the starts and stops of corosync-qdevice."""
    events = store.events("unit.starting", "unit.stopped")
    return [event for event in events if event.ts is not None and "qdevice" in event.text.lower()]


def _compare_with_device(store: Store, file: ConfigFile, at: float) -> Iterator[WorkStep]:
    """Yield that a file has a quorum device whose daemon is new, or none although the daemon ran until then."""
    events = list_device_events(store)
    if file.get(DEVICE):
        first = events[0] if events else None
        if first and first.kind == "unit.starting" and -STEP_REACTION_S <= (first.ts or inf) - at <= EDIT_TO_RELOAD_S:
            yield WorkStep(at, "qdevice-added", first.id)
    elif last := next((event for event in events if abs((event.ts or inf) - at) <= EDIT_TO_RELOAD_S), None):
        yield WorkStep(at, "qdevice-removed", last.id)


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
    for kind, own, other, file in (("node-added", after, before, old), ("node-removed", before, after, new)):
        names = {entry.name for entry in list_nodes(file)}
        entries = (entry for key, entry in own.items() if other and key not in other and entry.name not in names)
        yield from (WorkStep(at, kind, entry.lines[0], entry.name) for entry in entries)
    for key in sorted(before.keys() & after.keys()):
        for link in map(str, range(MAX_LINKS)):
            paths = (f"{entries[key].section}.ring{link}_addr" for entries in (before, after))
            was, now = (file.values.get(path) for file, path in zip((old, new), paths, strict=True))
            if was and now and was.value != now.value and before[key].name == after[key].name:
                yield WorkStep(at, "address", Line(new.source, now.line), after[key].name, link, was.value, now.value)
            elif (row := was or now) and not (was and now):
                yield WorkStep(at, "link-added" if now else "link-removed", Line(row.source, row.line), subject=link)
