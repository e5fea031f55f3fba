"""Reconstruct each startup and shutdown of a node: match events with the steps of its stack, and note deviations.

A start begins when Corosync or, with Corosync up, Pacemaker begins; it ends when the node has joined, or when something
puts an end to it.  A stop begins when Pacemaker or Corosync is asked to stop and ends with the last of them.
"""

from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from collections.abc import Sequence
from itertools import pairwise, zip_longest
from math import inf
from operator import attrgetter

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import LONGEST_STARTUP_S, ROUNDING_S, SHUTDOWN_S, TRAILING_LINES_S
from pcmklog.model import DatedEvent
from pcmklog.parsers import daemons
from pcmklog.state.sequences.coverage import Coverage, find_coverage
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, DaemonRun, EndSign, parse_int
from pcmklog.state.sequences.draft import Deviation, ObservedStep, SequenceDraft
from pcmklog.state.sequences.model import FORKED, StackModel, StepModel, is_version_in
from pcmklog.state.sequences.step_order import (
    drop_later_repetitions,
    get_expected_children,
    list_broken_orders,
    order_steps,
    read_interval_ends,
    read_positions,
)
from pcmklog.store import Store
from pcmklog.words import fill_placeholders

COROSYNC_WAIT_S = 60.0  # seconds that pacemakerd may wait for Corosync before it gives up
STEP_SILENCE_S = 30.0  # seconds without a step in which a log may end before anything is known to be missing
LATE_STEPS_S = 180.0  # seconds after its goal in which a startup may have late steps
PLACES = {"heartbeat": MESSAGING, "remote": MCP}  # daemons that stand in the place of Corosync or pacemakerd


def reconstruct_sequences(
    store: Store,
    node: str,
    runs: Sequence[DaemonRun],
    events: Sequence[DatedEvent],
    model: StackModel,
    version: str | None,
) -> list[SequenceDraft]:
    """Return all startups and shutdowns of a node, in order of time."""
    if not events:
        return []
    end_of_log = events[-1].ts
    sequences = [
        *_find_startups(node, runs, model.stack, end_of_log),
        *_find_shutdowns(node, runs, model.stack, end_of_log),
    ]
    sequences.sort(key=lambda w: (w.began, w.kind))
    step_kinds = {kind for step in (*model.startup, *model.shutdown) for kind in step.kinds}
    events = [event for event in events if event.kind in step_kinds]
    turns, authors, children = _map_turns(runs), RunAuthors(runs), _map_children(runs)
    for sequence in sequences:
        sequence.version = next((run.version for run in sequence.runs if run.role == MCP and run.version), version)
        sequence.children = [child for run in sequence.runs for child in children.get(run.id, ())]
        turn = next((turns[run.id] for run in sequence.runs if run.id in turns), (-inf, inf))
        _match_steps(sequence, model.get_steps(sequence.kind), events, end_of_log, turn, authors)
    interval_ends, positions = read_interval_ends(store, sequences), read_positions(store, sequences)
    for sequence in sequences:
        steps = model.get_steps(sequence.kind)
        order_steps(sequence, steps, interval_ends, positions)
        _judge_outcome(sequence, steps)
        if sequence.outcome == "incomplete" and _is_cut_off(sequence, find_coverage(store)):
            sequence.outcome = "cut off"
        _find_deviations(sequence, steps)
    return sequences


def _map_children(runs: Sequence[DaemonRun]) -> dict[int | None, list[DaemonRun]]:
    """Return the runs of Pacemaker's daemons by the id of their parent."""
    children: dict[int | None, list[DaemonRun]] = {}
    for run in runs:
        if run.role in daemons.PACEMAKER_CHILDREN:
            children.setdefault(run.parent, []).append(run)
    return children


# ---------------------------------------------------------------------- windows


