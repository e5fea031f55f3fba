"""Tell the failure of a service apart from another fault that only happened at the same time."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.incidents.findings.tables import get_impact
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import is_remark, is_service_end, load_graph
from pcmklog.state.resources.tables import Outage

FENCING = "#fencing"  # among the ties of each fence device; no resource can have this id
SEPARATE_FAILURE_S = 15.0  # for which a service has to run well before its failure counts as a new one

Ties = Mapping[str, frozenset[str]]
"""For each resource, itself and all that groups and constraints tie to it.  Of a missing one nothing is known."""
Part = tuple[list[Finding], frozenset[str]]
"""The findings of one incident, with the resources that it is confined to."""


def split_unrelated(
    findings: Sequence[Finding], outages: Sequence[Outage], load_ties: Callable[[], Ties]
) -> Iterator[Part]:
    """Yield each service that failed by itself, and then the rest; `outages` are those of that time."""
    rest = [*findings]
    for failure in filter(_is_spontaneous, findings):
        if not (failure in rest and (service := _find_service(failure, load_ties()))):
            continue
        own = [one for one in rest if not service.isdisjoint(map(strip_instance, one.resources))]
        others = [one for one in rest if one not in own]
        if _is_closed(own, others, service) and not _may_follow(failure, others, outages, service):
            rest = others
            yield own, service
    yield rest, frozenset()


def _is_spontaneous(finding: Finding) -> bool:
    """Return whether a running service ended for no known fault.  One that hangs may wait for another node."""
    return is_service_end(finding) and finding.at is not None and finding.severity != "info" and not finding.caused_by


def _find_service(failure: Finding, ties: Ties) -> frozenset[str]:
    services = {ties.get(strip_instance(name), frozenset()) for name in failure.resources}
    return services.pop() if len(services) == 1 else frozenset()


def _is_closed(own: Sequence[Finding], others: Sequence[Finding], service: frozenset[str]) -> bool:
    """Return whether the `others` are a fault of their own, and no finding or link belongs to both."""
    ids, other_ids = {one.id for one in own}, {one.id for one in others}
    return (
        any(one.severity != "info" and one.at is not None and not is_remark(one) for one in others)
        and all(service.issuperset(map(strip_instance, one.resources)) for one in own)
        and all(other_ids.isdisjoint(one.caused_by) for one in own)
        and all(ids.isdisjoint(one.caused_by) for one in others)
    )


def _may_follow(
    failure: Finding, others: Sequence[Finding], outages: Sequence[Outage], service: frozenset[str]
) -> bool:
    """Return whether the other faults can have reached a service: they took it down, or befell its node.

    A fence device belongs to a fencing that failed.
    """
    if FENCING in service and any(get_impact(one.code).blocks_recovery for one in others):
        return True
    own = (
        row
        for row in outages
        if row.resource in service and row.cause == "failed" and failure.at is not None and row.covers(failure.at)
    )
    alive = min((coalesce(row.earliest, -inf) for row in own), default=-inf)
    outages = [row for row in outages if coalesce(row.ended, inf) > alive - SEPARATE_FAILURE_S]
    if any(row.resource in service and row.cause in ("node lost", "no quorum") for row in outages):
        return True
    if failure.variant in load_graph().self_explaining:
        return False
    faults = [one for one in others if one.severity != "info"]
    began = min(one.at for one in faults if one.at is not None)
    moves = (row for row in outages if row.resource in service and (row.ended or began) >= began)
    if any(row.source != failure.node == row.target for row in moves):
        return True  # it had only just arrived
    of_nodes = [one for one in faults if not one.resources]
    hit = {one.node for one in of_nodes if one.node} or {name for one in of_nodes for name in one.nodes}
    ended = (one for one in faults if one.operation == "monitor" and one.variant not in load_graph().self_explaining)
    return failure.node in hit or bool(of_nodes and not hit) or any(one.node == failure.node for one in ended)
