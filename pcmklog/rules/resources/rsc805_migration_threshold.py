"""Resources can no longer run on a node: migration-threshold reached.

## What it finds
The scheduler's `Forcing ... away from ... after n failures` (until Pacemaker 2.1.1) and `... cannot run on ... due to
reaching migration threshold`. Repeats at every calculation are one finding, which is dated by the failure. If
that is older than the logs, the finding has no time; if the fencing of the node cleared it, it is for information.

## Why it matters
The node is up but must not run these resources until somebody cleans up the failures. If they fail on the remaining
nodes too, the service is down.

## What to do
1. [changes] Fix the cause of the resource's failure, which is reported separately.
   @goal failure-cleared form=node
2. [changes] Set the resource's `failure-timeout` if failures should expire automatically.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf

from pcmklog.common.times import are_near, is_at_or_after, require_time
from pcmklog.common.windows import SAME_MOMENT_S, SLOW_REACTION_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.model import Event, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.engine.periods import Periods
from pcmklog.state.attributes.history import read_history
from pcmklog.state.disruptions import find_disruptions
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.state.resources.failures import Failure, find_failures
from pcmklog.store import Row, Store, once
from pcmklog.words import clock, listing

FAIL_COUNT = "fail-count-"


@rule("RSC805", "migration-threshold", "warning", reads=("resource.banned", "transition.calculated"))
def migration_threshold(store: Store) -> Iterator[Finding]:
    """Report, for each node, the resources that their fail count bans from it."""
    for row in _list_bans(store):
        names = listing(row.resources)
        own = [one for one in find_failures(store) if one.node == row.node and one.is_time_read and one.ts is not None]
        finding = Finding(
            row.node,
            f"{names} can no longer run on {row.node}. The migration-threshold was reached {_describe_time(row, own)}.",
            at=row.first,
            until=row.last if row.last is not None and row.last > row.first else None,
            evidence=tuple(row.events[:MAX_REPEATS]),
            extra={"resource": row.resources[0]} if row.resources else {},
            resources=tuple(filter(None, row.resources or ())),
        )
        if fencing := _find_clearing(store, row):
            title = f"{names} reached migration-threshold on {row.node} {_describe_time(row, own)}"
            cleared = f"the fencing at {clock(fencing.ended)} cleared the fail count"
            yield replace(finding, title=f"{title}, but {cleared}.", severity="info", variant="cleared")
        elif _was_just_cleared(store, row):
            title = f"The scheduler still kept {names} off {row.node} at {clock(row.first)}"
            cleared = "although the fail count had just been cleared"
            yield replace(finding, title=f"{title}, {cleared}.", severity="info", variant="outdated")
        elif old := _find_old_failure(row, own):
            title = f"{names} cannot run on {row.node}. The migration-threshold was reached {old.when}."
            yield replace(finding, title=title, at=None, until=None, variant="standing")
        elif _is_fatal(store, row):
            yield replace(finding, variant="everywhere")
        else:
            yield finding


def _list_bans(store: Store) -> Iterator[Row]:
    """Yield the lines about each node, apart for each disruption in which one of its resources failed."""
    failed = (one for one in find_failures(store) if one.is_time_read and not one.is_before_logs)
    failures = TimeIndex(make_row(id=0, node=f"{one.node} {strip_instance(one.rsc)}", ts=one.ts) for one in failed)
    periods = Periods(find_disruptions(store))
    groups: dict[tuple[str, int | None], list[Event]] = {}
    for event in store.events("resource.banned"):
        if node := event.fields.get("node"):
            place = f"{node} {strip_instance(event.fields.get('rsc', ''))}"
            failure = failures.last(place, coalesce(event.ts, inf) + SAME_MOMENT_S)
            groups.setdefault((node, periods.locate(failure.ts) if failure else None), []).append(event)
    for (node, _), events in groups.items():
        times = [event.ts for event in events if event.ts is not None]
        yield make_row(
            node=node,
            first=min(times, default=None),
            last=max(times, default=None),
            all_banned=_date_last_ban(events),
            resources=sorted({event.fields["rsc"] for event in events if "rsc" in event.fields}),
            events=[event.id for event in events],
        )


def _date_last_ban(events: Sequence[Event]) -> float | None:
    """Return the time by which each of the resources had been banned."""
    firsts: dict[str, float] = {}
    for event in events:
        if event.ts is not None and "rsc" in event.fields:
            name = strip_instance(event.fields["rsc"])
            firsts[name] = min(event.ts, firsts.get(name, inf))
    return max(firsts.values(), default=None)


def _was_just_cleared(store: Store, row: Row) -> bool:
    """Return whether the scheduler only used fail counts that had been cleared a moment before."""
    if row.first is None or not row.resources:
        return False
    changes = [_index_fail_counts(store).last(f"{row.node} {strip_instance(name)}", row.last) for name in row.resources]
    return all(
        one is not None and one.is_cleared and row.last - SAME_MOMENT_S <= one.ts <= row.first for one in changes
    )


@once
def _index_fail_counts(store: Store) -> TimeIndex:
    rows: list[Row] = []
    for change in read_history(store, f"{FAIL_COUNT}.*").changes:
        if change.ts is not None:
            place = f"{change.node} {change.name.removeprefix(FAIL_COUNT).partition('#')[0]}"
            rows.append(make_row(id=len(rows), node=place, ts=change.ts, is_cleared=not change.value))
    return TimeIndex(rows)


def _is_fatal(store: Store, row: Row) -> bool:
    """Return whether the scheduler kept these resources from all nodes about when it banned them from this one."""
    if row.first is None or not row.resources:
        return False
    fatal = _index_fatal_failures(store)
    return all(
        fatal.has(strip_instance(name), row.first - SAME_MOMENT_S, row.first + SLOW_REACTION_S)
        for name in row.resources
    )


@once
def _index_fatal_failures(store: Store) -> TimeIndex:
    events = (event for event in store.events("resource.restart_prevented") if "starting anywhere" in event.text)
    return TimeIndex(
        make_row(id=event.id, node=strip_instance(event.fields.get("rsc", "")), ts=event.ts) for event in events
    )


def _describe_time(row: Row, failures: Sequence[Failure]) -> str:
    """Return when the threshold was reached; the scheduler repeats the line for as long as the failures count."""
    if row.all_banned is not None and row.all_banned - row.first >= 1:
        return f"at or before {clock(row.all_banned)}"
    logged = (one.ts for one in failures if not one.is_before_logs)
    is_new = row.first is None or any(are_near(row.first, ts, SLOW_REACTION_S) for ts in logged)
    return f"{'at' if is_new else 'at or before'} {clock(row.first)}"


def _find_old_failure(row: Row, failures: Sequence[Failure]) -> Failure | None:
    """Return the last failure of the resources, if all of theirs are older than the logs."""
    names = {strip_instance(name) for name in row.resources if name}
    own = [one for one in failures if strip_instance(one.rsc) in names]
    return own[-1] if own and all(one.is_before_logs for one in own) else None


def _find_clearing(store: Store, row: Row) -> FencingRow | None:
    """Return the fencing that ended the ban as soon as it began: the fail counts of a node go with the node."""
    if row.first is None:
        return None
    done = (one for one in read_fencings(store) if one.target == row.node and one.is_done and one.notified)
    prompt = (one for one in done if abs(coalesce(one.wanted, inf) - row.first) <= SLOW_REACTION_S)
    prompt = (
        one
        for one in prompt
        if not find_disruptions(store).was_mended(row.first, row.first, by=require_time(one.wanted))
    )
    return next((one for one in prompt if is_at_or_after(one.notified, row.last - SAME_MOMENT_S)), None)
