"""Parse a CIB into elements with line numbers, and resolve `id-ref`."""

from collections.abc import Iterator
from dataclasses import dataclass

from pcmklog.model import ConfigError, PcmklogError
from pcmklog.parsers.config import _xml
from pcmklog.parsers.pasted.cib import CibText

# These repeat the id of what they refer to.
REFERENCES = frozenset({"resource_ref", "obj_ref", "role", "reference"})


@dataclass(slots=True, eq=False)
class Element:
    """An XML element."""

    tag: str
    attributes: dict[str, str]
    line: int
    children: list[Element]

    @property
    def id(self) -> str:
        return self.attributes.get("id", "")

    def get(self, name: str, default: str = "") -> str:
        return self.attributes.get(name, default)

    def find_all(self, *path: str) -> list[Element]:
        """Return the elements that a path of tags leads to."""
        found = [self]
        for tag in path:
            found = [child for parent in found for child in parent.children if child.tag == tag]
        return found

    def walk(self) -> Iterator[Element]:
        """Yield this element and all below it, in document order."""
        stack = [self]
        while stack:
            element = stack.pop()
            yield element
            stack.extend(reversed(element.children))


def parse_tree(text: CibText) -> Element:
    """Return the root of a CIB; raise PcmklogError if the document is something else or is incomplete."""
    if text.problem:
        raise PcmklogError(text.problem)
    root, errors = read_elements(text)
    for error in errors:
        raise PcmklogError(text.describe_error(error))
    return root


def read_elements(text: CibText, reader: _xml.SettingsReader | None = None) -> tuple[Element, tuple[ConfigError, ...]]:
    """Parse XML up to its first error; return the root element and that error.

    A `reader` is also given each element.
    """
    stack = [Element("", {}, 0, [])]

    def opened(tag: str, attributes: dict[str, str], line: int) -> None:
        element = Element(tag, attributes, line, [])
        stack[-1].children.append(element)
        stack.append(element)
        if reader:
            reader.opened(tag, attributes, line)

    def closed(tag: str) -> None:
        stack.pop()
        if reader:
            reader.closed(tag)

    errors = _xml.read(text.xml, opened, closed, lines=text.lines)
    return next(iter(stack[0].children), stack[0]), errors


def index_ids(configuration: Element) -> dict[str, Element]:
    """Return the elements of the configuration by id, and replace each `id-ref` by the element that it names."""
    elements = list(configuration.walk())
    by_id = {element.id: element for element in elements if element.id and element.tag not in REFERENCES}
    for parent in elements:
        for place, child in enumerate(parent.children):
            target = by_id.get(child.get("id-ref"))
            if target is not None and target.tag == child.tag:
                parent.children[place] = target
    return by_id
