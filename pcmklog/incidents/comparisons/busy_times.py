"""The times in which a healthy node logs much that it logs at no other time."""

from bisect import bisect_right
from math import inf
from typing import Literal

from pcmklog.common.spans import Span, merge_spans
from pcmklog.common.windows import OUTPUT_DELAY_S
from pcmklog.incidents.failures.subjects import load_results
from pcmklog.store import Store, once

Occasion = Literal["operation", "shutdown", "first startup", "later startup"]
"""A successful operation of a resource, an orderly shutdown, or a boot or startup of the cluster stack."""
BOOT_CHATTER_S = 30.0  # after a boot, in which the kernel and the services report their start
Spans = dict[Literal["operation", "shutdown", "startup"], list[Span]]


def find_occasion(store: Store, node: str | None, ts: float) -> Occasion | None:
    """Return what a node was busy with at a time; a startup is the first if its logs show none before."""
    for kind, spans in _map_spans(store).get(node or "", {}).items():
        place = bisect_right(spans, (ts, inf))
        if place and ts <= spans[place - 1][1]:
            return kind if kind != "startup" else "first startup" if place == 1 else "later startup"
    return None


@once
def _map_spans(store: Store) -> dict[str, Spans]:
    spans: dict[str, Spans] = {}

    def add(node: str, kind: Literal["operation", "shutdown", "startup"], span: Span) -> None:
        spans.setdefault(node, {"operation": [], "shutdown": [], "startup": []})[kind].append(span)

    sequences = sorted(
        (row for row in store.table("sequence") if None not in (row.began, row.ended)), key=lambda row: row.began
    )
    for row in (row for row in sequences if row.outcome == "complete"):
        add(row.node, row.kind, (row.began - OUTPUT_DELAY_S, row.ended + OUTPUT_DELAY_S))
    for boot in store.table("boot"):
        ends = (
            row.began for row in sequences if row.node == boot.node and row.kind == "shutdown" and row.began > boot.ts
        )
        add(
            boot.node,
            "startup",
            (boot.ts - OUTPUT_DELAY_S, min(boot.ts + BOOT_CHATTER_S, next(ends, inf) - OUTPUT_DELAY_S)),
        )
    for (_, node), results in load_results(store).by_place.items():
        for row in (row for row in results if row.ok):
            add(node, "operation", (row.ts - OUTPUT_DELAY_S, row.ts + 1))
    return {node: {kind: merge_spans(found) for kind, found in own.items()} for node, own in spans.items()}
