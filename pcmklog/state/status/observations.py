"""What status output and CIBs show of nodes and resources, in one form and in order of time."""

from collections.abc import Container, Iterator, Sequence
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.parsers.cib.values import parse_int
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.membership.majority import find_sides
from pcmklog.state.placement.history import Input, find_input, load_placement
from pcmklog.state.status.status_facts import Stated, group_by_snapshot
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.tree import Element
    from pcmklog.parsers.status import Fact

CIB = "the CIB"
RUNNING, NOT_RUNNING = ("started", "unmanaged"), ("stopped", "failed", "blocked", "disabled")
ONLINE = ("online", "standby", "maintenance")
PROMOTED, UNPROMOTED = ("Promoted", "Master"), ("Unpromoted", "Slave")
PENDING = "-1"  # the op-status of an operation that has no result yet


class Instance(NamedTuple):
    """An instance of a resource as it was shown; `state` is one of `RUNNING` and `NOT_RUNNING`.

    A stopped one `is_about_to_start` if this is the input of a transition in which nothing forbids its start.
    """

    node: str | None
    state: str
    is_promoted: bool = False
    is_unpromoted: bool = False
    is_about_to_start: bool = False


class Observation(NamedTuple):
    """One output of a status command, or the status in one CIB, with the states of nodes and resources by name.

    It is not older than `ts`.  `taken` is the same time if that is exact, else None.  `probed` has, of a CIB, the
    resources with a history on each node: after a cleanup or a restart of its controller a node has none for a while.
    """

    tool: str
    ts: float
    taken: float | None
    nodes: dict[str, str]
    resources: dict[str, list[Instance]]
    probed: dict[str, set[str]] | None = None

    def shows_down(self, resource: str) -> bool:
        """Return whether a resource runs nowhere, and is not about to."""
        instances = self.resources.get(resource, ())
        may_run = any(one.state in RUNNING or one.is_about_to_start for one in instances)
        return bool(instances) and not may_run and "unclean" not in self.nodes.values()

    def is_blind(self, resource: str, node: str) -> bool:
        """Return whether the cluster had not looked for a resource on a node that is online."""
        is_online = self.nodes.get(node) in (*ONLINE, "pending")
        return is_online and self.probed is not None and resource not in self.probed.get(node, ())


def list_observations(store: Store, at: float = inf) -> list[Observation]:
    """Return the dated status output up to a time and the newest CIB with a status, oldest first.

    If the bundle ends with a split cluster, its end is described by the partition that has quorum.
    """
    minority = find_sides(store).minority if at == inf else frozenset()
    newest = find_input(store, None if at == inf else at)
    cib = read_cib_status(store, newest) if newest and newest.node not in minority else None
    shown = (one for one in read_status_output(store, minority) if one.ts <= at)
    return sorted([*([cib] if cib else []), *shown], key=lambda one: one.ts)


def read_status_output(store: Store, ignored_hosts: Container[str | None] = ()) -> Iterator[Observation]:
    """Yield the outputs of status commands that have a time."""
    for facts in group_by_snapshot(store):
        if (taken := facts[0].taken) is not None and facts[0].tool != CIB and facts[0].host not in ignored_hosts:
            yield _collect(facts[0].tool, taken, taken, facts)


def read_cib_status(store: Store, cib: Input) -> Observation | None:
    """Return the status in a CIB; None if it has none or cannot be read.

    A copy of the live CIB does not say when it was made, but it has all operations up to its newest one.
    """
    placement = load_placement(store, cib.source) if cib.has_status else None
    if placement is None or not placement.cib.has_status:
        return None
    from pcmklog.state.placement.snapshot import build_snapshot  # noqa: PLC0415 - most bundles have no CIB

    probed = {name: _list_probed(node.status) for name, node in placement.cib.nodes.items() if node.status}
    seen = _collect(CIB, cib.ts or -inf, cib.ts, build_snapshot(placement).facts)._replace(probed=probed)
    if cib.is_exact:
        return seen
    entries = (one for one in placement.cib.root.walk() if one.tag == "lrm_rsc_op")
    newest = max((parse_int(one.get("last-rc-change")) for one in entries), default=0)
    offset = next((row.offset_s or 0.0 for row in store.table("clock") if row.node == cib.node), 0.0)
    return seen._replace(ts=newest - offset if newest else seen.ts, taken=None)


def _list_probed(status: Element) -> set[str]:
    histories = (one for one in status.walk() if one.tag == "lrm_resource")
    return {strip_instance(one.id) for one in histories if any(op.get("op-status") != PENDING for op in one.children)}


def _collect(tool: str, ts: float, taken: float | None, facts: Sequence[Stated | Fact]) -> Observation:
    resources: dict[str, list[Instance]] = {}
    for fact in facts:
        if fact.subject == "resource" and fact.state in (*RUNNING, *NOT_RUNNING):
            roles = fact.said.startswith(PROMOTED), fact.said.startswith(UNPROMOTED)
            is_about_to_start = tool == CIB and fact.state == "stopped" and bool(fact.reason)
            instance = Instance(fact.node or None, fact.state, *roles, is_about_to_start)
            resources.setdefault(strip_instance(fact.name), []).append(instance)
    return Observation(tool, ts, taken, {fact.name: fact.state for fact in facts if fact.subject == "node"}, resources)
