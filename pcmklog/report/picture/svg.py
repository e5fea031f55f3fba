"""The chart of an incident, or the timeline, as an SVG file without a browser: `render(report)`."""

from collections.abc import Iterator
from html import escape

from pcmklog.report import use_report_zone, wording
from pcmklog.report.chart.layout.measure import CODE_SCALE
from pcmklog.report.data.types import Report
from pcmklog.report.picture.bundle_chart import build_bundle_scene
from pcmklog.report.picture.chart import build_incident_scene, find_charted_incident
from pcmklog.report.picture.shapes import HATCH_COLOUR, HATCH_WIDTH, Box, Circle, Polyline, Scene, Shape, TextLabel

FONTS = "system-ui, -apple-system, 'Segoe UI', Roboto, 'Noto Sans', 'DejaVu Sans', Arial, sans-serif"
NAME_FONTS = "ui-monospace, Menlo, Consolas, 'Liberation Mono', monospace"
HATCHING = (
    '<pattern id="hatching" width="6" height="6" patternUnits="userSpaceOnUse">'
    f'<path d="M-1 1L1 -1M0 6L6 0M5 7L7 5" stroke="{HATCH_COLOUR}" stroke-width="{HATCH_WIDTH}" fill="none"/></pattern>'
)


def render(report: Report) -> str:
    """Render the main picture of a report as SVG."""
    return draw(build_main_scene(report))


def build_main_scene(report: Report) -> Scene:
    """Draw the chart of the most urgent incident, or the timeline if no incident has a chart."""
    with use_report_zone(report):
        account = find_charted_incident(report)
        return build_incident_scene(account) if account else build_bundle_scene(report, report.get("bundle_chart"))


def draw(drawn: Scene) -> str:
    """Render a drawing as well-formed, self-contained SVG."""
    body = "".join(line for shape in drawn.shapes for line in _shape(shape))
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {drawn.width} {drawn.height}" '
        f'width="{drawn.width}" height="{drawn.height}" font-family="{escape(FONTS)}" role="img">'
        f"<title>{_text(drawn.title)}</title><defs>{HATCHING}</defs>\n{body}</svg>\n"
    )


def _shape(shape: Shape) -> Iterator[str]:
    if isinstance(shape, TextLabel):
        style = f'font-size="{shape.size:g}" fill="{shape.colour}"' + (' font-weight="700"' if shape.bold else "")
        if shape.backdrop:
            style += f' stroke="{shape.backdrop}" stroke-width="8" stroke-linejoin="round" paint-order="stroke"'
        place = f'x="{shape.x:.1f}" y="{shape.y + shape.size * 0.35:.1f}" text-anchor="{shape.anchor}"'
        yield f"<text {place} {style}>{_format_runs(shape)}</text>\n"
        return
    told = f"<title>{_text(shape.told)}</title>" if shape.told else ""
    if isinstance(shape, Box):
        place = f'x="{shape.x:.1f}" y="{shape.y:.1f}" width="{shape.width:.1f}" height="{shape.height:.1f}"'
        yield f'<rect {place} fill="{shape.fill}"{_format_box_style(shape)}>{told}</rect>\n'
        if shape.is_hatched:
            yield f'<rect {place} fill="url(#hatching)" pointer-events="none"/>\n'
    elif isinstance(shape, Circle):
        place = f'cx="{shape.x:.1f}" cy="{shape.y:.1f}" r="{shape.radius:g}"'
        style = f'fill="{shape.fill}" stroke="{shape.stroke}" stroke-width="{shape.thick:g}"'
        yield f"<circle {place} {style}>{told}</circle>\n"
    elif isinstance(shape, Polyline):
        points = "L".join(f"{x:.1f} {y:.1f}" for x, y in shape.points)
        dash = ' stroke-dasharray="4 3"' if shape.dash else ""
        style = f'fill="none" stroke="{shape.stroke}" stroke-width="{shape.thick:g}"{dash}'
        yield f'<path d="M{points}" {style}>{told}</path>\n'


def _format_runs(label: TextLabel) -> str:
    name = f'<tspan font-family="{NAME_FONTS}" font-size="{label.size * CODE_SCALE:.1f}">{{}}</tspan>'
    parts = (name.format(_text(run.text)) if run.is_name else _text(run.text) for run in label.runs)
    return "".join(parts) or _text(label.text)


def _format_box_style(box: Box) -> str:
    attributes = {
        "rx": f"{min(box.radius, box.width / 2):.1f}" if box.radius else "",
        "stroke": box.outline,
        "stroke-dasharray": "3 2" if box.dash else "",
        "opacity": f"{box.opacity:g}" if box.opacity < 1 else "",
    }
    return "".join(f' {name}="{value}"' for name, value in attributes.items() if value)


def _text(text: str) -> str:
    """Escape text, without what XML cannot hold."""
    return escape(wording.escape_controls(text).encode("utf-8", "replace").decode())
