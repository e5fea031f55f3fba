"""The scheduler's transitions during each incident, as a key of the report that only the page shows."""

from collections.abc import Iterable, Sequence
from functools import cache

from pcmklog.common.spans import merge_spans
from pcmklog.common.windows import INCIDENT_MARGIN_S
from pcmklog.incidents.explain import MAX_DETAILED
from pcmklog.incidents.grouping.clusters import Cluster
from pcmklog.incidents.incident import Incident
from pcmklog.model import GRAVE, Finding, Section
from pcmklog.report.transitions import FAILED, TRIGGERS, Plan, Step, add_placement_reasons, list_plans
from pcmklog.store import Store
from pcmklog.words import format_iso

MAX_PLANS, MAX_STEPS = 20, 12
MAX_INPUT_BYTES = 1_000_000  # of scheduler inputs that are parsed for the page
PLAN_LOOK_AHEAD_S = 4500.0  # after an incident, for the results of slow actions
PLAN_LOOK_BACK_S = 1800.0  # before an incident, for a transition that was in progress
REASON_RANKS = dict.fromkeys(TRIGGERS, 1) | {
    "resource.failure_recorded": 1, "transition.aborted": 2, "scheduler.unrunnable": 3,
}  # fmt: skip
"""Reasons that come after those from the input, from changes and from the scheduler's decisions."""


def collect_transitions(
    store: Store, incidents: Sequence[Incident], findings: Sequence[Finding], parts: Sequence[Cluster]
) -> list[Section]:
    """Return the report key `transitions`: what the scheduler planned during the most severe incidents."""
    sizes, budget, rows = {row.id: row.bytes for row in store.sources}, MAX_INPUT_BYTES, []
    spans = []
    for incident in incidents[:MAX_DETAILED]:
        own = next((part.store for part in parts if any(one.id == incident.root for one in part.findings)), store)
        if span := _find_span(incident, [one for one in findings if one.id in incident.findings]):
            spans.append((incident, own, span))
    list_once = cache(list_plans)
    for incident, own, (began, ended) in spans:
        ranges = _list_ranges(span for _, of, span in spans if of is own)
        since, until = max(one for one in ranges if one[0] <= began - PLAN_LOOK_BACK_S)
        plans = [one for one in list_once(own, since, until) if one.actions and one.until >= began and one.ts <= ended]
        shown = []
        for plan in _choose(plans):
            size = sizes.get(plan.source) or 0
            shown.append(_describe(add_placement_reasons(own, plan) if size <= budget else plan))
            budget -= size if size <= budget else 0
        if shown:
            rows.append({"incident": incident.id, "plans": shown, "left_out": len(plans) - len(shown)})
    return rows


def _list_ranges(spans: Iterable[tuple[float, float]]) -> list[tuple[float, float]]:
    """Return the time ranges whose plans are listed; incidents that are near each other share one.

    >>> _list_ranges([(20000, 20010), (3000, 3010), (2000, 2010)])
    [(200.0, 7510.0), (18200.0, 24510.0)]
    """
    return merge_spans((began - PLAN_LOOK_BACK_S, ended + PLAN_LOOK_AHEAD_S) for began, ended in spans)


def _find_span(incident: Incident, findings: Sequence[Finding]) -> tuple[float, float] | None:
    """Return the time from the begin of an incident to its recovery."""
    if incident.began is None:
        return None
    began = min([incident.began, *(row.began for row in incident.outages if row.began)])
    # A warning, such as a ban after failures, may last to the end of the logs.
    ends = [one.until if one.until and one.severity in GRAVE else one.at for one in findings]
    last = max(filter(None, [*ends, *(row.ended for row in incident.outages)]), default=began)
    return began, last + INCIDENT_MARGIN_S


def _choose(plans: Sequence[Plan]) -> list[Plan]:
    """Return as many plans as the page shows: the first, the last, and between them those that failed first."""
    order = sorted(range(len(plans)), key=lambda n: (0 < n < len(plans) - 1, plans[n].result != FAILED, n))
    return [plans[n] for n in sorted(order[:MAX_PLANS])]


def _describe(plan: Plan) -> Section:
    why = sorted(plan.why, key=lambda step: (REASON_RANKS.get(step.kind, 0), step.ts is not None))
    failed_first = sorted(plan.actions, key=lambda step: step.outcome != FAILED)
    actions = plan.actions if len(plan.actions) <= MAX_STEPS else failed_first
    return {
        "number": plan.number,
        "input": plan.saved,
        "node": plan.node,
        "at": format_iso(plan.ts),
        "until": format_iso(plan.ended or max([plan.ts, *(step.ts for step in plan.actions if step.ts)])),
        "event": plan.event,
        "result": plan.result,
        "why": _describe_steps(why[:MAX_STEPS]),
        "why_left_out": len(why[MAX_STEPS:]),
        "planned": _describe_steps(actions[:MAX_STEPS]),
        "planned_left_out": len(actions[MAX_STEPS:]),
    }


def _describe_steps(steps: Iterable[Step]) -> list[Section]:
    return [{"text": step.text, "outcome": step.outcome} for step in steps]
