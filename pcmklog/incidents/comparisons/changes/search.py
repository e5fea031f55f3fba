"""Find the changes since the last success for one incident."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf

from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import Found, NoPlace, ProgramLogged, RuleStates
from pcmklog.incidents.comparisons.changes import needs
from pcmklog.incidents.comparisons.changes.candidates import list_candidates
from pcmklog.incidents.comparisons.changes.criteria import SLACK_S, derive_criteria, list_standing_links, make_linker
from pcmklog.incidents.comparisons.changes.ranking import Linker, Scope, rank_changes
from pcmklog.incidents.comparisons.changes.subsystems import link_subsystems
from pcmklog.incidents.comparisons.changes.value import Failed, Link, PackageChanged, RankedChange, SinceSuccess
from pcmklog.incidents.comparisons.collect import find_leads
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.failures.subjects import is_operation
from pcmklog.incidents.failures.successes import PLACEMENT, find_last_success, identify_other_fault, list_failures
from pcmklog.incidents.grades import ACTS
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Finding
from pcmklog.parsers.cib.model import Cib
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.actions.packages import HISTORY
from pcmklog.state.placement.reasons import Reason
from pcmklog.store import Store

MAX_OTHER_FAILURES = 4


def find_since_success(
    store: Store, report: IncidentReport, findings: Sequence[Finding], incidents: Sequence[Incident]
) -> SinceSuccess | None:
    """Return the changes since what failed last succeeded; None if there is nothing to show."""
    failures = _list_diagnosed_failures(store, report)
    if not failures:
        return None
    failed = failures[0]
    if failed.operation == PLACEMENT:
        return _find_for_placement(store, report, failures, findings)
    leads = find_leads(store, report.incident, findings, incidents)
    if leads is None:
        return None
    criteria = derive_criteria(store, add_diagnosis(store, leads.focus, report), findings, leads.differs)
    scope = replace(
        criteria.scope,
        other_failures=make_linker(store, _link_other_failures(store, report, findings, incidents, criteria.cib)),
        lists_unlinked=_lists_unlinked(report, failed),
    )
    changes, left_out = rank_changes(criteria.candidates, make_linker(store, criteria.links), scope)
    if not (changes or criteria.earlier_error or criteria.collected_error):
        return None
    hosts = [row.name for row in store.table("node")]
    return SinceSuccess(
        failed=failed,
        success=criteria.success,
        changes=tuple(changes),
        left_out=left_out,
        differences=tuple(criteria.differences),
        earlier_error=criteria.earlier_error,
        collected_error=criteria.collected_error,
        nodes_without_package_log=_list_nodes_without_package_log(store, hosts, changes),
    )


def add_diagnosis(store: Store, focus: Focus, report: IncidentReport) -> Focus:
    """Return the focus with the failure and the errors that the diagnosis found to matter most."""
    failures = _list_diagnosed_failures(store, report)
    if not failures or failures[0].operation == PLACEMENT:
        return focus
    return replace(focus, failures=tuple(failures), quotes=tuple(_list_quotes(report)), title=report.root.title)


def _list_diagnosed_failures(store: Store, report: IncidentReport) -> list[Failed]:
    fallback = [] if _states_mechanism(report) else identify_other_fault(report.root)
    if not fallback and (reasons := _list_placement_reasons(report)):
        fallback = _identify_blocked(report.root, reasons[0])
    return list_failures(store, (report.prolonging, report.headline.finding, report.root), report.findings, fallback)


def _list_placement_reasons(report: IncidentReport) -> list[Reason]:
    """Return the reasons in the CIB that the report states as the cause."""
    return [claim.reason for claim in report.select_graded("cause") if isinstance(claim, NoPlace)]


def _identify_blocked(finding: Finding, reason: Reason) -> list[Failed]:
    node = reason.node or finding.node or next(iter(finding.nodes), "")
    if finding.at is None or finding.severity == "info":
        return []
    return [Failed("operation", strip_instance(reason.resource), PLACEMENT, node, finding.at)]


def _states_mechanism(report: IncidentReport) -> bool:
    """Return whether the stated cause is more than a last link, as a wrong order or a constraint is."""
    last_links = (ProgramLogged, Concluded, RuleStates, Found)
    return not all(isinstance(claim, last_links) for claim in report.select_graded("cause"))


def _find_for_placement(
    store: Store, report: IncidentReport, failures: Sequence[Failed], findings: Sequence[Finding]
) -> SinceSuccess | None:
    """Return the changes that concern the reason why a resource could not run, unless the report already cites them."""
    failed, reasons = failures[0], _list_placement_reasons(report)
    candidates = list_candidates(store, [one.node for one in failures], failed.at + SLACK_S)
    attributes = (name for reason in reasons for name in reason.attributes)
    linker = Linker([*needs.link_placement(reasons), *link_subsystems(attributes)])
    cited = [claim.at for claim in report.list_reasons() if isinstance(claim, ACTS) and claim.at]
    uncited = (one for one in candidates if all(abs((one.change.at or 0.0) - at) > SLACK_S for at in cited))
    success = find_last_success(store, failed, findings)
    bounds = {failed.node: success.at if success else -inf}
    scope = Scope(at=failed.at, bounds=bounds, involves_peers=True, lists_unlinked=False)
    changes, _ = rank_changes(uncited, linker, scope)
    return SinceSuccess(failed=failed, success=success, changes=tuple(changes)) if changes else None


def _list_quotes(report: IncidentReport) -> Iterator[str]:
    yield from (claim.quote for claim in report.cause if isinstance(claim, ProgramLogged))
    yield from (finding.quote for finding in report.findings if finding.quote and finding.severity != "info")


def _lists_unlinked(report: IncidentReport, failed: Failed) -> bool:
    """Return whether a change that is merely recent can add anything to the stated cause."""
    if not report.select_graded("cause"):
        return True
    is_shown = failed.kind == "startup" or any(map(is_operation, report.findings))
    return is_shown and not _states_mechanism(report)


def _link_other_failures(
    store: Store, report: IncidentReport, findings: Sequence[Finding], incidents: Sequence[Incident], cib: Cib | None
) -> Iterator[Link]:
    """Yield the objects of the operations that failed in other incidents."""
    roots = {incident.root for incident in incidents if incident.id != report.incident.id}
    own = {name for finding in report.findings for name in finding.resources}
    others = {one.resources: one for one in findings if one.id in roots and is_operation(one)}
    for finding in [one for one in others.values() if own.isdisjoint(one.resources)][:MAX_OTHER_FAILURES]:
        name = strip_instance(finding.resources[0])
        failed = Failed("operation", name, finding.operation, finding.node or "", finding.at or 0.0)
        yield from list_standing_links(store, failed, cib, [finding.quote])


def _list_nodes_without_package_log(
    store: Store, nodes: Sequence[str], changes: Sequence[RankedChange]
) -> tuple[str, ...]:
    if not (changes and changes[0].is_linked and isinstance(changes[0].act, PackageChanged)):
        return ()
    logged = {source.node for source in store.find_sources(HISTORY) if source.lines}
    return tuple(node for node in nodes if node not in logged and node != changes[0].node)
