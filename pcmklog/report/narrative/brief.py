"""Write the short answers of an incident: whether it is over, what remains, its main cause and its first failure."""

from collections.abc import Iterator
from math import inf

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import ROUNDING_S, SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims.grades import is_symptom
from pcmklog.incidents.claims.observed import Found, ProgramLogged, RuleStates, SecondaryMissing
from pcmklog.incidents.findings.tables import get_time_of_effect, load_finding_roles
from pcmklog.incidents.grouping.cited_events import is_inferred
from pcmklog.incidents.main_cause import has_several_harms
from pcmklog.model import GRAVE, Evidence, Finding
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.cause import word_cause, write_cause
from pcmklog.report.narrative.claims import list_names, word_because
from pcmklog.report.narrative.clauses.claims import describe_claim
from pcmklog.report.narrative.context import IncidentContext, lasts_to_end
from pcmklog.report.narrative.final_state import describe_unrecovered, judge_outcome
from pcmklog.report.narrative.impact import describe_delay, describe_returned_nodes, name_nodes_out
from pcmklog.report.narrative.lengths import count_seconds, spell_duration
from pcmklog.report.narrative.main_cause import name_main_cause
from pcmklog.report.narrative.outages import SECOND_COPY
from pcmklog.report.narrative.prose import (
    capitalize,
    compose,
    drop_full_stop,
    join_sentences,
    locate,
    make_sentence,
    say,
    unmarked,
)
from pcmklog.report.narrative.types import Brief, Prose
from pcmklog.rules.engine.causes import is_setting, list_ancestors, load_graph
from pcmklog.state.resources.tables import MOVES
from pcmklog.words import clock

NO_FENCING = "FEN603"  # fencing is disabled, or there is no device
NOT_RESOLVED = "The problem is not resolved"


def write_brief(case: IncidentContext) -> Brief:
    """Return the headings and the short cause of an incident."""
    outcome, verdict = judge_outcome(case.store, [case.report])
    heading: Prose = []
    if outcome == "recovered":
        heading = _name_recovery(case)
    elif outcome == "open" and not case.select_findings(load_graph().unreachable):
        heading = [NOT_RESOLVED]
    cause, line = _write_main_cause(case)
    return {
        "outcome": outcome,
        "impact_heading": heading or drop_full_stop(verdict),
        "further_impact": join_sentences(_list_further_impact(case)),
        "cause_heading": capitalize(name_cause_briefly(case)),
        "cause": cause,
        "line": locate(line) if line else None,
        "first_failure": _describe_first_failure(case),
    }


def _list_further_impact(case: IncidentContext) -> Iterator[Prose]:
    """Yield what prolonged the outage, what the cluster did without, and what has not recovered."""
    nodes_out = [] if case.main_outages else name_nodes_out(case)
    if not (case.main_outages or nodes_out):
        yield from _describe_lasting_faults(case)
    yield describe_delay(case)
    for finding in case.select_findings([NO_FENCING])[:1]:
        if finding.at is not None and not case.fenced:
            yield make_sentence(findings.word_lesson(finding, "cause"))
    for finding in case.select_findings([SECOND_COPY])[:1]:
        if case.main_outages or finding is not case.report.headline.finding:
            yield findings.word_event(finding)
    for claim in case.report.impact:
        if isinstance(claim, SecondaryMissing | RuleStates):
            yield unmarked(describe_claim(claim))
    if not (case.main_outages or nodes_out):
        yield from describe_returned_nodes(case)
    yield describe_unrecovered(case.store, case.report, nodes_out)


def _describe_lasting_faults(case: IncidentContext) -> Iterator[Prose]:
    """Yield for how long the first state lasted that kept nodes from working, such as a lack of quorum."""
    lasting = (one for one in case.select_findings(load_graph().lasting) if one.severity in GRAVE)
    for finding in sorted(lasting, key=lambda one: one is not case.report.headline.finding):
        event = findings.word_lesson(finding, "event")
        if not event or finding.at is None or finding.until is None or finding.until - finding.at < 1:
            continue
        length = spell_duration(count_seconds(finding.at, finding.until))
        extent = f"until the end of the logs, at least {length}" if lasts_to_end(case.store, finding) else length
        if finding is case.report.headline.finding:
            yield say("This fault lasted <extent>", extent=extent)
        else:
            yield say("<event>, and this state lasted <extent>", event=event, extent=extent)
        return


