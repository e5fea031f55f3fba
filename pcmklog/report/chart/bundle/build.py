"""Build the chart of a whole bundle from its timeline.

The chart has a *lane* for each service and node, and each lane has one or more rows, which are called *tracks*.  Each
timeline entry is a *tick* in one row.  The bars behind the ticks show the states between the entries, and come from the
same code as those in the chart of an incident.  If there are too many ticks or bars, neighbours are *folded* into one.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterator, Mapping, Sequence
from itertools import chain, count, islice
from math import inf, isfinite
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.report.chart.bundle.events import RowAddress, choose_row, draw_ticks, is_essential
from pcmklog.report.chart.content.daemons import build_daemon_tracks
from pcmklog.report.chart.content.rows import build_host_track, build_membership_track, build_resource_tracks
from pcmklog.report.chart.content.serialize import list_tracks, serialize_chart
from pcmklog.report.chart.content.services import ShownOutage, draw_outage, list_places
from pcmklog.report.chart.content.tracks import ChartDraft, LaneDraft, Period, Track, label, name_all, stack_periods
from pcmklog.report.chart.types import Chart, Row, list_rows
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.phases.absences import has_lost_node
from pcmklog.timeline.phases.fencing import select_attempts
from pcmklog.timeline.phases.lookup import find_extent, list_nodes
from pcmklog.timeline.phases.model import Frame
from pcmklog.timeline.phases.outages import Subject, map_services, select_downtimes
from pcmklog.timeline.selection import FoldedEntry, select_period
from pcmklog.words import natural

ALL_TIME = Frame(-inf, inf)
MAX_ITEMS = 2000
"""Outages and fencings, other entries, other bars and the bars of details each have this limit for themselves."""
MAX_SERVICES = 24  # beyond this number, the services that were only started share a lane
MAX_RESOURCE_ROWS = 200
MARGIN, MIN_BUNDLE_MARGIN_S = 0.01, 0.5

FIRST_STEP_S = 1.0


def build_bundle_chart(
    stores: Sequence[Store],
    within: Frame = ALL_TIME,
    nodes: Collection[str] = (),
    *,
    most: int = MAX_ITEMS,
    quotes_lines: bool = True,
) -> Chart | None:
    """Return the chart of the clusters of a bundle, for a time range and some nodes; None if nothing has a time.

    For `quotes_lines`, see `draw_ticks`.
    """
    frame = _choose_frame(stores, within)
    if frame is None:
        return None
    charts = [_ClusterChart(store, frame, nodes).serialize(most, quotes_lines=quotes_lines) for store in stores]
    lanes = [lane for chart in charts for lane in chart["lanes"]]
    numbers = count(1)
    for row in (row for lane in lanes for row in list_rows(lane["rows"])):
        row["key"] = f"r{next(numbers)}"
    merged: Chart = {**charts[0], "lanes": lanes}
    return merged


def _choose_frame(stores: Sequence[Store], within: Frame) -> Frame | None:
    """Return the wanted range.  An open end is that of the logs, or of the entries if these lie further out."""
    times = [at for store in stores for at in find_extent(store) if isfinite(at)]
    times += (entry.ts for store in stores for entry in read_timeline(store))
    if not times:
        return None
    since = within.since if isfinite(within.since) else min(*times, within.until)
    until = within.until if isfinite(within.until) else max(*times, since)
    margin = max((until - since) * MARGIN, MIN_BUNDLE_MARGIN_S)
    return Frame(
        since if isfinite(within.since) else since - margin, until if isfinite(within.until) else until + margin
    )


class _ClusterChart:
    """The lanes of one cluster, and the entries of each of their rows."""

    def __init__(self, store: Store, frame: Frame, nodes: Collection[str]) -> None:
        self._store, self._frame = store, frame
        self._services = {service.counted_as: service for service in map_services(store).values()}
        owners = {resource: name for name, service in self._services.items() for resource in service.resources}
        self._entries: dict[RowAddress, list[Entry]] = defaultdict(list)
        for entry in select_period(read_timeline(store), *frame):
            address = choose_row(entry, owners)
            if address.lane != "node" or not nodes or address.name in nodes:
                self._entries[address].append(entry)
        known = {node for node in list_nodes(store) if not nodes or node in nodes}
        self._nodes = sorted(known | {address.name for address in self._entries if address.lane == "node"}, key=natural)
        self._tracks: dict[RowAddress, Track] = {}

    def serialize(self, most: int, *, quotes_lines: bool) -> Chart:
        """Return the chart."""
        lanes = [*self._build_service_lanes(most), *self._build_cluster_lanes(), *self._build_node_lanes(most)]
        chart = serialize_chart(self._store, ChartDraft(["Timeline"], self._frame, lanes))
        tracks = list_tracks(track for lane in lanes for track in lane.tracks)
        rows = (row for lane in chart["lanes"] for row in list_rows(lane["rows"]))
        self._add_ticks(dict(zip(tracks, rows, strict=True)), most, quotes_lines=quotes_lines)
        return chart

    def _build_service_lanes(self, most: int) -> list[LaneDraft]:
        named = {address.name for address in self._entries if address.lane == "service"}
        every = sorted({*named, *self._services}, key=natural)
        outages = {name: self._list_outages(name) for name in every}
        eventful = {name for name in every if outages[name] or self._is_eventful(name)}
        names = [name for name in every if name in eventful or len(every) <= MAX_SERVICES]
        tracks = [Track("service", name_all([name]), self._draw_outages(outages[name]), (name,)) for name in names]
        _fold_periods(tracks, most)
        places = [Track("service", [], self._draw_places(name, outages[name])) for name in names]
        _fold_periods(places, most)
        for name, track, background in zip(names, tracks, places, strict=True):
            track.periods[:0] = background.periods
            track.remark = "Service" if name in self._services else "Resource"
            self._tracks[RowAddress("service", name, "service")] = track
        if rest := sorted({*every} - {*names}):
            tracks.append(Track("service", ["Other services"], [], remark=str(len(rest))))
            self._tracks |= {RowAddress("service", name, "service"): tracks[-1] for name in rest}
        used = {self._tracks[address] for address in self._entries if address.lane == "service"}
        return [LaneDraft("service", None, [track]) for track in tracks if track.periods or track in used]

    def _is_eventful(self, service: str) -> bool:
        """Return whether anything other than a start happened to a service."""
        entries = self._entries.get(RowAddress("service", service, "service"), ())
        return any(entry.kind != "service-started" for entry in entries)

    def _list_outages(self, name: str) -> list[ShownOutage]:
        """Return the outages of a service that have an entry.  An open outage reaches the end of the logs."""
        resources = self._services[name].resources if name in self._services else ()
        logs_end = find_extent(self._store).until
        return [
            ShownOutage(downtime, coalesce(downtime.ended, max(logs_end, downtime.began)), downtime.proof)
            for downtime in select_downtimes(self._store, resources, self._frame)
            if downtime.down
        ]

    def _draw_outages(self, outages: Sequence[ShownOutage]) -> list[Period]:
        bars = (bar for shown in outages for bar in draw_outage(shown, shown.until))
        return [bar for bar in bars if bar.kind not in (None, "silent") and self._frame.overlaps(bar.began, bar.ended)]

    def _draw_places(self, name: str, outages: Sequence[ShownOutage]) -> list[Period]:
        """Return where a service ran while it had no outage."""
        if name not in self._services:
            return []
        places = list_places(self._store, self._services[name], outages, self._frame)
        return stack_periods(self._frame, places, (Period(None, shown.began, shown.until) for shown in outages))

    def _build_cluster_lanes(self) -> Iterator[LaneDraft]:
        """Yield a lane for the entries that belong to no node, if there are any."""
        for address in (address for address in self._entries if address.lane == "others"):
            self._tracks[address] = Track(address.row, ["Cluster"], [])
            yield LaneDraft("others", None, [self._tracks[address]])

    def _build_node_lanes(self, most: int) -> list[LaneDraft]:
        lanes = {node: self._build_node_lane(node) for node in self._nodes}
        for address in (address for address in self._entries if address.lane == "node"):
            self._tracks[address] = lanes[address.name].ensure_track(address.row)
        resources = self._rank_resources()
        for node, lane in lanes.items():
            room = max(MAX_RESOURCE_ROWS // len(lanes), 1)
            rows = (build_resource_tracks(self._store, node, [subject], self._frame) for subject in resources)
            lane.tracks[0].details = [*islice(chain.from_iterable(rows), room)]
        tracks = [track for lane in lanes.values() for track in lane.tracks]
        _fold_periods(tracks, most)
        _fold_periods([*list_tracks(detail for track in tracks for detail in track.details)], most)
        return [*lanes.values()]

    def _build_node_lane(self, node: str) -> LaneDraft:
        store, frame = self._store, self._frame
        membership = build_membership_track(store, node, frame)
        membership.periods = [*map(self._unmark_orderly_quorum_loss, membership.periods)]
        # The entries of the request and the result are ticks, so the bar between them needs no label.
        phases = (attempt.phase for attempt in select_attempts(store, frame) if attempt.target == node)
        waits = [
            Period("waiting", row.began, row.ended, (), row.proof, row.node) for row in phases if row.began < row.ended
        ]
        tracks = [
            build_host_track(store, node, frame),
            *build_daemon_tracks(store, node, frame),
            Track("fencing", ["Fencing"], waits),
        ]
        return LaneDraft("node", node, [membership, *(track for track in tracks if track.periods or track.details)])

    def _unmark_orderly_quorum_loss(self, period: Period) -> Period:
        """Return a loss of quorum without red if only orderly stops led to it."""
        if period.is_fault and not has_lost_node(self._store, Frame(period.began, period.ended).widen(SAME_MOMENT_S)):
            return period._replace(is_fault=False)
        return period

    def _rank_resources(self) -> list[Subject]:
        """Return all resources of services, first those of the services to which something happened."""
        names = sorted(self._services, key=lambda name: (not self._is_eventful(name), natural(name)))
        return [Subject(resource, (resource,)) for name in names for resource in self._services[name].resources]

    def _add_ticks(self, rows: Mapping[Track, Row], most: int, *, quotes_lines: bool) -> None:
        placed = [(address, entry) for address, entries in self._entries.items() for entry in entries]
        folded = [
            *_fold_entries([(address, entry) for address, entry in placed if not is_essential(entry)], most),
            *_fold_entries([(address, entry) for address, entry in placed if is_essential(entry)], most),
        ]
        ticks = draw_ticks(self._store, [entry for _, entry in folded], quotes_lines=quotes_lines)
        for (address, _), tick in zip(folded, ticks, strict=True):
            rows[self._tracks[address]]["bars"].append(tick)


class Position(NamedTuple):
    """The times of an item, and what the items with which it can be merged have in common."""

    category: Hashable
    began: float
    ended: float


def group_neighbours[Item](items: Sequence[Item], locate: Callable[[Item], Position], most: int) -> list[list[Item]]:
    """Group the items of the same category that are close in time, so that at most `most` groups remain if possible.

    Time is divided into steps, whose length doubles until there are few enough groups.  An item that lasts for a whole
    step or longer stays alone.
    """
    if len(items) <= most:
        return [[item] for item in items]
    positions = [*map(locate, items)]
    first = min(position.began for position in positions)
    length, step = max(position.ended for position in positions) - first, FIRST_STEP_S
    while True:
        groups: dict[Hashable, list[Item]] = {}
        for place, (category, began, ended) in enumerate(positions):
            key = (category, (began - first) // step) if ended - began < step else place
            groups.setdefault(key, []).append(items[place])
        if len(groups) <= most or step > length:
            return [*groups.values()]
        step *= 2


def _fold_entries(entries: Sequence[tuple[RowAddress, Entry]], most: int) -> list[tuple[RowAddress, FoldedEntry]]:
    """Return the entries with their rows.  Beyond the limit, neighbours of one kind in one row share a tick."""

    def locate(item: tuple[RowAddress, Entry]) -> Position:
        address, entry = item
        return Position((address, entry.kind), entry.ts, entry.ts)

    groups = group_neighbours(entries, locate, most)
    return [(address, FoldedEntry(first, [entry for _, entry in rest])) for (address, first), *rest in groups]


def _fold_periods(tracks: Sequence[Track], most: int) -> None:
    """Reduce the bars of some rows to the limit.  Neighbours that look alike share a bar."""

    def locate(item: tuple[Track, Period]) -> Position:
        track, period = item
        return Position((track, period.kind, period.is_fault), period.began, period.ended)

    groups = group_neighbours([(track, period) for track in tracks for period in track.periods], locate, most)
    for track in tracks:
        track.periods = []
    for group in groups:
        track, _ = group[0]
        track.periods.append(_merge_periods([period for _, period in group]))


def _merge_periods(periods: Sequence[Period]) -> Period:
    first = periods[0]
    if len(periods) == 1:
        return first
    labels = label("<count> similar periods", count=str(len(periods)))
    if first.labels:
        labels[:0] = label(
            "<count> similar periods. The first: <first>", count=str(len(periods)), first=first.labels[0]
        )
    node = first.node if all(period.node == first.node for period in periods) else None
    return first._replace(ended=max(period.ended for period in periods), labels=labels, node=node)
