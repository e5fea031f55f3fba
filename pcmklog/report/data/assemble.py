"""Builds the report: one dictionary, the JSON report, of which all other reports are views."""

from collections.abc import Callable, Mapping, Sequence
from contextlib import nullcontext
from functools import partial
from math import inf
from typing import TYPE_CHECKING, cast

from pcmklog import __version__
from pcmklog.database.internal_errors import contain_errors
from pcmklog.database.rows import group_rows
from pcmklog.incidents.findings import evidence
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.incidents.grouping.clusters import Cluster
from pcmklog.incidents.grouping.line_answers import answer_lines
from pcmklog.incidents.grouping.open_lines import MAX_LISTED_TEXTS, OpenLine, find_open_lines
from pcmklog.incidents.impact.stops import Stops, find_stops
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.storm import select_abridged_findings
from pcmklog.incidents.window import Window
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.excerpts import is_listed_in_full, is_paste
from pcmklog.ingest.origins import find_origins
from pcmklog.model import Bundle, Finding, Section
from pcmklog.report import use_report_zone
from pcmklog.report.chart.bundle.span import build_span
from pcmklog.report.data.advice import add_advice_left, keep_first_steps
from pcmklog.report.data.changes import list_config_changes
from pcmklog.report.data.clusters import judge_clusters, merge_cluster_sections
from pcmklog.report.data.collecting import expand_requests
from pcmklog.report.data.coverage import build_coverage_keys, list_unchecked_rules
from pcmklog.report.data.environment import describe_bundle, describe_cluster, describe_nodes
from pcmklog.report.data.expected_messages import list_expected_messages
from pcmklog.report.data.file_list import add_cited_sources, build_source_keys
from pcmklog.report.data.impact import describe_down_services, describe_impact
from pcmklog.report.data.incidents import build_incident_row
from pcmklog.report.data.lines.applications import LineFilter, allow_any_line, make_line_filter
from pcmklog.report.data.lines.withheld import withhold_changes, withhold_timelines
from pcmklog.report.data.missing_files import list_missing_inputs, select_open_questions
from pcmklog.report.data.missing_host_data import list_missing_host_data
from pcmklog.report.data.over_time import build_over_time_keys
from pcmklog.report.data.planned import describe_others, describe_planned, describe_work
from pcmklog.report.data.postmortem.build import FindLeads, add_planned_work, add_review_title, build_postmortem
from pcmklog.report.data.postmortem.scope import list_log_limits
from pcmklog.report.data.postmortem.types import Entry, LineAccount, Paste, Postmortem, WorkEntry, make_entry
from pcmklog.report.data.reactions import describe_other_reactions
from pcmklog.report.data.result import Result, decide_result, withhold_blind_all_clear
from pcmklog.report.data.sections import build_activity_keys, list_hana_secondaries, list_snapshots
from pcmklog.report.data.sequences import add_diagnosed_faults, build_missing_rows, build_sequence_rows, list_processes
from pcmklog.report.data.services import list_services, list_unobserved
from pcmklog.report.data.settings_matrix import list_settings, summarize_checks
from pcmklog.report.data.step_table.tables import StepTables
from pcmklog.report.data.step_table.types import StepTable
from pcmklog.report.data.types import Report
from pcmklog.report.data.unnamed_node import reword_unnamed_node
from pcmklog.report.data.verdict import complete_verdict, serialize_verdict, write_verdict
from pcmklog.report.log_excerpt.lines import ExcerptAnalysis, list_known_problems, write_line_entries
from pcmklog.report.narrative.cluster import write_cluster_narrative
from pcmklog.report.narrative.other_events import list_other_events
from pcmklog.report.sequences.types import Waterfall
from pcmklog.rule import Rule
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.engine.dropped import report_dropped
from pcmklog.state.host.boots.boot_spans import list_boots
from pcmklog.state.host.collected.collection import (
    describe_omissions,
    map_omissions,
    summarize_omissions,
    summarize_unused_files,
)
from pcmklog.state.placement.history import summarize_oversized_cibs
from pcmklog.state.resources.left_down import list_down_services
from pcmklog.state.status.commands import find_failed_command
from pcmklog.state.unexplained import list_left_down
from pcmklog.store import Store
from pcmklog.words import IN_UTC, display_zone, format_iso, in_utc, listing, natural