def _find_startups(node: str, runs: Sequence[DaemonRun], stack: str, end_of_log: float) -> list[SequenceDraft]:
    found: list[SequenceDraft] = []
    begun = sorted(
        (run for run in runs if _get_layer_role(run, stack) and run.began is not None),
        key=lambda run: (
            unknown_first(run.began),
            run.role == MCP,
        ),  # within one second, the files decide the order of runs
    )
    for run in begun:
        assert run.began is not None
        place = _get_layer_role(run, stack)
        sequence = found[-1] if found else None
        if sequence is not None and (stack, run.role, run.how) == ("plugin-v0", MCP, "refused"):
            continue  # the plugin starts Pacemaker all the same
        if sequence is not None and run.role == MCP and _is_same_startup(sequence, run):
            sequence.runs.append(run)
            sequence.layers = (MESSAGING, "pacemaker")
            continue
        if sequence is not None and run.role == MESSAGING and _is_awaited(sequence, run):
            sequence.runs.insert(0, run)
            sequence.layers = (MESSAGING, "pacemaker")
            continue
        layers = (
            (MESSAGING, "pacemaker")
            if place == MESSAGING and stack == "plugin-v0"
            else (MESSAGING if place == MESSAGING else "pacemaker",)
        )
        found.append(SequenceDraft(node, "startup", stack, run.began, layers=layers, runs=[run]))
    for sequence, following in zip_longest(found, found[1:]):
        ends = [end for run in sequence.runs for end in (run.stopping, _get_logged_end(run)) if end is not None]
        limit = max(following.began - 0.001, sequence.began) if following is not None else end_of_log
        sequence.ended = min([limit, *(end for end in ends if end >= sequence.began)])
    return found


def _get_layer_role(run: DaemonRun, stack: str) -> str | None:
    """Return whose place a daemon has in a startup: Corosync's, pacemakerd's, or none."""
    return run.role if run.role in (MESSAGING, MCP) else PLACES.get(run.role) if run.role == stack else None


def _get_logged_end(run: DaemonRun) -> float | None:
    """Return when the run ended, if a line says so: a healthy daemon may be silent long before it is lost."""
    return None if run.how == "lost" and "ended" not in run.events else run.ended


def _is_same_startup(sequence: SequenceDraft, mcp: DaemonRun) -> bool:
    """Return whether this start of Pacemaker belongs to the start of Corosync that is under way."""
    first = sequence.runs[0]
    if first.role != MESSAGING or any(run.role == MCP for run in sequence.runs) or mcp.began is None:
        return False
    alive = first.ended is None or first.ended > mcp.began
    return alive and mcp.began - sequence.began < LONGEST_STARTUP_S


def _is_awaited(sequence: SequenceDraft, messaging: DaemonRun) -> bool:
    """Return whether Pacemaker was started first and waits for this start of Corosync."""
    mcp = sequence.runs[0]
    if mcp.role != MCP or len(sequence.runs) > 1 or "waiting" not in mcp.events or messaging.began is None:
        return False
    return (mcp.ended is None or mcp.ended > messaging.began) and messaging.began - sequence.began < COROSYNC_WAIT_S


def _find_shutdowns(node: str, runs: Sequence[DaemonRun], stack: str, end_of_log: float) -> list[SequenceDraft]:
    found: list[SequenceDraft] = []
    asked = sorted(
        (run for run in runs if _get_layer_role(run, stack) and run.stopping is not None),
        key=lambda run: unknown_first(run.stopping),
    )
    starts = sorted(run.began for run in runs if run.role == MESSAGING and run.began and run.how != "refused")
    for run in asked:
        assert run.stopping is not None
        layer = MESSAGING if _get_layer_role(run, stack) == MESSAGING else "pacemaker"
        sequence = found[-1] if found else None
        if (
            sequence is not None
            and layer not in sequence.layers
            and run.stopping - max(unknown_first(sequence.ended), sequence.began) < SHUTDOWN_S
            and bisect_right(starts, sequence.began) >= bisect_left(starts, run.stopping)  # no restart in between
        ):
            sequence.runs.append(run)
            sequence.layers = (*sequence.layers, layer)
        else:
            layers = (layer, "pacemaker") if layer == MESSAGING and stack == "plugin-v0" else (layer,)
            sequence = SequenceDraft(node, "shutdown", stack, run.stopping, layers=layers, runs=[run])
            found.append(sequence)
        sequence.ended = max(unknown_first(sequence.ended), run.ended if run.ended is not None else end_of_log)
    return found


# ---------------------------------------------------------------------- steps


def _map_turns(runs: Sequence[DaemonRun]) -> dict[int, tuple[float, float]]:
    """Return from when to when Pacemaker's lines are of each pacemakerd; a restart may take less than a second.

    The border is the middle of the pause, because two logs give one line slightly different times.
    """
    own = sorted(
        (run for run in runs if run.role == MCP and run.how != "refused"), key=lambda run: unknown_first(run.began)
    )
    since, until = {}, {}
    for old, new in pairwise(own):
        if old.how == "stopped" and old.ended and new.began and old.ended % 1 and old.ended < new.began:
            until[old.id] = since[new.id] = (old.ended + new.began) / 2
    return {run.id: (since.get(run.id, -inf), until.get(run.id, inf)) for run in own}


