"""What would have no place left if one node failed."""

from typing import NamedTuple

from pcmklog.parsers.cib.values import PROMOTED, STARTED
from pcmklog.rules.checks.fenceable import Answer, judge_fencing, keeps_quorum
from pcmklog.rules.checks.setup import Setup
from pcmklog.state.placement.explain import Placement, Reason
from pcmklog.state.resources.blocked import list_blocked
from pcmklog.words import natural


class Stranded(NamedTuple):
    """Resources that have no node left for a role, all for the same root reasons."""

    resources: tuple[str, ...]
    role: str
    reasons: tuple[Reason, ...]


class Failover(NamedTuple):
    """The consequences of the loss of a node; without a node, what has no place even now."""

    node: str | None
    stranded: tuple[Stranded, ...]
    loses_quorum: bool = False
    fencing: Answer | None = None


def simulate_losses(setup: Setup) -> list[Failover]:
    """Return what has no place now, then what the loss of each online node would add; nothing without a CIB."""
    if (now := setup.placement) is None:
        return []
    blocked = set(list_blocked(now))
    online = sorted((name for name, state in now.nodes.items() if state.is_online), key=natural)
    voters = [name for name in online if now.nodes[name].kind == "cluster"]
    results = [Failover(None, _group(now, set(), None))]
    for node in online:
        left = [name for name in voters if name != node]
        answer = judge_fencing(setup, node, voters) if left else Answer("blocked", "no other node is online")
        held = _hold(now, node, answer, blocked) if left and answer.outcome == "blocked" else ()
        known = blocked | {
            (name, role) for group in held for name in group.resources for role in (group.role, PROMOTED)
        }
        is_minority = node in voters and keeps_quorum(setup, left) is False and now.cib.no_quorum_policy != "ignore"
        results.append(Failover(node, (*held, *_group(now.without([node]), known, node)), is_minority, answer))
    return results


def _hold(now: Placement, node: str, answer: Answer, known: set[tuple[str, str]]) -> tuple[Stranded, ...]:
    """Return what waits for the fencing of a node: what is active there, or without a status what may be."""
    held: dict[str, list[str]] = {STARTED: [], PROMOTED: []}
    for name, state in now.resources.items():
        resource = now.cib.resources[name]
        if (
            resource.is_fence_device
            or resource.is_connection
            or resource.meta.text("requires") in ("nothing", "quorum")
        ):
            continue
        for role, hosts in ((STARTED, state.running_on), (PROMOTED, state.promoted_on)):
            if now.cib.has_status:
                is_held = hosts == (node,) and (name, role) not in known
            else:
                is_single = state.is_promotable if role == PROMOTED else not resource.is_cloned
                is_held = is_single and node in now.open_nodes(name, role)
            if is_held:
                held[role].append(name)
                break
    reason = Reason("fencing", "", node, answer.ids, f"{node} cannot be fenced")
    return tuple(Stranded(tuple(names), role, (reason,)) for role, names in held.items() if names)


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
