"""Write the title of an incident: the service or node, the effect, and the short cause or else the first failure."""

from collections.abc import Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.times import is_after
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.internal_errors import contain_errors
from pcmklog.database.rows import coalesce
from pcmklog.incidents.causes.grading.first_failure import is_restated
from pcmklog.incidents.claims import concluded
from pcmklog.incidents.claims.grades import is_symptom
from pcmklog.incidents.claims.observed import Found, NodeEndState, NoPlace, ProgramLogged, RuleStates, ServiceDown
from pcmklog.incidents.findings.tables import get_time_of_effect, load_finding_roles
from pcmklog.incidents.main_cause import explains_headline, has_several_harms, has_stayed_out, is_fault_in_move
from pcmklog.model import ONLY_REPORTED, Finding
from pcmklog.report.narrative import findings, unnoticed_errors
from pcmklog.report.narrative.cause import CHANGES, follows_fencing
from pcmklog.report.narrative.claims import list_names, word_because
from pcmklog.report.narrative.context import FENCING_RULES, IncidentContext
from pcmklog.report.narrative.impact import name_nodes_out
from pcmklog.report.narrative.laws import Precedes, holds
from pcmklog.report.narrative.lengths import measure_outage, spell_outage, spell_range
from pcmklog.report.narrative.main_cause import name_main_cause
from pcmklog.report.narrative.outage_sentences import name_condition
from pcmklog.report.narrative.outages import list_failures
from pcmklog.report.narrative.prose import be, capitalize, compose, make_clause, shorten_reason, spell, unmarked
from pcmklog.report.narrative.types import WORDING, Prose, Span
from pcmklog.rules.engine.causes import is_setting, load_graph
from pcmklog.state.resources.tables import MOVES, Outage
from pcmklog.words import NOBODY, full_stop, name_this_node, times

MAX_SEARCHED = 10  # outages, for the one that a failure belongs to
MINOR_OUTAGE_S = 5.0  # a shorter outage matters less than the fencing operation that it accompanies


class TitlePart(NamedTuple):
    """A clause of a title, and the findings that it states."""

    clause: Prose
    findings: tuple[Finding, ...] = ()


NOTHING = TitlePart([])


def write_title(case: IncidentContext) -> tuple[Prose, Prose]:
    """Return the title, and the same without any cause."""
    if error := unnoticed_errors.find_unnoticed_error(case):
        return unnoticed_errors.write_title(case, error), capitalize(findings.name_event(error))
    (effect, _), word, (reason, _) = _choose_parts(case)
    if not reason or reason == effect:
        return capitalize(effect), capitalize(effect)
    if not (case.fenced and case.main_outages):  # else the effect has two subjects
        reason = shorten_reason(effect, reason)
    comma = "," if ", according to " in spell(effect) else ""  # it closes the remark on the source
    title = compose(f"<effect>{comma} <word> <reason>", effect=effect, word=word, reason=reason)
    return capitalize(title), capitalize(effect)


def write_plain_title(case: IncidentContext) -> str:
    """Return the title as a sentence of plain text.  After an internal error, it is that of the most severe finding."""
    report = case.report
    with contain_errors(case.store, WORDING), report.bind_day():
        title = write_title(case)[0]
        if NOBODY in report.incident.nodes:
            title = [_name_this_node(part, is_first=not place) for place, part in enumerate(title)]
        return full_stop(spell(title))
    return report.headline.finding.title


def _name_this_node(part: str | Span, *, is_first: bool) -> str | Span:
    """Return a part of a title with "this node" where the text of a rule has the placeholder for an unnamed node."""
    if isinstance(part, str) or part["kind"] != "unmarked":
        return part
    text = name_this_node(part["text"], only_as_place=True)
    is_subject = part["text"].startswith(NOBODY) and text.startswith("This node")
    return f"t{text[1:]}" if is_subject and not is_first else text


def name_harm(case: IncidentContext) -> Prose:
    """Return the first half of the title without a duration, so that it also holds for repeats of the incident."""
    return capitalize(_name_effect(case, _name_harm(case, has_extent=False), has_time=False).clause)


