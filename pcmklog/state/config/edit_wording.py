"""Describe an edit of the CIB in words: `property stonith-enabled: true -> false`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from pcmklog.state.config.updates.edit import SEGMENT, Edit

RESOURCES = ("primitive", "group", "clone", "master", "bundle", "template")
SETS = ("cluster_property_set", "meta_attributes", "instance_attributes", "utilization", "operations")
DEFAULTS = {"crm_config": "property", "rsc_defaults": "resource default", "op_defaults": "operation default"}
CONSTRAINTS = {
    "rsc_location": "location constraint",
    "rsc_colocation": "colocation constraint",
    "rsc_order": "ordering constraint",
    "rsc_ticket": "ticket constraint",
}
ENDS = ("rsc", "with-rsc", "first", "then", "node", "score", "kind", "role")
"""Attributes of constraints that say what they ask for."""
SECRET = re.compile(r"pass|pwd|secret|community|token|credential|key", re.IGNORECASE)
"""Names of attributes whose values are told in no words."""


def describe_edit(edit: Edit, before: dict[str, str], nodes: Mapping[str, str]) -> Iterator[str]:
    """Describe an edit; `before` has the values that are known from earlier edits, and is brought up to date.

    `nodes` are the names of nodes by their ids.
    """
    steps = [(tag, nodes.get(name, name) if tag == "node" else name) for tag, name in SEGMENT.findall(edit.path)]
    *above, (tag, name) = steps or [("cib", "")]
    if tag in SETS:
        for inner, values in edit.inside:
            if inner in ("nvpair", "op"):
                yield from _describe_nvpair(edit.how, inner, values, steps, before)
        return
    if tag in ("nvpair", "op"):
        yield from _describe_nvpair(edit.how, tag, {"id": name, **edit.values}, above, before)
        return
    what = f"{_name_element(tag)} {edit.values.get('uname') or name}".strip()
    if edit.how == "added":
        _remember_values(edit, steps, before)
        yield f"{what} added{_describe_details(tag, edit)}"
    elif edit.how == "removed":
        yield f"{what} removed"
    elif tag not in ("cib", "configuration"):
        details = [f"{key} = {value}" for key, value in edit.values.items() if key not in ("id", "uname")]
        yield from [f"{what}: {', '.join(details)}"] if details else []


def _describe_nvpair(
    how: str, tag: str, values: Mapping[str, str], above: list[tuple[str, str]], before: dict[str, str]
) -> Iterator[str]:
    """Yield an attribute of the cluster, a resource or a node, or an operation of a resource."""
    key = values.get("id", "")
    name = values.get("name") or before.get(f"name of {key}") or _guess_name(key, above[-1][1] if above else "")
    if tag == "op":
        subject = f"{_describe_scope(above)} operation {name}".strip()
        details = ", ".join(f"{each} = {value}" for each, value in values.items() if each not in ("id", "name"))
        yield f"{subject} removed" if how == "removed" else f"{subject}: {details}" if details else f"{subject} changed"
        return
    subject = f"{_describe_scope(above)} {name}"
    old, new = before.get(key), values.get("value")
    before[f"name of {key}"] = name
    if SECRET.search(name):
        yield f"{subject} {'removed' if how == 'removed' else 'changed'}"
        return
    if how == "removed":
        before.pop(key, None)
        yield f"{subject} removed" + (f" (was {old})" if old is not None else "")
    elif new is not None and new != old:
        before[key] = new
        yield f"{subject}: {old} -> {new}" if old is not None else f"{subject} = {new}"


def _guess_name(key: str, parent: str) -> str:
    """Return the name in an id that tools make: `cib-bootstrap-options-stonith-enabled`."""
    return key.removeprefix(f"{parent}-") if parent else key


def _describe_scope(above: list[tuple[str, str]]) -> str:
    for tag, name in reversed(above):
        if tag in RESOURCES:
            return f"resource {name}:"
        if tag == "node":
            return f"node {name}:"
        if tag in DEFAULTS:
            return DEFAULTS[tag]
    return ""


def _name_element(tag: str) -> str:
    return "resource" if tag == "primitive" else CONSTRAINTS.get(tag, tag.replace("_", " "))


def _describe_details(tag: str, edit: Edit) -> str:
    if tag in ("primitive", "template"):
        parts = [edit.values[each] for each in ("class", "provider", "type") if edit.values.get(each)]
        return f" ({':'.join(parts)})" if parts else ""
    if tag in CONSTRAINTS:
        details = [f"{each} {edit.values[each]}" for each in ENDS if edit.values.get(each)]
        return f" ({', '.join(details)})" if details else ""
    members = [values.get("id", "") for inner, values in edit.inside if inner == "primitive"]
    return f" ({', '.join(members)})" if members else ""


def _remember_values(edit: Edit, steps: list[tuple[str, str]], before: dict[str, str]) -> None:
    """Note the values that come with a new element, for later edits."""
    for tag, values in edit.inside:
        if tag == "nvpair":
            for _ in _describe_nvpair("added", tag, values, steps, before):
                pass
