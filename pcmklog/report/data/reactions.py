"""The settings behind what the cluster did outside of incidents, for the key `reactions` of the post-mortem."""

from __future__ import annotations

from collections.abc import Sequence
from math import inf

from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.window import Window
from pcmklog.report.postmortem.types import Entry
from pcmklog.store import Store


def describe_other_reactions(store: Store, reports: Sequence[IncidentReport], window: Window | None) -> list[Entry]:
    """Return the entries; there are none without a configuration, or without logs of Pacemaker or Corosync."""
    if not (store.has("setting") and (store.has("transition.calculated") or store.has("totem.token_lost"))):
        return []
    from pcmklog.incidents.decisions import list_other_decisions  # noqa: PLC0415 - a paste does not need them
    from pcmklog.report.postmortem.reactions import write_decisions  # noqa: PLC0415

    window = window or Window(-inf, inf)
    incidents = [*((one.incident, one.findings) for one in reports), *((one, ()) for one in window.others)]
    shown = [told for one in reports for told in one.decisions if told.is_shown]
    decisions = list_other_decisions(store, incidents, window, shown)
    return [*write_decisions(decisions, lambda proof: next(iter(store.evidence(proof)), None))]
