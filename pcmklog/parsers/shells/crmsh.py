"""Read what `crm configure show` prints, in crmsh 1.x to 5.  Source: crmsh/cibconfig.py, cliformat.py, parse.py.

    primitive ip IPaddr2 params ip=192.0.2.10 op monitor interval=10s
    group web ip apache
    location cli-ban-web-on-node1 web role=Started -inf: node1

What crmsh cannot express in its own syntax, it prints as XML behind the word `xml`.
"""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from xml.parsers import expat

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells import crmsh_constraints as constraints
from pcmklog.parsers.shells.crmsh_constraints import COMPARISONS, SET_MARK, TESTS, Words, read_nvpair_set
from pcmklog.parsers.shells.document import (
    MAX_DEPTH,
    OPERATION_ATTRIBUTES,
    PARTS,
    RESOURCE_TAGS,
    Document,
    Element,
    set_operation_value,
)
from pcmklog.parsers.shells.names import BOOTSTRAP_OPTIONS, SECTIONS
from pcmklog.parsers.shells.paste import Line, UnreadableError, Word, join_open_quotes, read_pairs, split_words

# For each keyword: the part of the CIB, and the tag of the element.
STATEMENTS = {
    "node": ("nodes", "node"), "primitive": ("resources", "primitive"), "rsc_template": ("resources", "template"),
    "group": ("resources", "group"), "clone": ("resources", "clone"), "ms": ("resources", "master"),
    "master": ("resources", "master"), "bundle": ("resources", "bundle"), "tag": ("tags", "tag"),
    "location": ("constraints", "rsc_location"), "colocation": ("constraints", "rsc_colocation"),
    "collocation": ("constraints", "rsc_colocation"), "order": ("constraints", "rsc_order"),
    "rsc_ticket": ("constraints", "rsc_ticket"), "fencing_topology": ("fencing-topology", "fencing-level"),
    "property": ("crm_config", "cluster_property_set"), "rsc_defaults": ("rsc_defaults", "meta_attributes"),
    "op_defaults": ("op_defaults", "meta_attributes"),
}  # fmt: skip
PART_OF_TAG = {tag: part for part, tag in STATEMENTS.values() if tag != "meta_attributes"}
CONSTRAINTS = {
    "rsc_location": constraints.read_location, "rsc_colocation": constraints.read_colocation,
    "rsc_order": constraints.read_order, "rsc_ticket": constraints.read_ticket,
}  # fmt: skip
SETS = {
    "params": "instance_attributes", "attributes": "instance_attributes", "meta": "meta_attributes",
    "utilization": "utilization", "op_params": "instance_attributes", "op_meta": "meta_attributes",
}  # fmt: skip
MAPPINGS = {"port-mapping": "network", "storage-mapping": "storage"}
CLAUSES = {
    "node": ("attributes", "utilization"),
    "primitive": ("params", "meta", "utilization", "operations", "op", "op_params", "op_meta"),
    "bundle": ("params", "meta", "docker", "podman", "rkt", "network", "storage", *MAPPINGS, "primitive"),
}
MEMBER_TAGS = {"group": ("primitive",), "bundle": ("primitive",)}  # a clone can hold a group too
NAME = compile_lazily(r"[\w.:-]+")
SHOW_ALL = compile_lazily(r"(?:crm (?:-\S+ )*)?(?:conf\w* )?show(?: obscure:\S+)*(?: *\| *(?:cat|less|more))?")
SHOW = compile_lazily(r"(?:crm .*)?\bshow\b")
MAX_LEVELS = 10_000  # levels without a target make the product of levels and nodes

