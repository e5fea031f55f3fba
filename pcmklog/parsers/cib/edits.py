"""Apply to a copy of a CIB what a command would change in it.

Source: pacemaker 2.1.5 tools/crm_resource_runtime.c, tools/crm_resource_ban.c, lib/cib/cib_attrs.c.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace

from pcmklog.parsers.cib.document import parse_cib
from pcmklog.parsers.cib.model import Cib, Values
from pcmklog.parsers.cib.tree import Element
from pcmklog.parsers.resource_names import FAILURE_ATTRIBUTE, strip_instance


def apply_edits(cib: Cib, edits: Iterable[Sequence[str]]) -> Cib | None:
    """Return the CIB after some edits, each a key of EDITS and its arguments; None if it lacks what one names."""
    for verb, *arguments in edits:
        draft = _Draft(cib)
        try:
            EDITS[verb](draft, *arguments)
        except KeyError:
            return None
        cib = replace(parse_cib(draft.root, cib.now), has_status=cib.has_status, has_quorum=cib.has_quorum)
    return cib


class _Draft:
    """A copy of the configuration; the status is shared with the original.  An unknown id raises KeyError."""

    def __init__(self, cib: Cib) -> None:
        self.cib = cib
        original = cib.root.find_all("configuration")[0]
        self.configuration = replace(original, children=[])
        self.root = replace(cib.root, children=[self.configuration, *cib.root.find_all("status")])
        self._copies = {original: self.configuration}
        waiting = [original]
        while waiting:
            parent = waiting.pop()
            for child in parent.children:
                if child in self._copies:  # parsing has put it in the place of an id-ref
                    copy = Element(child.tag, {"id-ref": child.id}, child.line, [])
                else:
                    copy = self._copies[child] = Element(child.tag, dict(child.attributes), child.line, [])
                    waiting.append(child)
                self._copies[parent].children.append(copy)

    def set_property(self, name: str, value: str) -> None:
        section = _get_or_add(self.configuration, "crm_config")
        self._set_pair(section, "cluster_property_set", self.cib.properties, name, value)

    def set_default(self, name: str, value: str) -> None:
        self._set_pair(_get_or_add(self.configuration, "rsc_defaults"), "meta_attributes", Values(), name, value)

    def set_meta(self, resource: str, name: str, value: str) -> None:
        self._set_pair(self._find(resource), "meta_attributes", self.cib.resources[resource].meta, name, value)

    def set_parameter(self, resource: str, name: str, value: str) -> None:
        present = self.cib.resources[resource].parameters
        self._set_pair(self._find(resource), "instance_attributes", present, name, value)

    def set_attribute(self, node: str, name: str, value: str) -> None:
        self._set_pair(self._find_node(node), "instance_attributes", self.cib.nodes[node].attributes, name, value)

    def set_capacity(self, node: str, name: str, value: str) -> None:
        self._set_pair(self._find_node(node), "utilization", self.cib.nodes[node].utilization, name, value)

    def modify(self, element: str, name: str, value: str) -> None:
        self._find(element).attributes[name] = value

    def delete(self, *ids: str) -> None:
        """Remove those of the elements that exist."""
        for parent in self._copies.values():
            parent.children = [child for child in parent.children if child.id not in ids]

    def delete_attribute(self, node: str, name: str) -> None:
        """Remove an attribute of a node, also a transient one: then the way to it in the status is copied."""
        pair, state = self.cib.nodes[node].attributes[name].id, self.cib.nodes[node].status
        self.delete(pair)

        def copy_without(element: Element) -> Element:
            is_on_way = element is state or element.tag in ("status", "transient_attributes", "instance_attributes")
            children = (copy_without(child) for child in element.children if child.id != pair or child.tag != "nvpair")
            return replace(element, children=[*children]) if is_on_way else element

        self.root.children[1:] = map(copy_without, self.root.children[1:])

    def clear_failures(self, resource: str = "", node: str = "") -> None:
        """Remove the fail counts and failed operations of a resource, or of all, on one node or on each."""
        names = {*self.cib.units(resource), resource} if resource else self.cib.resources.keys()

        def copy_without(element: Element, *, is_cleared: bool) -> Element:
            if element.tag == "lrm_resource":
                is_cleared = is_cleared and strip_instance(element.id) in names
                return replace(element, children=_drop_failed(element.children)) if is_cleared else element
            if element.tag == "node_state":
                is_cleared = node not in self.cib.nodes or element.get("uname") == node
            children = (own for own in element.children if not (is_cleared and _name_counted(own) in names))
            return replace(element, children=[copy_without(child, is_cleared=is_cleared) for child in children])

        self.root.children[1:] = (copy_without(status, is_cleared=False) for status in self.root.children[1:])

    def add_fence_device(self) -> None:
        attributes = {"id": "new fence device", "class": "stonith", "type": "unknown"}
        _get_or_add(self.configuration, "resources").children.append(Element("primitive", attributes, 0, []))

    def clear_moves(self, resource: str, *nodes: str) -> None:
        """Remove what moves and bans have left for some nodes, or for all."""
        nodes = nodes or tuple(self.cib.nodes)
        moves = (row.id for row in self.cib.locations if row.id == f"cli-prefer-{resource}" and row.node in nodes)
        self.delete(*moves, *(f"cli-ban-{resource}-on-{node}" for node in nodes))

    def add_constraint(self, tag: str, *pairs: str) -> None:
        attributes = {name: value for name, _, value in (pair.partition("=") for pair in pairs)}
        _get_or_add(self.configuration, "constraints").children.append(Element(tag, attributes, 0, []))

    def add_monitor(self, resource: str, interval: str) -> None:
        attributes = {"id": f"{resource}-monitor-{interval}", "name": "monitor", "interval": interval}
        _get_or_add(self._find(resource), "operations").children.append(Element("op", attributes, 0, []))

    def set_operation(self, resource: str, task: str, interval_ms: str, name: str, value: str) -> None:
        """Set an attribute of an operation, which is added if the resource has none of that task and interval."""
        own = (op for op in self.cib.resources[resource].operations if op.name == task)
        if known := next((op.id for op in own if str(op.interval_ms) == interval_ms), None):
            self.modify(known, name, value)
            return
        attributes = {"id": f"{resource}-{task}-{interval_ms}ms", "name": task, "interval": f"{interval_ms}ms"}
        operations = _get_or_add(self._find(resource), "operations")
        operations.children.append(Element("op", attributes | {name: value}, 0, []))

    def move_last(self, group: str, resource: str) -> None:
        self._find(group).children.sort(key=lambda child: child.id == resource)

    def _find(self, element: str) -> Element:
        return self._copies[self.cib.elements[element]]

    def _find_node(self, name: str) -> Element:
        """A remote node has the id of its connection, so it is found by its name."""
        return {node.get("uname", node.id): node for node in self.configuration.find_all("nodes", "node")}[name]

    def _set_pair(self, owner: Element, tag: str, present: Values, name: str, value: str) -> None:
        """Change or add an nvpair, which is `present` under this name or its synonym; an empty value removes it."""
        name = present[name].name if name in present else name
        pairs = [pair for pair in owner.find_all(tag, "nvpair") if pair.get("name") == name]
        if not pairs:
            pairs = [Element("nvpair", {"id": f"{owner.id or owner.tag}-{tag}-{name}", "name": name}, 0, [])]
            owner.children.append(Element(tag, {}, 0, pairs))
        for pair in pairs:
            pair.attributes["value"] = value or "#default"


def _name_counted(element: Element) -> str | None:
    """Return the resource whose failures an element counts, if it is such a node attribute."""
    found = FAILURE_ATTRIBUTE.fullmatch(element.get("name")) if element.tag == "nvpair" else None
    return found[2] if found else None


def _drop_failed(operations: Sequence[Element]) -> list[Element]:
    """Return a history without the operations whose result differs from the one in their transition key."""
    return [own for own in operations if own.get("transition-key").split(":")[2:3] in ([], [own.get("rc-code")])]


def _get_or_add(parent: Element, tag: str) -> Element:
    if not parent.find_all(tag):
        parent.children.append(Element(tag, {}, 0, []))
    return parent.find_all(tag)[0]


EDITS: Mapping[str, Callable[..., None]] = {
    "set-property": _Draft.set_property,
    "set-default": _Draft.set_default,
    "set-meta": _Draft.set_meta,
    "set-parameter": _Draft.set_parameter,
    "set-attribute": _Draft.set_attribute,
    "set-capacity": _Draft.set_capacity,
    "modify": _Draft.modify,
    "delete": _Draft.delete,
    "delete-attribute": _Draft.delete_attribute,
    "clear-failures": _Draft.clear_failures,
    "add-fence-device": _Draft.add_fence_device,
    "clear-moves": _Draft.clear_moves,
    "add-constraint": _Draft.add_constraint,
    "add-monitor": _Draft.add_monitor,
    "set-operation": _Draft.set_operation,
    "move-last": _Draft.move_last,
}
