"""Build the post-mortem from the claims of the incidents, and from what the report says about the bundle."""

import shlex
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pcmklog.incidents.claims.observed import NoPlace
from pcmklog.incidents.explain import MAX_DIAGNOSED, select_detailed
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import GRAVE
from pcmklog.report import facts, wording
from pcmklog.report.data import finding_order as order
from pcmklog.report.data.postmortem.overview import build_overview
from pcmklog.report.data.postmortem.scope import describe_assumed_year, list_checked, list_limitations
from pcmklog.report.data.postmortem.types import (
    Entry,
    Incident,
    LeadRow,
    LineEntry,
    Note,
    Postmortem,
    WorkEntry,
    list_entries,
    make_entry,
)
from pcmklog.report.data.result import Result, list_leading_traps
from pcmklog.report.data.step_table.types import StepTable
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.narrative.prose import spell, unmarked
from pcmklog.report.narrative.types import Prose
from pcmklog.report.notes.anchors import resolve_heading
from pcmklog.report.sequences.types import Waterfall
from pcmklog.rules.engine.causes import restates_cause
from pcmklog.words import day, full_stop, listing

if TYPE_CHECKING:
    from pcmklog.report.narrative.plain import PlainNarrative

MAX_INCIDENTS = 10
"""So many incidents are told in full, if they are grave; each of the others is one sentence."""
MAX_FURTHER, MAX_NOTES = 40, 12
MAX_TRAPS = 4

FindLeads = Callable[[IncidentReport], dict[str, list[LeadRow]]]
CUT_OFF = "LOG003"
GET_COMPLETE_COPY = "Get a complete copy of the files that could not be read, and analyse the bundle again."
CompareSequences = Callable[[IncidentReport], tuple[Waterfall | None, StepTable | None]]


def build_postmortem(  # noqa: PLR0913 - all but four have a default
    report: Report,
    result: Result,
    reports: Sequence[IncidentReport],
    narratives: Mapping[str, PlainNarrative],
    planned: Sequence[Entry] = (),
    *,
    find_leads: FindLeads | None = None,
    compare_sequences: CompareSequences | None = None,
    lines: Sequence[LineEntry] = (),
    noted: Sequence[str] = (),
) -> Postmortem:
    """Build the post-mortem from the report dictionary, the `reports` of its incidents, and what was planned.

    `narratives` has the words for each incident by its id.
    Without `find_leads` the incidents get no leads, and without `compare_sequences` no waterfall and no step table.
    `lines` are the answers for single lines.  The incidents under whose headings something is `noted` are told in full,
    and then each has all its steps, since it may be read alone.
    """
    ids = {resolve_heading(report, heading) for heading in noted}
    ids |= {
        one.incident.id for at, one in enumerate(reports[:MAX_INCIDENTS]) if not at or one.incident.severity in GRAVE
    }
    in_full = [one for one in reports if one.incident.id in ids]
    incidents = [*_write_incidents(report, in_full, narratives, repeats=bool(noted))]
    others = [*_write_others(reports, in_full, narratives)]
    _add_details((*incidents, *others), (*in_full, *select_detailed(reports)), find_leads, compare_sequences)
    entries = [entry for incident in incidents for entry in list_entries(incident)]
    claims = (claim for one in in_full for claim in (*one.cause, *one.nearby, *one.worse))
    named = {name for claim in claims if isinstance(claim, NoPlace) for name in claim.reason.ids}
    checks = facts.get_section(report, "checks")
    traps, left_out = _choose_traps([row for row in facts.get_rows(checks, "failed") if named.isdisjoint(row["ids"])])
    return {
        "title": _write_title(report, incidents) if incidents else result.text,
        "result": result.text,
        "mood": result.mood,
        "assumed": describe_assumed_year(report),
        "incomplete": "",
        "unread": facts.describe_incompleteness(report),
        "summary": [] if reports else _summarize(report),
        "actions": [] if reports else _list_actions(report, result),
        "overview": build_overview([*narratives.values()]),
        "incidents": incidents,
        "further_incidents": _list_further(report, [*narratives.values()], {one["id"] for one in incidents}),
        "other_incidents": others,
        "planned": [*planned],
        "other_stops": [],
        "lines": [*lines],
        "known_problems": [],
        "notes": _list_notes(report),
        "configuration": str(checks.get("summary") or ""),
        "traps": [entry["text"] for entry in _write_traps(traps, left_out)],
        "traps_left_out": left_out,
        "checked": list_checked(report),
        "not_covered": list_limitations(
            report,
            [line for entry in (*entries, *lines) for line in entry["lines"]],
            are_lines_answered=any(entry["verdict"] not in ("known", "harmless") for entry in lines),
        ),
        "needed": [str(row.get("what")) for row in facts.get_rows(report, "lacks")],
        "requests": [
            {"text": f"Run the following on {step['on']} and send us the result:", "commands": [*step["commands"]]}
            for step in facts.get_rows(report, "collect_steps")
        ],
    }


