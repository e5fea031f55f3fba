"""Tell a cause from a symptom.  A link of a chain is a cause only if it is something that can be changed."""

from collections.abc import Iterable
from typing import Literal

from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.incidents.failures.agent_lines import read_meaning
from pcmklog.incidents.failures.errors import is_unanswered
from pcmklog.incidents.failures.line_ties import load_vocabulary
from pcmklog.incidents.failures.reasons import OPEN_REASONS, classify_reason
from pcmklog.model import Finding
from pcmklog.parsers.software.facts import UNKNOWN
from pcmklog.parsers.software.meanings import SORTS
from pcmklog.rules.engine.causes import load_graph, says_why
from pcmklog.state.resources.blocked import NODE_GONE

Grade = Literal["cause", "failure", "suspect"]
OpenQuestion = Literal["cause", "first failure", "origin"]
UNEXPLAINED_ABSENCES = ("failed to start", "separated", "not joined", "lost")
ACTS = (observed.CommandRun, observed.HostRecorded, observed.ConfigurationChanged)


def is_symptom(finding: Finding) -> bool:
    """Return whether a finding says that something failed, and not what was wrong."""
    graph = load_graph()
    return finding.code in graph.symptoms and finding.variant not in (*graph.deliberate, *graph.self_explaining)


def is_dated_by_edit(finding: Finding) -> bool:
    """Return whether the time of a finding is when its file was written, and not when that did harm."""
    return finding.extra.get("dated by") == "edit"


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


def is_meaning_of_line(claim: AnyClaim, sorts: Iterable[str] = SORTS) -> bool:
    """Return whether a claim says what the line of an agent or its service means, of one of these sorts."""
    return isinstance(claim, concluded.Concluded) and claim.kind in (f"agent-{sort}" for sort in sorts)


def gives_reason(claim: AnyClaim) -> bool:
    """Return whether a claim quotes an error that says what was wrong, and not only that something failed."""
    if claim.role != "cause" or not isinstance(claim, observed.ProgramLogged | concluded.RecoveryWaited):
        return False
    if isinstance(claim, observed.ProgramLogged) and (claim.is_symptom or is_unanswered(claim.quote)):
        return False  # a missing socket is no missing file
    is_fatal = isinstance(claim, observed.ProgramLogged) and claim.is_fatal
    is_specific = (is_fatal or load_vocabulary("specific").search(claim.quote)) and not is_open_error(claim)
    return _says_what_is_wrong(claim.quote) or bool(is_specific and not classify_reason(claim.quote))


def states_reason(finding: Finding) -> bool:
    """Return whether the title of a failed operation says what was wrong, in the words of its agent or its status."""
    if not finding.operation or is_unanswered(finding.quote) or not _says_what_is_wrong(finding.quote):
        return False
    meaning = read_meaning(UNKNOWN, finding.quote)
    return meaning is None or meaning.is_deciding


def reports_reason(finding: Finding) -> bool:
    """Return whether a title says why something failed, although that may be another failure."""
    error = finding.quote
    if says_why(finding) or _says_what_is_wrong(error) or load_vocabulary("obstacle").search(error):
        return True
    is_of_agent = bool(finding.operation) or finding.code in load_graph().failed_fencings
    return is_of_agent and bool(load_vocabulary("inability").search(error))


def quotes_program(finding: Finding) -> bool:
    """Return whether the title of a finding has words of what failed, and not only the name of a result."""
    return bool(finding.quote and (finding.daemon or not load_vocabulary("results").search(finding.quote)))


def _says_what_is_wrong(error: str) -> bool:
    reason = classify_reason(error)
    return reason.name not in OPEN_REASONS if reason else bool(load_vocabulary("stated").search(error))


def is_open_error(claim: AnyClaim) -> bool:
    """Return whether a claim quotes an error that only says what failed."""
    if not isinstance(claim, observed.ProgramLogged):
        return False
    if claim.is_symptom:
        return True
    reason = classify_reason(claim.quote)
    return reason.name in OPEN_REASONS if reason else bool(load_vocabulary("restated").search(claim.quote))
