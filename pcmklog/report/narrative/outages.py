"""Write the table of outages, in which each outage has its own reason."""

from collections import Counter
from collections.abc import Iterator, Sequence
from math import inf
from operator import attrgetter

from pcmklog.common.times import are_near, require_time
from pcmklog.common.windows import FAILBACK_S, OPERATION_S, REACTION_S
from pcmklog.database.rows import coalesce
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.observed import CommandRun, ConfigurationChanged, NoPlace, ServiceDown
from pcmklog.incidents.findings.tables import load_finding_roles
from pcmklog.incidents.impact.stops import Stops
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.claims import name_claim, word_act
from pcmklog.report.narrative.clauses.outages import group_alike, is_role_within_group
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.lengths import (
    count_seconds,
    has_exact_begin,
    measure_outage,
    spell_duration,
    spell_outage,
    spell_range,
)
from pcmklog.report.narrative.outage_sentences import name_services, spell_begin
from pcmklog.report.narrative.prose import be, compose, join_sentences, list_names, make_sentence, say
from pcmklog.report.narrative.types import OutageLine, Prose
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.planned import Order
from pcmklog.state.resources.outage_reasons import find_return_before, was_asked_for
from pcmklog.state.resources.service_outages import merge_outages, name_outage
from pcmklog.state.resources.tables import MOVES, NO_WRITES, Outage
from pcmklog.state.resources.waits import is_stop_unfinished
from pcmklog.store import Store
from pcmklog.words import clock, times

MAX_ROWS = 40
SECOND_COPY = "RSC806"  # a resource was active on several nodes
NODE_EVENTS = {"paused": "was paused", "node lost": "dropped out of the cluster"}
ORDERLY_CAUSES = ("stopped", "removed")
REASONS = {
    "no quorum": "Pacemaker stopped the service because `<node>` had lost quorum",
    "failed": "The service failed on `<node>`",
    "recovery": "Pacemaker stopped the service on `<node>` as part of a recovery",
}
"""The sentence for a cause of an outage, where no failure or event of its node explains it.  There is no default."""


def list_outage_lines(case: IncidentContext) -> list[OutageLine]:
    """Return a row for each outage of an incident, in order of time; services with the same course share one."""
    groups = sorted(group_alike(case.report.outages), key=lambda claims: claims[0].outage.began)
    lines: list[OutageLine] = [
        {
            "service": _name_rows([claim.outage for claim in claims]),
            "times": [spell_begin(claims[0].outage).removeprefix("at ")],
            "duration": _spell_length(case, claims[0]),
            "reason": _find_reason(case, claims),
        }
        for claims in groups
    ]
    return lines if len(lines) <= MAX_ROWS else _merge_lines(lines)


def _merge_lines(lines: Sequence[OutageLine]) -> list[OutageLine]:
    """Return one row for each service and reason, for an incident with very many outages."""
    alike: dict[str, list[OutageLine]] = {}
    for line in lines:
        alike.setdefault(repr((line["service"], line["reason"])), []).append(line)
    merged = []
    for first, *others in alike.values():
        times = [time for line in (first, *others) for time in line["times"]]
        duration = f"the last one: {others[-1]['duration']}" if others else first["duration"]
        merged.append(first | {"times": times, "duration": duration})
    return merged


def _name_rows(rows: Sequence[Outage]) -> Prose:
    names = list_names((row.resource for row in rows), MAX_ROWS)
    if rows[0].is_partial:
        return compose("<names> on `<node>`", names=names, node=rows[0].source)
    return compose("<names> (promoted role)", names=names) if rows[0].role == "promoted" else names


def _spell_length(case: IncidentContext, claim: ServiceDown) -> str:
    row = claim.outage
    if row.ended is not None:
        return spell_outage(row) or f"until {clock(row.ended)}"
    if row.is_removed:
        return "until it was removed"
    if not case.is_still_down(row):
        return "no recovery logged"
    seconds = count_seconds(row.latest, case.logs_end) if case.logs_end else 0
    return f"until the end of the logs ({spell_duration(seconds)})" if seconds >= 1 else "until the end of the logs"


