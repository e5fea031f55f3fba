"""Fill the standard rows of a column from the record of its sequence.  `milestones.toml` lists the rows.

Each row is a *milestone* of a startup or shutdown, such as "Corosync started".  It names one of the `READERS`, which
returns the cell.  If the reader finds nothing, `_explain_absence` decides why the step is missing.
"""

from collections.abc import Callable, Sequence
from fnmatch import fnmatchcase
from functools import cache
from math import inf
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_records
from pcmklog.common.times import unknown_first
from pcmklog.common.windows import ROUNDING_S, SURVIVAL_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce
from pcmklog.parsers.daemons import PACEMAKER_CHILDREN, get_role
from pcmklog.report.data.step_table.column import Absence, Cell, Column, Mark, Title, Urgency
from pcmklog.report.narrative.prose import compose
from pcmklog.report.narrative.types import Prose
from pcmklog.report.wording import format_count
from pcmklog.state.host.boots.sequence_steps import list_running_resources
from pcmklog.state.nodes.run_index import find_run_at
from pcmklog.state.resources.operations import select_operations
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, DaemonRunRow, EndSign
from pcmklog.state.sequences.model import ADOPTED, ENDED, FORKED, STOPPING, StepModel, is_version_in, load_stack_model
from pcmklog.state.sequences.readiness import HAS_QUORUM, index_quorum_messages
from pcmklog.state.sequences.record import SequenceRecord, Step
from pcmklog.state.sequences.units import list_service_events, name_service
from pcmklog.store import Store, once

PLUGIN_VERSIONS = {"plugin-v0": "ver: 0", "plugin-v1": "ver: 1"}
STOP_RESULTS = "node = ? and ts between ? and ? and task = 'stop' and stage = 'result'"
OTHERWISE = {"startup": "earlier", "shutdown": "no"}


class Milestone(NamedTuple):
    """An entry of `milestones.toml`."""

    title: str
    steps: Sequence[str]
    also_with: Sequence[str] = ()
    covers: Sequence[str] = ()
    reader: str = "step"
    otherwise: str = ""
    is_origin: bool = False
    is_independent: bool = False


@cache
def load_milestones(kind: str) -> list[Milestone]:
    """Return the standard rows of a startup or of a shutdown."""
    table = packaged.table("pcmklog.report.data.step_table", "milestones.toml")
    return read_records(Milestone, table, kind, "milestones.toml")


def find_milestone(kind: str, step: str) -> Milestone | None:
    """Return the standard row that shows a step."""
    milestones = load_milestones(kind)
    exact = (milestone for milestone in milestones if step in milestone.steps)
    covering = (row for row in milestones if any(fnmatchcase(step, pattern) for pattern in row.covers))
    return next(exact, None) or next(covering, None)


def fill_milestones(column: Column) -> None:
    """Give a column a cell for each standard row."""
    sequence = column.sequence
    models = load_stack_model(sequence.stack or "").get_steps(sequence.kind)
    for milestone in load_milestones(sequence.kind):
        used = [model for model in models if model.step in (*milestone.steps, *milestone.also_with)]
        if not used:
            cell = Cell(absence=Absence.NOT_USED)
        else:
            cell = READERS[milestone.reader](column, milestone) or _explain_absence(column, milestone, used[0])
        cell.is_dependent = not milestone.is_independent
        column.cells[Title(milestone.title)] = cell


def _explain_absence(column: Column, milestone: Milestone, model: StepModel) -> Cell:
    """Return the cell of a step that is not logged.  It was not reached only if the sequence died before it."""
    sequence = column.sequence
    if model.layer not in sequence.layers and _is_layer_running(column, model.layer):
        return Cell(words=[[milestone.otherwise or OTHERWISE[sequence.kind]]])
    if model.step in milestone.steps and _has_passed(sequence, model):
        return Cell(absence=Absence.NOT_LOGGED, is_passed=True)
    if column.has_died:
        return Cell(absence=Absence.NOT_REACHED)
    return Cell(absence=Absence.NEVER_LOGGED if is_version_in(sequence.version, model.quiet) else Absence.NOT_LOGGED)


def _is_layer_running(column: Column, layer: str) -> bool:
    """Return whether Corosync ran before a startup of Pacemaker, or whether a layer outlived the other's shutdown."""
    sequence = column.sequence
    run = find_run_at(column.store, sequence.node, MESSAGING if layer == MESSAGING else MCP, sequence.began)
    if run is None:
        return False
    if sequence.kind == "startup":
        return layer == MESSAGING
    return bool(coalesce(run.ended, run.last, -inf) > sequence.ended + SURVIVAL_S)


