"""Choose the rows that a document shows of an incident's timeline, and merge a command that ran on several nodes.

The narrative keeps every row, so that the keys in stored notes keep their meaning.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.report.narrative.entries import list_own_places
from pcmklog.report.narrative.types import EventLine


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
