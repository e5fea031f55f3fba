"""Where each resource runs at the end of the logs, and whether the logs show that at all."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from math import inf
from typing import Literal, NamedTuple

from pcmklog.database.rows import coalesce
from pcmklog.database.stamps import load_event_times
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.status.status_facts import Stated, stated
from pcmklog.store import Row, Store, once
from pcmklog.words import natural

RUNNING, NOT_RUNNING = ("started", "unmanaged"), ("stopped", "failed", "blocked", "disabled")
PROMOTED, UNPROMOTED = ("Promoted", "Master"), ("Unpromoted", "Slave")
REACTION_S = 30.0  # a log that ends sooner after a stop leaves open whether a start followed
State = Literal["running", "unpromoted", "down", "stopped", "removed", "unknown"]


class Place(NamedTuple):
    """Where a resource runs; `tool` and `taken` name the status output that shows it, where the logs do not."""

    state: State
    nodes: tuple[str, ...] = ()
    promoted: tuple[str, ...] = ()
    tool: str = ""
    taken: float | None = None

    @property
    def may_run(self) -> bool:
        """Whether it runs, or the bundle leaves that open."""
        return bool(self.nodes) or self.state == "unknown"


@once
def find_places(store: Store) -> dict[str, Place]:
    """Return where resources run: by the latest status output that lists them, unless the logs have later results."""
    if not store.table("service"):
        return {}
    open_outages, shown = _index_open_outages(store), _index_latest_status(store)
    is_complete, settled = _has_logs_of_all_members(store), _find_settled(store)
    places = {}
    for service in store.table("service"):
        name, down = service.resource, open_outages.get((service.resource, "started"))
        if service.nodes:
            is_unpromoted = (name, "promoted") in open_outages
            place = Place("unpromoted" if is_unpromoted else "running", _sort(service.nodes), _sort(service.promoted))
        elif down and down.is_removed:
            place = Place("removed")
        else:
            place = Place("down" if down and is_complete and _is_settled(down, settled) else "unknown")
        facts = shown.get(name, [])
        is_shown_later = facts and coalesce(facts[0].taken, -inf) >= coalesce(service.since, -inf)
        places[name] = _read_place(facts, place) if is_shown_later else place
    return places


def find_requested_stops(store: Store) -> dict[str, Row]:
    """Return the open outage of each resource that was stopped cleanly and is not seen running since."""
    places = find_places(store)
    return {
        name: outage
        for (name, role), outage in _index_open_outages(store).items()
        if role == "started" and outage.cause == "stopped" and not outage.is_removed and not places[name].nodes
    }


def find_end_of_logs(store: Store) -> float | None:
    """Return when the logs end."""
    ends = [
        *(own.last() for own in load_event_times(store).values()),
        *(row.last_ts for row in store.table("source") if row.role == "log"),
    ]
    return max(filter(None, ends), default=None)


def _index_open_outages(store: Store) -> dict[tuple[str, str], Row]:
    return {(row.resource, row.role): row for row in store.table("outage") if row.ended is None}


def _index_latest_status(store: Store) -> dict[str, list[Stated]]:
    """Return for each resource what the last status output that lists it says."""
    shown: dict[str, list[Stated]] = {}
    for fact in stated(store):
        if fact.subject == "resource" and fact.taken is not None and fact.state in (*RUNNING, *NOT_RUNNING):
            facts = shown.setdefault(strip_instance(fact.name), [])
            facts[:] = [*(one for one in facts if one.snapshot == fact.snapshot), fact]
    return shown


def _has_logs_of_all_members(store: Store) -> bool:
    nodes, states = store.table("node"), find_node_states(store)
    unlogged = (node.name for node in nodes if not node.has_logs)
    return len(nodes) > 1 and all(name in states and states[name].state != "member" for name in unlogged)


def _find_settled(store: Store) -> float:
    """Return the time up to which the logs show all reactions of the cluster: they go on, or it became idle."""
    idle = (event.ts for event in store.events("controller.state") if "-> S_IDLE" in event.text)
    return max(filter(None, (*idle, coalesce(find_end_of_logs(store), -inf) - REACTION_S)), default=-inf)


def _is_settled(outage: Row, settled: float) -> bool:
    """Return whether a start would be in the logs; none follows a death that the cluster did not notice."""
    is_unnoticed = outage.sign == "last words" and outage.noticed is None
    return is_unnoticed or coalesce(outage.stopped, outage.latest) <= settled


def _read_place(facts: Sequence[Stated], logged: Place) -> Place:
    """Return the place that status output shows; it is named as the source where the logs show another."""
    nodes = _sort(fact.node for fact in facts if fact.node and fact.state in RUNNING)
    promoted = _sort(fact.node for fact in facts if fact.node and fact.said.startswith(PROMOTED))
    if not nodes:
        return Place("stopped" if all(fact.state == "disabled" for fact in facts) else "down", (), promoted)
    is_unpromoted = not promoted and any(fact.said.startswith(UNPROMOTED) for fact in facts)
    place = Place("unpromoted" if is_unpromoted else "running", nodes, promoted)
    return place if place == logged else place._replace(tool=facts[0].tool, taken=facts[0].taken)


def _sort(nodes: Iterable[str] | None) -> tuple[str, ...]:
    return tuple(sorted({*(nodes or ())}, key=natural))
