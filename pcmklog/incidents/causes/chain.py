"""Follow a chain of "why?": each question goes to its moves and to the judge, whose answers raise the next ones."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pcmklog.database.internal_errors import contain_errors
from pcmklog.incidents.catalogue import Remedy
from pcmklog.incidents.causes import questions
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import Suspect, link_suspect, select_links
from pcmklog.incidents.causes.moves import (
    attributes,
    commands,
    followers,
    releases,
    replication,
    statements,
    takeover,
    transitions,
    values,
    votes,
)
from pcmklog.incidents.causes.moves.fencing import sides, waits
from pcmklog.incidents.causes.questions import Case, Link, Question
from pcmklog.incidents.causes.suspects.agent_lines import explain_undated_line
from pcmklog.incidents.causes.suspects.changes import blame_changes
from pcmklog.incidents.causes.suspects.ordering.orphans import explain_listed_orphan
from pcmklog.incidents.causes.suspects.sources import list_sources
from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.failures.subjects import describe_subject
from pcmklog.model import Finding
from pcmklog.rules.engine.detect import RULE
from pcmklog.state.history.changes import read_change_history

Move = Callable[[Case, Any], Link | None]

MOVES: Mapping[type[Question], Sequence[Move]] = {
    questions.WhyFound: (
        sides.find_request,
        statements.quote_rule,
        commands.find_end_by_host,
        commands.find_file_edit,
        commands.find_named_property,
        statements.quote_program,
        explain_undated_line,
        explain_listed_orphan,
        releases.judge_symptom,
        attributes.explain_eviction,
        replication.explain_lag,
        replication.explain_stall,
        replication.explain_second_primary,
    ),
    questions.WhyFailed: (followers.find_restarted_followers,),
    questions.WhyPlanned: (transitions.follow_transitions,),
    questions.WhyNoTakeover: (
        votes.find_awaited_nodes,
        waits.find_failed_fencing,
        takeover.find_blockers,
        replication.find_unready_secondary,
        replication.find_stale_copy,
    ),
    questions.WhyValue: (values.explain_value,),
    questions.WhoSet: (commands.find_change,),
    questions.WhoStopped: (commands.find_cluster_stop,),
    questions.WhoRanUnit: (commands.find_unit_commands,),
    questions.WhyFenced: (sides.compare_sides,),
}
"""The moves for each kind of question; its suspects follow them.  A later link goes deeper, so its remedy counts."""
MAX_TRACED_LINES = 5
MAX_QUESTIONS = 40  # in one chain


class Answer(NamedTuple):
    """A question with the links that its moves found."""

    question: Question
    links: tuple[Link, ...]


def follow_chain(case: Case, first: Question) -> Iterator[Answer]:
    """Yield the answers to a question and to those that follow from it, deep before wide."""
    waiting: list[Question] = [first]
    asked: set[Question] = set()
    while waiting and len(asked) < MAX_QUESTIONS:
        if (question := waiting.pop()) in asked:
            continue
        asked.add(question)
        links = _find_links(case, question)
        yield Answer(question, tuple(links))
        waiting += reversed([further for link in links for further in link.questions])


def ask_about_changes(case: Case, finding: Finding) -> Answer:
    """Return what the judge says of the changes before the harms of a finding."""

    def judge_finding() -> list[Link]:
        history, subject = read_change_history(case.store), describe_subject(case.store, finding)
        if subject is None or not (history.dated or history.undated):
            return []
        if subject.is_operation and statements.is_explained(case, finding):
            return []
        lines = statements.find_lines(case, subject) if subject.is_operation else ()
        return select_links([*blame_changes(Failure(case, questions.WhyFailed(subject, (*lines,))))])

    question = case.recorder.question = questions.WhatChanged(finding)
    return Answer(question, (*(try_step(case, judge_finding) or ()),))


def _find_links(case: Case, question: Question) -> list[Link]:
    case.recorder.question, first = question, len(case.recorder.offers)
    links = [try_step(case, move, case, question) for move in MOVES.get(type(question), ())]
    for source, about in list_sources(case, question):
        links += try_step(case, _judge_source, source, about, name=_name_function(source)) or ()
    is_explained = isinstance(question, questions.WhyFailed) and question.is_explained
    kept = select_links([*filter(None, links)], is_explained=is_explained)
    note_links(case, "select_links", kept, first)
    return kept


def note_links(case: Case, name: str, kept: Sequence[Link], since: int = 0) -> None:
    """Record which links a function has left."""
    case.recorder.note_pass(name, Claim, (claim for link in kept for claim in link.claims), since)
    case.recorder.note_pass(name, Remedy, (remedy for link in kept for remedy in link.remedies), since)


def _name_function(function: Callable[..., object]) -> str:
    return f"{function.__module__.rpartition('.')[2]}.{function.__name__}"


def _judge_source(source: Callable[[Any], Iterable[Suspect | Link]], about: object) -> list[Link]:
    return [one if isinstance(one, Link) else link_suspect(one) for one in source(about)]


def try_step[Result](case: Case, step: Callable[..., Result], *arguments: object, name: str = "") -> Result | None:
    """Return what a move or a source finds.  One that fails loses only that, and leaves a note in the report."""
    found = None
    with contain_errors(case.store, f"{RULE}diagnosis ({name.rpartition('.')[2] or step.__name__})"):
        found = step(*arguments)
    for link in found if isinstance(found, list) else [found]:
        if isinstance(link, Link):
            case.recorder.note_offers(name or _name_function(step), (*link.claims, *link.remedies))
    if isinstance(found, Link):
        lines = (asked.lines[:MAX_TRACED_LINES] for asked in found.questions if isinstance(asked, questions.WhyFailed))
        case.recorder.note_losers(line for own in lines for line in own)
    return found
