"""What would have no place left if one node failed."""

from __future__ import annotations

from typing import NamedTuple

from pcmklog.checks.setup import Setup, UndecidedError
from pcmklog.placement.explain import Placement, Reason
from pcmklog.state.blocked import list_blocked
from pcmklog.words import natural

SPECIAL_VOTES = ("quorum.two_node", "quorum.auto_tie_breaker", "quorum.expected_votes")


class Stranded(NamedTuple):
    """Resources that one set of root reasons leaves no node for a role."""

    resources: tuple[str, ...]
    role: str
    reasons: tuple[Reason, ...]


class Failover(NamedTuple):
    """The consequences of the loss of a node; without a node, what has no place even now."""

    node: str | None
    stranded: tuple[Stranded, ...]
    loses_quorum: bool = False


def simulate_losses(setup: Setup) -> list[Failover]:
    """Return what has no place now, then what the loss of each online node would add; nothing without a CIB."""
    if (now := setup.placement) is None:
        return []
    blocked = set(list_blocked(now))
    online = sorted((name for name, state in now.nodes.items() if state.is_online), key=natural)
    voters = [name for name in online if now.nodes[name].kind == "cluster"]
    is_last = _is_minority(setup, len(voters) - 1)
    results = [Failover(None, _group(now, set(), None))]
    results += (Failover(n, _group(now.without([n]), blocked, n), is_last and n in voters) for n in online)
    return results


def _group(placement: Placement, known: set[tuple[str, str]], lost: str | None) -> tuple[Stranded, ...]:
    """Return what is blocked and not `known`, by its root reasons; the loss of the node goes without saying."""
    groups: dict[tuple[object, ...], tuple[list[str], str, tuple[Reason, ...]]] = {}
    for name, role in list_blocked(placement):
        if (name, role) not in known:
            roots = tuple(
                one for one in placement.chain(name, role) if not one.after and (not lost or one.node != lost)
            )
            groups.setdefault((role, frozenset(one.identity for one in roots)), ([], role, roots))[0].append(name)
    return tuple(Stranded(tuple(names), role, roots) for names, role, roots in groups.values())


def _is_minority(setup: Setup, left: int) -> bool:
    """Return whether so many nodes have no quorum, in a cluster with one vote each and no exception from that."""
    try:
        settings = {path for path, row in setup.corosync.items() if row.value != "0"}
    except UndecidedError:
        return False
    is_plain = "quorum.provider" in settings and not setup.has_qdevice and settings.isdisjoint(SPECIAL_VOTES)
    is_equal = all(row.value == "1" for path, row in setup.corosync.items() if path.endswith(".quorum_votes"))
    return is_plain and is_equal and setup.cib.no_quorum_policy != "ignore" and 2 * left <= len(setup.cluster_nodes)
