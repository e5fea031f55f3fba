"""Remove from the rows of a timeline what they quote from uncited lines of applications."""

from __future__ import annotations

from collections.abc import Container, Iterable
from typing import TYPE_CHECKING

from pcmklog.model import Line
from pcmklog.report.data.lines.applications import LEFT_OUT, is_of_application, list_evidence

if TYPE_CHECKING:
    from pcmklog.model import Section
    from pcmklog.report.narrative.keys.types import Postmortem
    from pcmklog.report.narrative.types import EventLine, Span
    from pcmklog.store import Store


def withhold_timelines(store: Store, report: Section, postmortem: Postmortem) -> None:
    """Remove those quotations from the timelines of a post-mortem."""
    from pcmklog.report.narrative.keys.timeline import add_timeline  # noqa: PLC0415 - few reports need it

    cited = {(line["file"], line["line"]) for line in list_evidence(report)}
    withhold_quotations(store, cited, postmortem.get("other_events", ()))
    for incident in (*postmortem["incidents"], *postmortem["other_incidents"]):
        if "narrative" in incident:
            withhold_quotations(store, cited, incident["narrative"]["timeline"])
            add_timeline(incident)


def withhold_quotations(store: Store, cited: Container[tuple[str, int]], rows: Iterable[EventLine]) -> None:
    """Replace the commands and messages in each row that rests on such a line.  The event itself stays."""
    sources = {source.path: source for source in store.sources}
    for row in rows:
        if not any(map(_is_quotation, row["text"])):
            continue
        places = filter(None, (row["line"], *row.get("further_lines", ())))
        uncited = [(sources[one["file"]], one["line"]) for one in places if (one["file"], one["line"]) not in cited]
        proofs = [Line(source.id, number - source.first_line + 1) for source, number in uncited]
        if any(is_of_application(store, line) for lines in store.evidences(proofs) for line in lines):
            row["text"] = [LEFT_OUT if _is_quotation(part) else part for part in row["text"]]


def _is_quotation(part: str | Span) -> bool:
    return not isinstance(part, str) and part["kind"] in ("command", "quote")
