"""Describe the links that MEM404 reports: which ones failed, and what the logs show about the reason.

A "failure" is one log line that reports a link as down.  The node that logged it is the "observer", and the node at
the other end is the "peer".  A link also goes down when the peer itself does, so a title says if that is possible.
"""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import LAST_MOMENTS_S, MEMBERSHIP_LINES_S, OVERTAKING_S, ROUNDING_S, SAME_RESULT_S
from pcmklog.database.near import TimeIndex, index_by_time
from pcmklog.database.rows import make_row
from pcmklog.model import DatedEvent, Finding
from pcmklog.rules.engine.limit import MAX_EVIDENCE, MAX_REPEATS
from pcmklog.state.disruptions import find_disruptions
from pcmklog.state.episodes import group_episodes
from pcmklog.state.fencing.episodes import list_fencing_episodes
from pcmklog.state.membership.heartbeat import HEARTBEAT_TAKEOVER_S, find_ping_nodes, was_declared_dead
from pcmklog.state.membership.links import LINKS_FALL_S, OF_GUESTS, name_other_end
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.virtual_time import get_real_time
from pcmklog.store import Row, Store, once
from pcmklog.timeline.links import LINK_TIMEOUT_S, has_logs_at, index_ring_failures
from pcmklog.words import clock, listing, times

LINK_BLIP_S = 3.0  # a node cannot go down and be back so soon
_index_interface_errors = index_by_time("""
select id, node, ts, kind, fields->>'interface' as name from event
where kind in ('kernel.link_down', 'system.address_lost')
""")
_index_unreached_hosts = index_by_time(
    "select id, node, ts, fields->>'host' as host from event where kind = 'knet.no_active_links'"
)


def report_links(store: Store, series: Sequence[Sequence[DatedEvent]], count: int) -> Finding:
    """Return the finding for links of Corosync that failed `count` times.  `series` has the lines of each moment."""
    failures = sorted(series[0], key=lambda failure: (failure.ts, failure.node or "", failure.id))
    first, last = failures[0].ts, series[-1][-1].ts
    observers, peers = _list_observers(failures), _list_peers(store, failures)
    is_local_interface = len(observers) == 1 and all(failure.kind == "totem.interface_down" for failure in failures)
    if is_local_interface:
        what = f"Corosync's network interface on {observers[0]} went down"
    else:
        what = _name_links(store, failures)
    again = f" ({times(count)} in total, last at {clock(get_real_time(last))})" if count > 1 else ""
    interface_errors = _index_interface_errors(store).between(observers, first - LAST_MOMENTS_S, first + SAME_RESULT_S)
    may_be_down = _may_peer_be_down(store, failures)
    reason = _find_reason(store, failures, interface_errors, may_be_down=may_be_down)
    variant, extra = "", {}
    if may_be_down and not reason:
        reason = f", unless {peers[0]} itself was down (its logs are missing)"
        # If the peer became entirely unreachable, the title is about that node instead of the link.
        if count == 1 and _has_no_link_left(store, failures):
            what, variant = f"{peers[0]} stopped answering {listing(observers)}", "peer-silent"
            reason = f": it was down or cut off (link {_list_numbers(failures)} went down; no logs from that node)"
            extra = _name_silent_peer(peers[0])
    repeats = (failure for moment in series[1:] for failure in moment[:2])  # one line from each end is enough
    return Finding(
        observers[0] if is_local_interface else None,
        f"{what} at {clock(get_real_time(first))}{again}{reason}.",
        at=get_real_time(first),
        until=get_real_time(last) if last - first > ROUNDING_S else None,
        evidence=tuple(line.id for line in (*failures, *interface_errors, *repeats))[:MAX_EVIDENCE],
        nodes=tuple(dict.fromkeys((*observers, *peers))),
        variant=variant,
        extra=extra,
    )


def _list_observers(failures: Sequence[DatedEvent]) -> list[str]:
    return [*dict.fromkeys(failure.node for failure in failures if failure.node)]


def _list_peers(store: Store, failures: Sequence[DatedEvent]) -> list[str]:
    return [*dict.fromkeys(name_other_end(store, failure) for failure in failures if failure.fields.get("host"))]


def _list_numbers(failures: Sequence[DatedEvent]) -> str:
    return listing(sorted({failure.fields["link"] for failure in failures if failure.fields.get("link")}))


def _name_silent_peer(peer: str) -> dict[str, str]:
    """Return the values for the post-mortem, which gives the peer's ID only if its name is not known."""
    return {"peer": peer, "peer id": peer.removeprefix("node ")} if peer.startswith("node ") else {"peer": peer}


