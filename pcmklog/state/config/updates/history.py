"""Follow the elements of the configuration through its updates, to give each edit the values that it replaced."""

from bisect import bisect_left
from collections.abc import Mapping
from dataclasses import replace
from functools import cached_property

from pcmklog.model import Line
from pcmklog.state.config.updates.edit import Edit
from pcmklog.state.config.updates.logged import CibUpdate
from pcmklog.state.config.updates.saved_cibs import Version, map_saved_versions, read_saved_configuration
from pcmklog.store import Store

MAX_SAVED_CIBS = 32  # that are parsed for the values which the updates do not show
Attributes = Mapping[str, str]


class ElementHistory:
    """The attributes of the elements, as earlier updates and saved CIBs show them.  Takes updates in order of time."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._known: dict[tuple[str, str], tuple[Version, Attributes]] = {}  # by tag and id, with when they were so
        self._proofs: dict[tuple[str, str], Line | None] = {}  # the last line that shows each of these elements
        self._pairs: dict[tuple[str, str], dict[str, str]] = {}  # the paths of the nvpairs that updates put in a set
        self._version: Version = (0, 0)
        self._complete_since: Version = (0, 0)  # no update after this version is missing
        self._parsed: set[Version] = set()

    def apply(self, update: CibUpdate) -> list[Edit]:
        """Return the edits of an update with their old values, and without what only repeats these.

        When a whole section is replaced, Pacemaker may log every attribute in it as set.
        """
        admin, epoch = (int(part) if part.isdecimal() else 0 for part in update.version.split(".")[:2])
        if (admin, epoch - 1) > self._version:
            self._complete_since = admin, epoch - 1
        self._version = admin, epoch
        removed = {one.steps[-1] for edit in update.edits if edit.how == "removed" for one in (edit, *edit.inside)}
        edits = [self._add_old_values(self._add_pairs(edit), removed) for edit in update.edits]
        for edit in sorted(edits, key=lambda edit: edit.how != "removed"):
            for one in (edit, *edit.inside):
                self._remember(one)
        return [edit for edit in map(_drop_unchanged, edits) if edit.values or edit.how != "set"]

    def _add_pairs(self, edit: Edit) -> Edit:
        """Return the removal of a set with the nvpairs that are known to have gone too: a log has only its path."""
        if edit.how != "removed" or edit.inside:
            return edit
        pairs = self._pairs.pop(edit.steps[-1], {})
        left = (path for name, path in pairs.items() if self._known["nvpair", name][1])
        return replace(edit, inside=[Edit("removed", path) for path in left])

    def _add_old_values(self, edit: Edit, removed: set[tuple[str, str]]) -> Edit:
        old, old_proof = edit.old, edit.old_proof
        if old is None and edit.id:
            # What is removed in one place and added in another, such as a resource that joins a group, has a past.
            is_new = edit.how == "added" and removed.isdisjoint(edit.steps)
            old = None if is_new else self._look_up(edit.steps[-1])
            old_proof = self._proofs.get(edit.steps[-1]) if old else None
            if old and edit.how == "set" and "id" not in edit.values and self._may_be_outdated(edit.steps[-1]):
                old = {name: value for name, value in old.items() if edit.values.get(name) != value}
                old.pop("id", None)  # which stands for: these are all attributes
        if edit.how == "removed" and edit.values:
            old, old_proof = edit.values, edit.proof
        inside = [self._add_old_values(one, removed) for one in edit.inside]
        return replace(edit, old=old, old_proof=old_proof, inside=inside)

    def _look_up(self, key: tuple[str, str]) -> Attributes | None:
        if self._may_be_outdated(key):
            self._parse_last_saved_cib()
        return (self._known[key][1] or None) if key in self._known else None

    def _may_be_outdated(self, key: tuple[str, str]) -> bool:
        return key not in self._known or self._known[key][0] < self._complete_since

    def _parse_last_saved_cib(self) -> None:
        place = bisect_left(self._saved, (self._version, 0))
        if not place or self._saved[place - 1][0] in self._parsed or len(self._parsed) >= MAX_SAVED_CIBS:
            return
        version, source = self._saved[place - 1]
        self._parsed.add(version)
        saved = read_saved_configuration(self._store, source)
        for path, (tag, attributes) in saved.elements.items():
            key = tag, attributes.get("id", "")
            if key not in self._known or self._known[key][0] <= version:
                self._known[key] = version, attributes
                self._proofs[key] = saved.lines[path]

    @cached_property
    def _saved(self) -> list[tuple[Version, int]]:
        return sorted(map_saved_versions(self._store).items())

    def _remember(self, edit: Edit) -> None:
        old = edit.old or {}
        if edit.how == "set":
            now: Attributes = {**old, **edit.values}
        elif edit.how == "unset":
            now = {name: value for name, value in old.items() if name not in edit.values}
        else:
            now = edit.values if edit.how == "added" else {}
        self._known[edit.steps[-1]] = self._version, now
        self._proofs[edit.steps[-1]] = edit.proof
        if edit.tag == "nvpair" and edit.steps[1:]:
            self._pairs.setdefault(edit.steps[-2], {})[edit.id] = edit.path


def _drop_unchanged(edit: Edit) -> Edit:
    if edit.how != "set":
        return edit
    old = {"id": edit.id, **(edit.old or {})}
    return replace(edit, values={name: value for name, value in edit.values.items() if old.get(name) != value})
