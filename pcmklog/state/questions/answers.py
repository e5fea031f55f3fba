"""What a question of upstream's troubleshooting guide is answered with: yes, no or unknown, in words, with proofs."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from pcmklog.model import Line
from pcmklog.words import duration

YES, NO, UNKNOWN = "yes", "no", "unknown"
THE_DC, OTHER_NODES = "<DC>", "<other nodes>"
"""Stand for nodes in a request, where the bundle does not tell a node's name."""
LEAD, TRAIL = 600, 300  # seconds before and after that a report should cover


@dataclass(frozen=True)
class CommandRequest:
    """Asks for the output of an entry in the table of commands; `on` overrides the place that the table gives."""

    command: str
    arguments: Mapping[str, str] = field(default_factory=dict)
    on: str = ""


@dataclass(frozen=True)
class LogRequest:
    """Asks for the logs of some nodes, between two times on the cluster's clock where these are known."""

    nodes: tuple[str, ...]
    since: float | None = None
    until: float | None = None

    @property
    def names_all_nodes(self) -> bool:
        return not {THE_DC, OTHER_NODES} & {*self.nodes}


Request = CommandRequest | LogRequest


@dataclass(frozen=True)
class Answer:
    """`collect` is the request that fetches what would tell, where the bundle cannot say."""

    question: str
    verdict: str
    text: str
    proofs: tuple[int | Line, ...] = ()
    collect: Request | None = None


@dataclass(frozen=True)
class Case:
    """A node that was lost or fenced, or a resource that failed, with the answers about it."""

    kind: str  # node, resource
    subject: str
    node: str
    ts: float | None
    title: str
    answers: tuple[Answer, ...]


def cannot_say(question: str, missing: str, collect: Request) -> Answer:
    """What is missing in the bundle, and how to collect it."""
    return Answer(question, UNKNOWN, f"Not in this log: there is no {missing}.", (), collect)


def ends_too_soon(question: str, seconds: float | None, collect: Request) -> Answer:
    """What would be logged later than the logs go on."""
    ends = f"it ends {duration(seconds)} after that" if seconds is not None and seconds >= 0 else "it ends before that"
    return Answer(question, UNKNOWN, f"Not in this log: {ends}.", (), collect)


def report_of(node: str, ts: float | None) -> LogRequest:
    """Ask for the logs of a node around a time."""
    return LogRequest((node,)) if ts is None else LogRequest((node,), ts - LEAD, ts + TRAIL)
