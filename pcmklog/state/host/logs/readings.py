"""Decide what the timestamps of a log leave open: the order of day and month, and which zone a name means."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from itertools import pairwise

from pcmklog.common.windows import DAY_S
from pcmklog.ingest.time.node_clock import NodeClock
from pcmklog.parsers.timestamps.finder import Timestamp
from pcmklog.parsers.timestamps.zone_names import list_utc_offsets
from pcmklog.store import Query, Row, Store, once

SERVICE_LINE_S = 15.0  # to an operation, within which a line of a service goes with it
OPERATIONS = Query(
    requires="resource.* | executor.*",
    sql="""
select node, min(ts) as ts from event
where ts is not null and (starts_with(kind, 'resource.') or starts_with(kind, 'executor.'))
group by node, ts // 10 qualify row_number() over (partition by node order by min(ts) desc) <= 50
""",
)
CountLines = Callable[[NodeClock, Sequence[float]], int]
"""Counts the times near which the log has a line, if it is read by this clock."""


def may_be_ambiguous(timestamp: Timestamp) -> bool:
    """Return whether a log that begins with this timestamp may have ambiguous dates or zone names."""
    return timestamp.date is not None or timestamp.zone_name not in ("", "UTC")


def choose_order(clock: NodeClock, texts: Sequence[str]) -> NodeClock:
    """Return the clock with the order of day and month in which these lines of a log make most sense."""
    from pcmklog.parsers.timestamps.days import list_orders  # noqa: PLC0415 - as in `parsers/timestamps/finder.py`

    dated = [(text, timestamp.date) for text in texts if (timestamp := clock.find_timestamp(text)) and timestamp.date]
    readings: dict[tuple[float, ...], str] = {}
    for order in list_orders([date for _, date in dated], clock.span[1]) if dated else ():
        timestamps = map(replace(clock, order=order).find_timestamp, (text for text, _ in dated))
        readings.setdefault(tuple(timestamp.local_time for timestamp in timestamps if timestamp), order)
    readings.pop((), None)
    if not readings:
        return clock
    order = readings[min(readings, key=lambda local_times: _rate_dates(clock, local_times))]
    return replace(clock, order=order, order_note=f"its dates are read as {order}" * (len(readings) > 1))


def _rate_dates(clock: NodeClock, local_times: Sequence[float]) -> tuple[bool, bool, float, float]:
    """Return whether dates go back or lie in the future, their days from the cluster's logs, and how far they reach."""
    first, last = clock.span
    goes_back = any(earlier - later > DAY_S for earlier, later in pairwise(local_times))
    distance = min(max(first - local_time, local_time - last, 0.0) for local_time in local_times)
    return goes_back, max(local_times) > clock.latest, distance // DAY_S, max(local_times) - min(local_times)


def choose_zones(
    store: Store, node: str | None, clock: NodeClock, texts: Sequence[str], count: CountLines
) -> NodeClock:
    """Resolve ambiguous zone names: return the clock that puts most lines of a log near its node's operations.

    The choice is between the zones that have the name in its timestamps, unless the node's own is one of them.  A node
    whose zone is not known is in the zone of the log, unless only UTC puts lines beside its operations.
    """
    named = {
        timestamp.zone_name: timestamp
        for text in texts
        if (timestamp := clock.find_timestamp(text)) and timestamp.zone_name
    }
    for name, timestamp in named.items():
        offsets = list_utc_offsets(name)
        is_known = clock.zone is not None and (
            len(offsets) == 1 or clock.get_utc_offset(timestamp.local_time) in offsets
        )
        if is_known or not any(offsets):
            continue
        times = [row.ts for row in _read_operations(store) if node in (row.node, None)]
        if clock.zone is None and count(clock, times):
            continue
        choices = [replace(clock, named_zones={**clock.named_zones, name: offset}) for offset in offsets]
        counts = [count(choice, times) for choice in choices]
        if clock.zone is not None or any(counts):
            chosen = choices[counts.index(max(counts))]
            clock = replace(chosen, zone_note=_describe_zone(chosen, name, is_fitting=any(counts)))
    return clock


def _describe_zone(clock: NodeClock, name: str, *, is_fitting: bool) -> str:
    minutes = round(clock.named_zones[name] / 60)
    offset = f"UTC{'-' if minutes < 0 else '+'}{abs(minutes) // 60:02}:{abs(minutes) % 60:02}"
    assumed = f"{name} is assumed to mean {offset}" + " and the node to be in UTC" * (clock.zone is None)
    reason = "its lines then fit the cluster's operations" if is_fitting else "that is its commonest meaning"
    return f"{assumed}, because {reason}"


@once
def _read_operations(store: Store) -> list[Row]:
    """Return the last times at which each node logged something about a resource."""
    return [*store.rows(OPERATIONS)]
