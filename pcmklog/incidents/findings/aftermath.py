"""Find the known errors that belong to a finding without being among its evidence (see `causes.toml`)."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.model import Event, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import Aftermath, load_graph
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.store import Store

FINDING_AFTERMATH_S = 10.0  # after a fault, in which another finding is part of its aftermath


def find_aftermath(store: Store, findings: Sequence[Finding]) -> Iterator[int]:
    """Yield the events that some finding accounts for."""
    for entry in load_graph().aftermaths:
        if not (faults := [one for one in findings if one.code in entry.codes and not one.is_only_quoted]):
            continue
        if entry.resource_field:
            yield from _find_by_resource(store, entry, faults)
            continue
        events = TimeIndex(
            event._replace(node=event.fields.get(entry.node_field) or event.node)
            for event in store.events(*sorted(entry.pattern.kinds))
            if entry.pattern.match(event) is not None
        )
        for fault in faults:
            yield from (event.id for event in _select_near(store, entry, fault, events))


def _select_near(store: Store, entry: Aftermath, fault: Finding, events: TimeIndex) -> list[Event]:
    """Return the events that the nodes of a fault logged during the fault, or at the end of the daemon's run."""
    nodes = {node for node in (fault.node, *fault.nodes) if node}
    if entry.at_end_of:
        run = None if fault.at is None else find_last_run(store, fault.node or "", entry.at_end_of, fault.at)
        if run is None or run.ended is None or run.how != "stopped":
            return []
        return events.between(nodes, run.ended - SAME_MOMENT_S, run.ended + SAME_MOMENT_S)
    if fault.at is not None:
        return events.between(nodes, fault.at - SAME_MOMENT_S, (fault.until or fault.at) + FINDING_AFTERMATH_S)
    # A fault without a time either comes from undated lines, or began before the logs.
    until_end = [] if fault.until is None else events.between(nodes, -inf, fault.until + FINDING_AFTERMATH_S)
    return [*events.list_undated(nodes), *until_end]


def _find_by_resource(store: Store, entry: Aftermath, faults: Sequence[Finding]) -> Iterator[int]:
    """Yield the events that name a resource after its first fault: on the node that they name, or else on any."""
    first: dict[tuple[str, str | None], float] = {}
    for fault in faults:
        for key in ((strip_instance(name), node) for name in fault.resources for node in (fault.node, None)):
            first[key] = min(first.get(key, inf), unknown_first(fault.at))
    for event in store.events(*sorted(entry.pattern.kinds)):
        key = strip_instance(event.fields.get(entry.resource_field, "")), event.fields.get(entry.node_field)
        if key in first and (event.ts or inf) >= first[key] - SAME_MOMENT_S and entry.pattern.match(event) is not None:
            yield event.id