def _match_steps(
    sequence: SequenceDraft,
    models: Sequence[StepModel],
    events: Sequence[DatedEvent],
    end_of_log: float,
    turn: tuple[float, float],
    authors: RunAuthors,
) -> None:
    low = sequence.began - ROUNDING_S
    high = (sequence.ended if sequence.ended is not None else end_of_log) + ROUNDING_S
    goal = _find_goal(sequence, models) if sequence.kind == "startup" else None
    trail = LATE_STEPS_S if goal is not None and goal.layer == MESSAGING else 0.0
    done: float | None = None
    for event in events[
        bisect_left(events, low, key=attrgetter("ts")) : bisect_right(events, high, key=attrgetter("ts"))
    ]:
        if done is not None and event.ts > done + trail:
            break
        if authors.is_from_other_run(event, sequence.runs):
            continue
        for model in models:
            if (done is not None and not (trail and model.late)) or not _is_step(model, event, sequence):
                continue
            if model.layer != MESSAGING and event.ts % 1 and not turn[0] <= event.ts <= turn[1]:
                continue
            sequence.steps.append(
                ObservedStep(_name_step(model, event), event.daemon, _get_pid(event), event.ts, event.id)
            )
            if done is None and goal is not None and model.step == goal.step:
                done = event.ts
            break
    if done is not None:
        sequence.ended = max(done, sequence.began)


def _find_goal(sequence: SequenceDraft, models: Sequence[StepModel]) -> StepModel | None:
    """Return the step that completes the sequence: that of the last layer that was started.

    Old releases of Pacemaker do not log it, and another stands for it.
    """
    goal = next((m for m in reversed(models) if m.goal and m.layer in sequence.layers), None)
    if goal is not None and is_version_in(sequence.version, goal.quiet):
        return next((m for m in models if m.goal_of_quiet), goal)
    return goal


def _is_step(model: StepModel, event: DatedEvent, sequence: SequenceDraft) -> bool:
    if event.kind not in model.kinds or model.layer not in sequence.layers:
        return False
    if model.daemon and event.daemon not in model.daemon:
        return False
    if model.each_child and not daemons.get_role(event.fields.get("child", "")):
        return False
    return all(event.fields.get(name) in values for name, values in model.field.items())


def _name_step(model: StepModel, event: DatedEvent) -> str:
    return fill_placeholders(model.step, {"child": event.fields.get("child", "")})


def _get_pid(event: DatedEvent) -> int | None:
    text = event.fields.get("pid", "")
    return parse_int(text) if event.kind.startswith("child.") and text.isdigit() else event.pid


# ---------------------------------------------------------------------- outcome and deviations


def _judge_outcome(sequence: SequenceDraft, models: Sequence[StepModel]) -> None:
    seen = {step.step for step in sequence.steps}
    last = _find_goal(sequence, models)
    goal = last.step if last is not None else None
    if sequence.kind == "startup":
        sequence.outcome = _judge_startup(sequence, reached=goal in seen)
    else:
        refused = any(model.unexpected and model.step in seen for model in models)
        sequence.outcome = _judge_shutdown(sequence, refused=refused)


def _is_cut_off(sequence: SequenceDraft, covered: Coverage) -> bool:
    """Return whether the node's log ends so soon after the last step that the next may lie behind its end."""
    if sequence.kind == "startup" and any(run.stopping is not None for run in sequence.runs):
        return False  # the log goes on with a request to stop
    last = max((step.ts for step in sequence.steps), default=sequence.began)
    return not covered.covers(last, STEP_SILENCE_S, sequence.node)


def _judge_startup(sequence: SequenceDraft, *, reached: bool) -> str:
    endings = {run.how for run in sequence.runs}
    if "refused" in endings:
        return "refused"
    if reached:
        return "complete"
    if "failed" in endings:
        return "failed"
    last = sequence.runs[-1]
    ended_it = last.ended == sequence.ended or (last.how == "lost" and last.stopping is None)
    return {"killed": "killed", "lost": "crashed"}.get(last.how, "incomplete") if ended_it else "incomplete"


