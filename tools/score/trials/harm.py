"""Whether the record shows that a fault did harm, and where the record is blind."""

from collections.abc import Iterator
from itertools import pairwise
from math import inf

from tools.score.cases import Json
from tools.score.trials.episodes import Episode
from tools.score.trials.record import Record, find_hosts, get_role, is_well
from tools.score.trials.times import Span

DAEMONS = ("corosync", "pacemaker", "sbd")


def find_first_harm(record: Record, episode: Episode) -> float:
    """Return when the first thing went wrong before the repair; infinite if nothing did."""
    span = Span(episode.began, min(episode.asked, episode.span.until))
    times = [*list_node_changes(record), *(one.at for one in record.fencings)]
    times += [one.since for group in record.groups for one in list_harmful_outages(record, episode, group)]
    lags = record.list_spans(lambda nodes: any(get_role(nodes, one) == "behind" for one in nodes))
    times += [one.since for one in lags if one.seconds > record.slack_s]
    if not any("children" in node for state in record.states[:1] for node in state["nodes"].values() if node):
        times += [one.at for one in episode.faults]  # such a record would not show a respawn
    return min(filter(span.has, times), default=inf)


def is_smooth_restart(record: Record, episode: Episode) -> bool:
    """Return whether the restart that was to bring a fault to light looks like any orderly one."""
    is_restart = any(one.shut_down for one in episode.faults) and any(act.role == "trigger" for act in episode.acts)
    if not is_restart or episode.needed_cleanup or record.has_lost_node(episode.span):
        return False
    was_out_of_order = record.held_in(
        lambda nodes: any(one["daemons"] == ["pacemakerd"] for one in nodes.values() if one), episode.span
    )
    is_back = record.held_in(
        lambda nodes: all(is_well(nodes, one) for one in nodes), Span(episode.asked - 1, episode.asked)
    )
    return is_back and not (
        was_out_of_order or any(list_harmful_outages(record, episode, one) for one in record.groups)
    )


def list_harmful_outages(record: Record, episode: Episode, group: str) -> list[Span]:
    """Return the outages of a group in an episode, except a requested move that went well."""
    outages = [one for one in record.list_outages(group) if episode.span.has(one.since)]
    if episode.needed_cleanup or not any(act.role == "trigger" for act in episode.acts):
        return outages
    return [one for one in outages if one.seconds > record.blind_s or not _has_moved(record, group, one)]


def list_node_changes(record: Record) -> Iterator[float]:
    """Yield when a boot, a daemon, a membership or the role of a database changed, or a long freeze began."""
    for node in record.nodes:
        states = [(state["at"], state["nodes"][node] or {}) for state in record.states]
        for key in ("boot", "daemons", "children", "members"):
            values = [(at, state.get(key)) for at, state in states if key != "members" or state.get(key)]
            yield from (at for (_, before), (at, after) in pairwise(values) if before != after)
        roles = [(at, state.get("role") and state["role"] == "primary") for at, state in states]
        yield from (at for (_, before), (at, after) in pairwise(roles) if before != after)
    frozen = record.list_spans(lambda nodes: any(one["paused"] or one.get("stopped") for one in nodes.values() if one))
    yield from (one.since for one in frozen if one.seconds > record.blind_s)


def may_fail_unseen(record: Record, group: str, at: float, *, has_failed: bool) -> bool:
    """Return whether a service may have been out of order behind an open port: frozen, half killed or without disk."""
    episode = record.find_episode(at)
    if episode is None or at > episode.whole:
        return False
    begun = [one for one in episode.faults if one.at - record.slack_s <= at]
    if record.promotable:  # its client writes; but the agent may fail on a primary that serves
        hit = {node for one in begun for node in one.nodes}
        return has_failed and record.held_near(lambda nodes: hit & find_hosts(nodes, record.groups[group]), at)
    return record.held_near(_has_frozen_server, at) or any(
        one.family == "storage" or (has_failed and one.family == "service" and one.group == group) for one in begun
    )


def _has_frozen_server(nodes: Json) -> bool:
    return any(not name.startswith(DAEMONS) for one in nodes.values() if one for name in one.get("stopped", ()))


def _has_moved(record: Record, group: str, outage: Span) -> bool:
    hosts = [(state["at"], find_hosts(state["nodes"], record.groups[group])) for state in record.states]
    before, after = (
        [own for at, own in hosts if own and at < limit][-1:] for limit in (outage.since, outage.until + record.slack_s)
    )
    return before != after
