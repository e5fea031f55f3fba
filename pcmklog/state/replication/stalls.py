"""The times in which a primary logged that it could not store its data, while no operation failed."""

from __future__ import annotations

from typing import NamedTuple

from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.replication.signs import CopySign, index_signs
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.tables import list_runs
from pcmklog.store import Store

VARIANT = "cannot-write"  # of the findings
SERIES_S = 60.0  # between two lines of one stall
NOTICING_S = 120.0  # from its first line to a failed operation


class Stall(NamedTuple):
    """A series of lines with which the primary of a resource could not write."""

    resource: str
    first: CopySign
    last: CopySign


def list_stalls(store: Store) -> list[Stall]:
    """Return those that the cluster did not notice."""
    stalls: list[Stall] = []
    for name, signs in index_signs(store).items():
        runs = [run for run in list_runs(store) if (run.resource, run.role) == (name, "promoted")]
        for sign in (one for one in signs if one.shows == "stuck"):
            open_one = (
                stalls[-1] if stalls and (stalls[-1].resource, stalls[-1].last.node) == (name, sign.node) else None
            )
            if open_one and sign.ts - open_one.last.ts <= SERIES_S:
                stalls[-1] = open_one._replace(last=sign)
            elif any(run.node == sign.node and run.covers(sign.ts) for run in runs):
                stalls.append(Stall(name, sign, sign))
    return [one for one in stalls if not _was_noticed(store, one)]


def _was_noticed(store: Store, stall: Stall) -> bool:
    own = (
        one for one in find_failures(store) if (strip_instance(one.rsc), one.node) == (stall.resource, stall.first.node)
    )
    return any(0 <= (one.ts or 0.0) - stall.first.ts <= NOTICING_S for one in own)
