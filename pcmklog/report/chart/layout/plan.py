"""Lay out all of a chart that does not depend on its width."""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import Piece, Text
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.chart.layout.arrows import End, Route, draw_arrows
from pcmklog.report.chart.layout.measure import LABEL, is_code, measure_text
from pcmklog.report.chart.layout.model import (
    HEAD_HEIGHT,
    SAME_MOMENT_MS,
    ChartPlan,
    LegendEntry,
    Mark,
    PlacedBand,
    PlacedBar,
    PlacedLane,
    PlacedRow,
)
from pcmklog.report.chart.layout.names import NameShortener
from pcmklog.report.chart.layout.scale import ChartScale, Period
from pcmklog.report.chart.layout.space import MIN_WIDTH, list_gaps, locate_bar, span
from pcmklog.report.chart.marks import is_fault_event, number_events
from pcmklog.report.chart.types import Arrow, Band, Bar, Chart, Lane, Row, has_caption, list_rows
from pcmklog.report.narrative.types import EventLine, Place, Prose
from pcmklog.report.wording import require_epoch_ms
from pcmklog.words import NOBODY

DRAWING_ORDER = ("running", "state", "silent", "planned", "waiting", "operation", "fault", "event")
LEGEND = {
    "running": "Running",
    "operation": "Starting or stopping",
    "waiting": "Waiting",
    "planned": "Planned",
    "event": "Event",
    "fault": "Fault",
    "silent": "No log messages",
    "outside": "Outside this period",
}
ACTIVE_KINDS = ("operation", "waiting", "fault")
NOTE_PADDING = 24  # pixels


def plan_chart(writer: Writer, chart: Chart, events: Sequence[EventLine], colours: Mapping[str, int]) -> ChartPlan:
    """Return the plan of a chart with the marks of some events.  `colours` has the number of each node's colour."""
    numbered = [(number, event) for number, event in zip(number_events(events), events, strict=True) if number]
    # A row from a user's notes may have an invalid time, which has no place on the axis.
    numbered = [(number, event) for number, event in numbered if wording.parse_epoch_ms(event["at"]) is not None]
    nodes = {*colours, *filter(None, (part["node"] for part in (*chart["lanes"], *events)))}
    planner = _Planner(writer, _make_scale(chart, [event for _, event in numbered]), colours, NameShortener(nodes))
    lanes = [planner.place_lane(lane) for lane in chart["lanes"] if lane["rows"]]
    for number, event in numbered if lanes else ():
        mark = planner.place_mark(number, event)
        _choose_mark_row(lanes, mark, event).marks.append(mark)
    visible = {row.key: top for lane in lanes for top in lane.rows for row in top.walk()}
    arrows = (arrow for arrow in chart["arrows"] if {arrow["source"]["row"], arrow["target"]["row"]} <= visible.keys())
    draw_arrows(lanes, [planner.place_arrow(arrow, visible) for arrow in arrows])
    bands = [planner.place_band(band) for band in chart["bands"] if planner.scale.includes(*_read_period(band))]
    names = NameShortener(nodes, _list_row_names(lanes))
    return ChartPlan(planner.resolve(chart["title"]), planner.scale, lanes, bands, _list_legend(lanes), names)


def flatten_pieces(text: Text) -> Text:
    """Return a text on one line, with all of its characters visible."""
    pieces = []
    for piece in text:
        words = wording.escape_controls(piece.text).replace("\n", " ").replace("\t", " ")
        pieces.append(Piece(f'"{words}"') if piece.kind == "quote" else Piece(words, piece.kind))
    return tuple(piece for piece in pieces if piece.text)


def _read_period(part: Chart | Bar | Band) -> Period:
    began = require_epoch_ms(part["began"])
    return began, max(began, require_epoch_ms(part["ended"]))


def _format_place(line: Place | None) -> str:
    return wording.escape_controls(facts.format_location(line)) if line else ""


def _list_row_names(lanes: Iterable[PlacedLane]) -> Iterator[str]:
    rows = (row for lane in lanes for top in lane.rows for row in top.walk())
    return (piece.text for row in rows for piece in row.title if is_code(piece))


