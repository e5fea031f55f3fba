"""Say what the lines of a paste imply together, and what to ask for."""

import re
from collections.abc import Iterator, Sequence
from functools import cache
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_records
from pcmklog.ingest.catalog.meanings import MAX_CHARS
from pcmklog.model import Line
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.effects import list_effects
from pcmklog.words import list_first

TABLE = "paste_implications.toml"
COMMAND = re.compile(r" ; COMMAND=(.+)|^\(\S+\) CMD \((.+)\)")
MAX_IMPLICATIONS, MAX_NAMES = 4, 4


class Implication(NamedTuple):
    """What follows from some lines, and the `request` that would settle it; either may be empty."""

    text: str
    request: str


class ImplicationEntry(NamedTuple):
    """An `[[implication]]` of `paste_implications.toml`, which describes the keys."""

    topic: str
    when: str
    then: str = ""
    unless: str = ""
    unless_later: str = ""
    text: str = ""
    ask: str = ""
    ask_besides_cib: str | None = None


@cache
def load_implications() -> list[ImplicationEntry]:
    """Return the entries in the order of the table."""
    return read_records(ImplicationEntry, packaged.table(__package__, TABLE), "implication", TABLE)


def list_implications(statements: Sequence[str], *, has_unread_cib: bool = False) -> list[Implication]:
    """Return the first entries of the table that apply; it describes the form of the `statements`."""
    statements = [one[:MAX_CHARS] for one in statements]
    by_topic: dict[str, Implication] = {}
    for entry in load_implications():
        if entry.topic not in by_topic and (names := [*dict.fromkeys(_match_entry(entry, statements))]):
            ask = entry.ask_besides_cib if has_unread_cib and entry.ask_besides_cib is not None else entry.ask
            text, request = (part.format(name=list_first(names, MAX_NAMES)) for part in (entry.text, ask))
            by_topic[entry.topic] = Implication(text, request)
    return sorted(by_topic.values(), key=lambda implied: not implied.text)[:MAX_IMPLICATIONS]


def _match_entry(entry: ImplicationEntry, statements: Sequence[str]) -> Iterator[str]:
    """Yield the name, or an empty one, of each statement for which the conditions of an entry hold."""
    for at, statement in enumerate(statements):
        if found := re.search(entry.when, statement):
            name, later = found.groupdict().get("name") or "", statements[at + 1 :]
            conditions = (
                (entry.then, later, True),
                (entry.unless, statements, False),
                (entry.unless_later, later, False),
            )
            if all(_has_match(pattern, name, lines) == wanted for pattern, lines, wanted in conditions if pattern):
                yield name


def _has_match(pattern: str, name: str, statements: Sequence[str]) -> bool:
    return any(re.search(pattern.replace("{name}", re.escape(name)), one) for one in statements)


def find_effect(message: str) -> str:
    """Return the kind of change that a command in a line of sudo or cron asks for; empty if none is known."""
    if not (found := COMMAND.search(message)):
        return ""
    effects = list_effects(Activity(0.0, None, "command", "", found[1] or found[2], Line(0, 0)))
    return effects[0].kind if effects else ""


def describe_effect(kind: str) -> str:
    """Return what a kind of change means for a cluster; empty if that is not written down."""
    return str(packaged.table(__package__, TABLE)["effects"].get(kind, ""))
