"""Reduce the chart of an incident to the key `picture` of the JSON report: four states for each node and service."""

from collections.abc import Iterable, Iterator
from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.report.chart.content.focus import parse_time
from pcmklog.report.chart.content.tracks import Frame, Period, stack_periods
from pcmklog.report.chart.types import Bar, Chart, Lane, Row
from pcmklog.report.data.postmortem import types as plain
from pcmklog.report.data.postmortem.timeline import list_marked
from pcmklog.report.narrative.entries import spell_prose
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.resources.tables import list_outages
from pcmklog.store import Store
from pcmklog.words import format_iso

MAX_MARKS = 8
WELL, DEGRADED, DOWN, UNKNOWN = "well", "degraded", "down", "unknown"
SERVICE_STATES = {"state": WELL, "fault": DOWN, "planned": DOWN}
ROUNDING_S = 0.001  # the times of a chart have milliseconds


def outline_chart(store: Store, chart: Chart, incident: plain.Incident) -> plain.Picture | None:
    """Return the picture of an incident; None if it would show nothing out of order."""
    frame = Frame(parse_time(chart["began"]), parse_time(chart["ended"]))
    lanes: list[plain.Lane] = []
    for lane in chart["lanes"]:
        if lane["kind"] == "service":
            lanes += _outline_services(store, lane["rows"][0], frame)
        elif lane["kind"] == "node" and lane["node"]:
            bars = _write_bars(frame, _list_node_states(store, lane["node"], lane))
            lanes.append({"name": lane["node"], "kind": "node", "bars": bars})
    if all(bar["state"] in (WELL, UNKNOWN) for lane in lanes for bar in lane["bars"]):
        return None
    return {
        "since": chart["began"],
        "until": chart["ended"],
        "lanes": [lane for lane in lanes if lane["bars"]],
        "marks": _choose_marks(incident, frame),
    }


def _make_state(bar: Bar, state: str, text: str = "") -> Period:
    """Return a period whose two labels are a state and its text."""
    text = text or (spell_prose(bar["labels"][0]) if bar["labels"] else "")
    return Period("state", parse_time(bar["began"]), parse_time(bar["ended"]), [[state], [text]])


def _write_bars(frame: Frame, states: Iterable[Period]) -> list[plain.Bar]:
    return [
        {
            "since": format_iso(period.began) or "",
            "until": format_iso(period.ended) or "",
            "state": spell_prose(period.labels[0]),
            "text": spell_prose(period.labels[1]),
        }
        for period in stack_periods(frame, (state for state in states if state.ended - state.began >= ROUNDING_S))
    ]


def _outline_services(store: Store, row: Row, frame: Frame) -> Iterator[plain.Lane]:
    """Yield a lane for each service that a row stands for."""
    for name in (part["text"] for part in row["title"] if not isinstance(part, str)):
        states = (state for bar in row["bars"] for state in _list_service_states(store, name, bar))
        yield {"name": name, "kind": "service", "bars": _write_bars(frame, states)}
    for detail in row.get("details", ()):
        yield from _outline_services(store, detail, frame)


def _list_service_states(store: Store, service: str, bar: Bar) -> Iterator[Period]:
    """Yield the states in a bar.  An outage with an uncertain beginning is down from the time that `impact` gives."""
    state = _make_state(bar, SERVICE_STATES.get(bar["kind"], UNKNOWN))
    if _is_red(bar) and bar.get("is_estimate"):
        outages = (outage for outage in list_outages(store) if service in (outage.resource, outage.parent))
        inside = [outage.began for outage in outages if state.began - ROUNDING_S <= outage.began <= state.ended]
        if inside:
            yield _make_state(bar, UNKNOWN, "Went down in this period")._replace(ended=min(inside))
            yield _make_state(bar, DOWN)._replace(began=min(inside))
            return
    yield state


def _list_node_states(store: Store, node: str, lane: Lane) -> Iterator[Period]:
    """Yield the states of a node, of which the later ones cover the earlier ones."""
    rated = [(bar, _rate_membership(store, node, bar)) for bar in lane["rows"][0]["bars"]]
    if not rated:
        yield Period("state", -inf, inf, [[UNKNOWN], ["The logs do not show the node as a member"]])
    yield from (_make_state(bar, state) for bar, state in rated if state == WELL)
    for row in (row for row in lane["rows"] if row["kind"] == "pacemaker"):
        yield from (_make_state(bar, DEGRADED) for bar in row["bars"] if _is_red(bar))
    yield from (_make_state(bar, state) for bar, state in rated if state != WELL)


def _is_red(bar: Bar) -> bool:
    return bar["kind"] == "fault" or bar.get("is_fault", False)


def _rate_membership(store: Store, node: str, bar: Bar) -> str:
    """Return the state for a bar in a node's first row.  A node that runs without quorum is not down."""
    if bar["kind"] == "state":
        return WELL
    if bar["kind"] == "silent":
        return UNKNOWN
    middle = (parse_time(bar["began"]) + parse_time(bar["ended"])) / 2
    quorum = group_intervals(store, "quorum").get(node, ())
    if any(one.value == "no" and one.since <= middle < one.until for one in quorum):
        return DEGRADED
    absences = (absence for absence in read_absences(store) if absence.node == node)
    if any(absence.left <= middle < coalesce(absence.rejoined, inf) for absence in absences):
        return DOWN
    return DEGRADED if _is_red(bar) else WELL


def _choose_marks(incident: plain.Incident, frame: Frame) -> list[plain.Mark]:
    """Return the most important entries of the incident's timeline that its text mentions and that lie in the frame."""
    dated = {entry["number"]: entry["at"] for entry in incident["timeline"] if entry["at"]}
    times = {number: at for number, at in dated.items() if frame.since <= parse_time(at) <= frame.until}
    numbers = dict.fromkeys(mark for one in list_marked(incident) if (mark := one["mark"]) and mark in times)
    return [{"number": number, "at": times[number]} for number in sorted([*numbers][:MAX_MARKS])]