HEAD = compile_lazily(
    r"""(?x)(?:primitive|rsc_template)\ +[\w.:-]++\ ++(?!\\)\S
      | (?:group|clone|ms|master|tag|location|colocation|collocation|order|rsc_ticket)\ +[\w.-]++:?(?:\s|$)
      | bundle\ +[\w.-]++\s*+(?:$|\\|docker|podman|rkt)
      | node\ +(?:\$id=|(?:[\w.-]++:\ +)?[\w.:-]++\s*+(?:$|\\|attributes|utilization|description=))
      | (?:property|rsc_defaults|op_defaults)(?:\s*+$|\ +(?:\\|\$id|[\w.-]++[:=]))
      | fencing_topology\b | xml\ +<
      | (?:alert|role|user|acl_target|acl_group)\ +\S++\s*+(?:$|\\|["/]|read|write|deny|role:|description=|\S++$)"""
)
CLAUSE = compile_lazily(
    r"""(?x)(?:params|meta|utilization|attributes|operations|op_params|op_meta|docker|podman|rkt|network|storage
        |port-mapping|storage-mapping|op\ +[\w-]+)(?:\s*+$|\ +(?:[^\s=]++=|[$@]|rule\ |\S+:\ ))
      | op\ +[\w-]+$ | rule\ +(?:\$|\S+:|\#|date\ |(?:not_)?defined\ |\S+\ +(?:\w+:)?(?:eq|ne|[lg]te?)\ )
      | [\w.$:@\#-]++=\S"""
)
SKIPPED_CLAUSE = compile_lazily(r"(?:to|select|read|write|deny) ")  # of alerts and ACLs
MESSAGE = compile_lazily(r"#|(?:INFO|WARNING|ERROR): ")  # comments in the CIB, and what crmsh says beside the listing
RESOURCE = compile_lazily(r"(?:primitive|rsc_template|group|clone|ms|master|bundle|tag) +([\w.:-]+)")
SYNTAX = compile_lazily(r"[=@<]| [(\[] |\w:\S|(?:inf|INFINITY|\d|[Mm]andatory|Optional|Serialize|advisory): ")
RESOURCES = ("primitive", "rsc_template", "group", "clone", "ms", "master", "bundle", "xml")
SKIPPED = ("alert", "role", "user", "acl_target", "acl_group")
OWN_CLAUSES = {"bundle": ("primitive ",), "fencing_topology": ("pattern:", "attr:")}
OPERATORS = frozenset((*COMPARISONS, *TESTS))


def read_listing(lines: list[Line]) -> Document:
    """Return the configuration that the lines describe."""
    return _Reader().read(lines)


