"""Tell a cause from a symptom.  A link of a chain is a cause only if it is something that can be changed."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Literal

from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.incidents.failures.errors import is_unanswered
from pcmklog.incidents.failures.line_ties import load_vocabulary
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.model import Finding
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.resources.blocked import NODE_GONE

Grade = Literal["cause", "failure", "suspect"]
OPEN_REASONS = ("timeout", "missing device", "busy")
"""The classes of errors that only say that something else was wrong."""
UNEXPLAINED_ABSENCES = ("failed to start", "separated", "not joined", "lost")
ACTS = (observed.CommandRun, observed.HostRecorded, observed.ConfigurationChanged)


def is_symptom(finding: Finding) -> bool:
    """Return whether a finding says that something failed, and not what was wrong."""
    graph = load_graph()
    return finding.code in graph.symptoms and finding.variant not in (*graph.deliberate, *graph.self_explaining)


def is_root_cause(claim: AnyClaim) -> bool:
    """Return whether a claim is proven, and a state that can be changed: more than what a failed program said."""
    if claim.role != "cause":
        return False
    match claim:
        case observed.Found():
            return not is_symptom(claim.finding)
        case observed.NoPlace():
            return claim.reason.kind not in NODE_GONE
        case concluded.NodeUnavailable():
            return claim.away.how not in UNEXPLAINED_ABSENCES
        case _:
            return not isinstance(claim, (*ACTS, observed.ProgramLogged, concluded.RecoveryWaited, concluded.CutOff))


def gives_reason(claim: AnyClaim) -> bool:
    """Return whether a claim quotes an error that says what was wrong, and not only that something failed."""
    if claim.role != "cause" or not isinstance(claim, observed.ProgramLogged | concluded.RecoveryWaited):
        return False
    if isinstance(claim, observed.ProgramLogged) and is_unanswered(claim.quote):  # a missing socket is no missing file
        return False
    reason = classify_reason(claim.quote)
    is_specific = load_vocabulary("specific").search(claim.quote) and not _is_open_error(claim)
    return reason.name not in OPEN_REASONS if reason else bool(is_specific)


def _is_open_error(claim: AnyClaim) -> bool:
    """Return whether a claim quotes an error that only says what failed."""
    if not isinstance(claim, observed.ProgramLogged):
        return False
    reason = classify_reason(claim.quote)
    return reason.name in OPEN_REASONS if reason else bool(load_vocabulary("restated").search(claim.quote))


def grade_claims(claims: Sequence[AnyClaim]) -> list[Grade | None]:
    """Return the grade of each claim on a cause; None for one that is about something else.

    Beside a root cause, an error is only the failure.  An earlier act belongs to the cause, or else is a suspect.
    """
    has_root = any(map(is_root_cause, claims))
    has_cause = has_root or any(map(gives_reason, claims))
    proofs = {claim.evidence for claim in claims if isinstance(claim, concluded.Concluded)}

    doubted = {claim.evidence for claim in claims if claim.role == "candidate"} - {()}

    def grade(claim: AnyClaim) -> Grade | None:
        if claim.role == "before" and claim.evidence in doubted:
            return "suspect"
        is_proof = claim.evidence in proofs and not _is_open_error(claim)
        if claim.role == "before" or (claim.role == "cause" and (isinstance(claim, ACTS) or is_proof)):
            return "cause" if has_root or (has_cause and claim.role == "cause") else "suspect"
        if claim.role == "cause":
            is_reason = (
                has_cause and not has_root and (isinstance(claim, observed.ProgramLogged) or gives_reason(claim))
            )
            is_reason = is_reason and not load_vocabulary("restated").search(getattr(claim, "quote", ""))
            return "cause" if is_reason or is_root_cause(claim) else "failure"
        if isinstance(claim, concluded.CutOff) or (has_root and isinstance(claim, observed.ProgramLogged)):
            return "failure"
        return "suspect" if claim.role in ("candidate", "clue") else None

    return [*map(grade, claims)]
