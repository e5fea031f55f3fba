"""Compare CIBs by what they configure."""

from collections import Counter

from pcmklog.parsers.cib.document import parse_cib

NOW = 1_800_000_000
SAME_VALUES = {"Master": "Promoted", "Slave": "Unpromoted"}


def describe_model(data: bytes) -> Counter:
    """Return the facts of a CIB, without line numbers and without the ids of anything but resources."""
    cib = parse_cib(data, NOW)
    facts = []

    def add_values(kind, owner, values):
        for name, each in values.items():
            if name not in ("#id", "promotable"):
                facts.append((kind, owner, name, "" if "passw" in name else SAME_VALUES.get(each.value, each.value)))

    add_values("property", "", cib.properties)
    for node in cib.nodes.values():
        facts.append(("node", node.name, node.kind))
        add_values("node attribute", node.name, node.attributes)
        add_values("node utilization", node.name, node.utilization)
    for each in (*cib.resources.values(), *cib.implicit.values()):
        facts.append(("resource", each.id, each.kind, each.agent, each.parent, each.children, each.is_promotable))
        add_values("meta", each.id, each.meta)
        add_values("parameter", each.id, each.parameters)
        add_values("utilization", each.id, each.utilization)
        facts += (("operation", each.id, *operation[1:]) for operation in each.operations)
    for each in cib.locations:
        scores = tuple(sorted(each.scores.items()))
        facts.append(("location", each.resource, each.node, each.score, each.role, scores, each.is_exclusive))
        facts += (("undecided", each.resource, node) for node in each.unknown)
    facts += (("colocation", *each[1:-1]) for each in cib.colocations)
    facts += (("order", tuple(sorted(each.first)), *each[2:-2], each.requires_all) for each in cib.orders)
    facts += (("ticket", *each[1:-1]) for each in cib.tickets)
    for level in cib.root.find_all("configuration", "fencing-topology", "fencing-level"):
        facts.append(("level", *(value for name, value in sorted(level.attributes.items()) if name != "id")))
    for tag in cib.root.find_all("configuration", "tags", "tag"):
        facts.append(("tag", tag.id, *(ref.id for ref in tag.children)))
    return Counter(facts)
