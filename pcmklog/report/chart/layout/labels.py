"""Place the marks and texts of a row for one width, so that none covers another.  A text without room is omitted."""

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from pcmklog.report.blocks.model import Text, drop_full_stop, plain
from pcmklog.report.chart.layout.measure import (
    FAULT_LABEL,
    LABEL,
    LANE_NAME,
    ROW_NAME,
    SMALL,
    Font,
    measure_text,
    shorten_text,
)
from pcmklog.report.chart.layout.model import (
    CALLOUT_PADDING,
    MARK_RADIUS,
    SAME_MOMENT_MS,
    Alignment,
    Callout,
    ChartPlan,
    Elbow,
    Label,
    Mark,
    PlacedBar,
    PlacedRow,
)
from pcmklog.report.chart.layout.names import NameShortener
from pcmklog.report.chart.layout.scale import ChartScale
from pcmklog.report.chart.layout.space import Extent, list_gaps, locate_bar, span, surround

PADDING, END_PADDING = 6, 3  # pixels before and after a label
MARK_DISTANCE = 22
STROKE_RADIUS = 3
TIGHT_PADDING = 2  # on each side of a label that fills its bar
CALLOUT_MARGIN = 4
MAX_DISTANCE = 3 * MARK_DISTANCE  # from a bar to a label beside it
MAX_LABEL_BEFORE = 170  # pixels; a longer label before a bar would make its event look earlier
MAX_MARK_LABEL = 560  # pixels
BACKGROUNDS = ("running", "state", "silent")  # bars over which the label of another bar may lie
SOLIDS = ("operation", "fault", "event")  # bars over which it never may
NAME_INDENT, DEPTH_INDENT, MAX_DEPTH = 34, 12, 3
NAME_GAP, TOGGLE_WIDTH = 7, 14
MIN_NAMES_WIDTH = 132


class RowName(NamedTuple):
    """The title and the remark of a row, as far as they fit."""

    title: Text
    remark: str


class FittedRow(NamedTuple):
    """The marks of a row, moved apart where necessary, and the labels that fit."""

    marks: list[Mark]
    labels: list[Label]


def get_name_font(row: PlacedRow) -> Font:
    """Return the font of a row's title."""
    return LANE_NAME if row.is_head and not row.is_grey else ROW_NAME


def measure_indent(row: PlacedRow) -> int:
    """Return the distance of a row's title from the left edge of the chart."""
    return NAME_INDENT + DEPTH_INDENT * min(row.depth, MAX_DEPTH)


def _measure_name(row: PlacedRow, title: Text, remark: str) -> float:
    remark_width = NAME_GAP + measure_text(plain(remark), SMALL) if remark else 0
    text_width = measure_text(title, get_name_font(row)) + remark_width
    return measure_indent(row) + text_width + TOGGLE_WIDTH * bool(row.details) + NAME_GAP


def measure_names(plan: ChartPlan, limit: int) -> int:
    """Return the width in pixels of the column with the rows' names."""
    needed = (_measure_name(row, row.title, row.remark) for top in plan.list_rows() for row in top.walk())
    return min(max(int(max(needed, default=0)) + 1, MIN_NAMES_WIDTH), limit)


def fit_name(row: PlacedRow, width: float, names: NameShortener) -> RowName:
    """Return the name of a row for a column of the given width.  The remark is the first to be omitted."""
    if _measure_name(row, row.title, row.remark) <= width:
        return RowName(row.title, row.remark)
    if _measure_name(row, title := names.drop_domains(row.title), row.remark) <= width:
        return RowName(title, row.remark)
    return RowName(names.shorten_text(title, get_name_font(row), width - _measure_name(row, (), "")), "")


