"""The corosync.conf in force, its nodes, and which of them have quorum.  With CMAN, cluster.conf takes its place.

Source: corosync 2.4.6 and 3.1.10, exec/votequorum.c (`votequorum_readconfig`, `calculate_quorum`, `are_we_quorate`).
"""

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Literal, NamedTuple

from pcmklog.database.rows import coalesce, make_row
from pcmklog.model import Line
from pcmklog.state.config.config_files import ConfigFile, NodeEntry, list_nodes, read_files
from pcmklog.store import Store

COROSYNC_CONF, CLUSTER_CONF = "corosync.conf", "cluster.conf"
NOT_WITH_DEVICE = ("two_node", "last_man_standing", "auto_tie_breaker", "allow_downscale")
DecidingSetting = Literal["two_node", "auto_tie_breaker", "expected_votes", "quorum_votes"]


class Quorum(NamedTuple):
    """The count of votes in one partition; `is_quorate` is None where the file does not tell.

    Without `setting`, which stands in `line`, the result could be another.  `favored` is the node that it prefers.
    """

    is_quorate: bool | None
    votes: int = 0
    expected: int = 0
    needed: int = 0
    setting: DecidingSetting | None = None
    line: Line | None = None
    favored: str = ""


@dataclass(frozen=True)
class CorosyncConfig:
    """One node's file.  An option is a setting of the section `quorum`, or an attribute of `<cman>`."""

    file: ConfigFile
    is_cman: bool = False

    def with_settings(self, changes: Mapping[str, str | None]) -> CorosyncConfig:
        """Return a copy with other values by their paths; None removes a setting or a whole section."""
        file, removed = self.file, tuple(f"{path}." for path, value in changes.items() if value is None)
        values = {path: row for path, row in file.values.items() if not f"{path}.".startswith(removed)}
        place = {"source": file.source, "node": file.node, "file": CLUSTER_CONF if self.is_cman else COROSYNC_CONF}
        for path, value in changes.items():
            if value is not None:
                values[path] = make_row(**place, path=path, value=value, line=getattr(values.get(path), "line", 1))
        return CorosyncConfig(file._replace(values=values), self.is_cman)

    # ------------------------------------------------------------------ options

    def _get_path(self, option: str) -> str:
        return f"cluster.cman.{option}" if self.is_cman else f"quorum.{option}"

    def read_option(self, option: str) -> int | None:
        """Return the number that an option is set to."""
        return self.file.read_number(self._get_path(option))

    def locate_option(self, option: str) -> Line | None:
        """Return the line of an option."""
        return next(self.file.locate(self._get_path(option)), None)

    def is_on(self, *options: str) -> bool:
        """Return whether the file switches any of these options on."""
        return any(self.read_option(name) or self.file.get(self._get_path(name)) in ("yes", "on") for name in options)

    @cached_property
    def has_device(self) -> bool:
        """Whether a quorum device votes too, or CMAN's quorum disk."""
        has_disk = any(path.startswith("cluster.quorumd.") for path in self.file.values)
        return has_disk or bool(self.file.get("quorum.device.model"))

    @property
    def waits_for_all(self) -> bool:
        return bool(coalesce(self.read_option("wait_for_all"), self.is_on("two_node")))

    @property
    def conflict(self) -> str:
        """An option with which Corosync refuses to start, because the file has a quorum device."""
        options = NOT_WITH_DEVICE if self.has_device and not self.is_cman else ()
        is_in_effect = {option: self.is_on(option) for option in options} | {"auto_tie_breaker": self._breaks_ties}
        return next((option for option in options if is_in_effect[option]), "")

    @property
    def _breaks_ties(self) -> bool:
        return self.is_on("auto_tie_breaker") and (self.node_votes % 2 == 0 or self.waits_for_all)

    # ------------------------------------------------------------------ nodes

    @cached_property
    def nodes(self) -> list[NodeEntry]:
        return list_nodes(self.file)

    @cached_property
    def names(self) -> dict[str, Line]:
        """The nodes that have a setting `name`, with its line."""
        return {entry.name: line for entry in self.nodes for line in self.file.locate(f"{entry.section}.name")}

    @cached_property
    def _nodes_by_key(self) -> dict[str, NodeEntry]:
        return {key: entry for entry in self.nodes for key in (entry.nodeid, *entry.addresses, entry.name) if key}

    def find_node(self, key: str) -> NodeEntry | None:
        """Return the node with this name, address or id."""
        return self._nodes_by_key.get(key)

    @property
    def node_votes(self) -> int:
        """The votes of all listed nodes."""
        return sum(entry.votes for entry in self.nodes)

    @property
    def is_weighted(self) -> bool:
        """Whether a node has another number of votes than one; `quorum.votes` counts only without a nodelist."""
        if not self.nodes:
            return self.read_option("votes") not in (None, 1)
        return any(entry.votes != 1 for entry in self.nodes)

    # ------------------------------------------------------------------ votes

    def has_quorum(
        self, members: Collection[str], *, size: int = 0, has_device_vote: bool = True, were_all_up: bool = True
    ) -> Quorum:
        """Count the votes of `members`, given by name, address or id, after the other nodes have left.

        `size` is the number of nodes for a file that lists none.  Once all were up, Corosync expects all their votes,
        even if `expected_votes` is lower.
        """
        entries = [self.find_node(member) for member in members]
        if self.is_weighted and None in entries:
            return Quorum(None)
        total = self.node_votes or size
        device = coalesce(self.read_option("device.votes"), total - 1) if self.has_device else 0
        votes = sum(entry.votes if entry else 1 for entry in entries) + (device if members and has_device_vote else 0)
        if self.is_on("two_node") and not self.is_on("auto_tie_breaker") and len(members) <= 2:
            return self._credit(Quorum(votes > 0, votes, max(total, votes), 1), "two_node")
        total += device
        expected = max(self.read_option("expected_votes") or total, total if were_all_up else votes)
        if self.is_on("last_man_standing"):
            expected = min(expected, len(members) + 1)
        count = count_majority(votes, expected)
        if count.is_quorate:
            return count
        present = set(entries)
        gone = [entry for entry in self.nodes if entry not in present] if None not in present else []
        if 2 * votes == expected and self._breaks_ties:
            return self._break_tie(count, gone)
        return self._explain_shortfall(count, total, gone)

    def _credit(self, count: Quorum, option: DecidingSetting) -> Quorum:
        return count._replace(setting=option, line=self.locate_option(option))

    def _break_tie(self, count: Quorum, gone: list[NodeEntry]) -> Quorum:
        """The favored node is chosen among the last members, so with several nodes gone their order decides."""
        ids = {self.file.read_number(f"{entry.section}.nodeid") or 0: entry for entry in self.nodes}
        if not gone or 0 in ids:
            return count._replace(is_quorate=None)
        choice = self.file.get("quorum.auto_tie_breaker_node")
        listed = [*map(int, re.findall(r"[0-9]{1,10}", choice))] or sorted(ids, reverse=choice == "highest")
        favored = next((ids[number] for number in listed if number in ids), None)
        count = self._credit(count, "auto_tie_breaker")._replace(favored=favored.name if favored else "")
        if favored and favored not in gone:
            return count._replace(is_quorate=True)
        return count if len(gone) == 1 else count._replace(is_quorate=None)

    def _explain_shortfall(self, count: Quorum, total: int, gone: list[NodeEntry]) -> Quorum:
        if 2 * count.votes > total:
            return self._credit(count, "expected_votes")
        heaviest = max(sorted(gone), key=lambda entry: entry.votes, default=None)
        if heaviest and heaviest.votes > 1 and count.expected == total and 2 * len(gone) < len(self.nodes):
            line = next(self.file.locate(f"{heaviest.section}.quorum_votes"), None)
            return count._replace(setting="quorum_votes", line=line, favored=heaviest.name)
        return count


def count_majority(votes: int, expected: int) -> Quorum:
    """Return whether the votes are more than half of those expected."""
    expected = max(expected, votes)
    needed = expected // 2 + 1
    return Quorum(votes >= needed, votes, expected, needed)


def read_corosync_configs(store: Store, *, with_cman: bool = False) -> list[CorosyncConfig]:
    """Return the corosync.conf of each node that has one, and `with_cman` also each cluster.conf."""
    kinds = (COROSYNC_CONF, CLUSTER_CONF) if with_cman else (COROSYNC_CONF,)
    return [CorosyncConfig(file, kind == CLUSTER_CONF) for kind in kinds for file in read_files(store, kind)]
