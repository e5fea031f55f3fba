"""Links of Heartbeat that failed, and nodes that reached too few ping nodes."""

from collections.abc import Iterator

from pcmklog.database.near import TimeIndex
from pcmklog.model import Event, Finding
from pcmklog.state.episodes import group_episodes
from pcmklog.state.membership.heartbeat import HEARTBEAT_TAKEOVER_S, find_ping_nodes, was_declared_dead
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store
from pcmklog.words import clock, listing

ORDERED = 120.0  # seconds after its farewell in which the links of a peer go dead
FAREWELL = """
select 1 from event where ts between ? - ?::double and ?::double + 1 and (
  (kind = 'heartbeat.peer_stopping' and fields->>'node' = ?)
  or (kind = 'heartbeat.stopping' and node in (?, ?)))
limit 1
"""


def _link(event: Event) -> str:
    peer, interface = event.fields.get("node"), event.fields.get("interface")
    return f"to the ping node {peer}" if peer == interface else f"{interface} to {peer}"


def find_dead_links(store: Store) -> Iterator[Finding]:
    """Report Heartbeat links that failed while the nodes at both ends should have been running."""
    logged = {node.name for node in store.table("node") if node.has_logs}
    cards = TimeIndex(store.events("kernel.link_down"))
    for node, lines in group_episodes(store.events("heartbeat.link_dead"), HEARTBEAT_TAKEOVER_S):
        links = []
        for event in lines:
            peer = event.fields.get("node", "")
            if store.one(FAREWELL, event.ts, ORDERED, event.ts, peer, node, peer) is None:
                links.append(event)
        if links:
            ends, at = map(_link, links), links[0].ts or 0.0
            name = links[0].fields.get("interface")
            card = [
                e for e in cards.between([node], at - HEARTBEAT_TAKEOVER_S, at) if e.fields.get("interface") == name
            ][-1:]
            peer = links[0].fields.get("node", "")
            is_unlogged = find_coverage(store).is_logged(peer, at, at).is_no if at else peer not in logged
            dead = is_unlogged and peer not in find_ping_nodes(store) and was_declared_dead(store, peer, at)
            why = f", unless {peer} itself was down (its logs are missing)" if dead else ""
            why = f": the interface was down since {clock(card[0].ts)}" if card else why
            yield Finding(
                node,
                f"Heartbeat link {listing(dict.fromkeys(ends))} failed on {node} at {clock(links[0].ts)}{why}.",
                at=links[0].ts,
                until=links[-1].ts if links[-1].ts != links[0].ts else None,
                evidence=tuple(event.id for event in (*links[:12], *card)),
                nodes=tuple(dict.fromkeys((node, *(event.fields.get("node", "") for event in links)))),
            )


def find_isolated_nodes(store: Store) -> Iterator[Finding]:
    """Report nodes that gave up their resources because ipfail reached too few ping nodes."""
    for node, lines in group_episodes(_given_up(store), HEARTBEAT_TAKEOVER_S):
        gone = any(event.kind == "heartbeat.ipfail_gave_up" for event in lines)
        yield Finding(
            node,
            f"{node} gave up its resources at {clock(lines[0].ts)}: ipfail reached fewer ping nodes than on its peer."
            if gone
            else f"{node} reached none of its ping nodes at {clock(lines[0].ts)}, according to ipfail.",
            at=lines[0].ts,
            until=lines[-1].ts if lines[-1].ts != lines[0].ts else None,
            evidence=tuple(event.id for event in lines[:12]),
        )


def _given_up(store: Store) -> Iterator[Event]:
    told = store.events("heartbeat.ipfail_gave_up", "heartbeat.ipfail_self")
    return (event for event in told if "alive" not in event.text)
