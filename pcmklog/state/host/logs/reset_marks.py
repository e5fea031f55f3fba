"""Find the runs of NUL that hard resets left in the logs of a node, with the times of the records around them.

A run at the start of a file is none: logrotate's copytruncate leaves it.  Joined files may have that in their middle,
so a mark only says how daemons ended that are known to have ended without a shutdown.
"""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import BOOT_S
from pcmklog.database.rawtext import decompress_original
from pcmklog.ingest.files.markers import Marker
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.ingest.time.raw_lines import find_chunks, unpack_records
from pcmklog.ingest.time.shared_logs import map_hosts_to_nodes
from pcmklog.model import Line
from pcmklog.parsers.cleanup import nul_bytes
from pcmklog.store import Row, Store, once

NEAR_LINES = 20  # from a run, in which a timestamp is looked for


class ResetMark(NamedTuple):
    """A run of NUL; `after` is infinite at the end of a file."""

    node: str
    before: float
    after: float
    path: str
    proof: Line


def find_reset_mark(store: Store, node: str, last: float, back: float) -> ResetMark | None:
    """Return the mark of a reset between the last line of a node's daemons and its return."""
    marks = (mark for mark in _list_marks(store) if mark.node == node and mark.before < back and mark.after > last)
    return next((mark for mark in marks if mark.after <= back + BOOT_S or mark.before >= last - BOOT_S), None)


@once
def _list_marks(store: Store) -> list[ResetMark]:
    chunks = [chunk for chunk in store.chunks if chunk.signs & Marker.RESET.value]
    if not chunks:
        return []
    shared = map_hosts_to_nodes(store)  # a run in the file of a log server says nothing of the nodes
    sources = {row.id: row for row in store.sources if row.node and row.id not in shared}
    spans = {chunk.place: chunk for chunk in find_chunks(store, -inf, inf)}
    own = (chunk for chunk in chunks if chunk.source in sources)
    return [mark for chunk in own for mark in _read_marks(store, sources[chunk.source], chunk, spans.get(chunk.place))]


def _read_marks(store: Store, source: Row, chunk: Row, span: Row | None) -> Iterator[ResetMark]:
    """Yield the marks of a chunk, which has a `span` if it is of a log of the system or the cluster."""
    original = decompress_original(store.frames.read(chunk.place, chunk.size))
    text, indices = nul_bytes.divide_lines(nul_bytes.replace_runs(original))
    records, clock = text.decode(errors="replace").split("\n")[:-1], get_clock(store, source.node)
    known = unpack_records(store, span).ts.tolist() if span else []
    last_records = {line: place for place, line in enumerate(indices)}

    def read_first_time(places: Sequence[int]) -> float:
        filled = (place for place in places[:NEAR_LINES] if records[place].strip())
        return next(filter(None, (known[place] if known else clock.read_time(records[place]) for place in filled)), inf)

    for index, line in enumerate(original.split(b"\n")):
        if nul_bytes.has_run(line):
            behind = last_records[index] + line.endswith(b"\0")
            before, after = read_first_time(range(behind)[::-1]), read_first_time(range(behind, len(records)))
            yield ResetMark(source.node, before, after, source.path, Line(source.id, chunk.first_line + index))
