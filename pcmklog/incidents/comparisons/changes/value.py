"""The changes since the last success, as plain values."""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal, NamedTuple

if TYPE_CHECKING:
    from pcmklog.incidents.comparisons.objects import NamedObject
    from pcmklog.model import Line

LinkKind = Literal[
    "error", "earlier error", "agent", "parameter", "unit", "software", "configured", "dependency", "difference",
    "port", "definition", "account", "companion", "symlink", "error class", "subsystem", "none",
]  # fmt: skip
"""Where the failure refers to an object: in its `error`, in a `parameter` of the resource, and so on.

With `error class` and `subsystem`, a change shares no object with the failure and is only in the same area.
`ranking.POINTS` has the points for each kind.
"""
Strength = Literal["strong", "weak", "none"]


Act = tuple[object, ...]
"""What was done, such as a command line, or a package with its versions.  The repeats of a change have equal acts."""


class Link(NamedTuple):
    """Why an object matters to the failure.  `needed` is the object as the failure has it."""

    kind: LinkKind
    needed: NamedObject | None = None


NO_LINK = Link("none")


@dataclass(frozen=True, kw_only=True)
class RankedChange:
    """An entry of the list of changes.  `shared` is the changed object that matches the object of the `link`."""

    at: float | None
    node: str | None
    act: Act
    proof: Line
    shared: NamedObject | None = None
    link: Link = NO_LINK
    strength: Strength = "none"  # a strong link is shown even next to a root cause
    other_nodes: tuple[str, ...] = ()  # on which the same change was made
    is_cleared: bool = False  # a later success shows that it was harmless
    is_only_file_time: bool = False  # only the modification time of a file shows it, and not what was changed

    @property
    def is_linked(self) -> bool:
        """Whether it shares an object with the failure, rather than being only recent or in the same subsystem."""
        return self.link.kind not in ("error class", "subsystem", "none")


class LoggedError(NamedTuple):
    """An error that a program logged several `times` from `at` on.  The output of a collected command has no time."""

    program: str
    message: str
    node: str | None
    proof: Line
    at: float | None = None
    times: int = 1