class _Reader:
    def __init__(self) -> None:
        self.document = Document()
        self.members: dict[Element, list[Word]] = {}

    def read(self, lines: list[Line]) -> Document:
        document = self.document
        understood: list[int] = []
        strays: list[tuple[Line, tuple[str, ...]]] = []
        waiting: list[Line] = []  # unknown lines, which may be what is left of a statement like their neighbours
        previous = ""
        is_foreign = is_selection = has_all = False
        for statement in _split_statements(lines):
            first, section = statement.lines[0], _find_section(statement)
            if first.command is not None:
                is_foreign = not SHOW.match(first.command)
                is_selection = not is_foreign and not SHOW_ALL.fullmatch(first.command)
            elif statement.keyword and self._try_statement(statement):
                understood += (first.number, statement.lines[-1].number)
                strays += ((line, (previous, section)) for line in waiting)
                document.damaged.update((section, "defaults") if statement.is_open else ())
                waiting, previous, is_foreign, has_all = [], section, False, has_all or not is_selection
            elif statement.keyword and not statement.is_plain_words:
                for line in statement.lines:
                    document.mark_unread(line.number, section)
            elif not is_foreign:
                waiting += statement.lines
        document.mark_strays(strays + [(line, (previous,)) for line in waiting], understood)
        document.drop_repetitions()
        self._nest_resources()
        self._spread_levels()
        document.check_references()
        if has_all:
            self._note_sections()
        return document

    def _note_sections(self) -> None:
        """Nodes come first and the properties after resources and constraints, so a listing with both is whole."""
        parts, shown = self.document.parts, self.document.shown
        options = [block for block in parts["crm_config"] if block.id == BOOTSTRAP_OPTIONS]
        if options:
            shown.add("properties")
        if parts["nodes"] and parts["resources"]:
            shown.update(("nodes", "node_attributes"))
        if parts["nodes"] and options and parts["nodes"][0].line < options[0].line:
            shown.update(SECTIONS)
        if "nodes" in self.document.damaged:
            shown.discard("node_attributes")

    def _try_statement(self, statement: Statement) -> bool:
        try:
            if statement.keyword == "xml":
                self._read_xml(statement.lines)
            elif statement.keyword not in SKIPPED:
                words = (word for line in statement.lines for word in split_words(line.text, line.number))
                self._read_statement(Words(word for word in words if word.text != "\\"))
        except UnreadableError:
            return False
        return True

    def _read_statement(self, words: Words) -> None:
        keyword = words.take()
        if keyword.text not in STATEMENTS:
            raise UnreadableError
        part, tag = STATEMENTS[keyword.text]
        element = Element(tag, keyword.line)
        if tag == "fencing-level":
            self.document.parts[part] += constraints.read_fencing_levels(words)
            return
        if part in ("crm_config", "rsc_defaults", "op_defaults"):
            for line in read_nvpair_set(element, words):
                self.document.mark_unread(line, PARTS[part])
        elif tag == "node":
            element.update(words.take_options("$id") or {"id": words.take_label()})
            name, _, kind = words.take_name().partition(":")
            element.update({"id": element.id or name, "uname": name, "type": kind or None})
            self._read_clauses(element, words, "node_attributes")
        else:
            element.update({"id": words.take_name().removesuffix(":")})
            if tag in CONSTRAINTS:
                CONSTRAINTS[tag](element, words)
            elif tag == "tag":
                element.children = [Element("obj_ref", word.line, {"id": word.text}) for word in words]
            else:
                self._read_resource(element, words)
        self.document.add(part, element)

    def _read_resource(self, element: Element, words: Words) -> None:
        if element.tag in ("primitive", "template"):
            element.update(_split_agent(words.take_name()))
        elif element.tag != "bundle":
            members = []
            while words and not words[0].name and words.peek() not in ("params", "meta", "utilization"):
                members.append(words.take())
            if not all(NAME.fullmatch(word.text) for word in members) or (element.tag != "group" and len(members) != 1):
                raise UnreadableError
            self.members[element] = members
        self._read_clauses(element, words, "resources")

    def _read_clauses(self, element: Element, words: Words, section: str) -> None:
        """Read what follows the head; a clause that is not understood is left out, and the others stay."""
        keywords = CLAUSES.get(element.tag, CLAUSES["primitive"])
        element.update(words.take_options("description"))
        if words and words.peek() not in keywords:
            if not words[0].name:
                raise UnreadableError
            words.appendleft(Word(keywords[0], words[0].line))  # the first keyword is optional
        for clause in _split_clauses(words, keywords):
            lines = [word.line for word in clause]
            with suppress(UnreadableError):
                lines = self._read_clause(element, clause)
            for line in lines:
                self.document.mark_unread(line, section)

    def _read_clause(self, element: Element, words: Words) -> list[int]:
        keyword, line, _, _ = words.take()
        if keyword in SETS:
            owner = element
            if keyword.startswith("op_"):
                if not (operations := element.find_or_add("operations", line).children):
                    raise UnreadableError
                owner = operations[-1]
            block = Element(SETS[keyword], line)
            unread = read_nvpair_set(block, words)
            owner.children.append(block)
            return unread
        if keyword == "op":
            operation = Element("op", line, {"name": words.take_name()})
            for name, value in read_pairs([*words]).items():
                set_operation_value(operation, name.removeprefix("$"), value, line)
            element.find_or_add("operations", line).children.append(operation)
        elif keyword == "operations":
            element.add("operations", line, words.take_options("$id", "$id-ref"))
            return [word.line for word in words]
        elif keyword == "primitive":
            self.members[element] = [words.take()]
            return [word.line for word in words]
        else:
            owner = element.find_or_add(MAPPINGS[keyword], line) if keyword in MAPPINGS else element
            owner.add(keyword, line, read_pairs([*words]))
        return []

    def _read_xml(self, lines: list[Line]) -> None:
        element = _parse_xml(lines)
        if element.tag in PARTS:
            self.document.parts[element.tag] += element.children
        elif element.tag in PART_OF_TAG:
            self.document.add(PART_OF_TAG[element.tag], element)
        elif element.tag == "meta_attributes":  # of which defaults, only its content shows
            names = {each.attributes.get("name") for each in element.children}
            is_for_operations = names & OPERATION_ATTRIBUTES or any(
                each.tag == "op_expression" for each in element.walk()
            )
            self.document.add("op_defaults" if is_for_operations else "rsc_defaults", element)
        elif not element.tag.startswith(("acl", "alert")):
            raise UnreadableError

    def _nest_resources(self) -> None:
        """Move the members into their groups, clones and bundles; one that is not listed has no agent."""
        resources = self.document.parts["resources"]
        by_id = {element.id: element for element in resources}
        inside = {each.id for top in resources for each in top.walk() if each is not top and each.tag in RESOURCE_TAGS}
        for parent in resources:
            for word in self.members.get(parent, ()):
                member = by_id.get(word.text) or Element("primitive", word.line, {"id": word.text})
                if word.text in inside or member.tag not in MEMBER_TAGS.get(parent.tag, ("primitive", "group")):
                    self.document.mark_unread(word.line, "resources")
                    continue
                if word.text not in by_id:
                    self.document.damaged.add("resources")
                inside.add(word.text)
                parent.children.append(member)
        resources[:] = [element for element in resources if element.id not in inside]

    def _spread_levels(self) -> None:
        """Give each node the levels that were listed without a target."""
        parts = self.document.parts
        levels = []
        for level in parts["fencing-topology"]:
            if any(name.startswith("target") for name in level.attributes):
                levels.append(level)
            elif not parts["nodes"] or len(levels) > MAX_LEVELS:
                self.document.mark_unread(level.line, "fencing_levels")
            else:
                names = (node.attributes.get("uname", node.id) for node in parts["nodes"])
                levels += (Element(level.tag, level.line, {"target": name} | level.attributes) for name in names)
        parts["fencing-topology"] = levels


