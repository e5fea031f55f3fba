"""Render a chart as HTML, which needs no script.  assets/chart.css has its styles.

The labels are placed for three widths.  Each part is written once, with the classes of the widths that show it.
"""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple
from weakref import WeakKeyDictionary

from markupsafe import Markup, escape

from pcmklog.report import wording
from pcmklog.report.blocks.model import Text, plain, spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.chart.colours import assign_node_colours
from pcmklog.report.chart.layout.axis import AxisLabel, describe_fold, list_axis_labels
from pcmklog.report.chart.layout.labels import fit_name, fit_row, measure_indent, measure_names
from pcmklog.report.chart.layout.measure import SMALL, is_code, shorten_text
from pcmklog.report.chart.layout.model import (
    ROW_HEIGHT,
    ChartPlan,
    Elbow,
    Label,
    Mark,
    PlacedBar,
    PlacedLane,
    PlacedRow,
    Stem,
    Tip,
)
from pcmklog.report.chart.layout.plan import plan_chart
from pcmklog.report.chart.layout.space import MIN_WIDTH
from pcmklog.report.chart.layout.tooltips import describe_bar, describe_mark, get_shown_period
from pcmklog.report.chart.types import Chart
from pcmklog.report.narrative.types import EventLine

RIGHT_MARGIN = 18  # pixels


class Size(NamedTuple):
    """A range of widths: its class, its least width in pixels, and how much of that the rows' names may take."""

    name: str
    width: int
    max_names: int


SIZES = (Size("s", MIN_WIDTH + 160 + RIGHT_MARGIN, 160), Size("m", 890, 180), Size("l", 1220, 220))
_colours: WeakKeyDictionary[Writer, dict[str, int]] = WeakKeyDictionary()


class Element(NamedTuple):
    """An element whose `content` is HTML already.  Attributes without a value are omitted."""

    tag: str
    classes: str
    attributes: tuple[tuple[str, object], ...] = ()
    content: str = ""

    def __str__(self) -> str:
        pairs = (("class", " ".join(self.classes.split())), *self.attributes)
        written = "".join(f' {name}="{escape(value)}"' for name, value in pairs if value not in ("", None))
        return f"<{self.tag}{written}>{self.content}</{self.tag}>"


def get_node_colours(writer: Writer) -> Mapping[str, int]:
    """Return the number of each node's colour, for the classes `n1` to `n6`.  A node without one is grey."""
    if writer not in _colours:
        _colours[writer] = assign_node_colours(writer.report)
    return _colours[writer]


def render_chart(writer: Writer, chart: Chart, events: Sequence[EventLine], *, key: str) -> Markup:
    """Return the card with a chart, its title and its legend.  `key` identifies it among the charts of the page."""
    plan = plan_chart(writer, chart, events, get_node_colours(writer))
    return Markup(_ChartWriter(plan).write(key))  # noqa: S704 - `Element` and `_format_text` escape all values


def _make(tag: str, classes: str = "", *content: object, **attributes: object) -> Element:
    pairs = tuple((name.replace("_", "-"), value) for name, value in attributes.items())
    return Element(tag, classes, pairs, "".join(map(str, content)))


def _format_text(text: Text) -> str:
    return "".join(f"<code>{escape(piece.text)}</code>" if is_code(piece) else escape(piece.text) for piece in text)


def _merge_sizes(variants: Iterable[Iterable[Element]]) -> Iterator[Element]:
    """Yield the elements of all sizes, each once.  One that some size lacks gets a class that hides it there."""
    shown: dict[Element, set[Size]] = {}
    for size, elements in zip(SIZES, variants, strict=True):
        for element in elements:
            shown.setdefault(element, set()).add(size)
    for element, sizes in shown.items():
        hidden = "".join(f" not-{size.name}" for size in SIZES if size not in sizes)
        yield element._replace(classes=element.classes + hidden)


def _span(left: float, right: float) -> str:
    return f"left:{left:g}%;width:{round(right - left, 2):g}%"


def _list_looks(*, colour: int = 0, **flags: bool) -> str:
    return " ".join(
        [f"n{colour}" * bool(colour), *(name.replace("_", "-") for name, is_set in flags.items() if is_set)]
    )


