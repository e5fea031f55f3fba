"""Build the report of each incident: diagnose it, arrange its claims, add the last state, and choose the actions."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from math import inf

from pcmklog.common.times import keep_dated_findings
from pcmklog.database.internal_errors import contain_errors
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.incidents.causes.grading.first_failure import list_series
from pcmklog.incidents.causes.result import Diagnosis
from pcmklog.incidents.claims.base import ReadLine, cite
from pcmklog.incidents.claims.observed import EndState, NoOutage, RuleStates, ServiceEndState, ServicesMoved
from pcmklog.incidents.grouping.clusters import Cluster
from pcmklog.incidents.impact.downtime import list_down_meanwhile
from pcmklog.incidents.impact.end_states import find_end_states, is_without_pacemaker, list_also_out
from pcmklog.incidents.impact.operations import list_involved_operations
from pcmklog.incidents.impact.planned_work import list_absences_at_begin, list_orderly_moves, was_started_by_hand
from pcmklog.incidents.impact.takeovers import list_database_claims
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.incident_report import IncidentReport, arrange_claims
from pcmklog.incidents.kept_results import Diagnoses, is_cached_analysis, load_or_compute
from pcmklog.incidents.main_cause import choose_main_cause
from pcmklog.incidents.steps.next_step import add_actions
from pcmklog.incidents.storm import select_abridged_incidents
from pcmklog.incidents.trace import get_recorder
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Evidence, Finding, Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.engine.causes import load_graph
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.resources.open_stops import list_open_stops
from pcmklog.state.resources.places import find_places
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import FAULTS, NO_SERVICES, Outage, list_outages, list_runs
from pcmklog.state.resources.waits import split_outages
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.status.pasted import map_pasted_states
from pcmklog.store import Store, once
from pcmklog.words import clock, display_zone, listing

LAST_PLAN_S = 10.0  # from the last finding of an incident to a plan that reacts to it
FEW_FINDINGS = 10  # their lines are read one by one, as far as they are needed
MIN_DIAGNOSED, MAX_DIAGNOSED = 10, 250
DIAGNOSIS_BUDGET_BYTES = 4e9
"""The first incidents are diagnosed, as many as this divided by the size of the bundle: each one reads its logs."""
MAX_DETAILED = 50
"""So many of the diagnosed incidents also get leads and settings, and all that the HTML report shows of an incident."""
MIN_WITH_LINES = 4  # a summary reports no more incidents
LINES_BUDGET_BYTES = 1e9
"""The comparisons need further passes over the logs, so large bundles get fewer."""


def explain_incidents(
    store: Store,
    incidents: Sequence[Incident],
    findings: Sequence[Finding],
    clusters: Sequence[Cluster] = (),
    max_diagnosed: int = MAX_DIAGNOSED,
    *,
    among: Sequence[Incident] = (),
) -> list[IncidentReport]:
    """Return a report for each incident, in their order; `clusters` are those of a bundle that has several.

    Where the incidents are only some, they are `among` those of the bundle, whose `findings` these are.
    The cache of analyses keeps the reports, unless a baseline has removed findings.
    """
    size = _measure_bundle(store) if len(incidents) > MIN_DIAGNOSED else 0
    affordable = max(MIN_DIAGNOSED, int(DIAGNOSIS_BUDGET_BYTES / (size or 1)))
    count = min(max_diagnosed, affordable, len(incidents))
    among = among or incidents
    build = partial(_build_reports, store, incidents, findings, clusters, among=among, diagnosed_count=count)
    if not is_cached_analysis(store, findings, among):
        return build()
    shared = {"store": store, **{one.id: one for one in findings}, **{one.id: one for one in among}}
    if any(shared.get(incident.id) is not incident for incident in incidents):
        return build()
    name = f"reports {[incident.id for incident in incidents]} {count} {display_zone().name}"
    return load_or_compute(store, name, build, shared)


def _build_reports(
    store: Store,
    incidents: Sequence[Incident],
    findings: Sequence[Finding],
    clusters: Sequence[Cluster],
    *,
    among: Sequence[Incident],
    diagnosed_count: int,
) -> list[IncidentReport]:
    diagnosed = {incident.id for incident in incidents[:diagnosed_count]}
    groups: list[tuple[str | None, Store, Sequence[Finding]]]
    groups = [(one.name, one.store, one.localize_findings()) for one in clusters] or [(None, store, findings)]
    reports = {
        report.incident.id: replace(report, cluster=name)
        for name, own_store, own_findings in groups
        for report in _explain_cluster(own_store, among, own_findings, diagnosed, incidents)
    }
    return [reports[incident.id] for incident in incidents]


@once
def _measure_bundle(store: Store) -> int:
    return sum(row.bytes or 0 for row in store.sources if row.role != "binary")


def explain_incident(
    store: Store, incident: Incident, incidents: Sequence[Incident], findings: Sequence[Finding]
) -> IncidentReport:
    """Return the report of one of the `incidents` of a single cluster."""
    return explain_incidents(store, [incident], findings, among=incidents)[0]


def _explain_cluster(
    store: Store,
    incidents: Sequence[Incident],
    findings: Sequence[Finding],
    diagnosed: set[str],
    wanted: Sequence[Incident],
) -> Iterator[IncidentReport]:
    by_id = {finding.id: finding for finding in findings if not finding.is_only_quoted}
    if not (own := [incident for incident in incidents if incident.root in by_id]):
        return
    diagnoses = Diagnoses(store, own, findings)
    read_line = _make_line_reader(
        store, by_id.values() if len(by_id) > FEW_FINDINGS and len(wanted) >= len(own) else ()
    )
    states = _map_end_states(store, own, by_id)
    also_out = (*list_also_out(store, {state.name for one in own if one.is_open for state in states[one.id]}),)
    are_services_logged = any(row.nodes is not None for row in store.table("service") if row.form not in NO_SERVICES)
    abridged = select_abridged_incidents(wanted)
    for place, incident in enumerate(one for one in wanted if one.root in by_id):
        is_detailed = place < MAX_DETAILED and incident.id in diagnosed
        is_abridged = incident.id in abridged
        has_leads = is_detailed and _may_have_leads(store, is_abridged=is_abridged)
        diagnosis = diagnoses.find(incident, by_id, has_leads=has_leads) if incident.id in diagnosed else None
        diagnosis = _drop_denial(diagnosis, is_abridged=is_abridged)
        others = () if incident.outages else list_outages(store)
        moves = []
        if diagnosis:
            with contain_errors(store, "the search for orderly moves"):
                moves = list_orderly_moves(store, incident, by_id[incident.headline].node, diagnosis.claims)
        moves = [row for row in moves if not any(row in one.outages for one in own)]
        down = list_down_meanwhile((row for row in others if row not in moves), incident.began, incident.ended)
        unplanned = (row for row in others if row.reason in FAULTS or any(row in one.outages for one in own))
        is_orderly = bool(down) and not list_down_meanwhile(unplanned, incident.began, incident.ended)
        stops = [row for row in others if _is_left_stopped(store, row, incident)] if is_orderly else []
        is_known = are_services_logged and not incident.outages and _would_show_outage(store, incident)
        report = arrange_claims(
            incident, by_id, diagnosis, read_line, are_services_logged=is_known, down_meanwhile=down,
            pasted=map_pasted_states(store),
        )  # fmt: skip
        failed = {strip_instance(name) for one in report.findings if one.severity != "info" for name in one.resources}
        of_databases = []
        with contain_errors(store, "the check for lost data"):
            of_databases = [*list_database_claims(store, incident, failed)]
        is_doubted = any(isinstance(one, NoOutage) and not one.are_services_logged for one in report.impact)
        is_vacuous = is_excerpt(store) or (is_doubted and bool(of_databases))  # its primary is known to have run
        owners = _list_owners(incident, down, own) if down and diagnosis else ()
        absences = () if incident.outages or not diagnosis else (*list_absences_at_begin(store, incident),)
        started = tuple(one.node for one in absences if was_started_by_hand(store, one, incident.began))
        moved = [
            ServicesMoved(outages=(*merge_outages(rows),), **cite("logged", rows[0].began_event))
            for rows in group_rows(moves, "source").values()
        ]
        impact = tuple(
            replace(
                one,
                absences=absences,
                started_by_hand=started,
                owners=owners,
                is_orderly=is_orderly,
                left_stopped=list_down_meanwhile(stops, incident.began, incident.ended),
                stopped_at=min((row.began for row in stops), default=None),
                is_vacuous=is_vacuous,
            )
            if isinstance(one, NoOutage)
            else one
            for one in (*moved, *report.impact, *of_databases, *_list_second_copies(store, report))
        )
        returns = tuple(
            replace(one, lacks_pacemaker=is_without_pacemaker(store, one.absence, states[incident.id]))
            for one in report.returns
        )
        told = {one.name for one in states[incident.id]}
        report = replace(report, also_out=tuple(one for one in also_out if one.name not in told and not place))
        report = replace(report, impact=impact, returns=returns, state=_doubt_stops(states[incident.id], report))
        series = () if place else (*list_series(report.root, by_id.values()),)
        report = replace(report, main_cause=choose_main_cause(report), series=series, is_abridged=is_abridged)
        report = _add_durations(store, report)
        if is_excerpt(store) and not (down or incident.outages):
            with contain_errors(store, "the search for planned stops"):
                report = _add_open_stops(store, report)
        if has_leads and (place < MIN_WITH_LINES or place * _measure_bundle(store) < LINES_BUDGET_BYTES):
            report = _add_comparison(store, report, findings, own)
        yield _add_advice(store, report, own, has_settings=is_detailed)


def _map_end_states(
    store: Store, incidents: Sequence[Incident], by_id: Mapping[str, Finding]
) -> dict[str, list[EndState]]:
    """Return the last states of services and nodes, by the ids of the incidents that they belong to."""
    states: dict[str, list[EndState]] = {incident.id: [] for incident in incidents}
    for state in find_end_states(store, incidents, by_id):
        for name in state.incidents:
            states[name].append(state)
    return states


def select_detailed(reports: Sequence[IncidentReport]) -> list[IncidentReport]:
    """Return the incidents of which a report shows everything."""
    return [report for report in reports[:MAX_DETAILED] if report.diagnosis is not None]


def _add_durations(store: Store, report: IncidentReport) -> IncidentReport:
    """Return the report with the waits of its outages, and with the operations that it involves."""
    with contain_errors(store, "the search for waits"):
        outages = *report.resource_outages, *(claim.outage for claim in report.outages)
        report = replace(report, waits=split_outages(store, outages))
    with contain_errors(store, "the list of operations"):
        return replace(report, operations=(*list_involved_operations(store, report),))
    return report


def _add_comparison(
    store: Store, report: IncidentReport, findings: Sequence[Finding], incidents: Sequence[Incident]
) -> IncidentReport:
    """Return the report with the comparisons for a failure whose cause is open, or is only the last link."""
    from pcmklog.incidents.comparisons.compare import compare_failure  # noqa: PLC0415 - an excerpt has none

    with contain_errors(store, "the comparisons"):
        return replace(report, comparison=compare_failure(store, report, findings, incidents))
    return report


def _add_advice(
    store: Store, report: IncidentReport, incidents: Sequence[Incident], *, has_settings: bool
) -> IncidentReport:
    """Return the report with its settings and steps.  A part of a plan could do harm, so it fails whole."""
    if has_settings:
        with contain_errors(store, "the search for deciding settings"):
            report = _add_decisions(store, report)
    with contain_errors(store, "the choice of steps"):
        recorder, is_first = get_recorder(store, report.incident.id), report.incident.id == incidents[0].id
        return add_actions(store, report, read_final_state(store), recorder, starts_cluster=is_first)
    return report


def _add_open_stops(store: Store, report: IncidentReport) -> IncidentReport:
    """Return the report with the stops that were planned in its course, and with the fail counts that bar a node."""
    since, until = coalesce(report.incident.began, inf), coalesce(report.incident.ended, -inf) + LAST_PLAN_S
    if not (stops := tuple(move for move in list_open_stops(store) if since <= move.ts <= until)):
        return report
    impact = (replace(one, open_stops=stops) if isinstance(one, NoOutage) else one for one in report.impact)
    told = [claim.finding for claim in (report.headline, *report.cause, *report.worse)]
    bans = (one for one in report.findings if one.code in load_graph().fail_counts and one not in told)
    of_services = [one for one in bans if not all(is_fence_device(store, name) for name in one.resources)]
    return replace(report, impact=(*impact,), main_facts=(*report.main_facts, *of_services[:1]))


def _add_decisions(store: Store, report: IncidentReport) -> IncidentReport:
    if not (store.has("setting") and report.incident.began):
        return report
    from pcmklog.incidents.impact.decisions import list_incident_decisions, select_decisions  # noqa: PLC0415 - a paste has none

    found = list_incident_decisions(store, report.incident, report.findings)
    codes = {finding.code for finding in report.findings}
    return replace(report, decisions=(*select_decisions(found, report.list_reasons(), codes),))


def _is_left_stopped(store: Store, outage: Outage, incident: Incident) -> bool:
    """Return whether a service was stopped before an incident that lasts, and is still down in the end."""
    is_lasting = outage.ended is None and outage.form not in NO_SERVICES and not outage.is_partial
    is_before = incident.is_open and incident.began is not None and outage.began <= incident.began
    return is_lasting and is_before and find_places(store)[outage.resource].state == "down"


def _doubt_stops(states: Sequence[EndState], report: IncidentReport) -> tuple[EndState, ...]:
    """Return the last states, in which a service that could not be stopped may still run."""
    rows = (claim.outage for claim in report.outages if claim.may_have_run and claim.outage.ended is None)
    nodes = {name: row.source for row in rows for name in row.resources}
    return tuple(
        replace(one, may_run_on=nodes.get(one.resources[0], ""))
        if isinstance(one, ServiceEndState) and one.place.state == "down"
        else one
        for one in states
    )


def _list_second_copies(store: Store, report: IncidentReport) -> Iterator[RuleStates]:
    """Yield what a peer started while a node that had lost only its Corosync, and was not fenced, may still run it."""
    losses = keep_dated_findings(finding for finding in report.findings if finding.code in load_graph().lost_messaging)
    if not losses or any(away.fenced for away in report.incident.absences) or report.outages:
        return
    node, since = losses[0].node, losses[0].at
    single = {row.resource for row in store.table("service") if row.form not in (*NO_SERVICES, "clone", "promotable")}
    runs = [run for run in list_runs(store) if run.resource in single]
    left = {run.resource for run in runs if run.node == node and run.covers(since - 1) and run.ending == "unknown"}
    taken = [run for run in runs if run.resource in left and run.node != node and 0 <= run.first_seen - since <= 60]
    if taken and not any(isinstance(claim, RuleStates) for claim in report.impact):
        names, peers = (listing(getattr(run, key) for run in taken) for key in ("resource", "node"))
        text = f"{peers} started {names} at {clock(taken[0].since)}, but {node} logged no stop"
        yield RuleStates(text=f"{text}, so a second copy may run there.", **cite("inferred", taken[0].since_event))


def _would_show_outage(store: Store, incident: Incident) -> bool:
    """Return whether the logs cover the nodes of an incident, and what the others ran meanwhile."""
    sight, since = read_witnesses(store).sight, coalesce(incident.began, -inf)
    until = inf if incident.is_open else coalesce(incident.ended, inf)
    nodes = {*incident.nodes, *sight.list_unseen(since, until)}
    return not any(sight.coverage.is_logged(node, since, until).is_no for node in nodes)


def _make_line_reader(store: Store, findings: Iterable[Finding]) -> ReadLine:
    """Return a function that gives the best line of a proof; those of the `findings` are read now, with one query."""
    proofs = [*{proof: None for finding in findings for proof in finding.evidence[:MAX_EVIDENCE]}]
    known = dict(zip(proofs, store.evidences(proofs, most=1), strict=True))
    return partial(_read_line, store, known)  # unlike a closure, it can be pickled with the reports


def _read_line(store: Store, known: dict[int | Line, list[Evidence]], proof: int | Line) -> Evidence | None:
    if proof not in known:
        (known[proof],) = store.evidences([proof], most=1)
    return next(iter(known[proof]), None)


def _list_owners(incident: Incident, down: Sequence[str], others: Sequence[Incident]) -> tuple[str, ...]:
    """Return the incidents that have the outages during another one; none unless they have all that were `down`."""
    owned = {one.id: list_down_meanwhile(one.outages, incident.began, incident.ended) for one in others}
    return (*filter(owned.get, owned),) if set().union(*owned.values()) >= {*down} else ()


def _may_have_leads(store: Store, *, is_abridged: bool) -> bool:
    return not (is_abridged or is_excerpt(store))


def _drop_denial(diagnosis: Diagnosis | None, *, is_abridged: bool) -> Diagnosis | None:
    """Return a diagnosis without the claim that nothing stands out in the logs, if they were not searched in full."""
    if diagnosis is not None and is_abridged:
        return replace(diagnosis, nothing_found=None)
    return diagnosis
