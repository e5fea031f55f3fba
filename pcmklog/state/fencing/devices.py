"""Decide whether a bundle proves that its cluster has nothing to fence with."""

from __future__ import annotations

from pcmklog.state.config.properties import is_on, list_property_settings
from pcmklog.state.nodes.roster import load_last_placement, map_last_states
from pcmklog.state.nodes.stacks import CMAN
from pcmklog.state.placement.history import CIB_FILE
from pcmklog.store import Store

DEVICE_COUNT = "resources.stonith"
SIGNS_OF_A_DEVICE = ("fencing.device_added", "fencing.succeeded", "sbd.*")


def lacks_fence_device(store: Store) -> bool:
    """Return whether the bundle has every node's cib.xml, and no CIB or log shows a fence device or a watchdog.

    A node whose CIB is missing could bring a fence device into the cluster.  CMAN has its own fence devices.
    """
    counts = store.settings(CIB_FILE, DEVICE_COUNT)
    if not counts or not map_last_states(store).keys() <= {row.node for row in counts}:
        return False
    if any(row.value != "0" for row in counts) or (placement := load_last_placement(store)) is None:
        return False
    # The count misses a device that is defined by a template, or that only a newer scheduler input has.
    is_configured = any(resource.is_fence_device for resource in placement.cib.resources.values())
    has_watchdog = any(map(is_on, list_property_settings(store, "have-watchdog")))
    has_cman = any(row.stack in CMAN for row in store.table("node"))
    return not (is_configured or has_watchdog or has_cman or any(map(store.has, SIGNS_OF_A_DEVICE)))
