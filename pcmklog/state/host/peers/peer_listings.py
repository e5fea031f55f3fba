"""Compare what commands printed on the nodes: units, mounts, interfaces, the firewall, by `peer_listings.toml`."""

import re
from collections.abc import Iterator, Mapping
from functools import cache
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.state.host.collected.outputs import CommandOutput, find_outputs, number_lines
from pcmklog.state.host.peers.peer_files import FileLine
from pcmklog.store import Store, once


class ListingDifference(NamedTuple):
    """The lines of a listing that not all nodes have, each from the first node that has it."""

    name: str
    lines: tuple[FileLine, ...]


@once
def compare_listings(store: Store) -> list[ListingDifference]:
    """Return the listings that differ between the nodes of which the bundle has them."""
    differences = []
    for name, entry in _load_table().items():
        sources = [row for row in find_outputs(store, _make_output(name)) if row.node]
        if len({row.node for row in sources}) < 2:
            continue
        listed: dict[str, dict[tuple[str, ...], FileLine]] = {row.node: {} for row in sources}
        for row in sources:
            for proof, text in number_lines(store, row):
                for key in _extract_keys(entry, text):
                    listed[row.node].setdefault(key, FileLine(row.node, text.strip(), proof))
        first = {key: line for own in reversed(listed.values()) for key, line in own.items()}
        if lines := [line for key, line in sorted(first.items()) if any(key not in own for own in listed.values())]:
            differences.append(ListingDifference(name, tuple(lines)))
    return differences


def _extract_keys(entry: Mapping[str, Any], text: str) -> Iterator[tuple[str, ...]]:
    if found := re.search(entry["line"], re.sub(entry["ignored"], "", text) if "ignored" in entry else text):
        yield tuple(" ".join(group.split()) for group in found.groups(""))


@cache
def _make_output(name: str) -> CommandOutput:
    return CommandOutput.named(*_load_table()[name]["commands"])


@cache
def _load_table() -> Mapping[str, Any]:
    return packaged.table("pcmklog.state.host.peers", "peer_listings.toml")