def _make_scale(chart: Chart, events: Iterable[EventLine]) -> ChartScale:
    bars = [bar for lane in chart["lanes"] for row in list_rows(lane["rows"]) for bar in row["bars"]]
    outages = [*map(_read_period, chart["bands"])]
    moments = [at for period in (*map(_read_period, bars), *outages) for at in period]
    moments += [require_epoch_ms(end["at"]) for arrow in chart["arrows"] for end in (arrow["source"], arrow["target"])]
    moments += [require_epoch_ms(event["at"]) for event in events]
    active = [_read_period(bar) for bar in bars if bar["kind"] in ACTIVE_KINDS]
    return ChartScale(_read_period(chart), moments, active, outages)


class _Planner:
    """Gives the parts of a chart their positions and colours."""

    def __init__(self, writer: Writer, scale: ChartScale, colours: Mapping[str, int], names: NameShortener) -> None:
        self._writer, self.scale, self._colours, self._names = writer, scale, colours, names

    def resolve(self, prose: Prose) -> Text:
        return flatten_pieces(self._writer.resolve(prose))

    def _resolve_labels(self, labels: Iterable[Prose]) -> list[Text]:
        """Return the alternative labels in order of preference, each followed by its form without domains."""
        texts = filter(None, map(self.resolve, labels))
        return [form for text in texts for form in dict.fromkeys((text, self._names.drop_domains(text)))]

    def place_lane(self, lane: Lane) -> PlacedLane:
        is_grey = lane["kind"] in ("comparison", "others")
        rows = [self._place_row(row, is_grey=lane["kind"] == "comparison") for row in lane["rows"]]
        rows[0].is_head, rows[0].height = True, HEAD_HEIGHT
        if note := self.resolve(lane["note"]):
            gaps = list_gaps(span(0, 100, MIN_WIDTH), (locate_bar(bar, MIN_WIDTH) for bar in rows[0].bars))
            if any(gap.width >= measure_text(note, LABEL) + NOTE_PADDING for gap in gaps):
                rows[0].note = note
            else:
                rows.append(PlacedRow(note=note))
        return PlacedLane(lane["kind"], lane["node"], 0 if is_grey else self._colours.get(lane["node"] or "", 0), rows)

    def _place_row(self, row: Row, *, is_grey: bool) -> PlacedRow:
        bars = [self._place_bar(bar, is_grey=is_grey) for bar in row["bars"] if self.scale.includes(*_read_period(bar))]
        return PlacedRow(
            key=row["key"],
            kind=row["kind"],
            title=self.resolve(row["title"]),
            remark=wording.flatten_text(row["remark"]),
            is_fault=row["is_fault"],
            is_grey=is_grey,
            has_side_labels=row.get("has_side_labels", False),
            depth=row.get("depth", 0),
            bars=sorted(bars, key=lambda bar: (DRAWING_ORDER.index(bar.kind), bar.began)),
            details=[self._place_row(detail, is_grey=is_grey) for detail in row.get("details", ())],
        )

    def _place_bar(self, bar: Bar, *, is_grey: bool) -> PlacedBar:
        began, ended = _read_period(bar)
        return PlacedBar(
            kind=bar["kind"],
            left=self.scale.place(began),
            right=self.scale.place(began if bar["kind"] == "event" else ended),
            began=began,
            ended=ended,
            labels=self._resolve_labels(bar["labels"]),
            colour=0 if is_grey else self._colours.get(bar["node"] or "", 0),
            place=_format_place(bar["line"]),
            is_fault=bar["kind"] == "fault" or bar.get("is_fault", False),
            is_estimate=bar.get("is_estimate", False),
            is_coarse=bar.get("is_coarse", False),
            is_labelled="entry" not in bar or has_caption(bar),
        )

    def place_band(self, band: Band) -> PlacedBand:
        began, ended = _read_period(band)
        return PlacedBand(self.scale.place(began), self.scale.place(ended), band["is_estimate"])

    def place_mark(self, number: int, event: EventLine) -> Mark:
        at = require_epoch_ms(event["at"])
        return Mark(
            number=number,
            x=self.scale.place(at),
            at=at,
            node=wording.flatten_text(", ".join([event["node"] or "", *event.get("further_nodes", ())])),
            text=self.resolve(event["text"]),
            place=_format_place(event["line"]),
            is_fault=is_fault_event(event),
            is_outside=not self.scale.includes(at, at),
        )

    def place_arrow(self, arrow: Arrow, rows: Mapping[str, PlacedRow]) -> Route:
        points = (arrow["source"], arrow["target"])
        source, target = (End(rows[point["row"]], self.scale.place(require_epoch_ms(point["at"]))) for point in points)
        return Route(source, target, self._resolve_labels(arrow["labels"]), arrow["is_fault"])


