"""Whether quorum as logged is what the members' votes make it, by the configuration that the bundle holds."""

from __future__ import annotations

import re
from collections.abc import Iterator
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import make_row
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.store import Row, Store

STEADY_S = 5.0  # seconds: what is shorter is a change under way
FILES = {"corosync.conf": "%", "cluster.conf": "%", "cib.xml": "property.expected-quorum-votes"}
NAMED = re.compile(r"(nodelist\.node|cluster\.clusternodes\.clusternode)\[.*\]\.name")
VOTES = re.compile(r"(\.quorum_votes|clusternode\[.*\]\.votes)$")
NUMBER = re.compile(r" *[-+]?[0-9]{1,9} *")


class QuorumMismatch(NamedTuple):
    """An interval in which the quorum that a node logged does not follow from its votes."""

    node: str
    logged: str
    votes: int
    expected: int
    needed: int
    ts: float
    proof: int
    members_proof: int


def check_quorum_votes(store: Store) -> tuple[list[QuorumMismatch], int, str]:
    """Return the mismatches, the number of intervals compared, and why there were none to compare."""
    nodes = {node.name: _read_vote_settings(store, node) for node in store.table("node")}
    found: list[QuorumMismatch] = []
    compared = 0
    lacks: set[str] = set()
    for interval in _list_steady_intervals(store):
        node = nodes.get(interval.node)
        expected, why = _count_expected_votes(node)
        if node is None or expected is None:
            lacks.add(why)
            continue
        votes = len(interval.members.split(", "))
        needed = 1 if node.two_node else expected // 2 + 1
        # wait_for_all holds quorum back, and a member without the plugin has no vote: then `no` contradicts nothing
        waits = node.wait_for_all or node.two_node or (node.stack or "").startswith("plugin")
        compared += 1
        if (interval.logged == "yes") != (votes >= needed) and not (interval.logged == "no" and waits):
            found.append(
                QuorumMismatch(
                    interval.node,
                    interval.logged,
                    votes,
                    max(expected, votes),
                    needed,
                    interval.ts,
                    interval.proof,
                    interval.members_proof,
                )
            )
    return found, compared, "; ".join(sorted(lacks)) or "no node logged quorum and members for the same time"


def _count_expected_votes(node: Row | None) -> tuple[int | None, str]:
    """Return the votes that the configuration of a node expects, or why they are not known."""
    if node is None:
        return None, "no configuration of the node"
    if node.device:
        return None, "a quorum device votes too, and its vote is not in every log"
    if node.moving or node.weighted:
        return None, "the configuration lets the votes change (last_man_standing, auto_tie_breaker or unequal votes)"
    if node.stack and node.stack.startswith("plugin"):
        return node.plugin, "no cib.xml with expected-quorum-votes"
    expected = node.expected if node.expected is not None and not node.two_node else node.named
    return (
        expected or None
    ), "no corosync.conf or cluster.conf with expected votes (collect /etc/corosync/corosync.conf)"


def _list_steady_intervals(store: Store) -> Iterator[Row]:
    """Yield the intervals in which a node had the same quorum and the same members."""
    members = group_intervals(store, "members")
    for node, own in group_intervals(store, "quorum").items():
        for quorum in select_intervals(own, -inf, inf):
            for one in select_intervals(members[node], quorum.since, quorum.until):
                ts = max(quorum.since, one.since)
                if min(quorum.until, one.until) - ts >= STEADY_S:
                    yield make_row(
                        node=node,
                        logged=quorum.value,
                        members=one.value,
                        ts=ts,
                        proof=quorum.proof,
                        members_proof=one.proof,
                    )


def _read_vote_settings(store: Store, node: Row) -> Row:
    """Return what the files of a node say about votes; the first of each kind counts."""
    kinds = (store.settings(file, pattern, node.name) for file, pattern in FILES.items())
    rows = [row for own in kinds for row in own if row.source == own[0].source]
    on = {row.path for row in rows if row.value == "1"}

    def most(*paths: str) -> int | None:
        return max((int(row.value) for row in rows if row.path in paths and NUMBER.fullmatch(row.value)), default=None)

    return make_row(
        stack=node.stack,
        expected=most("quorum.expected_votes", "cluster.cman.expected_votes"),
        named=sum(1 for row in rows if NAMED.fullmatch(row.path) and ".fence." not in row.path),
        plugin=most(FILES["cib.xml"]),
        two_node=on & {"quorum.two_node", "cluster.cman.two_node"},
        wait_for_all="quorum.wait_for_all" in on,
        device=any(row.path.startswith(("quorum.device.", "cluster.quorumd.")) for row in rows),
        moving=on & {"quorum.last_man_standing", "quorum.auto_tie_breaker", "quorum.allow_downscale"},
        weighted=any(VOTES.search(row.path) and row.value != "1" for row in rows),
    )
