"""How all commands name an incident: `i1`, or `incident ID`, which is what `--incident ID` is passed on as."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError

if TYPE_CHECKING:
    from pcmklog.incidents.incident import Incident
    from pcmklog.store import Store
    from pcmklog.timeline import Wanted

PREFIX = "incident "
INCIDENT_ID = compile_lazily(r"\b[iI]\d+\b")
CLOCK_TIME = compile_lazily(r"(?i)\d:\d\d|\d ?[ap]m\b|\d{4}-\d\d|today|yesterday")
MAX_GUESSED_CHARS = 3  # of an unknown id: i686 and i8042 are words of the logs
NAMES = "select name from node union select resource from service union select parent from service"


def find_incident(incidents: Sequence[Incident], name: str) -> Incident:
    """Return the incident with an id, or with a finding of that id; the `i` may be left out."""
    name = name.removeprefix(PREFIX)
    key = f"i{name}" if name.isdecimal() else name.lower()
    if found := next((incident for incident in incidents if key in (incident.id, *incident.findings)), None):
        return found
    ids = sorted((incident.id for incident in incidents), key=lambda known: (len(known), known))
    known = f"{ids[0]} to {ids[-1]}" if ids[1:] else f"only {ids[0]}" if ids else "none"
    if key.startswith("f") and key[1:].isdecimal():
        name = f"with a finding {name}"
    raise PcmklogError(f"There is no incident {name or 'without an id'}: the bundle has {known}.")


def names_incident(moment: str) -> bool:
    """Return whether what was typed for a time is an incident, and nothing more."""
    return moment.startswith(PREFIX) or INCIDENT_ID.fullmatch(moment) is not None


def has_clock_time(moment: str) -> bool:
    """Return whether what was typed for a time has a date or a time of day, unlike `i1`, `f3` or `-2h`."""
    return CLOCK_TIME.search(moment) is not None


def get_wanted_incident(wanted: Wanted | None) -> str | None:
    """Return the name of the incident, if the wanted time range is that and nothing more."""
    if wanted is None or wanted.since or wanted.until or wanted.within:
        return None
    return wanted.around if wanted.around and names_incident(wanted.around) else None


def mentions_incident(text: str) -> bool:
    """Return whether the incidents may be needed to understand a time or a name."""
    return PREFIX in text or INCIDENT_ID.search(text) is not None


def means_incident(store: Store, incidents: Sequence[Incident], word: str) -> bool:
    """Return whether a word in the place of a name is an incident; a node or resource of that name wins."""
    if word.startswith(PREFIX):
        return True
    if not INCIDENT_ID.fullmatch(word) or any(row.name == word for row in store.rows(NAMES)):
        return False
    return len(word) <= MAX_GUESSED_CHARS or any(incident.id == word.lower() for incident in incidents)


def choose_moment(*moments: str | None) -> str | None:
    """Return the one time or incident that was given, if any; raise PcmklogError for several."""
    given = [*filter(None, moments)]
    if len(given) > 1:
        raise PcmklogError(f"Give one time or incident, not {' and '.join(given)}.")
    return given[0] if given else None


def date_incident(incident: Incident) -> tuple[float, float]:
    """Return when an incident began, and when it was recovered or last showed; raise PcmklogError without a time."""
    if incident.began is None:
        raise PcmklogError(f"Incident {incident.id} has no time: it applies to the whole bundle.")
    return incident.began, max(at for at in (incident.began, incident.ended, incident.recovered) if at is not None)
