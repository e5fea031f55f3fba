"""Read cluster properties as cib.xml sets them and as they were at a time, under their present or former names.

Pacemaker 3.0.2 renamed the properties of fencing: `stonith-enabled` is `fencing-enabled` now.  The old names are still
read; where a configuration has both, the new one wins.
"""

from bisect import bisect_right
from itertools import groupby, takewhile, zip_longest
from math import inf
from operator import attrgetter

from pcmklog.common.windows import LOSS_TO_PLAN_S, SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.model import Line
from pcmklog.parsers.cib.values import list_property_names, parse_bool
from pcmklog.state.attributes.properties import PropertyChange, list_changes
from pcmklog.store import Query, Row, Store, once

SETTINGS = Query(
    requires="setting:cib.xml",
    sql="""
select * from setting where list_contains(?::varchar[], path)
qualify rank() over (partition by source order by list_position(?::varchar[], path)) = 1
order by source, line
""",
)
NEWEST_CIB = Query(
    requires="setting:cib.xml",
    sql="""
select source, [coalesce(try_cast(any_value(value) filter (path = 'cib.admin_epoch') as bigint), 0),
  coalesce(try_cast(any_value(value) filter (path = 'cib.epoch') as bigint), 0)] as version
from setting where file = 'cib.xml' and (path like 'cib.%' or path like 'property.%') group by source
qualify rank() over (order by version desc) = 1
""",
)
MAX_PROOFS = 4


def list_property_settings(store: Store, name: str) -> list[Row]:
    """Return the settings of a property, given by its present name: for each cib.xml those that count."""
    paths = [f"property.{known}" for known in list_property_names(name)]
    return store.rows(SETTINGS, paths, paths)


def is_on(setting: Row | PropertyChange) -> bool:
    """Return whether a value is one of Pacemaker's spellings of true."""
    return parse_bool((setting.value or "").strip())


def is_off(setting: Row | PropertyChange) -> bool:
    """Return whether a value is one of Pacemaker's spellings of false; an unset one is neither on nor off."""
    return not parse_bool((setting.value or "").strip(), default=True)


def find_change(store: Store, name: str, ts: float) -> PropertyChange | None:
    """Return the last change of a property up to a time that the logs or the inputs of the scheduler show."""
    changes = list_changes(store, name)
    place = bisect_right(changes, ts, key=attrgetter("ts"))
    return changes[place - 1] if place else None


def find_maintenance(store: Store, ts: float) -> PropertyChange | None:
    """Return the logged change by which the cluster was in maintenance mode at a time."""
    change = find_change(store, "maintenance-mode", ts)
    return change if change and is_on(change) else None


def find_lasting_maintenance(store: Store) -> PropertyChange | None:
    """Return the logged change that began the maintenance mode in which the logs end.

    A node that joins later logs the setting again, so the last change may only repeat it.
    """
    latest_first = takewhile(is_on, reversed(list_changes(store, "maintenance-mode")))
    dated = [change for change in latest_first if change.ts > -inf]
    return dated[-1] if dated else None


def list_maintenance_times(store: Store) -> list[tuple[float, float | None]]:
    """Return the logged begin and end of each maintenance mode; the end is None if it lasts."""
    dated = (change for change in list_changes(store, "maintenance-mode") if change.ts > -inf)
    switches = [next(own) for _, own in groupby(dated, is_on)]
    return [(one.ts, end and end.ts) for one, end in zip_longest(switches, switches[1:]) if is_on(one)]


def prove_fencing_disabled(store: Store, ts: float | None) -> list[int | Line]:
    """Return the evidence that fencing was disabled at a time; none if it was not, or if that is not known.

    cib.xml has the value after the last change.  Logs may lack changes, so a value does not reach across a fencing that
    the scheduler planned.  Without a time it is the end of the logs.
    """
    at, changes = inf if ts is None else ts, list_changes(store, "fencing-enabled")
    place = bisect_right(changes, at, key=attrgetter("ts"))
    following = changes[place].ts if place < len(changes) else inf
    until, plans = min(at + LOSS_TO_PLAN_S, following - SAME_MOMENT_S), _index_fencing_plans(store)
    disabling = [*takewhile(is_off, (changes[n] for n in range(place)[::-1]))]
    if disabling and plans.has("", disabling[0].ts + SAME_MOMENT_S, until):
        disabling = []
    version, lines = _read_disabling_lines(store)
    is_outdated = place < len(changes) or (not disabling and bool(changes) and changes[-1].version > version)
    if is_outdated or (not disabling and plans.has("", at - SAME_MOMENT_S, inf)):
        lines = []
    events: list[int | Line] = [change.proof for change in reversed(disabling) if isinstance(change.proof, int)]
    return [*lines, *(events[:MAX_PROOFS] or [change.proof for change in disabling[-1:]])]


def was_fencing_ever_disabled(store: Store) -> bool:
    """Return whether cib.xml or any change disables fencing."""
    changes = list_changes(store, "fencing-enabled")
    return bool(_read_disabling_lines(store)[1]) or any(map(is_off, changes))


@once
def _read_disabling_lines(store: Store) -> tuple[tuple[int, ...], list[Line]]:
    """Return the version of the newest cib.xml, and the lines in which its copies disable fencing."""
    newest = {row.source: tuple(row.version) for row in store.rows(NEWEST_CIB)}
    off = [row for row in list_property_settings(store, "fencing-enabled") if row.source in newest and is_off(row)]
    return max(newest.values(), default=()), [Line(row.source, row.line) for row in off[:MAX_PROOFS]]


@once
def _index_fencing_plans(store: Store) -> TimeIndex:
    """Index the lines that only a scheduler with fencing enabled logs; guest nodes are fenced without it too."""
    plans = store.events("fencing.scheduled")
    return TimeIndex(
        event._replace(node="")
        for event in plans
        if not event.text.startswith("Guest") and "container" not in event.text
    )
