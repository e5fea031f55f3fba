"""Lay out the whole span of a report, in percent of its width."""

from collections.abc import Iterator
from typing import NamedTuple, get_args

from pcmklog.report import facts, wording
from pcmklog.report.data.postmortem.types import PeriodKind, Span, SpanLane
from pcmklog.report.data.types import Report
from pcmklog.report.html.time_scale import TimeScale, make_scale

NAMES: dict[PeriodKind, str] = {
    "outage": "down",
    "fault": "start of an incident",
    "planned": "planned work",
    "stop": "other stop",
    "change": "change",
    "gap": "no logs",
}
MAX_LANES = 24


class Box(NamedTuple):
    """A period at its place."""

    kind: PeriodKind
    x: float
    width: float
    text: str
    incident: str | None
    at: str


def select_lanes(span: Span) -> list[SpanLane]:
    """Return the lanes in their order; of too many, those with the most incidents."""
    lanes = span["lanes"]
    places = sorted(range(len(lanes)), key=lambda at: -sum(bool(one["incident"]) for one in lanes[at]["periods"]))
    return [lanes[at] for at in sorted(places[:MAX_LANES])]


def scale_report(report: Report) -> TimeScale:
    """Return the axis of the whole time, on which what lies between incidents, stops and changes is collapsed."""
    whole = report["postmortem"].get("span")
    moments = [row.get("at") for row in facts.get_rows(report, "findings")]
    if not whole:
        since, until = facts.get_section(report, "bundle").get("span") or (None, None)
        return make_scale(since, until, moments)
    periods = (one for lane in whole["lanes"] for one in lane["periods"] if one["kind"] != "gap")
    moments += (one[end] for one in periods for end in ("since", "until"))
    return make_scale(whole["since"], whole["until"], moments)


def place_periods(scale: TimeScale, lane: SpanLane) -> Iterator[Box]:
    """Yield the boxes of a lane, the most important last, so that they lie on top."""
    for one in sorted(lane["periods"], key=lambda one: get_args(PeriodKind).index(one["kind"])):
        x, end = (scale.place(wording.require_epoch_ms(at)) for at in (one["since"], one["until"]))
        when = (
            wording.format_short_range(one["since"], one["until"])
            if end > x
            else wording.format_timestamp(one["since"])[:19]
        )
        text = f"{one['incident'] or ''} {lane['name']}: {NAMES[one['kind']]}, {when}".lstrip()
        yield Box(one["kind"], round(x, 3), round(end - x, 3), text, one["incident"], one["since"])


def list_legend(span: Span) -> dict[PeriodKind, str]:
    """Return the kinds of periods that occur, with their names."""
    used = {one["kind"] for lane in span["lanes"] for one in lane["periods"]}
    return {kind: name for kind, name in NAMES.items() if kind in used}
