"""List the events that the diagnosis of an incident cites, and match them with the entries of the timeline."""

from collections.abc import Iterator
from typing import Literal, NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import NOT_RULED_OUT, EffectStands, ParameterChanged, is_divergence
from pcmklog.incidents.claims.grades import ACTS
from pcmklog.incidents.claims.observed import CommandRun, Found, PacemakerStarted, ShutdownRequested
from pcmklog.incidents.comparisons.lead import Lead
from pcmklog.incidents.findings.tables import get_time_of_effect, load_finding_roles
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Finding
from pcmklog.rules.engine.causes import is_setting, list_ancestors
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.timeline.entry import Entry, Proof, load_kinds

Role = Literal["trigger", "exposure", "cause", "worse", "repair", "change", "fault"]
"""The part of an event in an incident.  A "change" is linked to the failure, but is not proven to be its cause."""

MAX_MILESTONES = 20  # findings; the timeline has its own entries for nearly all of them
PACEMAKER_KINDS: dict[type, str] = {PacemakerStarted: "software-started", ShutdownRequested: "software-stopping"}


class CitedEvent(NamedTuple):
    """Something that happened at a time, and that the incident's chain of causes rests on."""

    at: float
    node: str | None
    role: Role
    subject: AnyClaim | Lead
    proofs: tuple[Proof, ...]

    @property
    def is_act(self) -> bool:
        """Whether somebody did it, so that a command or a change of the same moment is the same event."""
        return isinstance(self.subject, (*ACTS, EffectStands, ParameterChanged, Lead))

    @property
    def is_omission(self) -> bool:
        """Whether it is a finding that something did not happen.  Its lines show only what happened instead."""
        return isinstance(self.subject, Found) and is_omission(self.subject.finding)

    @property
    def is_of_cause(self) -> bool:
        """Whether it needs a row even if it is routine, or lies outside the period of the incident."""
        return self.role != "fault"


def is_inferred(finding: Finding) -> bool:
    """Return whether the lines of a finding support it, but do not state it."""
    return finding.code in load_finding_roles()["inferred"] and not finding.is_of_line


def is_omission(finding: Finding) -> bool:
    """Return whether a finding says that a step of a startup or shutdown did not happen."""
    return is_inferred(finding) and finding.code not in load_finding_roles()["implied"]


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
    change = report.comparison.leading_change if report.comparison else None
    if change and change.at is not None and change.proof is not None:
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
    yield from (("change", claim) for claim in _list_suspected_acts(report)[:1])
    yield from _list_main_findings(report)


def _list_suspected_acts(report: IncidentReport) -> list[AnyClaim]:
    """Return what was done that may be the cause, if none is established."""
    suspects = report.select_graded("suspect") if report.grade != "cause" else []
    return [claim for claim in suspects if isinstance(claim, ACTS) and claim.role == "candidate" and _is_linked(claim)]


def _list_main_findings(report: IncidentReport) -> Iterator[tuple[Role, AnyClaim]]:
    """Yield the findings from the root to the most severe one, and the milestones next to that chain."""
    headline = report.headline.finding
    ancestors = list_ancestors(headline, {finding.id: finding for finding in report.findings})
    milestones = [finding for finding in report.findings if _is_milestone(finding)]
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


def _is_milestone(finding: Finding) -> bool:
    return finding.code in load_finding_roles()["milestones"] or (is_omission(finding) and finding.severity != "info")


def cite_finding(finding: Finding) -> Found:
    """Return the claim of a finding, for one that no part of the report has."""
    proof = next(iter(finding.evidence), None)
    return Found(finding=finding, **cite("logged", proof, get_time_of_effect(finding), finding.node))


def _is_linked(claim: AnyClaim) -> bool:
    """Return whether a claim is more than a possibility or a coincidence."""
    return claim.family != NOT_RULED_OUT and claim.basis != "same time"


def is_same_event(event: CitedEvent, entry: Entry) -> bool:
    """Return whether an entry shows a cited event."""
    if event.is_omission and not load_kinds()[entry.kind].is_fault:
        return False  # the finding cites the boot or the start after which something failed to happen
    if isinstance(event.subject, Found) and entry.kind == "service-started":
        return False  # the finding says more, for example that the service now ran twice
    if any(proof in entry.proofs for proof in event.proofs[:1]):
        return True
    if isinstance(event.subject, Found):
        return _is_same_fault(event, event.subject.finding, entry)
    if not isinstance(event.subject, Lead) and is_divergence(event.subject) and entry.kind == "command":
        return False  # its first line shows what went wrong, and the command only led up to that
    is_same_moment = abs(entry.ts - event.at) <= SAME_MOMENT_S
    shares_line = not set(event.proofs).isdisjoint(entry.proofs)
    return shares_line or (is_same_moment and _is_same_act(event, entry, is_on_node=_is_on_node(event, entry)))


def _is_on_node(event: CitedEvent, entry: Entry) -> bool:
    return event.node in (None, entry.node, entry.details.peer, *entry.details.nodes)


def _is_same_fault(event: CitedEvent, finding: Finding, entry: Entry) -> bool:
    """Return whether an entry shows what a finding says, although it does not cite the finding's first line."""
    kind = load_kinds()[entry.kind]
    shares_line = not set(event.proofs).isdisjoint(entry.proofs)
    if finding.code in load_finding_roles()["daemon_ends"]:
        return shares_line and kind.is_fault and entry.details.program == finding.daemon
    if not finding.operation and (event.role == "cause" or finding.daemon):
        return False  # it says more than the failure of that moment, for example that a daemon could not be executed
    # The finding that a service ran twice cites the loss of a node, but is another event.
    is_same_subject = bool(finding.resources) == (kind.subject == "service")
    is_simultaneous = kind.is_fault and abs(entry.ts - event.at) <= SAME_MOMENT_S and _is_on_node(event, entry)
    return (is_same_subject or kind.subject == "fencing") and (shares_line or is_simultaneous)


def _is_same_act(event: CitedEvent, entry: Entry, *, is_on_node: bool) -> bool:
    """Return whether an entry of the same moment shows what somebody or Pacemaker did, although from another line."""
    subject, command = event.subject, entry.details.command
    if isinstance(subject, CommandRun):  # somebody may type two commands within a second
        return is_on_node and bool(command) and subject.quote.endswith(command)
    if event.is_act:  # every node logs a change of the CIB
        return load_kinds()[entry.kind].subject == "administration" and (is_on_node or not command)
    return is_on_node and (entry.kind, entry.details.program) == (PACEMAKER_KINDS.get(type(subject)), "Pacemaker")
