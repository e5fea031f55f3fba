"""Place the labels of the time axis: round times in the display time zone, and the lengths of the folds."""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Literal, NamedTuple

from pcmklog.report import wording
from pcmklog.report.blocks.model import plain
from pcmklog.report.chart.layout.measure import SMALL, measure_text
from pcmklog.report.chart.layout.scale import ChartScale, Fold, Period

SECOND, MINUTE, HOUR, DAY = 1000, 60_000, 3_600_000, 86_400_000
STEPS = (
    *(100, 200, 500),
    *(count * unit for unit in (SECOND, MINUTE) for count in (1, 2, 5, 10, 15, 30)),
    *(count * HOUR for count in (1, 2, 3, 6, 12)),
    *(count * DAY for count in (1, 2, 7, 14, 28, 91, 364)),
)
TICK_DISTANCE = 70  # pixels
MAX_FINE_LENGTH = 3 * SECOND  # of an axis with tenths of a second
LABEL_GAP = 10
OVERHANG = 12  # pixels by which a label may extend beyond the end of the axis
MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")

Precision = Literal["tenth", "second", "minute"]
CLOCK_LENGTHS: dict[Precision, int] = {"tenth": 10, "second": 8, "minute": 5}


class AxisLabel(NamedTuple):
    """A label that is centred at `x`.  A tick has a time, and the label of a fold has none."""

    x: float
    text: str
    at: int | None = None
    precision: Precision = "second"
    has_date: bool = False

    def locate(self, width: float) -> tuple[float, float]:
        """Return its edges in pixels, on an axis of the given width."""
        half = measure_text(plain(self.text), SMALL) / 2
        return self.x * width / 100 - half, self.x * width / 100 + half


def list_axis_labels(scale: ChartScale, width: float) -> list[AxisLabel]:
    """Return the labels that fit on an axis of the given width in pixels, from left to right."""
    labels: list[AxisLabel] = []

    def add(label: AxisLabel) -> bool:
        left, right = label.locate(width)
        edges = (other.locate(width) for other in labels)
        is_free = all(right + LABEL_GAP <= begin or end + LABEL_GAP <= left for begin, end in edges)
        if fits := is_free and left >= 0 and right <= width + OVERHANG:
            labels.append(label)
        return fits

    for fold in sorted(scale.folds, key=lambda fold: fold.began - fold.ended):
        middle, length = round((fold.left + fold.right) / 2, 2), format_length(fold.ended - fold.began)
        is_roomy = len(scale.folds) * TICK_DISTANCE * 4 <= width
        if not (is_roomy and add(AxisLabel(middle, describe_fold(fold)))):
            add(AxisLabel(middle, length))
    step = _choose_step(scale, width)
    has_dates = _localize(scale.began).date() != _localize(scale.ended).date()
    day = None
    for stretch in scale.stretches:
        for own_step in [one for one in STEPS if min(step, SECOND) <= one <= step][::-1][:4]:
            count = len(labels)
            for at in _list_round_times(stretch, own_step):
                has_date = has_dates and _localize(at).date() != day
                if (own_step == step or len(labels) == count) and add(_make_tick(scale, at, own_step, has_date)):
                    day = _localize(at).date()
            if len(labels) > count:  # otherwise the stretch is too short for this step
                break
    return sorted(labels, key=lambda label: label.x)


def _choose_step(scale: ChartScale, width: float) -> int:
    """Return the time between two ticks.  The axis is never more precise than the logs."""
    shortest = TICK_DISTANCE * 100 / width / scale.percent_per_ms
    is_fine = scale.has_fractions and scale.ended - scale.began < MAX_FINE_LENGTH
    return next((step for step in STEPS if step >= shortest and (is_fine or step >= SECOND)), STEPS[-1])


def _localize(at: int) -> datetime:
    return wording.parse_display_time(wording.format_epoch_ms(at)) or datetime.fromtimestamp(0, UTC)


def find_zone_offset(at: int) -> int:
    """Return by how many milliseconds the display time zone is ahead of UTC at a time."""
    return (_localize(at).utcoffset() or timedelta()) // timedelta(milliseconds=1)


def _list_round_times(stretch: Period, step: int) -> Iterator[int]:
    offset = find_zone_offset(stretch[0])
    yield from range(stretch[0] + -(stretch[0] + offset) % min(step, DAY), stretch[1] + 1, step)


def _make_tick(scale: ChartScale, at: int, step: int, has_date: bool) -> AxisLabel:  # noqa: FBT001
    precision: Precision = "tenth" if step < SECOND else "second" if step < MINUTE else "minute"
    local = _localize(at)
    clock = local.time().isoformat("milliseconds")[: CLOCK_LENGTHS[precision]]
    text = f"{local.day} {MONTHS[local.month - 1]} {clock}" if has_date else clock
    return AxisLabel(scale.place(at), text, at, precision, has_date)


def describe_fold(fold: Fold) -> str:
    """Return the label of a fold, such as `22 s idle`."""
    return f"{format_length(fold.ended - fold.began)} {'idle' if fold.is_idle else 'skipped'}"


def format_length(ms: int) -> str:
    """Return a length of time in one rounded unit."""
    for unit, name in ((DAY, "days"), (HOUR, "h"), (MINUTE, "min")):
        if ms >= 2 * unit:
            return f"{round(ms / unit)} {name}"
    return f"{round(ms / SECOND)} s"
