"""Build the table of incidents with which a report of several begins."""

from collections.abc import Sequence
from dataclasses import fields
from math import inf
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.impact.downtime import is_lasting, measure_downtime
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import SEVERITIES, Finding
from pcmklog.report.data.postmortem.tables import select_urgent
from pcmklog.report.data.postmortem.types import Downtime, OverviewRow
from pcmklog.store import Row
from pcmklog.words import format_iso

if TYPE_CHECKING:
    from pcmklog.report.narrative.plain import PlainNarrative

MAX_ROWS = 250
NUMBER = compile_lazily(r"(?<![\w.-])\d+(?![\w-]|\.\d)")  # a time, count or pid; no part of a name or an address
COMMON_FIELDS = frozenset(Claim.__annotations__)
STATES = {"no": "open", "unknown": "unknown", "yes": "recovered"}  # by the recovery, the worst first


def build_overview(narratives: Sequence[PlainNarrative]) -> list[OverviewRow]:
    """Return a row for each cause in order of time; of too many, those that are open or gravest."""
    if len(narratives) < 2:
        return []
    repeats: dict[object, list[tuple[int, PlainNarrative]]] = {}
    for number, narrative in sorted(
        enumerate(narratives, 1), key=lambda one: one[1].case.report.incident.began or -inf
    ):
        repeats.setdefault(_identify(narrative.case.report), []).append((number, narrative))
    return select_urgent([*map(_write_row, repeats.values())], MAX_ROWS)


def sum_downtime(outages: Sequence[Row]) -> Downtime:
    """Return the length of some outages; the same time counts once."""
    length = measure_downtime(outages)
    return {
        "outages": len(outages),
        "downtime_s": length.seconds if length else None,
        "downtime_min_s": length.least if length else None,
        "downtime_max_s": length.most if length and all(row.ended or row.is_removed for row in outages) else None,
        "is_estimate": any(
            row.earliest is None or row.latest - row.earliest > SAME_MOMENT_S or not row.is_end_seen for row in outages
        ),
        "is_down": any(is_lasting(row) and not row.unseen_on for row in outages),
    }


def _write_row(repeats: Sequence[tuple[int, PlainNarrative]]) -> OverviewRow:
    reports, first = [narrative.case.report for _, narrative in repeats], repeats[0][1]
    cause = _name_open_cause(reports[0]) if first.case.cause is None else first.cause.removesuffix(".")
    answers = {report.incident.recovery.fact.answer for report in reports}
    return {
        "ids": [report.incident.id for report in reports],
        "numbers": [number for number, _ in repeats],
        "severity": max((report.incident.severity for report in reports), key=SEVERITIES.index),
        "cluster": reports[0].cluster,
        "at": format_iso(reports[0].incident.began),
        "last_at": format_iso(reports[-1].incident.began),
        "what": first.harm if repeats[1:] else first.event,
        "harm": first.harm,
        "brief": f"{first.harm} ({len(reports)} incidents)" if repeats[1:] else first.event,
        **sum_downtime([claim.outage for report in reports for claim in report.outages]),
        "cause": cause,
        "brief_cause": first.cause_heading or cause,
        "state": next(state for answer, state in STATES.items() if answer in answers),
    }


def _name_open_cause(report: IncidentReport) -> str:
    """Return why a row has no cause."""
    if report.diagnosis is None:
        return "not examined"
    return "not found" if report.diagnosis.nothing_found else "not determined"


def _identify(report: IncidentReport) -> object:
    """Return what is equal in repeats: the same cause led to the same fault."""
    faults = (one for one in report.findings if one.id in (report.incident.root, report.incident.headline))
    return report.cluster, (*map(_identify_finding, faults),), _identify_claim(report.main_cause)


def _identify_finding(finding: Finding) -> object:
    return finding.code, finding.variant, finding.node, finding.resources, finding.operation, finding.daemon


def _identify_claim(claim: AnyClaim | None) -> object:
    if claim is None:
        return None
    if claim.finding:
        return _identify_finding(claim.finding)
    values = [getattr(claim, field.name) for field in fields(claim) if field.name not in COMMON_FIELDS]
    return type(claim), claim.node, NUMBER.sub("0", repr([one for one in values if not isinstance(one, float)]))
