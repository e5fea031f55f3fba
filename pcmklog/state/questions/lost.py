"""Upstream's six questions about a node that was lost or fenced.

When did the node last log anything?  Did the other nodes notice?  Was recovery calculated?  Was fencing scheduled,
attempted, successful?  What would be logged after the end of the logs is answered with "not in this log", not with no.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from math import inf

from pcmklog.common.times import require_time
from pcmklog.common.windows import AFTERMATH_S, FENCING_RACE_S, HOUR_S, SAME_LOSS_S, SAME_MOMENT_S
from pcmklog.database.once import once_per_bundle
from pcmklog.model import Line
from pcmklog.state.config.properties import prove_fencing_disabled
from pcmklog.state.fencing.episodes import find_race_loser
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.state.nodes.absences import describe_return, find_absence, read_absences, select_departures
from pcmklog.state.nodes.departures import Departure
from pcmklog.state.nodes.node_losses import find_node_losses
from pcmklog.state.nodes.stacks import find_stack, has_pacemaker
from pcmklog.state.questions.answers import (
    NO,
    OTHER_NODES,
    THE_DC,
    UNKNOWN,
    YES,
    Answer,
    Case,
    CommandRequest,
    Question,
    answer_log_ends,
    answer_missing,
    request_logs,
)
from pcmklog.state.resources.transitions import Transition, list_transitions
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store
from pcmklog.words import clock, duration, listing

MIN_LOG_AFTER_S = 60.0  # seconds of logs after a loss that show whether it does
FENCING_NEAR_LOSS_S = 120.0  # seconds between the loss of a node and its fencing, in either order
ALIVE_AFTER_LOSS_S = 15.0  # a node that still logs this long after its loss was alive
MAX_CASES = 20
LAST = "select id, ts, daemon, text from event where node = ? and ts <= ?::double order by ts desc, id desc limit 1"
NEXT = """
select id, ts from event
where node = ? and ts > ?::double and ts < ?::double and role <> 'kernel' order by ts, id limit 1
"""
BOOT = """
select e.id, e.ts, e.daemon, e.text from boot b join event e on e.id = b.last_event
where b.node = ? and b.ts > ?::double - 30 and b.last < ?::double + 30 order by b.ts, b.last_event limit 1
"""
REPORTED_LOST = """
select id, ts, node from event
where (kind = 'heartbeat.node_dead' or (kind = 'ha.node_state' and fields->>'to' = 'unknown')
    or (kind in ('node.state', 'node.status', 'node.updated') and fields->>'state' in ('lost', 'offline')))
  and fields->>'node' = ? and node <> ? and ts between ?::double and ?::double
order by ts, id limit 8
"""
DC = """
select value, count(*) as n from state
where aspect = 'dc' and value not in ('none', 'unknown', ?) and until > ?::double and since < ?::double
group by value order by n desc, value limit 1
"""
BLOCKED = """
select id from event
where (kind = 'fencing.blocked' or kind = 'scheduler.no_fencing') and ts between ?::double and ?::double
  and coalesce(fields->>'target', ?) = ? order by ts, id limit 4
