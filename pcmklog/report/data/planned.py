"""The stops that are no incident in sentences, for the keys `planned` and `other_stops` of the post-mortem."""

from collections.abc import Iterator, Sequence

from pcmklog.common.windows import FAILBACK_S, REACTION_S
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import ServiceDown
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.incidents.impact.stops import Stops, ToldWork, _find_work
from pcmklog.report.data.lines.applications import LEFT_OUT, LineFilter
from pcmklog.report.data.planned_work import write_work_entry
from pcmklog.report.data.postmortem.types import Entry, WorkEntry, make_entry
from pcmklog.report.narrative.lengths import count_seconds, has_exact_begin, spell_duration
from pcmklog.report.narrative.outage_sentences import describe_outage
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.nodes.absences import find_absence, read_absences
from pcmklog.state.nodes.restarts import Restart
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.planned import Order
from pcmklog.state.procedures.model import WorkStep
from pcmklog.state.resources.blocked import list_holds
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import MOVES
from pcmklog.state.unexplained import Stop
from pcmklog.store import Row, Store
from pcmklog.words import clock, format_iso, join_first, listing, times

MAX_SERVICES = 3  # that have a sentence of their own in an entry
MAX_EDITS = 2


def describe_work(stops: Stops, may_quote: LineFilter) -> list[WorkEntry]:
    """Return the key `planned_work`."""
    return [write_work_entry(stops.store, told, may_quote) for told in stops.work]


def describe_planned(stops: Stops, may_quote: LineFilter) -> list[Entry]:
    """Return the key `planned`."""
    return _write_entries(stops.store, stops.planned, stops.work, may_quote)


def describe_others(stops: Stops, may_quote: LineFilter) -> list[Entry]:
    """Return the key `other_stops`."""
    entries = _write_entries(stops.store, stops.others, stops.work, may_quote)
    if older := stops.older:
        text = f"Earlier, a service was stopped {times(len(older))}. The SQL view `outages` lists each stop."
        entries.insert(0, make_entry(text, at=format_iso(older[0][0].began), basis="logged"))
    return entries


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
        return describe_outage(ServiceDown(outage=row, **cite("logged", row.began_proof)))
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
