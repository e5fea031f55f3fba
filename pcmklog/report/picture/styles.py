"""How things look on the timeline: by words, colour, and shape or hatching, for nothing is told by colour alone."""

from __future__ import annotations

from typing import NamedTuple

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


LIVES = {
    "running": Style("running at the end", "node"),
    "stopped": Style("stopped cleanly", "fill", outline="node"),
    "exited": Style("exited by itself", "fault", "/"),
    "killed": Style("killed", "fault", "x"),
    "lost": Style("lost", "surface", "\\", "edge"),
    "unknown": Style("end not known", "surface", ".", "edge"),
}
"""How a daemon's life ended."""

BANDS = {
    "whole": Style("all members, quorate", "pale"),
    "quorate": Style("quorate", "pale"),
    "degraded": Style("members missing, quorate", "pale", outline="node"),
    "inquorate": Style("no quorum", "surface", outline="node"),
    "split": Style("network partition", "fault-soft", outline="fault"),
    "member": Style("member, quorum not logged", "pale"),
    "down": Style("down", "line"),
    "serving": Style("service running", "fill"),
    "promoted": Style("promoted", "fill", outline="node"),
    "perhaps": Style("service perhaps unavailable", "fault-soft", "/", "fault"),
    "outage": Style("service unavailable", "fault"),
    "failed": Style("operation failed", "fault"),
    "dc": Style("DC", "node"),
}
"""What a node, a service or the cluster was."""

MARKS = {
    "step": Style("step of a startup or shutdown", "node"),
    "event": Style("key event", "node"),
    "edit": Style("configuration changed", "ink-2"),
    "ring": Style("membership formed", "edge"),
    "hole": Style("no log", "surface", "/", "line"),
    "lines": Style("lines", "node"),
    "severe": Style("severe lines", "fault"),
    "fenced": Style("fencing succeeded", "ink-2"),
    "unfenced": Style("fencing failed", "fault"),
    "fencing": Style("fencing without result", "ink-2"),
}

SEVERITY = {
    "critical": Style("critical", "fault"),
    "error": Style("error", "fault"),
    "warning": Style("warning", "caution"),
    "info": Style("info", "ink-3"),
}

LOOKS = LIVES | BANDS | MARKS | SEVERITY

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