def _list_actions(report: Report, result: Result) -> list[str]:
    """Return the step of a report without an incident; missing logs are asked for once, among what is needed."""
    first = report["verdict"].get("root_causes", [])[:1]
    roots = [row for row in facts.get_rows(report, "findings") if row["id"] in first]
    asks_for_copy = any(finding["code"] == CUT_OFF for finding in roots)
    if facts.has_unread_logs(report) and not asks_for_copy:
        return [*filter(None, [GET_COMPLETE_COPY, report["verdict"]["next"]])]
    for finding in roots:
        if _is_requested(report, finding) or (facts.is_log_gap(finding) and finding["variant"] == "silent"):
            return []
    general = "" if result.quotes_error else _suggest_step(report)
    return [*filter(None, [report["verdict"]["next"] or general])]


def add_planned_work(postmortem: Postmortem, work: Sequence[WorkEntry], next_step: str) -> None:
    """Add the planned work.  Without an incident, the post-mortem is the record of that, and asks for what is left."""
    postmortem["planned_work"] = sorted(work, key=lambda entry: entry["began"])
    if postmortem["incidents"] or not work:
        return
    if left := [*dict.fromkeys(step for entry in work for step in entry["actions"])]:
        postmortem["actions"] = [*dict.fromkeys(filter(None, (*left, next_step)))]


def _write_incidents(
    report: Report, reports: Sequence[IncidentReport], narratives: Mapping[str, PlainNarrative], *, repeats: bool
) -> Iterator[Incident]:
    """Yield the incidents; a further step that an earlier one has named is not repeated."""
    local_times = {finding["id"]: finding["local"] for finding in report["findings"]}
    said: set[object] = set()
    numbers = {row["id"]: number for number, row in enumerate(report["incidents"], 1)}
    for whole in reports:
        number = numbers[whole.incident.id]
        new = replace(
            whole,
            plan=whole.plan.drop_told(said),
            prevention=tuple(lesson for lesson in whole.prevention if lesson not in said),
        )
        said.update(() if repeats else (*new.actions, *new.prevention))
        incident = _write_incident(new, narratives[whole.incident.id], number, local_times[whole.headline.finding.id])
        if whole is not reports[0] and whole.cluster == reports[0].cluster and reports[0].plan.covers(whole.plan):
            incident["same_steps_as"] = reports[0].incident.id
        yield incident


def _write_incident(report: IncidentReport, narrative: PlainNarrative, number: int, local_time: str | None) -> Incident:
    from pcmklog.report.data.postmortem.incident import write_incident  # noqa: PLC0415 - only an incident needs it

    return write_incident(report, narrative, number, local_time)


def _add_details(
    incidents: Sequence[Incident],
    detailed: Sequence[IncidentReport],
    find_leads: FindLeads | None,
    compare_sequences: CompareSequences | None,
) -> None:
    """Add the leads, the waterfall and the step table to those incidents that are `detailed`."""
    by_id = {one.incident.id: one for one in detailed}
    for incident in (one for one in incidents if one["id"] in by_id):
        whole = by_id[incident["id"]]
        if find_leads and not whole.is_abridged:
            incident["leads"] = find_leads(whole)
        if compare_sequences:
            incident["waterfall"], incident["step_table"] = compare_sequences(whole)


