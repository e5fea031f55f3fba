"""List the events that the diagnosis of an incident cites, and match them with the entries of the timeline."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Literal, NamedTuple

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import NOT_RULED_OUT, EffectStands, ParameterChanged
from pcmklog.incidents.claims.observed import CommandRun, Found, PacemakerStarted, ShutdownRequested
from pcmklog.incidents.finding_roles import load_finding_roles
from pcmklog.incidents.grades import ACTS
from pcmklog.incidents.impact import get_time_of_effect
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.since_success.value import RankedChange
from pcmklog.model import Finding
from pcmklog.rules.engine.causes import is_setting, list_ancestors
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.timeline.entry import Entry, Proof, load_kinds

Role = Literal["trigger", "exposure", "cause", "worse", "repair", "change", "fault"]
"""The part of an event in an incident.  A "change" is linked to the failure, but is not proven to be its cause."""

MAX_MILESTONES = 20  # findings; the timeline has its own entries for nearly all of them
SAME_ACT_S = 2.0
PACEMAKER_KINDS: dict[type, str] = {PacemakerStarted: "software-started", ShutdownRequested: "software-stopping"}


class CitedEvent(NamedTuple):
    """Something that happened at a time, and that the incident's chain of causes rests on."""

    at: float
    node: str | None
    role: Role
    subject: AnyClaim | RankedChange
    proofs: tuple[Proof, ...]

    @property
    def is_act(self) -> bool:
        """Whether somebody did it, so that a command or a change of the same moment is the same event."""
        return isinstance(self.subject, (*ACTS, EffectStands, ParameterChanged, RankedChange))

    @property
    def is_of_cause(self) -> bool:
        """Whether it needs a row even if it is routine, or lies outside the period of the incident."""
        return self.role != "fault"


def list_cited_events(report: IncidentReport) -> list[CitedEvent]:
    """Return the events of the trigger, the cause and the repair, the leading change, and the main failures."""
    events = []
    for role, claim in _list_claims(report):
        proofs = claim.evidence
        if isinstance(claim, Found):
            proofs = (*proofs, *claim.finding.evidence[:MAX_EVIDENCE])
        is_state = isinstance(claim, Found) and is_setting(claim.finding)
        if claim.at is not None and not is_state:
            events.append(CitedEvent(claim.at, claim.node, role, claim, tuple(dict.fromkeys(proofs))))
    change = find_linked_change(report)
    if change and change.at is not None:
        events.append(CitedEvent(change.at, change.node, "change", change, (change.proof,)))
    return events


def _list_claims(report: IncidentReport) -> Iterator[tuple[Role, AnyClaim]]:
    failures, causes = report.select_graded("failure"), report.select_graded("cause")
    for claim in report.cause:
        if claim in failures:
            yield "fault", claim
        elif _is_linked(claim) and (claim.role == "cause" or claim in causes):
            yield "cause", claim
    yield from (("trigger", claim) for claim in report.first_triggers if _is_linked(claim))
    yield from (("exposure", claim) for claim in report.exposures if _is_linked(claim))
    # An operation that failed in an earlier incident left the fail count or the ban behind that mattered in this one.
    earlier = (claim for claim in report.related if claim.finding.id in report.incident.follows)
    yield from (("exposure", claim) for claim in earlier if claim.finding.operation)
    yield from (("worse", claim) for claim in report.worse if _is_linked(claim))
    yield from (("repair", claim) for claim in report.repairs)
    headline = report.headline.finding
    ancestors = list_ancestors(headline, {finding.id: finding for finding in report.findings})
    milestones = [finding for finding in report.findings if finding.code in load_finding_roles()["milestones"]]
    main_findings = (
        report.root,
        *ancestors,
        headline,
        report.prolonging,
        *report.main_facts,
        *milestones[:MAX_MILESTONES],
    )
    for finding in {finding.id: finding for finding in main_findings if finding}.values():
        is_cause = finding is report.root and report.grade == "cause" and report.main_cause is None
        yield "cause" if is_cause else "fault", cite_finding(finding)


def cite_finding(finding: Finding) -> Found:
    """Return the claim of a finding, for one that no part of the report has."""
    proof = next(iter(finding.evidence), None)
    return Found(finding=finding, **cite("logged", proof, get_time_of_effect(finding), finding.node))


def _is_linked(claim: AnyClaim) -> bool:
    """Return whether a claim is more than a possibility or a coincidence."""
    return claim.family != NOT_RULED_OUT and claim.basis != "same time"


def find_linked_change(report: IncidentReport) -> RankedChange | None:
    """Return the most relevant change since the last success, if it has a strong link to the failure.

    Next to an established cause, any shared object is enough.
    """
    changes = report.since_success.changes if report.since_success else ()
    if changes and (changes[0].strength == "strong" or (changes[0].is_linked and report.grade == "cause")):
        return changes[0]
    return None


def is_same_event(event: CitedEvent, entry: Entry) -> bool:
    """Return whether an entry shows a cited event."""
    subject, kind = event.subject, load_kinds()[entry.kind]
    if any(proof in entry.proofs for proof in event.proofs[:1]):
        return True
    shares_line = not set(event.proofs).isdisjoint(entry.proofs)
    is_same_moment = abs(entry.ts - event.at) <= SAME_ACT_S
    is_on_node = event.node in (None, entry.node, entry.details.peer, *entry.details.nodes)
    if (
        isinstance(subject, Found)
        and not subject.finding.operation
        and (event.role == "cause" or subject.finding.daemon)
    ):
        return False  # it says more than the failure of that moment, for example that a daemon could not be executed
    if isinstance(subject, Found):
        # The finding that a service ran twice cites the loss of a node, but is another event.
        is_same_subject = bool(subject.finding.resources) == (kind.subject == "service")
        is_same_fault = kind.is_fault and is_same_moment and is_on_node
        return (is_same_subject or kind.subject == "fencing") and (shares_line or is_same_fault)
    return shares_line or (is_same_moment and _is_same_act(event, entry, is_on_node=is_on_node))


def _is_same_act(event: CitedEvent, entry: Entry, *, is_on_node: bool) -> bool:
    """Return whether an entry of the same moment shows what somebody or Pacemaker did, although from another line."""
    subject, command = event.subject, entry.details.command
    if isinstance(subject, CommandRun):  # somebody may type two commands within a second
        return is_on_node and bool(command) and subject.quote.endswith(command)
    if event.is_act:  # every node logs a change of the CIB
        return load_kinds()[entry.kind].subject == "administration" and (is_on_node or not command)
    return is_on_node and (entry.kind, entry.details.program) == (PACEMAKER_KINDS.get(type(subject)), "Pacemaker")
