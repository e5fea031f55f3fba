"""The row of the fencing operations that a node carried out."""

from __future__ import annotations

from collections.abc import Sequence

from pcmklog.database.rows import coalesce
from pcmklog.report.chart.content.history import SpanIndex
from pcmklog.report.chart.content.tracks import Frame, Period, Track, label, stack_periods
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.store import Store, once

ACTIONS = {"reboot": "Reboot", "off": "Power off", "on": "Unfence"}


def select_fencings(store: Store, frame: Frame) -> list[FencingRow]:
    """Return the fencing operations in a time range."""
    return _index_fencings(store).select(None, frame)


@once
def _index_fencings(store: Store) -> SpanIndex[FencingRow]:
    dated = (row for row in read_fencings(store) if coalesce(row.wanted, row.tried, row.ended) is not None)
    return SpanIndex(dated, lambda row: (None, _find_begin(row), coalesce(row.ended, _find_begin(row))))


def _find_begin(row: FencingRow) -> float:
    began: float = coalesce(row.wanted, row.tried, row.ended)
    return began if row.ended is None else min(began, row.ended)


def find_actor(store: Store, row: FencingRow) -> str:
    """Return the node in whose lane a fencing operation is drawn."""
    nodes = {node.name for node in store.table("node")}
    if actor := next((name for name in (row.executor, row.origin) if name in nodes), None):
        return actor
    event = store.known([row.wanted_event]).get(row.wanted_event)
    return event.node if event and event.node else row.target


def build_fencing_track(node: str, rows: Sequence[FencingRow], frame: Frame) -> Track:
    """Return the row of some fencing operations."""
    devices = {row.device for row in rows}
    device = (devices.pop() or "") if len(devices) == 1 else ""
    periods = stack_periods(frame, (_draw_fencing(node, row) for row in sorted(rows, key=lambda row: row.is_done)))
    return Track("fencing", ["Fencing"], periods, tuple(row.target for row in rows), device)


def _draw_fencing(node: str, row: FencingRow) -> Period:
    began, action = _find_begin(row), ACTIONS.get(row.action or "", "Fence")
    period = Period("operation", began, coalesce(row.ended, began), (), next(iter(row.events), row.wanted_event), node)
    if row.outcome == "succeeded":
        return period._replace(labels=label(f"{action} `<target>`", action, target=row.target))
    if row.outcome == "confirmed":
        return period._replace(labels=label("`<target>` was confirmed to be off", "Confirmed", target=row.target))
    if row.outcome == "failed":
        return period._replace(kind="fault", labels=label("Fencing `<target>` failed", "Failed", target=row.target))
    what = "was needed, but not tried" if row.outcome == "not tried" else "was requested, without a result"
    labels = label(
        f"Fencing `<target>` {what}", "Not tried" if row.outcome == "not tried" else "No result", target=row.target
    )
    return period._replace(kind="event", ended=began, labels=labels, is_fault=True)
