"""Did the constraints turn a small event into harm?  An order was too weak for a stop, or spread a failure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import OrderGap, RestartedBehind, StoppedUnderUser
from pcmklog.incidents.diagnosis.configuration import ANYWHERE, has_configuration, locate_configuration
from pcmklog.incidents.diagnosis.moves.owners.providers import name_in_constraint
from pcmklog.incidents.diagnosis.questions import REACTION_S, SLACK_S, Case, Link, WhyFailed
from pcmklog.incidents.diagnosis.remedies import Remedy, make_remedy
from pcmklog.model import Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.commands.effects import is_within
from pcmklog.state.placement.history import find_input
from pcmklog.state.placement.needs import is_ordered_after, list_provided
from pcmklog.state.resources.side_effects import is_implied
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.resources.transitions import list_transitions
from pcmklog.words import listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource

STOP_REMEDIES = {"one-way": "order-both-ways", "optional": "order-always", "missing": "order-stops"}


class LooseTie(NamedTuple):
    """A `constraint` by which a `user` depends on a resource, without having to stop before it."""

    user: str
    gap: OrderGap
    constraint: str
    line: int


def list_loose_ties(cib: Cib, name: str, running: Iterable[str]) -> Iterator[LooseTie]:
    """Yield how those that still ran depend on a resource: by the orders first, then by colocations alone."""
    users = [one for one in running if one != name and one in cib.resources and not _is_address(cib.resources[one])]
    ordered = set()
    for order in cib.orders:
        if order.then_action == "start" and any(name in cib.units(first) for first in order.first):
            for user in (one for one in users if one in cib.units(order.then)):
                ordered.add(user)
                if not (order.is_mandatory and order.is_symmetrical):
                    yield LooseTie(user, "one-way" if order.is_mandatory else "optional", order.id, order.line)
    for colocation in (one for one in cib.colocations if one.score > 0 and name in cib.units(one.primary)):
        for user in (one for one in users if one in cib.units(colocation.resource) and one not in ordered):
            if not (is_ordered_after(cib, user, name) or is_ordered_after(cib, name, user)):
                yield LooseTie(user, "missing", colocation.id, colocation.line)


def find_early_stop(case: Case, question: WhyFailed) -> Link | None:
    """Return the dependent resource that had not stopped when a stop failed, and the constraint that allowed it.

    It is a cause for storage, if an order or a path in its parameters shows that the other one uses it.
    """
    subject, finding = question.subject, question.subject.finding
    if not subject.is_operation or finding.operation != "stop" or (at := finding.at) is None:
        return None
    name, cib = strip_instance(finding.resources[0]), case.load_cib(at)
    if cib is None or (failed := cib.resources.get(name)) is None or _is_address(failed) or failed.is_fence_device:
        return None
    runs = (run for run in list_runs(case.store) if (run.node, run.role) == (finding.node, "started"))
    runs = (run for run in runs if run.first_seen <= subject.began)
    running = (run.resource for run in runs if (run.until or inf) >= subject.began and (run.stopped or inf) > at)
    is_storage = not has_configuration(failed)
    ties = (one for one in list_loose_ties(cib, name, dict.fromkeys(running)) if is_storage or one.gap != "missing")
    if (tie := next(ties, None)) is None:
        return None
    is_proven = is_storage and (tie.gap != "missing" or _names_path_of(cib.resources[tie.user], failed))
    used = find_input(case.store, at) or find_input(case.store)
    claim = StoppedUnderUser(
        role="cause" if is_proven else "candidate",
        resource=name,
        user=tie.user,
        gap=tie.gap,
        constraint=tie.constraint,
        **cite("inferred", Line(used.source, tie.line) if used else None, None, finding.node),
    )
    values = {"first": name_in_constraint(cib, name), "then": name_in_constraint(cib, tie.user)}
    about = finding if is_proven else f"order of {name}"  # a guess replaces no other step
    return Link(
        (claim,), remedies=(make_remedy(STOP_REMEDIES[tie.gap], about, values | {"constraint": tie.constraint}),)
    )


def _is_address(resource: Resource) -> bool:
    return any(kind == "address" for kind, _ in list_provided(resource))


def _names_path_of(user: Resource, provider: Resource) -> bool:
    folders = [value for kind, value in list_provided(provider) if kind == "path"]
    return any(is_within(user.parameters.text(key), folder) for key in user.parameters for folder in folders)


def find_restarted_followers(case: Case, question: WhyFailed) -> Link | None:
    """Return the resources that were restarted only because they come after the one whose monitor failed."""
    finding = question.subject.finding
    if not question.subject.is_operation or finding.operation != "monitor" or (at := finding.at) is None:
        return None
    name = strip_instance(finding.resources[0])
    failed = {strip_instance(resource) for one in case.findings if one.operation for resource in one.resources}
    hit = {row.resource for row in case.incident.outages} - failed
    cib = case.load_cib(at) if hit else None
    if cib is None or name not in cib.resources:
        return None
    transitions = list_transitions(case.store, at - SLACK_S, at + REACTION_S)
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
    claim = RestartedBehind(
        role="worse",
        resource=name,
        followers=tuple(plans),
        group=group.id if group else "",
        **cite("inferred", next(iter(plans.values())).event, None, finding.node),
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
