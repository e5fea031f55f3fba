"""The steps around a sequence of the cluster stack: from the boot to the first resource, and on to the power-off.

`sequence_steps.toml` is the model.  These steps are read from the events on demand, and are never missing.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from math import inf
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.windows import BOOT_TO_CLUSTER_S, ROUNDING_S, SYSLOG_AFTER_COROSYNC_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.model import Line
from pcmklog.parsers.inventory.packaged_units import PACKAGED_UNITS
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.resources.tables import NO_SERVICES, Run, index_services, list_runs
from pcmklog.state.sequences.record import FIRST_STARTS_S, SequenceRecord, list_sequences
from pcmklog.store import Row, Store, once

HOST_STEP_S = 10.0  # in which a step of the host belongs to a sequence without a boot or a shutdown of the host
UNIT_KINDS = {
    "startup": ("unit.starting", "unit.started", "unit.finished", "systemd.target_reached"),
    "shutdown": ("unit.stopping", "unit.stopped"),
}
"""The kinds of events of a unit: that of the begin of its job, and then those of the end."""
TASKS = {"startup": "start", "shutdown": "stop"}
# Any other systemd than process 1 is the manager of a user, with a D-Bus of its own.
EVENTS = """
select id, node, ts, kind, daemon, text from event
where node is not null and (daemon is distinct from 'systemd' or coalesce(pid, 1) = 1)
  and (list_contains(?, kind) or list_contains(?, kind) and regexp_matches(text, ?))
