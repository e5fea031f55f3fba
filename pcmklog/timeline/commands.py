"""Choose the commands, tasks and changes of packages that act on the cluster, one of its services, or a host."""

import re
from collections.abc import Iterable, Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import COMMAND_EFFECT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.parsers import daemons
from pcmklog.parsers.software.facts import find_software
from pcmklog.state.host.actions.activities import Activity, read_administration
from pcmklog.state.host.commands.effects import ON_MOUNTS, list_commands, list_effects
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import TOOLS, changes_cluster
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.state.resources.outside.units import map_units
from pcmklog.store import Store, once

HOST_COMMANDS = ("reboots", "changes_network", "fences", "suspends_guest", "ends_guest_suspension")
HOST_EFFECTS = frozenset({
    *ON_MOUNTS, "address-added", "address-removed", "link-down", "link-up", "network-changed", "network-reloaded",
    "network-restarted", "routed", "unrouted", "filtered", "unfiltered", "killed", "frozen", "continued", "filled",
})  # fmt: skip
CLUSTER_FAMILIES = ("corosync", "pacemaker", "cman", "heartbeat", "sbd")
CLUSTER_WORDS = frozenset({
    *CLUSTER_FAMILIES, "hacluster", "haclient", "ocf", "pcs", "pcsd", "crmsh", "booth", "dlm", "fence", "libqb",
    "libqb0", "libqb100", "libknet1", "resource-agents", "cluster-glue",
})  # fmt: skip
"""The names in the cluster's own paths, accounts and packages."""
PACKAGE_TOOL = compile_lazily(r"(?:apt(?:-get|itude)?|dpkg|dnf|yum|zypper|rpm)\s")
NAME = compile_lazily(r"[a-z0-9]+(?:[-_][a-z0-9]+)*")
WORD = compile_lazily(r"[\w.-]+")
PATH = compile_lazily(r"/[\w.@+-]+(?:/[\w.@+-]+)+")
PACKAGE_TOOL_S = 1800.0  # from the command of a package manager to its last change of a package


class ClusterNames:
    """The words and paths that link a text to the cluster or to one of its services."""

    def __init__(self, store: Store) -> None:
        self._words = {*CLUSTER_WORDS, *(service.resource.lower() for service in store.table("service"))}
        self._words |= {unit.lower().removesuffix(".service") for units in map_units(store).values() for unit in units}
        self._paths: set[str] = set()
        cib = load_latest_cib(store)
        for resource in cib.resources.values() if cib else ():
            software = find_software(resource.agent_type.removesuffix(".service"))
            self._words.add(resource.id.lower())
            if not software.is_infrastructure:
                self._words.update(name.lower() for name in (resource.agent_type, *software.names) if name)
            values = [*software.configuration, *(parameter.value for parameter in resource.parameters.values())]
            self._paths.update(value.rstrip("/") for value in values if PATH.fullmatch(value.rstrip("/")))

    def is_named_in(self, text: str) -> bool:
        """Return whether a text has one of the words, or a path at or below one of the paths."""
        names = NAME.findall(text.lower())
        words = {*names, *(part for name in names for part in _list_beginnings(name))}
        if not self._words.isdisjoint(words) or any(daemons.get_family(name) in CLUSTER_FAMILIES for name in names):
            return True
        return any(folder in self._paths for path in PATH.findall(text) for folder in _list_folders(path))


def _list_beginnings(name: str) -> Iterator[str]:
    """Yield `redis` and `redis-server` for `redis-server-tools`."""
    return (name[: separator.start()] for separator in re.finditer(r"[-_]", name))


def _list_folders(path: str) -> Iterator[str]:
    while path:
        yield path
        path = path.rpartition("/")[0]


@once
def list_linked_activities(store: Store) -> list[Activity]:
    """Return the commands and changes of packages that the timeline shows, in order of time."""
    activities = read_administration(store)
    if not activities:
        return []
    names = ClusterNames(store)
    packages = [
        activity for activity in activities if activity.kind == "package" and names.is_named_in(activity.subject)
    ]
    linked = {*packages, *_find_package_commands(activities, packages)}
    verdicts: dict[tuple[str, str], bool] = {}  # a monitor runs the same command thousands of times
    for activity in (activity for activity in activities if activity.kind == "command"):
        if (key := (activity.subject, activity.folder)) not in verdicts:
            verdicts[key] = _acts_on_cluster(activity, names)
        if verdicts[key]:
            linked.add(activity)
    return _drop_echoes([activity for activity in activities if activity in linked])


def _drop_echoes(activities: Sequence[Activity]) -> list[Activity]:
    """Leave out the line in which a tool logs its own run, if the command of the user who started it is known.

    crmsh omits its options there, and a shell or `timeout` may have started the tool.
    """
    named = _index(activity for activity in activities if activity.user and not activity.is_anonymous)
    echoed: set[Activity] = set()
    kept = []
    for activity in activities:
        if activity.kind == "command" and activity.is_anonymous:
            recent = named.between([activity.node or ""], activity.ts - COMMAND_EFFECT_S, activity.ts + 1)
            origins = (row.activity for row in recent if row.activity not in echoed)
            if origin := next((other for other in origins if _has_words(other.subject, activity.subject)), None):
                echoed.add(origin)
                continue
        kept.append(activity)
    return kept


def _has_words(command: str, part: str) -> bool:
    """Return whether a command has all words of another in their order."""
    words = iter(WORD.findall(command))
    return all(word in words for word in WORD.findall(part))


def _acts_on_cluster(activity: Activity, names: ClusterNames) -> bool:
    effects = list_effects(activity)
    if any(effect.kind in HOST_EFFECTS or names.is_named_in(effect.target) for effect in effects):
        return True
    for text in _list_simple_commands(activity):
        if is_command_of_kind(f"{text} ", "only_reads", "only_looks", "tests_configuration"):
            continue
        is_linked = changes_cluster(text) if TOOLS.match(text) else names.is_named_in(text)
        if is_linked or is_command_of_kind(text, *HOST_COMMANDS):
            return True
    return False


def _list_simple_commands(activity: Activity) -> list[str]:
    return [command.detail for command in list_commands(activity)] or [activity.subject]


def _find_package_commands(activities: Iterable[Activity], packages: Iterable[Activity]) -> Iterator[Activity]:
    """Yield the last command of a package manager before each change of a package."""
    commands = _index(activity for activity in activities if PACKAGE_TOOL.match(activity.subject))
    for package in packages:
        command = commands.last(package.node or "", package.ts + 1)
        if command and package.ts - command.ts <= PACKAGE_TOOL_S:
            yield command.activity


def _index(activities: Iterable[Activity]) -> TimeIndex:
    return TimeIndex(make_row(id=0, node=activity.node, ts=activity.ts, activity=activity) for activity in activities)


@once
def _index_linked_commands(store: Store) -> TimeIndex:
    return _index(activity for activity in list_linked_activities(store) if activity.kind == "command")


def follows_command(store: Store, nodes: Iterable[str], ts: float, kind: str) -> bool:
    """Return whether the timeline has a command of a kind of `kinds.toml` on these nodes shortly before a time."""
    recent = _index_linked_commands(store).between(nodes, ts - COMMAND_EFFECT_S, ts + 1)
    return any(is_command_of_kind(text, kind) for row in recent for text in _list_simple_commands(row.activity))
