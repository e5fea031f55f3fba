"""A resource runs on no node.

## What it finds
- Services for which the CIB left no node to run on or to be promoted on: at the end of the bundle, or earlier for 30
  seconds or more. What was disabled is planned work; what needed it and was stopped with it is not. If a service's only
  nodes were put in standby or shut down, that counts while it lasts. Without logs, status output may supply the state
  for a CIB that has none.
- Services that a setting of the whole cluster still keeps down at the end of the logs: the resource default
  `target-role`, or the cluster property `stop-all-resources` or `symmetric-cluster`.
- Services that are not disabled, do not run in the newest CIB, and that the last transition did not start, even if no
  reason is found.
- Services that were stopped because their node was shut down or put in standby, while another node was up and did not
  take over. Once that is over, it counts if only Corosync, or nothing after a boot, was started there, or if the
  cluster sat idle for 15 seconds after a shutdown although that node was in standby or took over later. The shutdown of
  a whole cluster is not reported.
- As a warning, where the bundle has no CIB of that time: services that stay down after they had to leave their node,
  or were stopped together with a disabled resource.
- Services that the scheduler stopped although no fault, command or change came in the five minutes before, if the
  bundle would show one.
- Resources of a kind that Pacemaker 3 no longer supports (nagios, upstart, rkt), which its scheduler leaves out.
- Services whose systemd unit failed while they were unmanaged or in maintenance.
- Managed services whose systemd unit failed or was stopped outside the cluster, and that no monitor found in time.
- Resources that status output (`pcs status`, `crm_mon`, `clustat`) shows as stopped, failed or blocked on all nodes,
  although they are not disabled, and guests for which Proxmox HA found no node.

A resource that has just lost its last node by a failed operation is RSC801 to RSC804.

## Why it matters
The service is down, and the cluster does not start it by itself.

## What to do
1. [asks] Find out why the resource is not running:
   @explain-resource
2. [asks] Look for the usual reasons, which are lost quorum, no usable fencing device, a constraint that allows no
   node, or a fail count that reached migration-threshold:
   @show-status
3. @goal failure-cleared when='If it has failed'
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf

from pcmklog.common.windows import AFTERMATH_S
from pcmklog.model import SAYS_WHY, Event, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.rules.engine.series import report_series
from pcmklog.rules.resources._blocked import (
    report_blockage,
    report_cluster_stop,
    report_left_stopped,
    report_stranding,
    report_unmanaged_deaths,
    report_unnoticed_deaths,
)
from pcmklog.rules.resources._status import is_rejected_everywhere
from pcmklog.state.config.changes import read_changes
from pcmklog.state.resources.blocked import NODE_AWAY, UNREQUESTED, find_blockages, find_short_blockage
from pcmklog.state.resources.cluster_stops import find_cluster_stops
from pcmklog.state.resources.evictions import find_evictions
from pcmklog.state.resources.left_down import CHANGE_TO_STOP_S, list_unrestarted
from pcmklog.state.resources.stranded import find_stranded
from pcmklog.state.status.status_facts import (
    Stated,
    are_simultaneous,
    group_by_snapshot,
    has_dated_logs,
    list_status_facts,
)
from pcmklog.state.unexplained import find_unrequested_outages
from pcmklog.store import Store
from pcmklog.words import clock, list_first, listing

DOWN = ("stopped", "failed", "blocked")
CIB_TOOL = "the CIB"
NAMED = 4


@rule("RSC810", "resource-not-running", "error")
def resource_not_running(store: Store) -> Iterator[Finding]:
    """Report resources that do not run: first those that the CIB explains, then the logs, then status output."""
    blockages = find_blockages(store)
    blocked = [*filter(None, (report_blockage(store, blockage) for blockage in blockages))]
    switched_off = [*_report_cluster_stops(store, blocked)]
    blocked += switched_off
    stranded = [one for one in map(report_stranding, find_stranded(store)) if not _is_covered(one, blocked)]
    yield from (*blocked, *stranded)
    yield from report_unmanaged_deaths(store)
    yield from report_unnoticed_deaths(store)
    explained = [one.resources for one in blockages if one.is_present and one.intent != "failure"]
    explained += (one.resources for one in stranded if one.until is None)
    explained += (finding.resources for finding in switched_off)
    told = {name for names in explained for name in names}
    dropped = [*_report_dropped(store)]
    yield from dropped
    told.update(name for one in dropped for name in one.resources)
    yield from _report_status(store, told)
    yield from report_left_stopped(store, told)
    unrestarted = [*_report_unrestarted(store, told)]
    yield from unrestarted
    yield from (
        one for one in _report_unrequested(store) if not _is_covered(one, [*blocked, *stranded, *unrestarted, *dropped])
    )
    yield from _unrecovered(store)


def _report_cluster_stops(store: Store, blocked: Sequence[Finding]) -> Iterator[Finding]:
    """Yield the settings of the whole cluster that keep services down, unless the CIB has given the reason already."""
    for stop in find_cluster_stops(store):
        finding = report_cluster_stop(store, stop)
        if not _is_covered(finding, blocked):
            yield finding


def _report_dropped(store: Store) -> Iterator[Finding]:
    """Yield the resources that the scheduler leaves out when it converts the CIB, by their kind."""
    groups: dict[str, dict[str, Event]] = {}
    for event in store.events("cib.resource_dropped"):
        groups.setdefault(event.fields["what"], {}).setdefault(event.fields["rsc"], event)
    for what, events in groups.items():
        names, first = tuple(events), next(iter(events.values()))
        yield Finding(
            None,
            f"The scheduler on {first.node} left {listing(names[:NAMED])} out of the CIB at {clock(first.ts)}.",
            at=first.ts,
            evidence=tuple(events[name].id for name in names[:MAX_REPEATS]),
            extra={"resource": names[0], "what": what},
            resources=names,
            variant="class-dropped",
        )


def _report_unrestarted(store: Store, told: set[str]) -> Iterator[Finding]:
    if rows := [row for row in list_unrestarted(store) if row.resource not in told]:
        names = [*dict.fromkeys(row.parent or row.resource for row in rows)]
        changes = [one for one in read_changes(store) if 0 <= rows[0].began + 1 - one.ts <= CHANGE_TO_STOP_S]
        is_standby = any(
            (value.owner, value.name) == (rows[0].source, "standby") for one in changes for value in one.values
        )
        why = f" when {rows[0].source} entered standby mode" if is_standby else ""
        events = (row.began_event for row in rows if row.began_event is not None)
        yield Finding(
            None,
            f"The cluster stopped {listing(names[:NAMED])} at {clock(rows[0].began)}{why}, "
            "and did not request a start on any node.",
            at=rows[0].began,
            evidence=(*events, *(one.proof for one in changes)),
            severity="warning",
            extra={"resource": rows[0].resource},
            resources=tuple(row.resource for row in rows),
        )


def _report_unrequested(store: Store) -> Iterator[Finding]:
    """Yield the outages that nobody asked for, unless the CIB of that time shows a plan, or RSC816 has them."""
    for rows in find_unrequested_outages(store):
        first, ends = rows[0], [row.ended for row in rows if row.ended is not None]
        evicted = (row for one in find_evictions(store) for row in one.outages)
        finding = Finding(
            None,
            f"The cluster stopped {first.parent or first.resource} on {first.source} at {clock(first.began)}, "
            f"although the logs show no failure, command or change in the {AFTERMATH_S / 60:g} minutes before.",
            at=first.began,
            until=max(ends) if len(ends) == len(rows) else None,
            evidence=tuple(row.began_event for row in rows if row.began_event is not None),
            severity="warning" if len(ends) == len(rows) else "error",
            extra={"resource": first.resource},
            resources=tuple(row.resource for row in rows),
            variant=UNREQUESTED,
        )
        own = (one for one in find_blockages(store) if first.resource in one.resources)
        known = [one for one in own if one.at is not None and first.covers(one.at)]
        known += filter(None, [find_short_blockage(store, finding)])
        is_taken_away = any(reason.kind in NODE_AWAY for one in known for reason in one.roots)
        if not (first in evicted or is_taken_away or any(one.intent == "planned" for one in known)):
            yield finding


def _is_covered(finding: Finding, others: Sequence[Finding]) -> bool:
    """Return whether another finding is about one of the same resources in the same time."""
    since, until = finding.at or -inf, finding.until or inf
    overlapping = (one for one in others if (one.at or -inf) <= until and since <= (one.until or inf))
    return any({*finding.resources} & {*one.resources} for one in overlapping)


def _report_status(store: Store, told: set[str]) -> Iterator[Finding]:
    """Yield a finding for each snapshot that shows more stopped resources than are `told` already."""
    running = [
        fact for fact in list_status_facts(store) if fact.subject == "resource" and fact.node and fact.state not in DOWN
    ]
    for facts in group_by_snapshot(store):
        if facts[0].tool == CIB_TOOL and has_dated_logs(store):  # what is left has a finding from the logs
            continue
        new = [
            fact
            for fact in find_stopped_resources(facts)
            if told.isdisjoint((fact.name, strip_instance(fact.name))) and not _elsewhere(fact, running)
        ]
        told.update(fact.name for fact in new)
        if new:
            names = list(dict.fromkeys(fact.name for fact in new))
            was = "was" if len(names) == 1 else "were"
            at = new[0].taken
            when = f" at {clock(at)}" if at is not None else ""
            why, is_reason = _describe_obstacle(facts)
            suspicion = "" if why else _describe_rejected(store, facts)
            yield Finding(
                None,
                f"{list_first(names, NAMED)} {was} {_name_stop(facts)}{when}{why}, "
                f"according to {new[0].tool}{suspicion}.",
                at=at,
                evidence=tuple(fact.proof for fact in new),
                extra={"resource": names[0]} | ({SAYS_WHY: ""} if is_reason else {}),
                resources=tuple(names),
            )


def _name_stop(facts: list[Stated]) -> str:
    """Return what an output shows of a stopped resource.  A node that has not joined cannot see what its peers run."""
    states = {fact.state for fact in facts if fact.subject == "node"}
    return "shown as stopped" if states == {"offline"} and facts[0].tool != CIB_TOOL else "not running on any node"


def _describe_obstacle(facts: list[Stated]) -> tuple[str, bool]:
    """Return what in the same output keeps resources from running, and whether that is why they are down."""
    if facts[0].tool == CIB_TOOL:  # what does so in a CIB is a blockage
        return "", False
    said = {(fact.subject, fact.name, fact.state) for fact in facts}
    nodes = {fact.state for fact in facts if fact.subject == "node" and fact.action != "guest"}
    if ("quorum", "", "no") in said:
        return " because the partition had no quorum", True
    if ("warning", "maintenance mode", "on") in said:
        return " while the cluster was in maintenance mode", False
    if nodes == {"offline"}:
        return " because all nodes were shown as offline", True
    if nodes and not nodes & {"online", "unclean"}:
        return f" because no node could run resources ({listing(sorted(nodes))})", True
    return "", False


def _describe_rejected(store: Store, facts: list[Stated]) -> str:
    """Return a remark on the resources that no node may run; a status does not show what depends on them."""
    running = {strip_instance(fact.name) for fact in facts if fact.subject == "resource" and fact.state not in DOWN}
    rejected = {strip_instance(fact.name) for fact in facts if is_rejected_everywhere(store, fact)}
    if not (names := sorted(rejected - running)[:NAMED]):
        return ""
    was, it = ("were", "them") if names[1:] else ("was", "it")
    return f"; {listing(names)} {was} rejected on every node, which holds back whatever depends on {it}"


def _unrecovered(store: Store) -> Iterator[Finding]:
    """Guests of a fenced node that Proxmox HA could start nowhere; it tries again every ten seconds."""
    groups: dict[str, list[Event]] = {}
    for event in store.events("ha.recovery_failed"):
        groups.setdefault(event.fields.get("rsc", "a service"), []).append(event)
    for resource, lines in groups.items():
        lead = f"{resource} was not running at {clock(lines[0].ts)}"
        title = f"{lead}: {lines[0].fields.get('source')} was fenced, and Proxmox HA found no other node for it."
        yield replace(report_series(None, title, lines), resources=(resource,), variant="not-recovered")


def find_stopped_resources(facts: list[Stated]) -> list[Stated]:
    """Return the resources that run nowhere although they should; the instances of a clone count as one."""
    resources = [fact for fact in facts if fact.subject == "resource"]
    up = {strip_instance(fact.name) for fact in resources if fact.state not in DOWN or fact.node}
    failed = {strip_instance(fact.name) for fact in facts if fact.subject == "operation"}
    return [
        fact
        for fact in resources
        if fact.state in DOWN
        and not fact.node
        and not fact.reason
        and fact.tool != "ha-manager"
        and strip_instance(fact.name) not in up | failed
    ]


def _elsewhere(fact: Stated, running: list[Stated]) -> bool:
    """Whether another node, cut off from this one, showed the resource as running at that time."""
    return any(one.name == fact.name and are_simultaneous(one, fact) for one in running)
