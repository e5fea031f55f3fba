"""Describe what was done to the cluster outside the incidents, for three keys of the post-mortem.

- `planned_work` has an entry for each piece of *work*, which is a recognised procedure such as a rolling restart.
  A *misstep* is a deviation from that procedure.
- `planned` has the planned stops of services and nodes.
- `other_stops` has the remaining stops that belong to no incident.

The *order* of a stop is the command, configuration change or restart that requested it.  `incidents/impact/stops.py`
selects the work and the stops.  `may_quote` says whether a log line may appear in the report.
"""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import FAILBACK_S, REACTION_S
from pcmklog.database.rows import group_rows
from pcmklog.incidents.causes.suspects.missteps import list_misstep_remedies
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import ServiceDown
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.incidents.impact.downtime import list_down_meanwhile, measure_downtime
from pcmklog.incidents.impact.stops import Stops, ToldWork, _find_work
from pcmklog.incidents.steps.action import render_step
from pcmklog.model import Finding, Line
from pcmklog.report.data.lines.applications import LEFT_OUT, LineFilter
from pcmklog.report.data.postmortem.types import Entry, WorkEntry, make_entry
from pcmklog.report.narrative.clauses.planned_work import describe_misstep, describe_step, describe_steps
from pcmklog.report.narrative.lengths import count_seconds, has_exact_begin, spell_duration, spell_total
from pcmklog.report.narrative.outage_sentences import describe_outage
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.plan import Action, plan_actions
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.membership.missing_members import list_members_without_logs, list_unobserved_periods
from pcmklog.state.nodes.absences import find_absence, read_absences
from pcmklog.state.nodes.shutdown_requests import Restart
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.planned import Order, list_interrupted
from pcmklog.state.procedures.model import MAINTENANCES, STEP_REACTION_S, Work, WorkStep
from pcmklog.state.resources.blocked import list_holds
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import MOVES, Outage
from pcmklog.state.sequences.coverage import Span
from pcmklog.state.unexplained import Stop
from pcmklog.store import Row, Store
from pcmklog.words import (
    capitalize_clause,
    clock,
    format_iso,
    full_stop,
    join_first,
    list_first,
    listing,
    natural,
    times,
    told_on,
)

MAX_EDITS = 2

MODES = ("standby", *MAINTENANCES)
MAX_SERVICES = 3  # that are named in an entry
MAX_COMMANDS, MAX_COMMAND_CHARACTERS = 2, 120  # in one sentence; the steps of an entry have all commands


def describe_work(stops: Stops, may_quote: LineFilter) -> list[WorkEntry]:
    """Return the key `planned_work`."""
    return [_write_work_entry(stops.store, reported, may_quote) for reported in stops.work]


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
    proofs = iter(store.evidences([stop.order.proof for stop in stops if stop.order], most=1))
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
    """Return the sentences on one service.  Only an orderly stop with known times has the short form."""
    is_orderly = row.cause == "stopped" and row.role == "started" and not (row.is_partial or row.is_removed)
    is_fully_known = row.ended and row.target and row.is_end_seen and has_exact_begin(row)
    if not (is_orderly and is_fully_known):
        return describe_outage(ServiceDown(outage=row, **cite("logged", row.began_proof)))
    length = spell_duration(count_seconds(row.began, row.ended))
    period = f"from {clock(row.began)} to {clock(row.ended)}"
    return f"Service {row.resource} was down for {length}, {period}, and then ran on {row.target}."


def _describe_occasion(store: Store, stop: Stop) -> Iterator[str]:
    """Yield what happened to the nodes just before a stop, if no logged request explains the stop."""
    if stop.order is not None or not stop.outages:
        return
    row = stop.outages[0]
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
    """Return whether `row` is a promoted role that moved together with a service, during that service's downtime."""
    has_same_nodes = (row.source, row.target) == (move.source, move.target)
    is_along = row.role == "promoted" and move.role == "started" and has_same_nodes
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


