"""The colours of a chart in an image.  They follow the light theme of html/assets/tokens.css and chart.css."""

from typing import NamedTuple

from pcmklog.report.chart.layout.model import Label
from pcmklog.report.picture.palette import COLOURS, mix
from pcmklog.report.picture.shapes import Box


class BarStyle(NamedTuple):
    """The look of one kind of bar."""

    fill: str
    outline: str = ""
    is_dashed: bool = False
    is_hatched: bool = False
    is_line: bool = False

    def draw(self, left: float, middle: float, width: float, height: float) -> Box:
        """Return a bar in this style."""
        if self.is_line:
            return Box(left, middle - 1, width, 2, self.fill)
        box = Box(left, middle - height / 2, width, height, self.fill, outline=self.outline, dash=self.is_dashed)
        return box._replace(is_hatched=True) if self.is_hatched else box._replace(radius=4)


def _name_colours(colour: int, *, is_fault: bool = False) -> tuple[str, str]:
    """Return the names of a node's strong and pale colours."""
    if is_fault:
        return "fault", "fault-soft"
    return (f"node-{colour}", f"fill-{colour}") if colour else ("ink-3", "line")


def get_node_colour(colour: int) -> str:
    """Return the strong colour with a number, or grey for 0."""
    return COLOURS[_name_colours(colour)[0]]


def choose_bar_style(kind: str, colour: int, *, is_fault: bool) -> BarStyle:
    """Return the style of a kind of bar in a node's colour."""
    strong, pale = _name_colours(colour, is_fault=is_fault)
    outline = mix(strong, 0.78, "surface")
    styles = {
        "running": BarStyle(outline, is_line=True),
        "state": BarStyle(mix(strong, 0.14, "surface") if is_fault else mix(pale, 0.45, "surface")),
        "operation": BarStyle(COLOURS[pale], outline),
        "waiting": BarStyle(COLOURS["surface"], COLOURS[strong], is_dashed=True),
        "planned": BarStyle(COLOURS["line"]),
        "silent": BarStyle(COLOURS["surface"], COLOURS["line"], is_hatched=True),
    }
    return styles.get(kind, BarStyle(COLOURS[strong]))


def choose_label_colour(label: Label) -> str:
    """Return the colour of a text, which depends on what is behind it."""
    if label.is_fault:
        return COLOURS["on-solid" if label.style == "fault" else "fault-ink"]
    if label.style in ("state", "waiting", "operation"):
        return mix(_name_colours(label.colour)[0], 0.45 if label.style == "operation" else 0.88, "ink")
    return COLOURS["ink-3" if label.style in ("note", "callout") else "ink-2"]
