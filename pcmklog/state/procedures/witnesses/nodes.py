"""The steps that the runs of the daemons show: stops and starts, reboots, new releases and stacks, and fencings."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import LONGEST_REBOOT_S, SAME_MOMENT_S
from pcmklog.database.rows import group_rows
from pcmklog.state.fencing.episodes import list_fencing_episodes
from pcmklog.state.nodes.absences import Absence, read_absences, select_departures
from pcmklog.state.nodes.left_out import BOOTS
from pcmklog.state.nodes.roster import HALTING
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.nodes.shutdown_requests import index_shutdown_requests
from pcmklog.state.placement.history import list_inputs, load_cib
from pcmklog.state.procedures.model import WorkStep
from pcmklog.state.releases.compatibility import shorten_release
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, DaemonRunRow, read_runs
from pcmklog.store import Store, once
from pcmklog.words import version_key

STACKS = {"plugin-v0": "the plugin with ver: 0", "plugin-v1": "the plugin with ver: 1", "cman": "CMAN"}
MAX_STOPS = 100  # of a node; the latest are examined


def list_node_steps(store: Store) -> list[WorkStep]:
    """Return the steps of all nodes."""
    parents, steps = group_parent_runs(store), list[WorkStep]()
    for runs in parents.values():
        recent = runs[-MAX_STOPS:]
        for place, run in enumerate(recent, 1):
            later = (other for other in recent[place:] if (other.began or other.last or inf) >= (run.stopping or inf))
            following = next(later, None)  # not a second one that was refused while this one ran
            steps += _follow_restart(store, run, following)
    for absence in read_absences(store)[-MAX_STOPS:]:
        if absence.is_planned and absence.node not in parents:
            steps += _read_peer_logs(store, absence)
        elif absence.fenced is not None:
            steps += find_request_to_fence(store, absence)
    for episode in list_fencing_episodes(store)[-MAX_STOPS:]:
        if (
            (episode.manual_command or episode.is_by_attribute)
            and episode.failures
            and episode.began
            and not _was_away(store, episode.target, episode.began)
        ):
            steps.append(WorkStep(episode.began, "fence-failed", episode.rows[0].id, episode.target))
    members = {node.name for node in store.table("node") if node.name in parents or not node.has_logs}
    return [*steps, *_find_full_stops(steps, members)]


@once
def date_first_start(store: Store) -> float:
    """Return when the first daemon of the cluster was started; -inf if one ran when the logs begin."""
    return min((run.began or -inf for run in read_runs(store)), default=-inf)


@once
def group_parent_runs(store: Store) -> dict[str, list[DaemonRunRow]]:
    """Return for each node the runs of the process that starts Pacemaker's daemons."""
    runs = (run for run in read_runs(store) if run.role == MCP or (run.role, run.stack) == (MESSAGING, "plugin-v0"))
    return dict(group_rows(sorted(runs, key=lambda run: run.began or -inf), "node"))


def _follow_restart(store: Store, run: DaemonRunRow, following: DaemonRunRow | None) -> Iterator[WorkStep]:
    """Yield the orderly stop of a run, and what had changed at the next start."""
    if run.how != "stopped" or run.stopping is None or run.stopping_event is None:
        return
    if index_shutdown_requests(store).is_own_decision(run.node, run.stopping):
        return
    started, start = (following.began or following.last or inf, following.began_event) if following else (inf, None)
    own = (away for away in read_absences(store) if away.node == run.node)
    absence = next((away for away in own if run.stopping - SAME_MOMENT_S <= away.left <= started), None)
    if following is None and absence and absence.rejoined and not _has_later_run(store, run):
        started = absence.rejoined  # its own log has ended
    yield WorkStep(run.stopping, "stop", run.stopping_event, run.node, until=started, end_proof=start)
    if absence and absence.booted and absence.fenced is None:
        boots = (event.id for event in store.events(*BOOTS, node=run.node) if (event.ts or -inf) >= absence.booted)
        reboot = WorkStep(min(absence.booted, started), "reboot", next(boots, run.stopping_event), run.node)
        yield reboot._replace(off_since=_find_long_halt(store, reboot, run.stopping))
    if following and start is not None:
        yield from _compare_runs(store, run, following, WorkStep(started, "", start, run.node))


