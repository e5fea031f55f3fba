"""What people and tools did on the nodes: commands, logins, package changes, boots, denials."""

from collections.abc import Collection, Iterable, Iterator
from itertools import chain
from math import inf

from pcmklog.database.once import once
from pcmklog.state.history.change import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.actions.logged_activities import read_logged_activities
from pcmklog.state.host.actions.packages import read_package_changes
from pcmklog.state.host.boots.machine_history import read_machine_history
from pcmklog.state.host.changes.as_activities import list_tool_activities
from pcmklog.state.host.commands.effects import list_effects
from pcmklog.state.host.commands.logged import CONFIGURE, FOLDER, Command, changes_cluster, read_commands
from pcmklog.store import Store

__all__ = ["Activity", "read_activities", "read_administration", "read_effects", "read_undated_effects"]

SAME_ACTIVITY_S = 3.0  # within which another file tells of the same one; crmsh takes seconds to start
RUN_BY_AGENTS = ("crm_attribute", "crm_master", "crm_node")


def read_activities(store: Store, since: float, until: float) -> list[Activity]:
    """Return the activities of all nodes in a time range, in order of time; one that several files have comes once."""
    commands = (command for command in read_commands(store) if since <= command.ts <= until)
    found = chain(
        map(_describe_command, filter(_is_of_a_person, commands)),
        _list_dated(store),
        read_package_changes(store, since, until),
        read_logged_activities(store, since, until),
        read_machine_history(store),
    )
    return [*_drop_copies(sorted((one for one in found if since <= one.ts <= until), key=lambda one: one.ts))]


@once
def read_administration(store: Store) -> list[Activity]:
    """Return the commands and the changes of packages of all times, as `read_activities` does."""
    commands = map(_describe_command, filter(_is_of_a_person, read_commands(store)))
    return [
        *_drop_copies(
            sorted(chain(commands, _list_dated(store), read_package_changes(store, -inf, inf)), key=lambda one: one.ts)
        )
    ]


def _list_dated(store: Store) -> Iterator[Activity]:
    return (activity for activity in list_tool_activities(store) if not activity.is_undated)


def _is_of_a_person(command: Command) -> bool:
    """Return whether somebody may have typed it; the cluster's tools are also run by agents and by status pages."""
    if command.user:
        return True
    by_agent = command.logged_by == "tool" and FOLDER.sub("", command.text).startswith(RUN_BY_AGENTS)
    return changes_cluster(command.text) and not by_agent


def _describe_command(command: Command) -> Activity:
    text = FOLDER.sub("", command.text).replace(CONFIGURE, "crm configure ")
    user = f"user {command.user}" if command.user.isdigit() else command.user
    who = user or ("pcsd" if command.logged_by == "pcsd" else "somebody")
    found = Activity(command.ts, command.node, "command", f"{who} ran: {text}", text, command.proof, who, command.until)
    is_anonymous = command.user.isdigit() or not (command.user or command.logged_by == "pcsd")
    return found._replace(is_anonymous=is_anonymous, folder=command.folder)


def _drop_copies(activities: Iterable[Activity]) -> Iterator[Activity]:
    """Keep one of each activity; of those that tell it differently, the one that says most."""
    kept: list[Activity] = []
    places: dict[tuple[str | None, str, str], int] = {}
    for one in activities:
        place = places.get(key := (one.node, one.kind, one.subject))
        if place is None or not _is_same_time(one, kept[place]) or _is_another(one, kept[place]):
            places[key] = len(kept)
            kept.append(one)
        else:
            first = kept[place]
            kept[place] = max(first, one, key=_rate_detail)._replace(ts=first.ts, until=first.until or one.until)
    return iter(kept)


def _is_same_time(later: Activity, earlier: Activity) -> bool:
    """Return whether two files can mean the same run.  A tool logs its command when it is up, within sudo's session."""
    is_in_session = later.is_anonymous and earlier.until is not None and later.ts <= earlier.until
    return is_in_session or later.ts - earlier.ts <= SAME_ACTIVITY_S


def _is_another(one: Activity, earlier: Activity) -> bool:
    if one.proof.source != earlier.proof.source or one.kind == "command":
        return False
    return one.text != earlier.text or (one.kind == "login" and one.ts - earlier.ts >= 1)


def _rate_detail(activity: Activity) -> tuple[bool, bool, int]:
    """A user's name says more than a number or none, and the longer text more than the shorter."""
    return not activity.is_anonymous, not activity.tool, len(activity.text)


@once
def read_effects(store: Store) -> list[Change]:
    """Return the effects of all commands and changes of packages, in order of time."""
    effects: list[Change] = []
    idle: set[tuple[str, str, str]] = set()  # a monitor runs the same command thousands of times
    for activity in read_administration(store):
        if (command := (activity.kind, activity.subject, activity.folder)) not in idle:
            if own := list_effects(activity):
                effects += own
            else:
                idle.add(command)
    return effects


@once
def read_undated_effects(store: Store) -> list[Change]:
    """Return the effects of the commands in shell histories without times, in their order."""
    return [effect for typed in list_tool_activities(store) if typed.is_undated for effect in list_effects(typed)]


def read_typed_commands(
    store: Store, since: float, until: float, nodes: Collection[str | None] | None
) -> list[Activity]:
    """Return the commands that were run on these nodes, or on any, the latest first."""
    activities = reversed(read_activities(store, since, until))
    return [one for one in activities if one.kind == "command" and (nodes is None or one.node in nodes)]
