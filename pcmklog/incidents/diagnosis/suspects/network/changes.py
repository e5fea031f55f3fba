"""Which command was it?  Find the change of the network or the firewall that cut a link or took an address."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import AddressRemoved, LinkDropped
from pcmklog.incidents.diagnosis.catalogue import Remedy, make_remedy
from pcmklog.incidents.diagnosis.citations import cite_activity, read_typed_commands
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.judge import Suspect, Ties
from pcmklog.incidents.diagnosis.moves.commands import DAY_S, SESSION_S
from pcmklog.incidents.diagnosis.questions import SLACK_S
from pcmklog.incidents.failures.subjects import find_stems
from pcmklog.state.host.activities import Activity
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.bound_addresses import list_bound_addresses
from pcmklog.state.host.commands.kinds import is_command_of_kind, list_paths
from pcmklog.state.membership.link_losses import LinkLoss, find_link_loss
from pcmklog.store import Store

LINK_DROP_S = 10.0  # from a change of the network to the loss of a link, beside the token timeout
SAME_CHANGE_S = 5.0  # in which the commands of one script follow each other
MAX_CANDIDATES = 3
ADDRESS_AGENTS = ("IPaddr", "IPv6addr")


def select_network_changes(activities: Iterable[Activity], loss: LinkLoss) -> list[Activity]:
    """Return the changes of the network that a link's loss followed within seconds; of one script only the last."""
    found: list[Activity] = []
    for one in sorted(filter(_changes_network, activities), key=lambda one: one.ts):
        is_near = one.ts <= loss.ts + SLACK_S and loss.ts - (one.until or one.ts) <= LINK_DROP_S + loss.delay_s
        if not is_near or one.node not in (*loss.nodes, *loss.lost):
            continue
        if not found or found[-1].node != one.node or one.ts - found[-1].ts > SAME_CHANGE_S:
            found.append(one)
        elif one.kind == "command":
            found[-1] = one
    return found


def _changes_network(activity: Activity) -> bool:
    text = activity.subject
    if activity.kind != "command":
        return activity.kind == "unit" and is_command_of_kind(text, "network_unit")
    names_unit = any(is_command_of_kind(word, "network_unit") for word in text.split()[1:])
    is_direct = is_command_of_kind(text, "changes_network") and not is_command_of_kind(text, "opens_network")
    return is_direct or (names_unit and is_command_of_kind(text, "changes_unit"))


def list_network_changes(store: Store, loss: LinkLoss) -> list[Activity]:
    """Return the commands and reloads that the loss of a link followed within seconds."""
    since = loss.ts - loss.delay_s - SESSION_S
    activities = chain(read_typed_commands(store, since, loss.ts + SLACK_S, None), _read_reloads(store, since, loss))
    return select_network_changes(activities, loss)


def list_changes_of_links(failure: Failure) -> Iterator[Suspect]:
    """Yield the change after which a link of Corosync dropped, or the address of a resource was gone."""
    store = failure.store
    yield from _list_address_removals(failure)
    loss = find_link_loss(store, failure.finding.evidence)
    if loss is None or loss.is_explained or not (changes := list_network_changes(store, loss)):
        return
    last = changes[-1]
    values = {"node": last.node or "", "ports": _name_ports(store, loss), "command": name_change(last)}
    if len(changes) > 1 or not loss.are_both_alive:
        yield suspect_rivals(changes, make_remedy("check-network-change", "network", values))
        return
    effect = LinkDropped(seconds=max(0.0, loss.ts - last.ts), nodes=loss.nodes, **cite("inferred", loss.event, loss.ts))
    edits = (cite_activity(edit, "before", "inferred") for edit in _find_edits(store, last))
    claims = [cite_activity(last, "trigger", "inferred"), effect, *edits]
    yield Suspect(Ties(followed=True, only=True), claims, [make_remedy("undo-network-change", "network", values)])


def suspect_rivals(changes: Sequence[Activity], *remedies: Remedy) -> Suspect:
    """Return the last of several changes that a loss followed."""
    claims = [cite_activity(change, None, "same time") for change in changes[-MAX_CANDIDATES:]]
    return Suspect(Ties(followed=True), claims, remedies)


def name_change(change: Activity) -> str:
    """Return a command, or the reload of a unit, as a step names it."""
    if change.is_equivalent:
        return change.text
    return change.subject if change.kind == "command" else f"the reload of {change.subject}"


def _read_reloads(store: Store, since: float, loss: LinkLoss) -> Iterator[Activity]:
    """Yield what systemd did to units, for a command that no log has."""
    for one in read_unit_changes(store, None, since, loss.ts + SLACK_S):
        if one.action == "reloading":
            yield Activity(one.ts, one.node, "unit", f"systemd reloaded {one.name}", one.name, one.proof)


def _find_edits(store: Store, change: Activity) -> list[Activity]:
    """Return the last earlier command on that node that names a file of the unit or tool of a change."""
    stems = find_stems(change.subject) - {"systemctl", "reload", "restart", "start"}
    earlier = read_typed_commands(store, change.ts - DAY_S, change.ts - SLACK_S, {change.node})
    earlier = [one for one in earlier if not is_command_of_kind(one.subject, "only_reads")]
    return [one for one in earlier if any(stems & find_stems(path) for path in list_paths(one.subject))][:1]


def _name_ports(store: Store, loss: LinkLoss) -> str:
    ports = {one.port for node in loss.nodes for one in list_bound_addresses(store, node) if one.port}
    return f"UDP port {', '.join(map(str, sorted(ports)))}" if ports else "its UDP ports (5405 by default)"


def _list_address_removals(failure: Failure) -> Iterator[Suspect]:
    """Yield the change of its node's network between the last good monitor of an address and the one that failed."""
    result, worked = failure.result, failure.last_good_monitor
    if failure.has_spoken or not failure.subject.agent_name.startswith(ADDRESS_AGENTS):
        return
    if result is None or worked is None or result.timed_out:
        return
    typed = read_typed_commands(failure.store, worked, failure.at, {failure.node})
    changes = [command for command in typed if _changes_network(command) and not only_filters(command.subject)]
    if changes and changes[0].ts - changes[-1].ts > SAME_CHANGE_S:
        yield suspect_rivals(changes[:MAX_CANDIDATES])
    elif changes:
        effect = AddressRemoved(resource=failure.name, **cite("inferred", result.events[0], failure.at, failure.node))
        claims = [cite_activity(changes[0], "trigger", "inferred"), effect]
        yield Suspect(Ties(followed=True, only=True), claims, [make_remedy("spare-address", failure.finding)])


def only_filters(command: str) -> bool:
    """Return whether a command or a unit changes the packet filter or the queues, and no address."""
    return any(is_command_of_kind(word, "packet_filter") for word in command.split())
