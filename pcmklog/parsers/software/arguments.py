"""Fill the `arguments` of a service's file from the parameters of a resource."""

from contextlib import suppress
from typing import TYPE_CHECKING

from pcmklog.parsers.software.declarations import find_declaration

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource
    from pcmklog.parsers.software.facts import Software


def fill_arguments(software: Software, resource: Resource | None) -> dict[str, str]:
    """Return those whose parameters are set or have a default; all but paths are in lower case."""
    declaration = find_declaration(resource.agent) if resource and software.arguments else None
    declared = declaration.parameters.items() if declaration else ()
    parameters = {name: parameter.default for name, parameter in declared if parameter.default}
    if resource:
        parameters |= {name: resource.parameters.text(name).rstrip("/") for name in resource.parameters}
    values = {}
    for name, form in software.arguments.items():
        with suppress(KeyError):
            value = form.format_map(parameters)
            values[name] = value if value.startswith("/") else value.lower()
    return values
