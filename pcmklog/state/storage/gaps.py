"""The times in which storage was needed and not there: it came late, went early, or lost all its paths."""

from collections.abc import Sequence
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import LONGEST_STARTUP_S, MONITOR_DELAY_S, ROUNDING_S
from pcmklog.model import DatedEvent
from pcmklog.state.host.boots.unit_jobs import Phase, UnitJob, find_phase, read_unit_jobs
from pcmklog.state.resources.outside.units import map_units
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.storage.changes import StorageChange, find_uptime, list_storage_changes, map_present, select_events
from pcmklog.state.storage.listings import list_multipath_maps
from pcmklog.state.storage.providers import DEVICE_SETTLING_S, select_provider
from pcmklog.state.storage.stacks import Stack
from pcmklog.store import Store

FROM_HOST = ("session", "disk", "map", "group")
"""The layers that the host provides, and not the cluster."""
IO_ERRORS = ("kernel.io_error", "kernel.read_only", "kernel.filesystem_failed", "kernel.filesystem_withdrawn")
LATE_DEVICE_S = 300.0  # from a failed start to a device that is late, and not missing
SAME_LOGIN_S = 30.0  # from a session to the last layer on it


class Gap(NamedTuple):
    """The change that came too late or too early for a stack, and the job of the unit that made it.

    It `is_own` if the thing is known to be a part of the stack, and `is_only` if the node had no other of its kind.
    """

    change: StorageChange
    is_own: bool
    is_only: bool
    provider: UnitJob | None = None
    io_error: DatedEvent | None = None


class PathLoss(NamedTuple):
    """A multipath map without a path, and what became of its I/O."""

    name: str
    ts: float
    event: int
    io: Literal["queued", "failed", "unknown"]
    is_own: bool


def find_late_arrival(store: Store, node: str, stack: Stack, began: float, failed: float) -> Gap | None:
    """Return what came after a boot only when a start had missed it: the lowest layer that came with the device."""
    booted, next_boot = find_uptime(store, node, began)
    if began - booted > LONGEST_STARTUP_S or not stack.has_disk:
        return None
    until = min(failed + LATE_DEVICE_S, next_boot - DEVICE_SETTLING_S)
    first: dict[tuple[str, str], StorageChange] = {}
    for change in list_storage_changes(store, node, booted, until):
        if change.has_come and change.layer in FROM_HOST:
            first.setdefault((change.layer, change.name), change)
    late = [change for change in first.values() if change.ts >= began]
    own = [change for change in late if (change.layer, change.name) in stack.parts]
    if not late or (not own and (not stack.parts.isdisjoint(first) or _is_on_drbd(stack))):
        return None
    together = [change for change in late if -DEVICE_SETTLING_S <= (own or late)[0].ts - change.ts <= SAME_LOGIN_S]
    lowest = next((change for change in together if change.layer == "session"), (own or late)[0])
    is_only = not any(change.layer in ("session", "map") and change.ts < began for change in first.values())
    jobs = _list_host_jobs(store, Phase("boot", node, booted, until))
    at_boot = (job for job in jobs if job.done >= began and (job.began <= failed or _is_of_boot(store, job)))
    return Gap(lowest, bool(own), is_only, select_provider(at_boot, together[0].ts))


def find_early_removal(store: Store, node: str, stack: Stack, failed: float) -> Gap | None:
    """Return the iSCSI logout that came before a failure while a stack was in use."""
    booted, next_boot = find_uptime(store, node, failed)
    changes = list_storage_changes(store, node, booted, min(failed + DEVICE_SETTLING_S, next_boot))
    gone = [
        one for one in changes if not one.has_come and one.layer in FROM_HOST and one.ts >= failed - MONITOR_DELAY_S
    ]
    sessions = (change for change in gone if change.layer == "session" and change.ts <= failed + ROUNDING_S)
    logout = next((change for change in sessions if is_in_use(store, node, stack, change.ts)), None)
    if logout is None or not stack.has_disk:
        return None
    until = min(failed + MONITOR_DELAY_S, next_boot)
    devices = stack.list_names("filesystem") | stack.list_names("disk")
    errors = select_events(store, node, max(booted, logout.ts - MONITOR_DELAY_S), until, *IO_ERRORS)
    error = next((event for event in errors if event.fields.get("device", "").rstrip(",") in devices), None)
    if error and error.ts < logout.ts - DEVICE_SETTLING_S:  # it had failed before
        return None
    is_only = not any(layer == "session" for layer, _ in map_present(changes))
    removed = {(change.layer, change.name) for change in gone} & stack.parts
    is_own = bool(error) or any(layer == "map" or not stack.list_names("map") for layer, _ in removed)
    if not is_own and (not is_only or (stack.list_names("disk") and not stack.list_names("map")) or _is_on_drbd(stack)):
        return None
    phase = find_phase(store, node, logout.ts)
    jobs = _list_host_jobs(store, phase) if phase and phase.kind == "shutdown" else []
    return Gap(logout, is_own or bool(removed), is_only, select_provider(jobs, logout.ts), error)


