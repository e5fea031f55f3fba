"""Write the title of an incident: the service or node, the effect, and the short cause or else the first failure."""

from __future__ import annotations

from pcmklog.incidents.claims import concluded
from pcmklog.incidents.claims.observed import Found, NodeEndState
from pcmklog.incidents.first_failure import is_restated
from pcmklog.incidents.grades import is_symptom
from pcmklog.incidents.headline import explains_events, has_stayed_out, is_fault_in_move, write_headline
from pcmklog.incidents.main_cause import has_several_harms, name_main_cause
from pcmklog.incidents.story.entry import load_story_table
from pcmklog.model import Finding
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.claims import list_names, word_because
from pcmklog.report.narrative.context import FENCING_RULES, IncidentContext
from pcmklog.report.narrative.impact import name_condition
from pcmklog.report.narrative.lengths import measure_outage, spell_outage, spell_range
from pcmklog.report.narrative.outages import list_failures
from pcmklog.report.narrative.prose import be, capitalize, compose, shorten_reason, unmarked
from pcmklog.report.narrative.types import Prose
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.resources.tables import MOVES
from pcmklog.words import times

MAX_SEARCHED = 10  # outages, for the one that a failure belongs to
BRIEF_S = 5.0  # a shorter outage matters less than the fencing operation that it accompanies


def write_title(case: IncidentContext) -> tuple[Prose, Prose]:
    """Return the title, and the same without any cause."""
    report, harm = case.report, _name_harm(case)
    headline = report.headline.finding
    effect = harm or _name_absence(case) or findings.name_event(headline)
    reason = _name_cause(case, is_of_harm=effect != findings.name_event(headline))
    word = "because"
    if not harm and _is_obstacle(case):
        reason, word = [], "after"
    if not reason and (failure := _find_failure(case, has_harm=bool(harm))):
        reason = findings.name_event(failure, has_node=not _is_named(failure.node, effect))
        word = word if _is_linked(case, failure) else "after"
    if not reason or reason == effect:
        return capitalize(effect), capitalize(effect)
    if not (case.fenced and case.main_outages):  # else the effect has two subjects
        reason = shorten_reason(effect, reason)
    return capitalize(compose("<effect> <word> <reason>", effect=effect, word=word, reason=reason)), capitalize(effect)


def _is_obstacle(case: IncidentContext) -> bool:
    """Return whether the headline is about fencing that a failure made necessary, but did not cause to fail."""
    headline = case.report.headline.finding
    is_explained = headline is case.report.prolonging or (case.cause is not None and case.cause.finding is headline)
    follows_failure = any(is_symptom(finding) or finding.daemon for finding in case.path[:-1])
    return headline.code in load_story_table()["obstacles"] and follows_failure and not is_explained


def _is_named(node: str | None, effect: Prose) -> bool:
    """Return whether a node is the only name in the first half of a title."""
    return [part["text"] for part in effect if not isinstance(part, str)] == [node]


def _name_harm(case: IncidentContext) -> Prose:
    """Return the outage and the fencing operation; nothing if the most severe finding says more."""
    report = case.report
    if report.locked_out:
        return compose("Pacemaker could not log in to `<name>` and treated it as failed", name=report.locked_out)
    if report.headline.finding.code in load_graph().of_data or (report.outages and is_fault_in_move(report)):
        return []
    cause = case.cause.finding if case.cause else None
    outage = [] if cause and not case.fenced and _follows_moves(case, cause) else _name_outage(case)
    if not case.fenced or (outage and _is_cause_about_fencing(case)):
        return outage
    fencing = compose("`<nodes>` <was> fenced", nodes=case.fenced, was=be(case.fenced))
    rows = [claim.outage for claim in case.main_outages]
    is_brief = all(row.ended and (measure_outage(row)[1] or 0.0) < BRIEF_S for row in rows)
    had_to_move = report.root.code in load_graph().of_stops and all(row.ended for row in rows)
    if not outage or is_brief or had_to_move:
        return fencing
    if any(row.ended is None for row in rows):
        return outage
    return compose("<fencing> and <outage>", fencing=fencing, outage=outage)