def list_stated_findings(case: IncidentContext) -> list[Finding]:
    """Return the findings that the title states."""
    effect, _, reason = _choose_parts(case)
    return [*effect.findings, *reason.findings]


def _choose_parts(case: IncidentContext) -> tuple[TitlePart, str, TitlePart]:
    """Return the effect, the conjunction, and the cause or the first failure."""
    harm = _name_harm(case)
    effect = _name_effect(case, harm)
    if case.fenced and isinstance(case.cause, NoPlace) and (outage := _name_outage(case)):
        effect = TitlePart(outage)  # an obstacle in the CIB explains the outage, but never the fencing
    cause = _name_cause(case, is_of_harm=effect.clause != _name_headline(case))
    is_obstacle = not harm.clause and _is_obstacle(case)
    if cause and not is_obstacle and holds(case, Precedes(_date_change(case), case.harm_ended)):
        word = "before" if follows_fencing(case) else "because"
        return effect, word, TitlePart(cause, (case.cause.finding,) if isinstance(case.cause, Found) else ())
    if (failure := _find_failure(case, has_harm=bool(harm.clause))) is None:
        return effect, "", NOTHING
    if harm.clause and _is_late_detection(case, failure):
        event = compose("`<resources>` failed on `<node>`", resources=failure.resources, node=failure.node or NOBODY)
        return effect, "after", TitlePart(event, (failure,))
    return effect, *_name_failure(case, failure, effect, is_obstacle=is_obstacle)


def _name_failure(
    case: IncidentContext, failure: Finding, effect: TitlePart, *, is_obstacle: bool
) -> tuple[str, TitlePart]:
    """Return the conjunction and the first failure.  Pasted lines can show its order, but not that it was the cause."""
    event = findings.name_event(failure, has_node=not _is_named(failure.node, effect.clause))
    if not case.is_copied:
        word = _choose_conjunction(case, failure) if _is_linked(case, failure) and not is_obstacle else "after"
        return word, TitlePart(event, (failure,))
    times = [coalesce(get_time_of_effect(finding), -inf) for finding in effect.findings]
    is_earlier = all(coalesce(get_time_of_effect(failure), inf) <= at for at in times)
    if is_earlier and findings.word_lesson(failure, "event"):
        return "after", TitlePart(event, (failure,))
    return "", NOTHING


def _choose_conjunction(case: IncidentContext, failure: Finding) -> str:
    """Return "because" for a fault, or for a start or stop that failed.  Any other symptom only has a place in time."""
    if not is_symptom(failure) or failure.code in load_graph().failed_operations:
        return "because"
    rows, at = [claim.outage for claim in case.main_outages], coalesce(case.date_finding(failure), -inf)
    is_during = rows and all(row.ended and row.latest + SAME_MOMENT_S < at <= row.ended for row in rows)
    return "when" if is_during else "after"


def _date_change(case: IncidentContext) -> float | None:
    return case.cause.at if isinstance(case.cause, CHANGES) else None


def _is_late_detection(case: IncidentContext, failure: Finding) -> bool:
    """Return whether a health check only noticed an outage that had begun before it, and so is not its cause."""
    began = min((claim.outage.latest for claim in case.main_outages), default=None)
    is_check = failure.operation == "monitor" and bool(failure.resources)
    return is_check and not holds(case, Precedes(case.date_finding(failure), began))


def _name_effect(case: IncidentContext, harm: TitlePart, *, has_time: bool = True) -> TitlePart:
    if harm.clause:
        return harm
    if absence := _name_absence(case):
        return TitlePart(absence)
    headline = case.report.headline.finding
    return TitlePart(_name_headline(case, has_time=has_time), (headline,))


