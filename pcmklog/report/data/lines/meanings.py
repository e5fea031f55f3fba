"""Say what the lines in the page mean, as far as the catalogue or the file of a service knows."""

from collections.abc import Mapping

import numpy as np

from pcmklog.ingest.catalog.meanings import describe_kind, describe_line
from pcmklog.model import Section
from pcmklog.report.narrative.agent_lines import describe_agent_line
from pcmklog.store import Store

MAX_WORDED = 150  # troubled messages whose wording is looked up; all others have the meaning of their kind
FILE_STEP = 1 << 40
KINDS = """
select kind, list(file * ?::bigint + s.first_line + r.line - 1) as places
from (select unnest(?::varchar[]) as path, unnest(?::bigint[]) as file, unnest(?::bigint[]) as low,
  unnest(?::bigint[]) as high) wanted
join source s using (path) join raw_event r on r.source = s.id and s.first_line + r.line - 1 between low and high
group by kind order by kind
"""


def number_places(files: list[int], lines: list[int]) -> np.ndarray:
    """Return one number for each pair of a file's position and a line number."""
    return np.array(files, np.int64) * FILE_STEP + np.array(lines, np.int64)


def collect_meanings(store: Store, raw: Section, troubled: Mapping[int, str]) -> Section:
    """Return the column `meaning` with its `meanings`; `troubled` has the messages of some rows.

    A line that was not recognised has the meaning 0, and one of which no more is known has 1.
    """
    kinds = _find_kinds(store, raw)
    known: dict[str | None, int] = {None: 0, "": 1}
    of_kind = {kind: known.setdefault(describe_kind(kind), len(known)) if kind else 0 for kind in dict.fromkeys(kinds)}
    column = [*map(of_kind.__getitem__, kinds)]
    worded: dict[tuple[str, str], str] = {}
    for row, message in troubled.items():
        text, program = raw["texts"][row], raw["daemons"][raw["daemon"][row]]
        if (program, message) not in worded and len(worded) < MAX_WORDED:
            worded[program, message] = describe_agent_line(text, program, message) or describe_line(kinds[row], text)
        if meaning := worded.get((program, message)):
            column[row] = known.setdefault(meaning, len(known))
    return {"meaning": column, "meanings": [{"sentence": sentence or ""} for sentence in known]}


def _find_kinds(store: Store, raw: Section) -> list[str]:
    places = number_places(raw["file"], raw["line"])
    order = np.argsort(places)
    places = places[order]
    bounds = np.searchsorted(places, np.arange(len(raw["files"]) + 1) * FILE_STEP)
    lows, highs = places[bounds[:-1]] % FILE_STEP, places[bounds[1:] - 1] % FILE_STEP
    kinds = np.full(len(places), "", object)
    for row in store.rows(KINDS, FILE_STEP, raw["files"], [*range(len(lows))], lows.tolist(), highs.tolist()):
        found = np.minimum(np.searchsorted(places, row.places), len(places) - 1)
        kinds[order[found[places[found] == row.places]]] = row.kind
    return [*kinds.tolist()]
