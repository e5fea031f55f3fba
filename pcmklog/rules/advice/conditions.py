"""The checks that runbooks name, against the state at the end of the logs.  hazards.toml has their words.

Some situations have a runbook of their own, which lists the general ones under `replaces` and is tried when one of them
is withheld.  `list_special_cases` chooses its form and fills its placeholders.  Its checks then decide as usual.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from fnmatch import fnmatchcase

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Goal
from pcmklog.rules.advice.environment import QDEVICE
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.interruptions import forecast_runbook, list_displaced, list_untried
from pcmklog.rules.advice.runbook import (
    FAILURE_CLEARED,
    MISSING_DAEMONS,
    PACEMAKER_RESTARTED,
    REPLACES,
    WITHOUT_CIB,
    load_runbooks,
)
from pcmklog.rules.advice.table import load_commands
from pcmklog.state.config.shared_settings import SharedSettings, get_shared_value, read_shared_settings
from pcmklog.state.hazards import DLM_AGENTS
from pcmklog.state.nodes.roster import WITH_COROSYNC, WITHOUT_COROSYNC
from pcmklog.state.placement import consequences
from pcmklog.state.placement.needs import collect_reachable, list_provided, map_successors
from pcmklog.state.procedures.unloaded_settings import UNKNOWN_SETTING
from pcmklog.state.replication.copies import CopySet, list_replicated

Announcement = Callable[[Goal, FinalState], Iterable[str]]

RELOADABLE = compile_lazily(r"totem\.(?:token\w*|consensus|join|hold|merge|max_messages|window_size)|.*config_version")
PAIR = 2
STACK_UNITS = ("corosync", "pacemaker", "cman", "openais", "heartbeat", "sbd", "dlm")

RESTORED_FILE, RESTORED_KEY = "file", "key"
POSTGRESQL_ARGUMENTS = ("owner", "database port", "data folder", "lock file", "primary address", "replication user")


def _are_all(goal: Goal, state: FinalState, *states: str) -> bool:
    return bool(goal.nodes) and all(state.nodes.get(node) in states for node in goal.nodes)


def _list_lost(state: FinalState) -> list[str]:
    return [node for hazard in state.select("unfenced") for node in hazard.nodes]


def _has_quorum(members: Collection[str], state: FinalState) -> bool:
    """Return whether nodes have the quorum by each file; the vote of a quorum device is not relied on."""
    sure = [node for node in members if node not in state.unconfirmed]
    counts = (config.has_quorum(sure, size=len(state.nodes), has_device_vote=False) for config in state.configs)
    return bool(state.configs) and all(count.is_quorate for count in counts)


def _ignores_quorum(state: FinalState) -> bool:
    return state.placement is not None and state.placement.cib.no_quorum_policy == "ignore"


def _has_fitting_files(_goal: Goal, state: FinalState) -> bool:
    return all(map(RELOADABLE.fullmatch, state.unsettled))


def _list_reloaded_settings(goal: Goal, state: FinalState) -> set[str]:
    """Return what a reload would change: the edits that the advice asks for, and those that are not loaded yet."""
    advised = {edit.partition("=")[0] for edit in f"{goal.get('edits')} {goal.get('sets')}".split()}
    return advised.union(state.unsettled, *state.unloaded.values())


def _do_files_keep_quorum(goal: Goal, state: FinalState) -> bool:
    """A cluster without quorum has none to lose, so its files are judged as they are after the advised correction."""
    if "retired-node" in goal.get("edits").split() and state.select("no-quorum"):
        return True
    corrects_votes = "quorum.expected_votes" in goal.get("edits").split()
    if corrects_votes and state.select("no-quorum"):
        removed = {"quorum.expected_votes": None, "cluster.cman.expected_votes": None}
        state = replace(state, configs=[own.with_settings(removed) if own.nodes else own for own in state.configs])
    return _has_quorum(state.running, state)


def _is_change_known(goal: Goal, state: FinalState) -> bool:
    settings = _list_reloaded_settings(goal, state)
    return bool(settings) and UNKNOWN_SETTING not in settings


def _is_change_tested(goal: Goal, state: FinalState) -> bool:
    tested = load_runbooks()[goal.name].settings
    settings = (setting for setting in _list_reloaded_settings(goal, state) if setting != UNKNOWN_SETTING)
    return all(any(fnmatchcase(setting, pattern) for pattern in tested) for setting in settings)


def _runs_nothing(goal: Goal, state: FinalState) -> bool:
    """Return whether one node is on and runs no resources, while all other running nodes form one cluster."""
    if len(goal.nodes) != 1:
        return False
    apart = {node for side in state.select("partition") for node in side.nodes}
    if apart - {goal.node} and len(state.running) > PAIR:
        return False
    if _are_all(goal, state, "stopped", "no corosync", "booted", "offline"):
        return not apart
    hosts = {node for place in state.find_places().values() if place.state == "running" for node in place.nodes}
    never_had_quorum = goal.node in state.waiting and goal.node not in hosts and not _ignores_quorum(state)
    return never_had_quorum or _is_cut_off(goal, state)


def _keeps_running_cib(goal: Goal, state: FinalState) -> bool:
    """Return whether the CIB of the running cluster stays in force.  Without quorum, either CIB may be right."""
    if goal.form == WITHOUT_CIB:
        return not state.select("no-quorum")
    return goal.node not in state.ahead


def _does_cluster_run_dlm(_goal: Goal, state: FinalState) -> bool:
    """Return whether Pacemaker manages DLM, and runs it on a member.  A DLM that systemd starts was not tested."""
    resources = state.placement.cib.resources.values() if state.placement else ()
    places = [state.find_places().get(resource.id) for resource in resources if resource.agent_type == "controld"]
    hosts = {node for place in places if place and place.state == "running" for node in place.nodes}
    return any(state.nodes.get(node) == "member" for node in hosts)


def _keeps_lockspaces(goal: Goal, state: FinalState) -> bool:
    """Return whether a cleanup only retries a resource above a lock manager that has worked on all nodes."""
    if state.placement is None or any(own != "member" for own in state.nodes.values()):
        return False
    cib, tied = state.placement.cib, state.list_tied(goal.get("resource"))
    daemons = [name for name, resource in cib.resources.items() if resource.agent_type in DLM_AGENTS]
    if not (daemons and tied) or not tied.isdisjoint(state.failed_stops):
        return False
    for name in daemons:
        if name in cib.units(goal.get("resource")) or state.placement.resources[name].failures:
            return False
        place = state.find_places().get(name)
        if place is None or not place.nodes:
            return False
        if not all(node in place.nodes or (name, node) in state.started for node in state.nodes):
            return False
    return True


def _cannot_act_alone(goal: Goal, state: FinalState) -> bool:
    may_miss_peers = any(node in state.dropped for node in goal.nodes) or not _has_fitting_files(goal, state)
    return not (may_miss_peers and _can_act_alone(goal, state))


def _has_own_address(goal: Goal, state: FinalState) -> bool:
    """Return whether no resource on another node holds an address that Corosync uses on a node that is to start."""
    entries = (entry for config in state.configs for entry in config.nodes if entry.name in goal.nodes)
    addresses = {address for entry in entries for address in entry.addresses}
    resources = state.placement.cib.resources.values() if state.placement else ()
    holders = (rsc for rsc in resources if any(value in addresses for _, value in list_provided(rsc)))
    places = (state.find_places().get(resource.id) for resource in holders)
    return not any(place and place.state == "running" and {*place.nodes} - {*goal.nodes} for place in places)


def _can_act_alone(goal: Goal, state: FinalState) -> bool:
    """Return whether a node that starts would run services without having found its peers."""
    if _are_all(goal, state, "no pacemaker") or len(state.nodes) == 1:
        return False
    eager = (config for config in state.configs if not config.waits_for_all)
    counts = (
        config.has_quorum([node], size=max(2, len(state.nodes)), has_device_vote=False, were_all_up=False)
        for config in eager
        for node in goal.nodes
    )
    return _ignores_quorum(state) or any(count.is_quorate for count in counts)


def _is_single(goal: Goal, state: FinalState) -> bool:
    resource = state.placement.cib.resources.get(goal.get("resource")) if state.placement else None
    return resource is not None and resource.kind in ("primitive", "group") and not resource.is_cloned


def _starts_lost_nodes(goal: Goal, state: FinalState) -> bool:
    return all(not hazard.has_failed and {*hazard.nodes} <= {*goal.nodes} for hazard in state.select("unfenced"))


def _are_lost_nodes_down(_goal: Goal, state: FinalState) -> bool:
    """A node that works would lose its services, and without fencing they would run twice."""
    return state.environment.may_fence and all(
        state.nodes.get(node) not in ("no corosync", *WITH_COROSYNC) for node in _list_lost(state)
    )


def _is_cut_off(goal: Goal, state: FinalState) -> bool:
    """Return whether the nodes are apart, and run nothing because they have no quorum."""
    apart = state.select("partition")
    return bool(apart and goal.nodes) and all({*side.nodes} >= {*goal.nodes} and side.is_idle for side in apart)


def _do_others_keep_quorum(goal: Goal, state: FinalState) -> bool:
    others = [node for node in state.running if node not in goal.nodes]
    if state.select("no-quorum"):  # there is none to lose; that hazard decides
        return True
    return _is_cut_off(goal, state) or (bool(others) and (_ignores_quorum(state) or _has_quorum(others, state)))


def _can_services_move(goal: Goal, state: FinalState) -> bool:
    out = [node for node, own in state.nodes.items() if own != "member" or node in state.unconfirmed]
    if state.placement is None or _is_cut_off(goal, state) or state.are_idle(goal.nodes):
        return True
    return not consequences.list_stranded(state.placement, goal.nodes, out)


def _is_unit_free(goal: Goal, state: FinalState, nodes: Collection[str] | None) -> bool:
    unit = goal.get("unit").removesuffix(".service")
    return unit not in STACK_UNITS and not (state.placement and consequences.uses_unit(state.placement, unit, nodes))


def _list_out(goal: Goal, state: FinalState) -> list[str]:
    return [node for node, own in state.nodes.items() if own not in ("member", "separated") and node not in goal.nodes]


def _do_all_nodes_run(goal: Goal, state: FinalState) -> bool:
    """The last CIB may show a node as online that is about to leave its unmanaged resources behind."""
    shown = state.placement.nodes.values() if state.placement else ()
    is_leaving = any(node.is_online and node.is_shutting_down for node in shown)
    return not (is_leaving or _list_out(goal._replace(nodes=()), state))


def _list_unseen(goal: Goal, state: FinalState) -> Collection[str]:
    """Return the absent nodes that the cluster fences once it has quorum; not those that it has seen leave."""
    if not state.select("no-quorum"):
        return ()
    placement = state.placement
    is_current = placement and state.running and placement.cib.has_status and not placement.cib.has_quorum
    shown = placement.nodes.values() if placement and is_current else ()
    clean = {node.name for node in shown if not (node.is_online or node.unclean_because)}
    return {*_list_out(goal, state)} - {*_list_lost(state)} - clean


def _list_late(goal: Goal, state: FinalState) -> Collection[str]:
    """Return the nodes that can be fenced while they start, because the first of them bring the quorum."""
    has_device = QDEVICE in state.environment.companions
    is_pair = len(state.nodes) == PAIR and not has_device and all(config.waits_for_all for config in state.configs)
    if is_pair or not goal.nodes[1:]:
        return ()
    return _list_lost(state) if state.running else goal.nodes


def _require_fencing(announcement: Announcement) -> Announcement:
    """Return an announcement that lists nobody in a cluster that cannot fence."""
    return lambda goal, state: announcement(goal, state) if state.can_fence else ()


def _list_lone(goal: Goal, state: FinalState) -> Collection[str]:
    """Return the nodes that could act alone, unless they reached their peers last time and nothing is in doubt."""
    if not _can_act_alone(goal, state):
        return ()
    if state.select("partition") or state.dropped or not _has_fitting_files(goal, state):
        return goal.nodes
    return () if {*goal.nodes} <= {*state.find_connected()} else goal.nodes


def _list_second_hosts(_goal: Goal, state: FinalState) -> Collection[str]:
    """Return the lost nodes on which a service may still run, because nothing fences them."""
    return () if state.environment.may_fence else [node for node in _list_lost(state) if node not in state.unused]


def needs_respawn(goal: Goal, state: FinalState) -> bool:
    """Return whether a restart of Pacemaker on one node could hang, and a new pacemakerd would bring its daemons up."""
    if goal.name != PACEMAKER_RESTARTED or goal.form == WITHOUT_CIB or len(goal.nodes) != 1 or state.placement is None:
        return False
    if goal.node not in state.without_attrd or goal.node not in state.given_up:
        return False
    return bool(state.get_environment(goal.node).satisfies(load_commands()["replace-pacemakerd"].default.when))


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
    copies = _find_replaced_primary(goal, state)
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


def _has_file_of_running_nodes(goal: Goal, state: FinalState) -> bool:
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


def _was_reset_by_fencing(goal: Goal, state: FinalState) -> bool:
    """Return whether one node was fenced and has lost its memory.  Fencing through the storage leaves it running."""
    if len(goal.nodes) != 1 or goal.node not in state.fenced or _may_fence_only_storage(state):
        return False
    return state.nodes.get(goal.node) in ("down", "booted")


def _may_fence_only_storage(state: FinalState) -> bool:
    """Return whether a fence device may only cut a node off from its storage, which leaves the node running."""
    resources = state.placement.cib.resources.values() if state.placement else ()
    kinds = {resource.software.fencing.get("kind") for resource in resources if resource.is_fence_device}
    return bool(state.unfencers) or "storage" in kinds


def _find_replaced_primary(goal: Goal, state: FinalState) -> CopySet | None:
    """Return the copies of a pgsql resource whose only doubtful copy is the fenced former primary of a goal."""
    differing = [hazard.copies for hazard in state.select("copies")]
    copies = differing[0] if len(differing) == 1 else None
    if copies is None or state.placement is None or _may_fence_only_storage(state):
        return None
    if goal.get(REPLACES) == FAILURE_CLEARED:
        has_rejoined = goal.node in state.fenced and state.nodes.get(goal.node) == "member"
        if not has_rejoined or goal.get("resource") != copies.resource:
            return None
    elif not _was_reset_by_fencing(goal, state):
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


CHECKS: Mapping[str, Callable[[Goal, FinalState], bool]] = {
    "always": lambda _goal, _state: True,
    "is-out": lambda goal, state: _are_all(goal, state, *WITHOUT_COROSYNC),
    "lacks-pacemaker": lambda goal, state: _are_all(goal, state, "no pacemaker", *WITHOUT_COROSYNC),
    "has-broken-pacemaker": lambda goal, state: _are_all(goal, state, "broken pacemaker"),
    "lacks-plugin-children": lambda goal, state: (
        (goal.form == "pacemaker" or _are_all(goal, state, "no pacemaker"))
        and not _are_all(goal, state, *WITHOUT_COROSYNC)
        and (goal.get("stack") or state.get_environment(goal.node).facts.get("stack")) == "plugin-v0"
    ),
    "cannot-act-alone": _cannot_act_alone,
    "has-own-address": _has_own_address,
    "has-no-newer-cib": lambda goal, state: {*goal.nodes}.isdisjoint(state.ahead),
    "starts-lost-nodes": _starts_lost_nodes,
    "lost-nodes-are-down": _are_lost_nodes_down,
    "is-cut-off": lambda goal, state: _is_cut_off(goal, state) or state.are_idle(goal.nodes),
    "runs-no-stray": lambda goal, state: all(stray.node not in goal.nodes for stray in state.list_strays()),
    "has-attrd": lambda goal, state: {*goal.nodes}.isdisjoint(state.without_attrd) or needs_respawn(goal, state),
    "others-keep-quorum": _do_others_keep_quorum,
    "services-can-move": _can_services_move,
    "would-rejoin": lambda goal, state: _is_cut_off(goal, state) or _has_fitting_files(goal, state),
    "files-keep-quorum": _do_files_keep_quorum,
    "files-can-be-reloaded": _has_fitting_files,
    "change-is-known": _is_change_known,
    "change-is-tested": _is_change_tested,
    "gets-running-files": _has_file_of_running_nodes,
    "runs-nothing": _runs_nothing,
    "waits-for-peers": lambda goal, state: not _can_act_alone(goal, state),
    "keeps-running-cib": _keeps_running_cib,
    "was-reset-by-fencing": _was_reset_by_fencing,
    "cluster-runs-dlm": _does_cluster_run_dlm,
    "keeps-lockspaces": _keeps_lockspaces,
    "is-replaced-primary": lambda goal, state: _find_replaced_primary(goal, state) is not None,
    "all-nodes-run": _do_all_nodes_run,
    "nothing-is-stopped-if-managed": lambda goal, state: (
        not (state.placement and consequences.find_harm_if_managed(state.placement, goal.get("resource")))
    ),
    "takes-nothing": lambda goal, state: not state.list_taken([goal.get("resource")]),
    "resource-is-single": _is_single,
    "unit-is-no-resource": lambda goal, state: _is_unit_free(goal, state, None),
    "unit-serves-no-resource": lambda goal, state: _is_unit_free(goal, state, goal.nodes),
}
ANNOUNCEMENTS: Mapping[str, Announcement] = {
    "moves": lambda goal, state: forecast_runbook(goal, state).services,
    "stops": list_displaced,
    "restarts": lambda goal, state: (
        collect_reachable(map_successors(state.placement.cib), goal.get("resource")) if state.placement else ()
    ),
    "resync": lambda _, state: list_replicated(state.placement.cib) if state.placement else (),
    "first-start": list_untried,
    "checks": lambda goal, _: [goal.get("resource") or "the services"],
    "lone-start": _list_lone,
    "startup-fencing": _require_fencing(_list_unseen),
    "late-fencing": _require_fencing(_list_late),
    "unclean-stop": _require_fencing(lambda goal, _: () if goal.form == MISSING_DAEMONS else goal.nodes),
    "second-copies": _list_second_hosts,
    "fencing": lambda _, state: _list_lost(state),
}
"""Each gives the resources or nodes that a runbook may hit."""
