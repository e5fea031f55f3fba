"""Say which services were down, when and for how long, no more precisely than the logs show it.

An example is "Resource `web` was down for 12 s, from 10:00:03 to 10:00:15".  An outage is "open" if the logs do not
show its end.  A clone's outage `is_partial` if instances may have run on other nodes without appearing in the logs.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from pcmklog.common.times import find_latest
from pcmklog.incidents.claims.observed import (
    ServiceDown,
)
from pcmklog.report.narrative.clauses.outages import group_alike
from pcmklog.report.narrative.lengths import has_exact_begin, spell_outage
from pcmklog.report.narrative.prose import (
    compose,
    date,
    join_sentences,
    list_prose,
    say,
    spell,
)
from pcmklog.report.narrative.types import Prose
from pcmklog.state.resources.service_outages import was_cut_off
from pcmklog.state.resources.tables import IN_PLACE, NO_WRITES, Outage
from pcmklog.words import clock, day, display_zone, is_other_day


def name_services(rows: Sequence[Outage]) -> Prose:
    """Return services with their kind, for their first mention."""
    names = [*dict.fromkeys(row.resource for row in rows)]
    are_groups = all(row.resource == row.parent and len(row.resources) > 1 for row in rows)
    kind = "resource group" if are_groups else "resource"
    return compose(f"{kind}{'s' if len(names) > 1 else ''} `<names>`", names=names)


def name_condition(claim: ServiceDown, *, is_plural: bool = False) -> str:
    """Return the predicate for a service during its outage, such as "was down"."""
    row, was = claim.outage, "were" if is_plural else "was"
    if claim.may_have_run or row.sign == "silence":
        return "may have been down"
    if row.cause == NO_WRITES:
        return "could not complete writes"
    if row.role == "promoted":
        return "had no promoted instance"
    return f"{was} unresponsive" if row.cause == "paused" else f"{was} down"


class OpenEnd(NamedTuple):
    """What an incident shows about an outage that has no end in the logs."""

    is_still_down: bool
    time_to_end: str  # the words that follow "the end of the logs"
    ran_while_cut_off: bool


class Dating:
    """The day and the time zone, which only the first sentence of a paragraph has."""

    def __init__(self, at: float, *, is_first: bool) -> None:
        self.day = date(f" on {day(at)}") if is_first and not is_other_day(at) else []
        self.zone = date(f" {display_zone().name}") if is_first else []


def word_outages(claims: Sequence[ServiceDown], dating: Dating, end: OpenEnd | None = None) -> Prose:
    """Return the sentences on services that went down and came back together."""
    rows = [claim.outage for claim in claims]
    claim, row = claims[0], rows[0]
    is_plural = len({row.resource for row in rows}) > 1
    subject = name_services(rows)
    if row.ended is None:
        began_in_different_seconds = len({int(row.began) for row in rows}) > 1
        if began_in_different_seconds:  # an assumed time is written as "at about"
            claim = replace(claim, outage=row._replace(basis="assumed"))
        return _describe_open_outage(claim, subject, dating, end, is_plural=is_plural)
    if len(group_alike(claims)) > 1:
        return _describe_staggered(claims, dating)
    length = spell_outage(row)
    condition = name_condition(claim, is_plural=is_plural)
    place = " on `<node>`" if row.is_partial else ""
    template = f"<subject> {condition}{place}{' for <length>' if length else ''}<day>"
    if has_exact_begin(row) and row.is_end_seen:
        template += " at <began><zone>" if int(row.began) == int(row.ended) else ", from <began> to <ended><zone>"
    else:
        template += ", until <ended><zone>" if row.is_end_seen else ", until <ended><zone> at the latest"
    values = {"length": length, "began": clock(row.began), "ended": clock(row.ended), "node": row.source}
    sentence = say(template, values, subject=subject, day=dating.day, zone=dating.zone)
    return join_sentences([sentence, *_qualify_outage(claim)])


def _describe_staggered(claims: Sequence[ServiceDown], dating: Dating) -> Prose:
    """Return one sentence on services whose outages are over, and began and ended a moment apart."""
    rows = [claim.outage for claim in claims]
    by_length: dict[str, list[Outage]] = {}
    for row in rows:
        by_length.setdefault(spell_outage(row), []).append(row)
    (length, first), *others = by_length.items()
    condition = name_condition(claims[0], is_plural=len(first) > 1)
    clauses = [compose(f"<services> {condition} for <length>", services=name_services(first), length=length)]
    clauses += (compose("<services> for <length>", services=name_services(same), length=text) for text, same in others)
    period = "between <began> and <ended>" if has_exact_begin(rows[0]) else "until <ended>"
    values = {"began": clock(min(row.began for row in rows)), "ended": clock(find_latest(*(row.ended for row in rows)))}
    return say(f"<outages><day>, {period}<zone>", values, outages=list_prose(clauses), day=dating.day, zone=dating.zone)


def _describe_open_outage(
    claim: ServiceDown, subject: Prose, dating: Dating, end: OpenEnd | None, *, is_plural: bool
) -> Prose:
    row, was = claim.outage, "were" if is_plural else "was"
    verb, state = "went down", f"{was} still down"
    if claim.may_have_run:
        verb, state = "may have gone down", f"{was} still blocked"
    elif row.cause == NO_WRITES:
        verb, state = "stopped completing writes", "had not recovered"
    elif row.role == "promoted":
        verb, state = "stopped running in the promoted role", f"{was} still not promoted"
    template = f"<subject> {verb}{' on `<node>`' if row.is_partial else ''}<day> <begin><zone>"
    if row.is_removed:
        template += f" and {was} removed from the configuration"
    elif claim.status:
        template += f'. The status output reports "{claim.status}"'
    elif row.unseen_on:
        template += ". The logs do not show whether another node took over"
    elif end is None:  # without an incident, the stop may have been intended, so nothing has to "recover"
        template += f". The logs do not show a later {'promotion' if row.role == 'promoted' else 'start'}"
    elif end.is_still_down and not row.is_partial:
        template += f" and {state} at the end of the logs{end.time_to_end}"
    else:
        template += ", and the logs do not show a recovery"
    # If the node of the service was cut off before, the consequences of the incident add that earlier time.
    begin = f"at about {clock(row.began)}" if end and end.ran_while_cut_off else spell_begin(row)
    values = {"begin": begin, "node": row.source}
    sentence = say(template, values, subject=subject, day=dating.day, zone=dating.zone)
    return join_sentences([sentence, *_qualify_outage(claim)])


def spell_begin(row: Outage) -> str:
    """Return when a service went down, no more precisely than the logs show it."""
    if row.earliest is None:
        return f"no later than {clock(row.latest)}"
    if has_exact_begin(row):
        return f"at {clock(row.began)}" if row.basis == "seen" else f"at about {clock(row.began)}"
    return f"between {clock(row.earliest)} and {clock(row.latest)}"


def _qualify_outage(claim: ServiceDown) -> Iterator[Prose]:
    row = claim.outage
    if claim.may_have_run:
        yield say("The stop failed, so the service may have kept running on `<node>`", node=row.source)
    elif row.is_partial:
        yield ["Other instances may have been running."]
    elif claim.is_only_started and row.target:
        yield say("The service was started on `<node>`, but clients may not have reached it there", node=row.target)


def describe_outage(claim: ServiceDown) -> str:
    """Return the plain sentences on one outage, for a reader who sees neither its cause nor its timeline."""
    row = claim.outage
    opening = word_outages([claim], Dating(row.began, is_first=False))
    return spell(join_sentences([opening, *_describe_circumstances(row), _describe_return(claim)]))


def _describe_circumstances(row: Outage) -> Iterator[Prose]:
    if row.cause == "paused" and row.sign == "silence":
        yield say("Corosync on `<node>` was paused, and that node wrote no log lines", node=row.source)
    elif row.cause == "paused":
        yield say("Node `<node>` was paused", node=row.source)
    elif row.cause == NO_WRITES:
        reason = "waited for its secondary" if row.sign == "secondary lost" else "could not store its data"
        yield say(f"The primary on `<node>` {reason}", node=row.source)
    elif was_cut_off(row):
        template = "The service may have been unreachable since <time>, when `<node>` was cut off"
        yield say(template, time=clock(row.earliest), node=row.source)
    elif row.ended is not None and not has_exact_begin(row):
        yield say(f"The outage began {spell_begin(row)}")
        # Only a fencing operation or a boot proves that a silent node has stopped its services.
        if row.sign == "no response" and row.fenced is None and row.latest == row.noticed:
            yield say("If `<node>` kept running, the service may not have been down at all", node=row.source)


def _describe_return(claim: ServiceDown) -> Prose:
    row = claim.outage
    if row.ended is None or claim.is_only_started:
        return []
    if row.is_removed:
        return ["The service was then removed from the configuration."]
    is_in_place = row.target == row.source and (row.is_partial or row.cause in IN_PLACE)
    return say("The service then ran on `<node>`", node=row.target) if row.target and not is_in_place else []
