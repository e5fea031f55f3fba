"""Tell the units of a site from those of the operating system, the cluster and its resources."""

import re

from pcmklog.incidents.failures.subjects import Subject
from pcmklog.parsers import daemons
from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.resources.outside.units import map_units
from pcmklog.store import Store

CLUSTER_UNITS = frozenset({"pacemaker", "corosync", "sbd", "dlm", "pcsd", "booth", "hawk"})


def is_foreign(store: Store, unit: UnitChange, subject: Subject | None) -> bool:
    """Return whether a unit belongs neither to the system, nor to the cluster, nor to a resource."""
    is_managed = any(unit.unit in names for names in map_units(store).values())
    return not (is_managed or unit.is_base_system or is_of_cluster(unit, subject))


def is_of_cluster(unit: UnitChange, subject: Subject | None) -> bool:
    """Return whether a unit is the cluster's own, or the failed resource itself."""
    name = unit.unit.removesuffix(".service")
    is_managed = unit.is_controlled or bool(name and subject and name == subject.agent_name)
    is_stack = bool(daemons.get_role(name)) or not CLUSTER_UNITS.isdisjoint(re.findall(r"[a-z]+", unit.name.lower()))
    return is_managed or is_stack
