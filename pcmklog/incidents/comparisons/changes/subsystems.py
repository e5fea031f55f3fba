"""Connect the class of an error to the classes of changes that can cause it, as `subsystems.toml` defines them."""

import re
from collections.abc import Iterable, Sequence
from functools import cache, lru_cache
from typing import Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_records
from pcmklog.incidents.comparisons.changes.value import Link
from pcmklog.incidents.comparisons.objects import MAX_TEXT, NamedObject


class Subsystem(NamedTuple):
    """An entry of `subsystems.toml`, which describes the keys."""

    name: str
    errors: Sequence[str] = ()
    hints: Sequence[str] = ()
    changes: Sequence[str] = ()
    targeted: Sequence[str] = ()
    is_narrow: bool = False


@cache
def load_subsystems() -> list[Subsystem]:
    """Return the entries of `subsystems.toml`."""
    return read_records(Subsystem, packaged.table(__package__, "subsystems.toml"), "subsystem", "subsystems.toml")


@cache
def _compile(patterns: tuple[str, ...], flags: int) -> re.Pattern[str]:
    return re.compile("|".join(patterns), flags | re.MULTILINE)


def _is_found(patterns: Sequence[str], text: str, flags: int = 0) -> bool:
    return bool(patterns) and _compile(tuple(patterns), flags).search(text) is not None


@lru_cache(8192)
def is_listed_as(key: Literal["harmless", "minor", "incidental", "deferred"], text: str) -> bool:
    """Return whether a command or path matches one of the lists at the top of the table."""
    return _is_found(_load_list(key), text[:MAX_TEXT])


@cache
def _load_list(key: str) -> Sequence[str]:
    return tuple(packaged.table(__package__, "subsystems.toml")[key])


def link_subsystems(signs: Iterable[str]) -> list[Link]:
    """Return the subsystems that the errors or the kind of a failure point to."""
    text = "\n".join(sign[:MAX_TEXT] for sign in signs)
    links = []
    for entry in load_subsystems():
        if _is_found(entry.errors, text, re.IGNORECASE):
            links.append(Link("error class", NamedObject("subsystem", entry.name)))
        elif _is_found(entry.hints, text, re.IGNORECASE):
            links.append(Link("subsystem", NamedObject("subsystem", entry.name)))
    return links


@lru_cache(8192)
def list_subsystems(change: str) -> tuple[NamedObject, ...]:
    """Return the subsystems that a change affects as a whole, and those of which it affects only a part."""
    found, text = [], change[:MAX_TEXT]
    for entry in load_subsystems():
        if _is_found(entry.changes, text):
            found.append(NamedObject("subsystem", entry.name))
        elif _is_found(entry.targeted, text):
            found.append(NamedObject("subsystem part", entry.name))
    return tuple(found)


def is_narrow(objects: Iterable[NamedObject]) -> bool:
    """Return whether a change is of a class that seldom causes the errors of other classes."""
    parts = {one.name for one in objects if one.kind == "subsystem part"}
    return any(entry.is_narrow and entry.name in parts for entry in load_subsystems())
