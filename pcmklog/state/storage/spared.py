"""The storage of the cluster that a failure of other multipath maps did not reach."""

from collections.abc import Sequence

from pcmklog.model import Event
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.state.storage.stacks import collect_map_names, list_stacks
from pcmklog.store import Store


def list_spared_resources(store: Store, node: str, at: float, failures: Sequence[Event]) -> list[str]:
    """Return the resources that stand on a known map, and of whose parts no failure names any."""
    named = {event.fields[key].rstrip(",") for event in failures for key in ("map", "device") if key in event.fields}
    maps = collect_map_names(store, node)
    stacks = list_stacks(store, load_latest_cib(store, at), node, at)
    on_maps = (stack for stack in stacks if maps & stack.list_names("map"))
    return [stack.resource for stack in on_maps if named.isdisjoint(name for _, name in stack.parts)]
