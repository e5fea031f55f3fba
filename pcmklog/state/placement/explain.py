"""The state of a cluster together with the reasons that keep its resources from running."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from functools import cached_property

from pcmklog.parsers.cib.model import Cib
from pcmklog.parsers.cib.values import STARTED
from pcmklog.state.placement.membership import NodeState
from pcmklog.state.placement.propagation import Dependency, list_dependencies, propagate
from pcmklog.state.placement.reasons import Reason, Strikes
from pcmklog.state.placement.roots import OwnReasons, strike_roots
from pcmklog.state.placement.status import ResourceState, Status, read_status
from pcmklog.words import natural

__all__ = ["NodeState", "Placement", "Reason", "ResourceState", "explain"]


def explain(cib: Cib) -> Placement:
    """Return the placement in a CIB."""
    return Placement(cib, read_status(cib))


class _Shared:
    """What a placement has in common with those that lack some of its nodes."""

    def __init__(self, cib: Cib) -> None:
        self.cib = cib
        self.own_reasons: OwnReasons = {}

    @cached_property
    def dependencies(self) -> list[Dependency]:
        return list_dependencies(self.cib)


class Placement:
    """Where resources run, and where they cannot.  The reasons are derived when they are first asked for.

    `resources` has the primitives and bundles.  The methods take their ids; `cib.units` has those of a group.
    """

    def __init__(self, cib: Cib, status: Status, shared: _Shared | None = None) -> None:
        self.cib, self.status, self._shared = cib, status, shared or _Shared(cib)
        self.nodes = {name: state for name, state in status.nodes.items() if state.kind != "bundle"}
        self.resources = {name: state for name, state in status.resources.items() if name in cib.resources}

    @cached_property
    def _strikes(self) -> Strikes:
        strikes = Strikes(self.nodes)
        strike_roots(self.cib, self.status, strikes, self._shared.own_reasons)
        propagate(self.cib, self.status, strikes, self._shared.dependencies)
        return strikes

    def without(self, lost: Collection[str]) -> Placement:
        """Return the placement after some nodes were lost and fenced.  Quorum is taken to stay as it is."""
        gone = frozenset(lost)

        def keep(nodes: tuple[str, ...]) -> tuple[str, ...]:
            return tuple(node for node in nodes if node not in lost)

        def leave(state: ResourceState) -> ResourceState:
            if gone.isdisjoint((*state.running_on, *state.promoted_on, *state.failed_on, *state.held_on)):
                return state
            return state._replace(
                running_on=keep(state.running_on), promoted_on=keep(state.promoted_on),
                failed_on=keep(state.failed_on), held_on=keep(state.held_on),
            )  # fmt: skip

        nodes = {
            name: NodeState(name, state.kind, state.line) if name in lost else state
            for name, state in self.status.nodes.items()
        }
        resources = {name: leave(state) for name, state in self.status.resources.items()}
        return Placement(self.cib, replace(self.status, nodes=nodes, resources=resources, lost=gone), self._shared)

    def reasons(self, resource: str) -> tuple[Reason, ...]:
        """Return all reasons of a resource, for both roles, whether or not they leave a node."""
        return tuple(self._strikes.reasons.get(resource, ()))

    def open_nodes(self, resource: str, role: str = STARTED) -> tuple[str, ...]:
        """Return the nodes that nothing found forbids."""
        return tuple(sorted(self._strikes.open_nodes(resource, role), key=natural))

    def is_blocked(self, resource: str, role: str = STARTED) -> bool:
        """Return whether the reasons leave no node."""
        return not self._strikes.open_nodes(resource, role) and bool(self._strikes.select(resource, role))

    def chain(self, resource: str, role: str = STARTED, node: str | None = None) -> tuple[Reason, ...]:
        """Return why a resource is blocked, or why it cannot be on `node`: each reason after those it follows from.

        The result is empty if that is not so.  A fact that stops several resources on the way is listed once.
        """
        if node is None and not self.is_blocked(resource, role):
            return ()
        found: dict[tuple[object, ...], Reason] = {}
        seen = {(resource, role, node)}
        stack: list[tuple[Reason | None, Iterator[Reason]]] = [(None, self._select(resource, role, node))]
        while stack:
            effect, causes = stack[-1]
            cause = next(causes, None)
            if cause is None:
                stack.pop()
                if effect is not None:
                    found.setdefault(effect.identity, effect)
                continue
            where = None if cause.kind in ("offline", "shutdown") else cause.node  # these follow from a connection
            keys = [(name, cause.after_role, where) for name in cause.after]
            stack.append((cause, iter([each for key in keys if key not in seen for each in self._select(*key)])))
            seen.update(keys)
        return tuple(found.values())

    def _select(self, resource: str, role: str, node: str | None) -> Iterator[Reason]:
        if node is None:
            return iter(self._strikes.select_decisive(resource, role))
        return (reason for reason in self._strikes.select(resource, role) if reason.node in (None, node))
