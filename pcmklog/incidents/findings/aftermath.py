"""Find the known errors that belong to a finding without being among its evidence (see `causes.toml`)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pcmklog.database.near import TimeIndex
from pcmklog.model import Finding
from pcmklog.rules.engine.causes import load_graph
from pcmklog.store import Store

BEFORE_S, AFTER_S = 2.0, 10.0  # around a finding


def find_aftermath(store: Store, findings: Sequence[Finding]) -> Iterator[int]:
    """Yield the events that some finding accounts for."""
    for entry in load_graph().aftermaths:
        if not (faults := [finding for finding in findings if finding.code in entry.codes]):
            continue
        events = TimeIndex.with_undated(
            event._replace(node=event.fields.get(entry.node_field) or event.node)
            for event in store.events(*sorted(entry.pattern.kinds))
            if entry.pattern.match(event) is not None
        )
        for fault in faults:
            nodes = {node for node in (fault.node, *fault.nodes) if node}
            since, until = (fault.at or 0.0) - BEFORE_S, (fault.until or fault.at or 0.0) + AFTER_S
            yield from (event.id for event in events.between(nodes, since, until))