class _ChartWriter:
    def __init__(self, plan: ChartPlan) -> None:
        self._plan = plan
        self._names = [measure_names(plan, size.max_names) for size in SIZES]
        self._widths = [size.width - names - RIGHT_MARGIN for size, names in zip(SIZES, self._names, strict=True)]

    def write(self, key: str) -> str:
        plan = self._plan
        title = spell_plainly(plan.title)
        entries = (_make("li", "", _make("i", f"chart-bar as-{entry.kind}"), entry.text) for entry in plan.legend)
        caption = _make(
            "figcaption",
            "",
            _make("b", "chart-title", _format_text(plan.title)),
            _make("ul", "chart-legend", *entries, aria_label="Legend") if plan.legend else "",
            '<button type="button" class="chart-save">Save as PNG</button>',
        )
        axes = [list_axis_labels(plan.scale, width) for width in self._widths]
        plot = _make(
            "div",
            "chart-plot",
            self._write_axis(axes),
            _make("div", "chart-lanes", self._write_background(axes), *map(self._write_lane, plan.lanes)),
            data_scale=json.dumps(plan.scale.knots, separators=(",", ":")),
        )
        widths = ";".join(f"--names-{size.name}:{names}px" for size, names in zip(SIZES, self._names, strict=True))
        body = _make("div", "chart-body", plot, style=widths)
        scroller = _make("div", "chart-scroll", body, tabindex="0", role="group", aria_label=f"Chart: {title}")
        return str(_make("figure", "time-chart", caption, scroller, data_chart=key))

    def _write_axis(self, axes: Sequence[Sequence[AxisLabel]]) -> Element:
        zone = f"Time ({wording.get_zone_name()})"
        fitted = (shorten_text(plain(zone), SMALL, width - RIGHT_MARGIN - 4) for width in self._names)
        names = _merge_sizes([_make("span", "chart-zone", _format_text(text))] for text in fitted)
        labels = _merge_sizes(map(_write_axis_label, axis) for axis in axes)
        name, track = _make("div", "chart-name", *names, title=zone), _make("div", "chart-track", *labels)
        return _make("div", "chart-row chart-axis", name, track)

    def _write_background(self, axes: Sequence[Sequence[AxisLabel]]) -> Element:
        grid = _merge_sizes(
            [_make("i", "chart-grid", style=f"left:{label.x:g}%") for label in axis if label.at is not None]
            for axis in axes
        )
        bands = (
            _make("i", f"chart-band {_list_looks(is_estimate=band.is_estimate)}", style=_span(band.left, band.right))
            for band in self._plan.bands
        )
        folds = (
            _make("i", "chart-fold", style=_span(fold.left, fold.right), title=describe_fold(fold))
            for fold in self._plan.scale.folds
        )
        return _make("div", "chart-back", *grid, *bands, *folds)

    def _write_lane(self, lane: PlacedLane) -> Element:
        classes = f"chart-lane of-{lane.kind} {_list_looks(colour=lane.colour)}"
        node = lane.node if lane.kind == "node" else None
        return _make("div", classes, *map(self._write_row, lane.rows), data_node=wording.escape_controls(node or ""))

    def _write_row(self, row: PlacedRow) -> Element:
        fitted = [fit_row(row, self._plan.scale, width) for width in self._widths]
        marks = (_write_mark(mark, [one.marks for one in fitted]) for mark in row.marks)
        track = _make(
            "div",
            "chart-track",
            *(self._write_bar(bar, row) for bar in row.bars),
            *map(_write_stroke, row.strokes),
            *_merge_sizes(map(_write_label, one.labels) for one in fitted),
            *marks,
        )
        name = self._write_name(row)
        if row.details:
            name = _make("details", "", name, *map(self._write_row, row.details))
        classes = f"chart-row {_list_looks(is_head=row.is_head, is_fault=row.is_fault, is_unit=row.kind == 'unit')}"
        is_usual = row.height == ROW_HEIGHT and not row.depth
        style = None if is_usual else f"--height:{row.height}px;--indent:{measure_indent(row)}px"
        return _make("div", classes, name, track, style=style, data_row=wording.escape_controls(row.key))

    def _write_name(self, row: PlacedRow) -> Element:
        variants = []
        for width in self._names:
            title, remark = fit_name(row, width, self._plan.names)
            small = _make("small", "", escape(remark)) if remark else ""
            variants.append([_make("span", "", _format_text(title), small)] if title else [])
        names = [*_merge_sizes(variants)]
        tooltip = ", ".join(filter(None, (spell_plainly(row.title), row.remark)))
        classes = f"chart-name {_list_looks(is_forked=row.depth > 0)}"
        return _make("summary" if row.details else "div", classes, *names, title=tooltip)

    def _write_bar(self, bar: PlacedBar, row: PlacedRow) -> Element:
        looks = _list_looks(colour=bar.colour, is_fault=bar.is_fault, is_estimate=bar.is_estimate)
        period = get_shown_period(bar, self._plan.scale)
        first, last = map(wording.format_epoch_ms, period) if period else ("", "")
        link = {"href": "#log", "data_place": bar.place, "tabindex": "" if bar.is_fault else "-1"}
        return _make(
            "a" if bar.place else "span",
            f"chart-bar as-{bar.kind} {looks}",
            style=_span(bar.left, bar.right),
            title=describe_bar(bar, row, self._plan.scale),
            data_at=first,
            data_until=last if last != first else None,
            **(link if bar.place else {"role": "img"}),
        )