def _find_reason(case: IncidentContext, claims: Sequence[ServiceDown]) -> Prose:
    """Return why some services went down."""
    row = claims[0].outage
    if row.reason == "failback":
        return describe_orderly(case.store, row, None)
    failures = _word_failures(list_failures(case, claims)[:2])
    if occasion := _explain_loss(row) or (_explain_stop(case, row) if row.cause == "stopped" else []):
        is_later = row.cause == "node lost" and bool(row.members) and row.members[0].cause != row.cause
        return join_sentences([*failures, occasion] if is_later else [occasion, *failures[:1]])
    if failures:
        return join_sentences(failures)
    if row.cause in ORDERLY_CAUSES:
        return describe_orderly(case.store, row, _find_order(case, row))
    return say(REASONS[row.cause], node=row.source) if row.cause in REASONS else []


def _word_failures(failures: Sequence[Finding]) -> list[Prose]:
    """Return a sentence for each failure, or a single one if they differ only in their node."""
    sentences = [make_sentence(findings.name_event(finding)) for finding in failures]
    clauses = [findings.name_event(finding, has_node=False) for finding in failures]
    nodes = [finding.node for finding in failures if finding.node]
    if len(nodes) == 2 and clauses[0] == clauses[1] and sentences[0] != sentences[1]:
        return [say("<event> on `<nodes>`", event=clauses[0], nodes=nodes)]
    return sentences


def _find_order(case: IncidentContext, row: Outage) -> AnyClaim | None:
    """Return the command or change that triggered the incident, if it came just before an outage."""
    acts = (claim for claim in case.report.trigger if isinstance(claim, CommandRun | ConfigurationChanged))
    before = (claim for claim in acts if -1 <= row.began - coalesce(claim.at, inf) <= FAILBACK_S)
    return next((claim for claim in before if not has_fault_between(case, require_time(claim.at), row.began)), None)


def has_fault_between(case: IncidentContext, since: float, until: float) -> bool:
    """Return whether something else happened between a trigger and a stop, such as a loss of quorum."""
    faults = (one for one in case.report.findings if one.code in load_finding_roles()["milestones"])
    return any(
        finding.at is not None and since < finding.at <= until + 1 and not finding.operation for finding in faults
    )


def _explain_loss(row: Outage) -> Prose:
    """Return what happened to the node of a service, if that is why the service was down."""
    if row.cause == NO_WRITES:
        why = "waited for its secondary" if row.sign == "secondary lost" else "could not store its data"
        return say("The primary on `<node>` <why>", node=row.source, why=why)
    if is_stop_unfinished(row.members[0] if row.members else row):
        return say("Pacemaker began to stop the service on `<node>`, and the stop did not finish", node=row.source)
    what = "was fenced" if row.sign == "fencing" else NODE_EVENTS.get(row.cause)
    lost = next((member for member in row.members if member.cause == row.cause), row)
    if what and lost.source != row.source:  # a part of the service had already moved on
        return say("`<node>` <what> before the service had recovered", node=lost.source, what=what)
    return say("`<node>` <what> while the service was running there", node=row.source, what=what) if what else []


def list_failures(case: IncidentContext, claims: Sequence[ServiceDown]) -> list[Finding]:
    """Return the failed operations of some services during their outage, in order of time."""
    row = claims[0].outage
    names = {name for claim in claims for name in claim.outage.resources}
    earlier = (one.outage.ended for one in case.report.outages if names.intersection(one.outage.resources))
    previous = max((ended for ended in earlier if ended and ended <= row.began), default=-inf)
    since, until = max(row.began - OPERATION_S, previous - 1), coalesce(row.ended, inf)
    failed = [finding for finding in case.report.findings if finding.operation and finding.severity != "info"]
    during = [one for one in failed if one.at and one.at <= until and since <= max(one.at, coalesce(one.until, -inf))]
    own = [finding for finding in during if names.intersection(map(strip_instance, finding.resources))]
    near = [finding for finding in during if abs(coalesce(finding.at, inf) - row.began) <= FAILBACK_S]
    return sorted(own or (near if row.reason == "failure" and row.cause != "node lost" else ()), key=attrgetter("at"))


