"""A network link between cluster nodes failed.

## What it finds
A knet link that went down, a ring that Corosync 1.x or 2.x marked FAULTY, a network interface of Corosync that went
down, and a link without a usable packet size (MTU), while the node at the other end was running. Links that fail
because a node was shut down, died or was paused (MEM405) are not reported. Repeated failures of one link are one
finding, unless the cluster had recovered between them. `has no active links` without any other sign of trouble is only
a note: knet logs it at every startup. An interface that is down when Corosync starts and comes up later is reported as
a network that came too late.

## Why it matters
With a single link the node drops out of the cluster as soon as the token times out. With several links the cluster
continues, but the next failure may separate the nodes.

## What to do
1. [asks] Find out what took the link down, such as its interface, cable, switch port, a route or a firewall rule for
   its UDP port. Check which links are down:
   @show-links on=each
2. [asks] Check the affected network path between the nodes: interfaces, cables, switch ports, bonds,
   routes and packet filters:
   @show-interface-counters on=each
   @show-interface on=each
3. [changes: network] If the MTU is the problem, set the same one on all nodes and switches, and test it (1472 for an
   MTU of 1500):
   @test-mtu
4. [asks] Check firewall rules for its UDP port, and what was changed in the network at that time.
5. Never take the interface down with `ifdown` while Corosync runs. Put a ring marked FAULTY back in service:
   @reenable-ring
"""

from bisect import bisect_right
from collections import Counter, defaultdict
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from math import inf

from pcmklog.database.near import TimeIndex, has_time_between, index_by_time
from pcmklog.database.rows import make_row
from pcmklog.detectors.status import facts_about, status_candidate, status_finding
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.titles import add_recovery
from pcmklog.rules.membership._heartbeat_links import find_dead_links, find_isolated_nodes
from pcmklog.state.disruptions import find_disruptions
from pcmklog.state.divergence.missed_starts import list_missed_starts
from pcmklog.state.fencing.episodes import list_fencing_episodes
from pcmklog.state.membership.links import OF_GUESTS, count_links_left, list_dead_links, list_links_left_down
from pcmklog.state.membership.member_losses import PlannedStops, is_completed_shutdown
from pcmklog.state.membership.members import map_member_names
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.failed_starts import find_failed_start
from pcmklog.state.virtual_time import fill_in_times, get_real_time
from pcmklog.store import Query, Row, Store, once
from pcmklog.words import clock, listing, times

