"""What the timeline shows, as plain data: lanes, bars, marks, findings, fencing and density.

The script of the page makes plotly traces of it, `scene` a drawing for paper: both show the same.  Nothing in it is
markup; texts have been made visible (`wording.flatten_text`), and who draws them escapes them.  Times are
milliseconds since 1970 UTC, lanes and nodes are told by their place in the lists of this name.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from itertools import pairwise
from typing import Any

from pcmklog.report import actions, facts, node_states, order, services, wording
from pcmklog.report.chart.colours import assign_node_colours
from pcmklog.report.facts import Report, Row
from pcmklog.report.node_states import StateInterval
from pcmklog.report.picture import lanes
from pcmklog.report.picture.lanes import CLUSTER, HEIGHTS
from pcmklog.report.picture.styles import FAMILIES, LIVES, LOOKS

Figure = dict[str, Any]
LONGEST = 600
"""A raw line that is shown under the pointer is cut after so many characters."""

BAR_FIELDS = 6
"""A bar has its lane, begin, end, look, label and tooltip.  At first, the node whose colour it has may follow."""

ENDINGS = {None: "no later stop in these logs", "stopped": "until it was stopped", "failed": "until it failed"}
ENDINGS |= {"node lost": "until its node was lost", "no quorum": "until quorum was lost"}
ENDINGS |= {"recovery": "until it was stopped for a recovery", "unknown": "how it ended is not in these logs"}


def build_timeline_data(report: Report, most: int = 2000) -> Figure | None:
    """Return the lanes, bars and markers of the timeline as plain data, or None if nothing has a time.

    It holds at most so many bars, marks, findings and memberships each: more is a blur, and costs the page its size.
    Marks that had to share their place count each other, of the rest `left` tells how many are not there.
    """
    whole = build_whole_timeline(report)
    return limit_timeline(whole, most) if whole else None


def limit_timeline(whole: Figure, most: int) -> Figure:
    """Return what `build_timeline_data` does, from the result of `build_whole_timeline`."""
    counts = {"bar": len(whole["bars"]), "finding": len(whole["findings"]), "membership": len(whole["rings"])}
    return whole | {
        **{key: whole[key][:most] for key in ("bars", "bar_colours", "rings", "ring_sources", "findings", "fencing")},
        "marks": [*map(_mark, lanes.merge_nearby_marks(whole["marks"], most))],
        "left": {name: count - most for name, count in counts.items() if count > most},
    }


def build_whole_timeline(report: Report) -> Figure | None:
    """Return all that the timeline could show, for `limit_timeline`; None if nothing has a time."""
    reach = lanes.find_full_range(report)
    if not reach:
        return None
    names, seen = lanes.list_nodes(report), node_states.collect_membership_views(report)
    rows = lanes.list_lanes(report, names, set(seen))
    spot = {
        (lane.node, lane.kind, lane.label if lane.kind in ("life", "service", "resource") else ""): at
        for at, lane in enumerate(rows)
    }
    lives = {(names[node], label): at for (node, kind, label), at in spot.items() if kind == "life" and node != CLUSTER}
    room = max((reach[1] - reach[0]) // 50, 1000)
    near = lanes.find_focus_range(report)
    bars = [*_bands(seen, names, spot), *_services(report, spot, reach), *_lives(report, lives, reach[1])]
    bars += (*_resources(report, names, spot, reach), *_list_failed_operations(report, names, spot))
    bars.sort(key=lambda bar: (bar[3] != "failed", bar[1] - bar[2]))  # a limit drops the shortest, but no failure
    colours = assign_node_colours(report)
    owners = [*names, ""]  # the lanes of the cluster have the node -1
    told, edited = _findings(report, names, spot), lanes.list_change_marks(report, spot.get((CLUSTER, "edits", "")))
    rings = [[wording.parse_epoch_ms(row["at"]), _ring(row)] for row in lanes.list_memberships(report)]
    return {
        "all": [reach[0] - room, reach[1] + room],
        "near": near,
        "nodes": [
            {"name": wording.flatten_text(name), "note": _note(report, name), "colour": colours.get(name, 0)}
            for name in names
        ],
        "lanes": [
            {
                "node": lane.node,
                "kind": lane.kind,
                "label": wording.flatten_text(lane.label),
                "main": lane.main,
                "faulty": lane.faulty,
                "height": HEIGHTS[lane.kind],
            }
            for lane in rows
        ],
        "order": list(LOOKS),
        "looks": {key: look._asdict() for key, look in LOOKS.items()},
        "families": {code: FAMILIES.get(code, "") for code in sorted({row["family"] for row in told})},
        "holes": _holes(report, names, reach),
        "bars": [bar[:BAR_FIELDS] for bar in bars],
        "bar_colours": [colours.get(next(iter(bar[BAR_FIELDS:]), owners[rows[bar[0]].node]), 0) for bar in bars],
        "marks": [*edited, *lanes.list_event_marks(report, lives)],
        "moved_steps": _list_moved_steps(report),
        "rings": rings,
        "ring_sources": [_locate(row.get("evidence")) for row in lanes.list_memberships(report)],
        "findings": told,
        "fencing": _fencing(report, names, spot),
        "density": _densities(report, names),
    }


def _list_moved_steps(report: Report) -> list[int]:
    """Return the times of the steps whose log has whole seconds, so that a fraction only keeps their order."""
    steps = (step for sequence in facts.get_rows(report, "sequences") for step in facts.get_rows(sequence, "steps"))
    times = (wording.parse_epoch_ms(step.get("at")) for step in steps if step.get("digits") == 0)
    return sorted({at for at in times if at and at % 1000})


def _note(report: Report, name: str) -> str:
    """Say in short what a node ran."""
    row = next((row for row in facts.get_rows(report, "nodes") if str(row.get("name")) == name), {})
    versions = facts.get_section(row, "versions")
    told = [f"{key} {versions[key]}" for key in ("cman", "corosync", "pacemaker") if versions.get(key)]
    return wording.flatten_text(" · ".join(told))


def _bands(seen: node_states.Views, names: list[str], spot: dict[tuple[int, str, str], int]) -> list[list[Any]]:
    """Give the bars of the bands; a DC has a second, thin one."""
    own = node_states.list_node_intervals(seen)
    owners = [
        (CLUSTER, node_states.list_cluster_intervals(seen)),
        *((at, own.get(name, [])) for at, name in enumerate(names)),
    ]
    bars = []
    for node, spells in owners:
        lane = spot.get((node, "band", ""))
        if lane is not None:
            bars += [_bar(lane, spell, spell.look) for spell in spells]
            bars += [_bar(lane, spell, "dc") for spell in spells if spell.dc and spell.look != "down"]
    return bars


def _bar(lane: int, spell: StateInterval, look: str) -> list[Any]:
    text = wording.flatten_text(spell.text) if look != "dc" else ""
    return [lane, spell.since, spell.until, look, text, [wording.flatten_text(line) for line in spell.told]]


def _services(report: Report, spot: dict[tuple[int, str, str], int], reach: tuple[int, int]) -> Iterator[list[Any]]:
    """Give where the services that had an outage ran, and over that when they were down."""
    for row in services.list_failed_services(report):
        lane = spot.get((CLUSTER, "service", str(row.get("resource"))))
        if lane is None:
            continue
        name = wording.flatten_text(str(row.get("resource")))
        for since, until, nodes in _list_placements(row, reach):
            where = wording.flatten_text(facts.join_names(nodes))
            host = "" if nodes[1:] else nodes[0]
            yield [lane, since, until, "serving", f"on {where}", [f"{name} ran on {where}"], host]
        for outage in facts.get_rows(row, "outages"):
            if (began := wording.parse_epoch_ms(outage.get("down"))) is None:
                continue
            until = max(wording.parse_epoch_ms(outage.get("up")) or reach[1], began)
            told = [f"{name} was unavailable", wording.flatten_text(services.describe_outage(outage))]
            if services.is_orderly(outage):
                yield [lane, began, until, "down", "", [f"{name} was stopped", *told[1:]]]
                continue
            if outage.get("min_s") == 0 < outage.get("seconds", 0) or outage.get("unseen_on"):
                yield [lane, began, until, "perhaps", "", [f"{name} may have been unavailable", *told[1:]]]
                continue
            earliest, latest = (
                wording.parse_epoch_ms(outage.get(key)) or began for key in ("down_earliest", "down_latest")
            )
            certain = min(max(latest, began), until)
            if earliest < certain:
                yield [
                    lane,
                    earliest,
                    certain,
                    "perhaps",
                    "",
                    [f"{name} went down at some time in this period", *told[1:]],
                ]
            yield [lane, certain, until, "outage", "", told]


def _list_placements(service: Row, reach: tuple[int, int]) -> Iterator[tuple[int, int, list[str]]]:
    """Give the periods in which a service ran on the same nodes; of a promotable one, where it was promoted."""
    runs = facts.get_rows(service, "runs")
    runs = [run for run in runs if run.get("role") == "promoted"] or runs
    steps = [(at, by, str(run.get("node"))) for run in runs for at, by in zip(_span(run, reach), (1, -1), strict=True)]
    running: Counter[str] = Counter()
    for (since, by, node), (until, _, _) in pairwise(sorted(steps)):
        running[node] += by
        if until > since and +running:
            yield since, until, sorted(+running)


def _span(run: Row, reach: tuple[int, int]) -> tuple[int, int]:
    since = wording.parse_epoch_ms(run.get("since")) or reach[0]
    return since, max(wording.parse_epoch_ms(run.get("until")) or reach[1], since)


def _resources(
    report: Report, names: list[str], spot: dict[tuple[int, str, str], int], reach: tuple[int, int]
) -> Iterator[list[Any]]:
    """Give when each resource ran on each node."""
    index = {name: at for at, name in enumerate(names)}
    for row in facts.get_rows(report, "services"):
        for run in facts.get_rows(row, "runs"):
            lane = spot.get((index.get(str(run.get("node")), CLUSTER), "resource", str(row.get("resource"))))
            if lane is None:
                continue
            promoted = run.get("role") == "promoted"
            told = [f"{row.get('resource')} {'was promoted' if promoted else 'ran'} on {run.get('node')}"]
            told += [] if run.get("since") else ["its start is not in these logs"]
            told += [ENDINGS.get(run.get("ending"), f"ended: {run.get('ending')}")]
            look, label = ("promoted", "promoted") if promoted else ("serving", "")
            yield [lane, *_span(run, reach), look, label, [*map(wording.flatten_text, told)]]


def _list_failed_operations(
    report: Report, names: list[str], spot: dict[tuple[int, str, str], int]
) -> Iterator[list[Any]]:
    """Yield a bar for each failed operation, on the lane of its resource on its node."""
    index = {name: at for at, name in enumerate(names)}
    for row in facts.get_rows(report, "failed_operations"):
        lane = spot.get((index.get(row["node"], CLUSTER), "resource", row["resource"]))
        if lane is not None:
            label = wording.flatten_text(f"{row['task']} failed")
            told = wording.flatten_text(f"The {row['task']} operation of {row['resource']} failed on {row['node']}")
            yield [lane, *map(wording.parse_epoch_ms, (row["at"], row["until"])), "failed", label, [told]]


def _lives(report: Report, places: dict[tuple[str, str], int], last: int) -> list[list[Any]]:
    ends = {str(row.get("node")): wording.parse_epoch_ms(row.get("ended")) for row in facts.get_rows(report, "logs")}
    bars: list[list[Any]] = []
    for row in facts.get_rows(report, "timeline"):
        lane = places.get((str(row.get("node")), str(row.get("lane") or "node")))
        began, ended = wording.parse_epoch_ms(row.get("began")), wording.parse_epoch_ms(row.get("ended"))
        since = ended if began is None else began
        if lane is None or since is None:
            continue
        until = ended if ended is not None else ends.get(str(row.get("node"))) or last
        look = str(row.get("how")) if str(row.get("how")) in LIVES else "unknown"
        length = wording.format_exact_duration((until - since) / 1000)
        name = wording.flatten_text(str(row.get("title") or row.get("lane") or ""))
        stretch = wording.format_time_range(row.get("began"), row.get("ended"))
        told = [f"{wording.flatten_text(str(row.get('node')))}: {name}", f"{LOOKS[look].words}, {stretch} ({length})"]
        bars.append([lane, since, max(until, since), look, "", told])
    return bars


def _mark(mark: lanes.Mark) -> list[Any]:
    said = wording.shorten(mark.said, LONGEST)
    return [mark.lane, mark.at, mark.until, mark.times, mark.look, mark.title, said, wording.flatten_text(mark.place)]


def _findings(report: Report, names: list[str], spot: dict[tuple[int, str, str], int]) -> list[Row]:
    """Give the findings that have a time, with their numbers, the gravest first."""
    told = order.list_causal_chains(report)
    numbers = order.map_finding_numbers(told)
    ranks = {str(story.root.get("id")): story.rank for story in told}
    index = {name: at for at, name in enumerate(names)}
    found = []
    for row in facts.get_rows(report, "findings"):
        key, at, owner = str(row.get("id")), wording.parse_epoch_ms(row.get("at")), lanes.get_finding_node(row)
        if at is None:
            continue
        code = wording.flatten_text(str(row.get("code") or ""))
        proof = facts.get_first_evidence(row) or {}
        found.append(
            {
                "id": key,
                "n": numbers[key],
                "lane": spot[(index[owner] if owner is not None else CLUSTER, "findings", "")],
                "nodes": [index[str(node)] for node in row.get("nodes") or () if str(node) in index],
                "at": at,
                "until": wording.parse_epoch_ms(row.get("until")) or at,
                "severity": facts.get_severity(row),
                "family": code.rstrip("0123456789") or "?",
                "code": code,
                "title": wording.shorten(wording.flatten_text(str(row.get("title") or "")), LONGEST),
                "where": wording.flatten_text(facts.format_finding_nodes(row)),
                "rank": ranks.get(key, 0),
                "said": wording.shorten(wording.flatten_text(str(proof.get("text") or "")), LONGEST),
                "place": _locate(proof),
            }
        )
    return sorted(found, key=lambda row: (facts.rank_severity(row["severity"]), row["n"]))


def _holes(report: Report, names: list[str], reach: tuple[int, int]) -> list[list[Any]]:
    """Give where nodes have no log: before the first line, after the last, where a part is missing, or at all."""
    least = max((reach[1] - reach[0]) // 400, 1000)
    rows = facts.get_rows(report, "logs") or [
        {"node": row.get("name"), "began": ends[0], "ended": ends[-1], "holes": []}
        for row in facts.get_rows(report, "nodes")
        if (ends := list(row.get("span") or (None,)))
    ]
    logs = {str(row.get("node")): row for row in rows}
    found: list[list[Any]] = []
    for place, name in enumerate(names):
        row = logs.get(name, {})
        began, ended = wording.parse_epoch_ms(row.get("began")), wording.parse_epoch_ms(row.get("ended"))
        if began is None or ended is None:
            found.append([place, *reach, "no log of this node"])
            continue
        found += [[place, reach[0], began, "no log before this"]] if began - reach[0] > least else []
        found += [[place, ended, reach[1], "no log after this"]] if reach[1] - ended > least else []
        for hole in (*(row.get("holes") or ()), *(row.get("gaps") or ())):
            what = "lines" if "witnesses" in hole else wording.format_count(hole.get("files") or 1, "rotated file")
            since, until = wording.parse_epoch_ms(hole.get("began")), wording.parse_epoch_ms(hole.get("until"))
            found += [[place, since, until, f"{what} missing"]] if since is not None and until is not None else []
    return found


def _fencing(report: Report, names: list[str], spot: dict[tuple[int, str, str], int]) -> list[Row]:
    """Give the arrows: each on the lane of its target, from the request to the result."""
    index = {name: at for at, name in enumerate(names)}
    arrows: list[Row] = []
    for row in facts.get_rows(report, "fencing"):
        times = [at for key in ("wanted", "tried", "ended") if (at := wording.parse_epoch_ms(row.get(key))) is not None]
        if not times:
            continue
        lane = spot[index.get(str(row.get("target")), CLUSTER), "fencing", ""]
        outcome = str(row.get("outcome") or "no result")
        look = {"succeeded": "fenced", "confirmed": "fenced", "failed": "unfenced"}.get(outcome, "fencing")
        by = f" by {row['executor']}" if row.get("executor") and look == "fenced" else ""
        words = wording.flatten_text(f"{row.get('action') or 'fencing'}{by}: {outcome}")
        points = [[times[0], lane], [max(times), lane]]
        told, place = wording.flatten_text(actions.describe_fencing(row)), _locate(facts.get_first_evidence(row))
        arrows.append({"points": points, "look": look, "text": words, "told": told, "place": place})
    return arrows


def _locate(evidence: Row | None) -> str:
    return wording.escape_controls(facts.format_location(evidence)) if evidence else ""


def _ring(row: Row) -> list[str]:
    ring = f" {row['ring']}" if row.get("ring") else ""
    formed = wording.format_timestamp(row.get("at"))
    told = [f"membership{ring} formed at {formed}{'' if ring else ', no ring id is logged'}"]
    named = {key: [str(node) for node in row.get(key) or ()] for key in ("members", "joined", "left")}
    told += [f"{key}: {facts.join_names(nodes) or 'none'}" for key, nodes in named.items() if nodes or key == "members"]
    return [wording.flatten_text(line) for line in told]


def _densities(report: Report, names: list[str]) -> list[Row]:
    index = {name: at for at, name in enumerate(names)}
    return [
        {
            "began": wording.parse_epoch_ms(strip.get("began")),
            "step": float(strip.get("step") or 1) * 1000,
            "nodes": [[index[str(row["node"])], row.get("lines")] for row in strip.get("nodes") or ()],
        }
        for strip in facts.get_rows(report, "density")
    ]
