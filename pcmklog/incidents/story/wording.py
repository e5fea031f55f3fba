"""Put the timeline of an incident, and its cause, into a few words.  Nothing is concluded from the result.

Foreign text is never cut here: secrets are hidden later, and a part of one would not be recognised.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.claims.concluded import KnownProblem
from pcmklog.incidents.claims.observed import Found
from pcmklog.incidents.downtime import measure_downtime
from pcmklog.incidents.grades import is_symptom, states_reason
from pcmklog.incidents.impact import describe_effect, get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.leads.wording import describe_subject
from pcmklog.incidents.main_cause import is_caused_by_change, name_main_cause
from pcmklog.incidents.outage_sentences import describe_harm, format_downtime, format_outage_length
from pcmklog.incidents.sentences import capitalize_clause, describe_claim
from pcmklog.incidents.story.entry import (
    CameBack,
    Consequences,
    LastStart,
    MovedBack,
    NodeLeft,
    Recovered,
    StoryEntry,
    WentDown,
)
from pcmklog.model import Finding
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.resources.tables import NO_WRITES
from pcmklog.store import Row
from pcmklog.words import clock, full_stop, list_first, times

MAX_NAMES, MAX_SERVICES = 6, 3


def describe_entry(entry: StoryEntry) -> str:  # noqa: C901, PLR0911 - one case for each kind
    """Return what an entry says; its time, node and source stand beside it."""
    match subject := entry.subject:
        case LastStart():
            return f"{subject.service} was {subject.role}, and ran until this incident."
        case WentDown():
            return _describe_begin(subject)
        case CameBack():
            return _describe_end(subject)
        case MovedBack(row):
            move = f"{row.resource} moved back from {row.source} to {row.target}"
            return f"{move}, which interrupted it for {format_outage_length(row)}."
        case NodeLeft():
            what = f"The cluster software was {'stopped' if subject.is_complete else 'being stopped'} on {subject.node}"
            return f"{what}; {subject.order.text}" if subject.order else f"{what}."
        case Recovered():
            return "The cluster had recovered."
        case Consequences():
            return _describe_consequences(subject.findings)
        case Found(omits_quote=True) if subject.finding.lead:
            return subject.finding.lead
        case KnownProblem(role="candidate"):
            return f"Not proven, but a known problem matches: {describe_claim(subject)}"
        case Claim():
            return capitalize_clause(describe_claim(subject))
        case _:
            return describe_subject(subject)


def _describe_begin(down: WentDown) -> str:
    what = {"promoted": "lost the promoted instance", NO_WRITES: "stopped completing writes"}.get(
        down.role, "may have gone down" if down.is_doubted else "went down"
    )
    if down.earliest is None:
        when = f" at {clock(down.latest)} or earlier"
    elif down.is_estimate:
        when = f" between {clock(down.earliest)} and {clock(down.latest)}"
    else:
        when = ""
    return f"{list_first(down.services, MAX_NAMES)} {what}{when}."


def _describe_end(back: CameBack) -> str:
    verb = "was" if len(back.services) == 1 else "were"
    state = {"promoted": "promoted", NO_WRITES: "completing writes"}.get(back.role, "running")
    return f"{list_first(back.services, MAX_NAMES)} {verb} {'' if back.is_seen else 'found '}{state} again."


def _describe_consequences(findings: tuple[Finding, ...]) -> str:
    by_code: dict[str, list[Finding]] = {}
    for finding in findings:
        by_code.setdefault(finding.code, []).append(finding)
    return " ".join(full_stop(_describe_alike(alike)) for alike in by_code.values())


def _describe_alike(findings: list[Finding]) -> str:
    first, *others = findings
    nodes = [*dict.fromkeys(one.node for one in others if one.node and one.node != first.node)]
    where = f", also on {list_first(nodes, MAX_NAMES)}" if nodes else ""
    return f"{first.title.rstrip('.')} ({times(len(findings))}{where})" if others else first.title


def summarize_harm(report: IncidentReport, *repeats: IncidentReport) -> str:
    """Return what happened in an incident and its repeats in a few words, for a table."""
    outages = (claim for one in (report, *repeats) for claim in one.outages)
    down = "; ".join(_summarize_outages(claim.outage for claim in outages if claim.is_of_fault))
    headline = next(one for one in report.findings if one.id == report.incident.headline)
    if down and headline.resources:  # it is about one of them
        return down
    fault = _summarize_finding(headline) if repeats else (headline.lead or headline.title).rstrip(".")
    return "; ".join(filter(None, (fault, down)))


def name_harm(report: IncidentReport, *repeats: IncidentReport) -> str:
    """Return the services that were down in the fewest words, or else the fault."""
    rows = [claim.outage for one in (report, *repeats) for claim in one.outages if claim.is_of_fault]
    rows = [row for row in rows if row.role == "started"] or rows
    if not rows:
        return _summarize_finding(_name_all_daemons(_find_first_symptom(report), report))
    names = [*dict.fromkeys(row.resource for row in rows)]
    state = "unable to write" if rows[0].cause == NO_WRITES else "down" if rows[0].role == "started" else "not promoted"
    doubt = "possibly " if all(row.sign == "silence" or row.is_partial for row in rows) else ""
    return f"{', '.join(names) if len(names) < MAX_SERVICES else f'{len(names)} services'} {doubt}{state}"


def _name_all_daemons(first: Finding, report: IncidentReport) -> Finding:
    """Return a finding with each daemon of its node that failed in the same way, and not as a result."""
    alike = (f for f in report.findings if (f.code, f.node) == (first.code, first.node) and not f.caused_by)
    names = dict.fromkeys(f.daemon for f in sorted(alike, key=lambda finding: finding.at or 0.0) if f.daemon)
    return replace(first, daemon=", then ".join(names)) if first.daemon in names else first


def _find_first_symptom(report: IncidentReport) -> Finding:
    """Return the first failure, unless that is the cause, which a row names beside the gravest finding."""
    first = report.first_failure
    return first.finding if first and is_symptom(first.finding) else report.headline.finding


def name_harm_and_length(report: IncidentReport, *repeats: IncidentReport) -> str:
    """Return the harm in the words and figures of the headline; repeats have their number, and their sum."""
    reports = report, *repeats
    if not repeats and (harm := describe_harm(report.main_outages, report.state)):
        return harm.removesuffix(".")
    rows = [claim.outage for one in reports for claim in one.outages if claim.is_of_fault]
    harm, remarks = name_harm(*reports), [f"{len(reports)} incidents"] if repeats else []
    if len(rows) == 1 and rows[0].ended is not None:
        harm += f" for {format_outage_length(rows[0])}"
    elif all(row.ended is not None for row in rows) and (length := measure_downtime(rows)):
        harm += f" for {format_downtime(*length)} in all"
    if any(one.incident.recovery.fact.answer == "no" for one in reports):
        remarks.append("still open")
    return f"{harm} ({', '.join(remarks)})" if remarks else harm


def _summarize_outages(outages: Iterable[Row]) -> Iterator[str]:
    """Yield which services were down, which had no promoted instance, and which may have run on other nodes."""
    services: dict[str, dict[str, None]] = {}
    for row in outages:
        whole = "without a promoted instance" if row.role == "promoted" else "down"
        whole = "unable to write" if row.cause == NO_WRITES else whole
        whole = f"possibly {whole}" if row.sign == "silence" else whole
        services.setdefault(f"down on {row.source}" if row.is_partial else whole, {})[row.resource] = None
    for state, names in services.items():
        yield f"{list_first([*names], MAX_SERVICES)} {'was' if len(names) == 1 else 'were'} {state}"


def _summarize_finding(finding: Finding) -> str:
    if not get_impact(finding.code).text:  # the name of its rule need not fit its variant
        return (finding.lead or finding.title).rstrip(".")
    about = [*finding.resources[:MAX_SERVICES], *filter(None, [finding.daemon])]
    text = describe_effect([replace(finding, at=None, until=None)])
    return f"{text} ({', '.join(about)})" if about else text


def summarize_cause(report: IncidentReport) -> str:  # noqa: PLR0911 - one case for each answer
    """Return the cause of an incident in a few words, for a table; a view shortens a long quote."""
    is_root_cause = report.grade == "cause" and report.root.code not in load_graph().seldom
    match cause := report.main_cause:
        case None if report.root.variant in load_graph().deliberate:
            return "requested by hand"
        case None if report.diagnosis is None and (is_symptom(report.root) or not is_root_cause):
            return "not examined"
        case None if stated := next(filter(states_reason, (report.root, report.headline.finding)), None):
            return stated.quote
        case None if not is_symptom(report.root) and (is_root_cause or report.root is report.headline.finding):
            return _summarize_finding(report.root)
        case None:
            return "not in the logs" if report.diagnosis and report.diagnosis.nothing_found else "not determined"
        case Found():
            return _summarize_finding(cause.finding)
        case _:
            return describe_claim(cause).rstrip(".")


def name_cause_briefly(report: IncidentReport) -> str:
    """Return the cause in the fewest words; where it is open, with the fault that took the services down."""
    cause = report.main_cause
    unknown = "root cause unknown" if report.open_question == "origin" else "cause unknown"
    if cause is None and report.outages and report.grade != "cause" and not _find_first_symptom(report).resources:
        return f"{_summarize_finding(_find_first_symptom(report))}; {unknown}"
    if cause is None and report.grade != "cause":
        return unknown if report.diagnosis else "cause not examined"
    is_finding = isinstance(cause, Found) and not is_caused_by_change(report)
    return ("" if is_finding else name_main_cause(report)) or summarize_cause(report)