"""


@dataclass
class _Loss:
    """A node that others missed, or that was fenced, at one time."""

    node: str
    ts: float
    seen: list[Departure] = field(default_factory=list)
    fencing: list[FencingRow] = field(default_factory=list)

    def is_fenced_by(self, first: float, last: float) -> bool:
        """Return whether a request of this time is about this loss, or goes on with its fencing."""
        ended = max((row.notified or row.wanted or self.ts for row in self.fencing), default=None)
        return first - FENCING_NEAR_LOSS_S <= self.ts <= last + FENCING_NEAR_LOSS_S or (
            ended is not None and first - ended <= FENCING_NEAR_LOSS_S
        )


@once_per_bundle
def list_node_cases(store: Store) -> tuple[list[Case], int]:
    """Return the cases of lost or fenced nodes in order of time, and how many more there were."""
    found = _collect_losses(store)
    plans = list_transitions(store) if found else []
    return [_build_case(store, lost, plans) for lost in found[:MAX_CASES]], max(0, len(found) - MAX_CASES)


def _collect_losses(store: Store) -> list[_Loss]:
    """Return the lost nodes with their fencing; a request to fence a node that never left is a case too."""
    found: list[_Loss] = []
    for absence in read_absences(store):
        if absence.lost is not None:
            seen = [row for row in select_departures(store, absence) if row.ts >= absence.lost]
            found.append(_Loss(absence.node, absence.lost, seen))
    for row in read_fencings(store):
        if (first := row.ended if row.wanted is None else row.wanted) is None:
            continue
        last = row.notified if row.notified is not None else first
        lost = next((one for one in found if one.node == row.target and one.is_fenced_by(first, last)), None)
        if lost is None:
            lost = _Loss(row.target, first)
            found.append(lost)
        lost.ts = min(lost.ts, first)
        lost.fencing.append(row)
    return sorted(found, key=lambda lost: (lost.ts, lost.node))


def _build_case(store: Store, lost: _Loss, plans: list[Transition]) -> Case:
    fenced = next((row for row in lost.fencing if row.is_done), None)
    did = "was fenced" if fenced and not lost.seen else "was lost and fenced" if fenced else "was lost"
    if not fenced and not lost.seen:
        did = "was to be fenced"
    was_member = fenced and fenced.ended is not None and all(row.ts > fenced.ended for row in lost.seen)
    title = f"was fenced at {clock(fenced.ended)}" if fenced and was_member else f"{did} at {clock(lost.ts)}"
    plan = _find_transition(lost, plans)
    tried = _answer_attempted(store, lost, plan)
    scheduled = has_pacemaker(store, find_stack(store)) or bool(plans)  # other stacks calculate no transitions
    answers = (
        _answer_last_line(store, lost),
        _answer_noticed(store, lost),
        *(
            (_answer_calculated(store, lost, plans, plan), _answer_scheduled(store, lost, plans, plan))
            if scheduled
            else ()
        ),
        tried,
        _answer_succeeded(store, lost, tried),
    )
    return Case("node", lost.node, lost.node, lost.ts, f"{lost.node} {title}", answers)


def _measure_log_after(store: Store, lost: _Loss) -> float | None:
    """Return for how many seconds the logs of the other nodes go on after the loss."""
    return find_coverage(store).measure_after(lost.ts, but=lost.node)


def _answer_last_line(store: Store, lost: _Loss) -> Answer:
    question = Question("When did the node last log anything?", "when the node last logged anything")
    until = min([lost.ts, *(row.ts for row in lost.seen)]) + SAME_MOMENT_S
    boot = store.one(BOOT, lost.node, until, until)
    last = boot or store.one(LAST, lost.node, until)
    if last is None:
        return answer_missing(question, f"log of {lost.node} from before that time", request_logs(lost.node, lost.ts))
    reported = f"{last.daemon}: {last.text[:100]}"
    later = store.one(NEXT, lost.node, until + ALIVE_AFTER_LOSS_S, until + AFTERMATH_S) if boot is None else None
    if later is not None:
        text = f"It kept running: it logged at {clock(last.ts)} ({reported}) and again at {clock(later.ts)}."
        return Answer(question, YES, text, (last.id, later.id))
    return Answer(question, YES, f"Its last recognised message is from {clock(last.ts)} ({reported}).", (last.id,))


def _answer_noticed(store: Store, lost: _Loss) -> Answer:
    question = Question("Did the other nodes notice the loss?", "whether the other nodes noticed the loss")
    if lost.seen:
        seen = [row for row in lost.seen if not row.is_reported] or lost.seen
        did = "reported it as lost" if seen[0].is_reported else "formed a membership without it"
        text = f"{listing(sorted({row.observer for row in seen}))} {did} at {clock(seen[0].ts)}."
        return Answer(question, YES, text, tuple(row.event for row in seen[:4]))
    if any(row.is_startup for row in lost.fencing):
        return Answer(question, NO, "There was no loss to notice: it had not joined since the DC started.")
    returns = (one.rejoined or inf for one in read_absences(store) if one.node == lost.node)
    rejoined = max((ts for ts in returns if ts < lost.ts), default=-inf)
    reported = store.rows(
        REPORTED_LOST, lost.node, lost.node, max(lost.ts - FENCING_NEAR_LOSS_S, rejoined), lost.ts + FENCING_NEAR_LOSS_S
    )
    if reported:
        who = listing(sorted({row.node for row in reported}))
        return Answer(
            question,
            YES,
            f"{who} reported it as lost at {clock(reported[0].ts)}.",
            tuple(row.id for row in reported[:4]),
        )
    others = store.one("select count(distinct node) as n from state where aspect = 'members' and node <> ?", lost.node)
    if others is None or others.n == 0:
        return answer_missing(question, "list of members of any other node", request_logs(OTHER_NODES, lost.ts))
    if not find_coverage(store).covers(lost.ts, SAME_LOSS_S, but=lost.node):
        return answer_log_ends(question, _measure_log_after(store, lost), request_logs(OTHER_NODES, lost.ts))
    return Answer(question, NO, "No other node logged a membership without it around that time.")


def _find_transition(lost: _Loss, plans: list[Transition]) -> Transition | None:
    """Return the first transition that fences the node, else the first after its loss that may concern it."""
    near = [plan for plan in plans if lost.ts - SAME_MOMENT_S <= plan.ts <= lost.ts + AFTERMATH_S]
    # A fencing after its return is that of a later loss, unless it was carried out for this one.
    back = inf if lost.fencing else max((row.back or inf for row in lost.seen), default=inf)
    fencing = next((plan for plan in near if lost.node in plan.fences and plan.ts <= back + SAME_LOSS_S), None)
    after = (plan for plan in near if plan.scheduler != lost.node or plan.concerns(lost.node))
    return fencing or next(after, None)


def _answer_calculated(store: Store, lost: _Loss, plans: list[Transition], plan: Transition | None) -> Answer:
    question = Question("Was recovery calculated?", "whether recovery was calculated")
    if plan is not None:
        did = listing(f"{move.action} {move.resource}" for move in plan.moves[:4])
        proofs = tuple(event for event in (plan.event, *plan.events[:3]) if event is not None)
        text = f"{plan.scheduler} calculated transition {plan.number} at {clock(plan.ts)}{f': {did}' if did else ''}."
        return Answer(question, YES, text, proofs)
    later = _measure_log_after(store, lost)
    if later is not None and later < MIN_LOG_AFTER_S:
        return answer_log_ends(question, later, request_logs(THE_DC, lost.ts))
    if any(other.ts >= lost.ts - HOUR_S and other.scheduler != lost.node for other in plans):
        return Answer(question, NO, f"No scheduler calculated a transition within {duration(AFTERMATH_S)}.")
    dc = store.one(DC, lost.node, lost.ts, lost.ts + AFTERMATH_S)
    who = f"the DC {dc.value}" if dc is not None else "the DC"
    collect = request_logs(dc.value if dc is not None else THE_DC, lost.ts)
    return answer_missing(question, f"scheduler's line of {who} for that time", collect)


def _answer_scheduled(store: Store, lost: _Loss, plans: list[Transition], plan: Transition | None) -> Answer:
    question = Question("Was fencing scheduled?", "whether fencing was scheduled")
    reason = next((row.reason for row in lost.fencing if row.reason), None)
    if any(row.is_startup for row in lost.fencing):
        reason = "it had not joined since the DC started (startup fencing)"
    planned = plan is not None and lost.node in plan.fences
    if planned or any(row.reason for row in lost.fencing):
        proofs = tuple(plan.events[:4]) if planned and plan is not None else tuple(lost.fencing[0].events[-2:])
        return Answer(question, YES, f"Yes{f', because {_trim_reason(reason)}' if reason else ''}.", proofs)
    blocked = store.rows(BLOCKED, lost.ts - SAME_MOMENT_S, lost.ts + AFTERMATH_S, lost.node, lost.node)  # fmt: skip
    off = prove_fencing_disabled(store, lost.ts)[:2]
    if lost.fencing and plans:
        text = f"{lost.fencing[0].client or 'A client'} requested it, not a transition in this bundle."
        return Answer(question, NO, text, tuple(lost.fencing[0].events[-2:]))
    if plan is None:
        return answer_missing(
            question,
            "transition of a scheduler after the loss",
            request_logs(THE_DC, lost.ts),
        )
    why = " The scheduler logged that it cannot fence." if blocked else ""
    why += " Fencing is disabled." if off else ""
    return Answer(
        question, NO, f"No.{why}", (*(row.id for row in blocked), *off, *([plan.event] if plan.event else []))
    )


def _trim_reason(reason: str) -> str:
    return reason.removeprefix("because ").rstrip(".")


def _answer_attempted(store: Store, lost: _Loss, plan: Transition | None) -> Answer:
    question = Question("Was fencing attempted?", "whether fencing was attempted")
    tried = [row for row in lost.fencing if row.tried is not None or row.outcome != "not tried"]
    if tried:
        first = tried[0]
        who = f"{first.client or 'a client'}{f' on {first.origin}' if first.origin else ''}"
        with_ = f" with {first.device}" if first.device else ""
        times = f", {len(tried)} requests in all" if len(tried) > 1 else ""
        at = clock(first.tried if first.tried is not None else first.ended)
        return Answer(question, YES, f"{who} requested it at {at}{with_}{times}.", tuple(first.events[-3:]))
    if off := prove_fencing_disabled(store, lost.ts)[:2]:
        return Answer(question, NO, "No. Fencing is disabled.", tuple(off))
    fencers = store.one("select count(distinct node) as n from event where role in ('fencer', 'fenced') and node <> ?",
                        lost.node)  # fmt: skip
    if (fencers is None or not fencers.n) and plan is None:
        return answer_missing(question, "log line of the fencer of any other node", request_logs(OTHER_NODES, lost.ts))
    later = _measure_log_after(store, lost)
    if later is not None and later < MIN_LOG_AFTER_S:
        return answer_log_ends(question, later, request_logs(OTHER_NODES, lost.ts))
    return Answer(question, NO, "No fencer was requested to fence it.")


def _answer_succeeded(store: Store, lost: _Loss, tried: Answer) -> Answer:
    question = Question("Did fencing succeed?", "whether fencing succeeded")
    done = next((row for row in lost.fencing if row.is_done), None)
    if done is not None:
        took = f" {duration(done.ended - done.tried)} after the request" if done.ended and done.tried else ""
        by = f" by {done.executor}" if done.executor else ""
        absence = find_absence(store, lost.node, done.ended)
        returned = describe_return(absence) if absence else ""
        back = f"; {lost.node} {returned}" if returned else f"; no later line in this log shows {lost.node} again"
        if done.returned and not returned:
            back = f"; {lost.node} was seen again at {clock(done.returned)}"
        how = "It was confirmed by hand" if done.outcome == "confirmed" else "Yes"
        proofs = tuple(done.events[:2]) + ((done.returned_event,) if done.returned_event else ())
        return Answer(question, YES, f"{how}, at {clock(done.ended)}{by}{took}{back}.", proofs)
    failed = [row for row in lost.fencing if row.outcome == "failed"]
    if failed:
        error = next((f": {row.said}" for row in failed if row.said), "")
        return Answer(
            question,
            NO,
            f"No, {len(failed)} of {len(lost.fencing)} requests failed{error}.",
            tuple(failed[0].events[:3]),
        )
    if raced := _answer_race(store, lost, question):
        return raced
    if any(row.outcome == "no result" for row in lost.fencing):
        history = CommandRequest("show-fencing-history", {"node": lost.node})
        return Answer(
            question, UNKNOWN, "Not in this log: no result is logged.", (), history, missing="result of the fencing"
        )
    if tried.verdict == UNKNOWN:
        return Answer(question, UNKNOWN, tried.text, (), tried.collect)
    return Answer(question, NO, "It was not attempted.")


def _answer_race(store: Store, lost: _Loss, question: Question) -> Answer | None:
    """Return whether a request worked whose result was lost with the node that had made it."""
    absence = find_absence(store, lost.node, lost.ts)
    for row in (row for row in lost.fencing if row.outcome == "no result" and row.tried is not None):
        onsets = (one.onset for one in find_node_losses(store) if one.node == lost.node and one.onset)
        has_ended = any(
            one.sign == "fencing" and 0 <= one.latest - require_time(row.tried) <= FENCING_RACE_S for one in onsets
        )
        if has_ended and absence and absence.booted is not None:
            text = f"Yes, although no result is logged: {row.origin} was fenced at the same time."
            text += f" The log of {lost.node} breaks off then; it {describe_return(absence)}."
            return Answer(question, YES, text, tuple(row.events[-2:]))
        if not has_ended and (loser := find_race_loser(store, lost.node, row.tried)):
            return Answer(question, NO, f"No: {loser} was fenced first, and {lost.node} ran on.", (*row.events[-2:],))
    return None


def list_evidence(cases: list[Case]) -> Iterator[int | Line]:
    """Yield the evidence of all answers, to be looked up at once."""
    for case in cases:
        for answer in case.answers:
            yield from answer.proofs