def _choose_mark_row(lanes: Sequence[PlacedLane], mark: Mark, event: EventLine) -> PlacedRow:
    """Return the row with a bar that stands for the event, or else the first row of the event's node."""
    own = [lane for lane in lanes if lane.kind == "node" and lane.node == (event["node"] or NOBODY)]
    services = [lane for lane in lanes if lane.kind == "service"]
    is_outage_edge = event["is_milestone"] and not mark.is_fault and not _is_within_fault(services, mark)
    row = _find_matching_row(services, mark) if is_outage_edge else None
    row = row or _find_matching_row(own, mark)
    if row is None and not own:
        row = _find_matching_row([lane for lane in lanes if lane.kind != "comparison"], mark, needs_line=True)
    others = [lane for lane in lanes if lane.kind == "others" and event["node"]]
    return row or (own or others or services or lanes)[0].rows[0]


def _is_within_fault(lanes: Iterable[PlacedLane], mark: Mark) -> bool:
    """Return whether a mark would displace the label of an outage, as one with an estimated time can."""
    bars = [bar for lane in lanes for row in lane.rows for bar in row.bars if bar.kind == "fault"]
    is_at_edge = any(min(abs(bar.began - mark.at), abs(bar.ended - mark.at)) < SAME_MOMENT_MS for bar in bars)
    return not is_at_edge and any(bar.began < mark.at < bar.ended for bar in bars)


def _find_matching_row(lanes: Iterable[PlacedLane], mark: Mark, *, needs_line: bool = False) -> PlacedRow | None:
    """Return the row of the bar that has the log line of a mark, or else begins or ends at its time."""
    candidates = []
    for row in _drop_rows_of_others([row for lane in lanes for row in lane.rows], mark):
        for bar in row.bars:
            distance = min(abs(bar.began - mark.at), abs(bar.ended - mark.at))
            has_line = bool(mark.place) and bar.place == mark.place
            if has_line or (distance < SAME_MOMENT_MS and not needs_line and not _is_of_other_daemon(row, mark)):
                is_alike = (bar.is_fault or row.is_fault) == mark.is_fault
                is_uptime = row.kind == "host" and bar.kind in ("running", "silent")  # it cites any line of its time
                rank = (not has_line, is_uptime, distance // 100, not is_alike, -DRAWING_ORDER.index(bar.kind))
                candidates.append((rank, row))
    return min(candidates, key=lambda candidate: candidate[0])[1] if candidates else None


def _drop_rows_of_others(rows: Sequence[PlacedRow], mark: Mark) -> list[PlacedRow]:
    """Return the rows without those of other services.  Services that go down with their node share a time and line."""
    named = [row for row in rows if not {*_list_names(row.title)}.isdisjoint(_list_names(mark.text))]
    kinds = {row.kind for row in named} & {"service", "resource"}
    return [*named, *(row for row in rows if row.kind not in kinds)] if kinds else [*rows]


def _is_of_other_daemon(row: PlacedRow, mark: Mark) -> bool:
    """Return whether a row is that of some daemons, and the event of a mark has only other names."""
    daemons, named = _list_names(row.title), _list_names(mark.text)
    return row.kind == "daemon" and bool(named) and not any(name.endswith(daemons) for name in named)


def _list_names(text: Text) -> tuple[str, ...]:
    return tuple(piece.text for piece in text if piece.kind == "name")


def _list_legend(lanes: Iterable[PlacedLane]) -> list[LegendEntry]:
    rows = [row for lane in lanes for top in lane.rows for row in top.walk()]
    bars = (bar for row in rows for bar in row.bars)
    used: set[str] = {"fault" if bar.is_fault and bar.kind != "waiting" else bar.kind for bar in bars}
    used |= {"outside" for row in rows for mark in row.marks if mark.is_outside}
    return [LegendEntry(kind, text) for kind, text in LEGEND.items() if kind in used]