def _find_section(statement: Statement) -> str:
    if statement.keyword == "xml":
        tag = statement.lines[0].text.partition("<")[2].partition(" ")[0].strip("/>")
        return PARTS.get(PART_OF_TAG.get(tag, tag), "defaults" if tag == "meta_attributes" else "")
    return PARTS[STATEMENTS[statement.keyword][0]] if statement.keyword in STATEMENTS else ""


def _split_agent(text: str) -> dict[str, str]:
    """Return the attributes for `ocf:pacemaker:ping`, `systemd:httpd`, `IPaddr2` or `@template`."""
    standard, colon, rest = text.replace("::", ":", 1).partition(":")
    if text.startswith("@"):
        return {"template": text[1:]}
    if not colon:
        return {"class": "ocf", "provider": "heartbeat", "type": text}
    provider, colon, name = rest.partition(":")
    if standard == "ocf" and colon:
        return {"class": standard, "provider": provider, "type": name}
    return {"class": standard, "type": rest}


def _split_clauses(words: Words, keywords: tuple[str, ...]) -> Iterator[Words]:
    clause = Words()
    for word in words:
        if clause and word.text in keywords and clause[-1].text not in ("op", "primitive", "eq", "ne", "defined"):
            yield clause
            clause = Words()
        clause.append(word)
    if clause:
        yield clause


def _parse_xml(lines: list[Line]) -> Element:
    stack = [Element("", 0)]
    parser = expat.ParserCreate()

    def open_element(tag: str, attributes: dict[str, str]) -> None:
        if len(stack) > MAX_DEPTH:
            raise UnreadableError
        stack.append(stack[-1].add(tag, lines[min(parser.CurrentLineNumber, len(lines)) - 1].number, attributes))

    parser.StartElementHandler = open_element
    parser.EndElementHandler = lambda _: stack.pop()
    text = "\n".join(line.text for line in lines).removeprefix("xml").lstrip()
    if not text[1:2].isalpha():  # only an element: no document type, and so no entities
        raise UnreadableError
    try:
        parser.Parse(text.encode(errors="replace"), True)  # noqa: FBT003
    except expat.ExpatError as error:
        raise UnreadableError from error
    return stack[0].children[0]


