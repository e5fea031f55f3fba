"""Tell whether a new value of an agent's attribute makes a node a worse place for a resource."""

from dataclasses import replace

from pcmklog.parsers.cib.expressions import Context, evaluate_rule
from pcmklog.parsers.cib.model import Cib, Location, Resource, Value, Values
from pcmklog.parsers.cib.values import INFINITY, STARTED, parse_role, parse_score
from pcmklog.state.attributes.setters import find_setter
from pcmklog.state.placement.reasons import Reason
from pcmklog.state.placement.roots import blame_location, check_health


def set_attribute(cib: Cib, node: str, name: str, value: str | None) -> Cib:
    """Return a copy in which a node has another value, or none; the scores of the constraints are not updated."""
    attributes = Values(cib.nodes[node].attributes)
    known = attributes.pop(name, Value("", name=name))
    if value is not None:
        attributes[name] = known._replace(value=value)
    return replace(cib, nodes={**cib.nodes, node: replace(cib.nodes[node], attributes=attributes)})


def blame_attribute(before: Cib, after: Cib, node: str, name: str, resource_id: str, role: str) -> Reason | None:
    """Return the health strategy or the rule that scores a node lower `after` the attribute `name` has changed."""
    if (resource := after.resources.get(resource_id)) is None:
        return None
    if name.startswith("#health") and not resource.meta.flag("allow-unhealthy-nodes"):
        earlier = sum(score for _, score in check_health(before, node))
        for reason, score in check_health(after, node):
            if score < earlier:
                return reason._replace(resource=resource_id, ids=tuple(filter(None, reason.ids)))
    if not name.startswith("#health") and find_setter(after, name) is None:
        return None
    return _blame_rule(before, after, node, name, resource, role)


def _blame_rule(before: Cib, after: Cib, node: str, name: str, resource: Resource, role: str) -> Reason | None:
    resource_id = resource.id
    for location in after.locations:
        if resource_id not in after.units(location.resource) or location.role not in (STARTED, parse_role(role)):
            continue
        old, new = _score_node(before, location, node), _score_node(after, location, node)
        if old is None or new is None or new >= old:
            continue
        if new <= -INFINITY:
            return blame_location(after, resource, location._replace(scores={node: new}), node)
        text = f"location constraint {location.id} tests {name}, so the score of {node} for {location.resource} fell"
        text += f" from {old} to {new}"
        return Reason("rule", resource_id, node, (location.id,), text, subject=location.id, attributes=(name,))
    return None


def blame_score(before: Cib, after: Cib, changed: str, primary: str, resource_id: str) -> Reason | None:
    """Return that a new promotion score on the node `changed` has put the `primary` behind another node."""
    name = f"master-{resource_id}"

    def leads(cib: Cib) -> bool:
        scores = {node: parse_score(one.attributes.text(name)) for node, one in cib.nodes.items()}
        return scores.get(primary, 0) >= max(scores.values())

    if not leads(before) or leads(after):
        return None
    old, new = (cib.nodes[changed].attributes[name] for cib in (before, after))
    text = f"the agent of {resource_id} changed the promotion score of {changed} from {old.value} to {new.value}"
    text += f", so {primary} no longer had the highest score"
    return Reason("no-promotion-score", resource_id, primary, tuple(filter(None, [new.id])), text, attributes=(name,))


def _score_node(cib: Cib, location: Location, node: str) -> int | None:
    """Return what the rule of a constraint gives a node; None if it has no rule, or that cannot be evaluated."""
    attributes, rule = cib.nodes[node].attributes, location.rule
    context = Context(cib.now, attributes, cib.resources.get(location.resource))
    if rule is None or (applies := evaluate_rule(rule, context)) is None:
        return None
    name = rule.get("score-attribute")
    return (parse_score(attributes.text(name)) if name else location.score) if applies else 0
