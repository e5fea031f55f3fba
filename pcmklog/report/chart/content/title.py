"""The title of a chart, which says what it shows.  The headline of the incident says what happened."""

from pcmklog.report.chart.content.focus import Focus
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.prose import compose
from pcmklog.report.narrative.types import Prose
from pcmklog.report.sequences.types import Waterfall
from pcmklog.rules.engine.causes import is_mismatch, load_graph
from pcmklog.timeline.phases.lookup import index_sequences

MEMBERSHIP_RULES = ("MEM", "QRM")  # how their codes begin


def write_title(case: IncidentContext, focus: Focus, waterfall: Waterfall | None) -> Prose:
    """Return the title of the chart of an incident."""
    started = [node for node in focus.failed if "startup" in _list_sequence_kinds(case, focus, node)]
    if started[1:] and any(map(is_mismatch, case.report.findings)):
        return compose("Startups of `<nodes>`", nodes=started)
    if case.fenced:
        return _name_fencing(case, case.fenced)
    if waterfall:
        node = waterfall["failing"]["node"]
        kinds = _list_sequence_kinds(case, focus, node) or [waterfall["failing"]["kind"]]
        return compose(f"{' and '.join(kinds).capitalize()} of `<node>`", node=node)
    return _name_subject(case, focus)


def _name_fencing(case: IncidentContext, fenced: list[str]) -> Prose:
    """Return the title for fenced nodes.  It distinguishes the failure of a node from that of a resource on it."""
    first = case.first_failure
    if first in case.fencings or first.node not in fenced:
        return compose("Fencing of `<nodes>`", nodes=fenced)
    if first.operation and first.resources:
        return compose("Failure of `<names>` and fencing of `<nodes>`", names=first.resources, nodes=fenced)
    return compose("Failure and fencing of `<nodes>`", nodes=fenced)


def _list_sequence_kinds(case: IncidentContext, focus: Focus, node: str) -> list[str]:
    return [*dict.fromkeys(one.kind for one in index_sequences(case.store).select(node, focus.frame))]


def _name_subject(case: IncidentContext, focus: Focus) -> Prose:
    first = case.first_failure
    if first.operation and first.resources and first.node:
        return compose("Failure of `<names>` on `<node>`", names=first.resources, node=first.node)
    if first.code.startswith(load_graph().of_stack) and first.node:
        return compose("Cluster software on `<node>`", node=first.node)
    if any(entry.kind == "software-paused" and entry.node == first.node for entry in case.entries):
        return compose("Pause of `<node>`", node=first.node or "")
    if first.code.startswith(MEMBERSHIP_RULES):
        return ["Membership and quorum"]
    return ["Services and nodes" if focus.services or focus.bystanders else "Nodes"]
