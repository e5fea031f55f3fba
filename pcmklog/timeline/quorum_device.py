"""The entries about a quorum device or quorum disk that was lost."""

from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DYING_S, ROUNDING_S, SURVIVAL_S
from pcmklog.database.near import TimeIndex
from pcmklog.model import DatedEvent, Event
from pcmklog.state.episodes import group_episodes
from pcmklog.state.membership.member_losses import PlannedStops, read_planned_stops
from pcmklog.state.membership.members import map_node_ids
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Details, Entry, cite_episode

RECONNECT_GAP_S = 120.0  # a longer pause ends a series of attempts to reach the device
DAEMONS = ("corosync-qdevice", "qdiskd")
LOSS_KINDS = (
    "qdevice.echo_missed", "qdevice.connect_failed", "qdevice.disconnected", "qdevice.algorithm_failed",
    "quorum.device_lost", "qdisk.failed", "qdisk.hung", "qdisk.rebooting", "qdisk.score_low",
    "qdevice.votequorum_failed", "qdevice.server_error", "qdevice.heuristics_failed", "qdevice.configuration_wrong",
)  # fmt: skip
AROUND_IPV4 = compile_lazily(r"^::ffff:|:\d+$")  # the prefix and the port in "::ffff:192.0.2.1:40312"


def list_device_entries(store: Store) -> Iterator[Entry]:
    """Yield the losses of the device, as the members, the quorum disk's master or the server logged them."""
    yield from _list_losses(store)
    yield from _list_evictions(store)
    yield from _list_silent_clients(store)


def _list_losses(store: Store) -> Iterator[Entry]:
    complaints = [event for event in store.dated_events(*LOSS_KINDS, "unit.main_exited") if _reports_loss(event)]
    if not complaints:
        return
    stops = read_planned_stops(store)
    errors = TimeIndex(
        event for event in store.events("qdevice.failed", "qdisk.heuristic_failed") if event.daemon in DAEMONS
    )
    unplanned = (event for event in complaints if not _is_of_shutdown(store, event, stops))
    for node, events in group_episodes(unplanned, RECONNECT_GAP_S):
        first, error = events[0], None
        if first.kind in ("unit.main_exited", "qdisk.score_low"):  # these lines do not say what went wrong
            error = errors.first(node, first.ts - DYING_S, first.ts)
        details = Details(
            device="quorum disk" if first.kind.startswith("qdisk") else "quorum device",
            reason=(error or first).text.split(" | ")[0].rstrip("."),
            occurrences=sum(event.text == first.text for event in events),  # the other lines are attempts to reconnect
        )
        yield cite_episode("device-lost", node, events, details).add_support(error.id if error else None)


def _reports_loss(event: Event) -> bool:
    if event.kind == "qdevice.algorithm_failed":
        return event.daemon != "corosync-qnetd"  # the server logs this about a client, and has lost nothing
    if event.kind == "unit.main_exited":
        has_failed = event.fields.get("status", "").partition("/")[0] != "0"
        return has_failed and event.fields.get("unit", "").startswith(DAEMONS)
    return True


def _is_of_shutdown(store: Store, event: DatedEvent, stops: PlannedStops) -> bool:
    """Return whether the device's daemon complained only because its node was leaving the cluster."""
    node, ts = event.node or "", event.ts
    # systemd stops the daemon together with Pacemaker, well before Corosync.  That ends the worker of the heuristics.
    if event.kind == "qdevice.heuristics_failed" and find_shutdown(store, node, ts + ROUNDING_S, slack_s=ROUNDING_S):
        return True
    # The bundle may have systemd's line about the stop, but none from Corosync.
    return stops.was_stopping(node, ts, before=SURVIVAL_S) or _index_unit_stops(store).has(node, ts - SURVIVAL_S, ts)


@once
def _index_unit_stops(store: Store) -> TimeIndex:
    return TimeIndex(event for event in store.events("unit.stopping") if "Corosync Cluster" in event.text)


def _list_evictions(store: Store) -> Iterator[Entry]:
    """Yield the nodes that no longer wrote to the quorum disk, according to the qdiskd of another node."""
    reports = {event.id: event for event in store.events("qdisk.evicted") if event.node and event.fields.get("nodeid")}
    by_evicted = (event._replace(node=_name_node(store, event.fields["nodeid"])) for event in reports.values())
    for node, events in group_episodes(by_evicted, RECONNECT_GAP_S):
        yield cite_episode("disk-evicted", node, events, Details(peer=reports[events[0].id].node or ""))


def _name_node(store: Store, nodeid: str) -> str:
    return map_node_ids(store).get(nodeid, f"node {nodeid}")


def _list_silent_clients(store: Store) -> Iterator[Entry]:
    """Yield the timeouts that the device's server logged, unless the members' own logs show what happened."""
    timeouts = store.dated_events("qdevice.client_timed_out")
    if not timeouts or store.one("select 1 from event where role = 'messaging' limit 1"):
        return
    for server, events in group_episodes(timeouts, RECONNECT_GAP_S):
        clients = dict.fromkeys(AROUND_IPV4.sub("", event.fields.get("client", "")) for event in events)
        yield cite_episode("device-timed-out", server, events, Details(nodes=tuple(clients)))