if TYPE_CHECKING:
    from pcmklog.report.narrative.plain import PlainNarrative


def build_report_data(  # noqa: PLR0913 - all that was found
    store: Store,
    bundle: Bundle,
    rules: Sequence[Rule],
    findings: Sequence[Finding],
    parts: Sequence[Cluster] = (),
    incidents: Sequence[IncidentReport] = (),
    *,
    window: Window | None = None,
    nearest_titles: Mapping[str, str] | None = None,
    accepted: Sequence[Finding] = (),
    find_leads: FindLeads | None = None,
    noted: Sequence[str] = (),
    application_lines: bool = True,
) -> Section:
    """Build the report dictionary, without the keys that only the HTML page uses.

    `parts` are the clusters of the bundle where it has several, `window` is the time range that it was narrowed to.
    `nearest_titles` are the titles of the incidents next to that range, by id.
    `noted` are the headings under which an author has written.
    Without `application_lines`, the changes since the last success do not quote uncited lines of applications.
    """
    missed = list_unchecked_rules(store, rules)
    unexplained = find_open_lines(store, [*findings, *accepted, *(window.outside if window else ())], window)
    told, context = _describe_findings(store, findings, parts, incidents, missed)
    stores, until = [part.store for part in parts] or [store], window.until if window else inf
    left_down = [name for own in stores for name in list_left_down(own, until)]
    activities = [build_activity_keys(part.store, part.findings) for part in parts]
    doings = merge_cluster_sections(parts, activities) if parts else build_activity_keys(store, findings)
    doings["settings"] = [row for own in stores for row in list_settings(own)]
    doings["services"] = _list_all_services(store, parts, incidents)
    nodes = sorted((node for own in stores for node in describe_nodes(own)), key=lambda node: natural(node["name"]))
    of_hosts = () if parts else list_missing_host_data(store, incidents)
    lacking = list_missing_inputs(
        store,
        findings,
        select_open_questions(doings["questions"], incidents, window),
        of_hosts,
        is_answered=bool(incidents) and all(one.is_answered for one in incidents),
    )
    answers = (answer for case in doings["questions"] for answer in case["answers"])
    asked = expand_requests(
        store, lacking, answers, _select_affected([node["name"] for node in nodes], parts, incidents)
    )
    tables = StepTables(store, findings, parts)
    narratives = _map_narratives(_map_stores(store, parts), incidents)
    result: Section = {
        "schema": "pcmklog.report/1",
        "generator": {"name": "pcmklog", "version": __version__},
        "display_timezone": IN_UTC.name if in_utc() else display_zone().name,
        "window": _window(window, nearest_titles or {}) if window else None,
        "bundle": describe_bundle(store, bundle),
        "cluster": describe_cluster(store, nodes) | ({"name": listing(part.name for part in parts)} if parts else {}),
        "clusters": [],
        "nodes": nodes,
        "sequences": build_sequence_rows(store, tables.faults, told),
        "missing_sequences": build_missing_rows(store, stores, findings),
        "incidents": [*map(build_incident_row, narratives.values())],
        **describe_impact(store, incidents, left_down),
        "findings": told,
        "open_lines": _open_lines(store, unexplained[:MAX_LISTED_TEXTS]),
        "open_lines_left_out": len(unexplained[MAX_LISTED_TEXTS:]),
        "dropped": [row for own in stores for row in report_dropped(own)],
        "verdict": {},  # it is drawn from the other keys, as are the clusters
        **build_over_time_keys(store, findings),
        **doings,
        "context": context,
        "rules": {
            rule.code: {
                "name": rule.name,
                "what": rule.what,
                "why": rule.why,
                "remedy": rule.remedy,
                "origin": rule.origin,
            }
            for rule in rules
        },
        "not_checked": missed,
        "checks": summarize_checks(stores),
        "changes": list_config_changes(store),
        **build_source_keys(store, bundle.links),
        **build_coverage_keys(store),
        "lacks": lacking,
        **asked,
        "processes": list_processes(store),
        "snapshots": list_snapshots(store),
        "hana_secondaries": list_hana_secondaries(store),
        "boots": [
            {"node": boot.node, "began": format_iso(boot.began), "ended": format_iso(boot.ended)}
            for boot in list_boots(store)
        ],
        "not_observed": list_unobserved(store),
    }
    if not application_lines:
        incidents, narratives = _reword_without_applications(store, parts, incidents, result)
    readable = cast("Report", result)
    with use_report_zone(readable):
        stops = [find_stops(own, incidents, window) for own in stores]
        may_quote = allow_any_line if application_lines else make_line_filter(store, result)
        planned = [entry for own in stops for entry in describe_planned(own, may_quote)]
        meanings = []
        if not (parts or window):
            with contain_errors(store, "the explanation of single lines"):
                meanings = answer_lines(store, findings, incidents, unexplained[:MAX_LISTED_TEXTS])
        works = _list_work(store, stops, may_quote)
        work = [entry for own in works for entry in own]
        analysis = ExcerptAnalysis(findings, incidents, meanings, unexplained)
        paste = None if parts or window else _explain_excerpt(store, analysis, may_quote)
        outcome = _decide_outcome(store, result, work, analysis, paste)
        if parts:
            result["clusters"], verdict = judge_clusters(result, parts, incidents, activities, works)
        else:
            verdict = write_verdict(
                keep_first_steps(store, findings, incidents), incidents, result, read_final_state(store)
            )
        result["verdict"] = serialize_verdict(
            verdict if parts else complete_verdict(verdict, result, outcome, work), outcome
        )
        postmortem = build_postmortem(
            readable,
            outcome,
            incidents,
            narratives,
            planned,
            find_leads=find_leads,
            compare_sequences=partial(_compare_sequences, readable, tables),
            lines=[*write_line_entries(store, meanings, incidents)],
            noted=noted,
        )
        add_diagnosed_faults(result["sequences"], findings, postmortem)
        add_planned_work(postmortem, work, verdict.next_step)
        postmortem["summary"][:0] = _describe_down(stores, incidents)
        _add_meanings(postmortem, analysis, paste, _account_for_lines(store, analysis, parts, window))
        _add_omissions(store, readable, postmortem["not_covered"])
        postmortem |= {
            "incomplete": _summarize_missing_input(store, has_incidents=bool(incidents)),
            "other_stops": [entry for own in stops for entry in describe_others(own, may_quote)],
            "reactions": _list_reactions(store, stores, incidents, window),
            "expected": [] if incidents else _list_expected(store, stores, findings, window),
            "span": build_span(stops, incidents, window),
        }
        _narrate(
            postmortem, _map_stores(store, parts), narratives, stops, window,
            withhold=None if application_lines else partial(withhold_timelines, store, result),
        )  # fmt: skip
        add_review_title(readable, postmortem)
        _add_charts(postmortem, _map_stores(store, parts), incidents if find_leads else ())
        return reword_unnamed_node(add_cited_sources(store, result | {"postmortem": postmortem}))


