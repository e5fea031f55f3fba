"""The CIB that is built from a listing, and its XML."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import count

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.names import SECTIONS, make_up_id
from pcmklog.parsers.shells.paste import Line, UnreadableError

MAX_DEPTH = 32
# The parts of <configuration> in their order, each with the section of a listing that fills it.
PARTS = {
    "crm_config": "properties", "nodes": "nodes", "resources": "resources", "constraints": "constraints",
    "fencing-topology": "fencing_levels", "rsc_defaults": "defaults", "op_defaults": "defaults", "tags": "tags",
}  # fmt: skip
REQUIRED_PARTS = ("crm_config", "nodes", "resources", "constraints")
RESOURCE_TAGS = frozenset({"primitive", "template", "group", "clone", "master", "bundle"})
TAGS_WITHOUT_ID = frozenset(
    {"cib", "configuration", *PARTS, "operations", "docker", "podman", "rkt", "network", "storage", "lifetime"}
)
OPERATION_ATTRIBUTES = frozenset(
    {
        "id", "interval", "timeout", "role", "on-fail", "enabled", "start-delay", "interval-origin", "record-pending",
        "requires", "description",
    }
)  # fmt: skip
XML_NAME = compile_lazily(r"[A-Za-z_][A-Za-z0-9_.-]*")
PAIR = compile_lazily(r"[\w-]++=")
NOT_XML = compile_lazily(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
ESCAPES = str.maketrans(
    {"&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "\t": "&#9;", "\n": "&#10;", "\r": "&#13;"}
)


@dataclass(slots=True, eq=False)
class Element:
    """An element of the CIB, with the line of the listing that it comes from."""

    tag: str
    line: int
    attributes: dict[str, str] = field(default_factory=dict)
    children: list[Element] = field(default_factory=list)

    @property
    def id(self) -> str:
        return self.attributes.get("id", "")

    def update(self, attributes: Mapping[str, str | None]) -> Element:
        """Set those attributes that have a value; raise UnreadableError if XML does not allow a name."""
        if not all(XML_NAME.fullmatch(name) for name in attributes):
            raise UnreadableError
        self.attributes.update({name: value for name, value in attributes.items() if value is not None})
        return self

    def add(self, tag: str, line: int, attributes: Mapping[str, str | None] | None = None) -> Element:
        """Append a new child and return it."""
        child = Element(tag, line).update(attributes or {})
        self.children.append(child)
        return child

    def find_or_add(self, tag: str, line: int) -> Element:
        """Return the last child if it has this tag, or else a new one."""
        return self.children[-1] if self.children and self.children[-1].tag == tag else self.add(tag, line)

    def walk(self) -> Iterator[Element]:
        """Yield this element and all below it."""
        yield self
        for child in self.children:
            yield from child.walk()

    def describe(self) -> tuple[object, ...]:
        """Return what it says, without ids of its own, for comparing it with a repetition."""
        said = sorted(item for item in self.attributes.items() if item[0] != "id" or self.tag.endswith("_ref"))
        return self.tag, tuple(said), tuple(child.describe() for child in self.children)


def set_operation_value(operation: Element, name: str, value: str, line: int) -> None:
    """Set an attribute of an operation, or one of its parameters: the shells print both alike."""
    if name in OPERATION_ATTRIBUTES:
        operation.attributes[name] = value
    else:
        operation.find_or_add("instance_attributes", line).add("nvpair", line, {"name": name, "value": value})


class Document:
    """A CIB being built from a crmsh or pcs listing.

    `shown` are the sections that the listing has, `damaged` those that lack something.
    """

    def __init__(self) -> None:
        self.parts: dict[str, list[Element]] = {part: [] for part in PARTS}
        self.unread: set[int] = set()
        self.shown: set[str] = set()
        self.damaged: set[str] = set()

    def add(self, part: str, element: Element) -> Element:
        self.parts[part].append(element)
        return element

    def mark_unread(self, line: int, *sections: str) -> None:
        """Note a line that was not understood; its section is then not known in full."""
        self.unread.add(line)
        self.damaged.update(sections)

    def mark_strays(self, strays: list[tuple[Line, tuple[str, ...]]], understood: list[int]) -> None:
        """Mark the unknown lines inside the listing, each with its sections; the others are the text around it."""
        first, last = (understood[0], understood[-1]) if understood else (0, 0)
        for line, sections in strays:
            if line.number == last + 1 and (line.indent or line.is_omission or PAIR.match(line.text)):
                last += 1
            if first <= line.number <= last:
                self.mark_unread(line.number, *(SECTIONS if line.is_omission else sections))

    def list_whole_sections(self) -> frozenset[str]:
        """Return the sections that are known in full.  A fence device in a clone is listed among the resources."""
        whole = self.shown - self.damaged
        return frozenset(whole if "resources" in whole else whole - {"fence_devices"})

    def drop_repetitions(self) -> None:
        """Keep the first of the elements with one id; a later one that differs counts as not understood."""
        for part, elements in self.parts.items():
            first: dict[object, Element] = {}
            kept = []
            for element in elements:
                key: object = element.attributes.get("uname") or element.id
                if part == "fencing-topology" or (not key and part != "constraints"):
                    key = element.describe()
                if not key or first.setdefault(key, element) is element:
                    kept.append(element)
                elif first[key].describe() != element.describe():
                    self.mark_unread(element.line, PARTS[part])
            elements[:] = kept

    def check_references(self) -> None:
        """Note what is missing because it is named and not listed: Pacemaker accepts no such CIB."""
        resources = [each for top in self.parts["resources"] for each in top.walk() if each.tag in RESOURCE_TAGS]
        known = {each.id for each in (*resources, *self.parts["tags"])} | {None}
        named = {each.attributes.get("template") for each in resources}
        for constraint in self.parts["constraints"]:
            named.update(constraint.attributes.get(name) for name in ("rsc", "with-rsc", "first", "then"))
            named.update(each.id for each in constraint.walk() if each.tag == "resource_ref")
        if named - known:
            self.damaged.add("resources")
        elements = [(part, each) for part, tops in self.parts.items() for top in tops for each in top.walk()]
        ids = {each.id for _, each in elements} | {None}
        for part, each in elements:
            if each.attributes.get("id-ref") not in ids:  # crmsh does not always print the id that is referred to
                self.mark_unread(each.line, PARTS[part])

    def write_xml(self) -> tuple[bytes, tuple[int, ...]]:
        """Return the XML, and for each of its lines the line of the listing."""
        start = min((elements[0].line for elements in self.parts.values() if elements), default=1)
        root = Element("cib", start)
        root.add("configuration", start).children = [
            Element(part, elements[0].line if elements else start, {}, elements)
            for part, elements in self.parts.items()
            if elements or part in REQUIRED_PARTS
        ]
        rows: list[tuple[str, int]] = []
        _write_element(root, "", rows, count(1))
        return "".join(text for text, _ in rows).encode(), tuple(line for _, line in rows)


def _write_element(element: Element, indent: str, rows: list[tuple[str, int]], numbers: Iterator[int]) -> None:
    attributes = element.attributes
    if not element.id and "id-ref" not in attributes and element.tag not in TAGS_WITHOUT_ID:
        attributes = {"id": ""} | attributes | {"id": make_up_id(next(numbers))}
    text = "".join(f' {name}="{value.translate(ESCAPES)}"' for name, value in attributes.items())
    text = NOT_XML.sub("\ufffd", text)
    rows.append((f"{indent}<{element.tag}{text}{'' if element.children else '/'}>\n", element.line))
    for child in element.children:
        _write_element(child, indent + "  ", rows, numbers)
    if element.children:
        rows.append((f"{indent}</{element.tag}>\n", element.line))
