"""Word the general rule behind a cause, and the usual causes of a failure.  Only `pcmklog why` prints these."""

from collections.abc import Iterator

from pcmklog.incidents.causes.ruled_out import list_kernel_sources
from pcmklog.incidents.claims import concluded
from pcmklog.incidents.claims.grades import is_symptom
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.cause import list_causes
from pcmklog.report.narrative.claims import word_claim, word_explanation
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.prose import drop_repeats, join_sentences
from pcmklog.report.narrative.types import Prose

NO_KERNEL_LOG = "[no kernel log] "  # opens a usual cause that a kernel log would have shown


def write_explanation(case: IncidentContext) -> Prose:
    """Return the general rule behind the cause, or else behind the first failure."""
    root = case.report.root
    if case.cause is None:
        return findings.word_lesson(case.first_failure, "explanation")
    general = next(filter(None, map(word_explanation, list_causes(case))), [])
    says_only_failure = is_symptom(root) and (root.operation or isinstance(case.cause, concluded.Conclusion))
    return general if general or says_only_failure else findings.word_lesson(root, "explanation")


def list_usual_causes(case: IncidentContext) -> list[Prose]:
    """Return the usual causes of the first failure that the bundle can neither show nor exclude."""
    if case.cause is not None:
        return []
    suspects = case.report.select_graded("suspect")
    diagnosed = [word_claim(claim) for claim in suspects if claim.family == concluded.NOT_RULED_OUT]
    return drop_repeats(diagnosed or (() if case.is_excerpt else _list_causes_of_rule(case)))


def _list_causes_of_rule(case: IncidentContext) -> Iterator[Prose]:
    failure = case.first_failure
    with_kernel_log = {row.node for row in case.store.sources if row.id in list_kernel_sources(case.store)}
    for template in findings.find_template(failure, "possible").splitlines():
        if not template.startswith(NO_KERNEL_LOG):
            yield findings.fill_template(template, failure)
        elif failure.node not in with_kernel_log:
            sentence = findings.fill_template(template.removeprefix(NO_KERNEL_LOG), failure)
            yield join_sentences([sentence, ["The bundle contains no kernel log from that node."]]) if sentence else []
