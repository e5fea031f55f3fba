"""Follow a chain of "why?": each question goes to its moves, and their answers raise the next ones."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pcmklog.incidents.diagnosis import questions
from pcmklog.incidents.diagnosis.moves import (
    agents,
    changes,
    commands,
    consumers,
    differences,
    effects,
    installation,
    jobs,
    listings,
    monitors,
    ordering,
    owners,
    policies,
    progress,
    reboots,
    releases,
    replication,
    second_copies,
    start_states,
    statements,
    takeover,
    transitions,
    votes,
)
from pcmklog.incidents.diagnosis.moves.fencing import sides, together, waits, wrong_node
from pcmklog.incidents.diagnosis.moves.network import changes as network
from pcmklog.incidents.diagnosis.moves.network import connections, dead_links, pings, tokens
from pcmklog.incidents.diagnosis.moves.ordering import constraints, late_nodes
from pcmklog.incidents.diagnosis.questions import Case, Link, Question
from pcmklog.model import Note, interrupted
from pcmklog.rules.engine.detect import RULE

Move = Callable[[Case, Any], Link | None]

MOVES: Mapping[type[Question], Sequence[Move]] = {
    questions.WhyFound: (
        sides.find_request,
        statements.quote_rule,
        network.find_network_change,
        connections.find_cut_quorum_device,
        owners.find_device_owner,
        commands.find_kill,
        commands.find_file_edit,
        commands.find_named_property,
        statements.quote_program,
        effects.find_effect_on_daemon,
        changes.find_change_of_daemon,
        releases.judge_symptom,
        ordering.find_late_network,
        late_nodes.find_slow_unit,
        second_copies.find_starter,
        pings.explain_eviction,
    ),
    questions.WhyFailed: (
        commands.find_earlier_commands,
        installation.find_missing_software,
        effects.find_unexecuted_agent,
        effects.find_effect_on_resource,
        reboots.find_lost_change,
        differences.compare_run,
        differences.compare_files,
        differences.compare_packages,
        listings.find_modified_file,
        progress.find_progress,
        jobs.find_job,
        jobs.find_unread_job,
        consumers.find_consumers,
        consumers.find_mount_users,
        network.find_address_removal,
        connections.find_cut_resource,
        ordering.find_missing_unit,
        owners.find_owner,
        changes.find_change_of_resource,
        agents.find_wrong_result,
        constraints.find_early_stop,
        constraints.find_restarted_followers,
    ),
    questions.WhyPlanned: (transitions.follow_transitions,),
    questions.WhyNoTakeover: (
        votes.find_awaited_nodes,
        waits.find_failed_fencing,
        takeover.find_blockers,
        replication.find_unready_secondary,
        start_states.find_start_state,
        monitors.find_gap,
        policies.find_holds,
    ),
    questions.WhyRedundancyFailed: (
        dead_links.find_dead_link,
        tokens.find_lowered_token,
        wrong_node.find_wrong_victim,
        together.find_shared_fate,
        second_copies.find_disabled_fencing,
    ),
    questions.WhoSet: (commands.find_change,),
    questions.WhoStopped: (commands.find_cluster_stop,),
    questions.WhoRanUnit: (commands.find_unit_commands,),
    questions.WhyNotJoined: (differences.compare_startup, reboots.explain_isolation),
    questions.WhyFenced: (sides.compare_sides,),
}
"""The moves for each kind of question.  A later one goes deeper, so its remedy replaces that of an earlier one."""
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
        links = [link for move in MOVES[type(question)] if (link := make_move(move, case, question))]
        if any(link.is_conclusive and not link.is_fallback for link in links):
            links = [link for link in links if not link.is_fallback]
        if any(link.has_role("cause") for link in links):  # what is proven leaves no room for a guess
            links = [link for link in links if not link.has_role("candidate")]
        yield Answer(question, tuple(links))
        waiting += reversed([further for link in links for further in link.questions])


def make_move(move: Move, case: Case, question: object) -> Link | None:
    """Return the link of a move.  One that fails loses only its link, and leaves a note in the report."""
    try:
        return move(case, question)
    except Exception as error:
        if interrupted(error):
            raise
        text = f"It failed: {type(error).__name__}: {error}".strip()
        case.store.add_notes([Note("", f"{RULE}diagnosis ({move.__name__})", text)])
        return None
