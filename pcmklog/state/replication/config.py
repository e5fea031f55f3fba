"""The resources in DRBD's configuration files, as far as the bundle has them."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.collected.outputs import CommandOutput, read_outputs
from pcmklog.store import Store, once

FILES = CommandOutput(compile_lazily(r"(?:^|[/!])etc/drbd\.(?:conf|d/[^/]+\.(?:res|conf))$"))
TOKEN = compile_lazily(r'"[^"\n]*"|#.*|[{};]|[^\s{};"#]+')
MINOR = compile_lazily(r"\bdevice (?:/dev/drbd|(?:\S+ )?minor )(\d+) ")
DISK = compile_lazily(r"(?<![\w-])disk (\S+) ;")
HOST = compile_lazily(r"\bon (\S+) \{")
QUORUM = compile_lazily(r"(?<![\w-])quorum (\S+) ;")
GUARD = compile_lazily(r"(?<![\w-])(?:fencing (?!dont-care)|quorum (?!off)|include |template-file )")
"""What keeps a disconnected copy from being promoted, or may hide such a setting."""


class Resource(NamedTuple):
    """A resource of DRBD; it `lacks_fencing` if neither it nor the common part has a fencing policy or quorum.

    It `has_quorum` if a node cannot write alone.  The `diskless` hosts have no copy.
    """

    devices: tuple[str, ...] = ()
    hosts: tuple[str, ...] = ()
    lacks_fencing: bool = False
    has_quorum: bool = False
    diskless: tuple[str, ...] = ()


@once
def read_resources(store: Store) -> Mapping[str, Resource]:
    """Return the resources by name, from all such files, also those of no known node."""
    return parse_resources("\n".join(line for _, lines in read_outputs(store, FILES) for line in lines))


def parse_resources(text: str) -> dict[str, Resource]:
    """Return the resources of a configuration.  Without its global or common section, the fencing is not known."""
    bodies: dict[str, str] = {}
    for head, body in _split_sections(text):
        bodies[head] = f"{bodies.get(head, '')} {body}"
    is_unguarded = bool(bodies.keys() & {"global", "common"}) and not GUARD.search(bodies.get("common", ""))
    common_quorum = QUORUM.findall(bodies.get("common", ""))
    return {
        head.removeprefix("resource "): Resource(
            tuple(dict.fromkeys(f"drbd{minor}" for minor in MINOR.findall(body))),
            tuple(dict.fromkeys(HOST.findall(body))),
            is_unguarded and not GUARD.search(body),
            not {*(QUORUM.findall(body) or common_quorum)} <= {"off", "1"},
            tuple(dict.fromkeys(_list_diskless(body))),
        )
        for head, body in bodies.items()
        if head.startswith("resource ")
    }


def _list_diskless(body: str) -> Iterator[str]:
    for head, own in _split_sections(body):
        if head.startswith("on ") and {*DISK.findall(own)} == {"none"}:
            yield head.removeprefix("on ")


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
