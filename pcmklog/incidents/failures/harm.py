"""A harm as a value: what failed, what that needs, what it said, and when the same thing worked."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.incidents.failures.footprints import Need
from pcmklog.incidents.failures.reasons import classify_reason

if TYPE_CHECKING:
    from pcmklog.model import Line

Kind = Literal["start", "stop", "run", "hang", "boot", "link"]
"""It did not come up or join; did not stop; ended or failed a monitor; stood still; was not started; lost its peer."""


class Success(NamedTuple):
    """A time at which it did well what it failed to do; -inf if that was before the logs.  For a run, its start."""

    at: float
    node: str


class SharedRun(NamedTuple):
    """A time in which a node had a file system of the cluster mounted."""

    folder: str
    node: str
    since: float
    until: float


class Endpoint(NamedTuple):
    """An address of Corosync on a node, with its interface if that is known."""

    node: str
    address: str
    interface: str = ""


@dataclass(frozen=True, kw_only=True)
class Harm:
    """The failure of a resource, a daemon or a link on some `nodes`, which showed `at` a time.

    What was running still did so at `alive`.  It `has_spoken` if the first of its `errors` says why it failed, and
    `is_confirmed` if it was no passing mishap: it said why, it failed again, or both ends of a link logged it.
    It `has_gap` if the logs lack some of the time since it last worked.
    """

    kind: Kind
    name: str
    nodes: tuple[str, ...]
    at: float
    alive: float | None = None
    needs: Sequence[Need] = ()
    errors: Sequence[str] = ()
    successes: Sequence[Success] = ()
    starts: Sequence[Success] = ()  # before a stop that failed, or a run that ended
    shared: Sequence[SharedRun] = ()
    endpoints: Sequence[Endpoint] = ()  # of a link
    timed_out: str = ""  # the operation that did
    is_answered: bool = False  # both directions of a link use the same ports, as with knet
    is_between_nodes: bool = False  # the first of its nodes connects to the others
    has_spoken: bool = False
    is_confirmed: bool = False
    has_gap: bool = False
    is_on_each: bool = False  # each node failed by itself, so a cause has to be on all

    @cached_property
    def reason(self) -> str | None:
        """The class of the reason that it gave."""
        return found.name if self.has_spoken and (found := classify_reason(self.errors[0])) else None

    @cached_property
    def ended(self) -> float:
        """When it worked on its nodes again; inf if the logs do not show that."""
        return min((one.at for one in self.successes if one.at > self.at and one.node in self.nodes), default=inf)

    def find_last_good(self, *, anywhere: bool = False) -> Success | None:
        """Return the last success before the harm, on its nodes or on any."""
        earlier = (one for one in self.successes if one.at < self.at)
        return max((one for one in earlier if anywhere or one.node in self.nodes), default=None)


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
