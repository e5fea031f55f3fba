"""Put the narrative of an incident together from its parts."""

from pcmklog.report.narrative.brief import write_brief
from pcmklog.report.narrative.cause import list_cause_sentences, quote_deciding_error, write_cause, write_error
from pcmklog.report.narrative.comparisons import describe_leading_change, word_comparisons
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.doubts import list_doubts, list_possible_causes
from pcmklog.report.narrative.events import list_incident_rows
from pcmklog.report.narrative.evidence import list_evidence
from pcmklog.report.narrative.explanation import list_usual_causes, write_explanation
from pcmklog.report.narrative.failures import list_deciding_settings, list_factors
from pcmklog.report.narrative.final_state import write_final_state
from pcmklog.report.narrative.impact import has_unexplained_range, list_consequences, write_impact
from pcmklog.report.narrative.lengths import measure_outage
from pcmklog.report.narrative.outages import began_with_failback, list_outage_lines
from pcmklog.report.narrative.risks import list_incident_risks
from pcmklog.report.narrative.title import write_title
from pcmklog.report.narrative.totals import summarize_downtime
from pcmklog.report.narrative.types import Narrative
from pcmklog.report.sequences.types import Waterfall


def write_narrative(case: IncidentContext, waterfall: Waterfall | None = None) -> Narrative:
    """Return the account of one incident.  The caller binds its day."""
    title, event = write_title(case)
    narrative: Narrative = {
        "title": title,
        "event": event,
        "impact": write_impact(case),
        "consequences": list_consequences(case),
        "has_range": has_unexplained_range(case),
        "outages": list_outage_lines(case),
        "downtime": summarize_downtime(case),
        "longest_outage_s": _measure_longest(case),
        "fenced": case.fencing_operations,
        "is_established": case.cause is not None,
        "cause_sentences": list_cause_sentences(case),
        "cause": write_cause(case),
        "error": write_error(case),
        "deciding_error": quote_deciding_error(case),
        "leading_change": describe_leading_change(case.report),
        "factors": list_factors(case),
        "settings": list_deciding_settings(case),
        "explanation": write_explanation(case),
        "usual_causes": list_usual_causes(case),
        "evidence": list_evidence(case, waterfall),
        "possible_causes": list_possible_causes(case),
        "doubts": list_doubts(case),
        "risks": list_incident_risks(case),
        "began_with_failback": began_with_failback(case),
        "timeline": [row.line for row in list_incident_rows(case)] if case.has_timeline else [],
        "final_state": write_final_state(case.store, [case.report]),
        "brief": write_brief(case),
        "violations": case.violations,
    }
    if case.report.comparison:
        narrative["comparisons"] = word_comparisons(case.report, case.report.comparison)
    return narrative


def _measure_longest(case: IncidentContext) -> float | None:
    lengths = [measure_outage(claim.outage)[1] for claim in case.report.outages]
    return None if None in lengths else max(filter(None, lengths), default=0.0)
