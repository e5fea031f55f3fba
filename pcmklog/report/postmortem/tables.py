"""The cells of the post-mortem's tables as plain text, the same in the page, in Markdown and on the terminal."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.incidents.outage_sentences import format_downtime
from pcmklog.report import wording
from pcmklog.report.narrative.lengths import spell_range
from pcmklog.report.postmortem.types import LABELS, Downtime, OverviewRow, TimelineEntry
from pcmklog.words import times

MAX_TEXT = 300  # characters
MAX_IDS = 6
MAX_RECURRING = 5
KINDS = {
    "good": "Last good",
    "trigger": LABELS["trigger"],
    "exposure": LABELS["exposure"],
    "work": "Planned work",
    "left": "Left",
    "cause": LABELS["cause"],
    "worse": "Contributing factor",
    "fault": "Fault",
    "consequence": "Consequence",
    "down": "Down",
    "repair": "Repair",
    "start": "Start",
    "booted": "Booted",
    "up": "Recovered",
    "cited": "Cited in the notes",
    "noted": "From the notes",
    "clue": "(clue)",
    "command": "(command)",
    "change": "(change)",
    "job": "(job)",
    "unit": "(unit)",
    "host": "(host)",
    "line": "(log line)",
}
SAME_TIME = (
    "Entries whose Kind is in parentheses happened at that time, "
    "but the logs do not show that they led to the incident."
)


class TimelineCells(NamedTuple):
    """An entry of a timeline, with its texts for a reader."""

    entry: TimelineEntry
    time: str
    kind: str
    text: str


def format_timeline(timeline: Sequence[TimelineEntry], date: str) -> Iterator[TimelineCells]:
    """Yield the cells of each entry; a time has its date where that is not the one above it, or `date` at first."""
    for entry in timeline:
        day, time = _split_time(entry["at"])
        time = f"about {time}" if entry.get("is_estimate") else time
        text = wording.shorten(wording.flatten_text(entry["text"]), MAX_TEXT)
        yield TimelineCells(entry, time if day in ("", date) else f"{day} {time}", KINDS[entry["kind"]], text)
        date = day or date


def describe_timeline(timeline: Sequence[TimelineEntry], left_out: int) -> str:
    """Return how to read a timeline, and what it lacks."""
    rest = f"{wording.format_count(left_out, 'less important entry')} {'is' if left_out == 1 else 'are'} left out."
    return " ".join(filter(None, ("" if all(one["linked"] for one in timeline) else SAME_TIME, rest * bool(left_out))))


def select_urgent(rows: Sequence[OverviewRow], most: int) -> list[OverviewRow]:
    """Return rows in their order; of too many, those that are open or gravest."""
    places = sorted(range(len(rows)), key=lambda at: (rows[at]["state"] != "open", min(rows[at]["numbers"])))
    return [rows[at] for at in sorted(places[:most])]


def select_recurring(rows: Sequence[OverviewRow]) -> list[OverviewRow]:
    """Return the rows with the most repeats."""
    return sorted((row for row in rows if row["ids"][1:]), key=lambda row: -len(row["ids"]))[:MAX_RECURRING]


def format_total(total: Downtime) -> str:
    """Return how often and how long a service was down."""
    if not (count := total.get("outages", 0)):
        return wording.UNKNOWN
    over = ""
    if total["downtime_s"] is not None:
        over = spell_range(total.get("downtime_min_s") or 0.0, total.get("downtime_max_s"))
    return ", ".join(filter(None, (times(count), over, "still down" if total["is_down"] else "")))


def format_length(row: Downtime) -> str:
    """Return a downtime, or its bounds."""
    if row["is_down"]:
        return "until the logs end"
    if row["downtime_s"] is None:
        return wording.UNKNOWN
    seconds = row["downtime_s"]  # a report of an earlier release has no bounds
    return format_downtime(seconds, row.get("downtime_min_s", seconds) or 0.0, row.get("downtime_max_s", seconds))


def _split_time(iso: str | None) -> tuple[str, str]:
    at = wording.parse_display_time(iso)
    return (f"{at:%Y-%m-%d}", f"{at:%H:%M:%S}") if at else ("", wording.UNKNOWN)
