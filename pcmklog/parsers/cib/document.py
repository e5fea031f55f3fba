"""Parse a CIB into plain values."""

from pcmklog.model import PcmklogError
from pcmklog.parsers.cib.constraints import read_constraints
from pcmklog.parsers.cib.expressions import Context, read_nvpairs
from pcmklog.parsers.cib.model import Cib, Node, Value, Values
from pcmklog.parsers.cib.resources import read_resources
from pcmklog.parsers.cib.tree import Element, index_ids, parse_tree
from pcmklog.parsers.cib.values import OLD_PROPERTY_NAMES, parse_bool, parse_int
from pcmklog.parsers.pasted.cib import SEND, CibText

__all__ = ["Cib", "parse_cib"]

NODE_KINDS = {"cluster": "cluster", "remote": "remote", "guest": "container", "bundle": "container"}  # as in #kind
LAST_TIMESTAMP = 1 << 33


def parse_cib(text: CibText | Element | bytes, now: float | None = None, rerun: float | None = None) -> Cib:
    """Parse a CIB that was found in a text, its elements or plain XML; raise PcmklogError if it cannot be read.

    `now` is used if it has no execution-date; `rerun` replaces that date.
    """
    text = CibText(text) if isinstance(text, bytes) else text
    root = text if isinstance(text, Element) else parse_tree(text)
    if root.tag != "cib" or not root.find_all("configuration"):
        raise PcmklogError(f"The CIB has no configuration. {SEND}")
    executed = rerun or parse_int(root.get("execution-date"))
    # The file on disk has no status section; an empty one counts only in a CIB that names a DC.
    has_status = bool(root.find_all("status", "node_state") or (root.find_all("status") and root.get("dc-uuid")))
    cib = Cib(
        root,
        index_ids(root.find_all("configuration")[0]),
        version=".".join(root.get(name, "0") for name in ("admin_epoch", "epoch", "num_updates")),
        executed=executed if 0 < executed < LAST_TIMESTAMP else None,
        now=executed if 0 < executed < LAST_TIMESTAMP else now,
        has_status=has_status,
        has_quorum=parse_bool(root.get("have-quorum")) or not has_status,
    )
    blocks = root.find_all("configuration", "crm_config", "cluster_property_set")
    properties = cib.properties = read_nvpairs(cib, blocks, "crm_config", Context(cib.now))
    properties.update({old: properties.pop(new) for new, old in OLD_PROPERTY_NAMES.items() if new in properties})
    read_resources(cib)
    _read_nodes(cib)
    read_constraints(cib)
    return cib


def _read_nodes(cib: Cib) -> None:
    """Add the configured nodes and those that resources connect to, each with its attributes and its node_state."""
    context = Context(cib.now)
    for element in cib.root.find_all("configuration", "nodes", "node"):
        name, kind = element.get("uname", element.id), "remote" if element.get("type") == "remote" else "cluster"
        cib.nodes[name] = Node(
            name, element.id, kind, element.line,
            read_nvpairs(cib, element.find_all("instance_attributes"), name, context),
            read_nvpairs(cib, element.find_all("utilization"), name, context),
        )  # fmt: skip
    for resource in (*cib.resources.values(), *cib.implicit.values()):
        if resource.is_connection:
            node = cib.nodes.setdefault(resource.id, Node(resource.id, resource.id, "remote", resource.line))
            if resource.container:
                node.kind = "bundle" if resource.id in cib.implicit and resource.parent else "guest"
    by_id = {node.id: node for node in cib.nodes.values()}
    for state in cib.root.find_all("status", "node_state"):
        if (known := by_id.get(state.id) or cib.nodes.get(state.get("uname"))) is not None:
            _add_status(cib, known, state)
    for node in cib.nodes.values():
        _add_builtin_attributes(cib, node)


def _add_status(cib: Cib, node: Node, state: Element) -> None:
    node.status = state
    blocks = state.find_all("transient_attributes", "instance_attributes")
    node.attributes.update(read_nvpairs(cib, blocks, "status", Context(cib.now)))
    blocks = state.find_all("transient_attributes", "utilization")
    node.utilization = Values(read_nvpairs(cib, blocks, "status", Context(cib.now)) | node.utilization)


def _add_builtin_attributes(cib: Cib, node: Node) -> None:
    cluster = cib.properties.text("cluster-name")
    builtin = {
        "#uname": node.name, "#id": node.id, "#kind": NODE_KINDS[node.kind], "#cluster-name": cluster,
        "#is_dc": str(node.id == cib.root.get("dc-uuid")).lower(),
        "#site-name": node.attributes.text("site-name", cluster),
    }  # fmt: skip
    node.attributes = Values({name: Value(value) for name, value in builtin.items() if value} | node.attributes)