def _describe_first_failure(case: IncidentContext) -> Prose:
    """Return the first failure with its time, unless the sentence on the cause is about that failure."""
    failure = _find_earliest_failure(case)
    event, at = findings.name_event(failure), get_time_of_effect(failure)
    if _is_named_with_cause(case, failure) or has_several_harms(case.report) or not event or at is None:
        return []
    if _find_begin_of_harm(case) < at - SAME_MOMENT_S:
        return say("At <time>, <event>", time=clock(at), event=event)
    return say("The first failure was at <time>, when <event>", time=clock(at), event=event)


def _find_earliest_failure(case: IncidentContext) -> Finding:
    """Return the incident's first failure, or an event that clearly preceded it or led to it."""
    named = case.first_failure
    failures = (one for one in case.report.findings if one in case.path or one.severity != "info")
    dated = (one for one in failures if one.at is not None and _is_moment(one))
    earliest = min(dated, key=lambda one: unknown_first(one.at), default=named)
    is_earlier = coalesce(earliest.at, inf) < coalesce(named.at, inf) - ROUNDING_S
    by_id = {finding.id: finding for finding in case.report.findings}
    is_ancestor = any(one is earliest for one in list_ancestors(named, by_id))
    return earliest if is_earlier or is_ancestor else named


def _is_named_with_cause(case: IncidentContext, failure: Finding) -> bool:
    cause = case.cause
    if isinstance(cause, Found):
        return cause.finding is failure
    quotes_its_error = isinstance(cause, ProgramLogged) and is_symptom(failure)
    return failure is case.first_failure and (cause is None or quotes_its_error)


def _find_begin_of_harm(case: IncidentContext) -> float:
    """Return when the first outage other than a move began, or the first state such as a lack of quorum."""
    begins = [claim.outage.latest for claim in case.main_outages if claim.outage.reason not in MOVES]
    begins += (one.at for one in case.select_findings(load_graph().lasting) if one.at and one.severity in GRAVE)
    return min(begins, default=inf)


def _is_moment(finding: Finding) -> bool:
    """Return whether a finding is an event.  A wait is dated by its beginning, at which nothing had failed yet."""
    return not is_setting(finding) and finding.code not in (*load_graph().lasting, *load_finding_roles()["obstacles"])


def _name_recovery(case: IncidentContext) -> Prose:
    """Return where the services came back, if the logs show all of them doing so on one node."""
    claims = case.main_outages
    nodes = {claim.outage.target for claim in claims}
    is_plain = all(claim.outage.is_end_seen and not claim.outage.is_partial for claim in claims)
    if len(nodes) != 1 or not all(nodes) or not is_plain or any(claim.is_only_started for claim in claims):
        return []
    names = [*dict.fromkeys(claim.outage.resource for claim in claims)]
    return compose("`<names>` recovered on `<node>`", names=names, node=str(nodes.pop()))


def name_cause_briefly(case: IncidentContext) -> Prose:
    """Return the root cause as a clause; nothing unless one cause explains all of the impact."""
    if case.cause is None or has_several_harms(case.report):
        return []
    if isinstance(case.cause, Found):
        return word_because(case.cause)
    return unmarked(name_main_cause(case.report), list_names(case.cause))


def _write_main_cause(case: IncidentContext) -> tuple[Prose, Evidence | None]:
    if case.cause is None:
        failure = case.first_failure
        return write_cause(case), None if is_inferred(failure) else case.locate_event(failure)[1]
    if has_several_harms(case.report):
        return write_cause(case), None
    return word_cause(case, case.cause), case.report.find_line(case.cause)
