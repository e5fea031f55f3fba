"""The shape of a waterfall in the JSON report, which compares a failed startup or shutdown with a good one."""

from typing import Any, NotRequired, TypedDict


class WaterfallStep(TypedDict):
    """A step of the cluster stack, the host, a unit or a resource; it ran from `since`, if that is known, to `at`."""

    step: str
    since: str | None
    at: str
    digits: NotRequired[int | None]  # of its timestamp after the seconds, if that is known
    failed: bool
    evidence: dict[str, Any] | None


class StepFault(TypedDict):
    """What a finding shows about a step.  Without a `result`, the step was still not done `at` that time."""

    step: str
    result: str
    at: str | None
    first: str | None  # the step that it had to wait for
    finding: str
    code: str
    evidence: dict[str, Any] | None


class WaterfallSequence(TypedDict):
    """A startup or shutdown in a waterfall; all but `steps` and `faults` is as in the report's key `sequences`."""

    id: str
    node: str
    kind: str
    began: str
    outcome: str
    steps: list[WaterfallStep]
    deviations: list[dict[str, Any]]
    faults: NotRequired[list[StepFault]]


class BrokenOrder(TypedDict):
    """Two steps of which `then` did not wait for `first`."""

    first: str
    then: str


class Waterfall(TypedDict):
    """The startup or shutdown in which an incident began, and a good one of that node or of a peer."""

    failing: WaterfallSequence
    good: WaterfallSequence | None
    broken: list[BrokenOrder]
    is_first_fault: NotRequired[bool]  # one of its steps is what went wrong first
