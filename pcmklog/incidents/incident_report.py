"""An incident as a value: its claims, each in one part.  Every view of an incident is written from this."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field, replace

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Basis, Claim, LogSpan, cite
from pcmklog.incidents.claims.concluded import (
    FailedInShutdown,
    KnownProblem,
    NodeUnavailable,
    ParameterChanged,
    RecoveryWaited,
    TookOverUnfenced,
    goes_deeper,
)
from pcmklog.incidents.claims.observed import (
    EndState,
    Found,
    NodeReturned,
    NoOutage,
    ProgramLogged,
    RuleStates,
    ServiceDown,
)
from pcmklog.incidents.diagnosis.result import Diagnosis
from pcmklog.incidents.downtime import merge_outages
from pcmklog.incidents.grades import Grade, grade_claims, is_symptom
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.impact import get_impact, get_time_of_effect
from pcmklog.incidents.lessons import describe_risk, find_lesson
from pcmklog.model import GRAVE, AdviceStep, Evidence, Finding, Line
from pcmklog.rules.engine import causes
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.state.resources.blocked import REPORTING_VARIANTS
from pcmklog.words import natural, told_on

ReadLine = Callable[[int | Line], Evidence | None]
"""Gives the best log line of an event or an address."""

MAX_PREVENTION = 3
MAX_RISKS = 3
STANDING_S = 60.0  # by which a fault precedes an outage, if it did not set that off
EARLIER_S = 1.0  # by which an outage ended before a fault, if it is not its impact


@dataclass(frozen=True, kw_only=True)
class IncidentReport:
    """All that is said about an incident.

    `findings` are its own, in the order of telling.  `nearby` is a first fault that is not shown to have led to the
    headline, with its own cause.  `prolonging` is the finding that the cause is about where that is not the root: what
    kept a service from being recovered.  `next_step` is the most important of the steps, but never a stopgap.
    `diagnosis` is None where no cause was sought.
    """

    incident: Incident
    findings: tuple[Finding, ...]
    root: Finding
    prolonging: Finding | None
    diagnosis: Diagnosis | None
    headline: Found
    impact: tuple[AnyClaim, ...]
    trigger: tuple[AnyClaim, ...]
    cause: tuple[AnyClaim, ...]
    nearby: tuple[AnyClaim, ...]
    worse: tuple[AnyClaim, ...]
    related: tuple[Found, ...]
    ruled_out: tuple[AnyClaim, ...]
    returns: tuple[NodeReturned, ...]
    prevention: tuple[str, ...]
    read_line: ReadLine = field(compare=False, repr=False)
    state: tuple[EndState, ...] = ()
    cluster: str | None = None
    repairs: tuple[AnyClaim, ...] = ()  # the acts that have removed a cause
    next_step: AdviceStep | None = None
    now: tuple[AdviceStep, ...] = ()
    fix: tuple[AdviceStep, ...] = ()
    tests: tuple[tuple[AnyClaim, AdviceStep], ...] = ()  # that would decide about a suspect

    @property
    def grade(self) -> Grade:
        """What is known: the cause, a suspect, or only the failure.  A headline may be a cause itself."""
        grades = grade_claims(self.cause)
        is_asked_for = self.diagnosis is not None and self.diagnosis.is_asked_for
        if "cause" in grades or is_asked_for or not is_symptom(self.headline.finding):
            return "cause"
        return "suspect" if "suspect" in grades else "failure"

    def list_reasons(self) -> list[AnyClaim]:
        """Return all claims on what led to it or made it worse."""
        return [*self.trigger, *self.cause, *self.nearby, *self.worse]

    def select_graded(self, grade: Grade) -> list[AnyClaim]:
        """Return the claims of `cause` that have a grade."""
        return [claim for claim, own in zip(self.cause, grade_claims(self.cause), strict=True) if own == grade]

    @property
    def actions(self) -> tuple[AdviceStep, ...]:
        """All steps: those that restore the service or the redundancy, and those that only remove the cause."""
        return (*self.now, *self.fix)

    @property
    def outages(self) -> list[ServiceDown]:
        """The services that were down."""
        return [claim for claim in self.impact if isinstance(claim, ServiceDown)]

    @property
    def is_answered(self) -> bool:
        """Whether the diagnosis names a cause, or a known problem that fits."""
        return any(isinstance(one, KnownProblem) or (one.role == "cause" and goes_deeper(one)) for one in self.cause)

    def bind_day(self) -> AbstractContextManager[None]:
        """Return the context in which to word its claims: times of other days than the headline's get their date."""
        return told_on(self.headline.finding.at or self.incident.began)

    def find_line(self, claim: Claim) -> Evidence | None:
        """Return the log line that proves a claim best."""
        return self.read_line(claim.evidence[0]) if claim.evidence else None


