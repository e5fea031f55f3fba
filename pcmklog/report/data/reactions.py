"""The settings behind what the cluster did outside of incidents, for the key `reactions` of the post-mortem."""

from collections.abc import Sequence
from math import inf

from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.window import Window
from pcmklog.report.data.postmortem.types import Entry
from pcmklog.store import Store


def describe_other_reactions(store: Store, reports: Sequence[IncidentReport], window: Window | None) -> list[Entry]:
    """Return the entries; there are none without a configuration, or without logs of Pacemaker or Corosync."""
    if not (store.has("setting") and (store.has("transition.calculated") or store.has("totem.token_lost"))):
        return []
    from pcmklog.incidents.impact.decisions import is_unusual, list_other_decisions  # noqa: PLC0415 - not for a paste
    from pcmklog.report.data.postmortem.reactions import write_decisions  # noqa: PLC0415
    from pcmklog.state.reactions.history import is_aborted_move  # noqa: PLC0415

    window = window or Window(-inf, inf)
    incidents = [*((one.incident, one.findings) for one in reports), *((one, ()) for one in window.others)]
    shown = [told for one in reports for told in one.decisions if told.is_shown]
    decisions = []
    for told in list_other_decisions(store, incidents, window, shown):
        if not is_aborted_move(store, told.decision.reaction):
            is_relevant = not reports or is_unusual(told.decision) or _has_failed(told.resources, reports)
            decisions.append(told._replace(is_shown=told.is_shown and is_relevant))
    return [*write_decisions(decisions, lambda proof: next(iter(store.evidence(proof)), None))]


def _has_failed(resources: Sequence[str], reports: Sequence[IncidentReport]) -> bool:
    """Return whether an incident took one of the resources down, and not by an orderly stop."""
    outages = (row for report in reports for row in report.incident.outages)
    return any(row.resource in resources and row.cause != "stopped" for row in outages)
