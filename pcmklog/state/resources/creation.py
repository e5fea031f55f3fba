"""The changes that created resources: the setup of a cluster, and a new resource that has never run."""

from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.config.changes import Change, read_changes
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.resources.tables import list_runs
from pcmklog.store import Store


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
