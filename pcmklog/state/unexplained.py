"""The clean stops of services and departures of nodes that are no planned interruption, so that none goes untold.

Either what went away is not back, or no person asked for it.
"""

from collections.abc import Iterable, Iterator
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import (
    AFTERMATH_S,
    COMMAND_EFFECT_S,
    HOST_SHUTDOWN_S,
    OPERATION_S,
    ROUNDING_S,
    SAME_MOMENT_S,
    SHUTDOWN_S,
)
from pcmklog.database.near import has_time_between
from pcmklog.database.rows import group_rows, sort_rows
from pcmklog.ingest.files.excerpts import is_excerpt, is_paste
from pcmklog.state.config.changes import WORD, read_changes
from pcmklog.state.host.actions.activities import Activity, read_activities
from pcmklog.state.host.actions.automatisms import Automatism, find_changing_job, find_stack_stopper
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import changes_cluster, read_commands
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.intervals import get_value_at, group_intervals
from pcmklog.state.nodes.shutdown_requests import index_shutdown_requests
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.placement.history import find_input
from pcmklog.state.planned import (
    MAX_EXAMINED,
    Order,
    find_order_of_stop,
    find_shutdown_command,
    list_fault_times,
    list_interrupted,
)
from pcmklog.state.resources.places import read_service_history
from pcmklog.state.resources.removals import find_removal
from pcmklog.state.resources.tables import NO_SERVICES, Outage, group_by_service, list_outages
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MCP, read_runs
from pcmklog.store import Store, once

DELAYED_COMMAND_S = 3600.0  # by which a command may precede its effect: a delayed shutdown, or the edit of a CIB file


class Stop(NamedTuple):
    """What went away at a time, with the order if a log has it."""

    ts: float
    order: Order | None
    outages: tuple[Outage, ...] = ()
    absences: tuple[Absence, ...] = ()


class MachineShutdown(NamedTuple):
    """An orderly shutdown of a node's machine, with the event that shows it and the outages that it began."""

    absence: Absence
    ts: float
    event: int
    outages: tuple[Outage, ...]
    is_reboot: bool  # by its own log; what comes from outside mostly powers it off


class AutomaticStop(NamedTuple):
    """Outages that an automatism began, by a stop of the cluster software on `nodes` or by a change of the cluster."""

    ts: float
    by: Automatism
    nodes: tuple[str, ...]
    outages: tuple[Outage, ...]
    is_of_stack: bool


class Deletion(NamedTuple):
    """Running resources that a command deleted without naming them."""

    command: Activity
    outages: tuple[Outage, ...]


def find_other_stops(store: Store, services: Iterable[list[Outage]], absences: Iterable[Absence]) -> list[Stop]:
    """Return the outages of some services and some absences, joined by their order, in order of time."""
    found = [Stop(rows[0].began, _find_order(store, rows), tuple(rows)) for rows in services]
    found += (Stop(one.left, find_shutdown_command(store, one.node, one.left), absences=(one,)) for one in absences)
    merged: dict[Order | Stop, Stop] = {}
    for one in sorted(found, key=lambda one: one.ts):
        known = merged.get(key := one.order or one, Stop(one.ts, one.order))
        merged[key] = known._replace(outages=known.outages + one.outages, absences=known.absences + one.absences)
    return [*merged.values()]


def list_left_down(store: Store, until: float = inf) -> list[str]:
    """Return the services that went down by a time, and are not seen running again.

    The orderly shutdown of the whole cluster is no outage, and a paste may just be cut before the start.
    """
    if is_paste(store):
        return []
    rows = [row for row in list_interrupted(store) if row.ended is None and not row.is_removed and row.began <= until]
    last = {row.node: (row.kind, row.outcome) for row in sort_rows(store.table("sequence"), "began", "id")}
    if not rows or all(last.get(node.name) == ("shutdown", "complete") for node in store.table("node")):
        return []
    down = (row for row in rows if not read_service_history(store).is_running(row.resource, role=row.role).is_yes)
    return [*dict.fromkeys(row.parent or row.resource for row in down)]


