"""Describe an edit of the CIB in words: `property stonith-enabled: true -> false`."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pcmklog.model import Line
from pcmklog.state.config.updates.edit import Edit
from pcmklog.state.config.values import HIDDEN, RESOURCES, SECTIONS, find_owner, hide_value, name_element, read_values

SETS = ("cluster_property_set", "meta_attributes", "instance_attributes", "utilization", "operations")
AGENTS = ("primitive", "template")  # elements that name an agent
CONSTRAINTS = {
    "rsc_location": "location constraint",
    "rsc_colocation": "colocation constraint",
    "rsc_order": "ordering constraint",
    "rsc_ticket": "ticket constraint",
}
ENDS = ("rsc", "with-rsc", "first", "then", "node", "score", "kind", "role")
"""Attributes of constraints that say what they ask for."""


class Difference(NamedTuple):
    """One thing that an edit of the element `element_id` made different; its `text` is only for printing.

    `terms` are the kind of the element, and the names and values that the difference is about.  If an attribute or an
    operation of a `resource` was set, `attribute` is its name.  `proofs` are the lines that have the terms.
    """

    text: str
    terms: tuple[str, ...] = ()
    element_id: str = ""
    resource: str = ""
    attribute: str = ""
    proofs: tuple[Line, ...] = ()


def describe_edit(edit: Edit, nodes: Mapping[str, str]) -> Iterator[Difference]:
    """Describe an edit; `nodes` are the names of nodes by their ids."""
    if edit.tag not in (*SETS, "nvpair", "op"):
        members = [one for one in edit.inside if one.tag == "primitive" and edit.how == "added"]
        proofs = tuple(one.proof for one in (edit, *members) if one.proof)
        yield from (difference._replace(proofs=proofs) for difference in _describe_element(edit, nodes))
        return
    for one in (edit, *edit.inside):
        found = _describe_operation(one, nodes) if one.tag == "op" else _describe_nvpair(one, nodes)
        yield from (difference._replace(element_id=edit.id, proofs=_cite_values(one, nodes)) for difference in found)


def _cite_values(edit: Edit, nodes: Mapping[str, str]) -> tuple[Line, ...]:
    """Return the lines with the new and the old values of an nvpair or operation, unless a value is a secret."""
    if any(HIDDEN in f"{value.old} {value.new}" for value in read_values(edit, nodes)):
        return ()
    return tuple(proof for proof in (edit.proof, edit.old_proof) if proof)


def _describe_element(edit: Edit, nodes: Mapping[str, str]) -> Iterator[Difference]:
    kind = _name_tag(edit.tag)
    name = edit.values.get("uname") or (find_owner(edit, nodes) if edit.tag == "node" else edit.id)
    what = f"{kind} {name}".strip()
    values = {key: value for key, value in _hide_attributes(edit, edit.values).items() if key not in ("id", "uname")}
    if edit.how == "added":
        details = _list_details(edit)
        text = (":" if edit.tag in AGENTS else ", ").join(details)
        yield Difference(f"{what} added{text and f' ({text})'}", (kind, name, *details), edit.id)
    elif edit.how == "removed":
        yield Difference(f"{what} removed", (kind, name), edit.id)
    elif edit.how == "set" and edit.tag not in ("cib", "configuration") and values:
        text = f"{what}: {', '.join(f'{key} = {value}' for key, value in values.items())}"
        setting = (name, next(iter(values))) if edit.tag == "primitive" else ("", "")
        yield Difference(text, (kind, name, *values, *values.values()), edit.id, *setting)


def _describe_nvpair(edit: Edit, nodes: Mapping[str, str]) -> Iterator[Difference]:
    scope = _find_scope(edit, nodes)
    for value in read_values(edit, nodes):
        subject = f"{scope.text} {value.name}"
        terms = (*scope, value.name, *(one for one in (value.old, value.new) if one and one != HIDDEN))
        if value.new is None:
            was = f" (was {value.old})" if value.old not in (None, HIDDEN) else ""
            yield Difference(f"{subject} removed{was}", terms)
            continue
        if value.new == HIDDEN:
            text = f"{subject} changed"
        else:
            text = f"{subject} = {value.new}" if value.old is None else f"{subject}: {value.old} -> {value.new}"
        yield Difference(text, terms, resource=scope.resource, attribute=value.name)


def _describe_operation(edit: Edit, nodes: Mapping[str, str]) -> Iterator[Difference]:
    scope, name = _find_scope(edit, nodes), name_element(edit)
    subject = f"{scope.text} operation {name}".strip()
    if edit.how == "removed":
        yield Difference(f"{subject} removed", (*scope, name))
        return
    values = {one.name: one.new for one in read_values(edit, nodes) if one.new is not None}
    details = ", ".join(f"{key} = {value}" for key, value in values.items())
    text = f"{subject}: {details}" if details else f"{subject} changed"
    yield Difference(text, (*scope, name, *values, *values.values()), resource=scope.resource, attribute=name)


class _Scope(NamedTuple):
    """The resource, node or section that an attribute is in."""

    kind: str = ""
    owner: str = ""

    @property
    def text(self) -> str:
        return f"{self.kind} {self.owner}:" if self.kind in ("node", "resource") else self.kind

    @property
    def resource(self) -> str:
        return self.owner if self.kind == "resource" else ""


def _find_scope(edit: Edit, nodes: Mapping[str, str]) -> _Scope:
    for tag, _ in reversed(edit.steps):
        if tag in (*RESOURCES, "node"):
            return _Scope("node" if tag == "node" else "resource", find_owner(edit, nodes))
        if tag in SECTIONS:
            return _Scope(SECTIONS[tag])
    return _Scope()


def _name_tag(tag: str) -> str:
    return "resource" if tag == "primitive" else CONSTRAINTS.get(tag, tag.replace("_", " "))


def _list_details(edit: Edit) -> list[str]:
    """Return the agent of a new resource, what a new constraint asks for, or the members of a new element."""
    if edit.tag in AGENTS:
        return [edit.values[each] for each in ("class", "provider", "type") if edit.values.get(each)]
    if edit.tag in CONSTRAINTS:
        return [f"{each} {edit.values[each]}" for each in ENDS if edit.values.get(each)]
    return [one.id for one in edit.inside if one.tag == "primitive"]


def write_diff(edit: Edit, nodes: Mapping[str, str]) -> Iterator[str]:
    """Yield an edit as the lines of a diff: its place, then each element as it was and as it became."""
    if edit.tag == "cib":
        return
    yield "@@ " + " > ".join(f"{tag} {name}".strip() for tag, name in edit.steps[2:-1] or edit.steps[-1:])
    for one in (edit, *edit.inside):
        old = dict(one.old or {})
        is_secret = any(HIDDEN in (value.old, value.new) for value in read_values(one, nodes))
        indent = "  " * (len(one.steps) - len(edit.steps))
        if one.how == "set" and not old:
            yield f"- {indent}(the earlier values are not in the bundle)"
        elif one.how != "added":
            yield f"- {indent}{_format_element(one, old, is_secret=is_secret)}"
        if one.how == "unset":
            kept = {name: value for name, value in old.items() if name not in one.values}
            yield f"+ {indent}{_format_element(one, kept, is_secret=is_secret)}"
        elif one.how != "removed":
            yield f"+ {indent}{_format_element(one, {**old, **one.values}, is_secret=is_secret)}"


def _hide_attributes(edit: Edit, attributes: Mapping[str, str]) -> dict[str, str]:
    """Return the attributes of an element without their secrets."""
    value_name = (attributes.get("name") or name_element(edit)) if edit.tag == "nvpair" else edit.tag
    names = {"value": value_name, "options": "options", "run-command": "run-command"}
    return {key: hide_value(names[key], value) if key in names else value for key, value in attributes.items()}


def _format_element(edit: Edit, attributes: Mapping[str, str], *, is_secret: bool) -> str:
    shown = ({"id": edit.id} if edit.id else {}) | _hide_attributes(edit, attributes)
    if "value" in shown and is_secret:
        shown["value"] = HIDDEN
    return f"<{edit.tag}" + "".join(f' {name}="{value}"' for name, value in shown.items()) + ">"
