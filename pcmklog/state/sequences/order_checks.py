"""Find the broken orders in a startup or shutdown: between the steps of its model, and between Pacemaker's daemons.

These are the deviations of the kind `out-of-order`.  The rules ORD105 and ORD106 report those between the daemons.
"""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import ROUNDING_S
from pcmklog.parsers import daemons
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING
from pcmklog.state.sequences.draft import Deviation, ObservedStep, SequenceDraft
from pcmklog.state.sequences.model import ADOPTED, ENDED, FORKED, OUT_OF_ORDER, STOPPING, StepModel, get_child_order

FORK_BURST_S = 10.0  # in which a parent has forked all of its children
NEEDED_BY_CONTROLLER = ("scheduler", "attrd", "executor", "fencer", "cib")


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
