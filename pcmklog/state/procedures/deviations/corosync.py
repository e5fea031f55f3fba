"""Deviations in a change of Corosync's configuration: it reached only some nodes, or was not loaded."""

from collections.abc import Collection, Iterator
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import is_at_or_after, measure_gap
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.state.config.changes import WORD
from pcmklog.state.config.shared_settings import get_shared_value, read_shared_settings
from pcmklog.state.membership.isolation import find_isolation
from pcmklog.state.membership.unreadable_packets import list_packets_of_other_key
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.procedures.deviations.inspection import Inspection
from pcmklog.state.procedures.model import STEP_REACTION_S, Misstep, WorkStep
from pcmklog.state.procedures.witnesses.commands import list_commands
from pcmklog.state.procedures.witnesses.corosync import list_new_encryption, list_reloads
from pcmklog.state.procedures.witnesses.corosync_files import (
    EDIT_TO_RELOAD_S,
    FileVersion,
    list_device_events,
    list_links,
    map_last_files,
)
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.store import Store
from pcmklog.words import listing

COROSYNC_LOG = compile_lazily(r"(?:corosync|syslog|messages|journal|daemon)[^/]*$")
QDEVICE_CONNECT_S = 10.0  # from the start of corosync-qdevice to the end of its first attempt


def _map_files(inspection: Inspection) -> dict[str, FileVersion]:
    """Return the files of the members, if this work was the last to write one."""
    work, files = inspection.work, map_last_files(inspection.store)
    files = {node: version for node, version in sorted(files.items()) if node not in inspection.removed}
    written = max((version.written or -inf for version in files.values()), default=-inf)
    is_own = work.began - EDIT_TO_RELOAD_S <= written <= work.ended + EDIT_TO_RELOAD_S and inspection.is_last_with(
        "same-files"
    )
    return files if is_own else {}


def _find_reload(inspection: Inspection) -> WorkStep | None:
    return next(reversed(inspection.work.select("reload")), None)


