"""Read what `pcs config` and the commands for its sections print, in pcs 0.9 to 0.12.  Source: pcs/config.py.

Lines are told apart by their labels, so that a listing can be read without its indentation.
"""

from collections import deque
from dataclasses import dataclass, field
from typing import Protocol

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.document import Document, Element
from pcmklog.parsers.shells.names import BOOTSTRAP_OPTIONS
from pcmklog.parsers.shells.paste import Line, UnreadableError
from pcmklog.parsers.shells.pcs_constraints import ConstraintReader, loosen_sorted_sets
from pcmklog.parsers.shells.pcs_lines import join_wrapped_lines, split_label
from pcmklog.parsers.shells.pcs_resources import KINDS, ResourceReader
from pcmklog.parsers.shells.pcs_settings import LevelReader, NodeReader, OptionReader, TagReader

CONSTRAINT_TAGS = {
    "Location": "rsc_location", "Ordering": "rsc_order", "Order": "rsc_order", "Colocation": "rsc_colocation",
    "Ticket": "rsc_ticket",
}  # fmt: skip
SKIPPED = "skipped"  # alerts, ACLs, and what comes from corosync.conf
HEADINGS = {
    "Corosync Nodes": "nodes", "Pacemaker Nodes": "nodes", "Resources": "resources",
    "Stonith Devices": "fence_devices", "Fencing Levels": "fencing_levels",
    **{f"{kind}{sets} Constraints": "constraints" for kind in CONSTRAINT_TAGS for sets in ("", " Set")},
    "Resources Defaults": "defaults", "Operations Defaults": "defaults", "Cluster Properties": "properties",
    "Tags": "tags", "Node Attributes": "node_attributes", "Node Utilization": "node_attributes",
    "Alerts": SKIPPED, "Quorum": SKIPPED,
}  # fmt: skip
# The order of `pcs config`.  Later releases leave out the heading of an empty section.
ORDER = ("nodes", "resources", "fence_devices", "fencing_levels", "constraints", "defaults", "properties", "tags")
_SHOW = r"(?: (?:config|show|list))"
_OPTIONS = r"(?: --(?:full|all))*"
# Commands that print a section in full, and the heading that they leave out.
COMMANDS = (
    (compile_lazily(rf"resource(?: config{_OPTIONS}|(?: show)? --(?:full|all))"), "resources", "Resources"),
    (compile_lazily(rf"stonith(?: config{_OPTIONS}|(?: show)? --(?:full|all))"), "fence_devices", "Stonith Devices"),
    (compile_lazily(rf"stonith level{_SHOW}?"), "fencing_levels", "Fencing Levels"),
    (compile_lazily(rf"constraint{_SHOW}?{_OPTIONS}"), "constraints", ""),
    (compile_lazily(rf"resource defaults{_SHOW}?{_OPTIONS}"), "", "Resources Defaults"),
    (compile_lazily(rf"resource op defaults{_SHOW}?{_OPTIONS}"), "", "Operations Defaults"),
    (compile_lazily(rf"property{_SHOW}?{_OPTIONS}"), "properties", "Cluster Properties"),
    (compile_lazily(rf"tag{_SHOW}?"), "tags", "Tags"),
)
COMMAND = compile_lazily(r"pcs (?:-f ?\S+ )?(.*)")
NOTHING = compile_lazily(r"No (?:defaults set|tags defined|alerts defined)|UID/GID: .*|(?:Deprecation )?Warning: .*")
STATUS = compile_lazily(r"(?:Cluster name|Cluster Summary|Stack|Last updated|Current DC):")
OPTION = compile_lazily(r"[\w-]++[:=]")
SORTED_FORM = compile_lazily(r"(?:Meta )?Attributes: [^\s=]++$|Operations:$|Cluster Properties: \S")
SELECTION = compile_lazily(r"\| *(?:e?grep|head|tail|sed|awk)|^property \w+ [a-z]")


class SectionReader(Protocol):
    """Reads the lines below a heading."""

    def read(self, label: str, rest: str, line: Line) -> None:
        """Read a line; raise UnreadableError if it does not belong here."""


def read_listing(lines: list[Line]) -> Document:
    """Return the configuration that the lines describe."""
    return _Reader([*join_wrapped_lines(lines)]).read()


class _Skipper:
    def read(self, label: str, rest: str, line: Line) -> None:
        if not (line.indent or label or OPTION.match(rest)):
            raise UnreadableError


@dataclass
class _Output:
    """What one command printed."""

    promised: str = ""  # the section that the command prints in full
    is_selection: bool = False  # the command names properties or has a filter
    is_foreign: bool = False  # the command prints something else
    headings: list[str] = field(default_factory=list)
    has_lines: bool = False
    has_listing: bool = False


