"""What keeps a file system or a volume group busy, beside the cluster's own resources.

The agent Filesystem signals processes, and unmounts what is mounted below its folder.  It can do nothing about a loop
device, a swap file or an NFS export, which the kernel holds.  Source: resource-agents 4.12.0: heartbeat/Filesystem.
"""

from collections.abc import Iterator
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import DatedEvent, Event, Line
from pcmklog.state.host.actions.activities import read_activities
from pcmklog.state.host.boots.unit_jobs import select_jobs
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.resources.outside.units import map_units
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.sequences.units import identify_unit
from pcmklog.state.storage import listings
from pcmklog.state.storage.changes import find_uptime, list_storage_changes, map_present, select_events
from pcmklog.state.storage.providers import DEVICE_SETTLING_S, name_provider
from pcmklog.state.storage.stacks import Stack, split_device
from pcmklog.state.storage.unmounts import UNMOUNT
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib

IN_KERNEL = ("loop", "swap", "export")
LOOP_DEVICE_AGE_S = 3600.0  # the kernel does not log that a loop device is detached
STUCK_S = 10.0  # for which a process or a unit has to resist its end
PROCESS = compile_lazily(r"\S+ +(?P<pid>\d+) +\d+ (?:.* \d+:\d\d (?P<command>\S.*))?")  # a row of `ps -f`
OPEN_VOLUME = compile_lazily(
    r"Logical volume (\S+)/(\S+) (?:contains a filesystem in use|in use|is used by)"
)  # lvm2 2.03


class Holder(NamedTuple):
    """A loop, swap, export, mount, volume, process or unit; `path` is what it has open, if the bundle shows that.

    It `is_current` if it is known to have been there at the time in question.
    """

    kind: str
    name: str
    proof: int | Line
    path: str = ""
    ts: float | None = None
    is_current: bool = False


def list_holders(store: Store, cib: Cib | None, node: str, stack: Stack, span: tuple[float, float]) -> list[Holder]:
    """Return what may have held a stack during a stop, the best known first."""
    began, ended = span
    booted, next_boot = find_uptime(store, node, began)
    runs = [run for run in list_runs(store) if (run.resource, run.node) == (stack.resource, node)]
    since = max([booted, *(run.since for run in runs if run.since and run.since < began)])
    is_same_mount = next_boot == inf and not any((run.since or -inf) > ended for run in runs)
    listed = [holder._replace(is_current=is_same_mount) for holder in list_standing_holders(store, cib, node, stack)]
    found = [*listed, *(_list_uses(store, node, stack, "process") if is_same_mount else ())]
    if stack.mount_point:
        elsewhere = {use.name for use in listings.list_path_uses(store, node, "loop") if is_same_mount}
        found += (loop for loop in _list_loops(store, node, stack, since, began) if loop.name not in elsewhere)
        found += _list_logged_uses(store, cib, node, stack, (since, began))
        found += _list_resisting(store, node, stack, began, ended)
        found += list_stopping_units(store, node, began, ended)
    else:
        found += _list_open_volumes(store, cib, node, stack, span)
    best: dict[tuple[str, str], Holder] = {}
    for holder in sorted(found, key=lambda holder: (not holder.path, not holder.is_current)):
        best.setdefault((holder.kind, holder.name), holder)
    return [*best.values()]


def list_standing_holders(store: Store, cib: Cib | None, node: str, stack: Stack) -> Iterator[Holder]:
    """Yield what the listings show on a stack, and what neither its agent nor another resource would remove."""
    managed = _list_managed_paths(cib)
    for kind in IN_KERNEL:
        if kind != "export" or not serves_nfs(cib):
            yield from (holder for holder in _list_uses(store, node, stack, kind) if holder.path not in managed)
    groups = set() if stack.mount_point else {("group", name) for name in stack.list_names("group")}
    for mount in listings.list_mounts(store, node) if groups else ():
        if mount.path not in managed and groups & split_device(mount.device):
            yield Holder("mount", mount.path, mount.proof, mount.device)


def serves_nfs(cib: Cib | None) -> bool:
    """Return whether the cluster manages an NFS server or its exports."""
    return bool(cib and cib.list_providing("nfs-server", "nfs-export"))


def find_empty_search(store: Store, node: str, stack: Stack, began: float, ended: float) -> Event | None:
    """Return the line with which the agent last found no process on a mount; force_unmount=false seeks none."""
    events = select_events(store, node, began, ended, "block.no_process_signalled", "agent.signalled")
    own = [event for event in events if event.fields.get("dir") == stack.mount_point or _is_of(event, stack)]
    is_empty = bool(own) and own[-1].fields.get("force", "").lower() in ("true", "yes", "on", "1", "safe")
    return own[-1] if is_empty else None


def list_stopping_units(store: Store, node: str, began: float, ended: float) -> Iterator[Holder]:
    """Yield the services outside the cluster that systemd was still trying to stop until the end of a stop.

    One `is_current` if it ended just before that.
    """
    booted, next_boot = find_uptime(store, node, began)
    changes = read_unit_changes(store, node, max(booted, began - LOOP_DEVICE_AGE_S), min(ended + ROUNDING_S, next_boot))
    managed = {unit for units in map_units(store).values() for unit in units}
    for job in select_jobs(changes, "shutdown"):
        is_foreign = not (job.step.is_base_system or job.step.unit in managed or identify_unit(job.key))
        has_resisted = job.began <= ended - STUCK_S and job.done >= ended - DEVICE_SETTLING_S
        if job.step.unit and is_foreign and has_resisted and not name_provider(job):
            yield Holder("unit", job.step.unit, job.step.proof, ts=job.began, is_current=job.done < inf)


