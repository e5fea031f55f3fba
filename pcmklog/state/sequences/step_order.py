"""Put the steps of a startup or shutdown in order, although some logs have only whole seconds, and check that order.

A timestamp is an interval: `10:50:19` is any time in that second.  Where intervals overlap, the steps of one daemon
keep the order of its log.  Between two daemons, the order of the stack's model is assumed, because the logs prove no
other: even one syslog may receive the messages of two processes in either order.  Each step then gets the earliest time
in its interval that this order allows.

A syslog also dates a message a little later than the daemon's own log does.  If one file has all steps of a daemon, it
therefore decides their order even against precise timestamps.
"""

from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from math import inf

from pcmklog.common.windows import ROUNDING_S
from pcmklog.parsers import daemons
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING
from pcmklog.state.sequences.draft import Deviation, ObservedStep, SequenceDraft
from pcmklog.state.sequences.model import ADOPTED, ENDED, FORKED, OUT_OF_ORDER, STOPPING, StepModel, get_child_order
from pcmklog.store import Store

INTERVAL_ENDS = """
select id, ts + pow(10, -greatest(digits, 0)) as until from event where id in (select unnest(?::bigint[]))
"""
POSITIONS = """
select source, event, min(case when source in (from upwards) then -line else line end) as position
from witness where event in (select unnest(?::bigint[])) group by source, event order by source
"""

FORK_BURST_S = 10.0  # in which a parent has forked all of its children
NEEDED_BY_CONTROLLER = ("scheduler", "attrd", "executor", "fencer", "cib")


def read_positions(store: Store, sequences: Sequence[SequenceDraft]) -> list[dict[int, int]]:
    """Return for each file the position of each step that it has, by the id of its event."""
    events = [step.event for sequence in sequences for step in sequence.steps]
    files: dict[int, dict[int, int]] = {}
    for row in store.rows(POSITIONS, events) if events else ():
        files.setdefault(row.source, {})[row.event] = row.position
    return [*files.values()]


def read_interval_ends(store: Store, sequences: Sequence[SequenceDraft]) -> dict[int, float]:
    """Return the first moment after the timestamp of each step, by the id of its event."""
    events = [step.event for sequence in sequences for step in sequence.steps]
    return {row.id: row.until for row in store.rows(INTERVAL_ENDS, events)} if events else {}


def order_steps(
    sequence: SequenceDraft,
    models: Sequence[StepModel],
    ends: Mapping[int, float],
    files: Sequence[Mapping[int, int]] = (),
) -> None:
    """Sort the steps of a sequence in place, and move the time of a step forward within its interval if necessary."""
    in_file_order = sorted(sequence.steps, key=lambda step: step.event)
    if _is_possible(in_file_order, ends):  # it is not if the node's clock was set meanwhile
        sequence.steps = in_file_order
    has_lost_corosync = any("clients_lost" in run.events for run in sequence.runs)
    if not has_lost_corosync:  # otherwise the logs show that the order of the model was not kept
        for first, then in (pair for model in models for pair in model.orders):
            if (reordered := _move_behind(sequence.steps, first, then)) and _is_possible(reordered, ends):
                sequence.steps = reordered
    for daemon in dict.fromkeys(step.daemon for step in sequence.steps):
        sequence.steps = _follow_own_log(sequence.steps, daemon, files)
    for before, step in pairwise(sequence.steps):
        if step.ts < before.ts:
            if sequence.ended is not None and step.ts <= sequence.ended:
                sequence.ended = max(sequence.ended, before.ts)
            step.ts = before.ts


def _follow_own_log(steps: list[ObservedStep], daemon: str, files: Sequence[Mapping[int, int]]) -> list[ObservedStep]:
    """Return the steps with those of a daemon in the order of a file that has them all, if a lag can explain that."""
    of_daemon = [step for step in steps if step.daemon == daemon]
    positions = next((file for file in files if all(step.event in file for step in of_daemon)), None)
    if positions is None:
        return steps
    in_order = iter(sorted(of_daemon, key=lambda step: positions[step.event]))
    reordered = [next(in_order) if step.daemon == daemon else step for step in steps]
    return reordered if _is_possible(reordered, {step.event: step.ts + ROUNDING_S for step in steps}) else steps


def _is_possible(steps: Sequence[ObservedStep], ends: Mapping[int, float]) -> bool:
    """Return whether each step can have happened after those before it, within its interval."""
    now = -inf
    for step in steps:
        now = max(now, step.ts)
        if now >= ends[step.event]:
            return False
    return True


