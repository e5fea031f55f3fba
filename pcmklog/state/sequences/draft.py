"""A startup or shutdown while it is being reconstructed.  `record.py` has the finished form, which others read."""

from dataclasses import dataclass, field
from typing import NamedTuple

from pcmklog.state.sequences.daemon_run import DaemonRun


@dataclass
class ObservedStep:
    """A step of a startup or shutdown, with the event that shows it."""

    step: str
    daemon: str
    pid: int | None
    ts: float
    event: int


class Deviation(NamedTuple):
    """What differs from the model: missing, out-of-order, unexpected, repeated or slow.

    `after` is the step that should have come first (out-of-order), or the one that came before (slow).
    """

    kind: str
    step: str
    after: str | None = None
    seconds: float | None = None
    event: int | None = None


@dataclass
class SequenceDraft:
    """A startup or a shutdown of a node, with its steps and deviations.

    `runs` are those of Corosync and pacemakerd, and `children` those of the daemons that they forked.
    """

    node: str
    kind: str
    stack: str
    began: float
    ended: float | None = None
    outcome: str = "incomplete"
    layers: tuple[str, ...] = ()
    version: str | None = None
    runs: list[DaemonRun] = field(default_factory=list)
    children: list[DaemonRun] = field(default_factory=list)
    steps: list[ObservedStep] = field(default_factory=list)
    deviations: list[Deviation] = field(default_factory=list)

    def map_first_steps(self) -> dict[str, ObservedStep]:
        """Return the first occurrence of each step by its name."""
        return {step.step: step for step in reversed(self.steps)}