def _explain_stop(case: IncidentContext, row: Outage) -> Prose:
    """Return why Pacemaker stopped a service that had not failed, if the incident shows that."""
    for loss in case.select_findings(load_graph().quorum_losses):
        is_near = -REACTION_S <= row.began - coalesce(loss.at, inf) <= FAILBACK_S
        if is_near and row.source in (loss.node, *loss.nodes) and loss.variant != "policy-ignore":
            return say("Pacemaker stopped the service because `<node>` had lost quorum", node=row.source)
    if copies := [one for one in case.select_findings([SECOND_COPY]) if are_near(row.began, one.at, REACTION_S)]:
        return say("Pacemaker stopped the service because <event>", event=findings.name_event(copies[0]))
    if row.reason in MOVES:
        return []
    if find_shutdown(case.store, row.source, row.began):
        return say("The service was stopped because Pacemaker was shutting down on `<node>`", node=row.source)
    barriers = [claim for claim in case.report.select_graded("cause") if isinstance(claim, NoPlace)]
    if barriers and row.reason == "stop":
        return make_sentence(name_claim(barriers[0]))
    return []


def follows_return(store: Store, row: Outage, target: str | None) -> bool:
    """Return whether nothing but the return of a node explains why a service was moved to it."""
    if target is None or find_return_before(store, target, row.began) is None:
        return False
    return not was_asked_for(store, row.source, row.began, row.began)


def began_with_failback(case: IncidentContext) -> bool:
    """Return whether the outage began with an orderly stop for a move to a node that had just rejoined the cluster."""
    return find_failback_target(case) is not None


def find_failback_target(case: IncidentContext) -> str | None:
    """Return the node that had just rejoined the cluster, if the outage began with a move to that node."""
    for row in (claim.outage for claim in case.main_outages[:1]):
        starts = (one.node for one in list_failures(case, case.main_outages[:1]) if one.operation == "start")
        target = next(starts, row.destination if row.reason in MOVES else None)
        if row.sign == "operation" and row.stopped is not None and target != row.source:
            return target if follows_return(case.store, row, target) else None
    return None


def describe_orderly(store: Store, row: Outage, order: Order | AnyClaim | None, *, is_plural: bool = False) -> Prose:
    """Return why a service was stopped or moved in an orderly way, or several services with the same course."""
    subject, was = ("The services", "were") if is_plural else ("The service", "was")
    values = {"source": row.source, "node": row.destination or ""}
    is_move = row.reason != "stop" and row.destination not in (None, row.source)
    if row.cause == "removed" or row.is_removed:
        return [f"{subject} {was} removed from the configuration."]
    if find_shutdown(store, row.source, row.began):
        verb = "moved" if is_move else "stopped"
        return say(f"{subject} <verb> because Pacemaker was shutting down on `<source>`", values, verb=verb)
    if is_move and (row.reason == "failback" or (order is None and follows_return(store, row, row.destination))):
        return say(f"{subject} moved back to `<node>` after that node had rejoined the cluster", values)
    what = f"{subject} moved to `<node>`" if is_move else f"{subject} {was} stopped on `<source>`"
    is_typed = isinstance(order, Activity) and order.kind == "command" and not order.is_equivalent
    if is_typed or isinstance(order, CommandRun | ConfigurationChanged):
        return say(f"{what} after <act>", values, act=word_act(order))
    if isinstance(order, Change):
        return say(f"{what} after a change of the configuration", values)
    return say(f"{what} in an orderly way", values)


