"""Choose the rows that a document shows of a timeline, and lay them out as a table."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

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


# Choose the rows that a document shows of an incident's timeline, and merge a command that ran on several nodes.
#
# The narrative keeps every row, so that the keys in stored notes keep their meaning.


class KeyedEvent(NamedTuple):
    """An event with the key by which notes refer to it.  An entry that the author has written needs none."""

    key: str
    event: EventLine


def select_shown_rows(rows: Sequence[KeyedEvent]) -> Iterator[KeyedEvent]:
    """Yield the rows that are not omitted, including those that an author has hidden and may restore."""
    runs: dict[int, list[KeyedEvent]] = {}
    for row in rows:
        if "same_change" in row.event:
            runs.setdefault(row.event["same_change"], []).append(row)
    skipped, has_gap, is_first = 0, False, True
    for key, own in rows:
        event = _merge_runs(own, [row.event for row in runs[own["same_change"]]]) if "same_change" in own else own
        skipped += own.get("left_out_before", 0)
        has_gap = has_gap or "left_out_before" in own
        if event is None:
            continue
        if event.get("is_omitted"):
            skipped += event.get("count", 1)
            continue
        shown = event.copy()
        if has_gap:  # the remark about a gap must also count the rows that are omitted next to the gap
            shown["left_out_before"] = 0 if is_first else skipped
        yield KeyedEvent(key, shown)
        skipped, has_gap, is_first = 0, False, False


def _merge_runs(event: EventLine, runs: Sequence[EventLine]) -> EventLine | None:
    """Return one row for all runs of a change if `event` is the run that stands for them, and otherwise None."""
    reworded = [run for run in runs if "noted_text" in run]
    is_hidden = any(run.get("is_hidden") for run in runs)
    if len(reworded) > 1 or (reworded and is_hidden):  # the author has treated the runs separately
        return event
    cited = [run for run in runs if "role" in run]
    if event is not (reworded or cited or runs)[0]:
        return None
    others = [run for run in runs if run is not event]
    places = [place for run in (event, *others) for place in list_own_places(run)]
    return event | {
        "further_nodes": [run["node"] for run in others if run["node"]],
        "further_lines": places[1:],
        "support_count": 0,
        "earliest": runs[0]["at"],
        "latest": runs[-1]["at"],
        "is_hidden": is_hidden,
        "is_omitted": all(run.get("is_omitted") for run in runs),
    }
