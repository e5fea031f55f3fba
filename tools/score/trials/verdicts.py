"""What the comparison of one statement with the record gives."""

from enum import StrEnum
from typing import NamedTuple


class Verdict(StrEnum):
    """Only FALSE and MISSING are disagreements, and only RIGHT is a merit."""

    RIGHT = "right"
    FALSE = "false"
    MISSING = "missing"
    SUSPECTED = "only suspected"
    NO_TRACE = "without a trace"
    MISLEADING = "misleading"  # such as an innocent suspect
    UNDECIDED = "undecided"  # the record cannot tell


class Topic(StrEnum):
    """What a statement is about."""

    INCIDENT = "incident"
    ALL_CLEAR = "all-clear"
    CAUSE = "cause"
    SUSPECT = "suspect"  # the first one that is shown
    BLAME = "blame"
    OUTAGE = "outage"
    DOWNTIME = "downtime"
    PLACE = "place"
    TAKEOVER = "takeover"
    LOSS = "data loss"
    NO_LOSS = "no loss"  # the statement that no data were lost
    IN_SYNC = "in sync"
    FENCING = "fencing"
    NODE_END = "node's end"
    RECOVERY = "recovery"
    RETURN = "return"
    AT_END = "at end"
    FORMATS = "formats"


class Result(NamedTuple):
    """The verdict on one statement.  Its time decides the episode; the detail is for a reader."""

    topic: Topic
    verdict: Verdict
    at: float
    detail: str


def judge_claim(topic: Topic, at: float, claim: str, objection: str) -> Result:
    """Return that a claim is false if there is an objection, and else that it is right."""
    if objection:
        return Result(topic, Verdict.FALSE, at, f"{objection}: {claim}")
    return Result(topic, Verdict.RIGHT, at, claim)