def list_interruptions(stops: Sequence[Stops]) -> tuple[list[OutageLine], Prose]:
    """Return the outages that belong to no incident as rows, one for each service and reason, and their summary."""
    alike: dict[str, tuple[Prose, list[Outage]]] = {}
    plurals: dict[str, Prose] = {}
    for store, row, order in sorted(_list_stopped(stops), key=lambda found: found[1].began):
        reason = describe_orderly(store, row, order)
        plurals[repr(reason)] = describe_orderly(store, row, order, is_plural=True)
        named = row._replace(resource=name_outage(store, row)) if row.parent else row
        alike.setdefault(repr((named.resource, row.role, row.ended is None, reason)), (reason, []))[1].append(named)
    shared: dict[str, tuple[OutageLine, list[Outage]]] = {}
    for reason, rows in alike.values():
        duration = _spell_lengths(rows) + (" each" if rows[1:] and rows[0].ended else "")
        line = OutageLine(service=[], times=[clock(row.began) for row in rows], duration=duration, reason=reason)
        shared.setdefault(repr((line, rows[0].role)), (line, []))[1].append(rows[0])
    every = [row for _, rows in alike.values() for row in rows]
    lines = [_complete_line(line, rows, plurals[repr(line["reason"])]) for line, rows in shared.values()]
    return lines, join_sentences([_summarize_lasting(every), _summarize_finished(every)])


def _complete_line(line: OutageLine, rows: Sequence[Outage], plural_reason: Prose) -> OutageLine:
    """Return a row with its services, and with its sentence if it stands for one interruption."""
    line = line.copy()
    line["service"] = _name_rows(rows)
    if len({row.resource for row in rows}) > 1:
        line["reason"] = plural_reason
    if line["times"][1:]:
        return line
    row, was = rows[0], be([*{row.resource for row in rows}])
    template = "<service> went down <begin>, and the logs do not show a later start"
    if row.is_removed and row.ended is None:
        template = "<service> went down <begin>"
    elif row.ended is not None:
        period = "from <began> to <ended>" if has_exact_begin(row) and row.is_end_seen else "until <ended>"
        period = "at <began>" if int(row.began) == int(row.ended) else period
        template = f"<service> {was} down for <length>, {period}"
    values = {"begin": spell_begin(row), "began": clock(row.began), "ended": clock(row.ended)}
    line["sentence"] = say(template, values, service=line["service"], length=line["duration"])
    return line


def _summarize_lasting(rows: Sequence[Outage]) -> Prose:
    lasting = [row for row in rows if row.ended is None and not row.is_removed]
    if not lasting:
        return []
    first, last = clock(lasting[0].began), clock(lasting[-1].began)
    when = f"at {first}" if first == last else f"between {first} and {last}"
    template = "<services> <was> stopped in an orderly way <when>, and the logs do not show a later start"
    return say(template, services=name_services(lasting), was=be([*{row.resource for row in lasting}]), when=when)


def _summarize_finished(rows: Sequence[Outage]) -> Prose:
    over = [row for row in rows if row.ended is not None]
    if not over:
        return []
    kind = "move" if all(row.reason in MOVES for row in over) else "stop"
    counts = {*Counter(row.resource for row in over).values()}
    often = times(max(counts)) if len(counts) == 1 else f"{times(len(over))} in total"
    values = {"names": [row.resource for row in over], "length": _spell_lengths(over), "times": often}
    if not over[1:]:
        return say(f"An orderly {kind} also interrupted `<names>` for <length>", values)
    subject = "orderly moves" if kind == "move" else "orderly stops or moves"
    return say(f"{subject} also interrupted `<names>` <times>, for <length> each", values)


def _list_stopped(stops: Sequence[Stops]) -> Iterator[tuple[Store, Outage, Order | None]]:
    for own in stops:
        for stop in (*own.planned, *own.others):
            rows = merge_outages(stop.outages)
            separate = (row for row in rows if not any(is_role_within_group(row, other) for other in rows))
            yield from ((own.store, row, stop.order) for row in separate)
        yield from ((own.store, row, None) for rows in own.older for row in merge_outages(rows))


def _spell_lengths(rows: Sequence[Outage]) -> str:
    if rows[0].is_removed and rows[0].ended is None:
        return "until it was removed"
    if rows[0].ended is None:
        return "no later start logged"
    bounds = [*map(measure_outage, rows)]
    longest = [most for _, most in bounds if most is not None]
    length = spell_range(min(least for least, _ in bounds), max(longest) if len(longest) == len(rows) else None)
    return length or "unknown length"
