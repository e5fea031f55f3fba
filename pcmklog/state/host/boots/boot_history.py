"""Every boot of each node, once, dated by the first line that shows it.

The kernel, the journal, the syslog daemon and systemd each log a line for the same boot.  A restart of the journal or
of the syslog daemon logs the same line, so these only count where something else shows that the node booted.
"""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import BOOT_S, EARLY_BOOT_LINES_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows
from pcmklog.model import DatedEvent
from pcmklog.state.host.boots.shutdowns import list_host_shutdowns
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.run_index import index_starts_of
from pcmklog.state.sequences.daemon_run import MESSAGING, parse_boot_duration
from pcmklog.store import Store, once

KERNEL, JOURNAL, SYSLOG, SYSTEMD = "kernel.booted", "journal.started", "syslog.started", "system.booted"
BEFORE_KERNEL = compile_lazily(r"([^+()]{1,40}) \((?:firmware|loader)\)")
# By which a line of a boot can be written before or after the time that systemd gives for the boot.
BOOT_DURATION_ERROR_S = 3.0


class LoggedBoot(NamedTuple):
    """A boot of a node, with the line that dates it and its first line.

    `confirmation` is a line of the kernel or of systemd, which a restart of a logging daemon does not produce.
    """

    node: str
    ts: float
    events: tuple[int, ...]
    confirmation: int | None = None


@once
def read_boot_history(store: Store) -> list[LoggedBoot]:
    """Return the boots of all nodes in order of time."""
    signs = [event for event in store.dated_events(KERNEL, JOURNAL, SYSLOG, SYSTEMD) if event.node]
    signs = [event for event in signs if event.kind != SYSTEMD or event.pid in (None, 1)]
    starts = index_starts_of(store, MESSAGING)
    boots = []
    for node, own in group_rows(signs, "node").items():
        confirmed = _list_confirmed_events(store, node, own)
        for group in _group_by_boot(own):
            is_boot = any(event.kind in (KERNEL, SYSTEMD) or event.id in confirmed for event in group)
            if is_boot:
                first_start = starts.first(node, group[0].ts - EARLY_BOOT_LINES_S, group[0].ts)
                boots.append(_date_boot(node, group, first_start.ts if first_start else inf))
    return sorted(boots, key=lambda boot: (boot.ts, boot.node))


def _date_boot(node: str, signs: Sequence[DatedEvent], first_start: float) -> LoggedBoot:
    """Date a boot by its first line, or earlier.

    Corosync can start before the syslog daemon does, and a slow machine runs for long before its journal starts.
    """
    first = signs[0]
    earliest = min(signs, key=_date_kernel_start)
    confirmation = next((sign.id for sign in signs if sign.kind in (KERNEL, SYSTEMD)), None)
    if earliest is not first and _date_kernel_start(earliest) < first.ts - BOOT_DURATION_ERROR_S:
        return LoggedBoot(node, min(_date_kernel_start(earliest), first_start), (earliest.id, first.id), confirmation)
    return LoggedBoot(node, min(_date_kernel_start(first), first_start), (first.id,), confirmation)


def _date_kernel_start(sign: DatedEvent) -> float:
    """Return when the kernel started, if a line says how long the boot took, and otherwise the time of the line."""
    duration = sign.fields.get("duration", "")
    before_kernel = sum(map(parse_boot_duration, BEFORE_KERNEL.findall(duration)))
    return sign.ts - parse_boot_duration(duration) + before_kernel


def _list_confirmed_events(store: Store, node: str, signs: Sequence[DatedEvent]) -> set[int]:
    """Return the signs that end a shutdown or an absence of a node, or after which its daemons were gone."""
    times = [shutdown.until for shutdown in list_host_shutdowns(store, node)]
    times += [absence.booted for absence in read_absences(store) if absence.node == node and absence.booted]
    index = TimeIndex(signs)
    confirmed = {sign.id for ts in times for sign in index.between([node], ts, ts)}
    return confirmed | {boot.event for boot in store.table("boot") if boot.node == node}


def _group_by_boot(signs: Sequence[DatedEvent]) -> Iterator[list[DatedEvent]]:
    group: list[DatedEvent] = []
    for sign in signs:
        if sign.kind == SYSTEMD and (took := parse_boot_duration(sign.fields.get("duration", ""))):
            # systemd says when the boot began, so earlier signs belong to a boot that was cut short.
            earlier = [other for other in group if not _is_within_boot(other, sign.ts - took)]
            if earlier:
                yield earlier
            group = group[len(earlier) :]
        elif group and _begins_another_boot(sign, group):
            yield group
            group = []
        group.append(sign)
    if group:
        yield group


def _is_within_boot(sign: DatedEvent, began: float) -> bool:
    return sign.ts >= began - BOOT_DURATION_ERROR_S


def _begins_another_boot(sign: DatedEvent, group: Sequence[DatedEvent]) -> bool:
    since_last = sign.ts - group[-1].ts
    if since_last <= BOOT_DURATION_ERROR_S:
        return False
    kinds = {other.kind for other in group}
    is_finished = any(other.fields.get("duration") for other in group)
    # The journal starts twice in one boot: in the initial RAM disk, and again on the real root file system.
    is_repeated = sign.kind in kinds and (sign.kind != JOURNAL or SYSLOG in kinds)
    return is_finished or is_repeated or since_last > BOOT_S
