"""Write the short answers of an incident: whether it is over, and its main cause alone."""

from __future__ import annotations

from pcmklog.incidents.claims.observed import Found
from pcmklog.incidents.main_cause import has_several_harms, name_main_cause
from pcmklog.model import Evidence
from pcmklog.report.narrative.cause import word_cause, write_cause
from pcmklog.report.narrative.claims import list_names, word_because
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.final_state import judge_outcome
from pcmklog.report.narrative.prose import capitalize, compose, drop_full_stop, locate, unmarked
from pcmklog.report.narrative.types import Brief, Prose


def write_brief(case: IncidentContext) -> Brief:
    """Return the headings and the short cause of an incident."""
    outcome, verdict = judge_outcome(case.store, [case.report])
    recovery = _name_recovery(case) if outcome == "recovered" else []
    cause, line = _write_main_cause(case)
    return {
        "outcome": outcome,
        "impact_heading": recovery or drop_full_stop(verdict),
        "cause_heading": capitalize(_name_cause(case)),
        "cause": cause,
        "line": locate(line) if line else None,
    }


def _name_recovery(case: IncidentContext) -> Prose:
    """Return where the services came back, if the logs show all of them doing so on one node."""
    claims = case.main_outages
    nodes = {claim.outage.target for claim in claims}
    is_plain = all(claim.outage.is_end_seen and not claim.outage.is_partial for claim in claims)
    if len(nodes) != 1 or not all(nodes) or not is_plain or any(claim.is_only_started for claim in claims):
        return []
    names = [*dict.fromkeys(claim.outage.resource for claim in claims)]
    return compose("`<names>` recovered on `<node>`", names=names, node=str(nodes.pop()))


def _name_cause(case: IncidentContext) -> Prose:
    if case.cause is None or has_several_harms(case.report):
        return []
    if isinstance(case.cause, Found):
        return word_because(case.cause)
    return unmarked(name_main_cause(case.report), list_names(case.cause))


def _write_main_cause(case: IncidentContext) -> tuple[Prose, Evidence | None]:
    if case.cause is None:
        return write_cause(case), case.locate_event(case.first_failure)[1]
    if has_several_harms(case.report):
        return write_cause(case), None
    return word_cause(case, case.cause), case.report.find_line(case.cause)
