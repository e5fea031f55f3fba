"""Join the repeated requests to fence a node into episodes, and recognise races in which nodes fence each other."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import unknown_first
from pcmklog.common.windows import FENCING_RACE_S, FENCING_RESULT_S, ROUNDING_S, SAME_RESULT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.ingest.identity.host_keys import is_same_host
from pcmklog.state.config.cluster_windows import find_fence_action_s
from pcmklog.state.fencing.lines import FencingLine
from pcmklog.state.fencing.requests import (
    EVIDENCE_RANKS,
    FAILURE_KINDS,
    REQUEST_KINDS,
    SUCCESS_KINDS,
    FencingRow,
    Request,
    list_requests,
    read_fencings,
    was_withdrawn,
)
from pcmklog.state.onset import read_timeout
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store, once

RACE_SURVIVAL_S = 4.0  # for which a node logs on after it has fenced its rival, unless that hit it too
# `pcs stonith fence` and `crm node fence` run it too; so does CMAN's agent fence_pcmk, which adds a tag.
MANUAL_CLIENT = compile_lazily(r"\bstonith_admin\b(?!\.cman\b)")
ON_REQUEST = ("termination was requested", "fencing was requested")
"""The scheduler's reason, old and new, for fencing a node that has the attribute `terminate`."""
CLUSTER_REQUEST_KINDS = ("fencing.asked_by_cman", "fencing.scheduled", "fencing.planned", "fencing.requested")


@dataclass(frozen=True)
class FencingEpisode:
    """The requests to fence one node that follow each other, up to a success or a long pause."""

    target: str
    requests: Sequence[Request]

    @cached_property
    def rows(self) -> list[FencingLine]:
        """The lines of all its requests, in order of time."""
        return sorted((row for request in self.requests for row in request.rows), key=lambda row: row.order)

    def select_lines(self, kinds: tuple[str, ...]) -> list[FencingLine]:
        """Return the lines of some kinds, in order of time."""
        return [row for row in self.rows if row.kind in kinds]

    @property
    def successful_request(self) -> Request | None:
        """The request that succeeded first."""
        done = (request for request in self.requests if request.is_done)
        return min(done, key=lambda request: request.select_lines(SUCCESS_KINDS)[0].order, default=None)

    @property
    def successes(self) -> list[FencingLine]:
        """The lines that report success."""
        return self.select_lines(SUCCESS_KINDS)

    @property
    def failures(self) -> list[FencingLine]:
        """The lines that report failure."""
        return self.select_lines(FAILURE_KINDS)

    @property
    def began(self) -> float | None:
        """The time of the first request, or else of the first line."""
        return (self.select_lines(REQUEST_KINDS) or self.rows)[0].ts

    @property
    def fenced(self) -> float | None:
        """When the node was fenced: the column `ended` of the successful request."""
        request = self.successful_request
        return request.result.ts if request and request.result else None

    @property
    def manual_command(self) -> str:
        """The command with which a person requested it; empty if a daemon did."""
        if self.rows[0].daemon == "fence_node":
            return "fence_node"
        is_by_cluster = any(row.kind in CLUSTER_REQUEST_KINDS for row in self.select_lines(REQUEST_KINDS)[:1])
        if is_by_cluster or any(row.kind.startswith("fenced.") for row in self.rows):
            return ""
        return next((found[0] for row in self.rows if (found := MANUAL_CLIENT.search(row.client or ""))), "")

    @property
    def is_by_attribute(self) -> bool:
        """Whether the node attribute `terminate` asked for it, which `crm node fence` sets."""
        return any(words in row.text for row in self.rows for words in ON_REQUEST)

    @property
    def askers(self) -> frozenset[str]:
        """The nodes that asked: by their own log, or behind the client's name (`pacemaker-controld.85@alpha`)."""
        if self.select_lines(("fencing.forwarded",)):  # the target itself asked, and a peer did it
            return frozenset()
        own = {row.node for row in self.select_lines(REQUEST_KINDS) if row.kind != "fencing.asked_peer" and row.node}
        clients = (row.client for row in self.select_lines(SUCCESS_KINDS) if row.client and "@" in row.client)
        return frozenset(own | {self._name_node(client.split("@")[1]) for client in clients} - {self.target})

    def _name_node(self, host: str) -> str:
        """Return the node that a client ran on; its domain, or the id of the request, may follow the name."""
        nodes = (self.target, *(row.node for row in self.rows if row.node))
        return next((node for node in nodes if is_same_host(node, host)), host.partition(".")[0])

    @property
    def is_confirmed(self) -> bool:
        """Whether no device fenced the node, and a person confirmed that it is off."""
        return {request.outcome for request in self.requests if request.is_done} == {"confirmed"}

    @property
    def events(self) -> list[int]:
        """The ids of its lines: the results first, then those of the devices, then the requests."""
        return [row.id for row in sorted(self.rows, key=lambda row: (EVIDENCE_RANKS[row.kind], row.id))]


