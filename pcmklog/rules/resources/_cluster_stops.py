"""The findings of RSC810 for services that a setting of the whole cluster keeps down."""

from pcmklog.model import Finding
from pcmklog.parsers.cib.values import PROMOTED
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.resources.cluster_stops import DEFAULTS, VARIANT, ClusterSetting, ClusterStop, find_set_id
from pcmklog.store import Store
from pcmklog.words import clock, list_first

MAX_NAMES = 4
MAX_STOP_PROOFS = 8


def describe_setting(setting: ClusterSetting) -> str:
    """Return a setting as a noun phrase, such as "the resource default target-role=Stopped"."""
    section = "resource default" if setting.switch.section == DEFAULTS else "cluster property"
    return f"the {section} {setting.switch.name}={setting.value}"


def report_cluster_stop(store: Store, stop: ClusterStop) -> Finding:
    """Return the finding for the services that one setting keeps down."""
    setting, obstacle = stop.setting, describe_setting(stop.setting)
    verb = "be promoted" if setting.switch.role == PROMOTED else "run"
    when = f" at {clock(stop.at)}" if stop.at is not None else ""
    stop_events = (row.began_event for row in stop.outages[:MAX_STOP_PROOFS] if row.began_event is not None)
    extra = {"resource": stop.resources[0], "obstacle": obstacle}
    if setting.switch.section == DEFAULTS:
        extra["defaults set"] = find_set_id(store, setting)
    return Finding(
        None,
        f"{list_first(stop.resources, MAX_NAMES)} could not {verb} on any node{when} because of {obstacle}.",
        at=stop.at,
        evidence=(setting.proof, *stop_events),
        advice=get_advice("RSC810", f"undo-{setting.switch.name}"),
        extra=extra,
        resources=stop.resources,
        variant=VARIANT,
    )
