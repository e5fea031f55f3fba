"""An incident as a value: its claims, each in one part.  Every view of an incident is written from this."""

from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass, field, replace
from math import inf
from typing import TYPE_CHECKING

from pcmklog.common.times import is_after
from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.catalogue import get_entry
from pcmklog.incidents.causes.grading.assessment import Assessment, grade_claims
from pcmklog.incidents.causes.grading.first_failure import (
    find_first_failure,
    find_second_fault,
    list_last_repeat,
    list_main_facts,
    list_open_failures,
    list_relapses,
)
from pcmklog.incidents.causes.result import Diagnosis
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Claim, LogSpan, ReadLine, cite
from pcmklog.incidents.claims.concluded import (
    EffectStands,
    KnownProblem,
    ParameterChanged,
    WrongNodeFenced,
    goes_deeper,
)
from pcmklog.incidents.claims.grades import ACTS, Grade, OpenQuestion, is_symptom, reports_reason
from pcmklog.incidents.claims.observed import (
    EndState,
    Found,
    NodeEndState,
    NodeReturned,
    NoOutage,
    PrimaryLost,
    ProgramLogged,
    RuleStates,
    ServiceDown,
)
from pcmklog.incidents.findings.tables import describe_risk, find_lesson, get_impact, get_time_of_effect
from pcmklog.incidents.impact.outage_bounds import bound_by_changes
from pcmklog.incidents.incident import Incident
from pcmklog.model import GRAVE, AdviceStep, Evidence, Finding
from pcmklog.rules.advice.plan import Plan
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.resources.activities import Wait
from pcmklog.state.resources.blocked import REPORTING_VARIANTS
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import Outage
from pcmklog.state.spans import OperationSpan
from pcmklog.words import natural, told_on

if TYPE_CHECKING:
    from pcmklog.incidents.comparisons.comparison import Comparison
    from pcmklog.incidents.impact.decisions import ToldDecision

MAX_RISKS = 3
EITHER_SIDE = (
    "It is not known which node lost its network. If it was {node}, clients may not have reached the services there."
)


