"""Limit how many findings of one rule are listed one by one, and how much evidence a finding has."""

from collections import Counter
from collections.abc import Container, Sequence
from dataclasses import replace

from pcmklog.common.times import find_latest, unknown_last
from pcmklog.database.rows import group_rows
from pcmklog.model import ONLY_QUOTED, SEVERITIES, Finding
from pcmklog.words import clock, day, list_first

MAX_OF_RULE = 1000
"""The latest findings of one rule that are listed, whatever they are about."""
MAX_LISTED = 50
"""So many are listed for each node and resource all the same, so that one that keeps failing hides no other."""
MAX_EVIDENCE = 40
"""Lines of one finding that a report shows."""
MAX_REPEATS = 12
"""Lines that say the same, which a rule gives as evidence; further ones would push out those that say more."""
MAX_COURSE_LINES = 30
"""The same for lines that tell a course of events, such as that of a fencing."""
MAX_NAMED = 3  # resources in the title of a summary
SUMMARY = "summary"
"""The variant of the finding that stands for those beyond the limit."""


def limit_findings(findings: Sequence[Finding]) -> tuple[list[Finding], list[Finding]]:
    """Split the findings of one rule into those to report and those beyond the limit.

    The latest ones are kept, and the latest of each node and resource (or daemon).  One more finding a node counts the
    older ones.
    """
    by_node: dict[str | None, list[Finding]] = group_rows(findings, "node")
    recent = {*map(id, _sort_by_time(findings)[-MAX_OF_RULE:])}
    reported: list[Finding] = []
    left_out: list[Finding] = []
    for own in by_node.values():
        latest, older = _split_by_age(own, recent)
        if len(older) > 1:
            reported += [_summarize(older), *latest]
            left_out += older
        else:  # a summary of one finding would save nothing
            reported += own
    return reported, left_out


def _sort_by_time(findings: Sequence[Finding]) -> list[Finding]:
    return sorted(findings, key=lambda one: unknown_last(one.at))


def _split_by_age(findings: Sequence[Finding], recent: Container[int]) -> tuple[list[Finding], list[Finding]]:
    """Return those that are `recent` (by id) or among the latest of a subject, and the others; both oldest first."""
    latest: list[Finding] = []
    older: list[Finding] = []
    seen: Counter[str] = Counter()
    for finding in reversed(_sort_by_time(findings)):
        subjects = finding.resources or (finding.daemon,)
        is_listed = id(finding) in recent or any(seen[subject] < MAX_LISTED for subject in subjects)
        (latest if is_listed else older).append(finding)
        seen.update(subjects)
    return latest[::-1], older[::-1]


def _summarize(findings: Sequence[Finding]) -> Finding:
    """Build one finding for many, as severe as the worst of them and with the best evidence of the first ones."""
    first, last = findings[0], findings[-1]
    resources = tuple(dict.fromkeys(name for one in findings for name in one.resources))
    about = f" for {list_first(resources, MAX_NAMED)}" if resources else ""
    where = f" on {first.node}" if first.node else ""
    return replace(
        first,
        title=f"{len(findings):,} earlier findings of this kind{about}{where}{_time_range(first.at, last.at)}; "
        "only later ones are listed one by one.",
        until=find_latest(*(one.until or one.at for one in findings)),
        nodes=tuple(dict.fromkeys(name for one in findings for name in one.nodes)),
        evidence=tuple(dict.fromkeys(proof for one in findings for proof in one.evidence[:1]))[:MAX_EVIDENCE],
        severity=max((one.severity or "info" for one in findings), key=SEVERITIES.index),
        confidence=min(one.confidence for one in findings),
        resources=resources,
        quote="",
        lead="",
        omits_node=False,
        pid=None,
        other_pids=(),
        spared=(),
        variant=ONLY_QUOTED if all(one.is_only_quoted for one in findings) else SUMMARY,
    )


def _time_range(first: float | None, last: float | None) -> str:
    if first is None or last is None:
        return ""
    begin, end = (f"{day(at)} " if day(first) != day(last) else "" for at in (first, last))
    return f", from {begin}{clock(first)} to {end}{clock(last)}"
