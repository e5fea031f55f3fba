"""The entries about faults of the cluster network, other than the failure of a link."""

from collections.abc import Iterator, Sequence

from pcmklog.common.windows import BURST_GAP_S, SAME_MOMENT_S, TRAILING_LINES_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows, make_row
from pcmklog.model import DatedEvent
from pcmklog.state.episodes import group_episodes
from pcmklog.state.membership.links import LINKS_FALL_S, name_other_end
from pcmklog.state.membership.member_losses import read_planned_stops
from pcmklog.state.virtual_time import fill_in_times
from pcmklog.store import Store
from pcmklog.timeline.entry import Details, Entry, cite_episode
from pcmklog.timeline.links import index_ring_failures

CARD_TO_TOKEN_S = 60.0  # in which the token times out after the interface of the cluster network has gone down
EXPLAINS_MISSING_LINKS = (
    "knet.link_down", "knet.link_configured", "totem.link_configured", "totem.link_configuring", "corosync.started",
    "totem.interface_up", "totem.transport", "corosync.engine_loaded", "corosync.watchdog_disabled",
    "corosync.resource_missing", "corosync.memory_not_locked", "corosync.unloading", "corosync.stopped_by_admin",
    "quorum.waiting_for_all", "corosync.reload_requested",
)  # fmt: skip
"""The events of a failed link, a startup, a reload or a shutdown.  knet logs `has no active links` in all of these."""
HAS_HAD_PEERS = ("knet.link_up", "totem.token_late", "totem.token_lost", "totem.left_without_leave", "quorum.lost")


def list_network_entries(store: Store, links: Sequence[Entry]) -> Iterator[Entry]:
    """Yield the entries about interfaces, unusable links and ping nodes; `links` are the entries of the links."""
    unbound = [*_list_unbound_interfaces(store)]
    yield from unbound
    yield from _list_unplugged_cards(store, [*links, *unbound])
    yield from _list_unusable_links(store)
    yield from _list_unreached_peers(store)
    yield from _list_ping_failures(store)


def _list_unbound_interfaces(store: Store) -> Iterator[Entry]:
    """Yield Corosync's reports that its interface is down.  During the node's shutdown, that is routine."""
    for event in fill_in_times(store.events("totem.interface_down")):
        is_routine = read_planned_stops(store).was_stopping(event.node or "", event.ts)
        yield Entry(event.ts, "interface-down", event.node, (event.id,), is_routine=is_routine)


def _list_unplugged_cards(store: Store, others: Sequence[Entry]) -> Iterator[Entry]:
    """Yield the interfaces that the kernel reported down just before the ring failed, if Corosync names no link."""
    cards = [event for event in store.dated_events("kernel.link_down") if _precedes_ring_failure(store, event)]
    failures = TimeIndex(
        make_row(id=0, node=node, ts=entry.ts)
        for entry in others
        if entry.kind != "link-up" and not entry.is_routine
        for node in (entry.node, *entry.details.nodes)
    )
    for node, events in group_episodes(cards, CARD_TO_TOKEN_S):
        ts = events[0].ts
        if not failures.has(node, ts - LINKS_FALL_S, ts + LINKS_FALL_S):
            yield cite_episode("card-down", node, events, Details(device=events[0].fields.get("interface", "")))


def _precedes_ring_failure(store: Store, event: DatedEvent) -> bool:
    since, until = event.ts - SAME_MOMENT_S, event.ts + CARD_TO_TOKEN_S
    return any(index_ring_failures(store).has(node.name, since, until) for node in store.table("node"))


def _list_unusable_links(store: Store) -> Iterator[Entry]:
    """Yield the nodes on which knet found no packet size for a link.  A single failed attempt is normal."""
    for node, events in group_rows(fill_in_times(store.events("knet.mtu_suspect")), "node").items():
        if len(events) > 1 or "MTU misconfiguration" in events[0].text:
            yield cite_episode("mtu-unknown", node, events, _name_peers(store, events))


def _list_unreached_peers(store: Store) -> Iterator[Entry]:
    """Yield the reports that no link reaches a peer, if they are all that a node's log says about its links."""
    for node, reports in group_rows(fill_in_times(store.events("knet.no_active_links")), "node").items():
        if any(store.events(*EXPLAINS_MISSING_LINKS, node=node)):
            continue
        last_up = max((event.id for event in store.events("knet.link_up", "knet.mtu_reset", node=node)), default=-1)
        if events := [event for event in reports if event.id > last_up]:
            is_brief = events[-1].ts - events[0].ts <= TRAILING_LINES_S
            may_be_startup = is_brief and not any(store.events(*HAS_HAD_PEERS, node=node))
            entry = cite_episode("links-missing", node, events, _name_peers(store, events))
            yield entry._replace(is_routine=may_be_startup)


def _name_peers(store: Store, events: Sequence[DatedEvent]) -> Details:
    return Details(nodes=tuple(sorted({name_other_end(store, event) for event in events if event.fields.get("host")})))


def _list_ping_failures(store: Store) -> Iterator[Entry]:
    """Yield the reports of Heartbeat's ipfail that a node reaches too few ping nodes."""
    reports = store.events("heartbeat.ipfail_gave_up", "heartbeat.ipfail_self")
    for node, events in group_episodes((event for event in reports if "alive" not in event.text), BURST_GAP_S):
        has_given_up = any(event.kind == "heartbeat.ipfail_gave_up" for event in events)
        yield cite_episode("resources-given-up" if has_given_up else "ping-nodes-lost", node, events)
