"""How things look on the timeline: by words, colour, and shape or hatching, for nothing is told by colour alone."""

from __future__ import annotations

from typing import NamedTuple


class Look(NamedTuple):
    """Words for the legend, the variable of the style sheet, its value on paper, the hatching (as plotly names it)."""

    words: str
    variable: str
    colour: str
    hatch: str = ""


LIVES = {
    "running": Look("running at the end", "--life-running", "#6ea3d8"),
    "stopped": Look("stopped cleanly", "--life-stopped", "#a9bccf"),
    "exited": Look("exited by itself", "--life-exited", "#d28a16", "/"),
    "killed": Look("killed", "--life-killed", "#cf4436", "x"),
    "lost": Look("lost", "--life-lost", "#8a5cc2", "\\"),
    "unknown": Look("end not known", "--life-unknown", "#9aa2ab", "."),
}
"""How a daemon's life ended."""

BANDS = {
    "whole": Look("all members, quorate", "--band-whole", "#58a99c"),
    "quorate": Look("quorate", "--band-quorate", "#58a99c"),
    "degraded": Look("members missing, quorate", "--band-degraded", "#a3d0c7", "-"),
    "inquorate": Look("no quorum", "--band-inquorate", "#eda05c", "/"),
    "split": Look("network partition", "--band-split", "#d98bbd", "x"),
    "member": Look("member, quorum not logged", "--band-member", "#a9bed6"),
    "down": Look("down", "--band-down", "#d5dae0"),
    "serving": Look("service running", "--band-serving", "#a9c7a4"),
    "promoted": Look("promoted", "--band-promoted", "#74ab6c"),
    "perhaps": Look("service perhaps unavailable", "--band-perhaps", "#eab3ac", "/"),
    "outage": Look("service unavailable", "--band-outage", "#cf4436", "x"),
    "dc": Look("DC", "--band-dc", "#1b2129"),
}
"""What a node, a service or the cluster was."""

MARKS = {
    "step": Look("step of a startup or shutdown", "--event", "#5b6570"),
    "event": Look("key event", "--event", "#5b6570"),
    "edit": Look("configuration changed", "--link", "#1a5fb4"),
    "ring": Look("membership formed", "--ring", "#5b6570"),
    "hole": Look("no log", "--hole", "#8b95a0", "/"),
    "lines": Look("lines", "--lines", "#93a1b0"),
    "severe": Look("severe lines", "--critical", "#b3122f"),
    "fenced": Look("fencing succeeded", "--fence", "#6b21a8"),
    "unfenced": Look("fencing failed", "--critical", "#b3122f"),
    "fencing": Look("fencing without result", "--fence", "#6b21a8"),
}

SEVERITY = {
    "critical": Look("critical", "--critical", "#b3122f"),
    "error": Look("error", "--error", "#c2410c"),
    "warning": Look("warning", "--warning", "#8a6100"),
    "info": Look("info", "--info", "#2563a8"),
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