@dataclass(frozen=True, kw_only=True)
class IncidentReport:
    """All that is said about an incident.

    `findings` are its own, in the order of telling.  `nearby` is a first fault that is not shown to have led to the
    headline, with its own cause.  `prolonging` is the finding that the cause is about where that is not the root: what
    kept a service from being recovered.  `plan` has the steps, as they have passed the gate.
    `diagnosis` is None where no cause was sought.  `grade` is what is known: the cause, a suspect, or only the failure.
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
    grade: Grade
    statement_grades: tuple[Grade | None, ...]  # of the claims in `diagnosis`
    nearby: tuple[AnyClaim, ...]
    worse: tuple[AnyClaim, ...]
    related: tuple[Found, ...]
    ruled_out: tuple[AnyClaim, ...]
    returns: tuple[NodeReturned, ...]
    read_line: ReadLine = field(compare=False, repr=False)
    no_link: tuple[AnyClaim, ...] = ()  # changes that are not refuted, but have no known link to the failure
    state: tuple[EndState, ...] = ()
    also_out: tuple[NodeEndState, ...] = ()  # nodes that run without the cluster in the end, and are in no incident
    comparison: Comparison | None = None  # where the cause is open, or is only the last link
    first_failure: Found | None = None  # with which the way to the headline's finding began
    second_fault: Found | None = None  # that the first failure brought to light
    main_facts: tuple[Finding, ...] = ()  # further failures of the stack
    series: tuple[Finding, ...] = ()  # the kills of which its root is one
    main_cause: AnyClaim | None = None  # that the headline and the overview name
    decisions: tuple[ToldDecision, ...] = ()  # the settings behind the cluster's reactions
    waits: Mapping[Outage, list[Wait]] = field(default_factory=dict, compare=False)  # by outage of a resource or group
    operations: tuple[OperationSpan, ...] = ()  # of the resources and units that it involves
    cluster: str | None = None
    is_abridged: bool = False  # it is one of many in a storm, so the logs are not searched for its leads
    repairs: tuple[AnyClaim, ...] = ()  # the acts that have removed a cause
    plan: Plan = field(default_factory=Plan)
    prevention: tuple[str, ...] = ()
    tests: tuple[tuple[AnyClaim, AdviceStep], ...] = ()  # that would decide about a suspect

    @property
    def grades(self) -> list[Grade | None]:
        """The grade of each claim in `cause`."""
        return grade_claims(self.cause)

    def list_reasons(self) -> list[AnyClaim]:
        """Return all claims on what led to it or made it worse."""
        return [*self.trigger, *self.cause, *self.nearby, *self.worse]

    def select_graded(self, grade: Grade) -> list[AnyClaim]:
        """Return the claims of `cause` that have a grade."""
        return [claim for claim, own in zip(self.cause, self.grades, strict=True) if own == grade]

    @property
    def actions(self) -> tuple[AdviceStep, ...]:
        """All steps: those that restore the service or the redundancy, and those that only remove the cause."""
        return tuple(action.step for action in self.plan.actions)

    @property
    def next_step(self) -> AdviceStep | None:
        """The step for a view that shows only one."""
        return self.plan.next_step

    @property
    def outages(self) -> list[ServiceDown]:
        """The services that were down."""
        return [claim for claim in self.impact if isinstance(claim, ServiceDown)]

    @property
    def resource_outages(self) -> list[Outage]:
        """The outages of its single resources in order of time, as narrowly as the causes bound them."""
        members = (member for claim in self.outages for member in claim.outage.members)
        return sorted(members, key=lambda member: (member.began, member.resource, member.role))

    @property
    def takeovers(self) -> list[PrimaryLost]:
        """The losses of primaries."""
        return [claim for claim in self.impact if isinstance(claim, PrimaryLost)]

    @property
    def is_answered(self) -> bool:
        """Whether the diagnosis names a cause, or a known problem that fits."""
        return any(isinstance(one, KnownProblem) or (one.role == "cause" and goes_deeper(one)) for one in self.cause)

    @property
    def open_question(self) -> OpenQuestion | None:
        """What was sought in vain: any cause, that of the first of several failures, or the origin of a reason."""
        if self.grade == "cause" or self.diagnosis is None:
            return None
        failures = self.select_graded("failure")
        first = (self.first_failure or next((own for own in failures if isinstance(own, Found)), self.headline)).finding
        quoted = (replace(first, quote=claim.quote) for claim in failures if isinstance(claim, ProgramLogged))
        if any(map(reports_reason, (first, *quoted))):
            return "origin"
        return "first failure" if self.second_fault or reports_reason(self.headline.finding) else "cause"

    @property
    def has_originating_change(self) -> bool:
        """Whether the stated cause includes the change with which the fault began."""
        origins = (*ACTS, EffectStands, ParameterChanged)
        return any(isinstance(claim, origins) for claim in self.select_graded("cause"))

    @property
    def exposures(self) -> list[AnyClaim]:
        """The claims of `trigger` that came after the first failure, and so only brought it to light."""
        failures = (claim.at for claim in (self.headline, *self.select_graded("failure")))
        failed = min(filter(None, (*failures, *map(get_time_of_effect, self.main_facts))), default=inf)
        dated = [claim for claim in self.trigger if claim.at]
        late = [claim for claim in dated if (claim.at or -inf) > failed + ROUNDING_S]
        return [*self.trigger] if late and late == dated else late  # a state without a time goes with its act

    @property
    def first_triggers(self) -> list[AnyClaim]:
        """The claims of `trigger` that set off the first failure."""
        return [claim for claim in self.trigger if claim not in self.exposures]

    @property
    def open_trigger(self) -> Found | None:
        """The failure that exposed the cause, if nothing explains that failure itself."""
        only = self.trigger[0] if len(self.trigger) == 1 else None
        if not self.trigger and any(
            isinstance(one, WrongNodeFenced) and one.target == self.root.node for one in self.cause
        ):
            only = self.headline if self.headline.finding is self.root else None
        return only if isinstance(only, Found) and is_symptom(only.finding) and not only.finding.quote else None

    @property
    def open_failures(self) -> list[Finding]:
        """The failures beside those that the cause explains."""
        beside = list_open_failures(self.root, self.findings, [*self.cause, *self.nearby], self.incident.outages)
        return [*beside, *(self.diagnosis.left_open if self.diagnosis else ())]

    @property
    def relapses(self) -> list[Finding]:
        """The failures after a good failover, which the cause does not explain."""
        return [*list_relapses(self.root, self.findings, self.cause, self.incident.outages)]

    @property
    def main_outages(self) -> list[ServiceDown]:
        """The outages that the cause explains, which leaves out failbacks and the relapses that are over."""
        again = {(name, one.node) for one in self.relapses for name in one.resources}
        rows = ((claim, claim.outage) for claim in self.outages if not claim.is_aftermath)
        return [
            claim
            for claim, row in rows
            if not (row.ended and any((name, row.source) in again for name in row.resources))
        ]

    @property
    def is_unrepaired(self) -> bool:
        """Whether a change of a file, a unit or a setting is the cause, and no log has it taken back."""
        causes = [one for one in self.select_graded("cause") if one.role == "cause"]
        is_lasting = any(
            isinstance(one, ParameterChanged) or (isinstance(one, EffectStands) and not get_entry(one.effect).is_sudden)
            for one in causes
        )
        return (
            is_lasting and not self.repairs and any(step.commands and step.effect != "reads" for step in self.actions)
        )

    @property
    def locked_out(self) -> str:
        """The resource that may be well, and only refuses the login of its agent; empty if there is none."""
        edits = (one for one in self.cause if isinstance(one, EffectStands) and one.role == "cause")
        return next((one.user for one in edits if one.part == "login rules"), "")

    def bind_day(self) -> AbstractContextManager[None]:
        """Return the context in which to word its claims: times of other days than the headline's get their date."""
        return told_on(self.headline.finding.at or self.incident.began)

    def find_line(self, claim: Claim) -> Evidence | None:
        """Return the log line that proves a claim best."""
        return self.read_line(claim.evidence[0]) if claim.evidence else None