"""


class HostStepModel(NamedTuple):
    """A step of `sequence_steps.toml`; `unit` matches what systemd logs about its units."""

    step: str
    unit: str = ""
    kinds: Sequence[str] = ()
    text: str = ""
    boot: bool = False


class HostStep(NamedTuple):
    """A step that was done at `ts`; `since` is when it was begun, if that is logged."""

    step: str
    ts: float
    proof: int | Line | None
    since: float | None = None


class Span(NamedTuple):
    """The time in which the steps of the host belong to a sequence."""

    since: float
    until: float


def find_sequence(store: Store, node: str | None, ts: float, kind: str | None = None) -> SequenceRecord | None:
    """Return the startup or shutdown that a node was in at a time, with the steps of its host; of two the later."""
    own = (one for one in list_sequences(store) if one.node == node and kind in (None, one.kind))
    near = (one for one in own if one.earliest - ROUNDING_S <= ts <= one.latest)
    inside = [one for one in near if (span := find_span(store, one)).since <= ts <= span.until]
    return min(inside, key=lambda one: (max(one.began - ts, ts - one.ended, 0.0), -one.began), default=None)


def find_span(store: Store, sequence: SequenceRecord) -> Span:
    """Return the time from the boot to the first starts of resources, or from the first stop to the next boot."""
    since = max(sequence.earliest, sequence.began - HOST_STEP_S)
    if sequence.kind == "startup":
        boot = _find_boot(store, sequence)
        # systemd's first lines are older than the syslog daemon that writes them.
        since = since if boot is None else max(sequence.earliest, min(since, boot - HOST_STEP_S))
        return Span(since, min(sequence.latest, sequence.ended + FIRST_STARTS_S))
    until = min(sequence.latest, sequence.ended + HOST_STEP_S)
    host = find_host_shutdown(store, sequence.node, sequence.began) or find_host_shutdown(store, sequence.node, until)
    if host is None:
        return Span(since, until)
    return Span(max(sequence.earliest, min(since, host.began - ROUNDING_S)), min(sequence.latest, host.until))


def involves_host(store: Store, sequence: SequenceRecord) -> bool:
    """Return whether a sequence was part of a boot or of a shutdown of its host."""
    if sequence.kind == "startup":
        return _find_boot(store, sequence) is not None
    return find_host_shutdown(store, sequence.node, sequence.began) is not None


def list_host_steps(store: Store, sequence: SequenceRecord) -> list[HostStep]:
    """Return the steps of the model that are logged around a sequence, and its first or last resource, in order."""
    span = find_span(store, sequence)
    events = _index_events(store).between([sequence.node], *span)
    early = [event for event in events if event.ts <= sequence.began + SYSLOG_AFTER_COROSYNC_S]
    steps = (_match_step(model, early if model.boot else events, sequence.kind) for model in _load_model(sequence.kind))
    found = [*filter(None, (*steps, _find_resource_step(store, sequence, span)))]
    proofs = {step.proof for step in found}
    found += (step for step in _list_storage_steps(store, sequence, span) if step.proof not in proofs)
    return sorted(found, key=lambda step: step.ts)


def _list_storage_steps(store: Store, sequence: SequenceRecord, span: Span) -> Iterator[HostStep]:
    if store.has("block.*"):
        from pcmklog.state.storage.changes import list_storage_steps  # noqa: PLC0415 - only with storage

        for step, first, last in list_storage_steps(store, sequence.node, sequence.kind, *span):
            yield HostStep(step, last.ts, last.event, first.ts if first.ts < last.ts else None)


def _find_boot(store: Store, sequence: SequenceRecord) -> float | None:
    """Return when the host came up for a startup; None if it ran before, or the logs do not show it."""
    since = max(sequence.earliest, sequence.began - BOOT_TO_CLUSTER_S)
    events = _index_events(store).between([sequence.node], since, sequence.began + SYSLOG_AFTER_COROSYNC_S)
    for model in _load_model("startup"):
        if model.boot and (times := [event.ts for event in events if event.kind in model.kinds]):
            return float(times[-1])
    return None


def _match_step(model: HostStepModel, events: Sequence[Row], kind: str) -> HostStep | None:
    """Return a step as systemd logged it, or else as its daemon did."""
    begin, *ends = UNIT_KINDS[kind]
    of_unit = [one for one in events if model.unit and one.kind in UNIT_KINDS[kind] and re.search(model.unit, one.text)]
    begun = next((one for one in of_unit if one.kind == begin), None)
    own = (one for one in events if one.kind in model.kinds and re.search(model.text, one.text))
    done = next((one for one in of_unit if one.kind in ends), None) or next(own, None)
    if done is None:
        return None
    return HostStep(model.step, done.ts, done.id, begun.ts if begun and begun.ts <= done.ts else None)


def _find_resource_step(store: Store, sequence: SequenceRecord, span: Span) -> HostStep | None:
    """Return the first start of a resource in a startup, or the last stop in a shutdown that got to its end."""
    starts, stops = _index_starts_and_stops(store)
    if sequence.kind == "startup":
        first = starts.first(sequence.node, sequence.began, span.until)
        return HostStep("first resource started", first.ts, first.id) if first else None
    last = stops.last(sequence.node, min(sequence.ended, span.until))
    is_last = last is not None and last.ts >= sequence.began and sequence.outcome == "complete"
    return HostStep("last resource stopped", last.ts, last.id) if last and is_last else None


def list_running_resources(store: Store, sequence: SequenceRecord) -> list[Run]:
    """Return the resources that had not been stopped on a node when its shutdown began."""
    own = (run for run in _list_service_runs(store) if run.node == sequence.node and run.first_seen <= sequence.began)
    return [run for run in own if coalesce(run.stopped, run.until, inf) >= sequence.began]


@once
def _list_service_runs(store: Store) -> list[Run]:
    helpers = {name for name, service in index_services(store).items() if service.form in NO_SERVICES}
    return [run for run in list_runs(store) if run.role == "started" and run.resource not in helpers]


@once
def _index_starts_and_stops(store: Store) -> tuple[TimeIndex, TimeIndex]:
    runs = _list_service_runs(store)
    return (
        TimeIndex(make_row(id=run.since_event, node=run.node, ts=run.since) for run in runs if run.since_event),
        TimeIndex(make_row(id=run.stopped_event, node=run.node, ts=run.stopped) for run in runs if run.stopped_event),
    )


@once
def _index_events(store: Store) -> TimeIndex:
    models = [*_load_model("startup"), *_load_model("shutdown")]
    kinds = sorted({kind for model in models for kind in model.kinds})
    units = "|".join(dict.fromkeys(model.unit for model in models if model.unit))
    unit_kinds = [*UNIT_KINDS["startup"], *UNIT_KINDS["shutdown"]]
    return TimeIndex(store.rows(EVENTS, kinds, unit_kinds, units) if store.has(*kinds, *unit_kinds) else [])


@cache
def _load_model(kind: str) -> tuple[HostStepModel, ...]:
    rows = packaged.table("pcmklog.state.host.boots", "sequence_steps.toml")["step"]
    return tuple(
        HostStepModel(unit="|".join(_build_patterns(row.get("units", ()))), **row[kind]) for row in rows if kind in row
    )


def _build_patterns(units: Iterable[str]) -> Iterator[str]:
    """Yield what matches `Started <unit> - ...` and `Reached target <description>.`, in Python and in DuckDB."""
    for unit in units:
        yield rf"^\w+ (target )?({re.escape(unit)}( - .*)?|{re.escape(PACKAGED_UNITS[unit])})\.*$"
