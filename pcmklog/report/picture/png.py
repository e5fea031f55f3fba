"""The chart of an incident, or the timeline, as a PNG file without a browser: `render(report)`.

The drawing is that of `svg`, in twice its size, so that it stays sharp on any screen.
"""

import io
import logging
from itertools import pairwise

from PIL import Image, ImageDraw

from pcmklog.report.data.types import Report
from pcmklog.report.picture.fonts import find_missing_characters, split_by_font
from pcmklog.report.picture.shapes import HATCH_COLOUR, HATCH_WIDTH, Box, Circle, Polyline, Scene, Shape, TextLabel
from pcmklog.report.picture.svg import build_main_scene

SCALE = 2
HIGHEST = 16_000
"""Pixels; a higher drawing comes in its plain size, and one that is higher still is cut."""
MAX_LISTED_CHARACTERS = 10

logger = logging.getLogger(__name__)


def render(report: Report) -> bytes:
    """Render the main picture of a report as PNG."""
    return draw(build_main_scene(report))


def draw(drawn: Scene) -> bytes:
    """Render a drawing as PNG, and log a warning if the image cannot show all of it."""
    _warn_of_losses(drawn)
    scale = SCALE if drawn.height * SCALE <= HIGHEST else 1
    image = Image.new("RGB", (drawn.width * scale, min(drawn.height * scale, HIGHEST)), "#ffffff")
    brush = ImageDraw.Draw(image)
    for shape in drawn.shapes:
        _paint(image, brush, shape, scale)
    out = io.BytesIO()
    image.save(out, "PNG")
    return out.getvalue()


def _warn_of_losses(drawn: Scene) -> None:
    text = "".join(shape.text for shape in drawn.shapes if isinstance(shape, TextLabel))
    if missing := find_missing_characters(text):
        logger.warning(
            "The PNG shows question marks for characters that no installed font has, such as %s. "
            "Use --format svg, or install a font for them.",
            " ".join(missing[:MAX_LISTED_CHARACTERS]),
        )
    if drawn.height > HIGHEST:
        logger.warning("The PNG is cut off after %d of %d pixels. Use --format svg instead.", HIGHEST, drawn.height)


def _paint(image: Image.Image, brush: ImageDraw.ImageDraw, shape: Shape, scale: int) -> None:
    if isinstance(shape, Box):
        _box(image, shape, scale)
        if shape.outline:
            _outline_box(brush, shape, scale)
    elif isinstance(shape, Circle):
        x, y, radius = shape.x * scale, shape.y * scale, shape.radius * scale
        ends = (x - radius, y - radius, x + radius, y + radius)
        brush.ellipse(ends, shape.fill, shape.stroke, max(1, round(shape.thick * scale)))
    elif isinstance(shape, Polyline):
        _line(brush, [(x * scale, y * scale) for x, y in shape.points], shape, scale)
    else:
        _text(brush, shape, scale)


def _box(image: Image.Image, box: Box, scale: int) -> None:
    left, top = round(box.x * scale), round(box.y * scale)
    right, bottom = max(round((box.x + box.width) * scale), left + 1), max(round((box.y + box.height) * scale), top + 1)
    fill = f"{box.fill}{round(255 * box.opacity):02x}"
    radius = round(min(box.radius, box.width / 2) * scale)
    ImageDraw.Draw(image, "RGBA").rounded_rectangle((left, top, right - 1, bottom - 1), radius, fill)
    if not box.is_hatched:
        return
    tile = Image.new("RGB", (right - left, bottom - top), box.fill)
    inner = ImageDraw.Draw(tile)
    step = 6 * scale
    for at in range(-tile.height - step, tile.width + step, step):
        inner.line((at, tile.height, at + tile.height, 0), HATCH_COLOUR, round(HATCH_WIDTH * scale))
    image.paste(tile, (left, top))


def _outline_box(brush: ImageDraw.ImageDraw, box: Box, scale: int) -> None:
    left, top, right, bottom = (round(at * scale) for at in (box.x, box.y, box.x + box.width, box.y + box.height))
    if box.dash:
        corners: list[tuple[float, float]] = [(left, top), (right, top), (right, bottom), (left, bottom), (left, top)]
        _line(brush, corners, Polyline((), box.outline, dash=True), scale)
    else:
        radius = round(min(box.radius, box.width / 2) * scale)
        brush.rounded_rectangle((left, top, right - 1, bottom - 1), radius, None, box.outline, scale)


def _line(brush: ImageDraw.ImageDraw, points: list[tuple[float, float]], path: Polyline, scale: int) -> None:
    thick = max(1, round(path.thick * scale))
    if not path.dash:
        brush.line(points, path.stroke, thick, "curve")
        return
    for (x0, y0), (x1, y1) in pairwise(points):
        length = ((x1 - x0) ** 2 + (y1 - y0) ** 2) ** 0.5
        for at in range(0, int(length), 7 * scale):
            a, b = at / length, min((at + 4 * scale) / length, 1)
            ends = (x0 + (x1 - x0) * a, y0 + (y1 - y0) * a, x0 + (x1 - x0) * b, y0 + (y1 - y0) * b)
            brush.line(ends, path.stroke, thick)


def _text(brush: ImageDraw.ImageDraw, text: TextLabel, scale: int) -> None:
    runs = split_by_font(text.text, round(text.size * scale * 1.05))
    widths = [run.font.getlength(run.text) for run in runs]
    x = text.x * scale - sum(widths) * {"start": 0, "middle": 0.5, "end": 1}[text.anchor]
    stroke = 0.35 * scale if text.bold else 0
    if text.backdrop:
        box = (x - 5 * scale, (text.y - 7) * scale, x + sum(widths) + 5 * scale, (text.y + 7) * scale)
        brush.rounded_rectangle(box, 3 * scale, text.backdrop)
    for run, width in zip(runs, widths, strict=True):
        brush.text((x, text.y * scale), run.text, text.colour, run.font, "lm", stroke_width=stroke)
        x += width
