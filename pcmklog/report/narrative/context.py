"""What the parts of one narrative share: the incident, its outages in groups, its cause and its first failure."""

from dataclasses import dataclass, field
from functools import cached_property
from math import inf

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import ORDER_STEP_S, ROUNDING_S, SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.grades import is_symptom, reports_reason
from pcmklog.incidents.claims.observed import Found, ServiceDown, ServiceEndState
from pcmklog.incidents.findings.tables import NOT_DONE, find_failed_refencings, get_time_of_effect, load_finding_roles
from pcmklog.incidents.grouping.cited_events import cite_finding
from pcmklog.incidents.grouping.selection import Selection
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.files.excerpts import is_excerpt, is_short_copy
from pcmklog.model import Evidence, Finding
from pcmklog.report.narrative.clauses.outages import is_role_within_group
from pcmklog.report.narrative.types import Violation
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.engine.causes import list_ancestors, load_graph, says_why
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.state.fencing.requests import list_spared_nodes
from pcmklog.state.resources.tables import Outage
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry
from pcmklog.words import natural

FENCING_RULES = "FEN"  # how their codes begin
LOG_ENDS_S = 5.0  # by which the logs of the nodes of a bundle usually end apart
UNSTAMPED_AFTER_STAMP = """
select 1 as one from event e join event earlier on earlier.source = e.source and earlier.line < e.line
where e.id = ? and e.digits < 0 and earlier.digits >= 0 and earlier.ts = e.ts limit 1
"""
STATE_SUBJECTS = ("node", "resource", "unit")  # of status output