def find_path_loss(store: Store, node: str, stack: Stack, began: float, failed: float) -> PathLoss | None:
    """Return the map that had no path during an operation; one of unknown use only if it had just lost the last."""
    booted, _ = find_uptime(store, node, failed)
    lost: dict[str, DatedEvent] = {}
    for event in select_events(store, node, booted, failed, "storage.lost", "storage.paths_left", "block.path_added"):
        if event.kind == "storage.lost" and "map" in event.fields:
            lost.setdefault(event.fields["map"], event)
        elif event.ts < began:
            lost.pop(event.fields.get("map", ""), None)
    own = [name for name in lost if ("map", name) in stack.parts]
    may_be_own = stack.has_disk and not (stack.list_names("disk") or _is_on_drbd(stack) or _has_map(stack))
    recent = [name for name, event in lost.items() if may_be_own and event.ts >= began - MONITOR_DELAY_S]
    if not (name := next(iter(own or recent), "")):
        return None
    event = lost[name]
    return PathLoss(name, event.ts, event.id, _trace_io(store, node, event, booted, failed), bool(own))


def is_in_use(store: Store, node: str, stack: Stack, at: float) -> bool:
    """Return whether the resource of a stack had started on a node, and its stop had not ended."""
    booted, _ = find_uptime(store, node, at)
    runs = [run for run in list_runs(store) if (run.resource, run.node) == (stack.resource, node)]
    last = next((run for run in reversed(runs) if (run.since or -inf) <= at), None)
    return (
        last is not None and last.first_seen >= booted and at < (last.stopped or (last.until or inf) + MONITOR_DELAY_S)
    )


def _trace_io(
    store: Store, node: str, loss: DatedEvent, booted: float, failed: float
) -> Literal["queued", "failed", "unknown"]:
    name = loss.fields["map"]
    events = select_events(
        store, node, booted, failed, "block.map_loaded", "block.queueing_limited", "block.queueing_ended"
    )
    own = [event for event in events if event.fields["map"] == name]
    kinds = {event.kind for event in own if event.ts >= loss.ts - ROUNDING_S}
    if "block.queueing_ended" in kinds:
        return "failed"
    logged = ["queue_if_no_path" in event.fields["table"] for event in own if "table" in event.fields]
    listed = (one.queues for one in list_multipath_maps(store, node) if one.name == name)
    return "queued" if "block.queueing_limited" in kinds or any(logged[-1:] or listed) else "unknown"


def _list_host_jobs(store: Store, phase: Phase) -> Sequence[UnitJob]:
    managed = {unit for units in map_units(store).values() for unit in units}
    return [job for job in read_unit_jobs(store, phase) if job.step.unit not in managed]


def _is_of_boot(store: Store, job: UnitJob) -> bool:
    phase = find_phase(store, job.step.node, job.began)
    return phase is not None and phase.kind == "boot"


def _is_on_drbd(stack: Stack) -> bool:
    return bool(stack.device and stack.list_names("drbd"))


def _has_map(stack: Stack) -> bool:
    """Return whether the map of a stack is known; its name in /dev/mapper may be that of a volume."""
    volumes = {stack.device.rpartition("/")[2]} if stack.list_names("group") else set()
    return bool(stack.list_names("map") - volumes)
