"""List the entries of a timeline that are only of the same time, from the leads of its incident."""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.incidents.leads.collect import Leads
from pcmklog.incidents.leads.focus import Span
from pcmklog.incidents.leads.lead import LastLine, Lead, NewLine, StoppedLine, UnitsChanged
from pcmklog.incidents.story.entry import ContextKind, StoryEntry
from pcmklog.state.config.changes import Change
from pcmklog.state.host.activity import Activity
from pcmklog.state.host.changes import HostChange
from pcmklog.state.host.job_run import JobRun

# A weight is that of the kind, and so much for each point of the lead.
WEIGHTS: dict[ContextKind, float] = {"command": 40, "change": 40, "job": 25, "unit": 25, "host": 25, "line": 10}
PER_POINT = 6.0
EXPLAINED = -10  # for lines, where a line is known to be the cause


def list_context(leads: Leads, period: Span, *, is_explained: bool) -> Iterator[StoryEntry]:
    """Yield what else happened in the period.  Routine is left out, but for a job that is tied to the failure."""
    changed = (repeat for lead in leads.changed for repeat in lead.repeats or [lead])
    for lead in (*changed, *leads.new, *leads.boot_differences):
        kind = _classify(lead)
        if (
            kind
            and lead.at is not None
            and period[0] <= lead.at <= period[1]
            and (kind == "job" or not lead.is_routine)
        ):
            weight = WEIGHTS[kind] + PER_POINT * lead.score + EXPLAINED * (is_explained and kind == "line")
            yield StoryEntry(lead.at, lead.node, kind, lead.subject, lead.proof, weight, lead.sort)  # type: ignore[arg-type]


def _classify(lead: Lead) -> ContextKind | None:
    """Return the kind of a lead's entry; None for what no line dates, such as a file that was written."""
    match subject := lead.subject:
        case Activity():
            return "command" if subject.kind == "command" else "host"
        case HostChange():
            return "host" if subject.tool in ("login", "su") else "command"
        case NewLine() | StoppedLine() | LastLine():
            return "line"
        case _:
            kinds: dict[type, ContextKind] = {Change: "change", JobRun: "job", UnitsChanged: "unit"}
            return kinds.get(type(subject))
