"""The shapes of a drawing with their places in pixels.  `svg` and `png` write them, and know nothing about clusters."""

from dataclasses import dataclass, field
from typing import NamedTuple

from pcmklog.report.picture.palette import COLOURS

WIDTH = 1200
INK = COLOURS["ink"]
HATCH_COLOUR, HATCH_WIDTH = COLOURS["line"], 1.3


class Box(NamedTuple):
    """A rectangle in a drawing, with its fill and outline."""

    x: float
    y: float
    width: float
    height: float
    fill: str
    is_hatched: bool = False
    told: str = ""
    radius: float = 0.0
    outline: str = ""
    dash: bool = False
    opacity: float = 1.0


class Polyline(NamedTuple):
    """A line through several points."""

    points: tuple[tuple[float, float], ...]
    stroke: str
    thick: float = 1.0
    dash: bool = False
    told: str = ""


class Circle(NamedTuple):
    """A circle in a drawing, with its fill and outline."""

    x: float
    y: float
    radius: float
    fill: str
    stroke: str
    thick: float = 1.0
    told: str = ""


class TextRun(NamedTuple):
    """A part of a text.  A name is monospaced where such a font is available."""

    text: str
    is_name: bool


class TextLabel(NamedTuple):
    """One line of text in a drawing; `anchor` is start, middle or end, and `y` is its vertical centre."""

    x: float
    y: float
    text: str
    size: float = 11
    colour: str = INK
    anchor: str = "start"
    bold: bool = False
    runs: tuple[TextRun, ...] = ()  # the same text in parts
    backdrop: str = ""  # a colour that hides what is behind the letters


Shape = Box | Polyline | Circle | TextLabel


@dataclass
class Scene:
    """A drawing: its size in pixels, its title and its shapes from back to front."""

    width: int
    height: int
    title: str
    shapes: list[Shape] = field(default_factory=list)
