"""The entries about the links of the cluster network.  The links of a node that is off or booting are routine."""

from bisect import bisect_left
from collections.abc import Iterable, Iterator
from operator import attrgetter

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.membership.links import list_link_changes
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.sequences.daemon_run import MESSAGING, read_runs
from pcmklog.store import Store
from pcmklog.timeline.entry import Details, Entry
from pcmklog.timeline.sudden_ends import list_sudden_ends

SLACK_S = 2.0
TOGETHER_S = 5.0
NOTICE_S = 120.0  # within which a peer notices that the link to a node that is off does not answer
OTHER_LINES = {
    "rrp.ring_faulty": "link-down",
    "rrp.ring_recovered": "link-up",
    "heartbeat.link_dead": "link-down",
    "heartbeat.link": "link-up",
}
"""The lines of Corosync's redundant rings and of Heartbeat."""


def list_link_entries(store: Store) -> list[Entry]:
    """Return one entry for the links of a node that go down or come up together, whichever end logged that first."""
    merged: list[Entry] = []
    for entry in sorted(_list_changes(store), key=lambda entry: entry.ts):
        recent = range(bisect_left(merged, entry.ts - TOGETHER_S, key=attrgetter("ts")), len(merged))
        place = next((place for place in recent if _belong_together(merged[place], entry)), None)
        if place is None:
            merged.append(entry)
        elif (first := merged[place]).node == entry.node:
            details = first.details._replace(nodes=(*first.details.nodes, *entry.details.nodes))
            merged[place] = first._replace(proofs=first.proofs + entry.proofs, details=details)
    return merged


def _belong_together(first: Entry, later: Entry) -> bool:
    """Return whether two entries show the same change for different pairs of nodes that have one node in common."""
    if (first.kind, first.details.link, first.is_routine) != (later.kind, later.details.link, later.is_routine):
        return False
    is_same_peer = first.details.nodes == later.details.nodes
    is_other_peer = {*first.details.nodes}.isdisjoint(later.details.nodes) and bool(later.details.nodes)
    return is_other_peer if first.node == later.node else is_same_peer


def _list_changes(store: Store) -> Iterator[Entry]:
    """Yield an entry for each change of a link between two nodes."""
    ends, starts = _index_ends(store), _index_starts(store)
    falls: dict[tuple[str, frozenset[str]], Entry] = {}
    for entry in (*_list_knet_changes(store), *_list_other_changes(store)):
        nodes = frozenset(filter(None, (entry.node, *entry.details.nodes)))
        if entry.kind == "link-down":
            is_routine = any(_is_off(node, entry.ts, ends, starts) for node in nodes)
            falls[entry.details.link, nodes] = entry._replace(is_routine=is_routine)
        else:
            fall = falls[entry.details.link, nodes]
            is_routine = fall.is_routine or any(starts.has(node, fall.ts, entry.ts + SLACK_S) for node in nodes)
        yield entry._replace(is_routine=is_routine)


def _list_knet_changes(store: Store) -> Iterator[Entry]:
    for change in list_link_changes(store):
        event = change.event
        details = Details(link=change.link, nodes=tuple(change.nodes - {event.node}))
        yield Entry(event.ts or 0.0, "link-up" if change.is_up else "link-down", event.node, (event.id,), details)


def _list_other_changes(store: Store) -> Iterator[Entry]:
    down: set[tuple[str | None, Details]] = set()
    for event in store.events(*OTHER_LINES):
        link = event.fields.get("link") or event.fields.get("interface", "")
        peers = (event.fields["node"],) if "node" in event.fields else ()
        kind, details = OTHER_LINES[event.kind], Details(link=link, nodes=peers)
        if event.ts is not None and ((event.node, details) in down) != (kind == "link-down"):
            down ^= {(event.node, details)}
            yield Entry(event.ts, kind, event.node, (event.id,), details)


def _is_off(node: str, ts: float, ends: TimeIndex, starts: TimeIndex) -> bool:
    end = ends.last(node, ts + SLACK_S)
    return end is not None and ts - end.ts <= NOTICE_S and not starts.has(node, end.ts, ts - SLACK_S)


def _index_ends(store: Store) -> TimeIndex:
    """Return the times at which Corosync or the whole node ended."""
    runs = (run for run in read_runs(store) if run.role == MESSAGING and run.how in ("stopped", "exited", "killed"))
    ends: list[tuple[str | None, float | None]] = [(run.node, run.ended) for run in runs]
    ends += [(fencing.target, fencing.ended) for fencing in read_fencings(store) if fencing.is_done]
    ends += [(entry.node, entry.ts) for entry in list_sudden_ends(store) if entry.kind == "host-down"]
    ends += [(absence.node, absence.left) for absence in _list_orderly_absences(store)]
    return _index(ends)


def _index_starts(store: Store) -> TimeIndex:
    starts = [(run.node, run.began) for run in read_runs(store) if run.role == MESSAGING]
    return _index([*starts, *((absence.node, absence.rejoined) for absence in _list_orderly_absences(store))])


def _list_orderly_absences(store: Store) -> list[Absence]:
    """Return the shutdowns that the peers saw.  The bundle may lack the logs of the node itself."""
    return [absence for absence in read_absences(store) if absence.kind == "shutdown"]


def _index(times: Iterable[tuple[str | None, float | None]]) -> TimeIndex:
    return TimeIndex(make_row(id=0, node=node, ts=ts) for node, ts in times)
