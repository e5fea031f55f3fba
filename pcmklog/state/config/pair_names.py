"""The names of the nvpairs of the CIB by their ids: a logged change of a value has only the id."""

from collections import defaultdict

from pcmklog.state.config.updates import list_updates
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.store import Store, once


@once
def map_pair_names(store: Store) -> dict[str, set[str]]:
    """Return the names that each id has in the updates and in the newest CIB."""
    names = defaultdict(set)
    for edit in (inner for update in list_updates(store) for outer in update.edits for inner in (outer, *outer.inside)):
        if edit.tag == "nvpair" and "name" in edit.values:
            names[edit.id].add(edit.values["name"])
    if cib := load_latest_cib(store):
        for element in (element for element in cib.elements.values() if element.tag == "nvpair"):
            names[element.get("id")].add(element.get("name"))
    return dict(names)
