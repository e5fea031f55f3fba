"""Write the part "Still at risk": what would break the next failover, start or reboot."""

from collections.abc import Collection, Iterable, Iterator

from pcmklog.database.rows import group_rows
from pcmklog.incidents.catalogue import get_entry
from pcmklog.incidents.claims import AnyClaim, concluded
from pcmklog.incidents.claims.grades import ACTS
from pcmklog.incidents.claims.observed import Found, NodeEndState
from pcmklog.incidents.findings.tables import load_finding_roles
from pcmklog.incidents.impact.leftovers import Leftover, lacks_services, list_leftovers, map_unready_nodes
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE
from pcmklog.report.narrative import unnoticed_errors
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.prose import compose, drop_repeats, say
from pcmklog.report.narrative.types import Prose
from pcmklog.rules.advice.final_state import FinalState, read_final_state
from pcmklog.rules.engine.causes import is_setting, load_graph
from pcmklog.state.nodes.roster import list_standby_nodes
from pcmklog.state.resources.left_down import list_down_services
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline

MAX_LEFTOVERS = 6  # sentences
LEFTOVERS = {
    "barred": "`<resources>` cannot run on <place> until the recorded failure is cleared or expires",
    "ban": "Constraint `<constraint>` still bans `<resources>` from <place>",
    "promotion ban": "Constraint `<constraint>` still prevents the promotion of `<resources>` on <place>",
    "move": "Constraint `<constraint>` remains from a move, so `<resources>` returns to <place> whenever it can",
    "fail count": "`<resources>` has a fail count of <count> on <place>, and has to leave that node at <threshold>",
    "unmanaged": "The cluster does not manage `<resources>`, and so cannot recover from a failure there",
}
HAZARDS = {
    "unfenced": "`<nodes>` must be fenced before the cluster can recover the resources that may still run there",
    "copies": "The copies of the data of `<resources>` may differ, so a wrong recovery can lose data",
    "nodelists": "The nodes have different node lists in `corosync.conf`",
    "cib-in-memory": "The CIB is not being written to disk on `<nodes>`, so a restart there can lose changes",
}


def list_cluster_risks(store: Store, reports: Iterable[IncidentReport]) -> list[Prose]:
    """Return the risks that the final state shows.  An excerpt has no final state, and an empty cluster no risk."""
    if is_excerpt(store) or lacks_services(store):
        return []
    final = read_final_state(store)
    down = list_down_resources(store)
    leftovers = [leftover for leftover in list_leftovers(store) if not keeps_down(leftover, down)]
    return drop_repeats(
        [
            *_describe_hazards(final),
            *describe_leftovers(leftovers),
            *(() if down else _describe_missing_nodes(store, final, reports)),
            *_describe_fencing(store, final),
            *_describe_links(final),
            *_describe_strays(final),
        ]
    )


def list_down_resources(store: Store) -> set[str]:
    """Return the services that are down against the will of the administrators, and their resources."""
    services = (service for service in list_down_services(store) if service.fate in ("down", "unpromoted"))
    return {name for service in services for name in (service.name, *service.resources)}


def keeps_down(leftover: Leftover, down: Collection[str]) -> bool:
    """Return whether a leftover belongs to the final state, because its service is down."""
    is_down = any(name in down for name in (leftover.resource, *leftover.members))
    return is_down and leftover.kind in ("barred", "ban", "promotion ban")


def describe_leftovers(leftovers: Iterable[Leftover]) -> Iterator[Prose]:
    """Yield a sentence for each leftover.  Bars on several nodes, and several unmanaged resources, share one."""
    groups: dict[object, list[Leftover]] = {}
    for leftover in leftovers:
        key = leftover._replace(node=None) if leftover.kind != "fail count" else leftover
        groups.setdefault("unmanaged" if leftover.kind == "unmanaged" else key, []).append(leftover)
    for first, *others in [*groups.values()][:MAX_LEFTOVERS]:
        nodes = [leftover.node for leftover in (first, *others)]
        place = ["any node"] if None in nodes else compose("`<nodes>`", nodes=[*filter(None, nodes)])
        values = {"constraint": first.constraint, "count": str(first.failures), "threshold": str(first.threshold)}
        yield say(LEFTOVERS[first.kind], values, resources=[one.resource for one in (first, *others)], place=place)
    if rest := [group[0].resource for group in groups.values()][MAX_LEFTOVERS:]:
        yield say("Similar restrictions remain for `<resources>`", resources=rest)


