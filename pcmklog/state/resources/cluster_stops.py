"""Find the settings of the whole cluster that keep services down at the end of the logs.

Such a setting does not name a resource, so it does not show that anybody wanted a particular service to stay down.
Its value comes from the newest CIB, or from a logged change that is newer than that CIB.
"""

from collections.abc import Callable, Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.model import Line
from pcmklog.parsers.cib.values import PROMOTED, STARTED, STOPPED, UNPROMOTED, parse_bool, parse_role
from pcmklog.state.config.changes import Change, read_changes
from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.values import SECTIONS
from pcmklog.state.placement.history import Input, find_input, load_latest_cib, load_placement
from pcmklog.state.planned import list_interrupted
from pcmklog.state.resources.left_down import CHANGE_TO_STOP_S
from pcmklog.state.resources.places import read_service_history
from pcmklog.state.resources.tables import Outage
from pcmklog.state.unexplained import list_left_down
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib

DEFAULTS, PROPERTIES = "rsc_defaults", "crm_config"
OWN_ROLE = ("meta", "target-role")  # the kind and name of the value that disables one resource
VARIANT = "stopped-cluster-wide"  # of the finding that reports such a setting


class Switch(NamedTuple):
    """A setting that denies a `role` to the resources while it `is_on`.  `kind` is that of its placement reason.

    One that `is_often_design` counts only if the logs show that the services went down as soon as it was set.
    """

    kind: str
    section: str
    name: str
    is_on: Callable[[str], bool]
    role: str = STARTED
    is_often_design: bool = False


SWITCHES = (
    Switch("stop-all", PROPERTIES, "stop-all-resources", parse_bool),
    Switch("target-role", DEFAULTS, "target-role", lambda value: parse_role(value) == STOPPED),
    Switch("target-role", DEFAULTS, "target-role", lambda value: parse_role(value) == UNPROMOTED, PROMOTED),
    Switch(
        "opt-in",
        PROPERTIES,
        "symmetric-cluster",
        lambda value: not parse_bool(value, default=True),
        is_often_design=True,
    ),
)


class ClusterSetting(NamedTuple):
    """The nvpair of a switch.  `changed` is when it got its value, if the logs show that."""

    switch: Switch
    value: str
    element_id: str
    proof: Line
    changed: float | None = None


class ClusterStop(NamedTuple):
    """The resources that a setting keeps down.  `outages` is empty if the logs do not show them stopping."""

    setting: ClusterSetting
    resources: tuple[str, ...]
    at: float | None
    outages: tuple[Outage, ...] = ()


@once
def find_cluster_stops(store: Store) -> list[ClusterStop]:
    """Return each setting that is still in force and keeps services down which were not disabled individually."""
    outages = _list_open_stops(store)
    idle = _list_idle_services(store)
    if not (outages or idle):
        return []
    settings = filter(None, (_find_setting(store, switch) for switch in SWITCHES))
    stops = (_match_outages(store, setting, outages) or _match_idle(store, setting, idle) for setting in settings)
    return [stop for stop in stops if stop]


def find_set_id(store: Store, setting: ClusterSetting) -> str:
    """Return the id of the set of resource defaults that holds a setting; empty if it is not known."""
    if cib := load_latest_cib(store):
        for block in cib.root.find_all("configuration", DEFAULTS, "meta_attributes"):
            if any(pair.id == setting.element_id for pair in block.children):
                return block.id
    edits = (part for update in list_updates(store) for edit in update.edits for part in (edit, *edit.inside))
    return next((dict(edit.steps).get("meta_attributes", "") for edit in edits if edit.id == setting.element_id), "")


def _list_open_stops(store: Store) -> list[Outage]:
    """Return the clean stops and demotions that last to the end, unless the whole cluster was shut down."""
    left_down = set(list_left_down(store))
    stops = (row for row in list_interrupted(store) if row.cause == "stopped" and row.ended is None)
    return [row for row in stops if (row.parent or row.resource) in left_down and not row.is_removed]


