"""Lay out the rows of a timeline as a table."""

from collections.abc import Mapping, Sequence
from typing import Any

from pcmklog.report import wording
from pcmklog.report.blocks.model import Piece, Table, TableRow, Text, drop_full_stop, end_sentence, join_texts, plain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.narrative.entries import list_own_places
from pcmklog.report.narrative.lengths import spell_duration
from pcmklog.report.narrative.types import EventLine

QUIET_ROW_S = 3600.0  # a longer time without an event gets a row of its own
EVENT_COLUMN = 2


def write_event_table(
    writer: Writer, events: Sequence[EventLine], date: str, *, marks_gaps: bool = True, with_support: bool = False
) -> Table:
    """Return events as a table.  If any is not of `date`, a time has its day wherever the day changes.

    `with_support` also cites the lines that only show a name or a value in a row.
    """
    times = [_split_time(event["at"]) for event in events]
    previous_day = date if all(day == date for day, _ in times) else ""
    rows, latest = [], ""
    for event, (day, time) in zip(events, times, strict=True):
        if marks_gaps and latest and (gap := _describe_gap(latest, event)):
            rows.append(TableRow([[], [], plain(gap), []]))
        when = ["about" if event["is_estimate"] else "", day if day != previous_day else "", time]
        nodes = filter(None, (event["node"], *event.get("further_nodes", ())))
        node = join_texts(*([Piece(name, "name")] for name in nodes), separator=", ")
        source = _cite(writer, event, with_support=with_support)
        cells = [plain(" ".join(filter(None, when))), node, _write_event(writer, event), source]
        rows.append(TableRow(cells, EVENT_COLUMN if event["is_milestone"] else None))
        previous_day, latest = day, max(latest, event["at"], str(event.get("last") or ""))
    heads = (f"Time ({wording.get_zone_name()})", "Node", "Event", "Source")
    return Table(heads, rows, main_column=EVENT_COLUMN, is_obvious=True)


def _describe_gap(previous: str, event: EventLine) -> str:
    """Return what the table omits between a time and the next event; nothing if the event follows soon."""
    seconds = wording.measure_seconds(previous, event["at"]) or 0.0
    if left_out := event.get("left_out_before"):
        events = wording.format_count(left_out, "event")
        return f"(The table omits {spell_duration(seconds)} with {events}.)"
    return f"(The next row is {spell_duration(seconds)} later.)" if seconds > QUIET_ROW_S else ""


def _split_time(at: str) -> list[str]:
    """Return the day and the time of day, in the display zone."""
    return wording.format_timestamp(at)[:19].split()


def _write_event(writer: Writer, event: Mapping[str, Any]) -> Text:
    """Return the text of a row.  An author's words replace all of ours."""
    return end_sentence(writer.resolve(event["text"])) if "noted_text" in event else write_own_words(writer, event)


def write_own_words(writer: Writer, event: Mapping[str, Any]) -> Text:
    """Return our sentence for a row, with the range of an estimated time and the number of its repeats."""
    day = _split_time(event["at"])[0]

    def spell_time(at: str) -> str:
        own_day, time = _split_time(at)
        return time if own_day == day else f"{own_day} {time}"

    text = join_texts(plain(event.get("noun", "")), writer.resolve(event["text"]))
    if latest := event.get("latest"):
        earliest = event["earliest"]
        when = f"between {spell_time(earliest)} and {spell_time(latest)}" if earliest else f"by {spell_time(latest)}"
        is_within_one_second = bool(earliest) and spell_time(earliest) == spell_time(latest)
        if not is_within_one_second:
            text = join_texts(drop_full_stop(text), plain(f"({when})"))
    if last := event.get("last"):
        repeats = f"This happened {event['count']} times, the last time at {spell_time(last)}."
        return join_texts(end_sentence(text), plain(repeats))
    return end_sentence(text)


def _cite(writer: Writer, event: EventLine, *, with_support: bool) -> Text:
    """Return the citations of a row.  A further line of the same file is cited by its number alone."""
    if not (first := event["line"]):
        return []
    citations = [[writer.locate(first)]]
    for line in event.get("further_lines", ()) if with_support else list_own_places(event)[1:]:
        citation = writer.locate(line)
        citations.append([citation._replace(text=f":{line['line']}") if line["file"] == first["file"] else citation])
    source = join_texts(*citations, separator=", ")
    return [*plain("inferred from "), *source] if event.get("is_inferred") else source
