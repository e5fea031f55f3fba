"""Choose the few lines that a summary quotes where the cause is open.  Each needs a tie to what failed."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice
from math import inf

from pcmklog.incidents.failures.line_ties import is_of_cluster
from pcmklog.incidents.failures.subjects import load_results
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.leads.collect import Leads, find_leads
from pcmklog.incidents.leads.lead import (
    BootDiffers,
    Durations,
    FileWritten,
    LastLine,
    Lead,
    NewLine,
    UnitsChanged,
    load_lead_pattern,
)
from pcmklog.model import Finding
from pcmklog.rules.checks.setup import Trap
from pcmklog.rules.engine.suppress import explain_harmless
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.changes import HostChange
from pcmklog.state.reactions.model import Decision
from pcmklog.store import Store

MAX_KEY_LINES, MAX_FURTHER = 8, 2
MAX_OWNERS = 2  # of a change of the CIB; one with more sets a service up
SAME_ACT_S = 1.5  # between a command and the file that it writes
NEARBY = "select id, text from event where node = ? and daemon = ? and abs(ts - ?) <= 3 order by id limit 200"
SHARES = {"new": 4, "changed": 3, "differs": 2, "stands": 2}
LEAST, LEAST_UNTIED = 4.0, 6.0  # points; the second for what a person did to something else


def choose_key_lines(
    store: Store, report: IncidentReport, findings: Sequence[Finding], incidents: Sequence[Incident]
) -> list[Lead]:
    """Return the line of the first failure and the best leads that the report does not cite, in order of time."""
    if (leads := find_leads(store, report.incident, findings, incidents)) is None:
        return []
    first = report.first_failure.finding if report.first_failure else report.root
    failure = [
        Lead(first, 0.0, store.event(proof).ts if isinstance(proof, int) else first.at, first.node, proof)
        for proof in first.evidence[:1]
    ]
    told = (claim for claim in report.list_reasons() if claim.role not in ("before", "clue"))
    cited = [proof for claim in told if not claim.finding for proof in claim.evidence[:1]]
    known, sieve = {*cited, *(lead.proof for lead in failure)}, _Sieve(store, leads)
    lists = {"new": leads.new, "changed": leads.changed, "differs": leads.differs, "stands": leads.list_doubts()}
    ranked: list[tuple[int, Lead]] = []
    for name, found in lists.items():
        new = (lead for lead in found if known.isdisjoint(lead.lines if lead.proof is None else [lead.proof]))
        telling = (_drop_echoes(store, lead, report) for lead in new if sieve.is_telling(lead))
        ranked += enumerate(islice(filter(None, telling), SHARES[name]))
    ranked.sort(key=lambda pair: (pair[0], -pair[1].score))  # the best of each list, before the second of any
    return sorted(_share_room([*failure, *(lead for _, lead in ranked)]), key=lambda lead: lead.at or -inf)


def _drop_echoes(store: Store, lead: Lead, report: IncidentReport) -> Lead | None:
    """Return a burst of lines without those that are harmless or only repeat a failure; None if none is left."""
    if not isinstance(lead.subject, NewLine):
        return lead
    first, left = lead.subject.line, []
    rows = store.rows(NEARBY, first.node, first.program, first.ts) if is_of_cluster(first) else ()
    for proof in (first.proof, *lead.lines):
        if (line := report.read_line(proof)) and not load_lead_pattern("echoes").search(line.text):
            event = next((store.event(row.id) for row in rows if row.text in line.text), None)  # of whichever log
            if event is None or not explain_harmless(store, event):
                left.append(proof)
    return lead._replace(proof=left[0], lines=tuple(left[1:])) if left else None


def _share_room(ranked: Sequence[Lead]) -> Iterator[Lead]:
    """Yield the best leads, each with its first further lines, until the room is used up."""
    room = MAX_KEY_LINES
    for lead in ranked:
        if room > 0:
            further = lead.lines[: min(room - 1, MAX_FURTHER)]
            room -= 1 + len(further)
            yield lead._replace(lines=further)


class _Sieve:
    """Separates the leads that are about a failure from those that are only of its time."""

    def __init__(self, store: Store, leads: Leads) -> None:
        self._focus = focus = leads.focus
        results = (row for rows in load_results(store).by_place.values() for row in rows)
        starts = [row for row in results if row.ok and row.task == "start" and row.ts < focus.onset - 1]
        self._set_up = min((row.ts for row in starts), default=-inf)
        self._worked = max((row.ts for row in starts if row.resource in focus.resources), default=-inf)
        self._commands = [lead for lead in leads.changed if isinstance(lead.subject, Activity)]

    def is_telling(self, lead: Lead) -> bool:
        if lead.score < LEAST or lead.is_routine or (lead.at or -inf) > self._focus.last_symptom:
            return False
        if self._is_of_next_boot(lead) and not any(relation.kind == "failed" for relation in lead.relations):
            return False
        match subject := lead.subject:
            case NewLine() | LastLine():
                return self._is_telling_line(lead, subject)
            case Decision() | Durations() | Trap():  # their points are for their ties
                return True
            case BootDiffers() | UnitsChanged():  # the cluster stops its own
                return any(relation.kind == "error" for relation in lead.relations)
        return self._is_telling_change(lead)

    def _is_of_next_boot(self, lead: Lead) -> bool:
        boots = (away.booted for away in self._focus.absences if away.node == lead.node and away.booted)
        return any(self._focus.onset < at - SAME_ACT_S <= (lead.at or -inf) for at in boots)

    def _is_tied(self, lead: Lead) -> bool:
        """What a service needs is no tie to the loss of its node."""
        weak = ("word",) if self._focus.resources else ("word", "needed")
        return any(relation.kind not in weak for relation in lead.relations)

    def _is_telling_line(self, lead: Lead, subject: NewLine | LastLine) -> bool:
        line = subject.line
        if line.program == "kernel" or isinstance(subject, LastLine):
            return line.program == "kernel"
        if line.ts < self._worked and any(relation.kind in ("failed", "needed") for relation in lead.relations):
            return False  # it has started since
        if is_of_cluster(line):  # what it only notes after the failure is its reaction
            return subject.is_trouble or line.ts < self._focus.onset
        return self._is_tied(lead)

    def _is_telling_change(self, lead: Lead) -> bool:
        at = lead.at or inf
        match subject := lead.subject:
            case Change():
                is_small = max(len(subject.owners), len(subject.edits)) <= MAX_OWNERS
                return is_small or (at > self._worked and self._is_tied(lead))
            case FileWritten():
                is_typed = any(abs((other.at or -inf) - at) <= SAME_ACT_S for other in self._commands)
                return self._is_tied(lead) and at > self._set_up and not is_typed
            case HostChange() if subject.is_session:
                return False
            case Activity() if subject.kind == "command" and not lead.relations:
                return lead.score >= LEAST_UNTIED
        return self._is_tied(lead)
