"""Deviations that the CIB shows: what the work has lost, or has not adapted to a new member or name."""

from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.identity.host_keys import HostKeys, find_namesakes
from pcmklog.state.config.changes import read_changes
from pcmklog.state.config.config_files import list_nodes
from pcmklog.state.procedures.deviations.inspection import Inspection
from pcmklog.state.procedures.deviations.order import make_end_of_maintenance
from pcmklog.state.procedures.model import STEP_REACTION_S, Misstep
from pcmklog.state.procedures.witnesses.cib_history import load_cib_before
from pcmklog.state.procedures.witnesses.corosync_files import map_last_files
from pcmklog.words import list_first, listing

MAX_NAMES = 4
HOST = compile_lazily(r"[^\s,;]+")


def find_lost_resources(inspection: Inspection) -> Iterator[Misstep]:
    """Yield the resources that the CIB had before a restore or a new setup, and lacks since."""
    work, after = inspection.work, inspection.last_cib
    before = load_cib_before(inspection.store, work.steps[0].ts)
    if before is None or after is None or not inspection.is_last_with("lost-resources"):
        return
    later = (step for step in inspection.list_steps("deleted", "renamed") if step not in work.steps)
    meant = {step.old or step.subject for step in later}
    gone = [
        resource
        for resource in before.resources.values()
        if resource.id not in after.resources and meant.isdisjoint(outer.id for outer in before.ancestors(resource))
    ]
    names = tuple(resource.id for resource in gone)
    if any(resource.kind == "primitive" for resource in gone):
        mark, tops = work.marks[0], [resource.id for resource in gone if resource.parent not in names]
        kind = "old-backup" if after.resources else "not-loaded-again"
        yield Misstep(kind, work.began, mark.proof, {"resources": list_first(tops, MAX_NAMES)}, trigger=mark)


def find_old_values(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that a saved configuration disables a service, or gives it another address or folder than it long had."""
    store, work, after = inspection.store, inspection.work, inspection.last_cib
    before = load_cib_before(store, work.steps[0].ts)
    if before is None or after is None or not inspection.is_last_with("old-values"):
        return
    others = (change for change in read_changes(store) if not work.began <= change.ts <= work.ended + STEP_REACTION_S)
    meant = {
        (value.owner, value.name)
        for change in others
        if change.by_hand
        for value in change.values
        if not value.is_added or change.ts > work.ended
    }
    for new in (resource for resource in after.resources.values() if resource.id in before.resources):
        old, name, role = before.resources[new.id], new.software.parameter, new.meta.get("target-role")
        if old.provided and new.provided and old.provided != new.provided and (new.id, name) not in meant:
            values = {"resource": new.id, "name": name, "value": old.provided, "new": new.provided}
            yield Misstep("restored-value", work.began, inspection.cite_cib(new.parameters[name].line), values)
        is_new = (
            role and role.owner == new.id and role.value.lower() == "stopped" != old.meta.text("target-role").lower()
        )
        if role and is_new and (new.id, "target-role") not in meant and not work.select("disabled"):
            yield Misstep("restored-disabled", work.began, inspection.cite_cib(role.line), {"resource": new.id})


def find_old_name(inspection: Inspection) -> Iterator[Misstep]:
    """Yield the constraints and the node entry that still have the old name of a node."""
    if (cib := inspection.last_cib) is None:
        return
    for rename in inspection.work.marks:
        names = {"node": rename.node, "old": rename.old}
        for location in (location for location in cib.locations if location.node == rename.old):
            score = cib.elements[location.id].get("score", "0") if location.id in cib.elements else "0"
            values = names | {"constraint": location.id, "resource": location.resource, "score": score}
            is_needed = location.score >= 0 and not cib.properties.flag("symmetric-cluster", default=True)
            kind = "permit-has-old-name" if is_needed else "constraint-has-old-name"
            yield Misstep(kind, rename.ts, inspection.cite_cib(location.line), values, cib.units(location.resource))
        if rename.old in cib.nodes and rename.node in cib.nodes:
            proof = inspection.cite_cib(cib.nodes[rename.old].line)
            yield Misstep("still-in-cib", inspection.work.began, proof, {"old": rename.old}, (rename.old,))


def find_remains_of_node(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that a node was removed from only one of corosync.conf and the CIB."""
    cib, files = inspection.last_cib, map_last_files(inspection.store)
    remaining = [version.file for node, version in files.items() if node not in inspection.removed]
    for node, mark in {mark.node: mark for mark in inspection.work.marks if mark.node in inspection.removed}.items():
        entries = [entry for file in remaining for entry in list_nodes(file) if entry.name == node]
        if entries and len(entries) == len(remaining):
            yield Misstep("still-in-nodelist", mark.ts, entries[0].lines[0], {"old": node})
        elif cib and node in cib.nodes and not entries:
            yield Misstep("still-in-cib", mark.ts, inspection.cite_cib(cib.nodes[node].line), {"old": node}, (node,))


def find_unlisted_node(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that all fence devices have a list of nodes, and none has the new name."""
    cib = inspection.last_cib
    if cib is None or not cib.is_fencing_enabled or cib.properties.flag("have-watchdog"):
        return
    devices = [resource for resource in cib.resources.values() if resource.is_fence_device]
    lists = [HOST.findall(device.parameters.text("pcmk_host_list")) for device in devices]
    if not (lists and all(lists)) or any(device.parameters.text("pcmk_host_map") for device in devices):
        return
    keys = HostKeys(find_namesakes([cib.nodes]))
    listed = {keys.shorten(host) for hosts in lists for host in hosts}
    names = lists[0]  # each step replaces the list, so it has the nodes of the earlier ones
    for node, mark in {mark.node: mark for mark in inspection.work.marks}.items():
        if keys.shorten(node) not in listed and node not in inspection.removed:
            names = [*(host for host in names if host != mark.old), node]
            hosts = " ".join(names)
            values = {"node": node, "fence device": listing(device.id for device in devices), "nodes": hosts}
            proof = inspection.cite_cib(devices[0].parameters["pcmk_host_list"].line)
            kind = "not-in-host-list" if len(devices) == 1 and len(lists[0]) > 1 else "without-fence-device"
            yield Misstep(kind, mark.ts, proof, values, (node,))


def find_running_rename(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that a resource still ran under its old name, so that the cluster stopped it as an orphan."""
    store = inspection.store
    for rename in inspection.work.marks:
        stops = (
            event for event in store.dated_events("resource.stop_planned") if event.fields.get("rsc") == rename.old
        )
        stop = next((event for event in stops if event.ts >= rename.ts - 1), None)
        if stop is None or inspection.work.select("disabled"):
            continue
        ends = (make_end_of_maintenance(inspection, step) for step in inspection.work.select("maintenance"))
        values = {"old": rename.old, "new": rename.new, "resource": rename.new}
        trigger = next(filter(None, ends), rename)
        about, change = (rename.old, rename.new), None if trigger is rename else rename
        yield Misstep("renamed-running", stop.ts, stop.id, values, about, trigger, is_open=False, change=change)
