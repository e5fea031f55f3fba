"""The fence devices and fencing levels of a CIB, as the fencer reads them.

The fencer applies location constraints, but does not read the status section: it uses a device whether that is started
or not, and standby, maintenance, fail counts and transient node attributes do not matter.
Source: pacemaker 2.1.7 daemons/fenced/fenced_{scheduler,commands,remote,cib}.c, lib/pengine/status.c.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cib.constraints import POSIX_CLASSES, RISKY_PATTERN
from pcmklog.parsers.cib.expressions import Context, evaluate_rule
from pcmklog.parsers.cib.model import Cib, Location, Node, Resource, Values
from pcmklog.parsers.cib.tree import Element
from pcmklog.parsers.cib.values import INFINITY, STARTED, STOPPED, parse_duration_ms, parse_int, parse_role
from pcmklog.state.fencing.requests import IDLE_ACTIONS

HOST_MAP_ENTRY = compile_lazily(r"(?<![^\s;])([^\s;:=]+)[:=]((?:\\.|[^\s;])*)")
WATCHDOG = "watchdog"
"""The only id under which the fencer accepts fence_watchdog; without such a resource it makes one for all nodes."""
SWITCHING = ("power", "sbd", "storage", "watchdog")
"""The kinds of fence agents that really fence."""


class Delay(NamedTuple):
    """How long a device waits before it fences a node."""

    fixed_s: int
    is_random: bool


class Device(NamedTuple):
    """A fence device; `kind` and `does` are those in the file of its agent.

    `targets` are the nodes that it accepts, None if it asks its agent.  `barred` has the cluster nodes that may not use
    it, each with the ids of the CIB that say so.  `unused_because` completes "The device ...".
    """

    id: str
    kind: str
    does: str
    parameters: Values
    targets: frozenset[str] | None
    barred: Mapping[str, tuple[str, ...]]
    unused_because: str = ""

    def may_fence(self, node: str) -> bool:
        """Return whether it accepts a node, or may do so."""
        return self.targets is None or node in self.targets

    def read_delay(self, target: str) -> Delay:
        """Return the delay for a target; `delay` is the option of the fence agents."""
        text = self.parameters.text("pcmk_delay_base")
        if ":" in text:
            entries = (entry.partition(":") for entry in re.split(r"[\s;]+", text))
            text = next((value for name, _, value in entries if name.lower() == target.lower()), "")
        base = parse_duration_ms(text) // 1000
        most = int(self.parameters.seconds("pcmk_delay_max")) or base
        return Delay(min(base, most) + self.parameters.number("delay"), most > base)


class Level(NamedTuple):
    """A fencing level: all its devices have to succeed."""

    number: int
    devices: tuple[str, ...]
    ids: tuple[str, ...]


def map_fence_targets(cib: Cib) -> dict[str, frozenset[str] | None]:
    """Return for each device in use the nodes that it can fence; None if only its agent knows them.

    Devices that switch nothing off are left out.  A node is no target if it has fencing levels that do not name the
    device, or if no other node may use the device.
    """
    peers = {node.name for node in cib.nodes.values() if node.kind == "cluster"}
    levels = Topology(cib)
    named = {
        node: {name for table in levels.find(node) or () for level in table for name in level.devices}
        for node in cib.nodes
    }

    def select(device: Device) -> frozenset[str] | None:
        users = peers - set(device.barred)
        return device.targets and frozenset(
            node for node in device.targets if users - {node} and device.id in (named[node] or {device.id})
        )

    devices = read_devices(cib).values()
    return {
        one.id: select(one) for one in devices if one.id in cib.resources and one.kind in SWITCHING
        if not one.unused_because
    }  # fmt: skip


def read_devices(cib: Cib) -> dict[str, Device]:
    """Return all fence devices by id, with the one that the fencer makes itself for watchdog fencing."""
    resources = [one for one in cib.resources.values() if one.is_fence_device]
    around = {outer.id for one in resources for outer in cib.ancestors(one)}
    locations: dict[str, list[Location]] = defaultdict(list)
    for location in cib.locations:
        if location.resource in around and location.role == STARTED:
            locations[location.resource].append(location)
    devices = {}
    for one in resources:
        agent = one.software.fencing
        kind, does = agent.get("kind", "power"), agent.get("does", "")
        if kind in SWITCHING and (action := _read_action(cib, one)) in IDLE_ACTIONS:
            kind, does = "fake", f"runs the action {action} when it is to fence, which switches nothing off"
        own = [location for outer in cib.ancestors(one) for location in locations[outer.id]]
        barred = {} if kind == "watchdog" else dict(_list_barred(cib, one, own))
        devices[one.id] = Device(
            one.id, kind, does, one.parameters, _list_targets(cib, one, kind), barred,
            _explain_disuse(cib, one, kind),
        )  # fmt: skip
    if has_watchdog_fencing(cib) and (WATCHDOG not in devices or devices[WATCHDOG].unused_because):
        devices[WATCHDOG] = Device(WATCHDOG, "watchdog", "", Values(), frozenset(cib.nodes), {})
    return devices


def has_watchdog_fencing(cib: Cib) -> bool:
    """Return whether the cluster is set to wait for the watchdog of a lost node; a negative timeout is automatic."""
    return parse_duration_ms(cib.properties.text("stonith-watchdog-timeout").strip().removeprefix("-")) > 0


def _read_action(cib: Cib, device: Resource) -> str:
    """Return the action that a device is set to run in place of the cluster's fencing action, or ""."""
    return device.parameters.text("pcmk_off_action" if cib.fences_by_power_off else "pcmk_reboot_action")


