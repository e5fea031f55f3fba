"""Turn the options that narrow a report into its window."""

from difflib import get_close_matches
from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.incidents.window import Window
from pcmklog.model import PcmklogError
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.query.examined import Examined
from pcmklog.query.incident_names import find_incident, get_wanted_incident
from pcmklog.query.timeline import resolve_time_range
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.timeline import Wanted
from pcmklog.words import list_first, natural

MAX_NAMED = 6


def choose_window(done: Examined, wanted: Wanted | None, incident: str | None, service: str | None) -> Window:
    """Return the window for a time range, a service, both, or an incident."""
    if incident is None and (named := get_wanted_incident(wanted)):
        incident, wanted = named, None
    if incident is not None:
        if wanted or service:
            raise PcmklogError("An incident has its own time and services: leave out the time range and the service.")
        one = find_incident(done.incidents, incident)
        return Window(coalesce(one.began, -inf), coalesce(one.recovered, one.ended, inf), incident=one.id)
    since, until = resolve_time_range(done.store, done.findings, wanted, done.incidents) if wanted else (-inf, inf)
    is_around = wanted and wanted.around and not (wanted.since or wanted.until)
    window = Window(since, until, around=(since + until) / 2 if is_around else None)
    return window if service is None else window._replace(service=service, resources=_find_resources(done, service))


def _find_resources(done: Examined, service: str) -> frozenset[str]:
    """Return a resource, or a group or clone with all that it contains."""
    pairs = {(name, name) for one in done.findings for name in map(strip_instance, one.resources)}
    for store in [part.store for part in done.parts] or [done.store]:
        pairs |= {(name, row.resource) for row in store.table("service") for name in (row.resource, row.parent) if name}
        if cib := load_latest_cib(store):
            pairs |= {(name, unit) for name in cib.resources for unit in cib.units(name)}
    if own := {resource for name, resource in pairs if name == service}:
        return frozenset({service, *own})
    names = sorted({name for name, _ in pairs}, key=natural)
    known = list_first(get_close_matches(service, names) or names, MAX_NAMED)
    raise PcmklogError(f"The bundle has no service {service}{f', but {known}' if known else ''}.")