def _has_passed(sequence: SequenceRecord, model: StepModel) -> bool:
    """Return whether a step that needs this one is logged."""
    models = load_stack_model(sequence.stack or "").get_steps(sequence.kind)
    followers = (other.step for other in models if model.step in other.after)
    patterns = [step.replace("<child>", "*") for step in followers]
    return any(fnmatchcase(step.step, pattern) for step in sequence.steps for pattern in patterns)


def _read_step(column: Column, milestone: Milestone) -> Cell | None:
    step = next((step for step in column.sequence.steps if step.step in milestone.steps), None)
    return Cell(step.ts, step.event) if step else None


def _read_beginning(run: DaemonRunRow | None) -> Cell | None:
    """Return the first sign of a process.  A daemon that fails early, or is old, does not log that it has started."""
    return Cell(run.began, run.began_event) if run and run.began is not None else None


def _read_corosync(column: Column, milestone: Milestone) -> Cell | None:
    return _read_step(column, milestone) or _read_beginning(column.corosync)


def _read_pacemakerd(column: Column, milestone: Milestone) -> Cell | None:
    return _read_step(column, milestone) or _read_beginning(column.pacemakerd)


def _read_corosync_request(column: Column, milestone: Milestone) -> Cell | None:
    """Return when Corosync was asked to stop.  If it hangs, it logs the request long after systemd does."""
    sequence, logged = column.sequence, _read_step(column, milestone)
    until = coalesce(logged and logged.at, sequence.ended)
    for event in list_service_events(column.store, "unit.stopping"):
        is_then = event.node == sequence.node and sequence.began <= coalesce(event.ts, inf) < until - ROUNDING_S
        if is_then and name_service(event) == "Corosync":
            return Cell(event.ts, event.id)
    return logged


def _read_connection(column: Column, _milestone: Milestone) -> Cell | None:
    """Return when the cluster connected to a remote node, which may be long after that node was ready."""
    sequence = column.sequence
    accepted = _index_connections(column.store).first(sequence.node, sequence.began, sequence.latest)
    return Cell(accepted.ts, accepted.id) if accepted else None


@once
def _index_connections(store: Store) -> TimeIndex:
    return TimeIndex(store.events("remote.client_accepted"))


def _read_plugin(column: Column, milestone: Milestone) -> Cell | None:
    cell = _read_step(column, milestone)
    stack = (column.corosync and column.corosync.stack) or column.sequence.stack  # a node may have changed its version
    if cell and stack in PLUGIN_VERSIONS:
        cell.words.append([PLUGIN_VERSIONS[stack]])
    return cell


def _map_daemon_steps(sequence: SequenceRecord, prefix: str = "", suffix: str = "") -> dict[str, Step]:
    """Return the first step of one kind for each of Pacemaker's daemons, in order."""
    found: dict[str, Step] = {}
    for step in sequence.steps:
        daemon = step.step.removeprefix(prefix).removesuffix(suffix)
        if daemon != step.step and get_role(daemon) in PACEMAKER_CHILDREN:
            found.setdefault(daemon, step)
    return found


def _read_forks(column: Column, _milestone: Milestone) -> Cell | None:
    sequence = column.sequence
    forked, adopted = _map_daemon_steps(sequence, FORKED), _map_daemon_steps(sequence, ADOPTED)
    if not (forked or adopted):
        return None
    first = next(iter((forked or adopted).values()))
    parent = "pacemakerd" if first.daemon == "pacemakerd" else "Corosync"
    if adopted:
        words = f"{len(forked) or 'none'} by {parent}, which adopted {len(adopted)}"
    elif len(forked) >= len(PACEMAKER_CHILDREN):
        words = f"{len(forked)} by {parent}"
    elif sequence.outcome in ("complete", "cut off"):  # the log lacks the other forks
        words = f"at least {len(forked)} by {parent}"
    else:
        words = f"{len(forked)} of {len(PACEMAKER_CHILDREN)} by {parent}"
    cell = Cell(proof=first.event, words=[[words]])
    # Two copies of a log may both have a fork, so the processes are counted instead of the lines.
    processes = {step.pid for step in sequence.steps if step.step.startswith(FORKED) and step.process in forked}
    if (respawns := len(processes) - len(forked)) > 0:
        cell.words.append([format_count(respawns, "respawn")])
    return cell


def _read_quorum(column: Column, _milestone: Milestone) -> Cell | None:
    """Return when the node had quorum.  That may be long after it joined, so it need not be a step of the startup."""
    sequence = column.sequence
    if step := sequence.find_step("quorum"):
        return Cell(step.ts, step.event)
    corosync = column.corosync or find_run_at(column.store, sequence.node, MESSAGING, sequence.began)
    if corosync is None:
        return None
    before = index_quorum_messages(column.store).last(sequence.node, sequence.began)
    is_of_same_corosync = before is not None and not column.corosync and before.ts >= coalesce(corosync.began, -inf)
    if before and is_of_same_corosync and before.kind in HAS_QUORUM:
        return Cell(proof=before.id, words=[["already had quorum"]])
    return _await_quorum(column, min(sequence.latest, coalesce(corosync.ended, inf)))


