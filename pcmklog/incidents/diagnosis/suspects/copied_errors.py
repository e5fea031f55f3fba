"""Suspect the error from a service's log that somebody copied together with the lines of a failed operation."""

from collections.abc import Iterator

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.rulings import POSSIBLE, Suspect
from pcmklog.rules.known.copied_errors import AFTER_FAILURE_S, BEFORE_FAILURE_S, choose_copied_error


def list_copied_error(failure: Failure) -> Iterator[Suspect]:
    """Yield the error if only its time connects it with the failure; a line with a closer tie is judged by that tie."""
    began, until = failure.finding.at, failure.finding.until
    if began is None:
        return
    error = choose_copied_error(failure.store, began - BEFORE_FAILURE_S, (until or began) + AFTER_FAILURE_S)
    if error is None or error.proof in failure.finding.evidence:
        return
    if not any(tied.is_cause and tied.line.proof == error.proof for tied in failure.lines):
        claim = ProgramLogged(program=error.program, quote=error.message, **cite("same time", error.proof, error.ts))
        yield Suspect(POSSIBLE, [claim])