def _describe_findings(
    store: Store,
    findings: Sequence[Finding],
    parts: Sequence[Cluster],
    incidents: Sequence[IncidentReport],
    missed: Sequence[Section],
) -> tuple[list[Section], dict[str, list[Section]]]:
    """Return the keys `findings` and `context`; `missed` is the key `not_checked`."""
    abridged = select_abridged_findings(findings, [report.incident for report in incidents])
    rows = add_advice_left(store, evidence.build_finding_rows(store, findings, missed), findings, parts, abridged)
    return rows, evidence.build_context(store, rows, abridged)


def _reword_without_applications(
    store: Store, parts: Sequence[Cluster], incidents: Sequence[IncidentReport], result: Section
) -> tuple[list[IncidentReport], dict[str, PlainNarrative]]:
    """Return the incidents and their narratives without uncited lines of applications, and renew their rows."""
    reduced = withhold_changes(store, incidents, result)
    narratives = _map_narratives(_map_stores(store, parts), reduced)
    result["incidents"] = [*map(build_incident_row, narratives.values())]
    return reduced, narratives


def _map_stores(store: Store, parts: Sequence[Cluster]) -> dict[str | None, Store]:
    return {part.name: part.store for part in parts} or {None: store}


def _select_affected(names: Sequence[str], parts: Sequence[Cluster], incidents: Sequence[IncidentReport]) -> list[str]:
    """Return the nodes without those of the clusters that have no incident, unless no cluster has one."""
    affected = {report.cluster for report in incidents}
    spared = {node for part in parts if affected and part.name not in affected for node in part.nodes}
    return [name for name in names if name not in spared]


