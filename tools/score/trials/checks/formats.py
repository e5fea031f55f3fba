"""The terminal summary, the overviews of the post-mortem and the page, and the JSON say the same."""

import re
from collections.abc import Iterator
from math import inf

from pcmklog.report.narrative.types import NOT_FOUND
from pcmklog.report.parts.overview import MAX_SINGLE_ROWS
from pcmklog.report.wording import UNKNOWN
from tools.score.cases import Json
from tools.score.trials.comparison import Comparison, read_downtime_bounds, read_span, read_widest_span
from tools.score.trials.shown import (
    read_markdown_overview,
    read_page_overview,
    read_summary,
    shows_duration,
    shows_prose,
    shows_range,
    shows_text,
)
from tools.score.trials.statements import NO_CAUSE
from tools.score.trials.times import Span, measure_union, read_time
from tools.score.trials.verdicts import Result, Topic, Verdict, judge_claim

MOMENT_S = 2.0  # bounds that are closer may be shown as one length
OUTAGE_LENGTH = re.compile(r"(?:was|were) down for ([\w ]+?)(?:, from|, until| at \d)")
OPEN_STATES, RECOVERED_STATES = ("Still down", "Not resolved"), ("Recovered",)
STATES = (*OPEN_STATES, *RECOVERED_STATES, "Not fully recovered", "Outage ended", "Recovery unknown")


def check_formats(case: Comparison) -> Iterator[Result]:
    """Yield a result for each incident, and for what a format lacks."""
    overview = case.postmortem.get("overview", [])
    summary, page = read_summary(case.output.screen), read_page_overview(case.output.page)
    table = read_markdown_overview(case.output.postmortem)
    sections = {section["id"]: section for section in case.postmortem.get("incidents", ())}
    narratives = _get_narratives(case)
    yield from _check_summary_outline(case, summary)
    yield from _check_row_counts(case, len(page), len(table))
    incidents = sorted(case.list_rows("incidents"), key=lambda one: (not one["began"], one["began"] or ""))
    for number, incident in enumerate(incidents):
        if not (episode := case.owners[incident["id"]]) or episode not in case.episodes:
            continue
        narrative = narratives.get(incident["id"])
        objections = _list_broken_laws(narrative)
        if narrative and incident["id"] in summary:
            objections += _compare_summary(case, incident, narrative, summary[incident["id"]])
        if narrative and len(table) == len(incidents):
            objections += _compare_postmortem_cells(table[number], narrative)
        if narrative and len(page) == len(incidents):
            objections += _compare_page_cells(page[number], incident, narrative)
        for row in overview:
            if row["ids"][0] == incident["id"]:
                objections += _compare_row(case, row, sections.get(incident["id"]))
        yield judge_claim(Topic.FORMATS, episode.began, incident["id"], "; ".join(objections))


def _list_broken_laws(narrative: Json | None) -> list[str]:
    violations = narrative["violations"] if narrative else ()
    return [f"a sentence failed the check that {violation['law']}" for violation in violations]


def _get_narratives(case: Comparison) -> dict[str, Json]:
    sections = (*case.postmortem.get("incidents", ()), *case.postmortem.get("other_incidents", ()))
    return {section["id"]: section["narrative"] for section in sections}


def _check_summary_outline(case: Comparison, summary: dict[str, dict[str, str]]) -> Iterator[Result]:
    at, screen, count = case.span.since, case.output.screen, len(case.list_rows("incidents"))
    if count and not summary:
        yield Result(Topic.FORMATS, Verdict.MISSING, at, "the summary has no incident")
    result = case.postmortem.get("result", "")
    if screen and not count and not shows_text(screen, result):  # otherwise the result is the title of an incident
        yield Result(Topic.FORMATS, Verdict.FALSE, at, f'the result in the summary is not "{result}"')
    if (found := re.search(r"(?m)^Result: (\d+) incidents", screen)) and int(found[1]) != count:
        yield Result(Topic.FORMATS, Verdict.FALSE, at, f"the summary has {found[1]} incidents, the JSON {count}")