@dataclass(slots=True)
class Statement:
    """The lines of a statement without their backslashes; `keyword` is empty for a line that belongs to none."""

    keyword: str
    lines: list[Line]
    is_open: bool = False  # its last line ends with a backslash

    @property
    def is_plain_words(self) -> bool:
        """Whether it could be a sentence: one line without a pair, a score or the class of an agent."""
        return len(self.lines) == 1 and not self.is_open and not SYNTAX.search(self.lines[0].text)


def _split_statements(lines: list[Line]) -> list[Statement]:
    """Return the statements, prompts and other lines, in order."""
    names = {found[1] for line in lines if (found := RESOURCE.match(line.text))}
    statements = [Statement("", [])]
    for line in join_open_quotes(lines, HEAD.match):
        last, is_open = statements[-1], line.text.endswith("\\")
        bare = line._replace(text=line.text.removesuffix("\\").rstrip())
        if line.command is not None or line.is_omission:
            statements.append(Statement("", [line]))
        elif HEAD.match(line.text):
            statements.append(Statement(line.text.split()[0], [bare], is_open))
        elif last.keyword and (not bare.text or last.is_open or _continues(last, line, names)):
            last.lines += [bare] if bare.text else []
            last.is_open = is_open
        elif not MESSAGE.match(line.text):
            statements.append(Statement("", [line]))
    statements.append(Statement("", []))
    for before, statement, after in zip(statements, statements[1:], statements[2:], strict=False):
        if statement.keyword and statement.is_plain_words and _is_prose(before, statement, after, names):
            statement.keyword = ""
    return statements[1:-1]


def _is_prose(before: Statement, statement: Statement, after: Statement, names: set[str]) -> bool:
    """Return whether plain words such as `group web does not start` stand where no such statement would."""
    keyword, *words = statement.lines[0].text.split()
    if before.lines and "show" in (before.lines[0].command or ""):
        return False
    if keyword == "node":
        return not before.keyword and not after.keyword
    if keyword in ("primitive", "rsc_template", "bundle"):
        return before.keyword not in ("node", *RESOURCES) and after.keyword not in RESOURCES
    if keyword in (*SKIPPED, "fencing_topology", "property", "rsc_defaults", "op_defaults"):
        return not before.keyword
    named = (word.strip("()[]") for word in words[1:] if not word.endswith(":"))
    is_listed = len(words) > 1 and all(not name or name in names or name == SET_MARK for name in named)
    return not is_listed and not (keyword in RESOURCES and before.keyword in RESOURCES)


def _continues(statement: Statement, line: Line, names: set[str]) -> bool:
    """Return whether a line belongs to the statement before it, although that did not end with a backslash."""
    words, before = line.text.split(), statement.lines[-1].text.rsplit(maxsplit=1)[-1]
    if CLAUSE.match(line.text) or (words[-1] == "\\" and not line.text.startswith("# ")):
        return True
    if statement.keyword == "xml":
        return line.text.startswith("<") or line.text.endswith(">")
    if statement.keyword in SKIPPED:
        return len(words) == 1 or SKIPPED_CLAUSE.match(line.text) is not None
    if line.text.startswith(OWN_CLAUSES.get(statement.keyword, ())):
        return True
    if statement.keyword == "location":
        operators = OPERATORS.intersection(word.rpartition(":")[2] for word in (before, *words[:3]))
        if operators or before.endswith(":") or before in ("and", "or") or (len(words) == 2 and words[0][-1] == ":"):
            return True
    named = [word.strip("()[]{}").partition(":")[0].partition(",")[0] for word in words if "=" not in word]
    if words[0].endswith(":") and len(named) > 1:
        named = named[1:]  # a score or a target
    return statement.keyword not in ("primitive", "node") and all(not name or name in names for name in named)