def compare_files(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that only some nodes have the new corosync.conf."""
    if not (files := _map_files(inspection)):
        return
    settings = {node: read_shared_settings(version.file) for node, version in files.items()}
    newest = max(files, key=lambda node: files[node].written or -inf)
    differences = [
        (node, key)
        for node, own in settings.items()
        for key in sorted({*own, *settings[newest]} - {"totem.config_version"})
        if get_shared_value(own, key) != get_shared_value(settings[newest], key)
    ]
    if not differences:
        return
    other, key = differences[0]
    behind = sorted({node for node, _ in differences})
    ahead = [node for node in files if node not in behind]
    new, old = (get_shared_value(settings[node], key) or "nothing" for node in (newest, other))
    values = {"ahead": listing(ahead), "behind": listing(behind), "setting": key, "new": new, "old": old}
    proof = (settings[newest].get(key) or settings[other][key])[1][0]
    work, (ending, source, targets) = inspection.work, _choose_repair(inspection.store, ahead, behind)
    if ending and not work.select("reload", "all-stopped", "node-added"):
        return  # a single node was restarted with another file: nothing says that the others were to get it
    if work.select("node-added", "node-removed", "address", "node-renamed", "all-stopped"):  # no copy alone mends it
        ending = "-started"
    values |= {"working node": source, "node": listing(targets)}
    at = inspection.work.marks[0].ts
    yield Misstep(f"file-on-some{ending}", at, proof, values, trigger=_find_reload(inspection), targets=targets)


def _choose_repair(store: Store, ahead: Collection[str], behind: Collection[str]) -> tuple[str, str, tuple[str, ...]]:
    """Return the ending of the entry, and from where to where to copy: back, or from the side that works."""
    last = {node: _get_last_value(store, node, "members") for node in (*ahead, *behind)}
    is_split = any(view and not {*view.split(", ")} >= {*last} for view in last.values())
    serving = {run.node for run in list_runs(store) if run.until is None}

    def rate_side(nodes: Collection[str]) -> tuple[bool, bool, int]:
        is_quorate = any(_get_last_value(store, node, "quorum") != "no" and _is_running(store, node) for node in nodes)
        return is_quorate, not serving.isdisjoint(nodes), len(nodes)

    source, targets = (behind, ahead) if not is_split or rate_side(behind) > rate_side(ahead) else (ahead, behind)
    return "-split" if is_split else "", min(source), (*targets,)


def _get_last_value(store: Store, node: str, aspect: str) -> str:
    return next((row.value for row in reversed(select_intervals(group_intervals(store, aspect)[node], -inf, inf))), "")


def _is_running(store: Store, node: str) -> bool:
    run = find_last_run(store, node, MESSAGING, inf)
    return run is None or run.how == "running"


def compare_encryption(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that a reload gave only some nodes the new key, and that the others could not read them."""
    store, work = inspection.store, inspection.work
    for reload in (reload for reload in list_reloads(store) if work.began <= reload.ts <= work.ended):
        changed = list_new_encryption(store, reload)
        ahead = sorted({event.node or "" for event in changed})
        behind = sorted({event.node or "" for event in reload.select("totem.link_configured")} - {*ahead})
        if ahead and behind:
            ending, source, targets = _choose_repair(store, ahead, behind)
            values = {
                "ahead": listing(ahead),
                "working node": source,
                "behind": listing(behind),
                "node": listing(targets),
            }
            trigger = _find_reload(inspection)
            yield Misstep(f"key-on-some{ending}", reload.ts, changed[0].id, values, (), trigger, bool(ending), targets)
            return


def find_early_reload(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that the nodes have the same new corosync.conf, but their logs show that a reload applied another one."""
    store, files, reload = inspection.store, _map_files(inspection), _find_reload(inspection)
    if not files or any(compare_files(inspection)):
        return
    if early := next(compare_encryption(inspection), None):  # that shows it even if the nodes have restarted since
        yield early._replace(kind="reloaded-early")
        return
    behind = [node for node, version in files.items() if _has_other_links(store, node, version)]
    if reload and behind:
        values = {"behind": listing(behind), "node": behind[0]}
        yield Misstep("reloaded-early", reload.ts, reload.proof, values, trigger=reload)


def _has_other_links(store: Store, node: str, version: FileVersion) -> bool:
    """Return whether a node last set up other links than its file has."""
    events = [*store.events("totem.link_configured", node=node)]
    last = {event.fields["link"] for event in events if measure_gap(event.ts, events[-1].ts) <= SAME_MOMENT_S}
    links = list_links(version.file)
    return bool(last and links) and last != links and _is_running(store, node)


def _runs_with_older_file(store: Store, node: str, written: float) -> bool:
    """Return whether a node has neither reloaded nor restarted since a time, by a log that would show it."""
    logs = (source for source in store.sources if source.node == node and source.role == "log")
    own = [log for log in logs if COROSYNC_LOG.search(log.path)]
    first = min((log.first_ts or inf for log in own), default=inf)
    last = max((log.last_ts or -inf for log in own), default=-inf)
    if not first - STEP_REACTION_S <= written <= last or find_coverage(store).list_gaps(node, written):
        return False
    run = find_last_run(store, node, MESSAGING, inf)
    loads = [event.ts or inf for reload in list_reloads(store) for event in reload.requests]
    return _is_running(store, node) and max([(run and run.began) or -inf, *loads]) < written - 1


def find_running_retiree(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that a node was taken out of the nodelist while it ran."""
    if (reload := _find_reload(inspection)) is None:
        return
    removed = {mark.node for mark in inspection.work.marks if abs(mark.ts - reload.ts) <= SAME_MOMENT_S}
    for event in (event for own in list_reloads(inspection.store) if own.ts == reload.ts for event in own.requests):
        if event.node in removed:
            is_open = _is_running(inspection.store, event.node)
            yield Misstep("removed-running", reload.ts, event.id, {"node": event.node}, (), reload, is_open)


def find_unloaded_key(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that a new key was copied to all nodes and never reloaded, so that only restarted nodes use it."""
    store, key = inspection.store, inspection.work.select("key")[-1]
    if key.command is None or any(event.ts and event.ts >= key.began for event in store.events("totem.crypto_changed")):
        return
    members = [node.name for node in store.table("node") if node.has_logs and node.name not in inspection.removed]
    copies = list_commands(store, "key-copied", key.began, key.began + EDIT_TO_RELOAD_S)
    reached = {key.command.node, *(word for copy in copies for word in WORD.findall(copy.subject))}
    stale = [node for node in members if _runs_with_older_file(store, node, key.ts)]
    if stale and reached.issuperset(members) and list_packets_of_other_key(store):
        yield Misstep("key-not-reloaded", key.ts, key.proof, {"behind": listing(stale), "node": stale[0]})


def compare_keys_at_start(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that nodes which started after a change of the key have stayed alone, and cannot be read."""
    store, keys = inspection.store, inspection.work.select("key")
    if not keys or store.has("totem.crypto_changed") or any(find_unloaded_key(inspection)):
        return
    if keys[0].command and not inspection.work.select("all-stopped"):
        return  # the command itself is the cause on its node
    proof = next(
        (
            event.id
            for event in list_packets_of_other_key(store)
            if is_at_or_after(event.ts, keys[0].ts - STEP_REACTION_S)
        ),
        None,
    )
    members = sorted(node.name for node in store.table("node") if node.name not in inspection.removed)
    alone = [node for node in members if find_isolation(store, node, inf)]
    if proof is None or not alone:
        return
    others = [node for node in members if node not in alone] or [alone.pop(0)]
    if alone:
        values = {"node": listing(alone), "working node": others[0], "others": listing(others)}
        yield Misstep("started-with-other-key", keys[0].ts - STEP_REACTION_S, proof, values, targets=(*alone,))


def find_silent_device(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that a new quorum device could not be reached from the first start of its daemon on."""
    store, began = inspection.store, inspection.work.began
    started = min((event.ts for event in list_device_events(store) if event.ts and event.ts >= began), default=inf)
    failures = [event for event in store.events("qdevice.connect_failed") if (event.ts or -inf) >= began]
    first, last = (failures[0].ts or inf, failures[-1].ts or -inf) if failures else (inf, -inf)
    if first - started <= QDEVICE_CONNECT_S < last - first:
        is_open = last >= (find_coverage(store).find_end() or inf) - STEP_REACTION_S
        yield Misstep("device-not-reached", first, failures[0].id, {"node": failures[0].node or ""}, is_open=is_open)
