"""The faults and the variants of the sweep, read from their tables."""

import itertools
import tomllib
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

from tools.lab.collectors import Collector

FOLDER = Path(__file__).parent
FAMILIES = ("order", "forks", "releases", "other")
VICTIM = "web2"


class Fault(NamedTuple):
    """One way to break one thing; faults.toml describes the fields."""

    family: str
    group: str
    object: str
    way: str
    command: str
    triggers: Sequence[str] = ("start", "boot")
    weight: float = 1
    older: Sequence[str] = ()
    suite: str | None = None
    variants: Sequence[str] = ()

    @property
    def name(self) -> str:
        return f"{self.object} {self.way}"


class Variant(NamedTuple):
    """The cluster of an episode, and how its bundle is made."""

    weight: float
    suite: str = "trixie"  # of the node with the fault
    peer_suite: str = "trixie"
    nodes: Sequence[str] = ("web1", VICTIM)
    is_cold: bool = False  # all nodes stop, and start together
    has_quorum_device: bool = False
    has_site: bool = False
    collector: Collector = "tar"


@cache
def read_table(name: str) -> dict[str, Any]:
    """Return a TOML file of this folder."""
    return tomllib.loads((FOLDER / f"{name}.toml").read_text())


VARIANTS = {name: Variant(**fields) for name, fields in read_table("variants").items()}


@cache
def list_faults() -> Sequence[Fault]:
    """Return all faults of the catalogue."""
    return [
        fault
        for family, groups in read_table("faults").items()
        for group, table in groups.items()
        for fault in _expand_group(family, group, table)
    ]


def _expand_group(family: str, group: str, table: Mapping[str, Any]) -> Iterator[Fault]:
    settings = {key: value for key, value in table.items() if key not in {"objects", "others", "ways", "older"}}
    pairs = table["objects"]
    if isinstance(pairs[0], str):
        pairs = itertools.product(_expand_lists(pairs), _expand_lists(table.get("others", [""])))
    for (target, other), templates in itertools.product(pairs, table["ways"].items()):
        if target != other:
            way, command, *older = (
                text.replace("<object>", target).replace("<other>", other)
                for text in (*templates, *table.get("older", ()))
            )
            yield Fault(family, group, target, way, command, older=older, **settings)


def _expand_lists(entries: Sequence[str]) -> Iterator[str]:
    for entry in entries:
        if entry.startswith("@"):
            yield from read_table("needs")[entry[1:]]
        else:
            yield entry
