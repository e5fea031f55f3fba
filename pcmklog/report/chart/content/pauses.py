"""The periods in which Corosync, or the whole machine, was not scheduled."""

from collections.abc import Iterator

from pcmklog.report.chart.content.history import SpanIndex
from pcmklog.report.chart.content.lengths import abbreviate
from pcmklog.report.chart.content.tracks import Frame, Period, label
from pcmklog.state.nodes.ends.pauses import find_pauses
from pcmklog.store import Store, once
from pcmklog.timeline.build import read_timeline


def list_corosync_pauses(store: Store, node: str, frame: Frame) -> list[Period]:
    """Return the pauses of Corosync on a node."""
    return _index_pauses(store).select(node, frame)


@once
def _index_pauses(store: Store) -> SpanIndex[Period]:
    """Return the pauses by node.  Corosync logs a pause and its length when the pause is over."""
    pauses = []
    for entry in read_timeline(store):
        if entry.kind == "software-paused" and (seconds := entry.details.seconds):
            labels = label(f"Not scheduled for {abbreviate(seconds)}", "Paused")
            began = entry.ts - seconds
            pauses.append(Period("waiting", began, entry.ts, labels, entry.proofs[0], entry.node, is_fault=True))
    return SpanIndex(pauses, lambda pause: (pause.node, pause.began, pause.ended))


def list_machine_pauses(store: Store, node: str, frame: Frame) -> Iterator[Period]:
    """Yield the pauses in which no other program of the node logged anything either."""
    for pause in list_corosync_pauses(store, node, frame):
        if pause.proof in _list_silent_pause_events(store):
            yield pause._replace(kind="silent", labels=label("No log messages"), is_fault=False)


@once
def _list_silent_pause_events(store: Store) -> set[int]:
    silent = (pause for pause in find_pauses(store) if pause.extent in ("machine", "all-silent"))
    return {event.id for pause in silent for event in pause.events}
