"""Give a setting of the whole cluster as the cause of the outages that it began, and ask who set it."""

from pcmklog.incidents.causes.questions import Case, Link, WhoSet
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import NoPlace
from pcmklog.state.resources.cluster_stops import DEFAULTS, VARIANT, ClusterStop, find_cluster_stops


def blame_cluster_settings(case: Case) -> Link | None:
    """Return the settings that the findings of an incident report."""
    reported = {finding.resources for finding in case.findings if finding.variant == VARIANT}
    if not reported:
        return None
    stops = [stop for stop in find_cluster_stops(case.store) if stop.resources in reported]
    questions = (WhoSet((stop.setting.element_id,), None, stop.at) for stop in stops)
    return Link(tuple(map(_cite_setting, stops)), tuple(questions))


def _cite_setting(stop: ClusterStop) -> NoPlace:
    from pcmklog.state.placement.reasons import Reason  # noqa: PLC0415 - most bundles have no such setting

    setting, switch = stop.setting, stop.setting.switch
    if switch.section == DEFAULTS:
        text = f"the resource defaults have {switch.name}={setting.value}"
    else:
        text = f"the cluster property {switch.name} is {setting.value}"
    reason = Reason(
        switch.kind, stop.resources[0], None, (setting.element_id,), text, switch.role, subject=switch.section
    )
    return NoPlace(role="cause", reason=reason, **cite("inferred", setting.proof))
