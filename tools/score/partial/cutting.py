"""Cuts partial bundles from an unpacked one."""

import re
import shutil
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from datetime import UTC
from math import inf
from pathlib import Path

from tools.score.timestamps import DAY_S, Calendar

LEAD_S = 10  # a cut is so long before the fault
HOLE_S = 60
ZONE_STEP_S = 900
SYSTEM_LOGS = ("syslog", "journal.log", "messages")
DETAIL_LOG = re.compile(r"(pacemaker|corosync)\.log")
BINARY_LOG = re.compile(r"\.(journal~?|gz|xz|bz2)$|blackbox")
COPY_OF_LOG = re.compile(r"\.journal~?$|blackbox|(analysis|events|description|cluster-log|ha-log)\.txt$")
CIB_VERSION = re.compile(r"/pe-\w+-\d+|/cib-\d+\.raw")


@dataclass(frozen=True)
class Bundle:
    """An unpacked bundle.  Its files are named by their paths below `root`."""

    root: Path
    files: frozenset[str]
    logs: Mapping[str, float]  # with the time of the last line
    nodes: Mapping[str, frozenset[str]]  # with their files
    extracts: frozenset[str] = frozenset()  # what a collector copied from the logs


@dataclass(frozen=True)
class Part:
    """Some files of a bundle, of which the logs `shortened` lack the time range `gap`."""

    name: str
    files: frozenset[str]
    shortened: frozenset[str] = frozenset()
    gap: tuple[float, float] = (0, 0)


def select_files(bundle: Bundle) -> list[Part]:
    """Return the parts that have whole files: those of one node, or of one kind."""
    parts = [Part(f"only-{node}", files) for node, files in bundle.nodes.items() if len(bundle.nodes) > 1]
    system_logs = ([name for name in bundle.files if Path(name).name == kind] for kind in SYSTEM_LOGS)
    parts += [
        Part("syslog", frozenset(next(filter(None, system_logs), []))),
        Part("detail", frozenset(name for name in bundle.files if DETAIL_LOG.match(Path(name).name))),
        Part("logs", frozenset(bundle.logs)),
    ]
    return [part for part in parts if part.files]


def cut_at_fault(bundle: Bundle, fault: float, turn: int) -> Iterator[Part]:
    """Yield the parts whose logs begin, end or have a hole just before a fault.  `turn` chooses the nodes."""
    at, nodes = int(fault) - LEAD_S, sorted(bundle.nodes)
    yield _cut_out(bundle, "late", bundle.files, -inf, at)
    if len(nodes) > 1:
        one, other = nodes[turn % len(nodes)], nodes[(turn + 1) % len(nodes)]
        early = _cut_out(bundle, f"early-{one}", bundle.nodes[one], at, inf)
        later = {name for name in bundle.nodes[one] - early.shortened if not name.endswith("corosync.conf")}
        yield Part(early.name, early.files - later, early.shortened, early.gap)
        yield _cut_out(bundle, f"hole-{other}", bundle.nodes[other], at, at + HOLE_S)


def write_part(bundle: Bundle, part: Part, folder: Path) -> Path:
    """Write a part into a folder, whose content it replaces, and return that."""
    shutil.rmtree(folder, ignore_errors=True)
    for name in part.files:
        old, new = bundle.root / name, folder / name
        new.parent.mkdir(parents=True, exist_ok=True)
        if name not in part.shortened:
            shutil.copy2(old, new, follow_symlinks=_loses_target(old, bundle.root.resolve(), part.files))
        elif rest := drop_lines(old.read_bytes(), bundle.logs[name], *part.gap):
            new.write_bytes(rest)
            shutil.copystat(old, new)
    return folder


def drop_lines(log: bytes, ended: float, since: float, until: float) -> bytes:
    """Return a log without its lines of a time range.  Its known end gives its zone."""
    lines = log.splitlines(keepends=True)
    calendar = Calendar(UTC, ended, ended + DAY_S)
    headers = (calendar.read_header(line.decode(errors="replace")) for line in lines)
    clocks = [shown.replace(tzinfo=UTC).timestamp() if shown else None for shown in headers]
    last = next((clock for clock in reversed(clocks) if clock is not None), 0)
    offset, at, kept = round((last - ended) / ZONE_STEP_S) * ZONE_STEP_S, -inf, []
    for line, clock in zip(lines, clocks, strict=True):
        if clock is not None:
            at = clock - offset
        if not since <= at < until:
            kept.append(line)
    return b"".join(kept)


def _cut_out(bundle: Bundle, name: str, files: frozenset[str], since: float, until: float) -> Part:
    """Return the bundle without what these files have of a time range, and without the copies of that."""
    logs = files.intersection(bundle.logs)
    texts = frozenset(log for log in logs if not BINARY_LOG.search(log))
    shared = bundle.files.difference(*bundle.nodes.values())
    copies = {file for file in files | shared if COPY_OF_LOG.search(file) or file in bundle.extracts}
    versions = filter(CIB_VERSION.search, files)
    written = {file for file in versions if since <= (bundle.root / file).lstat().st_mtime < until}
    return Part(name, bundle.files - logs - copies - written | texts, texts, (since, until))


def _loses_target(path: Path, root: Path, kept: Collection[str]) -> bool:
    """Return whether a path is a link to a file of the bundle that is not kept."""
    target = path.resolve()
    return target.is_relative_to(root) and target.is_file() and str(target.relative_to(root)) not in kept
