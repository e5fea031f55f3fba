"""Tie a failure to the storage below it: a layer that was late or absent, went early, had no path, was full or held."""

import re
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import OUTPUT_DELAY_S
from pcmklog.incidents.failures.obstacle import Obstacle
from pcmklog.incidents.failures.subjects import Subject, load_results
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import list_wordings
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.state.host.actions.activities import read_activities
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.boots.unit_order import PACEMAKER, find_opposite_order
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.storage import absences, gaps, holders, logins
from pcmklog.state.storage.changes import StorageChange, find_uptime, list_storage_changes, map_present
from pcmklog.state.storage.space import list_failed_writes
from pcmklog.state.storage.stacks import Stack, list_stacks
from pcmklog.store import Store
from pcmklog.words import duration

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib

SYSTEM_WORDS = {
    "not_activated": r"/dev/.*(?:does not exist|No such (?:file|device))",
    "not_released": r"\bbusy\b",
    "io_failed": r"Input/output error|Read-only file system",
}
"""What mount and the C library say, by the key of the agents' own `wordings`."""
TAKEN = compile_lazily(r"/dev/(sd[a-z]+)\d* (?:is )?already mounted or .* busy")
REPAIR = compile_lazily(r"iscsi|multipath|scsi.*scan|scan.*scsi|\b[pv][vg]scan\b")
MAX_HOLDERS = 3
FULL_DISK_S = 600.0  # before a failure, in which a full file system is sought
UNEXPLAINED = "storage-absent"  # the entry for a layer that is missing for no known reason


