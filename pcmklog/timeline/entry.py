"""An entry of the timeline, the lines that it cites, and the table of its kinds."""

from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from typing import Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_record
from pcmklog.database.near import TimeIndex, index_times
from pcmklog.model import DatedEvent, Event, Line
from pcmklog.state.virtual_time import get_real_time

MAX_CHANGES = 4  # of the CIB that an entry lists and cites; further ones are counted

Proof = int | Line
"""The ID of an event, or the address of any other line."""


class Details(NamedTuple):
    """The typed fields of an entry.  `kinds.toml` shows which of them each kind uses."""

    service: str = ""  # a group, or a resource that is in none
    resource: str = ""
    operation: str = ""
    program: str = ""  # Corosync, Pacemaker or a daemon; for a task, the tool that ran it
    pid: int | None = None
    status: int | None = None  # the exit status
    signal: int | None = None
    peer: str = ""  # the other node that takes part
    nodes: tuple[str, ...] = ()  # the nodes that saw the event or shared it, or the other ends of a link
    link: str = ""
    device: str = ""
    user: str = ""
    command: str = ""  # as it was logged
    module: str = ""  # of a task
    package: str = ""
    old: str = ""
    new: str = ""
    changes: tuple[str, ...] = ()  # the differences in the CIB
    reason: str = ""  # quoted from a cited line
    seconds: float | None = None
    occurrences: int | None = None  # how often the event happened in close succession


NO_DETAILS = Details()


class Bounds(NamedTuple):
    """The range of a time that no line states.  `earliest` is None if the logs give no lower bound."""

    earliest: float | None
    latest: float


class Entry(NamedTuple):
    """One event, however many nodes logged it.

    `ts` is on the cluster clock.  It is an estimate if the entry has `bounds`.  If the entry `is_coarse`, the logs have
    only its second.  The first of the `proofs` shows the event, and the others show its details.  A post-mortem leaves
    out an entry that `is_routine`.

    Every name and value in the entry's sentence must be in a cited line.  `support` has the lines that are cited only
    for that purpose, such as the one with an old value.  They belong to other events, so they never identify the entry.
    An entry `is_inferred` if its lines suggest the event or one of its details, but do not state it.

    If nodes log an event many times, `echoes` are the further events that only a finding cites, and `until` is the time
    of the last one.
    """

    ts: float
    kind: str
    node: str | None
    proofs: tuple[Proof, ...]
    details: Details = NO_DETAILS
    is_routine: bool = False
    bounds: Bounds | None = None
    is_coarse: bool = False
    support: tuple[Proof, ...] = ()
    is_inferred: bool = False
    echoes: tuple[int, ...] = ()
    until: float | None = None

    @property
    def real_time(self) -> float | None:
        """The time, or None for an entry of `read_undated_entries`."""
        return get_real_time(self.ts)

    def list_events(self) -> list[int]:
        """Return the IDs of all events that report this event."""
        return [*(proof for proof in self.proofs if isinstance(proof, int)), *self.echoes]

    def add_support(self, *proofs: Proof | None) -> Entry:
        """Return the entry with those of the supporting lines that are known."""
        return self._replace(support=(*self.support, *(proof for proof in proofs if proof is not None)))

    @property
    def affected_nodes(self) -> tuple[str, ...]:
        """The nodes to which the event happened.  Several nodes can share one entry, such as a loss of quorum."""
        if load_kinds()[self.kind].is_shared:
            return self.details.nodes
        return (self.node,) if self.node else ()

    @property
    def is_fencing(self) -> bool:
        """Whether it shows that its node was fenced.  If two nodes fence each other, they may log no result."""
        return self.kind in ("fenced", "fencing-confirmed") or (self.kind == "host-down" and bool(self.details.peer))


def index_entries(entries: Iterable[Entry]) -> TimeIndex:
    """Return an index of the nodes and times of some entries."""
    return index_times((entry.node, entry.ts) for entry in entries)


class Kind(NamedTuple):
    """An entry of `kinds.toml`, which describes the keys."""

    subject: Literal["host", "software", "membership", "fencing", "service", "administration"]
    sentence: str
    milestone: Literal["", "down", "up", "fenced"] = ""
    is_fault: bool = False
    is_inferred: bool = False
    is_shared: bool = False
    noun: str = ""


@cache
def load_kinds() -> Mapping[str, Kind]:
    """Return the kinds of entries by their names."""
    table = packaged.table(__package__, "kinds.toml")
    return {name: read_record(Kind, entry, f"kinds.toml, [{name}]") for name, entry in table.items()}


def list_loggers(events: Sequence[DatedEvent]) -> tuple[str, ...]:
    """Return the nodes that logged some events, in alphabetical order."""
    return tuple(sorted({event.node for event in events if event.node}))


def cite_episode(kind: str, node: str | None, events: Sequence[DatedEvent], details: Details = NO_DETAILS) -> Entry:
    """Return an entry that begins with the first event.  It cites one line of each node, and the others are echoes."""
    first_by_node: dict[str | None, int] = {}
    for event in events:
        first_by_node.setdefault(event.node, event.id)
    proofs = tuple(first_by_node.values())
    echoes = tuple(event.id for event in events if event.id not in proofs)
    began, ended = events[0].ts, max(event.ts for event in events)
    return Entry(began, kind, node, proofs, details, echoes=echoes, until=ended if ended > began else None)


def cite_reason(
    evidence: Sequence[int], events: Mapping[int, Event], reasons: Iterable[str | None]
) -> tuple[tuple[int, ...], str]:
    """Return the events to cite, and the first of the reasons that one of them states word for word, if any.

    The first event of the `evidence` is always cited.
    """
    for reason in filter(None, reasons):
        for number in evidence:
            if number in events and reason in events[number].text:
                return tuple(dict.fromkeys((evidence[0], number))), reason
    return (evidence[0],), ""
