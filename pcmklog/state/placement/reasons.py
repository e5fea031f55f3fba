"""The reasons that strike out nodes for a resource, and the table that collects them."""

from collections import defaultdict
from collections.abc import Iterable
from typing import NamedTuple

from pcmklog.parsers.cib.values import PROMOTED, STARTED
from pcmklog.parsers.shells import is_made_up_id

NO_NODES: frozenset[str] = frozenset()


class Reason(NamedTuple):
    """Something that keeps `resource` from running, or from being promoted, on `node`; None stands for every node.

    `ids` are the CIB elements that say so.  A reason that follows from other resources names them in `after`, and the
    role that they lack in `after_role`; one without `after` is a root.  `subject` is what a remedy has to name: the
    owner of a meta attribute, a property, a ticket, a constraint.  `attributes` are the node attributes that a rule
    tests, and `at` is when the failure behind it happened, by the clock of its node.  `failure` identifies the failed
    operation that the text describes, if any.
    """

    kind: str
    resource: str
    node: str | None
    ids: tuple[str, ...]
    text: str
    role: str = STARTED
    after: tuple[str, ...] = ()
    after_role: str = STARTED
    subject: str = ""
    attributes: tuple[str, ...] = ()
    at: float | None = None
    failure: tuple[str, ...] = ()
    of_nodes: tuple[str, ...] = ()  # of a sentence on several nodes that share it, the words around their names

    @property
    def identity(self) -> tuple[object, ...]:
        """What is equal in the reasons of several resources that are one fact, such as a node in standby."""
        return self.kind, self.node, self.ids, self.text


def drop_made_up(ids: Iterable[str]) -> list[str]:
    """Return the ids that the cluster knows; a listing of crmsh or pcs does not print all."""
    return [each for each in ids if not is_made_up_id(each)]


class Strikes:
    """The reasons of each resource, and the nodes that they leave open."""

    def __init__(self, nodes: Iterable[str]) -> None:
        self.nodes = frozenset(nodes)
        self.reasons: dict[str, list[Reason]] = defaultdict(list)
        self.held: dict[str, frozenset[str]] = {}  # nodes on which a resource stays whatever the reasons are
        self._open: dict[tuple[str, str], set[str]] = defaultdict(lambda: set(self.nodes))

    def open_nodes(self, resource: str, role: str = STARTED) -> set[str]:
        """Return the nodes that no reason strikes out; the caller must not change the set."""
        return self._open[resource, role]

    def add(self, reason: Reason, spared: Iterable[str] = ()) -> None:
        """Strike out the node of a reason, unless the resource is held there or the node is `spared`."""
        held = self.held.get(reason.resource, ())
        kept = self.nodes.intersection((*spared, *held)) if spared or held else NO_NODES
        if reason.node is None and kept:
            for node in sorted(self.open_nodes(reason.resource, reason.role) - kept):
                self.add(reason._replace(node=node))
        elif reason.node is None or (reason.node in self.nodes and reason.node not in kept):
            self.reasons[reason.resource].append(reason)
            for role in (reason.role, PROMOTED):
                nodes = self._open[reason.resource, role]
                if reason.node is None:
                    nodes.clear()
                else:
                    nodes.discard(reason.node)

    def select(self, resource: str, role: str = STARTED) -> list[Reason]:
        """Return the reasons against a role; what keeps a resource from running keeps it from being promoted too."""
        return [reason for reason in self.reasons.get(resource, ()) if reason.role in (STARTED, role)]

    def select_decisive(self, resource: str, role: str = STARTED) -> list[Reason]:
        """Return the reasons for all nodes, and those for single nodes if together they leave none or stand alone."""
        reasons = self.select(resource, role)
        general = [reason for reason in reasons if reason.node is None]
        return general if general and not self.nodes <= {reason.node for reason in reasons} else reasons
