"""Upstream's six questions about an operation of a resource that failed.

Which operation?  On which node?  When?  With what result?  What did the agent print?  What did the cluster do about it?
"""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.spans import split_runs
from pcmklog.common.times import unknown_last
from pcmklog.common.windows import EPISODE_GAP_S, SLOW_REACTION_S
from pcmklog.database.once import once_per_bundle
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.excerpts import MAX_EXCERPT_LINES
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.result_codes import find_code
from pcmklog.state.disruptions import judge_restart
from pcmklog.state.nodes.stacks import find_stack
from pcmklog.state.questions.answers import (
    NO,
    THE_DC,
    UNKNOWN,
    YES,
    Answer,
    Case,
    CommandRequest,
    Question,
    answer_missing,
    request_logs,
)
from pcmklog.state.resources.failures import DECLARED, Failure, find_failures
from pcmklog.state.resources.places import read_service_history
from pcmklog.state.resources.transitions import Move, Transition, list_transitions
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Row, Store
from pcmklog.words import clock, listing, times

RESTART_SEARCH_S = 3600.0  # after a failure, in which a start counts as its recovery
RECOVERY_SHOWN_S = 20.0  # that a recovery may take to appear in the log
MAX_CASES = 20
DETAIL_LOGS = ("pacemaker11", "pacemaker2")  # formats
CODE = compile_lazily(r"\brc=(\d+)|exit-status=(\d+)|rc: (\d+)")
RESULT_LINES = """
select id, kind, node, text, fields->>'rc' as rc, fields->>'result' as result from event
where id in (select unnest(?::bigint[])) order by id
"""
AGENT_OUTPUT = """
select e.id, e.ts, e.node, e.fields->>'text' as said, o.name, if(o.task = 'probe', 'monitor', o.task) as task
from resource_operation o join event e on e.id = o.event
where o.stage = 'output' and e.ts is not null order by e.ts, e.id
"""
FENCED = "select id, target, wanted, outcome, reason, events from fencing where wanted is not null order by id"
BANNED = """
select id, ts, fields->>'rsc' as rsc, fields->>'node' as node from event where kind = 'resource.banned' order by ts, id
"""


