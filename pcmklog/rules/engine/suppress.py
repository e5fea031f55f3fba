"""Decide whether a line that would state a fault is excused by its wording or by the lines around it."""

from collections.abc import Mapping, Sequence
from functools import cache
from typing import Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.model import Event
from pcmklog.rules.engine.patterns import ERROR_LEVELS, Context, EventPattern, load_named_contexts
from pcmklog.rules.engine.strict_toml import Section, read_section
from pcmklog.rules.engine.tables import RESTART, LineEntry
from pcmklog.rules.known.lines import find_harmless_problem
from pcmklog.state.membership.members import map_node_ids
from pcmklog.state.resources.complaints import is_from_success
from pcmklog.store import Store

DEFAULT_WINDOW_S = 60.0  # between a line and the one that explains it
SAME_GROUP = "same"  # a named group of an entry's `text`, and no hole of the catalogue


class Excuse(NamedTuple):
    """An entry of `harmless.toml`: when an alarming log line is harmless. The file's head describes the keys."""

    reason: str
    pattern: EventPattern
    needs_any: tuple[Context, ...]
    unless_near: Context
    below_error: bool

    @property
    def needs_context(self) -> bool:
        """Whether the lines around an event decide."""
        return bool(self.needs_any or self.unless_near.lines)

    def fits(self, event: Event) -> bool:
        """Return whether it is about such an event, whatever the lines around that."""
        return self.pattern.match(event) is not None and not (self.below_error and event.level in ERROR_LEVELS)

    def covers(self, store: Store, event: Event) -> bool:
        """Return whether it makes an event harmless."""
        if not self.fits(event):
            return False
        fields = self.pattern.match(event) or {}
        same = fields.get(SAME_GROUP) or fields.get("node") or fields.get("target") or event.node or ""
        if self.unless_near.surrounds(store, event, same=same):
            return False
        return not self.needs_any or any(context.surrounds(store, event, same=same) for context in self.needs_any)


class _HarmlessTable(NamedTuple):
    usual_errors: frozenset[str]
    excuses: tuple[Excuse, ...]
    by_kind: Mapping[str, list[Excuse]]


def find_excuse(store: Store, entry: LineEntry, event: Event, subject: str | None, *, in_paste: bool) -> str:
    """Return why a rule's entry must not report an event about the node `subject`; "" if it may."""
    if entry.peer_only and _is_writer(store, entry, event):
        return "it is about the node that wrote it"
    if entry.scope != "any" and (reason := explain_harmless(store, event)):
        return reason
    # Only in an excerpt is a line beside a startup or shutdown known to have been chosen.
    restart = [load_named_contexts()[name] for name in RESTART] if in_paste else []
    for context in (*entry.ignore_near, *restart):
        if context.surrounds(store, event, subject=subject):
            return f"it is normal near {context.name}"
    return ""


def _is_writer(store: Store, entry: LineEntry, event: Event) -> bool:
    """Return whether the line names its own node, by name or by id."""
    name = (entry.match(event) or {}).get(entry.node_field, "")
    return bool(name) and map_node_ids(store).get(name, name).casefold() == (event.node or "").casefold()


def explain_harmless(store: Store, event: Event) -> str:
    """Return why a log line is harmless, whichever rule it would belong to; "" if it may report trouble."""
    if is_from_success(store, event):
        return "an agent wrote it in an operation that succeeded"
    if excuse := next((one for one in list_excuses(event.kind) if one.covers(store, event)), None):
        return excuse.reason
    return problem.title if (problem := find_harmless_problem(store, event)) else ""


def list_excuses(kind: str) -> Sequence[Excuse]:
    """Return the entries of `harmless.toml` for a kind of event."""
    return _load().by_kind.get(kind, ())


def list_usual_errors() -> frozenset[str]:
    """Return the kinds of events that healthy clusters log at the level of an error."""
    return _load().usual_errors


def load_excuses() -> tuple[Excuse, ...]:
    """Return the entries of `harmless.toml`."""
    return _load().excuses


@cache
def _load() -> _HarmlessTable:
    with read_section(packaged.table(__package__, "harmless.toml"), "harmless.toml") as table:
        usual, entries = table.strings("usual_errors"), tuple(map(_read_excuse, table.entries("harmless")))
    by_kind: dict[str, list[Excuse]] = {}
    for excuse in entries:
        for kind in excuse.pattern.kinds:
            by_kind.setdefault(kind, []).append(excuse)
    return _HarmlessTable(frozenset(usual), entries, by_kind)


def _read_excuse(entry: Section) -> Excuse:
    entry.require("reason")
    within_s = entry.get("within_s", DEFAULT_WINDOW_S)

    def context(key: str, side: Literal["before", "after", "near"]) -> Context:
        return Context(key, entry.regexes(key), side, within_s)

    sides = context("followed_by", "after"), context("preceded_by", "before")
    return Excuse(
        entry.get("reason", ""),
        EventPattern.read(entry),
        tuple(side for side in sides if side.lines),
        context("unless_near", "near"),
        entry.flag("below_error"),
    )
