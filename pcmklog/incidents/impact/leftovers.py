"""Find what failures and moves have left behind at the end of the logs: bars, constraints and unready nodes."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.parsers.cib.values import INFINITY, STARTED, parse_score
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.nodes.roster import date_last_placement, load_last_placement, map_last_states
from pcmklog.state.resources.tables import NO_SERVICES, index_services
from pcmklog.store import Store, once
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement

FAILURE_REASONS = ("fail-count", "hard-error", "fatal-error")
TEMPORARY_BANS = ("cli-ban-", "cli-standby-", "drbd-fence-by-")  # how the IDs of such constraints begin
MOVE = "cli-prefer-"
DEPARTURES = ("node-left", "node-lost", "fenced", "booted")  # Pacemaker then forgets the node's failures


class Leftover(NamedTuple):
    """Something that restricts where a resource can run.  A `node` of None stands for all nodes."""

    kind: Literal["barred", "fail count", "ban", "promotion ban", "move", "unmanaged"]
    resource: str
    node: str | None
    constraint: str = ""
    failures: int = 0
    threshold: int = 0
    members: tuple[str, ...] = ()  # of a group or a clone


@once
def list_leftovers(store: Store) -> list[Leftover]:
    """Return what the newest CIB shows and no later event may have removed, and the bars that were logged after it."""
    placement, taken = load_last_placement(store), date_last_placement(store)
    later = [entry for entry in read_timeline(store) if entry.ts > taken + SAME_MOMENT_S]
    found: list[Leftover] = []
    if placement and not any(entry.kind in ("cib-changed", "resource-managed") for entry in later):
        found += _list_settings(placement)
    if placement and placement.cib.has_status:
        found += (leftover for leftover in _list_failures(placement) if not _may_be_cleared(leftover, later))
    else:
        later = [*read_timeline(store)]
    return [*dict.fromkeys((*found, *_list_logged_bars(later)))]


@once
def map_unready_nodes(store: Store) -> dict[str, Literal["pending", "offline"]]:
    """Return the pending members and the offline remote nodes of the newest CIB, unless the logs have later events."""
    placement, states = load_last_placement(store), map_last_states(store)
    last_event = max((entry.ts for entry in read_timeline(store) if entry.kind != "command"), default=-inf)
    if placement is None or not placement.cib.has_status or last_event > date_last_placement(store) + SAME_MOMENT_S:
        return {}
    unready: dict[str, Literal["pending", "offline"]] = {}
    for name, node in placement.nodes.items():
        if node.is_pending and states.get(name) == "member":
            unready[name] = "pending"
        elif node.kind != "cluster" and not node.is_online and name not in states:
            unready[name] = "offline"
    return unready


def lacks_services(store: Store) -> bool:
    """Return whether the newest CIB has no resources but fence devices, and the logs show none either."""
    placement = load_last_placement(store)
    if placement is None or any(service.form not in NO_SERVICES for service in index_services(store).values()):
        return False
    return all(resource.is_fence_device for resource in placement.cib.resources.values())


def _list_settings(placement: Placement) -> Iterator[Leftover]:
    cib = placement.cib
    for element in cib.elements.values():
        is_fixed_move = element.tag == "rsc_location" and element.id.startswith(MOVE) and element.get("node")
        if is_fixed_move:
            yield Leftover("move", element.get("rsc"), element.get("node"), element.id)
    for name in placement.resources:
        for reason in placement.reasons(name):
            if reason.kind in ("ban", "rule") and reason.ids and reason.ids[0].startswith(TEMPORARY_BANS):
                owner = cib.elements[reason.ids[0]].get("rsc", name) if reason.ids[0] in cib.elements else name
                ban = Leftover("ban", owner, reason.node, reason.ids[0], members=tuple(cib.units(owner)))
                yield ban if reason.role == STARTED else ban._replace(kind="promotion ban")
        resource = cib.resources[name]
        if resource.meta.flag("maintenance") or not resource.meta.flag("is-managed", default=True):
            yield Leftover("unmanaged", name, None)


def _list_failures(placement: Placement) -> Iterator[Leftover]:
    for name in placement.resources:
        reasons = (one for one in placement.reasons(name) if one.kind in FAILURE_REASONS and one.role == STARTED)
        barred = dict.fromkeys(reason.node for reason in reasons if reason.subject == name)
        yield from (Leftover("barred", name, node) for node in barred)
        threshold = parse_score(placement.cib.resources[name].meta.text("migration-threshold"), INFINITY)
        for node, failures in placement.status.fail_counts.get(name, {}).items():
            if 0 < failures.count < threshold < INFINITY and node not in barred:
                yield Leftover("fail count", name, node, failures=failures.count, threshold=threshold)


def _list_logged_bars(entries: Sequence[Entry]) -> Iterator[Leftover]:
    """Yield the bars among some entries that no later entry may have lifted."""
    places = {
        Leftover("barred", entry.details.resource, entry.node): place
        for place, entry in enumerate(entries)
        if entry.kind in ("resource-barred", "resource-still-barred", "resource-barred-everywhere")
    }
    return (bar for bar, place in places.items() if not _may_be_cleared(bar, entries[place + 1 :]))


def _may_be_cleared(leftover: Leftover, later: Sequence[Entry]) -> bool:
    for entry in later:
        is_on_node = leftover.node in (None, entry.node)
        has_started = entry.kind == "service-up" and leftover.kind == "barred"
        if is_on_node and (entry.kind in DEPARTURES or has_started):
            return True
        if entry.kind in ("command", "task") and is_command_of_kind(entry.details.command, "clears_failures"):
            return True
    return False
