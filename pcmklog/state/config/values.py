"""The values that edits of the CIB changed, and the resources and nodes that they touched."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Literal, NamedTuple

from pcmklog.parsers.secret_names import Rating, rate_name
from pcmklog.state.config.secret_values import replace_secrets
from pcmklog.state.config.updates.edit import Edit
from pcmklog.state.host.peers.plain_values import is_plain_value

Kind = Literal[
    "parameter",
    "meta",
    "operation",
    "utilization",
    "node attribute",
    "property",
    "resource default",
    "operation default",
]
RESOURCES = ("primitive", "group", "clone", "master", "bundle", "template")
SECTIONS: Mapping[str, Kind] = {
    "crm_config": "property",
    "rsc_defaults": "resource default",
    "op_defaults": "operation default",
}
# In this order: an operation and a node have sets of attributes too.
KINDS: Mapping[str, Kind] = {
    **SECTIONS,
    "op": "operation",
    "utilization": "utilization",
    "node": "node attribute",
    "meta_attributes": "meta",
}
REFERENCES = ("rsc", "with-rsc", "first", "then", "node")
"""Attributes of constraints that name a resource or a node."""
HIDDEN = "(hidden)"


class ValueChange(NamedTuple):
    """A value of the configuration that was set, changed or removed; both values of a secret are `HIDDEN`.

    A value that only contains secrets, such as a list of options, has `HIDDEN` instead of each.
    `owner` is the resource or node, and empty for the cluster.  `new` is None if the value was removed.  `old` is None
    if it is not known, or if there was none: then `is_added` is set.  Of an operation, `name` is the attribute
    (`timeout`) and `operation` the action (`monitor`).
    """

    owner: str
    name: str
    old: str | None
    new: str | None
    element_id: str
    kind: Kind = "parameter"
    operation: str = ""
    is_added: bool = False


def list_value_changes(edits: Iterable[Edit], nodes: Mapping[str, str]) -> list[ValueChange]:
    """Return the values that the edits of one update changed; `nodes` are the names of nodes by their ids.

    A value that was removed and added again under another id is one change.
    """
    every = [value for edit in edits for one in (edit, *edit.inside) for value in read_values(one, nodes)]
    removed = {_identify(value): value for value in every if value.new is None}
    kept = {_identify(value) for value in every if value.new is not None}
    found = []
    for value in every:
        if value.is_added and (former := removed.get(_identify(value))):
            found += [value._replace(old=former.old, is_added=False)] * (former.old != value.new)
        elif value.new is not None or _identify(value) not in kept:
            found.append(value)
    return found


def _identify(value: ValueChange) -> tuple[str, ...]:
    return value.owner, value.kind, value.operation, value.name


def read_values(edit: Edit, nodes: Mapping[str, str]) -> Iterator[ValueChange]:
    """Yield what an edit changed of an nvpair or an operation, without the elements inside it."""
    if edit.tag not in ("nvpair", "op"):
        return
    old, is_gone = edit.old or {}, edit.how in ("removed", "unset")
    tags = {tag for tag, _ in edit.steps}
    kind: Kind = next((kind for tag, kind in KINDS.items() if tag in tags), "parameter")
    label = name_element(edit)
    for attribute in (old if edit.how == "removed" else edit.values) or ("value",) * (edit.tag == "nvpair"):
        before, now = old.get(attribute), None if is_gone else edit.values.get(attribute)
        is_value = attribute == "value" if edit.tag == "nvpair" else attribute not in ("id", "name")
        if not is_value or (before == now and not is_gone):
            continue
        name, operation = (label, "") if edit.tag == "nvpair" else (attribute, label)
        is_added = before is None and not is_gone and (edit.how == "added" or "id" in old)
        if kind == "parameter" and _may_be_secret(edit, before, now):
            before, now = (None if value is None else HIDDEN for value in (before, now))
        else:
            before, now = _hide_secrets(name, before, now)
        yield ValueChange(find_owner(edit, nodes), name, before, now, edit.id, kind, operation, is_added)


def hide_value(name: str, value: str) -> str:
    """Return the value of a parameter with `HIDDEN` instead of each secret."""
    return replace_secrets(name, value, HIDDEN)


def _hide_secrets(name: str, old: str | None, new: str | None) -> tuple[str | None, str | None]:
    """Hide the secrets in both values of a change.  If either is a secret, or only a secret differs, hide all."""
    shown_old, shown_new = (value and hide_value(name, value) for value in (old, new))
    is_secret = rate_name(name) is Rating.SECRET or HIDDEN in (shown_old, shown_new)
    if is_secret or (shown_old == shown_new and old != new):
        return (None if old is None else HIDDEN), (None if new is None else HIDDEN)
    return shown_old, shown_new


def is_named_by_id(element: str, parent: str) -> bool:
    """Return whether the id of an nvpair is that of its set and a name, as the tools make it.

    >>> [is_named_by_id(element, "db-params") for element in ("db-params-user", "db-params-2", "nv0")]
    [True, False, False]
    """
    name = element.removeprefix(f"{parent}-")
    return name != element and re.match(r"(?!(?:nv|nvpair|param|attr|p)[-_]?\d)[A-Za-z]", name) is not None


def _may_be_secret(edit: Edit, *values: str | None) -> bool:
    """Return whether nothing tells the name of a parameter, and a value of it is not plainly harmless."""
    parent = edit.steps[-2][1] if len(edit.steps) > 1 else ""
    is_named = "name" in edit.values or "name" in (edit.old or {}) or is_named_by_id(edit.id, parent)
    return not is_named and not all(is_plain_value(value) for value in values if value)


def name_element(edit: Edit) -> str:
    """Return the name of an nvpair or operation; if that is not known, the end of the id, where tools put it."""
    parent = edit.steps[-2][1] if len(edit.steps) > 1 else ""
    return edit.values.get("name") or (edit.old or {}).get("name") or edit.id.removeprefix(f"{parent}-")


def find_owner(edit: Edit, nodes: Mapping[str, str]) -> str:
    """Return the resource or node that an element is or belongs to; empty if there is none."""
    for tag, name in reversed(edit.steps):
        if tag in RESOURCES:
            return name
        if tag == "node":
            return nodes.get(name, name)
    return ""


def list_created(edits: Sequence[Edit]) -> list[str]:
    """Return the primitives that edits created; one that only moved, such as into a group, has a past."""
    own = [edit for outer in edits for edit in (outer, *outer.inside) if edit.tag == "primitive"]
    removed = {edit.id for edit in own if edit.how == "removed"}
    return [edit.id for edit in own if edit.how == "added" and not edit.old and edit.id not in removed]


def list_owners(edits: Sequence[Edit], nodes: Mapping[str, str]) -> list[str]:
    """Return the resources and nodes that edits touch, with those that their constraints name."""
    found = []
    for edit in (one for outer in edits for one in (outer, *outer.inside)):
        attributes = {**(edit.old or {}), **({} if edit.how == "unset" else edit.values)}
        found.append(attributes.get("uname") or find_owner(edit, nodes))
        if edit.tag == "resource_ref":
            found.append(edit.id)
        elif edit.tag == "expression" and attributes.get("attribute") == "#uname":
            found.append(attributes.get("value", ""))
        elif edit.tag.startswith("rsc_"):
            found += [attributes.get(name, "") for name in REFERENCES]
    return [name for name in dict.fromkeys(found) if name]
