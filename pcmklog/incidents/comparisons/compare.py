"""Compare a failure with the last time that the same thing worked, and with the other nodes.

If the cause is *open*, which means that it is unproven or is only an error message, the result has the program's last
lines, the recent changes, the differences between the nodes and the unusual lines. If the cause is a proven state, such
as a full disk, the result has little more than the changes that may have brought that state about.
"""

from collections.abc import Sequence
from dataclasses import replace

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import OUTPUT_DELAY_S
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.grades import is_meaning_of_line, is_symptom
from pcmklog.incidents.claims.observed import Found, ProgramLogged, RuleStates
from pcmklog.incidents.comparisons.collect import Leads, find_leads
from pcmklog.incidents.comparisons.comparison import Comparison
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.last_lines import list_lines_of_cut_off_node, list_lines_of_lost_node
from pcmklog.incidents.comparisons.lead import LastLine, Lead, UnitsChanged
from pcmklog.incidents.comparisons.runs import compare_runs, select_starting_units
from pcmklog.incidents.comparisons.selection import select_changes, select_differences, select_new_lines
from pcmklog.incidents.failures.harm import Failed
from pcmklog.incidents.failures.subjects import Subject, describe_subject, is_operation
from pcmklog.incidents.failures.successes import identify_other_fault, list_failures
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import load_graph
from pcmklog.store import Store

STACK = ("pacemaker", "corosync")


def compare_failure(
    store: Store, report: IncidentReport, findings: Sequence[Finding], incidents: Sequence[Incident]
) -> Comparison | None:
    """Return the comparisons for an incident; None if its cause is known from beginning to end."""
    if report.root.variant in load_graph().deliberate:
        return None
    is_open = _has_open_cause(report)
    if not (is_open or _may_follow_change(report)):
        return None
    leads = find_leads(store, report.incident, findings, incidents)
    if leads is None:
        return None
    focus = add_diagnosis(store, leads.focus, report)
    failed = next(iter(focus.failures), None)
    ranked, criteria = leads.rank_changes(focus)
    at = failed.at if failed else focus.onset
    triggers = [claim.at for claim in report.trigger if claim.at is not None]
    comparison = Comparison(at=at, failed=failed, success=criteria.success, errors=criteria.errors)
    cited = {proof for claim in report.select_graded("cause") for proof in claim.evidence}
    ranked = [lead for lead in ranked if lead.proof not in cited]
    if not is_open:
        changes = select_changes(_select_linked(ranked, has_cited_cause=bool(cited)), comparison, triggers)
        is_startup = failed is not None and failed.kind == "startup"
        is_only_refusal = is_startup and all(isinstance(claim, Found) for claim in report.select_graded("cause"))
        # A daemon's reason for refusing to start, such as an unknown address, may have held only during the boot.
        units = select_starting_units(store, failed, STACK) if is_only_refusal and failed else []
        comparison = replace(comparison, changes=changes, starting_units=tuple(units))
        return comparison if changes or units or comparison.errors else None
    comparison = _add_last_lines(store, comparison, report, leads)
    comparison = replace(comparison, changes=select_changes(ranked, comparison, triggers))
    differences, new_lines = select_differences(leads, comparison), select_new_lines(leads, comparison, cited)
    return replace(comparison, differences=differences, new_lines=new_lines)


def _select_linked(ranked: Sequence[Lead], *, has_cited_cause: bool) -> list[Lead]:
    """Return the changes that are worth showing next to a proven cause, which already explains why units stopped."""
    linked = []
    for place, lead in enumerate(lead for lead in ranked if not isinstance(lead.subject, UnitsChanged)):
        if (change := lead.change) is None:
            continue
        # A finding that is the whole cause, such as a loss of quorum, has no path or name to share with a change.
        is_linked = change.is_linked or (not has_cited_cause and change.link.kind == "error class")
        is_best_and_linked = place == 0 and is_linked and not change.is_only_file_time
        if is_best_and_linked or change.strength == "strong":
            linked.append(lead)
    return linked