class _Facts:
    """What is asked of all failures alike, read once."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self.said = store.rows(AGENT_OUTPUT)
        self.plans: list[Transition] = list_transitions(store)
        self.fenced = store.rows(FENCED)
        self.banned = store.rows(BANNED)
        self.covered = find_coverage(store)


def _is_same_series(last: Failure, failure: Failure) -> bool:
    return failure.ts is None or last.ts is None or failure.ts - last.ts < EPISODE_GAP_S


@once_per_bundle
def explain_failed_operations(store: Store) -> tuple[list[Case], int]:
    """Return the answers for each series of failures in order of time, and how many series were left out."""
    by_operation = group_rows(find_failures(store), "node", "rsc", "task")
    found = [series for own in by_operation.values() for series in split_runs(own, _is_same_series)]
    found.sort(key=lambda series: unknown_last(series[0].ts))
    facts = _Facts(store) if found else None
    cases = [_build_case(facts, group) for group in found[:MAX_CASES]] if facts is not None else []
    return cases, max(0, len(found) - MAX_CASES)


def _build_case(facts: _Facts, group: list[Failure]) -> Case:
    first = group[0]
    told = facts.store.rows(RESULT_LINES, list(first.events))
    own = (first.events[0],)
    count = f", {times(len(group))} until {clock(group[-1].ts)}" if len(group) > 1 else ""
    operation = f"{first.task if first.is_task_read else 'an operation'} of {first.rsc}"
    doubt = "" if first.is_task_read else "; no line says which"
    which, firsts = Question("Which operation failed?", "which operation failed"), tuple(f.events[0] for f in group[:4])
    answers = (
        Answer(which, YES if first.is_task_read else UNKNOWN, f"{operation}{doubt}.", own),
        Answer(Question("On which node?", "on which node"), YES, f"{first.node}.", own),
        Answer(Question("When?", "when"), YES, f"{first.when.capitalize()}{count}.", firsts),
        _answer_result(first, told),
        _answer_output(facts, first),
        _answer_recovery(facts, first),
    )
    when = "" if first.ts is None else f" {first.when}"
    title = f"{operation} failed on {first.node}{when}{count}"
    return Case("resource", first.rsc, first.node, first.ts, title, answers)


def _answer_result(failure: Failure, told: list[Row]) -> Answer:
    question = Question("What was the result?", "the result")
    proof = failure.events[:1]
    if failure.timed_out:
        return Answer(question, YES, f"It timed out{f': {failure.reason}' if failure.reason else ''}.", proof)
    rc = next(
        (int(code) for row in told for code in (row.rc, _parse_exit_code(row.text)) if code and code.isdigit()), None
    )
    if rc is not None:
        known = find_code("ocf", rc)
        name, meaning = (known.name, known.meaning) if known else ("no OCF code", "specific to the agent")
        reason = f": {failure.reason}" if failure.reason else ""
        return Answer(question, YES, f"{rc} ({name}, {meaning}){reason}.", proof)
    if failure.reason:
        return Answer(question, YES, f"{failure.reason}.", proof)
    return answer_missing(question, "log line with the exit code",
                      request_logs(failure.node, failure.ts))  # fmt: skip


def _parse_exit_code(text: str) -> str | None:
    match = CODE.search(text)
    return next((code for code in match.groups() if code), None) if match else None


def _answer_output(facts: _Facts, failure: Failure) -> Answer:
    question = Question("What did the agent print?", "what the agent printed")
    if failure.task == DECLARED:
        return Answer(question, NO, "No agent ran: the failure was declared from outside.", failure.events[:1])
    task = "monitor" if failure.task == "probe" else failure.task
    near = [row for row in facts.said if (row.node, row.name, row.task) == (failure.node, failure.rsc, task)
            and failure.ts is not None and -60.0 <= row.ts - failure.ts <= 3.0]  # fmt: skip
    if near:
        printed = [row.said.removeprefix("ocf-exit-reason:").removesuffix("\\n") for row in near[-3:] if row.said]
        text = "; ".join(dict.fromkeys(printed))
        return Answer(question, YES, text, tuple(row.id for row in near[-3:]))
    if failure.quoted or (failure.reason and not failure.timed_out):
        return Answer(question, YES, f"It gave this reason: {failure.reason}.", failure.events[:1])
    return _answer_missing_output(facts, failure, question, task)


def _answer_missing_output(facts: _Facts, failure: Failure, question: Question, task: str) -> Answer:
    """Say where the output would be, on this stack."""
    if _has_detail_log(facts.store, failure):
        return Answer(question, NO, f"pacemaker.log of {failure.node} has no output of this operation.")
    missing, stack = "output of the agent", find_stack(facts.store)
    hint = ""
    if stack == "proxmox":
        missing = "task log of the guest"
    elif stack not in ("rgmanager", "heartbeat", "plugin-v0"):
        hint = f"pacemaker.log of {failure.node} has it, at the level info"
    resource = strip_instance(failure.rsc)  # only the scheduler numbers them
    arguments = {"node": failure.node, "resource": resource, "task": task}
    return answer_missing(question, missing, CommandRequest("read-agent-output", arguments), hint)


def _has_detail_log(store: Store, failure: Failure) -> bool:
    """Return whether the bundle has the whole log in which the output would be, for that time."""
    logs = () if failure.ts is None else find_coverage(store).list_files(failure.node, failure.ts)
    return any(log.format in DETAIL_LOGS and log.lines > MAX_EXCERPT_LINES for log in logs)


def _answer_recovery(facts: _Facts, failure: Failure) -> Answer:
    question = Question("What did the cluster do, and was the resource recovered?", "what the cluster did")
    if failure.ts is None:
        return Answer(question, UNKNOWN, "Not in this log: the failure has no timestamp.")
    proofs: list[int] = []
    did: list[str] = []
    move = _find_reaction(facts, failure, proofs)
    if move is not None:
        did.append(f"the scheduler planned to {_describe_move(move)}")
    banned = next((row for row in facts.banned if (row.rsc, row.node) == (failure.rsc, failure.node)
                   and row.ts is not None and -2 <= row.ts - failure.ts <= SLOW_REACTION_S), None)  # fmt: skip
    if banned is not None:
        did.append(f"it can no longer run on {failure.node}")
        proofs.append(banned.id)
    fence = next((row for row in facts.fenced if row.target == failure.node and failure.rsc in (row.reason or "")
                  and -2 <= row.wanted - failure.ts <= SLOW_REACTION_S), None)  # fmt: skip
    if fence is not None:
        did.append(f"{failure.node} was to be fenced ({fence.outcome})")
        proofs.extend(fence.events[-1:])
    again = judge_restart(read_service_history(facts.store), failure.rsc, (failure.ts, failure.ts + RESTART_SEARCH_S))
    if again.fact.is_yes:
        did.append(f"it was started on {again.node} at {clock(again.at)}")
        proofs += (line for line in again.fact.evidence if isinstance(line, int))
    elif not facts.covered.covers(failure.ts, RECOVERY_SHOWN_S):
        known = f"{listing(did)}; " if did else ""
        return Answer(question, UNKNOWN, f"{known[:1].upper()}{known[1:]}the log ends here.", tuple(proofs))
    if did:
        text = listing(did)
        end = "" if again.fact.is_yes else "; no later start in this log"
        return Answer(question, again.fact.answer, f"{text[0].upper()}{text[1:]}{end}.", tuple(proofs))
    if not any(plan.ts >= failure.ts - 2 for plan in facts.plans):
        return answer_missing(question, "line of the scheduler after the failure", request_logs(THE_DC, failure.ts))
    return Answer(question, NO, "No recovery was scheduled, and there is no later start in this log.")


def _find_reaction(facts: _Facts, failure: Failure, proofs: list[int]) -> Move | None:
    for plan in facts.plans:
        if (
            failure.ts is not None
            and (failure.ts, failure.events[0]) < (plan.ts, plan.event or 0)
            and (plan.ts - failure.ts <= SLOW_REACTION_S)
        ):
            for move in plan.moves:
                if strip_instance(move.resource) == failure.rsc:
                    proofs.append(move.event)
                    return move
    return None


def _describe_move(move: Move) -> str:
    if move.action == "move":
        return f"move it from {move.source} to {move.target}"
    where = move.target or move.source
    to = f" (from {move.source})" if move.source and move.target and move.source != move.target else ""
    return f"{move.action} it on {where}{to}"
