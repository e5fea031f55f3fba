"""Route the arrows of a chart.  Each row holds its own part of an arrow, so an arrow stretches when rows expand."""

from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.report.blocks.model import Text
from pcmklog.report.chart.layout.measure import FAULT_LABEL, measure_text
from pcmklog.report.chart.layout.model import (
    CALLOUT_HEIGHT,
    CALLOUT_PADDING,
    LANE_PADDING,
    MARK_RADIUS,
    Callout,
    Elbow,
    PlacedLane,
    PlacedRow,
    Stem,
    Tip,
)
from pcmklog.report.chart.layout.space import MIN_WIDTH

NEAR = 1.0  # percent; two ends that are nearer than this are joined by a vertical line
BAR_CLEARANCE, LINE_CLEARANCE = 11, 3  # pixels from the middle of a row
OWN_ROW_HEIGHT = 28


class End(NamedTuple):
    """Where an arrow begins or ends."""

    row: PlacedRow
    x: float


class Route(NamedTuple):
    """An arrow between two visible rows."""

    source: End
    target: End
    labels: list[Text]
    is_fault: bool


def draw_arrows(lanes: Sequence[PlacedLane], routes: Sequence[Route]) -> None:
    """Add the strokes and labels of the arrows to the rows, and add a row for each arrow that finds no room."""
    straightened = [*map(_straighten, routes)]
    channels = [_choose_channel(lanes, route) for route in straightened]  # this can still add rows
    for route, channel in zip(straightened, channels, strict=True):
        _draw_arrow(lanes, route, channel)


def _straighten(route: Route) -> Route:
    is_vertical = abs(route.source.x - route.target.x) < NEAR and route.source.row is not route.target.row
    return route._replace(source=route.source._replace(x=route.target.x)) if is_vertical else route


def _choose_channel(lanes: Sequence[PlacedLane], route: Route) -> PlacedRow:
    """Return the row that has the horizontal part and the label of an arrow."""
    source, target = route.source, route.target
    if source.x == target.x and not route.labels and source.row is not target.row:
        return source.row
    left, right = sorted((source.x, target.x))
    candidates = [source.row] if target.row.marks else [source.row, target.row]  # a mark would cover the tip
    if source.x == target.x and (source.row.bars or source.row.marks):  # they would cover the label
        candidates = []
    channel = next((row for row in candidates if source.row is not target.row and _has_room(row, route)), None)
    if channel is None:
        channel = _insert_row(lanes, route)
    elif route.labels and route.is_fault:
        channel.height = max(channel.height, CALLOUT_HEIGHT)
    channel.callouts.append(Callout(left, right, route.labels, route.is_fault))
    return channel


def _has_room(row: PlacedRow, route: Route) -> bool:
    """Return whether the horizontal part and the label fit between the bars and marks of a row, at any width."""
    left, right = sorted((route.source.x, route.target.x))
    if route.labels:
        pixels = measure_text(route.labels[-1], FAULT_LABEL) + 2 * (CALLOUT_PADDING + MARK_RADIUS + BAR_CLEARANCE)
        if right - left < (needed := 100 * pixels / MIN_WIDTH):
            right += needed
    edges = [(bar.left, bar.right) for bar in row.bars if route.is_fault or bar.kind != "running"]
    edges += [(mark.x, mark.x) for mark in row.marks]
    is_free = all(end <= left + NEAR / 2 or begin >= right - NEAR / 2 for begin, end in edges)
    is_crossed = any(bar.kind == "running" and bar.left < right - NEAR and bar.right > left + NEAR for bar in row.bars)
    return is_free and not is_crossed and right <= 100 and not row.callouts and not row.note


def _insert_row(lanes: Sequence[PlacedLane], route: Route) -> PlacedRow:
    """Add a row next to the target, on the side of the source."""
    places = [(lane, place, row) for lane in lanes for place, row in enumerate(lane.rows)]
    order = [id(row) for _, _, row in places]
    source, target = order.index(id(route.source.row)), order.index(id(route.target.row))
    lane, place, _ = places[target - 1 if source < target else target]
    lane.rows.insert(place + 1, added := PlacedRow(height=OWN_ROW_HEIGHT))
    return added


def _draw_arrow(lanes: Sequence[PlacedLane], route: Route, channel: PlacedRow) -> None:
    rows = [row for lane in lanes for top in lane.rows for row in top.walk()]
    order = {id(row): place for place, row in enumerate(rows)}
    middle = (route.source.x + route.target.x) / 2
    is_vertical = route.source.x == route.target.x
    for end, is_target in ((route.source, False), (route.target, True)):
        first, last = order[id(channel)], order[id(end.row)]
        sign = (last > first) - (last < first)
        for row in rows[min(first, last) + 1 : max(first, last)]:
            row.strokes.append(Stem(end.x, _reach(lanes, row, -1), _reach(lanes, row, 1), route.is_fault))
        rise = _reach(lanes, channel, sign)
        if not is_vertical:
            channel.strokes.append(Elbow(end.x, middle, rise, route.is_fault))
        elif sign:
            start = sign * _find_clearance(End(channel, end.x)) if channel.key else 0
            channel.strokes.append(Stem(end.x, min(start, rise), max(start, rise), route.is_fault))
        stop, edge = -sign * _find_clearance(end), _reach(lanes, end.row, -sign)
        if sign:
            end.row.strokes.append(Stem(end.x, min(stop, edge), max(stop, edge), route.is_fault))
        if is_target and (sign or not is_vertical):
            end.row.strokes.append(_make_tip(route, stop, sign))
        elif is_target:
            is_from_above = order[id(route.source.row)] < last
            side = 1 if is_from_above else -1
            end.row.strokes.append(_make_tip(route, -side * _find_clearance(end), side))


def _make_tip(route: Route, y: float, sign: int) -> Tip:
    if sign:
        return Tip(route.target.x, y, "down" if sign > 0 else "up", route.is_fault)
    return Tip(route.target.x, 0, "right" if route.source.x < route.target.x else "left", route.is_fault)


def _reach(lanes: Sequence[PlacedLane], row: PlacedRow, sign: int) -> float:
    """Return the top of a row for a negative sign and its bottom for a positive one, with the padding of its lane."""
    is_last = any(row is last for lane in lanes for last in lane.rows[-1].walk())
    is_outer = row.is_head if sign < 0 else is_last
    return sign * (row.height / 2 + LANE_PADDING * is_outer)


def _find_clearance(end: End) -> float:
    """Return how far from the middle of a row a vertical line has to stop."""
    if any(abs(mark.x - end.x) < NEAR for mark in end.row.marks):
        return MARK_RADIUS
    boxes = (bar for bar in end.row.bars if bar.kind != "running")
    return BAR_CLEARANCE if any(bar.left - NEAR < end.x < bar.right + NEAR for bar in boxes) else LINE_CLEARANCE
