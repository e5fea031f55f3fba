"""Which nodes and resources were renamed, found by the effects: most commands are not logged.

All events of a renamed node have its new name.  The old one remains in texts, commands and CIBs, and in the events
about an entry that was left behind.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from math import inf
from typing import Literal

from pcmklog.database.once import once_per_bundle
from pcmklog.ingest.identity.node_names import FORMER_NAME
from pcmklog.model import Line
from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.updates.edit import SEGMENT, Edit
from pcmklog.state.config.updates.logged import CibUpdate
from pcmklog.state.config.updates.saved_cibs import Elements, map_saved_versions, read_configuration
from pcmklog.store import Store, once

REPLACEMENT_S = 900.0  # between the deletion of a resource and the creation of its like, in either order
MAX_DELETIONS = 20  # the latest are examined, because each may need a saved CIB parsed
RESOURCE_TAGS = ("primitive", "group", "clone", "master")

Definition = frozenset[tuple[str, str]]
"""The agent and the parameters of a primitive."""


@dataclass(frozen=True)
class Rename:
    """A node or a primitive got a new name.

    `at` is the node's first startup under it, or when the CIB first had the new resource and not the old one.
    """

    kind: Literal["node", "resource"]
    old: str
    new: str
    at: float
    lines: tuple[Line, ...]


@once_per_bundle
def list_renames(store: Store) -> list[Rename]:
    """Return all renames in order of time."""
    return sorted((*list_node_renames(store), *_find_resource_renames(store)), key=lambda rename: rename.at)


@once
def list_node_renames(store: Store) -> list[Rename]:
    """Return the renames of nodes, without reading the changes of the CIB."""
    return [
        Rename("node", event.fields[FORMER_NAME], event.node, event.ts, (Line(event.source, event.line),))
        for event in store.events("corosync.started", "pacemakerd.started")
        if FORMER_NAME in event.fields and event.node and event.ts is not None
    ]


def _find_resource_renames(store: Store) -> Iterator[Rename]:
    """Yield the primitives that left the CIB at about the time when exactly one came that is defined the same."""
    updates = list_updates(store)
    deletions = {(update.version, edit.path): (update, edit) for update, edit in _list_edits(updates[::-1], "removed")}
    if not deletions:
        return
    created: dict[str, tuple[CibUpdate, Edit, Definition]] = {}  # the first time: a joining node logs all as added
    for update, edit in _list_edits(updates, "added"):
        for name, definition in _define_primitives(_map_elements(edit)).items():
            created.setdefault(name, (update, edit, definition))
    for update, edit in [*deletions.values()][:MAX_DELETIONS]:
        near = {name: made for name, made in created.items() if abs(made[0].ts - update.ts) <= REPLACEMENT_S}
        kept = {one.id for _, added in _list_edits([update], "added") for one in (added, *added.inside)}
        gone = _define_primitives(_read_deleted(store, update, edit)) if near else {}
        for old in sorted(gone.keys() - kept):
            alike = [name for name, made in near.items() if made[2] == gone[old] and name not in gone]
            # Two that ran side by side are one only if parameters say so, and the new one came later.
            born = created[old][0].ts if old in created else -inf
            alike = [
                n for n in alike if near[n][0].ts >= update.ts or (len(gone[old]) > 1 and near[n][0].ts > born + 1)
            ]
            if len(alike) == 1 and [*gone.values()].count(gone[old]) == 1:
                creation, added, _ = near[alike[0]]
                lines = (
                    Line(update.source, edit.line or update.line),
                    Line(creation.source, added.line or creation.line),
                )
                yield Rename("resource", old, alike[0], max(update.ts, creation.ts), tuple(dict.fromkeys(lines)))


def _list_edits(updates: list[CibUpdate], how: str) -> Iterator[tuple[CibUpdate, Edit]]:
    for update in updates:
        yield from ((update, edit) for edit in update.edits if edit.how == how and edit.tag in RESOURCE_TAGS)


def _map_elements(edit: Edit) -> Elements:
    return {one.path: (one.tag, one.values) for one in (edit, *edit.inside)}


def _read_deleted(store: Store, update: CibUpdate, edit: Edit) -> Elements:
    """Return what an edit deleted.  A log has only its path, so an earlier CIB or the earlier updates have to tell."""
    if edit.inside or "type" in edit.values:
        return _map_elements(edit)
    version = tuple(int(part) for part in update.version.split(".")[:2] if part.isdecimal())
    saved = max(((own, source) for own, source in map_saved_versions(store).items() if own < version), default=None)
    found = _select_inside(read_configuration(store, saved[1]), edit) if saved else {}
    if found:
        return found
    for earlier in (one for one in list_updates(store) if one.ts < update.ts):
        for change in (one for one in earlier.edits if one.how in ("added", "set")):
            for path, (tag, values) in _select_inside(_map_elements(change), edit).items():
                found[path] = tag, {**found.get(path, (tag, {}))[1], **values}
    return found


def _select_inside(elements: Elements, edit: Edit) -> Elements:
    return {path: element for path, element in elements.items() if f"/{edit.tag}[@id='{edit.id}']" in path}


def _define_primitives(elements: Elements) -> dict[str, Definition]:
    found: dict[str, set[tuple[str, str]]] = {}
    for path, (tag, values) in elements.items():
        steps = dict(SEGMENT.findall(path))
        if tag == "primitive" and "type" in values:
            found[steps[tag]] = {("", ":".join(values.get(key, "") for key in ("class", "provider", "type")))}
        elif (
            tag == "nvpair" and "instance_attributes" in steps and "op" not in steps and steps.get("primitive") in found
        ):
            found[steps["primitive"]].add((values.get("name", ""), values.get("value", "")))
    return {name: frozenset(pairs) for name, pairs in found.items()}
