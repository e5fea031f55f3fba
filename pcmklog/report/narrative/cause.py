"""Write the root cause of an incident, or else its first failure, with possible causes and contributing factors."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.incidents.conclusions import describe_grounds
from pcmklog.incidents.decision_sentences import describe_decision
from pcmklog.incidents.diagnosis.ruled_out import list_kernel_sources
from pcmklog.incidents.finding_roles import load_finding_roles
from pcmklog.incidents.grades import ACTS, is_symptom
from pcmklog.incidents.lessons import find_lesson
from pcmklog.incidents.main_cause import has_several_harms, name_cause
from pcmklog.incidents.sentences import describe_claim
from pcmklog.model import Evidence, Finding
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.chain import list_acts, list_chained_failures, select_barriers, select_later_errors
from pcmklog.report.narrative.claims import (
    ANONYMOUS,
    list_names,
    word_claim,
    word_explanation,
    word_link,
    word_mechanism,
)
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.prose import (
    add_citation,
    command,
    compose,
    drop_repeats,
    join_sentences,
    make_sentence,
    quote,
    say,
    shorten_reason,
    unmarked,
)
from pcmklog.report.narrative.types import Prose
from pcmklog.state.host.changes.as_activities import TOOLS
from pcmklog.words import NOBODY, listing

MAX_CAUSES, MAX_SUSPECTS, MAX_MESSAGES = 3, 3, 2
DOUBTS = ("typed then", "undated", "only")  # the grounds that say how well a cause is known
SUSPECT_ROLES = ("cause", "candidate", "before", "clue")
NO_KERNEL_LOG = "[no kernel log] "  # opens a possible cause that a kernel log would have shown


def list_causes(case: IncidentContext) -> list[AnyClaim]:
    """Return the main cause, and the further conclusions that belong to it."""
    if case.cause is None:
        return []
    graded = [claim for claim in case.report.select_graded("cause") if claim.role == "cause"]
    further = [claim for claim in graded if not isinstance(claim, (*ACTS, observed.ProgramLogged))]
    restated = case.cause.finding.caused_by if isinstance(case.cause, observed.Found) else ()
    further = [claim for claim in further if not (claim.finding and claim.finding.id in restated)]
    further = [claim for claim in further if claim is not case.cause and claim not in _list_alike(case, case.cause)]
    return [case.cause, *further][:MAX_CAUSES]


def _list_alike(case: IncidentContext, claim: AnyClaim) -> list[observed.NoPlace]:
    """Return the causes that are the same obstacle as a claim, each on its own node."""
    if not (isinstance(claim, observed.NoPlace) and claim.reason.of_nodes and claim.effect == "blocked"):
        return []
    barriers = (one for one in case.report.select_graded("cause") if isinstance(one, observed.NoPlace))
    return [one for one in barriers if (one.reason.of_nodes, one.effect) == (claim.reason.of_nodes, claim.effect)]


def write_cause(case: IncidentContext) -> Prose:
    """Return the cause sentence, or the first failure if the cause is not established."""
    if case.cause is None:
        failure = case.first_failure
        sentence = findings.word_lesson(failure, "cause") if case.logs_end else []  # of a status, the title has more
        return make_sentence(sentence) or findings.word_title(failure, has_quote=False)
    causes = list_causes(case)
    opening: Prose = ["There were separate causes."] if causes[1:] and has_several_harms(case.report) else []
    open_names = [name for failure in case.report.open_failures for name in failure.resources]
    limit = say("This does not explain the failure of `<names>`", names=open_names) if open_names else []
    return join_sentences([opening, *(word_cause(case, claim) for claim in causes), limit])


def word_cause(case: IncidentContext, claim: AnyClaim) -> Prose:
    """Return the sentences on one cause."""
    line = case.report.find_line(claim)
    sentence = word_claim(claim, line)
    if (alike := _list_alike(case, claim))[1:]:
        shared = listing(one.reason.node or "" for one in alike).join(alike[0].reason.of_nodes)
        return make_sentence(unmarked(shared, list_names(claim)))
    if isinstance(claim, observed.ProgramLogged):
        event, reason = findings.word_lesson(case.first_failure, "event"), unmarked(name_cause(claim))
        if event and reason and is_symptom(case.first_failure) and not case.report.open_failures:
            return say("<event> because <reason>", event=event, reason=shorten_reason(event, reason))
        return make_sentence(reason) or sentence
    if concluded.is_divergence(claim) and line:  # the evidence quotes its line
        because = unmarked(claim.get_value("because"), [claim.get_value("program")])
        opening = compose("On `<node>`", node=claim.node or NOBODY)
        note = make_sentence(unmarked(claim.get_value("note")))
        return join_sentences([say("<opening>, <because>", opening=opening, because=because), note])
    if isinstance(claim, concluded.EffectStands):
        is_link_in_chain = claim is case.cause and word_link(claim) == word_mechanism(claim)
        return join_sentences([sentence, _credit_change(case, claim), [] if is_link_in_chain else word_link(claim)])
    return sentence


def _credit_change(case: IncidentContext, change: concluded.EffectStands) -> Prose:
    """Return who made a change, if a log identifies the user, the tool or the scheduled job."""
    for act in (claim for claim in list_acts(case) if claim.evidence == change.evidence):
        if tool := TOOLS.get(getattr(act, "tool", "")):
            return [f"{tool} made this change."]
        if isinstance(act, observed.CommandRun) and act.user not in ANONYMOUS:
            return say("User `<user>` did this with the command <text>", user=act.user, text=command(act.quote))
        if isinstance(act, observed.HostRecorded) and act.job_command:
            return say("A scheduled job did this with the command <text>", text=command(act.job_command))
    return []


def find_error(case: IncidentContext) -> observed.ProgramLogged | None:
    """Return the message that the statement of an open cause quotes."""
    errors = (claim for claim in case.report.select_graded("failure") if isinstance(claim, observed.ProgramLogged))
    return next(errors, None) if case.cause is None else None


def write_error(case: IncidentContext) -> Prose:
    """Return the error that explains the first failure best, if the cause is not established."""
    failure = case.first_failure
    if error := find_error(case):
        line = case.report.find_line(error)
        return add_citation(word_claim(replace(error, at=None), line), line)
    is_left_out = findings.word_lesson(failure, "cause") or (failure.lead and not failure.is_of_line)
    if case.cause is None and failure.quote and is_left_out and failure.quote not in failure.extra.get("outcome", ""):
        return say("The error was <message>", message=quote(failure.quote))
    return []


def write_explanation(case: IncidentContext) -> Prose:
    """Return the general rule behind the cause, and how well the cause is known."""
    report = case.report
    if case.cause is None:
        return join_sentences([findings.word_lesson(case.first_failure, "explanation"), *_describe_search(case)])
    general = next(filter(None, map(word_explanation, list_causes(case))), [])
    says_only_failure = is_symptom(report.root) and (
        report.root.operation or isinstance(case.cause, concluded.Conclusion)
    )
    if not general and not says_only_failure:
        general = findings.word_lesson(report.root, "explanation")
    doubts = replace(case.cause, grounds=tuple(ground for ground in case.cause.grounds if ground.kind in DOUBTS))
    return join_sentences([general, unmarked(describe_grounds(doubts))])


def _describe_search(case: IncidentContext) -> Iterator[Prose]:
    """Yield why the cause is open, if something other than a quiet log is the reason."""
    diagnosis = case.report.diagnosis
    if diagnosis is None:
        yield ["This incident was not examined for its cause."]
    elif diagnosis.is_incomplete:
        yield ["The analysis is incomplete, so the logs may show a cause that was not found."]
    elif (searched := diagnosis.nothing_found) and (searched.gap or not searched.has_logs):
        yield make_sentence(unmarked(describe_claim(searched)))


def list_possible_causes(case: IncidentContext, listed: frozenset[tuple[str, int]]) -> list[Prose]:
    """Return the candidates for an open cause, without those whose lines are `listed` as changes."""
    report = case.report
    is_partly_open = report.open_trigger or report.open_failures or isinstance(case.cause, observed.Found)
    suspects = report.select_graded("suspect")
    if case.cause is not None and not is_partly_open:  # a limit that was reached leaves open who used it up
        suspects = [claim for claim in suspects if claim.family == observed.CONSUMER_STARTED]
    sentences = []
    for claim in list_suspects(suspects):
        line = report.find_line(claim)
        if line is None or (line.file, line.line) not in listed:
            sentences.append(word_suspect(claim, line))
    has_lead = sentences or listed or find_error(case)
    if case.cause is None and not (has_lead or case.is_excerpt):
        sentences += _list_usual_causes(case)
    return drop_repeats(sentences)


def list_suspects(claims: Sequence[AnyClaim]) -> list[AnyClaim]:
    """Return the best of some possible causes.  The usual reasons for one symptom count as one."""
    concluded_from = {claim.evidence for claim in claims if claim.role != "before"}
    suspects = [claim for claim in claims if claim.role != "before" or claim.evidence not in concluded_from]
    usual = sum(claim.family == concluded.NOT_RULED_OUT for claim in suspects)
    return sorted(suspects, key=_rank_suspect)[: max(MAX_SUSPECTS, usual)]


def _rank_suspect(claim: AnyClaim) -> tuple[int, bool]:
    is_weak = claim.family == concluded.NOT_RULED_OUT or isinstance(claim, observed.HostRecorded)
    return SUSPECT_ROLES.index(claim.role or "clue"), is_weak


def word_suspect(claim: AnyClaim, line: Evidence | None) -> Prose:
    """Return a possible cause, for a list whose heading says that it is not proven."""
    sentence = add_citation(word_claim(claim, line), None if claim.family == concluded.NOT_RULED_OUT else line)
    if isinstance(claim, concluded.EffectStands):
        return join_sentences([sentence, word_link(claim)])
    return sentence


def _list_usual_causes(case: IncidentContext) -> Iterator[Prose]:
    """Yield the usual causes of the first failure that the bundle can neither show nor exclude."""
    failure = case.first_failure
    with_kernel_log = {row.node for row in case.store.sources if row.id in list_kernel_sources(case.store)}
    for template in findings.find_template(failure, "possible").splitlines():
        if not template.startswith(NO_KERNEL_LOG):
            yield findings.fill_template(template, failure)
        elif failure.node not in with_kernel_log:
            sentence = findings.fill_template(template.removeprefix(NO_KERNEL_LOG), failure)
            yield join_sentences([sentence, ["The bundle contains no kernel log from that node."]]) if sentence else []


def list_factors(case: IncidentContext) -> list[Prose]:
    """Return what exposed or prolonged the fault, with the settings that decided how the cluster reacted."""
    report = case.report
    in_chain = [*select_barriers(case), *select_later_errors(case).values()]
    chained = [report.headline.finding, *list_chained_failures(case)]
    in_chain += (one for one in report.worse if _repeats_failure(one, chained))
    messages = [claim for claim in report.worse if isinstance(claim, observed.ProgramLogged)]
    factors = [claim for claim in report.worse if claim not in (*in_chain, *messages[MAX_MESSAGES:])]
    sentences = [word_factor(claim, report.find_line(claim)) for claim in factors]
    for told in report.decisions:
        if told.is_shown:
            proofs = (setting.proof for setting in told.decision.settings if setting.proof)
            names = [getattr(setting, "name", "") or setting.element for setting in told.decision.settings]
            sentence = unmarked(describe_decision(told.decision, told.resources), names)
            sentences.append(add_citation(sentence, next(map(report.read_line, proofs), None)))
    return drop_repeats(sentences)


def _repeats_failure(claim: AnyClaim, chained: Sequence[Finding]) -> bool:
    """Return whether a factor says no more than the chain, whose findings are given with the headline first."""
    is_obstacle = isinstance(claim, observed.Found) and claim.finding.code in load_finding_roles()["obstacles"]
    return claim.finding is chained[0] or (is_obstacle and any(claim.finding is finding for finding in chained))


def word_factor(claim: AnyClaim, line: Evidence | None) -> Prose:
    """Return a contributing factor, with the error of what has to be repaired."""
    finding = claim.finding
    if isinstance(claim, observed.Found):
        return add_citation(word_claim(claim), line)
    if isinstance(claim, observed.RuleStates):
        sentence = add_citation(unmarked(claim.text, list_names(claim)), line)
    else:
        sentence = add_citation(word_claim(claim, line), line)
    error = finding.quote or finding.extra.get("reason", "") if finding and find_lesson(finding, "repair") else ""
    is_quoted = isinstance(claim, concluded.RecoveryWaited) and bool(claim.quote)
    return join_sentences([sentence, say("The error was <text>", text=quote(error)) if error and not is_quoted else []])
