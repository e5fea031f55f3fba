"""List the entries of a timeline that are only of the same time, from the leads of its incident."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.incidents.diagnosis.catalogue import get_entry
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.leads.collect import Leads
from pcmklog.incidents.leads.focus import Span
from pcmklog.incidents.leads.lead import LastLine, Lead, NewLine, StoppedLine, UnitsChanged
from pcmklog.incidents.story.entry import ContextKind, StoryEntry
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.actions.job_run import JobRun
from pcmklog.state.host.changes import HostChange
from pcmklog.state.host.commands.effects import list_effects

# A weight is that of the kind, and so much for each point of the lead.
WEIGHTS: dict[ContextKind, float] = {"command": 40, "change": 40, "job": 25, "unit": 25, "host": 25, "line": 15}
PER_POINT = 6.0
NEAR_S = 900.0  # to an entry of the incident; a long incident has room for much that is none of its business


def list_context(
    leads: Leads, period: Span, times: Sequence[float], incident: Incident, *, is_explained: bool
) -> Iterator[StoryEntry]:
    """Yield what else happened in the period, near one of these times.

    Of routine, only jobs count that are tied to the failure.  Where its cause is known, all but changes of the CIB
    need such a tie, and a line has to report trouble.
    """
    changed = (repeat for lead in leads.changed for repeat in lead.repeats or [lead])
    told = {lead.proof for lead in leads.changed}
    new = (lead for lead in leads.new if lead.proof not in told and (_is_trouble(lead) or not is_explained))
    for lead in (*changed, *new, *leads.boot_differences):
        kind, at = _classify(lead), lead.at
        if kind is None or at is None or not period[0] <= at <= period[1] or (lead.is_routine and kind != "job"):
            continue
        is_related = bool(lead.relations) or not is_explained
        if kind == "change" or (is_related and any(abs(at - time) <= NEAR_S for time in times)):
            weight = WEIGHTS[kind] + PER_POINT * lead.score
            is_response = kind == "command" and _is_response(lead, at, incident)
            yield StoryEntry(at, lead.node, kind, lead.subject, lead.proof, weight, lead.sort, (), is_response)  # type: ignore[arg-type]


def _is_response(lead: Lead, at: float, incident: Incident) -> bool:
    """Return whether a command was about what had failed, and ran on one of its nodes before the recovery."""
    is_within = (incident.began or inf) < at <= (incident.recovered or inf) and lead.node in incident.nodes
    effects = list_effects(lead.subject) if is_within and isinstance(lead.subject, Activity) else ()
    is_harmful = any(get_entry(one.kind).gives for one in effects)  # another fault at the same time
    return is_within and not is_harmful and any(one.kind in ("failed", "error", "needed") for one in lead.relations)


def _is_trouble(lead: Lead) -> bool:
    return not isinstance(lead.subject, NewLine) or lead.subject.is_trouble


def _classify(lead: Lead) -> ContextKind | None:
    """Return the kind of a lead's entry; None for what no line dates, such as a file that was written."""
    match subject := lead.subject:
        case Activity():
            return "command" if subject.kind == "command" else "host"
        case HostChange():
            return "host" if subject.is_session else "command"
        case NewLine() | StoppedLine() | LastLine():
            return "line"
        case _:
            kinds: dict[type, ContextKind] = {Change: "change", JobRun: "job", UnitsChanged: "unit"}
            return kinds.get(type(subject))
