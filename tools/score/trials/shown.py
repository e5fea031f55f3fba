"""Reads back what the summary, the post-mortem and the page show."""

import html
import re
from math import inf

from markdown_it import MarkdownIt

OVERVIEW_HEADS = ["Incident", "When", "What", "Downtime", "Cause", "State"]
UNITS_S = {"s": 1, "min": 60, "h": 3600, "days": 86400}


def read_summary(screen: str) -> dict[str, dict[str, str]]:
    """Return the incidents of the terminal summary by id: the `Title`, and the text under each label."""
    incidents = {}
    for name, text in re.findall(r"(?m)^(i\d+) ((?:critical|error|warning|info): .*(?:\n .*)*)", screen):
        parts = ["Title", *re.split(r"\n {3}([A-Z][a-z]+) {2,}", text)]
        incidents[name] = dict(zip(parts[::2], parts[1::2], strict=True))
    return incidents


def read_page_overview(page: str) -> list[dict[str, str]]:
    """Return the rows of the table of incidents, each with its cells by heading."""
    for table in re.finditer(r"(?s)<table>.*?</table>", page):
        rows = [_read_cells(row) for row in re.findall(r"(?s)<tr\b.*?</tr>", table[0])]
        if rows[:1] == [OVERVIEW_HEADS]:
            return [dict(zip(OVERVIEW_HEADS, row, strict=True)) for row in rows[1:]]
    return []


def read_markdown_overview(postmortem: str) -> list[dict[str, str]]:
    """Return the same of the ticket."""
    return read_page_overview(MarkdownIt().enable("table").render(postmortem))


def shows_duration(cell: str, seconds: float | None) -> bool:
    """Return whether a cell has a duration, to its last unit; or none, if there is none."""
    parts = [(float(count), UNITS_S[unit]) for count, unit in re.findall(r"([\d.]+) (s|min|h|days)\b", cell)]
    if seconds is None or not parts:
        return seconds is None and not parts
    return abs(sum(count * unit for count, unit in parts) - seconds) <= parts[-1][1]


def shows_range(cell: str, low: float, high: float) -> bool:
    """Return whether a cell has both bounds: `8 to 32 s`, `up to 32 s` or `at least 8 s`."""
    if high == inf:
        return shows_duration(cell, None) if low < 1 else cell.startswith("at least ") and shows_duration(cell, low)
    first, _, second = cell.partition(" to ")
    has_low = low < 1 if first == "up" else shows_duration(f"{first} s" if first.isdecimal() else first, low)
    return has_low and shows_duration(second, high)


def shows_text(shown: str, text: str) -> bool:
    """Return whether the start of a text is shown, however it is wrapped, marked up or shortened."""
    return re.sub(r"\W", "", text[:120]) in re.sub(r"\W", "", shown)


def _read_cells(row: str) -> list[str]:
    cells = re.findall(r"(?s)<t[dh]\b[^>]*>(.*?)</t[dh]>", row)
    return [html.unescape(re.sub(r"<[^>]*>", "", cell)).strip() for cell in cells]
