"""Which silences of a node were kernel panics, according to its console or a crash dump."""

from collections.abc import Iterator, Sequence

from pcmklog.database.stamps import load_event_times
from pcmklog.model import Event
from pcmklog.state.nodes.crash_dumps import find_crash_dumps
from pcmklog.state.nodes.ends.consoles import place_last_words
from pcmklog.state.onset import Onset
from pcmklog.store import Store


def date_panics(store: Store, node: str, onsets: Sequence[Onset]) -> Iterator[float]:
    """Yield a time for each panic of a node that has none: that of its dump, or the start of the loss that fits."""
    for event in store.events("kernel.panicked", node=node):
        if event.ts is not None or "reason" not in event.fields or _may_be_fencing(store, node, event):
            continue
        if at := find_crash_dumps(store).get(event.source) or place_last_words(store, event, onsets).at:
            yield at


def _may_be_fencing(store: Store, node: str, panic: Event) -> bool:
    """Return whether a fence device or sbd may have crashed the node because it was already silent."""
    return "NMI" in panic.text or ("sysrq" in panic.text and "sbd" in load_event_times(store)[node].roles)
