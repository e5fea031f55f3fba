"""What took time in an incident, as bars for the page: waits, fencings, transitions, operations and units."""

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import INCIDENT_MARGIN_S, SLOW_JOB_S
from pcmklog.database.rows import group_rows
from pcmklog.model import Line, Section
from pcmklog.report.narrative.clauses.waits import name_wait
from pcmklog.report.wording import parse_epoch_ms
from pcmklog.state.host.boots.sequence_steps import TASKS, find_span
from pcmklog.state.host.boots.unit_spans import RUN, pair_unit_changes
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes, stream_unit_changes
from pcmklog.state.resources.activities import Wait
from pcmklog.state.resources.operation_spans import list_operation_spans
from pcmklog.state.sequences.record import SequenceRecord, list_sequences
from pcmklog.state.spans import OperationSpan
from pcmklog.store import Store, once

MAX_ROWS, MAX_BARS = 12, 40  # of one kind; of one row
MOVED_S = 5.0  # a unit that took so long, or came so much earlier or later, has a row
AWAITED_SHARE = 0.25  # of an outage, from which on a wait stands out
OWN_WAITS = ("stop", "restart")  # are part of every recovery
KINDS = ("outage", "fencing", "transition", "operation", "unit")


class Bar(NamedTuple):
    """Something that lasted, in seconds since 1970; `good` is the same in a good run, moved to this one's time."""

    kind: str
    name: str
    node: str
    label: str
    since: float
    until: float
    proof: int | Line | Section | None
    is_failed: bool = False
    is_awaited: bool = False
    good: tuple[float, float] | None = None


def collect_durations(store: Store, report: Section, incident: Section, plans: Sequence[Section]) -> Section | None:
    """Return the bars of an incident of the post-mortem in rows, with times in milliseconds; None if nothing lasted."""
    if not incident["title"]["at"]:
        return None
    outages = [row for row in report["impact"] if row["incident"] == incident["id"]]
    since, until = _find_range(report, incident)
    awaited = [wait for outage in outages for wait in _select_awaited(outage)]
    bars = [*_list_waits(outages, awaited), *_list_fencings(report, awaited), *map(_make_transition, plans)]
    bars += _list_operations(store, since, until, awaited)
    bars = [bar for bar in bars if bar.until >= since and bar.since <= until]
    if incident["waterfall"]:
        bars += _list_units_of_sequence(store, incident["waterfall"])
    else:
        bars += _pair_units(stream_unit_changes(store, None, since, until), min_seconds=SLOW_JOB_S)
    if not any(bar.until - bar.since > SLOW_JOB_S for bar in bars):  # one second may be a rounding
        return None
    rows = _choose_rows(bars)
    places = store.places(bar.proof for row in rows for bar in row if isinstance(bar.proof, int))
    return {
        "incident": incident["id"],
        "rows": [
            {"kind": row[0].kind, "name": row[0].name, "node": row[0].node,
             "bars": [_describe(store, bar, places) for bar in row]}
            for row in rows
        ],
        "left_out": len(bars) - sum(map(len, rows)),
    }  # fmt: skip


def _to_seconds(iso: str) -> float:
    return (parse_epoch_ms(iso) or 0) / 1000


def _find_range(report: Section, incident: Section) -> tuple[float, float]:
    if picture := incident["picture"]:
        return _to_seconds(picture["since"]), _to_seconds(picture["until"])
    began = next(row["began"] for row in report["incidents"] if row["id"] == incident["id"])
    times = [_to_seconds(at) for at in (began, incident["title"]["at"]) if at]
    return min(times) - INCIDENT_MARGIN_S, max(times) + INCIDENT_MARGIN_S


def _select_awaited(outage: Section) -> list[Section]:
    """Return the waits that took much of an outage; its own stop or start has to take most of it."""
    waits = outage.get("waits", [])
    total = sum(wait["seconds"] for wait in waits)
    return [
        wait
        for wait in waits
        if wait["seconds"] >= max(SLOW_JOB_S, total * AWAITED_SHARE * (2 if wait["name"] in OWN_WAITS else 1))
    ]


def _is_awaited(awaited: Iterable[Section], subject: str, since: float, until: float) -> bool:
    middles = (_to_seconds(wait["since"]) + wait["seconds"] / 2 for wait in awaited if wait["subject"] == subject)
    return any(since < middle < until for middle in middles)


def _list_waits(outages: Sequence[Section], awaited: Sequence[Section]) -> Iterator[Bar]:
    for outage in outages:
        for row in outage.get("waits", ()):
            since, until = _to_seconds(row["since"]), _to_seconds(row["until"])
            label = name_wait(Wait(row["name"], since, until, row["subject"] or "", row["operation"] or ""))
            proof = next(iter(row["evidence"]), None)
            yield Bar("outage", outage["service"], "", label, since, until, proof, is_awaited=row in awaited)


