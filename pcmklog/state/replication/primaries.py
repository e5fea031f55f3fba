"""The copies of a database that became primary without the cluster, while its own primary ran."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.model import Finding, Line
from pcmklog.state.placement.history import find_input, load_placement
from pcmklog.state.replication.signs import index_signs
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.store import Store, once

VARIANT = "two-primaries"  # of the findings
PROMOTION_S = 600.0  # from the request for a promotion to its end, and between two signs of one second primary
BOTH_S = 2.0  # for which the cluster's primary is seen to have gone on


class SecondPrimary(NamedTuple):
    """From `at` on the copy on `node` took writes beside that on `primary`; `quote` is empty if a monitor found it."""

    resource: str
    node: str
    primary: str
    at: float
    proof: int | Line
    quote: str = ""


@once
def list_second_primaries(store: Store) -> list[SecondPrimary]:
    """Return each such time once.  In maintenance the cluster does not see whether its primary was stopped first."""
    found: list[SecondPrimary] = []
    for one in sorted(_list_candidates(store), key=lambda one: one.at):
        is_known = any(other[:2] == one[:2] and one.at - other.at <= PROMOTION_S for other in found)
        if not (is_known or _was_requested(store, one)) and _is_managed(store, one):
            found.append(one)
    return found


def find_second_primary(store: Store, finding: Finding) -> SecondPrimary | None:
    """Return the one that a finding reports."""
    own = list_second_primaries(store) if finding.variant == VARIANT else ()
    return next((one for one in own if one.proof in finding.evidence), None)


def _list_candidates(store: Store) -> Iterator[SecondPrimary]:
    for name, signs in index_signs(store).items():
        own = [run for run in list_runs(store) if run.resource == name]
        runs = [run for run in own if run.role == "promoted"]
        shown = (one for one in signs if one.shows == "primary" and not one.is_late)
        managed = (one for one in shown if any(run.node == one.node and run.covers(one.ts) for run in own))
        times = [(one.node, one.ts, one.proof, one.quote) for one in managed]
        times += ((run.node, run.first_seen, run.since_event, "") for run in runs if run.since_event)
        for node, at, proof, quote in times:
            others = (run for run in runs if run.node != node and run.first_seen < at and run.covers(at + BOTH_S))
            yield from (SecondPrimary(name, node, run.node, at, proof, quote) for run in others)


def _was_requested(store: Store, one: SecondPrimary) -> bool:
    """Return whether the cluster's last word on that copy was to promote it."""
    own = (row for row in read_witnesses(store).operations if (row.resource, row.node) == one[:2])
    tasks = [
        row.task for row in own if row.ts <= one.at + BOTH_S and row.task in ("start", "promote", "demote", "stop")
    ]
    return tasks[-1:] == ["promote"]


def _is_managed(store: Store, one: SecondPrimary) -> bool:
    used = find_input(store, one.at) or find_input(store)
    placement = load_placement(store, used.source) if used else None
    return bool(placement and one.resource in placement.resources and placement.resources[one.resource].is_managed)
