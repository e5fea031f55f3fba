"""Describe the nodes: their versions, startups, shutdowns and clocks."""

from collections.abc import Mapping
from datetime import UTC, datetime, timedelta

from pcmklog.common.windows import CLOCK_NOISE_S
from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import (
    Block,
    Piece,
    Table,
    TableRow,
    Text,
    join_texts,
    list_texts,
    make_section,
    plain,
    shorten_plainly,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.parts.guidance import count_omitted
from pcmklog.words import IN_UTC, display_zone, in_utc

PRODUCTS = ("corosync", "cman", "pacemaker")
MAX_NODES = 16
MAX_CELL, MAX_CLUSTER_CELL = 80, 200  # characters


def write_node_remarks(writer: Writer) -> list[Block]:
    """Return the nodes whose last startup or shutdown failed, whose clock was wrong, or that differ from the others."""
    report = writer.report
    remarks = ((node, _remark_on_node(report, node)) for node in facts.get_rows(report, "nodes"))
    texts = ([Piece(str(node.get("name")), "name"), Piece(f": {said}.")] for node, said in remarks if said)
    return make_section("Nodes", list_texts(texts))


def _name_versions(node: Row) -> str:
    known = facts.get_versions(node, " (estimated)")
    return ", ".join(f"{facts.format_product_name(name)} {known[name]}" for name in PRODUCTS if known.get(name))


def _remark_on_node(report: Report, node: Row) -> str:
    nodes = facts.get_rows(report, "nodes")
    remarks = []
    if len({*map(_name_versions, facts.list_members(report))} - {""}) > 1:
        remarks.append(_name_versions(node))
    runs = facts.count_starts_and_stops(report, node.get("name"))
    if runs.last != wording.UNKNOWN and not runs.well:
        remarks.append(f"last {runs.last}{', but not without problems' if runs.is_complete else ''}")
    remarks.append(_remark_on_clock(report, node))
    if node.get("stack") and len({one["stack"] for one in nodes if one.get("stack")}) > 1:
        remarks.append(f"stack {node['stack']}")
    return "; ".join(filter(None, remarks))


def _remark_on_clock(report: Report, node: Row) -> str:
    clock = facts.get_section(node, "clock")
    offset = clock.get("offset_s")
    if offset is not None:
        return f"clock {offset:+.1f} s" if abs(offset) >= CLOCK_NOISE_S else ""
    is_missed = not facts.is_excerpt(report) or any(row["kind"] == "clock" for row in facts.get_rows(report, "lacks"))
    is_adrift = len(facts.get_rows(report, "nodes")) > 1 and clock.get("reference")
    return "clock offset not known" if is_adrift and is_missed else ""


def write_cluster_table(report: Report) -> list[Block]:
    """Return a table of the clusters, if the bundle has several."""
    rows = []
    for cluster in facts.get_rows(report, "clusters"):
        cells = cluster.get("name"), facts.join_names(cluster.get("nodes") or []), len(cluster.get("findings") or ())
        rows.append(TableRow([shorten_plainly(cell, MAX_CLUSTER_CELL) for cell in cells]))
    return [Table(("Cluster", "Nodes", "Findings"), rows, main_column=1)] if rows else []


def write_node_table(report: Report) -> list[Block]:
    """Return a table of the nodes."""
    nodes = facts.get_rows(report, "nodes")
    if not nodes:
        return []
    heads = ("Node", "Versions", "Startups", "Shutdowns", "Last", "Clock")
    rows = [_write_node_row(report, node) for node in nodes[:MAX_NODES]]
    return [Table(heads, rows, main_column=1), *count_omitted(len(nodes) - MAX_NODES, "node")]


def _write_node_row(report: Report, node: Row) -> TableRow:
    runs = facts.count_starts_and_stops(report, node.get("name"))
    cells = node.get("name"), _name_versions(node), runs.starts, runs.stops, runs.last, facts.format_clock_offset(node)
    return TableRow([shorten_plainly(cell or wording.UNKNOWN, MAX_CELL) for cell in cells])


def describe_node_clocks(report: Report) -> Text:
    """Return how a time of the report appears in the logs of each node, so that the reader can search for it."""
    nodes = facts.get_rows(report, "nodes")
    differences = {str(node["name"]): _measure_difference(facts.get_section(node, "clock")) for node in nodes}
    apart = {name: seconds for name, seconds in differences.items() if seconds and abs(seconds) > CLOCK_NOISE_S}
    if apart:
        return _give_examples(report, apart)
    if not nodes or None in differences.values() or not in_utc():
        return []
    zone = " and show UTC" if display_zone() == IN_UTC else ""
    return plain(f"All clocks agree{zone}, so you can search the logs for these times.")


def _give_examples(report: Report, differences: Mapping[str, float]) -> Text:
    """Return the time of the first incident on each clock that differs; nothing if no incident has a time."""
    at = next((str(row["began"]) for row in facts.get_rows(report, "incidents") if row.get("began")), None)
    if at is None:
        return []
    moment = datetime.fromisoformat(at).astimezone(UTC)
    examples = (
        [Piece(f"{moment + timedelta(seconds=seconds):%H:%M:%S} on "), Piece(name, "name")]
        for name, seconds in differences.items()
    )
    shown = f"{wording.format_timestamp(at)[11:19]} {wording.get_zone_name()}"
    opening = f"The nodes log other times than this report shows. For example, {shown} is logged as "
    return [Piece(opening), *join_texts(*examples, separator=", "), Piece(".")]


def _measure_difference(clock: Row) -> float | None:
    """Return by how many seconds the times in a node's logs are ahead of the cluster's clock in UTC."""
    sign, hours, minutes = _split_zone(str(clock.get("timezone") or ""))
    zone_s = sign * (3600.0 * hours + 60.0 * minutes)
    if clock.get("offset_s") is None:
        return zone_s or None
    return float(zone_s + clock["offset_s"])


def _split_zone(name: str) -> tuple[int, int, int]:
    """Return the sign, hours and minutes of `UTC+02:00`."""
    hours, _, minutes = name[4:].partition(":")
    if not (hours.isdigit() and minutes.isdigit()):
        return 1, 0, 0
    return -1 if name[3] == "-" else 1, int(hours), int(minutes)
