"""All lines of all nodes in the order of time, for a terminal or a pager; `clock/raw_lines.py` finds them."""

from __future__ import annotations

import heapq
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cache
from itertools import islice
from math import inf
from operator import attrgetter

from pcmklog.clock.raw_lines import CHUNKS, RawLine, between, ends
from pcmklog.findings.origins import with_origins
from pcmklog.model import Finding
from pcmklog.reading.catalog import Catalog
from pcmklog.report.wording import one_line, tame
from pcmklog.store import Store
from pcmklog.surroundings.service_logs import PAGE_LINES, ServiceLog, find_service_logs
from pcmklog.timeline.entries import Wanted, stretch
from pcmklog.timeline.rawfilter import condition, fitting
from pcmklog.words import local

__all__ = ["CHUNKS", "RawLine", "between", "chosen", "ends", "render"]

SOME = 500


def chosen(store: Store, findings: Sequence[Finding], wanted: Wanted) -> Iterator[RawLine]:
    """The lines that the user asks for."""
    nodes, since, until = stretch(store, findings, wanted)
    if not wanted.around:  # lines may stand before the first event and behind the last
        since, until = since if wanted.since else -inf, until if wanted.until else inf
    found = _merge_logs(store, since, until, nodes if wanted.nodes else ())
    if wanted.about:
        found, wanted = _about(found, wanted.about), replace(wanted, about=())
    if (asked := condition(wanted)) is not None:
        found = fitting(store, found, asked)
    return with_origins(store, Catalog.load(), found) if wanted.origins else found


def _merge_logs(store: Store, since: float, until: float, nodes: Sequence[str]) -> Iterator[RawLine]:
    """Return the lines of the cluster's logs and of the services' logs in order of time."""
    logs = [log for log in find_service_logs(store) if not nodes or log.source.node in nodes]
    others = [_read_service_log(store, log, since, until) for log in logs]
    return iter(heapq.merge(between(store, since, until, nodes), *others, key=attrgetter("ts")))


def _read_service_log(store: Store, log: ServiceLog, since: float, until: float) -> Iterator[RawLine]:
    for page in log.find_pages(store, since, until):
        texts = log.read_text(store, page)  # at once: between two lines, other files use the cache of chunks
        for line in log.read_page(store, page):
            if since <= line.ts <= until:
                number, text = line.proof.line + log.source.first_line - 1, texts[(line.proof.line - 1) % PAGE_LINES]
                yield RawLine(line.ts, line.node, line.file, number, text, zone=store.zone)


def _about(lines: Iterable[RawLine], names: Sequence[str]) -> Iterator[RawLine]:
    """The lines of nodes with such a name, and those that have one as `fields.named` finds it.

    What stands before a name is looked at last: an expression that begins with letters is found ten times as fast.
    """
    low = [name.lower() for name in names]
    some = (rf"{name}(?<![\w.-]{name})(?=$|[^\w-]|_[a-z]+(?:_[a-z]+)*_\d)" for name in map(re.escape, low))
    search = re.compile("|".join(some)).search
    for line in lines:
        if (line.node or "").lower() in low or search(line.text.lower()):
            yield line


def cleaned(lines: Iterable[RawLine], clean: Callable[[Sequence[str]], list[str]]) -> Iterator[RawLine]:
    """The lines without what `clean` takes out of texts, some hundred at a time."""
    rest, name = iter(lines), cache(lambda text: clean([text])[0])
    while some := list(islice(rest, SOME)):
        for line, text in zip(some, clean([line.text for line in some]), strict=True):
            node, file = line.node and name(line.node), name(line.file)
            same = text is line.text and node == line.node and file == line.file
            yield line if same else line._replace(node=node, file=file, text=text)


def render(lines: Iterable[RawLine]) -> Iterator[str]:
    """The lines for a terminal or a pager, some hundred at a time."""
    rest = iter(lines)
    while some := list(islice(rest, SOME)):
        yield "".join(
            f"{_time(line)} {one_line(line.node or '-')} {one_line(line.file)}:{line.line}: {tame(line.text)}\n"
            f"{_origin(line)}"
            for line in some
        )


def _origin(line: RawLine) -> str:
    return f"    {one_line(line.origin)}\n" if line.origin else ""


def _time(line: RawLine) -> str:
    return local(round(line.ts, 3), line.zone).isoformat(timespec="milliseconds").replace("+00:00", "Z")
