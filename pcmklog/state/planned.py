"""Planned interruptions: services and nodes that were away because somebody asked for it, and that came back.

An interruption is planned if it has its command, no operation failed and no node was lost or fenced while it lasted,
and what went away is back.  It is no fault.  Root's shell logs no commands, so the orderly restart of a node stands
for its command.  Any other clean stop without one is neither planned nor a fault.
A fencing is planned too if a person asked for it, it worked at once, hit no service, and the node has rejoined.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Sequence
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.times import is_after
from pcmklog.common.windows import COMMAND_EFFECT_S, REACTION_S, ROUNDING_S
from pcmklog.database.near import has_time_between
from pcmklog.state.config.changes import WORD, Change, read_changes
from pcmklog.state.host.actions.activities import Activity, read_activities
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import changes_cluster
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.shutdown_requests import Restart, find_restart
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.procedures.model import WorkStep
from pcmklog.state.procedures.witnesses.commands import add_command
from pcmklog.state.procedures.witnesses.nodes import find_request_to_fence
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.stranded import find_stranded
from pcmklog.state.resources.tables import (
    NO_SERVICES,
    Outage,
    date_by_request,
    group_by_service,
    index_services,
    list_outages,
    list_runs,
)
from pcmklog.state.sequences.daemon_run import MCP, read_runs
from pcmklog.store import Store, once

MAX_EXAMINED = 20
"""The commands of so many interruptions of services, and of nodes, are sought: the latest."""
FIRST_START_S = 300.0  # from the first start of a clone to that of the services on top of it

Order = Activity | Change | Restart | WorkStep
"""The command that was typed; where no log has it, the change of the CIB, restart or step that it led to."""


class Interruption(NamedTuple):
    """What one order took away for a while: the outages of services, and the absences of nodes."""

    order: Order
    outages: tuple[Outage, ...] = ()
    absences: tuple[Absence, ...] = ()

    @property
    def until(self) -> float:
        """When all of it was back."""
        return max(filter(None, (*(row.ended for row in self.outages), *(one.rejoined for one in self.absences))))


def find_planned(store: Store, since: float = -inf, until: float = inf) -> list[Interruption]:
    """Return the planned interruptions that overlap a time range, in order of time."""
    stops = [
        rows
        for rows in group_by_service(list_interrupted(store))
        if all(row.cause == "stopped" for row in rows) and rows[0].began <= until and since <= _get_end(rows) < inf
    ]
    returned = (one for one in read_absences(store) if one.is_planned and one.rejoined is not None)
    absences = [one for one in returned if one.left <= until and since <= (one.rejoined or inf)]
    fencings = [one for one in find_planned_fencings(store) if one.order.ts <= until and since <= one.until]
    if not stops and not absences:
        return fencings
    faults, found = list_fault_times(store), {one.order: one for one in fencings}
    for rows in stops[-MAX_EXAMINED:]:
        order = find_order_of_stop(store, rows, found.values()) or _find_restart_of_source(store, rows[0])
        if order and not has_time_between(faults, order.ts, _get_end(rows)):
            known = found.get(order, Interruption(order))
            found[order] = known._replace(outages=(*known.outages, *rows))
    for absence in absences[-MAX_EXAMINED:]:
        order = _find_order_of_shutdown(store, absence.node, absence.left)
        order = order or find_restart(store, absence.node, absence.left)
        if order and not has_time_between(faults, order.ts, absence.rejoined or inf):
            known = found.get(order, Interruption(order))
            found[order] = known._replace(absences=(*known.absences, absence))
    return sorted(found.values(), key=lambda one: one.order.ts)


def list_interrupted(store: Store) -> list[Outage]:
    """Return the outages of services, but for the moves of clones in the first start, before anything else has run."""
    rows = [row for row in list_outages(store) if row.form not in NO_SERVICES and not row.is_partial]
    if not rows or rows[0].form == "primitive":
        return rows
    plain = {name for name, service in index_services(store).items() if service.form == "primitive"}
    served = min((run.since or -inf for run in list_runs(store) if run.resource in plain), default=-inf)
    began = min((run.since or -inf for run in list_runs(store) if run.resource == rows[0].resource), default=-inf)
    is_first_start = served - FIRST_START_S <= began < rows[0].began
    if not is_first_start or any(row.resource in plain and row.began < served for row in rows):
        return rows
    return [row for row in rows if row.cause != "stopped" or (row.ended or inf) > served]


def _find_restart_of_source(store: Store, outage: Outage) -> Restart | None:
    """Return the reboot that stopped a service, or the restart of Pacemaker that switched it over."""
    is_stopping = find_shutdown(store, outage.source, outage.began)
    restart = find_restart(store, outage.source, outage.began) if is_stopping else None
    return restart if restart and (restart.is_reboot or outage.target != outage.source) else None


@once
def find_planned_fencings(store: Store) -> list[Interruption]:
    """Return the fencings of members that an operator asked for, and that did no harm, in order of time."""
    returned = [one for one in read_absences(store) if one.fenced is not None and one.rejoined is not None]
    found = []
    for absence in returned[-MAX_EXAMINED:]:
        for step in find_request_to_fence(store, absence):
            order = add_command(store, step).command or step
            if not _has_harm(store, absence, order.ts):
                found.append(Interruption(order, absences=(absence,)))
    return found


def has_lost_service(store: Store, since: float, until: float) -> bool:
    """Return whether a service went down in a time range, other than by an orderly stop."""
    lost = (row for row in list_outages(store) if row.form not in NO_SERVICES and row.cause != "stopped")
    return any(since - ROUNDING_S <= row.latest <= until for row in lost)


def _has_harm(store: Store, absence: Absence, since: float) -> bool:
    """Return whether a service went down, an operation failed or another node was lost until a node was back."""
    times = [failure.ts for failure in find_failures(store) if failure.ts is not None]
    times += (one.left for one in read_absences(store) if not one.is_planned and one != absence)
    until = absence.rejoined or inf
    return has_lost_service(store, since, until) or has_time_between(sorted(times), since - ROUNDING_S, until)


def _get_end(rows: Iterable[Outage]) -> float:
    return max(row.ended or inf for row in rows)


def list_fault_times(store: Store) -> list[float]:
    """Return when an operation failed, a node left other than in order, or a service was left without a node."""
    times = [failure.ts for failure in find_failures(store) if failure.ts is not None]
    asked = {absence for one in find_planned_fencings(store) for absence in one.absences}
    times += (one.fenced or one.left for one in read_absences(store) if not one.is_planned and one not in asked)
    times += (one.outages[0].began for one in find_stranded(store))
    return sorted(times)


def find_order_of_stop(store: Store, rows: Sequence[Outage], earlier: Iterable[Interruption]) -> Order | None:
    """Return what made the cluster stop a service: the shutdown of its node, a change, or a command that names it.

    A service that is stopped as soon as another one has stopped shares the order of that one.
    """
    first = date_by_request(rows[0])
    if find_shutdown(store, first.source, first.began):
        return _find_order_of_shutdown(store, first.source, first.began)
    if change := _find_change(store, first):
        typed = _list_commands(store, change.ts) if change.command else []
        return next((one for one in typed if one.node == change.node and change.command.endswith(one.subject)), change)
    for one in earlier:
        if any(row.stopped and abs(first.began - row.stopped) <= ROUNDING_S for row in one.outages):
            return one.order
    names = {first.parent, *(row.resource for row in rows)}
    commands = (one for one in _list_commands(store, first.began) if changes_cluster(one.subject))
    # A command whose change of the CIB came earlier has had its effect.
    reacted = _date_first_of_stops(store, first)
    spent = {one.typed.proof for one in read_changes(store) if one.typed and one.ts < reacted - REACTION_S}
    naming = (one for one in commands if one.proof not in spent and not names.isdisjoint(WORD.findall(one.subject)))
    return next((one for one in naming if _has_run_at(store, first, one.ts)), None)


def _date_first_of_stops(store: Store, outage: Outage) -> float:
    """Return when the series of stops began that an outage ends.  What depends on a resource is stopped before it."""
    began = outage.began
    stops = (row for row in list_outages(store) if row.cause == "stopped" and 0 < began - row.began <= COMMAND_EFFECT_S)
    for row in sorted(stops, key=attrgetter("began"), reverse=True):
        if row.stopped is not None and abs(began - row.stopped) <= ROUNDING_S:
            began = date_by_request(row).began
    return began


def _find_change(store: Store, outage: Outage) -> Change | None:
    """Return the change by hand on which a stop followed at once.

    The CIB that a joining node is sent looks like a change by a tool with the name of that node.
    """
    changes, nodes = read_changes(store), {node.name for node in store.table("node")}
    first = bisect_left(changes, outage.began - REACTION_S, key=attrgetter("ts"))
    last = bisect_right(changes, outage.began + ROUNDING_S, key=attrgetter("ts"))
    by_hand = [one for one in changes[first:last] if one.by_hand and not one.is_of_agent and one.tool not in nodes]
    # A restart is two changes, and the second may come within a second of the stop.
    change = next(reversed([one for one in by_hand if one.ts <= outage.began] or by_hand[:1]), None)
    return change if change and _has_run_at(store, outage, min(change.ts, outage.began - ROUNDING_S)) else None


def _has_run_at(store: Store, outage: Outage, at: float) -> bool:
    """Return whether a resource already ran at a time; what created or started it did not stop it."""
    runs = (run for run in list_runs(store) if (run.resource, run.node) == (outage.resource, outage.source))
    return not any(run.since is not None and at < run.since <= outage.began for run in runs)


def _find_order_of_shutdown(store: Store, node: str, at: float) -> Activity | None:
    """Return the command that began the shutdown in which a node was at a time; pcs and crmsh also stop other nodes.

    It does not count if Pacemaker was not started there again.
    """
    shutdown = find_shutdown(store, node, at, slack_s=COMMAND_EFFECT_S)
    if shutdown and not any(
        run.node == node and run.role == MCP and is_after(run.began, at) for run in read_runs(store)
    ):
        return None
    return find_shutdown_command(store, node, at)


def find_shutdown_command(store: Store, node: str, at: float) -> Activity | None:
    """Return the command that began the shutdown in which a node was at a time, whether or not it came back."""
    shutdown = find_shutdown(store, node, at, slack_s=COMMAND_EFFECT_S)
    began = shutdown.stopping if shutdown and shutdown.stopping else at
    for command in _list_commands(store, began):
        words = WORD.findall(command.subject)
        if is_command_of_kind(command.subject, "reboots", "stops_cluster") and (
            command.node == node or "--all" in words or node in words
        ):
            return command
    return None


def _list_commands(store: Store, effect: float) -> list[Activity]:
    """Return the commands that came shortly before an effect, the latest first."""
    activities = read_activities(store, effect - COMMAND_EFFECT_S, effect + ROUNDING_S)
    return [one for one in reversed(activities) if one.kind == "command"]