def _explain_disuse(cib: Cib, device: Resource, kind: str) -> str:
    if parse_role(device.meta.text("target-role")) == STOPPED:
        return "is disabled (target-role=Stopped)"
    if kind == "watchdog" and not has_watchdog_fencing(cib):
        return "is ignored, because the cluster has no watchdog timeout"
    if (kind == "watchdog") != (device.id == WATCHDOG):
        return f"is ignored, because the id {WATCHDOG} and the agent fence_watchdog only work together"
    return ""


def _list_targets(cib: Cib, device: Resource, kind: str) -> frozenset[str] | None:
    hosts, mapped, check = (device.parameters.text(f"pcmk_host_{name}").lower() for name in ("list", "map", "check"))
    is_listed = bool(hosts or mapped)
    if check == "static-list" or (is_listed and not check):
        names = {*re.split(r"[\s,;]+", hosts), *(name for entry in HOST_MAP_ENTRY.findall(mapped) for name in entry)}
        return frozenset(node for node in cib.nodes if node.lower() in names)
    if check == "none" or kind == "watchdog":
        return frozenset(cib.nodes)
    if check not in ("", "dynamic-list", "status"):
        return frozenset()
    # sbd lists the slots of its disk, and takes one on each node on which it runs; on a remote node it may not.
    return frozenset(cib.nodes) if kind == "sbd" and all(n.kind != "remote" for n in cib.nodes.values()) else None


def _list_barred(cib: Cib, device: Resource, locations: list[Location]) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield the cluster nodes on which the score of a device is negative, or which no constraint opts in."""
    exclusive = [one for one in locations if one.is_exclusive]
    is_opt_in = not cib.properties.flag("symmetric-cluster", default=True)
    is_opt_in = is_opt_in and not any(cib.elements[name].tag == "rsc_location" for name in cib.undecided if name)
    for node in (node for node in cib.nodes.values() if node.kind == "cluster"):
        scores = [(one, score) for one in locations if (score := _read_score(cib, device, one, node)) is not None]
        numbers = [score for _, score in scores]
        if -INFINITY in numbers or (sum(numbers) < 0 and INFINITY not in numbers):
            yield node.name, tuple(dict.fromkeys(one.id for one, score in scores if score < 0))
        elif exclusive and not any(one.is_exclusive for one, _ in scores):
            yield node.name, tuple(dict.fromkeys(one.id for one in exclusive))
        elif is_opt_in and not scores:
            yield node.name, cib.properties.ids("symmetric-cluster")


def _read_score(cib: Cib, device: Resource, location: Location, node: Node) -> int | None:
    """Return the score of a constraint without the transient attributes; None if it does not apply to the node."""
    tested = (part.get("attribute") for part in location.rule.walk()) if location.rule else ()
    if location.rule and any(name in node.attributes and node.attributes[name].owner == "status" for name in tested):
        applies = evaluate_rule(location.rule, Context(cib.now, _list_permanent(node), device))
        return {True: location.score, None: 0, False: None}[applies]
    return 0 if node.name in location.unknown else location.scores.get(node.name)


def _list_permanent(node: Node) -> Values:
    return Values({name: value for name, value in node.attributes.items() if value.owner != "status"})


class Topology:
    """The fencing levels, in one table for each name, pattern or attribute that they are for."""

    def __init__(self, cib: Cib) -> None:
        self.cib = cib
        self.tables: dict[tuple[str, str, str], list[Element]] = defaultdict(list)
        for level in cib.root.find_all("configuration", "fencing-topology", "fencing-level"):
            form = next((name for name in ("target", "target-pattern", "target-attribute") if level.get(name)), "")
            target = level.get(form).lower() if form == "target" else level.get(form)
            self.tables[form, target, level.get("target-value")].append(level)

    def find(self, node: str) -> list[list[Level]] | None:
        """Return the tables that fit a node; None if a pattern cannot be evaluated.

        The table with the node's name wins.  Of several others the fencer takes any one.
        """
        if own := self.tables.get(("target", node.lower(), "")):
            return [_merge_levels(own)]
        fits = {key: self._fits(node, *key) for key in self.tables if key[0] != "target"}
        return None if None in fits.values() else [_merge_levels(self.tables[key]) for key in fits if fits[key]]

    def _fits(self, node: str, form: str, target: str, value: str) -> bool | None:
        if form != "target-pattern":
            return bool(form) and _list_permanent(self.cib.nodes[node]).text(target) == value
        for name, letters in POSIX_CLASSES.items():
            target = target.replace(name, letters)
        try:
            return None if RISKY_PATTERN.search(target) else bool(re.search(target, node))
        except re.error, RecursionError:
            return None


def _merge_levels(elements: list[Element]) -> list[Level]:
    """Return the levels in the order in which they are tried; elements with the same index are one level."""
    by_number: dict[int, list[Element]] = defaultdict(list)
    for element in elements:
        by_number[parse_int(element.get("index"))].append(element)
    return [
        Level(
            number,
            tuple(name for one in own for name in re.findall(r"[^\s,]+", one.get("devices"))),
            tuple(one.id for one in own),
        )
        for number, own in sorted(by_number.items())
    ]
