"""Build the chart of a whole bundle from its timeline.

Each entry is a tick in one row.  The bars behind the ticks show the states between the entries, and come from the
same code as those in the chart of an incident.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import count
from math import inf, isfinite

from pcmklog.report.chart.bundle.events import RowAddress, choose_row, draw_ticks, is_essential
from pcmklog.report.chart.bundle.folding import fold_entries, fold_periods
from pcmklog.report.chart.bundle.nodes import build_node_lane, draw_fencing_waits, list_resource_tracks
from pcmklog.report.chart.bundle.services import draw_outages, draw_places, list_services
from pcmklog.report.chart.content.history import find_extent
from pcmklog.report.chart.content.serialize import list_tracks, serialize_chart
from pcmklog.report.chart.content.tracks import Frame, LaneDraft, Period, Track, name_all
from pcmklog.report.chart.types import Chart, Row, list_rows
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.selection import select_period
from pcmklog.words import natural

ALL_TIME = Frame(-inf, inf)
MAX_ITEMS = 2000
"""Outages and fencings, other entries, other bars and the bars of details each have this limit for themselves."""
MAX_SERVICES = 24  # beyond this number, the services that were only started share a lane
MAX_RESOURCE_ROWS = 200
MARGIN, MIN_MARGIN_S = 0.01, 0.5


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
    margin = max((until - since) * MARGIN, MIN_MARGIN_S)
    return Frame(
        since if isfinite(within.since) else since - margin, until if isfinite(within.until) else until + margin
    )


class _ClusterChart:
    """The lanes of one cluster, and the entries of each of their rows."""

    def __init__(self, store: Store, frame: Frame, nodes: Collection[str]) -> None:
        self._store, self._frame = store, frame
        self._services = {service.name: service for service in list_services(store)}
        owners = {resource: service.name for service in self._services.values() for resource in service.resources}
        self._entries: dict[RowAddress, list[Entry]] = defaultdict(list)
        for entry in select_period(read_timeline(store), *frame):
            address = choose_row(entry, owners)
            if address.lane != "node" or not nodes or address.name in nodes:
                self._entries[address].append(entry)
        known = {row.name for row in store.table("node") if not nodes or row.name in nodes}
        self._nodes = sorted(known | {address.name for address in self._entries if address.lane == "node"}, key=natural)
        self._tracks: dict[RowAddress, Track] = {}

    def serialize(self, most: int, *, quotes_lines: bool) -> Chart:
        """Return the chart."""
        lanes = [*self._build_service_lanes(most), *self._build_cluster_lanes(), *self._build_node_lanes(most)]
        chart = serialize_chart(self._store, ["Timeline"], self._frame, lanes, (), ())
        tracks = list_tracks(track for lane in lanes for track in lane.tracks)
        rows = (row for lane in chart["lanes"] for row in list_rows(lane["rows"]))
        self._add_ticks(dict(zip(tracks, rows, strict=True)), most, quotes_lines=quotes_lines)
        return chart

    def _build_service_lanes(self, most: int) -> list[LaneDraft]:
        outages = draw_outages(self._store, read_timeline(self._store), self._frame)
        named = {address.name for address in self._entries if address.lane == "service"}
        every = sorted({*named, *self._services}, key=natural)
        eventful = {name for name in every if outages[name] or self._is_eventful(name)}
        names = [name for name in every if name in eventful or len(every) <= MAX_SERVICES]
        tracks = [Track("service", name_all([name]), outages[name], (name,)) for name in names]
        fold_periods(tracks, most)
        places = [
            Track("service", [], self._draw_places(name, track)) for name, track in zip(names, tracks, strict=True)
        ]
        fold_periods(places, most)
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
        entries = self._entries.get(RowAddress("service", service, "service"), ())
        return any(entry.kind != "service-started" for entry in entries)

    def _draw_places(self, name: str, outages: Track) -> list[Period]:
        if name not in self._services:
            return []
        return draw_places(self._store, self._services[name], outages.periods, self._frame)

    def _build_cluster_lanes(self) -> Iterator[LaneDraft]:
        """Yield a lane for the entries that belong to no node, if there are any."""
        for address in (address for address in self._entries if address.lane == "others"):
            self._tracks[address] = Track(address.row, ["Cluster"], [])
            yield LaneDraft("others", None, [self._tracks[address]])

    def _build_node_lanes(self, most: int) -> list[LaneDraft]:
        lanes = {node: build_node_lane(self._store, node, self._frame) for node in self._nodes}
        for address, entries in self._entries.items():
            if address.lane == "node":
                track = self._tracks[address] = lanes[address.name].ensure_track(address.row)
                if address.row == "fencing":
                    track.periods += draw_fencing_waits(entries)
        resources = self._rank_resources()
        for node, lane in lanes.items():
            room = max(MAX_RESOURCE_ROWS // len(lanes), 1)
            lane.tracks[0].details = list_resource_tracks(self._store, node, resources, self._frame, room)
        tracks = [track for lane in lanes.values() for track in lane.tracks]
        fold_periods(tracks, most)
        fold_periods([*list_tracks(detail for track in tracks for detail in track.details)], most)
        return [*lanes.values()]

    def _rank_resources(self) -> list[str]:
        """Return all resources of services, first those of the services to which something happened."""
        names = sorted(self._services, key=lambda name: (not self._is_eventful(name), natural(name)))
        return [resource for name in names for resource in self._services[name].resources]

    def _add_ticks(self, rows: Mapping[Track, Row], most: int, *, quotes_lines: bool) -> None:
        placed = [(address, entry) for address, entries in self._entries.items() for entry in entries]
        folded = [
            *fold_entries([(address, entry) for address, entry in placed if not is_essential(entry)], most),
            *fold_entries([(address, entry) for address, entry in placed if is_essential(entry)], most),
        ]
        ticks = draw_ticks(self._store, [entry for _, entry in folded], quotes_lines=quotes_lines)
        for (address, _), tick in zip(folded, ticks, strict=True):
            rows[self._tracks[address]]["bars"].append(tick)