EPISODE = 15.0  # seconds from one failed link to the next within one episode
FLAPPING = 3600.0  # seconds from one failure of a link to the next that are one fault
EXPOSED_S = 1800.0  # a link that is down for longer is an incident of its own
MAX_EXPOSURES = 50  # of the latest falls, so many are looked at
FALLS = 8.0  # seconds a link takes to go down after the process at its other end died
LIVES = "select node, began, ended, how from life where role = 'messaging' and how <> 'refused'"
SPOKE = "select node, max(ts) as last from event where role = 'messaging' and node is not null group by node"
JOINS = 3.0  # seconds from the link of a restarted peer to the membership that tells of it
LEAVES = 30.0  # seconds from the last packet of a member to the ring without it
# Members of which there are no logs, and that said goodbye; the others were lost.
LEFT = """
select id, node, ts, regexp_split_to_array(coalesce(fields->>'left', fields->>'nodeid'), '[ ,]+') as hosts,
  kind = 'corosync.stopped_by_admin' as told
from event where kind = 'corosync.stopped_by_admin'
  or (kind = 'totem.membership_formed' and coalesce(fields->>'left', '') <> '')
"""
_left = index_by_time(LEFT)
_lost = index_by_time("select id, node, ts from event where kind in ('totem.left_without_leave', 'totem.token_lost')")
_unlinked = index_by_time("select id, node, ts, fields->>'host' as host from event where kind = 'knet.no_active_links'")
# Cards that the kernel says are down, and links for which no packet size fits.
_cards = index_by_time("""
select id, node, ts, fields->>'interface' as name,
  if(kind = 'kernel.link_down', 'gone down', 'lost its DHCP address') as how
from event where kind in ('kernel.link_down', 'system.address_lost')
""")
_interface_steps = index_by_time("""
select id, node, ts, kind from event where kind in ('corosync.started', 'totem.interface_down', 'totem.interface_up')
""")
BINDS = 5.0  # seconds from the start of Corosync to its first look at the interface
LATE = 120.0  # seconds within which an interface that comes up was only late
UNPLUGGED = Query(
    requires="kernel.link_down",
    sql="""
select k.node, min(k.ts) as began, list(k.id order by k.ts, k.id) as ids,
  list(distinct k.fields->>'interface') filter (k.fields->>'interface' is not null) as cards
from event k where k.kind = 'kernel.link_down' and k.node is not null and exists (
  select 1 from event t
  where t.kind in ('totem.token_lost', 'totem.left_without_leave') and t.ts between k.ts - 2 and k.ts + 60
)
group by k.node order by began, k.node
""",
)
UNSIZED = Query(
    requires="knet.mtu_suspect",
    sql="""
select node, min(ts) as began, max(ts) as until, list(id order by ts, id) as ids,
  list(distinct fields->>'host') filter (fields->>'host' is not null) as hosts
from event where kind = 'knet.mtu_suspect' group by node
having count(*) > 1 or bool_or(contains(text, 'MTU misconfiguration'))
order by began nulls first, node
""",
)
# At a startup every host has no active links at first; they come up behind that.
UNLINKED = Query(
    requires="knet.no_active_links",
    sql="""
with up as (
  select node, max(id) filter (kind in ('knet.link_up', 'knet.mtu_reset')) as last,
    bool_or(kind not in ('knet.link_up', 'knet.mtu_reset')) as begun
  from event where kind in ('knet.link_down', 'knet.link_configured', 'totem.link_configured', 'corosync.started',
    'totem.interface_up', 'totem.transport', 'knet.link_up', 'knet.mtu_reset', 'corosync.engine_loaded',
    'corosync.watchdog_disabled', 'corosync.resource_missing', 'corosync.memory_not_locked', 'corosync.unloading',
    'corosync.stopped_by_admin', 'quorum.waiting_for_all', 'totem.link_configuring', 'corosync.reload_requested')
  group by node
)
select e.node, min(ts) as began, max(ts) as until, list(id order by ts, id) as ids,
  list(distinct fields->>'host') as hosts
from event e left join up on up.node is not distinct from e.node
where kind = 'knet.no_active_links' and not coalesce(up.begun, false) and coalesce(up.last, id) <= id
group by e.node order by began nulls first, e.node
""",
)
RUNNING = ("knet.link_up", "totem.token_late", "totem.token_lost", "totem.left_without_leave", "quorum.lost")


@rule(
    "MEM404",
    "link-down",
    "warning",
    reads=(
        "knet.link_configured",
        "knet.link_up",
        "knet.link_down",
        "rrp.ring_faulty",
        "totem.interface_up",
        "heartbeat.link",
    ),
)
def link_down(store: Store) -> Iterator[Finding]:
    """Report failed network links; failures in close succession are one finding."""
    known = map_member_names(store)
    stops = PlannedStops(store, known)
    logged = {row.name for row in store.table("node") if row.has_logs}
    groups: list[list[Event]] = []
    story: _Story | None = None
    for event in fill_in_times(store.events("knet.link_down", "rrp.ring_faulty", "totem.interface_down")):
        if event.node is None or event.ts is None or stops.was_stopping(event.node, event.ts):
            continue
        if event.kind == "knet.link_down":
            story = story or _Story(store)
            peer = known.get(event.fields.get("host", ""), "")
            if not _failed(store, story, event, peer, stops, logged):
                continue
        if groups and event.ts - (groups[-1][-1].ts or 0.0) <= EPISODE:
            groups[-1].append(event)
        else:
            groups.append([event])
    split = find_disruptions(store).split_repeats
    exposed = _find_exposures(store, groups)
    for moments in (part for series in _flapping(store, groups) for part in split(series, lambda group: group[0].ts)):
        events, is_repeated = [event for group in moments for event in group], _count_falls(moments) > 1
        late = _late_network(store, moments)
        finding = late or add_recovery(store, _finding(store, moments, known, logged), events, is_repeated=is_repeated)
        finding = _mark_left_down(store, finding, events)
        until = max((exposed[event.id] for event in events if event.id in exposed), default=None)
        yield replace(finding, until=max(until, finding.until or until)) if until else finding
    fallen = [(event.ts or 0.0, {event.node, _peer(event, known)}) for group in groups for event in group]
    yield from _unplugged(store, fallen)
    yield from _unusable(store, known)
    yield from find_dead_links(store)
    yield from find_isolated_nodes(store)


