"""Show the startup or shutdown that went wrong: its broken order, and a good one to compare it with."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.incidents.sequences.needs import list_needs, list_unit_names, name_step
from pcmklog.parsers.daemons import get_family
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.chart.content.daemons import build_daemon_tracks
from pcmklog.report.chart.content.entries import find_near_entry
from pcmklog.report.chart.content.focus import parse_time
from pcmklog.report.chart.content.lengths import abbreviate
from pcmklog.report.chart.content.membership import build_membership_track
from pcmklog.report.chart.content.resources import Subject, build_resource_tracks
from pcmklog.report.chart.content.tracks import (
    Anchor,
    ArrowDraft,
    Frame,
    LaneDraft,
    Period,
    Track,
    label,
    stack_periods,
)
from pcmklog.report.chart.content.units import build_unit_track
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.keys.types import BrokenOrder, Waterfall, WaterfallSequence, WaterfallStep
from pcmklog.report.narrative.prose import capitalize, compose
from pcmklog.state.host.boots.sequence_steps import find_span
from pcmklog.state.sequences.record import SequenceRecord, list_sequences
from pcmklog.store import Store, once
from pcmklog.words import clock

MAX_UNITS = 2
ROUNDING_S = 0.001  # the report has milliseconds


@once
def _map_sequences(store: Store) -> dict[str, SequenceRecord]:
    return {sequence.name: sequence for sequence in list_sequences(store)}


def list_units(case: IncidentContext, node: str) -> list[list[str]]:
    """Return the units on a node that the diagnosis names, each with the names by which it is logged."""
    needs = {need.unit: need for need in list_needs(case.report) if need.unit and need.claim.node == node}
    return [[unit, *sorted(list_unit_names(case.store, need) - {unit})] for unit, need in needs.items()][:MAX_UNITS]


def draw_broken_order(store: Store, waterfall: Waterfall, lane: LaneDraft, frame: Frame) -> ArrowDraft | None:
    """Return an arrow from the step that came too late back to the step that needed it."""
    for order in waterfall["broken"]:
        ends = _locate_order(store, waterfall["failing"], order, lane, frame)
        if ends and ends[0].at >= ends[1].at:
            late, early = ends
            _mark_late(waterfall["failing"], late, frame)
            length = abbreviate(late.at - early.at)
            is_startup = waterfall["failing"]["kind"] == "startup"
            what = "ready <length> too late" if is_startup else "<name> stopped <length> too early"
            texts = [f"Broken order: {what}"]
            if early.track.kind == "corosync" and find_near_entry(store, ["stop-refused"], lane.node or "", early.at):
                texts = ["<name> was asked to stop <length> too early, and refused", "Asked <length> too early"]
            return ArrowDraft(late, early, label(*texts, "Broken order", length=length, name=early.track.title))
    return None


def _mark_late(sequence: WaterfallSequence, late: Anchor, frame: Frame) -> None:
    """Show in the row of a unit that it was not ready from the first step of the host."""
    if late.track.kind == "unit" and sequence["kind"] == "startup":
        ready = next(
            (one for one in late.track.periods if one.began - ROUNDING_S <= late.at <= one.ended + ROUNDING_S), None
        )
        began = parse_time(sequence["steps"][0]["at"])
        waiting = Period(
            "waiting", began, late.at, label("Not ready"), ready and ready.proof, sequence["node"], is_fault=True
        )
        late.track.periods = stack_periods(frame, [waiting], late.track.periods)


def _locate_order(
    store: Store, sequence: WaterfallSequence, order: BrokenOrder, lane: LaneDraft, frame: Frame
) -> tuple[Anchor, Anchor] | None:
    """Return where the first step of an order ended, and where the second began."""
    steps = {step["step"]: step for step in sequence["steps"]}
    first, then = steps.get(order["first"]), steps.get(order["then"])
    if not (first and then and first["evidence"] and then["evidence"]):
        return None
    record = _map_sequences(store)[sequence["id"]]
    done = parse_time(first["at"])
    begun = parse_time(then["at"] if record.find_step(then["step"]) else then["since"] or then["at"])
    if not (frame.overlaps(done, done) and frame.overlaps(begun, begun)):
        return None
    source, target = (_find_step_track(record, step, lane, frame) for step in (first, then))
    return (Anchor(source, done), Anchor(target, begun)) if source is not target else None


def _find_step_track(sequence: SequenceRecord, step: WaterfallStep, lane: LaneDraft, frame: Frame) -> Track:
    """Return the row that shows a step, which is added if there is none."""
    track = next(
        (one for one in lane.tracks[1:] if any(name_step(sequence, name) == step["step"] for name in one.names)), None
    )
    if (own := sequence.find_step(step["step"])) is not None:
        track = lane.find_track("pacemaker" if get_family(own.daemon) == "pacemaker" else "corosync")
    if track is None:
        track = lane.add_track(Track("unit", capitalize([step["step"]]), [], (step["step"],)))
    at = parse_time(step["at"])
    if not any(one.began - ROUNDING_S <= at <= one.ended + ROUNDING_S for one in track.periods) and (
        line := step["evidence"]
    ):
        began, place = parse_time(step["since"] or step["at"]), {key: line[key] for key in ("node", "file", "line")}
        period = Period("operation" if began < at else "event", began, at, [[step["step"]]], place, sequence.node)
        track.periods = stack_periods(frame, track.periods, [period])
    return track


def draw_comparison(
    case: IncidentContext, waterfall: Waterfall, failing: LaneDraft, frame: Frame
) -> tuple[LaneDraft, list[ArrowDraft]] | None:
    """Return the lane of a good startup, aligned with the failed one, and an arrow for its correct order."""
    if (column := waterfall["good"]) is None:
        return None
    bad, good = (_map_sequences(case.store)[one["id"]] for one in (waterfall["failing"], column))
    shift = bad.began - _find_start(good, is_of_pacemaker=bad.layers == "pacemaker")
    span = find_span(case.store, good)
    own = Frame(max(frame.since - shift, span.since), min(frame.until - shift, span.until - ROUNDING_S))
    if own.since >= own.until or not frame.overlaps(bad.began, bad.began):
        return None
    lane = LaneDraft("comparison", good.node, [build_membership_track(case.store, good.node, own)])
    lane.tracks += _list_counterparts(case, good.node, failing, own, is_order=bool(waterfall["broken"]))
    orders = (_locate_order(case.store, column, order, lane, own) for order in waterfall["broken"][:1])
    arrows = [_draw_correct_order(good, *ends, shift) for ends in orders if ends and ends[0].at <= ends[1].at]
    if not lane.tracks[1:] or (good.kind == "shutdown" and not arrows):
        return None
    is_last = good.node == bad.node and good.began < bad.began
    lane.tracks[0].title = [f"{'Last good' if is_last else 'A good'} {good.kind}"]
    lane.note = compose("`<node>` at <time>, shifted to align", node=good.node, time=clock(good.began))
    for track in lane.tracks:
        track.periods = [_shift(period, shift) for period in track.periods if period.kind != "planned"]
    return lane, arrows


def _find_start(sequence: SequenceRecord, *, is_of_pacemaker: bool) -> float:
    """Return when a sequence began, or its part of Pacemaker, for a comparison with a restart of only that."""
    steps = (step for step in sequence.steps if is_of_pacemaker and get_family(step.daemon) == "pacemaker")
    return next((step.ts for step in steps), sequence.began)


def _list_counterparts(
    case: IncidentContext, node: str, failing: LaneDraft, frame: Frame, *, is_order: bool
) -> Iterator[Track]:
    """Yield the rows of a good startup that are to be compared with the rows of the failed one."""
    faulty = [track for track in failing.tracks if any(period.shows_fault for period in track.periods)]
    kinds = {"pacemaker" if track.kind == "daemon" else track.kind for track in faulty}
    has_unit = failing.find_track("unit") is not None
    if not (is_order and has_unit and "resource" in kinds):
        stack = (track for track in build_daemon_tracks(case.store, node, frame) if track.kind != "daemon")
        yield from (replace(track, details=[], remark="") for track in stack)
    units = (build_unit_track(case.store, node, names, frame, ()) for names in list_units(case, failing.node or ""))
    yield from (track for track in units if track.periods)
    names = (strip_instance(name) for track in faulty if track.kind == "resource" for name in track.names)
    yield from build_resource_tracks(case.store, node, [Subject(name, (name,)) for name in names], frame)


def _draw_correct_order(good: SequenceRecord, first: Anchor, then: Anchor, shift: float) -> ArrowDraft:
    verb = "ready" if good.kind == "startup" else "stopped"
    texts: Sequence[str] = f"Correct order: {verb} {abbreviate(then.at - first.at)} earlier", "Correct order"
    return ArrowDraft(
        first._replace(at=first.at + shift), then._replace(at=then.at + shift), label(*texts), is_fault=False
    )


def _shift(period: Period, seconds: float) -> Period:
    return period._replace(began=period.began + seconds, ended=period.ended + seconds, node=None, is_fault=False)
