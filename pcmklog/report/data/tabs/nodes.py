"""The nodes for the tab Nodes: the state of each at the end of the logs, and its entries of the timeline."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.incidents.claims.observed import NodeEndState
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report.data.tabs.events import ClusterEvent, list_concerned_nodes, make_selection, unfold
from pcmklog.report.data.tabs.types import Mood, NodeLoss, NodeTab
from pcmklog.state.membership.retired import find_retired_nodes
from pcmklog.state.nodes.presence import NodeState, find_node_states, is_being_fenced
from pcmklog.state.nodes.roster import list_standby_nodes, map_last_states
from pcmklog.state.nodes.run_index import find_last_run, find_running_pacemaker
from pcmklog.state.online import NodeStatus, find_node_statuses
from pcmklog.state.resources.places import find_places
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING
from pcmklog.state.status.observations import list_observations
from pcmklog.store import Store
from pcmklog.words import format_iso, natural

Condition = tuple[str, Mood]
NOT_KNOWN: Condition = ("state not known", "quiet")
CONDITIONS: dict[str, Condition] = {
    "no pacemaker": ("Pacemaker not running", "bad"),
    "broken pacemaker": ("Pacemaker not working", "bad"),
    "booted": ("booted, but not in the cluster", "bad"),
    "separated": ("running without the other nodes", "bad"),
    "stopped": ("cluster software stopped", "quiet"),
    "no corosync": ("Corosync not running", "bad"),
    "down": ("not in the cluster", "bad"),
    "offline": ("offline", "bad"),
}
"""The words for the states of `state/nodes/roster.py`, other than that of a member."""
LOSSES = {"node-lost": "Lost by the other nodes", "host-down": "Went down without a shutdown"}
FENCED = "Fenced"


def list_node_tabs(store: Store, events: Sequence[ClusterEvent], reports: Sequence[IncidentReport]) -> list[NodeTab]:
    """Return the nodes of one cluster, given its events and its incidents."""
    by_node: dict[str, list[ClusterEvent]] = defaultdict(list)
    for event in events:
        for node in list_concerned_nodes(event.entry):
            by_node[node].append(event)
    claims = {claim.name: claim for report in reports for claim in report.state if isinstance(claim, NodeEndState)}
    statuses = find_node_statuses(store, inf, list_observations(store))
    names = {*map_last_states(store), *(node.name for node in store.table("node"))}
    tabs: list[NodeTab] = []
    for name in sorted(names, key=natural):
        state, mood = _describe_node(store, name, claims.get(name), statuses.get(name, NodeStatus("unknown")))
        losses = [*_list_losses(by_node[name])]
        tabs.append(
            {"name": name, "state": state, "mood": mood, "losses": losses, "events": make_selection(by_node[name])}
        )
    return tabs


def _describe_node(store: Store, name: str, claim: NodeEndState | None, status: NodeStatus) -> Condition:
    """Return the state of a node.  Only the `claim` of an incident knows of a fault that has kept the node out."""
    if name in find_retired_nodes(store):
        return "removed from the cluster", "quiet"
    presence = find_node_states(store).get(name, NodeState(name, "member"))
    has_failed = claim is not None and claim.has_failed
    state = claim.state.state if claim and has_failed else map_last_states(store).get(name, presence.state)
    if state == "member":
        return ("being fenced", "bad") if is_being_fenced(store, presence) else _describe_member(store, name, status)
    words, mood = CONDITIONS.get(state, NOT_KNOWN)
    if has_failed:
        return words, "bad"
    if state == "down" and (presence.absence is None or presence.absence.is_planned):
        return "shut down", "quiet"
    last_run = find_last_run(store, name, MCP, inf)
    if state == "no pacemaker" and last_run and last_run.how == "stopped":
        return "Pacemaker stopped", "quiet"
    return words, mood


def _describe_member(store: Store, name: str, status: NodeStatus) -> Condition:
    """Return the state of a node that was not seen to leave.  The node is online only if its Pacemaker is seen."""
    if status.status == "offline":
        return CONDITIONS["offline"]
    pacemaker = find_running_pacemaker(store, name, MCP) or find_running_pacemaker(store, name)
    if pacemaker and pacemaker.stopping is not None:
        return "shutdown not finished", "quiet"
    if status.status == "online" or _runs_resources(store, name):
        return ("in standby mode", "quiet") if name in list_standby_nodes(store) else ("online", "ok")
    if pacemaker:
        return "Pacemaker running, but not seen to join", "quiet"
    messaging = find_last_run(store, name, MESSAGING, inf)
    if messaging and messaging.how == "running":
        return "Corosync running, Pacemaker not seen", "quiet"
    return NOT_KNOWN


def _runs_resources(store: Store, name: str) -> bool:
    """Return whether a member runs a resource in the end, which shows that a node without its own logs is online."""
    return any(name in place.nodes for place in find_places(store).values())


def _list_losses(events: Sequence[ClusterEvent]) -> Iterator[NodeLoss]:
    by_label: dict[str | None, list[float]] = defaultdict(list)
    for entry in unfold(events):
        by_label[FENCED if entry.is_fencing else LOSSES.get(entry.kind)].append(entry.ts)
    for label in (FENCED, *LOSSES.values()):
        if moments := by_label[label]:
            first, last = format_iso(min(moments)), format_iso(max(moments))
            yield {"label": label, "count": len(moments), "first": first or "", "last": last or ""}
