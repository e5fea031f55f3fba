"""The promotions of a stale copy: one that was cut off while its peer was primary.

A promotion without the peer is normal after that has died or was demoted.  So it counts only if the peer is known to
have gone on: by its own log, by a split brain, or because it stayed in the cluster.  With DRBD 9 a node may
have caught up from a third copy, and quorum may have stopped the peer; then only a split brain counts.

Source: drbd 9.2.19 drbd/drbd_receiver.c (drbd_resync), drbd/drbd_state.c (calc_quorum).
"""

from collections.abc import Iterator, Sequence
from itertools import takewhile
from math import inf
from typing import NamedTuple

from pcmklog.common.times import is_at_or_after
from pcmklog.common.windows import SAME_RESULT_S
from pcmklog.database.rows import group_rows
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.replication.config import read_resources
from pcmklog.state.replication.gaps import RESOLVED, SPLIT, Gap, list_gaps, list_members
from pcmklog.state.replication.lines import DrbdLine, read_lines
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.tables import NO_SERVICES, Outage, date_by_request, list_outages, list_runs
from pcmklog.store import Row, Store, once

PROMOTIONS = """
select event, ts, resource from resource_operation where task = 'promote' and node = ? and ts >= ? order by ts, event
"""
DRBD_AGENT_S = 10.0  # between an operation of the agent and the kernel's line
QUORUM_LOST, QUORUM_KEPT = "drbd.quorum_lost", "drbd.quorum_kept"
CAUGHT_UP = (("Inconsistent", "UpToDate"), ("Outdated", "UpToDate"))


class Divergence(NamedTuple):
    """The gaps of the node that was `ahead` and of the one `behind`; either is None without the log of that node.

    `promoted` is when the copy that was behind became primary, if a log shows it, and `proof` that event.
    """

    ahead: Gap | None
    behind: Gap | None
    promoted: float | None = None
    proof: int | None = None

    @property
    def gaps(self) -> list[Gap]:
        """Those that are logged, the earlier first."""
        return sorted(filter(None, (self.ahead, self.behind)), key=lambda gap: gap.began)

    @property
    def writer(self) -> str:
        """The node that was primary first; empty if its name is not known."""
        return self.ahead.node if self.ahead else self.gaps[0].peer

    @property
    def stale(self) -> str:
        """The node that was promoted without those writes; empty if its name is not known."""
        return self.behind.node if self.behind else self.gaps[0].peer

    @property
    def ended(self) -> float | None:
        """When the nodes were connected again."""
        return min(filter(None, (gap.ended for gap in self.gaps)), default=None)

    @property
    def missing_kib(self) -> int | None:
        """How much the stale copy lacks at most."""
        own = self.ahead.count_changed_kib() if self.ahead else None
        return self.behind.count_changed_kib("peer") if own is None and self.behind else own

    def find_line(self, *kinds: str) -> DrbdLine | None:
        """Return the first line of one of these kinds, on either node."""
        return min(filter(None, (gap.find_line(*kinds) for gap in self.gaps)), key=lambda one: one.ts, default=None)

    def find_discarded(self) -> str:
        """Return the node whose changes were overwritten; empty if none is known."""
        for gap in self.gaps if self.ended else ():
            if line := gap.find_line(RESOLVED):
                return gap.peer if "from this node" in line.event.text else gap.node
            if any(one.changes == {"disk": ("UpToDate", "Inconsistent")} for one in gap.lines):
                return gap.node
        return ""


@once
def list_divergences(store: Store) -> list[Divergence]:
    """Return the first stale promotion of each time without replication."""
    copies: dict[tuple[str, str], list[Gap]] = group_rows(list_gaps(store), "node", "first.resource")
    candidates: list[Divergence] = []
    for (node, resource), gaps in copies.items():
        for gap in (gap for gap in gaps if gap.primary_since is not None):
            others = [one for one in copies.get((gap.peer, resource), ()) if one.peer == node and _overlap(gap, one)]
            suspected = _compare_logs(gap, others) if others else _read_one_log(store, gap)
            candidates += (one for one in suspected if _is_upheld(store, one))
    found: list[Divergence] = []
    taken: set[Gap] = set()
    for one in sorted(candidates, key=lambda one: one.promoted or inf):
        if taken.isdisjoint(one.gaps):
            found.append(one)
            taken.update(one.gaps)
    return found


def list_moved(store: Store, divergence: Divergence) -> list[Outage]:
    """Return the outages of the switchover in which the stale copy was promoted."""
    at, way = divergence.promoted, ("stopped", divergence.writer, divergence.stale)
    moved = (row for row in list_outages(store) if (row.cause, row.source, row.target) == way)
    return [
        row
        for row in moved
        if at and row.form not in NO_SERVICES and row.began <= at and is_at_or_after(date_by_request(row).ended, at - 1)
    ]


def has_third_copy(store: Store, gap: Gap) -> bool:
    """Return whether writes may have passed a gap through another node.  DRBD 8 has one peer, and does not name it."""
    return bool(gap.first.peer) and gap.first.resource in _collect_with_third_copy(store)


def _overlap(one: Gap, other: Gap) -> bool:
    """Return whether two nodes logged the same gap; a log that stops early leaves its last gap open."""
    connected = max(one.connected, other.connected) - SAME_RESULT_S
    return (one.covers(other.began) or other.covers(one.began)) and connected <= min(one.began, other.began)