def _mark_left_down(store: Store, finding: Finding, falls: list[Event]) -> Finding:
    """Return the finding with those of its links that stay down while another one carries the cluster."""
    numbers = {event.id for event in falls}
    if not (dead := [link for link in list_links_left_down(store) if link.event in numbers]):
        return finding
    state = f"link {listing(sorted({link.link for link in dead}))} is still down when the logs end"
    if any(count_links_left(store, link.nodes) == 1 for link in dead):
        state += ", so the redundancy is lost"
    return replace(finding, title=f"{finding.title.removesuffix('.')}, and {state}.", variant="left-down")


def _find_exposures(store: Store, groups: list[list[Event]]) -> dict[int, float]:
    """Return, by the event of a link's fall, when the last link followed: the first fault lasts into the second."""
    if len({event.fields.get("link") for group in groups for event in group}) < 2:
        return {}
    falls = (group[0] for group in groups[-MAX_EXPOSURES:])
    pairs = ((dead, fall.ts or 0.0) for fall in falls for dead in list_dead_links(store, fall))
    return {dead.event: at for dead, at in pairs if at - dead.since <= EXPOSED_S}


def _late_network(store: Store, moments: list[list[Event]]) -> Finding | None:
    """Return a finding if all that failed is an interface that came up only after Corosync had started."""
    down, events = moments[0][0], [event for group in moments for event in group]
    if down.node is None or down.ts is None or any(_ends(event) != _ends(down) for event in events):
        return None
    steps = _interface_steps(store).between([down.node], down.ts - BINDS, down.ts + LATE) if len(moments) == 1 else []
    place = next((n for n, row in enumerate(steps) if row.id == down.id), 0)
    if not 0 < place < len(steps) - 1 or steps[place - 1].kind != "corosync.started":
        return None
    started, up = steps[place - 1], steps[place + 1]
    if up.kind != "totem.interface_up":
        return None
    return Finding(
        down.node,
        f"Corosync started on {down.node} at {clock(started.ts)} before its network interface was up; "
        f"the interface came up at {clock(up.ts)}.",
        at=down.ts,
        until=up.ts,
        evidence=(down.id, up.id, started.id),
        daemon="corosync",
        variant="late-network",
    )


def _flapping(store: Store, groups: list[list[Event]]) -> list[list[list[Event]]]:
    """Moments in which the same links failed, together; a reset of the node that logs them ends a series."""
    found: list[list[list[Event]]] = []
    for group in groups:
        ends = {_ends(event) for event in group}
        same = next((one for one in found if {_ends(event) for event in one[-1]} & ends), None)
        last, now = same[-1][-1].ts or 0.0 if same else 0.0, group[0].ts or 0.0
        was_reset = any(row.node == group[0].node and last < (row.ts or 0.0) < now for row in store.table("boot"))
        if same and now - last <= FLAPPING and not was_reset:
            same.append(group)
        else:
            found.insert(0, [group])
    return sorted(found, key=lambda moments: moments[0][0].ts or 0.0)


def _count_falls(moments: list[list[Event]]) -> int:
    """Return how often links fell; knet logs that once, so a link that is twice in a moment was up in between."""
    falls = (Counter(_ends(event) for event in group if event.kind == "knet.link_down") for group in moments)
    return sum(max(counts.values(), default=1) for counts in falls)


def _ends(event: Event) -> tuple[str | None, str | None, str | None]:
    return event.node, event.fields.get("host"), event.fields.get("link")


def _unplugged(store: Store, fallen: list[tuple[float, set[str | None]]]) -> Iterator[Finding]:
    """Interfaces that the kernel says are down, shortly before the token was lost, where Corosync names no link."""
    for row in store.rows(UNPLUGGED):
        if any(row.node in ends and abs(ts - row.began) <= EPISODE for ts, ends in fallen):
            continue
        yield Finding(
            row.node,
            f"Network interface {listing(row.cards or ())} went down on {row.node} at {clock(row.began)}.".replace(
                "  ", " "
            ),
            at=row.began,
            evidence=tuple(row.ids[:12]),
        )


