"""What happened on every node, side by side on the clock of the cluster: `pcmklog timeline --raw`."""

from pcmklog.query.timeline import columns, tables
from pcmklog.query.timeline.entries import Timeline, build_timeline, resolve_nodes_and_range, resolve_time_range

__all__ = ["Timeline", "build_timeline", "render", "resolve_nodes_and_range", "resolve_time_range"]


def render(what: Timeline, fmt: str, *, colour: bool = False, width: int = 160, brief: bool = False) -> str:
    """Render a timeline as `text`, `csv`, `json` or `md`; `colour`, `width` and `brief` only apply to text."""
    if fmt == "text":
        return columns.render(what, colour=colour, width=width, brief=brief)
    return {"csv": tables.render_csv, "json": tables.render_json, "md": tables.render_markdown}[fmt](what)
