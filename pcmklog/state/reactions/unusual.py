"""List the settings of a CIB that few clusters have.  What the cluster did not do leaves no line that leads to them."""

from collections.abc import Collection, Iterator

from pcmklog.parsers.cib.model import Resource
from pcmklog.parsers.cib.values import UNPROMOTED, parse_int, parse_role
from pcmklog.parsers.options import Scope, load_options
from pcmklog.state.reactions.model import Constraint, OptionValue, Setting
from pcmklog.state.reactions.settings import CibSettings

MAX_RESOURCES = 200
USUAL_OF_CONSTRAINTS = ("score", "action", "role", "boolean-op")
"""The endings of options that most rules, or most constraints on a promotable clone, have."""


def list_unusual_settings(settings: CibSettings, resources: Collection[str] | None = None) -> list[Setting]:
    """Return those of some resources or of all, and then those of their constraints.

    Of an option that several resources have with one value, the first stands for all.  Cluster properties are left out:
    one that concerns no resource in particular is mostly a bystander.
    """
    cib = settings.cib
    named = (each for each in cib.resources.values() if resources is None or each.id in resources)
    primitives = [each for each in named if each.kind == "primitive" and not each.is_fence_device][:MAX_RESOURCES]
    options = [option for resource in primitives for option in _list_options(settings, resource)]
    constraints = _list_constraints(settings, {each.id for each in primitives})
    alike = {(each.name, each.value): each for each in reversed(options) if each and not each.is_default}
    return [*reversed(alike.values()), *constraints]


def _list_rare(scope: Scope, present: Collection[str] | None = None) -> list[str]:
    options = (each for each in load_options(scope).values() if not each.is_common)
    return [
        each.name for each in options if present is None or any(key in present for key in (each.name, *each.aliases))
    ]


def _list_options(settings: CibSettings, resource: Resource) -> Iterator[OptionValue | None]:
    name = resource.id
    for scope in ("resource", "group", "clone"):
        yield from (settings.read_meta(name, option, scope) for option in _list_rare(scope, resource.meta))
    yield from (settings.read_parameter(name, option, "remote") for option in _list_rare("remote", resource.parameters))
    for operation in resource.operations:
        found = (
            settings.read_operation(name, operation.name, each, operation.interval_ms)
            for each in _list_rare("operation")
        )
        yield from found
    if (most := settings.read_meta(name, "clone-max", "clone")) and 0 < parse_int(most.value) < len(settings.cib.nodes):
        yield most


def _list_constraints(settings: CibSettings, primitives: Collection[str]) -> Iterator[Constraint]:
    cib = settings.cib
    pairs = [
        *((each.id, "places", each.resource, "") for each in cib.locations),
        *((each.id, "with" if each.score >= 0 else "apart", each.resource, each.primary) for each in cib.colocations),
        *((each.id, "after", each.then, each.first[0]) for each in cib.orders),
        *((each.id, "ticket", each.resource, each.ticket) for each in cib.tickets),
    ]
    seen = set()
    for element, relation, resource, other in pairs:
        if element not in seen and any(unit in primitives for name in (resource, other) for unit in cib.units(name)):
            seen.add(element)
            constraint = settings.read_constraint(element, relation, resource, other)
            if constraint and any(map(_is_rare, constraint.options)):
                yield constraint


def _is_rare(option: tuple[str, str]) -> bool:
    name, value = option
    return not name.endswith(USUAL_OF_CONSTRAINTS) or parse_role(value) == UNPROMOTED
