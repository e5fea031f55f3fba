"""Find the failures of an incident that its cause does not explain: two faults may come at one time."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.times import is_before
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.concluded import EffectStands
from pcmklog.incidents.claims.grades import is_root_cause, is_symptom
from pcmklog.model import Finding
from pcmklog.rules.engine.causes import is_service_end
from pcmklog.store import Row

OF_ONE_RESOURCE = ("address", "pid", "process", "login rules")  # needs that no two resources share


def list_open_failures(
    root: Finding, findings: Sequence[Finding], causes: Sequence[AnyClaim], outages: Sequence[Row]
) -> Iterator[Finding]:
    """Yield the first fault of a node or link, and the failed monitors of other services, each for one resource."""
    services = {row.resource: row.parent or row.resource for row in outages}
    hit = {
        services.get(one.user) if isinstance(one, EffectStands) and one.part in OF_ONE_RESOURCE else None
        for one in filter(is_root_cause, causes)
    }
    if not hit or None in hit:
        return
    if not root.resources and is_symptom(root):
        yield root
    for one in (one for one in findings if one.operation == "monitor" and is_symptom(one) and not one.caused_by):
        for name in (name for name in one.resources if name in services and services[name] not in hit):
            hit.add(services[name])
            yield replace(one, resources=(name,), quote="") if one.resources[1:] else one


def list_relapses(
    root: Finding, findings: Sequence[Finding], causes: Sequence[AnyClaim], outages: Sequence[Row]
) -> Iterator[Finding]:
    """Yield the ends of services that had failed over well, if the cause lies only on the node that they left."""
    places = {one.node for one in filter(is_root_cause, causes)}
    if root.resources or not places or None in places:
        return
    for one in (one for one in findings if is_service_end(one) and not one.caused_by and one.node not in places):
        arrivals = (row for row in outages if row.resource in one.resources and row.source != one.node == row.target)
        if is_symptom(one) and any(is_before(row.ended, one.at) for row in arrivals):
            yield one
