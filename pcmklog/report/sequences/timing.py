"""A sequence step by step: each step with the time since the one before, each deviation at the step it concerns."""

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Any, NamedTuple

from pcmklog.common.windows import CLOCK_NOISE_S, MINUTE_S, ROUNDING_S
from pcmklog.report import facts, wording
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.sequences.types import BrokenOrder, StepFault
from pcmklog.state.sequences.model import StepModel, load_stack_model
from pcmklog.words import format_node

WHOLE_SECOND = ".000Z"


SHORTEST_WAIT_S = 0.1  # a shorter wait between two steps would be printed as zero


class StepWait(NamedTuple):
    """The time from one step to the next; unless it `is_over`, that step had still not come."""

    step: str
    after: str
    seconds: float
    is_over: bool


class TimedStep(NamedTuple):
    """A step of a startup or shutdown with its timing; `row` is None for a step that is missing.

    `gap` is the time since the step before, and `notes` are the deviations in words.
    """

    number: int | None
    step: str
    row: Row | None
    gap: float | None
    notes: tuple[str, ...]
    is_coarse: bool = False  # this step or the one before has only whole seconds


class TimedSequence(NamedTuple):
    """A startup or shutdown prepared for display: its timed steps, its duration and its deviations."""

    sequence: Row
    strides: tuple[TimedStep, ...]
    loose: tuple[str, ...]
    length: float | None
    skewed: bool
    well: bool

    @property
    def title(self) -> str:
        """Kind and node: `startup of alpha`."""
        return (
            f"{self.sequence.get('kind') or 'sequence'} of {format_node(self.sequence.get('node') or 'unknown node')}"
        )

    @property
    def first_step(self) -> Row | None:
        """The first step of the cluster software, from which the times of the others count."""
        began = self.sequence.get("began") or ""
        return next((step for step in self.sequence.get("steps") or () if (step.get("at") or "") >= began), None)

    @property
    def is_coarse(self) -> bool:
        """Whether its length is known only in whole seconds."""
        return has_whole_second(self.first_step, *(self.sequence.get("steps") or ())[-1:])

    @property
    def outcome(self) -> str:
        """How it ended, and how far it was from its model."""
        number = len(self.sequence.get("deviations") or ())
        told = facts.name_outcome(self.sequence.get("outcome"), facts.get_rows(self.sequence, "faults"))
        return f"{told}, {wording.format_count(number, 'deviation')}" if number else told


def list_timed_sequences(report: Report) -> list[TimedSequence]:
    """Return all startups and shutdowns of a report with their timed steps."""
    return [*map(build_timed_sequence, list_marked_sequences(report))]


def list_marked_sequences(report: Report) -> list[Row]:
    """Return the rows of the key `sequences`, each with the steps that only its faults show."""
    return [add_faults(row, row.get("faults", ())) for row in facts.get_rows(report, "sequences")]


def list_step_models(sequence: Row) -> Sequence[StepModel]:
    """Return the steps that the stack of a sequence has."""
    return load_stack_model(sequence.get("stack") or "").get_steps(sequence.get("kind"))


def find_longest_wait(walk: TimedSequence) -> StepWait | None:
    """Return the longest time between two steps up to the end of a sequence, or in which an awaited step did not come.

    While the stack starts, it does not wait for the steps of the host.
    """
    sequence = walk.sequence
    until = sequence["began"] if sequence["kind"] == "startup" else sequence["ended"]
    steps = [step for step in sequence["steps"] if step.get("daemon") or step["at"] <= until]
    names = {step["step"] for step in sequence["steps"]}
    pairs = [(before, step, True) for before, step in pairwise(steps)]
    awaited = {fault["step"]: fault for fault in reversed(sequence["faults"]) if fault["step"] not in names}
    pairs += ((last, fault, False) for fault in reversed(awaited.values()) for last in steps[-1:])
    waits = (
        StepWait(step["step"], before["step"], seconds, is_over)
        for before, step, is_over in pairs
        if (seconds := wording.measure_seconds(before["at"], step["at"]) or 0.0) >= SHORTEST_WAIT_S
    )
    return max(waits, key=lambda wait: wait.seconds, default=None)


