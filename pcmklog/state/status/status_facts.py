"""What status output in the bundle says: facts with their place and time, and the software that it identifies."""

import re
from collections.abc import Mapping
from typing import NamedTuple

from pcmklog.database.rows import group_rows
from pcmklog.model import Line
from pcmklog.state.releases.compatibility import shorten_release
from pcmklog.store import Query, Store, once
from pcmklog.words import version_key

FACTS = Query(
    requires="snapshot_fact",
    sql="""
select f.*, s.tool, s.node as host, s.cluster, s.source, s.ts as taken
from snapshot_fact f join snapshot s on s.id = f.snapshot
order by s.ts nulls last, s.id, f.line, f.name, f.node
""",
)
DATED_EVENT = "select 1 as one from event where ts is not null limit 1"
STATUS_ROUND_S = 600.0  # in which somebody runs a status command on one node after another

# Remote and guest nodes have an `action`, and run no stack.
STACKS = Query(
    requires="snapshot_fact",
    sql="""
select coalesce(a.node, f.name) as node, s.stack
from snapshot s join snapshot_fact f on f.snapshot = s.id left join node_alias a on a.host = f.name
where s.stack is not null and f.subject = 'node' and f.action = ''
order by s.local nulls first, s.id
""",
)
RELEASES = Query(
    requires="snapshot_fact",
    sql="""
select coalesce(a.node, s.dc) as node, s.version
from snapshot s left join node_alias a on a.host = s.dc
where s.dc is not null and s.version is not null
order by s.local nulls first, s.id
""",
)


class Stated(NamedTuple):
    """A fact from status output, with its host and time: the columns of `snapshot_fact` and `snapshot`."""

    snapshot: int
    subject: str
    name: str
    state: str
    said: str
    node: str | None
    action: str
    reason: str
    ts: float | None
    tool: str
    host: str | None
    taken: float | None
    proof: Line
    number: int = 0  # its place among all facts

    @property
    def at(self) -> float | None:
        """When it happened, or else when the command was run."""
        return self.taken if self.ts is None else self.ts

    @property
    def says_online(self) -> bool:
        """Whether a node was online, as an unclean one is whose resource could not be stopped."""
        return re.search(r"\bonline\b", self.said) is not None

    def describe_state(self) -> str:
        """Return the state in the words of the output, with its node."""
        said = " ".join((self.said or self.state).split())
        return f"{said} on {self.node}" if self.node and self.node not in said.split() else said


def are_simultaneous(one: Stated, other: Stated) -> bool:
    """Return whether two facts come from different nodes at about the same time, as far as that is known."""
    if not one.host or not other.host or one.host == other.host:
        return False
    if one.taken is None or other.taken is None:
        return one.taken is other.taken and one.proof.source == other.proof.source
    return abs(one.taken - other.taken) <= STATUS_ROUND_S


@once
def list_status_facts(store: Store) -> list[Stated]:
    """Return all facts of status output in order of time."""
    return [
        Stated(
            row.snapshot, row.subject, row.name, row.state, row.said, row.node, row.action, row.reason,
            row.ts, row.tool, row.host, row.taken, Line(row.source, row.line), number,
        )
        for number, row in enumerate(store.rows(FACTS))
    ]  # fmt: skip


def group_by_snapshot(store: Store) -> list[list[Stated]]:
    """Return the facts of status output, in one list for each run of a command."""
    return list(group_rows(list_status_facts(store), "snapshot").values())


def has_dated_logs(store: Store) -> bool:
    """Return whether the bundle has log lines with a time beside its status output."""
    return bool(store.rows(DATED_EVENT))


@once
def map_shown_stacks(store: Store) -> Mapping[str, str]:
    """Return the stack of each node that Pacemaker's status lists, in Pacemaker's words."""
    return {row.node: row.stack for row in store.rows(STACKS)}


@once
def map_shown_releases(store: Store) -> Mapping[str, str]:
    """Return the release of each node that was shown as the DC; nothing if logs or packages tell of any release."""
    if any(row.product == "pacemaker" for row in store.table("release")):
        return {}
    return {row.node: shorten_release(row.version) for row in store.rows(RELEASES) if version_key(row.version)}
