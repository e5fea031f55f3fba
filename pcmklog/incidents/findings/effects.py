"""Look up the `[impact]` of a finding in its rule's table, and decide when the finding took effect."""

from collections.abc import Sequence
from math import inf

from pcmklog.model import EFFECT_AT, Finding
from pcmklog.rules.engine.causes import load_graph
from pcmklog.rules.engine.tables import Impact, find_table

NOT_DONE = ("pending", "lost-race")  # the variants of a fencing operation that is not known to have been carried out


def get_impact(code: str) -> Impact:
    """Return the impact of a rule's findings."""
    return find_table(code).impact


def get_time_of_effect(finding: Finding) -> float | None:
    """Return when a finding took effect; some things, such as fencing, are done only when they end."""
    if EFFECT_AT in finding.extra:
        return float(finding.extra[EFFECT_AT])
    return finding.until if get_impact(finding.code).at_end and finding.until is not None else finding.at


def find_failed_refencings(findings: Sequence[Finding]) -> dict[str, Finding]:
    """Return by node the fencing operation that failed after the node's last successful one.

    Such a node must not be called fenced, because it can still be running its services.
    """
    graph = load_graph()
    fenced: dict[str, float] = {}
    for finding in findings:
        at = get_time_of_effect(finding)
        if finding.code in graph.fencings and finding.variant not in NOT_DONE and finding.node and at is not None:
            fenced[finding.node] = max(at, fenced.get(finding.node, at))
    # The less severe findings of these rules are about unfencing, or about an operation that is still pending.
    failures = (one for one in findings if one.code in graph.failed_fencings and one.severity == "critical")
    return {one.node: one for one in failures if one.node and one.at is not None and one.at > fenced.get(one.node, inf)}