def _find_order(store: Store, rows: list[Outage]) -> Order | None:
    if find_shutdown(store, rows[0].source, rows[0].began):
        return find_shutdown_command(store, rows[0].source, rows[0].began)
    return find_order_of_stop(store, rows, ())


@once
def _group_clean_stops(store: Store) -> dict[tuple[str, float | None], list[Outage]]:
    """Return the latest outages by a clean stop, by their node and the begin of its shutdown, if it was in one."""
    rows = (row for row in list_outages(store) if row.form not in NO_SERVICES and row.cause == "stopped")
    found: dict[tuple[str, float | None], list[Outage]] = {}
    for own in group_by_service(row for row in rows if not row.is_partial)[-MAX_EXAMINED:]:
        shutdown = find_shutdown(store, own[0].source, own[0].began)
        found.setdefault((own[0].source, shutdown.stopping if shutdown else None), []).extend(own)
    return found


def list_outages_of_shutdown(store: Store, node: str, requested: float) -> list[Outage]:
    """Return the outages of the services that Pacemaker stopped when it was asked to shut down at a time."""
    return [
        outage
        for (source, began), outages in _group_clean_stops(store).items()
        if source == node and began is not None and abs(began - requested) <= SAME_MOMENT_S
        for outage in outages
    ]


@once
def find_automatic_stops(store: Store) -> list[AutomaticStop]:
    """Return the outages that a job, a package or another program asked for."""
    found: list[AutomaticStop] = []
    for (node, began), rows in _group_clean_stops(store).items():
        if began is None:
            found += filter(None, (_find_automatic_change(store, own) for own in group_by_service(rows)))
        elif by := _find_stopper(store, node, began):
            others = _list_shutdowns_during(store, began, max(row.ended or row.began for row in rows))
            alike = {name: ts for name, ts in others if (one := _find_stopper(store, name, ts)) and one.name == by.name}
            nodes, ts = tuple(sorted({node, *alike})), min([began, *alike.values()])
            known = next((one for one in found if (one.by.name, one.nodes, one.ts) == (by.name, nodes, ts)), None)
            found = [one for one in found if one is not known]
            found.append(AutomaticStop(ts, by, nodes, (*(known.outages if known else ()), *rows), is_of_stack=True))
    return found


def _find_stopper(store: Store, node: str, began: float) -> Automatism | None:
    command = find_shutdown_command(store, node, began)
    if (command and not command.is_anonymous) or not _is_from_outside(store, node, began):
        return None
    by = find_stack_stopper(store, node, began)
    is_guess = by is not None and by.origin == "running"
    return None if is_guess and (not records_commands(store, node) or _is_answer(store, node, began)) else by


def _is_from_outside(store: Store, node: str, began: float) -> bool:
    """Return whether Pacemaker did not end by itself."""
    return not index_shutdown_requests(store).is_own_decision(node, began)


def _is_answer(store: Store, node: str, began: float) -> bool:
    """Return whether a shutdown came soon after a fault, or after a command that may have led to it."""
    commands = (
        one for one in read_activities(store, began - DELAYED_COMMAND_S, began + ROUNDING_S) if one.kind == "command"
    )
    return (
        has_time_between(list_fault_times(store), began - AFTERMATH_S, began + COMMAND_EFFECT_S)
        or any(is_command_of_kind(one.subject, "stops_cluster") for one in commands)
        or _is_asked(store, node, began, began)
    )


def records_commands(store: Store, node: str) -> bool:
    """Return whether a node logs who changes the cluster; otherwise a missing command says nothing."""
    return any(one.node == node and one.user and changes_cluster(one.text) for one in read_commands(store))


def _list_shutdowns_during(store: Store, since: float, until: float) -> list[tuple[str, float]]:
    runs = (run for run in read_runs(store) if run.role == MCP and (run.ended or inf) >= since - COMMAND_EFFECT_S)
    return [(run.node, run.stopping) for run in runs if run.stopping and since - SHUTDOWN_S <= run.stopping <= until]