def arrange_claims(
    incident: Incident,
    by_id: Mapping[str, Finding],
    diagnosis: Diagnosis | None,
    read_line: ReadLine,
    *,
    are_services_logged: bool,
    down_meanwhile: tuple[str, ...] = (),
) -> IncidentReport:
    """Put each fact of an incident into one part.  The state at the end and the actions are added later."""
    parts = _Parts(incident, by_id, diagnosis or Diagnosis(), read_line)
    cause, nearby = parts.split_causes()
    worse = (*parts.list_worse(),)
    absences = sorted(incident.absences, key=lambda absence: (absence.left, natural(absence.node)))
    return IncidentReport(
        incident=incident,
        findings=parts.findings,
        root=parts.root,
        prolonging=parts.prolonging,
        diagnosis=diagnosis,
        headline=replace(parts.cite_finding(parts.headline), also_on=parts.find_alike()),
        impact=(*parts.list_impact(down_meanwhile, are_services_logged=are_services_logged),),
        trigger=(*parts.list_triggers(),),
        cause=(*cause,),
        nearby=(*nearby,),
        worse=worse,
        related=(*parts.list_related(worse),),
        ruled_out=parts.diagnosis.ruled_out,
        returns=tuple(
            NodeReturned(absence=one, **cite("logged", None, one.rejoined or one.booted, one.node))
            for one in absences
            if one.rejoined is not None or one.booted is not None
        ),
        prevention=parts.list_prevention(worse),
        read_line=read_line,
    )


