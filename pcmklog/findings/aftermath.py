"""Find the known errors that belong to a finding without being among its evidence (`aftermath.toml`)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache
from typing import NamedTuple

from pcmklog import packaged
from pcmklog.database.near import Near
from pcmklog.detectors.patterns import EventPattern
from pcmklog.detectors.strict_toml import read_section
from pcmklog.model import Finding
from pcmklog.store import Store

BEFORE_S, AFTER_S = 2.0, 10.0  # around a finding


class Aftermath(NamedTuple):
    """An entry of `aftermath.toml`."""

    codes: tuple[str, ...]
    pattern: EventPattern
    node_field: str


@cache
def load_aftermaths() -> tuple[Aftermath, ...]:
    """Return the entries of `aftermath.toml`."""
    with read_section(packaged.table(__package__, "aftermath.toml"), "aftermath.toml") as table:
        return tuple(
            Aftermath(entry.strings("codes"), EventPattern.read(entry), entry.get("node_field", ""))
            for entry in table.entries("aftermath")
        )


def find_aftermath(store: Store, findings: Sequence[Finding]) -> Iterator[int]:
    """Yield the events that some finding accounts for."""
    for entry in load_aftermaths():
        if not (faults := [finding for finding in findings if finding.code in entry.codes]):
            continue
        events = Near.with_undated(
            event._replace(node=event.fields.get(entry.node_field) or event.node)
            for event in store.events(*sorted(entry.pattern.kinds))
            if entry.pattern.match(event) is not None
        )
        for fault in faults:
            nodes = {node for node in (fault.node, *fault.nodes) if node}
            since, until = (fault.at or 0.0) - BEFORE_S, (fault.until or fault.at or 0.0) + AFTER_S
            yield from (event.id for event in events.between(nodes, since, until))
