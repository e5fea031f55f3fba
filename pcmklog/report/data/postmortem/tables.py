"""The cells of the post-mortem's tables as plain text, the same in the page, in Markdown and on the terminal."""

from collections.abc import Sequence

from pcmklog.report import wording
from pcmklog.report.data.postmortem.types import Downtime, OverviewRow
from pcmklog.report.narrative.lengths import spell_range
from pcmklog.words import times

MAX_RECURRING = 5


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