def arrange_claims(  # noqa: PLR0913 - the last three qualify the impact
    incident: Incident,
    by_id: Mapping[str, Finding],
    diagnosis: Diagnosis | None,
    read_line: ReadLine,
    *,
    are_services_logged: bool,
    down_meanwhile: tuple[str, ...] = (),
    pasted: Mapping[str, str] | None = None,
) -> IncidentReport:
    """Put each fact of an incident into one part.  The state at the end and the actions are added later."""
    told = Assessment(incident, by_id, diagnosis or Diagnosis(), read_line)
    parts = _Parts(told)
    absences = sorted(incident.absences, key=lambda absence: (absence.left, natural(absence.node)))
    first = find_first_failure(told.headline, told.findings)
    cited = (claim.finding for claim in (*told.trigger, *told.cause, *told.nearby, *told.worse))
    named = [*filter(None, (first, told.headline, *cited))]
    second = find_second_fault(told.findings, (first, told.headline)) if first else None
    return IncidentReport(
        second_fault=told.cite_finding(second) if second else None,
        first_failure=told.cite_finding(first) if first else None,
        main_facts=(*list_main_facts(told.findings, named), *list_last_repeat(told.root, told.findings, named)),
        incident=incident,
        findings=told.findings,
        root=told.root,
        prolonging=told.prolonging,
        diagnosis=diagnosis,
        headline=replace(told.cite_finding(told.headline), also_on=parts.find_alike()),
        impact=(*parts.list_impact(down_meanwhile, pasted or {}, are_services_logged=are_services_logged),),
        trigger=told.trigger,
        cause=told.cause,
        grade=told.grade,
        statement_grades=told.grade_statements(),
        nearby=told.nearby,
        worse=told.worse,
        related=(*parts.list_related(),),
        ruled_out=(*told.diagnosis.ruled_out, *told.diagnosis.refuted),
        no_link=told.diagnosis.no_link,
        returns=tuple(
            NodeReturned(absence=one, **cite("logged", None, one.rejoined or one.booted, one.node))
            for one in absences
            if one.rejoined is not None or one.booted is not None
        ),
        read_line=read_line,
    )


