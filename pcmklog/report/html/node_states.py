"""What each node was from when to when: members seen, quorum, DC; from the key `state`."""

from collections.abc import Iterable, Mapping
from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.data.types import Report
from pcmklog.state.nodes.conditions import MESSAGING_ASPECTS, ViewInterval, track_node_views

ASPECTS = (*MESSAGING_ASPECTS, "members", "quorum", "dc")


class MembershipView(NamedTuple):
    """A node's view of the cluster at one time: its status, the members and the DC.

    `look` is quorate, inquorate, member (quorum not logged), down or unknown.
    """

    look: str
    members: tuple[str, ...]
    dc: str | None


Views = Mapping[str, list[tuple[int, int, MembershipView]]]


def collect_membership_views(report: Report) -> Views:
    """Return each node's views of the cluster in chronological order."""
    rows = (row for row in facts.get_rows(report, "state") if row.get("aspect") in ASPECTS)
    states = (
        (str(row.get("node")), str(row["aspect"]), str(row.get("value")), since, until)
        for row in rows
        if (since := wording.parse_epoch_ms(row.get("since"))) is not None
        and (until := wording.parse_epoch_ms(row.get("until"))) is not None
    )
    return {node: _choose_looks(own) for node, own in track_node_views(states).items()}


def _choose_looks(intervals: Iterable[ViewInterval[int]]) -> list[tuple[int, int, MembershipView]]:
    """Return the views as they are drawn: a node that is up is a member only if it logged its members."""
    turns: list[tuple[int, int, MembershipView]] = []
    for since, until, (condition, members, dc) in intervals:
        view = MembershipView(condition if condition != "up" else "member" if members else "unknown", members, dc)
        if since < until:
            turns.append((turns.pop()[0] if turns and turns[-1][2] == view else since, until, view))
    return turns
