"""Why did the cluster run this operation?  Follow the chain that Pacemaker logs.

operation -> the transitions that planned it -> what aborted the one before -> change, shutdown, join or failure
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import astuple, replace
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import COMMAND_EFFECT_S, OUTPUT_DELAY_S, ROUNDING_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.citations import cite_activity, cite_change
from pcmklog.incidents.causes.moves.attributes import cite_assignment
from pcmklog.incidents.causes.questions import Case, Link, WhyPlanned
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import (
    ConfigurationChanged,
    PacemakerStarted,
    ProgramLogged,
    ShutdownRequested,
    observe,
)
from pcmklog.incidents.failures.line_ties import AGENT, unwrap
from pcmklog.incidents.failures.subjects import find_beginning
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.attributes.history import get_time, has_fallen, read_history
from pcmklog.state.config.changes import WORD, read_changes
from pcmklog.state.config.cluster_windows import find_join_s
from pcmklog.state.host.actions.activities import read_typed_commands
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import changes_cluster
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.transitions import Transition, list_transitions
from pcmklog.store import Query, Row, Store

LONGEST_CHAIN_S = 3600.0  # from the first plan to the failure
LEAVING = ("stop", "demote", "migrate_to")  # operations on the node that a resource leaves
STEPS = Query(
    requires="transition.aborted | transition.ended",
    sql="""
select id, ts, kind, text, fields->>'reason' as reason, fields->>'transition' as number,
  fields->>'result' as result, fields->>'incomplete' as incomplete
