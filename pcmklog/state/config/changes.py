"""List the changes of the configuration, each once, with who made it, by which tool, and the difference in words."""

from bisect import bisect_left
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from itertools import takewhile
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.once import once_per_bundle
from pcmklog.model import Line
from pcmklog.parsers.software.facts import is_known_attribute
from pcmklog.state.config.commands import Command, find_changing_command
from pcmklog.state.config.edit_wording import Difference, describe_edit, write_diff
from pcmklog.state.config.updates import list_updates
from pcmklog.state.config.updates.edit import Edit, list_ids
from pcmklog.state.config.updates.logged import CibUpdate
from pcmklog.state.config.updates.saved_cibs import Version, map_saved_versions, read_saved_configuration
from pcmklog.state.config.values import ValueChange, list_created, list_owners, list_value_changes
from pcmklog.state.placement.handlers import DRBD_PREFIX
from pcmklog.store import Query, Row, Store, once

__all__ = ["WORD", "Change", "Difference", "ValueChange", "has_set_other_values", "read_changes"]

DAEMONS = frozenset(
    [
        "attrd",
        "cib",
        "crmd",
        "pacemaker-attrd",
        "pacemaker-based",
        "pacemaker-controld",
        "pacemaker-schedulerd",
        "pengine",
    ]
)
"""What changes the configuration by itself: new nodes, the release of the DC."""
AGENT_TOOL = "crm_attribute"
MAX_CHANGES = 5000
WORD = compile_lazily(r"[\w.-]+")
"""A word of a command or a line that may be the name of a node, a resource or a unit."""
SEVERAL_COMMANDS = compile_lazily(r"[;&|]")
USERS = Query(
    requires="setting:cib.xml | setting:scheduler input",
    sql="""
select distinct on (admin, epoch) admin, epoch, origin, client, "user" from (
  select source,
    any_value(value) filter (path = 'cib.admin_epoch') as admin, any_value(value) filter (path = 'cib.epoch') as epoch,
    any_value(value) filter (path = 'cib.update-origin') as origin,
    any_value(value) filter (path = 'cib.update-client') as client,
    any_value(value) filter (path = 'cib.update-user') as "user"
  from setting where file in ('cib.xml', 'scheduler input') and path like 'cib.%' group by source
) where client is not null order by admin, epoch, source
""",
)

MAX_SAVED_CIBS = 32  # that are parsed for the values which the updates do not show
Attributes = Mapping[str, str]


class Change(NamedTuple):
    """What one update of the CIB did.

    `by_hand` says that no daemon of the cluster did it; `command` is what was typed, where a log has it.
    `ids` are the CIB ids of the elements that it added or set, and `owners` the resources and nodes that it touches.
    """

    ts: float
    version: str
    node: str | None
    tool: str
    user: str
    command: str
    by_hand: bool
    differences: tuple[Difference, ...]
    proof: Line
    ids: tuple[str, ...] = ()
    values: tuple[ValueChange, ...] = ()
    owners: tuple[str, ...] = ()
    typed: Command | None = None  # `command` with its time, session and proof
    proofs_by_id: tuple[tuple[str, Line], ...] = ()
    created: tuple[str, ...] = ()  # the primitives that are new
    diff: tuple[str, ...] = ()  # its lines, only for printing
    origin_proof: Line | None = None  # the line that names `node`, if the change was logged by another node

    @property
    def edits(self) -> tuple[str, ...]:
        """The differences in words, for printing."""
        return tuple(dict.fromkeys(one.text for one in self.differences))

    @property
    def is_of_agent(self) -> bool:
        """Whether it only set what an agent or hook maintains, with their tool, and no typed command did."""
        if self.tool != AGENT_TOOL or self.command or not self.values:
            return False
        return all(is_known_attribute(value.name) for value in self.values)

    @property
    def program(self) -> str:
        """The program that made it without any person's command, for a sentence; empty if none is known."""
        if self.is_of_agent:
            return "a resource agent or hook"
        return "DRBD's fence handler" if self._concerns_drbd_fence and self.ids else ""

    @property
    def author(self) -> str:
        """Who made it, for a sentence."""
        if self._concerns_drbd_fence and not self.ids:  # the unfence handler and a person remove it in the same way
            return "somebody"
        return self.program or self.user or "somebody"

    @property
    def _concerns_drbd_fence(self) -> bool:
        """Whether it only added or removed constraints of DRBD's handlers, and no typed command did."""
        is_of_handler = [one.element_id.startswith(DRBD_PREFIX) for one in self.differences]
        return not self.command and bool(is_of_handler) and all(is_of_handler)

    def get_proof(self, element_id: str) -> Line:
        """Return the line with the edit of an element, or else the first that differs."""
        return dict(self.proofs_by_id).get(element_id, self.proof)

    def list_terms(self, limit: int | None = None) -> list[str]:
        """Return the names and values that the differences are about, or the first so many differences."""
        distinct = [*dict.fromkeys(one.terms for one in self.differences)]
        return [term for terms in distinct[:limit] for term in terms if term]