def _list_idle_services(store: Store) -> list[str]:
    """Return all services if the status in the newest CIB shows a cluster that is up but runs none of them."""
    newest = find_input(store)
    placement = load_placement(store, newest.source) if newest and newest.has_status else None
    if placement is None or not any(node.is_online and not node.is_shutting_down for node in placement.nodes.values()):
        return []
    resources = (placement.cib.resources[name] for name in placement.resources)
    services = [resource.id for resource in resources if not (resource.is_fence_device or resource.is_connection)]
    if any(placement.resources[name].running_on for name in services):
        return []
    history = read_service_history(store)
    return [] if any(history.is_running(name).is_yes for name in services) else services


def _find_setting(store: Store, switch: Switch) -> ClusterSetting | None:
    """Return the setting of a switch if it is on at the end of the logs."""
    newest, cib = find_input(store), load_latest_cib(store)
    logged: ClusterSetting | None = None
    is_log_newer = False
    for change in read_changes(store):
        for value in change.values:
            if (value.kind, value.name) == (SECTIONS[switch.section], switch.name):
                proof = change.get_proof(value.element_id)
                logged = ClusterSetting(switch, value.new or "", value.element_id, proof, change.ts)
                is_log_newer = newest is None or _is_newer(change, newest)
    if newest is None or cib is None or is_log_newer:
        return logged if logged and switch.is_on(logged.value) else None
    for setting in _read_settings(cib, newest, switch):
        if switch.is_on(setting.value):
            is_logged = logged and (logged.element_id, logged.value) == (setting.element_id, setting.value)
            return logged if is_logged else setting
    return None


def _is_newer(change: Change, cib: Input) -> bool:
    version = tuple(int(number) for number in change.version.split(".")[:2] if number.isdigit())
    return version > cib.version[:2]


def _read_settings(cib: Cib, source: Input, switch: Switch) -> Iterator[ClusterSetting]:
    """Yield the values of a switch in a CIB.  A default counts only if it applies to a resource."""
    sets = [cib.properties] if switch.section == PROPERTIES else [resource.meta for resource in cib.resources.values()]
    for values in sets:
        if (value := values.get(switch.name)) and value.owner == switch.section:
            yield ClusterSetting(switch, value.value, value.id, Line(source.source, value.line))


def _match_outages(store: Store, setting: ClusterSetting, outages: Sequence[Outage]) -> ClusterStop | None:
    """Return the outages that a setting explains."""
    rows = [row for row in outages if row.role == setting.switch.role]
    if setting.changed is not None:
        rows = [row for row in rows if row.began >= setting.changed - SAME_MOMENT_S]
    exempt = _list_exempt(store, setting)
    rows = [row for row in rows if exempt.isdisjoint((row.resource, row.parent))]
    if not rows:
        return None
    began = min(row.began for row in rows)
    is_prompt = setting.changed is not None and began - setting.changed <= CHANGE_TO_STOP_S
    needs_prompt_stop = setting.switch.is_often_design or load_latest_cib(store) is None
    if needs_prompt_stop and not is_prompt:
        return None
    return ClusterStop(setting, tuple(row.resource for row in rows), began, tuple(rows))


def _match_idle(store: Store, setting: ClusterSetting, idle: Sequence[str]) -> ClusterStop | None:
    """Return the services of an idle cluster that a setting keeps from starting."""
    newest = find_input(store)
    if newest is None or setting.switch.is_often_design or setting.switch.role != STARTED:
        return None
    exempt = _list_exempt(store, setting)
    resources = tuple(name for name in idle if name not in exempt)
    at = newest.ts if setting.changed is None else setting.changed
    return ClusterStop(setting, resources, at) if resources else None


def _list_exempt(store: Store, setting: ClusterSetting) -> set[str]:
    """Return the resources that are disabled individually, or whose own target-role overrides a default."""
    roles: dict[str, str | None] = {}
    for change in read_changes(store):
        roles |= {value.owner: value.new for value in change.values if (value.kind, value.name) == OWN_ROLE}
    if cib := load_latest_cib(store):
        for resource in cib.resources.values():
            if (role := resource.meta.get("target-role")) and role.owner != DEFAULTS:
                roles.setdefault(resource.id, role.value)
    if setting.switch.section == DEFAULTS:
        return {name for name, role in roles.items() if role}
    return {name for name, role in roles.items() if role and parse_role(role) == STOPPED}
