"""Write the part "Cause" as a chain: the change, the fault, and the cluster's reaction.

If no cause is proven, the part is called "What happened", and its sentences only state what the logs record.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from math import inf
from operator import attrgetter

from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.incidents.claims.grades import ACTS, is_symptom
from pcmklog.incidents.findings.tables import get_time_of_effect, load_finding_roles
from pcmklog.incidents.main_cause import has_several_harms
from pcmklog.model import Finding
from pcmklog.report.narrative import findings, unnoticed_errors
from pcmklog.report.narrative.claims import (
    list_names,
    word_claim,
    word_command,
    word_effect,
    word_entry,
    word_mechanism,
)
from pcmklog.report.narrative.clauses.causes import name_cause
from pcmklog.report.narrative.clauses.conclusions import describe_mechanism
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.failures import (
    DatedSentence,
    date_failure,
    describe_failback,
    describe_failed_retry,
    describe_reaction,
    describe_return,
    describe_trigger,
    list_failure_sentences,
    list_main_failures,
    name_dated_event,
    word_dated_title,
)
from pcmklog.report.narrative.laws import Precedes, Statement, holds, list_quotations, settle
from pcmklog.report.narrative.prose import (
    command,
    compose,
    drop_full_stop,
    drop_repeats,
    join_sentences,
    make_sentence,
    quote,
    say,
    shorten_reason,
    unmarked,
)
from pcmklog.report.narrative.types import Prose
from pcmklog.rules.engine.causes import load_graph
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.changes.as_activities import TOOLS
from pcmklog.timeline.entry import Proof
from pcmklog.words import NOBODY, clock, listing

MAX_CAUSES = 3
AFTER_FENCING_S = 5.0  # a fault that is logged sooner may have begun before the fencing
SEPARATE_CAUSES = "There were separate causes."
CHANGES = (*ACTS, concluded.EffectStands, concluded.ParameterChanged)
"""The claims whose time is when the cause came about.  Any other claim is dated by the line that revealed it."""
NOT_SOUGHT = "This incident was not examined for its cause."
AFTER_FENCING = "This fault came after the fencing, so it does not explain why a node was fenced."
CLUSTER_SOFTWARE = ("corosync", "pacemaker")
OBSTACLES = (observed.NoPlace, concluded.NodeUnavailable, concluded.RecoveryWaited)
"""The causes that prevent a recovery.  They do not explain the failure that made the recovery necessary."""


def list_cause_sentences(case: IncidentContext, *, has_comparisons: bool = True) -> list[Prose]:
    """Return the sentences of the part "Cause" or "What happened", for a view that may also show the comparisons."""
    if error := unnoticed_errors.find_unnoticed_error(case):
        return unnoticed_errors.list_cause_sentences(case, error)
    if case.cause is not None:
        return drop_repeats(_list_chain(case))
    comparison = case.report.comparison
    shows_last_lines = has_comparisons and comparison is not None and bool(comparison.last_lines)
    return drop_repeats(_list_record(case, quotes_error=not shows_last_lines))


def _list_record(case: IncidentContext, *, quotes_error: bool) -> list[Prose]:
    """Return what set the incident off, what failed, and how the service came back."""
    began = date_failure(case, case.first_failure)
    course = [*list_failure_sentences(case, [case.first_failure]), *describe_reaction(case)]
    retries = [*describe_failed_retry(case)]
    course += retries
    failure = write_cause(case)
    if retries:  # the usual sentence would count the retry too
        failure = make_sentence(name_dated_event(case, case.first_failure)) or failure
    # A fencing that no finding explains counts as the first failure, although others may have come before it.
    earlier = [one for one in course if -inf < one.at < began - 1] if case.first_failure in case.fencings else []
    later = [sentence for sentence in course if sentence not in earlier]
    return [
        *_sort([*_list_triggers(case), *earlier]),
        failure,
        _describe_shutdown(case),
        write_error(case) if quotes_error else [],
        *_sort(later),
        describe_return(case),
        [NOT_SOUGHT] if case.report.diagnosis is None else [],
    ]


def _list_chain(case: IncidentContext) -> list[Prose]:
    """Return what was changed or done, the fault and the failure that it led to, and the reaction."""
    main, *further = _list_worded_causes(case)
    if further and has_several_harms(case.report):
        return _list_separate_causes(case, [main, *further])
    failures, reaction = list_failure_sentences(case, _list_stated_findings(case)), describe_reaction(case)
    result = next((one for one in failures if one.failure and _explains(case, main, one.failure)), None)
    course = [sentence for sentence in (*failures, *reaction) if sentence is not result]

    changes, faults = _split_causes(main, further)
    before = [*_date_claims(case, _list_separate_acts(case)), *_list_triggers(case), *_date_claims(case, changes)]
    before, course = _arrange_around(main, result, before, course)

    # An error alone hides that systemd was stopping other units.
    shutdown = _describe_shutdown(case) if isinstance(main, observed.ProgramLogged) else []
    return [
        *_sort(before),
        *_link_result(case, main, [word_cause(case, one) for one in faults], result, follows_change=len(before) == 1),
        shutdown,
        [AFTER_FENCING] if follows_fencing(case) else [],
        *_sort([*course, *_quote_error(case, main, result)]),
        [] if reaction else describe_return(case),
    ]


def _arrange_around(
    main: AnyClaim, result: DatedSentence | None, before: list[DatedSentence], course: list[DatedSentence]
) -> tuple[list[DatedSentence], list[DatedSentence]]:
    """Return the sentences that precede the fault, and those that follow it."""
    if result:  # an earlier failure has only exposed the fault
        before = [*before, *(sentence for sentence in course if -inf < sentence.at < result.at - 1)]
        course = [sentence for sentence in course if sentence not in before]
    elif isinstance(main, (*CHANGES, observed.Found)):  # what came later may not separate a cause from its mechanism
        course = [*course, *(sentence for sentence in before if sentence.at > coalesce(main.at, inf))]
        before = [sentence for sentence in before if sentence not in course]
    return before, course


def _split_causes(main: AnyClaim, further: Sequence[AnyClaim]) -> tuple[list[AnyClaim], list[AnyClaim]]:
    """Return the changes, which are placed by their times, and the faults in the order of the chain."""
    # A constraint or a fail count is the last link before the cluster's reaction.
    causes = [main, *sorted(further, key=lambda claim: isinstance(claim, observed.NoPlace))]
    changes: list[AnyClaim] = [
        one for one in causes if isinstance(one, CHANGES) and (one.at is not None or one is main)
    ]
    return changes, [claim for claim in causes if claim not in changes]


def _list_separate_causes(case: IncidentContext, causes: Sequence[AnyClaim]) -> list[Prose]:
    """Return each cause and then the failures.  No sentence links them, because each cause explains only a part."""
    course = [*list_failure_sentences(case, _list_stated_findings(case)), *describe_reaction(case)]
    return [
        [SEPARATE_CAUSES],
        *_sort(_date_claims(case, _list_separate_acts(case))),
        *(word_cause(case, claim) for claim in causes),
        *_sort([*_list_triggers(case), *course, *_list_deciding_error(case)]),
    ]


def _list_triggers(case: IncidentContext) -> list[DatedSentence]:
    return [*describe_trigger(case), *describe_failback(case)]


def _date_claims(case: IncidentContext, claims: Iterable[AnyClaim]) -> list[DatedSentence]:
    return [DatedSentence(coalesce(claim.at, -inf), word_cause(case, claim)) for claim in claims]


def _explains(case: IncidentContext, main: AnyClaim, failure: Finding) -> bool:
    """Return whether the diagnosis found a cause for this very failure, so that a sentence may link the two."""
    diagnosis = case.report.diagnosis
    if diagnosis is None or has_several_harms(case.report) or not name_dated_event(case, failure):
        return False
    if isinstance(main, (*OBSTACLES, *ACTS, observed.ProgramLogged, observed.Found)):
        return False
    if isinstance(main, concluded.EffectStands | concluded.UnitOutOfOrder):
        affected = main.user if isinstance(main, concluded.EffectStands) else main.resource
        if affected.lower() in CLUSTER_SOFTWARE:
            return failure is case.first_failure and not (diagnosis.is_trigger or failure.operation)
        is_first_use = failure is diagnosis.root and not diagnosis.is_trigger  # the change may be on shared storage
        return bool(failure.operation) and affected in failure.resources and (failure.node == main.node or is_first_use)
    if not failure.operation or failure.node != main.node:
        return False
    # If the first failure only exposed the fault, the diagnosis is about the start that followed.
    return failure.operation == "start" if diagnosis.is_trigger else failure is diagnosis.root


def _link_result(
    case: IncidentContext,
    main: AnyClaim,
    faults: Sequence[Prose],
    result: DatedSentence | None,
    *,
    follows_change: bool,
) -> list[Prose]:
    """Return the fault and how it works, followed by the failure that it explains.

    With `follows_change`, the only sentence before these is the one on the change.
    """
    is_explained_by_error = _is_bare_change(main) and any(error.text for error in _list_deciding_error(case))
    mechanism = [] if is_explained_by_error else _explain_mechanism(main)
    if result is None or result.failure is None:
        return [mechanism, *faults] if isinstance(main, CHANGES) else [*faults[:1], mechanism, *faults[1:]]
    event = name_dated_event(case, result.failure)
    if mechanism and isinstance(main, concluded.EffectStands) and describe_mechanism(main):
        return [*faults, say("<fault>, so <event>", fault=drop_full_stop(mechanism), event=event)]
    # The sentences on a unit's order end with what the unit provides to the resource.
    ends_with_need = isinstance(main, concluded.UnitOutOfOrder) and bool(main.thing or main.service)
    if ends_with_need and len(faults) == 1:
        return [say("<fault>, so <event>", fault=drop_full_stop(faults[0]), event=event)]
    opening = "As a result"
    if not (faults or mechanism or follows_change):  # the failure is no result of the trigger that was stated last
        opening = "Because of the change" if main.at is None else f"Because of the change at {clock(main.at)}"
    return [*faults[:1], mechanism, *faults[1:], say("<opening>, <event>", opening=opening, event=event)]


def _quote_error(case: IncidentContext, main: AnyClaim, result: DatedSentence | None) -> list[DatedSentence]:
    """Return the error if no other sentence says what was wrong.  The part "Evidence" always has it."""
    is_only_named = isinstance(main, (*ACTS, observed.ProgramLogged, observed.Found, concluded.ParameterChanged))
    if not (is_only_named or _is_bare_change(main)):
        return []
    errors = _list_deciding_error(case)
    return [error._replace(at=-inf) for error in errors] if result else errors


def _is_bare_change(main: AnyClaim) -> bool:
    """Return whether a cause is a change of which only the error shows what it broke, such as an edit of a file."""
    if not isinstance(main, concluded.EffectStands):
        return False
    is_about_other_path = main.need.startswith("/") and main.need != main.target and main.effect == "removed"
    return is_about_other_path or not describe_mechanism(main)


def _describe_shutdown(case: IncidentContext) -> Prose:
    """Return that a stop failed, or a node was lost, while its host was shutting down."""
    failure = case.first_failure
    if failure.operation not in ("", "stop"):
        return []
    for node in [failure.node] if failure.operation else case.fenced:
        if node and failure.at is not None and find_host_shutdown(case.store, node, failure.at):
            return say("The failure happened while `<node>` was shutting down", node=node)
    return []


def _sort(sentences: Iterable[DatedSentence]) -> list[Prose]:
    return [sentence.text for sentence in sorted(sentences, key=attrgetter("at"))]


def _list_deciding_error(case: IncidentContext) -> list[DatedSentence]:
    """Return the error with a time that puts it directly after its failure, which is logged a little later."""
    error, headline = next(_list_cause_errors(case), None), case.report.headline.finding
    logged, node = (error.at, error.node) if error else (case.date_finding(headline), None)
    if logged is None:
        return [DatedSentence(-inf, quote_deciding_error(case))]
    own = (failure for failure in list_main_failures(case) if node is None or failure.node in (None, node))
    times = (date_failure(case, failure) for failure in own)
    return [DatedSentence(min((at for at in times if at >= logged - 1), default=logged), quote_deciding_error(case))]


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


def _list_worded_causes(case: IncidentContext) -> list[AnyClaim]:
    """Return the causes that get a sentence.  That of a pause says all that its rule states about the pause."""
    main, *further = causes = list_causes(case)
    pauses = [
        claim for claim in further if isinstance(claim, observed.Found) and claim.finding.code in load_graph().pauses
    ]
    for pause in pauses:
        is_stated_of_pause = isinstance(main, observed.RuleStates) and main.evidence[:1] == pause.finding.evidence[:1]
        if is_stated_of_pause and findings.word_lesson(pause.finding, "cause"):
            return [pause, *(claim for claim in further if claim is not pause)]
    return causes


def list_acts(case: IncidentContext) -> list[AnyClaim]:
    """Return what somebody did that is, or brought about, the established cause."""
    if case.cause is None:
        return []
    graded = case.report.select_graded("cause")
    return [claim for claim in graded if isinstance(claim, ACTS) and claim.role in ("cause", "before")]


def _list_alike(case: IncidentContext, claim: AnyClaim) -> list[observed.NoPlace]:
    """Return the causes that are the same obstacle as a claim, each on its own node."""
    if not (isinstance(claim, observed.NoPlace) and claim.reason.of_nodes and claim.effect == "blocked"):
        return []
    barriers = (one for one in case.report.select_graded("cause") if isinstance(one, observed.NoPlace))
    return [one for one in barriers if (one.reason.of_nodes, one.effect) == (claim.reason.of_nodes, claim.effect)]


def _list_stated_findings(case: IncidentContext) -> list[Finding]:
    """Return the failures that the sentences on the cause have stated already."""
    stated = []
    for claim in list_causes(case):
        is_restated = claim.finding is not None and not (is_symptom(claim.finding) or isinstance(claim, CHANGES))
        if claim.finding and (is_restated or isinstance(claim, observed.Found)):
            stated.append(claim.finding)
        elif isinstance(claim, observed.ProgramLogged) and _explain_by_error(case, claim):
            stated.append(case.first_failure)
        elif isinstance(claim, observed.NoPlace):
            stated += case.select_findings(load_finding_roles()["responses"])
    return stated


def write_cause(case: IncidentContext) -> Prose:
    """Return the root cause, or the first failure if the cause was not found."""
    if case.cause is None:
        return _describe_first_failure(case)
    causes = _list_worded_causes(case)
    opening: Prose = [SEPARATE_CAUSES] if causes[1:] and has_several_harms(case.report) else []
    acts = [word_cause(case, act) for act in _list_separate_acts(case)]
    return join_sentences([opening, *acts, *(word_cause(case, claim) for claim in causes)])


def follows_fencing(case: IncidentContext) -> bool:
    """Return whether the only harm is a fencing operation, and the cause is a later fault of another node."""
    cause = case.cause
    if case.main_outages or not case.fencings or cause is None or cause.at is None or cause.node in case.fenced:
        return False
    return all(cause.at > (get_time_of_effect(fencing) or inf) + AFTER_FENCING_S for fencing in case.fencings)


def _list_separate_acts(case: IncidentContext) -> list[AnyClaim]:
    """Return the command or change behind a cause, unless the sentence on a cause credits it."""
    if isinstance(case.cause, (*ACTS, concluded.EffectStands)):
        return []
    changes = (claim for claim in _list_worded_causes(case) if isinstance(claim, concluded.EffectStands))
    credited = [change.evidence for change in changes if _name_author(case, change)]
    return [act for act in list_acts(case)[:1] if act.evidence not in credited]


def _describe_first_failure(case: IncidentContext) -> Prose:
    failure = case.first_failure
    sentence = findings.word_lesson(failure, "cause") if case.logs_end else []  # of a status, the title has more
    return make_sentence(sentence) or word_dated_title(case, failure)


def word_cause(case: IncidentContext, claim: AnyClaim) -> Prose:
    """Return the checked sentences on one cause."""
    sentence = _word_cause(case, claim)
    assertions = list_quotations(sentence, list_proofs(case, claim))
    if isinstance(claim, CHANGES):
        assertions.append(Precedes(claim.at, case.harm_ended))
    short_cause = make_sentence(unmarked(name_cause(claim), list_names(claim)))
    weaker = Statement(short_cause, assertions[-1:] if isinstance(claim, CHANGES) else ())
    return settle(case, Statement(sentence, assertions, weaker if short_cause else None))


def list_proofs(case: IncidentContext, claim: AnyClaim) -> list[Proof]:
    """Return the lines from which a sentence on a claim may quote."""
    proofs = [*claim.evidence, *(claim.finding.evidence[:MAX_EVIDENCE] if claim.finding else ())]
    if isinstance(claim, concluded.EffectStands):  # a command may have made the edit
        proofs += (proof for act in list_acts(case) for proof in act.evidence)
    return proofs


def _word_cause(case: IncidentContext, claim: AnyClaim) -> Prose:
    line = case.report.find_line(claim)
    sentence = word_claim(claim, line)
    if (alike := _list_alike(case, claim))[1:]:
        shared = listing(one.reason.node or "" for one in alike).join(alike[0].reason.of_nodes)
        return make_sentence(unmarked(shared, list_names(claim)))
    if isinstance(claim, observed.ProgramLogged):
        return _explain_by_error(case, claim) or make_sentence(unmarked(name_cause(claim))) or sentence
    if concluded.is_divergence(claim) and line:  # the evidence quotes its line
        because = unmarked(claim.get_value("because"), [claim.get_value("program")])
        opening = compose("On `<node>`", node=claim.node or NOBODY)
        note = make_sentence(unmarked(claim.get_value("note")))
        return join_sentences([say("<opening>, <because>", opening=opening, because=because), note])
    if isinstance(claim, concluded.EffectStands):
        return word_effect(claim, _name_author(case, claim))
    return sentence


def _explain_by_error(case: IncidentContext, error: observed.ProgramLogged) -> Prose:
    """Return the first failure with the reason that its own error gives; nothing if the error explains another one."""
    failure = case.first_failure
    event, reason = findings.word_lesson(failure, "event"), unmarked(name_cause(error))
    is_on_other_node = bool(error.node and failure.node) and error.node != failure.node
    if event and reason and is_symptom(failure) and not (case.report.open_failures or is_on_other_node):
        return say("<event> because <reason>", event=event, reason=shorten_reason(event, reason))
    return []


def _name_author(case: IncidentContext, change: concluded.EffectStands) -> Prose:
    """Return a clause on who made a change, if a log identifies the user, the tool or the scheduled job."""
    for act in (claim for claim in list_acts(case) if claim.evidence == change.evidence):
        if tool := TOOLS.get(getattr(act, "tool", "")):
            return [f"{tool} ran a task"]
        if isinstance(act, observed.CommandRun):
            return word_command(act.user, act.quote)
        if isinstance(act, observed.HostRecorded) and act.job_command:
            return compose("a scheduled job ran <text>", text=command(act.job_command))
    return []


def _explain_mechanism(cause: AnyClaim) -> Prose:
    """Return how the cause broke what failed, or else what the line of a finding shows."""
    if not isinstance(cause, observed.Found):
        is_restatement = bool(word_entry(cause, "mechanism"))  # the catalogue's short form of the same conclusion
        return [] if is_restatement else word_mechanism(cause)
    if is_symptom(cause.finding) or findings.word_lesson(cause.finding, "cause"):  # that sentence has the mechanism
        return []
    mechanism = word_mechanism(cause)
    return mechanism or make_sentence(findings.word_lesson(cause.finding, "proof"))


def find_error(case: IncidentContext) -> observed.ProgramLogged | None:
    """Return the message that explains the first failure best, if the cause was not found."""
    if case.cause is not None:
        return None
    claims = (*case.report.select_graded("failure"), *case.report.select_graded("cause"))
    return next((claim for claim in claims if isinstance(claim, observed.ProgramLogged)), None)


def write_error(case: IncidentContext) -> Prose:
    """Return that message as a sentence, or else the error that the first failure quotes."""
    failure = case.first_failure
    if error := find_error(case):
        return quote_error(case, error)
    is_left_out = findings.word_lesson(failure, "cause") or (failure.lead and not failure.is_of_line)
    if case.cause is None and failure.quote and is_left_out and failure.quote not in failure.extra.get("outcome", ""):
        return _quote_finding(case, failure)
    return []


def quote_deciding_error(case: IncidentContext) -> Prose:
    """Return the message in which a program reported the established cause; nothing if there is none."""
    if case.cause is None:
        return []
    if error := next(_list_cause_errors(case), None):
        is_quoted = error is case.cause and not name_cause(error)
        return [] if is_quoted else quote_error(case, error)
    headline = case.report.headline.finding
    has_given_up = headline.quote and not (headline.operation or headline.is_of_line)  # and its daemon has logged why
    if has_given_up and not (isinstance(case.cause, observed.Found) and case.cause.finding is headline):
        return _quote_finding(case, headline)
    return []


def _list_cause_errors(case: IncidentContext) -> Iterator[observed.ProgramLogged]:
    return (claim for claim in case.report.cause if isinstance(claim, observed.ProgramLogged) and claim.role == "cause")


def quote_error(case: IncidentContext, error: observed.ProgramLogged) -> Prose:
    """Return who logged a message, and the message."""
    sentence = word_claim(replace(error, at=None), case.report.find_line(error))
    return settle(case, Statement(sentence, list_quotations(sentence, list_proofs(case, error))))


def _quote_finding(case: IncidentContext, finding: Finding) -> Prose:
    sentence = say("The error was <message>", message=quote(finding.quote))
    if holds(case, *list_quotations(sentence, finding.evidence)):
        return sentence
    return say("The reason was that <reason>", reason=unmarked(finding.quote))  # a reader of the line has worded it
