"""A resource failed while it was running.

## What it finds
Recurring monitors that failed or found the resource stopped, and first checks (probes) that ended with an error. A
probe that finds a resource stopped, not installed or running is not reported. A monitor that timed out is RSC804. If an
excerpt has no results, the agent's own error message counts, with lower confidence. If systemd had stopped the service
and the cluster had not asked for it, the finding says so. An entry under "Failed Resource Actions" whose wording is not
known is quoted under this code, whatever its operation. A failure that was declared from outside with
`crm_resource --fail` (operation `asyncmon`) is reported as such.

## Why it matters
The service was down or not usable until the cluster recovered it: stop and start, on this node or another one. If many
monitors fail at once, suspect the node rather than the services.

## What to do
1. [reads] Read what the service logged before the failure was reported, in its own log and in the system log:
   @read-log
2. If it is not clear why the check fails, run the check manually:
   @force-check
3. [reads] The failure counts towards `migration-threshold`.
   @goal failure-cleared form=node
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.unread_actions import detect_unread_actions
from pcmklog.rules.resources._operations import (
    READS,
    Episode,
    advise_on_denial,
    describe_repeats,
    group_episodes,
    mark_declared,
    quote_bare_output,
)
from pcmklog.rules.resources._status import abandoned_resources, failed_operations, timed_out
from pcmklog.state.replication.databases import index_databases
from pcmklog.state.resources.failures import DECLARED
from pcmklog.state.resources.outside.units import find_outside_stop
from pcmklog.state.resources.tables import index_services, list_outages, list_runs
from pcmklog.store import Store
from pcmklog.words import clock

DEMOTED_S = 180.0  # from the request for a demotion to the first monitor after it


@rule("RSC803", "monitor-failed", "error", reads=READS)
def monitor_failed(store: Store) -> Iterator[Finding]:
    """Report the monitors that failed, by node."""
    episodes = group_episodes(store, lambda failure: failure.task in ("monitor", "probe") and not failure.timed_out)
    for episode in (part for whole in episodes for part in _split_off_stopped(store, whole)):
        finding = advise_on_denial(store, episode.finding())
        stop = None if finding.at is None else find_outside_stop(store, finding.resources, episode.node, finding.at)
        if stop:
            finding = replace(
                finding,
                title=f"{finding.title.rstrip('.')}. Unit {stop.unit} had been stopped outside the cluster.",
                evidence=(*finding.evidence, stop.event),
                advice="",
                extra={"resource": stop.resource, "unit": stop.unit.removesuffix(".service")},
                variant="stopped-outside",
            )
        yield _mark_demoted(store, finding, episode) or finding
    for episode in group_episodes(store, lambda failure: failure.task == DECLARED):
        count = describe_repeats(failure.rsc for failure in episode.failures)
        yield mark_declared(episode.finding(), f" {episode.failures[0].when}{count}")
    yield from quote_bare_output(store, ["monitor", "probe"])


def _mark_demoted(store: Store, finding: Finding, episode: Episode) -> Finding | None:
    """Return the finding as the effect of a demotion, if that is how the agent demotes and nothing ran since."""
    name = strip_instance(episode.failures[0].rsc)
    own = (
        row for row in list_outages(store) if (row.resource, row.role, row.source) == (name, "promoted", episode.node)
    )
    demotion = next(
        (
            row
            for row in own
            if row.cause == "stopped" and finding.at is not None and 0 <= finding.at - row.began <= DEMOTED_S
        ),
        None,
    )
    database = index_databases(store).get(name) if demotion and len(finding.resources) == 1 else None
    if not (demotion and database and database.software.replication.get("stops_to_demote")):
        return None
    runs = (run for run in list_runs(store) if (run.resource, run.node) == (name, episode.node))
    if any(finding.at is not None and demotion.began < run.first_seen < finding.at for run in runs):
        return None
    title = f"{name} was not running on {episode.node} at {clock(finding.at)}, after its demotion."
    return replace(
        finding, title=title, lead="", severity="warning", advice="", variant="demoted", extra={"resource": name}
    )


def _split_off_stopped(store: Store, episode: Episode) -> list[Episode]:
    """Return the failures of a group that was stopped outside the cluster apart from those of other groups."""
    parents = {name: service.parent for name, service in index_services(store).items() if service.parent}
    groups = [parents.get(strip_instance(failure.rsc)) for failure in episode.failures]
    firsts = {failure.rsc: failure for failure in reversed(episode.failures)}.values()
    for failure in firsts if len({*groups} - {None}) > 1 else ():
        group = parents.get(strip_instance(failure.rsc))
        if group and failure.ts is not None and find_outside_stop(store, (failure.rsc,), episode.node, failure.ts):
            own = tuple(one for one, other in zip(episode.failures, groups, strict=True) if other == group)
            rest = tuple(one for one, other in zip(episode.failures, groups, strict=True) if other != group)
            return [episode._replace(failures=own), episode._replace(failures=rest)]
    return [episode]


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report failed monitors and probes, and resources in the state FAILED."""
    yield from failed_operations(
        store, lambda fact: fact.action in ("", "monitor", "probe", DECLARED) and not timed_out(fact)
    )
    yield from detect_unread_actions(store, "resource")
    yield from abandoned_resources(
        store,
        ("crm_mon", "pcs status", "crm status"),
        "{name} was in the state FAILED{where}",
        "state-failed",
        ("RSC80",),
        blocked="{name} was FAILED and blocked{where}",
    )