def _find_automatic_change(store: Store, rows: list[Outage]) -> AutomaticStop | None:
    order = find_order_of_stop(store, rows, ())
    if order is None or not order.node or (isinstance(order, Activity) and not order.is_anonymous):
        return None
    by = find_changing_job(
        store, order.node, order.ts, {name for row in rows for name in (row.resource, row.parent) if name}
    )
    return AutomaticStop(order.ts, by, (order.node,), tuple(rows), is_of_stack=False) if by else None


def find_unasked_stops(store: Store) -> Iterator[Stop]:
    """Yield the stops of Pacemaker that nothing asked for, if a service stayed down or no node was left to run it."""
    for (node, began), rows in _group_clean_stops(store).items():
        if began is None or not records_commands(store, node):
            continue
        stopped = {name for name, _ in _list_shutdowns_during(store, began, max(row.ended or inf for row in rows))}
        is_grave = any(row.ended is None for row in rows) or stopped >= {row.name for row in store.table("node")}
        is_open = is_grave and _is_from_outside(store, node, began) and not _is_answer(store, node, began)
        if is_open and not any(rows[0] in one.outages for one in find_automatic_stops(store)):
            yield Stop(began, None, tuple(rows))


def find_unrequested_outages(store: Store) -> Iterator[list[Outage]]:
    """Yield the services that the scheduler stopped without moving them, with no fault, order or change before.

    Only a bundle that would show a change of the configuration says that there was none.
    """
    stops = [row for (_, shutdown), own in _group_clean_stops(store).items() if shutdown is None for row in own]
    interrupted = {*list_interrupted(store)} if stops else set()
    for rows in group_by_service(sort_rows(stops, "began")):
        is_outage = any(row.target in (None, row.source) and not row.is_removed and row in interrupted for row in rows)
        if is_outage and not _is_prompted(store, rows) and _would_show_change(store, rows[0].source, rows[0].began):
            yield rows


def _is_prompted(store: Store, rows: list[Outage]) -> bool:
    """Return whether a person, a fault, or a node that came or went may have led to a stop."""
    since, until = rows[0].began - AFTERMATH_S, rows[0].began + COMMAND_EFFECT_S
    times = [one.ts for one in read_changes(store) if one.by_hand and not one.is_of_agent]
    times += (ts for run in read_runs(store) if run.role == MCP for ts in (run.began, run.stopping) if ts)
    if has_time_between(sorted((*times, *list_fault_times(store))), since, until):
        return True
    commands = (one for one in read_activities(store, since, until) if one.kind == "command")
    return any(changes_cluster(one.subject) for one in commands) or find_order_of_stop(store, rows, ()) is not None


def _would_show_change(store: Store, node: str, at: float) -> bool:
    saved = find_input(store, at)
    has_input = saved is not None and saved.is_exact and abs((saved.ts or inf) - at) <= COMMAND_EFFECT_S
    is_covered = not (is_excerpt(store) or find_coverage(store).is_logged(node, at - COMMAND_EFFECT_S, at).is_no)
    return has_input or (is_covered and (bool(read_changes(store)) or records_commands(store, node)))


def find_unasked_shutdowns(store: Store) -> Iterator[MachineShutdown]:
    """Yield the shutdowns of single machines for which no log has a command."""
    absences = [one for one in read_absences(store) if one.is_planned][-MAX_EXAMINED:]
    for absence in absences if store.has("system.shutting_down") else ():
        node, shutdown = absence.node, find_shutdown(store, absence.node, absence.left, slack_s=COMMAND_EFFECT_S)
        began = shutdown.stopping if shutdown and shutdown.stopping else absence.left
        signs = ((one.ts, one.id) for one in store.events("system.shutting_down", node=node) if one.ts is not None)
        sign = next(
            (one for one in signs if began - COMMAND_EFFECT_S <= one[0] <= absence.left + HOST_SHUTDOWN_S), None
        )
        peers = (one for one in absences if one.node != node and one.left <= absence.left + SHUTDOWN_S)
        is_with_others = any(absence.left < (one.rejoined or inf) for one in peers)
        has_peers = _has_running_peer(store, absence, began)
        if sign and has_peers and not is_with_others and not _is_asked(store, node, began, absence.left):
            rows = (row for row in list_outages(store) if row.source == node and row.form not in NO_SERVICES)
            outages = tuple(row for row in rows if began - ROUNDING_S <= row.began <= absence.left)
            if not any(row in one.outages for one in find_automatic_stops(store) for row in outages):
                yield MachineShutdown(absence, min(began, sign[0]), sign[1], outages, _is_reboot(store, absence, began))


