"""What decides an answer in files that a redacted copy leaves out: the order of units, firewall rules, ids of accounts.

An extract has the name and form of a command's output.  Under the name of a shortened file it would be compared with
the peer's, and found equal.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Iterator
from itertools import groupby
from pathlib import PurePosixPath

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.boots.unit_order import read_unit_properties
from pcmklog.state.host.collected import accounts
from pcmklog.state.host.collected.outputs import find_outputs, read_outputs
from pcmklog.state.host.filters.listings import IPTABLES, NFT, ZONES
from pcmklog.store import Row, Store

FOLDER = "pcmklog-extracts"
BELOW_NODE = compile_lazily(r"(?<![^/!])(?:(?:etc|usr|lib|run|sos_commands)/.*|[^/!]+\.txt!.*|[^/!]+)$")
FREE_TEXT = compile_lazily(
    r'(?P<name>comment|prefix|string|STRING match)(?P<sign>[ =]+)(?:"(?:\\.|[^"\\])*"|(?!--)\S+)|/\*.*'
)
FIRST_PERSONAL_ID = 1000


def make_extracts(store: Store, is_replaced: Callable[[str], bool]) -> dict[str, str]:
    """Return the texts by path, not yet redacted; `is_replaced` tells whether a name will get a stand-in."""
    texts: dict[str, list[str]] = defaultdict(list)
    for source, name, lines in (*_extract_units(store), *_extract_rules(store), *_extract_ids(store, is_replaced)):
        if lines:
            texts[f"{BELOW_NODE.sub('', source.path, count=1)}{FOLDER}/{name}"] += lines
    return {path: "\n".join([*lines, ""]) for path, lines in texts.items()}


def _extract_units(store: Store) -> Iterator[tuple[Row, str, list[str]]]:
    for source, properties in read_unit_properties(store):
        for unit, own in groupby(properties, lambda found: found.unit):
            yield source, "systemctl_show", [f"Id={unit}", *(f"{found.name}={found.value}" for found in own), ""]


def _extract_rules(store: Store) -> Iterator[tuple[Row, str, list[str]]]:
    for output in (NFT, IPTABLES, ZONES):
        for source, lines in read_outputs(store, output):
            yield source, PurePosixPath(source.path.replace("!", "/")).name, [*map(_drop_free_text, lines)]


def _drop_free_text(rule: str) -> str:
    """Return a rule without its comments, log prefixes and matched strings.

    >>> _drop_free_text("-m comment --comment Ann -j DROP"), _drop_free_text("tcp /* for Ann */ dpt:22")
    ('-m comment --comment "" -j DROP', 'tcp  dpt:22')
    """

    def shorten(found: re.Match[str]) -> str:
        if found["name"]:
            return f'{found["name"]}{found["sign"]}""'
        return _drop_free_text(found[0].rpartition("*/")[2]) if "*/" in found[0] else ""

    return FREE_TEXT.sub(shorten, rule)


def _extract_ids(store: Store, is_replaced: Callable[[str], bool]) -> Iterator[tuple[Row, str, list[str]]]:
    """Yield the ids of the system's accounts, and of others only if their names are replaced."""
    for kind, path in accounts.FILES.items():
        sources = {row.node: row for output, _ in accounts.LISTS[kind] for row in find_outputs(store, output)}
        ids = {node: accounts.read_account_ids(store, node, kind) for node in sources}
        entries = (entry for own in ids.values() for entry in own.items())
        kept = {name for name, number in entries if number < FIRST_PERSONAL_ID or is_replaced(name)}
        for node, source in sources.items():
            lines = [f"{name}:x:{number}:" for name, number in ids[node].items() if name in kept]
            yield source, f"getent_{PurePosixPath(path).name}", lines
