"""An entry in the timeline of an incident, as a value.  `wording.py` words it."""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING, Any, Literal, NamedTuple, get_args

from pcmklog import packaged
from pcmklog.state.resources.service_outages import MOMENT_S

if TYPE_CHECKING:
    from pcmklog.incidents.claims import AnyClaim
    from pcmklog.incidents.leads.lead import LastLine, NewLine, StoppedLine, UnitsChanged
    from pcmklog.model import Finding, Line
    from pcmklog.state.config.changes import Change
    from pcmklog.state.host.actions.activity import Activity
    from pcmklog.state.host.actions.job_run import JobRun
    from pcmklog.state.host.changes import HostChange
    from pcmklog.store import Row

LinkedKind = Literal[
    "good", "trigger", "exposure", "work", "left", "cause", "worse", "fault", "consequence", "down", "repair",
    "start", "booted", "up",
]  # fmt: skip
"""The kinds of entries that belong to the incident."""
ContextKind = Literal["clue", "command", "change", "job", "unit", "host", "line"]
"""The kinds of entries that are only of the same time."""
Kind = LinkedKind | ContextKind
LINKED_KINDS = get_args(LinkedKind)


class LastStart(NamedTuple):
    """The last start of a service before it went down, or its last promotion."""

    service: str
    role: str


class WentDown(NamedTuple):
    """The begin of the outages of some services, with its bounds; `earliest` is None if the logs give none."""

    services: tuple[str, ...]
    role: str
    earliest: float | None
    latest: float
    is_doubted: bool = False  # they may have run on

    @property
    def is_estimate(self) -> bool:
        return self.earliest is None or self.latest - self.earliest > MOMENT_S


class CameBack(NamedTuple):
    """The end of the outages of some services; without `is_seen` they were only found running."""

    services: tuple[str, ...]
    role: str
    is_seen: bool


class MovedBack(NamedTuple):
    """The orderly move of a service to the node that had returned; `outage` is a row of `merge_outages`."""

    outage: Row


class NodeLeft(NamedTuple):
    """The stop of the cluster on a node, with the command that asked for it."""

    node: str
    order: Activity | None
    is_complete: bool


class Recovered(NamedTuple):
    """The end of an incident in which no service was down and no node was out."""


class Consequences(NamedTuple):
    """Findings that any such fault brings with it."""

    findings: tuple[Finding, ...]


class StoryEntry(NamedTuple):
    """One thing that happened; `at` is None for a cause without a time, such as a setting.

    Where there is no room for all, entries of greater `weight` stay, and each one lowers the weight of the others of
    its kind and `sort`.  `findings` are the ids of the findings that it stands for.
    """

    at: float | None
    node: str | None
    kind: Kind
    subject: (
        AnyClaim | LastStart | WentDown | CameBack | MovedBack | NodeLeft | Recovered | Consequences
        | Activity | Change | HostChange | JobRun | UnitsChanged | NewLine | StoppedLine | LastLine
    )  # fmt: skip
    proof: int | Line | None
    weight: float
    sort: str = ""
    findings: tuple[str, ...] = ()
    is_response: bool = False  # somebody did it to what had failed
    is_detail: bool = False  # a conclusion, a quoted line, or a minor effect

    @property
    def is_linked(self) -> bool:
        """Whether it belongs to the incident by more than its time."""
        return self.kind in LINKED_KINDS


@cache
def load_story_table() -> dict[str, Any]:
    """Return `story.toml`."""
    return packaged.table(__package__, "story.toml")
