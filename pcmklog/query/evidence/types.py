"""The answer of `pcmklog evidence`."""

from typing import Literal, NotRequired, TypedDict

from pcmklog.report.data.postmortem.types import LeadRow

ListName = Literal["changed", "differs", "new", "stands"]


class UnrankedRow(TypedDict):
    """An entry of the timeline or a log line."""

    at: str | None
    node: str | None
    file: str
    line: int
    text: str
    is_key: NotRequired[bool]  # a fault, a milestone or a command, which gets room before other entries


class UnrankedLists(TypedDict):
    """The timeline, the commands on the cluster outside its period, and the log before a failure, in order of time."""

    timeline: list[UnrankedRow]
    timeline_count: int
    commands: list[UnrankedRow]
    command_count: int
    log: list[UnrankedRow]


class EvidenceLists(TypedDict):
    """The evidence for an incident, a finding or a span of time; each list has its best entry first.

    `about` is the id of the incident or finding, "span" for a time range that was asked for, and "end" for the end of
    the logs.  `left_out` counts the entries that had no room, and `limits` say what was not looked at.
    """

    about: str
    heading: str  # under which notes are about the same; empty for a time range
    at: str | None
    until: str | None
    zone: str
    question: str  # the user's, masked and redacted like the rest
    summary: str
    has_cause: NotRequired[bool]  # a brief summary states the root cause, so the lists matter less
    unranked: NotRequired[UnrankedLists]  # only in the brief text
    unread: str  # which logs could not be read
    other_incidents: list[str]
    changed: list[LeadRow]
    differs: list[LeadRow]
    new: list[LeadRow]
    stands: list[LeadRow]
    afterwards: list[str]  # what was done after the failure
    ruled_out: list[str]  # changes near the failure that the logs refute, each with the reason
    no_link: list[str]  # the other changes near the failure, for which no link to it was found
    left_out: dict[ListName, int]
    limits: list[str]
