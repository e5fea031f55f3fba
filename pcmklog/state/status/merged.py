"""Merge the outputs of all status commands, and drop or correct the facts that the merged state contradicts.

Each tool sees only its own layer. For example, `ha-manager status` calls a node dead if its local resource manager is
silent, although `pvecm status` may show that the node is a member. A later output does not contradict an earlier
failure of a node or resource, because people paste the state from before and after a repair.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from pcmklog.state.status.commands import PastedCommand, list_pasted_commands
from pcmklog.state.status.status_facts import STATUS_ROUND_S, Stated, list_status_facts
from pcmklog.store import Store, once
from pcmklog.words import listing

MEMBERSHIP_TOOLS = ("corosync-quorumtool", "pvecm status")
HA_MANAGER = "ha-manager status"
HA_UNITS = ("pve-ha-lrm", "pve-ha-crm")
NOT_ENABLED = ("disabled", "masked")


@dataclass
class NodeState:
    """What all outputs show of one node: the facts that it is a member, and the properties of its units."""

    memberships: list[Stated] = field(default_factory=list)
    units: dict[str, dict[str, str]] = field(default_factory=dict)

    def is_member(self, fact: Stated) -> bool:
        """Return whether Corosync had the node as a member at about the time of a fact."""
        return any(_is_same_time(one, fact) for one in self.memberships)

    def list_disabled(self, units: Iterable[str]) -> list[str]:
        """Return those of the units that neither run nor start at boot."""
        inactive = {name: unit for name, unit in self.units.items() if unit.get("ActiveState") != "active"}
        return [name for name in units if inactive.get(name, {}).get("UnitFileState") in NOT_ENABLED]


@dataclass
class MergedState:
    """The state of each node and DRBD resource, from all outputs.

    `replicas` has the latest output on each DRBD resource by file, host and tool, and `down_replicas` the resources
    that were not up, with their hosts. `last_node_list` is the last line of each file that shows a node.
    """

    nodes: dict[str, NodeState] = field(default_factory=dict)
    replicas: dict[tuple[int, str | None, str, str], int] = field(default_factory=dict)
    down_replicas: set[tuple[str | None, str]] = field(default_factory=set)
    last_node_list: dict[int, int] = field(default_factory=dict)
    are_all_online: bool = True

    def add(self, fact: Stated) -> None:
        """Add a fact. Facts must be added in order of time."""
        if fact.subject == "replica":
            self.replicas[fact.proof.source, fact.host, fact.tool, fact.name] = fact.snapshot
            if fact.state == "not up":
                self.down_replicas.add((fact.host, fact.name))
        elif fact.subject == "node":
            self.last_node_list[fact.proof.source] = fact.proof.line
            self.are_all_online &= fact.state == "online"
        if member := _name_member(fact):
            self.nodes.setdefault(member, NodeState()).memberships.append(fact)

    def contradicts(self, fact: Stated) -> bool:
        """Return whether a fact is outdated or only a side effect, according to the other outputs."""
        if fact.subject == "replica":
            if fact.state == "declined" and (fact.host, fact.name) in self.down_replicas:
                return True
            latest = self.replicas[fact.proof.source, fact.host, fact.tool, fact.name]
            return bool(fact.host) and latest != fact.snapshot
        is_before_status = fact.proof.line < self.last_node_list.get(fact.proof.source, 0)
        return fact.tool == "ping" and self.are_all_online and is_before_status

    def correct(self, fact: Stated) -> Stated:
        """Return a fact as one about a node's HA services, if it calls a member of the cluster offline."""
        node = self.nodes.get(fact.name)
        is_called_dead = (fact.tool, fact.subject, fact.state) == (HA_MANAGER, "node", "offline")
        if not (is_called_dead and node):
            return fact
        if disabled := node.list_disabled(HA_UNITS):
            reason = f"systemd shows that {listing(disabled)} {'is' if len(disabled) == 1 else 'are'} disabled"
            return fact._replace(subject="ha services", state="disabled", reason=reason)
        return fact._replace(subject="ha services", state="silent") if node.is_member(fact) else fact


@once
def list_merged_facts(store: Store) -> list[Stated]:
    """Return the facts of status output that agree with the merged state, in order of time."""
    facts = list_status_facts(store)
    return merge_facts(facts, list_pasted_commands(store)) if facts else []


def merge_facts(facts: Sequence[Stated], commands: Iterable[PastedCommand] = ()) -> list[Stated]:
    """Return the facts that agree with each other and with the `systemctl show` output among the commands."""
    state = MergedState()
    for fact in facts:
        state.add(fact)
    for command in commands:
        if command.host and command.program == "systemctl":
            for unit in _read_unit_properties(command):
                state.nodes.setdefault(command.host, NodeState()).units[unit["Id"].removesuffix(".service")] = {**unit}
    return [state.correct(fact) for fact in facts if not state.contradicts(fact)]


def _name_member(fact: Stated) -> str | None:
    """Return the node that a fact shows as a member of a cluster, by its entry or because it has quorum."""
    if fact.tool not in MEMBERSHIP_TOOLS:
        return None
    if (fact.subject, fact.state) == ("quorum", "yes"):
        return fact.host
    return fact.name if fact.subject == "node" else None


def _is_same_time(one: Stated, other: Stated) -> bool:
    if one.taken is None or other.taken is None:
        return one.proof.source == other.proof.source
    return abs(one.taken - other.taken) <= STATUS_ROUND_S


def _read_unit_properties(command: PastedCommand) -> Iterator[Mapping[str, str]]:
    """Yield the properties of each unit in the output of `systemctl show`, which ends a unit with an empty line."""
    units: list[dict[str, str]] = [{}]
    for line in command.output:
        key, _, value = line.text.partition("=")
        if not key or key in units[-1]:
            units.append({})
        if value:
            units[-1][key] = value
    yield from (unit for unit in units if "Id" in unit)
