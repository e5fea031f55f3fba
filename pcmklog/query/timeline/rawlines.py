"""All lines of all nodes in the order of time, for a terminal or a pager; `state/host/logs/all_lines.py` finds them."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cache, lru_cache
from itertools import islice
from math import inf
from typing import TYPE_CHECKING

from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.origins import add_origins
from pcmklog.ingest.time.raw_lines import CHUNKS_PER_SLICE, RawLine, find_first_and_last, read_raw_lines
from pcmklog.model import Finding
from pcmklog.query.line_copies import CopyCounter
from pcmklog.query.timeline.entries import resolve_nodes, resolve_time_range, take_incident_as_time
from pcmklog.query.timeline.rawfilter import build_line_filter, filter_lines
from pcmklog.query.timeline.whole_seconds import read_placed_lines
from pcmklog.report.wording import escape_controls, flatten_text
from pcmklog.store import Store
from pcmklog.timeline import Wanted
from pcmklog.words import Zone, local

if TYPE_CHECKING:
    from pcmklog.incidents.grouping import Incident

__all__ = ["CHUNKS_PER_SLICE", "RawLine", "find_first_and_last", "read_raw_lines", "render", "select_lines"]

SOME = 500
NODES = """
select node from event where ts is not null and node is not null
union select node from source where role = 'log' and node is not null
"""


def select_lines(
    store: Store, findings: Sequence[Finding], wanted: Wanted, incidents: Sequence[Incident] = ()
) -> Iterator[RawLine]:
    """Return the log lines that match the user's time range, nodes and filters."""
    nodes = resolve_nodes(store.connection.sql(NODES), wanted.nodes) if wanted.nodes else ()
    wanted = take_incident_as_time(store, incidents, wanted)
    since, until = resolve_line_times(store, findings, wanted, incidents)
    found = read_placed_lines(store, since, until, nodes)
    if wanted.about:
        found, wanted = _about(found, wanted.about), replace(wanted, about=())
    if (asked := build_line_filter(wanted)) is not None:
        found = filter_lines(store, found, asked)
    return add_origins(store, Catalog.load(), found) if wanted.origins else found


def resolve_line_times(
    store: Store, findings: Sequence[Finding], wanted: Wanted, incidents: Sequence[Incident] = ()
) -> tuple[float, float]:
    """Return the user's time range with its open ends: lines may stand before the first event and behind the last."""
    since, until = resolve_time_range(store, findings, wanted, incidents)
    return since if wanted.since or wanted.around else -inf, until if wanted.until or wanted.around else inf


def _about(lines: Iterable[RawLine], names: Sequence[str]) -> Iterator[RawLine]:
    """The lines of nodes with such a name, and those that have one as `fields.make_name_pattern` finds it.

    What stands before a name is looked at last: an expression that begins with letters is found ten times as fast.
    """
    low = [name.lower() for name in names]
    some = (rf"{name}(?<![\w.-]{name})(?=$|[^\w-]|_[a-z]+(?:_[a-z]+)*_\d)" for name in map(re.escape, low))
    search = re.compile("|".join(some)).search
    for line in lines:
        if (line.node or "").lower() in low or search(line.text.lower()):
            yield line


def drop_copies(lines: Iterable[RawLine]) -> Iterator[RawLine]:
    """Yield the lines but for those whose message another log of the node has shown."""
    counter = CopyCounter()
    return (line for line in lines if counter.add(line.file, line.node, line.ts, line.text))


def redact_lines(lines: Iterable[RawLine], clean: Callable[[Sequence[str]], list[str]]) -> Iterator[RawLine]:
    """Yield log lines with `clean` applied to their text, node and file name."""
    rest, name = iter(lines), cache(lambda text: clean([text])[0])
    while some := list(islice(rest, SOME)):
        for line, text in zip(some, clean([line.text for line in some]), strict=True):
            node, file = line.node and name(line.node), name(line.file)
            same = text is line.text and node == line.node and file == line.file
            yield line if same else line._replace(node=node, file=file, text=text)


def render(lines: Iterable[RawLine]) -> Iterator[str]:
    """Yield log lines as text for a terminal or pager, a few hundred at a time."""
    rest = iter(lines)
    while some := list(islice(rest, SOME)):
        yield "".join(
            f"{_format_place(line.ts, line.zone, line.node, line.file, is_coarse=line.is_coarse)}:{line.line}: "
            f"{escape_controls(line.text)}\n{_origin(line)}"
            for line in some
        )


def _origin(line: RawLine) -> str:
    return f"    {flatten_text(line.origin)}\n" if line.origin else ""


@lru_cache(64)  # a dense log has many lines in a millisecond
def _format_place(ts: float, zone: Zone, node: str | None, file: str, *, is_coarse: bool) -> str:
    if is_coarse:
        time = local(ts, zone).isoformat(timespec="seconds").replace("+00:00", "Z") + " " * len(".000")
    else:
        time = local(round(ts, 3), zone).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    return f"{time} {flatten_text(node or '-')} {flatten_text(file)}"