def _write_axis_label(label: AxisLabel) -> Element:
    if label.at is None:
        return _make("span", "chart-tick", escape(label.text), style=f"left:{label.x:g}%")
    return _make(
        "span",
        "chart-tick",
        escape(label.text),
        style=f"left:{label.x:g}%",
        data_at=wording.format_epoch_ms(label.at),
        data_precision=label.precision,
        data_dated="true" if label.has_date else None,
    )


def _write_label(label: Label) -> Element:
    looks = _list_looks(
        colour=label.colour, is_fault=label.is_fault, has_backdrop=label.has_backdrop, is_of_mark=label.is_of_mark
    )
    left = f"calc({label.x:g}% + {label.offset:g}px)" if label.offset else f"{label.x:g}%"
    classes = f"chart-label in-{label.style} at-{label.alignment} {looks}"
    repeats_tooltip = label.style not in ("callout", "note")
    hidden = "true" if repeats_tooltip else None
    return _make("span", classes, _format_text(label.text), style=f"left:{left}", aria_hidden=hidden)


def _write_mark(mark: Mark, spread: Sequence[Sequence[Mark]]) -> Element:
    positions = [next(one.x for one in marks if one.number == mark.number) for marks in spread]
    at = wording.format_epoch_ms(mark.at)
    return _make(
        "a",
        f"chart-mark {_list_looks(is_fault=mark.is_fault, is_outside=mark.is_outside)}",
        mark.number,
        href="#log",
        style=";".join(f"--x-{size.name}:{x:g}%" for size, x in zip(SIZES, positions, strict=True)),
        title=describe_mark(mark),
        data_place=mark.place,
        data_around=at,
        data_at=at,
    )


def _write_stroke(stroke: Stem | Elbow | Tip) -> Element:
    looks = _list_looks(is_fault=stroke.is_fault)
    if isinstance(stroke, Tip):
        return _make("i", f"chart-tip to-{stroke.direction} {looks}", style=f"left:{stroke.x:g}%;--y:{stroke.y:g}px")
    if isinstance(stroke, Stem):
        style = f"left:{stroke.x:g}%;--y:{stroke.top:g}px;height:{stroke.bottom - stroke.top:g}px"
        return _make("i", f"chart-stem {looks}", style=style)
    side = "left" if stroke.x < stroke.middle else "right"
    turn = "" if not stroke.rise else f"at-{side} to-{'down' if stroke.rise > 0 else 'up'}"
    style = f"{_span(*sorted((stroke.x, stroke.middle)))};--y:{min(stroke.rise, 0):g}px;--rise:{abs(stroke.rise):g}px"
    return _make("i", f"chart-elbow {turn} {looks}", style=style)
