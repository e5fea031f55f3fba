"""Build the chart of a startup or shutdown: one lane with the host, the daemons as a tree, units and resources."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple, cast

from pcmklog.report.chart.content.daemons import build_daemon_tracks, drop_details
from pcmklog.report.chart.content.faults import add_findings
from pcmklog.report.chart.content.focus import parse_time
from pcmklog.report.chart.content.orders import draw_broken_order, find_record, list_late_steps
from pcmklog.report.chart.content.rows import (
    build_host_track,
    build_membership_track,
    build_resource_tracks,
    build_unit_tracks,
    name_node,
)
from pcmklog.report.chart.content.serialize import list_tracks, serialize_chart
from pcmklog.report.chart.content.tracks import ChartDraft, LaneDraft, Track
from pcmklog.report.chart.sequences import steps
from pcmklog.report.chart.types import Chart, list_rows
from pcmklog.report.data.step_table.column import Column
from pcmklog.report.facts import Row
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.sequences.timing import add_faults, add_host_steps, list_broken_orders
from pcmklog.report.sequences.types import Waterfall, WaterfallSequence
from pcmklog.state.host.boots.sequence_steps import find_span
from pcmklog.state.sequences.record import SequenceRecord
from pcmklog.store import Store, once
from pcmklog.timeline.phases.absences import select_leaves
from pcmklog.timeline.phases.model import Frame
from pcmklog.timeline.phases.outages import Subject, map_services
from pcmklog.timeline.phases.resources import list_notable_operations, select_operations

UnitNames = Sequence[str]
"""The name of a unit, and the other names by which it is logged."""

MARGIN, MIN_SEQUENCE_MARGIN_S, MAX_SEQUENCE_MARGIN_S = 0.04, 0.25, 5.0
LABEL_ROOM = 2.5  # times the margin, after the last step
MIN_COARSE_S = 8.0  # on a shorter axis, the ticks would have fractions that a log of whole seconds lacks
OPERATION_GAP_S = 10.0  # between two operations that still belong to a startup
MAX_SUBJECTS = 12


class Failure(NamedTuple):
    """The incident that happened in a sequence."""

    case: IncidentContext
    waterfall: Waterfall


def build_sequence_chart(
    store: Store, row: Row, column: Column | None, failure: Failure | None, units: Sequence[UnitNames]
) -> Chart | None:
    """Return the chart of a sequence's `row` in the report; None if there is nothing to draw.

    A faulty sequence has its `column` of the step table.  The `units` are those that any diagnosis names, so that a
    good sequence shows them too.
    """
    sequence, waterfall = find_record(store, row), failure.waterfall if failure else None
    marked = add_faults(add_host_steps(row, waterfall["failing"]["steps"] if waterfall else ()), row["faults"])
    marked["steps"] = [{"since": None, "evidence": None, **step} for step in marked["steps"]]
    broken = [*(waterfall["broken"] if waterfall else ()), *list_broken_orders(marked)]
    late = (step.ts for step in list_late_steps(store, sequence, broken))
    frame = _choose_frame(store, sequence, [*(at for at in _list_times(marked) if at <= sequence.latest), *late])
    lane = LaneDraft("node", sequence.node, [*_list_tracks(store, sequence, row, units, frame)])
    steps.add_daemon_steps(lane.tracks, sequence, frame)
    if failure:
        add_findings(failure.case, {sequence.node: lane}, [sequence.node], frame)
    arrow = None
    if column:
        arrow = draw_broken_order(store, cast("WaterfallSequence", marked), broken, lane, frame)
        steps.add_faulty_steps(lane, column, arrow, frame)
    else:
        _unmark_orderly_quorum_loss(store, lane.tracks[0], frame)
    if not any(track.periods for track in list_tracks(lane.tracks)):
        return None
    _sort_tree(lane, sequence)
    title = [f"{sequence.kind.capitalize()} of ", *name_node(sequence.node)]
    chart = serialize_chart(store, ChartDraft(title, frame, [lane], arrows=[arrow] if arrow else []))
    for chart_row in list_rows(chart["lanes"][0]["rows"][1:]):
        chart_row["has_side_labels"] = True  # so that even the shortest start or stop has a label
    return chart


def _unmark_orderly_quorum_loss(store: Store, membership: Track, frame: Frame) -> None:
    """Draw a loss of quorum without red, because an orderly stop leads to it.  A node that was lost stays red."""
    absences = (leave.absence for leave in select_leaves(store, membership.names[0], frame))
    was_lost = any(frame.since <= absence.left and not absence.is_planned for absence in absences)
    if not was_lost:
        membership.periods = [period._replace(is_fault=False) for period in membership.periods]


def _list_times(row: Row) -> Iterator[float]:
    for step in (*row["steps"], *row["faults"]):
        yield from (parse_time(step[key]) for key in ("since", "at") if step.get(key))


def _list_tracks(
    store: Store, sequence: SequenceRecord, row: Row, units: Sequence[UnitNames], frame: Frame
) -> Iterator[Track]:
    node = sequence.node
    yield replace(build_membership_track(store, node, frame), remark=row["id"])
    host = build_host_track(store, node, frame)
    steps.add_host_steps(host, row)
    if host.details or any(period.kind not in ("running", "silent") for period in host.periods):
        yield host
    yield from _expand_tree(build_daemon_tracks(store, node, frame))
    yield from build_unit_tracks(store, node, units, frame, host)
    yield from build_resource_tracks(store, node, _list_subjects(store, node, frame), frame)


def _expand_tree(tracks: Sequence[Track]) -> Iterator[Track]:
    """Yield the rows of Corosync and Pacemaker, each followed by its daemons in the order of who forked whom."""
    for track in (track for track in tracks if track.kind != "daemon"):
        yield drop_details(track)
        parent_first = sorted(track.details, key=lambda daemon: daemon.names != ("pacemakerd",))
        yield from (replace(daemon, depth=daemon.depth + 1) for daemon in parent_first)


def _sort_tree(lane: LaneDraft, sequence: SequenceRecord) -> None:
    """Move the daemons below Corosync if its plugin forked them."""
    pacemaker = lane.find_track("pacemaker")
    if pacemaker and sequence.stack == "plugin-v0" and not lane.find_track("daemon", "pacemakerd"):
        lane.tracks.remove(pacemaker)
        lane.tracks.insert(sum(track.kind not in ("unit", "resource") for track in lane.tracks), pacemaker)


def _choose_frame(store: Store, sequence: SequenceRecord, times: Iterable[float]) -> Frame:
    """Return a range with a sequence, the `times` of its steps, and the resource operations that follow a startup."""
    known = [sequence.began, sequence.ended, *times]
    since, until = min(known), max(known)
    if sequence.kind == "startup":
        for span in select_operations(store, sequence.node, Frame(since, find_span(store, sequence).until)):
            if span.task != "stop" and span.first <= until + OPERATION_GAP_S:
                until = max(until, min(span.last, sequence.latest))
    margin = min(max((until - since) * MARGIN, MIN_SEQUENCE_MARGIN_S), MAX_SEQUENCE_MARGIN_S)
    has_whole_seconds = not any(step.digits for step in sequence.steps)
    if has_whole_seconds:
        margin = max(margin, (MIN_COARSE_S - (until - since)) / (1 + LABEL_ROOM))
    return Frame(since - margin, until + margin * LABEL_ROOM)


@once
def _list_failed(store: Store) -> set[str]:
    return {span.name for span in list_notable_operations(store) if span.outcome == "failed"}


def _list_subjects(store: Store, node: str, frame: Frame) -> list[Subject]:
    """Return the services with an operation on a node, first those that failed.

    If a member of a group fails at any time, the members have rows of their own in every chart, for comparison.
    """
    services, failed = map_services(store), _list_failed(store)
    subjects = []
    for span in sorted(select_operations(store, node, frame), key=lambda span: span.outcome != "failed"):
        service = services.get(span.name)
        if service and failed.isdisjoint(service.resources):
            subjects.append(service)
        elif service or span.outcome == "failed":
            subjects.append(Subject(span.name, (span.name,)))
    return [*dict.fromkeys(subjects)][:MAX_SUBJECTS]
