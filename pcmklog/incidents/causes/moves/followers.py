"""Did the constraints spread a failure?  Find the resources that were restarted only for their order."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pcmklog.common.windows import COMMAND_EFFECT_S, ROUNDING_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.configuration import ANYWHERE, has_configuration, locate_configuration
from pcmklog.incidents.causes.questions import Case, Link, WhyFailed
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.impact.downtime import is_lasting
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.placement.needs import is_ordered_after
from pcmklog.state.resources.side_effects import is_implied
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.resources.transitions import list_transitions
from pcmklog.words import list_first, listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource

MAX_FOLLOWERS = 4


def find_restarted_followers(case: Case, question: WhyFailed) -> Link | None:
    """Return the resources that were restarted only because they come after the one whose monitor failed."""
    finding = question.subject.finding
    if not question.subject.is_operation or finding.operation != "monitor" or (at := finding.at) is None:
        return None
    name = strip_instance(finding.resources[0])
    failed = {strip_instance(resource) for one in case.findings if one.operation for resource in one.resources}
    hit = {row.resource for row in case.incident.outages if not is_lasting(row)} - failed
    cib = case.load_cib(at) if hit else None
    if cib is None or name not in cib.resources or not has_configuration(cib.resources[name]):
        return None  # what comes after an address or storage needs it
    transitions = list_transitions(case.store, at - ROUNDING_S, at + COMMAND_EFFECT_S)
    recoveries = (one for one in transitions if any((m.action, m.resource) == ("recover", name) for m in one.moves))
    plans = {
        move.resource: move
        for move in next((one.moves for one in recoveries), ())
        if is_implied(move) and move.resource in hit and is_ordered_after(cib, move.resource, name)
    }
    if not plans:
        return None
    parent = cib.resources.get(cib.resources[name].parent)
    group = parent if parent and parent.kind == "group" and plans.keys() <= {*parent.children} else None
    support = cite("inferred", next(iter(plans.values())).event, None, finding.node)
    names, group_id = list_first([*plans], MAX_FOLLOWERS), group.id if group else ""
    claim = conclude(
        "RestartedBehind", support, "worse", resource=name, followers=names, are_several=len(plans) > 1, group=group_id
    )
    is_repeated = sum(run.resource == name and run.ending == "failed" for run in list_runs(case.store)) > 1
    return Link((claim,), remedies=tuple(_advise_last_place(case, group, name)) if group and is_repeated else ())


def _advise_last_place(case: Case, group: Resource, name: str) -> Iterator[Remedy]:
    """Yield the move to the end of its group for a member that is no address, no storage and no known server."""
    newest = case.load_cib()
    member, now = (newest.resources.get(one) if newest else None for one in (name, group.id))
    if member is None or now is None or now.children != group.children or member.is_cloned:
        return
    if has_configuration(member) and locate_configuration(member).files == ANYWHERE:
        later = group.children[group.children.index(name) + 1 :]
        values = {"resource": name, "group": group.id, "last": group.children[-1], "followers": listing(later)}
        yield make_remedy("put-last", f"place of {name}", values)
