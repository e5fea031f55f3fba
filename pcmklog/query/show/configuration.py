"""Answer `pcmklog show BUNDLE config`: the configuration of the cluster or of a resource, at some time."""

from difflib import get_close_matches
from typing import TYPE_CHECKING

from pcmklog.ingest.identity.cluster_stores import list_clusters
from pcmklog.model import PcmklogError
from pcmklog.parsers.pasted.cib import SEND
from pcmklog.query.incident_names import choose_moment, means_incident
from pcmklog.query.show.answer import show_place
from pcmklog.query.show.cib_listing import describe_fit, list_configuration, list_resource
from pcmklog.query.show.reader import FileReader
from pcmklog.query.show.types import CONFIGURATION, ConfigurationListing, FileText, Shown
from pcmklog.query.timeline.moments import resolve_moment
from pcmklog.report.data.paths import split_path
from pcmklog.state.config.in_force import NO_VERSION, SavedConfiguration, find_configuration
from pcmklog.state.placement.history import describe_omissions, find_input
from pcmklog.words import clock, day, list_first

if TYPE_CHECKING:
    from pcmklog.query.examined import Examined
    from pcmklog.query.quick_open import SavedAnalysis

MAX_NAMED = 6
NOT_THE_CIB = "This is the file of that name. For the cluster's configuration, add an incident or --at TIME."
SEVERAL_CLUSTERS = "The bundle has several clusters: give only the files of one to list its configuration."


def show_configuration(
    done: Examined | SavedAnalysis, reader: FileReader, resource: str | None, at: str | None
) -> Shown:
    """Return the listing for a time as typed, or for the end; or the bundle's only file of that name."""
    store = done.store
    if not (resource or at) and sum(split_path(row.path)[-1] == CONFIGURATION for row in store.table("source")) == 1:
        file = show_place(reader, done.bundle.links, CONFIGURATION, 0, diff=False)
        return file._replace(notes=(*file.notes, NOT_THE_CIB)) if isinstance(file, FileText) else file
    if resource and means_incident(store, done.incidents, resource):
        resource, at = None, choose_moment(resource, at)
    ts = resolve_moment(store, done.findings, done.incidents, at) if at else None
    saved = find_configuration(store, ts)
    if saved is None:
        problems = describe_omissions(store, find_input(store))
        raise PcmklogError(reader.clean(problems)[0] if problems else f"The bundle has no CIB. {SEND}")
    if list_clusters(store):
        raise PcmklogError(SEVERAL_CLUSTERS)
    when = "the end of the bundle" if ts is None else f"{day(ts, store.zone)} {clock(ts, store.zone)} {store.zone.name}"
    if resource is None:
        lines = list_configuration(store, saved.cib, secrets=reader.shows_secrets)
    else:
        lines = _list_named(reader, saved, resource, when)
    return ConfigurationListing(
        reader.clean([saved.path])[0],
        None if saved.version == NO_VERSION else ".".join(map(str, saved.version)),
        saved.fit,
        (f"Asked for: {when}.", *reader.clean(describe_fit(store, saved))),
        tuple(reader.clean(lines)),
    )


def _list_named(reader: FileReader, saved: SavedConfiguration, name: str, when: str) -> list[str]:
    """Return the lines of a resource by its true or its shown name; raise PcmklogError if the CIB lacks it."""
    by_shown = dict(zip(reader.clean([*saved.cib.resources]), saved.cib.resources, strict=True))
    if lines := list_resource(reader.store, saved.cib, by_shown.get(name, name), secrets=reader.shows_secrets):
        return lines
    known = list_first(get_close_matches(name, by_shown) or [*by_shown], MAX_NAMED)
    raise PcmklogError(f"The CIB nearest to {when} has no resource {name}{f', but {known}' if known else ''}.")