def _write_work_entry(store: Store, reported: ToldWork, may_quote: LineFilter) -> WorkEntry:
    """Return the entry of a piece of work.  It quotes only the lines that pass `may_quote`."""
    work = reported.work
    ended = max([work.ended, *filter(None, (row.ended for row in reported.outages))])
    unobserved = _list_unobserved(store, work)
    with told_on(work.began):
        period, groups = _describe_period(work, ended), _group_steps(work)
        acts = [describe_steps(group) + _cite_commands(store, group, may_quote) for group in groups]
        record = _write_sentences(period, [*acts, *_describe_ends(work, groups)])
        cost = [*_describe_halts(work), *_describe_cost(store, reported), *map(_describe_unobserved, unobserved)]
        facts = [full_stop(capitalize_clause(describe_misstep(misstep))) for misstep in work.missteps]
        text = " ".join((record, *cost, *facts))
        brief = " ".join((_write_sentences(period, [*map(describe_steps, groups)]), *facts))
        steps = _write_steps(store, work, may_quote)
    entry: WorkEntry = {
        "procedure": work.procedure.name,
        "text": text,
        "brief": brief,
        "began": format_iso(work.began) or "",
        "ended": format_iso(ended) or "",
        "nodes": sorted({step.node for step in work.steps} - {""}, key=natural),
        "outcome": reported.outcome,
        "is_minor": reported.is_minor,
        "downtime_s": length.seconds if (length := measure_downtime(reported.list_summed())) else 0.0,
        "incidents": [incident.id for incident in reported.incidents],
        "steps": steps,
        "deviations": [*map(describe_misstep, work.missteps)],
        "actions": _advise_completion(store, work),
    }
    if unobserved:
        entry["unobserved"] = [[format_iso(since) or "", format_iso(until) or ""] for since, until in unobserved]
    return entry


def _group_steps(work: Work) -> list[list[WorkStep]]:
    """Return the steps that an entry mentions, by their kind and in order of time."""
    kinds = {*work.procedure.marks, *MODES, "disabled", "reboot", "stop"}
    if work.select("stop"):  # these steps say more, because they name the nodes
        kinds.discard("all-stopped")
    if work.select("reboot"):  # it includes the stop and the start
        kinds.discard("stop")
    groups = group_rows(work.select(*kinds), "kind").values()
    return [[*group] for group in groups if describe_steps(group)]


def _cite_commands(store: Store, steps: Sequence[WorkStep], may_quote: LineFilter) -> str:
    """Return the end of a clause with the logged commands of some steps; empty if they are unknown or many."""
    proofs = {step.command.subject: step.command.proof for step in steps if step.command}
    if not proofs or len(proofs) > MAX_COMMANDS or max(map(len, proofs)) > MAX_COMMAND_CHARACTERS:
        return ""
    lines = (line for evidence in store.evidences([*proofs.values()], most=1) for line in evidence)
    if not all(may_quote(build_evidence_row(line)) for line in lines):
        return ""
    return f" after {listing(f'"{command}"' for command in proofs)}"


def _describe_ends(work: Work, groups: Sequence[Sequence[WorkStep]]) -> Iterator[str]:
    """Yield which steps were taken back.  A maintenance has its duration instead, and a misstep says what remains."""
    for group in reversed(groups):
        ended = [step for step in group if _was_taken_back(work, step)]
        if ended and group[0].kind not in MAINTENANCES and (clause := describe_steps(ended, "ended")):
            yield clause
    if work.procedure.is_routine and "stop" in work.procedure.lasting:
        yield "the logs do not show a later start"


def _was_taken_back(work: Work, step: WorkStep) -> bool:
    """Return whether a step was undone.  A setting also ends when its resource or node is deleted."""
    removals = {removal.proof for removal in work.select("deleted", "node-removed")}
    return step.end_proof is not None and step.end_proof not in removals


def _write_sentences(period: str, clauses: Sequence[str]) -> str:
    first, *others = clauses or ["the cluster was changed"]
    return " ".join((f"{period}, {first}.", *(f"{capitalize_clause(clause)}." for clause in others)))


def _describe_period(work: Work, ended: float) -> str:
    """Return when the work was done.  A standby or maintenance mode that is still in force has no end time."""
    first, last = clock(work.began), clock(ended)
    if first == last:
        return f"At {first}"
    if any(mark.kind in MODES and mark.until == inf for mark in work.marks):
        return f"Starting at {first}"
    return f"Between {first} and {last}"


def _list_unobserved(store: Store, work: Work) -> list[Span]:
    """Return the periods of a piece of work in which no node with logs was a member."""
    overlaps = ((since, until) for since, until in list_unobserved_periods(store) if since < work.ended)
    return [(since, until) for since, until in overlaps if until > work.began + STEP_REACTION_S]


def _describe_unobserved(period: Span) -> str:
    since, until = period
    return f"The logs do not show whether the services ran from {clock(since)} to {clock(until)}."


def _describe_halts(work: Work) -> Iterator[str]:
    for step in work.select("reboot"):
        if step.off_since is not None:
            yield f"{step.node} was off from {clock(step.off_since)} to {clock(step.ts)}."


def _describe_no_outage(store: Store, work: Work) -> str:
    """Return the cost of work that interrupted no logged service.  If the only node stops, nothing can run."""
    if work.select("stop") and len(store.table("node")) == 1 and not list_members_without_logs(store):
        return "The logs show no other node that could have run the cluster in that period."
    return "The logs show no outage."


