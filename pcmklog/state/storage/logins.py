"""Whether a boot waits for its iSCSI logins, and for which device it would have to wait.

Since open-iscsi 2.1.4, iscsi.service runs `iscsiadm -W`, which sends the requests and ends.  Only an iscsiadm that
waits reports a login.  Source: open-iscsi 2.1.11 etc/systemd/iscsi.service.template, usr/session_mgmt.c.
"""

from typing import TYPE_CHECKING

from pcmklog.common.windows import ROUNDING_S
from pcmklog.state.host.boots.unit_jobs import Phase, read_unit_jobs
from pcmklog.state.host.boots.unit_order import AGENT_NEEDS, PACEMAKER, get_unit_order
from pcmklog.state.storage.changes import find_uptime, load_layers, select_events
from pcmklog.state.storage.gaps import LATE_DEVICE_S
from pcmklog.state.storage.listings import list_multipath_maps
from pcmklog.state.storage.providers import name_provider
from pcmklog.state.storage.stacks import Stack, collect_map_names, list_stacks, split_device
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib


def find_unwaiting_unit(store: Store, node: str, login: float) -> str:
    """Return the unit that requested a login and is not known to have waited for it; empty if there is none."""
    phase = Phase("boot", node, max(find_uptime(store, node, login)[0], login - LATE_DEVICE_S), login + LATE_DEVICE_S)
    for job in read_unit_jobs(store, phase):
        if job.began - ROUNDING_S <= login and (unit := name_provider(job)) in load_layers()["session"]["may_not_wait"]:
            reported = select_events(store, node, job.began, job.done + ROUNDING_S, "block.session_opened")
            return "" if reported else unit
    return ""


def is_disk_awaited(store: Store, node: str, unit: str) -> bool:
    """Return whether Pacemaker starts after a device, or a unit with "wait" in its name that follows `unit`."""
    order = get_unit_order(store, node)
    earlier = (*order.get_earlier(PACEMAKER), *order.get_earlier(AGENT_NEEDS))
    return any(name.endswith(".device") or ("wait" in name and unit in order.get_earlier(name)) for name in earlier)


def find_shared_disk(store: Store, cib: Cib | None, resource: str) -> str:
    """Return the device below a resource that comes without the cluster, unlike a volume; empty if no node shows it."""
    stacks = ((row.name, stack) for row in store.table("node") for stack in list_stacks(store, cib, row.name))
    return next(filter(None, (_name_disk(store, node, one) for node, one in stacks if one.resource == resource)), "")


def _name_disk(store: Store, node: str, stack: Stack) -> str:
    for name in sorted(stack.list_names("map") & collect_map_names(store, node))[:1]:
        # The name of a map may differ between the nodes.
        wwid = next((listed.wwid for listed in list_multipath_maps(store, node) if listed.name == name), "")
        return f"/dev/disk/by-id/dm-uuid-mpath-{wwid}" if wwid else f"/dev/mapper/{name}"
    is_disk = any(layer in ("session", "disk") for layer, _ in split_device(stack.device))
    return stack.device if is_disk or stack.device.startswith(("/dev/disk/by-id/scsi-", "/dev/disk/by-id/wwn-")) else ""
