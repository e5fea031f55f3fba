"""What really happened in a trial: the states, fencings and clients of truth.json."""

from collections.abc import Callable, Collection, Iterator
from itertools import pairwise
from math import inf
from typing import NamedTuple
from zoneinfo import ZoneInfo

from tools.score.cases import Json
from tools.score.timestamps import Calendar
from tools.score.trials.episodes import Episode, read_episodes
from tools.score.trials.times import Span

SLACK_S = 6  # between a port that opens or closes and the cluster's line about it
BLIND_S = 20  # a monitor interval and more: so long the cluster may not know
SETUP_S = 1800  # the nodes may have booted so long before the record begins
CHILDREN = 6  # of pacemakerd

Condition = Callable[[Json], object]  # of the states of all nodes, by name


class Fencing(NamedTuple):
    """A request that the power switch carried out."""

    at: float
    target: str
    executor: str


class End(NamedTuple):
    """The end of a boot: `shutdown`, `fenced`, `sudden` or `unknown`."""

    at: float
    node: str
    how: str


class Record:
    """Answers what held at a time."""

    def __init__(self, truth: Json) -> None:
        self.episodes = read_episodes(truth)
        self.states: list[Json] = truth["states"]
        self.nodes: list[str] = [*self.states[0]["nodes"]] if self.states else []
        self.groups: dict[str, list[str]] = truth["groups"]  # the resources that were watched
        self.members: dict[str, list[str]] = truth.get("members", self.groups)
        self.promotable: list[str] = truth.get("promotable", [])  # such a resource runs only where it is the primary
        self.slack_s: float = truth.get("slack_s", SLACK_S)
        self.blind_s: float = truth.get("blind_s", BLIND_S)
        self.old_history: list[str] = truth.get("old_history", [])
        self.calendar = make_calendar(truth)
        self.fencings = [Fencing(*row) for row in truth["fencings"]]
        self.ends = [End(*row) for row in truth["ends"]] if "ends" in truth else [*self._infer_ends()]
        self._clients = [(name, Span(down, up or inf)) for name, down, up in truth["clients"]]

    def find_episode(self, at: float) -> Episode | None:
        return next((one for one in self.episodes if one.span.has(at)), None)

    def find_groups(self, resources: Collection[str]) -> list[str]:
        return [group for group, members in self.members.items() if {group, *members} & {*resources}]

    def list_spans(self, holds: Condition) -> list[Span]:
        """Return the times in which a condition held."""
        found: list[Span] = []
        for state in self.states:
            is_open = bool(found) and found[-1].until == inf
            if bool(holds(state["nodes"])) != is_open:
                found.append(Span(found.pop().since, state["at"]) if is_open else Span(state["at"], inf))
        return found

    def held_in(self, holds: Condition, span: Span) -> bool:
        """Return whether a condition held at any time of a range."""
        return any(map(span.overlaps, self.list_spans(holds)))

    def held_near(self, holds: Condition, at: float) -> bool:
        return self.held_in(holds, Span(at, at).widen(self.slack_s))

    def list_gaps(self, resources: Collection[str]) -> list[Span]:
        """Return when the resources ran together on no node, or on a paused one."""
        return self.list_spans(lambda nodes: all(nodes[host]["paused"] for host in find_hosts(nodes, resources)))

    def list_felt(self, group: str) -> list[Span]:
        """Return when the client of a group got no answer."""
        return sorted(span for name, span in self._clients if name in (group, *self.groups[group]))

    def list_outages(self, group: str) -> list[Span]:
        """Return when a group was down by either measure; the ranges may overlap."""
        return sorted(self.list_gaps(self.groups[group]) + self.list_felt(group))

    def has_move(self, resources: Collection[str], source: str, target: str, span: Span) -> bool:
        """Return whether the resources changed their node between two samples, which leaves no gap."""
        return any(
            [find_hosts(state["nodes"], resources) for state in pair] == [{source}, {target}]
            for pair in pairwise(self.states)
            if span.has(pair[1]["at"])
        )

    def list_takeovers(self) -> list[tuple[float, str, str]]:
        """Return when a node became the only primary after another, with the former and the new one."""
        primaries = (
            (one["at"], [name for name in self.nodes if get_role(one["nodes"], name) == "primary"])
            for one in self.states
        )
        sole = [(at, names[0]) for at, names in primaries if len(names) == 1]
        return [(at, source, target) for (_, source), (at, target) in pairwise(sole) if source != target]

    def has_lost_node(self, span: Span) -> bool:
        """Return whether a node was fenced or ended suddenly."""
        times = [one.at for one in self.fencings] + [one.at for one in self.ends if one.how in ("fenced", "sudden")]
        return any(map(span.has, times))

    def _infer_ends(self) -> Iterator[End]:
        for before, after in pairwise(self.states):
            for node, state in before["nodes"].items():
                if state and state["boot"] != (after["nodes"][node] or {}).get("boot"):
                    yield End(after["at"], node, "unknown")


def make_calendar(truth: Json, default_zone: str | None = None) -> Calendar:
    """Return the calendar of a trial, with the zone of its plan if it has one."""
    zone = truth.get("plan", {}).get("zone") or default_zone
    since = min((one["at"] for one in truth["states"]), default=truth["until"]) - SETUP_S
    return Calendar(ZoneInfo(zone or "UTC"), since, truth["until"], is_zone_known=bool(zone))


def find_hosts(nodes: Json, resources: Collection[str]) -> set[str]:
    """Return the nodes that run all of the resources."""
    return {name for name, state in nodes.items() if state and {*resources} <= {*state["runs"]}}


def get_role(nodes: Json, node: str) -> str | None:
    """Return whether a node's copy of a database is the `primary`, `in sync` or `behind`; None if it does not run."""
    return (nodes.get(node) or {}).get("role")


def runs_daemon(nodes: Json, node: str, daemon: str) -> bool:
    """Return whether a node has a process of corosync or pacemakerd."""
    return daemon in (nodes[node] or {}).get("daemons", ())


def may_be_member(nodes: Json, node: str) -> bool:
    """Return whether a node runs Corosync, and is not known to be apart from all others that do."""
    if not runs_daemon(nodes, node, "corosync"):
        return False
    has_peer = any(runs_daemon(nodes, other, "corosync") for other in nodes if other != node)
    return not has_peer or nodes[node]["members"] != [node]


def is_well(nodes: Json, node: str) -> bool:
    """Return whether a node runs the whole cluster stack, and sees all nodes that run Corosync."""
    if not runs_daemon(nodes, node, "pacemakerd") or nodes[node]["paused"] or nodes[node].get("stopped"):
        return False
    if "children" in nodes[node] and len(nodes[node]["children"]) < CHILDREN:
        return False
    running = {other for other in nodes if runs_daemon(nodes, other, "corosync")}
    return node in running and running <= {*(nodes[node]["members"] or ())}