class StorageFailure:
    """A failed operation, or the errors of a node's disks, with the stacks that it may be about."""

    def __init__(self, store: Store, cib: Cib | None, subject: Subject, errors: Sequence[str]) -> None:
        self.store, self.cib, self.subject, finding = store, cib, subject, subject.finding
        self.node, self.began, self.ended = finding.node or "", subject.began, subject.until - OUTPUT_DELAY_S
        self.resource = strip_instance(finding.resources[0]) if subject.is_operation else ""
        results = [row for row in find_failures(store) if not {*row.events}.isdisjoint(finding.evidence)]
        self.said = "\n".join((*errors, *(row.reason for row in results)))
        self.is_timeout = any(row.timed_out for row in results)
        self.was_freed = not results and any(
            event.kind == "agent.unmounted"
            for event in store.known({proof for proof in finding.evidence if isinstance(proof, int)}).values()
        )

    def _says(self, key: str) -> bool:
        return any(
            compile_pattern(pattern, re.IGNORECASE).search(self.said)
            for pattern in (SYSTEM_WORDS[key], *list_wordings(key))
        )

    def list_obstacles(self) -> Iterator[Obstacle]:
        """Yield the deepest: what has lost its disk cannot be unmounted either, whoever uses it."""
        stacks = list_stacks(self.store, self.cib, self.node, self.ended, self.resource)
        own = next((stack for stack in stacks if stack.resource == self.resource), None)
        task = self.subject.finding.operation
        is_missed = task in ("start", "probe") and self._says("not_activated")
        if own and is_missed and (late := self._find_late(own)):
            yield late
            return
        fits = self.is_timeout or not self.resource or bool(own) or self._says("io_failed")
        for find in (self._find_early, self._find_lost):
            if found := [obstacle for stack in stacks if (obstacle := find(stack, fits=fits))]:
                yield max(found, key=lambda obstacle: sum(obstacle.signs.values()))
                return
        if own and task == "stop" and (self.was_freed or self._says("not_released")):
            yield from self._list_holders(own)
        elif own and is_missed and (taken := TAKEN.search(self.said)):
            yield from self._list_maps_on(own, taken[1])
        elif own and is_missed:
            yield from list_absences(self.store, self.cib, self.node, own, self.ended)
        elif self.resource:
            yield from self._list_full(stacks)

    def _list_maps_on(self, stack: Stack, disk: str) -> Iterator[Obstacle]:
        """Yield the multipath map that has taken the disk which a mount found busy."""
        changes = list_storage_changes(
            self.store, self.node, find_uptime(self.store, self.node, self.ended)[0], self.ended
        )
        paths = [change for change in changes if change.layer == "map" and change.device == disk]
        for path in (path for path in paths[-1:] if ("map", path.name) in map_present(changes)):
            values = {"resource": stack.resource, "name": path.name, "disk": disk}
            yield Obstacle("path-held-by-map", values, {"fits": True, "named": True}, path.event, path.ts)

    def _list_full(self, stacks: list[Stack]) -> Iterator[Obstacle]:
        """Yield the file system that was full; that counts twice if what failed met it too."""
        writes = list_failed_writes(self.store, self.node, stacks, self.began - FULL_DISK_S, self.ended)
        for stack, path, first in writes[:1]:
            is_met = any(full == stack and line.message in self.said for full, _, line in writes)
            values = {"storage": stack.title, "path": path, "program": first.program or "a program"}
            yield Obstacle("storage-full", values, {"needed": True, "named": is_met}, first.proof, first.ts)

    def _find_late(self, stack: Stack) -> Obstacle | None:
        gap = gaps.find_late_arrival(self.store, self.node, stack, self.began, self.ended)
        if gap is None or self._fails_with(gap) or (not gap.provider and self._was_repaired(gap)):
            return None
        has_run = any(run.resource == self.resource for run in list_runs(self.store))
        signs = {"fits": True, "named": gap.is_own, "peer": gap.is_only and has_run}
        delay = duration(max(gap.change.ts - self.began - 1, 0))
        return self._describe_gap("storage-late", stack, gap, signs, delay=delay)

    def _fails_with(self, gap: gaps.Gap) -> bool:
        """Return whether the next start in that boot failed too, although the device had come."""
        since, until = gap.change.ts + gaps.SAME_LOGIN_S, find_uptime(self.store, self.node, self.ended)[1]
        results = load_results(self.store).get_results(self.resource, self.node)
        return not next((row.ok for row in results if row.task == "start" and since < row.ts < until), True)

    def _was_repaired(self, gap: gaps.Gap) -> bool:
        """Return whether somebody may have brought the device by hand: then it was missing, and not late."""
        done = (one for one in read_activities(self.store, self.ended, gap.change.ts) if one.node == self.node)
        return any(one.kind == "login" or REPAIR.search(one.subject) for one in done)

    def _find_early(self, stack: Stack, *, fits: bool) -> Obstacle | None:
        failed = self.ended if self.resource else self.subject.finding.at
        if (gap := gaps.find_early_removal(self.store, self.node, stack, failed)) is None:
            return None
        is_shutdown = find_host_shutdown(self.store, self.node, gap.change.ts) is not None
        signs = {"fits": fits, "needed": gap.is_own, "confirmed": gap.io_error is not None}
        return self._describe_gap("storage-early" if is_shutdown else "storage-logged-out", stack, gap, signs)

    def _describe_gap(self, entry: str, stack: Stack, gap: gaps.Gap, signs: dict[str, bool], **more: str) -> Obstacle:
        """Return a gap with the drop-in for its unit, or the wait for its disk, unless that would close a cycle."""
        unit = gap.provider.step.unit if gap.provider else ""
        values = {"resource": stack.resource, "storage": stack.title, "thing": gap.change.title, "unit": unit, **more}
        fix = f"{entry}-by-unit" if unit else ""
        is_login = gap.change.has_come and (gap.change.layer == "session" or gap.provider)
        if is_login and (unwaiting := logins.find_unwaiting_unit(self.store, self.node, gap.change.ts)):
            unit, fix = unwaiting, "storage-late-after-unit"
            values |= {"unit": unit, "shared disk": logins.find_shared_disk(self.store, self.cib, stack.resource)}
        if unit and (opposite := find_opposite_order(self.store, self.node, unit, PACEMAKER)):
            fix, values = "opposite-order", values | {"chain": opposite.values["chain"]}
        return Obstacle(entry, values | {"layer": gap.change.layer}, signs, gap.change.event, gap.change.ts, fix)

    def _find_lost(self, stack: Stack, *, fits: bool) -> Obstacle | None:
        if not self.resource:  # the finding on the storage says as much, unless an operation suffered from it
            return None
        if (loss := gaps.find_path_loss(self.store, self.node, stack, self.began, self.ended)) is None:
            return None
        entry = "paths-lost-queued" if loss.io == "queued" and self.is_timeout else "paths-lost"
        values = {"resource": self.resource, "storage": stack.title, "name": loss.name}
        signs = {"fits": fits, "needed": loss.is_own, "followed": stack.resource == self.resource and self.is_timeout}
        return Obstacle(entry, values, signs, loss.event, loss.ts)

    def _list_holders(self, stack: Stack) -> Iterator[Obstacle]:
        found = holders.list_holders(self.store, self.cib, self.node, stack, (self.began, self.ended))
        search = holders.find_empty_search(self.store, self.node, stack, self.began, self.ended)
        found = [holder for holder in found if not (search and holder.kind in ("process", "unit"))]
        values = {"resource": stack.resource, "storage": stack.title, "mount point": stack.mount_point}
        is_only = len(found) == 1 and not holders.serves_nfs(self.cib)
        ended = [holder for holder in found if holder.kind == "unit" and holder.is_current and self.was_freed]
        if self.was_freed:  # what the kernel holds does not go by itself
            found = [holder for holder in found if holder.kind not in holders.IN_KERNEL]
        for holder in found[:MAX_HOLDERS]:
            signs = {
                "fits": True,
                "needed": bool(holder.path) and (holder.is_current or bool(search)),
                "only": is_only and bool(search) and holder.is_current,
                "followed": ended == [holder],
            }
            own = {"name": holder.name, "unit": holder.name if holder.kind == "unit" else ""}
            entry = "held-until-unit-ended" if holder in ended else f"held-by-{holder.kind}"
            yield Obstacle(entry, values | own, signs, holder.proof, holder.ts)
        if search and not found:
            yield Obstacle("held-by-kernel", values, {"fits": True}, search.id, search.ts)


