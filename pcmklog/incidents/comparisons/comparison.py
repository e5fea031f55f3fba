"""The comparisons for one failure, as plain values.  They accuse nothing, and no step is derived from them."""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal, NamedTuple

if TYPE_CHECKING:
    from pcmklog.incidents.comparisons.changes.value import LoggedError
    from pcmklog.incidents.comparisons.last_lines import ComparedLine
    from pcmklog.incidents.comparisons.lead import Lead
    from pcmklog.incidents.failures.harm import Failed, LastSuccess
    from pcmklog.state.host.boots.starting_units import StartingUnit
    from pcmklog.state.host.logs.records import LogLine


class GoodRun(NamedTuple):
    """The time in which the same operation or daemon worked, with which the failure is compared.

    Its `operation` is empty for a service that was running, as before a failed monitor.
    """

    node: str
    began: float
    ended: float
    operation: str


class OtherVersion(NamedTuple):
    """A package, or the `distribution`, whose version in the failed run differs from that in the good run."""

    name: str
    failed: str
    good: str


@dataclass(frozen=True, kw_only=True)
class Comparison:
    """What the failing program said, and what differs from the last time that it worked.

    The `last_lines` are those of a failed `operation`, of a `daemon`, of a `node` that was then lost, or of the other
    programs on a `fenced node` that was only cut off.
    `changes`, `differences` and `new_lines` are the first entries of the lists of `pcmklog evidence`.
    """

    at: float  # of the failure
    failed: Failed | None = None
    success: LastSuccess | None = None
    writer: Literal["operation", "daemon", "node", "fenced node"] = "operation"
    last_lines: tuple[ComparedLine, ...] = ()
    good_run: GoodRun | None = None
    is_marked: bool = False  # the good run has lines, so a last line without a mark is known to be usual
    other_values: tuple[tuple[LogLine, LogLine], ...] = ()  # one message in the failed run and in the good run
    versions: tuple[OtherVersion, ...] = ()
    starting_units: tuple[StartingUnit, ...] = ()
    errors: tuple[LoggedError, ...] = ()  # from before a limit was reached, and of the collector's commands
    changes: tuple[Lead, ...] = ()
    differences: tuple[Lead, ...] = ()  # between the nodes, or from the previous boot
    new_lines: tuple[LogLine, ...] = ()
    has_withheld_lines: bool = False  # entries were removed because they quote applications

    @property
    def leading_change(self) -> Lead | None:
        """The most relevant change, if its link to the failure is strong."""
        return next((lead for lead in self.changes[:1] if lead.change and lead.change.strength == "strong"), None)
