"""The times in which a secondary ran beside a primary, and did not follow it."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import DATABASE_MONITOR_S, SAME_MOMENT_S
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.state.replication.copy_sign import CopySign
from pcmklog.state.replication.signs import FOLLOWING, index_signs
from pcmklog.state.resources.tables import IN_PLACE, Run, list_outages, list_runs
from pcmklog.store import Store, once

VARIANT = "behind"  # of the findings
SECONDARY_SETTLING_S = 15.0  # after a start or a promotion, in which a secondary connects
FLAP_S = 1.5  # for which a secondary may connect, only to be turned away


class Lag(NamedTuple):
    """The secondary on `node` did not follow the `primary`, as the sign `first` shows; `until` is None if that lasts.

    It `is_restart` if it had not followed since one of them was started, and `has_outlasted_primary` if it was still
    behind when that went down.
    """

    resource: str
    node: str
    primary: str
    since: float
    until: float | None
    first: CopySign
    is_restart: bool
    has_outlasted_primary: bool


def list_behind(signs: Sequence[CopySign]) -> Iterator[tuple[CopySign, float]]:
    """Yield the first sign of each time in which one copy was behind, and the end of that time."""
    first, ended = None, inf
    for sign in signs:
        if sign.shows == "behind":
            if first and sign.ts - ended > FLAP_S:
                yield first, ended
                first = None
            first, ended = first or sign, inf
        elif first and (sign.shows in FOLLOWING or sign.shows == "primary") and not _is_stale(sign, first):
            ended = min(ended, sign.ts)
    if first:
        yield first, ended


def _is_stale(sign: CopySign, behind: CopySign) -> bool:
    """Return whether a CIB only shows a value that a line of the service, its agent or a hook has outdated."""
    return sign.is_late and (behind.is_reported or not behind.is_stated)


@once
def list_lags(store: Store) -> list[Lag]:
    """Return the lags of all databases in order of time."""
    runs = group_rows(list_runs(store), "resource", "role") if index_signs(store) else {}
    lags = (
        lag
        for name, signs in index_signs(store).items()
        for node, own in group_rows(signs, "node").items()
        for first, end in list_behind(own)
        for secondary in runs[name, "started"]
        if secondary.node == node and secondary.first_seen < end and first.ts < coalesce(secondary.until, inf)
        for primary in runs[name, "promoted"]
        if primary.node != node and (lag := _overlap(store, first, end, secondary, primary))
    )
    return sorted(lags, key=lambda lag: lag.since)


def _overlap(store: Store, first: CopySign, end: float, secondary: Run, primary: Run) -> Lag | None:
    """Return the part of a time behind in which both ran."""
    started = max(coalesce(one.since, -inf) for one in (secondary, primary))
    since, lost = max(first.ts, started), coalesce(primary.until, inf)
    until = min(end, coalesce(secondary.until, inf), lost)
    has_died = secondary.ending in ("failed", "node lost") and secondary.until == until < since + DATABASE_MONITOR_S
    if since >= until or has_died or not (first.is_stated or since < _bound_loss(store, primary) - SAME_MOMENT_S):
        return None
    is_restart = first.ts < started + SECONDARY_SETTLING_S
    ended = None if until == inf else until
    return Lag(secondary.resource, secondary.node, primary.node, since, ended, first, is_restart, until == lost < inf)


def _bound_loss(store: Store, primary: Run) -> float:
    """Return the earliest time at which a primary may have gone down."""
    if primary.until is None:
        return inf
    own = (row for row in list_outages(store) if (row.resource, row.source) == (primary.resource, primary.node))
    bounds = (
        coalesce(row.earliest, row.began - DATABASE_MONITOR_S)
        for row in own
        if row.cause not in IN_PLACE and abs(row.began - primary.until) < SAME_MOMENT_S
    )
    return min(bounds, default=primary.until)
