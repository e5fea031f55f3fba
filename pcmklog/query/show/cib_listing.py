"""List the configuration in a CIB, or that of one resource, in the layout of `pcs config` (pcs 0.12).

Unlike pcs, it keeps the order and the spelling of the CIB, and also has templates and the attributes of nodes.
The lines have no secrets unless these are asked for.  Names are the true ones: redaction is up to the caller.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from pcmklog.parsers.shells.names import is_made_up_id
from pcmklog.report.privacy.secrets.bundle_secrets import collect_secrets
from pcmklog.report.privacy.secrets.masking import Masker
from pcmklog.report.privacy.secrets.patterns import HIDDEN
from pcmklog.report.wording import format_count
from pcmklog.state.config.in_force import SavedConfiguration, find_configuration
from pcmklog.state.config.secret_values import replace_secrets
from pcmklog.state.placement.history import list_cib_notes
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib
    from pcmklog.parsers.cib.tree import Element

__all__ = ["SavedConfiguration", "describe_fit", "find_configuration", "list_configuration", "list_resource"]

MAX_DEPTH = 32  # references can chain rules without end
RESOURCES = frozenset({"primitive", "group", "clone", "master", "bundle"})
CONSTRAINTS = {"rsc_location": "Location", "rsc_colocation": "Colocation", "rsc_order": "Order", "rsc_ticket": "Ticket"}
# The labels that are not the words of the tag.
LABELS = {"primitive": "Resource", "instance_attributes": "Attributes", "cluster_property_set": "Cluster Properties"}
CONSTRAINT_PARTS = frozenset({"resource_set", "rule", "date_spec", "duration"})
# Elements whose options stand in brackets.
BRACKETED = frozenset({"primitive", "template", "alert", "recipient"})
SUBJECTS = ("rsc", "with-rsc", "first", "then")
FITS = {
    "exact": "Version {version} of the configuration, which was in force then.",
    "probable": "Version {version} of the configuration, probably in force then: not every change has a known time.",
    "older": "Version {version} of the configuration, {changes} before {wanted} of that time, which the bundle lacks.",
    "newer": "Version {version} of the configuration, {changes} after {wanted} of that time, which the bundle lacks.",
    "unknown": "The bundle does not show whether this configuration was in force then.",
}


def describe_fit(store: Store, saved: SavedConfiguration) -> list[str]:
    """Return sentences on how well a CIB stands for the time that was asked for, and on what it lacks."""
    (admin, epoch), (wanted_admin, wanted_epoch) = saved.version, saved.wanted or saved.version
    changes = format_count(abs(epoch - wanted_epoch), "change") if admin == wanted_admin else "from"
    fit = FITS[saved.fit].format(version=f"{admin}.{epoch}", wanted=f"{wanted_admin}.{wanted_epoch}", changes=changes)
    return [fit, *(note.text for note in list_cib_notes(store) if note.path == saved.path)]


def list_configuration(store: Store, cib: Cib, *, secrets: bool = False) -> list[str]:
    """Return the lines of the whole configuration."""
    writer = _Writer(None if secrets else _make_masker(store))
    nodes, resources = _list_section(cib, "nodes"), _list_section(cib, "resources")
    if name := cib.properties.text("cluster-name"):
        writer.lines.append(f"Cluster Name: {name}")
    if nodes:
        writer.lines += ["Pacemaker Nodes:", " " + " ".join(node.get("uname", node.id) for node in nodes)]
    _write_resources(writer, cib, resources)
    writer.write_lines("Fencing Levels", [*_format_levels(_list_section(cib, "fencing-topology"))])
    _write_constraints(writer, _list_section(cib, "constraints"))
    writer.write_section("Alerts", _list_section(cib, "alerts"))
    _write_defaults(writer, cib)
    for properties in _list_section(cib, "crm_config"):
        writer.begin_section()
        writer.write_element(properties, 0)
    writer.write_section("Tags", _list_section(cib, "tags"))
    writer.write_section("Node Attributes", [node for node in nodes if any(block.children for block in node.children)])
    writer.write_section("ACLs", _list_section(cib, "acls"))
    return writer.finish()


def list_resource(store: Store, cib: Cib, name: str, *, secrets: bool = False) -> list[str]:
    """Return the lines of a resource within its group, clone or bundle, the constraints on these, and the defaults.

    The other members of its group have one line each.  There are no lines if the CIB lacks the resource.
    """
    name = name if name in cib.resources else name.partition(":")[0]  # an instance of a clone
    if name not in cib.resources:
        return []
    family, top = [name], name
    for member in family:
        family.extend(cib.resources[member].children)
    while cib.resources[top].parent:
        top = cib.resources[top].parent
        family.append(top)
    names = {*family, *filter(None, (cib.resources[member].template for member in family))}
    tags = [tag for tag in _list_section(cib, "tags") if any(ref.id in names for ref in tag.children)]
    names.update(tag.id for tag in tags)
    by_pattern = {location.id for location in cib.locations if location.resource in names}
    constraints = [
        constraint
        for constraint in _list_section(cib, "constraints")
        if constraint.id in by_pattern or not names.isdisjoint(_list_subjects(constraint))
    ]
    levels = [level for level in _list_section(cib, "fencing-topology") if names & {*level.get("devices").split(",")}]
    writer = _Writer(None if secrets else _make_masker(store), detailed=names)
    _write_resources(writer, cib, [resource for resource in _list_section(cib, "resources") if resource.id in names])
    writer.write_lines("Fencing Levels", [*_format_levels(levels)])
    _write_constraints(writer, constraints)
    _write_defaults(writer, cib)
    writer.write_section("Tags", tags)
    return writer.finish()


@once
def _make_masker(store: Store) -> Masker:
    return Masker(collect_secrets(store), store)


def _list_section(cib: Cib, tag: str) -> list[Element]:
    return [child for section in cib.root.find_all("configuration", tag) for child in section.children]


def _list_subjects(constraint: Element) -> list[str]:
    return [*map(constraint.get, SUBJECTS), *(ref.id for ref in constraint.find_all("resource_set", "resource_ref"))]


def _write_resources(writer: _Writer, cib: Cib, elements: Iterable[Element]) -> None:
    sections: dict[str, list[Element]] = {"Resources": [], "Stonith Devices": [], "Resource Templates": []}
    for element in elements:
        if element.tag == "template":
            sections["Resource Templates"].append(element)
        elif element.id in cib.resources and cib.resources[element.id].is_fence_device:
            sections["Stonith Devices"].append(element)
        else:
            sections["Resources"].append(element)
    for heading, members in sections.items():
        writer.write_section(heading, members)


def _write_constraints(writer: _Writer, constraints: Sequence[Element]) -> None:
    for tag, kind in CONSTRAINTS.items():
        alike = [constraint for constraint in constraints if constraint.tag == tag]
        writer.write_section(f"{kind} Constraints", [each for each in alike if not each.find_all("resource_set")])
        writer.write_section(f"{kind} Set Constraints", [each for each in alike if each.find_all("resource_set")])


def _write_defaults(writer: _Writer, cib: Cib) -> None:
    for heading, tag in (("Resources Defaults", "rsc_defaults"), ("Operations Defaults", "op_defaults")):
        writer.write_section(heading, [block for block in _list_section(cib, tag) if block.children], "Meta Attrs")


def _format_levels(levels: Iterable[Element]) -> Iterator[str]:
    by_target: dict[str, list[Element]] = {}
    for level in levels:
        if level.get("target-pattern"):
            target = f"(regexp): {level.get('target-pattern')}"
        elif level.get("target-attribute"):
            target = f"(attribute): {level.get('target-attribute')}={level.get('target-value')}"
        else:
            target = f"(node): {level.get('target')}"
        by_target.setdefault(target, []).append(level)
    for target, own_levels in by_target.items():
        yield f"  Target {target}"
        for level in sorted(own_levels, key=lambda level: level.get("index")):
            yield f"    Level {level.get('index')}: {level.get('devices').replace(',', ' ')}"


class _Writer:
    """Collects the lines of elements.  Of a resource that is not among the `detailed`, it takes only the first."""

    def __init__(self, masker: Masker | None, detailed: set[str] | None = None) -> None:
        self.lines: list[str] = []
        self._masker, self._detailed = masker, detailed
        self._written: set[Element] = set()

    def finish(self) -> list[str]:
        """Return the lines, also without the secrets that stand in other values or in ids."""
        lines = self.lines
        if self._masker and (changed := self._masker.find_changed([*{*lines}])):
            lines = [self._masker.hide(line) if line in changed else line for line in lines]
        return [line.replace("\n", "\\n") for line in lines]

    def begin_section(self) -> None:
        if self.lines:
            self.lines.append("")

    def write_lines(self, heading: str, lines: Sequence[str]) -> None:
        if lines:
            self.begin_section()
            self.lines += [f"{heading}:", *lines]

    def write_section(self, heading: str, elements: Sequence[Element], label: str = "") -> None:
        if elements:
            self.begin_section()
            self.lines.append(f"{heading}:")
        for element in elements:
            self.write_element(element, 1, label)

    def write_element(self, element: Element, depth: int, label: str = "") -> None:
        """Write an element and those in it; what `id-ref` repeats has its content only the first time."""
        indent = "  " * depth
        head, *details = self._format_element(element, label)
        if element.children and element in self._written:
            self.lines.append(f"{indent}{head} (as above)")
            return
        if depth > MAX_DEPTH:
            self.lines.append(f"{indent}{head} (nested too deeply to be listed)")
            return
        self._written.add(element)
        self.lines.append(indent + head)
        if element.tag in RESOURCES and self._detailed is not None and element.id not in self._detailed:
            return
        self.lines += (f"{indent}  {detail}" for detail in details if detail)
        for child in _list_children(element):
            if not _is_listed_by_parent(child, element) and not _is_empty_set(child):
                self.write_element(child, depth + 1)

    def _format_element(self, element: Element, label: str = "") -> list[str]:
        """Return the first line of an element, and those that stand between it and its children."""
        if element.tag in CONSTRAINTS or element.tag in CONSTRAINT_PARTS or element.tag.endswith("expression"):
            return self._format_constraint_part(element)
        cib_id, options = _split_id(element)
        label = label or _name_kind(element)
        match element.tag:
            case "nvpair" if "name" in options:
                return [self._format_pairs({options["name"]: element.get("value")})]
            case "op":
                blocks = (block for block in element.children if _is_listed_by_parent(block, element))
                pairs = (self._format_element(block.children[0])[0] for block in blocks)
                return [_join(f"{options.pop('name', '')}:", cib_id), _join(self._format_pairs(options), *pairs)]
            case "tag" | "obj_ref":
                return [cib_id]
            case "node":
                cib_id, options = element.get("uname", cib_id), {}
            case "port-mapping" | "storage-mapping":
                return [f"{label}:", _join(self._format_pairs(options), f"({cib_id})" if cib_id else "")]
        description = options.pop("description", "")
        agent = {name: options[name] for name in ("class", "provider", "type") if name in options}
        rest = self._format_pairs(agent | options)
        head = _join(f"{label}:", cib_id, f"({rest})" if rest and element.tag in BRACKETED else rest)
        return [head, f"Description: {description}" if description else ""]

    def _format_constraint_part(self, element: Element) -> list[str]:
        """The same for a constraint, a resource set, a rule or a part of one."""
        cib_id, options = _split_id(element)
        suffix = f"(id: {cib_id})" if cib_id else ""

        def take(name: str) -> str:
            return options.pop(name, "")

        if element.tag == "resource_set":
            members = ", ".join(f"'{ref.id}'" for ref in element.find_all("resource_ref"))
            return [_join("Resource Set:", cib_id), f"Resources: {members}", self._format_pairs(options)]
        if element.find_all("resource_set"):
            return [_join("Set Constraint:", cib_id), self._format_pairs(options)]
        if element.tag in CONSTRAINTS:
            return [_join(_format_constraint(element.tag, take), suffix), self._format_pairs(options)]
        if element.tag in CONSTRAINT_PARTS:
            return [_join(f"{_name_kind(element)}:", self._format_pairs(options), suffix)]
        if "value" in options:
            options["value"] = self._format_value(element.get("attribute"), options["value"])
        return [_join("Expression:", _format_expression(element, take), self._format_pairs(options), suffix)]

    def _format_pairs(self, pairs: Mapping[str, str]) -> str:
        return " ".join(f"{name}={self._format_value(name, value)}" for name, value in pairs.items())

    def _format_value(self, name: str, value: str) -> str:
        """Hide a secret, and quote a value of several words.  Nothing is escaped, so that masks still find it."""
        shown = replace_secrets(name, value, HIDDEN) if self._masker else value
        if shown == HIDDEN or not re.search(r"[\s=]", value):
            return shown
        shown = self._masker.hide(shown) if self._masker else shown
        return f"'{shown}'" if '"' in shown else f'"{shown}"'


def _split_id(element: Element) -> tuple[str, dict[str, str]]:
    """Return the id of an element, if the cluster knows it, and a copy of its other attributes."""
    options = dict(element.attributes)
    return "" if is_made_up_id(options.pop("id", "")) else element.id, options


def _name_kind(element: Element) -> str:
    return LABELS.get(element.tag) or re.sub("[-_]", " ", element.tag).title()


def _list_children(element: Element) -> list[Element]:
    """Return the children with operations and members last; the mappings of a bundle stand in place of its storage."""
    children = [child for child in element.children if child.tag != "storage"]
    children += element.find_all("storage", "storage-mapping")
    return sorted(children, key=lambda child: (child.tag in RESOURCES, child.tag == "operations"))


def _is_listed_by_parent(child: Element, parent: Element) -> bool:
    if parent.tag == "op":
        return len(child.children) == 1 and child.children[0].tag == "nvpair"  # such as OCF_CHECK_LEVEL
    return child.tag == "resource_ref"


def _is_empty_set(element: Element) -> bool:
    is_set = element.tag in ("instance_attributes", "meta_attributes", "utilization", "operations")
    return is_set and not element.children and not element.get("id-ref")


def _join(*words: str) -> str:
    return " ".join(filter(None, words))


def _format_constraint(tag: str, take: Callable[[str], str]) -> str:
    """Word a constraint without sets; `take` returns an attribute, and removes it from those that are left to list."""

    def name_side(qualifier: str, resource: str) -> str:
        return _join(take(qualifier), f"resource '{take(resource)}'")

    if tag == "rsc_colocation":
        return f"{name_side('rsc-role', 'rsc')} with {name_side('with-rsc-role', 'with-rsc')}"
    if tag == "rsc_order":
        return f"{name_side('first-action', 'first')} then {name_side('then-action', 'then')}"
    if tag == "rsc_ticket":
        return f"{name_side('rsc-role', 'rsc')} depends on ticket '{take('ticket')}'"
    pattern, node = take("rsc-pattern"), take("node")
    subject = _join(take("role"), f"resource pattern '{pattern}'") if pattern else name_side("role", "rsc")
    if not node:
        return subject
    score = take("score")
    return f"{subject} {'avoids' if score.startswith('-') else 'prefers'} node '{node}' with score {score.lstrip('+-')}"


def _format_expression(element: Element, take: Callable[[str], str]) -> str:
    operation = take("operation")
    if element.tag == "rsc_expression":
        return f"resource {take('class')}:{take('provider')}:{take('type')}"
    if element.tag == "op_expression":
        return f"op {take('name')}"
    if element.tag == "date_expression":
        return _format_date(element, operation, take)
    if operation in ("defined", "not_defined"):
        return f"{operation} {take('attribute')}"
    return _join(take("attribute"), operation, take("type"), take("value"))


def _format_date(element: Element, operation: str, take: Callable[[str], str]) -> str:
    if operation == "date_spec":
        return ""
    if operation in ("gt", "lt"):
        return f"date {operation} {take('start' if operation == 'gt' else 'end')}"
    end = take("end") or ("duration" if element.find_all("duration") else "")
    return _join("date", operation or "in_range", take("start"), "to", end)
