"""Recognise the node attributes that an agent maintains, and find its resource.

They stand for a state of the data or the machine.  Changing one by hand hides that state and does not mend it.
"""

import re
from collections.abc import Callable

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cib.model import Cib, Node, Resource
from pcmklog.parsers.software.facts import is_known_attribute, list_software
from pcmklog.parsers.user_patterns import compile_pattern

MEASURED = compile_lazily(r"(?:.*[-_])?ping.*|ethmonitor-.+")


def find_setter(cib: Cib, name: str) -> Resource | None:
    """Return the resource whose agent sets an attribute: by its promotion score, its file, its id or a parameter."""
    primitives = [one for one in cib.resources.values() if one.kind == "primitive"]
    tests: tuple[Callable[[Resource], bool], ...] = (
        lambda one: name == f"master-{one.id}" or name == name_measurement(one),
        lambda one: name.startswith(f"{one.id}-"),
        lambda one: any(compile_pattern(pattern).fullmatch(name) for pattern in one.software.attributes),
        lambda one: any(parameter.value == name for parameter in one.parameters.values()),
    )
    return next((one for test in tests for one in primitives if test(one)), None)


def is_agent_attribute(cib: Cib, name: str) -> bool:
    """Return whether an agent maintains a node attribute: it is a known one, or a resource sets it."""
    return is_known_attribute(name) or find_setter(cib, name) is not None


def list_connectivity_attributes(cib: Cib) -> set[str]:
    """Return the node attributes that the ping and ethmonitor resources set."""
    return {name_measurement(one) for one in cib.resources.values() if one.software.provides == "connectivity"}


def name_measurement(resource: Resource, *, is_usual: bool = False) -> str:
    """Return the node attribute in which a resource keeps what it measures; the usual one ignores a given name."""
    entry, text = resource.software.measures, resource.parameters.text
    given = "" if is_usual else text(entry.get("parameter", ""))
    return given or re.sub(r"{(\w+)}", lambda one: text(one[1]), entry.get("default", ""))


def is_measured(cib: Cib, name: str) -> bool:
    """Return whether an attribute is one of connectivity, also if the resource that would set it is missing."""
    return name in list_connectivity_attributes(cib) or MEASURED.fullmatch(name) is not None


def is_maintained(cib: Cib, name: str) -> bool:
    """Return whether an attribute must not be set by hand."""
    return is_measured(cib, name) or is_agent_attribute(cib, name)


def is_agent_standby(node: Node) -> bool:
    """Return whether an agent has put a node in standby."""
    return any(node.attributes.text(name) in values for one in list_software() for name, values in one.standby.items())
