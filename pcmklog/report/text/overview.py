"""The incidents of a report for a terminal: a line each, in order of time."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pcmklog.report import wording
from pcmklog.report.postmortem.tables import format_length, select_urgent
from pcmklog.report.postmortem.types import OverviewRow
from pcmklog.report.text.cells import measure_width, pad_to_width, shorten_to_width

MAX_LINES = 25
HARM_SHARE = 0.34  # of the cells that the harm and the cause have together
MIN_TEXT = 8


def format_overview_lines(
    rows: Sequence[OverviewRow], width: int, *, has_dates: bool
) -> Iterator[tuple[OverviewRow, str]]:
    """Yield the most urgent rows with their id, time, harm, length and cause; the texts are shortened to the width."""
    shown = select_urgent(rows, MAX_LINES)
    cells = [_list_cells(row, has_dates=has_dates) for row in shown]
    of_id, of_time, of_harm, of_length, of_cause = (
        max(map(measure_width, column)) for column in zip(*cells, strict=True)
    )
    room = width - of_id - of_time - of_length - 4
    of_harm = min(of_harm, max(round(room * HARM_SHARE), room - of_cause, MIN_TEXT))
    for row, (name, time, harm, length, cause) in zip(shown, cells, strict=True):
        own = of_harm if length else of_harm + of_length + 1
        middle = pad_to_width(shorten_to_width(harm, own), own) + (f" {length:>{of_length}}" if length else "")
        yield row, shorten_to_width(f"{name:<{of_id}} {time:<{of_time}} {middle}  {cause}", width)


def _list_cells(row: OverviewRow, *, has_dates: bool) -> tuple[str, str, str, str, str]:
    """Return the cells of a row; repeats have the id and the time of their first, and the sum of their lengths."""
    at, count = wording.parse_display_time(row["at"]), len(row["ids"])
    harm = " ".join(
        filter(None, (f"{count}x" if count > 1 else "", row["cluster"] and f"{row['cluster']}:", row.get("harm")))
    )
    over = "" if row["downtime_s"] is None else format_length(row).replace(" to ", "-")
    return (
        row["ids"][0],
        at.strftime("%m-%d %H:%M" if has_dates else "%H:%M:%S") if at else "",
        wording.flatten_text(harm or row["what"]),
        "ongoing" if row["is_down"] or (row["state"] == "open" and not over) else over,
        wording.flatten_text(row.get("brief_cause", row["cause"])),
    )
