"""The phases of a host: its shutdowns and boots, and the times with and without log messages."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import (
    LATE_LOG_START_S,
    LONGEST_SHUTDOWN_S,
    LONGEST_STARTUP_S,
    QUICK_REBOOT_S,
    REPORT_RESOLUTION_S,
    ROUNDING_S,
)
from pcmklog.database.near import TimeIndex, load_event_times
from pcmklog.database.rows import coalesce, make_row
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.boots.shutdowns import HostShutdown, list_host_shutdowns
from pcmklog.state.nodes.node_losses import find_node_losses
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store, once
from pcmklog.timeline.phases.daemons import cite_any_daemon, list_machine_pauses
from pcmklog.timeline.phases.lookup import find_extent, find_near_entry, find_next_entry, list_entries, list_logged
from pcmklog.timeline.phases.model import Frame, Phase

LAST_EVENT = "select max(id) as id from event where node = ? and ts = ?"


def list_host_phases(store: Store, node: str, frame: Frame, resets: Sequence[Frame]) -> Iterator[Phase]:
    """Yield the phases of a host in layers.  Where two phases overlap, the later one replaces the earlier one.

    `resets` are the unclean ends that findings show, each from the host's last message to its boot.  The phases
    "running" and "no-messages" get no evidence here, because later layers can split them.  `cite_host` finds it.
    """
    boots = _list_boots(store, node, frame)
    resets = [_end_with_boot(reset, boots) for reset in resets]
    yield Phase("no-messages", *find_extent(store), None, node)
    yield from (Phase("running", *span, None, node) for span in _list_running(store, node))
    for boot in boots:
        is_after_reset = any(reset.since <= boot.began <= reset.until + QUICK_REBOOT_S for reset in resets)
        if not is_after_reset and (last := _find_last_message(store, node, boot.began)) is not None:
            yield Phase("no-messages", last, boot.began, None, node)
    yield from (Phase("no-messages", *reset, None, node) for reset in resets)
    yield from list_machine_pauses(store, node, frame)
    for shutdown in list_host_shutdowns(store, node):
        if frame.overlaps(shutdown.began, shutdown.until):
            yield from _list_shutdown(store, shutdown, boots)
    yield from boots


def cite_host(store: Store, node: str, frame: Frame, *, is_running: bool) -> int | None:
    """Return a line that shows that a host ran in a time range, or else its last line before that range."""
    if is_running and (event := cite_any_daemon(store, node, frame)):
        return event
    times = load_event_times(store)[node]
    limit = frame.until if is_running else frame.since
    at = times.last(before=limit + REPORT_RESOLUTION_S / 2) or times.first()
    row = store.one(LAST_EVENT, node, at) if at is not None else None
    return row.id if row else None


def list_missing_logs(store: Store, node: str) -> Iterator[Frame]:
    """Yield the time ranges for which the logs of a node are known to be missing."""
    coverage = find_coverage(store)
    first, _ = coverage.find_extent(node) or (inf, inf)
    yield Frame(-inf, first - LATE_LOG_START_S)
    yield from (Frame(gap.began, gap.until) for gap in coverage.list_gaps(node))


def _list_running(store: Store, node: str) -> list[Frame]:
    """Return the time ranges in which a host logged.  Other programs may have outlasted the logs of the cluster."""
    spans = list_logged(store, node)
    last_line = _index_last_lines(store).last(node, inf)
    if spans and last_line and last_line.ts > spans[-1].until:
        spans[-1] = Frame(spans[-1].since, last_line.ts)
    # If all lines have the same timestamp, they show that the host ran in that second.
    return [Frame(since, until if since < until else since + ROUNDING_S) for since, until in spans]


@once
def _index_last_lines(store: Store) -> TimeIndex:
    """Return the times of the last lines of any program before the nodes were lost."""
    losses = enumerate(find_node_losses(store))
    return TimeIndex(make_row(id=place, node=loss.node, ts=loss.last_line) for place, loss in losses if loss.last_line)


def _find_last_message(store: Store, node: str, booted: float) -> float | None:
    last = load_event_times(store)[node].last(before=booted - ROUNDING_S)
    if last is None:
        return None
    last_line = _index_last_lines(store).last(node, booted - ROUNDING_S)
    return max(last, last_line.ts) if last_line else last


def _end_with_boot(reset: Frame, boots: Sequence[Phase]) -> Frame:
    """Return the time after an unclean end up to the entry of the boot, which a finding may date by another line."""
    following = (boot.began for boot in boots if reset.since <= boot.began <= reset.until + QUICK_REBOOT_S)
    return Frame(reset.since, next(following, reset.until))


def _list_boots(store: Store, node: str, frame: Frame) -> list[Phase]:
    """Return the boots in a frame and the next one.  Each begins with its entry, and ends when systemd says so."""
    entries = list_entries(store, ["booted"], node, Frame(frame.since - LONGEST_STARTUP_S, frame.until))
    entries += filter(None, [find_next_entry(store, "booted", node, frame.until)])
    boots = []
    for place, entry in enumerate(entries):
        limit = min([entry.ts + LONGEST_STARTUP_S, *(later.ts for later in entries[place + 1 : place + 2])])
        spans = list_boot_spans(store, node, entry.ts, limit)
        ended = next((span.ended for span in spans if span.is_exact and span.began <= entry.ts + QUICK_REBOOT_S), None)
        if ended is None or _spans_shutdown(store, node, Frame(entry.ts, ended)):
            boots.append(Phase("booted", entry.ts, entry.ts, entry.proofs[0], node))
        else:
            boots.append(Phase("boot", entry.ts, ended, entry.proofs[0], node))
    return boots


def _spans_shutdown(store: Store, node: str, boot: Frame) -> bool:
    """Return whether the duration that systemd logged cannot be that of this boot, as in a container."""
    for shutdown in list_host_shutdowns(store, node):
        shortly_before_end = shutdown.until - QUICK_REBOOT_S
        begins_in_shutdown = shutdown.began < boot.since + ROUNDING_S < shortly_before_end
        if begins_in_shutdown and shortly_before_end < boot.until:
            return True
    return False


def _list_shutdown(store: Store, shutdown: HostShutdown, boots: Sequence[Phase]) -> Iterator[Phase]:
    """Yield a shutdown up to its last message, and the time until the next sign of a boot."""
    node = shutdown.node
    following = (boot.began for boot in boots if shutdown.began < boot.began <= shutdown.until + ROUNDING_S)
    booted = next(following, shutdown.until)
    entry = find_near_entry(store, ["host-shutdown"], node, shutdown.began)
    began = entry.ts if entry else shutdown.began
    last = max(coalesce(load_event_times(store)[node].last(before=booted - ROUNDING_S), began), began)
    yield Phase("host-shutdown", began, last, shutdown.proof, node)
    if booted < shutdown.began + LONGEST_SHUTDOWN_S:
        yield Phase("reboot", last, booted, None, node)
