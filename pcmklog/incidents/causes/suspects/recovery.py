"""Explain why the cluster did not recover a failed service.

A *hold* is something in the CIB that keeps the cluster from acting on a failure, such as maintenance mode. A *gap* is a
defect in the monitoring, such as a missing or disabled monitor. The third explanation is a node that Pacemaker's
environment puts into standby mode at each start.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING

from pcmklog.common.windows import LEFT_DOWN_S, NOTABLE_WAIT_S, SAME_MOMENT_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.judging.rulings import NOTED, POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case, Question, WhoRanUnit, WhoSet
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.concluded import Concluded, FileDiffers, conclude
from pcmklog.incidents.claims.observed import NoPlace, ProgramLogged
from pcmklog.model import Finding, Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.config.origins import find_origin
from pcmklog.state.config.properties import find_maintenance
from pcmklog.state.config.start_states import JOINED, StandbySetting, find_forced_standby, list_standby_settings
from pcmklog.state.placement.history import find_input, load_placement
from pcmklog.state.resources.blocked import Blockage, find_blockage, find_blockages
from pcmklog.state.resources.outside.unnoticed_deaths import (
    MonitorGap,
    UnnoticedDeath,
    find_monitor_gap,
    find_unnoticed_deaths,
    list_monitors,
)
from pcmklog.store import Row
from pcmklog.words import listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib
    from pcmklog.state.placement.explain import Reason

IN_MAINTENANCE = "ended-in-maintenance"
MAX_OUTAGES, MAX_HOLDS = 4, 2


def list_holds(case: Case) -> Iterable[Suspect]:
    """Return the settings for which a failed service stayed down; its failure is then only the trigger."""
    # A resource whose finding has a blockage is explained in `moves/blockages.py`.
    reported = {name for finding in case.findings if find_blockage(case.store, finding) for name in finding.resources}
    failed = {name for finding in case.findings if finding.operation for name in finding.resources}
    rows = [row for row in case.incident.outages if row.cause == "failed" or row.resource in failed]
    rows = [row for row in rows if row.resource not in reported and not row.is_removed]
    left_down = [row for row in rows if (row.ended or inf) - (row.noticed or row.latest) >= LEFT_DOWN_S]
    by_setting = {ids: suspect for row in left_down[:MAX_OUTAGES] for ids, suspect in _explain_outage(case, row)}
    return [*by_setting.values()][:MAX_HOLDS] or [*_list_past_maintenance(case, rows)][:1]


def _list_past_maintenance(case: Case, outages: Iterable[Row]) -> Iterator[Suspect]:
    """Yield the maintenance mode in which a service ended, and whose end let the cluster recover it."""
    for row in (row for row in outages if row.ended and row.ended - row.began >= NOTABLE_WAIT_S):
        mode = find_maintenance(case.store, row.began)
        has_lasted = mode and mode == find_maintenance(case.store, row.began + NOTABLE_WAIT_S)
        if mode and has_lasted and mode != find_maintenance(case.store, row.ended):
            support = cite("inferred", mode.proof, mode.ts)
            claim = Concluded(kind=IN_MAINTENANCE, values=(("resource", row.resource),), **support)
            origin = WhoSet(("cib-bootstrap-options-maintenance-mode",), row.began, None)
            yield Suspect(PROVEN, [claim], [make_remedy(IN_MAINTENANCE, row.resource)], questions=[origin])


def list_unfenced_stops(case: Case) -> Iterator[Suspect]:
    """Yield that fencing is disabled, where only status output shows the failed stop that blocks a resource."""
    proofs = {proof for one in case.findings if one.operation == "stop" for proof in one.evidence}
    if not proofs or not all(isinstance(proof, Line) for proof in proofs):
        return
    from pcmklog.state.resources.unfenced_stops import find_unfenced_stops  # noqa: PLC0415 - only for a failed stop

    for stop, setting in [*find_unfenced_stops(case.store, proofs)][:MAX_HOLDS]:
        values = {"resource": stop.name, "node": stop.node or ""}
        claim = Concluded(kind="unfenced-stop", values=tuple(values.items()), **cite("inferred", setting))
        steps = [
            make_remedy(entry, f"{entry} {stop.name}", values) for entry in ("unfenced-stop", "fence-failed-stops")
        ]
        yield Suspect(PROVEN, [claim], steps)


def _explain_outage(case: Case, outage: Row) -> Iterator[tuple[tuple[str, ...], Suspect]]:
    """Yield each hold that the CIB had in the middle of an outage, with a key that identifies its setting."""
    from pcmklog.state.placement import holds  # noqa: PLC0415 - only a long outage needs it

    store, failed = case.store, outage.noticed or outage.latest
    used = find_input(store, None if outage.ended is None else (failed + outage.ended) / 2)
    if used is None or (used.ts or inf) < outage.began - SAME_MOMENT_S:  # an older input does not show the failure
        return
    placement = load_placement(store, used.source)
    if placement is None or outage.resource not in placement.resources:
        return
    for reason in holds.list_holds(placement, outage.resource):
        origin = find_origin(store, reason.ids, used.ts)
        if reason.kind in holds.SETTINGS and origin and origin.ts > failed:  # somebody's reaction to the failure
            continue
        line = placement.cib.line_of(reason.ids[0]) if reason.ids else 0
        support = cite("inferred", Line(used.source, line or placement.cib.resources[outage.resource].line))
        if reason.kind in (holds.FAILED_STOP, holds.THRESHOLD):  # there the failure itself has to be understood
            yield (
                (reason.kind,),
                Suspect(NOTED, [NoPlace(role="worse", reason=reason, effect="no recovery", **support)]),
            )
        else:
            claim, remedy = NoPlace(reason=reason, **support), _lift_hold(case, placement.cib, reason)
            who_set = WhoSet(reason.ids, failed, None)
            yield reason.ids, Suspect(PROVEN, [claim], [remedy] if remedy else (), questions=[who_set])


def _lift_hold(case: Case, then: Cib, reason: Reason) -> Remedy | None:
    """Return the step that takes a setting back, unless the newest CIB no longer has it."""
    from pcmklog.state.placement import holds, remedies  # noqa: PLC0415 - only a long outage needs them

    newest, about = case.load_cib() or then, f"{reason.kind} of {reason.resource}"
    old, new = (cib.elements.get(reason.ids[0]) if reason.ids else None for cib in (then, newest))
    if old and not (new and new.attributes == old.attributes):
        return None
    values = {"resource": reason.resource}
    if reason.kind != holds.POLICY:
        step = remedies.lift_step(reason, newest)
        return Remedy(about, step, values, follows=reason.resource) if step else None
    entry = "restart-on-failure" if reason.subject == reason.ids[0] else "remove-failure-policy"
    remedy = make_remedy(entry, about, values | {"operation": reason.ids[0], "element": reason.ids[0]})
    return replace(remedy, follows=reason.resource)


# ---------------------------------------------------------------------- monitors
# Why did the cluster not react to a dead service?  Its monitor is missing, disabled, too rare, or ignored.


def list_gaps(case: Case) -> Iterator[Suspect]:
    """Yield what kept the monitors from restoring a service; its end is then only the trigger."""
    for finding in case.findings:
        if finding.variant == "died-unnoticed":
            deaths = (death for death in find_unnoticed_deaths(case.store) if death.failed.id in finding.evidence)
            yield _explain_death(case, finding, next(deaths))
            return
    down = {row.resource for row in case.incident.outages if row.cause == "failed" and row.stopped is None}
    for finding in (one for one in case.findings if one.operation == "monitor" and one.resources):
        name = strip_instance(finding.resources[0])
        if name in down and (cib := case.load_cib(finding.at)) and name in cib.resources:
            gap = find_monitor_gap(list_monitors(cib.resources[name]))
            used = find_input(case.store, finding.at) or find_input(case.store)
            if gap and gap.kind == "ignored" and used:
                yield _suspect_gap(case, finding, gap, Line(used.source, cib.resources[name].line))
                return


def _explain_death(case: Case, finding: Finding, death: UnnoticedDeath) -> Suspect:
    first = finding.evidence[0]
    event = case.store.known({first})[first] if isinstance(first, int) else death.failed
    ending: AnyClaim = ProgramLogged(
        role="trigger", program="systemd", quote=event.text, **cite("logged", event.id, event.ts, event.node)
    )
    who = WhoRanUnit(finding.extra["unit"], death.failed.node, death.failed.ts, has_ended=True)
    if death.gap is None:
        claim = conclude("DeathUnnoticed", cite("inferred", death.definition), resource=death.resource)
        return Suspect(POSSIBLE, [ending, claim], questions=[who])
    suspect = _suspect_gap(case, finding, death.gap, death.definition)
    return replace(suspect, claims=[ending, *suspect.claims], questions=[who, *suspect.questions])


def _suspect_gap(case: Case, finding: Finding, gap: MonitorGap, definition: Line | None) -> Suspect:
    name, monitor = strip_instance(finding.resources[0]), gap.monitor
    unit = finding.extra.get("unit", "") if gap.kind == "wrapper" else ""
    questions: tuple[Question, ...] = ()
    if monitor and definition and (cib := case.load_cib(finding.at)):
        definition = Line(definition.source, cib.line_of(monitor.id) or definition.line)
        questions = (WhoSet((monitor.id,), finding.at, None),)
    claim = conclude(
        "DeathUnnoticed",
        cite("inferred", definition),
        resource=name,
        gap=gap.kind,
        interval_s=monitor.interval_ms // 1000 if monitor and gap.kind == "slow" else 0,
        unit=unit,
    )
    if gap.kind == "wrapper":
        values = {"resource": name, "unit": unit}
        start = make_remedy("start-instance", finding.node or "", values)
        add_monitor = make_remedy("monitor-wrapper", name, values)
        is_still_down = finding.until is None
        return Suspect(PROVEN, [claim], (start, add_monitor) if is_still_down else (add_monitor,))
    return Suspect(PROVEN, [claim], _close_gap(case, name), questions=questions)


def _close_gap(case: Case, name: str) -> tuple[Remedy, ...]:
    """Return the step for the newest CIB, in which somebody may have closed the gap already."""
    cib = case.load_cib()
    gap = find_monitor_gap(list_monitors(cib.resources[name])) if cib and name in cib.resources else None
    if gap is None:
        return ()
    values = {"resource": name, "operation": gap.monitor.id if gap.monitor else ""}
    return (make_remedy(f"monitor-{gap.kind}", name, values),)


# ---------------------------------------------------------------------- standby mode at the start
# With `PCMK_node_start_state=standby` in its environment, Pacemaker puts its own node into standby mode when it joins.


def list_start_states(case: Case) -> Iterator[Suspect]:
    """Yield the line and the setting behind the first such standby, and its removal from all nodes."""
    store = case.store
    if not store.has(JOINED):
        return
    forced = {
        reason.node: (event, role)
        for blockage, role in _list_blockages(case)
        for reason in blockage.roots
        if (event := find_forced_standby(store, reason, inf if blockage.until is None else blockage.until))
    }
    if not forced:
        return
    settings = list_standby_settings(store)
    node, (event, role) = min(forced.items(), key=lambda pair: pair[1][0].ts)
    support = cite("logged", event.id, event.ts, event.node)
    claims: list[AnyClaim] = [ProgramLogged(role=role, program="Pacemaker", quote=event.text, **support)]
    if setting := settings.get(node or ""):
        support = cite("logged", setting.line, None, node)
        claims.append(FileDiffers(role=role, path=setting.path, quote=setting.text, **support))
    yield Suspect(PROVEN, claims, [_remove_setting(sorted({*filter(None, forced), *settings}), settings)])


def _list_blockages(case: Case) -> Iterator[tuple[Blockage, Role | None]]:
    """Yield the periods in which a service could run nowhere.  Next to a failure, such a period only made it worse."""
    for blockage in (one for one in find_blockages(case.store) if one.intent == "failure"):
        if any(
            row.resource in blockage.resources and case.incident.covers(blockage.at) for row in case.incident.outages
        ):
            yield blockage, "worse"
    yield from ((one, None) for finding in case.findings if (one := find_blockage(case.store, finding)))


def _remove_setting(nodes: Sequence[str], settings: Mapping[str, StandbySetting]) -> Remedy:
    """Return one step for all nodes: an edit if the bundle shows the same file on each, or else a search."""
    path, *others = {settings[node].path if node in settings else "" for node in nodes}
    entry = "remove-start-state" if path.startswith("/etc/") and not others else "find-start-state"
    return make_remedy(entry, "start state", {"nodes": listing(nodes), "path": path})
