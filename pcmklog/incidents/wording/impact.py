"""Say what a fault means for the service, in the words of the `[impact]` of its rule's table."""

from collections.abc import Sequence
from math import inf

from pcmklog.incidents.causes.lessons import find_lesson
from pcmklog.model import EFFECT_AT, Finding
from pcmklog.rules.engine.causes import load_graph
from pcmklog.rules.engine.tables import Impact, find_table
from pcmklog.words import clock, dated, fill_placeholders, listing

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


def locate_findings(findings: Sequence[Finding]) -> str:
    """Return the node and time of each finding."""
    return listing(f"on {finding.node} at {clock(finding.at)}" for finding in findings)


def describe_effect(group: Sequence[Finding], names: str = "") -> str:
    """Return one phrase for findings of one code, with `names` in place of their nodes.

    A rule without an impact is called by its name.
    """
    first, impact = group[0], get_impact(group[0].code)
    own = list(dict.fromkeys(finding.node for finding in group if finding.node))
    nodes = own or list(first.nodes)
    names = names or listing(nodes) or "the cluster"
    phrases = {find_lesson(finding, "phrase") for finding in group}
    text = (phrases.pop() if len(phrases) == 1 else "") or impact.text
    template = text if own else impact.without_node or text
    if not template:
        return f"{first.name.replace('-', ' ') or first.code} on {names}"
    phrase = template.format(nodes=names, at=clock(get_time_of_effect(first)), was="was" if len(nodes) < 2 else "were")
    return dated(fill_placeholders(phrase, first.extra))
