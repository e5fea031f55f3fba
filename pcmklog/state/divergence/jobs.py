"""What systemd did with other units, where that kept it from starting the cluster.

systemd logs the result of a job, then "Dependency failed" for each job that required it, depth first, and closes each
with "Job ... failed with result" (src/core/job.c: job_finish_and_invalidate).  The patterns are in `jobs.toml`.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import OUTPUT_DELAY_S, ROUNDING_S
from pcmklog.model import Event
from pcmklog.parsers.inventory.packaged_units import match_unit
from pcmklog.parsers.inventory.unit_properties import UNIT_NAME
from pcmklog.state.host.boots.boot_spans import BootSpan, find_last_boot, list_boot_spans
from pcmklog.state.host.boots.unit_names import map_descriptions
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.store import Store
from pcmklog.words import fill_placeholders

STACK_UNITS = ("corosync.service", "pacemaker.service")
DEFAULT_TARGET = "multi-user.target"
STACK = compile_lazily(r"(?i)\b(?:corosync|pacemaker)\b")
NAMED = r"(?P<name>\S+\.[a-z]+(?= - )|.+?(?=\.*$))"  # by its name, or only by its description


class Blocker(NamedTuple):
    """A `unit` whose job failed, `how` as a predicate, and the units `through` which the `blocked` one needs it."""

    blocked: str
    unit: str
    how: str
    line: LogLine
    through: tuple[str, ...] = ()


@cache
def _get_table() -> dict[str, Any]:
    return packaged.table("pcmklog.state.divergence", "jobs.toml")


def name_unit(text: str) -> str:
    """Return the name of a unit that the cluster is ordered after for its description, and any other text as it is."""
    return match_unit(text, _get_table()["awaited"]) or text


def _match_job(pattern: str, line: LogLine) -> str:
    is_own = line.program == "systemd" and line.pid in (1, None)
    found = re.match(fill_placeholders(pattern, {"any": NAMED}), line.message) if is_own else None
    return name_unit(found["name"]) if found else ""


def find_blocker(store: Store, node: str, units: Sequence[str], since: float, until: float) -> Blocker | None:
    """Return why systemd first refused to start one of these units in a time range."""
    if not any(since <= event.ts <= until for event in store.dated_events("unit.dependency_failed", node=node)):
        return None
    return trace_refusal(read_lines(store, node, since - OUTPUT_DELAY_S, until), units, map_descriptions(store, node))


def find_last_blocker(store: Store, node: str) -> Blocker | None:
    """Return why systemd last refused to start Corosync or Pacemaker on a node."""
    refusals = (event for event in store.dated_events("unit.dependency_failed", node=node) if STACK.search(event.text))
    at = max((event.ts for event in refusals), default=None)
    return None if at is None else find_blocker(store, node, STACK_UNITS, at - ROUNDING_S, at + ROUNDING_S)


def trace_refusal(lines: Sequence[LogLine], units: Sequence[str], names: Mapping[str, str]) -> Blocker | None:
    """Follow the first "Dependency failed" of one of these units back to the job that failed by itself.

    `names` has the units of the descriptions in these lines.
    """
    table = _get_table()
    refusal = next((line for line in lines if _match_job(table["refused"], line) in units), None)
    if refusal is None:
        return None
    own = (line for line in lines if line.file == refusal.file and line.proof < refusal.proof)
    earlier = sorted(
        (line for line in own if line.ts >= refusal.ts - OUTPUT_DELAY_S), key=lambda line: -line.proof.line
    )
    through, closed = [], 0
    for line in (line for line in earlier if line.program == "systemd" and line.ts >= refusal.ts - ROUNDING_S):
        if _match_job(table["closed"], line):
            closed += 1
        elif name := _match_job(table["refused"], line):
            through += [] if closed else [names.get(name, name)]
            closed = max(0, closed - 1)
        else:
            results = ((_match_job(pattern, line), how) for pattern, how in table["results"].items())
            unit, how = next((result for result in results if result[0]), ("", ""))
            unit = names.get(unit, unit)
            how, proof = next(_list_reasons(unit, earlier), (how, line))
            return Blocker(_match_job(table["refused"], refusal), unit, how, proof, (*through,)) if unit else None
    return None


def _list_reasons(unit: str, lines: Sequence[LogLine]) -> Iterator[tuple[str, LogLine]]:
    """Yield what lines say about the failure of a unit, the most exact first."""
    path = "/" + unit.removesuffix(".mount").lstrip("/").replace("-", "/")
    for pattern, how in _get_table()["reasons"].items():
        own = fill_placeholders(pattern, {"unit": re.escape(unit), "path": re.escape(path)})
        yield from ((found.expand(how), line) for line in lines if (found := re.match(own, line.message)))


def find_cycle(store: Store, node: str, since: float, until: float) -> tuple[list[str], LogLine] | None:
    """Return the units of the ordering cycles that systemd logged, if the cluster or what it awaits is among them."""
    table = _get_table()
    found = [
        (job.removesuffix("/start"), line)
        for line in read_lines(store, node, since, until)
        for job in _match_job(table["cycle"], line).split()
        if job.endswith("/start")
    ]
    names = [*dict.fromkeys(name for name, _ in found)]
    return (names, found[0][1]) if set(table["awaited"]).intersection(names) else None


def find_dropped_job(store: Store, node: str, unit: str, since: float, until: float) -> Event | None:
    """Return the message with which systemd deleted the start of a unit to break an ordering cycle."""
    own = (event for event in store.events("unit.job_deleted", node=node) if event.fields.get("unit") == unit)
    return next((event for event in own if event.ts is not None and since <= event.ts <= until), None)


def list_invalid_units(store: Store, node: str, since: float, until: float) -> Iterator[tuple[str, LogLine]]:
    """Yield the units that systemd refused to load.  At a boot, it says so before syslog runs."""
    pattern = _get_table()["invalid"]
    yield from ((name, line) for line in read_lines(store, node, since, until) if (name := _match_job(pattern, line)))


def list_new_units(store: Store, node: str, boot: BootSpan) -> list[str]:
    """Return the services that a boot started, unlike the boot before or, without one, the last one of a peer."""

    def list_units(name: str, span: BootSpan) -> list[str]:
        changes = read_unit_changes(store, name, span.began, span.ended + ROUNDING_S)
        return [change.name for change in changes if change.action == "starting" and not change.is_base_system]

    models = [(node, own) for own in reversed(list_boot_spans(store, node, until=boot.began)) if own.is_exact]
    peers = (row.name for row in store.table("node") if row.name != node)
    models += ((peer, last) for peer in peers if (last := find_last_boot(store, peer)))
    usual = {*list_units(*models[0])} if models else set()
    own = (name for name in list_units(node, boot) if name_unit(name) not in _get_table()["awaited"])
    return [name for name in dict.fromkeys(own) if name not in usual] if usual else []


def find_late_unit(store: Store, node: str, boot: BootSpan) -> tuple[str, LogLine] | None:
    """Return a unit that waited for multi-user.target in a boot, if Pacemaker has to wait for it, or it is new.

    That target waits for an enabled Pacemaker, so the three form a cycle.
    """
    table, lines = _get_table(), read_lines(store, node, boot.began, boot.ended + ROUNDING_S)
    target = next((line for line in lines if match_unit(_match_job(table["begun"], line), [DEFAULT_TARGET])), None)
    if target is None:
        return None
    firsts: dict[str, LogLine] = {}
    for line in sorted((line for line in lines if line.file == target.file), key=lambda line: line.proof):
        firsts.setdefault(_match_job(table["begun"], line), line)
    wanted = {*table["awaited"], *filter(UNIT_NAME.fullmatch, list_new_units(store, node, boot))}
    late = ((name, line) for name, line in firsts.items() if name in wanted and line.proof > target.proof)
    return next(((name, line) for name, line in late if line.ts <= target.ts + ROUNDING_S), None)
