"""Which command was it?  Find the change of the network or the firewall that cut a link or took an address."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import chain

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import AddressRemoved, LinkDropped
from pcmklog.incidents.diagnosis.citations import cite_activity, read_typed_commands
from pcmklog.incidents.diagnosis.moves.commands import DAY_S, SESSION_S
from pcmklog.incidents.diagnosis.questions import SLACK_S, Case, Link, WhyFailed, WhyFound
from pcmklog.incidents.diagnosis.remedies import make_remedy
from pcmklog.incidents.diagnosis.subjects import find_stems
from pcmklog.incidents.diagnosis.timeouts import find_interval
from pcmklog.state.host.activities import Activity
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.bound_addresses import list_bound_addresses
from pcmklog.state.host.commands.kinds import is_command_of_kind, list_paths
from pcmklog.state.membership.link_losses import LinkLoss, find_link_loss
from pcmklog.state.resources.failures import find_failures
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


def find_network_change(case: Case, question: WhyFound) -> Link | None:
    """Return the change after which a link dropped: the cause if both ends went on logging and no other competes."""
    store, finding = case.store, question.finding
    if (loss := find_link_loss(store, finding.evidence)) is None or loss.is_explained:
        return None
    if not (changes := list_network_changes(store, loss)):
        return None
    last, ports = changes[-1], _name_ports(store, loss)
    if len(changes) > 1 or not loss.are_both_alive:
        claims = tuple(cite_activity(one, "candidate", "same time") for one in changes[-MAX_CANDIDATES:])
        return Link(claims, remedies=(make_remedy("check-network-change", "network", {"ports": ports, **_at(last)}),))
    support = cite("inferred", loss.event, loss.ts)
    effect = LinkDropped(role="cause", seconds=max(0.0, loss.ts - last.ts), nodes=loss.nodes, **support)
    edits = (cite_activity(one, "before", "inferred") for one in _find_edits(store, last))
    command = last.subject if last.kind == "command" else f"the reload of {last.subject}"
    remedy = make_remedy("undo-network-change", "network", {"command": command, "ports": ports, **_at(last)})
    return Link((cite_activity(last, "trigger", "inferred"), effect, *edits), remedies=(remedy,))


def _at(activity: Activity) -> dict[str, str]:
    return {"node": activity.node or ""}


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


def find_address_removal(case: Case, question: WhyFailed) -> Link | None:
    """Return the change of its node's network between the last good monitor of an address and the one that failed."""
    subject, finding = question.subject, question.subject.finding
    at = finding.at or 0.0
    if question.has_cause or finding.operation != "monitor" or not subject.agent_name.startswith(ADDRESS_AGENTS):
        return None
    failure = next((one for one in find_failures(case.store) if set(one.events) & set(finding.evidence)), None)
    if failure is None or failure.timed_out:
        return None
    typed = read_typed_commands(case.store, at - find_interval(case, failure) - SLACK_S, at, {finding.node})
    changes = [one for one in typed if _changes_network(one) and not only_filters(one.subject)]
    if not changes:
        return None
    last, is_only = changes[0], changes[0].ts - changes[-1].ts <= SAME_CHANGE_S
    if not is_only:
        return Link(tuple(cite_activity(one, "candidate", "same time") for one in changes[:MAX_CANDIDATES]))
    effect = AddressRemoved(
        role="cause", resource=finding.resources[0], **cite("inferred", failure.events[0], at, finding.node)
    )
    return Link((cite_activity(last, "trigger", "inferred"), effect), remedies=(make_remedy("spare-address", finding),))


def only_filters(command: str) -> bool:
    """Return whether a command or a unit changes the packet filter or the queues, and no address."""
    return any(is_command_of_kind(word, "packet_filter") for word in command.split())
