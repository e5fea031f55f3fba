"""What still keeps a cluster from being whole when the logs end, whichever rule found the incident."""

from collections.abc import Iterator, Mapping, Sequence
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.times import is_after, is_at_or_after
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import group_rows
from pcmklog.incidents.catalogue import get_step
from pcmklog.incidents.claims.concluded import EffectStands, ParameterChanged
from pcmklog.incidents.claims.observed import ServiceEndState
from pcmklog.incidents.findings.tables import load_finding_roles
from pcmklog.incidents.impact.downtime import is_lasting
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.main_cause import has_several_harms
from pcmklog.incidents.steps.done import has_booted
from pcmklog.model import GRAVE
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.render import GOAL
from pcmklog.rules.engine.causes import is_service_end
from pcmklog.state.fencing.requests import list_spared_nodes, read_fencings
from pcmklog.state.placement.history import find_input, load_latest_cib, load_placement
from pcmklog.state.resources.outside.second_copies import list_strays
from pcmklog.store import Row, Store, once
from pcmklog.words import capitalize_clause, listing

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement, Reason

WAY_BACK = (
    "[reads] The quickest way to recover is to let <service> return to <node>, where it last ran. "
    "[premise: can-take-service]"
)
SECOND_COPY_BY_KIND = {"address": "second-address", "mount": "second-mount"}
"""The catalogue entries that find and end a second copy, by what the resource provides."""
WITHOUT_DATA = ("address", "connectivity", "interface")
CLEAR_MOVES = "@clear-moves"
FAILED = ("fail-count", "hard-error", "fatal-error")
SWITCHED_OFF = ("standby", "maintenance", "unmanaged", "target-role", "stop-all", "health")
"""Kinds of reasons: those that a cleanup lifts, and those that somebody has set for a while."""


class Harm(NamedTuple):
    """The template of the step that undoes a harm; the commands of one of the `equivalents` undo it too."""

    step: str
    values: Mapping[str, str]
    equivalents: tuple[str, ...] = ()


def list_stray_copies(store: Store, report: IncidentReport) -> Iterator[Harm]:
    """Yield the copies of the incident's services that run outside the cluster."""
    return (
        Harm("@goal unit-stopped form=stray resource=<resource>", stray._asdict())
        for stray in list_strays(store, _list_resources(report))
    )


def list_second_copies(store: Store, report: IncidentReport) -> Iterator[Harm]:
    """Yield a step for each node on which Pacemaker ended and left services running that now run elsewhere too."""
    states = (state for state in report.state if isinstance(state, ServiceEndState) and state.second_copy_on)
    for node, own in group_rows(states, "second_copy_on").items():
        names = [state.name for state in own]
        steps = map(get_step, ("second-copy", *_choose_copy_checks(store, names)))
        yield Harm("\n".join(steps), {"node": node, "services": listing(names)})


def list_unfenced_copies(store: Store, report: IncidentReport) -> Iterator[Harm]:
    """Yield a step if services still run on several nodes because a fence device did nothing."""
    states = (state for state in report.state if isinstance(state, ServiceEndState))
    doubled = [state for state in states if state.place.nodes[1:] and _is_doubled(report, state)]
    if any(not list_spared_nodes(store).isdisjoint(state.place.nodes) for state in doubled):
        yield Harm(get_step("unfenced-copies"), {"services": listing(state.name for state in doubled)})


def _is_doubled(report: IncidentReport, state: ServiceEndState) -> bool:
    faults = (one for one in report.findings if one.code in load_finding_roles()["active_twice"])
    return any(name in state.resources for fault in faults for name in fault.resources)


def _choose_copy_checks(store: Store, services: Sequence[str]) -> list[str]:
    """Return the catalogue entries for the kinds of resources in some services; all entries if these are unknown."""
    cib = load_latest_cib(store)
    members = [cib.resources[name] for service in services for name in cib.units(service)] if cib else []
    entries = {SECOND_COPY_BY_KIND.get(member.software.provides, "second-process") for member in members}
    return [entry for entry in ("second-process", "second-mount", "second-address") if entry in entries or not members]


