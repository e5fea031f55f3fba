"""The circumstances at the end of a bundle under which a usual recovery can do harm.  The list is closed."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.windows import MIN_ISOLATION_S, SAME_MOMENT_S
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.state.config.config_files import is_address
from pcmklog.state.config.corosync import read_corosync_configs
from pcmklog.state.config.properties import find_change, is_on, prove_fencing_disabled
from pcmklog.state.config.shared_settings import get_shared_value, read_shared_settings
from pcmklog.state.fencing.requests import FencingRow, list_spared_nodes, read_fencings
from pcmklog.state.membership.majority import find_sides, list_majority_facts
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.nodes.roster import (
    WITH_COROSYNC,
    is_last_cib_of_minority,
    list_unconfirmed,
    load_last_placement,
    map_last_states,
    name_node,
)
from pcmklog.state.nodes.run_index import find_last_run, has_pacemaker_started
from pcmklog.state.placement.history import find_input
from pcmklog.state.procedures.witnesses.corosync_files import list_file_steps, map_last_files
from pcmklog.state.replication.copies import CopySet, list_differing_copies, list_differing_in_cib
from pcmklog.state.resources.tables import index_services
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.state.sequences.failed_starts import is_file_refused
from pcmklog.state.status.status_facts import Stated
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement

KINDS = ("unfenced", "copies", "partition", "dlm", "sbd", "maintenance", "no-quorum", "nodelists", "cib-in-memory")
DLM_AGENTS = ("controld", "o2cb", "clvm", "clvmd", "lvmlockd")
CLUSTER_FILE_SYSTEMS = ("gfs2", "ocfs2")
ACCOUNTED_FOR = ("member", "no pacemaker", "broken pacemaker", "stopped", "booted")
PAIR = 2
MAX_SEPARATE_UNFENCED = 5  # more nodes are one hazard, because each step of advice can repeat every warning

MIN_REQUESTS = 3
MAX_UPTIME_S = 300.0  # a node that stays up for longer can be repaired between two resets


class Hazard(NamedTuple):
    """One hazard.  If it names `resources`, it is confined to these."""

    kind: str
    nodes: tuple[str, ...] = ()
    resources: tuple[str, ...] = ()
    copies: CopySet | None = None
    has_failed: bool = False  # a fencing of its node was tried
    is_idle: bool = False  # the nodes that are cut off, or whose votes are missing, are known to run no service
    is_looping: bool = False  # its node was fenced repeatedly, each time soon after it had returned
    is_assumed: bool = False  # the cluster has neither called its node unclean nor asked for its fencing


@once
def list_hazards(store: Store) -> list[Hazard]:
    """Return the hazards that a bundle shows, in the order of `KINDS`."""
    placement = load_last_placement(store)
    found = [*_list_configured(placement)] if placement else []
    found += (_confine(copies, placement) for copies in list_differing_copies(store))
    found += _merge_unfenced([*_list_unfenced(store)])
    found += (*_list_splits(store), *_compare_nodelists(store), *_list_unsaved(store))
    newest, change = find_input(store), find_change(store, "maintenance-mode", inf)
    if change and not is_on(change) and newest and change.ts > (newest.ts or inf):
        found = [hazard for hazard in found if hazard != Hazard("maintenance")]
    elif change and is_on(change) and Hazard("maintenance") not in found:
        found.append(Hazard("maintenance"))
    known = {hazard.kind for hazard in found}
    found += (hazard for hazard in _list_shown(store) if hazard.kind not in known)
    return sorted(found, key=lambda hazard: KINDS.index(hazard.kind))


def list_hazards_in_cib(placement: Placement) -> list[Hazard]:
    """Return the same for a CIB without logs."""
    found = [Hazard("unfenced", (node,)) for node in _list_unclean(placement)]
    found += (_confine(copies, placement) for copies in list_differing_in_cib(placement))
    found += _list_configured(placement)
    return [*found, Hazard("no-quorum")] if placement.cib.has_status and not placement.cib.has_quorum else found


def list_unseen(store: Store) -> list[str]:
    """Return the kinds of hazards that a bundle cannot rule out."""
    placement, unseen = load_last_placement(store), set()
    if placement is None:
        unseen |= {"sbd"} if _list_last_facts(store, "resource") else {"dlm", "sbd", "maintenance"}
        unseen |= {"copies"} if _may_have_copies(store) else set()
    has_status = bool(_list_last_facts(store, "node")) or (placement is not None and placement.cib.has_status)
    has_peers = sum(bool(row.has_logs) for row in store.table("node")) > 1
    if not (has_status or (has_peers and (placement is not None or not is_excerpt(store)))):
        unseen |= {"unfenced", "partition", "no-quorum"}
    if not read_corosync_configs(store, with_cman=True) or _is_edit_uncompared(store):
        unseen.add("nodelists")
    unseen -= {hazard.kind for hazard in list_hazards(store)}
    return [kind for kind in KINDS if kind in unseen]


def _may_have_copies(store: Store) -> bool:
    """Return whether a bundle without a CIB leaves open that the cluster has a promotable resource.

    Logs that begin before the start of Pacemaker on each node show every resource that has run.
    """
    services = index_services(store).values()
    if is_excerpt(store) or not services or any(service.form == "promotable" for service in services):
        return True
    runs = (find_last_run(store, node, "controller", inf) for node in map_last_states(store))
    return not all(run and run.began is not None for run in runs)


def _is_edit_uncompared(store: Store) -> bool:
    """Return whether a corosync.conf was edited in the time of the logs, and that of a running node is missing."""
    files = map_last_files(store)
    running = {node for node, state in map_last_states(store).items() if state in WITH_COROSYNC}
    return any(version.written for version in files.values()) and not running <= files.keys()


@once
def list_unsettled_settings(store: Store) -> set[str]:
    """Return the keys of `shared_settings.py` that differ between files, and new addresses that are not in use yet."""
    nodes = map_last_states(store)
    configs = (config for config in read_corosync_configs(store, with_cman=True) if config.file.node in nodes)
    files = [
        (config.is_cman, read_shared_settings(config.file))
        for config in configs
        if not is_file_refused(store, config.file)
    ]
    first = dict(reversed(files))
    keys = {
        key
        for kind, own in files
        for key in {*own, *first[kind]}
        if get_shared_value(own, key) != get_shared_value(first[kind], key) and not key.startswith("service ")
    }
    runs = (find_last_run(store, node, MESSAGING, inf) for node, state in nodes.items() if state in WITH_COROSYNC)
    oldest = min(((run and run.began) or -inf for run in runs), default=inf)
    for step in (step for step in list_file_steps(store) if step.ts > oldest):
        if step.kind == "address":
            keys.add(f"node {step.node} addresses")
        elif step.subject in ("totem.transport", "totem.cluster_name"):
            keys.add(step.subject)
    return keys


def _confine(copies: CopySet, placement: Placement | None) -> Hazard:
    """DRBD and SAP HANA name their copies otherwise than the CIB does."""
    if placement is None:
        return Hazard("copies", copies=copies)
    providers = placement.cib.list_providing(copies.software.provides) if copies.software.provides else ()
    return Hazard("copies", (), placement.cib.units(copies.resource) or tuple(own.id for own in providers), copies)


def _list_configured(placement: Placement) -> Iterator[Hazard]:
    cib = placement.cib
    primitives = [resource for resource in cib.resources.values() if resource.kind == "primitive"]
    if locking := tuple(
        resource.id
        for resource in primitives
        if resource.agent_type in DLM_AGENTS or resource.parameters.text("fstype") in CLUSTER_FILE_SYSTEMS
    ):
        yield Hazard("dlm", resources=locking)
    if cib.properties.flag("have-watchdog") or any(resource.agent.endswith("sbd") for resource in primitives):
        yield Hazard("sbd")
    if cib.properties.flag("maintenance-mode"):
        yield Hazard("maintenance")
    elif held := tuple(name for name, node in placement.nodes.items() if node.is_in_maintenance):
        yield Hazard("maintenance", held)
    elif unmanaged := tuple(
        resource.id
        for resource in primitives
        if resource.meta.flag("maintenance") or not resource.meta.flag("is-managed", default=True)
    ):
        yield Hazard("maintenance", resources=unmanaged)


def _list_last_facts(store: Store, subject: str) -> list[Stated]:
    facts = [fact for fact in list_majority_facts(store) if fact.subject == subject]
    return [fact for fact in facts if fact.snapshot == facts[-1].snapshot]


def _list_shown(store: Store) -> Iterator[Hazard]:
    """Yield what logs and status output show of the configuration."""
    resources = _list_last_facts(store, "resource")
    agents = {fact.action.rpartition(":")[2] for fact in resources}
    if store.has("dlm.*") or not agents.isdisjoint(DLM_AGENTS):
        yield Hazard("dlm")
    if store.has("sbd.*") or any(agent.endswith("sbd") for agent in agents):
        yield Hazard("sbd")
    if held := tuple(fact.name for fact in _list_last_facts(store, "node") if fact.state == "maintenance"):
        yield Hazard("maintenance", held)
    elif unmanaged := tuple(fact.name for fact in resources if fact.state in ("unmanaged", "maintenance")):
        yield Hazard("maintenance", resources=unmanaged)


def _list_unclean(placement: Placement) -> list[str]:
    nodes = placement.nodes.values() if placement.cib.has_status else ()
    return [node.name for node in nodes if node.state == "unclean" and node.kind != "guest"]


def _list_unfenced(store: Store) -> Iterator[Hazard]:
    """Yield the nodes that may still run services."""
    states, placement = map_last_states(store), load_last_placement(store)
    requests = {row.target: row for row in read_fencings(store)}
    shown = [fact.name for fact in _list_last_facts(store, "node") if fact.state == "unclean"]
    unclean = {name_node(store, node) for node in shown}
    if placement and not is_last_cib_of_minority(store):
        unclean.update(name_node(store, node) for node in _list_unclean(placement))
    for node in sorted({*states, *unclean, *requests}):
        request = requests.get(node)
        if node not in unclean and _is_lost_only_to_minority(store, node, request):
            continue
        if not _is_unfenced(store, node, request, is_unclean=node in unclean, is_in_status=node in shown):
            continue
        if states.get(node) == "member" and _has_won_race(node, requests):
            continue
        is_looping = _is_open(request) and is_in_loop(node, read_fencings(store))
        is_assumed = node not in unclean and request is None
        yield Hazard("unfenced", (node,), has_failed=_has_failed(request), is_looping=is_looping, is_assumed=is_assumed)


def _merge_unfenced(hazards: Sequence[Hazard]) -> list[Hazard]:
    """Return the hazards of single nodes, with one hazard in the place of many that have the same warning."""
    merged = [hazard for hazard in hazards if hazard.is_looping]
    others = [hazard for hazard in hazards if not hazard.is_looping]
    if len(others) <= MAX_SEPARATE_UNFENCED:
        return [*hazards]
    for is_assumed, alike in group_rows(others, "is_assumed").items():
        nodes = tuple(hazard.nodes[0] for hazard in alike)
        has_failed = any(hazard.has_failed for hazard in alike)
        merged.append(Hazard("unfenced", nodes, has_failed=has_failed, is_assumed=is_assumed))
    return merged


def _is_lost_only_to_minority(store: Store, node: str, request: FencingRow | None) -> bool:
    """Return whether a node is in the partition that has quorum, and no node of that partition wants it fenced."""
    sides = find_sides(store)
    return node in sides.majority and (request is None or request.origin not in sides.majority)


def _is_unfenced(store: Store, node: str, request: FencingRow | None, *, is_unclean: bool, is_in_status: bool) -> bool:
    """Return whether a node waits to be fenced.  An excerpt often ends before the fencing, which proves nothing."""
    state = find_node_states(store).get(node)
    absence = state.absence if state else None
    if absence and absence.rejoined is None:
        if absence.fenced is not None or node in list_spared_nodes(store):  # the cluster takes both as fenced
            return False
        is_lost = absence.booted is None and not absence.is_planned
        return _has_failed(request) or (is_lost and (is_unclean or _would_show_fencing(store)))
    if not is_unclean:
        return _has_failed(request) and absence is None and load_last_placement(store) is None
    if request is not None:
        return _is_open(request)
    return is_in_status or map_last_states(store).get(node) != "member"


def _would_show_fencing(store: Store) -> bool:
    return not is_excerpt(store) or bool(prove_fencing_disabled(store, None))


def _is_open(request: FencingRow | None) -> bool:
    return request is not None and not request.is_done and request.returned is None


def _has_failed(request: FencingRow | None) -> bool:
    return request is not None and _is_open(request) and request.outcome == "failed"


def _has_won_race(node: str, requests: Mapping[str, FencingRow]) -> bool:
    """Return whether a node has fenced another node since its own fencing was requested."""
    won = (row.ended or -inf for row in requests.values() if row.is_done and node in (row.origin, row.executor))
    return node in requests and max(won, default=-inf) >= (requests[node].wanted or inf)


def _list_splits(store: Store) -> Iterator[Hazard]:
    """Yield the nodes that run apart from the others, and that no side has the quorum."""
    states, placement = map_last_states(store), load_last_placement(store)
    policy = placement.cib.no_quorum_policy if placement else None
    running = [node for node, state in states.items() if state in WITH_COROSYNC]
    quorate = _map_last_quorum(store, running)
    apart = _list_apart(store, running, quorate)
    if apart and len(running) > 1:
        is_idle = policy == "stop" and all(quorate.get(node) is False for node in apart)
        yield Hazard("partition", (*apart,), is_idle=is_idle)
    is_unheard = bool(apart) and {*quorate} <= {*apart} < {*running}
    lacks_quorum = _is_quorum_denied(store, quorate) and not is_unheard and policy != "ignore"
    if lacks_quorum or (states and not running):
        yield Hazard("no-quorum", is_idle=_are_missing_nodes_idle(store))


def _map_last_quorum(store: Store, nodes: Sequence[str]) -> dict[str, bool]:
    """Return whether each node last had quorum, if its log shows that."""
    views = ((node, select_intervals(group_intervals(store, "quorum")[node], -inf, inf)) for node in nodes)
    return {node: own[-1].value != "no" for node, own in views if own}


def _list_apart(store: Store, running: Sequence[str], quorate: Mapping[str, bool]) -> list[str]:
    states = map_last_states(store)
    apart = [node for node in running if states[node] == "separated" and not _may_be_joining(store, node)]
    if len(apart) == len(running):  # each has lost the others
        return [node for node in apart if not quorate.get(node)] or apart[1:]
    return apart


def _is_quorum_denied(store: Store, quorate: Mapping[str, bool]) -> bool:
    """Return whether the logs, or else the status or the CIB, show that no node has quorum."""
    if find_sides(store).majority:
        return False
    if quorate:
        return not any(quorate.values())
    if facts := _list_last_facts(store, "quorum"):
        return facts[0].state == "no"
    placement = load_last_placement(store)
    return placement is not None and placement.cib.has_status and not placement.cib.has_quorum


def _may_be_joining(store: Store, node: str) -> bool:
    """Return whether a node is alone only since a boot, and the logs end too soon to show that it stays alone."""
    state, run = find_node_states(store).get(node), find_last_run(store, node, MESSAGING, inf)
    if state is None or state.absence is None or state.absence.booted is None:
        return False
    end = find_coverage(store).find_end()
    is_recent = run is not None and run.began is not None and end is not None and end - run.began < MIN_ISOLATION_S
    return state.is_waiting or is_recent


def _are_missing_nodes_idle(store: Store) -> bool:
    """Return whether every node is accounted for: it is a member, has stopped in order, has booted, or was fenced."""
    states, left = map_last_states(store), find_node_states(store)
    configured = max((len(config.nodes) for config in read_corosync_configs(store, with_cman=True)), default=0)
    if is_excerpt(store) or list_unconfirmed(store) or len(states) < max(configured, PAIR):
        return False
    for node, state in states.items():
        absence = left[node].absence if node in left else None
        has_left_safely = state == "down" and absence is not None and (absence.is_planned or absence.fenced is not None)
        if state not in ACCOUNTED_FOR and not has_left_safely:
            return False
    return True


def _compare_nodelists(store: Store) -> Iterator[Hazard]:
    """Yield the nodes on whose entries the files disagree, and those that run although a file lacks them."""
    nodes = {key.split()[1] for key in list_unsettled_settings(store) if key.startswith("node ")}
    running = {node for node, state in map_last_states(store).items() if state in WITH_COROSYNC}
    for config in read_corosync_configs(store):
        names = {name_node(store, entry.name) for entry in config.nodes}
        if not any(not name or is_address(name) for name in names) and names & running:
            nodes |= running - names
    if nodes:
        yield Hazard("nodelists", tuple(sorted(nodes)))


def list_unsaved_nodes(store: Store) -> set[str | None]:
    """Return the nodes that stopped writing the CIB, and have neither written it nor started Pacemaker since."""
    if not store.has("cib.writes_disabled"):
        return set()
    last = {event.node: event for event in store.events("cib.writes_disabled", "cib.written")}
    disabled = (event for event in last.values() if event.kind == "cib.writes_disabled")
    return {own.node for own in disabled if not has_pacemaker_started(store, own.node, (own.ts or inf) + SAME_MOMENT_S)}


def _list_unsaved(store: Store) -> Iterator[Hazard]:
    """Yield that no running node writes the CIB any more."""
    members = [node for node, state in map_last_states(store).items() if state in ("member", "separated")]
    if members and list_unsaved_nodes(store).issuperset(members):
        yield Hazard("cib-in-memory", (*members,))


def is_in_loop(node: str, fencings: Iterable[FencingRow]) -> bool:
    """Return whether the latest request to fence a node continues a loop.  A failed request ends the loop."""
    latest = [fencing for fencing in fencings if fencing.target == node][-MIN_REQUESTS:]
    if len(latest) < MIN_REQUESTS or latest[-1].outcome == "failed":
        return False
    return all(_follows_return(earlier, later) for earlier, later in pairwise(latest))


def _follows_return(earlier: FencingRow, later: FencingRow) -> bool:
    if earlier.outcome != "succeeded" or earlier.returned is None or later.wanted is None:
        return False
    return 0 <= later.wanted - earlier.returned <= MAX_UPTIME_S