def describe_good_sequences(report: Report) -> str:
    """Return a sentence on the startups and shutdowns that completed normally; "" if none did."""
    good = [walk for walk in list_timed_sequences(report) if walk.well and walk.sequence.get("outcome") == "complete"]
    good = [walk for walk in good if not facts.has_open_error(report, walk.sequence)]
    counted = []
    for kind in ("startup", "shutdown"):
        if own := [walk for walk in good if walk.sequence.get("kind") == kind]:
            took = f"{'up to ' if own[1:] else ''}{format_seconds(max(walk.length or 0.0 for walk in own))}"
            counted.append(f"{wording.format_count(len(own), kind)} ({took})")
    return f"The logs show {' and '.join(counted)} that completed normally." if counted else ""


def add_faults(sequence: Row, faults: Sequence[StepFault]) -> dict[str, Any]:
    """Return a sequence with its `faults`, and with the steps that only they show."""
    steps = [*facts.get_rows(sequence, "steps")]
    for fault in faults:
        if not (fault["result"] and (at := fault["at"])):
            continue
        logged = next((step for step in steps if step["step"] == fault["step"]), None)
        if logged and not (fault["first"] and (wording.measure_seconds(at, logged["at"]) or 0) > ROUNDING_S):
            continue
        steps = [step for step in steps if step is not logged]  # a daemon that waits logs its start afterwards
        if at.endswith(WHOLE_SECOND):
            at = max([at, *(step["at"] for step in steps if step["at"].startswith(at.removesuffix(WHOLE_SECOND)))])
        new = {"step": fault["step"], "since": None, "at": at, "failed": not fault["first"]}
        steps.insert(sum(step["at"] <= at for step in steps), new | {"evidence": fault["evidence"]})
    return {**sequence, "steps": steps, "faults": [*faults]}


def add_host_steps(sequence: Row, others: Sequence[Row] = ()) -> dict[str, Any]:
    """Return a sequence with the first time of each step of the stack, of the host and of `others`, in order."""
    stack: dict[str, Row] = {}
    for step in facts.get_rows(sequence, "steps"):
        stack.setdefault(step["step"], step)
    around = {step["step"]: step for step in (*facts.get_rows(sequence, "host_steps"), *others)}
    steps = [*stack.values()]
    for step in (step for name, step in around.items() if name not in stack):
        is_early = step["at"] <= sequence["began"]
        later = (
            place
            for place, other in enumerate(steps)
            if _precedes(step, other, in_doubt=is_early and other["step"] in stack)
        )
        steps.insert(next(later, len(steps)), step)
    return {**sequence, "steps": steps}


def _precedes(step: Row, other: Row, *, in_doubt: bool) -> bool:
    """Return whether a step came before another: by their times, or else by their lines in one file."""
    if step["at"] != other["at"]:
        return bool(step["at"] < other["at"])
    own, its = step.get("evidence"), other.get("evidence")
    return bool(own["line"] < its["line"]) if own and its and own["file"] == its["file"] else in_doubt


def list_broken_orders(sequence: Row) -> list[BrokenOrder]:
    """Return the orders that the deviations and the faults of a sequence show to be broken."""
    deviations = facts.get_rows(sequence, "deviations")
    pairs = [
        (row["after"], row["step"]) for row in deviations if row.get("kind") == "out-of-order" and row.get("after")
    ]
    pairs += [(fault["first"], fault["step"]) for fault in facts.get_rows(sequence, "faults") if fault["first"]]
    return [{"first": first, "then": then} for first, then in dict.fromkeys(pairs)]


def format_seconds(seconds: float) -> str:
    """Format a duration with no more digits than a reader compares: `0.4 s`, `22 s`, `2 min 01 s`."""
    if seconds >= 2 * MINUTE_S:
        return wording.format_exact_duration(seconds)
    return f"{round(seconds, 1 if seconds < 10 else 0):g} s"


