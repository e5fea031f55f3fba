"""Read the nodes, fencing levels, properties, defaults and tags of pcs.

Source: pcs/config.py, status.py, stonith.py, node.py; in later releases the modules `output.py` below pcs/cli/.
"""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.document import Document, Element
from pcmklog.parsers.shells.paste import Line, UnreadableError
from pcmklog.parsers.shells.pcs_rules import RULE_LABELS, RuleReader, add_nvpairs, open_nvpair_set, refuse_prose

NAMES = compile_lazily(r"[\w.-]++(?>(?: ++[\w.-]++)*)")
SETTING = compile_lazily(r"([\w#][\w.#-]*+):(?: (.*))?")
LEVEL = compile_lazily(r"Level (\d+)(?: -|:) ([\w.:, -]+)")
TARGET = compile_lazily(r"(?:Node|Target)(?: \((node|regexp|attribute)\))?: (\S.*)")
NODE_NAME = compile_lazily(r"[\w.-]+")
NODE_SETS = {"Attributes": "instance_attributes", "Utilization": "utilization"}
DEFAULT_MARK = " (default)"  # of `pcs property config --all`


class NodeReader:
    """Reads the lists of nodes, and the output of `pcs node attribute` and `pcs node utilization`."""

    def __init__(self, document: Document) -> None:
        self.document = document
        self.heading = ""
        self.last_line = 0  # a list of nodes ends at the first gap after this line
        self.nodes: dict[str, Element] = {}
        self.corosync_nodes: dict[str, int] = {}
        self.has_pacemaker_nodes = self.has_attributes = False
        self.node: Element | None = None
        self.block: Element | None = None

    def open_list(self, heading: str, line: int) -> NodeReader:
        self.heading, self.last_line, self.node, self.block = heading, line + 1, None, None
        return self

    def read(self, label: str, rest: str, line: Line) -> None:
        if self.heading.endswith(" Nodes") and line.number <= self.last_line + 1 and NAMES.fullmatch(line.text):
            self.last_line = line.number
            for name in line.text.split():
                if self.heading == "Corosync Nodes":
                    self.corosync_nodes[name] = line.number
                else:
                    self._find_node(name, line.number)
                    self.has_pacemaker_nodes = True
        elif not self.heading.startswith("Node "):
            raise UnreadableError
        elif label == "Node" and NODE_NAME.fullmatch(rest):
            self.node, self.block = self._find_node(rest, line.number), None
        elif label in NODE_SETS and self.node:
            self._add_set(self.node, open_nvpair_set(NODE_SETS[label], rest, line.number))
        elif (found := SETTING.fullmatch(line.text)) and "=" in (found[2] or ""):
            block = open_nvpair_set(NODE_SETS[self.heading.removeprefix("Node ")], found[2], line.number)
            self._add_set(self._find_node(found[1], line.number), block)
        elif self.block:
            refuse_prose(line)
            add_nvpairs(self.block, line.text, line.number)
        else:
            raise UnreadableError

    def _find_node(self, name: str, line: int) -> Element:
        return self.nodes.setdefault(name, Element("node", line, {"uname": name}))

    def _add_set(self, node: Element, block: Element) -> None:
        self.block = block
        node.children.append(block)
        self.has_attributes |= block.tag == "instance_attributes"

    def finish(self) -> None:
        """Add the nodes to the document.  Corosync's stand in only for a missing list: they may be addresses."""
        if not self.has_pacemaker_nodes:
            for name, line in self.corosync_nodes.items():
                self._find_node(name, line)
        if not self.has_pacemaker_nodes and not self.corosync_nodes:
            self.document.damaged.add("nodes")
        # The list of Pacemaker's nodes includes guest nodes in some releases.
        pairs = (each for top in self.document.parts["resources"] for each in top.walk() if each.tag == "nvpair")
        guests = {pair.attributes["value"] for pair in pairs if pair.attributes["name"] == "remote-node"}
        self.document.parts["nodes"] += (
            node for name, node in self.nodes.items() if node.children or name not in guests
        )


class LevelReader:
    """Reads `Target: node1` and `Level 1 - ipmi,pdu`.  Older releases do not say what kind of target it is."""

    def __init__(self, document: Document) -> None:
        self.document = document
        self.target: dict[str, str] = {}

    def read(self, _label: str, _rest: str, line: Line) -> None:
        if line.text in ("Node:", "Target:"):  # a kind of target that this release does not know
            self.target = {}
        if found := TARGET.fullmatch(line.text):
            kind, text = found.groups()
            name, equals, value = text.partition("=")
            if kind == "node" or (not kind and NODE_NAME.fullmatch(text)):
                self.target = {"target": text}
            elif kind == "attribute" or (not kind and equals):
                self.target = {"target-attribute": name, "target-value": value}
            else:
                self.target = {"target-pattern": text}
        elif self.target and (found := LEVEL.fullmatch(line.text)):
            level = {**self.target, "index": found[1], "devices": ",".join(found[2].replace(",", " ").split())}
            self.document.add("fencing-topology", Element("fencing-level", line.number, level))
        else:
            raise UnreadableError


class OptionReader:
    """Reads properties or defaults: lines of `name: value`, or sets with lines of `name=value`."""

    def __init__(self, document: Document, part: str) -> None:
        self.document, self.part = document, part
        self.tag = "cluster_property_set" if part == "crm_config" else "meta_attributes"
        self.block: Element | None = None
        self.rules: RuleReader | None = None
        self.is_indented = False

    def open_set(self, rest: str, line: int) -> Element:
        """Begin the set whose label is followed by `rest`."""
        block = self.document.add(self.part, open_nvpair_set(self.tag, rest, line))
        self.block, self.rules = block, RuleReader(block)
        return block

    def read(self, label: str, rest: str, line: Line) -> None:
        if label == "Meta Attrs" and self.part != "crm_config":
            self.open_set(rest, line.number)
        elif label in RULE_LABELS and self.rules:
            self.rules.read(label, rest, line)
        elif found := SETTING.fullmatch(line.text):
            if not line.indent and (self.is_indented or label):
                raise UnreadableError  # `Note: ...` or `error: ...` after the listing
            self.is_indented = line.indent > 0
            pair = {"name": found[1], "value": found[2] or ""}
            (self.block or self.open_set("", line.number)).add("nvpair", line.number, pair)
        elif not rest.endswith(DEFAULT_MARK):
            refuse_prose(line)
            pairs = Element(self.tag, line.number)
            add_nvpairs(pairs, line.text, line.number)
            self.is_indented = line.indent > 0
            (self.block or self.open_set("", line.number)).children += pairs.children


class TagReader:
    """Reads the name of a tag, and below it its members."""

    def __init__(self, document: Document, resource_ids: set[str]) -> None:
        self.document, self.resource_ids = document, resource_ids
        self.tag: Element | None = None
        self.indent = 0

    def read(self, _label: str, _rest: str, line: Line) -> None:
        if not NODE_NAME.fullmatch(line.text) or line.indent < self.indent:
            raise UnreadableError
        if self.tag and (line.indent > self.indent or line.text in self.resource_ids):
            self.tag.add("obj_ref", line.number, {"id": line.text})
        else:
            self.tag, self.indent = (
                self.document.add("tags", Element("tag", line.number, {"id": line.text})),
                line.indent,
            )
