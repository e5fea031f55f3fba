"""Word the downtime in a table of incidents, and the total of each service, which is the sum of its rows."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

from pcmklog.common.windows import GROUP_STOP_S
from pcmklog.database.rows import group_rows
from pcmklog.incidents.impact.stops import (
    Occasion,
    ServiceOutage,
    Stops,
    group_for_totals,
    list_incident_outages,
    list_other_outages,
)
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.lengths import spell_outage, spell_total
from pcmklog.report.narrative.outages import describe_orderly
from pcmklog.report.narrative.prose import be, compose, join_sentences, list_prose, say
from pcmklog.report.narrative.types import InterruptionRow, Prose
from pcmklog.state.resources.tables import Outage
from pcmklog.words import format_iso, times

MAX_SERVICES = 4  # that get a sentence with their total
MAX_ROWS = 40  # more interruptions are folded, and get a table of their own
OCCASIONS: Mapping[Occasion, str] = {"planned": "During planned work", "other": "In other orderly stops"}


def summarize_downtime(case: IncidentContext) -> Prose:
    """Return the services that were down in an incident with their durations, for a table of incidents."""
    return _list_durations([claim.outage for claim in case.report.outages], case.is_still_down)


def _list_durations(outages: Sequence[Outage], is_still_down: Callable[[Outage], bool]) -> Prose:
    phrases = []
    for (name, is_partial), rows in group_rows(outages, "service", "is_partial").items():
        remarks: list[Prose] = []
        if is_partial:
            remarks.append(compose("on `<nodes>`", nodes=[row.source for row in rows]))
        elif len(members := {row.resource for row in rows}) == 1 and name not in members:
            remarks.append(compose("only `<member>`", member=rows[0].resource))
        if length := _spell_length(rows, is_still_down):
            remarks.append([length])
        details = list_prose(remarks, last=", ")
        phrases.append(compose("`<name>` (<details>)" if details else "`<name>`", name=name, details=details))
    return list_prose(phrases)


def _spell_length(rows: Sequence[Outage], is_still_down: Callable[[Outage], bool]) -> str:
    if any(map(is_still_down, rows)):
        return "until the end of the logs"
    if any(row.ended is None for row in rows):
        return "until it was removed" if all(row.ended or row.is_removed for row in rows) else "no recovery logged"
    return f"{times(len(rows))}, {spell_total(rows)}".rstrip(", ") if rows[1:] else spell_outage(rows[0])


def summarize_incidents(cases: Sequence[IncidentContext], limit: int | None = MAX_SERVICES) -> Prose:
    """Return how often and for how long each service was down in several incidents, those that are still down first.

    The services beyond the `limit` are only named.
    """
    services = group_for_totals(list_incident_outages(case.report for case in cases), "unplanned")
    down = {claim.outage.service for case in cases for claim in case.report.outages if case.is_still_down(claim.outage)}
    return join_sentences(_describe_totals(services, down, limit or len(services)))


def summarize_other_outages(stops: Sequence[Stops]) -> Prose:
    """Return the separate totals of planned work, and of the other stops that belong to no incident."""
    rows = [row for cluster in stops for row in list_other_outages(cluster)]
    sentences = []
    for occasion, opening in OCCASIONS.items():
        services = group_for_totals(rows, occasion)
        clauses = [_count_outages(name, own) for name, own in [*services.items()][:MAX_SERVICES]]
        if others := [*services][MAX_SERVICES:]:
            clauses.append(compose("`<names>` <was> affected too", names=others, was=be(others)))
        if clauses:
            sentences.append(say(f"{opening}, <totals>", totals=list_prose(clauses, last=", and ")))
    return join_sentences(sentences)


def _count_outages(name: str, rows: Sequence[Outage]) -> Prose:
    return compose(f"`<name>` was down {times(len(rows))}{_spell_sum(rows)}", name=name)


def _spell_sum(rows: Sequence[Outage]) -> str:
    total = spell_total(rows)
    return f", for {total}{' in total' if rows[1:] else ''}" if total else ""


def _describe_totals(services: Mapping[str, Sequence[Outage]], down: Collection[str], limit: int) -> Iterator[Prose]:
    names = sorted(services, key=lambda name: (name not in down, -len(services[name])))
    for name in names[:limit]:
        rows = services[name]
        kind = "resource group" if any(row.parent for row in rows) else "resource"
        template = f"{kind} `<name>` was down {times(len(rows))}"
        if name in down:
            template += ", the last time until the end of the logs" if rows[1:] else ", until the end of the logs"
        else:
            template += _spell_sum(rows)
        yield say(template, name=name)
    if others := names[limit:]:
        yield say("`<names>` <was> affected too", names=others, was=be(others))


def list_interruption_rows(stops: Sequence[Stops]) -> list[InterruptionRow]:
    """Return the outages that belong to no incident as rows for the table of incidents; none if there are too many."""
    found = [(cluster.store, row) for cluster in stops for row in list_other_outages(cluster)]
    if len(found) > MAX_ROWS:
        return []
    groups: list[tuple[Prose, list[ServiceOutage]]] = []
    for store, row in sorted(found, key=lambda pair: pair[1].outage.began):
        reason = describe_orderly(store, row.outage, row.order)
        if groups and groups[-1][0] == reason and _are_together(groups[-1][1][0], row):
            groups[-1][1].append(row)
        else:
            groups.append((reason, [row]))
    return [
        {
            "at": format_iso(rows[0].outage.began) or "",
            "is_planned": rows[0].occasion == "planned",
            "downtime": _list_durations([row.outage for row in rows], lambda _outage: False),
            "reason": reason,
        }
        for reason, rows in groups
    ]


def _are_together(first: ServiceOutage, later: ServiceOutage) -> bool:
    return first.occasion == later.occasion and later.outage.began - first.outage.began <= GROUP_STOP_S
