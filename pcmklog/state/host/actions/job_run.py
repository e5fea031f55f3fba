"""The record of one run of a scheduled job."""

from typing import Literal, NamedTuple

from pcmklog.model import Line

JobKind = Literal["cron", "anacron", "timer", "oneshot"]


class JobRun(NamedTuple):
    """A run of a job: `name` is its command, script or unit, and `ended` is None if no line shows its end.

    A `oneshot` is a unit that ran to its end, and of which no timer is known.  The end is not certain if cron began
    several jobs of the user at once and only their order tells which session belongs to which.
    """

    node: str
    kind: JobKind
    name: str
    user: str
    began: float
    ended: float | None
    proof: Line
    is_end_certain: bool = True
