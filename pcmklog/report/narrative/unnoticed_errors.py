"""Word an incident that consists of a fatal error which the cluster did not notice, and of the operator's response.

The cluster saw only the restart, so the usual sentences would give the restart as the whole outage.
"""

from pcmklog.model import Finding
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.lengths import spell_outage
from pcmklog.report.narrative.prose import add_citation, command, compose, drop_repeats, join_sentences, say
from pcmklog.report.narrative.types import ALL_CLEAR, Prose
from pcmklog.state.planned import list_fault_times
from pcmklog.state.resources.restarts import FATAL_ERROR, UNTRACKED, list_manual_restarts
from pcmklog.words import NOBODY, clock


def find_unnoticed_error(case: IncidentContext) -> Finding | None:
    """Return the fatal error, if it is the main finding and the cluster itself only stopped and started resources."""
    finding = case.report.headline.finding
    has_only_restarts = all(claim.outage.cause == "stopped" and claim.outage.ended for claim in case.main_outages)
    return finding if finding.variant in (FATAL_ERROR, UNTRACKED) and has_only_restarts and not case.fenced else None


def write_title(case: IncidentContext, error: Finding) -> Prose:
    """Return the title.  It speaks of the whole cluster only if the logs have no failure at any other time."""
    clause = findings.word_lesson(error, "because")
    if list_fault_times(case.store):
        return clause
    return compose(f"{ALL_CLEAR}, but <clause>", clause=clause)


def write_impact(case: IncidentContext, error: Finding) -> Prose:
    """Return the length of the restart, and when the outage may really have begun."""
    outages = [claim.outage for claim in case.main_outages]
    if not (outages and (length := spell_outage(outages[0]))):
        template = "`<resource>` may have been down from <since> until at least <until>"
        return say(template, resource=error.resources, since=clock(error.at), until=clock(error.until))
    template = "`<resource>` may have been down from <since> to <until>"
    values = {"since": clock(error.at), "until": clock(outages[0].ended)}
    return join_sentences([say(template, values, resource=error.resources), [f"The restart took {length}."]])


def describe_risk(case: IncidentContext, error: Finding) -> Prose:
    """Return why the next error of the program can go unnoticed too."""
    if error.variant != UNTRACKED:
        return say(
            "No monitor of `<resource>` failed after this error, so a repeat can go unnoticed too",
            resource=error.resources,
        )
    template = (
        "Pacemaker cannot notice if the program of `<resource>` dies, because `<unit>` has `Type=oneshot` and "
        "`RemainAfterExit=yes`"
    )
    sentence = say(template, resource=error.resources, unit=error.extra["unit"])
    return add_citation(sentence, case.report.read_line(error.evidence[1]))


def list_cause_sentences(case: IncidentContext, error: Finding) -> list[Prose]:
    """Return the error and the command that followed it.  The part "Evidence" quotes the error."""
    template = "At <time>, the program of `<resource>` logged a fatal error on `<node>`"
    sentences = [say(template, time=clock(error.at), node=error.node or NOBODY, resource=error.resources)]
    for restart in list_manual_restarts(case.store):
        if restart.command.proof in error.evidence:
            user = restart.command.user
            subject = compose("user `<user>`", user=user) if user else ["an operator"]
            template = "No monitor failed, and <subject> ran <command> at <time>"
            sentences.append(
                say(template, subject=subject, command=command(restart.command.subject), time=clock(error.until))
            )
    return drop_repeats(sentences)