def format_offset(seconds: float, *, is_coarse: bool = False) -> str:
    """Format the time from one step to another, with its sign; it `is_coarse` if a step has only whole seconds."""
    seconds = round(seconds) if is_coarse else seconds
    return f"{'-' if round(seconds, 1) < 0 else '+'}{format_seconds(abs(seconds))}"


def format_gap(seconds: float, *, is_coarse: bool) -> str:
    """Format the time between two steps for a table, in whole seconds if a log has no more."""
    if not is_coarse or seconds >= MINUTE_S:
        return wording.format_exact_duration(seconds)
    return f"{round(seconds)} s" if seconds >= 1 else "< 1 s"


def has_whole_second(*steps: Row | None) -> bool:
    """Return whether the timestamp of one of these steps has no fraction of a second."""
    return any(
        step["digits"] == 0 if step.get("digits") is not None else str(step.get("at")).endswith(WHOLE_SECOND)
        for step in steps
        if step
    )


def build_timed_sequence(sequence: Row) -> TimedSequence:
    """Time the steps of a startup or shutdown, and attach each deviation to its step or as a missing step."""
    steps = list(sequence.get("steps") or ())
    length = wording.measure_seconds(sequence.get("began"), sequence.get("ended"))
    left = list(sequence.get("deviations") or ())
    results = {fault["step"]: fault["result"] for fault in reversed(sequence.get("faults", ())) if fault["result"]}
    lacking = [row for row in left if row.get("kind") == "missing" and row.get("step") not in results]
    noted = [row for row in left if row.get("kind") != "missing"]
    strides = [stride for number in range(1, len(steps) + 1) for stride in _step(number, steps, noted, lacking)]
    strides = [
        stride._replace(notes=stride.notes or (results[stride.step],)) if stride.step in results else stride
        for stride in strides
    ]
    orphans = [_lacking(row) for row in lacking]
    bad = facts.is_faulty_sequence(sequence)
    loose = tuple(f"{row.get('step') or 'a step'}: {describe_deviation(row)}" for row in noted)
    return TimedSequence(sequence, tuple(strides + orphans), loose, length, any(_skewed(row) for row in steps), not bad)


def describe_deviation(row: Row) -> str:
    """Describe a deviation from the expected sequence: `out of order, after "crmd up"`."""
    kind = str(row.get("kind") or "deviation").replace("-", " ")
    length = f", {wording.format_exact_duration(row['seconds'])}" if row.get("seconds") is not None else ""
    place = f", after {row['after']}" if row.get("after") else ""
    return kind + length + place


def _step(number: int, steps: list[Row], noted: list[Row], lacking: list[Row]) -> Iterator[TimedStep]:
    """Give a step, then those that should have followed it; what was told is taken from the lists."""
    row = steps[number - 1]
    name = str(row.get("step") or row.get("daemon") or "step")
    before = steps[number - 2].get("at") if number > 1 else None
    gap = wording.measure_seconds(before, row.get("at"))
    last = not any(later.get("step") == name for later in steps[number:])
    mine = [describe_deviation(each) for each in _take(noted, "step", name)] if last else []
    yield TimedStep(
        number,
        name,
        row,
        gap,
        tuple(mine),
        is_coarse=has_whole_second(*steps[max(number - 2, 0) : number]),
    )
    if last:
        yield from (_lacking(each) for each in _take(lacking, "after", name))


def _take(rows: list[Row], key: str, name: str) -> list[Row]:
    taken = [row for row in rows if row.get(key) == name]
    rows[:] = [row for row in rows if row.get(key) != name]
    return taken


def _lacking(row: Row) -> TimedStep:
    return TimedStep(None, str(row.get("step") or "a step"), None, None, (describe_deviation(row),))


def _skewed(row: Row) -> bool:
    ahead = wording.measure_seconds(row.get("logged_at"), row.get("at")) or 0
    is_same_second = row.get("digits") == 0 and 0 <= ahead < 1
    return abs(ahead) > CLOCK_NOISE_S and not is_same_second