def _is_cause_about_fencing(case: IncidentContext) -> bool:
    """Return whether the second half of the title mentions the fencing, so that the first half need not."""
    finding = case.cause.finding if case.cause else None
    is_fencing_finding = finding is not None and finding.code.startswith(FENCING_RULES) and finding in case.path
    return is_fencing_finding or case.is_caused_by_fencing


def _follows_moves(case: IncidentContext, fault: Finding) -> bool:
    """Return whether all outages were completed orderly moves that began before a fault, which cannot explain them."""
    rows = [claim.outage for claim in case.main_outages]
    return all(row.reason in MOVES and row.ended and row.began < (fault.at or 0.0) for row in rows)


def _name_outage(case: IncidentContext) -> Prose:
    claims = [claim for claim in case.main_outages if not claim.outage.is_partial and claim.outage.sign != "silence"]
    lasting = [claim for claim in claims if case.is_still_down(claim.outage)]
    names = [*dict.fromkeys(claim.outage.resource for claim in lasting or claims)]
    if not names:
        return []
    if lasting:
        state = "are down" if names[1:] else "is down"
        if all(claim.outage.role == "promoted" for claim in lasting):
            state = f"{'have' if names[1:] else 'has'} no promoted instance"
        elif all(claim.may_have_run for claim in lasting):
            state = f"{'are' if names[1:] else 'is'} blocked and may be down"
        return compose("`<names>` <state>", names=names, state=state)
    rows = [claim.outage for claim in claims]
    if any(row.ended is None for row in rows):
        what = "stopped running in the promoted role" if all(row.role == "promoted" for row in rows) else "went down"
        return compose("`<names>` <what>", names=names, what=what)
    main = next((claim for claim in claims if claim.outage.role == "started"), claims[0])
    condition = name_condition(main, is_plural=len(names) > 1)
    if len(rows) > len(names):
        extent = "repeatedly" if names[1:] else times(len(rows))
    elif len(lengths := {*map(spell_outage, rows)}) == 1:
        extent = f"for {length}" if (length := lengths.pop()) else ""
    else:
        longest = [measure_outage(row)[1] for row in rows]
        extent = "" if None in longest else f"for {spell_range(0, max(filter(None, longest), default=0))}"
    return compose(f"`<names>` {condition} {extent}".rstrip(), names=names)


def _name_absence(case: IncidentContext) -> Prose:
    """Return that a node is out of the cluster, if a change is the cause and no service was down."""
    report = case.report
    states = (state for state in report.state if isinstance(state, NodeEndState))
    out = [state.name for state in states if has_stayed_out(state, report)]
    is_by_change = isinstance(case.cause, concluded.EffectStands) and case.cause.effect != "killed"
    if len(out) == 1 and is_by_change and not (report.outages or report.headline.finding.resources):
        return compose("`<node>` is out of the cluster", node=out[0])
    return []


def _name_cause(case: IncidentContext, *, is_of_harm: bool) -> Prose:
    """Return the short cause, if it explains the effect in the title and does not merely repeat it."""
    report, cause = case.report, case.cause
    if cause is None or has_several_harms(report):
        return []
    if not is_of_harm:
        events = write_headline(report).events
        if cause.finding is report.headline.finding and isinstance(cause, Found):
            return []
        if events and not (isinstance(cause, Found) or explains_events(report, events)):
            return []
    if isinstance(cause, Found):
        is_the_harm = cause.finding in case.fencings and not findings.word_lesson(cause.finding, "because")
        return [] if is_the_harm else word_because(cause)
    return unmarked(name_main_cause(report), list_names(cause))


def _find_failure(case: IncidentContext, *, has_harm: bool) -> Finding | None:
    """Return the failure that stands in the place of a cause."""
    first, headline = case.first_failure, case.report.headline.finding
    if has_harm:
        return None if first in case.fencings else first
    return None if first is headline or is_restated(first, headline) else first


def _is_linked(case: IncidentContext, failure: Finding) -> bool:
    """Return whether a failure is known to have led to the harm, and did not just happen around it."""
    if has_several_harms(case.report):
        return False
    if not case.main_outages or case.fenced or not failure.operation:
        return True
    return any(failure in list_failures(case, [claim]) for claim in case.main_outages[:MAX_SEARCHED])
