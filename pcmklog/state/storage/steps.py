"""The layers of a node's storage as steps of its startup or shutdown."""

from collections.abc import Iterator

from pcmklog.state.storage.changes import StorageChange, list_storage_changes, load_layers
from pcmklog.store import Store


def list_storage_steps(
    store: Store, node: str, kind: str, since: float, until: float
) -> Iterator[tuple[str, StorageChange, StorageChange]]:
    """Yield the step of each layer with its first and its last thing; what comes or goes twice counts once."""
    by_layer: dict[str, dict[str, StorageChange]] = {}
    for change in list_storage_changes(store, node, since, until):
        if change.has_come == (kind == "startup"):
            by_layer.setdefault(change.layer, {}).setdefault(change.name, change)
    for layer, things in by_layer.items():
        if step := load_layers()[layer].get(kind):
            changes = [*things.values()]
            yield step, changes[0], changes[-1]
