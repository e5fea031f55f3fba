"""Choose what the picture of an incident shows: its nodes and services over time, and numbers of its timeline."""

from __future__ import annotations

import sys
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from operator import itemgetter

from pcmklog.report import facts, node_states, wording
from pcmklog.report.facts import Report, Row
from pcmklog.report.postmortem.timeline import list_marked
from pcmklog.report.postmortem.types import Bar, Incident, Lane, Mark, Picture
from pcmklog.words import natural

MAX_NODES, MAX_SERVICES, MAX_MARKS = 5, 4, 8
JOINED = "joined"  # the step of a startup
UNCLEAN_STOP = "ORD109"
MARGIN = 0.15  # of the incident's length, before and after it
MIN_MARGIN_MS = 3000
FAR_MS = 120_000  # a statement that lies further from the incident than this, and than its length, is not drawn

Period = tuple[int, int, str, str]
"""From and until in milliseconds, the state, and its words."""


class PictureBuilder:
    """Builds the picture of nodes and services over time for each incident of a report."""

    def __init__(self, report: Report) -> None:
        self.report = report
        self.views = node_states.collect_membership_views(report)
        self.no_pacemaker: dict[str, list[tuple[int, int]]] = {}
        for row in facts.get_rows(report, "state"):
            if row.get("aspect") == "daemon.controller" and row.get("value") in node_states.DOWN:
                self.no_pacemaker.setdefault(row["node"], []).append((_ms(row["since"]), _ms(row["until"])))
        self.not_joined = _find_failed_joins(report)
        self.last_seconds = _find_last_seconds(report, self.views)

    def draw(self, row: Row, incident: Incident) -> Picture | None:
        """Return the picture; None where it would show nothing out of order."""
        outages = [one for one in self.report["impact"] if one["incident"] == row["id"]]
        headline = next(
            (one for one in facts.get_rows(self.report, "findings") if one.get("id") == row.get("headline")), {}
        )
        ends = [row.get("began"), headline.get("until"), incident["title"]["at"]]
        ends += (one.get(key) for one in outages for key in ("down", "up"))
        times = [_ms(at) for at in ends if at]
        if not times:
            return None
        reach = max(FAR_MS, max(times) - min(times))
        stated = (_ms(one["at"]) for one in list_marked(incident) if one["at"])
        times += [at for at in stated if min(times) - reach <= at <= max(times) + reach]
        margin = max(round((max(times) - min(times)) * MARGIN), MIN_MARGIN_MS)
        since, until = min(times) - margin, max(times) + margin
        lanes = [*self._draw_services(outages, since, until), *self._draw_nodes(row, outages, since, until)]
        if all(bar["state"] in ("well", "unknown") for lane in lanes for bar in lane["bars"]):
            return None
        return {
            "since": wording.format_epoch_ms(since),
            "until": wording.format_epoch_ms(until),
            "lanes": lanes,
            "marks": _choose_marks(incident, since, until),
        }

    def _draw_services(self, outages: Sequence[Row], since: int, until: int) -> Iterator[Lane]:
        by_service: dict[str, list[Row]] = {}
        for outage in outages:
            by_service.setdefault(outage["service"], []).append(outage)
        first, last = facts.get_section(self.report, "bundle").get("span") or (None, None)
        since, until = max(since, _ms(first) if first else since), min(until, _ms(last) if last else until)
        for name, own in [*by_service.items()][:MAX_SERVICES]:
            # A resource that first failed alone is also down when its whole group is.
            of_group = (one for one in outages if one["service"] != name and name in one["resources"])
            periods = _follow_service(sorted([*own, *of_group], key=lambda one: one["down"]), since, until)
            yield {"name": name, "kind": "service", "bars": _join(periods, since, until)}

    def _draw_nodes(self, row: Row, outages: Sequence[Row], since: int, until: int) -> list[Lane]:
        names = {*(row.get("nodes") or ()), *(one[key] for one in outages for key in ("from", "to") if one.get(key))}
        lanes: list[Lane] = [
            {"name": name, "kind": "node", "bars": _join(self._follow_node(name, since, until), since, until)}
            for name in sorted(names, key=natural)
        ]
        lanes = [lane for lane in lanes if lane["bars"]]
        troubled = sorted(lanes, key=lambda lane: all(bar["state"] == "well" for bar in lane["bars"]))[:MAX_NODES]
        return [lane for lane in lanes if lane in troubled]

    def _follow_node(self, name: str, since: int, until: int) -> Iterator[Period]:
        """Yield the states of a node by its own log, and where that is silent by the logs of its peers."""
        near = _select_known_views(self.views, since, until)
        peers = _collect_peers(self.views, name)
        without = self.no_pacemaker.get(name, [])
        unjoined = self.not_joined.get(name, [])
        alive = self.last_seconds.get(name, [])
        for begin, end in _split_period(since, until, near, [*without, *unjoined, *alive]):
            seen = {node: view for node, turns in near.items() for a, b, view in turns if a <= begin < b}
            others = [view.members for node, view in seen.items() if node in peers and node != name and view.members]
            if name in seen:
                state, text = _describe(seen[name].look, has_pacemaker=not _is_within(begin, without))
                if state == "well" and _is_within(begin, unjoined):
                    state, text = "degraded", "Pacemaker not joined"
                yield begin, end, state, text
            elif any(name in members for members in others):
                is_silent = bool(self.views.get(name)) and not _is_within(begin, alive)
                yield begin, end, *(("unknown", "no log lines") if is_silent else ("well", "member"))
            elif others:
                yield begin, end, "down", "out of the cluster"
            elif name in self.views and not peers:
                yield begin, end, "unknown", "not known"