def _unusable(store: Store, known: dict[str, str]) -> Iterator[Finding]:
    """Links that are up and carry nothing, and hosts that no link reaches."""
    for query, title, variant in (
        (UNSIZED, "knet on {node} could not determine the packet size (MTU) for the link{to}", "no-mtu"),
        (UNLINKED, "All links{to} were down on {node}", ""),
    ):
        for row in store.rows(query):
            peers = [known.get(host, f"node {host}") for host in row.hosts or ()]
            to = f" to {listing(peers)}" if peers else ""
            usual = query is UNLINKED and _may_start(store, row)
            note = ", which is normal if Corosync was starting" if usual else ""
            yield Finding(
                None,
                f"{title.format(node=row.node or 'a node', to=to)} at {clock(row.began)}{note}.",
                at=row.began,
                until=row.until if row.until != row.began else None,
                evidence=tuple(row.ids[:12]),
                nodes=tuple(name for name in (row.node, *peers) if name),
                severity="info" if usual else None,
                variant=variant,
                confidence=0.7,
            )


def _may_start(store: Store, row: Row) -> bool:
    """Whether the hosts lacked links at one time only, and nothing shows that the node had reached them before."""
    once = row.began is None or row.until - row.began <= JOINS
    return once and not any(store.events(*RUNNING, node=row.node))


class _Story:
    """What tells whether a link fell by itself, by node; asked once, for links may fall ten thousand times."""

    def __init__(self, store: Store) -> None:
        self._started: dict[str | None, list[float]] = defaultdict(list)
        self._up: dict[tuple[str | None, ...], list[float]] = defaultdict(list)
        self._paused: dict[str | None, list[tuple[float, float]]] = defaultdict(list)
        for event in store.events("corosync.started", "knet.link_up", "totem.not_scheduled"):
            ts = event.ts
            if ts is None:
                continue
            if event.kind == "corosync.started":
                self._started[event.node].append(ts)
            elif event.kind == "knet.link_up":
                self._up[_ends(event)].append(ts)
            else:
                with suppress(ValueError):
                    self._paused[event.node].append((ts - float(event.fields.get("ms", "")) / 1000 - 1, ts + 3))
        self._spoke = {row.node: row.last for row in store.rows(SPOKE)}
        self._lives: dict[str, list[Row]] = defaultdict(list)
        for run in store.rows(LIVES):
            self._lives[run.node].append(run)

    def never_up(self, event: Event) -> bool:
        """Whether the start of Corosync is in the log, and no word that the link was up since then."""
        ts = event.ts or 0.0
        started = self._started[event.node]
        begun = bisect_right(started, ts)
        return begun > 0 and not has_time_between(self._up.get(_ends(event), ()), started[begun - 1], ts)

    def back(self, event: Event, until: float) -> bool:
        """Whether the link was up again by then."""
        up = self._up.get(_ends(event), ())
        return bisect_right(up, event.ts or 0.0) < bisect_right(up, until)

    def paused(self, nodes: tuple[str | None, str], ts: float) -> bool:
        """Whether the Corosync of one of them was not scheduled: it answers on no link, and finds them all down."""
        return any(begin <= ts <= end for node in nodes for begin, end in self._paused.get(node, ()))

    def went_on(self, node: str, ts: float) -> bool:
        """Whether a Corosync ran there before and after, none ended, and one spoke later."""
        runs = self._lives.get(node, ())
        died = any(run.ended is not None and ts - FALLS <= run.ended <= ts + 1 for run in runs)
        return (
            not died
            and any(
                run.how != "failed" and (run.began or 0.0) < ts - 1 and (run.ended is None or run.ended > ts + 1)
                for run in runs
            )
            and (self._spoke.get(node) or 0.0) > ts + 1
        )


