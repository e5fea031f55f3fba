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
Strength = Literal["strong", "weak", "none"]


class Failed(NamedTuple):
    """What failed on a node.  For a startup or a join, `resource` is the daemon and `operation` is empty."""

    kind: Literal["operation", "startup", "join"]
    resource: str
    operation: str
    node: str
    at: float


class LastSuccess(NamedTuple):
    """When and where the same thing last worked.  For a failed monitor, `operation` is the start of the resource."""

    node: str
    at: float
    proof: int | Line | None
    operation: str = ""


class CommandRan(NamedTuple):
    """A command was run, and is quoted as it was logged.  A task is a `ModuleApplied`."""

    command: str


class ModuleApplied(NamedTuple):
    """A configuration management tool ran a task with a module or a resource type, and logged these `arguments`."""

    module: str
    targets: tuple[str, ...]
    arguments: str = ""


class PackageChanged(NamedTuple):
    """A package changed.  A version is empty if the log does not have it."""

    verb: Literal["installed", "upgraded", "downgraded", "reinstalled", "updated", "removed"]
    package: str
    old_version: str = ""
    new_version: str = ""


class NodeRebooted(NamedTuple):
    """A command rebooted the node or shut it down."""

    command: str


class UnitChanged(NamedTuple):
    """systemd started or stopped a unit."""

    verb: Literal["started", "stopped"]
    unit: str


class FileModified(NamedTuple):
    """A tool wrote a file, or only the modification time of the file shows a change."""

    path: str


class JobRan(NamedTuple):
    """A scheduled job ran."""

    job: str


class ClusterConfigured(NamedTuple):
    """The CIB was changed."""

    edits: tuple[str, ...]


class HostEvent(NamedTuple):
    """A login, an action of the hypervisor, or another event around the failure."""

    event: str


Act = (
    CommandRan | ModuleApplied | PackageChanged | NodeRebooted | UnitChanged | FileModified | JobRan | ClusterConfigured
    | HostEvent
)  # fmt: skip


class Link(NamedTuple):
    """Why an object matters to the failure.  `needed` is the object as the failure has it."""

    kind: LinkKind
    needed: NamedObject | None = None


NO_LINK = Link("none")


@dataclass(frozen=True, kw_only=True)
class RankedChange:
    """One entry of the list.  `tool` is empty if the log identifies none."""

    at: float | None
    node: str | None
    tool: str = ""
    act: Act
    proof: Line
    shared: NamedObject | None = None
    link: Link = NO_LINK
    strength: Strength = "none"  # a strong link is shown even next to a root cause
    other_nodes: tuple[str, ...] = ()  # on which the same change was made
    is_cleared: bool = False  # a later success shows that it was harmless

    @property
    def is_only_file_time(self) -> bool:
        """Whether nothing but the modification time of a file shows it, which does not say what was changed."""
        return isinstance(self.act, FileModified) and not self.tool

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