def list_blocked_copies(store: Store, report: IncidentReport) -> Iterator[Harm]:
    """Yield a step for each resource that still runs on several nodes, and that Pacemaker is told to leave alone."""
    was_blocked = any("blocked" in finding.extra for finding in report.findings)
    if not was_blocked or (placement := _load_current_placement(store)) is None:
        return
    from pcmklog.state.reactions.settings import CibSettings  # noqa: PLC0415 - only a bundle with a CIB needs it

    settings = CibSettings(placement.cib)
    for name in _list_resources(report):
        option = settings.read_meta(name, "multiple-active")
        if option is None or option.value != "block" or placement.cib.resources[name].is_cloned:
            continue
        if name in placement.resources and len(nodes := placement.resources[name].running_on) > 1:
            yield Harm(get_step("blocked-copies"), {"resource": name, "nodes": listing(nodes)})


def list_doubled_data(store: Store, report: IncidentReport) -> Iterator[Harm]:
    """Yield a check for each resource that was active on several nodes, unless the CIB shows that it has no data."""
    faults = [finding for finding in report.findings if finding.severity in GRAVE and finding.resources]
    if not (faults and report.diagnosis):
        return
    codes = load_finding_roles()["active_twice"]
    doubled = [name for fault in faults if fault.code in codes for name in fault.resources]
    # A failed probe supersedes the finding of that rule, but the scheduler's message is still in the logs.
    for event in store.events("resource.active_twice"):
        name = strip_instance(event.fields.get("rsc", ""))
        failed = (fault.at for fault in faults if fault.at and name in fault.resources)
        if any(abs(at - (event.ts or inf)) <= SAME_MOMENT_S for at in failed):
            doubled.append(name)
    cib = load_latest_cib(store) if doubled else None
    for name in dict.fromkeys(map(strip_instance, doubled)):
        resource = cib.resources.get(name) if cib else None
        if resource is None or resource.software.provides not in WITHOUT_DATA:
            yield Harm(get_step("check-shared-data"), {"resource": name})


def has_replication_gap(store: Store, report: IncidentReport) -> bool:
    """Return whether the incident is about a replication that is still off."""
    if not store.has("drbd.connection"):
        return False
    from pcmklog.state.replication.gaps import list_gaps  # noqa: PLC0415 - only a bundle with DRBD needs it

    proofs = {proof for one in report.findings if one.severity != "info" for proof in one.evidence}
    return any(line.event.id in proofs for gap in list_gaps(store) if gap.ended is None for line in gap.lines)


def list_ways_back(store: Store, report: IncidentReport) -> Iterator[Harm]:
    """Yield the standby or ban that alone keeps a service from its last node, while it fails to start elsewhere.

    There is none after a failed stop, which may block all starts, or where that node has the cause too.
    """
    failures = [one for one in report.findings if one.resources and one.severity != "info"]
    if any(one.operation == "stop" for one in failures) or any(isinstance(c, ParameterChanged) for c in report.cause):
        return
    starts = {(strip_instance(one.resources[0]), one.node) for one in failures if one.operation == "start"}
    down = [row for row in report.incident.outages if is_lasting(row) and row.role == "started"]
    harmed = {node for one in report.cause if isinstance(one, EffectStands) for node in one.nodes}
    for row in (one for one in down if one.source not in harmed):
        nodes = {node for name, node in starts if name == row.resource}
        if nodes and row.source not in nodes and _has_run_well(store, row) and (last := _load_current_placement(store)):
            service = row.parent or row.resource
            members = [one.resource for one in down if (one.parent or one.resource) == service]
            for harm in _list_settings(last, _find_only_barrier(last, members, row.source)):
                values = {**harm.values, "node": row.source, "service": service}
                yield harm._replace(step=f"{WAY_BACK} {harm.step}", values=values)


def _has_run_well(store: Store, outage: Row) -> bool:
    """Return whether the last run of a resource on the node that it left ended with a clean stop."""
    runs = [one for one in store.table("resource_run") if (one.resource, one.node) == (outage.resource, outage.source)]
    return bool(runs) and max(runs, key=lambda one: one.first_seen).ending == "stopped"


