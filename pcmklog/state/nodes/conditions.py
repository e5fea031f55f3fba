"""The condition of each node over time: its aspects in the table `state`, taken together."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import Literal, NamedTuple

from pcmklog.state.nodes.intervals import NO_VALUE

Condition = Literal["quorate", "inquorate", "up", "down", "fencing", "fenced", "unknown"]
"""A node is `up` if it is a member or its Corosync runs, and the logs do not show whether it has quorum."""
MESSAGING_ASPECTS = ("daemon.messaging", "daemon.heartbeat")


class NodeView(NamedTuple):
    """The condition of a node, with the members and the DC that it saw."""

    condition: Condition
    members: tuple[str, ...]
    dc: str | None


class ViewInterval[Time: float](NamedTuple):
    """From when to when a node had one view."""

    since: Time  # seconds in the store, whole milliseconds in a picture
    until: Time
    view: NodeView


def track_node_views[Time: float](
    states: Iterable[tuple[str, str, str, Time, Time]],
) -> dict[str, list[ViewInterval[Time]]]:
    """Return the views of each node in order of time, from the node, aspect, value, since and until of its states.

    The last interval has no length if a state begins with the last line.
    """
    by_node: dict[str, list[tuple[Time, Time, str, str]]] = defaultdict(list)
    for node, aspect, value, since, until in states:
        by_node[node].append((since, until, aspect, value))
    return {node: [*_merge_aspects(own)] for node, own in by_node.items()}


def _merge_aspects[Time: float](states: list[tuple[Time, Time, str, str]]) -> Iterator[ViewInterval[Time]]:
    edges = sorted({edge for since, until, _, _ in states for edge in (since, until)})
    pending = sorted(states, key=lambda state: state[:2])[::-1]
    latest: dict[str, tuple[Time, str]] = {}
    current: ViewInterval[Time] | None = None
    for since, until in zip(edges, [*edges[1:], edges[-1]], strict=True):
        while pending and pending[-1][0] <= since:
            _, end, aspect, value = pending.pop()
            latest[aspect] = end, value
        view = _judge_view({aspect: value for aspect, (end, value) in latest.items() if end >= until})
        if current and current.view != view:
            yield current
            current = None
        current = ViewInterval(current.since if current else since, until, view)
    if current:
        yield current


def _judge_view(values: Mapping[str, str]) -> NodeView:
    messaging = next((values[aspect] for aspect in MESSAGING_ASPECTS if aspect in values), None)
    listed, dc, quorum = (values.get(aspect, "unknown") for aspect in ("members", "dc", "quorum"))
    is_down = messaging not in ("running", "unknown", None)
    members = () if is_down or listed in NO_VALUE else tuple(listed.split(", "))
    condition: Condition = "up" if messaging == "running" or (members and messaging is None) else "unknown"
    if values.get("fencing") in ("pending", "fenced"):
        condition = "fenced" if values["fencing"] == "fenced" else "fencing"
    elif is_down:
        condition = "down"
    elif quorum not in NO_VALUE:
        condition = "quorate" if quorum == "yes" else "inquorate"
    return NodeView(condition, members, None if dc in NO_VALUE else dc)
