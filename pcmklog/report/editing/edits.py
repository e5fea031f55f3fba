"""Apply an author's edits to the finished post-mortem.  An edit changes its own unit and nothing else.

A *unit* is a section, paragraph, list item or table row with a key (see `units.py`).  An edit removes or replaces the
unit with its key, or adds text before or after that unit.  `list_changes` does the reverse, and derives the edits from
two versions of a document.

assets/edited-copy.js shows the same edits in the HTML report.
"""

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterator, Sequence
from difflib import SequenceMatcher

from pcmklog.report import facts
from pcmklog.report.blocks.model import Document, Items, ListedLine, Paragraph, Section, TableRow, read_text
from pcmklog.report.data.types import Report
from pcmklog.report.editing.units import (
    JOINT,
    Unit,
    build_units,
    join_units,
    read_like,
    spell_blocks,
    spell_unit,
)
from pcmklog.report.notes.note_types import PartEdit


def get_edits(report: Report) -> list[PartEdit]:
    """Return the edits in the notes of a report."""
    return [*facts.get_section(report, "case_notes").get("edits", ())]


def build_edited_postmortem(report: Report) -> Document:
    """Return the customer's post-mortem with the author's edits."""
    return make_document(apply_edits(build_units(report), get_edits(report)))


def make_document(root: Unit) -> Document:
    """Return the document of which `root` is the title."""
    return Document(root.part.heading if isinstance(root.part, Section) else [], join_units(root.children))


def apply_edits(root: Unit, edits: Sequence[PartEdit]) -> Unit:
    """Return a document with some edits.  An edit whose key matches no unit has no effect."""
    return _Editor(edits).edit_document(root)


def _has_text(edit: PartEdit) -> bool:
    return any(text.strip() for text in edit["texts"])


class _Editor:
    def __init__(self, edits: Sequence[PartEdit]) -> None:
        self._changes = {edit["key"]: edit for edit in edits if edit["action"] in ("remove", "replace")}
        self._additions = defaultdict[tuple[str, str], list[PartEdit]](list)
        for edit in filter(_has_text, edits):
            self._additions[edit["action"], edit["key"]].append(edit)
        self._old_number = self._new_number = 0  # the number after the last step, without and with the edits

    def edit_document(self, root: Unit) -> Unit:
        """Return the edited document.  Its title cannot be removed, and additions to the title follow it."""
        opening = [*self._list_added(root, "before"), *self._list_added(root, "after")]
        edited = root._replace(children=[*opening, *self._edit_children(root, is_removed=False)])
        change = self._changes.get(root.key)
        return _replace_texts(edited, change["texts"])[0] if change and _has_text(change) else edited

    def _list_added(self, unit: Unit, action: str) -> list[Unit]:
        return [new for edit in self._additions[action, unit.key] for new in read_like(unit, edit["texts"])]

    def _edit_children(self, parent: Unit, *, is_removed: bool) -> list[Unit]:
        children = []
        for child in parent.children:
            edited = self._edit(child, is_in_removed=is_removed)
            children += [*self._list_added(child, "before"), *edited, *self._list_added(child, "after")]
        return [] if is_removed else children

    def _edit(self, unit: Unit, *, is_in_removed: bool) -> list[Unit]:
        change = self._changes.get(unit.key)
        is_removed = is_in_removed or (change is not None and not _has_text(change))
        edited = unit._replace(children=self._edit_children(unit, is_removed=is_removed))
        if isinstance(unit.part, Items) and (first := unit.part.first_number) is not None:
            # Steps continue their numbers across the paragraphs that divide them into several lists.
            start = self._new_number if first == self._old_number else first
            self._old_number, self._new_number = first + len(unit.children), start + len(edited.children)
            edited = edited._replace(part=unit.part._replace(first_number=start))
        if is_removed or (unit.children and not edited.children):
            return []
        return _replace_texts(edited, change["texts"]) if change and spell_unit(unit) else [edited]


def _replace_texts(unit: Unit, texts: Sequence[str]) -> list[Unit]:
    """Return a unit with other texts.  It keeps its key and its emphasis."""
    old = unit.part
    if isinstance(old, Section):
        return [unit._replace(part=old._replace(heading=read_text(texts[0])))]
    replaced = []
    for new in read_like(unit, texts):
        part = new.part
        if isinstance(old, Paragraph) and isinstance(part, Paragraph):
            part = part._replace(tone=old.tone)
        elif isinstance(old, TableRow) and isinstance(part, TableRow):
            part = part._replace(emphasis=old.emphasis)
        replaced.append(Unit(unit.key, part, new.children))
    return replaced


def list_changes(old: Unit, new: Unit) -> Iterator[PartEdit]:
    """Yield the edits that turn one version of a unit into another.  The sections on incidents keep their order."""
    if spell_unit(old) != spell_unit(new):
        yield {"action": "replace", "key": old.key, "texts": spell_unit(new)}
    partners = _drop_moved(old, new, _pair_children(old, new))
    kept = {partner.key for partner in partners.values()}
    for unit in (unit for child in old.children if child.key not in kept for unit in child.walk()):
        if not unit.children:  # a section stays until it is empty, so the author can still add to it
            yield {"action": "remove", "key": unit.key, "texts": []}
    previous = None
    for child in new.children:
        if child.key in partners:
            previous = partners[child.key]
            yield from list_changes(previous, child)
        elif old.children:
            texts = [spell_blocks([child])] if child.children else spell_unit(child)
            anchor = previous or old.children[0]
            yield {"action": "after" if previous else "before", "key": anchor.key, "texts": texts}


def _pair_children(old: Unit, new: Unit) -> dict[str, Unit]:
    """Return the old version of each new child that has one, by the new child's key.

    Children are paired first by equal content, then by equal key, and last by being the same kind of unit.
    """
    criteria: Sequence[Callable[[Unit], Hashable]] = (_identify_content, _identify_place, _identify_role)
    partners: dict[str, Unit] = {}
    for identify in criteria:
        taken = {partner.key for partner in partners.values()}
        free = defaultdict[tuple[object, Hashable], list[Unit]](list)
        for child in (child for child in reversed(old.children) if child.key not in taken):
            free[type(child.part), identify(child)].append(child)
        for child in (child for child in new.children if child.key not in partners):
            if candidates := free[type(child.part), identify(child)]:
                partners[child.key] = candidates.pop()
    return partners


def _identify_content(unit: Unit) -> Hashable:
    return unit.incident or tuple(text for inner in unit.walk() for text in spell_unit(inner))


def _identify_place(unit: Unit) -> Hashable:
    """Return the key of a unit without the headings above it, which may have changed."""
    return unit.key.rpartition(JOINT)[2]


def _identify_role(unit: Unit) -> Hashable:
    """Return the same value for units that can replace each other.  Other rows and other sections cannot."""
    if isinstance(unit.part, TableRow | ListedLine) or (isinstance(unit.part, Section) and not unit.part.is_inline):
        return unit.key
    return isinstance(unit.part, Items) and unit.part.first_number is None


def _drop_moved(old: Unit, new: Unit, partners: dict[str, Unit]) -> dict[str, Unit]:
    """Return the pairs that are in the same order.  A unit that has moved has to be removed and added again."""
    in_new_order = [partners[child.key].key for child in new.children if child.key in partners]
    matcher = SequenceMatcher(None, in_new_order, [child.key for child in old.children], autojunk=False)
    stable = {key for start, _, size in matcher.get_matching_blocks() for key in in_new_order[start : start + size]}
    return {key: partner for key, partner in partners.items() if partner.key in stable or partner.incident}
