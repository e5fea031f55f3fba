"""The resources in DRBD's configuration files, as far as the bundle has them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pcmklog.state.host.node_files import map_node_files
from pcmklog.store import Store, once

FILES = re.compile(r"/etc/drbd\.conf|/etc/drbd\.d/[^/]+\.(?:res|conf)")
TOKEN = re.compile(r'"[^"\n]*"|#.*|[{};]|[^\s{};"#]+')
MINOR = re.compile(r"\bdevice (?:/dev/drbd|(?:\S+ )?minor )(\d+) ")
HOST = re.compile(r"\bon (\S+) \{")
GUARD = re.compile(r"(?<![\w-])(?:fencing (?!dont-care)|quorum (?!off)|include |template-file )")
"""What keeps a disconnected copy from being promoted, or may hide such a setting."""


class Resource(NamedTuple):
    """A resource of DRBD; it `lacks_fencing` if neither it nor the common part has a fencing policy or quorum."""

    devices: tuple[str, ...] = ()
    hosts: tuple[str, ...] = ()
    lacks_fencing: bool = False


@once
def read_resources(store: Store) -> Mapping[str, Resource]:
    """Return the resources by name, from the files of all nodes."""
    rows = (row for path, copies in map_node_files(store).items() if FILES.fullmatch(path) for row in copies.values())
    return parse_resources("\n".join(line for row in rows for line in store.raw_lines(row.id, 1, row.lines or 0)))


def parse_resources(text: str) -> dict[str, Resource]:
    """Return the resources of a configuration.  Without its global or common section, the fencing is not known."""
    bodies: dict[str, str] = {}
    for head, body in _split_sections(text):
        bodies[head] = f"{bodies.get(head, '')} {body}"
    is_unguarded = bool(bodies.keys() & {"global", "common"}) and not GUARD.search(bodies.get("common", ""))
    return {
        head.removeprefix("resource "): Resource(
            tuple(dict.fromkeys(f"drbd{minor}" for minor in MINOR.findall(body))),
            tuple(dict.fromkeys(HOST.findall(body))),
            is_unguarded and not GUARD.search(body),
        )
        for head, body in bodies.items()
        if head.startswith("resource ")
    }


def _split_sections(text: str) -> Iterator[tuple[str, str]]:
    """Yield the head and the body of each outermost section, with one blank between tokens."""
    words: list[str] = []
    depth = 0
    for word in (word for word in TOKEN.findall(text) if not word.startswith("#")):
        words.append(word.strip('"'))
        depth = max(0, depth + (word == "{") - (word == "}"))
        if not depth and word in ("}", ";"):
            head, _, body = " ".join(words).partition(" { ")
            yield head, body
            words = []
