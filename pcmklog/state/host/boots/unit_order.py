"""The order in which systemd starts the units of a node.

Both what was in force at the collection and what the files say count: the next reload or boot reads the files, and a
bundle seldom has all of them.

Source: systemd.unit(5), systemd.target(5), systemd.mount(5); the units of pacemaker 2.1.7 and of Debian 12.
"""

from collections import defaultdict, deque
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.inventory.unit_properties import (
    UnitProperty,
    name_mount,
    name_template,
    parse_dumped_units,
    parse_listed_units,
    parse_shown_units,
    parse_unit_file,
)
from pcmklog.state.host.collected.outputs import CommandOutput, find_outputs, number_lines
from pcmklog.store import Row, Store, once

COROSYNC, PACEMAKER, AGENT_NEEDS = "corosync.service", "pacemaker.service", "resource-agents-deps.target"
PACKAGED_ORDER = {
    PACEMAKER: (COROSYNC, AGENT_NEEDS),
    "corosync-qdevice.service": (COROSYNC,),
    "dlm.service": (COROSYNC,),
    "multi-user.target": (PACEMAKER,),  # once it is enabled
    "graphical.target": ("multi-user.target",),
    "default.target": ("multi-user.target",),
}
"""The units that each one starts after, also where the bundle lacks its file."""
SHOWN_UNITS = CommandOutput.named("systemctl show")
LISTINGS = (
    (SHOWN_UNITS, parse_shown_units),
    (CommandOutput.named("systemd-analyze dump"), parse_dumped_units),
    (CommandOutput.named("systemctl(?: [a-z]+)*? (?:list-units|status)"), parse_listed_units),
)
UNIT_FILE = compile_lazily(
    r"(?:^|[/!])(?:(?P<top>etc|run)/)?systemd/(?:system|generator(?:\.early|\.late)?)/"
    r"(?P<file>(?P<unit>[^/!]+\.(?:service|socket|mount|automount|target|path|timer))(?:\.d/[^/!]+\.conf)?)$"
)
PRINTED_UNIT = compile_lazily(r"(?:^|[/!])systemctl_cat_(?P<unit>[^/!]+\.service)$")
"""supportconfig copies no unit files, but saves the output of `systemctl cat` for each service."""
PRECEDENCE = (None, "run", "etc")  # of two files with one name, only the later is read
FSTAB = CommandOutput.copied("/etc/fstab")
MOUNT_OPTIONS = {"x-systemd.after": "After", "x-systemd.requires": "After", "x-systemd.before": "Before"}


class UnitOrder:
    """Which units of one node start after which."""

    def __init__(self, properties: Iterable[UnitProperty] = ()) -> None:
        self._earlier: dict[str, list[str]] = defaultdict(list)
        self._dependencies: dict[str, set[tuple[str, str]]] = defaultdict(set)
        self._started = {COROSYNC, PACEMAKER, AGENT_NEEDS}
        for unit, others in PACKAGED_ORDER.items():
            self._earlier[unit] = [*others]
        for found in properties:
            self._add(*found)

    def _add(self, unit: str, name: str, value: str) -> None:
        if name == "ActiveState":
            self._started |= {unit} if value == "active" else set()
        elif name != "Description":
            for other in value.split():
                self._dependencies[unit].add((name, other))
                if name in ("BindsTo", "PartOf"):
                    continue
                if name == "Before":
                    self._earlier[other].append(unit)
                elif name == "After" or (unit.endswith(".target") and other in (COROSYNC, PACEMAKER)):
                    self._earlier[unit].append(other)

    def get_earlier(self, unit: str) -> Collection[str]:
        """Return the units after which a unit is ordered directly."""
        return self._earlier.get(unit, ())

    def get_bindings(self, unit: str) -> Collection[str]:
        """Return the units with whose end systemd stops a unit."""
        return [other for directive, other in self.get_dependencies(unit) if directive == "BindsTo"]

    def get_dependencies(self, unit: str) -> Collection[tuple[str, str]]:
        """Return each directive of a unit with a unit that it names."""
        return self._dependencies.get(unit, ())

    def find_chain(self, later: str, goals: Collection[str], *, only_started: bool = False) -> tuple[str, ...]:
        """Return the shortest chain of units from one to a goal in which each starts after the next; empty if none."""
        parents, waiting = {later: ""}, deque([later])
        while waiting:
            unit = waiting.popleft()
            if unit in goals:
                chain = [unit]
                while parents[chain[-1]]:
                    chain.append(parents[chain[-1]])
                return tuple(reversed(chain))
            if unit in self._started or not only_started:
                earlier = (other for name in (unit, name_template(unit)) for other in self._earlier.get(name, ()))
                new = {other: unit for other in earlier if other not in parents}
                parents |= new
                waiting += new
        return ()

    def enforces(self, unit: str, daemon: str) -> bool:
        """Return whether a daemon waits for a unit.  An order through a unit that is not started has no effect."""
        waits = self.find_chain(daemon, (unit, name_template(unit)), only_started=True)
        return bool(waits) and not self.find_chain(unit, [daemon])


