"""Tell the errors that a machine logs whenever it boots or shuts down.

Firmware, drivers and systemd complain in words that no list can have.  A wording is routine if it came in a boot or
shutdown that went well, or in several in which the cluster software started or stopped completely, on any node.  It is
excused only there: the same words on a running node are an error.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.database.near import has_time_between
from pcmklog.database.rows import group_rows
from pcmklog.state.host.boots.boot_spans import BootSpan, list_boot_spans
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.store import Row, Store

SETTLING_S = 300.0  # after a boot or shutdown, in which a fault may be its effect
LONGEST_BOOT_S = 1800.0  # up to the start of the cluster software
SLACK_S = 2.0
ERRORS = """
select e.id, e.node, e.ts, e.daemon || regexp_replace(left(e.text, 400), '0x[0-9a-fA-F]+|[0-9]+', '#', 'g') as words
from event e join daemon d on d.name = e.daemon
where e.kind = 'log.unexplained' and e.level in ('crit', 'error') and d.family = 'system'
  and e.ts is not null and e.node is not null
"""


class _Phase(NamedTuple):
    """A boot or shutdown; it `is_complete` if the startup or shutdown of the cluster software in it was."""

    kind: str
    node: str
    until: float
    is_complete: bool


def find_boot_routine(store: Store, faults: Sequence[float]) -> list[int]:
    """Return the unrecognised errors of the system that are such routine; `faults` are times, in order."""
    sequences = group_rows((row for row in store.table("sequence") if row.began is not None), "node")
    found: dict[tuple[str, str], list[tuple[Row, _Phase]]] = defaultdict(list)
    for error in store.rows(ERRORS):
        own = sequences[error.node]
        if phase := _find_boot(store, error, own) or _find_shutdown(store, error, own):
            found[phase.kind, error.words].append((error, phase))
    return [error.id for alike in found.values() if _is_routine(alike, faults) for error, _ in alike]


def _is_routine(alike: Sequence[tuple[Row, _Phase]], faults: Sequence[float]) -> bool:
    complete = {phase: error.ts for error, phase in alike if phase.is_complete}
    return len(complete) > 1 or any(
        not has_time_between(faults, ts - SLACK_S, phase.until + SETTLING_S) for phase, ts in complete.items()
    )


def _find_boot(store: Store, error: Row, sequences: Sequence[Row]) -> _Phase | None:
    """Return the boot in which an error came before the start of the cluster software."""
    spans = list_boot_spans(store, error.node, error.ts - LONGEST_BOOT_S, error.ts + LONGEST_BOOT_S)
    began = max((one.began for one in spans if one.began - SLACK_S <= error.ts <= one.ended), default=None)
    if began is None:
        return None
    startups = (row for row in sequences if row.kind == "startup" and began <= row.began <= began + LONGEST_BOOT_S)
    startup = min(startups, key=lambda row: row.began, default=None)
    if startup is None or _has_boot_between(spans, error.ts + SLACK_S, startup.began):
        return _Phase("boot", error.node, error.ts, is_complete=False)
    if startup.began < error.ts:
        return None
    return _Phase("boot", error.node, startup.ended or startup.began, startup.outcome == "complete")


def _has_boot_between(spans: Sequence[BootSpan], since: float, until: float) -> bool:
    return any(since < one.began < until for one in spans)


def _find_shutdown(store: Store, error: Row, sequences: Sequence[Row]) -> _Phase | None:
    """Return the shutdown of the machine in which an error came; the cluster software may have been stopped before."""
    host = find_host_shutdown(store, error.node, error.ts)
    if host is None:
        return None
    last = max((row for row in sequences if row.began < host.until), key=lambda row: row.began, default=None)
    is_complete = last is not None and (last.kind, last.outcome) == ("shutdown", "complete")
    return _Phase("shutdown", error.node, host.until, is_complete)
