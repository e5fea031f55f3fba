"""`two_node` is set where it does not fit.

## What it finds
- `two_node` with a nodelist or cluster.conf of other than two nodes.
- `two_node` with expected votes that do not fit: CMAN wants 1, votequorum 2.
- What votequorum reports about it (`two_node was set but there are more than 2 nodes`).
- As a warning: `two_node` in a cluster whose fencing is disabled.

## Why it matters
Both sides of a network partition may have quorum and run the same resources, because with `two_node` one vote is
enough. Only working fencing prevents this.

## What to do
1. If the cluster does not have exactly two nodes, remove `two_node` from corosync.conf or cluster.conf on all nodes.
2. With two nodes, remove `expected_votes` from corosync.conf if that has a `nodelist`; without one keep it at 2, or
   Corosync refuses to start. In cluster.conf it must be 1:
   `<cman two_node="1" expected_votes="1"/>`
3. Configure and test fencing, delay it for one of the nodes, and keep `wait_for_all`.
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.config.properties import is_on, list_property_settings
from pcmklog.store import Row, Store
from pcmklog.words import listing

NODES = """
select count(distinct path) as n from setting
where source = ? and (path like 'nodelist.node[%].ring0_addr' or path like '%clusternode[%].name')
  and path not like '%.fence.%' and path not like '%.method[%'
"""
VOTES = """
select * from setting where source = ? and (path = 'quorum.expected_votes' or path like '%cman.expected_votes') limit 1
"""


@rule("QRM503", "two-node-misuse", "error", reads=("quorum.provider", "cman.started", "quorum.config_warned"))
def two_node_misuse(store: Store) -> Iterator[Finding]:
    """Report `two_node` where it does not fit, in one finding with one reason for all files that set it."""
    rows = [*store.settings("corosync.conf"), *store.settings("cluster.conf")]
    named = (row for row in rows if row.path == "quorum.two_node" or row.path.endswith("cman.two_node"))
    settings = [row for row in named if row.value in ("1", "yes", "on")]
    reasons: dict[str, list[Row]] = {}
    for row in settings:
        for reason in _reasons(store, row):
            reasons.setdefault(reason, []).append(row)
    warned = [
        event
        for event in store.events("quorum.config_warned", "cman.config_error")
        if "two_node" in event.text or "two-node option" in event.text
    ]
    if warned and not reasons:
        reasons["votequorum reported that it does not fit"] = settings
    for reason, rows in reasons.items():
        votes = [votes for row in rows for votes in store.rows(VOTES, row.source)]
        yield _finding(reason, rows, [*(Line(v.source, v.line) for v in votes), *(event.id for event in warned)])
    if settings and not reasons:
        disabled = _disabled(store)
        if disabled:
            proof = [Line(row.source, row.line) for row in disabled]
            yield _finding("fencing is disabled", settings, list(proof), "warning")


def _disabled(store: Store) -> list[Row]:
    """The settings that switch fencing off, if no file has it on."""
    rows = list_property_settings(store, "fencing-enabled")
    return [] if any(is_on(row) for row in rows) else rows


def _reasons(store: Store, row: Row) -> Iterator[str]:
    counted = store.one(NODES, row.source)
    nodes = counted.n if counted is not None else 0
    if nodes not in (0, 2):
        yield f"{nodes} nodes are configured"
    votes = store.one(VOTES, row.source)
    wanted = "1" if row.file == "cluster.conf" else "2"
    if votes is not None and votes.value != wanted:
        yield f"expected_votes is {votes.value}, not {wanted}"


def _finding(reason: str, rows: list[Row], more: list[int | Line], severity: str | None = None) -> Finding:
    nodes = tuple(dict.fromkeys(row.node for row in rows if row.node is not None))
    where = f" on {listing(nodes)}" if nodes else ""
    return Finding(
        None,
        f"two_node is set{where} although {reason}.",
        evidence=tuple(dict.fromkeys([*(Line(row.source, row.line) for row in rows), *more])),
        nodes=nodes,
        severity=severity,
    )