class _Parts:
    """Sorts the findings and the diagnosis of one incident."""

    def __init__(
        self, incident: Incident, by_id: Mapping[str, Finding], diagnosis: Diagnosis, read_line: ReadLine
    ) -> None:
        self.incident, self.diagnosis, self.read_line = incident, diagnosis, read_line
        self.findings = tuple(by_id[name] for name in incident.findings)
        self.headline, self.root = by_id[incident.headline], by_id[incident.root]
        self.earlier = [by_id[name] for name in incident.follows if name in by_id]
        self.ancestors = [*causes.list_ancestors(self.headline, by_id)]
        self.causes = diagnosis.select("cause")
        away = [claim.away for claim in self.causes if isinstance(claim, NodeUnavailable)]
        self.is_root_on_absent_node = any(one.node == self.root.node and one.how == "separated" for one in away)
        self.is_root_on_absent_node |= any(
            isinstance(claim, NodeUnavailable) and claim.finding is self.root for claim in self.causes
        )
        self.is_linked = self.root is self.headline or self.root in self.ancestors
        # A conclusion about the same line, change or standing condition says more than the finding.
        conclusions = [claim for claim in self.causes if goes_deeper(claim)]
        restating = (*conclusions, *(one for one in diagnosis.claims if isinstance(one, FailedInShutdown)))
        is_shared = any(set(claim.evidence) & set(self.root.evidence) for claim in restating)
        is_change = any(isinstance(claim, ParameterChanged) for claim in conclusions) and causes.is_setting(self.root)
        is_standing = diagnosis.is_trigger and self._is_root_older_than_outages()
        self.is_root_restated = is_shared or is_change or is_standing
        self.is_coincidence = causes.is_coincidence(self.root) and self.root is not self.headline
        is_stated = any(not isinstance(claim, ProgramLogged) for claim in self.causes)
        prolonging = (one for one in self.findings if one is not self.root and find_lesson(one, "in_cause"))
        self.prolonging = next(prolonging, None) if is_stated else None

    def _is_root_older_than_outages(self) -> bool:
        began = min((row.earliest or row.began for row in self.incident.outages), default=None)
        return began is not None and (self.root.at is None or began - (self.root.until or self.root.at) > STANDING_S)

    def cite_finding(self, finding: Finding, basis: Basis = "logged") -> Found:
        """Return the claim of a finding; of a node that fell silent, only the lines of others are evidence."""
        evidence = finding.evidence
        if find_lesson(finding, "silent"):
            lines = ((proof, self.read_line(proof)) for proof in evidence[:MAX_EVIDENCE])
            evidence = tuple(proof for proof, line in lines if line and line.node not in (None, finding.node))
        has_better_line = any(isinstance(claim, ProgramLogged) for claim in self.causes)
        return Found(
            finding=finding,
            omits_quote=finding is self.root and bool(finding.operation and finding.quote) and has_better_line,
            basis=basis,
            evidence=evidence,
            searched=None if evidence else LogSpan(finding.nodes, finding.at, finding.until),
            at=finding.until if finding.names_end else get_time_of_effect(finding),
            node=finding.node,
        )

    def find_alike(self) -> tuple[Finding, ...]:
        """Return the findings that say the same as the headline about other nodes, in the same second."""
        headline = self.headline
        if not (headline.node and get_impact(headline.code).merges_nodes):
            return ()
        others = (one for one in self.findings if one.node and one.node != headline.node)
        return tuple(one for one in others if _identify(one) == _identify(headline))

    def list_impact(self, down_meanwhile: tuple[str, ...], *, are_services_logged: bool) -> Iterator[AnyClaim]:
        """Yield the outages, those that were over before the fault last, and then the risks that rules name."""
        doubted = {name for one in self.findings if find_lesson(one, "blind") for name in one.resources}
        outages = [
            ServiceDown(
                outage=row,
                is_only_started=not doubted.isdisjoint(row.resources),
                is_earlier=self._is_before_fault(row.ended, is_clean=row.cause == "stopped"),
                **cite("logged" if row.basis == "seen" else "inferred", row.began_event, row.began, row.source),
            )
            for row in merge_outages(self.incident.outages)
        ]
        yield from sorted(outages, key=lambda claim: claim.is_earlier)
        if not outages:
            blocked = (one for one in self.findings if one.variant in REPORTING_VARIANTS)
            yield NoOutage(
                are_services_logged=are_services_logged and not any(map(_hides_downtime, self.findings)),
                down_meanwhile=down_meanwhile,
                unplaced=tuple(dict.fromkeys(name for one in blocked for name in one.resources)),
                effect=find_lesson(self.headline, "impact") or find_lesson(self.root, "impact"),
                basis="not in the logs",
                searched=LogSpan((), self.incident.began, self.incident.ended),
            )
        risks = {text: one for one in (self.headline, *self.findings) if (text := describe_risk(one))}
        for text, finding in [*risks.items()][:MAX_RISKS]:
            yield RuleStates(text=text, **cite("inferred", next(iter(finding.evidence), None)))

    def _is_before_fault(self, ended: float | None, *, is_clean: bool) -> bool:
        """Return whether an outage was over before the fault; a clean move may end in the moment that begins it."""
        faults, gap = (self.root, self.headline), 0.0 if is_clean and not self.headline.operation else EARLIER_S
        return ended is not None and all(one.at is not None and one.at - ended >= gap for one in faults)

    def list_triggers(self) -> list[AnyClaim]:
        """Return what set the incident off; where a second chain has the cause, the first fault is among it."""
        claims = self.diagnosis.select("trigger")
        is_told = self.is_root_restated or self.is_root_on_absent_node or self.root in (self.headline, self.prolonging)
        if self.diagnosis.is_trigger and not (is_told or self.is_coincidence):
            claims.append(replace(self.cite_finding(self.root, self._find_basis()), role="trigger"))
        return sorted(claims, key=lambda claim: claim.at or 0.0)

    def split_causes(self) -> tuple[list[AnyClaim], list[AnyClaim]]:
        """Return the claims on the cause of the headline, and those on a root that is only near it in time.

        The diagnosis is about the root, unless its first quoted line is nearer to the headline.
        """
        claims = self.diagnosis.select("cause", "candidate", "before", "clue")
        claims += [self.diagnosis.nothing_found] if self.diagnosis.nothing_found else []
        if self.is_root_on_absent_node and self.root is not self.headline:  # it tells why that node was missing
            return [*claims, replace(self.cite_finding(self.root, "inferred"), role="cause")], []
        if self.is_coincidence:  # whether the change led to the failure is for the diagnosis to say
            is_open = not self.diagnosis.select("cause", "candidate")
            return [*claims, *[replace(self.cite_finding(self.root, "same time"), role="clue")] * is_open], []
        if self.root is self.headline or self.diagnosis.is_trigger or self.is_root_restated:
            return claims, []
        root = replace(self.cite_finding(self.root, self._find_basis()), role="cause")
        if self.is_linked or self.root.at is None:
            return [root, *claims], []
        if any(isinstance(claim, NodeUnavailable) for claim in claims):
            return claims, [root]
        at = next((claim.at for claim in claims if hasattr(claim, "quote")), None)
        is_nearer = at is not None and abs(at - (self.headline.at or at)) < abs(at - self.root.at)
        return (claims, [root]) if is_nearer or self.prolonging else ([], [root, *claims])

    def _find_basis(self) -> Basis:
        """Return how well the root is tied to the headline: it is logged only if every link between them is."""
        if not self.is_linked:
            return "same time"
        chain = [self.headline, *self.ancestors[: self.ancestors.index(self.root)]]
        return "logged" if all(one.link and one.link.basis == "logged" for one in chain) else "inferred"

    def list_worse(self) -> Iterator[AnyClaim]:
        """Yield what made it worse; a claim and a finding that share a line are the same."""
        others = [one for one in self.findings if one is not self.root and one is not self.headline]
        codes = {self.root.code, self.headline.code}
        codes |= {claim.finding.code for claim in self.causes if isinstance(claim, TookOverUnfenced) and claim.finding}
        for claim in self.diagnosis.select("worse"):
            same = next((one for one in others if self._shares_line(claim, one)), None)
            codes |= {same.code} if same else set()
            yield replace(claim, finding=same) if same else claim
        has_waited = any(isinstance(claim, RecoveryWaited) for claim in self.causes)
        for finding in (one for one in others if not (has_waited and get_impact(one.code).blocks_recovery)):
            if finding.code not in codes and finding.severity != "info" and find_lesson(finding, "repair"):
                codes.add(finding.code)
                yield replace(self.cite_finding(finding), role="worse")

    def _shares_line(self, claim: Claim, finding: Finding) -> bool:
        """Return whether a finding has the line of a claim; only its first counts, for others quote later ones too."""
        line = self.read_line(claim.evidence[0]) if claim.evidence else None
        own = map(self.read_line, finding.evidence[: MAX_EVIDENCE if find_lesson(finding, "repair") else 1])
        return line is not None and any(one and (one.file, one.line) == (line.file, line.line) for one in own)

    def list_related(self, worse: Sequence[AnyClaim]) -> Iterator[Found]:
        """Yield the findings that no other part has, after the roots of the incidents that it follows."""
        is_left = self.is_coincidence and self.diagnosis.select("cause", "candidate")
        root = None if self.is_root_restated or is_left else self.root
        placed = {one.id for one in (root, self.headline, self.prolonging, *(c.finding for c in worse)) if one}
        placed |= {claim.finding.id for claim in self.causes if claim.finding}
        rest = (one for one in self.findings if one.id not in placed and one.severity != "info")
        return map(self.cite_finding, (*self.earlier, *rest))

    def list_prevention(self, worse: Sequence[AnyClaim]) -> tuple[str, ...]:
        """Return how to prevent it; where the cause is known, what a rule says of its symptom is beside the point."""
        by_chain = [remedy.prevention for remedy in self.diagnosis.remedies if remedy.prevention]
        findings = [*(() if by_chain else (self.prolonging, self.root)), *(claim.finding for claim in worse)]
        is_symptom = by_chain and self.headline is self.root
        findings += [self.headline] if find_lesson(self.headline, "repair") and not is_symptom else []
        lessons = (*by_chain, *(find_lesson(one, "prevent") for one in findings if one))
        return tuple(filter(None, dict.fromkeys(lessons)))[:MAX_PREVENTION]


def _hides_downtime(finding: Finding) -> bool:
    """Return whether a service may have been down without an outage in the logs, as after a stop that failed."""
    return bool(find_lesson(finding, "blind")) or (finding.operation == "stop" and finding.severity in GRAVE)


def _identify(finding: Finding) -> tuple[object, ...]:
    """Return what is equal in findings that differ only in their node."""
    second = None if finding.at is None else int(finding.at)
    return finding.code, finding.variant, finding.severity, finding.resources, finding.quote, second