def _name_headline(case: IncidentContext, *, has_time: bool = True) -> Prose:
    """Return the most severe finding.  The general clause of its rule can claim more than a pasted line shows."""
    headline = case.report.headline.finding
    if case.is_copied and not findings.word_lesson(headline, "event"):
        return make_clause(findings.word_title(headline, has_time=has_time, has_quote=False))
    killed = (finding for finding in case.report.findings if finding.variant == "killed" and finding.daemon)
    daemons = {finding.daemon for finding in killed if finding.node == headline.node}
    # A cause that the title goes on to name may explain only the first daemon.
    if headline.variant == "killed" and headline.node and len(daemons) > 1 and case.cause is None:
        return compose(f"{len(daemons)} cluster daemons were killed on `<node>`", node=headline.node)
    return findings.name_event(headline)


def _is_obstacle(case: IncidentContext) -> bool:
    """Return whether the headline is about fencing that a failure made necessary, but did not cause to fail."""
    headline = case.report.headline.finding
    is_explained = headline is case.report.prolonging or (case.cause is not None and case.cause.finding is headline)
    follows_failure = any(is_symptom(one) or one.daemon or _keeps_node_out(one) for one in case.path[:-1])
    return headline.code in load_finding_roles()["obstacles"] and follows_failure and not is_explained


def _keeps_node_out(finding: Finding) -> bool:
    """Return whether a finding is about the configuration of the membership, and so not about a fence device."""
    return is_setting(finding) and not finding.resources and not finding.code.startswith(FENCING_RULES)


def _is_named(node: str | None, effect: Prose) -> bool:
    """Return whether a node is the only name in the first half of a title."""
    return [part["text"] for part in effect if not isinstance(part, str)] == [node]


def _name_harm(case: IncidentContext, *, has_extent: bool = True) -> TitlePart:
    """Return the outage and the fencing operation; nothing if the most severe finding says more."""
    report = case.report
    if report.locked_out:
        template = "Pacemaker could not log in to `<name>` and treated it as failed"
        return TitlePart(compose(template, name=report.locked_out))
    if report.headline.finding.code in load_graph().of_data or (report.outages and is_fault_in_move(report)):
        return NOTHING
    cause = case.cause.finding if case.cause else None
    if isinstance(case.cause, RuleStates) and case.first_failure is report.headline.finding:
        cause = case.first_failure
    if cause and not case.fenced and _follows_moves(case, cause):
        return NOTHING
    outage = _name_outage(case, has_extent=has_extent)
    if not case.fenced or case.failed_refencings or (outage and _is_cause_about_fencing(case)):
        return TitlePart(outage)
    return _add_fencing(case, outage)


def _name_fencing(case: IncidentContext) -> Prose:
    is_doubtful = case.is_fencing_idle or any(ONLY_REPORTED in finding.extra for finding in case.fencings)
    template = "`<nodes>` <was> reported as fenced" if is_doubtful else "`<nodes>` <was> fenced"
    return compose(template, nodes=case.fenced, was=be(case.fenced))


def _add_fencing(case: IncidentContext, outage: Prose) -> TitlePart:
    """Return the fencing operation, the outage or both, whichever matters more."""
    fencing = _name_fencing(case)
    rows = [claim.outage for claim in case.main_outages]
    is_brief = all(row.ended and (measure_outage(row)[1] or 0.0) < MINOR_OUTAGE_S for row in rows)
    had_to_move = case.report.root.code in load_graph().of_stops and all(row.ended for row in rows)
    if not outage or is_brief or had_to_move:
        return TitlePart(fencing, (*case.fencings,))
    if any(row.ended is None for row in rows):
        return TitlePart(outage)
    return TitlePart(compose("<fencing> and <outage>", fencing=fencing, outage=outage), (*case.fencings,))


def _is_cause_about_fencing(case: IncidentContext) -> bool:
    """Return whether the second half of the title mentions the fencing, so that the first half need not."""
    finding = case.cause.finding if case.cause else None
    is_fencing_finding = finding is not None and finding.code.startswith(FENCING_RULES) and finding in case.path
    return is_fencing_finding or case.is_caused_by_fencing


def _follows_moves(case: IncidentContext, fault: Finding) -> bool:
    """Return whether all outages were completed orderly moves that began before a fault, which cannot explain them."""
    rows = [claim.outage for claim in case.main_outages]
    return all(row.reason in MOVES and row.ended and is_after(fault.at, row.began) for row in rows)