def _compare_logs(gap: Gap, others: Sequence[Gap]) -> Iterator[Divergence]:
    """Yield the promotions in a gap before which the peer was primary, unless its I/O was frozen."""
    for line in gap.list_role_changes("Primary"):
        for other in (one for one in others if one.covers(line.ts) and (one.primary_since or inf) < line.ts):
            found = Divergence(other, gap, line.ts, line.event.id)
            if other.find_line("drbd.generation_started") or found.find_line(*SPLIT, RESOLVED):
                yield found


def _read_one_log(store: Store, gap: Gap) -> Iterator[Divergence]:
    """Yield what a gap shows without the peer's side of it."""
    is_split = gap.find_line(*SPLIT, RESOLVED) is not None
    promotions = gap.list_role_changes("Primary")
    if gap.was_peer_primary:
        if promotions and not gap.was_primary and (is_split or _has_peer_stayed(store, gap, promotions[0].ts)):
            yield Divergence(None, gap, promotions[0].ts, promotions[0].event.id)
    elif gap.primary_since == gap.began and gap.first.get_old("peer") == "Secondary":
        if move := _find_move_to_peer(store, gap):
            yield Divergence(gap, None, move.ts, move.event)
        elif is_split:
            yield Divergence(gap, None)


def _has_peer_stayed(store: Store, gap: Gap, promoted: float) -> bool:
    """Return whether the cluster made a promotion, and the peer was a member until then, or left later and in order."""
    runs = (run for run in list_runs(store) if (run.node, run.role) == (gap.node, "promoted"))
    if gap.peer not in list_members(store) or not any(
        abs((run.since or inf) - promoted) <= DRBD_AGENT_S for run in runs
    ):
        return False
    absences = (one for one in read_absences(store) if one.node == gap.peer and one.left <= promoted + DRBD_AGENT_S)
    if away := [one for one in absences if gap.began <= (one.rejoined or inf)]:
        return all(one.is_planned and one.left > gap.began + DRBD_AGENT_S for one in away)
    changes = (one for one in store.events("node.state") if one.fields.get("node") == gap.peer)
    states = [(one.ts, one.fields.get("state")) for one in changes if one.ts is not None and one.ts <= promoted]
    return not states or (states[-1][0] < gap.began and states[-1][1] == "member")


def _find_move_to_peer(store: Store, gap: Gap) -> Row | None:
    """Return the promotion on the peer of what was demoted in a gap; the DC's syslog has a result only if it fails."""
    demotions = [line.ts for line in gap.list_role_changes("Secondary")]
    runs = (run for run in list_runs(store) if (run.node, run.role) == (gap.node, "promoted"))
    names = {run.resource for run in runs if any(abs(ts - (run.until or inf)) <= DRBD_AGENT_S for ts in demotions)}
    failures = (one for one in find_failures(store) if (one.node, one.task) == (gap.peer, "promote"))
    if not names or any(one.ts and gap.covers(one.ts) for one in failures):
        return None
    rows = store.rows(PROMOTIONS, gap.peer, demotions[0])
    return next((row for row in rows if row.resource in names and gap.covers(row.ts)), None)


def _is_upheld(store: Store, found: Divergence) -> bool:
    """Return whether nothing refutes it: no changed block, a third copy, quorum, or a connection without complaint."""
    if found.missing_kib == 0:
        return False
    if found.find_line(*SPLIT, RESOLVED):
        return True
    if has_third_copy(store, found.gaps[0]) or _may_have_lacked_quorum(store, found):
        return False
    return found.ended is None or bool(found.find_discarded())


def _may_have_lacked_quorum(store: Store, found: Divergence) -> bool:
    """Return whether the first primary lost DRBD's quorum; with only one log, whether the resource uses quorum."""
    if found.ahead and found.behind:
        return found.ahead.find_line(QUORUM_LOST) is not None
    return found.gaps[0].first.resource in _collect_with_quorum(store)


@once
def _collect_with_third_copy(store: Store) -> set[str]:
    """Return the resources that have three configured disks, two peers in a log, or a resync without the peer."""
    peers: dict[tuple[str, str], set[str]] = {}
    for line in (line for line in read_lines(store) if line.peer):
        peers.setdefault((line.node, line.resource), set()).add(line.peer)
    configured = {name for name, one in read_resources(store).items() if len({*one.hosts} - {*one.diskless}) > 2}
    resynced = {gap.first.resource for gap in list_gaps(store) if _has_resynced(gap)}
    return configured | resynced | {resource for (_, resource), names in peers.items() if len(names) > 1}


def _has_resynced(gap: Gap) -> bool:
    """Return whether a disk became current after its primary was cut off, and not by a forced promotion."""
    before = takewhile(lambda line: line.get_new("role") != "Primary", gap.lines)
    return gap.was_peer_primary and any(line.changes.get("disk") in CAUGHT_UP for line in before)


@once
def _collect_with_quorum(store: Store) -> set[str]:
    """Return the resources that use quorum.  Gaining it shows nothing: with quorum off, a node always has it."""
    logged = {line.resource for line in read_lines(store) if line.event.kind in (QUORUM_LOST, QUORUM_KEPT)}
    return logged | {name for name, one in read_resources(store).items() if one.has_quorum}
