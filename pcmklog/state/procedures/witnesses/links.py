"""Find the redundant Corosync links that one command interrupted and another command restored."""

from collections.abc import Collection, Iterator

from pcmklog.common.windows import SAME_MOMENT_S, SLOW_EFFECT_S
from pcmklog.database.near import has_time_between
from pcmklog.model import DatedEvent, Event
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.membership.members import map_member_names
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.planned import list_fault_times
from pcmklog.state.procedures.model import WorkStep
from pcmklog.state.procedures.witnesses.commands import list_commands
from pcmklog.state.recoveries import Mending, read_mendings
from pcmklog.store import Store

LINK_CUT = "link-cut"
FALLS = ("knet.link_down", "rrp.ring_faulty")
LOST_CONTACT = ("knet.no_active_links", "totem.token_late", "totem.token_lost")
MAX_TEST_S = 3600.0  # a link that stays down for longer was forgotten or cut by mistake
MAX_FALLS = 100  # the latest are examined


def list_link_steps(store: Store) -> Iterator[WorkStep]:
    """Yield one step for each such interruption, however many nodes logged it."""
    falls = store.dated_events(*FALLS)
    mendings = read_mendings(store) if falls else {}
    seen: set[tuple[Activity | None, str]] = set()
    for fall in falls[-MAX_FALLS:]:
        step = _find_cut(store, fall, mendings[fall.id]) if fall.id in mendings else None
        if step and (step.command, step.subject) not in seen:
            seen.add((step.command, step.subject))
            yield step


def _find_cut(store: Store, fall: DatedEvent, mending: Mending) -> WorkStep | None:
    fell, nodes = fall.ts, _list_ends(store, fall)
    cut = _find_last_command(store, nodes, fell - SLOW_EFFECT_S, fell)
    if cut is None or cut.node is None or mending.ts - fell > MAX_TEST_S:
        return None
    # A link that comes back without a second command was only disturbed, for example by a reload of the firewall.
    repair = _find_last_command(store, [cut.node], max(fell, mending.ts - SLOW_EFFECT_S), mending.ts)
    if repair is None or repair == cut or _has_done_harm(store, cut.ts, mending.ts):
        return None
    link = fall.fields.get("link", "")
    return WorkStep(fell, LINK_CUT, fall.id, cut.node, link, until=mending.ts, end_proof=mending.event, command=cut)


def _list_ends(store: Store, fall: Event) -> list[str | None]:
    """Return the nodes that a link connects.  A ring of Corosync 1 or 2 connects all nodes."""
    if host := fall.fields.get("host"):
        return [fall.node, map_member_names(store).get(host, fall.node)]
    return [node.name for node in store.table("node")]


def _find_last_command(store: Store, nodes: Collection[str | None], since: float, until: float) -> Activity | None:
    """Return the last command that changed the network of one of some nodes, preferably before `until`."""
    commands = [
        command for command in list_commands(store, LINK_CUT, since, until + SAME_MOMENT_S) if command.node in nodes
    ]
    return max(commands, key=lambda command: (command.ts <= until, command.ts), default=None)


def _has_done_harm(store: Store, since: float, until: float) -> bool:
    """Return whether nodes lost contact, a node left or an operation failed in a time range."""
    if any(event.ts and since <= event.ts <= until for event in store.events(*LOST_CONTACT)):
        return True
    if any(since <= absence.noticed <= until for absence in read_absences(store)):
        return True
    return has_time_between(list_fault_times(store), since, until)
