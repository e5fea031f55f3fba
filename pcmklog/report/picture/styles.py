"""The looks of the Plotly timeline.  Each has words and a shape or hatching, so that colour is never the only sign."""

from typing import NamedTuple

from pcmklog.report.chart.types import Bar
from pcmklog.report.picture.palette import paint


class Style(NamedTuple):
    """The style of a timeline element: its legend text, its colours by their names in `palette`, and its hatching.

    The hatching is named as in Plotly, and has the colour of the outline, or else of the background.
    """

    words: str
    fill: str
    hatch: str = ""
    outline: str = ""

    @property
    def colour(self) -> str:
        """Its fill where it belongs to no node."""
        return paint(self.fill)


BARS = {
    "running": Style("Running", "node"),
    "state": Style("Member or running", "pale"),
    "silent": Style("No log messages", "surface", "/", "line"),
    "planned": Style("Planned", "line"),
    "waiting": Style("Waiting", "surface", outline="node"),
    "operation": Style("Starting or stopping", "fill", outline="node"),
    "trouble": Style("Impaired or absent", "fault-soft", outline="fault"),
    "fault": Style("Fault or outage", "fault"),
}
"""The looks of periods, from back to front."""

TICKS = {
    "event": Style("Event", "node"),
    "failure": Style("Failure", "fault"),
    "unfenced": Style("Fencing failed", "fault"),
    "fenced": Style("Fenced", "fault"),
}
"""The looks of moments."""

DENSITY = {"lines": Style("lines", "node"), "severe": Style("severe lines", "fault")}
FENCING_RESULTS = {"fenced": "fenced", "fencing-confirmed": "fenced", "fencing-failed": "unfenced"}

SEVERITY = {
    "critical": Style("critical", "fault"),
    "error": Style("error", "fault"),
    "warning": Style("warning", "caution"),
    "info": Style("info", "ink-3"),
}

LOOKS = BARS | TICKS | DENSITY | SEVERITY

FAMILIES = {
    "ORD": "order",
    "FRK": "forks",
    "VER": "versions",
    "MEM": "membership",
    "QRM": "quorum",
    "FEN": "fencing",
    "CFG": "configuration",
    "RSC": "resources",
    "CLK": "clocks",
    "SYS": "machine",
    "LOG": "logs",
}
"""What the families of rules are about."""


def choose_look(bar: Bar) -> str:
    """Return the key in `LOOKS` for a bar of a chart."""
    kind, is_red = bar["kind"], bar.get("is_fault", False)
    if kind == "event":
        return FENCING_RESULTS.get(bar.get("entry", ""), "failure" if is_red else "event")
    return "trouble" if is_red else kind
