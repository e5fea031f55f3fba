"""A column of the step table while it is being filled.  Its times are still seconds on the cluster clock.

A column describes one *sequence*, which is a startup or shutdown of a node.  It has a `Cell` for each *milestone*, such
as "Corosync started".  A cell that went wrong has a `Mark`.  The most urgent mark is the table's *first difference*.
"""

from dataclasses import dataclass, field
from enum import IntEnum, StrEnum
from functools import cached_property
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import Finding, Line
from pcmklog.report.narrative.types import Prose
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, DaemonRunRow
from pcmklog.state.sequences.processes import map_runs_by_node, select_run_ids
from pcmklog.state.sequences.record import SequenceRecord
from pcmklog.store import Store

FATAL_OUTCOMES = ("failed", "killed", "crashed")

type Proof = int | Line


class Title(NamedTuple):
    """The title of a row: a template, and the daemon, resource or unit for its placeholder `<subject>`."""

    template: str
    subject: str = ""


class Absence(StrEnum):
    """Why a cell has no time."""

    NOT_LOGGED = "not logged"
    NEVER_LOGGED = "not logged by this version"
    NOT_REACHED = "not reached"
    NOT_USED = "not used"
    NO_RESOURCES = "none known"


class Urgency(IntEnum):
    """What shows a fault.  Of several faults, the earliest of the most urgent kind is the first difference."""

    CAUSE = 0
    FAILURE = 1
    DEVIATION = 2
    SIDE_EFFECT = 3
    UNFINISHED = 4  # an operation that another fault may have cut short


class Mark(NamedTuple):
    """A fault in a cell.  The table quotes a line of its `finding`, or else its `proof`.

    A mark `may_be_effect` if it would be a mere side effect without its finding.  It then yields to any equally urgent
    mark of the same time, which matters in logs that have only whole seconds.
    """

    urgency: Urgency
    at: float
    proof: Proof | None = None
    finding: Finding | None = None
    may_be_effect: bool = False


@dataclass
class Cell:
    """What became of a milestone in one sequence.

    The step happened `at` a time, or it had not happened by `awaited_until`.  Otherwise the cell has only `words`, or
    an `absence`.  `until` ends a range of times.  `reported` is when systemd called a unit started that was not ready.
    """

    at: float | None = None
    proof: Proof | None = None
    words: list[Prose] = field(default_factory=list)
    absence: Absence | None = None
    awaited_until: float | None = None
    until: float | None = None
    reported: float | None = None
    is_dependent: bool = False  # it is a standard row that needs the rows above it
    is_passed: bool = False  # its line is missing, but a step that needs it is logged
    is_lower_bound: bool = False  # it happened at some time after `at`
    mark: Mark | None = None
    findings: list[str] = field(default_factory=list)


@dataclass
class Column:
    """The cells of one sequence.  `extra_rows` are those for other steps that went wrong, which are placed by time."""

    store: Store
    sequence: SequenceRecord
    is_faulty: bool = False
    cells: dict[Title, Cell] = field(default_factory=dict)
    named_roles: set[str] = field(default_factory=set)  # of the daemons whose faults a cell already describes
    has_failed_operation: bool = False
    extra_rows: dict[Title, str] = field(
        default_factory=dict
    )  # each with its step, which other columns may have logged

    @cached_property
    def runs(self) -> list[DaemonRunRow]:
        """The processes that the sequence started or stopped, and those that ended on its node during a shutdown."""
        sequence, ids = self.sequence, select_run_ids(self.store, self.sequence)
        on_node = map_runs_by_node(self.store)[sequence.node]
        is_shutdown = sequence.kind == "shutdown"
        return [run for run in on_node if run.id in ids or (is_shutdown and self.has_ended_badly(run))]

    def has_ended_badly(self, run: DaemonRunRow) -> bool:
        """Return whether a process ended during the sequence with an error, or was killed or lost."""
        if run.ended is None or not self.sequence.began - ROUNDING_S <= run.ended <= self.sequence.ended + ROUNDING_S:
            return False
        if run.how in ("stopped", "exited"):
            return bool(run.status) or (run.how == "exited" and run.status is None)
        return run.how in ("killed", "failed", "lost")

    @cached_property
    def parents(self) -> list[DaemonRunRow]:
        """Corosync and pacemakerd among these processes."""
        return [run for run in self.runs if run.id in (self.sequence.messaging, self.sequence.mcp)]

    @property
    def corosync(self) -> DaemonRunRow | None:
        """The Corosync that the sequence started or stopped."""
        return next((run for run in self.parents if run.role == MESSAGING), None)

    @property
    def pacemakerd(self) -> DaemonRunRow | None:
        """The pacemakerd that the sequence started or stopped."""
        return next((run for run in self.parents if run.role == MCP), None)

    @property
    def has_died(self) -> bool:
        """Whether a fault ended the sequence, so that it cannot have reached its remaining steps."""
        sequence = self.sequence
        if sequence.outcome in FATAL_OUTCOMES:
            return True
        is_over = all(run.ended is not None and run.ended < sequence.began + ROUNDING_S for run in self.parents)
        ended_at_once = sequence.outcome == "incomplete" and is_over
        return sequence.kind == "startup" and (sequence.outcome == "refused" or ended_at_once)

    def list_marked(self) -> list[tuple[Title, Mark]]:
        """Return the marks with their rows, beginning with the first difference."""
        marks = [(title, cell.mark) for title, cell in self.cells.items() if cell.mark]
        return sorted(marks, key=lambda pair: (pair[1].urgency, pair[1].at, pair[1].may_be_effect))