def _failed(store: Store, story: _Story, event: Event, peer: str, stops: PlannedStops, logged: set[str]) -> bool:
    """Whether the link fell by itself: it had been up, and nothing had happened to the process at its other end."""
    node, ts, host = event.node or "", event.ts or 0.0, event.fields.get("host")
    if story.never_up(event) or stops.was_stopping(peer, ts) or story.paused((node, peer), ts):
        return False
    if peer not in logged or find_coverage(store).list_gaps(peer, ts, ts):
        if _follows_shutdown(store, node, peer, ts):
            return False
        return not _was_fenced(store, peer, ts) and not any(
            host in row.hosts and (row.told or not _lost(store).between([node], row.ts - 10, row.ts + 1))
            for row in _left(store).between([node], ts - FALLS, ts + LEAVES)
            if not story.back(event, row.ts - JOINS)
        )
    # Corosync logs nothing more where another link carries on.
    is_left_down = any(
        one.link == event.fields.get("link") and one.nodes == {node, peer} and one.since <= ts
        for one in list_links_left_down(store)
    )
    return is_left_down or story.went_on(peer, ts)


def _follows_shutdown(store: Store, node: str, peer: str, ts: float) -> bool:
    """Return whether a node had just seen the peer complete its shutdown; any peer, if the link's end has no name."""
    if _lost(store).between([node], ts - FALLS, ts + LEAVES):
        return False
    return any(peer in ("", row.peer) for row in _index_shutdowns(store).between([node], ts - FALLS, ts))


@once
def _index_shutdowns(store: Store) -> TimeIndex:
    events = filter(is_completed_shutdown, store.events("controller.peer_stopped"))
    return TimeIndex(
        make_row(id=event.id, node=event.node, ts=event.ts, peer=event.fields.get("node")) for event in events
    )


def _was_fenced(store: Store, peer: str, ts: float) -> bool:
    """Return whether a peer had just been switched off, so that its links had to fall."""
    done = (row.ended for row in store.table("fencing") if row.target == peer and row.outcome == "succeeded")
    return any(ended and 0 <= ts - ended <= FALLS for ended in done)


def _finding(store: Store, moments: list[list[Event]], known: dict[str, str], logged: set[str]) -> Finding:
    group = sorted(moments[0], key=lambda event: (event.ts or 0.0, event.node or "", event.id))
    first, last = group[0].ts or 0.0, moments[-1][-1].ts or 0.0
    observers, peers, links = _list_observers(group), _list_peers(group, known), _list_links(group)
    is_of_interface = all(event.kind == "totem.interface_down" for event in group)
    subject = observers[0] if is_of_interface and len(observers) == 1 else None
    what = _describe_failure(group, known, subject)
    falls = _count_falls(moments)
    again = f" ({times(falls)} in total, last at {clock(get_real_time(last))})" if falls > 1 else ""
    silent = _is_peer_silent(store, group, peers, logged)
    or_peer = f", unless {peers[0]} itself was down (its logs are missing)" if silent else ""
    fallen = _cards(store).between(observers, first - 10, first + 5)
    card = _find_fallen_card(fallen, first)
    variant = ""
    if silent and _fencing(store).has(peers[0], first - EPISODE, first - 0.5):
        or_peer = f", while {peers[0]} was being fenced"
    elif card:
        or_peer = f", after the interface {card.name} of {card.node} had {card.how}"
    elif silent and not again and _has_no_link_left(store, group):
        what = f"{peers[0]} stopped answering {listing(observers)}"
        or_peer = f": it was down or cut off (link {listing(links)} went down; no logs from that node)"
        variant = "peer-silent"
    return Finding(
        subject,
        f"{what} at {clock(get_real_time(first))}{again}{or_peer}.",
        at=get_real_time(first),
        until=get_real_time(last) if last - first > 1 else None,
        evidence=_list_evidence(group, fallen, moments[1:]),
        nodes=tuple(dict.fromkeys((*observers, *peers))),
        variant=variant,
        extra=_name_silent_peer(peers[0], group[0], known) if variant else {},
    )


def _name_silent_peer(peer: str, event: Event, known: dict[str, str]) -> dict[str, str]:
    """Return the values for the sentences on a silent peer.  It has an ID there only if its name is not known."""
    host = event.fields.get("host", "")
    return {"peer": peer} if host in known else {"peer": peer, "peer id": host}


def _list_observers(group: list[Event]) -> list[str]:
    """Return the nodes that logged the link failures."""
    return list(dict.fromkeys(event.node for event in group if event.node is not None))


def _list_peers(group: list[Event], known: dict[str, str]) -> list[str]:
    """Return the nodes at the other end of the failed links."""
    return list(dict.fromkeys(_peer(event, known) for event in group if event.fields.get("host")))