def _write_others(
    reports: Sequence[IncidentReport], in_full: Sequence[IncidentReport], narratives: Mapping[str, PlainNarrative]
) -> Iterator[Incident]:
    """Yield the incidents that are not told in full, each complete in itself."""
    told = {one.incident.id for one in in_full}
    for number, one in enumerate(reports[:MAX_DIAGNOSED], 1):
        if one.incident.id not in told:
            yield _write_incident(one, narratives[one.incident.id], number, None)


def _write_title(report: Report, incidents: Sequence[Incident]) -> str:
    dates = sorted({incident["date"] for incident in incidents} - {""})
    when = f", {' to '.join(dict.fromkeys((dates[0], dates[-1])))}" if dates else ""
    return f"Post-mortem: {facts.format_cluster_name(report)}{when}"


def add_review_title(report: Report, postmortem: Postmortem) -> None:
    """Give a post-mortem without an incident the title that its documents have.  This needs the narrative."""
    if not postmortem["incidents"]:
        postmortem["title"] = spell(choose_review_title(report, postmortem))


def choose_review_title(report: Report, postmortem: Postmortem) -> Prose:
    """Return the title of a report without an incident: that nothing failed if that is certain, or else the result."""
    title = postmortem["narrative"]["title"] if "narrative" in postmortem else []
    has_doubt = facts.is_excerpt(report) or facts.get_rows(report, "open_lines") or postmortem["summary"]
    if title and postmortem["mood"] == "healthy" and not has_doubt:
        return title
    return unmarked(postmortem["result"])


def _summarize(report: Report) -> list[Entry]:
    """Return what there is to say where nothing failed; findings, errors and checks have parts of their own."""
    if nearest := facts.get_rows(facts.get_section(report, "window"), "nearest"):
        named = (f"{row['id']} began at {wording.format_timestamp(row['at'])[:19]}: {row['title']}" for row in nearest)
        texts = ("There is no incident in this time range. The nearest:", *named)
        return [make_entry(text) for text in texts]
    if facts.has_no_logs(report):
        traps = _write_traps(*_choose_traps(list_leading_traps(report)))
        return [*traps, make_entry("The bundle has no logs, only configuration or the output of commands.")]
    if facts.get_rows(report, "nodes") or facts.get_rows(report, "findings"):
        return []
    return [make_entry("The bundle has no cluster logs.")]


def _suggest_step(report: Report) -> str:
    if list_leading_traps(report):
        return f"See the lines and the correction for each failed check:\n`pcmklog check {facts.quote_inputs(report)}`"
    if stopped := facts.get_section(report, "present").get("left_down"):
        command = f"`pcmklog why {facts.quote_inputs(report)} {shlex.quote(stopped[0])}`"
        return f"If {stopped[0]} should be running, find out why it was stopped:\n{command}"
    return suggest_reading(report)


def suggest_reading(report: Report) -> str:
    """Suggest where to look next in the logs, for a report in which no finding has advice."""
    if not report["nodes"]:
        return ""
    bundle = facts.quote_inputs(report)
    errors = facts.get_rows(report, "open_lines")
    if errors and errors[0].get("at"):
        at = wording.format_second(errors[0]["at"])
        moment = wording.parse_display_time(errors[0]["at"])
        if moment and (moment.utcoffset() or wording.format_other_zones(report)):
            at += f" {moment:%:z}"  # the command may run with another default zone than this report has
        command = f"`pcmklog timeline {bundle} --around '{at}' --raw`"
        return f"Read what was logged around the first error that is not explained:\n{command}"
    if nearest := facts.get_rows(facts.get_section(report, "window"), "nearest"):
        return (
            f"If the time was only a guess, view one of the incidents:\n`pcmklog analyze {bundle} --incident "
            f"{nearest[0]['id']}`"
        )
    if facts.get_section(facts.get_section(report, "window"), "outside").get("findings"):
        return f"Read what was found outside of this time range:\n`pcmklog analyze {bundle}`"
    if facts.has_no_logs(report):
        return "Add the logs of the nodes, if a service failed: most faults show only there."
    return suggest_evidence(report)


def suggest_evidence(report: Report) -> str:
    """Return the step for a reader who knows of a failure that the cluster did not record."""
    command = f"`pcmklog evidence {facts.quote_inputs(report)} --around '<time>'`"
    return f"If a service failed anyway, check what changed and what was new at that time:\n{command}"


