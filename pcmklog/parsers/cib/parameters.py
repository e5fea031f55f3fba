"""Collect all parameters that the agent of a resource may get."""

from pcmklog.parsers.cib.model import Cib, Resource, Value, Values

UNKNOWN = "(by a rule)"


def collect_parameters(cib: Cib, resource: Resource) -> Values:
    """Return the parameters of a resource with those of its parents; one that a rule sets has the value `UNKNOWN`."""
    found = Values()
    for owner in reversed([*cib.ancestors(resource)]):
        found.update(owner.parameters)
        elements = filter(None, map(cib.elements.get, (owner.template, owner.id)))
        blocks = (block for element in elements for block in element.find_all("instance_attributes"))
        for pair in (pair for block in blocks if block.find_all("rule") for pair in block.find_all("nvpair")):
            found[pair.get("name")] = Value(UNKNOWN, pair.id, pair.line, owner.id, pair.get("name"))
    return found
