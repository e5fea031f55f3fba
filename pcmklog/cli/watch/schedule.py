"""Decide when the recent lines are analysed, within a budget of CPU time.

Fencing and lost nodes have a budget of their own, so that the lesser faults of an outage cannot delay their reports.
All times are those of a monotonic clock.
"""

from collections.abc import Callable
from math import inf

from pcmklog.cli.watch.recent import Urgency

MAX_SETTLE_FACTOR = 6  # times the settling time that a first line waits while more follow
LOSS_SETTLE_FACTOR = 3  # ... if it shows a fencing or a lost node
ROUTINE_DELAY_S = 3600.0  # seconds that lines wait of which no fault comes
RECOVERY_DELAY_S = 300.0  # ... while something is down
CPU_SHARE = 0.02  # of a processor that each budget gains
CPU_BURST_S = 60.0  # CPU seconds that it holds at most
DIAGNOSIS_CREDIT_S = 30.0  # below this no diagnosis begins: the rest is kept for detecting incidents
CAUGHT_UP_CREDIT_S = 5.0  # with less, the next lines would have to wait again

BEHIND = (
    "Behind the logs: the CPU budget for analyses is spent, so reports can be minutes late. "
    "Fencing and lost nodes are not delayed."
)
BEHIND_WITH_LOSSES = (
    "Behind the logs: the CPU reserve for fencing and lost nodes is spent, so all reports can be minutes late."
)
CAUGHT_UP = "Caught up with the logs."


class CpuBudget:
    """A token bucket of CPU seconds; the last analysis may overdraw it."""

    def __init__(self) -> None:
        self.credit = CPU_BURST_S

    def refill(self, seconds: float) -> None:
        """Add the share of the time that has passed."""
        self.credit = min(CPU_BURST_S, self.credit + CPU_SHARE * seconds)


class AnalysisSchedule:
    """Knows which lines wait for an analysis, and warns when they have to wait for CPU time."""

    def __init__(self, settle: float, now: float, warn: Callable[[str], None]) -> None:
        self.general = CpuBudget()
        self.awaits_result = False  # of a fencing that was reported as under way
        self._reserve = CpuBudget()
        self._settle = settle
        self._warn = warn
        self._refilled = now
        self._waiting: dict[Urgency, float] = {}  # since when
        self._latest = now  # when the last line came
        self._delayed = Urgency.NOTHING  # the most urgent lines of whose delay the user was warned

    @property
    def has_lines(self) -> bool:
        """Whether any line waits."""
        return bool(self._waiting)

    def add_lines(self, urgency: Urgency, now: float) -> None:
        """Note that lines have come."""
        if urgency:
            self._latest = now
            self._waiting.setdefault(urgency, now)

    def clear_lines(self) -> None:
        """Note that all lines were analysed."""
        self._waiting.clear()

    def measure_delay(self, now: float) -> float:
        """Return for how long the oldest line that may show a fault has waited."""
        return now - min((since for urgency, since in self._waiting.items() if urgency >= Urgency.MATTERS), default=now)

    def choose_budget(self, now: float, *, is_down: bool = False, is_asked: bool = False) -> CpuBudget | None:
        """Return the budget that pays for an analysis now, or None if none is due or affordable.

        `is_down` says that a node or service is, and `is_asked` that an analysis is due even without new lines.
        """
        for budget in (self.general, self._reserve):
            budget.refill(now - self._refilled)
        self._refilled = now
        if not (is_asked or self._is_due(now, is_down=is_down)):
            if self._delayed and self.general.credit >= CAUGHT_UP_CREDIT_S:
                self._delayed = Urgency.NOTHING
                self._warn(CAUGHT_UP)
            return None
        if Urgency.NODE_LOSS in self._waiting and self._reserve.credit > 0:
            # Lesser lines may be overdue, but the reserve is not spent before the fencing has had time to follow.
            return self._reserve if self._is_loss_due(now) else None
        if self.general.credit > 0:
            return self.general
        self._warn_of_delay()
        return None

    def _is_due(self, now: float, *, is_down: bool) -> bool:
        if self._is_loss_due(now) or self._has_settled(Urgency.MATTERS, MAX_SETTLE_FACTOR, now):
            return True
        return now - self._waiting.get(Urgency.ROUTINE, inf) >= (RECOVERY_DELAY_S if is_down else ROUTINE_DELAY_S)

    def _is_loss_due(self, now: float) -> bool:
        return self._has_settled(Urgency.NODE_LOSS, 0 if self.awaits_result else LOSS_SETTLE_FACTOR, now)

    def _has_settled(self, urgency: Urgency, max_factor: int, now: float) -> bool:
        if urgency not in self._waiting:
            return False
        return now - self._latest >= self._settle or now - self._waiting[urgency] >= max_factor * self._settle

    def _warn_of_delay(self) -> None:
        delayed = Urgency.MATTERS if self._reserve.credit > 0 else Urgency.NODE_LOSS
        if delayed > self._delayed:
            self._delayed = delayed
            self._warn(BEHIND if delayed is Urgency.MATTERS else BEHIND_WITH_LOSSES)
