"""What took time in an incident, as bars for the page: waits, fencings, transitions, operations and units."""

from collections.abc import Container, Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import SLOW_JOB_S
from pcmklog.database.rows import group_rows
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Line, Section
from pcmklog.report.chart.content.focus import parse_time
from pcmklog.report.narrative.clauses.outages import name_wait
from pcmklog.state.resources.activities import Wait
from pcmklog.state.spans import OperationSpan
from pcmklog.store import Store
from pcmklog.timeline.phases.fencing import select_attempts
from pcmklog.timeline.phases.model import Frame
from pcmklog.timeline.phases.resources import find_usual_length

MAX_ROWS, MAX_BARS = 12, 40  # of one kind; of one row
AWAITED_SHARE = 0.25  # of an outage, from which on a wait stands out
OWN_WAITS = ("stop", "restart")  # are part of every recovery
FENCING_LABELS = {"fence-reboot": "reboot", "fence-off": "off", "fence-on": "on"}
KINDS = ("outage", "fencing", "transition", "operation", "unit")


class Bar(NamedTuple):
    """Something that lasted, in seconds since 1970; `good` is the last successful operation, moved to this time."""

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


def collect_durations(
    store: Store, report: Section, incident: Section, case: IncidentReport, plans: Sequence[Section]
) -> Section | None:
    """Return the bars of an incident of the post-mortem in rows, with times in milliseconds; None if nothing lasted."""
    if not (chart := incident.get("chart")):
        return None
    frame = Frame(parse_time(chart["began"]), parse_time(chart["ended"]))
    outages = [row for row in report["impact"] if row["incident"] == incident["id"]]
    awaited = [wait for outage in outages for wait in _select_awaited(outage)]
    bars = [*_list_waits(outages, awaited), *_list_fencings(store, frame, awaited), *map(_make_transition, plans)]
    bars = [bar for bar in bars if frame.overlaps(bar.since, bar.until)]
    needed_earlier = {order["first"] for order in incident["waterfall"]["broken"]} if incident["waterfall"] else set()
    bars += _list_operations(store, case.operations, awaited, needed_earlier)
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


def _list_fencings(store: Store, frame: Frame, awaited: Sequence[Section]) -> Iterator[Bar]:
    for target, _, _, phase in select_attempts(store, frame):
        is_failed, is_awaited = phase.kind == "fence-failed", _is_awaited(awaited, target, phase.began, phase.ended)
        label = FENCING_LABELS.get(phase.kind, "fencing")
        yield Bar("fencing", target, "", label, phase.began, phase.ended, phase.proof, is_failed, is_awaited)


def _list_operations(
    store: Store, spans: Iterable[OperationSpan], awaited: Sequence[Section], needed_earlier: Container[str]
) -> Iterator[Bar]:
    """Yield the finished operations of resources, and the jobs of units that were slow, failed or came too late."""
    for span in (span for span in spans if span.ended is not None and span.task not in ("monitor", "run")):
        is_failed = span.outcome != "ok" and span.task != "probe"  # "not running" is the usual answer to a probe
        bar = Bar("unit", span.name, span.node, span.task, span.first, span.last, span.proof, is_failed)
        if span.kind == "resource":
            usual = find_usual_length(store, span)
            good = (span.first, span.first + usual) if usual else None
            yield bar._replace(
                kind="operation", is_awaited=_is_awaited(awaited, span.name, span.first, span.last), good=good
            )
        elif f"{span.task} of {span.name}" in needed_earlier:
            yield bar._replace(is_awaited=True)
        elif is_failed or span.seconds >= SLOW_JOB_S:
            yield bar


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
    middles = (parse_time(wait["since"]) + wait["seconds"] / 2 for wait in awaited if wait["subject"] == subject)
    return any(since < middle < until for middle in middles)


def _list_waits(outages: Sequence[Section], awaited: Sequence[Section]) -> Iterator[Bar]:
    for outage in outages:
        for row in outage.get("waits", ()):
            since, until = parse_time(row["since"]), parse_time(row["until"])
            label = name_wait(Wait(row["name"], since, until, row["subject"] or "", row["operation"] or ""))
            proof = next(iter(row["evidence"]), None)
            yield Bar("outage", outage["service"], "", label, since, until, proof, is_awaited=row in awaited)


def _make_transition(plan: Section) -> Bar:
    span = parse_time(plan["at"]), parse_time(plan["until"])
    label = f"transition {plan['number']}"
    return Bar("transition", "scheduler", plan["node"], label, *span, plan["event"], plan["result"] == "failed")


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