class _Parts:
    """The parts of a report that say nothing of the cause."""

    def __init__(self, told: Assessment) -> None:
        self.told, self.incident, self.findings = told, told.incident, told.findings
        self.headline, self.root = told.headline, told.root

    def find_alike(self) -> tuple[Finding, ...]:
        """Return the findings that say the same as the headline about other nodes, in the same second."""
        headline = self.headline
        if not (headline.node and get_impact(headline.code).merges_nodes):
            return ()
        others = (one for one in self.findings if one.node and one.node != headline.node)
        return tuple(one for one in others if _identify(one) == _identify(headline))

    def list_impact(
        self, down_meanwhile: tuple[str, ...], pasted: Mapping[str, str], *, are_services_logged: bool
    ) -> Iterator[AnyClaim]:
        """Yield the outages, those that were over before the fault last, and then the risks that rules name."""
        doubted = {name for one in self.findings if find_lesson(one, "blind") for name in one.resources}
        outages = [
            ServiceDown(
                outage=row,
                may_have_run=self._may_have_run(row),
                is_only_started=not doubted.isdisjoint(row.resources),
                status=", ".join(sorted({pasted[name] for name in row.resources if name in pasted and not row.ended})),
                is_earlier=self._is_before_fault(row.ended, is_clean=row.cause == "stopped"),
                is_aftermath=row.reason == "failback" and (self.root.at or inf) < row.began - ROUNDING_S,
                **cite("logged" if row.basis == "seen" else "inferred", row.began_proof, row.began, row.source),
            )
            for row in merge_outages(map(self._bound_by_acts, self.incident.outages))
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
        yield from self._list_risks()
        yield from self._doubt_survivor()

    def _list_risks(self) -> Iterator[RuleStates]:
        """Yield the risks that the findings' rules describe, beginning with the headline's risk."""
        risks = {text: one for one in (self.headline, *self.findings) if (text := describe_risk(one))}
        for text, finding in [*risks.items()][:MAX_RISKS]:
            is_unsaid = finding.severity == "info" and finding is not self.headline  # no other part has a note
            yield RuleStates(
                text=f"{finding.title} {text}" if is_unsaid else text,
                **cite("inferred", next(iter(finding.evidence), None)),
            )

    def _may_have_run(self, outage: Outage) -> bool:
        """Return whether only a failed stop makes an outage, or an agent that could not even be run."""
        own = [finding for finding in self.findings if finding.node == outage.source]
        stops = (finding for finding in own if finding.operation == "stop" and finding.severity in GRAVE)
        kept = {name for stop in stops if not is_after(stop.at, outage.ended or inf) for name in stop.resources}
        if not kept or outage.role != "started" or any(away.fenced for away in self.incident.absences):
            return False
        if self.root in own and self.root.code in load_graph().daemon_ends:
            return not kept.isdisjoint(outage.resources)
        failed = {name for finding in own if finding.operation not in (None, "", "stop") for name in finding.resources}
        is_by_stop = outage.cause in ("stopped", "failed") and outage.sign == "operation"
        return is_by_stop and kept.issuperset(outage.resources) and failed.isdisjoint(outage.resources)

    def _doubt_survivor(self) -> Iterator[RuleStates]:
        """Yield that the winner of a fencing between two nodes may be the one that was cut off."""
        fenced = {one.node for one in self.incident.absences if one.fenced}
        splits = (one for one in self.findings if one.code in load_graph().splits and len(one.nodes) == 2)
        split = next(splits, None) if self.told.grade != "cause" and not self.root.node else None
        if split and not split.variant and len(left := {*split.nodes} - fenced) == 1:
            yield RuleStates(text=EITHER_SIDE.format(node=left.pop()), **cite("inferred", split.evidence[0]))

    def _bound_by_acts(self, outage: Outage) -> Outage:
        """Return an outage as the acts bound it that hit its resource, or the network of its node."""
        triggers = self.told.trigger if self.root.variant == "died-unmanaged" else ()
        stops = (one.at for one in triggers if isinstance(one, ACTS) and one.node == outage.source and one.at)
        return bound_by_changes(outage, [one for one in self.told.causes if isinstance(one, EffectStands)], stops)

    def _is_before_fault(self, ended: float | None, *, is_clean: bool) -> bool:
        """Return whether an outage was over before the fault; a clean move may end in the moment that begins it."""
        faults, gap = (self.root, self.headline), 0.0 if is_clean and not self.headline.operation else ROUNDING_S
        return ended is not None and all(one.at is not None and one.at - ended >= gap for one in faults)

    def list_related(self) -> Iterator[Found]:
        """Yield the findings that no other part has, after the roots of the incidents that it follows."""
        told = self.told
        is_left = told.is_coincidence and told.diagnosis.select("cause", "candidate")
        root = None if told.is_root_restated or is_left else self.root
        placed = {one.id for one in (root, self.headline, told.prolonging, told.restart, told.failed_stop) if one}
        placed |= {claim.finding.id for claim in (*told.causes, *told.worse) if claim.finding}
        rest = (one for one in self.findings if one.id not in placed and one.severity != "info")
        return map(told.cite_finding, (*told.earlier, *rest))


def _hides_downtime(finding: Finding) -> bool:
    """Return whether a service may have been down without an outage in the logs, as after a stop that failed."""
    is_in_stop = finding.operation == "stop" or "stopping" in finding.extra
    return bool(find_lesson(finding, "blind")) or (is_in_stop and finding.severity in GRAVE)


def _identify(finding: Finding) -> tuple[object, ...]:
    """Return what is equal in findings that differ only in their node."""
    second = None if finding.at is None else int(finding.at)
    return finding.code, finding.variant, finding.severity, finding.resources, finding.quote, second
