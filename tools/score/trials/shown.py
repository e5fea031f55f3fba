"""Reads back what the summary, the post-mortem and the page show."""

import html
import re
from collections.abc import Sequence
from itertools import takewhile
from math import inf
from typing import Any

from markdown_it import MarkdownIt

UNITS_S = {"s": 1, "m": 60, "h": 3600, "d": 86400}  # by their first letter
DURATION = re.compile(r"([\d.]+) (s|seconds?|min|minutes?|h|hours?|days?)\b")
ANSWER = re.compile(r"(?m)^( *)(Impact|Cause|What happened): (.*(?:\n\1 .*)*)")
INCIDENT = re.compile(r"(?m)^Incident (i\d+): (.*(?:\n\S.*)*)((?:\n .*|\n(?=\n))*)")


def read_summary(screen: str) -> dict[str, dict[str, str]]:
    """Return the incidents that the terminal summary explains, by id: the `Title` and each short answer."""
    incidents = {name: {"Title": title, **_read_answers(body)} for name, title, body in INCIDENT.findall(screen)}
    if first := re.search(r"Incident\s(i\d+)\sconsists", screen):
        opening = INCIDENT.split(screen)[0]
        incidents[first[1]] = {"Title": opening.partition("\n\n")[0], **_read_answers(opening)}
    return incidents


def _read_answers(text: str) -> dict[str, str]:
    return {label: " ".join(answer.split()) for _, label, answer in ANSWER.findall(text)}


def read_page_overview(page: str) -> list[dict[str, str]]:
    """Return the rows of the page's table of incidents, each with its cells by heading."""
    return _read_table(page, "Final state")


def read_markdown_overview(postmortem: str) -> list[dict[str, str]]:
    """Return the rows of the post-mortem's table of incidents, each with its cells by heading."""
    rows = _read_table(MarkdownIt().enable("table").render(postmortem), "Node fenced")
    return [row for row in rows if row["ID"] not in ("planned", "other")]


def _read_table(page: str, head: str) -> list[dict[str, str]]:
    for table in re.finditer(r"(?s)<table>.*?</table>", page):
        heads, *rows = (_read_cells(row) for row in re.findall(r"(?s)<tr\b.*?</tr>", table[0]))
        if head in heads:
            return [dict(zip(heads, row, strict=True)) for row in rows]
    return []


def shows_duration(cell: str, seconds: float | None) -> bool:
    """Return whether a cell has a duration, to its last unit; or none, if there is none."""
    parts = [(float(count), UNITS_S[unit[0]]) for count, unit in DURATION.findall(cell)]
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


def shows_prose(shown: str, prose: Sequence[Any]) -> bool:
    """Return whether sentences of a narrative are shown, up to the first part that a view can shorten or omit."""
    fixed = takewhile(lambda part: isinstance(part, str) or part["kind"] in ("name", "unmarked"), prose)
    return shows_text(shown, "".join(part if isinstance(part, str) else part["text"] for part in fixed))


def _read_cells(row: str) -> list[str]:
    cells = re.findall(r"(?s)<t[dh]\b[^>]*>(.*?)</t[dh]>", row)
    return [html.unescape(re.sub(r"<[^>]*>", "", cell)).strip() for cell in cells]
