"""Add the start of a cluster that was stopped on all nodes after an incident.

The stop may have been intended, so the step is conditional.  It changes nothing else about the incident.
"""

from collections.abc import Sequence
from math import inf

from pcmklog.incidents.catalogue import get_step
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.steps.action import list_started, render_step
from pcmklog.ingest.files.excerpts import is_paste
from pcmklog.model import GRAVE, Finding
from pcmklog.rules.advice.plan import Action, Plan, Stage
from pcmklog.state.nodes.roster import find_cluster_stop, map_last_states
from pcmklog.store import Store

ENTRY = "start-stopped-cluster"


def add_cluster_start(
    store: Store, report: IncidentReport, actions: Sequence[Action], *, is_over: bool
) -> list[Action] | None:
    """Return the actions with the start of the cluster; None if it was not stopped, or the actions already start it."""
    if report.incident.severity not in GRAVE or is_paste(store) or list_started(actions):
        return None
    stopped = find_cluster_stop(store)
    if stopped is None or stopped < (report.incident.began or -inf):
        return None
    if not is_over and any(action.restores and action.step.has_guide for action in actions):
        return None  # the guide says when to start the nodes
    step = render_step(store, Finding(min(map_last_states(store)), ""), get_step(ENTRY), {})
    if step is None:
        return None
    earlier = (own._replace(restores=(own.restores and not is_over) or _needs_downtime(own)) for own in actions)
    return [*earlier, Action(step, origin=(ENTRY,))]


def keep_next_step(plan: Plan, without_start: Plan) -> Plan:
    """Return a plan in which the steps of the start count as stopgaps, because they repair nothing."""
    known = {action.step.text for action in without_start.actions}
    of_start = (Stage.RUNBOOK, Stage.GOAL)
    return Plan(
        [
            action._replace(is_stopgap=True)
            if action.step.text not in known and (action.stage in of_start or action.origin == (ENTRY,))
            else action
            for action in plan.actions
        ]
    )


def _needs_downtime(action: Action) -> bool:
    """Return whether a repair would interrupt a running cluster, so that it belongs before the start."""
    return action.stage == Stage.REPAIR and (action.step.effect == "interrupts" or action.step.has_guide)