@dataclass(frozen=True)
class IncidentContext:
    """An incident together with the store of its cluster."""

    store: Store
    report: IncidentReport
    has_timeline: bool = True  # it needs several queries, so very many incidents do without
    violations: list[Violation] = field(default_factory=list, compare=False)  # `laws.py` adds them

    @cached_property
    def is_excerpt(self) -> bool:
        """Whether the input is a few lines that somebody chose."""
        return is_excerpt(self.store)

    @cached_property
    def is_copied(self) -> bool:
        """Whether the input is a short copy in loose files, so that any line may be missing."""
        return is_short_copy(self.store)

    @cached_property
    def logs_end(self) -> float | None:
        """When the logs end."""
        return find_coverage(self.store).find_end()

    @cached_property
    def main_outages(self) -> list[ServiceDown]:
        """The outages that the fault led to, without a promoted role that only went along with its group."""
        claims = [claim for claim in self.report.main_outages if claim.is_of_fault]
        return [
            claim for claim in claims if not any(is_role_within_group(claim.outage, other.outage) for other in claims)
        ]

    def is_still_down(self, outage: Outage) -> bool:
        """Return whether an outage is known to last until the end of the logs."""
        if not shows_final_state(self.store):
            return False
        states = (state for state in self.report.state if isinstance(state, ServiceEndState))
        down = {name for state in states if state.place.state in ("down", "unpromoted") for name in state.resources}
        return outage.ended is None and not outage.is_removed and not down.isdisjoint(outage.resources)

    @cached_property
    def fencings(self) -> list[Finding]:
        """The findings about nodes that the cluster fenced, or was about to fence."""
        return sorted(self.select_findings(load_graph().fencings), key=lambda finding: unknown_first(finding.at))

    @cached_property
    def selection(self) -> Selection:
        """What the timeline and the chart of the incident show."""
        return Selection(self.store, self.report)

    @property
    def entries(self) -> list[Entry]:
        """The entries of the timeline that the incident shows."""
        return self.selection.entries

    def date_finding(self, finding: Finding) -> float | None:
        """Return the time of a finding as its row in the timeline has it."""
        at = self.locate_event(finding)[0]
        if at is None or not self.has_timeline:
            return at
        rows = (shown.folded.entry for shown in self.selection.rows if finding in shown.findings)
        own_rows = (entry for entry in rows if finding.node is None or entry.node in (None, finding.node))
        return next((entry.ts for entry in own_rows if abs(entry.ts - at) <= SAME_MOMENT_S), at)

    def has_borrowed_time(self, finding: Finding) -> bool:
        """Return whether the lines of a finding in an excerpt have no timestamp, and are dated by an earlier line."""
        events = [proof for proof in finding.evidence if isinstance(proof, int)]
        if not self.is_excerpt or not events:
            return False
        return self.store.one(UNSTAMPED_AFTER_STAMP, events[0]) is not None

    @cached_property
    def harm_ended(self) -> float | None:
        """When the last outage or failure of the incident was over; None if that is not known."""
        incident = self.report.incident
        ends = [claim.outage.ended for claim in self.report.outages]
        if incident.is_open or None in ends:
            return None
        return max(filter(None, (*ends, incident.ended, incident.recovered)), default=None)

    @cached_property
    def fencing_entries(self) -> list[Entry]:
        """The entries that show its fencing operations.  The period can also hold the fencing of another incident."""
        own = {finding.node for finding in self.fencings} | {away.node for away in self.report.incident.absences}
        own.update(row.source for row in self.report.incident.outages if row.sign == "fencing")
        return [entry for entry in self.entries if entry.is_fencing and entry.node in own] if own else []

    @cached_property
    def fencing_operations(self) -> list[str]:
        """The node of each fencing operation."""
        shown = [entry.node for entry in self.fencing_entries if entry.node]
        # Status output and lines without a timestamp can report a fencing too, but they give no entry.
        reported = (finding.node for finding in self.fencings if finding.variant not in NOT_DONE)
        return [*shown, *(node for node in reported if node and node not in shown)]

    @cached_property
    def fenced(self) -> list[str]:
        """The nodes that were fenced."""
        return sorted(set(self.fencing_operations), key=natural)

    @cached_property
    def is_fencing_idle(self) -> bool:
        """Whether the fencing operations reported success, although their devices were set to do nothing."""
        return bool(self.fenced) and list_spared_nodes(self.store).issuperset(self.fenced)

    @cached_property
    def failed_refencings(self) -> dict[str, Finding]:
        """By node, the fencing operation that failed after the node's last successful one."""
        return find_failed_refencings(self.report.findings)

    def select_findings(self, codes: tuple[str, ...] | list[str] | frozenset[str]) -> list[Finding]:
        """Return the findings of the incident that have one of some codes."""
        return [finding for finding in self.report.findings if finding.code in codes]

    @cached_property
    def path(self) -> list[Finding]:
        """The findings that led from the root to the most severe one, including both."""
        headline = self.report.headline.finding
        by_id = {finding.id: finding for finding in self.report.findings}
        return [*reversed([*list_ancestors(headline, by_id)]), headline]

    def locate_event(self, finding: Finding) -> tuple[float | None, Evidence | None]:
        """Return when a finding showed in the logs, and the line of that moment.

        A wait or a hang is dated by its beginning, but shows only in a later line, and not before what blocked it.
        """
        at = get_time_of_effect(finding)
        ids = [proof for proof in finding.evidence[:MAX_EVIDENCE] if isinstance(proof, int)]
        times = {key: event.ts for key, event in self.store.known(set(ids)).items() if event.ts is not None}
        proof = next(iter(finding.evidence), None)
        if at is not None:
            causes = (one for one in self.report.findings if one.id in finding.caused_by and one.operation)
            blocked = max((one.at for one in causes if one.at and finding.code in load_graph().lasting), default=at)
            wanted = max(at, blocked)
            near = [key for key in ids if key in times and abs(times[key] - wanted) <= ROUNDING_S]
            if near and (finding.code not in load_graph().lasting or wanted > at):
                proof, at = near[0], wanted + (ORDER_STEP_S if wanted > at else 0.0)
            elif isinstance(proof, int) and times.get(proof, at) > at + ROUNDING_S:
                at = times[proof]
        return at, None if proof is None else self.report.read_line(proof)

    @cached_property
    def first_failure(self) -> Finding:
        """The earliest failure on that path."""
        first = self.report.first_failure
        return first.finding if first else self.path[0]

    @property
    def is_caused_by_fencing(self) -> bool:
        """Whether the root cause is a fencing operation, such as two nodes that fenced each other."""
        return self.cause is not None and self.cause.family in load_finding_roles()["fencing_causes"]

    @cached_property
    def cause(self) -> AnyClaim | None:
        """The root cause, if it is established.  An error that only gives a reason for a failure is not one."""
        report = self.report
        cause = report.main_cause
        if cause is None and report.grade == "cause":
            gives_no_reason = is_symptom(report.root) and not reports_reason(report.root)
            root = None if gives_no_reason else cite_finding(report.root)
            cause = next(iter(report.select_graded("cause")), root)
        return None if isinstance(cause, Found) and _only_names_failure(cause.finding) else cause


def _only_names_failure(finding: Finding) -> bool:
    """Return whether a finding is unexplained, or is only a failed operation with the error that it reported."""
    is_result = bool(finding.operation) and is_symptom(finding) and not says_why(finding)
    return is_result or finding.variant in load_finding_roles()["unexplained"]


@once
def shows_final_state(store: Store) -> bool:
    """Return whether the input can show that something has not recovered.

    An excerpt ends wherever its author stopped copying, so only status output or a CIB can show that there.
    """
    if not is_excerpt(store) or read_final_state(store).placement is not None:
        return True
    return any(fact.subject in STATE_SUBJECTS for fact in list_status_facts(store))


def lasts_to_end(store: Store, finding: Finding) -> bool:
    """Return whether the logs end before they could show that the state of a finding is over."""
    end = find_coverage(store).find_end()
    return end is not None and end - coalesce(finding.until, -inf) <= LOG_ENDS_S