def _check_row_counts(case: Comparison, page_rows: int, postmortem_rows: int) -> Iterator[Result]:
    at, rows = case.span.since, len(case.postmortem.get("overview", ()))
    if len(case.list_rows("incidents")) > 1 and not rows:
        yield Result(Topic.FORMATS, Verdict.MISSING, at, "the JSON has no overview")
    sections = len(_get_narratives(case))
    counts = {"page": (page_rows, sections if sections > 1 else 0)}
    has_one_main_incident = "\n## Other incidents\n" in case.output.postmortem
    if 1 < sections <= MAX_SINGLE_ROWS and not has_one_main_incident:
        counts["post-mortem"] = postmortem_rows, sections
    for name, (shown, wanted) in counts.items():
        if shown != wanted:
            verdict = Verdict.MISSING if shown < wanted else Verdict.FALSE
            yield Result(Topic.FORMATS, verdict, at, f"the {name}'s overview has {shown} rows, the JSON's {wanted}")


def _compare_summary(case: Comparison, incident: Json, narrative: Json, shown: dict[str, str]) -> Iterator[str]:
    if not shows_prose(shown["Title"], narrative["title"]):
        yield "the summary has another title"
    cause = shown.get("Cause" if narrative["is_established"] else "What happened", "")
    if not _shows_in_order(cause, narrative["cause_sentences"]):
        yield "the summary has another cause"
    impact = shown.get("Impact", "")
    if not shows_prose(impact, narrative["impact"]):
        yield "the summary has another impact"
    over = [row for row in case.list_impact(incident) if row["up"]]
    for length in OUTAGE_LENGTH.findall(impact):
        if not any(
            shows_duration(length, row["seconds"]) or shows_range(length, *_measure_bounds([row])) for row in over
        ):
            yield f"the summary has an outage of {length}, and the JSON's impact does not"


def _shows_in_order(text: str, sentences: list[list[str | Json]]) -> bool:
    """Return whether a text has the sentences in their order."""
    words = text.split()
    for sentence in sentences:
        ends = (end for end in range(len(words) + 1) if shows_prose(" ".join(words[:end]), sentence))
        if (end := next(ends, None)) is None:
            return False
        words = words[end:]
    return True


def _shows_cause(text: str, narrative: Json) -> bool:
    is_established = not text.startswith(("Not established", NOT_FOUND))
    wordings = filter(None, (narrative["cause"], narrative["brief"]["cause_heading"]))
    return is_established == narrative["is_established"] and any(shows_prose(text, own) for own in wordings)


def _compare_postmortem_cells(cells: dict[str, str], narrative: Json) -> list[str]:
    agrees = {
        "Service down": shows_prose(cells["Service down"], narrative["downtime"] or ["none"]),
        "Node fenced": {*cells["Node fenced"].replace(",", " ").split()} == {*narrative["fenced"]},
        "Root cause": _shows_cause(cells["Root cause"], narrative),
    }
    return _list_differences("post-mortem", cells, agrees)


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
    ended = (one for one in outages if one["up"] and "at the latest." not in one["text"])
    least = measure_union(Span(read_time(one["down_latest"]), read_time(one["up"])) for one in ended)
    is_bounded = all(one["up"] and one["down_earliest"] for one in outages)
    return least, measure_union(map(read_widest_span, outages)) if is_bounded else inf


def _compare_page_cells(cells: dict[str, str], incident: Json, narrative: Json) -> list[str]:
    event = narrative["event"] if narrative["is_established"] else narrative["title"]
    is_over = bool(incident["recovered"]) and not incident["open"]
    wrong_states = OPEN_STATES if is_over else RECOVERED_STATES if incident["open"] else ()
    agrees = {
        "Incident": shows_prose(cells["Incident"], event)
        and ("The cause was not found" in cells["Incident"]) != narrative["is_established"],
        "Downtime": shows_prose(cells["Downtime"], narrative["downtime"] or [UNKNOWN]),
        "Final state": cells["Final state"] in {*STATES} - {*wrong_states},
    }
    return _list_differences("page", cells, agrees)


def _list_differences(name: str, cells: dict[str, str], agrees: dict[str, bool]) -> list[str]:
    return [f'the {name} has "{cells[head]}" as {head}, unlike the JSON' for head in agrees if not agrees[head]]