def _has_running_peer(store: Store, absence: Absence, began: float) -> bool:
    """Return whether another node saw a node leave, or was running while its lines of that time are missing."""
    told = (one for one in store.events("node.state") if one.node != absence.node == one.fields.get("node"))
    if absence.observers or any(began <= (one.ts or inf) <= absence.left + COMMAND_EFFECT_S for one in told):
        return True
    coverage = find_coverage(store)
    members = get_value_at(group_intervals(store, "members")[absence.node], absence.left - SAME_MOMENT_S) or ""
    if not is_excerpt(store) and any(
        row.name in members.split(", ") for row in store.table("node") if not row.has_logs
    ):
        return True
    return any(coverage.list_gaps(peer, began, absence.left) for peer in coverage.gaps if peer != absence.node)


def _is_reboot(store: Store, absence: Absence, began: float) -> bool:
    since, until = began - COMMAND_EFFECT_S, absence.left + HOST_SHUTDOWN_S
    signs = store.events("system.shutting_down", node=absence.node)
    return any("reboot" in one.text.lower() for one in signs if since <= (one.ts or inf) <= until)


def _is_asked(store: Store, node: str, began: float, left: float) -> bool:
    """Return whether a command shut a node down or stopped its cluster, there or from another node."""
    earlier = (one.rejoined for one in read_absences(store) if one.node == node and one.rejoined)
    since = max([began - DELAYED_COMMAND_S, *(ts for ts in earlier if ts < began)])
    commands = (one for one in read_activities(store, since, left + HOST_SHUTDOWN_S) if one.kind == "command")
    return find_shutdown_command(store, node, left) is not None or any(
        is_command_of_kind(one.subject, "reboots") if one.node == node else _names_reboot(one.subject, node)
        for one in commands
    )


def _names_reboot(command: str, node: str) -> bool:
    words = WORD.findall(command)
    return node in words and any(is_command_of_kind(word, "reboots") for word in words)


def find_unnamed_deletions(store: Store) -> Iterator[Deletion]:
    """Yield the replacements of the whole configuration that stopped resources which no command had deleted by name."""
    stops = [row for row in list_outages(store) if row.cause in ("stopped", "removed") and row.form not in NO_SERVICES]
    found: dict[Activity, list[Outage]] = {}
    for rows in group_by_service(stops)[-MAX_EXAMINED:]:
        removals = {
            row: find_removal(store, row.resource, row.began - OPERATION_S, row.began + ROUNDING_S) for row in rows
        }
        for at, own in group_rows((one for one in removals.values() if one), "ts").items():
            commands = [
                one for one in read_activities(store, at - DELAYED_COMMAND_S, at + ROUNDING_S) if one.kind == "command"
            ]
            last = next((one for one in reversed(commands) if is_command_of_kind(one.subject, "replaces_cib")), None)
            if last and last.ts >= at - COMMAND_EFFECT_S:
                deletions = (one.subject for one in commands if is_command_of_kind(one.subject, "deletes_from_cib"))
                named = {word for text in deletions for word in WORD.findall(text)}
                gone = (row for row in rows if removals[row] in own and row.began >= last.ts - ROUNDING_S)
                found.setdefault(last, []).extend(row for row in gone if named.isdisjoint((row.resource, row.parent)))
    yield from (Deletion(command, tuple(rows)) for command, rows in found.items() if rows)
