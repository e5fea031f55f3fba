"""The times in which a node's copy of a DRBD resource was not connected to that of a peer, by the node's own log."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from math import inf

from pcmklog.common.windows import SAME_RESULT_S
from pcmklog.database.rows import group_rows
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.state.replication.config import read_resources
from pcmklog.state.replication.lines import DrbdLine, read_lines
from pcmklog.store import Store, once

BROKEN = frozenset({"NetworkFailure", "Timeout", "BrokenPipe", "ProtocolError"})
APART = BROKEN | {
    "StandAlone", "Disconnecting", "Unconnected", "TearDown", "WFConnection", "Connecting", "WFReportParams",
}  # fmt: skip
"""The states of a connection in which nothing is replicated."""
SPLIT = ("drbd.split_brain", "drbd.split_brain_handled")
RESOLVED = "drbd.split_brain_resolved"
HANDSHAKE = (*SPLIT, RESOLVED, "drbd.copies_compared")
KIB_PER_BIT = 4


@dataclass(eq=False)
class Gap:
    """A time without replication, from the line `first`; it has not `ended` if the log shows no connection after it.

    `peer` is empty if it is not known.  `connected` is when the connection before it was made, and `error` what broke
    that.  `lines` are all that the node logged of the resource in that time.
    """

    first: DrbdLine
    peer: str
    connected: float
    error: DrbdLine | None
    was_primary: bool
    lines: list[DrbdLine] = field(default_factory=list)
    ended: float | None = None

    @property
    def node(self) -> str:
        """The node that logged it."""
        return self.first.node

    @property
    def began(self) -> float:
        """When the node noticed it."""
        return self.first.ts

    @property
    def is_broken(self) -> bool:
        """Whether the connection failed, and was not closed."""
        return self.first.get_new("conn") in BROKEN

    @property
    def was_peer_primary(self) -> bool:
        """Whether the peer was primary when the connection ended."""
        return self.first.get_old("peer") == "Primary"

    @property
    def primary_since(self) -> float | None:
        """From when the node could write without its peer; None if the log does not show that it could."""
        first = next((one for one in self.lines if "role" in one.changes), None)
        if first and first.get_new("role") == "Primary" and not self.was_primary:
            return first.ts
        return self.began if self.was_primary or first or self.find_line("drbd.generation_started") else None

    def covers(self, ts: float) -> bool:
        """Return whether replication was off at a time."""
        return self.began <= ts <= (self.ended or inf)

    def find_line(self, *kinds: str) -> DrbdLine | None:
        """Return the first line of one of these kinds."""
        return next((one for one in self.lines if one.event.kind in kinds), None)

    def list_role_changes(self, role: str) -> list[DrbdLine]:
        """Return the lines with which the node became `Primary` or `Secondary`."""
        return [one for one in self.lines if one.get_new("role") == role]

    def count_changed_kib(self, side: str = "self") -> int | None:
        """Return how much DRBD last marked as changed on `self` or `peer`; after a crash it marks more than was."""
        bits: dict[str, int] = {}
        for line in self.lines:
            if "bits" in line.event.fields and line.event.fields.get("side", "self") == side:
                bits[line.device] = int(line.event.fields["bits"])
            elif side == "self" and line.get_new("role") == "Primary":
                bits.clear()
        return sum(bits.values()) * KIB_PER_BIT if bits else None


@once
def list_gaps(store: Store) -> list[Gap]:
    """Return the gaps of all nodes and resources, in order of time."""
    copies: dict[tuple[str, str], list[DrbdLine]] = group_rows(read_lines(store), "node", "resource")
    gaps: list[Gap] = []
    for (node, resource), lines in copies.items():
        boots = [row.ts for row in store.table("boot") if row.node == node]
        holders = [other for other, name in copies if name == resource]
        for peer in sorted({line.peer for line in lines if line.peer}) or [""]:
            own = [line for line in lines if line.peer in ("", peer)]
            name = _name_node(store, peer) if peer else _find_only_peer(store, node, resource, holders)
            gaps += _follow_connection(own, name, boots)
    return sorted(gaps, key=lambda gap: gap.began)


@once
def list_members(store: Store) -> list[str]:
    """Return the nodes of the cluster, also those that only the log of another names."""
    named = {event.fields.get("node", "") for event in store.events("node.state", "resource.action_sent")}
    return sorted({name for name in named if name[:1].isalnum()} | {row.name for row in store.table("node")})


def _name_node(store: Store, host: str) -> str:
    """Return the name that the bundle has for a host, which DRBD may write with its domain."""
    names = (*(row.name for row in store.table("node")), *list_members(store))
    keys = get_host_keys(store)
    return next((name for name in names if keys.shorten(name) == keys.shorten(host)), host)


def _find_only_peer(store: Store, node: str, resource: str, holders: Sequence[str]) -> str:
    """Return the other node of a resource of DRBD 8: by the logs, the configuration, or as the only one there is."""
    configured = read_resources(store).get(resource)
    hosts = [_name_node(store, host) for host in configured.hosts] if configured else []
    others = ({*names} - {node} for names in (holders, hosts, list_members(store)))
    return next((names.pop() for names in others if len(names) == 1), "")


def _follow_connection(lines: Sequence[DrbdLine], peer: str, boots: Sequence[float]) -> list[Gap]:
    """Return the gaps in the lines of one node on one connection."""
    gaps: list[Gap] = []
    error: DrbdLine | None = None
    connected, promoted = -inf, inf
    for line in lines:
        state, last = line.get_new("conn"), gaps[-1] if gaps else None
        if last and last.ended is None:
            last.lines.append(line)
        elif state in APART:
            is_new = line.get_old("conn") == "StandAlone" or any(promoted < ts <= line.ts for ts in boots)
            promoted = inf if is_new else promoted
            error = error if error and line.ts - error.ts <= SAME_RESULT_S else None
            gaps.append(Gap(line, peer, connected, error, promoted < inf, [line]))
        elif line.event.kind == "drbd.connection_failed":
            error = line
        elif last and line.event.kind in HANDSHAKE and line.ts - connected <= SAME_RESULT_S:
            last.lines.append(line)  # DRBD 9 may be connected before it compares the copies
            last.ended = None if line.event.kind in SPLIT else last.ended
        if role := line.get_new("role"):
            promoted = line.ts if role == "Primary" else inf
        if state and state not in APART and line.get_old("conn") in APART:
            connected = line.ts
        if state and state not in APART and last and last.ended is None:
            last.ended = line.ts
    return gaps