@once
def list_fencing_episodes(store: Store) -> list[FencingEpisode]:
    """Return the fencing episodes of all nodes, in order of time."""
    by_target: dict[str, list[list[Request]]] = {}
    for request in list_requests(store):
        groups = by_target.setdefault(request.target, [])
        first = request.rows[0]
        is_near = bool(groups) and _is_same_episode(groups[-1], first)
        if is_near and not (was_withdrawn(store, groups[-1][-1], first) or _was_lost_again(store, groups[-1], first)):
            groups[-1].append(request)
        else:
            groups.append([request])
    found = [FencingEpisode(target, group) for target, groups in by_target.items() for group in groups]
    return sorted(found, key=lambda episode: (unknown_first(episode.began), episode.target))


def _is_same_episode(requests: Sequence[Request], first: FencingLine) -> bool:
    """Return whether the first line of a request goes on with the earlier ones."""
    last = requests[-1].rows[-1].ts
    if first.ts is None or last is None:
        return True
    done = [row.ts for request in requests for row in request.select_lines(SUCCESS_KINDS) if row.ts is not None]
    if done and first.kind in REQUEST_KINDS:
        return first.ts - min(done) < ROUNDING_S
    return first.ts - last < FENCING_RESULT_S


def _was_lost_again(store: Store, requests: Sequence[Request], first: FencingLine) -> bool:
    """Return whether a fenced node came back and was lost once more, so that a line is no late news of that fencing."""
    back = next((request for request in requests if request.returned is not None), None)
    if back is None or back.returned is None or first.ts is None:
        return False
    return _index_losses(store).has(back.target, back.returned, first.ts)


@once
def _index_losses(store: Store) -> TimeIndex:
    losses = (event for event in store.events("node.state") if event.fields.get("state") == "lost")
    return TimeIndex(make_row(id=event.id, node=event.fields["node"], ts=event.ts) for event in losses)


def find_race_loser(store: Store, target: str, at: float | None) -> str | None:
    """Return the only other node, if the target of its request fenced it and logged on."""
    others = [row.name for row in store.table("node") if row.name != target]
    won = (row.ended for row in store.table("fencing") if [row.target] == others and row.outcome == "succeeded")
    ends = (ended for ended in won if at and ended and 0 <= ended - at <= FENCING_RACE_S)
    return others[0] if any(find_coverage(store).covers(ended, RACE_SURVIVAL_S, target) for ended in ends) else None


def find_crossing_request(store: Store, node: str, earliest: float, latest: float) -> FencingRow | None:
    """Return the request to fence a node that went down in a time range, if that node was fencing the requester.

    The request has no result, because the node that would have logged it was fenced too.
    """
    requests = _index_requests(store)
    for hit in requests.between([node], earliest - find_fence_action_s(store), latest):
        request: FencingRow = hit.request
        if request.outcome != "no result" or request.origin in (None, node):
            continue
        opposite = requests.between([request.origin], hit.ts - FENCING_RACE_S, hit.ts + FENCING_RACE_S)
        if any(other.request.origin == node for other in opposite):
            return request
    return None


@once
def _index_requests(store: Store) -> TimeIndex:
    tried = (row for row in read_fencings(store) if row.tried is not None)
    return TimeIndex(make_row(id=row.id, node=row.target, ts=row.tried, request=row) for row in tried)


def find_logged_delay(store: Store, executor: str, requested: float) -> float | None:
    """Return for how many seconds the fencer of a node delayed the request that it received at a time."""
    for event in _index_delays(store).between([executor], requested - 1, requested + SAME_RESULT_S):
        return read_timeout(event.fields.get("delay"))
    return None


@once
def _index_delays(store: Store) -> TimeIndex:
    return TimeIndex(store.events("fencing.delayed"))


def list_randomly_delayed(store: Store) -> list[str]:
    """Return the fence devices that have `pcmk_delay_max` in the newest CIB."""
    cib = load_latest_cib(store)
    devices = (resource for resource in cib.resources.values() if resource.is_fence_device) if cib else ()
    return [device.id for device in devices if device.parameters.seconds("pcmk_delay_max")]
