"""A start of the cluster software that failed.  `failed_starts.py` finds them."""

from enum import Enum, auto
from math import inf
from typing import NamedTuple

COROSYNC, CMAN, PACEMAKER = "Corosync", "CMAN", "Pacemaker"
UNDATED = -inf  # the time of a failure whose message has no timestamp


class FailureKind(Enum):
    """The way in which a start failed."""

    COROSYNC_EXITED = auto()  # Corosync gave up by itself soon after its start
    UNIT_FAILED = auto()  # systemd reports that the unit failed before it was up
    UNIT_ENDED_EARLY = auto()  # the unit was up, and failed soon afterwards
    UNIT_TIMED_OUT = auto()
    WAITED_FOR_SBD = auto()  # and then the unit timed out
    CMAN_FAILED = auto()
    CMAN_CONFIGURATION = auto()
    CMAN_WITHOUT_QUORUM = auto()
    CMAN_LEFTOVERS = auto()  # the kernel still has lock spaces of an earlier run
    FORK_FAILED = auto()
    GAVE_UP_ON_CIB = auto()
    CIB_UNREACHABLE = auto()
    EXECUTOR_UNREACHABLE = auto()
    NO_DC_FOUND = auto()
    NO_DC_ELECTED = auto()
    OWN_WELCOME_DISCARDED = auto()
    STAYED_PENDING = auto()
    STAYED_STARTING = auto()


ENDINGS = frozenset({FailureKind.COROSYNC_EXITED, FailureKind.UNIT_FAILED, FailureKind.UNIT_ENDED_EARLY})
"""The kinds after which the software is known not to run."""


class FailedStart(NamedTuple):
    """A failed start of the software `name` on a node, from `at` to `until`.

    `reason` is the daemon's own message, or else its exit status.  `subject` is the daemon or unit that failed, and
    `seconds` is how long it waited.
    """

    node: str
    name: str
    kind: FailureKind
    at: float
    until: float
    evidence: tuple[int, ...]
    reason: str = ""
    subject: str = ""
    seconds: float = 0.0

    @property
    def event(self) -> int | None:
        """The event that shows the failure best."""
        return self.evidence[0] if self.evidence else None
