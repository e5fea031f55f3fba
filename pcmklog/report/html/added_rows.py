"""The rows of the page's table of lines that follow the raw lines: files, listings, and messages of other times."""

from collections.abc import Iterator
from itertools import accumulate
from typing import NamedTuple

from pcmklog.report import facts
from pcmklog.report.data.lines.messages import count_header_words
from pcmklog.report.data.types import Report

RECOGNISED = 1  # the meaning of a line of which no more is known
ONLY_MESSAGE = -1  # in place of the words of a header


class AddedRow(NamedTuple):
    """A line with the columns of the raw lines; `at` is 0 without a time, and `same_as` the file of its original."""

    file: str
    line: int
    text: str
    node: str = ""
    at: int = 0
    daemon: str = ""
    level: str = ""
    header: int = 0
    meaning: int = 0
    same_as: str | None = None
    times: int = 1
    coarse: int = 0


def list_added_rows(report: Report, *, with_events: bool) -> dict[tuple[str, int], AddedRow]:
    """Return the rows by their files and line numbers."""
    rows = {(row.file, row.line): row for row in list_event_rows(report)} if with_events else {}
    for document in facts.get_rows(report, "documents"):
        name, node, same_as = document["name"], document["node"] or "", document.get("same_as")
        for number, text in zip(document["numbers"], document["lines"], strict=True):
            if event := rows.get((name, number)):
                rows[name, number] = event._replace(text=text, header=count_header_words(text, event.text))
            else:
                rows[name, number] = AddedRow(name, number, text, node, same_as=same_as)
    return rows


def list_event_rows(report: Report) -> Iterator[AddedRow]:
    """Yield the recognised messages of the whole time; repetitions within half a minute are one."""
    events = facts.get_section(report, "events")
    if not events.get("rows"):
        return
    numbers = {name: [*map(int, text.split())] for name, text in events["columns"].items()}
    for row, at in enumerate(accumulate(numbers["at"])):
        named = {name: events[f"{name}s"][numbers[name][row]] for name in ("file", "text", "node", "daemon", "level")}
        yield AddedRow(
            line=numbers["line"][row],
            at=events["first"] + at,
            header=ONLY_MESSAGE,
            meaning=RECOGNISED,
            times=events["times"].get(str(row), 1),
            coarse=numbers["coarse"][row],
            **named,
        )
