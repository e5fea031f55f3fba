"""Choose the one sentence that says how to keep a proven cause from recurring."""

from pcmklog.incidents.claims.grades import is_symptom
from pcmklog.incidents.findings.lessons import find_lesson
from pcmklog.incidents.findings.roles import load_finding_roles
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.steps.action import is_plain_start
from pcmklog.rules.advice.plan import Plan


def list_lessons(report: IncidentReport, plan: Plan) -> list[str]:
    """Return at most one lesson.  It is that of the cause itself, or else the general one of the cause's rule."""
    if report.grade != "cause":
        return []
    remedies = report.diagnosis.remedies if report.diagnosis else ()
    if lessons := [remedy.prevention for remedy in remedies if remedy.prevention and remedy.is_proven]:
        return lessons[:1]
    # A start ends the outage, but does not correct the procedure that caused it.
    is_only_started = is_plain_start(next(iter(report.root.steps), None)) and not any(one.step for one in remedies)
    needs_lesson = is_only_started and report.root.code in load_finding_roles()["wrong_procedures"]
    if not needs_lesson and (plan.actions or any(remedy.needs_no_step for remedy in remedies)):
        return []  # a general lesson would add nothing to the answer for this case
    faults = (fault for fault in (report.prolonging, report.root) if fault and not is_symptom(fault))
    return [lesson for fault in faults if (lesson := find_lesson(fault, "prevent"))][:1]
