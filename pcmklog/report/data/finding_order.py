"""Findings in the order of their numbers: by incident a root cause, then what followed from it, each finding once.

The cause graph may have several causes for one finding, and nothing forbids a circle; a story is a tree in it (a
finding stands under the first cause it names), flattened with depths, so that no view needs recursion.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from pcmklog.report import facts
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row


class LinkedFinding(NamedTuple):
    """A finding with its causes, its effects and its distance from the root cause."""

    finding: Row
    depth: int
    causes: tuple[Row, ...]
    effects: tuple[Row, ...]


class CausalChain(NamedTuple):
    """A finding that has no cause within its incident, followed by its consequences.

    `rank` counts the root causes from 1, 0 is none.
    """

    rank: int
    entries: tuple[LinkedFinding, ...]

    @property
    def root(self) -> Row:
        """The finding that began it."""
        return self.entries[0].finding


def list_causal_chains(report: Report) -> list[CausalChain]:
    """Group all findings into causal chains, in the order of their numbers."""
    findings = {str(row["id"]): row for row in sorted(facts.get_rows(report, "findings"), key=read_finding_number)}
    effects, groups = _effects(findings), map_findings_to_incidents(report)
    named = {str(root) for root in facts.get_section(report, "verdict").get("root_causes") or ()}
    free = {key: None for key, finding in findings.items() if not _parent(finding, findings, groups)}
    seen: set[str] = set(free)
    told, rank = [], 0
    for root in (*free, *(key for key in findings if key not in free)):
        if root in free or root not in seen:  # what nothing explains, then circles
            seen.add(root)
            rank += root in named
            told.append(CausalChain(rank if root in named else 0, tuple(_walk(root, findings, effects, seen, groups))))
    return told


def map_findings_to_incidents(report: Report) -> dict[str, str]:
    """Map the id of each finding that belongs to an incident to the id of that incident."""
    return {
        str(finding): str(incident.get("id"))
        for incident in facts.get_rows(report, "incidents")
        for finding in incident.get("findings") or ()
    }


def read_finding_number(finding: Row) -> int:
    """Return the number of a finding, which is the same in every view and in `--around f3`."""
    return int("".join(filter(str.isdigit, str(finding.get("id")))) or 0)


def _walk(
    root: str, findings: Mapping[str, Row], effects: Mapping[str, list[str]], seen: set[str], groups: Mapping[str, str]
) -> Iterator[LinkedFinding]:
    """Walk from a root to all that is not yet told, deep before wide; a stack, for chains can be long."""
    stack = [(root, 0)]
    while stack:
        key, depth = stack.pop()
        yield LinkedFinding(
            findings[key],
            depth,
            tuple(findings[cause] for cause in _causes(findings[key], findings)),
            tuple(findings[effect] for effect in effects[key]),
        )
        fresh = [
            effect
            for effect in effects[key]
            if effect not in seen and _parent(findings[effect], findings, groups) == key
        ]
        seen.update(fresh)
        stack.extend((effect, depth + 1) for effect in reversed(fresh))


def _effects(findings: Mapping[str, Row]) -> Mapping[str, list[str]]:
    led_to: dict[str, list[str]] = defaultdict(list)
    for key, finding in findings.items():
        for cause in _causes(finding, findings):
            led_to[cause].append(key)
    return led_to


def _parent(finding: Row, findings: Mapping[str, Row], groups: Mapping[str, str]) -> str | None:
    """Give the cause under which a finding stands: the first that it names, in the same incident."""
    cause = next(iter(_causes(finding, findings)), None)
    return cause if cause is not None and groups.get(cause) == groups.get(str(finding.get("id"))) else None


def _causes(finding: Row, findings: Iterable[str]) -> list[str]:
    named = dict.fromkeys(str(cause) for cause in finding.get("caused_by") or ())
    return [cause for cause in named if cause in findings and cause != str(finding.get("id"))]
