"""Say how a time of the report appears in the logs of each node, so that a reader of a ticket can search for it."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

from pcmklog.report import facts, wording
from pcmklog.report.facts import Report, Row
from pcmklog.report.markdown.markup import format_code_span
from pcmklog.words import IN_UTC, display_zone, in_utc

SAME_CLOCK_S = 0.05


def describe_node_clocks(report: Report) -> str:
    """Return an example for each clock that differs; nothing if the report has no time, or a clock is not measured."""
    nodes = facts.get_rows(report, "nodes")
    at = next((str(row["began"]) for row in facts.get_rows(report, "incidents") if row.get("began")), None)
    differences = {str(node["name"]): _measure_difference(facts.get_section(node, "clock")) for node in nodes}
    apart = {name: seconds for name, seconds in differences.items() if seconds and abs(seconds) > SAME_CLOCK_S}
    if not apart:
        if not nodes or None in differences.values() or not in_utc():
            return ""
        zone = " and show UTC" if display_zone() == IN_UTC else ""
        return f"All clocks agree{zone}, so you can search the logs for these times."
    if at is None:
        return ""
    moment = datetime.fromisoformat(at).astimezone(UTC)
    examples = (
        f"{moment + timedelta(seconds=seconds):%H:%M:%S} on {format_code_span(name)}" for name, seconds in apart.items()
    )
    shown = f"{wording.format_timestamp(at)[11:19]} {wording.get_zone_name()}"
    return f"The nodes log other times than this report shows. For example, {shown} is logged as {', '.join(examples)}."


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
