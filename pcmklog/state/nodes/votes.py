"""Whether quorum as logged is what the members' votes make it, by the configuration that the bundle holds."""

from __future__ import annotations

import re
from collections.abc import Iterator
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import record
from pcmklog.state.nodes.intervals import during, spells
from pcmklog.store import Row, Store

STEADY = 5.0  # seconds: what is shorter is a change under way
FILES = {"corosync.conf": "%", "cluster.conf": "%", "cib.xml": "property.expected-quorum-votes"}
NAMED = re.compile(r"(nodelist\.node|cluster\.clusternodes\.clusternode)\[.*\]\.name")
VOTES = re.compile(r"(\.quorum_votes|clusternode\[.*\]\.votes)$")
NUMBER = re.compile(r" *[-+]?[0-9]{1,9} *")


class Contradiction(NamedTuple):
    """A spell in which a node logged what its votes do not make."""

    node: str
    logged: str
    votes: int
    expected: int
    needed: int
    ts: float
    proof: int
    members_proof: int


def quorum_by_votes(store: Store) -> tuple[list[Contradiction], int, str]:
    """The contradictions, the number of spells compared, and why there were none."""
    nodes = {node.name: _configured(store, node) for node in store.table("node")}
    found: list[Contradiction] = []
    compared = 0
    lacks: set[str] = set()
    for spell in _spells(store):
        node = nodes.get(spell.node)
        expected, why = _expected(node)
        if node is None or expected is None:
            lacks.add(why)
            continue
        votes = len(spell.members.split(", "))
        needed = 1 if node.two_node else expected // 2 + 1
        # wait_for_all holds quorum back, and a member without the plugin has no vote: then `no` contradicts nothing
        waits = node.wait_for_all or node.two_node or (node.stack or "").startswith("plugin")
        compared += 1
        if (spell.logged == "yes") != (votes >= needed) and not (spell.logged == "no" and waits):
            found.append(Contradiction(spell.node, spell.logged, votes, max(expected, votes), needed, spell.ts,
                                       spell.proof, spell.members_proof))  # fmt: skip
    return found, compared, "; ".join(sorted(lacks)) or "no node logged quorum and members for the same time"


def _expected(node: Row | None) -> tuple[int | None, str]:
    """The votes that the configuration of a node expects, or why they cannot be told."""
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


def _spells(store: Store) -> Iterator[Row]:
    """The times in which a node had the same quorum and the same members."""
    members = spells(store, "members")
    for node, own in spells(store, "quorum").items():
        for quorum in during(own, -inf, inf):
            for one in during(members[node], quorum.since, quorum.until):
                ts = max(quorum.since, one.since)
                if min(quorum.until, one.until) - ts >= STEADY:
                    yield record(node=node, logged=quorum.value, members=one.value, ts=ts, proof=quorum.proof,
                                 members_proof=one.proof)  # fmt: skip


def _configured(store: Store, node: Row) -> Row:
    """What the files of a node say of votes; of each kind the first counts."""
    kinds = (store.settings(file, pattern, node.name) for file, pattern in FILES.items())
    rows = [row for own in kinds for row in own if row.source == own[0].source]
    on = {row.path for row in rows if row.value == "1"}

    def most(*paths: str) -> int | None:
        return max((int(row.value) for row in rows if row.path in paths and NUMBER.fullmatch(row.value)), default=None)

    return record(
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
