"""Choose the few lines that a summary quotes where the cause is open.  Each needs a tie to what failed."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import islice
from math import inf

from pcmklog.incidents.comparisons.collect import Leads, find_leads
from pcmklog.incidents.comparisons.lead import (
    BootDiffers,
    Durations,
    FileWritten,
    LastLine,
    Lead,
    LinesDiffer,
    NewLine,
    UnitsChanged,
    load_lead_pattern,
    load_lead_table,
)
from pcmklog.incidents.failures.agent_lines import is_of_agent, read_meaning
from pcmklog.incidents.failures.line_ties import is_of_cluster
from pcmklog.incidents.failures.subjects import load_results
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Finding
from pcmklog.parsers.software.facts import find_software
from pcmklog.rules.checks.setup import Trap
from pcmklog.rules.engine.causes import load_graph
from pcmklog.rules.engine.suppress import explain_harmless
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.changes import HostChange
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.reactions.model import Decision
from pcmklog.state.resources.failures import find_failures
from pcmklog.store import Store

MAX_KEY_LINES, MAX_FURTHER = 8, 2
MAX_OWNERS = 2  # of a change of the CIB; one with more sets a service up
SET_UP_S = 15.0  # from that to a failure of its first start
SAME_ACT_S = 1.5  # between a command and the file that it writes
SAME_EVENT = "select id from event where node = ? and abs(ts - ?) <= 1 and contains(text, ?) order by id limit 1"
SHARES = {"programs": 5, "agent": 2, "cluster": 2, "changed": 3, "differs": 2, "stands": 2}
LEAST, LEAST_UNTIED = 4.0, 4.5  # points; the second for what a person did to something else


def choose_key_lines(
    store: Store, report: IncidentReport, findings: Sequence[Finding], incidents: Sequence[Incident]
) -> list[Lead]:
    """Return the line of the first failure and the best leads that the report does not cite, in order of time."""
    is_requested = report.root.variant in load_graph().deliberate
    if is_requested or (leads := find_leads(store, report.incident, findings, incidents)) is None:
        return []
    first = report.first_failure.finding if report.first_failure else report.root
    failure = [
        Lead(first, 0.0, store.event(proof).ts if isinstance(proof, int) else None, first.node, proof)
        for proof in first.evidence[:1]
    ]
    known = {*_list_cited(report), *(lead.proof for lead in failure)}
    until = (first.at or inf) + SAME_ACT_S if report.grade == "cause" else inf  # the rest is explained
    ranked: list[tuple[int, Lead]] = []
    for name, found in _list_candidates(store, leads).items():
        new = (lead for lead in found if lead.proof not in known and (lead.at or -inf) <= until)
        ranked += enumerate(islice((lead for lead in new if not _is_echo(store, lead)), SHARES[name]))
    if report.grade == "cause" and all(_is_of_cluster(lead) for _, lead in ranked):
        return []
    ranked.sort(key=lambda pair: (pair[0], -pair[1].score))  # the best of each list, before the second of any
    return sorted(_share_room([*failure, *(lead for _, lead in ranked)]), key=lambda lead: lead.at or -inf)


def _list_cited(report: IncidentReport) -> list[object]:
    """Return the first piece of evidence of each reason that the report states without a finding."""
    reasons = (claim for claim in report.list_reasons() if claim.role not in ("before", "clue"))
    return [proof for claim in reasons if not claim.finding for proof in claim.evidence[:1]]


def _list_candidates(store: Store, leads: Leads) -> dict[str, Iterable[Lead]]:
    """Return the relevant leads under the names that `SHARES` uses."""
    sieve = _Sieve(store, leads)
    lines = [line for lead in leads.new if sieve.is_telling(lead) for line in _split_burst(lead)]
    lines = [line for line in lines if not sieve.is_routine_of_peer(line)]
    return {
        "programs": (lead for lead in lines if not _is_of_cluster(lead)),
        "agent": _list_last_words(store, leads, {lead.proof for lead in lines}),
        "cluster": (lead for lead in lines if _is_of_cluster(lead)),
        "changed": filter(sieve.is_telling, leads.changed),
        "differs": filter(sieve.is_telling, leads.differs),
        "stands": filter(sieve.is_telling, leads.list_doubts()),
    }


def _list_last_words(store: Store, leads: Leads, known: Collection[object]) -> Iterator[Lead]:
    """Yield what an agent logged last before its operation timed out, however usual that is."""
    for failure in (own for own in find_failures(store) if own.timed_out and own.rsc in leads.focus.resources):
        if failure.ts and failure.timeout_s and leads.focus.onset <= failure.ts <= leads.focus.last_symptom:
            lines = read_lines(store, failure.node, failure.ts - failure.timeout_s - 1, failure.ts - 1)
            own = (line for line in reversed(lines) if line.program.endswith(f"({failure.rsc})"))
            yield from (
                Lead(NewLine(line), LEAST, line.ts, line.node, line.proof) for line in own if line.proof not in known
            )
            return


def _split_burst(lead: Lead) -> list[Lead]:
    """Return a lead for each record of a burst, so that each has its own time."""
    others = {proof for other in lead.burst for proof in (other.proof, *other.lines)}
    return [lead._replace(lines=tuple(proof for proof in lead.lines if proof not in others)), *lead.burst]


def _is_of_cluster(lead: Lead) -> bool:
    return isinstance(lead.subject, NewLine) and is_of_cluster(lead.subject.line)


def _is_echo(store: Store, lead: Lead) -> bool:
    """Return whether a lead is harmless, or only repeats a failure."""
    if not isinstance(lead.subject, NewLine):
        return isinstance(lead.subject, Trap) and lead.sort in load_lead_table()["echoing_checks"]
    line = lead.subject.line
    if load_lead_pattern("echoes").search(f"{line.program}: {line.message}"):
        return True
    if is_of_agent(line.program):
        meaning = read_meaning(find_software(line.program.partition("(")[0]), line.message)
        return meaning is not None and meaning.means == "noise"
    rows = store.rows(SAME_EVENT, line.node, line.ts, line.message) if is_of_cluster(line) else ()
    return any(explain_harmless(store, store.event(row.id)) for row in rows)


def _share_room(ranked: Sequence[Lead]) -> Iterator[Lead]:
    """Yield the best leads, each with its first further lines, until the room is used up."""
    room = MAX_KEY_LINES
    for lead in ranked:
        if room > 0:
            further = lead.lines[: min(room - 1, MAX_FURTHER)]
            room -= len(further) + (not isinstance(lead.subject, LinesDiffer))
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
        is_own = self._is_of_operation(lead) or (_is_of_cluster(lead) and not self._focus.resources)
        if (lead.score < LEAST and not is_own) or lead.is_routine or (lead.at or -inf) > self._focus.last_symptom:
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

    def _is_of_operation(self, lead: Lead) -> bool:
        """Return whether the failed service or its agent logged a line while the operation ran."""
        is_own = isinstance(lead.subject, NewLine) and any(relation.kind == "failed" for relation in lead.relations)
        spans = ((own.began - 1, own.until) for own in self._focus.subjects if own.finding.node == lead.node)
        return is_own and any(since <= (lead.at or -inf) <= until for since, until in spans)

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
        if lead.other_nodes and lead.times > 1 and self._focus.was_well((lead.first or inf) + SET_UP_S):
            return False  # all nodes had it before
        if is_of_agent(line.program) and line.ts > self._focus.moments[-1].at:
            return False  # of the recovery
        if is_of_cluster(line):  # what it only notes after the failure is its reaction
            return subject.is_trouble or line.ts < self._focus.onset
        return self._is_tied(lead)

    def is_routine_of_peer(self, lead: Lead) -> bool:
        """Return whether a line reports no trouble, and is from a node on which the resource did not fail."""
        subject = lead.subject
        if not isinstance(subject, NewLine) or subject.line.program == "kernel" or is_of_cluster(subject.line):
            return False
        failed_on = {finding.node for finding in self._focus.findings if finding.node}
        is_elsewhere = bool(failed_on) and subject.line.node not in failed_on
        return bool(self._focus.resources) and is_elsewhere and not subject.is_trouble

    def _is_telling_change(self, lead: Lead) -> bool:
        at = lead.at or inf
        match subject := lead.subject:
            case Change() if not self._focus.resources:  # few changes of the CIB bear on the stack
                return self._is_tied(lead) and at > self._set_up and len(subject.edits) <= MAX_OWNERS
            case Change():
                is_small = max(len(subject.owners), len(subject.edits)) <= MAX_OWNERS
                return is_small or (at > max(self._worked, self._focus.onset - SET_UP_S) and self._is_tied(lead))
            case FileWritten():
                is_typed = any(abs((other.at or -inf) - at) <= SAME_ACT_S for other in self._commands)
                return self._is_tied(lead) and at > self._set_up and not is_typed
            case HostChange() if subject.is_session:
                return False
            case Activity() if subject.kind == "command" and not lead.relations:
                return lead.score >= LEAST_UNTIED
        return self._is_tied(lead)
