"""Put together what is known about why an incident happened."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from pcmklog.incidents.clusters import Cluster
from pcmklog.incidents.diagnosis.aggravations import find_aggravations
from pcmklog.incidents.diagnosis.circumstances import find_abnormal_values, find_activities
from pcmklog.incidents.diagnosis.fix import BLOCKING, advise_on_cause, advise_without_cause
from pcmklog.incidents.diagnosis.log_limits import describe_log_limits
from pcmklog.incidents.diagnosis.placement import explain_placement, find_blockage
from pcmklog.incidents.diagnosis.ranking import Telling, find_systemd_stop, find_telling_lines
from pcmklog.incidents.diagnosis.reasons import classify_reason
from pcmklog.incidents.diagnosis.ruled_out import has_system_log, rule_out
from pcmklog.incidents.diagnosis.stated import list_stated
from pcmklog.incidents.diagnosis.statement import Basis, Role, Statement
from pcmklog.incidents.diagnosis.subjects import LOOK_BACK_S, Subject, describe_subject, is_operation
from pcmklog.incidents.diagnosis.triggers import find_commands_on_unit, find_fencing_request, find_trigger
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.verdict import urgent
from pcmklog.model import Finding
from pcmklog.rules.engine import causes
from pcmklog.state.nodes.node_losses import list_unplanned_departures
from pcmklog.store import Store

MAX_INCIDENTS = 10
"""So many incidents, the gravest first, are diagnosed: each one unpacks some megabytes of a large log."""
LOST_WITHIN_S = 120.0  # after a node's last line, within which its peers notice the loss
FENCED = "FEN601"
ORDER = ("trigger", "cause", "before", "clue", "worse")


@dataclass(frozen=True)
class Diagnosis:
    """Why an incident happened, as far as the bundle tells.

    `reason` is the class of the cause.  `searched` is the node whose whole log had no line that stands out.
    `not_covered` are sentences on logs of the failed service that could not be used, or only on an assumption.
    """

    statements: tuple[Statement, ...] = ()
    reason: str | None = None
    searched: str | None = None
    ruled_out: tuple[str, ...] = ()
    fix: str = ""
    not_covered: tuple[str, ...] = ()


def diagnose_incidents(
    store: Store, incidents: Sequence[Incident], findings: Sequence[Finding], clusters: Sequence[Cluster] = ()
) -> dict[str, Diagnosis]:
    """Return the diagnoses of the gravest incidents by their ids; `clusters` are those of a bundle that has several."""
    stores = {finding.id: cluster.store for cluster in clusters for finding in cluster.findings}
    by_id = {finding.id: finding for finding in findings}
    return {one.id: diagnose_incident(stores.get(one.root, store), one, by_id) for one in incidents[:MAX_INCIDENTS]}


def diagnose_incident(store: Store, incident: Incident, by_id: Mapping[str, Finding]) -> Diagnosis:
    """Return the diagnosis of an incident; `by_id` has all findings."""
    if find_fencing_request(store, by_id[incident.headline]):  # whatever else failed at that time did not lead to it
        incident = replace(incident, root=incident.headline)
    root, headline = by_id[incident.root], by_id[incident.headline]
    own = [by_id[name] for name in incident.findings]
    stated = [*list_stated(store, root, "cause")]  # its rule knows the cause, so none is sought
    is_deliberate = root.variant in causes.graph().deliberate or find_fencing_request(store, root) is not None
    is_known = bool(stated) or is_deliberate or find_blockage(store, root) is not None
    subject, lines = (None, []) if is_known else _find_subject(store, incident, by_id)
    lines = lines or (find_systemd_stop(store, subject) if subject else [])
    cause = lines[0].line if lines and lines[0].is_cause else None
    about = _name_operation(subject) if subject and subject.finding not in (root, headline) else ""
    # What a fence agent says of a fencing that succeeded in the end does not tell why the node was fenced.
    is_fenced = subject is not None and subject.finding.code == FENCED
    statements = [*stated, *(_quote(line, about, is_fenced=is_fenced) for line in lines)]
    symptom = subject if subject and _is_symptom(store, subject) else None
    unexplained = None if cause else symptom
    if subject and (symptom or incident.severity == "critical"):
        statements += find_activities(store, subject, lines)
    statements += find_abnormal_values(store, unexplained) if unexplained else ()
    statements = _add_chain(store, incident, by_id, statements)
    placed, still_down = explain_placement(store, own)
    statements += (one for one in placed if all(one[2:5] != known[2:5] for known in statements))
    first = urgent(headline, root)
    if still_down and first is root:  # why a node was lost can wait until the service is back
        first = still_down
    fix = ""
    if subject and cause and first in (root, subject.finding):
        fix = advise_on_cause(store, subject, cause, own)
    reason = classify_reason(cause.message) if cause else None
    has_clue = bool(lines) or any(one.role in ("cause", "clue") for one in statements)
    return Diagnosis(
        tuple(sorted(statements, key=lambda statement: ORDER.index(statement.role))),
        reason.name if reason else None,
        unexplained.finding.node if unexplained and not has_clue and has_system_log(store, unexplained) else None,
        tuple(rule_out(store, unexplained)) if unexplained else (),
        fix or advise_without_cause(store, first, describe_subject(store, first)),
        tuple(describe_log_limits(store, subject, has_cause=cause is not None)) if subject else (),
    )


def _add_chain(
    store: Store, incident: Incident, by_id: Mapping[str, Finding], statements: Sequence[Statement]
) -> list[Statement]:
    """Return the statements with the trigger and what made it worse; the line of the trigger is quoted only once."""
    root = by_id[incident.root]
    subject = describe_subject(store, root)
    stated = list_stated(store, root, "cause")
    if commands := [one for cause in stated for one in find_commands_on_unit(store, root, cause)]:
        statements = [*commands, *statements]
    elif trigger := find_trigger(store, subject) if subject else None:
        statements = [trigger, *(one for one in statements if one.proof != trigger.proof)]
    return [*statements, *find_aggravations(store, incident, [by_id[name] for name in incident.findings])]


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
    apart = headline is not root and root not in causes.ancestors(headline, by_id)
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
    lost = (row.ts for row in list_unplanned_departures(store) if row.node == finding.node)
    return finding.severity != "warning" and any(subject.since <= ts <= subject.until + LOST_WITHIN_S for ts in lost)


def _name_operation(subject: Subject) -> str:
    return f"the {subject.finding.operation} of {subject.finding.resources[0]} failed: "


def _quote(telling: Telling, about: str, *, is_fenced: bool) -> Statement:
    line = telling.line
    text = about + (f"{line.program}: {line.message}" if line.program else line.message)
    basis: Basis = "inferred" if telling.is_cause or telling.is_tied else "same time"
    role: Role = "cause" if telling.is_cause else "worse" if is_fenced and "fence_" in text else "clue"
    return Statement(role, basis, line.ts, line.node, text, line.proof)
