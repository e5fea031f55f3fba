"""The terminal summary, the overviews of the post-mortem and the page, and the JSON say the same."""

import re
from collections.abc import Iterator
from math import inf

from tools.score.cases import Json
from tools.score.trials.comparison import Comparison, read_downtime_bounds, read_span, read_widest_span
from tools.score.trials.shown import (
    read_markdown_overview,
    read_page_overview,
    read_summary,
    shows_duration,
    shows_range,
    shows_text,
)
from tools.score.trials.statements import NO_CAUSE
from tools.score.trials.times import Span, measure_union, read_time
from tools.score.trials.verdicts import Result, Topic, Verdict, judge_claim

MOMENT_S = 2.0  # bounds that are closer may be shown as one length
STATES = {"open": "still open", "recovered": "recovered", "unknown": "not known"}


def check_formats(case: Comparison) -> Iterator[Result]:
    """Yield a result for each incident, and for what a format lacks."""
    screen, overview = case.output.screen, case.postmortem.get("overview", [])
    summary, incidents = read_summary(screen), case.list_rows("incidents")
    tables = {
        "post-mortem": read_markdown_overview(case.output.postmortem),
        "page": read_page_overview(case.output.page),
    }
    yield from _check_outlines(case, summary, tables)
    for incident in incidents:
        if not (episode := case.owners[incident["id"]]) or episode not in case.episodes:
            continue
        section = next((one for one in case.postmortem.get("incidents", ()) if one["id"] == incident["id"]), None)
        shown = summary.get(incident["id"])
        objections = [*_compare_summary(case, incident, section, shown)] if shown else []
        for place, row in enumerate(overview):
            if row["ids"][0] == incident["id"]:
                objections += _compare_row(case, row, section)
                for name, table in tables.items():
                    objections += _compare_cells(name, table[place], row) if len(table) == len(overview) else ()
        yield judge_claim(Topic.FORMATS, episode.began, incident["id"], "; ".join(objections))


def _check_outlines(
    case: Comparison, summary: dict[str, dict[str, str]], tables: dict[str, list[dict[str, str]]]
) -> Iterator[Result]:
    at, screen, count = case.span.since, case.output.screen, len(case.list_rows("incidents"))
    if count and not summary:
        yield Result(Topic.FORMATS, Verdict.MISSING, at, "the summary has no incident")
    result = case.postmortem.get("result", "")
    has_result = " found" in screen.partition("\n\n")[0]
    is_implied = summary and result.startswith("Faults found") and not has_result  # by its incidents
    if screen and not (is_implied or shows_text(screen, result)):
        yield Result(Topic.FORMATS, Verdict.FALSE, at, f'the result in the summary is not "{result}"')
    if (found := re.search(r"(?m)^(\d+) incidents in ", screen)) and int(found[1]) != count:
        yield Result(Topic.FORMATS, Verdict.FALSE, at, f"the summary has {found[1]} incidents, the JSON {count}")
    rows = len(case.postmortem.get("overview", ()))
    if count > 1 and not rows:
        yield Result(Topic.FORMATS, Verdict.MISSING, at, "the JSON has no overview")
    for name, table in tables.items():
        if len(table) != rows:
            verdict = Verdict.MISSING if len(table) < rows else Verdict.FALSE
            yield Result(Topic.FORMATS, verdict, at, f"the {name}'s overview has {len(table)} rows, the JSON's {rows}")


def _compare_summary(case: Comparison, incident: Json, section: Json | None, shown: dict[str, str]) -> Iterator[str]:
    if not shown["Title"].startswith(incident["severity"]):
        yield "the summary has another severity"
    if section is None:
        return
    if not shows_text(shown["Title"], section["title"]["text"]):
        yield "the summary has another title"
    causes = [one.get("brief") or one["text"] or one["quote"] for one in section["cause"] if one["grade"] == "cause"]
    causes = [section["not_established"]] if section["not_established"] else [*causes, "The same as in i"]
    if "Cause" in shown and not any(shows_text(shown["Cause"], one) for one in causes):
        yield "the summary has another cause"
    impact = " ".join(shown.get("Impact", "").split())
    for length in re.findall(r"\(after ([^)]*\d[^)]*)\)", impact):
        over = (row for row in case.list_impact(incident) if row["up"])
        if not any(
            shows_duration(length, row["seconds"]) or shows_range(length, *_measure_bounds([row])) for row in over
        ):
            yield f"the summary has an outage of {length}, and the JSON's impact does not"
    for length in re.findall(r"unavailable (for [\w. ]+?),", impact):
        if not any(length in row["text"] for row in case.list_impact(incident)):
            yield f"the summary has an outage {length}, and the JSON's impact does not"


def _compare_row(case: Comparison, row: Json, section: Json | None) -> Iterator[str]:
    """Yield where a row of the overview differs from the rest of the JSON."""
    incidents = [one for one in case.list_rows("incidents") if one["id"] in row["ids"]]
    outages = [own for one in incidents for own in case.list_impact(one)]
    total = measure_union(read_span(own) for own in outages if own["up"])
    if row["downtime_s"] is not None and not row["is_down"]:
        stated, own = read_downtime_bounds(row), _measure_bounds(outages)
        if any(one != other and abs(one - other) > 1 for one, other in zip(stated, own, strict=True)):
            yield "the downtime is {:.1f} to {:.1f} s in the overview, and {:.1f} to {:.1f} s in the impact".format(
                *stated, *own
            )
    if abs(total - (row["downtime_s"] or 0)) > 1:
        yield f"the downtime is {row['downtime_s']} s in the overview, and {total:.1f} s in the impact"
    if row["state"] != "open" and any(one["open"] for one in incidents):
        yield f"the overview has an open incident as {row['state']}"
    if row["state"] == "open" and all(one["recovered"] and not one["open"] for one in incidents):
        yield "the overview has a recovered incident as open"
    if section and section["not_established"] and row["cause"] not in NO_CAUSE:
        yield f'the cause is not established, but the overview has "{row["cause"]}"'
    if section and any(one["grade"] == "cause" for one in section["cause"]) and row["cause"] in NO_CAUSE:
        yield f'a cause is stated, but the overview has "{row["cause"]}"'


def _measure_bounds(outages: list[Json]) -> tuple[float, float]:
    """Return the least and the most seconds that the times of outages allow."""
    ended = (one for one in outages if one["up"] and "at the latest;" not in one["text"])
    least = measure_union(Span(read_time(one["down_latest"]), read_time(one["up"])) for one in ended)
    is_bounded = all(one["up"] and one["down_earliest"] for one in outages)
    return least, measure_union(map(read_widest_span, outages)) if is_bounded else inf


def _shows_downtime(cell: str, row: Json) -> bool:
    if row["is_down"] or row["downtime_s"] is None:
        return shows_duration(cell, None)
    low, high = read_downtime_bounds(row)
    return shows_duration(cell, row["downtime_s"]) if high - low <= MOMENT_S else shows_range(cell, low, high)


def _compare_cells(name: str, cells: dict[str, str], row: Json) -> list[str]:
    agrees = {
        "What": shows_text(cells["What"], row["what"]),
        "Downtime": _shows_downtime(cells["Downtime"], row),
        "Cause": shows_text(cells["Cause"], row["cause"]),
        "State": cells["State"] == STATES[row["state"]],
    }
    return [f'the {name} has "{cells[head]}" as {head}, unlike the JSON' for head in agrees if not agrees[head]]
