"""Find the outages that began because the scheduler stopped a resource on account of a colocation constraint."""

from collections.abc import Sequence

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.resources.service_outages import REACTION_S
from pcmklog.state.resources.tables import Outage, date_by_request
from pcmklog.store import Store

COLOCATION = "colocation with "
"""The beginning of the reason that the scheduler logs for such a stop."""


def map_colocation_stops(store: Store, outages: Sequence[Outage]) -> dict[Outage, str]:
    """Return each such outage with the resource on which its own resource depends."""
    plans = TimeIndex(
        make_row(id=event.id, node=strip_instance(event.fields["rsc"]), ts=event.ts, reason=reason)
        for event in store.events("resource.stop_planned")
        if event.ts is not None and (reason := event.fields.get("reason", "")).startswith(COLOCATION)
    )
    found = {}
    for outage in outages:
        requested = date_by_request(outage).began
        plan = plans.first(outage.resource, requested - REACTION_S, requested + SAME_MOMENT_S)
        if plan and outage.cause == "stopped":
            found[outage] = strip_instance(plan.reason.removeprefix(COLOCATION))
    return found
