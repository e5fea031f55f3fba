"""Whether quorum as logged is what the members' votes make it, by the configuration that the bundle holds."""

from collections.abc import Iterator
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import make_row
from pcmklog.state.config.config_files import parse_number
from pcmklog.state.config.corosync import CorosyncConfig, Quorum, count_majority, read_corosync_configs
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.store import Row, Store

STEADY_VOTES_S = 5.0  # a shorter state is only a change in progress
MOVING_VOTES = ("last_man_standing", "auto_tie_breaker", "allow_downscale")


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
    stacks = {node.name: node.stack or "" for node in store.table("node")}
    configs = {config.file.node: config for config in read_corosync_configs(store, with_cman=True)}
    found: list[QuorumMismatch] = []
    compared = 0
    lacks: set[str] = set()
    for interval in _list_steady_intervals(store):
        config, has_plugin = configs.get(interval.node), stacks.get(interval.node, "").startswith("plugin")
        if interval.node not in stacks:
            lacks.add("no configuration of the node")
            continue
        count = _count_plugin_votes(store, interval) if has_plugin else _count_votes(config, interval)
        if isinstance(count, str):
            lacks.add(count)
            continue
        # wait_for_all holds quorum back, and a member without the plugin has no vote: then `no` contradicts nothing
        waits = has_plugin or (config and config.is_on("wait_for_all", "two_node"))
        compared += 1
        if (interval.logged == "yes") != count.is_quorate and not (interval.logged == "no" and waits):
            found.append(
                QuorumMismatch(
                    interval.node,
                    interval.logged,
                    count.votes,
                    count.expected,
                    count.needed,
                    interval.ts,
                    interval.proof,
                    interval.members_proof,
                )
            )
    return found, compared, "; ".join(sorted(lacks)) or "no node logged quorum and members for the same time"


def _count_votes(config: CorosyncConfig | None, interval: Row) -> Quorum | str:
    """Return the count for the members of an interval, or why there is none."""
    if config and config.has_device:
        return "a quorum device votes too, and its vote is not in every log"
    if config and (config.is_on(*MOVING_VOTES) or config.is_weighted):
        return "the configuration lets the votes change (last_man_standing, auto_tie_breaker or unequal votes)"
    if config and (config.names or (config.read_option("expected_votes") and not config.is_on("two_node"))):
        return config.has_quorum(interval.members, were_all_up=False)
    return "no corosync.conf or cluster.conf with expected votes (collect /etc/corosync/corosync.conf)"


def _count_plugin_votes(store: Store, interval: Row) -> Quorum | str:
    """Pacemaker's plugin counts by itself, and keeps the expected votes in the CIB."""
    rows = store.settings("cib.xml", "property.expected-quorum-votes", interval.node)
    if not rows or (expected := parse_number(rows[0])) is None:
        return "no cib.xml with expected-quorum-votes"
    return count_majority(len(interval.members), expected)


def _list_steady_intervals(store: Store) -> Iterator[Row]:
    """Yield the intervals in which a node had the same quorum and the same members."""
    members = group_intervals(store, "members")
    for node, own in group_intervals(store, "quorum").items():
        for quorum in select_intervals(own, -inf, inf):
            for one in select_intervals(members[node], quorum.since, quorum.until):
                ts = max(quorum.since, one.since)
                if min(quorum.until, one.until) - ts >= STEADY_VOTES_S:
                    yield make_row(
                        node=node,
                        logged=quorum.value,
                        members=one.value.split(", "),
                        ts=ts,
                        proof=quorum.proof,
                        members_proof=one.proof,
                    )