def _find_only_barrier(placement: Placement, resources: Sequence[str], node: str) -> list[Reason]:
    """Return the standby or ban that somebody has set, if nothing else keeps the resources from a node."""
    from pcmklog.state.attributes.setters import is_agent_standby  # noqa: PLC0415 - only a bundle with a CIB needs it

    if node not in placement.cib.nodes or is_agent_standby(placement.cib.nodes[node]):
        return []
    reasons = (one for name in resources if name in placement.resources for one in placement.chain(name, node=node))
    roots = {one.identity: one for one in reasons if not one.after and one.node in (node, None)}
    is_alone = len(roots) == 1 and placement.nodes[node].is_online
    return [
        one for one in roots.values() if is_alone and (one.kind == "ban" or (one.kind == "standby" and not one.subject))
    ]


def list_barriers(store: Store, report: IncidentReport) -> Iterator[Harm]:
    """Yield what keeps the incident's services from a node in the last CIB: settings first, then failures."""
    resources = _list_resources(report)
    if not resources or (placement := _load_current_placement(store)) is None:
        return
    known = [name for name in resources if name in placement.resources]
    roots = [reason for name in known for reason in placement.reasons(name) if not reason.after]
    yield from () if _was_restarted_in_place(report) else _list_settings(placement, roots)
    over = (
        inf if report.incident.recovered is None else report.incident.recovered + SAME_MOMENT_S
    )  # later ones are not its own
    repaired = (
        " repaired=yes" if report.main_cause and report.main_cause.repair and not has_several_harms(report) else ""
    )
    for name in (name for name in known if not placement.cib.resources[name].is_fence_device):
        failures = [one for one in roots if one.resource == name and one.kind in FAILED and not is_after(one.at, over)]
        # The failures of a node that has left are forgotten when it joins.
        nodes = [node for node, state in placement.nodes.items() if state.is_online and not state.is_shutting_down]
        failures = [one for one in failures if not _was_erased(store, one)]
        if barred := [node for node in nodes if any(one.node in (node, None) for one in failures)]:
            yield Harm(f"@goal failure-cleared form=node{repaired}", {"resource": name, "node": listing(barred)})


def _was_restarted_in_place(report: IncidentReport) -> bool:
    """Return whether a service ended and came back on its node at once, so that no other node had a part in it."""
    rows = report.incident.outages
    is_only_end = all(is_service_end(one) for one in report.findings if one.severity != "info")
    return (
        is_only_end
        and bool(rows)
        and all(row.ended and row.target == row.source for row in rows)
        and all(one.is_well for one in report.state)
    )


def _was_erased(store: Store, failure: Reason) -> bool:
    """Return whether a fencing or a reboot has erased a failure that the newest CIB still shows."""
    if has_booted(store, failure.node, failure.at or inf):
        return True
    own = (row for row in read_fencings(store) if row.target == failure.node and row.is_done)
    return any(is_at_or_after(row.ended, (failure.at or inf) - SAME_MOMENT_S) for row in own)


def _list_settings(placement: Placement, roots: Sequence[Reason]) -> Iterator[Harm]:
    """Yield standby, maintenance, disabled resources and the bans of moves; other constraints are the design."""
    from pcmklog.state.placement.remedies import lift_step  # noqa: PLC0415 - only a bundle with a CIB needs it

    bans = {one.id: one.resource for one in placement.cib.locations if one.id.startswith("cli-ban-")}
    for reason in {one.identity: one for one in roots if one.ids}.values():
        is_ban = reason.kind == "ban" and reason.subject in bans
        if (is_ban or reason.kind in SWITCHED_OFF) and (step := lift_step(reason, placement.cib)):
            values = {"reason": capitalize_clause(reason.text), "resource": bans.get(reason.subject, reason.resource)}
            template = step if GOAL.match(step) else f"[reads] <reason>. {step}"  # a runbook names what it ends
            yield Harm(template, values, (CLEAR_MOVES,) if is_ban else ())


def _list_resources(report: IncidentReport) -> list[str]:
    """Return the resources that were down or failed."""
    failed = (name for one in report.findings if one.severity != "info" for name in one.resources)
    return [*dict.fromkeys(map(strip_instance, (*(row.resource for row in report.incident.outages), *failed)))]


@once
def _load_current_placement(store: Store) -> Placement | None:
    """Return the placement in the newest CIB with a status, unless the scheduler has seen a later state."""
    newest = find_input(store)
    if newest is None or newest.ts is None or not newest.has_status:
        return None
    is_outdated = any(is_after(event.ts, newest.ts + SAME_MOMENT_S) for event in store.events("transition.calculated"))
    return None if is_outdated else load_placement(store, newest.source)
