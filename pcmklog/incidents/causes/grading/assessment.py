"""Decide what the reader is told of an incident: its cause, else suspects, else only the failure.

A source gives each claim the role that it has for the source's own question.  Only this module changes a role, and
grades it.  The first failure owns the Cause, unless it only exposed an older fault.  What it led to stands under Worse.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from math import inf
from typing import NamedTuple

from pcmklog.common.times import is_after, unknown_first
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.causes.grading.first_failure import find_first_failure
from pcmklog.incidents.causes.result import Diagnosis
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Basis, Claim, LogSpan, ReadLine, Role
from pcmklog.incidents.claims.concluded import (
    Concluded,
    CutOff,
    EffectStands,
    KnownProblem,
    NodeUnavailable,
    ParameterChanged,
    RecoveryWaited,
    ReleasesDiffer,
    TookOverUnfenced,
    goes_deeper,
    is_misstep,
)
from pcmklog.incidents.claims.grades import (
    ACTS,
    Grade,
    gives_reason,
    is_meaning_of_line,
    is_open_error,
    is_root_cause,
    is_symptom,
    states_reason,
)
from pcmklog.incidents.claims.observed import Found, NoPlace, ProgramLogged, ShutdownRequested, StopTimedOut
from pcmklog.incidents.failures.line_ties import load_vocabulary
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.subjects import BLOCKING
from pcmklog.incidents.findings.tables import find_lesson, get_impact, get_time_of_effect, load_finding_roles
from pcmklog.incidents.incident import Incident
from pcmklog.model import Finding
from pcmklog.rules.engine import causes
from pcmklog.rules.engine.limit import MAX_EVIDENCE

ORDER = ("trigger", "cause", "candidate", "before", "clue", "worse")
CHANGES = (*ACTS, EffectStands, ParameterChanged)
"""The claims whose time is when their state began; others have the time of the line that shows it."""
STANDING_FAULT_S = 60.0  # a fault that precedes an outage by more did not trigger the outage


# ---------------------------------------------------------------------- the chains


class Chains(NamedTuple):
    """The claims on an incident by their question, in the roles that their sources gave them.

    They say why the `fault` took a service `down`, why the `start` that followed failed (`restart`), and why there was
    no `takeover`.  Of later harms, some have a cause `apart`, and some are `worsening`.
    """

    fault: Finding
    down: Sequence[AnyClaim]
    start: Finding | None = None
    restart: Sequence[AnyClaim] = ()
    takeover: Sequence[AnyClaim] = ()
    apart: Sequence[AnyClaim] = ()
    worsening: Sequence[AnyClaim] = ()
    is_of_former_primary: bool = False  # that start, so no service waited for it
    has_other_service: bool = False  # among the causes `apart` is that of another service's start

    @property
    def is_aftermath(self) -> bool:
        """Whether the start failed by what the fault left, or for nothing that is shown to be older than that."""
        if self.is_of_former_primary or (self.start and self.fault.code in causes.load_graph().of_data):
            return True
        if self.start is None or not causes.is_failed_restart(self.fault, self.start):
            return False
        own = [claim for claim in self.restart if claim.role == "cause"]
        reasons = (classify_reason(claim.quote) for claim in own if isinstance(claim, ProgramLogged))
        failed = inf if self.fault.at is None else self.fault.at + SAME_MOMENT_S
        is_later = any(is_after(claim.at, failed) for claim in own if isinstance(claim, CHANGES))
        is_refused = any(is_meaning_of_line(claim, ["refusal"]) for claim in own)
        if is_later or is_refused or any(reason and reason.is_aftermath for reason in reasons):
            return True
        return not any(map(is_root_cause, own)) and (_has_cause(self.down) or not _has_cause(own))

    @property
    def is_trigger(self) -> bool:
        """Whether the fault only exposed another one, which kept the service down and is no less well known."""
        if causes.is_setting(self.fault) or self.fault.operation in BLOCKING or any(map(is_misstep, self.down)):
            return False
        is_unusable_device = self.fault.code in load_finding_roles()["unusable_devices"]
        if is_unusable_device and self.start and self.fault.id in self.start.caused_by:
            return False  # both report the same failure of a fence device
        second, _ = self._split_recovery()
        if any(isinstance(one, NodeUnavailable) and one.finding is self.fault for one in second):
            return False  # it is why that node was missing
        is_blamed = any(
            one.role == "cause" and not (isinstance(one, ProgramLogged) and one.is_symptom) for one in second
        )
        return is_blamed and (_has_cause(second) or not _has_cause(self.down))

    def cast(self) -> list[AnyClaim]:
        """Return all claims in the roles that they have for the incident as a whole."""
        down = _make_triggers(self.down) if self.is_trigger else _drop_bystanders(self.down)
        second, aftermath = self._split_recovery()
        apart = [*self.apart]
        if any(map(is_root_cause, (*down, *second))):
            down, second = _subordinate_errors(down), _subordinate_errors(second)
        if self.has_other_service:
            down, apart = _keep_reasons(down), _keep_reasons(apart)
        return [*down, *second, *apart, *_make_worse([*aftermath, *self.worsening])]

    def _split_recovery(self) -> tuple[list[AnyClaim], list[AnyClaim]]:
        """Return the claims on the recovery that may have the cause, and those on what keeps the failed node out."""
        barriers = [claim for claim in self.takeover if claim.role == "cause" and not isinstance(claim, ACTS)]
        if self.fault.daemon and not self.start and barriers and all(map(_is_maintenance, barriers)):
            return [], [*self.takeover]  # it holds up the recovery, but ends no daemon
        if not self.is_aftermath:  # a standby may lead to a start elsewhere, but does not make that fail
            standby = [one for one in self.takeover if self.fault.operation in BLOCKING and _is_standby(one)]
            return [*self.restart, *(one for one in self.takeover if one not in standby)], standby
        own = [one for one in self.takeover if one.role == "cause" and one.node == self.fault.node]
        shown = (claim for claim in self.restart if claim.role == "cause" or isinstance(claim, ProgramLogged))
        return [claim for claim in self.takeover if claim not in own], [*shown, *own]


def _is_maintenance(claim: AnyClaim) -> bool:
    return isinstance(claim, NoPlace) and claim.reason.kind in ("maintenance", "unmanaged")


def _is_standby(claim: AnyClaim) -> bool:
    return isinstance(claim, NoPlace) and claim.role == "cause" and claim.reason.kind == "standby"


def _has_cause(claims: Sequence[AnyClaim]) -> bool:
    return any(is_root_cause(claim) or gives_reason(claim) for claim in claims)


def _keep_reasons(claims: Sequence[AnyClaim]) -> list[AnyClaim]:
    """Return the claims on one service; if they have only its error, the cause of another does not outrank that."""
    if any(map(is_root_cause, claims)):
        return [*claims]
    return [
        replace(claim, stands_alone=True) if isinstance(claim, ProgramLogged) and gives_reason(claim) else claim
        for claim in claims
    ]


def _subordinate_errors(claims: Sequence[AnyClaim]) -> list[AnyClaim]:
    """Return the claims on a service whose root cause is known: no error of it stands alone."""
    return [
        replace(claim, stands_alone=False) if isinstance(claim, ProgramLogged) and claim.stands_alone else claim
        for claim in claims
    ]


def _make_worse(claims: Sequence[AnyClaim]) -> list[AnyClaim]:
    return [replace(claim, role="worse") for claim in claims]


def _make_triggers(claims: Sequence[AnyClaim]) -> list[AnyClaim]:
    """Return the causes of a first fault as triggers; of a change, the act says enough."""
    acts = {claim.evidence for claim in claims if isinstance(claim, ACTS) and claim.role == "cause"}
    kept = (claim for claim in claims if not (isinstance(claim, EffectStands) and claim.evidence in acts))
    return [replace(claim, role="trigger") if claim.role == "cause" else claim for claim in kept]


def _drop_bystanders(claims: Sequence[AnyClaim]) -> list[AnyClaim]:
    """Return the claims without the lines near a cause that gives the service no error.

    None counts beside an address that was taken away, and no mere clue beside a signal or a shortened timeout.
    """
    proven = [claim for claim in claims if claim.role == "cause"]
    parts = {claim.part for claim in proven if isinstance(claim, EffectStands)}
    if parts & {"carrier", "address"}:
        return [claim for claim in claims if not isinstance(claim, ProgramLogged)]
    if parts & {"pid", "process"} or any(isinstance(one, ParameterChanged) and one.value.operation for one in proven):
        return [claim for claim in claims if not (isinstance(claim, ProgramLogged) and claim.role == "clue")]
    return [*claims]


def drop_guesses(claims: Sequence[AnyClaim], guesses: Sequence[AnyClaim], known: Sequence[AnyClaim]) -> list[AnyClaim]:
    """Return the claims without the `known` problems, and the `guesses` that are candidates or only came before."""
    dropped = {*map(id, known), *(id(claim) for claim in guesses if claim.role in ("candidate", "before"))}
    return [claim for claim in claims if id(claim) not in dropped]


def order_claims(claims: Sequence[AnyClaim]) -> tuple[AnyClaim, ...]:
    """Return the claims in the order of their roles; each claim, and each line, only in its most important one."""
    kept: list[AnyClaim] = []
    for claim in sorted(_put_meanings_first(claims), key=lambda claim: ORDER.index(claim.role)):
        triggers = (one.evidence for one in kept if one.role == "trigger" and one.family == claim.family)
        proofs = (one.evidence for one in kept if one.role == "cause" and claim.role == "clue")
        is_told = bool(claim.evidence) and claim.evidence in (*triggers, *proofs)
        if not (is_told or any(claim.says_the_same(one) or _repeats_line(claim, one) for one in kept)):
            kept.append(claim)
    return tuple(kept)


def _put_meanings_first(claims: Sequence[AnyClaim]) -> Iterator[AnyClaim]:
    """Yield the claims; what a line means comes before its quotation."""
    meanings = {claim.evidence: claim for claim in claims if is_meaning_of_line(claim)}
    for claim in claims:
        if isinstance(claim, ProgramLogged) and claim.evidence in meanings:
            yield meanings[claim.evidence]
        yield claim  # `order_claims` drops a meaning that comes again


def _repeats_line(claim: AnyClaim, told: AnyClaim) -> bool:
    """Return whether a suspect quotes what a better claim rests on, from whichever file."""
    if not isinstance(claim, ProgramLogged) or claim.role not in ("candidate", "clue"):
        return False
    if isinstance(told, KnownProblem):
        return any(claim.quote in record.text for record in told.match.records)
    return isinstance(told, ProgramLogged) and told.node == claim.node and claim.quote in told.quote


# ---------------------------------------------------------------------- the parts of a report


class Assessment:
    """What is told of one incident, from its findings and its diagnosis.

    `trigger`, `cause`, `nearby`, `worse` and `prolonging` are described at `IncidentReport`.  `grades` are those of the
    claims in `cause`, and `grade` is that of the incident.
    """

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
        is_shared = any(set(claim.evidence) & set(self.root.evidence) for claim in conclusions)
        is_change = any(isinstance(claim, ParameterChanged) for claim in conclusions) and causes.is_setting(self.root)
        is_standing = diagnosis.is_trigger and self._is_root_older_than_outages()
        is_shared |= causes.is_setting(self.root) and any(
            isinstance(claim, ReleasesDiffer) and {*claim.mismatch.evidence} & {*self.root.evidence}
            for claim in conclusions
        )
        self.is_root_restated = is_shared or is_change or is_standing or is_refuted_loss(self.root, self.causes)
        self.is_coincidence = causes.is_coincidence(self.root) and self.root is not self.headline
        is_stated = any(not isinstance(claim, ProgramLogged) for claim in self.causes)
        prolonging = (one for one in self.findings if one is not self.root and find_lesson(one, "in_cause"))
        self.prolonging = next(prolonging, None) if is_stated else None
        restarts = (one for one in self.findings if causes.is_failed_restart(self.headline, one))
        self.restart = next(restarts, None) if self.root is self.headline else None
        self.failed_stop = self._find_failed_stop()
        self.trigger, self.worse = (*self._list_triggers(),), (*self._list_worse(),)
        self.cause, self.nearby = map(tuple, self._split_causes())
        self.grades = (*grade_claims(self.cause),)
        self.grade = self._grade_incident()

    def _find_failed_stop(self) -> Finding | None:
        """Return the stop that led to the headline, if it is the first failure of its resource and has a cause."""
        chain = [one for one in self.ancestors if one.operation and not causes.is_setting(one)]
        stop = next((one for one in chain if one.operation == "stop"), None)
        is_first = stop and not any(one is not stop and one.resources == stop.resources for one in chain)
        return stop if is_first and stop is not self.root and _has_cause(self.causes) else None

    def _grade_incident(self) -> Grade:
        """Return what is known: the cause, a suspect, or only the failure.  A headline may give the cause itself."""
        symptoms = [one.quote for one in self.causes if isinstance(one, ProgramLogged) and one.is_symptom]
        titles = (one for one in (self.headline, self.root) if not any(one.quote in text for text in symptoms))
        first = find_first_failure(self.headline, self.findings)
        is_later = first is not None and self.headline.code in causes.load_graph().without_fencing
        is_stated = not (is_symptom(self.headline) or is_later) or any(map(states_reason, titles))
        if "cause" in self.grades or self.diagnosis.is_asked_for or is_stated:
            return "cause"
        return "suspect" if "suspect" in self.grades else "failure"

    def grade_statements(self) -> tuple[Grade | None, ...]:
        """Return the grade of each claim of the diagnosis; those that stand under the cause have it from there."""
        claims, told = self.diagnosis.claims, dict(zip(map(id, self.cause), self.grades, strict=True))
        return tuple(told.get(id(claim), grade) for claim, grade in zip(claims, grade_claims(claims), strict=True))

    def _is_root_older_than_outages(self) -> bool:
        began = min((row.earliest or row.began for row in self.incident.outages), default=None)
        return began is not None and (
            self.root.at is None or began - (self.root.until or self.root.at) > STANDING_FAULT_S
        )

    def cite_finding(self, finding: Finding, basis: Basis = "logged") -> Found:
        """Return the claim of a finding; of a node that fell silent, only the lines of others are evidence."""
        evidence = finding.evidence
        if find_lesson(finding, "silent") and finding.variant != "pacemakerd":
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

    def _list_triggers(self) -> list[AnyClaim]:
        """Return what set the incident off; where a second chain has the cause, the first fault is among it."""
        first = None if self.diagnosis.is_trigger else find_first_failure(self.headline, self.findings)
        failed = first.at if first else None if self.incident.outages else get_time_of_effect(self.headline)
        latest = inf if failed is None else failed + SAME_MOMENT_S
        claims = [claim for claim in self.diagnosis.select("trigger") if claim.at is None or claim.at <= latest]
        if self.root.code in causes.load_graph().automatic_stops:
            claims = [claim for claim in claims if not isinstance(claim, ShutdownRequested)]
        is_told = self.is_root_restated or self.is_root_on_absent_node or self.root in (self.headline, self.prolonging)
        if self.diagnosis.is_trigger and not (is_told or self.is_coincidence):
            claims.append(replace(self.cite_finding(self.root, self._find_basis()), role="trigger"))
        return sorted(claims, key=lambda claim: unknown_first(claim.at))

    def _split_causes(self) -> tuple[list[AnyClaim], list[AnyClaim]]:
        """Return the claims on the cause of the headline, and those on a root that is only near it in time.

        The diagnosis is about the root, unless its first quoted line is nearer to the headline.
        """
        claims = self.diagnosis.select("cause", "candidate", "before", "clue")
        claims += [self.diagnosis.nothing_found] if self.diagnosis.nothing_found else []
        if self.failed_stop:
            claims.append(replace(self.cite_finding(self.failed_stop), role="cause", omits_quote=True))
        if self.diagnosis.is_trigger:
            claims = [*self._cite_restart("cause"), *claims]
        if self.is_root_on_absent_node and self.root is not self.headline:  # it tells why that node was missing
            return [*claims, replace(self.cite_finding(self.root, "inferred"), role="cause")], []
        if self.is_coincidence:  # whether the change led to the failure is for the diagnosis to say
            is_open = not self.diagnosis.select("cause", "candidate")
            return [*claims, *[replace(self.cite_finding(self.root, "same time"), role="clue")] * is_open], []
        if self.root is self.headline or self.diagnosis.is_trigger or self.is_root_restated:
            return claims, []
        root = replace(self.cite_finding(self.root, self._find_basis()), role="cause", earlier=self._list_lost_votes())
        if self.is_linked or self.root.at is None:
            return [root, *claims], []
        if any(isinstance(claim, NodeUnavailable) for claim in claims):
            return claims, [root]
        at = next((claim.at for claim in claims if hasattr(claim, "quote")), None)
        is_nearer = at is not None and abs(at - (self.headline.at or at)) < abs(at - self.root.at)
        return (claims, [root]) if is_nearer or self.prolonging else ([], [root, *claims])

    def _list_lost_votes(self) -> tuple[Finding, ...]:
        """Return the earlier ends of Corosync on nodes that were still out when that of the root cost the quorum."""
        root, graph = self.root, causes.load_graph()
        if root.at is None or root.code not in graph.lost_messaging or self.headline.code not in graph.halting:
            return ()
        out = {away.node for away in self.incident.absences if (away.rejoined or inf) > root.at} - {root.node}
        alike = (fault for fault in self.findings if (fault.code, fault.variant) == (root.code, root.variant))
        return tuple(fault for fault in alike if fault.node in out and (fault.at or inf) <= root.at)

    def _cite_restart(self, role: Role) -> list[AnyClaim]:
        """Return the start that failed after the first failure, unless a line of it is quoted in that role."""
        if self.restart is None:
            return []
        quoted = (one for one in self.diagnosis.select(role) if isinstance(one, ProgramLogged))
        is_quoted = any(one.operation == self.restart.operation for one in quoted)
        return [] if is_quoted else [replace(self.cite_finding(self.restart), role=role)]

    def _find_basis(self) -> Basis:
        """Return how well the root is tied to the headline: it is logged only if every link between them is."""
        if not self.is_linked:
            return "same time"
        chain = [self.headline, *self.ancestors[: self.ancestors.index(self.root)]]
        return "logged" if all(one.link and one.link.basis == "logged" for one in chain) else "inferred"

    def _list_worse(self) -> Iterator[AnyClaim]:
        """Yield what made it worse; a claim and a finding that share a line are the same."""
        others = [one for one in self.findings if one is not self.root and one is not self.headline]
        codes = {one.code for one in (self.root, self.headline, self.failed_stop) if one}
        codes |= {claim.finding.code for claim in self.causes if isinstance(claim, TookOverUnfenced) and claim.finding}
        stops = [one for one in (self.failed_stop, self.root) if one and one.operation == "stop"]
        for claim in self.diagnosis.select("worse"):
            if isinstance(claim, StopTimedOut) and any(claim.resource in stop.resources for stop in stops):
                continue
            same = next((one for one in others if self._shares_line(claim, one)), None)
            codes |= {same.code} if same else set()
            yield replace(claim, finding=same) if same else claim
        yield from () if self.diagnosis.is_trigger else self._cite_restart("worse")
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


def is_refuted_loss(finding: Finding, claims: Sequence[AnyClaim]) -> bool:
    """Return whether a finding takes a silent node for down, of which only a process was frozen."""
    frozen = (one.node for one in claims if isinstance(one, EffectStands) and one.effect == "frozen")
    return finding.node in frozen and bool(find_lesson(finding, "silent"))


def grade_claims(claims: Sequence[AnyClaim]) -> list[Grade | None]:
    """Return the grade of each claim on a cause; None for one that is about something else.

    Beside a root cause, an error is only the failure.  An earlier act belongs to the cause, or else is a suspect.
    """
    has_root = any(map(is_root_cause, claims))
    has_cause = has_root or any(map(gives_reason, claims))
    proofs = {claim.evidence for claim in claims if isinstance(claim, Concluded) and not claim.is_derived}

    doubted = {claim.evidence for claim in claims if claim.role == "candidate"} - {()}

    def grade(claim: AnyClaim) -> Grade | None:
        if claim.role == "before" and claim.evidence in doubted:
            return "suspect"
        is_proof = claim.evidence in proofs and not is_open_error(claim)
        if claim.role == "before" or (claim.role == "cause" and (isinstance(claim, ACTS) or is_proof)):
            return "cause" if has_root or (has_cause and claim.role == "cause") else "suspect"
        if claim.role == "cause":
            is_reason = has_cause and not has_root and (isinstance(claim, ProgramLogged) or gives_reason(claim))
            is_reason = is_reason or (isinstance(claim, ProgramLogged) and claim.stands_alone)
            is_reason = is_reason and not load_vocabulary("restated").search(getattr(claim, "quote", ""))
            is_reason = is_reason and not (isinstance(claim, ProgramLogged) and claim.is_symptom)
            return "cause" if is_reason or is_root_cause(claim) else "failure"
        if isinstance(claim, CutOff) or (has_root and isinstance(claim, ProgramLogged)):
            return "failure"
        return "suspect" if claim.role in ("candidate", "clue") else None

    return [*map(grade, claims)]
