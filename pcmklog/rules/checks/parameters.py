"""Parameters that do not fit what their agent declares."""

from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.parsers.cib.resources import collect_parameters
from pcmklog.parsers.secret_names import may_name_secret
from pcmklog.parsers.software.declarations import Declaration, Misfit, find_declaration, list_misfits
from pcmklog.rules.checks.setup import Setup, Trap, Traps
from pcmklog.state.config.secret_values import has_secret
from pcmklog.words import listing

TYPES = {"boolean": "true or false", "integer": "a number", "second": "a number of seconds"}


def check_parameters(setup: Setup) -> Traps:
    """Find the misfits.  Where the resource runs in spite of one, only a misspelt name is more than a remark."""
    declared = [(one, found) for one in setup.primitives if (found := find_own_declaration(one))]
    traps = []
    for resource, declaration in declared:
        for misfit in find_misfits(setup.cib, resource):
            ids = (find_element(setup.cib, resource, misfit),)
            traps.append(
                Trap(
                    _describe_misfit(resource, declaration, misfit),
                    setup.locate(*ids),
                    ids,
                    {"resource": resource.id, "name": misfit.name, "meant": misfit.meant},
                    is_change=ids != (resource.id,),
                    cause=misfit.kind,
                    is_remark=misfit.kind != "misspelt" and _runs_well(setup, resource),
                )
            )
    return traps if declared else None


def find_own_declaration(resource: Resource) -> Declaration | None:
    """Return what the agent of a resource declares; a type without a class may be any program."""
    return find_declaration(resource.agent) if ":" in resource.agent else None


def find_misfits(cib: Cib, resource: Resource) -> list[Misfit]:
    """Return the misfits of a resource; none if its agent is not in the table."""
    if (declaration := find_own_declaration(resource)) is None:
        return []
    return list_misfits(declaration, {name: one.value for name, one in collect_parameters(cib, resource).items()})


def is_secret(misfit: Misfit) -> bool:
    """Return whether the value must not be shown, also where only the right name would show that."""
    return any(has_secret(name, misfit.value) or may_name_secret(name) for name in (misfit.name, misfit.meant))


def find_element(cib: Cib, resource: Resource, misfit: Misfit) -> str:
    """Return the id of the nvpair; that of the resource if there is none, or if its line has a secret."""
    ids = () if is_secret(misfit) else collect_parameters(cib, resource).ids(misfit.name)
    return next(iter(ids), resource.id)


def describe_type(declaration: Declaration, name: str) -> str:
    """Return what a parameter takes."""
    parameter = declaration.parameters.get(name) or declaration.parameters[name.replace("-", "_")]
    return TYPES.get(parameter.type) or f"one of {listing(parameter.values)}"


def quote_setting(misfit: Misfit) -> str:
    """Return a parameter with its value, unless that is a secret."""
    return misfit.name if is_secret(misfit) else f"{misfit.name}={misfit.value}"


def _describe_misfit(resource: Resource, declaration: Declaration, misfit: Misfit) -> str:
    agent = f"{resource.agent_type} ({declaration.release})"
    if misfit.kind == "missing":
        return f"{resource.id} lacks the parameter {misfit.name}, which {agent} requires."
    if misfit.kind == "misspelt":
        return f"{resource.id} has the parameter {misfit.name}, but {agent} calls it {misfit.meant}."
    return f"{resource.id} has {quote_setting(misfit)}, but {agent} takes {describe_type(declaration, misfit.name)}."


def _runs_well(setup: Setup, resource: Resource) -> bool:
    state = setup.placement.status.resources.get(resource.id) if setup.placement else None
    return bool(state and state.running_on and not state.failed)
