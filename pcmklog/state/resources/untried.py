"""The resources that have never run: those that were just created, and those that were deleted before a start."""

from collections.abc import Iterable
from math import inf

from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.config.changes import Change, read_changes
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.places import ServiceHistory, find_places, read_service_history
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store


def list_untried(store: Store) -> set[str]:
    """Return the resources that have never run, while others do run."""
    # Where the final place of a resource is known, it overrides what status output showed.
    shown = {fact.name: fact.state == "started" for fact in list_status_facts(store) if fact.subject == "resource"}
    is_up = shown | {name: bool(place.nodes) for name, place in find_places(store).items() if place.state != "unknown"}
    if not any(is_up.values()):
        return set()
    return {name for name in is_up if not (is_up[name] or _has_run(read_service_history(store), name))}


def _has_run(history: ServiceHistory, name: str) -> bool:
    """Return whether a resource has run.  A failed monitor shows a run that began before the logs."""
    return bool(history.runs.get(name)) or any(outage.sign == "monitor" for outage in history.outages.get(name, ()))


def is_deleted(store: Store, resources: Iterable[str], since: float | None) -> bool:
    """Return whether the CIB had these resources at a time, and has none of them in the end."""
    then, last = find_input(store, since), find_input(store)
    if since is None or then is None or last is None or (last.ts or -inf) <= since:
        return False
    before, after, names = load_cib(store, then.source), load_cib(store, last.source), {*map(strip_instance, resources)}
    if not before or not after:
        return False
    return names <= before.resources.keys() and names.isdisjoint(after.resources)


def is_setup(store: Store, change: Change) -> bool:
    """Return whether a change created several resources in a cluster that had run no service before."""
    if len(change.created) < 2:
        return False
    earlier = {run.resource for run in list_runs(store) if run.first_seen < change.ts}
    return all(is_fence_device(store, name) for name in earlier)


def list_untried_values(store: Store, resource: str) -> list[str]:
    """Return the values of the parameters with which a resource was created, unless it has been started since."""
    name = strip_instance(resource)
    creation = next((change for change in reversed(read_changes(store)) if name in change.created), None)
    if creation is None:
        return []
    if any(run.resource == name and run.since is not None and run.since > creation.ts for run in list_runs(store)):
        return []
    return [value.new for value in creation.values if value.new and (value.owner, value.kind) == (name, "parameter")]
