"""The general test at shutdown: find the unit that is tied to a failure and that systemd stopped too early."""

from collections.abc import Iterator
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.suspects.ordering.ties import Tie, select_best
from pcmklog.incidents.causes.suspects.ordering.victims import Victim, describe_link
from pcmklog.incidents.findings.roles import load_finding_roles
from pcmklog.state.host.boots.unit_jobs import Phase, UnitJob, find_phase, read_unit_jobs
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.sequences.daemon_run import MCP


class StoppedUnit(NamedTuple):
    """A unit that systemd had begun to stop at a failure."""

    tie: Tie
    job: UnitJob


def find_stopped_units(victim: Victim, shutdown: Phase) -> list[StoppedUnit]:
    """Return the units with the best tie to a failure, among those that a shutdown had already taken away."""
    jobs = {job.key: job for job in read_unit_jobs(victim.failure.store, shutdown) if _is_gone(job, victim.at)}
    ties = [tie for tie in victim.list_ties() if tie.unit.key in jobs] if jobs else []
    return [StoppedUnit(tie, jobs[tie.unit.key]) for tie in select_best(ties)]


def _is_gone(job: UnitJob, at: float) -> bool:
    """Return whether a unit had begun to stop at a time; a mount is there until it is gone."""
    return (job.done if job.mount_point else job.began) <= at + ROUNDING_S


def find_cut_link(failure: Failure) -> tuple[Victim, Phase] | None:
    """Return the Corosync that lost its peers while its host was shutting down and Pacemaker still ran."""
    if failure.finding.code not in load_finding_roles()["lost_contact"]:
        return None
    shutdowns = [*_list_unfinished_shutdowns(failure)]
    if len(shutdowns) != 1:
        return None
    return describe_link(failure, shutdowns[0].node, failure.at), shutdowns[0]


def _list_unfinished_shutdowns(failure: Failure) -> Iterator[Phase]:
    store, at = failure.store, failure.at
    for row in store.table("node"):
        phase = find_phase(store, row.name, at)
        if phase and phase.kind == "shutdown" and _is_involved(failure, row.name):
            run = find_last_run(store, row.name, MCP, at)
            has_finished = run is not None and run.how != "lost" and (run.ended or inf) <= at
            if not has_finished:
                yield phase


def _is_involved(failure: Failure, node: str) -> bool:
    return any(node == finding.node or node in finding.nodes for finding in failure.case.findings)
