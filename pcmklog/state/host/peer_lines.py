"""Word a line of a peer's file for a step that puts it into the file of another node.  Every such step asks here."""

from __future__ import annotations

from collections.abc import Sequence

from pcmklog.state.host.own_values import OwnValue, find_own_values
from pcmklog.state.host.peer_files import FileLine
from pcmklog.state.host.quoted_lines import find_hidden_in_line
from pcmklog.store import Store
from pcmklog.words import listing


def word_peer_line(store: Store, path: str, line: FileLine, node: str) -> str:
    """Return the object of "add" or "replace by": the line in quotes if `node` can take it as it is."""
    own_values = find_own_values(store, line.text, line.node, node, path)
    return word_line(line, node, own_values, is_secret=bool(find_hidden_in_line(store, path, line.text)))


def word_line(line: FileLine, node: str, own_values: Sequence[OwnValue], *, is_secret: bool) -> str:
    """Return the line in quotes, or its place and what to change in it.  In a step, backticks would mark a command."""
    if not (own_values or is_secret or "`" in line.text):
        return f'"{line.text}"'
    changes = dict.fromkeys(_word_change(value, line.node, node, is_secret=is_secret) for value in own_values)
    return f"line {line.proof.line} of {line.node}'s file" + (f", but with {listing(changes)}" if changes else "")


def _word_change(value: OwnValue, peer: str, node: str, *, is_secret: bool) -> str:
    if not value.node:
        old = f"{peer}'s" if is_secret else value.text
        return f"the {value.kind} that is right for {node} in place of {old}"
    owner = f"{peer}'s" if value.node == node else f"{node}'s own"
    known = f" {value.counterpart}" if value.counterpart and value.kind != "name" else ""
    return f"{owner} {value.kind}{known} in place of {value.node}'s"
