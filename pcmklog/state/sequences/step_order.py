"""Put the steps of a startup or shutdown in order, although some logs have only whole seconds.

A timestamp is an interval: `10:50:19` is any time in that second.  Where intervals overlap, the steps of one daemon
keep the order of its log.  Between two daemons, the order of the stack's model is assumed, because the logs prove no
other: even one syslog may receive the messages of two processes in either order.  Each step then gets the earliest time
in its interval that this order allows.

A syslog also dates a message a little later than the daemon's own log does.  If one file has all steps of a daemon, it
therefore decides their order even against precise timestamps.
"""

from collections.abc import Mapping, Sequence
from itertools import pairwise
from math import inf

from pcmklog.common.windows import ROUNDING_S
from pcmklog.state.sequences.draft import ObservedStep, SequenceDraft
from pcmklog.state.sequences.model import StepModel
from pcmklog.store import Store

INTERVAL_ENDS = """
select id, ts + pow(10, -greatest(digits, 0)) as until from event where id in (select unnest(?::bigint[]))
"""
POSITIONS = """
select source, event, min(case when source in (from upwards) then -line else line end) as position
from witness where event in (select unnest(?::bigint[])) group by source, event order by source
"""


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
    own = [step for step in steps if step.daemon == daemon]
    positions = next((file for file in files if all(step.event in file for step in own)), None)
    if positions is None:
        return steps
    in_order = iter(sorted(own, key=lambda step: positions[step.event]))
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
    """Return the steps with `then`, and what its daemon did next, behind `first`; None if there is nothing to move."""
    names = [step.step for step in steps]
    if first not in names or then not in names:
        return None
    begin, end = names.index(then), names.index(first) + 1
    daemon = steps[begin].daemon
    if begin >= end or steps[end - 1].daemon == daemon:
        return None
    between = sorted(steps[begin:end], key=lambda step: step.daemon == daemon)
    return [*steps[:begin], *between, *steps[end:]]
