"""Find what is still in force on a node at the end of the logs, and would turn its recovery into a new failure.

Unlike a hazard, an obstacle withholds no runbook, because the reader can remove it with one step beforehand.
Each obstacle needs a line or a setting that shows it, and is dropped if a later line shows its end.
"""

from collections.abc import Iterator, Mapping
from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.history.change import is_on
from pcmklog.state.host.actions.activities import read_administration, read_effects
from pcmklog.state.host.actions.job_effects import JobEffect, list_job_effects, list_last_runs
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.nodes.roster import load_last_placement
from pcmklog.state.resources.outside.foreign_mounts import list_foreign_mounts
from pcmklog.state.resources.places import read_service_history
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib

CLUSTER_DAEMONS = ("corosync", "pacemaker", "pacemakerd", "aisexec", "sbd", "dlm_controld")
AGENT_PACKAGES = ("resource-agents", "resource-agents-base")
PACKAGED_AGENTS = "ocf:heartbeat:"


class Obstacle(NamedTuple):
    """An obstacle on a node.  The `subject` is the command, job, directory or package that it is about."""

    kind: Literal["terminate", "job", "suspended", "mounted", "in-use", "agents"]
    node: str
    subject: str = ""
    resources: tuple[str, ...] = ()


def list_termination_requests(cib: Cib, node: str) -> list[Obstacle]:
    """Return a permanent `terminate` attribute.  Fencing clears only the transient attribute of that name."""
    if node not in cib.nodes:
        return []
    attributes = cib.nodes[node].attributes
    is_set = attributes.flag("terminate") or attributes.number("terminate") > 0
    return [Obstacle("terminate", node)] if is_set and attributes["terminate"].owner != "status" else []


def list_killing_jobs(store: Store, node: str) -> Iterator[Obstacle]:
    """Yield the scheduled jobs that have run on a node, and that kill or freeze a cluster daemon there."""
    for run in list_last_runs(store, node, -inf, inf):
        if run.kind == "oneshot":  # no schedule is known
            continue
        killing = next((found for found in list_job_effects(store, run) if _kills_daemon(found, node)), None)
        if killing and not _was_job_changed(store, killing, node):
            yield Obstacle("job", node, run.name)


def _kills_daemon(found: JobEffect, node: str) -> bool:
    effect = found.effect
    is_daemon = effect.target.removesuffix(".service") in CLUSTER_DAEMONS or effect.target.startswith("pacemaker-")
    return is_daemon and effect.kind in ("killed", "frozen") and is_on(effect, node)


def _was_job_changed(store: Store, found: JobEffect, node: str) -> bool:
    """Return whether the file, the timer or a crontab was changed after the last run of a job."""
    ran, timer = found.effect.ts, f"{found.job.removesuffix('.service')}.timer"
    for change in read_effects(store):
        if change.ts <= ran or not is_on(change, node):
            continue
        if change.target == found.file and change.kind in ("removed", "moved", "written"):
            return True
        if change.target == timer and change.kind in ("disabled", "masked"):
            return True
    later = (own for own in read_administration(store) if own.ts > ran and own.node == node)
    return any(is_command_of_kind(own.subject, "changes_crontab") for own in later)


def list_suspensions(store: Store, node: str) -> list[Obstacle]:
    """Return the command that suspended a node's virtual machine, if no device has fenced that node afterwards."""
    last = next((row for row in reversed(read_fencings(store)) if row.target == node), None)
    if last is None or last.outcome != "confirmed":
        return []
    names = {node, node.partition(".")[0]}
    for command in reversed(read_administration(store)):
        if names.isdisjoint(command.subject.split()):
            continue
        if is_command_of_kind(command.subject, "ends_guest_suspension"):
            return []
        if is_command_of_kind(command.subject, "suspends_guest"):
            return [] if list_boot_spans(store, node, command.ts) else [Obstacle("suspended", node, command.subject)]
    return []


def list_outside_mounts(store: Store, states: Mapping[str, str]) -> Iterator[Obstacle]:
    """Yield the exclusive file systems that are mounted outside the cluster, on a booted node or on any other."""
    for mount in list_foreign_mounts(store):
        if states.get(mount.node) == "booted":
            yield Obstacle("mounted", mount.node, mount.directory or mount.own_directory, (mount.resource,))
        else:
            subject = f"{mount.device} on {mount.directory}" if mount.directory else mount.device
            yield Obstacle("in-use", mount.node, subject, (mount.resource,))


@once
def list_removed_agents(store: Store) -> list[Obstacle]:
    """Return the nodes that have lost the package with the standard agents, each with the resources that need it."""
    placement = load_last_placement(store)
    changes = (own for own in read_effects(store) if own.kind in ("installed", "uninstalled"))
    last = {change.node: change for change in changes if change.target in AGENT_PACKAGES}
    removals = [change for change in last.values() if change.kind == "uninstalled"]
    if placement is None or not removals:
        return []
    names = tuple(own.id for own in placement.cib.resources.values() if own.agent.startswith(PACKAGED_AGENTS))
    lasting = (own for own in removals if not _has_agent_worked(store, names, own.node, own.ts))
    return [Obstacle("agents", own.node, own.target, names) for own in lasting if own.node]


def _has_agent_worked(store: Store, resources: tuple[str, ...], node: str | None, since: float) -> bool:
    history = read_service_history(store)
    results = (row for name in resources for task in ("start", "stop") for row in history.list_successes(name, task))
    return any(row.node == node and row.ts > since for row in results)
