"""Choose transitions by number, input or time: `pcmklog transition`."""

import re
from bisect import bisect_right
from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import Finding, PcmklogError
from pcmklog.query.incident_names import date_incident
from pcmklog.query.timeline import time_parser, zone_hint
from pcmklog.query.transitions.scores import simulate_scores
from pcmklog.report.transitions import NOTHING, Plan, Step, add_placement_reasons, list_plans
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.incidents.incident import Incident

__all__ = ["NOTHING", "Plan", "Step", "filter_by_incident", "find_transitions", "match_transitions"]

SPAN = "select min(ts) as first, max(ts) as last from event"


def find_transitions(
    store: Store, findings: Sequence[Finding], wanted: str, incidents: Sequence[Incident] = ()
) -> list[Plan]:
    """Return all transitions in chronological order, or those with a number or `around` a time, with scores.

    Raises PcmklogError where there is none.
    """
    found = list_plans(store)
    if not found:
        raise PcmklogError("No scheduler planned anything in these logs: the logs of the DC may be missing.")
    if not wanted:
        return found
    if wanted.startswith("around "):
        span = store.one(SPAN)
        assert span is not None
        known = time_parser.TimeContext(
            span.first, span.last, {finding.id: finding.at for finding in findings}, store.zone, incidents
        )
        typed = wanted.removeprefix("around ").strip()
        moment = time_parser.parse_time(typed, known)
        zone_hint.explain_typed_times(store, known, [typed], moment)
        chosen = _around(found, moment)
    else:
        chosen = match_transitions(found, wanted)
    return [replace(add_placement_reasons(store, plan), scores=simulate_scores(store, plan.source)) for plan in chosen]


def match_transitions(found: Sequence[Plan], wanted: str) -> list[Plan]:
    """Return the transitions that match a number, an input file or `last`; raise PcmklogError if none does."""
    name = re.sub(r"\.(?:bz2|gz|xml|raw)\b.*", "", wanted.rpartition("/")[2])
    chosen = (
        [*found[-1:]]
        if wanted == "last"
        else [plan for plan in found if plan.number == wanted]
        or [plan for plan in found if "/" in wanted and f"/{plan.input}".endswith(f"/{wanted.lstrip('/')}")]
        or [plan for plan in found if plan.saved and name in (plan.saved, plan.saved.rpartition("-")[2])]
    )
    if not chosen:
        numbers = ", ".join(dict.fromkeys(plan.number for plan in found[:12]))
        raise PcmklogError(f"There is no transition {wanted}; there are {numbers}{' ...' if len(found) > 12 else ''}.")
    return chosen


def filter_by_incident(found: Sequence[Plan], incident: Incident) -> list[Plan]:
    """Return the transitions that planned something during an incident, and the last one before it."""
    began, ended = date_incident(incident)
    acting = [plan for plan in found if plan.actions]
    earlier = [plan for plan in acting if plan.ts < began]
    if chosen := earlier[-1:] + [plan for plan in acting if began <= plan.ts <= ended + ROUNDING_S]:
        return chosen
    raise PcmklogError(f"Nothing was planned before or during {incident.id}: the logs of the DC may be missing.")


def _around(found: Sequence[Plan], moment: float) -> list[Plan]:
    """The last plan before the moment and the first after it."""
    at = bisect_right([plan.ts for plan in found], moment)
    return [*found[max(at - 1, 0) : at + 1]]
