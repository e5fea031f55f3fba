"""Find when the network links between two nodes were down, and whether both nodes survived the loss.

A fall is a message that a link went down.  The history of a link has the messages about it from both of its ends.
`DeadLink` and `LinkChange` describe single knet links, and come from these histories.  `LinkLoss` describes the moment
at which nodes lost contact.  It comes from signs that other stacks log too, such as a token timeout.
"""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.spans import split_runs
from pcmklog.common.times import are_near
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows
from pcmklog.model import DatedEvent, Event
from pcmklog.state.config.cluster_windows import find_token_ms
from pcmklog.state.membership.members import map_member_names
from pcmklog.state.nodes.absences import Absence, find_absence, read_absences
from pcmklog.state.sequences.daemon_run import parse_int
from pcmklog.store import Store, once

OF_GUESTS = ("veth", "tap", "fw", "vnet", "docker", "virbr")  # prefixes of the interfaces of VMs and containers
DOWN = "knet.link_down"
MTU_RESET = "knet.mtu_reset"
UP = ("knet.link_up", MTU_RESET)  # a link that joins may log only the second
TEARDOWN_S = 10.0  # from the unloading of Corosync's engines to the closing of its links
CONFIGURED = ("knet.link_configured", "totem.link_configured")
LINKS_FALL_S = 15.0  # links that go down within this time count as failing together
Pair = frozenset[str]

SIGNS = ("knet.link_down", "totem.token_late", "totem.token_lost", "heartbeat.link_dead")
STALLS = ("totem.paused", "totem.not_scheduled", "totem.schedule_missed")
LINK_LOSS_SIGNS_S = 60.0  # the signs of one loss follow the first sign within this time
LINK_LOSS_TO_LEAVE_S = 180.0  # from the first sign to the membership without a node
ASSUMED_TOKEN_S = 10.0  # the token timeout if it is unknown; CMAN's default, which is the longest


class DeadLink(NamedTuple):
    """A link between two `nodes` that was down `since` a time; `back` is when it came up again.

    If it `was_never_up`, that time is the start of Corosync.
    """

    link: str
    nodes: Pair
    since: float
    event: int
    back: float | None
    was_never_up: bool = False


def list_dead_links(store: Store, fall: Event) -> list[DeadLink]:
    """Return the other links between the nodes of a fallen link, if all of them had been down for a while."""
    if fall.ts is None or fall.node is None or fall.kind != DOWN:
        return []
    pair = _name_ends(store, fall)
    setups = _read_configured(store).get(fall.node, ())
    configured = {setup.fields.get("link"): setup for setup in setups if setup.ts < fall.ts}
    histories = _read_histories(store).get(pair, {})
    others = sorted({*histories, *filter(None, configured)} - {fall.fields.get("link", "")})
    found = [find_outage(link, pair, histories.get(link, ()), configured.get(link), fall.ts) for link in others]
    dead = [outage for outage in found if outage and fall.ts - outage.since > LINKS_FALL_S]
    return dead if len(dead) == len(others) else []


@once
def list_links_left_down(store: Store) -> list[DeadLink]:
    """Return the links that fell and are down when the logs end, while another one between the same nodes is up."""
    if not store.has(DOWN):
        return []
    found = []
    for pair, histories in _read_histories(store).items():
        outages = [find_outage(link, pair, history, None, inf) for link, history in histories.items()]
        had_been_up = {link for link, history in histories.items() if any(event.kind != DOWN for event in history)}
        is_any_link_up = None in outages
        if is_any_link_up and not _has_node_left_for_good(store, pair):
            found += [outage for outage in outages if outage and outage.link in had_been_up]
    return found


def _has_node_left_for_good(store: Store, pair: Pair) -> bool:
    return any(absence.node in pair and absence.rejoined is None for absence in read_absences(store))


def list_fallen_links(store: Store) -> list[DeadLink]:
    """Return the links whose last message says that they are down, whatever is known about the other links."""
    pairs = _read_histories(store).items() if store.has(DOWN) else ()
    outages = (find_outage(link, pair, history, None, inf) for pair, links in pairs for link, history in links.items())
    return [outage for outage in outages if outage]


def count_links_left(store: Store, pair: Pair) -> int:
    """Return how many links between two nodes are not known to be down when the logs end."""
    histories = _read_histories(store).get(pair, {})
    configured = {event.fields["link"] for node in pair for event in _read_configured(store).get(node, ())}
    return sum(
        find_outage(link, pair, histories.get(link, ()), None, inf) is None for link in {*histories, *configured}
    )


