"""Measure the downtime that a client felt."""

from collections.abc import Iterable
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce
from pcmklog.state.resources.tables import NO_SERVICES, Outage


def list_down_meanwhile(outages: Iterable[Outage], since: float | None, until: float | None) -> tuple[str, ...]:
    """Return the services that were down at some time in a range, for whatever reason."""
    if since is None or until is None:
        return ()
    rows = (row for row in outages if row.form not in NO_SERVICES and row.cause != "removed" and row.began <= until)
    near = (row for row in rows if coalesce(row.ended, row.latest if row.is_removed else inf) >= since)
    return tuple(dict.fromkeys(row.parent or row.resource for row in near))


def is_lasting(outage: Outage) -> bool:
    """Return whether a service is known to be still down when the logs end."""
    return outage.ended is None and not (outage.is_removed or outage.is_partial)


class Length(NamedTuple):
    """For how many seconds any service was down: the estimate and its bounds.  `most` is None without a bound."""

    seconds: float
    least: float
    most: float | None


def measure_downtime(outages: Iterable[Outage]) -> Length | None:
    """Return the length of the outages that are over, or None if none is; the same time counts once."""
    if not (over := [(row, row.ended) for row in outages if row.ended is not None]):
        return None
    most = _measure_union((coalesce(row.earliest, -inf), ended) for row, ended in over)
    return Length(
        _measure_union((row.began, ended) for row, ended in over),
        _measure_union((row.latest, ended) for row, ended in over if row.is_end_seen),
        most if most < inf else None,
    )


def _measure_union(spans: Iterable[tuple[float, float]]) -> float:
    total, counted = 0.0, -inf
    for began, ended in sorted(spans):
        total, counted = total + max(0.0, ended - max(began, counted)), max(counted, ended)
    return round(total, 3)
