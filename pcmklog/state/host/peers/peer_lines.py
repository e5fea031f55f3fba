"""Word a line of a peer's file for a step that puts it into the file of another node.  Every such step asks here."""

import re

from pcmklog.state.host.collected.collection import has_original_lines
from pcmklog.state.host.peers.own_values import OwnValue, find_own_values
from pcmklog.state.host.peers.peer_files import FileLine
from pcmklog.state.host.peers.quoted_lines import find_hidden_in_line
from pcmklog.store import Store
from pcmklog.words import listing


def word_peer_line(store: Store, path: str, line: FileLine, node: str) -> str:
    """Return the object of "add" or "replace by": the line in quotes, or else its place and what to change in it.

    It is not quoted if it has a node's own value, a hidden one, or backticks, which mark a command in a step.
    """
    own_values = find_own_values(store, line.text, line.node, node, path)
    withheld = [value.begin for value in own_values] + [
        begin for begin, _ in find_hidden_in_line(store, path, line.text)
    ]
    if not withheld and "`" not in line.text:
        return f'"{line.text}"'
    name = re.match(r"[A-Za-z][\w.-]*(?=[ =:])", line.text[: min(withheld, default=None)])
    place = locate_line(store, path, line) + (f" ({name[0]})" if name else "")
    changes = dict.fromkeys(_word_change(value, line.node, node) for value in own_values)
    return f"{place}, but with {listing(changes)}" if changes else place


def locate_line(store: Store, path: str, line: FileLine) -> str:
    """Return where a line is on its node; a collector may have dropped the lines that count for its number."""
    if has_original_lines(store, line.node, path):
        return f"line {line.proof.line} of {line.node}'s file"
    return f"the differing line of {line.node}'s file"


def _word_change(value: OwnValue, peer: str, node: str) -> str:
    if not value.node:
        return f"the {value.kind} that is right for {node}, since that one may be {peer}'s own"
    owner = f"{peer}'s" if value.node == node else f"{node}'s own"
    known = f" {value.counterpart}" if value.counterpart and value.kind != "name" else ""
    return f"{owner} {value.kind}{known} in place of {value.node}'s"