def spread_marks(marks: Iterable[Mark], width: float) -> list[Mark]:
    """Return the marks of a row in order of time, each group of overlapping marks spread around its middle."""
    ordered = sorted(marks, key=lambda mark: (mark.x, mark.number))
    distance, margin = 100 * MARK_DISTANCE / width, 100 * (MARK_RADIUS - 1) / width
    groups: list[list[float]] = []  # the positions at which the marks of each group belong

    def find_first(group: Sequence[float]) -> float:
        length = (len(group) - 1) * distance
        return min(max(sum(group) / len(group) - length / 2, margin), 100 - length)

    for mark in ordered:
        groups.append([mark.x])
        while len(groups) > 1 and find_first(groups[-2]) + len(groups[-2]) * distance > find_first(groups[-1]):
            groups[-2:] = [groups[-2] + groups[-1]]
    positions = (find_first(group) + place * distance for group in groups for place in range(len(group)))
    return [mark._replace(x=round(x, 2)) for mark, x in zip(ordered, positions, strict=True)]


def fit_row(row: PlacedRow, scale: ChartScale, width: float) -> FittedRow:
    """Return the marks and labels of a row on an axis of the given width in pixels."""
    marks = spread_marks(row.marks, width)
    labeller = _Labeller(row, marks, scale, width)
    for callout in row.callouts:
        labeller.add(labeller.propose_callouts(callout))
    labeller.reserve_arrows()
    if row.note:
        labeller.add(labeller.propose_notes())
    labelled = [place for place, bar in enumerate(row.bars) if _needs_label(bar)]
    labelled.sort(key=lambda place: (not row.bars[place].is_fault, row.bars[place].kind != "event"))
    for place in (place for place in labelled if row.bars[place].kind not in BACKGROUNDS):
        labeller.add(labeller.propose_bar_labels(place), place)
    for mark in marks:
        labeller.add(labeller.propose_mark_labels(mark))
    for place in (place for place in labelled if row.bars[place].kind in BACKGROUNDS):
        labeller.add(labeller.propose_bar_labels(place), place)
    for place in (place for place in labelled if row.bars[place].kind == "operation"):
        labeller.add(labeller.propose_short_operation(place))
    return FittedRow(marks, labeller.labels)


def _needs_label(bar: PlacedBar) -> bool:
    return bar.is_labelled and bool(bar.labels) and bar.kind != "running"


