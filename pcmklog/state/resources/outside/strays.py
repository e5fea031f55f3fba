"""Copies of services that were started by hand on a node where the cluster does not run them, and never stopped."""

from collections.abc import Iterable, Iterator
from math import inf
from typing import NamedTuple

from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import FOLDER, read_commands
from pcmklog.state.resources.outside.actions import find_outside_start
from pcmklog.state.resources.outside.units import map_units
from pcmklog.state.resources.places import find_places
from pcmklog.state.resources.tables import index_services
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store

LATER_OPERATION = """
select 1 from resource_operation where resource = ? and node = ? and ts > ?
  and task in ('start', 'stop', 'probe') limit 1
"""


class Stray(NamedTuple):
    """The unit of a resource that was started on a node outside the cluster."""

    resource: str
    unit: str
    node: str


def list_strays(store: Store, resources: Iterable[str]) -> Iterator[Stray]:
    """Yield the starts that the cluster never noticed, of resources that it runs on another node in the end."""
    end = find_coverage(store).find_end()
    for name in resources:
        place, service, units = (
            find_places(store).get(name),
            index_services(store).get(name),
            map_units(store).get(name),
        )
        if not (units and place and place.nodes and service) or service.form in ("clone", "promotable"):
            continue
        for node in (row.name for row in store.table("node") if row.has_logs and row.name not in place.nodes):
            logged = None if end is None else find_outside_start(store, [name], [node], end)
            unit, ts = (logged.unit, logged.ts) if logged else _find_typed_start(store, units, node)
            if unit and store.one(LATER_OPERATION, name, node, ts) is None:
                yield Stray(name, unit.removesuffix(".service"), node)


def _find_typed_start(store: Store, units: Iterable[str], node: str) -> tuple[str, float]:
    """Return the unit that the last command about them started, and when; an old systemd does not log unit names."""
    names = {unit.removesuffix(".service") for unit in units}
    for command in (one for one in reversed(read_commands(store)) if one.node == node):
        text = FOLDER.sub("", command.text)
        words = {word.removesuffix(".service") for word in text.split()}
        if names & words and is_command_of_kind(text, "starts_or_stops_unit"):
            boots = store.dated_events("system.booted", "kernel.booted", node=node)
            if words & {"start", "restart"} and all(one.ts < command.ts for one in boots):
                return min(names & words), command.ts
            break
    return "", inf
