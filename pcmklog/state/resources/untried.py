"""Find the resources whose next start would be their first, and those that will have none."""

from collections.abc import Iterable
from math import inf

from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.nodes.roster import load_last_placement
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.places import ServiceHistory, find_places, read_service_history
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store


def list_untried(store: Store) -> set[str]:
    """Return the resources that have not run as they are defined now, while others do run."""
    places, placement = find_places(store), load_last_placement(store)
    shown = {fact.name: fact.state == "started" for fact in list_status_facts(store) if fact.subject == "resource"}
    is_up = shown | {name: bool(place.nodes) for name, place in places.items() if place.state != "unknown"}
    untried = set()
    for name in [name for name in is_up if not is_up[name]] if any(is_up.values()) else ():
        last = _find_last_run(read_service_history(store), name)
        resource = placement.cib.resources.get(name) if placement else None
        unit = f"/{resource.agent_type.removesuffix('.service')}.service" if resource else None
        later = read_change_history(store).list_between(last, inf) if unit and last else ()
        if last is None or any(unit and unit in change.target for change in later):
            untried.add(name)
    return untried


def _find_last_run(history: ServiceHistory, name: str) -> float | None:
    """Return when a resource last began to run.  A failed monitor shows a run that began before the logs."""
    if runs := history.runs.get(name):
        return max(run.first_seen for run in runs)
    return min((outage.began for outage in history.outages.get(name, ()) if outage.sign == "monitor"), default=None)


def is_deleted(store: Store, resources: Iterable[str], since: float | None) -> bool:
    """Return whether the CIB had these resources at a time, and has none of them in the end."""
    then, last = find_input(store, since), find_input(store)
    if since is None or then is None or last is None or (last.ts or -inf) <= since:
        return False
    before, after, names = load_cib(store, then.source), load_cib(store, last.source), {*map(strip_instance, resources)}
    return bool(before and after and names <= before.resources.keys() and names.isdisjoint(after.resources))
