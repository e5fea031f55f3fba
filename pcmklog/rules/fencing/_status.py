"""What status output says of fencing: its history, and unclean nodes that were still online."""

from collections.abc import Sequence

from pcmklog.detectors.status import DAY_S, facts_about, status_candidate
from pcmklog.model import Finding
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.state.status.status_facts import Stated
from pcmklog.store import Store


def make_history_candidate(
    store: Store, fact: Stated, finding: Finding, superseded_by: Sequence[str] = ()
) -> Candidate:
    """Wrap a finding from the fencing history as a candidate, suppressed if it is over a day older than the output.

    An old entry is not what the status was taken for.
    """
    candidate = status_candidate(store, fact, finding, superseded_by)
    is_old = fact.ts is not None and fact.taken is not None and fact.taken - fact.ts > DAY_S
    return candidate._replace(suppressed="it was more than a day before the status was taken") if is_old else candidate


def name_target(fact: Stated) -> str:
    """Return the name of the node to be fenced, which may be known by its id only."""
    return f"node {fact.name}" if fact.name.isdigit() else fact.name


def name_executioner(fact: Stated) -> str:
    """Return ` by node1`, or nothing if the history does not say who fenced."""
    return f" by {fact.node}" if fact.node else ""


def is_being_fenced(store: Store, node: Stated) -> bool:
    """Return whether the same output has a pending fencing of a node, and no failed one."""
    history = facts_about(store, "fencing")
    states = {fact.state for fact in history if (fact.snapshot, fact.name) == (node.snapshot, node.name)}
    return "pending" in states and "failed" not in states
