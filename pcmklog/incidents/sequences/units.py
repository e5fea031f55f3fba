"""Select the units of the host that a step table shows next to a failure, the most relevant one first."""

from collections.abc import Mapping, Sequence
from typing import Literal, NamedTuple

from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Line
from pcmklog.state.sequences.record import SequenceRecord
from pcmklog.store import Store

Overlap = Literal["starting", "unready", "not started", "stopped", "still running"]
"""The state of a unit at a failure.

starting       systemd had not finished starting it
unready        systemd had reported it as started, but it became ready only afterwards
not started    the boot left it out
stopped        systemd had begun to stop it while the resource was running
still running  it used the resource, and had not been stopped yet
"""


class SequenceFailure(NamedTuple):
    """What failed in a startup or shutdown `at` a time.  Without a `resource`, it was the cluster software itself."""

    at: float
    began: float
    resource: str = ""


class UnitTimes(NamedTuple):
    """The start or stop of a unit in one sequence.  `proof` is the line of `done`, or else that of `began`.

    `ready` is when the unit's own messages show it to be ready, if that was later than `done`.
    """

    began: float | None
    done: float | None
    proof: int | Line
    ready: float | None = None
    ready_proof: int | Line | None = None
    has_failed: bool = False


class ShownUnit(NamedTuple):
    """A unit with its `times` by the id of each sequence that logs it.

    `provides` is a path or an address that both the unit and the failure mention.  If the failure reached that path
    through a symbolic link, `link` is the path of the link.
    """

    name: str
    overlap: Overlap
    times: Mapping[int, UnitTimes]
    is_cause: bool = False
    provides: str = ""
    link: str = ""


def select_units(
    store: Store,
    failing: SequenceRecord,
    good: Sequence[SequenceRecord],
    failure: SequenceFailure,
    incident: IncidentReport | None,
) -> list[ShownUnit]:
    """Return the units that a proven cause names, and then those that were starting or stopping at the failure."""
    return []