def _name_links(store: Store, failures: Sequence[DatedEvent]) -> str:
    """Return a clause with the failed links and their ends.  A node that is at one end of all of them comes first."""
    pairs = {
        frozenset((failure.node or "", name_other_end(store, failure)))
        for failure in failures
        if failure.fields.get("host")
    }
    if not pairs:  # the redundant rings of Corosync 1 and 2 have no particular other end
        return f"Ring {_list_numbers(failures)} was marked FAULTY on {listing(_list_observers(failures))}"
    nodes, common = sorted(frozenset.union(*pairs)), sorted(frozenset.intersection(*pairs))
    if common and len(pairs) > 1:
        others = listing(node for node in nodes if node != common[0])
        return f"Link {_list_numbers(failures)} from {common[0]} to {others} went down"
    return f"Link {_list_numbers(failures)} between {' and '.join(nodes) if common else listing(nodes)} went down"


def _find_reason(
    store: Store, failures: Sequence[DatedEvent], interface_errors: Sequence[Row], *, may_be_down: bool
) -> str:
    """Return the end of the title if the peer was being fenced, or if an interface of the host had failed first."""
    ts, peers = failures[0].ts, _list_peers(store, failures)
    if may_be_down and _index_fencings(store).has(peers[0], ts - LINKS_FALL_S, ts - OVERTAKING_S):
        return f", while {peers[0]} was being fenced"
    for error in interface_errors:
        if error.ts <= ts and error.name and not error.name.startswith(OF_GUESTS):
            how = "gone down" if error.kind == "kernel.link_down" else "lost its DHCP address"
            return f", after the interface {error.name} of {error.node} had {how}"
    return ""


@once
def _index_fencings(store: Store) -> TimeIndex:
    """Return the beginnings of the fencing operations that did not fail, by their target."""
    episodes = (episode for episode in list_fencing_episodes(store) if not episode.failures)
    return TimeIndex(make_row(id=0, node=episode.target, ts=episode.began) for episode in episodes)


def _may_peer_be_down(store: Store, failures: Sequence[DatedEvent]) -> bool:
    """Return whether all links lead to one peer that has no logs from that time, and did not recover at once."""
    ts, peers = failures[0].ts, _list_peers(store, failures)
    return len(peers) == 1 and not has_logs_at(store, peers[0], ts) and _measure_downtime(store, failures) > LINK_BLIP_S


def _has_no_link_left(store: Store, failures: Sequence[DatedEvent]) -> bool:
    """Return whether the ring failed together with these links, or the peer had no active link for a while."""
    ts, observers = failures[0].ts, _list_observers(failures)
    if index_ring_failures(store).between(observers, ts - LINK_TIMEOUT_S, ts + MEMBERSHIP_LINES_S):
        return True
    unreached = {row.host for row in _index_unreached_hosts(store).between(observers, ts, ts + LINK_TIMEOUT_S)}
    is_unreached = any(failure.fields.get("host") in unreached for failure in failures)
    return is_unreached and _measure_downtime(store, failures) > MEMBERSHIP_LINES_S


def _measure_downtime(store: Store, failures: Sequence[DatedEvent]) -> float:
    recovery = find_disruptions(store).find_mending(failures)
    return recovery[1] if recovery else inf


def report_heartbeat_links(store: Store, all_failures: Sequence[DatedEvent]) -> Iterator[tuple[DatedEvent, Finding]]:
    """Yield the first line and the finding for the links that fail together on a node that runs Heartbeat."""
    for node, failures in group_episodes(all_failures, HEARTBEAT_TAKEOVER_S):
        first, at, last = failures[0], failures[0].ts, failures[-1].ts
        peer, interface = first.fields.get("node", ""), first.fields.get("interface")
        recent = _index_interface_errors(store).between([node], at - HEARTBEAT_TAKEOVER_S, at)
        last_error = [error for error in recent if (error.kind, error.name) == ("kernel.link_down", interface)][-1:]
        reason = ""
        if last_error:
            reason = f": the interface was down since {clock(last_error[0].ts)}"
        elif _may_heartbeat_peer_be_down(store, peer, at):
            reason = f", unless {peer} itself was down (its logs are missing)"
        links = listing(map(_name_heartbeat_link, failures))
        finding = Finding(
            node,
            f"Heartbeat link {links} failed on {node} at {clock(get_real_time(at))}{reason}.",
            at=get_real_time(at),
            until=get_real_time(last) if last > at else None,
            evidence=tuple(line.id for line in (*failures[:MAX_REPEATS], *last_error)),
            nodes=tuple(dict.fromkeys((node, *(failure.fields.get("node", "") for failure in failures)))),
        )
        yield first, finding


def _name_heartbeat_link(failure: DatedEvent) -> str:
    peer, interface = failure.fields.get("node"), failure.fields.get("interface")
    return f"to the ping node {peer}" if peer == interface else f"{interface} to {peer}"


def _may_heartbeat_peer_be_down(store: Store, peer: str, ts: float) -> bool:
    is_dead_member = peer not in find_ping_nodes(store) and was_declared_dead(store, peer, ts)
    return is_dead_member and find_coverage(store).is_logged(peer, ts, ts).is_no
