"""Tie a start that missed its device to the layer that its node lacks, and to what kept that away."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pcmklog.incidents.failures.obstacle import Obstacle
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.storage import absences
from pcmklog.state.storage.changes import StorageChange
from pcmklog.state.storage.stacks import Stack, list_stacks
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib

UNEXPLAINED = "storage-absent"  # the entry for a layer that is missing for no known reason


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
