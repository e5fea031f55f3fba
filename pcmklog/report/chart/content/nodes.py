"""The lanes of the nodes: a few involved nodes in detail, and the others merged by their history."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.report.chart.content.daemons import build_daemon_tracks, map_versions
from pcmklog.report.chart.content.faults import list_resets
from pcmklog.report.chart.content.focus import Focus
from pcmklog.report.chart.content.orders import list_units
from pcmklog.report.chart.content.rows import (
    build_fencing_tracks,
    build_host_track,
    build_membership_track,
    build_resource_tracks,
    build_unit_tracks,
)
from pcmklog.report.chart.content.tracks import ArrowDraft, LaneDraft, Period, Track, group_alike, label, merge_tracks
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.rules.engine.causes import is_mismatch, load_graph
from pcmklog.timeline.phases.fencing import Attempt, select_attempts
from pcmklog.timeline.phases.lookup import list_nodes
from pcmklog.timeline.phases.model import Frame
from pcmklog.words import natural

MAX_EXPANDED = 3
MAX_MERGED_LANES = 2
FOLLOWING_EXIT_S = 10.0  # in which the daemons exit after they have lost Corosync
MAX_OTHERS = 64  # nodes whose history is drawn


def build_node_lanes(case: IncidentContext, focus: Focus) -> list[LaneDraft]:
    """Return the lanes of the involved nodes by name, and then those of the others."""
    store, frame = case.store, focus.frame
    fencings: dict[str, list[Attempt]] = {}
    for attempt in select_attempts(store, frame):
        fencings.setdefault(attempt.actor, []).append(attempt)
    expanded = [*dict.fromkeys((*focus.failed, *[*fencings][:1], *focus.nodes, *fencings))][:MAX_EXPANDED]
    for actor in [actor for actor in fencings if actor not in expanded]:  # their operations are not left out
        for row in fencings.pop(actor):
            fencings.setdefault(row.target if row.target in expanded else expanded[-1], []).append(row)
    lanes = [_expand(case, focus, node, fencings.get(node, ())) for node in expanded]
    _add_versions(case, lanes, frame)
    others = sorted({*list_nodes(store)} - {*expanded}, key=natural)
    lanes += _merge_others(case, others[:MAX_OTHERS], frame)
    return sorted(lanes, key=lambda lane: (lane.node is None, natural(lane.node or "")))


def calm_lanes(case: IncidentContext, lanes: Mapping[str, LaneDraft], arrows: Sequence[ArrowDraft]) -> None:
    """Remove what distracts from the fault: the rows of an undisturbed host and Corosync, and red for mere effects."""
    linked = {anchor.track for arrow in arrows for anchor in (arrow.source, arrow.target)}
    for lane in lanes.values():
        stack = [track for track in lane.tracks if track.kind in ("host", "corosync", "pacemaker")]
        if all(track.is_plain and track not in linked for track in stack):
            lane.tracks = [track for track in lane.tracks if track not in stack[:-1]]
    _calm_daemons(case, lanes)


def _calm_daemons(case: IncidentContext, lanes: Mapping[str, LaneDraft]) -> None:
    """Take the red from the exits that only followed the loss of Corosync, and from those before the incident."""
    for loss in case.select_findings(load_graph().lost_messaging):
        tracks = lanes[loss.node].tracks if loss.node and loss.node in lanes else []
        for track in (track for track in tracks if track.kind == "daemon"):
            track.periods = [_calm_exit(period, coalesce(loss.at, inf)) for period in track.periods]
    began = coalesce(case.report.incident.began, -inf)
    for track in (track for lane in lanes.values() for track in lane.tracks if track.kind == "daemon"):
        track.periods = [_calm_earlier_end(period, began) for period in track.periods]


def _calm_earlier_end(period: Period, incident_began: float) -> Period:
    """Return the end of a daemon as no fault if it came before the incident, so that it is not taken for the cause."""
    if period.kind != "event" or not period.is_fault or period.began >= incident_began - SAME_MOMENT_S:
        return period
    labels = label("<end>, before this incident", end=period.labels[0])
    return period._replace(labels=[*labels, *period.labels], is_fault=False)


def _calm_exit(period: Period, corosync_ended: float) -> Period:
    """Return the end of a daemon as no fault if it only followed that of Corosync."""
    is_effect = period.kind == "event" and 0 <= period.began - corosync_ended <= FOLLOWING_EXIT_S
    return period._replace(is_fault=False) if is_effect else period


def _find_time_of_fault(case: IncidentContext) -> float | None:
    return case.first_failure.at or case.report.headline.finding.at


def _expand(case: IncidentContext, focus: Focus, node: str, fencings: Sequence[Attempt]) -> LaneDraft:
    store, frame = case.store, focus.frame
    tracks = [build_membership_track(store, node, frame, _find_time_of_fault(case))]
    if node in focus.failed:
        tracks += _list_stack_tracks(case, node, frame)
    tracks += build_resource_tracks(store, node, focus.resources, frame)
    tracks += build_fencing_tracks(node, fencings, frame)
    return LaneDraft("node", node, tracks)


def _list_stack_tracks(case: IncidentContext, node: str, frame: Frame) -> Iterator[Track]:
    host = build_host_track(case.store, node, frame, [*list_resets(case, node)])
    if host.periods:
        yield host
    yield from build_daemon_tracks(case.store, node, frame)
    yield from build_unit_tracks(case.store, node, list_units(case, node), frame, host)


def _add_versions(case: IncidentContext, lanes: Sequence[LaneDraft], frame: Frame) -> None:
    """Name the versions in the rows of Corosync and Pacemaker, if the incident is about their difference."""
    if not any(map(is_mismatch, case.report.findings)):
        return
    for kind in ("corosync", "pacemaker"):
        values = map_versions(case.store, kind, frame.until)
        tracks = [(track, values.get(lane.node or "")) for lane in lanes for track in lane.tracks if track.kind == kind]
        has_plugin_version = kind == "corosync" and any(track.remark for track, _ in tracks)
        if len({value for _, value in tracks if value}) > 1 and not has_plugin_version:
            for track, value in tracks:
                track.remark = value or ""


def _merge_others(case: IncidentContext, nodes: Sequence[str], frame: Frame) -> list[LaneDraft]:
    """Return a lane for each group of nodes with the same history.  If there are many groups, the last has the rest."""
    tracks = [build_membership_track(case.store, node, frame, _find_time_of_fault(case)) for node in nodes]
    by_name = {track.names: track for track in tracks}
    groups = group_alike(replace(track, remark="") for track in tracks if track.periods)
    groups.sort(key=lambda group: not group[0].list_faults())
    if len(groups) > MAX_MERGED_LANES + 1:
        groups[MAX_MERGED_LANES:] = [[track for group in groups[MAX_MERGED_LANES:] for track in group]]
    lanes = []
    for group in groups:
        details = [by_name[track.names] for track in group]
        if len(group) == 1:
            lanes.append(LaneDraft("node", group[0].names[0], details))
            continue
        is_alike = len(group_alike(group)) == 1
        periods = [one._replace(node=None) for one in merge_tracks(group, frame).periods] if is_alike else []
        remark = "" if is_alike else "different histories"
        lanes.append(
            LaneDraft(
                "others",
                None,
                [Track("membership", [f"{len(group)} other nodes"], periods, (), remark, details=details)],
            )
        )
    return lanes