def _describe_cost(store: Store, reported: ToldWork) -> Iterator[str]:
    """Yield what was down, and for how long the cluster did not manage the services."""
    merged = merge_outages(reported.outages)
    if lasting := [row for row in merged if row.ended is None]:
        names = list_first(sorted({row.resource for row in lasting}, key=natural), MAX_SERVICES)
        yield f"Pacemaker stopped {names} at {clock(lasting[0].began)}."
    left = {row.resource for row in lasting}
    services = [*group_rows((row for row in merged if row.resource not in left), "resource").values()]
    # After such a misstep, clients may still miss a service that the cluster reports as running.
    has_moved = any(misstep.kind == "restored-value" for misstep in reported.work.missteps)
    lead = "As the cluster saw it, service" if has_moved else "Service"
    yield from (f"{lead} {_describe_downtime(rows)}." for rows in services[:MAX_SERVICES])
    if more := len(services[MAX_SERVICES:]):
        yield f"{more} more {'service was' if more == 1 else 'services were'} interrupted."
    if holds := reported.work.select("maintenance") or reported.work.select("unmanaged"):
        yield from _describe_maintenance(holds)
        if any(row.earliest is None and row.ended for row in merged):
            yield "Any downtime in that period is not counted."
    elif not (
        merged or reported.incidents or _overlaps_outage(store, reported.work) or _list_unobserved(store, reported.work)
    ):
        yield _describe_no_outage(store, reported.work)


def _describe_maintenance(holds: Sequence[WorkStep]) -> Iterator[str]:
    what = list_first([*dict.fromkeys(hold.subject or "the services" for hold in holds)], MAX_SERVICES)
    until = max(hold.until or inf for hold in holds)
    if until < inf:
        yield f"The cluster did not manage {what} for {spell_duration(until - holds[0].ts)}."


def _overlaps_outage(store: Store, work: Work) -> bool:
    """Return whether any service was down during a piece of work or right after it, for whatever reason."""
    down = list_down_meanwhile(list_interrupted(store), work.began, work.ended + STEP_REACTION_S)
    return bool(down or work.select("all-stopped"))


def _describe_downtime(rows: Sequence[Outage]) -> str:
    name, state = rows[0].resource, "without a promoted instance" if rows[0].role == "promoted" else "down"
    total = spell_total(rows) or "an unknown time"
    if rows[1:]:
        return f"{name} was {state} {times(len(rows))}, for {total} in total"
    return f"{name} was {state} for {total}"


def _write_steps(store: Store, work: Work, may_quote: LineFilter) -> list[Entry]:
    """Return the record of the work: each step and its end, with the command where a log has it."""
    rows: dict[tuple[str, int], tuple[float, int | Line]] = {}  # the time and proof, once for each text and second
    commands = set()
    for step in work.steps:
        if typed := step.command:
            text = f"on {typed.node}, {typed.text}" if typed.node else typed.text
            rows.setdefault((text, int(typed.ts)), (typed.ts, typed.proof))
            commands.add(text)
        rows.setdefault((describe_step(step), int(step.ts)), (step.ts, step.proof))
        if step.end_proof is not None and _was_taken_back(work, step):
            rows.setdefault((describe_step(step, "ended"), int(step.last_seen)), (step.last_seen, step.end_proof))
    ordered = sorted(rows.items(), key=lambda row: row[1][0])
    proofs = store.evidences([proof for _, (_, proof) in ordered], most=1)
    entries = []
    for ((text, _), (at, _)), proof in zip(ordered, proofs, strict=True):
        lines = [*filter(may_quote, map(build_evidence_row, proof))]
        is_withheld = text in commands and len(lines) < len(proof)
        words = LEFT_OUT if is_withheld else text
        entries.append(make_entry(f"{clock(at)}: {words}", lines, at=format_iso(at), basis="logged"))
    return entries


def _advise_completion(store: Store, work: Work) -> list[str]:
    actions: list[Action] = []
    for misstep in (misstep for misstep in work.missteps if misstep.is_open):
        node = next((row.name for row in store.table("node") if row.name == misstep.values.get("node")), None)
        place = Finding(node, "", at=work.ended, evidence=(misstep.proof,))
        remedies = list_misstep_remedies(store, misstep)
        steps = (render_step(store, place, remedy.step, remedy.values) for remedy in remedies)
        actions += (Action(step, (node,)) for step in steps if step)
    return [action.step.text for action in plan_actions(actions, read_final_state(store)).actions] if actions else []
