"""Say what a fault means for the service, in the words of the `[impact]` of its rule's table."""

from collections.abc import Sequence

from pcmklog.incidents.findings.tables import find_lesson, get_impact, get_time_of_effect
from pcmklog.model import Finding
from pcmklog.words import clock, dated, fill_placeholders, listing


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
