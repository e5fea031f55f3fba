"""Which resource measures the attribute that bars a node, and what does its value mean?  Its agent's file tells."""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.catalogue.meaning_steps import describe_value, fill_cause, write_step
from pcmklog.incidents.causes.questions import Link, WhoSet
from pcmklog.incidents.claims.base import Support, cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.failures.agent_lines import read_meaning
from pcmklog.incidents.failures.ranking import list_agent_complaints
from pcmklog.model import Line
from pcmklog.parsers.software.declarations import find_declaration
from pcmklog.parsers.software.meanings import LineMeaning
from pcmklog.state.attributes.setters import name_measurement
from pcmklog.store import Store
from pcmklog.words import listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource
    from pcmklog.state.placement.explain import Reason

MAX_DELAY_S = 30.0  # from the monitor, through the dampening of its attribute, to the stop


def explain_measurement(cib: Cib, source: int, reasons: Sequence[Reason], at: float | None) -> Link:
    """Return what the first attribute of these reasons means that has a meaning, on all nodes with that value."""
    tested: dict[tuple[str, str], list[str]] = {}
    for reason in reasons:
        for name in reason.attributes if reason.node in cib.nodes else ():
            node = cib.nodes[reason.node or ""]
            tested.setdefault((name, node.attributes.text(name)), []).append(node.name)
    primitives = [one for one in cib.resources.values() if one.software.name]
    for (name, value), nodes in tested.items():
        is_orphan = not value and all(name_measurement(one) != name for one in primitives)
        for resource in primitives:
            support = cite("inferred", Line(source, resource.line or 1))
            links = (
                _blame_name(resource, name, support, at)
                if is_orphan
                else _read_value(resource, name, value, listing(nodes), support, at)
            )
            if link := next(links, None):
                return link
    return Link()


def _read_value(
    resource: Resource, name: str, value: str, node: str, support: Support, at: float | None
) -> Iterator[Link]:
    """An attribute counts as the line `NAME=VALUE` of the agent that sets it, under its usual name."""
    software, usual = resource.software, name_measurement(resource, is_usual=True)
    if software.measures and name != name_measurement(resource):
        return
    meaning = read_meaning(software, f"{usual or name}={value}", is_of_agent=False)
    parameter, declared = meaning.entry.get("parameter", "") if meaning else "", find_declaration(resource.agent)
    if not (meaning and meaning.is_own) or (parameter and declared and parameter not in declared.parameters):
        return  # one file may have several agents
    yield _link_meaning(resource, meaning, node, support, at)


def explain_complaint(store: Store, resource: Resource, nodes: Sequence[str], at: float) -> Link | None:
    """Return why an agent could not measure at all, if it said so on each of the nodes shortly before a time."""
    said = []
    for node in nodes:
        lines = list_agent_complaints(store, resource.id, node, at - MAX_DELAY_S, at + ROUNDING_S)
        meanings = ((line, read_meaning(resource.software, line.message)) for line in lines)
        if (
            found := next(((line, one) for line, one in meanings if one and one.is_own and one.is_deciding), None)
        ) is None:
            return None
        said.append(found)
    line, meaning = said[0]
    support = cite("inferred", line.proof, line.ts, nodes[0])
    link = _link_meaning(resource, meaning, listing(nodes), support, at)
    quote = ProgramLogged(role="cause", program=line.program, quote=line.message, **support)
    return Link((*link.claims, quote), link.questions, link.remedies)


def _link_meaning(resource: Resource, meaning: LineMeaning, node: str, support: Support, at: float | None) -> Link:
    parameter = meaning.entry.get("parameter", "")
    values = {"resource": resource.id, "node": node, "name": parameter, **meaning.values}
    told = ("cause", fill_cause(meaning, values)), ("detail", describe_value(resource, parameter))
    claim = Concluded(role="cause", kind=f"agent-{meaning.means}", values=told, **support)
    step = write_step(meaning, resource.software, values)
    remedy = Remedy(resource.id, step, values, meaning.entry.get("prevent", ""))
    ids = resource.parameters.ids(*resource.parameters) if parameter else ()  # any of them may spoil the measurement
    return Link((claim,), (WhoSet(ids, at, at),) if ids else (), (remedy,))


def _blame_name(resource: Resource, tested: str, support: Support, at: float | None) -> Iterator[Link]:
    """A rule tests an attribute in the form that this agent gives to its own, but the resource sets another."""
    measures = resource.software.measures
    prefix, _, rest = measures.get("default", "").partition("{")
    if prefix and tested.startswith(prefix):
        named = measures.get("parameter", "")
        parameter = named if named in resource.parameters else rest.rstrip("}") or named
        values = {"resource": resource.id, "tested": tested, "own": name_measurement(resource), "name": parameter}
        claim = Concluded(role="cause", kind="attribute-not-measured", values=tuple(values.items()), **support)
        ids, remedy = resource.parameters.ids(parameter), make_remedy("attribute-not-measured", resource.id, values)
        yield Link((claim,), (WhoSet(ids, at, at),) if ids else (), (remedy,))