def _list_links(group: list[Event]) -> list[str]:
    """Return the numbers of the failed links or rings."""
    return sorted({event.fields["link"] for event in group if event.fields.get("link")})


def _describe_failure(group: list[Event], known: dict[str, str], subject: str | None) -> str:
    """Return a clause that says what failed, which is the interface of node `subject`, a link or a ring."""
    if subject:
        return f"Corosync's network interface on {subject} went down"
    links = listing(_list_links(group))
    if _list_peers(group, known):
        return f"Link {links} {_between(group, known)} went down"
    return f"Ring {links} was marked FAULTY on {listing(_list_observers(group))}"


def _is_peer_silent(store: Store, group: list[Event], peers: list[str], logged: set[str]) -> bool:
    """Return whether the only peer has no logs from that time and the link did not recover immediately."""
    first = group[0].ts or 0.0
    _, down_s = find_disruptions(store).find_mending(group) or (None, inf)
    covered = {node for node in logged if not find_coverage(store).list_gaps(node, first, first)}
    return len(peers) == 1 and peers[0] not in covered and down_s > JOINS


def _has_no_link_left(store: Store, group: list[Event]) -> bool:
    """Return whether the peer was lost when these links fell, or had no active link for more than a moment."""
    first, observers = group[0].ts or 0.0, _list_observers(group)
    if _lost(store).between(observers, first - FALLS, first + LEAVES):
        return True
    hosts = {event.fields.get("host") for event in group}
    unlinked = _unlinked(store).between(observers, first, first + FALLS)
    _, down_s = find_disruptions(store).find_mending(group) or (None, inf)
    return down_s > LEAVES and any(row.host in hosts for row in unlinked)


def _find_fallen_card(fallen: list[Row], first: float) -> Row | None:
    """Return the first named host interface that went down no later than the link did."""
    return next((row for row in fallen if row.ts <= first and row.name and not row.name.startswith(OF_GUESTS)), None)


def _list_evidence(group: list[Event], fallen: list[Row], repeats: list[list[Event]]) -> tuple[int, ...]:
    """Return the event ids of the first failure, of the interfaces that went down, and of each repetition."""
    ids = [event.id for event in group]
    ids += [row.id for row in fallen]
    ids += [event.id for repeat in repeats for event in repeat[:2]]
    return tuple(ids[:40])


@once
def _fencing(store: Store) -> TimeIndex:
    """The beginnings of fencing that did not fail, by its target."""
    return TimeIndex(
        make_row(id=0, node=one.target, ts=one.began) for one in list_fencing_episodes(store) if not one.failures
    )


def _peer(event: Event, known: dict[str, str]) -> str:
    host = event.fields.get("host", "")
    return known.get(host, f"node {host}")


def _between(group: list[Event], known: dict[str, str]) -> str:
    """The two ends, whichever of them said it; a node that all failed links have in common stands alone."""
    pairs = {frozenset((event.node or "", _peer(event, known))) for event in group if event.fields.get("host")}
    shared = sorted(frozenset.intersection(*pairs))
    if not shared:
        return f"between {listing(sorted(frozenset.union(*pairs)))}"
    others = sorted(frozenset.union(*pairs) - {shared[0]})
    return f"between {shared[0]} and {others[0]}" if len(others) == 1 else f"from {shared[0]} to {listing(others)}"


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report links and rings that were down or faulty."""
    for fact in facts_about(store, "link", "faulty", "down"):
        link = f"Link {fact.name}" if fact.name else "A link"
        to = f" to node {fact.node}" if fact.node else ""
        what = f"{link}{to} was {fact.state}{f' on {fact.host}' if fact.host else ''}"
        finding = status_finding(fact, None, what)
        candidate = status_candidate(store, fact, finding, ("MEM407", "MEM402", "MEM408"))
        if fact.node and _has_not_started(store, fact.node):
            candidate = candidate._replace(suppressed="Corosync did not start on that node")
        yield candidate


def _has_not_started(store: Store, node: str) -> bool:
    failure = find_failed_start(store, node)
    is_missed = any(start.node == node for start in list_missed_starts(store))
    return is_missed or (failure is not None and failure.name == "Corosync")
