"""The advice of a single finding as views show it: without the searches of logs that the bundle has."""

from collections.abc import Collection, Sequence
from dataclasses import replace

from pcmklog.database.internal_errors import contain_errors
from pcmklog.incidents.grouping.clusters import Cluster
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.steps.action import drop_searches, render_without_searches
from pcmklog.model import AdviceStep, Finding, Section
from pcmklog.rules.advice.arguments import EvidenceEvents
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.next_step import list_safe_steps
from pcmklog.rules.advice.plan import plan_options
from pcmklog.rules.advice.render import print_steps
from pcmklog.store import Store

READ_PROOF = AdviceStep("Go by the lines that are quoted for this finding.", effect="reads")
ADVICE_OMITTED = (
    "This report omits the advice because it has too many findings. To read it, run `pcmklog whois <bundle> {id}`."
)


def write_advice_left(store: Store, finding: Finding, proofs: EvidenceEvents | None = None) -> str:
    """Return the advice that the logs of the bundle leave to follow; it can be empty."""
    steps: list[AdviceStep] = []
    for step in finding.steps:
        left = render_without_searches(store, finding, step.template, proofs) if step.template else (step,)
        if [own.commands for own in left] == [step.commands] and len(left[0].text) >= len(step.text):
            left = (step,)  # rendered alone, it would repeat the note of an earlier step
        steps += left
    if tuple(steps) == finding.steps:
        return finding.advice
    if steps and steps[0] != finding.steps[0] and not steps[0].is_safe:  # that was never meant to come first
        steps.insert(0, READ_PROOF)
    return print_steps([action.step for action in plan_options(steps, read_final_state(store), finding).actions])


def add_advice_left(
    store: Store,
    rows: Sequence[Section],
    findings: Sequence[Finding],
    clusters: Sequence[Cluster],
    abridged: Collection[str] = (),
) -> list[Section]:
    """Return the rows of findings with `advice_left` where that differs; `clusters` are those of a mixed bundle.

    The advice of the findings whose ids are in `abridged` only says where to find it.  It is replaced as a whole,
    because its steps are not safe without the warnings before them.
    """
    groups = [(cluster.store, cluster.localize_findings()) for cluster in clusters] or [(store, [*findings])]
    additions: dict[str, Section] = {name: {"advice": ADVICE_OMITTED.format(id=name)} for name in abridged}
    with contain_errors(store, "the choice of steps"):
        for own_store, own_findings in groups:
            detailed = [finding for finding in own_findings if finding.id not in abridged]
            proofs = EvidenceEvents(own_store, detailed)
            for finding in detailed:
                if (left := write_advice_left(own_store, finding, proofs)) != finding.advice:
                    additions[finding.id] = {"advice_left": left}
    return [row | additions.get(row["id"], {}) for row in rows]


def keep_first_steps(store: Store, findings: Sequence[Finding], reports: Sequence[IncidentReport]) -> list[Finding]:
    """Return the findings for a verdict, which takes its step from them if there is no incident.

    Each has only what is left of its first step; the others may presuppose what that one shows.
    """
    if reports:
        return [*findings]
    firsts = ((finding, list_safe_steps(finding.steps)[:1]) for finding in findings)
    return [replace(own, steps=tuple(drop_searches(store, own, step) for step in steps)) for own, steps in firsts]
