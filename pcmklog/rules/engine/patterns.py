"""Match events by what they say (`EventPattern`) and by what was logged around them (`Context`)."""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Mapping
from functools import cache
from operator import attrgetter
from typing import Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import may_match
from pcmklog.common.times import unknown_first
from pcmklog.common.windows import LEAD_UP_S
from pcmklog.model import Event
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.rules.engine.strict_toml import Section, read_section
from pcmklog.store import Store, once

ERROR_LEVELS = ("emerg", "alert", "crit", "error")
LEVELS = (*ERROR_LEVELS, "warning", "notice", "info", "debug", "trace")
UNRECOGNISED = "log.unexplained"
"""The kind of a warning or error that matches no message of the catalogue."""
SAME = "{same}"
"""Stands in a context for a name that is taken from the event in question."""


class EventPattern(NamedTuple):
    """Events of some kinds; `text` and `emitter` are searched in their text and in the name of their daemon."""

    kinds: frozenset[str]
    text: str = ""
    emitter: str = ""
    level: str = ""

    @classmethod
    def read(cls, section: Section) -> EventPattern:
        """Read the keys of a pattern from a table."""
        section.require("kinds")
        kinds = frozenset(section.strings("kinds"))
        return cls(kinds, section.regex("text"), section.regex("emitter"), section.choice("level", LEVELS))

    def match(self, event: Event) -> dict[str, str] | None:
        """Return the fields of a matching event together with the named groups of `text`, else None."""
        if event.kind not in self.kinds or (self.level and event.level != self.level):
            return None
        if not may_match(self.text, event.text):
            return None
        found = compile_pattern(self.emitter).search(event.daemon) and compile_pattern(self.text).search(event.text)
        return {**event.fields, **found.groupdict("")} if found else None


class Context(NamedTuple):
    """Lines that the same node logged before, after or near an event; `lines` maps kinds to regular expressions.

    With `on_subject`, lines of the node that the event is about count too.  A line without a time is near any other.
    """

    name: str
    lines: Mapping[str, str]
    side: Literal["before", "after", "near"] = "near"
    within_s: float = LEAD_UP_S
    on_subject: bool = False

    def surrounds(self, store: Store, event: Event, *, subject: str | None = None, same: str = "") -> bool:
        """Return whether the log has such a line; `same` is the name that `{same}` stands for."""
        nodes = {event.node, subject} if self.on_subject and subject else {event.node}
        name = rf"(?<![\w-]){re.escape(same)}(?![\w-])"
        return any(
            self._is_on_side(other, event)
            and compile_pattern(text.replace(SAME, name), template=text).search(other.text)
            for kind, text in self.lines.items()
            for node in nodes
            for other in _index(store).near(store, kind, node, event.ts, self.within_s)
        )

    def _is_on_side(self, other: Event, event: Event) -> bool:
        is_later = (unknown_first(other.ts), other.id) > (unknown_first(event.ts), event.id)
        return self.side == "near" or is_later == (self.side == "after")


@cache
def load_named_contexts() -> Mapping[str, Context]:
    """Return the contexts of `contexts.toml` by name."""
    with read_section(packaged.table(__package__, "contexts.toml"), "contexts.toml") as table:
        return {
            name: Context(name, dict.fromkeys(entry.strings("kinds"), ""), on_subject=entry.flag("on_subject"))
            for name, entry in table.named_entries("context")
        }


def read_contexts(section: Section, key: str, default: tuple[str, ...] = ()) -> tuple[Context, ...]:
    """Read a list of contexts: names of `contexts.toml`, or inline tables of kinds and regular expressions."""
    contexts = []
    items: list[object] = section.get(key, [*default])
    for item in items:
        if isinstance(item, dict):
            contexts.append(Context(" or ".join(item), section.regexes(key, item)))
        elif isinstance(item, str) and item in load_named_contexts():
            contexts.append(load_named_contexts()[item])
        else:
            raise section.error(f"`{key}` may list {', '.join(load_named_contexts())}, and tables of kinds")
    return tuple(contexts)


class _EventIndex:
    """Events by kind, node and time; a kind is loaded when it is first asked for."""

    def __init__(self) -> None:
        self._kinds: dict[str, dict[tuple[str | None, bool], list[Event]]] = {}

    def near(self, store: Store, kind: str, node: str | None, ts: float | None, seconds: float) -> Iterator[Event]:
        if kind not in self._kinds:
            groups = self._kinds[kind] = {}
            for event in store.events(kind):
                groups.setdefault((event.node, event.ts is not None), []).append(event)
        undated, dated = (self._kinds[kind].get((node, has_time), []) for has_time in (False, True))
        yield from undated
        first = 0 if ts is None else bisect_left(dated, ts - seconds, key=attrgetter("ts"))
        last = len(dated) if ts is None else bisect_right(dated, ts + seconds, key=attrgetter("ts"))
        yield from (dated[place] for place in range(first, last))


@once
def _index(_store: Store) -> _EventIndex:
    return _EventIndex()
