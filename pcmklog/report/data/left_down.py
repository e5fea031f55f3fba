"""The sentences on services that are down in the end, with which every view of a report opens."""

from collections.abc import Iterator, Mapping, Sequence

from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report.data.postmortem.types import Entry, make_entry
from pcmklog.report.narrative.clauses.outages import MAX_NODES
from pcmklog.state.resources.left_down import DownService, Fate
from pcmklog.words import list_first, natural

MAX_LISTED = 8
SENTENCES: Mapping[Fate, str] = {
    "down": "{names} {was} still down at the end of these logs.",
    "unpromoted": "{names} had no promoted instance at the end of these logs.",
    "stopped": "{names} {was} stopped cleanly, and not started again in these logs.",
    "removed": "{names} {was} stopped and removed from the configuration.",
    "unseen": "{names} stopped, and these logs show no later start.",
}


def describe_down_services(services: Sequence[DownService], reports: Sequence[IncidentReport]) -> Iterator[Entry]:
    """Yield a sentence for each fate, without the services that the first incident opens with."""
    claims = (claim for report in reports[:1] for claim in report.main_outages if not claim.is_earlier)
    first = [claim.outage for claim in claims if claim.outage.ended is None]
    told = (
        {name for row in first for name in row.resources}
        if len({row.resource for row in first}) <= MAX_NODES
        else set()
    )
    harmed = {row.resource for report in reports for row in report.incident.outages if row.ended is None}
    by_fate: dict[Fate, list[str]] = {fate: [] for fate in SENTENCES}
    for name, resources, fate in services:
        if told.isdisjoint(resources):
            by_fate["down" if fate == "stopped" and harmed.intersection(resources) else fate].append(name)
    for fate, names in by_fate.items():
        if names:
            listed = list_first(sorted(names, key=natural), MAX_LISTED)
            yield make_entry(SENTENCES[fate].format(names=listed, was="were" if names[1:] else "was"))
