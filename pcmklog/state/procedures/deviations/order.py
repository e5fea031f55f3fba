"""Deviations in the order of the steps: one came too early, or was not taken back, or the work stopped halfway."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.procedures.deviations.inspection import Inspection
from pcmklog.state.procedures.model import MAINTENANCES, Misstep, WorkStep
from pcmklog.state.procedures.witnesses.commands import add_command
from pcmklog.state.procedures.witnesses.nodes import group_parent_runs
from pcmklog.state.releases.compatibility import shorten_release
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.words import listing

HOLDS = ("stop", "standby", "maintenance", "unmanaged", "disabled")  # in the order in which they are taken back


def find_open_steps(inspection: Inspection) -> Iterator[Misstep]:
    """Yield the steps whose end the logs do not show."""
    work = inspection.work
    for kind in (kind for kind in HOLDS if kind not in work.procedure.lasting):
        steps = [step for step in work.select(kind) if step.until == inf and step.node not in inspection.removed]
        if kind == "stop" and steps:
            nodes = sorted(step.node for step in steps)
            entry = "started-on-some" if _is_minority_left_alone(inspection, steps) else "left-stop"
            yield Misstep(entry, steps[0].ts, steps[0].proof, {"node": listing(nodes)})
            continue
        for step in steps:
            entry = "left-node-maintenance" if kind == "unmanaged" and step.node else f"left-{kind}"
            entry = f"restored-{kind}" if kind in work.procedure.brings else entry
            values = {"node": step.node, "resource": step.subject, "name": step.setting, "value": step.old}
            yield Misstep(entry, step.ts, step.proof, values)


def _is_minority_left_alone(inspection: Inspection, stops: Sequence[WorkStep]) -> bool:
    """Return whether after a stop of all nodes, most have logged no attempt to start; wait_for_all is another cause."""
    store = inspection.store
    runs = ((stop, find_last_run(store, stop.node, MESSAGING, inf)) for stop in stops)
    idle = [stop for stop, run in runs if run and (run.began or -inf) < stop.ts]
    is_restart = any(step.until != inf for step in inspection.work.select("all-stopped"))
    return is_restart and 2 * len(idle) >= len(group_parent_runs(store)) and not store.has("quorum.waiting_for_all")


def make_end_of_maintenance(inspection: Inspection, maintenance: WorkStep) -> WorkStep | None:
    """Return the end of a maintenance mode as a step of its own."""
    if maintenance.end_proof is None:
        return None
    return add_command(inspection.store, WorkStep(maintenance.last_seen, "maintenance-end", maintenance.end_proof))


def find_early_end(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that maintenance mode was ended while a node that had left in it was still out."""
    for maintenance in inspection.work.select("maintenance"):
        if end := make_end_of_maintenance(inspection, maintenance):
            stops = (stop for stop in inspection.work.select("stop") if maintenance.ts <= stop.ts < end.ts)
            out = {stop.node for stop in stops if date_return(inspection, stop) > end.ts} - inspection.removed
            if out:
                values = {"node": listing(sorted(out))}
                yield Misstep("maintenance-ended-early", end.ts, end.proof, values, (*out,), end, is_open=False)


def date_return(inspection: Inspection, hold: WorkStep) -> float:
    """Return when the node of a standby or a stop could run services again."""
    own = (away for away in read_absences(inspection.store) if away.node == hold.node and hold.covers(away.left))
    return max([hold.until or inf, *(away.rejoined or inf for away in own)])


def find_overlap(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that a node was taken out before another was back, so that no node or no majority was left."""
    members = {*group_parent_runs(inspection.store)} - inspection.removed
    holds = [step for step in inspection.list_steps("standby", "stop") if step.node in members]
    for step in inspection.work.select("standby", "stop"):
        others = [
            hold for hold in holds if hold.node != step.node and hold.ts < step.ts - SAME_MOMENT_S < (hold.until or inf)
        ]
        stopped = {hold.node for hold in (step, *others) if hold.kind == "stop"}
        lacks_votes = step.kind == "stop" and len(stopped) > 1 and 2 * len(stopped) >= len(members)
        if others and (lacks_votes or {hold.node for hold in (step, *others)} >= members):
            state = "stopped" if stopped - {step.node} else "in standby"
            values = {"node": step.node, "others": listing(sorted({hold.node for hold in others})), "state": state}
            yield Misstep("next-node-early", step.ts, step.proof, values, trigger=step, is_open=False)
            return


def find_nodes_not_upgraded(inspection: Inspection) -> Iterator[Misstep]:
    """Yield the nodes whose last run has the old release."""
    if not inspection.is_last_with("same-releases"):
        return
    upgrade = inspection.work.marks[-1]
    last = {node: runs[-1] for node, runs in group_parent_runs(inspection.store).items()}
    behind = [
        node
        for node, run in sorted(last.items())
        if node not in inspection.removed
        and run.how != "stopped"
        and shorten_release(run.version or upgrade.old) == upgrade.old
    ]
    if behind:
        values = {"node": listing(behind), "old": upgrade.old, "new": upgrade.new}
        yield Misstep("not-upgraded", upgrade.ts, upgrade.proof, values, (*behind,))


def find_idle_nodes(inspection: Inspection) -> Iterator[Misstep]:
    """Yield a new or fenced node on which no later Corosync runs, and which no peer has seen."""
    store = inspection.store
    for step in inspection.work.select("node-added", "fence"):
        run = find_last_run(store, step.node, MESSAGING, inf)
        is_running = run and run.how != "failed" and (run.began or -inf) >= inspection.work.began - SAME_MOMENT_S
        has_joined = any(step.node in row.members and (row.ts or -inf) >= step.ts for row in store.table("membership"))
        if step.until in (None, inf) and not (is_running or has_joined):
            yield Misstep("not-started", step.ts, step.proof, {"node": step.node})


def find_stopped_service(inspection: Inspection) -> Iterator[Misstep]:
    """Yield that a maintenance was ended while the service that had been stopped in it was still down."""
    for hold in (hold for hold in inspection.work.select(*MAINTENANCES) if hold.end_proof is not None):
        for stop in inspection.work.marks:
            if hold.ts <= stop.ts < hold.last_seen < (stop.until or inf):
                yield Misstep(
                    "service-not-started",
                    hold.last_seen,
                    stop.proof,
                    {"resource": stop.subject},
                    (stop.subject,),
                    is_open=False,
                )