def _list_whole_outages(case: IncidentContext) -> list[ServiceDown]:
    return [claim for claim in case.main_outages if not claim.outage.is_partial and claim.outage.sign != "silence"]


def _name_outage(case: IncidentContext, *, has_extent: bool = True) -> Prose:
    claims = _list_whole_outages(case)
    if lasting := [claim for claim in claims if case.is_still_down(claim.outage)]:
        return _name_lasting_outage(lasting)
    if case.is_copied or not claims:  # pasted lines show that an operation failed, but not when a service was down
        return []
    names = [*dict.fromkeys(claim.outage.resource for claim in claims)]
    rows = [claim.outage for claim in claims]
    if any(row.ended is None for row in rows):
        what = "stopped running in the promoted role" if all(row.role == "promoted" for row in rows) else "went down"
        return compose("`<names>` <what>", names=names, what=what)
    main = next((claim for claim in claims if claim.outage.role == "started"), claims[0])
    condition = name_condition(main, is_plural=len(names) > 1)
    extent = _spell_extent(rows, names) if has_extent else ""
    return compose(f"`<names>` {condition} {extent}".rstrip(), names=names)


def _name_lasting_outage(claims: Sequence[ServiceDown]) -> Prose:
    names = [*dict.fromkeys(claim.outage.resource for claim in claims)]
    state = "are down" if names[1:] else "is down"
    if all(claim.outage.role == "promoted" for claim in claims):
        state = f"{'have' if names[1:] else 'has'} no promoted instance"
    elif all(claim.may_have_run for claim in claims):
        state = f"{'are' if names[1:] else 'is'} blocked and may be down"
    return compose("`<names>` <state>", names=names, state=state)


def _spell_extent(rows: Sequence[Outage], names: Sequence[str]) -> str:
    """Return how often or for how long some services were down."""
    if len(rows) > len(names):
        return "repeatedly" if names[1:] else times(len(rows))
    if len(lengths := {*map(spell_outage, rows)}) == 1:
        return f"for {length}" if (length := lengths.pop()) else ""
    longest = [measure_outage(row)[1] for row in rows]
    return "" if None in longest else f"for {spell_range(0, max(filter(None, longest), default=0))}"


def _name_absence(case: IncidentContext) -> Prose:
    """Return that a node is out of the cluster, if no service was down and a change or a failed start is the cause."""
    report = case.report
    states = (state for state in report.state if isinstance(state, NodeEndState))
    out = [state.name for state in states if has_stayed_out(state, report)]
    is_by_change = isinstance(case.cause, concluded.EffectStands) and case.cause.effect != "killed"
    if len(out) == 1 and is_by_change and not (report.outages or report.headline.finding.resources):
        return compose("`<node>` is out of the cluster", node=out[0])
    is_side_effect = report.headline.finding is not case.first_failure
    if len(out) == 1 and concluded.is_divergence(case.cause) and is_side_effect and out == name_nodes_out(case):
        return [] if report.outages else compose("`<node>` cannot run services", node=out[0])
    return []


def _name_cause(case: IncidentContext, *, is_of_harm: bool) -> Prose:
    """Return the short cause, if it explains the effect in the title and does not merely repeat it."""
    report, cause = case.report, case.cause
    if cause is None or has_several_harms(report):
        return []
    if isinstance(cause, Found):
        if not is_of_harm and cause.finding is report.headline.finding:
            return []
        is_the_harm = cause.finding in case.fencings and not findings.word_lesson(cause.finding, "because")
        return [] if is_the_harm else word_because(cause)
    explains_only_outage = report.diagnosis is not None and report.diagnosis.is_trigger
    headline = report.headline.finding
    is_own_error = isinstance(cause, ProgramLogged) and headline is case.first_failure and cause.node == headline.node
    explains_effect = is_of_harm or (is_own_error and bool(headline.operation)) or explains_headline(report, cause)
    if explains_effect or (_list_whole_outages(case) and not explains_only_outage):
        return unmarked(name_main_cause(report), list_names(cause))
    return []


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
