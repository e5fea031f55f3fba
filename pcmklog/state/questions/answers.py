"""The answer to a question of upstream's troubleshooting guide: yes, no or unknown, with a text and evidence."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from pcmklog.model import Line
from pcmklog.words import duration

YES, NO, UNKNOWN = "yes", "no", "unknown"
THE_DC, OTHER_NODES = "<DC>", "<other nodes>"
"""Stand for nodes in a request, where the bundle does not tell a node's name."""
REQUEST_AFTER_S = 300  # after an event, until which a requested log should reach
REQUEST_BEFORE_S = 600  # before an event, from which a requested log should begin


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
class Question:
    """A question as it is asked, and in its `indirect` form, which follows words such as "not known"."""

    text: str
    indirect: str


@dataclass(frozen=True)
class Answer:
    """`collect` is the request that fetches what would tell, where the bundle cannot say."""

    question: Question
    verdict: str
    text: str
    proofs: tuple[int | Line, ...] = ()
    collect: Request | None = None
    missing: str = ""  # what the bundle would need to have


@dataclass(frozen=True)
class Case:
    """A node that was lost or fenced, or a resource that failed, with the answers about it."""

    kind: str  # node, resource
    subject: str
    node: str
    ts: float | None
    title: str
    answers: tuple[Answer, ...]


def answer_missing(question: Question, missing: str, collect: Request, hint: str = "") -> Answer:
    """Return the answer that something is missing in the bundle, with how to collect it."""
    return Answer(
        question, UNKNOWN, f"Not in this log: there is no {missing}{hint and f'; {hint}'}.", (), collect, missing
    )


def answer_log_ends(question: Question, seconds: float | None, collect: Request) -> Answer:
    """Return the answer that the logs end before they would show it."""
    ends = f"it ends {duration(seconds)} after that" if seconds is not None and seconds >= 0 else "it ends before that"
    return Answer(question, UNKNOWN, f"Not in this log: {ends}.", (), collect)


def request_logs(node: str, ts: float | None) -> LogRequest:
    """Return a request for the logs of a node around a time."""
    return LogRequest((node,)) if ts is None else LogRequest((node,), ts - REQUEST_BEFORE_S, ts + REQUEST_AFTER_S)