def _find_long_halt(store: Store, boot: WorkStep, stopped: float) -> float | None:
    """Return when a node halted, if it then stayed off for longer than a reboot takes."""
    halts = (event.ts for event in store.events(HALTING, node=boot.node) if event.ts and stopped <= event.ts <= boot.ts)
    halted = max(halts, default=None)
    return halted if halted is not None and boot.ts - halted > LONGEST_REBOOT_S else None


def _has_later_run(store: Store, run: DaemonRunRow) -> bool:
    last = find_last_run(store, run.node, MESSAGING, inf)
    return last is not None and (last.began or -inf) > (run.stopping or inf)


def _compare_runs(store: Store, run: DaemonRunRow, following: DaemonRunRow, start: WorkStep) -> Iterator[WorkStep]:
    if run.role == following.role == MCP and following.version:
        old = shorten_release(run.version or find_first_release(store, run.stopping or -inf))
        if old and version_key(old) < version_key(new := shorten_release(following.version)):
            yield start._replace(kind="upgrade", old=old, new=new)
    before, after = (find_last_run(store, run.node, MESSAGING, at) for at in (run.stopping or -inf, start.ts))
    if before and after and before.stack != after.stack != "plugin-v0":
        old, new = STACKS.get(before.stack or "", ""), STACKS.get(after.stack or "", "")
        if old and new and before.stack != "cman":
            yield start._replace(kind="stack", old=old, new=new)


def find_first_release(store: Store, before: float) -> str:
    """Return the release of the DC when the logs begin.  It stands for the nodes whose startup is not logged."""
    began = min((node.first_ts for node in store.table("node") if node.first_ts), default=before)
    earlier = [saved for saved in list_inputs(store) if saved.ts and saved.ts <= before + SAME_MOMENT_S]
    first = min(earlier, key=lambda saved: abs((saved.ts or inf) - began), default=None)
    cib = load_cib(store, first.source) if first else None
    return shorten_release(cib.properties.text("dc-version")) if cib else ""


def _read_peer_logs(store: Store, absence: Absence) -> Iterator[WorkStep]:
    for departure in select_departures(store, absence)[:1]:
        yield WorkStep(absence.left, "stop", departure.event, absence.node, until=absence.rejoined or inf)


def find_request_to_fence(store: Store, absence: Absence) -> Iterator[WorkStep]:
    """Yield a fencing that a tool asked for; none if an attempt failed, or the node was lost before."""
    for episode in list_fencing_episodes(store):
        if (episode.target, episode.fenced) != (absence.node, absence.fenced) or episode.began is None:
            continue
        was_member = (absence.lost or inf) >= episode.began
        if (
            (episode.manual_command or episode.is_by_attribute)
            and was_member
            and not (episode.failures or episode.is_confirmed)
        ):
            yield WorkStep(episode.began, "fence", episode.rows[0].id, absence.node, until=absence.rejoined or inf)


def _was_away(store: Store, node: str, at: float) -> bool:
    return any(away.node == node and away.noticed < at < (away.rejoined or inf) for away in read_absences(store))


def _find_full_stops(steps: Sequence[WorkStep], members: set[str]) -> Iterator[WorkStep]:
    """Yield the times in which all members were stopped; if one was rebooted first, they were to be done in turn."""
    out: dict[str, float] = {}
    for step in sorted(steps, key=lambda step: step.ts) if len(members) > 1 else ():
        if step.kind == "reboot":
            out.pop(step.node, None)
        elif step.kind == "stop":
            out = {node: back for node, back in out.items() if back > step.ts} | {step.node: step.until or inf}
            if out.keys() >= members:
                yield WorkStep(step.ts, "all-stopped", step.proof, until=min(out.values()))
