"""Convert the draft of a chart to its form in the JSON report, and look up all its lines at once."""

from collections.abc import Iterable, Iterator, Sequence

from pcmklog.model import Line
from pcmklog.report.chart.content.tracks import Anchor, ChartDraft, Period, Proof, Track
from pcmklog.report.chart.types import Bar, Chart, Point, Row
from pcmklog.report.narrative.prose import locate
from pcmklog.report.narrative.types import Place
from pcmklog.store import Store
from pcmklog.timeline.phases.lookup import find_moved_steps
from pcmklog.words import format_iso


def serialize_chart(store: Store, draft: ChartDraft) -> Chart:
    """Return a chart.  The keys of its rows are numbers, because names may have to be redacted."""
    title, frame, lanes, bands, arrows = draft
    writer = _Writer(store, [*list_tracks(track for lane in lanes for track in lane.tracks)])
    return {
        "title": title,
        "began": _format(frame.since),
        "ended": _format(frame.until),
        "lanes": [
            {"kind": lane.kind, "node": lane.node, "note": lane.note, "rows": [*map(writer.write_row, lane.tracks)]}
            for lane in lanes
        ],
        "bands": [
            {"began": _format(one.began), "ended": _format(one.ended), "is_estimate": one.is_estimate} for one in bands
        ],
        "arrows": [
            {
                "source": writer.write_point(source),
                "target": writer.write_point(target),
                "labels": [*labels],
                "is_fault": is_fault,
            }
            for source, target, labels, is_fault in arrows
        ],
    }


def list_tracks(tracks: Iterable[Track]) -> Iterator[Track]:
    """Yield some tracks, each followed by its details."""
    for track in tracks:
        yield track
        yield from list_tracks(track.details)


def _format(at: float) -> str:
    return format_iso(at) or ""


class _Writer:
    """Writes the rows of one chart."""

    def __init__(self, store: Store, tracks: Sequence[Track]) -> None:
        self._keys = {track: f"r{number}" for number, track in enumerate(tracks, 1)}
        self._moved = find_moved_steps(store)
        proofs = [*{one.proof: None for track in tracks for one in track.periods if isinstance(one.proof, int | Line)}]
        self._places = dict(zip(proofs, store.locate_lines(proofs), strict=True))

    def write_point(self, anchor: Anchor) -> Point:
        """Return an end of an arrow."""
        return {"row": self._keys[anchor.track], "at": _format(anchor.at)}

    def write_row(self, track: Track) -> Row:
        """Return a row with its details."""
        is_part = track.kind not in ("service", "membership")
        row: Row = {
            "key": self._keys[track],
            "kind": track.kind,
            "title": track.title,
            "remark": track.remark,
            "is_fault": is_part and bool(track.list_faults()),
            "bars": [self._write_bar(period, track) for period in track.periods],
        }
        if track.depth:
            row["depth"] = track.depth
        if track.details:
            row["details"] = [*map(self.write_row, track.details)]
        return row

    def _write_bar(self, period: Period, track: Track) -> Bar:
        assert period.kind is not None
        bar: Bar = {
            "kind": period.kind,
            "began": _format(period.began),
            "ended": _format(period.ended),
            "labels": [*period.labels],
            "node": period.node,
            "line": self._find_place(period.proof),
        }
        if period.is_fault and period.kind != "fault":
            bar["is_fault"] = True
        if period.is_estimate:
            bar["is_estimate"] = True
        if self._is_coarse(period, track):
            bar["is_coarse"] = True
        return bar

    def _is_coarse(self, period: Period, track: Track) -> bool:
        edges = {(period.node, name, at) for name in track.names for at in (period.began, period.ended)}
        cites_moved_step = isinstance(period.proof, int) and period.proof in self._moved.events
        return cites_moved_step or not edges.isdisjoint(self._moved.moments)

    def _find_place(self, proof: Proof) -> Place | None:
        if proof is None or isinstance(proof, dict):
            return proof
        line = self._places[proof]
        return locate(line) if line else None
