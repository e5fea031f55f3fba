"""Draw the steps of a startup or shutdown that happened in the wrong order, and a good sequence for comparison.

In a *broken order*, the step `then` did not wait for the step `first`.  For example, Pacemaker started a file system
(`then`) before the iSCSI service was ready (`first`).  The chart shows this as an arrow between the two steps.

The comparison is a further lane with a good sequence, whose times are shifted to line up with the failed sequence.
"""

from collections.abc import Iterator, Mapping, Sequence

from pcmklog.common.windows import REPORT_RESOLUTION_S
from pcmklog.incidents.sequences.needs import list_needs, name_step
from pcmklog.parsers.daemons import get_family
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.chart.content.daemons import build_daemon_tracks, drop_details
from pcmklog.report.chart.content.focus import ALWAYS_SHOWN_S, parse_time
from pcmklog.report.chart.content.lengths import abbreviate
from pcmklog.report.chart.content.rows import build_membership_track, build_resource_tracks, build_unit_tracks
from pcmklog.report.chart.content.tracks import Anchor, ArrowDraft, LaneDraft, Period, Track, label, stack_periods
from pcmklog.report.facts import Row
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.prose import capitalize, compose
from pcmklog.report.narrative.types import Place
from pcmklog.report.sequences.types import BrokenOrder, Waterfall, WaterfallSequence
from pcmklog.state.host.boots.sequence_steps import find_span
from pcmklog.state.sequences.record import SequenceRecord, Step
from pcmklog.store import Store
from pcmklog.timeline.phases.daemons import find_pacemaker_start
from pcmklog.timeline.phases.lookup import find_near_entry, index_sequences
from pcmklog.timeline.phases.model import Frame
from pcmklog.timeline.phases.outages import Subject
from pcmklog.words import clock

MAX_UNITS = 2


def find_record(store: Store, row: Row) -> SequenceRecord:
    """Return a sequence of the report in the store of its cluster, which numbers its sequences differently."""
    began = parse_time(row["began"])
    near = index_sequences(store).select(row["node"], Frame(began, began).widen(REPORT_RESOLUTION_S))

    def rank(record: SequenceRecord) -> tuple[bool, float, bool]:
        is_other_kind, has_other_id = record.kind != row["kind"], record.name != row["id"]
        return is_other_kind, abs(record.began - began), has_other_id

    return min(near, key=rank)


def list_units(case: IncidentContext, node: str) -> list[list[str]]:
    """Return the units on a node that the diagnosis names, each with the names by which it is logged."""
    needs = {need.unit: need for need in list_needs(case.report) if need.unit and need.claim.node == node}
    return [[unit, *({need.logged_name} - {unit})] for unit, need in needs.items()][:MAX_UNITS]


def draw_broken_order(
    store: Store, sequence: WaterfallSequence, broken: Sequence[BrokenOrder], lane: LaneDraft, frame: Frame
) -> ArrowDraft | None:
    """Return an arrow from the step that came too late, or never, back to the step that needed it."""
    record = find_record(store, sequence)
    steps = _map_steps(sequence, record, frame, list_late_steps(store, record, broken))
    drawable = [order for order in broken if order["then"] in steps]
    drawable.sort(key=lambda order: order["first"] not in steps)  # an arrow between two known times says more
    for order in drawable:
        late, early = _locate_order(record, steps, order, lane, frame)
        if late.at < early.at:
            continue
        names = {"first": order["first"], "then": order["then"]}
        if order["first"] not in steps or late.track is early.track or early.track.kind == "daemon":
            return ArrowDraft(late, early, label('Broken order: "<then>" before "<first>"', "Broken order", **names))
        _mark_late(sequence, late, frame)
        what = "ready <length> too late" if record.kind == "startup" else "<name> stopped <length> too early"
        texts = [f"Broken order: {what}"]
        if early.track.kind == "corosync" and find_near_entry(store, ["stop-refused"], record.node, early.at):
            texts = ["<name> was asked to stop <length> too early, and refused", "Asked <length> too early"]
        length = abbreviate(late.at - early.at)
        return ArrowDraft(late, early, label(*texts, "Broken order", length=length, name=early.track.title))
    return None


