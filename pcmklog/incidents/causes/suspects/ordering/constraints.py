"""Was an order too weak for a stop?  Find the dependent resource that still ran."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.configuration import has_configuration
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.suspects.owners.providers import name_in_constraint
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import OrderGap, conclude
from pcmklog.model import Line
from pcmklog.rules.checks.colocations import choose_promotion_order
from pcmklog.state.history.change import is_within
from pcmklog.state.placement.history import find_input
from pcmklog.state.placement.needs import is_ordered_after, list_provided
from pcmklog.state.resources.tables import list_runs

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


def list_early_stops(failure: Failure) -> Iterator[Suspect]:
    """Yield the dependent resource that had not stopped when a stop failed, and the constraint that allowed it.

    Storage is needed by it, if an order or a path in its parameters shows that.
    """
    case, subject, finding, at = failure.case, failure.subject, failure.finding, failure.at
    name, cib, failed = failure.name, failure.cib, failure.resource
    if failure.operation != "stop" or cib is None or failed is None or _is_address(failed) or failed.is_fence_device:
        return
    runs = (run for run in list_runs(case.store) if (run.node, run.role) == (finding.node, "started"))
    runs = (run for run in runs if run.first_seen <= subject.began)
    running = (run.resource for run in runs if (run.until or inf) >= subject.began and (run.stopped or inf) > at)
    is_storage = not has_configuration(failed)
    ties = (one for one in list_loose_ties(cib, name, dict.fromkeys(running)) if is_storage or one.gap != "missing")
    if (tie := next(ties, None)) is None:
        return
    is_used = is_storage and (tie.gap != "missing" or _names_path_of(cib.resources[tie.user], failed))
    used = find_input(case.store, at) or find_input(case.store)
    support = cite("inferred", Line(used.source, tie.line) if used else None, None, finding.node)
    claim = conclude("StoppedUnderUser", support, resource=name, user=tie.user, gap=tie.gap, constraint=tie.constraint)
    values = {"first": name_in_constraint(cib, name), "then": name_in_constraint(cib, tie.user)}
    order = choose_promotion_order(cib, tie.user, name) if tie.gap == "missing" else None
    fix = make_remedy(order or STOP_REMEDIES[tie.gap], finding, values | {"constraint": tie.constraint})
    test = replace(fix, about=f"order of {name}", failure=None)  # a guess replaces no other step
    yield Suspect(PROVEN if is_used else POSSIBLE, [claim], fix=[fix], test=[test])


def _is_address(resource: Resource) -> bool:
    return any(kind == "address" for kind, _ in list_provided(resource))


def _names_path_of(user: Resource, provider: Resource) -> bool:
    folders = [value for kind, value in list_provided(provider) if kind == "path"]
    return any(is_within(user.parameters.text(key), folder) for key in user.parameters for folder in folders)