def _judge_shutdown(sequence: SequenceDraft, *, refused: bool) -> str:
    endings = {run.how for run in sequence.runs}
    if "killed" in endings:
        return "killed"
    if any(run.end_sign is EndSign.COMPLAINT for run in sequence.runs):  # pacemakerd lost Corosync and gave up
        return "failed"
    if refused and "running" in endings:
        return "refused"
    if endings <= {"stopped", "exited"}:
        return "complete"
    return "crashed" if "lost" in endings else "incomplete"


def _find_deviations(sequence: SequenceDraft, models: Sequence[StepModel]) -> None:
    _check_missing(sequence, models, sequence.map_first_steps())
    drop_later_repetitions(sequence, models)
    first = sequence.map_first_steps()
    sequence.deviations += list_broken_orders(sequence, models)
    _check_repeats(sequence)
    _check_durations(sequence, models)
    for model in models:
        if model.unexpected and model.step in first:
            sequence.deviations.append(Deviation("unexpected", model.step, event=first[model.step].event))


def _check_missing(sequence: SequenceDraft, models: Sequence[StepModel], first: dict[str, ObservedStep]) -> None:
    """Note the required steps that an unfinished sequence lacks."""
    if sequence.outcome in ("complete", "cut off"):  # what a log ends before is not known to be missing
        return
    for model in models:
        if not model.required or model.layer not in sequence.layers or is_version_in(sequence.version, model.quiet):
            continue
        if model.each_child:
            if any(_matches_pattern(model.step, name) for name in first):
                roles = {daemons.get_role(name.rsplit(" ", 1)[-1]) for name in first}
                for role in (role for role in get_expected_children(sequence) if role not in roles):
                    child = daemons.get_daemon_name(role, sequence.version)
                    sequence.deviations.append(Deviation("missing", fill_placeholders(model.step, {"child": child})))
        elif model.step not in first:
            sequence.deviations.append(Deviation("missing", model.step))


def _check_repeats(sequence: SequenceDraft) -> None:
    if sequence.kind != "startup":
        return
    for name, n in Counter(step.step for step in sequence.steps).items():
        if n > 1 and name.startswith(FORKED):
            again = [step for step in sequence.steps if step.step == name][1]
            sequence.deviations.append(Deviation("repeated", name, None, None, again.event))


def _check_durations(sequence: SequenceDraft, models: Sequence[StepModel]) -> None:
    limits = {model.step: model.slow for model in models if model.slow}
    before: ObservedStep | None = None
    for step in sequence.steps:
        limit = limits.get(step.step) or next(
            (s for name, s in limits.items() if "<child>" in name and _matches_pattern(name, step.step)), None
        )
        if before is not None and limit and step.ts - before.ts > limit:
            sequence.deviations.append(
                Deviation("slow", step.step, before.step, round(step.ts - before.ts, 3), step.event)
            )
        before = step


def _matches_pattern(pattern: str, name: str) -> bool:
    head, _, tail = pattern.partition("<child>")
    return name.startswith(head) and name.endswith(tail)


class RunAuthors:
    """The runs of one node, by role and pid."""

    def __init__(self, runs: Sequence[DaemonRun]) -> None:
        self._by_id = {run.id: run for run in runs}
        self._by_process: dict[tuple[str, int | None], list[DaemonRun]] = defaultdict(list)
        for run in runs:
            if run.pid is not None and run.how != "refused":
                self._by_process[run.role, run.pid].append(run)

    def is_from_other_run(self, event: DatedEvent, runs: Sequence[DaemonRun]) -> bool:
        """Return whether a line is from an earlier or later Corosync or pacemakerd than these, or from its child."""
        candidates = self._by_process.get((daemons.get_role(event.daemon), event.pid), ())
        owners = [self._find_owner(run) for run in candidates if _was_alive(run, event.ts)]
        roles, ids = {run.role for run in runs}, {run.id for run in runs}
        return bool(owners) and all(owner and owner.role in roles and owner.id not in ids for owner in owners)

    def _find_owner(self, run: DaemonRun) -> DaemonRun | None:
        """Return the Corosync or pacemakerd that a run is or belongs to; None if that is not known."""
        if run.role in (MESSAGING, MCP):
            return run
        parent = self._by_id.get(run.parent or 0)
        # The children of a pacemakerd that did not stop them can be adopted by the next one.
        return parent if parent and parent.how in ("stopped", "running") else None


def _was_alive(run: DaemonRun, at: float) -> bool:
    began = -inf if run.began is None else run.began
    ended = inf if run.ended is None else run.ended
    return began - TRAILING_LINES_S <= at <= ended + TRAILING_LINES_S