def _move_behind(steps: Sequence[ObservedStep], first: str, then: str) -> list[ObservedStep] | None:
    """Move the step `then` and the next steps of its daemon behind the step `first`.  Return None if nothing moves.

    For example, with the daemons A and B, `then` A1 and `first` B2, the order A1 B1 A2 B2 becomes B1 B2 A1 A2.
    """
    names = [step.step for step in steps]
    if first not in names or then not in names:
        return None
    begin, end = names.index(then), names.index(first) + 1
    daemon = steps[begin].daemon
    if begin >= end or steps[end - 1].daemon == daemon:
        return None
    between = sorted(steps[begin:end], key=lambda step: step.daemon == daemon)
    return [*steps[:begin], *between, *steps[end:]]


# Find the broken orders in a startup or shutdown: between the steps of its model, and between Pacemaker's daemons.
#
# These are the deviations of the kind `out-of-order`.  The rules ORD105 and ORD106 report those between the daemons.


def list_broken_orders(sequence: SequenceDraft, models: Sequence[StepModel]) -> list[Deviation]:
    """Return the orders that the logs prove to be broken."""
    broken = [*_check_model(sequence, models)]
    order = get_expected_children(sequence)
    if sequence.kind == "startup":
        return [*broken, *_check_children(_list_first_forks(sequence), FORKED, order)]
    requests = [step for step in sequence.steps if step.step.startswith(STOPPING)]
    return [*broken, *_check_children(requests, STOPPING, order[::-1]), *_check_early_end(sequence)]


def get_expected_children(sequence: SequenceDraft) -> tuple[str, ...]:
    """Return the roles of Pacemaker's daemons in the order in which this version and stack fork them."""
    return get_child_order(MESSAGING if sequence.stack == "plugin-v0" else MCP, sequence.version)


def drop_later_repetitions(sequence: SequenceDraft, models: Sequence[StepModel]) -> None:
    """Remove a step whose message recurs, if only a repetition of the message is in the logs.

    Corosync logs that it is ready after every change of the membership.  If the first such message follows the start
    of a pacemakerd that did not have to wait, the real step was not logged.
    """
    if any("waiting" in run.events or run.how == "refused" for run in sequence.runs):
        return
    first = sequence.map_first_steps()
    recurring = {model.step for model in models if model.recurs}
    for earlier, later in (pair for model in models for pair in model.orders):
        if earlier in recurring and earlier in first and later in first and first[earlier].ts > first[later].ts:
            sequence.steps = [step for step in sequence.steps if step.step != earlier]


def _check_model(sequence: SequenceDraft, models: Sequence[StepModel]) -> Iterator[Deviation]:
    first = sequence.map_first_steps()
    for earlier, later in (pair for model in models for pair in model.orders):
        if earlier in first and later in first and (delay := first[earlier].ts - first[later].ts) > ROUNDING_S:
            yield Deviation(OUT_OF_ORDER, later, earlier, round(delay, 3), first[later].event)


def _list_first_forks(sequence: SequenceDraft) -> list[ObservedStep]:
    """Return the forks with which the parent started its daemons; a respawn is not one of them."""
    if any(step.step.startswith(ADOPTED) for step in sequence.steps):
        return []
    forks = [step for step in sequence.steps if step.step.startswith(FORKED)]
    if not forks:
        return []
    first_end = min((child.ended for child in sequence.children if child.ended is not None), default=inf)
    until = min(forks[0].ts + FORK_BURST_S, first_end)
    return [fork for fork in forks if fork.ts <= until]


def _check_children(steps: Sequence[ObservedStep], prefix: str, order: Sequence[str]) -> Iterator[Deviation]:
    """Yield a deviation for each daemon that another one overtook."""
    seen: dict[int, ObservedStep] = {}  # by the place of the daemon in the expected order
    for step in steps:
        role = daemons.get_role(step.step.removeprefix(prefix))
        if role not in order or (rank := order.index(role)) in seen:
            continue
        if early := next((other for place, other in seen.items() if place > rank), None):
            yield Deviation(OUT_OF_ORDER, early.step, step.step, None, step.event)
        seen[rank] = step


def _check_early_end(sequence: SequenceDraft) -> Iterator[Deviation]:
    """Yield the first daemon that ended normally during a shutdown, while the controller still needed it."""
    clean = [child for child in sequence.children if child.how in ("stopped", "exited") and not child.status]
    controllers = (child for child in reversed(clean) if child.role == "controller" and child.how == "stopped")
    controller = next(controllers, None)
    if controller is None or controller.ended is None:
        return
    early = [
        (child.ended, child.daemon, child.events.get("ended"))
        for child in clean
        if child.role in NEEDED_BY_CONTROLLER
        and child.ended is not None
        and sequence.began <= child.ended <= controller.ended - ROUNDING_S
    ]
    if early:
        ended, daemon, event = min(early, key=lambda end: end[0])
        delay = round(controller.ended - ended, 3)
        yield Deviation(OUT_OF_ORDER, daemon + ENDED, controller.daemon + ENDED, delay, event)
