"""Interpret the fencing history in status output, such as that of `crm_mon` or `pcs status`, for the fencing rules.

Each entry is a `Stated` fact: `name` is the target, `node` is the executing node, `ts` is the time of the attempt, and
`snapshot` identifies the output, which was `taken` at a later time.
"""

from collections import defaultdict
from collections.abc import Sequence
from math import inf

from pcmklog.common.windows import DAY_S
from pcmklog.detectors.status import facts_about, status_candidate, status_facts
from pcmklog.model import Finding
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.state.status.status_facts import Stated
from pcmklog.store import Store, once

NOT_FENCING = ("on", "unfencing", "list", "status", "monitor")  # the other actions in a fencing history
FAILED_THEN_SUCCESSFUL = "failed, then successful"


def settle_history(facts: Sequence[Stated]) -> list[Stated]:
    """Return the entries of the fencing history with the state that the later attempts on the same node give them.

    A success is `outdated` if the latest attempt failed, or if the same output shows the node as unclean.  So are the
    failures before that success.  Only some output formats say themselves that a failure was followed by a success.
    """
    unclean = {(fact.snapshot, fact.name) for fact in facts if (fact.subject, fact.state) == ("node", "unclean")}
    history = [fact for fact in facts if fact.subject == "fencing"]
    latest: dict[tuple[str, str], float] = defaultdict(lambda: -inf)  # by node and state
    for entry in history:
        if entry.ts is not None and entry.action not in NOT_FENCING:
            latest[entry.name, entry.state] = max(latest[entry.name, entry.state], entry.ts)

    def settle(entry: Stated) -> Stated:
        if entry.action in NOT_FENCING:
            return entry
        at = inf if entry.ts is None else entry.ts
        if entry.state == "failed" and at < latest[entry.name, "successful"]:
            entry = entry._replace(state=FAILED_THEN_SUCCESSFUL)
        has_failed_since = latest[entry.name, "failed"] > max(at, latest[entry.name, "successful"])
        is_unclean = (entry.snapshot, entry.name) in unclean
        if entry.state.endswith("successful") and (has_failed_since or is_unclean):
            return entry._replace(state="outdated")
        return entry

    return [settle(entry) for entry in history]


@once
def list_history(store: Store) -> list[Stated]:
    """Return the settled entries of the fencing history in all status output."""
    return settle_history(status_facts(store))


def make_history_candidate(
    store: Store, fact: Stated, finding: Finding, superseded_by: Sequence[str] = ()
) -> Candidate:
    """Wrap a finding from the fencing history as a candidate, suppressed if it is over a day older than the output.

    The history keeps old entries, which are unlikely to concern the problem for which the status was saved.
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