class _Reader:
    def __init__(self, lines: list[Line]) -> None:
        self.lines = lines
        self.document = Document()
        self.is_sorted = any(SORTED_FORM.match(line.text) for line in lines)
        labelled = (split_label(line.text) for line in lines)
        self.resource_ids = {rest.partition(" ")[0] for label, rest in labelled if label in KINDS}
        self.nodes = NodeReader(self.document)
        self.reader: SectionReader | None = None
        self.section = ""
        self.output = _Output()
        self.earlier: dict[tuple[object, ...], Element] = {}  # the constraints that earlier commands printed
        self.constraint_count = 0
        self.listed_sets: list[Element] = []

    def read(self) -> Document:
        understood: list[int] = []
        strays: list[tuple[Line, tuple[str, ...]]] = []
        waiting = deque(self.lines)
        while waiting:
            line = waiting.popleft()
            if line.command is not None:
                self._read_command(line.command)
                continue
            if STATUS.match(line.text):
                self._begin_output(_Output(is_foreign=True))
            elif line.text.startswith("Cluster Name:"):
                self._begin_output(_Output(is_selection=self.output.is_selection))
            elif self._try_line(line):
                understood += [line.number] if self.section != SKIPPED else []
                self.output.has_listing = True
            elif waiting and self._try_joined(line, waiting[0]):
                understood += (line.number, waiting.popleft().number)
            elif not self.output.is_foreign:
                strays.append((line, (self.section,)))
            self.output.has_lines = True
        self.output.has_lines = True  # without a prompt after it, no output is no proof of an empty section
        self._begin_output(_Output())
        document = self.document
        document.mark_strays(strays, understood)
        self.nodes.finish()
        loosen_sorted_sets(document, self.listed_sets)
        document.drop_repetitions()
        document.check_references()
        return document

    def _read_command(self, command: str) -> None:
        words = found[1].strip() if (found := COMMAND.match(command)) else ""
        is_foreign = not words.startswith(("config", "resource", "stonith", "constraint", "property", "node", "tag"))
        self._begin_output(_Output(is_selection=SELECTION.search(words) is not None, is_foreign=is_foreign))
        for pattern, section, heading in COMMANDS:
            if pattern.fullmatch(words):
                self.output.promised = section
                if heading:
                    self._open_section(heading, "", 0)

    def _begin_output(self, output: _Output) -> None:
        if not self.output.is_selection:
            self._note_sections(self.output)
        self._drop_repeated_constraints()
        self.output, self.reader, self.section = output, None, ""

    def _note_sections(self, output: _Output) -> None:
        """Note which sections the output of a command shows in full; the last one of `pcs config` may have been cut."""
        shown, headings = self.document.shown, {*output.headings}
        sections = [HEADINGS[heading] for heading in output.headings]
        places = [ORDER.index(section) for section in sections if section in ORDER]
        if output.promised and (output.has_listing or not output.has_lines):
            shown.add(output.promised)
        if places and places[0] <= ORDER.index("fence_devices"):  # only `pcs config` has these headings
            end = len(ORDER) if "properties" in sections else max(places)
            omitted = set() if self.is_sorted else {"defaults"} - {*sections}  # early releases of 0.9 have none
            shown.update({*ORDER[places[0] : end]} - omitted)
        if headings >= {"Location Constraints", "Ordering Constraints", "Colocation Constraints"}:
            shown.add("constraints")
        if "properties" in sections:
            shown.add("properties")
        if "Node Attributes" in headings and self.nodes.has_attributes:
            shown.add("node_attributes")

    def _drop_repeated_constraints(self) -> None:
        """Drop the constraints that another command has printed before; the one with ids counts."""
        constraints = self.document.parts["constraints"]
        new = [(each, each.describe()) for each in constraints[self.constraint_count :]]
        del constraints[self.constraint_count :]
        for each, said in new:
            if (same := self.earlier.get(said)) is None:
                constraints.append(each)
            elif not same.id:
                same.line, same.attributes, same.children = each.line, each.attributes, each.children
        self.earlier.update({said: each for each, said in new if said not in self.earlier})
        self.constraint_count = len(constraints)

    def _try_line(self, line: Line) -> bool:
        label, rest = split_label(line.text)
        if self.output.is_foreign and HEADINGS.get(label) in ("nodes", "node_attributes"):
            return False  # `pcs status` has these headings too
        is_listing_resources = self.section in ("resources", "fence_devices")
        try:
            if label in HEADINGS and (not rest or label == "Cluster Properties"):
                self._open_section(label, rest, line.number)
                self.output.headings.append(label)
            elif label in KINDS and not is_listing_resources and self._is_resource(label, rest):
                reader = ResourceReader(self.document, is_sorted=self.is_sorted)
                reader.read(label, rest, line)
                self.reader, self.section = reader, "resources"
            elif label in ("Target", "Node") and is_listing_resources:  # `pcs stonith config` has no heading here
                levels = LevelReader(self.document)
                levels.read(label, rest, line)
                self.reader, self.section = levels, "fencing_levels"
            elif self.reader is None:
                return False
            elif not NOTHING.fullmatch(line.text):
                self.reader.read(label, rest, line)
        except UnreadableError:
            return False
        self.output.is_foreign = False
        return True

    def _is_resource(self, label: str, rest: str) -> bool:
        return "(" in rest if label == "Resource" else self.section != SKIPPED

    def _try_joined(self, line: Line, following: Line) -> bool:
        """Try a line with the next one, because mail programs wrap lines anywhere."""
        if self.section != "constraints" or following.command is not None or split_label(following.text)[0]:
            return False
        return self._try_line(line._replace(text=f"{line.text} {following.text}"))

    def _open_section(self, heading: str, rest: str, line: int) -> None:
        document = self.document
        self.section = HEADINGS[heading]
        match self.section:
            case "resources" | "fence_devices":
                self.reader = ResourceReader(document, is_sorted=self.is_sorted)
            case "constraints":
                self.reader = ConstraintReader(document, CONSTRAINT_TAGS[heading.partition(" ")[0]], self.listed_sets)
            case "fencing_levels":
                self.reader = LevelReader(document)
            case "defaults":
                self.reader = OptionReader(document, "rsc_defaults" if heading[0] == "R" else "op_defaults")
            case "properties":
                self.reader = options = OptionReader(document, "crm_config")
                if rest:
                    first = options.open_set(rest, line)  # the only set that these releases print
                    document.damaged.update(() if first.id in ("", BOOTSTRAP_OPTIONS) else ("properties",))
            case "tags":
                self.reader = TagReader(document, self.resource_ids)
            case "nodes" | "node_attributes":
                self.reader = self.nodes.open_list(heading, line)
            case _:
                self.reader = _Skipper()
