"""Why did the cluster not react to a dead service?  Its monitor is missing, disabled, too rare, or ignored."""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case, Question, WhoRanUnit, WhoSet
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.model import Finding, Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.placement.history import find_input
from pcmklog.state.resources.outside.unnoticed_deaths import (
    MonitorGap,
    UnnoticedDeath,
    find_monitor_gap,
    find_unnoticed_deaths,
    list_monitors,
)


def list_gaps(case: Case) -> Iterator[Suspect]:
    """Yield what kept the monitors from restoring a service; its end is then only the trigger."""
    for finding in case.findings:
        if finding.variant == "died-unnoticed":
            own = (one for one in find_unnoticed_deaths(case.store) if one.failed.id in finding.evidence)
            yield _explain_death(case, finding, next(own))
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
        remedies = (
            make_remedy("start-instance", finding.node or "", values),
            make_remedy("monitor-wrapper", name, values),
        )
        return Suspect(PROVEN, [claim], remedies[finding.until is not None :])
    return Suspect(PROVEN, [claim], _close_gap(case, name), questions=questions)


def _close_gap(case: Case, name: str) -> tuple[Remedy, ...]:
    """Return the step for the newest CIB, in which somebody may have closed the gap already."""
    cib = case.load_cib()
    gap = find_monitor_gap(list_monitors(cib.resources[name])) if cib and name in cib.resources else None
    if gap is None:
        return ()
    values = {"resource": name, "operation": gap.monitor.id if gap.monitor else ""}
    return (make_remedy(f"monitor-{gap.kind}", name, values),)