def _select_known_views(views: node_states.Views, since: int, until: int) -> node_states.Views:
    """Return each node's known membership views that overlap a period."""
    return {
        node: [
            (begin, end, view) for begin, end, view in turns if begin < until and end > since and view.look != "unknown"
        ]
        for node, turns in views.items()
    }


def _collect_peers(views: node_states.Views, name: str) -> set[str]:
    """Return the members of all memberships that included a node."""
    return {member for turns in views.values() for *_, view in turns if name in view.members for member in view.members}


def _split_period(
    since: int, until: int, views: node_states.Views, spans: Iterable[tuple[int, int]]
) -> Iterator[tuple[int, int]]:
    """Split a period wherever a membership view or one of the spans begins or ends."""
    edges = {end for turns in views.values() for turn in turns for end in turn[:2]}.union(*spans)
    return pairwise(sorted({since, until, *(edge for edge in edges if since < edge < until)}))


def _is_within(at: int, spans: Iterable[tuple[int, int]]) -> bool:
    """Return whether a time lies in one of the spans."""
    return any(begin <= at < end for begin, end in spans)


def _find_failed_joins(report: Report) -> dict[str, list[tuple[int, int]]]:
    """Return for each node the times from a startup that did not join until it joined, or started again."""
    startups = [row for row in facts.get_rows(report, "sequences") if row.get("kind") == "startup"]
    following: dict[str, int] = {}
    found: dict[str, list[tuple[int, int]]] = {}
    for row in sorted(startups, key=lambda row: -_ms(row["began"])):
        if any(fault["step"] == JOINED for fault in row.get("faults", ())):
            joined = (_ms(step["at"]) for step in row["steps"] if step["step"] == JOINED)
            until = next(joined, following.get(row["node"], sys.maxsize))
            found.setdefault(row["node"], []).append((_ms(row["began"]), until))
        following[row["node"]] = _ms(row["began"])
    return found


def _find_last_seconds(report: Report, views: node_states.Views) -> dict[str, list[tuple[int, int]]]:
    """Return for each node the times from the last line of its cluster daemons until it went down uncleanly."""
    found: dict[str, list[tuple[int, int]]] = {}
    for row in facts.get_rows(report, "findings"):
        if row.get("code") == UNCLEAN_STOP and row.get("at") and row.get("node") in views:
            down, turns = _ms(row["at"]), views[row["node"]]
            place = bisect_left(turns, down, key=itemgetter(0))
            if place and turns[place - 1][2].look == "unknown":
                found.setdefault(row["node"], []).append((turns[place - 1][0], down))
    return found


def _describe(look: str, *, has_pacemaker: bool) -> tuple[str, str]:
    if look == "down":
        return "down", "out of the cluster"
    if look == "inquorate":
        return "degraded", "no quorum"
    return ("well", "member") if has_pacemaker else ("degraded", "Pacemaker down")


def _follow_service(outages: Sequence[Row], since: int, until: int) -> Iterator[Period]:
    """Yield where a service ran before, between and after its outages."""
    at, node = since, outages[0].get("from")
    for outage in outages:
        down, up = _ms(outage["down"]), _ms(outage["up"]) if outage.get("up") else until
        earliest = min(_ms(outage.get("down_earliest") or outage["down"]), down)
        if node:
            yield at, earliest, "well", f"on {node}"
        yield max(at, earliest), down, "unknown", "not known"
        label = "not promoted" if outage.get("role") == "promoted" else "unavailable"
        yield max(at, down), up, "down", "no writes" if outage.get("cause") == "no writes" else label
        at, node = max(at, up), outage.get("to")
    if node:
        yield at, until, "well", f"on {node}"


def _join(periods: Iterable[Period], since: int, until: int) -> list[Bar]:
    """Return the periods within the picture as bars, equal neighbours as one."""
    bars: list[Bar] = []
    for begin, end, state, text in periods:
        first, last = wording.format_epoch_ms(max(begin, since)), wording.format_epoch_ms(min(end, until))
        if bars and (bars[-1]["until"], bars[-1]["text"]) == (first, text):
            bars[-1]["until"] = last
        elif first < last:
            bars.append({"since": first, "until": last, "state": state, "text": text})
    return bars


def _choose_marks(incident: Incident, since: int, until: int) -> list[Mark]:
    """Return the entries of the timeline that the text names and that lie in the picture, the most important ones."""
    times = {entry["number"]: at for entry in incident["timeline"] if (at := entry["at"]) and since <= _ms(at) <= until}
    numbers = dict.fromkeys(mark for one in list_marked(incident) if (mark := one["mark"]) and mark in times)
    return [{"number": number, "at": times[number]} for number in sorted([*numbers][:MAX_MARKS])]


def _ms(iso: str | None) -> int:
    return wording.parse_epoch_ms(iso) or 0
