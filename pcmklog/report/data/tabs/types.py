"""The shape of the page's key `tabs`.  A list of numbers refers to the rows of `Tabs.events`."""

from typing import Literal, TypedDict

from pcmklog.report.narrative.types import EventLine, Prose

Mood = Literal["ok", "bad", "quiet"]


class EventSelection(TypedDict):
    """The rows of one table in order of time, and the number of events that the page has no room for."""

    rows: list[int]
    left_out: int


class NodeLoss(TypedDict):
    """How often one kind of loss happened to a node, with the first and the last time."""

    label: str
    count: int
    first: str
    last: str


class NodeTab(TypedDict):
    """A node, with its state at the end of the logs in a few words."""

    name: str
    state: str
    mood: Mood
    losses: list[NodeLoss]
    events: EventSelection


class OutageTabRow(TypedDict):
    """An outage of a service, which ran on the node `source` before, and on `target` afterwards."""

    incident: str | None
    resource: str  # the group, or its only member that was down
    down: str
    up: str | None
    is_estimate: bool
    duration: str
    reason: str
    source: str
    target: str | None


class ServiceTab(TypedDict):
    """A group, or a resource that is in none, with its state at the end of the logs."""

    name: str
    cluster: str | None
    resources: list[str]
    state: Prose
    is_down: bool
    has_fault: bool
    total: Prose
    outages: list[OutageTabRow]
    events: EventSelection


class Tabs(TypedDict):
    """The content of the three tabs.  `fencing` and `membership` belong to the tab Cluster."""

    events: list[EventLine]
    fencing: EventSelection
    membership: EventSelection
    nodes: list[NodeTab]
    services: list[ServiceTab]
