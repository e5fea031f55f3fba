"""Where did a failed start or stop first differ from a good one?  Its later errors follow from that line."""

from collections.abc import Sequence
from dataclasses import replace

from pcmklog.incidents.catalogue import Remedy
from pcmklog.incidents.causes.grading.assessment import CHANGES
from pcmklog.incidents.causes.questions import Case, Link
from pcmklog.incidents.causes.undo.missing import find_missing_name, mention_similar_name, offer_supply, refers_to
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import UnitOutOfOrder, conclude
from pcmklog.incidents.claims.grades import ACTS, gives_reason, is_root_cause, is_symptom
from pcmklog.incidents.failures.fatal_errors import is_troubled
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.impact.stuck_nodes import is_given_up
from pcmklog.model import Finding
from pcmklog.state.divergence.readings import Divergence, find_divergence
from pcmklog.state.nodes.run_index import find_running_pacemaker
from pcmklog.store import Store


def explain_divergence(case: Case, failure: Finding, claims: Sequence[AnyClaim]) -> Link | None:
    """Return the first divergence, unless the `claims` go deeper; an unknown line also yields to a known reason."""
    store, deeper = case.store, [*filter(is_root_cause, claims)]
    if _is_settled(claims, deeper):
        return None
    failure = replace(failure, node=failure.nodes[0]) if len(failure.nodes) == 1 else failure
    has_reason = any(gives_reason(claim) and classify_reason(getattr(claim, "quote", "")) for claim in claims)
    is_open = is_symptom(failure) and not (has_reason or any(isinstance(claim, CHANGES) for claim in claims))
    found = find_divergence(store, failure, lambda line: is_troubled(store, line), is_open=is_open)
    if found is None or (deeper and not found.reading.outranks):
        return None
    line, step, words = found.trouble.line, found.reading.step, found.list_words()
    claim = conclude("diverged", cite("inferred", line.proof, line.ts, line.node), "cause", **words._asdict())
    claim = replace(claim, evidence=(line.proof, *failure.evidence[:1]))
    if found.reading.restarts and "corosync_runs" in found.values:
        step += "\n@goal node-restarted"
    elif step and any(is_given_up(store, fault) for fault in case.findings if fault.node == failure.node):
        step = found.reading.step_if_running or f"{step}\n@goal pacemaker-restarted"
    elif "shutdown" in found.values and not find_running_pacemaker(store, failure.node):
        step += "\n@goal node-runs when='When the node is to run again'"
    values = {name: text.replace("`", "'") for name, text in found.values.items()}
    remedy = Remedy(failure.node or "", step, values, failure=failure)
    return Link((claim,), remedies=(_offer_missing(store, remedy, found),))


def _is_settled(claims: Sequence[AnyClaim], causes: Sequence[AnyClaim]) -> bool:
    """Return whether a logged act proves a cause, or a late unit explains why something was missing."""
    has_act = any(isinstance(claim, ACTS) and claim.role != "trigger" for claim in claims)
    return (bool(causes) and has_act) or any(isinstance(claim, UnitOutOfOrder) for claim in causes)


def _offer_missing(store: Store, remedy: Remedy, found: Divergence) -> Remedy:
    """Return a step with the alternative for a missing file that only this node's corosync.conf refers to."""
    missing, node = find_missing_name(found.trouble.line.message), found.trouble.line.node
    if not (missing and node and remedy.step):
        return remedy
    edit = found.values["edit"] if "edit" in found.reading.needs else ""
    if not refers_to(edit, missing):
        return mention_similar_name(store, remedy, node, missing)
    return offer_supply(store, remedy, node, missing, "supply-missing-key" if "keyfile" in edit else "supply-missing")
