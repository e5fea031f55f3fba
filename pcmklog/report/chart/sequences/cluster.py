"""Build the chart of a report without an incident: when its nodes were members, and what started and stopped."""

from __future__ import annotations

from collections.abc import Sequence
from math import isfinite

from pcmklog.report.chart.content.daemons import build_daemon_tracks
from pcmklog.report.chart.content.history import find_extent
from pcmklog.report.chart.content.membership import build_membership_track
from pcmklog.report.chart.content.resources import build_resource_tracks
from pcmklog.report.chart.content.serialize import list_tracks, serialize_chart
from pcmklog.report.chart.content.tracks import Frame, LaneDraft
from pcmklog.report.chart.sequences.build import allow_side_labels, clear_quorum_faults
from pcmklog.report.chart.sequences.frames import MARGIN, MAX_MARGIN_S, list_subjects
from pcmklog.report.chart.types import Chart
from pcmklog.state.sequences.record import list_sequences
from pcmklog.store import Store
from pcmklog.words import natural

MAX_NODES = 16
MAX_WITH_RESOURCES, MAX_WITH_DAEMONS = 3, 5  # nodes; with more, each has fewer rows
MAX_SEQUENCES = 8  # of one node
MAX_BARS = 80  # in a row


def build_cluster_chart(store: Store, within: Frame) -> Chart | None:
    """Return the chart of all nodes in a time range, or of its last part if too much happened."""
    extent = find_extent(store)
    frame = Frame(max(extent.since, within.since), min(extent.until, within.until))
    if not (isfinite(frame.until - frame.since) and frame.since < frame.until):
        return None
    every = sorted({row.name for row in store.table("node")}, key=natural)
    nodes = every[:MAX_NODES]
    since = _find_last_sequences(store, nodes, frame)
    lanes = _build_lanes(store, nodes, frame._replace(since=since))
    tracks = list_tracks(track for lane in lanes for track in lane.tracks)
    if crowded := [track.periods[-MAX_BARS].began for track in tracks if len(track.periods) > MAX_BARS]:
        since = max(crowded)
        lanes = _build_lanes(store, nodes, frame._replace(since=since))
    if not any(track.periods for lane in lanes for track in lane.tracks):
        return None
    title = "Cluster activity" + " in the last part of the logs" * (since > frame.since)
    if every != nodes:
        title += f" (the first {len(nodes)} of {len(every)} nodes)"
    margin = min((frame.until - since) * MARGIN / 4, MAX_MARGIN_S)
    chart = serialize_chart(store, [title], Frame(since - margin, frame.until + margin), lanes, (), ())
    return allow_side_labels(chart)


def _find_last_sequences(store: Store, nodes: Sequence[str], frame: Frame) -> float:
    """Return the time from which no node has more startups and shutdowns than can be told apart."""
    counts = dict.fromkeys(nodes, 0)
    for sequence in reversed(list_sequences(store)):
        if sequence.node in counts and frame.overlaps(sequence.began, sequence.ended):
            counts[sequence.node] += 1
            if counts[sequence.node] > MAX_SEQUENCES:
                return min(sequence.ended, sequence.latest, frame.until)
    return frame.since


def _build_lanes(store: Store, nodes: Sequence[str], frame: Frame) -> list[LaneDraft]:
    lanes = []
    for node in nodes:
        tracks = [build_membership_track(store, node, frame)]
        clear_quorum_faults(store, tracks[0], frame)
        if len(nodes) <= MAX_WITH_DAEMONS:
            tracks += build_daemon_tracks(store, node, frame)
        if len(nodes) <= MAX_WITH_RESOURCES:
            tracks += build_resource_tracks(store, node, list_subjects(store, node, frame), frame)
        lanes.append(LaneDraft("node", node, tracks))
    return lanes
