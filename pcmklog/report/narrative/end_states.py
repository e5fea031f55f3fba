"""Word the state of single services and nodes at the end of the logs."""

from collections.abc import Iterable, Iterator, Sequence
from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims.observed import EndState, NodeEndState, ServiceEndState
from pcmklog.report.narrative.prose import compose, list_names, make_sentence, spell
from pcmklog.report.narrative.types import Prose
from pcmklog.words import NOBODY

Clause = tuple[str, str, dict[str, str | Sequence[str]]]
"""A name, a predicate and its values, such as ``("web", "<is> running on `<nodes>`", {"nodes": ["a"]})``."""
MAX_CLAUSES = 6  # on services, and as many on nodes
MAX_NAMES = 12
# The predicates for services that run on no node.
FATES = {
    "down": "<is> not running",
    "unpromoted": "<has> no promoted instance",
    "stopped": "<has> been stopped cleanly",
    "removed": "<has> been removed from the configuration",
}
# The predicates for nodes that no incident affected.
UNCONCERNED = {
    "stopped": "<is> no longer running the cluster software",
    "down": "<is> shut down",
    "offline": "<is> offline",
    "pending": "<is> still pending, and <has> not finished joining the cluster",
}


def group_clauses(states: Iterable[Clause], most: int = MAX_CLAUSES) -> Iterator[Prose]:
    """Yield one clause for all names that have the same template and values."""
    alike: dict[str, tuple[str, dict[str, str | Sequence[str]], list[str]]] = {}
    for name, template, values in states:
        alike.setdefault(repr((template, values)), (template, values, []))[2].append(name)
    groups = [*alike.values()]
    for template, values, names in groups[:most]:
        if names == [NOBODY]:
            yield compose(f"this node {template}", values | conjugate(names))
            continue
        yield compose(f"<names> {template}", values | conjugate(names), names=list_names(names, MAX_NAMES))
    if rest := [name for _, _, names in groups[most:] for name in names]:
        yield compose("the JSON report has the state of `<names>`", names=rest)


def conjugate(names: Sequence[str]) -> dict[str, str]:
    """Return the values of the placeholders `<is>` and `<has>` for a subject with these names."""
    return {"is": "are", "has": "have"} if len(set(names)) > 1 else {"is": "is", "has": "has"}


def list_affected_services(states: Sequence[ServiceEndState]) -> Iterator[Clause]:
    """Yield a clause for each service whose state is known."""
    for state in states:
        place = state.place
        values: dict[str, str | Sequence[str]] = {"nodes": place.nodes, "promoted": place.promoted}
        if state.may_run_on:
            yield state.name, "<is> blocked and possibly still running on `<node>`", {"node": state.may_run_on}
        elif state.second_copy_on:
            template = "<is> running on `<nodes>` and possibly also on `<node>`"
            yield state.name, template, values | {"node": state.second_copy_on}
        elif place.promoted:
            yield state.name, "<is> promoted on `<promoted>`", {"promoted": place.promoted}
        elif place.nodes:
            role = " without a promoted instance" if place.state == "unpromoted" else ""
            yield state.name, f"<is> running on `<nodes>`{role}", values
        elif place.state in FATES:
            yield state.name, FATES[place.state], {}


def name_node_state(claim: NodeEndState) -> str:
    """Return the predicate for a node that an incident hit; nothing if it is an ordinary member again."""
    state = claim.state
    if state.state == "broken pacemaker":
        return "<is> running without `<daemon>`" if state.lacks else "<is> running Corosync but no working Pacemaker"
    if state.state == "no corosync" or (claim.has_failed and state.state == "stopped"):
        return "<is> not running Corosync"
    if state.state == "no pacemaker":
        return "<is> running Corosync but not Pacemaker"
    absence = state.absence
    has_booted_before_fencing = absence and coalesce(absence.booted, inf) < coalesce(absence.fenced, -inf)
    if state.state == "booted" and has_booted_before_fencing:
        return "booted before the fencing was confirmed, and <is> out of the cluster"
    if state.is_waiting:
        return "<is> waiting for the other nodes without quorum"
    only_corosync_seen = "<has> rejoined with Corosync, although the logs do not show Pacemaker working there"
    return {
        "member": only_corosync_seen if state.is_pacemaker_unseen else "",
        "booted": "<has> booted but <has> not rejoined the cluster",
        "separated": "<is> running but <has> not rejoined the other nodes",
        "stopped": UNCONCERNED["stopped"],
        "down": "<has> not rejoined the cluster",
    }.get(state.state, "")


def describe_end_states(states: Sequence[EndState]) -> list[str]:
    """Return plain sentences on all of these states.  Services or nodes in the same state share a sentence."""
    services = (_make_service_clause(state) for state in states if isinstance(state, ServiceEndState))
    nodes = (make_node_clause(state) for state in states if isinstance(state, NodeEndState))
    clauses = (*group_clauses(services, len(states)), *group_clauses(nodes, len(states)))
    return [spell(make_sentence(clause)) for clause in clauses]


def _make_service_clause(state: ServiceEndState) -> Clause:
    return next(list_affected_services([state]), (state.name, "may or may not be running", {}))


def make_node_clause(claim: NodeEndState) -> Clause:
    """Return the clause for a node that an incident hit."""
    template = name_node_state(claim) or "<has> rejoined the cluster"
    return claim.name, template, {"daemon": claim.state.lacks} if "<daemon>" in template else {}
