"""The memberships of the ring, once each however many nodes logged them: the table `membership`."""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import MEMBERSHIP_LINES_S
from pcmklog.database.rows import group_rows, make_row
from pcmklog.state.nodes.intervals import NO_VALUE, group_intervals
from pcmklog.store import Row, Store

FORMED = "totem.membership_formed"
STABLE = "plugin.membership_stable"  # the plugin knows the ring that Corosync 1.x does not name
BATCH_ROWS = 1000  # rows, all of which DuckDB looks at to learn what their lists hold


def fill_memberships(store: Store) -> None:
    """Fill the table `membership`."""
    events = [event for event in store.events(FORMED, STABLE) if event.ts is not None and event.node is not None]
    events.sort(key=lambda event: (event.ts, event.id))
    known = group_intervals(store, "members")
    views = [view for node, own in group_rows(events, "node").items() for view in _list_views(own, known[node])]
    found: list[list[Row]] = []
    latest: dict[tuple[str | None, ...], list[Row]] = {}
    for view in sorted(views, key=lambda view: (view.ts, view.id)):
        key = view.ring, *view.members  # rings of the plugin are numbers alone
        if key not in latest or view.ts - latest[key][-1].ts > MEMBERSHIP_LINES_S:
            latest[key] = []
            found.append(latest[key])
        latest[key].append(view)
    for begin in range(0, len(found), BATCH_ROWS):
        store.add("membership", [*map(_build_row, found[begin : begin + BATCH_ROWS])])


def _list_views(rings: list[Row], lists: Sequence[Row]) -> Iterator[Row]:
    """Yield the rings of a node, each with its members, and with those before if they changed with it.

    The members are logged within the same second, before the ring or behind it; of two changes the nearer one is meant.
    """
    rings = [ring for ring in rings if ring.fields.get("ring")] or rings  # the others are the same once more
    if len(lists) > 1 and lists[-1].since == lists[-2].since:  # the log ends with a list, and nothing is known later
        lists = lists[:-1]
    times = [one.since for one in lists]
    for ring, following in zip(rings, [*(ring.ts for ring in rings[1:]), inf], strict=True):
        at, came = bisect_right(times, ring.ts) - 1, bisect_left(times, ring.ts)
        soon = came < len(times) and times[came] <= ring.ts + 1 and times[came] < following
        if soon and (at < 0 or times[came] - ring.ts < ring.ts - times[at]):
            at = came
        members = [ring.node] if ring.kind == STABLE and ring.fields.get("count") == "1" else _get_members(lists, at)
        before = _get_members(lists, at - 1) if members and at >= 0 and times[at] >= ring.ts - 1 else members
        yield make_row(
            id=ring.id, ts=ring.ts, node=ring.node, ring=ring.fields.get("ring"), members=members, was=before
        )


def _get_members(lists: Sequence[Row], place: int) -> list[str]:
    return [] if place < 0 or lists[place].value in NO_VALUE else [*lists[place].value.split(", ")]


def _build_row(views: list[Row]) -> Row:
    first, members = views[0], {*views[0].members}
    return make_row(
        ring=first.ring or None,
        ts=first.ts,
        members=sorted(members or {view.node for view in views}),
        joined=sorted({name for view in views for name in members.difference(view.was)}),
        gone=sorted({name for view in views for name in view.was if name} - members),
        event=first.id,
    )
