"""What holds for the chart of every incident: it is complete, consistent in itself, and agrees with the report."""

from datetime import datetime
from itertools import pairwise

MAX_EXPANDED, MAX_RED_ARROWS = 3, 2
ROUNDING_S = 0.002


def list_chart_faults(report):
    """Return a sentence for each fault in the charts of a report."""
    postmortem = report.get("postmortem", {})
    incidents = [*postmortem.get("incidents", ()), *postmortem.get("other_incidents", ())]
    found = []
    for incident in (one for one in incidents if "chart" in one):
        if incident["chart"]:
            checks = (_check_rows, _check_lines, _check_arrows, _check_outages)
            found += (f"{incident['id']}: {text}" for check in checks for text in check(report, incident))
        elif incident["title"]["at"]:
            found.append(f"{incident['id']} has a time, but no chart")
    return found


def list_rows(chart, *, has_details=True):
    """Return the rows of all lanes."""
    rows = [row for lane in chart["lanes"] for row in lane["rows"]]
    return [*rows, *(detail for row in rows for detail in row.get("details", ()) if has_details)]


def _seconds(text):
    return datetime.fromisoformat(text).timestamp()


def _check_rows(_report, incident):
    chart = incident["chart"]
    rows = list_rows(chart)
    if not any(row["bars"] for row in rows):
        yield "the chart is empty"
    if len({row["key"] for row in rows}) < len(rows):
        yield "two rows have the same key"
    if sum(lane["kind"] == "node" and len(lane["rows"]) > 1 for lane in chart["lanes"]) > MAX_EXPANDED:
        yield "too many nodes are expanded"
    for row in rows:
        for bar in row["bars"]:
            if not (chart["began"] <= bar["began"] <= bar["ended"] <= chart["ended"] and bar["labels"]):
                yield f"a bar lies outside the chart or has no label: {bar}"
        lasting = (bar for bar in row["bars"] if bar["began"] < bar["ended"])
        yield from (
            f"two bars overlap: {one}, {other}" for one, other in pairwise(lasting) if other["began"] < one["ended"]
        )


def _check_lines(report, incident):
    files = {row["path"] for row in report["sources"]}
    for row in list_rows(incident["chart"]):
        for bar in row["bars"]:
            if not (bar["line"] and bar["line"]["file"] in files and bar["line"]["line"] >= 1):
                yield f"a bar of the {row['kind']} row cites no line of the bundle: {bar}"


def _check_arrows(_report, incident):
    chart = incident["chart"]
    keys = {row["key"] for row in list_rows(chart, has_details=False)}
    if sum(arrow["is_fault"] for arrow in chart["arrows"]) > MAX_RED_ARROWS:
        yield "there are too many red arrows"
    for point in (arrow[end] for arrow in chart["arrows"] for end in ("source", "target")):
        if point["row"] not in keys or not chart["began"] <= point["at"] <= chart["ended"]:
            yield f"an arrow ends outside the chart: {point}"


def _check_outages(report, incident):
    """Each outage lies in a band, each band begins and ends with an outage, and no service runs during its outage."""
    chart = incident["chart"]
    outages = [row for row in report["impact"] if row["incident"] == incident["id"] and row["down"] <= chart["ended"]]
    bands = [(_seconds(band["began"]) - ROUNDING_S, _seconds(band["ended"]) + ROUNDING_S) for band in chart["bands"]]
    for outage in outages:
        down, up = _seconds(outage["down"]), _seconds(min(outage["up"] or outage["down"], chart["ended"]))
        if not any(began <= down and up <= ended for began, ended in bands):
            yield f"no band covers the outage of {outage['service']} at {outage['down']}"
    begins = {
        row[key] for row in report["impact"] if row["incident"] == incident["id"] for key in ("down", "down_earliest")
    }
    ends = {chart["ended"], *(outage["up"] for outage in outages)}
    for band in chart["bands"]:
        if band["began"] not in begins or not (band["ended"] in ends or None in ends):
            yield f"a band is no outage: {band}"
    for row in (row for row in list_rows(chart) if row["kind"] == "service"):
        own = (one for one in outages if row["title"] == [{"kind": "name", "text": one["service"]}] and one["up"])
        for outage in own:
            running = (bar for bar in row["bars"] if bar["kind"] == "state")
            if any(bar["began"] < outage["up"] and outage["down"] < bar["ended"] for bar in running):
                yield f"{outage['service']} runs during its outage at {outage['down']}"