def _await_quorum(column: Column, until: float) -> Cell | None:
    """Return when a node gained quorum before its Corosync ended, or for how long it is known to have lacked quorum."""
    sequence = column.sequence
    logged = index_quorum_messages(column.store).between([sequence.node], sequence.began, until)
    if gained := next((message for message in logged if message.kind in HAS_QUORUM), None):
        return Cell(gained.ts, gained.id)
    has_corosync_died = column.has_died and until <= sequence.ended + ROUNDING_S
    if has_corosync_died:
        return None
    if logged:
        failures = (failure.at for failure in sequence.failures)
        return Cell(proof=logged[-1].id, awaited_until=max(logged[-1].ts, sequence.ended, *failures))
    return Cell(absence=Absence.NOT_LOGGED)


def _read_resources(column: Column, milestone: Milestone) -> Cell | None:
    sequence = column.sequence
    if cell := _read_step(column, milestone):
        return cell
    running = list_running_resources(column.store, sequence)
    if not running:
        return Cell(absence=Absence.NO_RESOURCES)
    until = sequence.ended + ROUNDING_S
    results = select_operations(column.store, STOP_RESULTS, sequence.node, sequence.began - ROUNDING_S, until)
    last_results = {row.resource: row for row in results}
    failed = {resource for resource, row in last_results.items() if not row.ok}
    stopped = [run for run in running if coalesce(run.stopped, inf) <= until and run.resource not in failed]
    last = max(stopped, key=lambda run: unknown_first(run.stopped), default=None)
    if last and len(stopped) == len(running):
        return Cell(last.stopped, last.stopped_event)
    return Cell(proof=last.stopped_event if last else None, words=[[f"{len(stopped)} of {len(running)}"]])


def _read_stops(column: Column, _milestone: Milestone) -> Cell | None:
    sequence = column.sequence
    asked, ended = _map_daemon_steps(sequence, STOPPING), _map_daemon_steps(sequence, suffix=ENDED)
    children = (run for run in column.runs if run.role in PACEMAKER_CHILDREN and run.how != "lost")
    failed = sorted(filter(column.has_ended_badly, children), key=lambda run: (run.ended, run.ended_event or 0))
    if not (asked or ended or failed):
        return None
    # The parent stops one daemon after the other, and a system log has only its requests.
    has_finished = any(sequence.find_step(step) for step in ("Pacemaker stopped", "plugin stopped"))
    # So each request proves that the previous daemon has ended, and only the last daemon may still be running.
    gone = {*ended, *([*asked] if has_finished else [*asked][:-1])}
    failed_daemons = {run.daemon for run in failed}
    count = len(gone - failed_daemons)
    total = len(gone | failed_daemons) if has_finished else len(PACEMAKER_CHILDREN)
    cell = Cell(proof=next((step.event for step in reversed((ended or asked).values())), None))
    if count < total:
        cell.words.append([f"{count} of {total}"])
    else:  # the log may lack the other daemons
        cell.words.append([str(count) if count >= len(PACEMAKER_CHILDREN) else f"at least {count}"])
    if failed:
        first, others = failed[0], len(failed_daemons) - 1
        cell.words.append(compose("`<daemon>` <end>", daemon=first.daemon, end=describe_end(first)))
        cell.words += [[f"{format_count(others, 'other daemon')} failed"]] if others else []
        cell.proof = first.ended_event
        cell.mark = Mark(Urgency.SIDE_EFFECT, first.ended or sequence.ended, first.ended_event)
    return cell


def describe_end(run: DaemonRunRow) -> Prose:
    """Return how a process ended, as a predicate."""
    if run.signal:
        return [f"was killed by signal {run.signal}"]
    if run.status is not None:
        return [f"exited with status {run.status}"]
    if run.end_sign == EndSign.FATAL_FAILURE:
        return ["exited with a fatal error"]
    return ["was killed" if run.how == "killed" else "exited"]


READERS: dict[str, Callable[[Column, Milestone], Cell | None]] = {
    "step": _read_step,
    "corosync": _read_corosync,
    "pacemakerd": _read_pacemakerd,
    "corosync request": _read_corosync_request,
    "connection": _read_connection,
    "plugin": _read_plugin,
    "forks": _read_forks,
    "quorum": _read_quorum,
    "resources": _read_resources,
    "stops": _read_stops,
}
