"""Did several nodes go down at once, or several operations time out?  That points to something that they share."""

from collections.abc import Iterator
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded, conclude
from pcmklog.incidents.diagnosis.catalogue import make_remedy
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.questions import Case
from pcmklog.incidents.diagnosis.rulings import NOTED, POSSIBLE, Suspect
from pcmklog.incidents.lessons import find_lesson
from pcmklog.model import Finding
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.nodes.absences import list_loss_times
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.words import natural

SAME_TIME_S = 3.0
MAX_SILENCE_S = 600.0  # between the last lines of two nodes, if no peer was left to date their ends
MIN_TIMEOUTS = 3
CONTAINER = compile_lazily(r".+-(?:docker|podman)-\d+")  # how Pacemaker names the container of a bundle


def list_shared_wait(failure: Failure) -> Iterator[Suspect]:
    """Yield what several operations of a node share, if only status output shows that they timed out at once."""
    facts = (one for one in list_status_facts(failure.store) if one.proof in failure.finding.evidence)
    hung = {one.name: one for one in facts if one.state == "timed out" and one.ts is not None}
    together = [one for one in hung.values() if abs((one.ts or inf) - failure.at) <= SAME_TIME_S]
    if failure.node and len(together) >= MIN_TIMEOUTS:
        are_containers = all(CONTAINER.fullmatch(one.name) for one in together)
        shared = "the container engine" if are_containers else "the storage or service that they all use"
        values = {"count": str(len(together)), "node": failure.node, "shared": shared}
        support = cite("inferred", together[0].proof, failure.at, failure.node)
        claim = Concluded(kind="timed-out-together", values=tuple(values.items()), **support)
        yield Suspect(POSSIBLE, [claim], [make_remedy("timed-out-together", failure.node, values)])


def list_shared_fate(case: Case) -> Iterator[Suspect]:
    """Yield the nodes that went down with the first: lost in the same seconds, or before one could miss another."""
    root = case.by_id[case.incident.root]
    down = [one for one in case.findings if find_lesson(one, "silent") and one.node and one.at and one.until]
    group = [one for one in down if _is_together(case, root, one)] if root in down else []
    nodes = tuple(sorted({one.node or "" for one in group}, key=natural))
    if len(nodes) < 2:
        return
    until = min(min(_find_loss(case, one), one.until or inf) for one in group)
    fencings = (row for row in read_fencings(case.store) if row.target in nodes)
    begins = (row.wanted or row.tried or row.ended or inf for row in fencings)
    if any((root.at or 0.0) - MAX_SILENCE_S <= at < until for at in begins):
        return
    claim = conclude("WentDownTogether", cite("same time", root.evidence[0], root.at), nodes=nodes)
    yield Suspect(NOTED, [claim], [make_remedy("find-shared-fault", root.node or "", {"nodes": " ".join(nodes)})])


def _find_loss(case: Case, finding: Finding) -> float:
    """Return when a peer missed the node of a finding; infinity if none did."""
    since, until = (finding.at or 0.0) - SAME_TIME_S, (finding.until or inf) + SAME_TIME_S
    return next((at for at in list_loss_times(case.store, finding.node) if since <= at <= until), inf)


def _is_together(case: Case, first: Finding, other: Finding) -> bool:
    losses = _find_loss(case, first), _find_loss(case, other)
    if min(losses) < inf:
        return abs(losses[0] - losses[1]) <= SAME_TIME_S
    earlier, later = sorted((first.at or 0.0, other.at or 0.0))
    boots = [row for row in case.store.table("boot") if row.ts > later and case.incident.covers(row.ts)]
    is_overlap = later < min(first.until or inf, other.until or inf) and later - earlier <= MAX_SILENCE_S
    return is_overlap and {first.node, other.node} <= {row.node for row in boots}