class OppositeOrder(NamedTuple):
    """The `units` of a node of which each starts after the next, so that the last cannot wait for the first."""

    node: str
    units: tuple[str, ...]

    @property
    def values(self) -> dict[str, str]:
        """The values for the placeholders of a step."""
        return {"node": self.node, "unit": self.units[0], "chain": ", which starts after ".join(self.units[1:])}


def get_unit_order(store: Store, node: str) -> UnitOrder:
    """Return the order of a node, as far as the bundle shows it."""
    orders = _map_orders(store)
    return orders.get(node) or orders[None]


def find_opposite_order(store: Store, node: str, unit: str, daemon: str) -> OppositeOrder | None:
    """Return why a drop-in that lets a daemon wait for a unit would close a cycle.

    All nodes get the drop-in, so the others are searched too.
    """
    goals = (PACEMAKER, AGENT_NEEDS) if daemon == PACEMAKER else (daemon,)
    for place in (node, *filter(None, _map_orders(store))):
        if len(chain := get_unit_order(store, place).find_chain(unit, goals)) > 1:
            return OppositeOrder(place, chain)
    return None


@once
def _map_orders(store: Store) -> Mapping[str | None, UnitOrder]:
    """Return the order by node; files of no node count for all."""
    found: dict[str | None, list[UnitProperty]] = defaultdict(list, {None: []})
    for source, properties in read_unit_properties(store):
        found[source.node] += properties
    return {node: UnitOrder([*own, *found[None]]) for node, own in found.items()}


def read_unit_properties(store: Store) -> Iterator[tuple[Row, Iterable[UnitProperty]]]:
    """Yield the files that may order or describe units, each with its properties."""
    for output, parse in LISTINGS:
        for source in find_outputs(store, output):
            yield source, parse(number_lines(store, source, None))
    for unit, source in list_unit_files(store):
        yield source, parse_unit_file(unit, number_lines(store, source, None))
    for source in find_outputs(store, FSTAB):
        yield source, _read_mount_options(store, source)


def list_unit_files(store: Store) -> Iterable[tuple[str, Row]]:
    """Return the unit files and drop-ins that systemd reads, each with the name of its unit."""
    files = [(path, row) for row in store.sources if (path := UNIT_FILE.search(row.path))]
    files.sort(key=lambda file: PRECEDENCE.index(file[0]["top"]))
    printed = ((path["unit"], row) for row in store.sources if (path := PRINTED_UNIT.search(row.path)))
    by_name = {(row.node, unit): (unit, row) for unit, row in printed}
    return (by_name | {(row.node, path["file"]): (path["unit"], row) for path, row in files}).values()


def _read_mount_options(store: Store, fstab: Row) -> Iterator[UnitProperty]:
    for _, text in number_lines(store, fstab):
        fields = text.partition("#")[0].split()
        for option in fields[3].split(",") if len(fields) > 3 else ():
            key, _, other = option.partition("=")
            if key in MOUNT_OPTIONS:
                unit = name_mount(other) if other.startswith("/") else other
                yield UnitProperty(name_mount(fields[1]), MOUNT_OPTIONS[key], unit)