def _describe_down(stores: Sequence[Store], incidents: Sequence[IncidentReport]) -> list[Entry]:
    down = [service for store in stores for service in list_down_services(store)]
    return [*describe_down_services(down, incidents)]


def _map_narratives(
    stores: Mapping[str | None, Store], incidents: Sequence[IncidentReport]
) -> dict[str, PlainNarrative]:
    if not incidents:
        return {}
    from pcmklog.report.narrative.plain import map_narratives  # noqa: PLC0415 - only an incident needs it

    return map_narratives(stores, incidents)


def _narrate(
    postmortem: Postmortem,
    stores: Mapping[str | None, Store],
    narratives: Mapping[str, PlainNarrative],
    stops: Sequence[Stops],
    window: Window | None,
    *,
    withhold: Callable[[Postmortem], None] | None,
) -> None:
    """Add the narratives of the incidents, and the other events.  `withhold` removes private text from them."""
    cases = {name: narrative.case for name, narrative in narratives.items()}
    store, incidents = next(iter(stores.values())), [case.report for case in cases.values()]
    with contain_errors(store, "the timeline"):
        postmortem["other_events"] = list_other_events(stores, incidents, window)
    with contain_errors(store, "the wording of the final state"), incidents[0].bind_day() if cases else nullcontext():
        postmortem["narrative"] = write_cluster_narrative(stores, [*cases.values()], stops, window)
    if incidents:
        from pcmklog.report.data.postmortem.narratives import add_narratives  # noqa: PLC0415 - only an incident needs it

        add_narratives(postmortem, cases)
    if withhold:
        withhold(postmortem)


def _add_charts(
    postmortem: Postmortem, stores: Mapping[str | None, Store], incidents: Sequence[IncidentReport]
) -> None:
    if incidents:
        from pcmklog.report.chart.content.build import add_charts  # noqa: PLC0415 - a summary has no chart

        add_charts(postmortem, stores, incidents)


def _list_work(store: Store, stops: Sequence[Stops], may_quote: LineFilter) -> list[Sequence[WorkEntry]]:
    """Return the planned work of each cluster."""
    with contain_errors(store, "the list of planned work"):
        return [describe_work(own, may_quote) for own in stops]
    return [[] for _ in stops]


def _list_reactions(
    store: Store, of_clusters: Sequence[Store], incidents: Sequence[IncidentReport], window: Window | None
) -> list[Entry]:
    with contain_errors(store, "the list of settings"):
        return [entry for own in of_clusters for entry in describe_other_reactions(own, incidents, window)]
    return []


def _list_expected(
    store: Store, of_clusters: Sequence[Store], findings: Sequence[Finding], window: Window | None
) -> list[Entry]:
    with contain_errors(store, "the list of expected messages"):
        return [entry for own in of_clusters for entry in list_expected_messages(own, findings, window)]
    return []


def _list_all_services(store: Store, parts: Sequence[Cluster], incidents: Sequence[IncidentReport]) -> list[Section]:
    if not parts:
        return list_services(store, incidents)
    by_cluster = group_rows(incidents, "cluster")
    return [row for part in parts for row in list_services(part.store, by_cluster[part.name])]


def _add_meanings(
    postmortem: Postmortem, analysis: ExcerptAnalysis, paste: Paste | None, account: LineAccount | None
) -> None:
    postmortem["known_problems"] = list_known_problems(analysis.answers, analysis.reports)
    if account:
        postmortem["line_account"] = account
    if paste:
        postmortem["paste"] = paste
        if paste["service"] and not paste["status"] and not any(row["node"] for row in paste["quoted"]):
            postmortem["summary"] = []  # it would say that there is no log


