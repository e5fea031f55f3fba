"""Write the sentences of the part "Cause" on what failed, how the cluster reacted, and how the incident went on."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import SLOW_EFFECT_S
from pcmklog.database.rows import coalesce
from pcmklog.incidents.causes.grading.first_failure import is_restated
from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.incidents.findings.tables import find_lesson, load_finding_roles
from pcmklog.incidents.grouping.cited_events import is_inferred
from pcmklog.model import GRAVE, SAYS_WHY, Evidence, Finding
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.claims import list_names, word_claim
from pcmklog.report.narrative.clauses.conclusions import select_reactions
from pcmklog.report.narrative.clauses.decisions import describe_decision
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.laws import Statement, WasFenced, holds, list_quotations, settle
from pcmklog.report.narrative.outages import SECOND_COPY, find_failback_target
from pcmklog.report.narrative.prose import (
    add_citation,
    compose,
    drop_full_stop,
    drop_repeats,
    join_sentences,
    make_sentence,
    quote,
    say,
    unmarked,
)
from pcmklog.report.narrative.types import Prose
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.host.changes.as_activities import TOOLS
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.reactions.history import list_decisions
from pcmklog.state.reactions.model import Constraint
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from pcmklog.words import clock

MAX_FAILURES, MAX_OF_DATA = 4, 2
SHOWN_BY_OUTPUTS = "shown"  # the variant of a partition that only the status outputs of both sides show
MAX_MESSAGES = 2  # of programs, among the contributing factors


class DatedSentence(NamedTuple):
    """A sentence with the time by which it is sorted, and the failure that it states."""

    at: float
    text: Prose
    failure: Finding | None = None


def list_failure_sentences(case: IncidentContext, stated: Sequence[Finding]) -> list[DatedSentence]:
    """Return the sentences on the main failures, apart from those that are `stated` already."""
    failures = [failure for failure in list_main_failures(case) if not any(_is_same(failure, one) for one in stated)]
    if case.cause is not None:
        failures = [failure for failure in failures if failure.code not in load_finding_roles()["coincidences"]]
    is_in_title = not (case.main_outages or case.fenced) and case.first_failure is not case.report.headline.finding
    if is_in_title and case.cause is not None and not case.report.headline.finding.quote:
        failures = [failure for failure in failures if failure is not case.report.headline.finding]
    return [DatedSentence(date_failure(case, one), _describe_failure(case, one), one) for one in failures]


def date_failure(case: IncidentContext, failure: Finding) -> float:
    """Return the time by which the sentence on a failure is sorted."""
    shown: float = coalesce(case.date_finding(failure), -inf)
    if failure is case.first_failure and is_inferred(failure):  # the crash of a node is logged only at its next boot
        inferred = shown if failure.at is None else failure.at
        return min(shown, inferred, *(entry.ts for entry in case.fencing_entries))
    return shown


def describe_trigger(case: IncidentContext) -> Iterator[DatedSentence]:
    """Yield the command, the task of a tool such as Ansible, or else the CIB change that stopped or moved a service."""
    causes = {claim.evidence for claim in case.report.cause}
    dated = [claim for claim in case.report.first_triggers if claim.at]
    updates = [claim for claim in dated if isinstance(claim, observed.ConfigurationChanged) and claim.edits]
    acts: Sequence[AnyClaim] = [*filter(_is_command_or_task, dated)] or updates
    for trigger in [act for act in acts if act.evidence not in causes][-1:]:
        is_cited_by_failure = not set(trigger.evidence).isdisjoint(case.first_failure.evidence)
        if case.main_outages or is_cited_by_failure:
            sentence = word_claim(trigger)
            checked = settle(case, Statement(sentence, list_quotations(sentence, trigger.evidence)))
            yield DatedSentence(trigger.at or -inf, checked)


def _is_command_or_task(claim: AnyClaim) -> bool:
    return isinstance(claim, observed.CommandRun) or (isinstance(claim, observed.HostRecorded) and claim.tool in TOOLS)


def list_main_failures(case: IncidentContext) -> list[Finding]:
    """Return the first failure, a fault that it exposed, what prevented the recovery, and the most severe failures."""
    report, graph = case.report, load_graph()
    candidates = [
        case.first_failure,
        *_list_earlier_alike(case)[:1],
        report.second_fault.finding if report.second_fault else None,
        report.prolonging,
        report.headline.finding,
        next((finding for finding in report.findings if finding.operation and finding.severity in GRAVE), None),
        *case.select_findings(graph.of_data)[:MAX_OF_DATA],
        *report.main_facts[:1],
        *case.select_findings(graph.failed_fencings)[:1],
        *case.select_findings([SECOND_COPY])[:1],
    ]
    chosen: list[Finding] = []
    for finding in filter(None, candidates):
        is_response = finding.code in (*graph.fencings, *load_finding_roles()["responses"])
        if not (is_response and (chosen or case.fenced)) and not any(_is_same(finding, other) for other in chosen):
            chosen.append(finding)
    return chosen[:MAX_FAILURES]


def _list_earlier_alike(case: IncidentContext) -> list[Finding]:
    """Return the same fault as the cause, where it happened to other nodes before."""
    if not isinstance(case.cause, observed.Found) or case.cause.finding.at is None:
        return []
    own, began = case.cause.finding, case.cause.finding.at
    alike = (one for one in case.select_findings([own.code]) if one.node != own.node and one.variant == own.variant)
    return [one for one in alike if one.at is not None and one.at < began]


def _is_same(finding: Finding, other: Finding) -> bool:
    """Return whether a finding is another one, or only repeats it."""

    def identify(own: Finding) -> tuple[object, ...]:
        return own.code, own.node, own.operation, own.daemon, own.resources

    return identify(finding) == identify(other) or is_restated(other, finding)


def _describe_failure(case: IncidentContext, failure: Finding) -> Prose:
    if SAYS_WHY in failure.extra:  # its title has the reason, which the short event lacks
        return findings.word_title(failure, has_quote=False)
    is_obstacle = failure is case.report.prolonging or failure.code in load_finding_roles()["obstacles"]
    if is_obstacle and (sentence := findings.word_lesson(failure, "cause")):
        return make_sentence(sentence)
    return make_sentence(name_dated_event(case, failure)) or word_dated_title(case, failure)


def name_dated_event(case: IncidentContext, failure: Finding) -> Prose:
    """Return a failure as a clause with its time; nothing if its rule has no such clause."""
    event, at = findings.word_lesson(failure, "event"), case.date_finding(failure)
    if event and (times := _list_output_times(failure)):
        return compose("<event> between <first> and <last>", event=event, first=clock(times[0]), last=clock(times[1]))
    if event and at is not None:
        template = "<event> at or after <time>" if case.has_borrowed_time(failure) else "<event> at <time>"
        return compose(template, event=event, time=clock(at))
    return event


def _list_output_times(failure: Finding) -> list[float]:
    """Return the first and the last time of a finding that compares outputs from different times; else nothing."""
    if failure.variant != SHOWN_BY_OUTPUTS or failure.at is None or failure.until is None:
        return []
    return sorted((failure.at, failure.until)) if abs(failure.until - failure.at) >= 1 else []


def word_dated_title(case: IncidentContext, failure: Finding) -> Prose:
    """Return the title of a failure.  A time that only an earlier line has is given as the earliest possible one."""
    at = case.date_finding(failure)
    if at is None or not case.has_borrowed_time(failure):
        return findings.word_title(failure, has_quote=False)
    title = findings.word_title(failure, has_time=False, has_quote=False)
    return say("<event> at or after <time>", event=drop_full_stop(title), time=clock(at))


def describe_reaction(case: IncidentContext) -> list[DatedSentence]:
    """Return why the cluster reacted as it did.  The last reaction in the table is the most specific."""
    report = case.report
    decided = {told.decision.entry for told in report.decisions if told.is_shown}
    sentences = []
    for reaction in select_reactions(report.findings, decided, has_outage=bool(report.outages)):
        if reaction.get("fenced") and not case.is_fencing_idle and holds(case, WasFenced()):
            fenced = min((entry.ts for entry in case.fencing_entries), default=inf)
            nodes = _list_fenced_for(case, reaction["links"])
            text = say(reaction["fenced"], nodes=nodes) if nodes else unmarked(reaction["text"])
            sentences.append(DatedSentence(fenced, text))
        elif not (reaction.get("fenced") or reaction.get("is_general")):
            sentences.append(DatedSentence(inf, unmarked(reaction["text"])))
    return sentences[-1:]


def _list_fenced_for(case: IncidentContext, links: Sequence[str]) -> list[str]:
    """Return the nodes that were fenced for one of the reasons that an entry of the table of reactions lists."""
    codes = {finding.id: finding.code for finding in case.report.findings}
    nodes = []
    for fencing in case.fencings:
        is_linked = any(f"{codes.get(reason)} {fencing.code}" in links for reason in fencing.caused_by)
        if is_linked and fencing.node and fencing.node in case.fenced:
            nodes.append(fencing.node)
    return nodes


def list_factors(case: IncidentContext) -> list[Prose]:
    """Return what exposed or prolonged the fault."""
    report, failures = case.report, list_main_failures(case)
    messages = [claim for claim in report.worse if isinstance(claim, observed.ProgramLogged)]
    sentences = []
    for claim in report.worse:
        if not (claim in messages[MAX_MESSAGES:] or _is_stated(claim, failures)):
            sentence = word_factor(claim, report.find_line(claim))
            proofs = (*claim.evidence, *(claim.finding.evidence if claim.finding else ()))
            weaker = Statement(word_claim(claim)) if claim.finding and claim not in messages else None
            sentences.append(settle(case, Statement(sentence, list_quotations(sentence, proofs), weaker)))
    return drop_repeats(sentences)


def list_deciding_settings(case: IncidentContext) -> list[Prose]:
    """Return the unusual settings that decided how the cluster reacted."""
    sentences = []
    for told in (told for told in case.report.decisions if told.is_shown):
        settings = told.decision.settings
        names = [getattr(setting, "name", "") or setting.element for setting in settings]
        sentence = unmarked(describe_decision(told.decision, told.resources), names)
        line = next((case.report.read_line(setting.proof) for setting in settings if setting.proof), None)
        sentences.append(add_citation(sentence, line))
    return drop_repeats(sentences)


def _is_stated(claim: AnyClaim, failures: Sequence[Finding]) -> bool:
    if isinstance(claim, observed.StopTimedOut):
        return any(finding.operation == "stop" and claim.resource in finding.resources for finding in failures)
    return isinstance(claim, observed.Found) and any(claim.finding is finding for finding in failures)


def word_factor(claim: AnyClaim, line: Evidence | None) -> Prose:
    """Return a contributing factor, with the error of what has to be repaired."""
    finding = claim.finding
    if isinstance(claim, observed.Found):
        return add_citation(word_claim(claim), None if is_inferred(claim.finding) else line)
    if isinstance(claim, observed.RuleStates):
        sentence = add_citation(make_sentence(unmarked(claim.text, list_names(claim))), line)
    else:
        sentence = add_citation(word_claim(claim, line), line)
    error = finding.quote or finding.extra.get("reason", "") if finding and find_lesson(finding, "repair") else ""
    is_quoted = isinstance(claim, concluded.RecoveryWaited) and bool(claim.quote)
    return join_sentences([sentence, say("The error was <text>", text=quote(error)) if error and not is_quoted else []])


# Write the sentences on the failback with which an outage began, on a failed retry, and on a service's return.
#
# They only restate the record, so they are true whether or not the cause is known.


def describe_failback(case: IncidentContext) -> Iterator[DatedSentence]:
    """Yield that the outage began with a move to a node that had just rejoined, and which constraint asked for it."""
    target = find_failback_target(case)
    if target is None:
        return
    outage = case.main_outages[0].outage
    decisions = list_decisions(case.store, outage.began - SLOW_EFFECT_S, outage.latest + 1)
    moves = (decision for decision in decisions if decision.reaction.resource in (outage.resource, *outage.resources))
    settings = (setting for decision in moves for setting in decision.settings)
    constraints = (setting for setting in settings if isinstance(setting, Constraint))
    preference = next((one for one in constraints if (one.relation, one.other) == ("prefers", target)), None)
    template = "When `<node>` rejoined the cluster, Pacemaker began to move `<service>` to that node"
    if preference:
        template += " because of constraint `<constraint>`"
    values = {"node": target, "service": outage.resource, "constraint": preference.element if preference else ""}
    yield DatedSentence(outage.began, say(template, values))


def describe_failed_retry(case: IncidentContext) -> Iterator[DatedSentence]:
    """Yield that a resource failed to start on a node both before and after a cleanup."""
    failure = case.first_failure
    if failure.operation != "start" or not case.has_timeline:
        return
    failed_starts = [
        entry.ts
        for entry in case.entries
        if (entry.kind, entry.details.operation, entry.node) == ("operation-failed", "start", failure.node)
        and entry.details.resource in failure.resources
    ]
    for cleanup in filter(_is_cleanup, case.entries):
        had_failed = any(at < cleanup.ts for at in failed_starts)
        if had_failed and any(cleanup.ts <= at <= cleanup.ts + SLOW_EFFECT_S for at in failed_starts):
            template = "`<resource>` failed to start again after a cleanup at <time>"
            yield DatedSentence(cleanup.ts, say(template, resource=failure.resources, time=clock(cleanup.ts)))
            return


def describe_return(case: IncidentContext) -> Prose:
    """Return where the services came back.  The outages of a longer incident have their own table."""
    outages = [claim.outage for claim in case.main_outages]
    names, targets = {outage.resource for outage in outages}, {outage.target for outage in outages}
    if len(names) != len(outages) or len(targets) != 1 or not case.has_timeline or case.is_copied:
        return []
    is_doubtful = any(claim.is_only_started or claim.may_have_run for claim in case.main_outages)
    if is_doubtful or not all(outage.is_end_seen and not outage.is_partial for outage in outages):
        return []
    target, ended = targets.pop(), max(outage.ended or inf for outage in outages)
    if not target or ended == inf:
        return []
    since = max(ended - SLOW_EFFECT_S, *(outage.latest for outage in outages))
    recent = (entry for entry in read_timeline(case.store) if since <= entry.ts <= ended)
    template = "`<names>` then came back on `<node>`"
    if any(entry.kind == "standby-ended" and entry.node == target for entry in recent):
        template = "`<names>` came back on `<node>` after that node had left standby mode"
    return say(template, names=[*names], node=target)


def _is_cleanup(entry: Entry) -> bool:
    return entry.kind in ("command", "task") and is_command_of_kind(entry.details.command, "clears_failures")
