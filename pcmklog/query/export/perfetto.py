"""Perfetto: a trace with incidents, findings, fencing, resources, startups, states and daemons as tracks.

https://ui.perfetto.dev opens it; https://perfetto.dev/docs/reference/synthetic-track-event describes the packets.
"""

import json
from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import count
from typing import Any, NamedTuple

from perfetto.protos.perfetto.trace import perfetto_trace_pb2 as proto

from pcmklog.query.export import ExportSource, Files
from pcmklog.report.wording import escape_controls

ROOT = 0
"""The track above all others."""
CLOCKS = (proto.BUILTIN_CLOCK_BOOTTIME, proto.BUILTIN_CLOCK_REALTIME)
"""The first is that of all timestamps, the second is shown as the time of day."""


class TrackSlice(NamedTuple):
    """An interval on a Perfetto track, in nanoseconds; `flows` are the ids of its arrows."""

    track: int
    began: int
    ended: int
    name: str
    details: dict[str, Any]
    flows: Sequence[int]


def files(case: ExportSource) -> Files:
    """Yield the Perfetto trace as one file, usually called `.pftrace`."""
    first, last = case.answers.find_log_times() or (None, None)
    yield "", _trace(list(case.rows("tracks.sql", first=first, last=last)))


def _trace(rows: Sequence[dict[str, Any]]) -> Iterator[bytes]:
    first = min((row["began"] for row in rows), default=0)
    clocks = [{"clock_id": clock, "timestamp": first} for clock in CLOCKS]
    yield _encode_packet(timestamp=first, clock_snapshot={"clocks": clocks})
    tracks = _Tracks()
    bars = [
        TrackSlice(tracks.free(row), row["began"], row["ended"], row["name"], json.loads(row["details"] or "{}"), flows)
        for row, flows in zip(rows, _arrows(rows), strict=True)
    ]
    yield from tracks.described
    events = [(ts, order, event) for bar in bars for ts, order, event in _encode_events(bar)]
    yield from (event for _, _, event in sorted(events, key=lambda event: event[:2]))


def _arrows(rows: Sequence[dict[str, Any]]) -> list[list[int]]:
    """For each row the arrows from its causes and to its effects."""
    found: dict[str, list[int]] = defaultdict(list)
    numbers = count(1)
    for row in rows:
        for cause in row["causes"] or ():
            number = next(numbers)
            found[cause].append(number)
            found[row["id"]].append(number)
    return [found[row["id"]] if row["id"] else [] for row in rows]


class _Tracks:
    """Tracks in groups.  Bars that overlap are on several of one name, which the page shows as one."""

    def __init__(self) -> None:
        self.described = [_describe_track(ROOT)]
        self._numbers = count(1)
        self._groups: dict[str, int] = {}
        self._lanes: dict[tuple[str, str], dict[int, int]] = defaultdict(dict)

    def free(self, row: dict[str, Any]) -> int:
        """A track for the bar of a row, on which nothing else is at that time."""
        group = self._groups.get(row["section"]) or self._new(row["section"], ROOT)
        self._groups[row["section"]] = group
        lanes = self._lanes[row["section"], row["track"]]
        lane = next((lane for lane, ended in lanes.items() if ended <= row["began"]), 0) or self._new(
            row["track"], group
        )
        lanes[lane] = row["ended"]
        return lane

    def _new(self, name: str, parent: int) -> int:
        number = next(self._numbers)
        self.described.append(
            _describe_track(number, name=_clean_text(name), parent_uuid=parent or None, sibling_order_rank=number)
        )
        return number


def _describe_track(uuid: int, **fields: object) -> bytes:
    return _encode_packet(track_descriptor={"uuid": uuid, "child_ordering": "EXPLICIT", **fields})


def _encode_events(bar: TrackSlice) -> Iterator[tuple[int, int, bytes]]:
    """Yield the begin and the end of a bar, or one event if it has no duration; at one time, ends sort first."""
    lasts = bar.ended > bar.began
    begin = {
        "type": "TYPE_SLICE_BEGIN" if lasts else "TYPE_INSTANT",
        "track_uuid": bar.track,
        "name": _clean_text(bar.name),
        "flow_ids": bar.flows,
        "debug_annotations": [
            {"name": name, **_annotate(value)} for name, value in bar.details.items() if value not in (None, [])
        ],
    }
    yield bar.began, 1, _encode_packet(timestamp=bar.began, track_event=begin)
    if lasts:
        end = {"type": "TYPE_SLICE_END", "track_uuid": bar.track}
        yield bar.ended, 0, _encode_packet(timestamp=bar.ended, track_event=end)


def _annotate(value: Any) -> dict[str, Any]:
    """Convert a value to a detail that a click on the bar shows."""
    if isinstance(value, list):
        return {"array_values": [*map(_annotate, value)]}
    return {"string_value": _clean_text(str(value))}


def _clean_text(text: str) -> str:
    """Remove control characters, and lone surrogates, which protobuf refuses."""
    return escape_controls(text).encode("utf-8", "replace").decode()


def _encode_packet(**fields: object) -> bytes:
    """Encode a trace of one packet; such traces can be concatenated."""
    encoded: bytes = proto.Trace(packet=[{"trusted_packet_sequence_id": 1, **fields}]).SerializeToString()
    return encoded
