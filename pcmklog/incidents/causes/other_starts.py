"""Ask about the starts that failed after the first: of the same resource on the next node, or of another service."""

from collections.abc import Iterable, Sequence

from pcmklog.incidents.causes.chain import Answer, follow_chain
from pcmklog.incidents.causes.questions import Case, Link, WhyAlsoFailed, WhyFound
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.grades import gives_reason, is_meaning_of_line, is_root_cause, is_symptom
from pcmklog.incidents.claims.observed import Found, ProgramLogged
from pcmklog.incidents.failures.reasons import OF_WHOLE_NODE, classify_reason, extract_arguments
from pcmklog.incidents.failures.subjects import BLOCKING, is_operation
from pcmklog.incidents.failures.tied_lines import VARIABLE
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance


def ask_next_node(case: Case, start: Finding, chain: Sequence[Answer]) -> list[Answer]:
    """Return the reason of the same start on another node, if the `chain` of the first failure has no error.

    That reason is the cause, since it kept the service down.  The first failure is the trigger, unless that has one.
    """
    first = case.by_id[case.incident.root]
    if not _are_failed_starts(first, start) or _name_resource(first) != _name_resource(start):
        return []
    if any(not (isinstance(claim, ProgramLogged) and claim.is_symptom) for claim in _list_causes(chain)):
        return []
    answers = [*follow_chain(case, WhyFound(start, is_earlier=True))]
    if not _has_reason(answers):
        return []
    if any(link.has_role("trigger") for answer in chain for link in answer.links):
        return answers
    support = cite("logged", next(iter(first.evidence), None), first.at, first.node)
    return [Answer(WhyFound(first), (Link((Found(role="trigger", finding=first, **support),)),)), *answers]


def ask_other_service(case: Case, start: Finding, chain: Sequence[Answer], later: Sequence[Answer]) -> list[Answer]:
    """Return the reason for which another service did not start, or an empty answer if that is open.

    There is no answer if the cause in the `chain` of the first failure may be its cause too.
    """
    first = case.by_id[case.incident.root]
    services = {row.resource: row.parent or row.resource for row in case.incident.outages}
    if not _are_failed_starts(first, start) or start.caused_by:
        return []
    own = services.get(_name_resource(start))
    asked = [first, *(one.question.finding for one in later if isinstance(one.question, WhyAlsoFailed))]
    if own is None or any(services.get(_name_resource(one), own) == own for one in asked):
        return []
    answers = [*follow_chain(case, WhyFound(start, is_earlier=True))]
    if not _has_reason(answers):
        is_confined = _has_reason(chain) and all(map(_is_of_one_service, _list_causes(chain)))
        return [Answer(WhyAlsoFailed(start), ())] if is_confined else []
    if _identify_reasons(answers) & _identify_reasons(chain):
        return []
    links = (link for answer in answers for link in answer.links if not link.has_role("candidate"))
    return [Answer(WhyAlsoFailed(start), (*links,))]


def split_failed_starts(
    root: Finding, chain: Sequence[Answer], later: Sequence[Answer]
) -> tuple[tuple[Finding, ...], tuple[Finding, ...]]:
    """Return the failed starts that have a cause of their own, and those that the causes of the others leave open."""
    asked = [(one.question.finding, one.links) for one in later if isinstance(one.question, WhyAlsoFailed)]
    explained = tuple(start for start, links in asked if links)
    unexplained = [root] if explained and not _has_reason(chain) else []
    return explained, (*unexplained, *(start for start, links in asked if not links))


def _are_failed_starts(*findings: Finding) -> bool:
    return all(is_operation(one) and one.operation in BLOCKING and is_symptom(one) for one in findings)


def _name_resource(finding: Finding) -> str:
    return strip_instance(finding.resources[0])


def _list_causes(answers: Iterable[Answer]) -> list[AnyClaim]:
    return [claim for answer in answers for link in answer.links for claim in link.claims if claim.role == "cause"]


def _has_reason(answers: Iterable[Answer]) -> bool:
    return any(is_root_cause(claim) or gives_reason(claim) for claim in _list_causes(answers))


def _is_of_one_service(claim: AnyClaim) -> bool:
    """Return whether a cause is only what one service said, and not of something that its whole node lacks."""
    if not isinstance(claim, ProgramLogged):
        return is_meaning_of_line(claim)
    reason = classify_reason(claim.quote)
    return reason is None or reason.name not in OF_WHOLE_NODE


def _identify_reasons(answers: Iterable[Answer]) -> set[object]:
    """Return what is equal where two services fail for one reason: its proof, or the error and what that names."""
    found: set[object] = set()
    for claim in _list_causes(answers):
        found.update(claim.evidence[:1])
        if isinstance(claim, ProgramLogged) and not claim.is_symptom:
            reason, named = classify_reason(claim.quote), extract_arguments(claim.quote)
            if reason and (named or reason.name in OF_WHOLE_NODE):
                found.add((reason.name, *(() if reason.name in OF_WHOLE_NODE else sorted(named.items()))))
            else:
                found.add(VARIABLE.sub("0", claim.quote))
    return found