def find_return(store: Store, fall: Event) -> float | None:
    """Return when a fallen link came up again, by what either end logged."""
    if fall.ts is None:
        return None
    pair, link = _name_ends(store, fall), fall.fields.get("link", "")
    outage = find_outage(link, pair, _read_histories(store).get(pair, {}).get(link, ()), None, fall.ts)
    return outage.back if outage and fall.kind == DOWN else None


def find_outage(
    link: str, pair: Pair, history: Sequence[DatedEvent], setup: DatedEvent | None, at: float
) -> DeadLink | None:
    """Return the outage in which a link was at a time, by what either end logged; `setup` is its configuration."""
    back = next((event.ts for event in history if event.kind != DOWN and event.ts > at), None)
    before = [event for event in history if event.ts <= at]
    last_up = max((place for place, event in enumerate(before) if event.kind != DOWN), default=-1)
    if falls := before[last_up + 1 :]:
        return DeadLink(link, pair, falls[0].ts, falls[0].id, back)
    return DeadLink(link, pair, setup.ts, setup.id, back, was_never_up=True) if setup and not before else None


def name_other_end(store: Store, event: Event) -> str:
    """Return the peer in a line of knet: its name or, if that is not known, "node" and its ID."""
    host = event.fields.get("host", "")
    return _name_hosts(store).get(host, f"node {host}")


def _name_ends(store: Store, event: Event) -> Pair:
    return frozenset((event.node or "", name_other_end(store, event)))


@once
def _name_hosts(store: Store) -> Mapping[str, str]:
    return map_member_names(store)


def _read_in_order(store: Store, *kinds: str) -> Iterator[DatedEvent]:
    return (event for event in store.dated_events(*kinds) if event.node and event.fields.get("link"))


@once
def _read_histories(store: Store) -> Mapping[Pair, Mapping[str, list[DatedEvent]]]:
    found: dict[Pair, dict[str, list[DatedEvent]]] = defaultdict(lambda: defaultdict(list))
    phases = TimeIndex(store.events("corosync.unloading", "corosync.started"))
    for event in _read_in_order(store, DOWN, *UP):
        if not _is_of_teardown(event, phases):
            found[_name_ends(store, event)][event.fields["link"]].append(event)
    return found


def _is_of_teardown(event: DatedEvent, phases: TimeIndex) -> bool:
    """Return whether knet logged that a host joined only because Corosync was closing its links to exit."""
    phase = phases.last(event.node or "", event.ts) if event.kind == MTU_RESET else None
    return phase is not None and phase.kind == "corosync.unloading" and event.ts - phase.ts <= TEARDOWN_S


@once
def _read_configured(store: Store) -> Mapping[str | None, list[DatedEvent]]:
    return group_rows(_read_in_order(store, *CONFIGURED), "node")


class LinkChange(NamedTuple):
    """A link between two `nodes` went down, or came up again.  The `events` are the lines that its two ends logged.

    For a fall, `previous` and `following` are the times of the nearest lines that say that the link was up.
    """

    link: str
    nodes: Pair
    events: Sequence[DatedEvent]
    previous: float | None = None
    following: float | None = None

    @property
    def is_up(self) -> bool:
        """Whether the link came up."""
        return self.events[0].kind != DOWN


def list_link_changes(store: Store) -> Iterator[LinkChange]:
    """Yield the changes of each link in order of time, from its first fall on."""
    if not store.has(DOWN):
        return
    for pair, histories in _read_histories(store).items():
        for link, history in histories.items():
            runs = split_runs(history, lambda last, event: (last.kind == DOWN) == (event.kind == DOWN))
            for before, run, after in zip([[], *runs], runs, [*runs[1:], []], strict=False):
                previous, following = before[-1].ts if before else None, after[0].ts if after else None
                if run[0].kind == DOWN:
                    for events in _split_falls(run):
                        yield LinkChange(link, pair, events, previous, following)
                elif before:
                    yield LinkChange(link, pair, run[:1])


def _split_falls(lines: Sequence[DatedEvent]) -> list[list[DatedEvent]]:
    """Group the lines of each fall.  An end logs a fall once, so the link was up between two lines of the same end."""
    falls: list[list[DatedEvent]] = []
    for line in lines:
        if not falls or any(line.node == other.node for other in falls[-1]):
            falls.append([line])
        else:
            falls[-1].append(line)
    return falls