def _has_open_cause(report: IncidentReport) -> bool:
    """Return whether a failure has no proven cause, or only an error message as its cause."""
    causes = [claim for claim in report.select_graded("cause") if claim.role == "cause"]
    if report.grade != "cause" or _list_open_failures(report):
        return True
    if not causes:
        return is_symptom(report.root) and not (report.has_originating_change or report.is_answered)
    return not report.has_originating_change and all(map(_is_only_error, causes))


def _is_only_error(claim: AnyClaim) -> bool:
    if isinstance(claim, Found):
        return is_operation(claim.finding)
    reads_exit_status = isinstance(claim, Concluded) and claim.kind == "diverged"
    return reads_exit_status or isinstance(claim, ProgramLogged) or is_meaning_of_line(claim)


def _may_follow_change(report: IncidentReport) -> bool:
    """Return whether the cause is a state, such as a full disk, and the report does not say who brought it about."""
    states = (ProgramLogged, Concluded, RuleStates, Found)
    causes = report.select_graded("cause")
    return not report.has_originating_change and all(isinstance(claim, states) for claim in causes)


def _list_open_failures(report: IncidentReport) -> list[Finding]:
    """Return the failures that an established cause leaves unexplained."""
    if report.grade != "cause":
        return []
    return [report.open_trigger.finding] if report.open_trigger else [*report.open_failures, *report.relapses]


def add_diagnosis(store: Store, focus: Focus, report: IncidentReport) -> Focus:
    """Return the focus with the failure and the errors that the diagnosis found to matter most."""
    unexplained = _list_open_failures(report)[:1]
    main: Sequence[Finding | None] = unexplained or (report.prolonging, report.headline.finding, report.root)
    fallback = identify_other_fault(unexplained[0] if unexplained else report.root)
    failures = list_failures(store, main, unexplained or report.findings, fallback)
    if not failures:
        return focus
    quotes = [claim.quote for claim in report.cause if isinstance(claim, ProgramLogged)]
    quotes += (finding.quote for finding in report.findings if finding.quote and finding.severity != "info")
    return replace(focus, failures=tuple(failures), quotes=tuple(quotes), title=report.root.title)


def _add_last_lines(store: Store, comparison: Comparison, report: IncidentReport, leads: Leads) -> Comparison:
    failed = comparison.failed
    subject = _find_subject(store, report, failed) if failed else None
    if failed and subject:
        comparison = compare_runs(store, comparison, subject, leads.relations)
        ignored_units = (subject.agent_name.removesuffix(".service"), *STACK)
        return replace(comparison, starting_units=tuple(select_starting_units(store, failed, ignored_units)))
    # A node that was cut off or fenced went on logging after the failure, so its last lines say nothing about it.
    ends = (lead.subject.line for lead in leads.new if isinstance(lead.subject, LastLine))
    if last := next((line for line in ends if line.ts <= comparison.at + OUTPUT_DELAY_S), None):
        return replace(comparison, writer="node", last_lines=tuple(list_lines_of_lost_node(store, last)))
    fenced = next((absence.node for absence in report.incident.absences if absence.fenced), None)
    if fenced and failed and failed.kind != "operation":
        lines = list_lines_of_cut_off_node(store, fenced, comparison.at)
        return replace(comparison, writer="fenced node", last_lines=tuple(lines))
    return comparison


def _find_subject(store: Store, report: IncidentReport, failed: Failed) -> Subject | None:
    """Return the first failed operation or daemon on the failed node; None if a node or a link failed."""
    faults = (fault for fault in report.findings if fault.node == failed.node and fault.severity != "info")
    for finding in sorted(faults, key=lambda fault: unknown_first(fault.at)):
        if failed.kind == "operation" and is_operation(finding):
            is_same = (strip_instance(finding.resources[0]), finding.operation) == (failed.resource, failed.operation)
        else:
            is_same = failed.kind == "startup" and bool(finding.daemon) and not is_operation(finding)
        if is_same:
            return describe_subject(store, finding)
    return None
