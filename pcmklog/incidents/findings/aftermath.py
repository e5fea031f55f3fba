"""Find the known errors that belong to a finding without being among its evidence (see `causes.toml`)."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.model import Finding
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
        events = TimeIndex.with_undated(
            event._replace(node=event.fields.get(entry.node_field) or event.node)
            for event in store.events(*sorted(entry.pattern.kinds))
            if entry.pattern.match(event) is not None
        )
        for fault in faults:
            nodes = {node for node in (fault.node, *fault.nodes) if node}
            since, until = (fault.at or 0.0) - SAME_MOMENT_S, (fault.until or fault.at or 0.0) + FINDING_AFTERMATH_S
            if entry.at_end_of:
                run = find_last_run(store, fault.node or "", entry.at_end_of, fault.at or 0.0)
                if run is None or run.ended is None or run.how != "stopped":
                    continue
                since, until = run.ended - SAME_MOMENT_S, run.ended + SAME_MOMENT_S
            yield from (event.id for event in events.between(nodes, since, until))


def _find_by_resource(store: Store, entry: Aftermath, faults: Sequence[Finding]) -> Iterator[int]:
    """Yield the events that name a resource after its first fault: on the node that they name, or else on any."""
    first: dict[tuple[str, str | None], float] = {}
    for fault in faults:
        for key in ((strip_instance(name), node) for name in fault.resources for node in (fault.node, None)):
            first[key] = min(first.get(key, inf), fault.at or 0.0)
    for event in store.events(*sorted(entry.pattern.kinds)):
        key = strip_instance(event.fields.get(entry.resource_field, "")), event.fields.get(entry.node_field)
        if key in first and (event.ts or inf) >= first[key] - SAME_MOMENT_S and entry.pattern.match(event) is not None:
            yield event.id
