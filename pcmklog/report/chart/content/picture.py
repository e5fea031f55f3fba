"""Reduce the draft of a chart to the JSON key `picture`, which has four states for each node and service."""

from collections.abc import Iterable, Iterator, Sequence
from math import inf

from pcmklog.common.windows import REPORT_RESOLUTION_S
from pcmklog.report.chart.content.focus import parse_time
from pcmklog.report.chart.content.serialize import list_tracks
from pcmklog.report.chart.content.tracks import LaneDraft, Period, Track, label, stack_periods
from pcmklog.report.data.postmortem import types as plain
from pcmklog.report.data.postmortem.timeline import list_marked
from pcmklog.report.narrative.entries import spell_prose
from pcmklog.timeline.phases.model import Frame
from pcmklog.words import format_iso

MAX_MARKS = 8
WELL, DEGRADED, DOWN, UNKNOWN = "well", "degraded", "down", "unknown"
SERVICE_STATES = {"state": WELL, "fault": DOWN, "planned": DOWN}


def draw_picture(
    frame: Frame, drafts: Iterable[LaneDraft], estimates: Sequence[float], incident: plain.Incident
) -> plain.Picture | None:
    """Return the picture of an incident, or None if no node or service is degraded or down.

    `estimates` are the times that the key `impact` reports as the beginnings of the outages.
    """
    lanes: list[plain.Lane] = []
    for draft in drafts:
        if draft.kind == "service":
            for track in list_tracks(draft.tracks):
                bars = _write_bars(frame, _list_service_states(track, estimates))
                names = (part["text"] for part in track.title if not isinstance(part, str))
                lanes += ({"name": name, "kind": "service", "bars": bars} for name in names)
        elif draft.kind == "node" and draft.node:
            lanes.append({"name": draft.node, "kind": "node", "bars": _write_bars(frame, _list_node_states(draft))})
    if all(bar["state"] in (WELL, UNKNOWN) for lane in lanes for bar in lane["bars"]):
        return None
    return {
        "since": format_iso(frame.since) or "",
        "until": format_iso(frame.until) or "",
        "lanes": [lane for lane in lanes if lane["bars"]],
        "marks": _choose_marks(incident, frame),
    }


def _list_service_states(track: Track, estimates: Sequence[float]) -> Iterator[tuple[Period, str]]:
    """Yield the states of a service.  If an outage has no exact beginning, the state is unknown until the estimate."""
    for bar in track.periods:
        yield bar, SERVICE_STATES.get(bar.kind or "", UNKNOWN)
        inside = [at for at in estimates if bar.began <= at < bar.ended]
        if bar.shows_fault and bar.is_estimate and inside:
            yield bar._replace(ended=min(inside), labels=label("Went down in this period")), UNKNOWN
            yield bar._replace(began=min(inside)), DOWN


def _list_node_states(lane: LaneDraft) -> Iterator[tuple[Period, str]]:
    """Yield the states of a node, of which the later ones cover the earlier ones."""
    rated = [(bar, bar.condition or (DEGRADED if bar.shows_fault else WELL)) for bar in lane.tracks[0].periods]
    if not rated:
        yield Period("state", -inf, inf, label("The logs do not show the node as a member")), UNKNOWN
    yield from ((bar, state) for bar, state in rated if state == WELL)
    if pacemaker := lane.find_track("pacemaker"):
        yield from ((bar, DEGRADED) for bar in pacemaker.list_faults())
    yield from ((bar, state) for bar, state in rated if state != WELL)


def _write_bars(frame: Frame, states: Iterable[tuple[Period, str]]) -> list[plain.Bar]:
    lasting = (
        Period("state", bar.began, bar.ended, bar.labels[:1], condition=state)
        for bar, state in states
        if bar.ended - bar.began >= REPORT_RESOLUTION_S
    )
    return [
        {
            "since": format_iso(bar.began) or "",
            "until": format_iso(bar.ended) or "",
            "state": bar.condition,
            "text": spell_prose(bar.labels[0]),
        }
        for bar in stack_periods(frame, lasting)
    ]


def _choose_marks(incident: plain.Incident, frame: Frame) -> list[plain.Mark]:
    """Return the most important entries of the incident's timeline that its text mentions and that lie in the frame."""
    dated = {entry["number"]: entry["at"] for entry in incident["timeline"] if entry["at"]}
    times = {number: at for number, at in dated.items() if frame.since <= parse_time(at) <= frame.until}
    numbers = dict.fromkeys(mark for entry in list_marked(incident) if (mark := entry["mark"]) and mark in times)
    return [{"number": number, "at": times[number]} for number in sorted([*numbers][:MAX_MARKS])]
