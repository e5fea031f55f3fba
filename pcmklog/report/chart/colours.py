"""Give the nodes of a report their colours, which are the same in every chart and section."""

from collections import Counter
from collections.abc import Iterator

from pcmklog.report import facts
from pcmklog.report.data.types import Report

COLOURS = range(1, 7)
"""The numbers of the CSS classes `n1` to `n6`."""


def assign_node_colours(report: Report) -> dict[str, int]:
    """Return the number of each node's colour.  A node that is not in the result is grey.

    In a cluster with more nodes than colours, the nodes that are involved in incidents come first.  They can share
    a colour, but two nodes in the same chart do so only if that chart has more nodes than there are colours.
    """
    groups = [*_list_involved_nodes(report)]
    listed = (str(node.get("name")) for node in facts.get_rows(report, "nodes"))
    names = [*dict.fromkeys((*listed, *(node for group in groups for node in group)))]
    if len(names) <= len(COLOURS):
        return dict(zip(names, COLOURS, strict=False))
    colours: dict[str, int] = {}
    uses: Counter[int] = Counter()
    for group in groups:
        for node in group:
            if node not in colours:
                taken = {colours.get(other) for other in group}
                colours[node] = min((colour in taken, uses[colour], colour) for colour in COLOURS)[-1]
                uses[colours[node]] += 1
    unused = (colour for colour in COLOURS if not uses[colour])
    return colours | dict(zip([name for name in names if name not in colours], unused, strict=False))


def _list_involved_nodes(report: Report) -> Iterator[list[str]]:
    """Yield the nodes that have a lane of their own, for each incident."""
    postmortem = facts.get_section(report, "postmortem")
    for incident in (*facts.get_rows(postmortem, "incidents"), *facts.get_rows(postmortem, "other_incidents")):
        lanes = facts.get_rows(facts.get_section(incident, "chart"), "lanes")
        yield [lane["node"] for lane in lanes if lane["kind"] == "node" and lane["node"]]
