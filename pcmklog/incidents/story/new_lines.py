"""Find the lines that are new around a fault: not logged in the quiet time before it, nor in the last good run."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import NamedTuple

from pcmklog.incidents.diagnosis.ranking import ERROR_LEVELS, QUIET_S, VARIABLE, is_foreign, reports_trouble
from pcmklog.incidents.diagnosis.ties import unwrap
from pcmklog.incidents.story.entry import load_story_table
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.lazy_regex import compile_lazily
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.store import Row, Store

MAX_NODES = 4  # of a larger cluster, whose lines are read
MAX_LINES = 800  # of a file in one time range
BOOT_S = 30.0  # after a boot, in which the kernel and the services report their start
STARTUP_S = 5.0  # after the begin of a node's startup, in which its daemons log their settings
DETAIL_LOGS = ("pacemaker", "corosync")  # the formats of the files that have most lines, and that rules read
ADDRESS = compile_lazily(r"(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?!\.?\d)")
ADDRESS_PART = compile_lazily(rb"\.\d{1,3}\.\d{1,3}\.\d")

Span = tuple[float, float]
Run = tuple[str | None, float, float]
"""A node, or None for all, with the begin and the end of a time range."""


class NewLine(NamedTuple):
    """A line that is not usual; `old_addresses` are those that it had in the node's last startup, if they differ."""

    line: LogLine
    is_trouble: bool = False
    old_addresses: tuple[str, ...] = ()


def find_new_lines(
    store: Store, nodes: Sequence[str], spans: Sequence[Span], good_runs: Iterable[Run], troubled: Sequence[Span]
) -> Iterator[NewLine]:
    """Yield the first line of each new message of a node in these time ranges, which are in order of time.

    Of a large cluster only the first `nodes` are read.  What was logged in the `troubled` times of earlier incidents
    is not usual; nor is anything in an excerpt, for somebody chose its lines.
    """
    if not spans:
        return
    read: Sequence[str | None] = nodes[:MAX_NODES] if nodes and len(store.table("node")) > MAX_NODES else [None]
    startups = [pair for pair in _pair_startups(store, spans) if None in read or pair[0].node in read]
    for pair in startups:
        yield from compare_addresses(*(_read_startup(store, one) for one in pair))
    boots = [row for row in store.table("boot") if any(a - BOOT_S <= row.ts <= b for a, b in spans)]
    near = (line for span in spans for node in read for line in _read(store, node, *span))
    if not (lines := [unwrap(line) for line in near if _is_candidate(line, boots)]):
        return
    good = [*good_runs, *((before.node, before.began - BOOT_S, before.began + BOOT_S) for _, before in startups)]
    earlier = (line for node in read for line in _read(store, node, spans[0][0] - QUIET_S, spans[0][0] - 1))
    quiet = (line for line in earlier if not any(a <= line.ts <= b for a, b in troubled))
    usual = chain(quiet, (line for run in good for line in _read(store, *run)))
    yield from select_new(lines, () if is_excerpt(store) else map(unwrap, usual))


def select_new(lines: Iterable[LogLine], usual: Iterable[LogLine]) -> Iterator[NewLine]:
    """Yield the lines whose message no usual line has, each once for a node; numbers in a message may differ."""
    known = {*map(_make_template, {line.message for line in usual})}
    seen: set[tuple[str | None, str]] = set()
    for line in lines:
        template = _make_template(line.message)
        if template not in known and (line.node, template) not in seen:
            seen.add((line.node, template))
            yield NewLine(line, reports_trouble(line))


def compare_addresses(lines: Iterable[LogLine], earlier: Iterable[LogLine]) -> Iterator[NewLine]:
    """Yield the lines with other addresses than the same message had earlier, where it always had the same ones."""
    old: dict[str, set[tuple[str, ...]]] = {}
    for line in earlier:
        if addresses := tuple(ADDRESS.findall(line.message)):
            old.setdefault(_make_template(line.message), set()).add(addresses)
    for line in lines:
        if addresses := tuple(ADDRESS.findall(line.message)):
            known = old.pop(_make_template(line.message), set())
            if len(known) == 1 and addresses not in known and not _is_told_elsewhere(line):
                yield NewLine(line, old_addresses=known.pop())


def _pair_startups(store: Store, spans: Sequence[Span]) -> Iterator[tuple[Row, Row]]:
    """Yield the first startup of each node in the time ranges, with its last complete one before them."""
    startups = [row for row in store.table("sequence") if row.kind == "startup" and row.began is not None]
    startups.sort(key=lambda row: row.began)
    good = {row.node: row for row in startups if row.began < spans[0][0] and row.outcome == "complete"}
    for row in startups:
        if row.node in good and any(since <= row.began <= until for since, until in spans):
            yield row, good.pop(row.node)


def _is_candidate(line: LogLine, boots: Sequence[Row]) -> bool:
    if line.continues or line.level in ("debug", "trace"):
        return False
    if any(boot.node == line.node and boot.ts - 1 <= line.ts <= boot.ts + BOOT_S for boot in boots):
        return line.program != "kernel" and not _is_told_elsewhere(line) and is_foreign(line) and reports_trouble(line)
    if _is_told_elsewhere(line) or not line.program:
        return reports_trouble(line)
    return line.level in ERROR_LEVELS or is_foreign(line)


def _is_told_elsewhere(line: LogLine) -> bool:
    return re.fullmatch(load_story_table()["told_elsewhere"], line.program) is not None


def _read(store: Store, node: str | None, since: float, until: float) -> list[LogLine]:
    return read_lines(store, node, since, until, limit=MAX_LINES, skipped_formats=DETAIL_LOGS)


def _read_startup(store: Store, startup: Row) -> list[LogLine]:
    """Return the first lines of a startup that may have an address, with those of Corosync's own log."""
    span = startup.began, startup.began + STARTUP_S
    return read_lines(store, startup.node, *span, limit=MAX_LINES, skipped_formats=("pacemaker",), having=ADDRESS_PART)


def _make_template(message: str) -> str:
    return VARIABLE.sub("0", message)
