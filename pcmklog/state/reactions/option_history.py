"""The value that an option had at the time of a reaction, for the resource, node or device that this is about."""

from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.parsers.options import Scope
from pcmklog.state.config.config_files import read_files
from pcmklog.state.config.origins import find_next_change
from pcmklog.state.placement.history import Input, find_input, load_cib
from pcmklog.state.reactions.model import OptionValue, Reaction
from pcmklog.state.reactions.settings import CibSettings, read_file_option
from pcmklog.state.releases.installed import list_releases
from pcmklog.store import Store, once
from pcmklog.words import version_key

FILES: dict[Scope, str] = {"totem": "corosync.conf", "quorum": "corosync.conf", "sbd": "pacemaker.env"}
RELOAD = "corosync.reload_requested"


class OptionHistory:
    """The options of a bundle by time."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self._inputs: dict[float, Input | None] = {}

    def look_up(self, reaction: Reaction, scope: Scope, name: str) -> list[OptionValue]:
        """Return the values of an option; none if it may have been changed between the reaction and its file."""
        store, ts = self.store, reaction.ts
        if scope in FILES:
            return self._look_up_file(reaction, scope, name)
        if ts not in self._inputs:
            self._inputs[ts] = find_input(store, ts + SAME_MOMENT_S) or find_input(store)
        if (used := self._inputs[ts]) is None or (cib := load_cib(store, used.source)) is None:
            return []
        found = filter(None, _read_option(CibSettings(cib, used.source), reaction, scope, name))
        if used.ts is not None and used.ts <= ts + SAME_MOMENT_S:
            return [*found]
        return [each for each in found if not find_next_change(store, [each.element], ts)]

    def _look_up_file(self, reaction: Reaction, scope: Scope, name: str) -> list[OptionValue]:
        store, is_corosync = self.store, scope != "sbd"
        file = min(read_files(store, FILES[scope]), key=lambda each: each.node != reaction.node, default=None)
        if file is None or (is_corosync and reaction.ts < _date_last_reload(store)):
            return []
        return [read_file_option(file.values, scope, name, _find_corosync_release(store) if is_corosync else ())]


@once
def _date_last_reload(store: Store) -> float:
    reloads = store.events(RELOAD) if store.has(RELOAD) else ()
    return max((event.ts for event in reloads if event.ts), default=-inf)


@once
def _find_corosync_release(store: Store) -> tuple[int, ...]:
    """Return the release of Corosync, if all nodes have the same."""
    releases = {version_key(each.release) for each in list_releases(store, "corosync")}
    return releases.pop() if len(releases) == 1 else ()


def _read_option(settings: CibSettings, reaction: Reaction, scope: Scope, name: str) -> list[OptionValue | None]:
    """Return the values of an option of the CIB; without the name of a fence device, those of all."""
    resources, resource = settings.cib.resources, reaction.resource
    match scope:
        case "cluster":
            return [settings.read_property(name)]
        case "operation":
            return [settings.read_operation(resource, reaction.operation, name)]
        case "device":
            named = [each for each in (resource, reaction.other) if each in resources]
            return [settings.read_parameter(device, name, scope) for device in named or resources]
        case "remote":
            return [settings.read_parameter(resource, name, scope)]
    guest = settings.cib.implicit.get(resource)
    return [settings.read_meta(guest.container if guest else resource, name, scope)]
