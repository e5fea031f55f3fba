"""Whether a cluster uses unfencing.  Pacemaker restarts the resources of a node each time that it unfences the node."""

from typing import TYPE_CHECKING

from pcmklog.parsers.software.facts import find_software
from pcmklog.state.fact import UNKNOWN, Fact
from pcmklog.state.nodes.roster import load_last_placement
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib

PROBE_UNFENCES = {"pacemaker": "1.1.12-1.1.17"}
"""The versions in which each probe of a fence device unfences its node (pengine/native.c, `native_create_probe`)."""
LOGGED_UNFENCING = ("fencing.unfenced", "fencing.unfencing_planned", "resource.stopped_for_unfencing")


def uses_unfencing(cib: Cib) -> bool:
    """Return whether a resource provides or requires unfencing, which then all services require by default."""
    values = (resource.meta.text(name) for resource in cib.resources.values() for name in ("provides", "requires"))
    return cib.is_fencing_enabled and "unfencing" in values


def list_unfencers(store: Store) -> set[str]:
    """Return the fence devices whose change makes the cluster unfence its nodes again."""
    if placement := load_last_placement(store):
        devices = {name for name, resource in placement.cib.resources.items() if resource.is_fence_device}
        return devices if uses_unfencing(placement.cib) else set()
    facts = list_status_facts(store)
    return {fact.name for fact in facts if find_software(fact.action).fencing.get("kind") == "storage"}


def judge_unfencing(store: Store) -> Fact:
    """Return whether the cluster uses unfencing, according to its CIB, its status output or its logs."""
    if list_unfencers(store):
        return Fact.yes()
    if load_last_placement(store):
        return Fact.no()
    if any(map(store.has, LOGGED_UNFENCING)):
        return Fact.yes()
    shows_other_devices = any(fact.action.startswith("stonith:") for fact in list_status_facts(store))
    return Fact.no() if shows_other_devices else UNKNOWN