def _list_fencings(report: Section, awaited: Sequence[Section]) -> Iterator[Bar]:
    for row in report["fencing"]:
        if times := [_to_seconds(row[key]) for key in ("wanted", "tried", "ended") if row[key]]:
            span, target = (min(times), max(times)), row["target"] or ""
            proof, is_awaited = next(iter(row["evidence"]), None), _is_awaited(awaited, target, *span)
            label = row["action"] or "fencing"
            yield Bar("fencing", target, "", label, *span, proof, row["outcome"] == "failed", is_awaited)


def _make_transition(plan: Section) -> Bar:
    span = _to_seconds(plan["at"]), _to_seconds(plan["until"])
    label = f"transition {plan['number']}"
    return Bar("transition", "scheduler", plan["node"], label, *span, plan["event"], plan["result"] == "failed")


@once
def _index_operations(store: Store) -> list[Bar]:
    """Return all operations by their ends, each with the length of the last like one that worked."""
    bars, lengths = [], dict[tuple[str, str], float]()
    for span in list_operation_spans(store):
        if span.task == "monitor" or span.ended is None:
            continue
        bar, length = _make_bar("operation", span), lengths.get((span.name, span.task))
        bars.append(bar._replace(good=(span.first, span.first + length)) if length else bar)
        if not bar.is_failed and span.seconds:
            lengths[span.name, span.task] = span.seconds
    return bars


def _make_bar(kind: str, span: OperationSpan) -> Bar:
    is_failed = span.outcome in ("failed", "cancelled")
    return Bar(kind, span.name, span.node, span.task, span.first, span.last, span.proof, is_failed)


def _list_operations(store: Store, since: float, until: float, awaited: Sequence[Section]) -> Iterator[Bar]:
    bars = _index_operations(store)
    for bar in bars[bisect_left(bars, since, key=lambda bar: bar.until) :]:
        is_minor = bar.label in ("probe", "notify") and bar.until - bar.since < SLOW_JOB_S
        if bar.since <= until and not is_minor:
            is_failed = bar.is_failed and bar.label != "probe"  # "not running" is its usual answer
            yield bar._replace(is_failed=is_failed, is_awaited=_is_awaited(awaited, bar.name, bar.since, bar.until))


def _pair_units(changes: Iterable[UnitChange], min_seconds: float = 0.0) -> Iterator[Bar]:
    """Return each start and stop of a unit up to its result; without a logged begin it has no length."""
    jobs = (span for span in pair_unit_changes(changes) if span.task != RUN and span.ended)
    return (_make_bar("unit", span) for span in jobs if span.seconds >= min_seconds)


def _map_first_jobs(store: Store, sequence: SequenceRecord) -> dict[str, Bar]:
    bars = [*_pair_units(read_unit_changes(store, sequence.node, *find_span(store, sequence)))]
    return {bar.name: bar for bar in reversed(bars) if bar.label == TASKS[sequence.kind]}


def _list_units_of_sequence(store: Store, waterfall: Section) -> Iterator[Bar]:
    """Yield the units of a boot or shutdown that were slow, or at another time than in the good one."""
    sequences = {f"s{row.id}": row for row in list_sequences(store)}
    failing, good = (sequences.get((waterfall[key] or {}).get("id", "")) for key in ("failing", "good"))
    if failing is None:
        return
    usual, shift = (_map_first_jobs(store, good), failing.began - good.began) if good else ({}, 0.0)
    broken = {order["first"] for order in waterfall["broken"]}
    for name, bar in _map_first_jobs(store, failing).items():
        other = (usual[name].since + shift, usual[name].until + shift) if name in usual else None
        is_awaited = f"{bar.label} of {name}" in broken
        if is_awaited or bar.until - bar.since >= SLOW_JOB_S or (other and abs(bar.until - other[1]) >= MOVED_S):
            yield bar._replace(is_awaited=is_awaited, good=other)


def _rank(bar: Bar) -> float:
    return -inf if bar.is_awaited or bar.is_failed else bar.since - bar.until


def _choose_rows(bars: Sequence[Bar]) -> list[list[Bar]]:
    """Return the rows by kind and time; of too many, what failed, was waited for or took longest."""
    chosen = []
    for kind in KINDS:
        rows = group_rows(sorted((bar for bar in bars if bar.kind == kind), key=_rank), "name", "node").values()
        kept = [sorted(row[:MAX_BARS], key=lambda bar: bar.since) for row in [*rows][:MAX_ROWS]]
        chosen += sorted(kept, key=lambda row: row[0].since)
    return chosen


def _describe(store: Store, bar: Bar, places: dict[int, tuple[str, int]]) -> Section:
    evidence = None
    if isinstance(bar.proof, Line):
        source = store.find_source(bar.proof.source)
        evidence = {"file": source.path, "line": source.first_line + bar.proof.line - 1}
    elif isinstance(bar.proof, dict):
        evidence = {"file": bar.proof["file"], "line": bar.proof["line"]}
    elif bar.proof in places:
        evidence = dict(zip(("file", "line"), places[bar.proof], strict=True))
    return {
        "label": bar.label,
        "span": [round(bar.since * 1000), round(bar.until * 1000)],
        "good": [round(ts * 1000) for ts in bar.good or ()],
        "is_failed": bar.is_failed,
        "is_awaited": bar.is_awaited,
        "evidence": evidence,
    }
