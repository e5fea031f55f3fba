"""Select the units that a failed connection may have led to; `moves/ordering` asks so of a boot or a shutdown."""

import re
from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.failures.errors import Error
from pcmklog.incidents.failures.subjects import Subject, find_stems, load_results
from pcmklog.parsers import daemons
from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.host.collected.inventory import Inventory
from pcmklog.state.resources.outside.units import map_units
from pcmklog.store import Store

LOOPBACK = compile_lazily(r"127\.\d+\.\d+\.\d+|localhost(?:\.localdomain)?|::1")
LOCAL = compile_lazily(rf"(?<![\w.])(?:{LOOPBACK.pattern})\b|/run/\S*sock|\.sock(?:et)?\b")
CLUSTER_UNITS = frozenset({"pacemaker", "corosync", "sbd", "dlm", "pcsd", "booth", "hawk"})
COMMON_STEMS = frozenset({"daemon", "error", "failed", "socket", "connect", "connection", "network", "local", "file"})
MAX_CANDIDATES = 3


def select_needed_units(
    error: Error, stopped: Sequence[UnitChange], inventory: Inventory, *, has_stopped_resource: bool = False
) -> tuple[list[UnitChange], bool]:
    """Return the stopped units that a failed connection may have led to, and whether that is proven.

    It is if the error names the unit or its port, or if it names a local port and nothing else had stopped: no other
    service, and no resource.
    """
    if not error.is_unanswered or _leads_elsewhere(error, inventory):
        return [], False
    units = [one for one in stopped if not one.is_base_system and not is_of_cluster(one, error.subject)]
    ports = error.list_values("port")
    programs = {one.program for one in inventory.listeners or () if str(one.port) in ports and one.program}
    programs |= {one.program for one in inventory.processes or () if set(ports) & set(re.split(r"[\s=:]", one.command))}
    words = {stem for text in (*error.messages, *programs) for stem in find_stems(text)}
    if named := [one for one in units if is_named(one, words)]:
        return named[:MAX_CANDIDATES], len(named) == 1
    is_own = any(f":{port}" in error.subject.names for port in ports)
    if programs or is_own or len(units) > MAX_CANDIDATES or not any(map(LOCAL.search, error.messages)):
        return [], False
    return units, len(units) == 1 and bool(ports) and not has_stopped_resource


def _leads_elsewhere(error: Error, inventory: Inventory) -> bool:
    """Return whether an error names addresses or hosts, and none is known to be of its own node."""
    own = {error.subject.finding.node, *(one.address for one in inventory.addresses or ())}
    named = error.list_values("address", "host")
    return bool(named) and not any(one in own or LOOPBACK.fullmatch(one) for one in named)


def is_foreign(store: Store, unit: UnitChange, subject: Subject) -> bool:
    """Return whether a unit belongs neither to the system, nor to the cluster, nor to a resource."""
    is_managed = any(unit.unit in names for names in map_units(store).values())
    return not (is_managed or unit.is_base_system or is_of_cluster(unit, subject))


def is_of_cluster(unit: UnitChange, subject: Subject) -> bool:
    """Return whether a unit is the cluster's own, or the failed resource itself."""
    name = unit.unit.removesuffix(".service")
    is_managed = unit.description.startswith("Cluster Controlled") or name == subject.agent_name
    is_stack = bool(daemons.get_role(name)) or not CLUSTER_UNITS.isdisjoint(re.findall(r"[a-z]+", unit.name.lower()))
    return is_managed or is_stack


def is_named(unit: UnitChange, words: set[str]) -> bool:
    """Return whether these words have all of a unit's name; of a description, the first, which is mostly its name."""
    name = unit.unit.partition("@")[0] or unit.description.partition(" ")[0]
    stems = find_stems(name) - COMMON_STEMS
    return bool(stems) and all(one in words or one.removesuffix("d") in words for one in stems)


def has_stopped_resource(store: Store, node: str | None, since: float, until: float) -> bool:
    """Return whether the cluster stopped a resource on a node in a time range."""
    rows = (row for (_, place), own in load_results(store).by_place.items() if place == node for row in own)
    return any(row.ok and row.task == "stop" and since <= row.ts <= until for row in rows)
