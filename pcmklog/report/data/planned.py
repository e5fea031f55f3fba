"""The stops that are no incident in sentences, for the keys `planned` and `other_stops` of the post-mortem."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import FAILBACK_S
from pcmklog.database.near import has_time_between
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.window import Window
from pcmklog.incidents.wording.outages import describe_outage
from pcmklog.report.data.lines.applications import LEFT_OUT, LineFilter
from pcmklog.report.data.planned_work import ToldWork, select_work, write_work_entry
from pcmklog.report.narrative.keys.types import Entry, WorkEntry, make_entry
from pcmklog.report.narrative.lengths import count_seconds, has_exact_begin, spell_duration
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.nodes.absences import find_absence, read_absences
from pcmklog.state.nodes.restarts import Restart
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.planned import MAX_EXAMINED, Interruption, Order, find_planned, list_interrupted
from pcmklog.state.procedures.model import WorkStep
from pcmklog.state.resources.blocked import list_holds
from pcmklog.state.resources.service_outages import REACTION_S, merge_outages
from pcmklog.state.resources.tables import MOVES, Outage, group_by_service, index_services
from pcmklog.state.unexplained import Stop, find_other_stops
from pcmklog.store import Row, Store
from pcmklog.words import clock, format_iso, join_first, listing, times

MAX_SERVICES = 3  # that have a sentence of their own in an entry
MAX_EDITS = 2
PROBING_S = 10.0  # after a node has rejoined, in which the cluster probes it


class Stops(NamedTuple):
    """The stops of a cluster that are in no incident; nobody has looked for the orders of the `older` ones."""

    store: Store
    planned: Sequence[Stop]
    others: Sequence[Stop]
    older: Sequence[Sequence[Outage]]
    work: Sequence[ToldWork] = ()


def find_stops(store: Store, reports: Sequence[IncidentReport] = (), window: Window | None = None) -> Stops:
    """Return the planned interruptions and the other stops: together they have each outage that no incident has.

    Work that began an incident is not planned.  Beside incidents, a node that only left is not told.
    """
    window = window or Window(-inf, inf)
    since, until, incidents = window.since, window.until, [*(one.incident for one in reports), *window.others]
    told = {row for incident in incidents for row in incident.outages}
    found = [one for one in find_planned(store, since, until) if told.isdisjoint(one.outages)]
    begins = sorted(incident.began for incident in incidents if incident.began is not None)
    planned = [*filter(None, (_select_untouched(one, begins) for one in found))]
    told.update(row for one in planned for row in one.outages)
    left = group_by_service(row for row in list_interrupted(store) if row not in told and since <= row.began <= until)
    away = {absence for one in planned for absence in one.absences}
    absences = [
        one for one in read_absences(store) if one.is_planned and one not in away and since <= one.left <= until
    ]
    others = find_other_stops(store, left[-MAX_EXAMINED:], [] if reports else absences[-MAX_EXAMINED:])
    ordered = {row: stop.order.ts for stop in found for row in stop.outages}
    ordered |= {row: stop.order.ts for stop in others if stop.order for row in stop.outages}
    work = select_work(store, reports, window, ordered)
    others = [stop._replace(order=stop.order or _find_order_in_work(stop, work)) for stop in others]
    of_work = [
        stop for stop in others if (own := _find_work(stop, work)) and own.outcome == "finished" and _is_over(stop)
    ]
    stops = sorted([*(Stop(one.order.ts, *one) for one in planned), *of_work], key=lambda stop: stop.ts)
    dated = Stops(
        store,
        [one for one in stops if window.is_about(row.resource for row in one.outages)],
        [one for one in others if one not in of_work and window.is_about(row.resource for row in one.outages)],
        [rows for rows in left[:-MAX_EXAMINED] if window.is_about(row.resource for row in rows)],
        work,
    )
    return _open_unwatched_begins(dated)


def _open_unwatched_begins(stops: Stops) -> Stops:
    """Return the stops without an earliest begin for the services that nobody had watched until they were stopped."""
    services = index_services(stops.store)
    opened = {
        row: row._replace(earliest=None, basis="assumed")
        for told in stops.work
        for row in told.outages
        if row.ended and told.work.is_unwatched_before(row, services[row.resource].parent)
    }

    def reopen(rows: Sequence[Outage]) -> tuple[Outage, ...]:
        return tuple(opened.get(row, row) for row in rows)

    return stops._replace(
        planned=[stop._replace(outages=reopen(stop.outages)) for stop in stops.planned],
        others=[stop._replace(outages=reopen(stop.outages)) for stop in stops.others],
        older=[*map(reopen, stops.older)],
        work=[told._replace(outages=reopen(told.outages)) for told in stops.work],
    )


def _is_over(stop: Stop) -> bool:
    return all((*(row.ended for row in stop.outages), *(away.rejoined for away in stop.absences)))


def _find_work(stop: Stop, work: Sequence[ToldWork]) -> ToldWork | None:
    """Return the work whose entry tells all of a stop."""
    for told in work:
        holds = told.work.select("stop", "fence")
        is_out = (any(hold.node == away.node and hold.covers(away.noticed) for hold in holds) for away in stop.absences)
        if {*stop.outages} <= {*told.outages} and all(is_out):
            return told
    return None


def _find_order_in_work(stop: Stop, work: Sequence[ToldWork]) -> Order | None:
    """Return the command for a whole procedure that was running at a stop."""
    told = _find_work(stop, work)
    commands = (mark.command for mark in (told.work.marks if told else ()))
    return next((command for command in commands if command and command.ts <= stop.ts <= (command.until or -inf)), None)


def describe_work(stops: Stops, may_quote: LineFilter) -> list[WorkEntry]:
    """Return the key `planned_work`."""
    return [write_work_entry(stops.store, told, may_quote) for told in stops.work]


def describe_planned(stops: Stops, may_quote: LineFilter) -> list[Entry]:
    """Return the key `planned`."""
    return _write_entries(stops.store, stops.planned, stops.work, may_quote)


def describe_others(stops: Stops, may_quote: LineFilter) -> list[Entry]:
    """Return the key `other_stops`."""
    return [*_count_older(stops.older), *_write_entries(stops.store, stops.others, stops.work, may_quote)]


def _count_older(stops: Sequence[Sequence[Outage]]) -> Iterator[Entry]:
    if stops:
        text = f"Earlier, a service was stopped {times(len(stops))}. The SQL view `outages` lists each stop."
        yield make_entry(text, (), at=format_iso(stops[0][0].began), basis="logged")


def _write_entries(store: Store, stops: Sequence[Stop], work: Sequence[ToldWork], may_quote: LineFilter) -> list[Entry]:
    proofs = iter(store.evidences([one.order.proof for one in stops if one.order], most=1))
    entries: list[Entry] = []
    for stop in stops:
        lines = [*map(build_evidence_row, next(proofs) if stop.order else ())]
        order = _describe_order(stop.order)
        if not all(map(may_quote, lines)):
            lines = []
            if isinstance(stop.order, Activity):  # its text repeats the line
                order = f"This was requested at {clock(stop.order.ts)}: {LEFT_OUT}."
        sentences = (*_describe_effects(stop), *_describe_occasion(store, stop), order, *_describe_holds(store, stop))
        entry = make_entry(
            " ".join(sentences),
            lines,
            at=format_iso(stop.order.ts if stop.order else stop.ts),
            basis="inferred" if stop.order else "not in the logs",
        )
        is_move = all(outage.reason in MOVES for outage in stop.outages)
        entries.append(entry | {"is_of_work": _find_work(stop, work) is not None, "is_move": is_move})
    return entries


def _select_untouched(interruption: Interruption, begins: Sequence[float]) -> Interruption | None:
    """Return what was over before an incident began: the services may be back long before the node is."""
    parts = [interruption, interruption._replace(absences=())] if interruption.outages else [interruption]
    return next((one for one in parts if not has_time_between(begins, one.order.ts, one.until + PROBING_S)), None)


def _describe_effects(interruption: Stop) -> Iterator[str]:
    merged = merge_outages(interruption.outages)
    services = [row for row in merged if not any(_is_step_of(row, other) for other in merged)]
    yield from map(_describe_interruption, services[:MAX_SERVICES])
    if more := len(services[MAX_SERVICES:]):
        yield f"{more} more {'service was' if more == 1 else 'services were'} interrupted."
    for absence in interruption.absences:
        left, back = absence.left, absence.rejoined
        if back is None:
            yield f"{absence.node} left the cluster at {clock(left)}. The logs do not show that it rejoined."
            continue
        left = left if absence.fenced is None else max(left, interruption.ts)  # its last line may be older
        how = "was out" if absence.fenced is None else "was fenced on request, and was out"
        length = spell_duration(count_seconds(left, back))
        yield f"Node {absence.node} {how} of the cluster for {length}, from {clock(left)} to {clock(back)}."


def _describe_interruption(row: Row) -> str:
    """Return the sentences on one service.  An outage with any reservation is worded like that of an incident."""
    is_orderly = row.cause == "stopped" and row.role == "started" and not (row.is_partial or row.is_removed)
    if not (is_orderly and row.ended and row.target and row.is_end_seen and has_exact_begin(row)):
        return describe_outage(row)
    length = spell_duration(count_seconds(row.began, row.ended))
    period = f"from {clock(row.began)} to {clock(row.ended)}"
    return f"Service {row.resource} was down for {length}, {period}, and then ran on {row.target}."


def _describe_occasion(store: Store, stop: Stop) -> Iterator[str]:
    """Yield what went with a stop that has no order."""
    for row in stop.outages[:1] if stop.order is None else ():
        away = find_absence(store, row.target, row.began) if row.target else None
        if find_shutdown(store, row.source, row.began):
            yield f"The cluster was being stopped on {row.source}."
        elif away and away.rejoined and 0 <= row.began - away.rejoined <= FAILBACK_S:
            yield f"{row.target} had just rejoined."
        elif gone := [left.node for left in read_absences(store) if 0 <= row.began - left.noticed <= REACTION_S]:
            yield f"{listing(gone)} had just left the cluster."


def _describe_holds(store: Store, stop: Stop) -> list[str]:
    """Return why the services waited for their node, if a setting kept them from the others."""
    reasons = (reason for row in stop.outages for reason in list_holds(store, row))
    return [f"No other node took over because {text}." for text in dict.fromkeys(reason.text for reason in reasons)]


def _is_step_of(row: Row, move: Row) -> bool:
    """Return whether a promoted role went along with a service, within the downtime of that."""
    is_along = (row.role, move.role) == ("promoted", "started") and (row.source, row.target) == (
        move.source,
        move.target,
    )
    return bool(is_along and row.ended and move.ended and move.began <= row.began and row.ended <= move.ended)


def _describe_order(order: Order | None) -> str:
    if order is None:
        return "No logged command requested this."
    if isinstance(order, WorkStep):
        return "The command is not in the logs."
    if isinstance(order, Restart):
        what = f"{order.node} was rebooted" if order.is_reboot else f"Pacemaker on {order.node} was stopped"
        return f"At {clock(order.ts)}, {what} cleanly. The command is not in the logs."
    opening = f"At {clock(order.ts)}{f' on {order.node}' if order.node else ''},"
    if isinstance(order, Activity) and order.kind == "command" and order.text.endswith(f"ran: {order.subject}"):
        action = order.text.removesuffix(f": {order.subject}")
        return f'{opening} {action} "{order.subject}".'
    if not isinstance(order, Change):
        return f"{opening} {order.text}"
    edits = join_first(order.edits, MAX_EDITS, "; ")
    return f"{opening} {order.user or 'somebody'} changed the configuration with {order.tool}: {edits}."
