"""A change of one thing, as a value."""

from fnmatch import fnmatchcase
from functools import lru_cache
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.identity.host_keys import is_same_host
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.commands.options import Call
from pcmklog.state.host.filters.rules import Edit, Statement

if TYPE_CHECKING:
    from pcmklog.state.config.values import ValueChange

ANY = "*"
"""Stands for a name or a text that is not known, or for all."""
COMMENTS = compile_lazily(r"(?:[ \t]*#(?!!|include)[^\n\\]*\n?)+")


class Change(NamedTuple):
    """What happened to a `target`: a path, unit, package, account, interface, address, process or resource.

    `kind` is its entry in the catalogue of causes, and `node` is None for the whole cluster.  `activity` is the act,
    with its author, time and line; `call` is the one of its commands that did it.  `detail` is the new mode, owner or
    place, or the name of a setting.  `old` and `new` are the texts that went and came, and are not masked.
    """

    kind: str
    target: str
    node: str | None
    activity: Activity
    detail: str = ""
    call: Call = Call()
    old: str = ANY
    new: str = ANY
    statement: Statement | None = None  # of a firewall's own command
    value: ValueChange | None = None  # of the CIB

    @property
    def is_recursive(self) -> bool:
        return self.call.has("--recursive")

    @property
    def is_comment(self) -> bool:
        """Whether it only added comments to a file."""
        return self.kind == "written" and not self.old and COMMENTS.fullmatch(self.new) is not None

    @property
    def edits(self) -> tuple[Edit, ...]:
        """What it did to the rules of a firewall; the start or stop of one replaces them by unknown ones."""
        if self.statement:
            return self.statement.edits
        return (Edit("load"),) if self.kind in ("filtered", "unfiltered") else ()

    @property
    def is_saved_filter(self) -> bool:
        """Whether it changed firewall rules that the node loads again at each boot."""
        return self.statement is not None and self.call.program == "ufw"

    @property
    def ts(self) -> float:
        return self.activity.ts

    def is_like(self, other: Change) -> bool:
        """Return whether two changes did the same, wherever and whenever."""
        return all(getattr(self, name) == getattr(other, name) for name in ("kind", "target", "detail", "call", "new"))


def is_on(change: Change, node: str | None) -> bool:
    """Return whether a change is on a node, with or without its domain."""
    return bool(change.node and node) and is_same_host(change.node or "", node or "")


@lru_cache(1 << 12)  # each incident compares the same changes with the same paths
def is_within(path: str, folder: str) -> bool:
    """Return whether a path is a folder or lies in it; the folder may have the wildcards of a shell.

    >>> is_within("/srv/a/b", "/srv/a"), is_within("/srv/ab", "/srv/a"), is_within("/srv/a/b", "/srv/*")
    (True, False, True)
    """
    parts, wanted = path.rstrip("/").split("/"), folder.rstrip("/").split("/")
    return len(parts) >= len(wanted) and all(map(fnmatchcase, parts, wanted, strict=False))
