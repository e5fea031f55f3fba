"""What a cluster can fence with: the disks of sbd, and whether the bundle proves that there is no device at all."""

from pcmklog.state.config.properties import is_on, list_property_settings
from pcmklog.state.nodes.roster import load_last_placement, map_last_states
from pcmklog.state.nodes.stacks import CMAN
from pcmklog.state.placement.history import CIB_FILE
from pcmklog.store import Store

DEVICE_COUNT = "resources.stonith"
SIGNS_OF_A_DEVICE = ("fencing.device_added", "fencing.succeeded", "fenced.succeeded", "sbd.*")
REDIRECTION = "fence_pcmk"  # hands CMAN's requests to Pacemaker, and is no device itself


def lacks_fence_device(store: Store) -> bool:
    """Return whether the bundle covers every node, and no CIB, cluster.conf or log shows a fence device or watchdog."""
    counts = store.settings(CIB_FILE, DEVICE_COUNT)
    if not counts or not _covers_all_nodes(store, {row.node for row in counts}):
        return False
    if any(row.value != "0" for row in counts) or (placement := load_last_placement(store)) is None:
        return False
    # The count misses a device that is defined by a template, or that only a newer scheduler input has.
    is_configured = any(resource.is_fence_device for resource in placement.cib.resources.values())
    has_watchdog = any(map(is_on, list_property_settings(store, "have-watchdog")))
    return not (is_configured or has_watchdog or _may_cman_fence(store) or any(map(store.has, SIGNS_OF_A_DEVICE)))


def _covers_all_nodes(store: Store, with_cib: set[str | None]) -> bool:
    """Return whether no node can bring an unseen fence device into the cluster.

    If a CIB is missing, the scheduler must have reported that it cannot fence, and each host must have logs.
    The hosts are counted, because the cluster may know one of them under a wrong name.
    """
    nodes = map_last_states(store)
    if nodes.keys() <= with_cib:
        return True
    return store.has("scheduler.no_fencing") and sum(row.has_logs for row in store.table("node")) >= len(nodes)


def _may_cman_fence(store: Store) -> bool:
    """Return whether CMAN runs, and its configuration is missing or has a fence device of its own."""
    if not any(row.stack in CMAN for row in store.table("node")):
        return False
    files = (*store.settings("cluster.conf"), *store.settings("corosync.conf"))
    settings = [row for row in files if row.path.startswith("cluster.")]
    agents = {row.value for row in settings if ".fencedevice" in row.path and row.path.endswith(".agent")}
    return not settings or bool(agents - {REDIRECTION})


def list_sbd_disks(store: Store, node: str | None = None) -> list[str]:
    """Return the disks in SBD_DEVICE of a node; without a node, the longest list that any has."""
    rows = store.settings("pacemaker.env", "SBD_DEVICE", node)
    return max(([part.strip() for part in row.value.split(";") if part.strip()] for row in rows), key=len, default=[])