class LinkLoss(NamedTuple):
    """The first sign that nodes lost contact.  It is logged at most `delay_s` (the token timeout) after the failure.

    `nodes` logged signs of the loss, and `lost` are the nodes that then left the membership.  The loss `is_explained`
    if one of the lost nodes had been shut down, or if a Corosync had been paused.
    """

    ts: float
    event: int
    delay_s: float
    nodes: tuple[str, ...]
    lost: tuple[str, ...] = ()
    is_explained: bool = False

    @property
    def are_both_alive(self) -> bool:
        """Whether several nodes logged it, among them all that were lost."""
        return len(self.nodes) > 1 and set(self.lost) <= set(self.nodes)


def find_link_loss(store: Store, evidence: Collection[object]) -> LinkLoss | None:
    """Return the loss to which the first sign among some evidence belongs; None if that has no sign."""
    signs, times = _list_signs(store)
    places = [place for proof in evidence if (place := _index_signs(store).get(proof)) is not None]
    if not places:
        return None
    token_ms = find_token_ms(store, signs[min(places)].node or "")
    delay_s = token_ms / 1000 if token_ms else ASSUMED_TOKEN_S
    place = bisect_left(times, times[min(places)] - delay_s)
    began = times[place]
    nodes = {sign.node or "" for sign in signs[place : bisect_right(times, began + LINK_LOSS_SIGNS_S)]}
    absences = _list_absences(store, began)
    has_stalled = any(are_near(stall.ts, began, LINK_LOSS_SIGNS_S) for stall in store.events(*STALLS))
    is_explained = has_stalled or any(absence.is_planned and absence.left <= began for absence in absences)
    lost = tuple(sorted({absence.node for absence in absences}))
    return LinkLoss(began, signs[place].id, delay_s, tuple(sorted(nodes)), lost, is_explained)


def find_link_return(store: Store, loss: LinkLoss) -> float | None:
    """Return when contact was restored: when the lost nodes had rejoined, or else when the link came up again."""
    fall = store.known({loss.event}).get(loss.event)
    link_up = find_return(store, fall) if fall else None
    unplanned = (absence for absence in _list_absences(store, loss.ts) if not absence.is_planned)
    lost = sorted(unplanned, key=lambda absence: absence.left)
    if not lost or (link_up or inf) < lost[0].left - SAME_MOMENT_S:
        return link_up
    # A node that left only after the first one had rejoined belongs to a later loss.
    returns = [absence.rejoined for absence in lost if absence.left < (lost[0].rejoined or inf)]
    return max(filter(None, returns), default=None) if all(returns) else None


def _list_absences(store: Store, began: float) -> list[Absence]:
    since, until = began - LINK_LOSS_SIGNS_S, began + LINK_LOSS_TO_LEAVE_S
    near = (absence for absence in read_absences(store) if since <= absence.left <= until)
    return [absence for absence in near if absence.rejoined is None or absence.rejoined > began]


def find_cut_off(store: Store, node: str, at: float) -> float | None:
    """Return since when a node had been cut off at a time: its peers lost it, and its own token timed out too."""
    absence = find_absence(store, node, at + SAME_MOMENT_S)
    if absence is None or absence.lost is None:
        return None
    has_rejoined = (absence.rejoined or at) < at
    if has_rejoined or at - absence.lost > LINK_LOSS_TO_LEAVE_S:
        return None
    signs, times = _list_signs(store)
    since, until = absence.lost - LINK_LOSS_SIGNS_S, min(at, absence.lost + SAME_MOMENT_S)
    near = signs[bisect_left(times, since) : bisect_right(times, until)]
    timeout = next((sign for sign in reversed(near) if sign.node == node and sign.kind == "totem.token_lost"), None)
    if timeout is None or timeout.ts is None:
        return None
    # The contact was lost one token timeout before that message.
    return timeout.ts - (parse_int(timeout.fields.get("ms")) or find_token_ms(store, node) or 0) / 1000


@once
def _list_signs(store: Store) -> tuple[list[DatedEvent], list[float]]:
    signs = [sign for sign in store.dated_events(*SIGNS) if sign.node]
    return signs, [sign.ts for sign in signs]


@once
def _index_signs(store: Store) -> dict[object, int]:
    return {event.id: place for place, event in enumerate(_list_signs(store)[0])}
