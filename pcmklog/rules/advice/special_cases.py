"""Recognise the situations that have a runbook of their own, which is tried when the general one is withheld.

Such a runbook lists the general ones under `replaces`.  This module chooses its form and fills its placeholders.  Its
conditions and hazards then decide whether it is given, as for any other runbook.
"""

from collections.abc import Callable, Iterator, Mapping

from pcmklog.model import Goal
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.runbook import FAILURE_CLEARED, REPLACES, WITHOUT_CIB, load_runbooks
from pcmklog.state.config.shared_settings import SharedSettings, get_shared_value, read_shared_settings
from pcmklog.state.nodes.roster import WITHOUT_COROSYNC
from pcmklog.state.replication.copies import CopySet

RESTORED_FILE, RESTORED_KEY = "file", "key"
POSTGRESQL_ARGUMENTS = ("owner", "database port", "data folder", "lock file", "primary address", "replication user")


def list_special_cases(goal: Goal, state: FinalState) -> Iterator[Goal]:
    """Yield the goals of the runbooks that could take the place of a withheld one.  Each was tested for one node."""
    if goal.name == FAILURE_CLEARED and not goal.nodes:
        goal = goal._replace(nodes=tuple(_list_former_primaries(goal.get("resource"), state)))
    if len(goal.nodes) != 1 or state.get_environment(goal.node).facts.get("stack") != "corosync":
        return
    for name, book in load_runbooks().items():
        if goal.name in book.replaces:
            values = (*goal.values, (REPLACES, goal.name))
            yield _FITTERS[name](Goal(name, goal.nodes, values=values), state)


def _list_former_primaries(resource: str, state: FinalState) -> Iterator[str]:
    for hazard in state.select("copies"):
        if hazard.copies and hazard.copies.resource == resource:
            yield from (copy.node for copy in hazard.copies.rivals)


def _fit_restored_files(goal: Goal, state: FinalState) -> Goal:
    if state.nodes.get(goal.node) in WITHOUT_COROSYNC:
        return goal._replace(form="start")
    # Pacemaker records other node ids and names in its CIB, which raises the version of that CIB.
    has_other_nodes = any(key.startswith("node ") and key.endswith(" nodeid") for key in state.unsettled)
    if has_other_nodes or goal.node in state.ahead:
        return goal._replace(form=WITHOUT_CIB)
    return goal


def _fit_dlm(goal: Goal, state: FinalState) -> Goal:
    peer = next((node for node, own in state.nodes.items() if own == "member"), "")
    return goal._replace(values=(*goal.values, ("peer", peer)))


def _fit_former_primary(goal: Goal, state: FinalState) -> Goal:
    copies = find_replaced_primary(goal, state)
    if copies is None:
        return goal
    values = {**copies.arguments, "resource": copies.resource, "primary": copies.writers[0].node}
    form = "joined" if state.nodes.get(goal.node) == "member" else "default"
    return goal._replace(form=form, values=(*goal.values, *values.items()))


_FITTERS: Mapping[str, Callable[[Goal, FinalState], Goal]] = {
    "node-rejoined": _fit_restored_files,
    "node-runs-with-dlm": _fit_dlm,
    "former-primary-rejoined": _fit_former_primary,
}


def has_file_of_running_nodes(goal: Goal, state: FinalState) -> bool:
    """Return whether a node will have the corosync.conf that all others run with, after the repair of its goal."""
    others = [node for node in state.running if node != goal.node]
    files = {config.file.node: config.file for config in state.configs if not config.is_cman}
    source = goal.get("source") if goal.get("restored") == RESTORED_FILE else goal.node
    if not others or not {source, *others} <= files.keys() or any(state.unloaded.get(node) for node in others):
        return False
    if goal.get("restored") == RESTORED_FILE and source not in others:
        return False
    restored = read_shared_settings(files[source])
    names = {key.split()[1] for key in restored if key.startswith("node ")}
    if len(names) < len(state.nodes) or files[source].get("totem.nodeid"):
        return False
    if any(_differ(read_shared_settings(file), restored) for node, file in files.items() if node != goal.node):
        return False
    return goal.get("restored") in (RESTORED_FILE, RESTORED_KEY)


def _differ(one: SharedSettings, other: SharedSettings) -> bool:
    return any(get_shared_value(one, key) != get_shared_value(other, key) for key in {*one, *other})


def was_reset_by_fencing(goal: Goal, state: FinalState) -> bool:
    """Return whether one node was fenced and has lost its memory.  Fencing through the storage leaves it running."""
    if len(goal.nodes) != 1 or goal.node not in state.fenced or _may_fence_only_storage(state):
        return False
    return state.nodes.get(goal.node) in ("down", "booted")


def _may_fence_only_storage(state: FinalState) -> bool:
    """Return whether a fence device may only cut a node off from its storage, which leaves the node running."""
    resources = state.placement.cib.resources.values() if state.placement else ()
    kinds = {resource.software.fencing.get("kind") for resource in resources if resource.is_fence_device}
    return bool(state.unfencers) or "storage" in kinds


def find_replaced_primary(goal: Goal, state: FinalState) -> CopySet | None:
    """Return the copies of a pgsql resource whose only doubtful copy is the fenced former primary of a goal."""
    differing = [hazard.copies for hazard in state.select("copies")]
    copies = differing[0] if len(differing) == 1 else None
    if copies is None or state.placement is None or _may_fence_only_storage(state):
        return None
    if goal.get(REPLACES) == FAILURE_CLEARED:
        has_rejoined = goal.node in state.fenced and state.nodes.get(goal.node) == "member"
        if not has_rejoined or goal.get("resource") != copies.resource:
            return None
    elif not was_reset_by_fencing(goal, state):
        return None
    resource = state.placement.cib.resources.get(copies.resource)
    if (
        resource is None
        or resource.agent != "ocf:heartbeat:pgsql"
        or not all(map(copies.arguments.get, POSTGRESQL_ARGUMENTS))
    ):
        return None
    standings = {copy.node: copy.standing for copy in copies.copies if copy.standing != "secondary"}
    if standings.pop(goal.node, None) != "former primary" or [*standings.values()] != ["primary"]:
        return None
    return copies if all(state.nodes.get(node) == "member" for node in standings) else None