@once_per_bundle
def read_changes(store: Store) -> tuple[Change, ...]:
    """Return all changes in order of time, as far as the logs and the inputs of the scheduler show them."""
    found: list[Change] = []
    for change, update in _read_without_commands(store):
        found.append(_add_command(store, change, update, found) if change.by_hand else change)
    return tuple(found)


@once
def list_manual_change_times(store: Store) -> list[float]:
    """Return when a person or a tool changed the configuration.  This reads no log of the hosts."""
    changes = (change for change, _ in _read_without_commands(store))
    return sorted(change.ts for change in changes if change.by_hand)


@once
def _read_without_commands(store: Store) -> list[tuple[Change, CibUpdate]]:
    users = {f"{row.admin}.{row.epoch}": row for row in store.rows(USERS)}
    nodes = {row.nodeid: row.name for row in store.table("node") if row.nodeid is not None}
    node_names = {row.name for row in store.table("node")}
    history, seen = ElementHistory(store), set()
    found: list[tuple[Change, CibUpdate]] = []
    for update in list_updates(store):
        key = update.version.rpartition(".")[0], repr(update.edits)
        if key in seen or len(found) >= MAX_CHANGES:
            continue
        seen.add(key)
        change = _make_change(update, history.apply(update), users.get(key[0]), nodes)
        if change.tool in node_names:  # the CIB that a joining node is sent looks like a change by that node
            change = change._replace(by_hand=False)
        if change.differences:
            found.append((change, update))
    return found


def _make_change(update: CibUpdate, edits: Sequence[Edit], by: Row | None, nodes: Mapping[str, str]) -> Change:
    tool = update.client or (by.client if by else "")
    described = [(edit, one) for edit in edits for one in describe_edit(edit, nodes)]
    proofs = tuple((edit.id, Line(update.source, edit.line)) for edit, _ in described if edit.line is not None)
    return Change(
        update.ts,
        update.version,
        update.origin or update.node,
        tool,
        user=update.user or ((by.user if by and by.client == tool else "") or ""),
        command="",
        by_hand=bool(tool) and tool not in DAEMONS,
        differences=tuple(one for _, one in described),
        proof=proofs[0][1] if proofs else Line(update.source, update.line),
        proofs_by_id=proofs,
        ids=tuple(name for edit in edits for name in list_ids(edit)),
        values=tuple(list_value_changes(edits, nodes)),
        owners=tuple(list_owners(edits, nodes)),
        created=tuple(list_created(edits)),
        diff=tuple(line for edit in edits for line in write_diff(edit, nodes)),
        origin_proof=_cite_origin(update),
    )


def _cite_origin(update: CibUpdate) -> Line | None:
    if update.origin_line is None or update.origin in ("", update.node):
        return None
    return Line(update.source, update.origin_line)


def _add_command(store: Store, change: Change, update: CibUpdate, earlier: Sequence[Change]) -> Change:
    command = find_changing_command(store, change.node, change.ts, is_exact=update.is_logged)
    if command is None or (change.is_of_agent and not any(one.name in command.text for one in change.values)):
        return change
    if _has_had_effect(command, change, earlier) or has_set_other_values(command.text, change, earlier[-1:]):
        return change
    return change._replace(user=command.user or change.user, command=command.text, typed=command)


def _has_had_effect(command: Command, change: Change, earlier: Sequence[Change]) -> bool:
    """Return whether a command without a known end has made a change by another tool, and names nothing of this."""
    recent = takewhile(lambda one: one.ts >= command.ts - SAME_MOMENT_S, reversed(earlier))
    last = next((one for one in recent if one.typed == command), None)
    if command.until is not None or last is None or change.ts - last.ts <= SAME_MOMENT_S:
        return False
    named = {*change.owners, *(one.name for one in change.values)}
    return last.tool != change.tool and named.isdisjoint(WORD.findall(command.text))


def has_set_other_values(command: str, change: Change, changes: Iterable[Change]) -> bool:
    """Return whether a command names no value of a change, and has made another of the `changes` that it spells out."""
    words = set(WORD.findall(command))
    if not change.values or any(value.name in words for value in change.values):
        return False
    # Only a name together with its value shows that the command was about that value, and a script can do more.
    own = (
        one for one in changes if one.values and one.command.endswith(command) and not SEVERAL_COMMANDS.search(command)
    )
    return any(all({value.name, value.new} <= words for value in one.values) for one in own)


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
