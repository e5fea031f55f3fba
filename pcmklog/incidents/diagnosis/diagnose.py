"""Put together what is known about why an incident happened."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from pcmklog.incidents.claims import AnyClaim, Basis, NothingStandsOut, ProgramLogged, Role, cite
from pcmklog.incidents.diagnosis.aggravations import find_aggravations
from pcmklog.incidents.diagnosis.circumstances import find_abnormal_values, find_activities
from pcmklog.incidents.diagnosis.log_limits import describe_log_limits
from pcmklog.incidents.diagnosis.placement import explain_placement, find_blockage
from pcmklog.incidents.diagnosis.ranking import Telling, find_systemd_stop, find_telling_lines
from pcmklog.incidents.diagnosis.reasons import classify_reason
from pcmklog.incidents.diagnosis.ruled_out import get_log_span, has_system_log, rule_out
from pcmklog.incidents.diagnosis.stated import list_stated
from pcmklog.incidents.diagnosis.subjects import BLOCKING, LOOK_BACK_S, Subject, describe_subject, is_operation
from pcmklog.incidents.diagnosis.triggers import find_commands_on_unit, find_fencing_request, find_trigger
from pcmklog.incidents.grouping import Incident
from pcmklog.model import Finding
from pcmklog.rules.engine import causes
from pcmklog.state.host.logs.lines import LogLine
from pcmklog.state.nodes.absences import list_loss_times
from pcmklog.store import Store

LOST_WITHIN_S = 120.0  # after a node's last line, within which its peers notice the loss
FENCED = "FEN601"
ORDER = ("trigger", "cause", "before", "clue", "worse")


@dataclass(frozen=True)
class Diagnosis:
    """Why an incident happened, as far as the bundle tells.

    `claims` are in the order of their roles, and `reason` is the class of the cause.  `not_covered` are sentences on
    logs of the failed service that could not be used, or only on an assumption.

    The next step follows from the rest: the `subject` whose cause was sought, the line that is its `cause`, the finding
    that is the `root` after all, and the finding of a service that is `still_blocked` when the logs end.
    """

    claims: tuple[AnyClaim, ...] = ()
    reason: str | None = None
    nothing_found: NothingStandsOut | None = None
    ruled_out: tuple[AnyClaim, ...] = ()
    not_covered: tuple[str, ...] = ()
    subject: Subject | None = None
    cause: LogLine | None = None
    root: Finding | None = None
    still_blocked: Finding | None = None

    def select(self, *roles: Role) -> list[AnyClaim]:
        """Return the claims that have one of these roles."""
        return [claim for claim in self.claims if claim.role in roles]


def diagnose_incident(store: Store, incident: Incident, by_id: Mapping[str, Finding]) -> Diagnosis:
    """Return the diagnosis of an incident; `by_id` has all findings."""
    if find_fencing_request(store, by_id[incident.headline]):  # whatever else failed at that time did not lead to it
        incident = replace(incident, root=incident.headline)
    root, headline = by_id[incident.root], by_id[incident.headline]
    own = [by_id[name] for name in incident.findings]
    stated = [*list_stated(store, root, "cause")]  # its rule knows the cause, so none is sought
    is_deliberate = root.variant in causes.load_graph().deliberate or find_fencing_request(store, root) is not None
    is_known = bool(stated) or is_deliberate or find_blockage(store, root) is not None
    subject, lines = (None, []) if is_known else _find_subject(store, incident, by_id)
    lines = lines or (find_systemd_stop(store, subject) if subject else [])
    cause = lines[0].line if lines and lines[0].is_cause else None
    about = subject.finding if subject and subject.finding not in (root, headline) else None
    # What a fence agent says of a fencing that succeeded in the end does not tell why the node was fenced.
    is_fenced = subject is not None and subject.finding.code == FENCED
    claims = [*stated, *(_quote(line, about, is_fenced=is_fenced) for line in lines)]
    symptom = subject if subject and _is_symptom(store, subject) else None
    unexplained = None if cause else symptom
    if subject and (symptom or incident.severity == "critical"):
        claims += find_activities(store, subject, lines)
    claims += find_abnormal_values(store, unexplained) if unexplained else ()
    claims = _add_chain(store, incident, by_id, claims)
    placed, still_down = explain_placement(store, own)
    claims += (one for one in placed if not any(map(one.says_the_same, claims)))
    reason = classify_reason(cause.message) if cause else None
    has_clue = bool(lines) or any(one.role in ("cause", "clue") for one in claims)
    return Diagnosis(
        claims=tuple(sorted(claims, key=lambda claim: ORDER.index(claim.role))),
        reason=reason.name if reason else None,
        nothing_found=_record_search(store, unexplained) if unexplained and not has_clue else None,
        ruled_out=tuple(rule_out(store, unexplained)) if unexplained else (),
        not_covered=tuple(describe_log_limits(store, subject, has_cause=cause is not None)) if subject else (),
        subject=subject,
        cause=cause,
        root=root,
        still_blocked=still_down,
    )


def _record_search(store: Store, subject: Subject) -> NothingStandsOut | None:
    """Return that no line stands out, if the bundle has the whole log of the node."""
    if not has_system_log(store, subject):
        return None
    return NothingStandsOut(basis="not in the logs", searched=get_log_span(subject), node=subject.finding.node)


def _add_chain(
    store: Store, incident: Incident, by_id: Mapping[str, Finding], claims: Sequence[AnyClaim]
) -> list[AnyClaim]:
    """Return the claims with the trigger and what made it worse; the line of the trigger is quoted only once."""
    root = by_id[incident.root]
    subject = describe_subject(store, root)
    stated = list_stated(store, root, "cause")
    if commands := [one for cause in stated for one in find_commands_on_unit(store, root, cause)]:
        claims = [*commands, *claims]
    elif trigger := find_trigger(store, subject) if subject else None:
        claims = [trigger, *(one for one in claims if one.evidence != trigger.evidence)]
    return [*claims, *find_aggravations(store, incident, [by_id[name] for name in incident.findings])]


def _find_subject(
    store: Store, incident: Incident, by_id: Mapping[str, Finding]
) -> tuple[Subject | None, list[Telling]]:
    """Return the finding whose cause is sought, with its lines.

    That is the root; else a headline that it did not cause; else a start that failed during the recovery.
    """
    root, headline = by_id[incident.root], by_id[incident.headline]
    near = (one for one in by_id.values() if one.at is not None and abs(one.at - (root.at or 0.0)) <= LOOK_BACK_S)
    proofs = (proof for one in (*map(by_id.__getitem__, incident.findings), *near) for proof in one.evidence)
    numbers = {proof for proof in proofs if isinstance(proof, int)}
    told = {event.text for event in store.known(numbers).values() if event.text}
    troubled = [one.at for one in by_id.values() if one.at is not None and one.severity != "info"]
    apart = headline is not root and root not in causes.list_ancestors(headline, by_id)
    subjects = [one for finding in (root, headline)[: 1 + apart] if (one := describe_subject(store, finding))]
    for subject in subjects:
        is_minor = subject.finding.severity == "warning" and not subject.is_operation
        if not is_minor and (lines := find_telling_lines(store, subject, told, troubled)):
            return subject, lines
    starts = (by_id[name] for name in incident.findings if by_id[name].operation in BLOCKING)
    starts = (one for one in starts if one.at is None or root.at is None or one.at >= root.at - causes.STAMP_SLACK)
    for finding in [one for one in starts if is_operation(one) and one.severity != "warning"][:1]:
        start = describe_subject(store, finding) if all(one.finding is not finding for one in subjects) else None
        if start and (lines := find_telling_lines(store, start, told, troubled)) and lines[0].is_cause:
            return start, lines
    return next(iter(subjects), None), []


def _is_symptom(store: Store, subject: Subject) -> bool:
    """Return whether an operation, a process or a node failed; a wrong setting or a full disk is a cause itself."""
    finding = subject.finding
    if subject.is_operation or finding.daemon:
        return True
    lost = list_loss_times(store, finding.node)
    return finding.severity != "warning" and any(subject.since <= ts <= subject.until + LOST_WITHIN_S for ts in lost)


def _quote(telling: Telling, about: Finding | None, *, is_fenced: bool) -> AnyClaim:
    """Return the claim for a line; `about` is the failure that it explains, if the headline does not name that."""
    line = telling.line
    basis: Basis = "inferred" if telling.is_cause or telling.is_tied else "same time"
    is_from_fencing = is_fenced and ("fence_" in line.program or "fence_" in line.message)
    return ProgramLogged(
        role="cause" if telling.is_cause else "worse" if is_from_fencing else "clue",
        program=line.program,
        quote=line.message,
        operation=about.operation if about else "",
        resource=about.resources[0] if about else "",
        **cite(basis, line.proof, line.ts, line.node),
    )