def _list_managed_paths(cib: Cib | None) -> set[str]:
    resources = cib.resources.values() if cib else ()
    return {resource.parameters.text(name).rstrip("/") for resource in resources for name in ("directory", "device")}


def _list_uses(store: Store, node: str, stack: Stack, kind: str) -> Iterator[Holder]:
    for use in listings.list_path_uses(store, node, kind):
        if stack.contains(use.path) or (not stack.mount_point and stack.parts & split_device(use.path)):
            yield Holder(kind, use.name, use.proof, use.path)


def _list_loops(store: Store, node: str, stack: Stack, since: float, until: float) -> Iterator[Holder]:
    """Yield the loop devices that were set up since the mount, but not those of snaps or of images elsewhere."""
    attached = select_events(store, node, since, until, "block.loop_attached")
    for name, event in {f"loop{event.fields['number']}": event for event in attached}.items():
        ts = event.ts
        mounts = [change for change in list_storage_changes(store, node, ts, until) if change.name == name]
        units = read_unit_changes(store, node, ts - DEVICE_SETTLING_S, ts + DEVICE_SETTLING_S, with_mounts=True)
        is_snap = any("snap-" in unit.unit or ", revision " in unit.description for unit in units)
        paths = _list_typed_paths(store, node, ("mount", "losetup"), ts - DEVICE_SETTLING_S, ts + ROUNDING_S)
        image = next((path for path in paths if not path.startswith("/dev/")), "")
        if not (is_snap or (mounts and not map_present(mounts)) or (image and not stack.contains(image))):
            yield Holder("loop", name, event.id, image, ts, is_current=until - ts <= LOOP_DEVICE_AGE_S)


def _list_typed_paths(store: Store, node: str, programs: tuple[str, ...], since: float, until: float) -> list[str]:
    """Return the absolute paths in the logged calls of some programs; of `mount`, without its target."""
    commands = (one.subject.split() for one in read_activities(store, since, until) if one.node == node)
    calls = ((words[0].rpartition("/")[2], words[1:]) for words in commands if words)
    operands = (words[:-1] if program == "mount" else words for program, words in calls if program in programs)
    return [word for words in operands for word in words if word.startswith("/")]


def _list_logged_uses(
    store: Store, cib: Cib | None, node: str, stack: Stack, span: tuple[float, float]
) -> Iterator[Holder]:
    """Yield the swap files and exports that came into use since the mount; their end is not logged."""
    for event in reversed(select_events(store, node, *span, "block.swap_added", "block.export_used")):
        kind, path, ts = "swap" if event.kind == "block.swap_added" else "export", event.fields["path"], event.ts
        if stack.contains(path) and not (
            serves_nfs(cib) if kind == "export" else path in _list_typed_paths(store, node, ("swapoff",), ts, span[1])
        ):
            yield Holder(kind, path, event.id, path, ts, is_current=span[1] - ts <= LOOP_DEVICE_AGE_S)


def _list_open_volumes(
    store: Store, cib: Cib | None, node: str, stack: Stack, span: tuple[float, float]
) -> Iterator[Holder]:
    """Yield the volumes that LVM found in use during a stop, and that no resource mounts."""
    managed = _list_managed_paths(cib)
    for line in read_lines(store, node, *span) if cib else ():
        for group, volume in OPEN_VOLUME.findall(line.message):
            names = f"/dev/{group}/{volume}", f"/dev/mapper/{group.replace('-', '--')}-{volume.replace('-', '--')}"
            if group in stack.list_names("group") and managed.isdisjoint(names):
                yield Holder("volume", f"{group}/{volume}", line.proof, names[0], line.ts, is_current=True)


def _list_resisting(store: Store, node: str, stack: Stack, began: float, ended: float) -> Iterator[Holder]:
    """Yield the nested mount that the agent could not unmount, and the processes that outlived its signals."""
    events = select_events(store, node, began, ended, "agent.signalled", "agent.complained")
    first: dict[tuple[str, str], float] = {}
    last: dict[str, tuple[DatedEvent, str]] = {}
    for event in (event for event in events if _is_of(event, stack)):
        ts, is_last = event.ts, event.ts >= ended - STUCK_S
        if is_last and (found := UNMOUNT.search(event.text)) and found[1].startswith(f"{stack.mount_point}/"):
            yield Holder("mount", found[1], event.id, found[1], ts, is_current=True)
        elif row := PROCESS.match(event.fields.get("process", "")):
            last[row["pid"]] = event, f"{row['pid']} ({row['command'].split()[0]})" if row["command"] else row["pid"]
            first.setdefault((row["pid"], event.fields["signal"]), ts)
    for pid, (event, name) in last.items():
        ts = event.ts
        is_blocked = ts - first.get((pid, "KILL"), inf) >= DEVICE_SETTLING_S
        if ts >= ended - STUCK_S and (is_blocked or ts - first.get((pid, "TERM"), inf) >= STUCK_S):
            kind = "blocked-process" if is_blocked else "slow-process"
            yield Holder(kind, name, event.id, stack.mount_point, ts, is_current=True)


def _is_of(event: Event, stack: Stack) -> bool:
    return stack.resource == event.fields.get("rsc") or f"({stack.resource})" in event.daemon
