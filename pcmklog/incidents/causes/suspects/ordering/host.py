"""Offer what the host had in the way of a resource: its storage, or a unit that was still waiting."""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.incidents.catalogue import get_entry, make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import Ruling, Suspect
from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.failures.obstacle import Obstacle
from pcmklog.incidents.failures.obstacles import list_obstacles
from pcmklog.incidents.failures.subjects import describe_subject, is_operation


def list_host_obstacles(failure: Failure) -> Iterator[Suspect]:
    """Yield the obstacles of an operation; for a fault of the storage, those of the first operation that it hit."""
    subjects = [failure.subject]
    if failure.finding.code in get_entry("storage-early").harms:
        hit = [found for found in failure.case.findings if is_operation(found) and found.node == failure.node]
        subjects += filter(None, (describe_subject(failure.store, finding) for finding in hit[:1]))
    elif not failure.is_operation:
        return
    about = failure.finding if failure.is_operation else failure.node or ""
    lists = ([*list_obstacles(failure.store, failure.cib, subject, failure.errors)] for subject in subjects)
    for obstacle in next(filter(None, lists), ()):
        values = {"node": failure.node or "the node", **obstacle.values}
        support = cite("inferred", obstacle.proof, obstacle.at, failure.node)
        claim = Concluded(kind=obstacle.entry, values=tuple(values.items()), **support)
        fix = make_remedy(obstacle.fix or obstacle.entry, about, values)
        test = replace(fix, step=get_entry(obstacle.entry).test or fix.step, prevention="")
        yield Suspect(Ruling(_choose_role(obstacle)), [claim], fix=[fix], test=[test])


def _choose_role(obstacle: Obstacle) -> Role:
    """Return the role of an obstacle.  Two signs prove it, and one sign makes it a possible cause."""
    count = sum(obstacle.signs.values())
    if count > 1:
        return "cause"
    return "candidate" if count else "clue"