# ---------------------------------------------------------------------- missing layers
# Tie a start that missed its device to the layer that its node lacks, and to what kept that away.


def list_absences(store: Store, cib: Cib | None, node: str, stack: Stack, failed: float) -> Iterator[Obstacle]:
    """Yield how the storage of a node differs from that of the nearest start that worked."""
    runs = [run for run in list_runs(store) if run.resource == stack.resource]
    earlier = [run for run in runs if run.first_seen < failed]
    good = max(earlier, key=lambda run: run.first_seen, default=next(iter(runs), None))
    if good is None or (cib and cib.list_providing("iscsi-session")):  # the cluster logs in, so a boot must not
        return
    worked = next(iter(list_stacks(store, cib, good.node, good.first_seen, stack.resource)), stack)
    carriers = absences.list_carriers(store, good.node, worked, good.first_seen)
    absent = absences.list_absent(store, node, carriers, failed)
    values = {"resource": stack.resource, "storage": stack.title, "peer": good.node}
    lowest = _explain_absence(store, node, absent[0], failed, values) if absent else None
    if absent and lowest and (absent[0].layer == "session" or lowest.entry != UNEXPLAINED):
        yield lowest
        return
    if not absent and (unlisted := absences.find_unlisted_disk(store, node, good.node, worked)):
        disk, pvid, proof, is_needed = unlisted
        own = values | {"disk": disk, "word": pvid, "path": absences.DEVICES_FILE}
        yield Obstacle("disk-not-listed", own, {"fits": True, "needed": is_needed}, proof, None)
    settings = [*absences.list_differing_settings(store, node, good.node, worked)]
    settings = [setting for setting in settings if not absent or setting.layer == absent[0].layer]
    has_disks = absent is not None and len(absent) < len(carriers)  # else a difference may be a harmless one
    for setting in settings:
        own = values | {"name": setting.name, "path": setting.path}
        signs = {"fits": True, "only": has_disks and len(settings) == 1}
        yield Obstacle("storage-setting-differs", own, signs, setting.proof, None, f"correct-{setting.layer}-setting")
    if lowest and not settings:
        yield lowest


def _explain_absence(store: Store, node: str, absent: StorageChange, at: float, values: dict[str, str]) -> Obstacle:
    """Return why a session or map did not come; that it did not is only a suspect, since something kept it away."""
    values, proven = values | {"thing": absent.title, "name": absent.name}, {"fits": True, "needed": True}
    if absent.layer == "session" and (proof := absences.map_manual_targets(store, node).get(absent.name)):
        return Obstacle("iscsi-login-manual", values, proven, proof, None)
    unit = absences.select_layer_unit(absences.list_boot_starts(store, values["peer"], absent.ts + 1), absent.layer)
    starts = absences.list_boot_starts(store, node, at)  # none if the bundle lacks the lines of systemd
    if unit and starts and not absences.select_layer_unit(starts, absent.layer):
        return Obstacle("storage-unit-not-started", values | {"unit": unit.unit}, proven, unit.proof, None)
    return Obstacle(UNEXPLAINED, values, {"fits": True}, absent.event, None)
