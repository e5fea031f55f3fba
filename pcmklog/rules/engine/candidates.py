"""What detectors hand to the engine: findings that may still be suppressed or merged into others."""

from enum import StrEnum
from typing import Literal, NamedTuple

from pcmklog.model import Finding


class Origin(StrEnum):
    """The kind of detector.  They run in this order, and what was accepted earlier wins a merge."""

    RULE = "rule"
    STATUS = "status"
    LINE = "line"


class MergeRule(NamedTuple):
    """Which accepted findings make a candidate a duplicate.

    `superseded_by` are codes or their prefixes; the candidate's own code always counts.  `by_any` adds findings of any
    code: `fault` every fault on any node, `error` what a rule's function reports as an error or worse.  The candidate
    must begin between `before_s` before the other begins and `after_s` after it ends.
    """

    superseded_by: tuple[str, ...] = ()
    by_any: Literal["", "fault", "error"] = ""
    before_s: float = 0.0
    after_s: float = 0.0
    same_resources: bool = False  # each of its resources must be reported already
    any_zone: bool = False  # times that differ by a time zone are equal
    once: bool = False  # a remark of the same code covers it at any time
    any_node: bool = False  # its node is not known


class Candidate(NamedTuple):
    """A finding before suppression and merging.

    `suppressed` says why its detector knows that it is not to be reported; `order` sorts those of one origin.
    """

    finding: Finding
    origin: Origin
    merge: MergeRule = MergeRule()
    suppressed: str = ""
    order: tuple[int, int] = (0, 0)