def _decide_outcome(
    store: Store, report: Section, work: Sequence[WorkEntry], analysis: ExcerptAnalysis, paste: Paste | None
) -> Result:
    """Return the result of the whole analysis.  A failed command has no time, so a time range omits it."""
    unlisted = sum(line.often for line in analysis.open_lines[MAX_LISTED_TEXTS:])
    failed = None if report.get("window") else find_failed_command(store)
    return withhold_blind_all_clear(store, report, decide_result(report, work, unlisted, paste, failed))


def _explain_excerpt(store: Store, analysis: ExcerptAnalysis, may_quote: LineFilter) -> Paste | None:
    """Return the account of an excerpt; None for other input."""
    with contain_errors(store, "the explanation of the paste"):
        if is_paste(store):
            from pcmklog.report.log_excerpt.paste import explain_paste  # noqa: PLC0415 - only for excerpts

            return explain_paste(store, analysis, may_quote)
    return None


def _account_for_lines(
    store: Store, analysis: ExcerptAnalysis, parts: Sequence[Cluster], window: Window | None
) -> LineAccount | None:
    """Return the account of a short input that is no pasted excerpt, unless only a part of it is analysed."""
    with contain_errors(store, "the account of the lines"):
        if is_listed_in_full(store) and not (is_paste(store) or parts or window):
            from pcmklog.report.log_excerpt.paste import account_for_lines  # noqa: PLC0415 - only for short inputs

            return account_for_lines(store, analysis)
    return None


def _summarize_missing_input(store: Store, *, has_incidents: bool) -> str:
    """Return the summary's warning about cut files, skipped files and an oversized CIB."""
    warnings = [summarize_omissions(store), summarize_unused_files(store)]
    if has_incidents:  # otherwise the summary lists the CIB under "Not covered"
        warnings.append(summarize_oversized_cibs(store))
    return " ".join(filter(None, warnings))


def _add_omissions(store: Store, report: Report, not_covered: list[Entry]) -> None:
    """Add what the collectors left out, behind the limits that the diagnoses name."""
    named = list_log_limits(report)
    texts = (text for node in map_omissions(store) for text in describe_omissions(store, node))
    not_covered[len(named) : len(named)] = [make_entry(text) for text in texts if text not in named]


def _compare_sequences(
    report: Report, tables: StepTables, incident: IncidentReport
) -> tuple[Waterfall | None, StepTable | None]:
    from pcmklog.report.data.waterfall import compare_sequences  # noqa: PLC0415 - only an incident needs it

    with contain_errors(tables.store, "the comparison of sequences"):
        return compare_sequences(report, tables, incident)
    return None, None


def map_origins(store: Store, findings: Sequence[Section]) -> dict[str, list[str]]:
    """By the id of a finding where the message of each of its proofs comes from, for the page."""
    lines = {(line["file"], line["line"]): line["text"] for finding in findings for line in finding["evidence"]}
    known = find_origins(store, Catalog.load(), lines)
    return {
        finding["id"]: [known.get((line["file"], line["line"]), "") for line in finding["evidence"]]
        for finding in findings
    }


def _window(window: Window, titles: Mapping[str, str]) -> Section:
    """The key `window`: the time range of the report, and how much lies outside of it."""
    return {
        "since": format_iso(window.since) if window.since > -inf else None,
        "until": format_iso(window.until) if window.until < inf else None,
        "around": format_iso(window.around),
        "incident": window.incident,
        "service": window.service,
        "nearest": [
            {"id": one.id, "at": format_iso(one.began), "title": titles.get(one.id, "")} for one in window.nearest
        ],
        "causes": sorted(window.causes),
        "outside": {"incidents": window.incidents_outside, "findings": len(window.outside)},
    }


def _open_lines(store: Store, lines: Sequence[OpenLine]) -> list[Section]:
    """The key `open_lines`: errors that no finding explains, the gravest first."""
    proofs = store.evidences([line.event for line in lines], most=1)
    return [
        {
            "daemon": line.daemon,
            "level": line.level,
            "count": line.often,
            "nodes": list(line.nodes),
            "at": format_iso(line.at),
            "text": line.text,
            "evidence": next((build_evidence_row(proof) for proof in proof), None),
        }
        for line, proof in zip(lines, proofs, strict=True)
    ]
