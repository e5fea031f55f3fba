"""Make sure that the page has every line that it cites."""

from collections.abc import Iterator, Mapping

import numpy as np

from pcmklog.model import Section
from pcmklog.report.data.lines.meanings import number_places
from pcmklog.report.data.lines.selection import Place

STORY_KEYS = ("postmortem", "findings", "leads", "durations")
"""The keys of the report whose cited lines come with their neighbours."""
OTHER_KEYS = (
    "sequences", "marks", "memberships", "state", "fencing", "tabs", "questions", "invariants", "changes",
    "open_lines", "snapshots", "sequence_charts", "step_tables", "bundle_chart",
)  # fmt: skip


def list_citations(part: object) -> Iterator[tuple[Place, str | None]]:
    """Yield the places that stand anywhere in a part of a report, each with its text if that stands there too."""
    pending = [part]
    for value in pending:
        if isinstance(value, dict):
            if isinstance(value.get("file"), str) and isinstance(value.get("line"), int):
                yield (value["file"], value["line"]), value.get("text")
            elif isinstance(value.get("source"), str):
                file, _, line = value["source"].rpartition(":")
                if line.isdecimal():
                    yield (file, int(line)), None
            pending += [inner for inner in value.values() if isinstance(inner, (dict, list))]
        elif isinstance(value, list):
            pending += value


def find_rows(raw: Section | None, places: Mapping[Place, object]) -> dict[Place, int]:
    """Return the rows of those places that the key `raw_lines` has."""
    if not raw:
        return {}
    files = {path: number for number, path in enumerate(raw["files"])}
    wanted = number_places([files.get(path, -1) for path, _ in places], [line for _, line in places])
    rows = np.flatnonzero(np.isin(number_places(raw["file"], raw["line"]), wanted)).tolist()
    return {(raw["files"][raw["file"][row]], raw["line"][row]): row for row in rows}
