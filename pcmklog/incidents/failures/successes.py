"""When a resource or a daemon did well what it failed to do, by all witnesses."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Sequence
from math import inf

from pcmklog.incidents.failures.footprints import load_footprints
from pcmklog.incidents.failures.harm import Kind, Success
from pcmklog.incidents.failures.subjects import Subject, find_false_starts
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.places import read_service_history
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.failed_starts import SAME_ATTEMPT_S
from pcmklog.state.sequences.units import identify_unit
from pcmklog.store import Row, Store

SETTLED_S = 30.0  # from a start to the monitor or the fault that shows that it was not good
MIN_FLAPS = 2


def list_operation_successes(store: Store, name: str, task: str) -> list[Success]:
    """Return the good results of an operation; a resource that is found running was started before the logs."""
    history = read_service_history(store)
    results = history.list_successes(name, task)
    if task != "start":
        return [Success(row.ts, row.node) for row in results]
    unlogged = (Success(-inf, node) for node in history.list_hosts(name, before=-inf))
    held = (row for row in _drop_flapping(store, name, results) if row.event not in find_false_starts(store))
    return [*unlogged, *(Success(row.ts, row.node) for row in held)]


def _drop_flapping(store: Store, name: str, starts: Sequence[Row]) -> Sequence[Row]:
    """Return the first start and those that held; where each is soon followed by a failed monitor, none is good."""
    failures = [
        one.ts for one in find_failures(store) if one.ts and (strip_instance(one.rsc), one.task) == (name, "monitor")
    ]
    if len(failures) < MIN_FLAPS:
        return starts
    ordered = sorted(starts, key=lambda row: row.ts)
    held = len(ordered)

    def has_failed(row: Row) -> bool:
        place = bisect_left(failures, row.ts)
        return place < len(failures) and failures[place] - row.ts <= SETTLED_S

    if held and not has_failed(ordered[-1]) and not find_coverage(store).covers(ordered[-1].ts, SETTLED_S):
        held -= 1  # the logs end too soon to tell
    judged = held
    while held > 1 and has_failed(ordered[held - 1]):
        held -= 1
    return ordered[:held] if judged - held >= MIN_FLAPS else ordered


def list_daemon_successes(store: Store, unit: str, kind: Kind, findings: Iterable[Finding]) -> list[Success]:
    """Return the shutdowns of a daemon, or else its starts, but for those that a finding shows to have gone wrong."""
    table, wrong = load_footprints(), f"{unit} {'stop' if kind == 'stop' else 'start'}"
    if kind == "stop":
        rows = (row for row in store.table("sequence") if (row.kind, row.outcome) == ("shutdown", "complete"))
        found = [Success(row.ended, row.node) for row in rows if row.ended and unit in row.layers]
    elif kinds := table["daemon"][unit].get("started"):
        found = [Success(one.ts, one.node) for one in store.events(*kinds) if one.ts and one.node]
    else:
        found = [Success(start.ts, start.node) for start in _list_good_unit_starts(store, unit)]
    faults = [
        (one.node, at)
        for one in findings
        for at in (one.at, one.until if kind == "start" else None)
        if at and one.severity != "info" and one.code in table["harms"].get(wrong, ())
    ]
    return [
        one
        for one in found
        if not any(node == one.node and -SAME_ATTEMPT_S <= at - one.at <= SETTLED_S for node, at in faults)
    ]


def list_joins(store: Store, node: str) -> list[Success]:
    """Return when a node entered a membership with others."""
    return [Success(view.since, node) for view in group_intervals(store, "members")[node] if " " in view.value]


def find_good_peer(store: Store, subject: Subject) -> str | None:
    """Return another node on which the operation has succeeded, or that ran the resource since before the logs."""
    if not subject.is_operation:
        return None
    resource = strip_instance(subject.finding.resources[0])
    undated = read_service_history(store).list_hosts(resource, before=-inf)
    nodes = (*(run[0] for run in subject.good_runs), *undated)
    return next((node for node in nodes if node != subject.finding.node), None)


def _list_good_unit_starts(store: Store, unit: str) -> list[UnitChange]:
    """Return the starts of a service on all nodes that no failure directly followed."""
    name = f"{unit}.service"
    changes, wanted = read_unit_changes(store, None, -inf, inf), identify_unit(name)
    own = [change for change in changes if change.unit == name or (wanted and identify_unit(change.name) == wanted)]
    failed = [change for change in own if change.action == "failed"]
    return [
        start
        for start in own
        if start.action == "started"
        and not any(end.node == start.node and 0 <= end.ts - start.ts <= SAME_ATTEMPT_S for end in failed)
    ]
