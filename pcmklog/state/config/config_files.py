"""Read the configuration files of the nodes side by side, for the rules that compare them.

A node may have its file twice in a bundle (in `/etc` and in a crm_report); the one with the most likely path counts,
and then the fullest.  A file that belongs to no node is that of the whole cluster.
"""

import ipaddress
import re
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.once import once_per_arguments
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.ingest.identity.backups import rank_path
from pcmklog.model import Line
from pcmklog.store import Row, Store

SECTION = compile_lazily(r"^(.*\b(?:nodelist\.node|clusternodes\.clusternode)\[\d+\])\.([^.]+)$")
MAX_DIGITS = 12


class ConfigFile(NamedTuple):
    """One configuration file: whose it is, and its settings by their paths."""

    node: str | None
    source: int
    values: dict[str, Row]

    def get(self, path: str, default: str = "") -> str:
        """Return the value of a setting."""
        row = self.values.get(path)
        return row.value.strip() if row is not None else default

    def read_number(self, path: str) -> int | None:
        """Return the value of a setting if it is a whole number."""
        return parse_number(self.values.get(path))

    def locate(self, *paths: str) -> Iterator[Line]:
        """Yield the lines of those of these settings that the file has."""
        for path in paths:
            if path in self.values:
                yield Line(self.source, self.values[path].line)


class NodeEntry(NamedTuple):
    """A node as a configuration names it: `lines` are those of its id, name and addresses, `section` is its path."""

    name: str
    nodeid: str
    addresses: tuple[str, ...]
    lines: tuple[Line, ...]
    section: str
    votes: int


@once_per_arguments
def read_files(store: Store, kind: str) -> list[ConfigFile]:
    """Return one file of a kind for each node that has one, or else that of the cluster."""
    paths = {source.id: source.path for source in store.sources}
    found = []
    for node, rows in group_rows(store.settings(kind), "node").items():
        copies = group_rows(rows, "source").values()
        best = max(copies, key=lambda own: (*rank_path(paths[own[0].source], kind), len(own)))
        found.append(ConfigFile(node, best[0].source, {row.path: row for row in best}))
    return found


def list_nodes(file: ConfigFile) -> list[NodeEntry]:
    """Return the nodes that a corosync.conf or cluster.conf names."""
    found: dict[str, dict[str, Row]] = {}
    for path, row in file.values.items():
        if match := SECTION.match(path):
            found.setdefault(match[1], {})[match[2]] = row
    return [_make_entry(file, section, keys) for section, keys in found.items()]


def _make_entry(file: ConfigFile, section: str, keys: dict[str, Row]) -> NodeEntry:
    name = keys["name"].value.strip() if "name" in keys else ""
    rings = [keys[key].value.strip() for key in sorted(keys) if re.fullmatch(r"ring\d+_addr", key)]
    shown = [keys[key] for key in ("nodeid", "name", *sorted(k for k in keys if k.startswith("ring"))) if key in keys]
    return NodeEntry(
        name or (rings[0] if rings and not is_address(rings[0]) else ""),
        keys["nodeid"].value.strip() if "nodeid" in keys else "",
        tuple(rings),
        tuple(Line(file.source, row.line) for row in shown),
        section,
        coalesce(parse_number(keys.get("votes" if "clusternode" in section else "quorum_votes")), 1),
    )


def list_services(file: ConfigFile) -> Iterator[tuple[str, str, str]]:
    """Yield the `service` blocks: their path, their name and their `ver` (`0` when it is not there)."""
    for path, row in file.values.items():
        if re.fullmatch(r"service\[\d+\]\.name", path):
            section = path.removesuffix(".name")
            yield section, row.value.strip(), file.get(f"{section}.ver", "0")


def locate_plugin_blocks(store: Store, nodes: Sequence[str]) -> Iterator[Line]:
    """Yield the lines that load Pacemaker's plugin, from the files of these nodes and from those of no known node."""
    for file in read_files(store, "corosync.conf"):
        if file.node is None or file.node in nodes:
            for section, name, _ in list_services(file):
                if name == "pacemaker":
                    yield from file.locate(f"{section}.ver", f"{section}.name")


def parse_number(setting: Row | None) -> int | None:
    """Return the value of a setting of Corosync if it is a whole number."""
    value = setting.value.strip() if setting else ""
    return int(value) if value.isascii() and value.isdigit() and len(value) <= MAX_DIGITS else None


def is_address(text: str) -> bool:
    """Return whether the text is an IP address."""
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def drop_empty_and_repeated(values: Iterable[str | None]) -> list[str]:
    """Return the values that are not empty, each once, in order."""
    return list(dict.fromkeys(value for value in values if value))
