"""What happened on every node, side by side on the clock of the cluster: `pcmklog timeline`."""

from __future__ import annotations

from pcmklog.query.timeline import columns, tables
from pcmklog.query.timeline.entries import Timeline, Wanted, stretch, time_range, timeline

__all__ = ["FORMATS", "Timeline", "Wanted", "render", "stretch", "time_range", "timeline"]

FORMATS = ("text", "csv", "json", "md")


def render(what: Timeline, fmt: str, *, colour: bool = False, width: int = 160, brief: bool = False) -> str:
    """The timeline in one of the `FORMATS`; colour, width and `brief` (routine events are counted) are for text."""
    if fmt == "text":
        return columns.render(what, colour=colour, width=width, brief=brief)
    return {"csv": tables.as_csv, "json": tables.as_json, "md": tables.as_markdown}[fmt](what)
