"""Whether some nodes have quorum without the others.  Source: votequorum(5), corosync-qdevice(8)."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection

from pcmklog.parsers.cib.values import parse_int
from pcmklog.rules.checks.setup import Setup, UndecidedError

NODE_SETTING = re.compile(r"nodelist\.(node[^.]*)\.(\w+)")


def keeps_quorum(setup: Setup, left: Collection[str]) -> bool | None:
    """Return whether the nodes that are left have quorum; None without the votequorum settings that say so."""
    try:
        if "quorum.provider" not in setup.corosync:
            return None
    except UndecidedError:
        return None
    listed = _read_node_list(setup)
    by_name = {entry[key]: entry for entry in listed for key in ("ring0_addr", "name") if key in entry}
    by_id = {entry.get("nodeid"): entry for entry in listed}
    entries = [by_name.get(name) or by_id.get(setup.cib.nodes[name].id) for name in left]
    total = sum(map(_count_votes, listed)) or len(setup.cluster_nodes)
    if is_two_node(setup) and total <= 2:
        return bool(left)
    is_weighted = any(_count_votes(entry) != 1 for entry in listed)
    if (is_weighted and None in entries) or "quorum.votes" in setup.corosync:
        return None
    device = setup.read_corosync("quorum.device.votes", total - 1).value if setup.has_qdevice else 0
    expected = max(total + device, setup.read_corosync("quorum.expected_votes", 0).value)
    if setup.read_corosync("quorum.last_man_standing", 0).value:
        expected = min(expected, len(left) + 1)
    is_voting = bool(left) and not any(fault.kind == "quorum device" for fault in setup.faults)
    votes = sum(_count_votes(entry or {}) for entry in entries) + device * is_voting
    if 2 * votes == expected and setup.read_corosync("quorum.auto_tie_breaker", 0).value:
        return _wins_tie(setup, listed, entries)
    return 2 * votes > expected


def is_two_node(setup: Setup) -> bool:
    """Return whether corosync.conf sets two_node."""
    return bool(setup.read_corosync("quorum.two_node", 0).value)


def _read_node_list(setup: Setup) -> list[dict[str, str]]:
    entries: dict[str, dict[str, str]] = defaultdict(dict)
    for path, row in setup.corosync.items():
        if found := NODE_SETTING.fullmatch(path):
            entries[found[1]][found[2]] = row.value
    return list(entries.values())


def _count_votes(entry: dict[str, str]) -> int:
    return parse_int(entry.get("quorum_votes", ""), 1)


def _wins_tie(setup: Setup, listed: list[dict[str, str]], left: list[dict[str, str] | None]) -> bool | None:
    """Return whether the node that breaks a tie is left; with more nodes away it depends on which went first."""
    ids = sorted(parse_int(entry.get("nodeid", "")) for entry in listed)
    if None in left or not all(ids) or len(left) != len(ids) - 1:
        return None
    row = setup.corosync.get("quorum.auto_tie_breaker_node")
    choice = row.value if row else "lowest"
    winner = {"lowest": ids[0], "highest": ids[-1]}.get(choice) or parse_int(choice)
    return any(parse_int(entry.get("nodeid", "")) == winner for entry in left if entry)
