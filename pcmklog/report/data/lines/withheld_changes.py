"""Keep the lines of applications out of the changes since the last success, before any sentence is made of them."""

from collections.abc import Container, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pcmklog.report.data.lines.applications import is_of_application, list_evidence

if TYPE_CHECKING:
    from pcmklog.incidents.comparisons.changes.value import Difference, LoggedError, RankedChange
    from pcmklog.incidents.incident_report import IncidentReport
    from pcmklog.model import Section
    from pcmklog.store import Store


def withhold_changes(store: Store, incidents: Sequence[IncidentReport], report: Section) -> list[IncidentReport]:
    """Return the incidents without the changes and errors that only an uncited line of an application shows."""
    cited = {(line["file"], line["line"]) for line in list_evidence(report)}
    return [_reduce_incident(store, incident, cited) for incident in incidents]


def _reduce_incident(store: Store, incident: IncidentReport, cited: Container[tuple[str, int]]) -> IncidentReport:
    since = incident.since_success
    if since is None:
        return incident

    def is_allowed(entry: RankedChange | Difference | LoggedError) -> bool:
        line = None if entry.proof is None else incident.read_line(entry.proof)
        return line is None or (line.file, line.line) in cited or not is_of_application(store, line)

    def filter_error(error: LoggedError | None) -> LoggedError | None:
        return error if error and is_allowed(error) else None

    earlier_error = filter_error(since.earlier_error)

    def may_be_listed(entry: RankedChange | Difference) -> bool:
        quotes_withheld_error = entry.link.kind == "earlier error" and earlier_error is None
        return is_allowed(entry) and not quotes_withheld_error

    reduced = replace(
        since,
        changes=tuple(filter(may_be_listed, since.changes)),
        differences=tuple(filter(may_be_listed, since.differences)),
        earlier_error=earlier_error,
        collected_error=filter_error(since.collected_error),
    )
    return replace(incident, since_success=replace(reduced, has_withheld_lines=reduced != since))
