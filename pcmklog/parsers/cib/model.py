"""The configuration in a CIB, as plain values."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from pcmklog.parsers.cib.tree import Element
from pcmklog.parsers.cib.values import parse_bool, parse_duration_ms, parse_int
from pcmklog.parsers.software.facts import Software, find_software

REMOTE_AGENT = "ocf:pacemaker:remote"


class Value(NamedTuple):
    """An nvpair; `owner` is the id of the resource or node that has it, or the tag of its section."""

    value: str
    id: str = ""
    line: int = 0
    owner: str = ""
    name: str = ""


UNSET = Value("")


class Values(dict[str, Value]):
    """The nvpairs that are in effect, by name."""

    def text(self, name: str, default: str = "") -> str:
        return self.get(name, UNSET).value or default

    def flag(self, name: str, *, default: bool = False) -> bool:
        return parse_bool(self.text(name), default=default)

    def number(self, name: str, default: int = 0) -> int:
        return parse_int(self.text(name), default)

    def seconds(self, name: str) -> float:
        return parse_duration_ms(self.text(name)) / 1000

    def ids(self, *names: str) -> tuple[str, ...]:
        """Return the CIB ids of those that are set."""
        return tuple(self[name].id for name in names if name in self and self[name].id)


@dataclass(slots=True)
class Node:
    """A node: `kind` is cluster, remote, guest or bundle.  `attributes` include the transient and built-in ones."""

    name: str
    id: str
    kind: str
    line: int
    attributes: Values = field(default_factory=Values)
    utilization: Values = field(default_factory=Values)
    status: Element | None = None  # its node_state


class Operation(NamedTuple):
    """A configured operation; `on_fail` is empty unless it is set here or in op_defaults."""

    id: str
    name: str
    interval_ms: int
    role: str
    on_fail: str
    enabled: bool
    timeout_ms: int = 0


@dataclass(slots=True)
class Resource:
    """A primitive, group, clone or bundle.  `meta` includes what it inherits; `parent` and `children` are ids.

    `is_cloned` and `is_promotable` hold for a clone and for all inside it.
    """

    id: str
    kind: str
    line: int = 0
    parent: str = ""
    children: tuple[str, ...] = ()
    agent: str = ""
    meta: Values = field(default_factory=Values)
    parameters: Values = field(default_factory=Values)
    utilization: Values = field(default_factory=Values)
    operations: tuple[Operation, ...] = ()
    template: str = ""
    container: str = ""  # the resource inside which it runs
    is_cloned: bool = False
    is_promotable: bool = False

    @property
    def agent_type(self) -> str:
        """Its agent or unit without class and provider."""
        return self.agent.rpartition(":")[2]

    @property
    def software(self) -> Software:
        """What the file of its agent or unit says."""
        return find_software(self.agent)

    @property
    def provided(self) -> str:
        """The address, folder, volume group or the like that it provides."""
        return self.parameters.text(self.software.parameter)

    @property
    def is_fence_device(self) -> bool:
        return self.agent.startswith("stonith:")

    @property
    def is_connection(self) -> bool:
        """Whether it is the connection to the remote or guest node of the same name."""
        return self.agent == REMOTE_AGENT

    @property
    def is_unique(self) -> bool:
        """Whether it is in a clone whose instances differ from each other."""
        return self.is_cloned and self.meta.flag("globally-unique", default=self.meta.number("clone-node-max") > 1)


class Location(NamedTuple):
    """A location constraint for one resource: on `node`, or on the nodes that `rule` selects.

    `scores` has the score of each node to which it applies; `unknown` are nodes for which that cannot be told.
    """

    id: str
    resource: str
    node: str
    rule: Element | None
    score: int
    role: str
    line: int
    scores: Mapping[str, int]
    unknown: tuple[str, ...] = ()
    is_exclusive: bool = False


class Colocation(NamedTuple):
    """`resource` is placed relative to `primary`.  Sets, tags and templates are expanded into such pairs."""

    id: str
    resource: str
    primary: str
    score: int
    role: str
    primary_role: str
    node_attribute: str
    line: int


class Order(NamedTuple):
    """`then` comes after one of `first`, which are several only for a set with require-all=false."""

    id: str
    first: tuple[str, ...]
    then: str
    first_action: str
    then_action: str
    is_mandatory: bool
    is_symmetrical: bool
    line: int
    requires_all: bool = True


class Ticket(NamedTuple):
    """A ticket constraint: a resource depends on a ticket."""

    id: str
    resource: str
    ticket: str
    role: str
    loss_policy: str
    line: int


@dataclass(eq=False)
class Cib:
    """A parsed CIB.

    `now` is the time for which rules and timeouts are evaluated: `executed`, or what the caller gave.  `implicit` are
    the resources that Pacemaker makes itself: the connections to guest nodes, and the parts of bundles.  `undecided`
    are the ids of rules that could not be evaluated.  Properties have their older names (`stonith-enabled`).
    """

    root: Element
    elements: Mapping[str, Element]
    version: str
    executed: float | None
    now: float | None
    has_status: bool
    has_quorum: bool
    properties: Values = field(default_factory=Values)
    nodes: dict[str, Node] = field(default_factory=dict)
    resources: dict[str, Resource] = field(default_factory=dict)
    implicit: dict[str, Resource] = field(default_factory=dict)
    locations: list[Location] = field(default_factory=list)
    colocations: list[Colocation] = field(default_factory=list)
    orders: list[Order] = field(default_factory=list)
    tickets: list[Ticket] = field(default_factory=list)
    undecided: set[str] = field(default_factory=set)

    @property
    def is_fencing_enabled(self) -> bool:
        return self.properties.flag("stonith-enabled", default=True)

    @property
    def fences_by_power_off(self) -> bool:
        """Whether a fenced node stays off, instead of being rebooted."""
        return self.properties.text("stonith-action") in ("off", "poweroff")

    @property
    def no_quorum_policy(self) -> str:
        policy = self.properties.text("no-quorum-policy", "stop").lower()
        return "fence" if policy == "suicide" else policy

    def line_of(self, cib_id: str) -> int:
        """Return the line of an element of the configuration; 0 if there is none with this id."""
        element = self.elements.get(cib_id)
        return element.line if element else 0

    def list_providing(self, *things: str) -> list[Resource]:
        """Return the resources whose agents provide one of these things."""
        return [one for one in self.resources.values() if one.software.provides in things]

    def ancestors(self, resource: Resource) -> Iterator[Resource]:
        """Yield a resource and those around it, from the inside."""
        yield resource
        while resource.parent:
            resource = self.resources[resource.parent]
            yield resource

    def units(self, resource_id: str) -> tuple[str, ...]:
        """Return the primitives in a resource, in order; a bundle counts as one, with what is inside it."""
        resource = self.resources.get(resource_id) or self.implicit.get(resource_id)
        if resource is None:
            return ()
        if resource.parent and self.resources[resource.parent].kind == "bundle":
            return (resource.parent,)
        if resource.kind in ("primitive", "bundle"):
            return (resource.id,)
        return tuple(unit for child in resource.children for unit in self.units(child))