def _list_further(report: Report, narratives: Sequence[PlainNarrative], in_full: Collection[str]) -> list[Note]:
    """Return the incidents after those that are written in full; where they are many, those of one kind as one."""
    reports = [narrative.case.report for narrative in narratives]
    groups: dict[object, list[tuple[int, IncidentReport]]] = {}
    for number, one in (pair for pair in enumerate(reports, 1) if pair[1].incident.id not in in_full):
        kind = one.incident.severity, one.headline.finding.code
        groups.setdefault(kind if len(reports) - len(in_full) > MAX_FURTHER else number, []).append((number, one))
    notes: list[Note] = []
    for (number, one), *alike in groups.values():
        headline = one.headline.finding
        date = "" if headline.at is None or wording.find_single_date(report) else f"{day(headline.at)}: "
        text = _count_alike(f"{date}{narratives[number - 1].title}", len(alike))
        notes.append({"severity": one.incident.severity, "text": text, "finding": headline.id, "incident": number})
    return _limit(notes, MAX_FURTHER, "incident")


def _choose_traps(failed: Sequence[Row]) -> tuple[list[str], int]:
    """Return the first trap that each check of the configuration found, and how many others there are."""
    first = {row["name"]: full_stop(row["text"]) for row in reversed(failed)}
    texts = [first[name] for name in dict.fromkeys(row["name"] for row in failed)][:MAX_TRAPS]
    return texts, len(failed) - len(texts)


def _write_traps(texts: Sequence[str], left_out: int) -> Iterator[Entry]:
    yield from map(make_entry, texts)
    if left_out:
        problems = "problem" if left_out == 1 else "problems"
        yield make_entry(f"The command pcmklog check lists {left_out} more {problems}.") | {"is_for_engineer": True}


def _list_notes(report: Report) -> list[Note]:
    """Return the findings that belong to no incident, the gravest first and one for each code."""
    told = {name for row in facts.get_rows(report, "incidents") for name in row.get("findings") or ()}
    groups: dict[tuple[str, object], list[Row]] = {}
    for finding in (entry.finding for story in order.list_causal_chains(report) for entry in story.entries):
        is_echo = restates_cause(str(finding.get("code")), finding.get("severity"), finding.get("caused_by") or ())
        if not (finding.get("id") in told or is_echo or _is_requested(report, finding)):
            groups.setdefault((facts.get_severity(finding), finding.get("code")), []).append(finding)
    notes: list[Note] = [
        {
            "severity": severity,
            "text": _name_alike(first, alike),
            "finding": first.get("id"),
            "incident": None,
        }
        for (severity, _), (first, *alike) in groups.items()
    ]
    return _limit(sorted(notes, key=lambda note: facts.rank_severity(note["severity"])), MAX_NOTES, "finding")


def _is_requested(report: Report, finding: Row) -> bool:
    """Return whether a finding only says that logs are missing, which the post-mortem asks for."""
    return finding["code"] == "LOG001" and any(row["kind"] == "logs" for row in facts.get_rows(report, "lacks"))


def _locate(finding: Row) -> str:
    """Return the title, behind its node where it names none."""
    title = str(finding.get("title") or "")
    return f"{finding['node']}: {title}" if finding.get("omits_node") else title


def _count_alike(title: str, others: int) -> str:
    return (
        f"{full_stop(title)} {others:,} more {'is' if others == 1 else 'are'} like it." if others else full_stop(title)
    )


def _name_alike(first: Row, alike: Sequence[Row]) -> str:
    nodes = [one.get("node") for one in (first, *alike)]
    if alike and all(nodes) and len(set(nodes)) == len(nodes):
        return f"{full_stop(_locate(first))} Likewise on {listing(sorted(map(str, nodes[1:])))}."
    return _count_alike(_locate(first), len(alike))


def _limit(notes: list[Note], most: int, noun: str) -> list[Note]:
    if len(notes) <= most:
        return notes
    text = f"The full report has {wording.format_count(len(notes) - most, 'more kind')} of {noun}."
    return [*notes[:most], {**notes[most], "text": text, "finding": None, "incident": None}]
