"""Read the resources and fence devices of pcs.  Source: pcs/resource.py, cli/resource/output.py.

Up to 0.11.2 the values follow their label; later releases print the id there, and the values below it:

    Resource: ip (class=ocf provider=heartbeat type=IPaddr2)    Resource: ip (class=ocf provider=heartbeat type=IPaddr2)
     Attributes: ip=192.0.2.10                                    Attributes: ip-instance_attributes
     Operations: monitor interval=10s (ip-monitor)                  ip=192.0.2.10
"""

from dataclasses import dataclass

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.document import Document, Element, set_operation_value
from pcmklog.parsers.shells.paste import Line, UnreadableError, read_pairs, split_words
from pcmklog.parsers.shells.pcs_rules import (
    RULE_LABELS,
    RuleReader,
    add_nvpairs,
    open_nvpair_set,
    read_values,
    refuse_prose,
)

KINDS = {"Resource": "primitive", "Group": "group", "Clone": "clone", "Master": "master", "Bundle": "bundle"}
SETS = {
    "Attributes": "instance_attributes", "Meta Attrs": "meta_attributes", "Meta Attributes": "meta_attributes",
    "Utilization": "utilization",
}  # fmt: skip
BUNDLE_PARTS = ("Docker", "Podman", "Rkt", "Network")
MAPPINGS = {"Port Mapping": ("network", "port-mapping"), "Storage Mapping": ("storage", "storage-mapping")}
HEAD = compile_lazily(r"([\w.:-]++)(?: ++\((.*)\))?")
OPERATION = compile_lazily(r"([\w-]++)(?::(?: ([\w.:-]++))?$| (?=[\w-]++=|\([^\s()]++\)$))")
TRAILING_ID = compile_lazily(r"(?:^| )\(([^\s()=]++)\)$")


@dataclass(slots=True)
class _Open:
    """A resource whose lines are being read; `member_indent` is that of its first member."""

    element: Element
    indent: int
    member_indent: int | None = None


class ResourceReader:
    """Reads the lines of resources.  With `is_sorted`, all primitives outside groups come before the first group."""

    def __init__(self, document: Document, *, is_sorted: bool) -> None:
        self.document, self.is_sorted = document, is_sorted
        self.open: list[_Open] = []
        self.is_group_unclear = False  # without indentation it is not known where the last group ends
        self.target: Element | None = None  # the set or operation to which a line of pairs belongs
        self.list_label = ""  # of the operations or mappings that are being listed
        self.rules: RuleReader | None = None

    def read(self, label: str, rest: str, line: Line) -> None:
        """Read a line; raise UnreadableError if it is none of a resource."""
        if label in KINDS:
            self._open_resource(KINDS[label], rest, line)
        elif not self.open:
            raise UnreadableError
        elif label in RULE_LABELS and self.rules:
            self.rules.read(label, rest, line)
        elif label:
            self._read_labelled(label, rest, line)
        else:
            if not (self.list_label and OPERATION.match(rest)):
                refuse_prose(line)
            self._read_values(rest, line.number)

    def _open_resource(self, tag: str, rest: str, line: Line) -> None:
        around, self.open = self.open, []  # the lines below a head that is not understood belong to no other resource
        head = HEAD.fullmatch(rest)
        if not head or (tag == "primitive" and not head[2]):
            raise UnreadableError
        element = Element(tag, line.number, {"id": head[1]}).update(dict(read_values(head[2] or "", line.number)))
        self.open = around
        self.is_group_unclear &= tag == "primitive"
        while self.open and not self._is_member(self.open[-1], tag, line):
            self.open.pop()
        if self.is_group_unclear:
            self.document.mark_unread(line.number, "resources")
        if self.open:
            parent = self.open[-1]
            parent.element.children.append(element)
            parent.member_indent = line.indent if parent.member_indent is None else parent.member_indent
        else:
            self.document.add("resources", element)
        self.open.append(_Open(element, line.indent))
        self.target, self.list_label, self.rules = None, "", None

    def _is_member(self, parent: _Open, tag: str, line: Line) -> bool:
        kind = parent.element.tag
        if kind in ("clone", "master"):
            return parent.member_indent is None and tag in ("primitive", "group")
        if kind == "primitive" or tag != "primitive":
            return False
        if parent.member_indent is None:  # a group has a member, a bundle need not
            return line.indent > parent.indent or (line.indent == 0 and (kind == "group" or self.is_sorted))
        if kind == "group" and parent.member_indent <= parent.indent:  # the indentation was lost
            self.is_group_unclear = not self.is_sorted
            return self.is_sorted
        return kind == "group" and line.indent >= parent.member_indent

    def _read_labelled(self, label: str, rest: str, line: Line) -> None:
        around = (each.element for each in reversed(self.open) if each.indent < line.indent)
        owner = next(around, self.open[-1].element)
        self.target, self.list_label, self.rules = None, "", None
        if label in SETS:
            self.target = open_nvpair_set(SETS[label], rest, line.number)
            self.rules = RuleReader(self.target)
            owner.children.append(self.target)
        elif label == "Description":
            owner.update({"description": rest})
        elif label in BUNDLE_PARTS:
            self.target = owner.add(label.lower(), line.number, dict(read_values(rest, line.number)))
        elif label == "Operations" or label in MAPPINGS:
            self.list_label = label
            if rest:
                self._read_values(rest, line.number)
        else:
            raise UnreadableError

    def _read_values(self, text: str, line: int) -> None:
        resource = self.open[-1].element
        if self.list_label == "Operations" and (found := OPERATION.match(text)):
            self.target = resource.find_or_add("operations", line).add("op", line, {"id": found[2], "name": found[1]})
            text = text[found.end() :]
        cib_id = None
        if self.list_label and (found := TRAILING_ID.search(text)):
            text, cib_id = text[: found.start()], found[1]
        if self.list_label in MAPPINGS:
            part, tag = MAPPINGS[self.list_label]
            options = read_pairs(split_words(text, line))
            resource.find_or_add(part, line).add(tag, line, {"id": cib_id, **options})
        elif self.target is None:
            raise UnreadableError
        elif self.target.tag == "op":
            for name, value in read_values(text, line):
                set_operation_value(self.target, name, value, line)
            self.target.update({"id": cib_id})
        elif self.target.tag in SETS.values():
            add_nvpairs(self.target, text, line)
        else:
            self.target.update(dict(read_values(text, line)))
