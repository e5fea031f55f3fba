"""How things look on the timeline: by words, colour, and shape or hatching, for nothing is told by colour alone."""

from __future__ import annotations

from typing import NamedTuple


class Style(NamedTuple):
    """The style of a timeline element: legend text, CSS variable, print colour and plotly hatch pattern."""

    words: str
    variable: str
    colour: str
    hatch: str = ""


LIVES = {
    "running": Style("running at the end", "--life-running", "#6ea3d8"),
    "stopped": Style("stopped cleanly", "--life-stopped", "#a9bccf"),
    "exited": Style("exited by itself", "--life-exited", "#d28a16", "/"),
    "killed": Style("killed", "--life-killed", "#cf4436", "x"),
    "lost": Style("lost", "--life-lost", "#8a5cc2", "\\"),
    "unknown": Style("end not known", "--life-unknown", "#9aa2ab", "."),
}
"""How a daemon's life ended."""

BANDS = {
    "whole": Style("all members, quorate", "--band-whole", "#58a99c"),
    "quorate": Style("quorate", "--band-quorate", "#58a99c"),
    "degraded": Style("members missing, quorate", "--band-degraded", "#a3d0c7", "-"),
    "inquorate": Style("no quorum", "--band-inquorate", "#eda05c", "/"),
    "split": Style("network partition", "--band-split", "#d98bbd", "x"),
    "member": Style("member, quorum not logged", "--band-member", "#a9bed6"),
    "down": Style("down", "--band-down", "#d5dae0"),
    "serving": Style("service running", "--band-serving", "#a9c7a4"),
    "promoted": Style("promoted", "--band-promoted", "#74ab6c"),
    "perhaps": Style("service perhaps unavailable", "--band-perhaps", "#eab3ac", "/"),
    "outage": Style("service unavailable", "--band-outage", "#cf4436", "x"),
    "dc": Style("DC", "--band-dc", "#1b2129"),
}
"""What a node, a service or the cluster was."""

MARKS = {
    "step": Style("step of a startup or shutdown", "--event", "#5b6570"),
    "event": Style("key event", "--event", "#5b6570"),
    "edit": Style("configuration changed", "--ink", "#1a5fb4"),
    "ring": Style("membership formed", "--ring", "#5b6570"),
    "hole": Style("no log", "--hole", "#8b95a0", "/"),
    "lines": Style("lines", "--lines", "#93a1b0"),
    "severe": Style("severe lines", "--critical", "#b3122f"),
    "fenced": Style("fencing succeeded", "--fence", "#6b21a8"),
    "unfenced": Style("fencing failed", "--critical", "#b3122f"),
    "fencing": Style("fencing without result", "--fence", "#6b21a8"),
}

SEVERITY = {
    "critical": Style("critical", "--critical", "#b3122f"),
    "error": Style("error", "--error", "#c2410c"),
    "warning": Style("warning", "--warning", "#8a6100"),
    "info": Style("info", "--info", "#2563a8"),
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
