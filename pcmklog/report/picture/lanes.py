"""The rows of the timeline from top to bottom, and the marks that stand on them.

The cluster comes first with the services that were down, then node by node what it saw, its resources, its fencing,
its findings and its daemons, at last what each node logged.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from pcmklog.model import GRAVE
from pcmklog.parsers import daemons
from pcmklog.report import config_changes, facts, services, wording
from pcmklog.report.facts import Report, Row

CLUSTER = -1
"""The owner of lanes that belong to no node."""

HEIGHTS = {"name": 24, "band": 18, "rings": 16, "edits": 16, "findings": 24, "service": 16, "life": 15, "lines": 22}
HEIGHTS |= {"resource": 14, "fencing": 28}
"""Kind of lane -> its height in pixels; lanes of findings have one for each row of marks."""


SERVICES = 10
"""Services that were down for which there is room."""

RESOURCES, FEW_RESOURCES = 200, 9
"""Lanes of resources below their nodes: at most, and up to which all are shown at first."""

STACK_FAMILIES = ("ORD", "VER")
"""Findings about how Corosync and Pacemaker start and stop together."""


class Lane(NamedTuple):
    """A row of the timeline; `node` is the index of its node, and `main` marks an essential daemon.

    Of daemons and resources, the page shows at first only those that are `faulty`.
    """

    node: int
    kind: str
    label: str
    main: bool = False
    faulty: bool = False


class Mark(NamedTuple):
    """A marker for one or more events on a timeline lane; `said` is the log line and `place` its location."""

    lane: int
    at: int
    until: int
    times: int
    look: str
    title: str
    said: str
    place: str


def list_nodes(report: Report) -> list[str]:
    """Return the names of all nodes that the report mentions, starting with those in its key `nodes`."""
    named = [row.get("name") for row in facts.get_rows(report, "nodes")]
    told = (row for key in ("timeline", "marks", "state", "logs") for row in facts.get_rows(report, key))
    named += [row.get("node") for row in told if not row.get("finding")]  # findings have a place of their own
    named += [row.get("node") for row in facts.get_rows(report, "findings")]
    named += [row.get("target") for row in facts.get_rows(report, "fencing")]
    return [str(name) for name in dict.fromkeys(named) if name]


def list_lanes(report: Report, names: list[str], banded: set[str]) -> list[Lane]:
    """Return the lanes of the timeline from top to bottom; the nodes in `banded` get a state lane."""
    cluster, several = facts.get_section(report, "cluster").get("name"), facts.get_rows(report, "clusters")
    rows = [
        Lane(
            CLUSTER,
            "name",
            facts.format_cluster_name(report) if several else f"Cluster {cluster}" if cluster else "Cluster",
        )
    ]
    rows += [
        Lane(CLUSTER, "service", str(row.get("resource"))) for row in services.list_failed_services(report)[:SERVICES]
    ]
    rows += [Lane(CLUSTER, "band", "membership")] if banded else []
    rows += [Lane(CLUSTER, "rings", "changes")] if any(list_memberships(report)) else []
    rows += [Lane(CLUSTER, "edits", "configuration")] if config_changes.list_manual_changes(report) else []
    owners = {get_finding_node(finding) for finding in facts.get_rows(report, "findings") if finding.get("at")}
    rows += [Lane(CLUSTER, "findings", "findings")] if None in owners else []
    ran, placed, faulty = _daemons(report), _resources(report), _find_faulty_daemons(report)
    fenced = {str(row.get("target")) for row in facts.get_rows(report, "fencing")}
    rows += [Lane(CLUSTER, "fencing", "fencing")] if fenced - {*names} else []
    for place, name in enumerate(names):
        rows.append(Lane(place, "name", name))
        rows += [Lane(place, "band", "membership")] if name in banded else []
        rows += [Lane(place, "resource", resource, faulty=was_down) for resource, was_down in placed.get(name, ())]
        rows += [Lane(place, "fencing", "fencing")] if name in fenced else []
        rows += [Lane(place, "findings", "findings")] if name in owners else []
        for daemon in ran.get(name, ()):
            main = daemons.get_role(daemon) in ("messaging", "mcp")
            is_needed = main and ((name, None) in faulty or name not in banded)  # nothing else shows that it ran
            rows.append(Lane(place, "life", daemon, main, is_needed or (name, daemon) in faulty))
    logged = {str(row.get("node")) for strip in facts.get_rows(report, "density") for row in strip.get("nodes") or ()}
    rows += [Lane(CLUSTER, "name", "Recognised lines (errors in red)")] if logged else []
    return rows + [Lane(place, "lines", name) for place, name in enumerate(names) if name in logged]


def get_finding_node(finding: Row) -> str | None:
    """Return the node on whose lane a finding is drawn, or None for the cluster."""
    return str(finding["node"]) if finding.get("node") else None


def list_event_marks(report: Report, places: dict[tuple[str, str], int]) -> list[Mark]:
    """Return markers for startup and shutdown steps and other key events; `places` maps daemons to lanes."""
    found = {(mark.lane, mark.at, mark.said): mark for mark in _steps(report, places)}
    for row in facts.get_rows(report, "marks"):
        lane, at = places.get((str(row.get("node")), str(row.get("lane")))), wording.parse_epoch_ms(row.get("at"))
        if row.get("finding") or lane is None or at is None:
            continue
        until = wording.parse_epoch_ms(row.get("until"))
        proof = row.get("evidence") or {}
        said = wording.flatten_text(str(proof.get("text") or row.get("text") or ""))
        place = facts.format_location(proof) if proof else ""
        title = wording.flatten_text(str(row.get("kind") or "event"))
        mark = Mark(lane, at, at if until is None else until, row.get("count") or 1, "event", title, said, place)
        found.setdefault((lane, at, said), mark)
    return sorted(found.values(), key=lambda mark: (mark.at, mark.lane))


def list_change_marks(report: Report, lane: int | None) -> list[Mark]:
    """Return markers for the manual changes to the configuration."""
    found = []
    for row in config_changes.list_manual_changes(report) if lane is not None else ():
        at, proof = wording.parse_epoch_ms(row["at"]) or 0, row.get("evidence") or {}
        title = f"{config_changes.describe_edits(row)}, {config_changes.describe_author(row)}"
        place = facts.format_location(proof) if proof else ""
        found.append(
            Mark(lane or 0, at, at, 1, "edit", title, wording.flatten_text(str(proof.get("text") or "")), place)
        )
    return found


def merge_nearby_marks(every: list[Mark], most: int) -> list[Mark]:
    """Reduce markers to about `most` by merging neighbours on a lane into one that counts them."""
    if len(every) <= most or not every:
        return every
    step = max(1, (every[-1].at - every[0].at) // most)
    while len({(mark.lane, mark.look, mark.at // step) for mark in every}) > most and step < 1 << 48:
        step *= 2
    groups: dict[tuple[Any, ...], list[Mark]] = {}
    for mark in every:
        groups.setdefault((mark.lane, mark.look, mark.at // step), []).append(mark)
    return [_one(group) for group in groups.values()]


def list_memberships(report: Report) -> Iterator[Row]:
    """Yield the memberships that have a time, without duplicates."""
    seen: set[Any] = set()
    for row in facts.get_rows(report, "memberships"):
        key = (row.get("ring"), row.get("at"), *(row.get("members") or ()))
        if row.get("at") and key not in seen:
            seen.add(key)
            yield row


def find_full_range(report: Report) -> tuple[int, int] | None:
    """Return the first and the last time on the timeline, in milliseconds since 1970."""
    times = list(facts.get_section(report, "bundle").get("span") or ())
    for row in (*facts.get_rows(report, "timeline"), *facts.get_rows(report, "nodes")):
        times += [row.get("began"), row.get("ended"), *(row.get("span") or ())]
    times += [row.get("at") for key in ("marks", "memberships", "findings") for row in facts.get_rows(report, key)]
    known = [at for text in times if (at := wording.parse_epoch_ms(text)) is not None]
    return (min(known), max(known)) if known else None


def find_focus_range(report: Report) -> tuple[int, int] | None:
    """Return a padded time range around the error and critical findings, or else around all findings."""
    rows = [
        (at, row)
        for row in facts.get_rows(report, "findings")
        if (at := wording.parse_epoch_ms(row.get("at"))) is not None
    ]
    times = [at for at, row in rows if facts.get_severity(row) in GRAVE] or [at for at, _ in rows]
    if not times:
        return None
    room = max((max(times) - min(times)) * 15 // 100, 20_000)
    return min(times) - 2 * room, max(times) + room


def _resources(report: Report) -> dict[str, list[tuple[str, bool]]]:
    """Give by node the resources that ran there, and whether each is shown at first."""
    down = {str(row.get("resource")) for row in services.list_failed_services(report)[:SERVICES]}
    failed = {(row["resource"], row["node"]) for row in facts.get_rows(report, "failed_operations")}
    rows = facts.get_rows(report, "services")
    parents = {str(row.get("resource")): row.get("parent") for row in rows}
    ran = {(str(row.get("resource")), str(run.get("node"))) for row in rows for run in facts.get_rows(row, "runs")}
    down |= {name for name, _ in failed}
    places = {((name not in down, str(parents.get(name) or name)), name, node) for name, node in ran | failed}
    found: dict[str, list[tuple[str, bool]]] = {}
    for _, resource, node in sorted(places)[:RESOURCES]:
        found.setdefault(node, []).append((resource, resource in down or len(places) <= FEW_RESOURCES))
    return found


def _find_faulty_daemons(report: Report) -> set[tuple[str, str | None]]:
    """Give node and daemon of those that died or that a finding is about; None stands for the whole stack.

    Daemons that only went down with their node had no fault of their own.
    """
    ended = (row for row in facts.get_rows(report, "timeline") if row.get("how") in ("killed", "exited"))
    found: set[tuple[str, str | None]] = {(str(row.get("node")), str(row.get("lane"))) for row in ended}
    lost = {str(row.get("node")) for row in facts.get_rows(report, "timeline") if row.get("how") == "lost"}
    for row in facts.get_rows(report, "findings"):
        node, code = str(row.get("node")), str(row.get("code"))
        if facts.get_severity(row) != "info" and code.startswith(STACK_FAMILIES) and node not in lost:
            found.add((node, None))
        if facts.get_severity(row) != "info" and code.startswith((*STACK_FAMILIES, "FRK")) and row.get("daemon"):
            found.add((node, str(row["daemon"])))
    return found


def _daemons(report: Report) -> dict[str, list[str]]:
    """Give the daemons of each node in the order in which they appear."""
    found: dict[str, dict[str, None]] = {}
    rows = [(str(row.get("began") or row.get("ended") or ""), row) for row in facts.get_rows(report, "timeline")]
    rows += [(str(row.get("at") or ""), row) for row in facts.get_rows(report, "marks") if not row.get("finding")]
    for _, row in sorted(rows, key=lambda pair: pair[0]):
        if row.get("node"):
            found.setdefault(str(row["node"]), {}).setdefault(str(row.get("lane") or "node"))
    for sequence in facts.get_rows(report, "sequences"):
        for step in sequence.get("steps") or ():
            if step.get("daemon") and step.get("at"):
                found.setdefault(str(sequence.get("node")), {}).setdefault(str(step["daemon"]))
    return {node: list(names) for node, names in found.items()}


def _steps(report: Report, places: dict[tuple[str, str], int]) -> Iterator[Mark]:
    for sequence in facts.get_rows(report, "sequences"):
        node, steps = str(sequence.get("node")), list(sequence.get("steps") or ())
        for number, step in enumerate(steps, 1):
            lane, at = places.get((node, str(step.get("daemon")))), wording.parse_epoch_ms(step.get("at"))
            if lane is None or at is None:
                continue
            proof = step.get("evidence") or {}
            title = f"{step.get('step')}: step {number} of {len(steps)} of this {sequence.get('kind') or 'sequence'}"
            said, place = (
                wording.flatten_text(str(proof.get("text") or "")),
                facts.format_location(proof) if proof else "",
            )
            yield Mark(lane, at, at, 1, "step", wording.flatten_text(title), said, place)


def _one(group: list[Mark]) -> Mark:
    if len(group) == 1:
        return group[0]
    first = group[0]
    return first._replace(until=max(mark.until for mark in group), times=sum(mark.times for mark in group))
