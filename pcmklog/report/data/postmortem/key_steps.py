"""Choose the few steps that outline a plan: its warnings, its first step, the recovery, and the repair."""

from collections.abc import Sequence
from typing import Literal

from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import AdviceStep
from pcmklog.report.data.postmortem.types import KeyStep
from pcmklog.rules.advice.next_step import summarize_step
from pcmklog.rules.advice.plan import Action, Stage, is_risky

SHORT_OUTLINE = 200  # characters; a shorter outline has room for the next step that changes something


def list_key_steps(report: IncidentReport) -> list[KeyStep]:
    """Return those steps in the order of the plan.  Every warning that precedes one of them is included."""
    actions = report.plan.actions
    tasks = [action for action in actions if not action.warning]
    repair = _find_repair(report, tasks)
    chosen = _choose_tasks(tasks, repair)
    last = max(map(actions.index, chosen), default=len(actions))
    steps: list[KeyStep] = []
    for action in actions[: last + 1]:
        if action.warning:
            steps.append({"step": action.step.text, "summary": action.warning, "role": "warning"})
        elif action in chosen:
            role: Literal["repair", "task"] = "repair" if action is repair else "task"
            steps.append({"step": action.step.text, "summary": summarize_step(action.step), "role": role})
    has_room = sum(len(step["summary"]) for step in steps) < SHORT_OUTLINE
    if steps and has_room and repair is None and report.prevention:
        prevention = AdviceStep(report.prevention[0])
        steps.append({"step": prevention.text, "summary": summarize_step(prevention), "role": "task"})
    return steps


def _choose_tasks(tasks: Sequence[Action], repair: Action | None) -> list[Action]:
    """Return the first step, the repair, and the step that brings a service or a node back, and a change before it."""
    chosen = [*tasks[:1]]
    if repair and repair not in chosen:
        chosen.append(repair)
    recoveries = [task for task in tasks if task.restores and task.stage in (Stage.RUNBOOK, Stage.GOAL)]
    if not any(task in chosen for task in recoveries):
        chosen += recoveries[:1]
    changes = [task for task in tasks if task not in chosen and is_risky(task.step)]
    precedes_recovery = bool(changes and recoveries) and tasks.index(changes[0]) < tasks.index(recoveries[0])
    if precedes_recovery or sum(len(summarize_step(task.step)) for task in chosen) < SHORT_OUTLINE:
        chosen += changes[:1]
    return chosen


def _find_repair(report: IncidentReport, actions: Sequence[Action]) -> Action | None:
    """Return the step that removes the cause, or else looks for it."""
    cause = report.main_cause.finding if report.main_cause else None
    repairs = [one for one in actions if one.stage == Stage.REPAIR and not (one.is_stopgap or one.is_preamble)]

    def rank(action: Action) -> tuple[bool, bool, bool]:
        is_of_cause = action.fault is not None and action.fault in (cause, report.root)
        is_of_later_fault = action.fault is not None and not is_of_cause
        is_change = report.grade == "cause" and action.step.effect != "reads"
        return not is_of_cause, is_of_later_fault, not is_change

    return min(repairs, key=rank, default=None)