def _describe_hazards(final: FinalState) -> Iterator[Prose]:
    for hazard in final.hazards:
        if hazard.kind == "maintenance" and hazard.nodes:
            yield say("The cluster recovers no service on `<nodes>` until maintenance mode ends", nodes=hazard.nodes)
        elif hazard.kind == "maintenance" and not hazard.resources:
            yield ["The cluster is in maintenance mode, so it neither monitors nor recovers any service."]
        elif not hazard.is_assumed and (template := HAZARDS.get(hazard.kind)):
            lacks_names = ("<nodes>" in template and not hazard.nodes) or (
                "<resources>" in template and not hazard.resources
            )
            yield [] if lacks_names else say(template, nodes=hazard.nodes, resources=hazard.resources)


def _describe_missing_nodes(store: Store, final: FinalState, reports: Iterable[IncidentReport]) -> Iterator[Prose]:
    """Yield to which nodes no service can fail over, while the others are working."""
    claims = (claim for report in reports for claim in report.state if isinstance(claim, NodeEndState))
    failed = {claim.name for claim in claims if claim.state.state != "member" and not claim.may_be_joining}
    missing = {node for node, state in final.nodes.items() if state != "member"} | failed
    missing.update(list_standby_nodes(store), map_unready_nodes(store))
    active = {node for place in final.find_places().values() if place.state == "running" for node in place.nodes}
    is_in_service = bool(active) or not final.find_places()
    if is_in_service and (idle := missing - active) and not missing.issuperset(final.nodes):
        yield say("No service can fail over to `<nodes>`", nodes=[*idle])


def _describe_fencing(store: Store, final: FinalState) -> Iterator[Prose]:
    if final.placement and not final.placement.cib.is_fencing_enabled:
        yield [
            "Fencing is disabled, so a service can run on two nodes at once if the nodes lose contact. Set up fencing."
        ]
    elif final.lacks_fence_device:
        yield ["The cluster has no fence device, so it cannot recover services after the loss of a node. Add a device."]
    results = (entry for entry in read_timeline(store) if entry.kind in ("fenced", "fencing-failed") and entry.node)
    last_results = {entry.node or "": entry.kind for entry in results}
    if failed := [node for node, kind in last_results.items() if kind == "fencing-failed"]:
        template = "The last attempt to fence `<nodes>` failed, so a failover that needs this fencing can be blocked"
        yield say(template, nodes=failed)


def _describe_links(final: FinalState) -> Iterator[Prose]:
    for link, pairs in group_rows(final.dead_links, "link").items():
        nodes = [node for pair in pairs for node in pair.nodes]
        yield say("Corosync link <link> is still down between `<nodes>`", link=link, nodes=nodes)


def _describe_strays(final: FinalState) -> Iterator[Prose]:
    for stray in final.list_strays():
        template = "`<unit>` was started on `<node>` outside the cluster, so `<resource>` may be running twice"
        yield say(template, unit=stray.unit, node=stray.node, resource=stray.resource)


def list_incident_risks(case: IncidentContext) -> list[Prose]:
    """Return whether the fault of an incident can return.  Only a proven cause can show that."""
    if error := unnoticed_errors.find_unnoticed_error(case):
        return [unnoticed_errors.describe_risk(case, error)]
    return drop_repeats([_describe_recurrence(case)])


def _describe_recurrence(case: IncidentContext) -> Prose:
    report, cause = case.report, case.cause
    has_failed = any(finding.severity in GRAVE and not is_setting(finding) for finding in report.findings)
    if cause is None or case.is_excerpt or report.repairs or report.diagnosis is None:
        return []
    if not (has_failed or report.outages or report.is_unrepaired):
        return []
    is_down = any(case.is_still_down(claim.outage) for claim in case.main_outages)
    is_down = is_down or bool(case.select_findings(load_graph().unreachable))
    if isinstance(cause, concluded.UnitOutOfOrder):
        # After a later reboot in the right order, the logs cannot show whether the order was fixed or was chance.
        return [] if cause.was_in_order_later else ["No fix is logged, so the next reboot can fail in the same way."]
    return [] if is_down or _is_passing(cause) else _describe_missing_fix(report, cause)


def _describe_missing_fix(report: IncidentReport, cause: AnyClaim) -> Prose:
    is_open_without_outage = report.incident.is_open and not report.outages
    began_with_lost_contact = report.root.code in load_finding_roles()["lost_contact"]
    if is_open_without_outage and not began_with_lost_contact:
        return ["No fix is logged, so the next start can fail in the same way."]
    is_setting_at_fault = isinstance(cause, Found) and is_setting(cause.finding) and cause.finding.at is None
    if is_open_without_outage or report.is_unrepaired or is_setting_at_fault:
        return ["No fix is logged, so the same failure can happen again."]
    return []


def _is_passing(cause: AnyClaim) -> bool:
    """Return whether a cause is a single act, such as killing a process, which leaves nothing to repair."""
    is_sudden = isinstance(cause, concluded.EffectStands) and get_entry(cause.effect).is_sudden
    return is_sudden or isinstance(cause, ACTS)
