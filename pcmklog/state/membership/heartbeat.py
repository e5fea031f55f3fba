"""What Heartbeat knew of its peers: which are ping nodes, and when one was seen, dead or taken over."""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.near import TimeIndex
from pcmklog.store import Store, once

HEARTBEAT_TAKEOVER_S = 60.0  # from the loss of a peer until Heartbeat has taken over its resources
ADDRESS = compile_lazily(r"\d+(?:\.\d+){3}")
INITDEAD_S = 180.0  # seconds; a starting Heartbeat mostly waits 120 for its peers


@once
def find_ping_nodes(store: Store) -> set[str]:
    """Return the routers that Heartbeat calls nodes too; members have host names, and interfaces as links."""
    kinds = ("heartbeat.node_dead", "heartbeat.node_status", "heartbeat.link", "heartbeat.link_dead")
    return {
        name
        for event in store.events(*kinds)
        if (name := event.fields.get("node"))
        and (ADDRESS.fullmatch(name) or event.fields.get("interface") == name or event.fields.get("state") == "ping")
    }


@once
def _index_events(store: Store) -> dict[str, TimeIndex]:
    """Index startups, signs of life, deaths and takeovers by the node that each is about."""
    kinds = {
        "started": ("heartbeat.started",),
        "seen": ("heartbeat.node_up", "heartbeat.node_status", "heartbeat.link", "heartbeat.link_dead"),
        "dead": ("heartbeat.node_dead",),
        "taken": ("heartbeat.group_taken_over",),
    }
    return {
        what: TimeIndex(e._replace(node=e.fields.get("node", e.node)) for e in store.events(*own))
        for what, own in kinds.items()
    }


def was_never_seen(store: Store, node: str, peer: str, ts: float) -> bool:
    """Return whether Heartbeat had just started, and had logged nothing of the peer since."""
    start = _index_events(store)["started"].last(node, ts)
    return (
        start is not None
        and ts - start.ts <= INITDEAD_S
        and not _index_events(store)["seen"].has(peer, start.ts, ts + 2)
    )


def was_taken_over(store: Store, peer: str, ts: float | None) -> bool:
    """Return whether the takeover from a dead peer was completed."""
    return ts is not None and _index_events(store)["taken"].has(peer, ts, ts + HEARTBEAT_TAKEOVER_S)


def was_declared_dead(store: Store, peer: str, ts: float) -> bool:
    """Return whether a peer was declared dead within two seconds of a time."""
    return _index_events(store)["dead"].has(peer, ts - 2, ts + 2)