from event where kind in ('transition.aborted', 'transition.ended') and node = ? and ts between ? and ?
order by ts, id
""",
)
CONFIGURATION = ("Configuration change", "Non-status change")
CLEANUP = ("Resource state removal", "Resource op removal", "Resource operation removal", "LRM Refresh")
"""Reasons for which the controller aborts a transition, in the words of its releases."""
ATTRIBUTE, MEASURED = "Transient attribute change", "(?!fail-count|last-failure|master-).+"
VERSION = compile_lazily(r"\bcib=(\d+\.\d+)\.\d+")


class Plan(NamedTuple):
    """The first transition that planned an operation, with the aborts since the transition before it."""

    transition: Transition
    since: float
    aborts: tuple[Row, ...]
    operation: WhyPlanned

    @property
    def resource(self) -> str:
        """The resource of the operation."""
        return self.operation.resource

    @property
    def nodes(self) -> set[str]:
        """The nodes that the resource was to leave or go to."""
        moves = (move for move in self.transition.moves if strip_instance(move.resource) == self.resource)
        return {node for move in moves for node in (move.source, move.target) if node}


def follow_transitions(case: Case, question: WhyPlanned) -> Link | None:
    """Return what made the scheduler plan an operation; None if its log does not show that."""
    if (plan := _find_plan(case.store, question)) is None:
        return None
    explanations = (_find_change, _find_shutdown, _find_failure, _find_cluster_command, _find_join)
    links = (Link((claim,)) for explain in explanations for claim in explain(case.store, plan))
    return next(links, None) or _find_fallen_attribute(case.store, plan)


def _find_plan(store: Store, operation: WhyPlanned) -> Plan | None:
    """Return where the cluster decided on an operation.  A plan that was interrupted is continued by the next one."""
    at = operation.at
    sent = find_beginning(store, operation.resource, operation.operation, operation.node, at) or at
    known = list_transitions(store, sent - LONGEST_CHAIN_S, min(sent + ROUNDING_S, at + _slack(at)))
    place = max((n for n, one in enumerate(known) if _plans(one, operation)), default=None)
    if place is None:
        return None
    scheduler = known[place].scheduler
    steps = store.rows(STEPS, scheduler, sent - LONGEST_CHAIN_S, sent + ROUNDING_S)
    if (
        _was_carried_out(known[place], steps, sent - 2 * ROUNDING_S)
        or known[-1].ts - known[place].ts > COMMAND_EFFECT_S
    ):
        return None  # the plan for this operation is not in the log
    while place and (before := known[place - 1]).scheduler == scheduler and _plans(before, operation):
        if _was_carried_out(before, steps, known[place].ts + ROUNDING_S):
            break
        place -= 1
    first = known[place]
    since = _find_last_quiet(known[place - 1] if place else None, first, steps)
    aborts = [row for row in steps if row.reason and since <= row.ts <= first.ts + _slack(first.ts)]
    return Plan(
        first, since, tuple(row for row in aborts if row.number is None or row.number != first.number), operation
    )


def _find_last_quiet(before: Transition | None, first: Transition, steps: Sequence[Row]) -> float:
    """Return since when something can have led to a transition: the scheduler had answered all that came earlier."""
    if before is None:
        return first.ts - COMMAND_EFFECT_S
    if _was_carried_out(before, steps, first.ts - ROUNDING_S - _slack(first.ts)):
        return max(before.ts + _slack(before.ts), first.ts - COMMAND_EFFECT_S)
    is_interrupted = any(
        row.number == before.number and row.result and row.ts >= first.ts - ROUNDING_S for row in steps
    )
    return before.ts if is_interrupted else max(before.ts, first.ts - COMMAND_EFFECT_S)


def _slack(ts: float) -> float:
    """Return how much later a line may be stamped than one that followed it."""
    return ROUNDING_S if ts.is_integer() else 0.01


def _plans(transition: Transition, operation: WhyPlanned) -> bool:
    """Return whether a transition has an operation on its node."""
    leaves = operation.operation in LEAVING
    moves = (move for move in transition.moves if strip_instance(move.resource) == operation.resource)
    return any(operation.node == (move.source if leaves else move.target) for move in moves)


def _was_carried_out(transition: Transition, steps: Iterable[Row], until: float) -> bool:
    """Return whether a transition ran to its end without a failure, before a time."""
    own = [row for row in steps if row.number == transition.number and transition.ts - ROUNDING_S <= row.ts <= until]
    is_complete = any(row.result == "Complete" and row.incomplete == "0" for row in own)
    return is_complete and not any(row.reason == "Event failed" for row in own)


def _find_change(store: Store, plan: Plan) -> Iterator[AnyClaim]:
    """Yield the change of the configuration that the controller names, or else one made since the previous plan."""
    aborts = [row for row in plan.aborts if row.reason in CONFIGURATION]
    if plan.aborts and not aborts:
        return
    versions = {found[1] for row in aborts if (found := VERSION.search(row.text))}
    until = plan.transition.ts + ROUNDING_S
    recent = [one for one in read_changes(store) if one.by_hand and plan.since - ROUNDING_S <= one.ts <= until]
    for change in reversed(recent):
        if change.version.rpartition(".")[0] in versions:
            yield cite_change(store, change, "trigger", "logged")
        elif not versions and change.ts > plan.since and _names_plan(" ".join(change.list_terms()), plan):
            yield cite_change(store, change, "trigger", "inferred")


def _find_shutdown(store: Store, plan: Plan) -> Iterator[AnyClaim]:
    """Yield the shutdown of a node that the resource had to leave, as the command for it where there is one."""
    transition = plan.transition
    for node in sorted(transition.stops & plan.nodes):
        since, run = transition.ts - find_join_s(store), find_last_run(store, node, "controller", transition.ts)
        if run and run.began is not None:  # An earlier command ended the previous run, and not this one.
            since = max(since, run.began)
        commands = read_typed_commands(store, since, transition.ts + ROUNDING_S, {node})
        stops = (one for one in commands if is_command_of_kind(one.subject, "stops_cluster", "reboots"))
        yield from (cite_activity(one, "trigger", "inferred") for one in stops)
        yield ShutdownRequested(role="trigger", **cite("logged", transition.event, transition.ts, node))


def _find_failure(store: Store, plan: Plan) -> Iterator[AnyClaim]:
    """Yield the failed operation or the lost node from which the cluster was recovering."""
    transition = plan.transition
    for node in sorted(transition.fences & plan.nodes):
        support = cite("logged", transition.event, transition.ts)
        yield observe("MovedOffFencedNode", support, "trigger", resource=plan.resource, target=node)
    for failure in find_failures(store):
        is_recent = failure.ts is not None and plan.since <= failure.ts <= transition.ts
        is_own = (strip_instance(failure.rsc), failure.task, failure.node) == astuple(plan.operation)[:3]
        if is_recent and not (is_own and failure.ts == plan.operation.at):
            key = re.compile(rf"[\s=]{re.escape(failure.rsc)}(?::\d+)?_(?:{failure.task}_\d|last_failure)")
            if any(key.search(row.text) for row in plan.aborts):
                support = cite("logged", failure.events[0], failure.ts, failure.node)
                yield observe("Recovering", support, "trigger", resource=failure.rsc, operation=failure.task)


def _find_cluster_command(store: Store, plan: Plan) -> Iterator[AnyClaim]:
    """Yield a command since the previous plan that names a resource or node of this one: a log may lack the change."""
    cleanups = [row for row in plan.aborts if row.reason in CLEANUP and plan.resource in WORD.findall(row.text)]
    if not plan.aborts or any(row.reason in (*CONFIGURATION, *CLEANUP) for row in plan.aborts):
        for one in read_typed_commands(store, plan.since, plan.transition.ts + _slack(plan.transition.ts), None):
            if changes_cluster(one.subject) and _names_plan(one.subject, plan):
                yield cite_activity(one, "trigger", "inferred")
    for row in cleanups:
        yield observe("CleanedUp", cite("logged", row.id, row.ts), "trigger", resource=plan.resource)
    for row in plan.aborts:
        if row.reason in CONFIGURATION and _names_plan(row.text, plan):
            yield ConfigurationChanged(role="trigger", **cite("logged", row.id, row.ts))


def _find_fallen_attribute(store: Store, plan: Plan) -> Link | None:
    """Return the attribute of a node that fell to 0 and made the scheduler act, with the warning of its agent."""
    changes = read_history(store, MEASURED).changes if any(row.reason == ATTRIBUTE for row in plan.aborts) else ()
    for fallen in filter(has_fallen, changes):
        name, node, at = fallen.name, fallen.node, get_time(fallen)
        is_named = any(f"{name}=0" in row.text for row in plan.aborts)
        if is_named and node in plan.nodes and 0 <= plan.transition.ts - at <= COMMAND_EFFECT_S:
            change = cite_assignment(fallen, "trigger", "logged")
            lines = map(unwrap, read_lines(store, node, at - OUTPUT_DELAY_S, at + OUTPUT_DELAY_S))
            said = next((line for line in lines if AGENT.fullmatch(line.program) and line.level == "warning"), None)
            if said is None:
                return Link((change,))
            quote = said.message.partition(": ")[0].rstrip(".")
            warning = ProgramLogged(
                role="trigger", program=said.program, quote=quote, **cite("inferred", said.proof, said.ts, node)
            )
            remedy = make_remedy("check-attribute", name, {"name": name, "node": node, "quote": quote})
            return Link((change, warning), remedies=(replace(remedy, is_addition=True),))
    return None


def _find_join(store: Store, plan: Plan) -> Iterator[AnyClaim]:
    """Yield the start of Pacemaker on a node of the plan, if this was the first plan since."""
    began = plan.transition.ts - find_join_s(store)
    before = (one.ts for one in list_transitions(store, began, plan.since) if one.ts < plan.transition.ts)
    earlier = max(before, default=began)
    lives = [
        life
        for life in store.table("life")
        if life.role == "controller"
        and life.node in plan.nodes
        and life.began is not None
        and earlier < life.began <= plan.transition.ts
    ]
    if lives:
        support = cite("inferred", lives[-1].began_event, lives[-1].began, lives[-1].node)
        yield PacemakerStarted(role="trigger", nodes=tuple(life.node for life in lives), **support)


def _names_plan(text: str, plan: Plan) -> bool:
    return not {*plan.nodes, *(strip_instance(move.resource) for move in plan.transition.moves)}.isdisjoint(
        WORD.findall(text)
    )