def list_late_steps(store: Store, sequence: SequenceRecord, broken: Sequence[BrokenOrder]) -> list[Step]:
    """Return the steps that an attempt to start needed, but that came only with the next attempt."""
    retry = index_sequences(store).find_next(sequence.node, sequence.began)
    if not (retry and retry.kind == sequence.kind == "startup" and retry.began - sequence.ended <= ALWAYS_SHOWN_S):
        return []
    missing = (order["first"] for order in broken if not sequence.find_step(order["first"]))
    return [step for name in missing if (step := retry.find_step(name))]


def _mark_late(sequence: WaterfallSequence, late: Anchor, frame: Frame) -> None:
    """Show in the row of a unit that it was not ready from the first step of the host."""
    if late.track.kind == "unit" and sequence["kind"] == "startup":
        proof = ready.proof if (ready := _find_bar(late.track, late.at)) else None
        began = parse_time(sequence["steps"][0]["at"])
        waiting = Period("waiting", began, late.at, label("Not ready"), proof, sequence["node"], is_fault=True)
        late.track.periods = stack_periods(frame, [waiting], late.track.periods)


def _find_bar(track: Track, at: float) -> Period | None:
    margin = REPORT_RESOLUTION_S
    return next((bar for bar in track.periods if bar.began - margin <= at <= bar.ended + margin), None)


def _map_steps(
    sequence: WaterfallSequence, record: SequenceRecord, frame: Frame, later: Sequence[Step] = ()
) -> dict[str, Period]:
    """Return the steps of a sequence and some `later` ones by their names, as far as they lie in a frame."""
    steps = {late.step: Period("event", late.ts, late.ts, [[late.step]], late.event, record.node) for late in later}
    for step in sequence["steps"]:
        if line := step["evidence"]:
            name, at = step["step"], parse_time(step["at"])
            # A step of the stack is a moment.  Its `since` is merely the time of the step before.
            began = at if record.find_step(name) else parse_time(step["since"] or step["at"])
            place: Place = {"node": line["node"], "file": line["file"], "line": line["line"]}
            steps[name] = Period("operation" if began < at else "event", began, at, [[name]], place, record.node)
    return {name: step for name, step in steps.items() if frame.since <= step.ended <= frame.until}


def _locate_order(
    sequence: SequenceRecord, steps: Mapping[str, Period], order: BrokenOrder, lane: LaneDraft, frame: Frame
) -> tuple[Anchor, Anchor]:
    """Return where the first step of an order ended, and where the second began.

    If the first step has no time, both ends have the time of the second.
    """
    first, then = steps.get(order["first"]), steps[order["then"]]
    source, target = (_choose_step_track(sequence, name, lane) for name in (order["first"], order["then"]))
    for track, step in ((source, first), (target, then)):
        if step and not _find_bar(track, step.ended):
            track.periods = stack_periods(frame, track.periods, [step])
    begun = max(then.began, frame.since)
    return Anchor(source, first.ended if first else begun), Anchor(target, begun)


def _choose_step_track(sequence: SequenceRecord, name: str, lane: LaneDraft) -> Track:
    """Return the row for a step, which is added if there is none.  A step that is not logged has only its name."""
    step = sequence.find_step(name)
    subject = step.daemon if step else name.partition(" ")[0].lower()
    is_of_pacemaker = subject == "pacemaker" or get_family(subject) == "pacemaker"
    if step or is_of_pacemaker or subject in ("corosync", "cman"):
        children = (track for track in lane.tracks if track.kind == "daemon" and track.names != ("pacemakerd",))
        child = next((track for track in children if track.names[0] in name.split()), None)
        return child or lane.ensure_track("pacemaker" if is_of_pacemaker else "corosync")
    matching = (track for track in lane.tracks[1:] if any(name_step(sequence, unit) == name for unit in track.names))
    return next(matching, None) or lane.add_track(Track("unit", capitalize([name]), [], (name,)))


