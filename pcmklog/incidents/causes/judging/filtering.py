"""Find the changes of a firewall that shut out the packets of a lost link or connection."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from ipaddress import IPv4Address, IPv6Address, ip_address
from itertools import groupby, product
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.incidents.causes.judging.reach import Hit, Strength
from pcmklog.incidents.failures.footprints import Need
from pcmklog.incidents.failures.harm import Harm
from pcmklog.state.history.change import Change, is_on
from pcmklog.state.history.changes import ChangeHistory, End
from pcmklog.state.host.filters.blocking import list_blocks
from pcmklog.state.host.filters.rules import (
    ANY_ADDRESS,
    ANY_PORT,
    CLIENT_PORT,
    ECHO_REPLY,
    ECHO_REQUEST,
    IN,
    LOOPBACK,
    OUT,
    Edit,
    Packet,
    Span,
)

FIREWALL_RELOAD_S = 1.0  # for which a script may shut out everything, before it adds its exceptions
Address = IPv4Address | IPv6Address


class Cut(NamedTuple):
    """What a change does to the packets, and its `end`, after which it lets all of them pass."""

    hit: Hit
    end: End = End()


class _Flow(NamedTuple):
    """A packet of the connection; unless it `is_sure`, the connection may do without such packets."""

    packet: Packet
    is_sure: bool = True


def find_cuts(harm: Harm, history: ChangeHistory) -> dict[Change, Cut]:
    """Return the verdict on each change of a firewall on the nodes of a harm, by the rules that came before it."""
    cuts: dict[Change, Cut] = {}
    for need, node in product((one for one in harm.needs if one.part == "traffic"), harm.nodes):
        dated, undated = (
            [one for one in own if one.edits and is_on(one, node)] for own in (history.dated, history.undated)
        )
        boots = [ts for name, ts in history.boots if name == node]
        runs = _group_by_boot(dated, boots, harm.at)
        runs += ([*own] for _, own in groupby(undated, attrgetter("activity")))  # a history does not show the boots
        flows = [*_list_flows(harm, need, node)] if runs else []
        for cut in (cut for changes in runs for cut in _judge_run(changes, flows, need, harm.at)):
            known = cuts.setdefault(cut.hit.change, cut)
            cuts[cut.hit.change] = max(known, cut, key=lambda one: (one.hit.strength, one.end.at))
    return cuts


def _group_by_boot(changes: Sequence[Change], boots: Sequence[float], failed_at: float) -> list[list[Change]]:
    """Return the changes of each boot.  Saved rules from earlier boots count towards the boot with the failure."""
    runs: dict[int, list[Change]] = {}
    for change in changes:
        at = max(change.ts, failed_at) if change.is_saved_filter else change.ts
        runs.setdefault(sum(booted <= at for booted in boots), []).append(change)
    return list(runs.values())


def _judge_run(changes: Sequence[Change], flows: Sequence[_Flow], need: Need, at: float) -> Iterator[Cut]:
    """Yield verdicts on the changes of one boot; the strongest on each counts."""
    for change in (one for one in changes if one.kind == "filtered"):
        yield Cut(Hit(Strength.BREAKS if Edit("load") in change.edits else Strength.CANNOT, change, need))
    for flow in flows:
        for block in list_blocks([one.edits for one in changes], flow.packet):
            change, (doubter, ender) = changes[block.begin], (changes[place : place + 1] for place in block[1:])
            if ender and (ender[0].activity == change.activity or ender[0].ts - change.ts < FIREWALL_RELOAD_S):
                continue
            is_sure = flow.is_sure and block.is_sure and (doubter == ender or doubter[0].ts > at)
            is_named = flow.is_sure and _names_known_part(change, flow.packet)
            strength = Strength.FITS if is_sure else Strength.BREAKS if is_named else Strength.TOUCHES
            yield Cut(Hit(strength, change, need), End(ender[0].ts, ender[0]) if ender else End(inf))


def _names_known_part(change: Change, packet: Packet) -> bool:
    """Return whether a rule has the port or the peer of a connection, of which the logs lack only the other."""
    peer = "saddr" if packet.direction == IN else "daddr"
    lacking = {peer} if getattr(packet, peer) in ANY_ADDRESS.values() else set()
    lacking |= {name for name in ("sport", "dport") if getattr(packet, name) == ANY_PORT}
    answers = [(one.field, one.test(packet)) for edit in change.edits for one in edit.rule.matches]
    open_fields = {name for name, answer in answers if answer is None}
    is_named = any(answer and name in (peer, "sport", "dport") for name, answer in answers)
    return is_named and bool(open_fields) and open_fields <= lacking


def _list_flows(harm: Harm, need: Need, node: str) -> Iterator[_Flow]:
    protocol, _, number = need.name.partition("/")
    port = (int(number), int(number)) if number.isdecimal() else ANY_PORT
    addresses = [*_parse_addresses(need.source.split())]
    peers: Sequence[Address | None] = [*addresses] or [None]
    if harm.name == "Corosync":
        yield from _list_between_nodes(harm, node, addresses, port)
        return
    is_server = node != harm.nodes[0] if harm.is_between_nodes else node == harm.name  # a primary; a remote node
    for peer, name in product(peers, [protocol] if protocol else ["tcp", "udp"]):
        for family in [peer.version] if peer else [4, 6]:
            is_sure, anywhere = bool(peer) or family == 4, ANY_ADDRESS[family]
            own = "icmpv6" if (name, family) == ("icmp", 6) else name
            request = Packet(OUT, family, own, anywhere, _get_span(peer, family), CLIENT_PORT, port, icmp=ECHO_REQUEST)
            served = request._replace(direction=IN)
            yield from (_Flow(one, is_sure and not is_server) for one in (request, _reply_to(request)))
            if protocol != "icmp":  # the node itself may have the address
                yield from (_Flow(one, is_sure and is_server) for one in (served, _reply_to(served)))
                yield _Flow(served._replace(interface=LOOPBACK), bool(peer and peer.is_loopback))


def _list_between_nodes(harm: Harm, node: str, addresses: Sequence[Address], port: Span) -> Iterator[_Flow]:
    """Yield the packets of Corosync in both directions; where the node's own address is not known, each may be it."""
    interfaces = {
        address: one.interface
        for one in harm.endpoints
        if one.node == node
        for address in _parse_addresses([one.address])
    }
    peers: list[Address | None] = [one for one in addresses if one not in interfaces]
    peers += [None] if len(peers) < max(len(harm.nodes) - bool(interfaces), 1) else []
    for own, peer in product([*interfaces] or peers, peers):
        families = {one.version for one in (own, peer) if one}
        if len(families) > 1 or (own and own == peer):
            continue
        for family in families or {one.version for one in addresses} or {4, 6}:
            interface = interfaces.get(own, "") if own else ""
            packet = Packet(IN, family, "udp", _get_span(peer, family), _get_span(own, family), port, port, interface)
            packet = packet._replace(is_new=not harm.is_answered)
            yield from (_Flow(one, bool(addresses) or family == 4) for one in (packet, _reply_to(packet)))


def _reply_to(packet: Packet) -> Packet:
    direction = IN if packet.direction == OUT else OUT
    return packet._replace(
        direction=direction,
        icmp=ECHO_REPLY,
        saddr=packet.daddr,
        daddr=packet.saddr,
        sport=packet.dport,
        dport=packet.sport,
        is_new=packet.is_new and packet.sport == packet.dport,
    )


def _get_span(address: Address | None, family: int) -> Span:
    return (int(address), int(address)) if address else ANY_ADDRESS[family]


def _parse_addresses(texts: Sequence[str]) -> Iterator[Address]:
    for text in texts:
        with suppress(ValueError):  # the name of a host
            yield ip_address(text)