class _Labeller:
    """Proposes the positions of a label, the best first, and remembers which room is taken."""

    def __init__(self, row: PlacedRow, marks: Iterable[Mark], scale: ChartScale, width: float) -> None:
        self._row, self._width = row, width
        self._axis = span(0, 100, width)
        self._bars = [locate_bar(bar, width) for bar in row.bars]
        self._boxes = [extent for bar, extent in zip(row.bars, self._bars, strict=True) if bar.kind not in BACKGROUNDS]
        self._folds = [span(fold.left, fold.right, width) for fold in scale.folds]
        self._marks = [mark.x for mark in marks]
        self._taken = [surround(x, MARK_RADIUS - 2, width) for x in self._marks]
        self._taken += [surround(stroke.x, STROKE_RADIUS, width) for stroke in row.strokes]
        self._named: set[int] = set()  # the bars that have a label
        self.labels: list[Label] = []

    def add(self, proposals: Iterator[Label], bar: int | None = None) -> None:
        """Take the first proposal, if there is one.  `bar` is the place of the bar that it names."""
        if label := next(proposals, None):
            self._named.update(() if bar is None else [bar])
            left, right = label.locate(self._width)
            pairs = zip(self._row.bars, self._bars, strict=True)
            behind = [bar.kind for bar, extent in pairs if extent.left < right and extent.right > left]
            self.labels.append(label._replace(has_backdrop=bool(behind) and behind[-1] in _list_unsuitable(label)))
            self._taken.append(Extent(left, right, label.x, label.x))

    def reserve_arrows(self) -> None:
        """Keep further labels off the horizontal parts of the arrows."""
        elbows = (stroke for stroke in self._row.strokes if isinstance(stroke, Elbow))
        self._taken += [span(min(one.x, one.middle), max(one.x, one.middle), self._width) for one in elbows]

    def _align(self, label: Label, gap: Extent, alignment: Alignment, padding: float = PADDING) -> Label:
        if alignment == "middle":
            x = round(50 * (gap.left + gap.right) / self._width, 2)
            return label._replace(x=x, offset=0, alignment=alignment)
        x, edge = (gap.left_x, gap.left + padding) if alignment == "start" else (gap.right_x, gap.right - padding)
        return label._replace(x=x, offset=round(edge - x * self._width / 100), alignment=alignment)

    def propose_callouts(self, callout: Callout) -> Iterator[Label]:
        line = span(callout.left, callout.right, self._width)
        font = FAULT_LABEL if callout.is_fault else LABEL
        for text in callout.labels:
            label = Label(text, 0, 0, "middle", font, "callout", callout.is_fault)
            needed = measure_text(text, font) + 2 * (CALLOUT_PADDING + CALLOUT_MARGIN)
            gaps = [gap for gap in list_gaps(line, self._taken) if gap.width >= needed]
            yield from (self._align(label, gap, "middle") for gap in sorted(gaps, key=lambda gap: -gap.width))
            yield from self._propose_after(label._replace(style="beside"), line, self._bars)
            yield from self._propose_before(label._replace(style="beside"), line, self._bars)

    def propose_notes(self) -> Iterator[Label]:
        for avoided in (self._folds, []):
            gaps = list_gaps(self._axis, [*self._taken, *self._bars, *avoided])
            gap = max(gaps, key=lambda gap: gap.width, default=None)
            text = shorten_text(self._row.note, LABEL, gap.width - 2 * PADDING) if gap else ()
            if gap and text and (text == self._row.note or not avoided):
                yield self._align(Label(text, 0, 0, "start", LABEL, "note"), gap, "start")

    def propose_bar_labels(self, place: int) -> Iterator[Label]:
        bar, extent = self._row.bars[place], self._bars[place]
        is_solid = bar.kind == "fault"
        in_front = [*self._bars[place + 1 :], *self._taken]
        fold_choices = [[]] if is_solid or not self._folds else [self._folds, []]  # a fault is drawn over the folds
        may_lie_beside = is_solid or bar.kind == "event" or self._row.kind == "fencing"
        may_lie_beside |= self._row.has_side_labels and bar.kind in ("operation", "waiting")
        # A long label beside a bar says more than the shortest inside it, but a service has no free room there.
        groups = [bar.labels] if self._row.kind == "service" else [bar.labels[:-1], bar.labels[-1:]]
        for folds in fold_choices:
            gaps = [*list_gaps(extent, [*in_front, *folds])]
            for texts in groups:
                yield from (label for text in texts for label in self._propose_inside(bar, text, gaps))
                for text in texts if may_lie_beside else ():
                    yield from self._propose_after(_make_side_label(bar, text), extent, self._boxes)
        for text in _select_short(bar.labels) if may_lie_beside else ():
            yield from self._propose_before(_make_side_label(bar, text), extent, self._boxes)
        if bar.is_fault:
            yield from self._propose_last_resorts(bar, extent)

    def propose_short_operation(self, place: int) -> Iterator[Label]:
        """Yield a position directly after an operation that is too short for its label."""
        bar, extent = self._row.bars[place], self._bars[place]
        neighbours = (self._row.bars[other] for other in self._named if extent.left - self._bars[other].right < PADDING)
        is_repeat = any(other.left < bar.left and other.labels[-1] == bar.labels[-1] for other in neighbours)
        has_failed = any(other.is_fault and bar.began <= other.began <= bar.ended for other in self._row.bars)
        if place not in self._named and not (is_repeat or has_failed):
            labels = self._propose_after(_make_side_label(bar, bar.labels[-1]), extent, [*self._boxes, *self._taken])
            yield from (label for label in labels if not self._is_crowded(label))

    def _is_crowded(self, label: Label) -> bool:
        """Return whether a label ends so near to another bar that it could be taken for the label of that bar."""
        right = label.locate(self._width)[1]
        return any(0 <= other.left - right < MARK_DISTANCE / 2 for other in (*self._boxes, *self._taken))

    def propose_mark_labels(self, mark: Mark) -> Iterator[Label]:
        """Yield the text of an event after its mark, unless a labelled bar already shows that event."""
        if mark.is_outside or self._row.kind == "service" or self._is_explained(mark):
            return
        after = Extent(mark.x * self._width / 100 + MARK_RADIUS - 2, self._width, mark.x, 100)
        gap = next(list_gaps(after, [*self._boxes, *self._taken]), None)
        if gap is None or gap.left > after.left + 1:
            return
        font, text = FAULT_LABEL if mark.is_fault else LABEL, tuple(drop_full_stop(mark.text))
        if text and measure_text(text, font) <= min(gap.width - MARK_DISTANCE, MAX_MARK_LABEL):
            label = Label(text, 0, 0, "start", font, "beside", mark.is_fault, is_of_mark=True)
            yield self._align(label, gap, "start")

    def _is_explained(self, mark: Mark) -> bool:
        for bar in (self._row.bars[place] for place in self._named):
            if min(abs(bar.began - mark.at), abs(bar.ended - mark.at)) < SAME_MOMENT_MS:
                return True
        return False

    def _propose_last_resorts(self, bar: PlacedBar, extent: Extent) -> Iterator[Label]:
        """Yield further positions for the label of a fault, which matters more than any other."""
        boxes = [own for other, own in zip(self._row.bars, self._bars, strict=True) if other.kind != "running"]
        for text in bar.labels:
            yield from self._propose_after(_make_side_label(bar, text), extent, boxes)
        for text in _select_short(bar.labels):
            yield from self._propose_before(_make_side_label(bar, text), extent, boxes)
        if bar.kind in ("fault", "event"):  # in a wait or a planned period, which the label may cover
            solid = [own for other, own in zip(self._row.bars, self._bars, strict=True) if other.kind in SOLIDS]
            yield from self._propose_after(_make_side_label(bar, bar.labels[-1]), extent, solid)

    def _propose_inside(self, bar: PlacedBar, text: Text, gaps: Iterable[Extent]) -> Iterator[Label]:
        is_solid = bar.kind == "fault"
        label = Label(text, 0, 0, "start", FAULT_LABEL if is_solid else LABEL, bar.kind, bar.is_fault, bar.colour)
        length = measure_text(text, label.font)
        for gap in (gap for gap in gaps if gap.width >= length + 2 * TIGHT_PADDING):
            is_tight = gap.width < length + PADDING + END_PADDING
            is_outage = is_solid and self._row.kind == "service"
            # Directly after the mark of another event, the label would seem to explain that mark.
            follows_mark = gap.left_x in self._marks and (gap.left_x - bar.left) * self._width / 100 > MAX_DISTANCE / 2
            yield self._align(label, gap, "middle" if is_tight or is_outage or follows_mark else "start")

    def _propose_after(self, label: Label, extent: Extent, boxes: Sequence[Extent]) -> Iterator[Label]:
        """Yield positions after a range.  Marks may lie in between, but `boxes` may not."""
        needed = measure_text(label.text, label.font) + PADDING + END_PADDING
        after = next(list_gaps(Extent(extent.right, self._width, extent.right_x, 100), boxes), None)
        if after and after.left <= extent.right + 1:
            for gap in list_gaps(after, self._taken):
                if gap.width >= needed and gap.left - extent.right <= MAX_DISTANCE:
                    yield self._align(label, gap, "start")

    def _propose_before(self, label: Label, extent: Extent, boxes: Sequence[Extent]) -> Iterator[Label]:
        needed = measure_text(label.text, label.font) + PADDING + END_PADDING
        before = [*list_gaps(Extent(0, extent.left, 0, extent.left_x), boxes)]
        if before and before[-1].right >= extent.left - 1:
            for gap in reversed([*list_gaps(before[-1], self._taken)]):
                if gap.width >= needed and extent.left - gap.right <= MAX_DISTANCE:
                    yield self._align(label, gap, "end")


def _select_short(labels: Sequence[Text]) -> Sequence[Text]:
    """Return the labels that may be drawn before their bar."""
    return [text for text in labels if measure_text(text, FAULT_LABEL) <= MAX_LABEL_BEFORE] or labels[-1:]


def _list_unsuitable(label: Label) -> Sequence[str]:
    """Return the kinds of bars on which a label would be hard to read, or would seem to be their own."""
    return (*BACKGROUNDS, "waiting", "planned") if label.style == "beside" else ("running", "silent")


def _make_side_label(bar: PlacedBar, text: Text) -> Label:
    return Label(text, 0, 0, "start", FAULT_LABEL if bar.is_fault else LABEL, "beside", bar.is_fault, bar.colour)