def draw_comparison(
    case: IncidentContext, waterfall: Waterfall, failing: LaneDraft, frame: Frame
) -> tuple[LaneDraft, list[ArrowDraft]] | None:
    """Return the lane of a good startup, aligned with the failed one, and an arrow for its correct order."""
    column = waterfall["good"]
    if column is None or column["faults"] or column["deviations"]:  # the table also accepts one that only got further
        return None
    bad, good = (find_record(case.store, row) for row in (waterfall["failing"], column))
    # A restart of Pacemaker alone is aligned with Pacemaker's part of the good sequence.
    shift = bad.began - (find_pacemaker_start(case.store, good)[0] if bad.layers == "pacemaker" else good.began)
    span = find_span(case.store, good)
    since, until = max(frame.since - shift, span.since), min(frame.until - shift, span.until - REPORT_RESOLUTION_S)
    good_frame = Frame(since, until)
    if good_frame.since >= good_frame.until or not frame.overlaps(bad.began, bad.began):
        return None
    lane = LaneDraft("comparison", good.node, [build_membership_track(case.store, good.node, good_frame)])
    lane.tracks += _list_counterparts(case, good.node, failing, good_frame, is_order=bool(waterfall["broken"]))
    steps = _map_steps(column, good, good_frame)
    orders = (order for order in waterfall["broken"][:1] if order["first"] in steps and order["then"] in steps)
    ends = (_locate_order(good, steps, order, lane, good_frame) for order in orders)
    arrows = [_draw_correct_order(good, first, then, shift) for first, then in ends if first.at <= then.at]
    if not lane.tracks[1:] or (good.kind == "shutdown" and not arrows):
        return None
    is_last = good.node == bad.node and good.began < bad.began
    lane.tracks[0].title = [f"{'Last good' if is_last else 'A good'} {good.kind}"]
    lane.note = compose("`<node>` at <time>, shifted to align", node=good.node, time=clock(good.began))
    for track in lane.tracks:
        track.periods = [_shift(period, shift) for period in track.periods if _is_part_of(good, period, track)]
    return lane, arrows


def _is_part_of(good: SequenceRecord, period: Period, track: Track) -> bool:
    """Return whether a bar belongs to a good sequence, and not to a fault before, after or next to it."""
    if track.kind == "membership":  # the node may have lacked quorum only because of the faulty one
        return period.kind == "state"
    is_earlier_attempt = (
        good.kind == "startup" and track.kind != "unit" and period.ended < good.began - REPORT_RESOLUTION_S
    )
    return not (period.shows_fault or is_earlier_attempt or period.kind == "planned")


def _list_counterparts(
    case: IncidentContext, node: str, failing: LaneDraft, frame: Frame, *, is_order: bool
) -> Iterator[Track]:
    """Yield the rows of a good startup that are to be compared with the rows of the failed one."""
    faulty = [track for track in failing.tracks if track.list_faults()]
    kinds = {"pacemaker" if track.kind == "daemon" else track.kind for track in faulty}
    has_unit = failing.find_track("unit") is not None
    is_between_unit_and_resource = is_order and has_unit and "resource" in kinds
    if not is_between_unit_and_resource:
        daemons = build_daemon_tracks(case.store, node, frame)
        yield from (drop_details(track) for track in daemons if track.kind != "daemon")
    yield from build_unit_tracks(case.store, node, list_units(case, failing.node or ""), frame)
    names = (strip_instance(name) for track in faulty if track.kind == "resource" for name in track.names)
    yield from build_resource_tracks(case.store, node, [Subject(name, (name,)) for name in names], frame)


def _draw_correct_order(good: SequenceRecord, first: Anchor, then: Anchor, shift: float) -> ArrowDraft:
    verb = "ready" if good.kind == "startup" else "stopped"
    labels = label(f"Correct order: {verb} {abbreviate(then.at - first.at)} earlier", "Correct order")
    return ArrowDraft(first._replace(at=first.at + shift), then._replace(at=then.at + shift), labels, is_fault=False)


def _shift(period: Period, seconds: float) -> Period:
    return period._replace(began=period.began + seconds, ended=period.ended + seconds, node=None)
