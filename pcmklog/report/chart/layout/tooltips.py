"""Word the tooltips of bars and marks.  The last line has the time, which a script can convert to another zone."""

from pcmklog.common.windows import MINUTE_S
from pcmklog.report import wording
from pcmklog.report.blocks.model import spell_plainly
from pcmklog.report.chart.layout.axis import SECOND
from pcmklog.report.chart.layout.model import Mark, PlacedBar, PlacedRow
from pcmklog.report.chart.layout.plan import LEGEND
from pcmklog.report.chart.layout.scale import ChartScale, Period


def get_shown_period(bar: PlacedBar, scale: ChartScale) -> Period | None:
    """Return the times for a bar's tooltip.  An end at or beyond the chart's edge may be no event, and is omitted."""
    known = [at for at in (bar.began, bar.ended) if scale.began < at < scale.ended or bar.began == bar.ended]
    if bar.is_coarse:
        known = [at - at % SECOND for at in known]
    return (known[0], known[-1]) if known else None


def _format_duration(period: Period) -> str:
    """Return the length of a period, without a fraction if both ends are whole seconds."""
    seconds = (period[1] - period[0]) / SECOND
    if any(at % SECOND for at in period) or seconds >= MINUTE_S:
        return wording.format_exact_duration(seconds)
    return f"about {seconds:.0f} s"


def describe_bar(bar: PlacedBar, row: PlacedRow, scale: ChartScale) -> str:
    """Return the tooltip of a bar."""
    label = spell_plainly(bar.labels[0]) if bar.labels else LEGEND.get(bar.kind, "")
    lines = [": ".join(filter(None, (spell_plainly(row.title), label)))]
    if bar.is_estimate:
        lines.append("The beginning is an estimate.")
    if period := get_shown_period(bar, scale):
        first, last = map(wording.format_epoch_ms, period)
        if first != last:
            lines.append(f"Duration: {_format_duration(period)}")
        is_inside = bar.began == bar.ended or scale.began < bar.began < bar.ended < scale.ended
        name = "Time" if is_inside else "From" if bar.began > scale.began else "Until"
        lines.append(f"{name}: {wording.format_time_range(first, last)}")
    return "\n".join(lines)


def describe_mark(mark: Mark) -> str:
    """Return the tooltip of a mark."""
    outside = ["This event is outside the period of the chart."] if mark.is_outside else []
    time = f"Time: {wording.format_timestamp(wording.format_epoch_ms(mark.at))}"
    return "\n".join([f"{mark.number}. {spell_plainly(mark.text)}", *outside, time])
