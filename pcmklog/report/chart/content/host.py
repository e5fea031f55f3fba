"""The row of a host: its shutdowns and boots, and the times without log messages."""

from collections.abc import Iterator
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import LONGEST_SHUTDOWN_S, ROUNDING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.database.stamps import load_event_times
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.report.chart.content.daemons import cite_any_daemon
from pcmklog.report.chart.content.entries import find_citing_entry, find_next_entry, list_entries
from pcmklog.report.chart.content.history import find_extent, list_logged
from pcmklog.report.chart.content.pauses import list_machine_pauses
from pcmklog.report.chart.content.tracks import Frame, Period, Proof, Track, label, stack_periods
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.boots.shutdowns import HostShutdown, list_host_shutdowns
from pcmklog.state.nodes.node_losses import find_node_losses
from pcmklog.store import Store, once

LONGEST_BOOT_S = 900.0
SAME_BOOT_S = 30.0  # by which two signs of one boot may differ
SINGLE_MOMENT_S = 1.0  # for which a host is drawn as running if all its lines have the same timestamp
LAST_EVENT = "select max(id) as id from event where node = ? and ts = ?"


class _Boot(NamedTuple):
    """A boot; `ended` is None unless systemd logged that it had finished."""

    began: float
    ended: float | None
    proof: Proof


def build_host_track(store: Store, node: str, frame: Frame, resets: list[Period]) -> Track:
    """Return the row of a host.  `resets` are the times from its last message to a boot that findings show."""
    boots = _list_boots(store, node, frame)
    shutdowns = [one for one in list_host_shutdowns(store, node) if frame.overlaps(one.began, one.until)]
    running = (Period("running", *span, label("Running"), None, node) for span in _list_running(store, node))
    silences = [*(_find_silence(store, node, boot.began) for boot in boots)]
    resets = [_end_with_boot(reset, boots) for reset in resets]
    periods = stack_periods(
        frame,
        [_make_silence(node, *find_extent(store))],
        running,
        (
            one
            for one in silences
            if one and not any(reset.began <= one.ended <= reset.ended + SAME_BOOT_S for reset in resets)
        ),
        resets,
        list_machine_pauses(store, node, frame),
        (period for shutdown in shutdowns for period in _draw_shutdown(store, shutdown, boots)),
        (_draw_boot(node, boot) for boot in boots),
    )
    if is_excerpt(store):  # somebody chose its lines, so their absence means nothing
        periods = [period for period in periods if period.kind not in ("running", "silent")]
    cited = (_add_proof(store, node, period) for period in periods)
    return Track("host", ["Host"], [period for period in cited if period.proof is not None])


def _list_running(store: Store, node: str) -> list[Frame]:
    """Return the time ranges in which a host logged.  Other programs may have outlasted the logs of the cluster."""
    spans = list_logged(store, node)
    last_line = _index_last_lines(store).last(node, inf)
    if spans and last_line and last_line.ts > spans[-1].until:
        spans[-1] = Frame(spans[-1].since, last_line.ts)
    return [Frame(since, until if since < until else since + SINGLE_MOMENT_S) for since, until in spans]


@once
def _index_last_lines(store: Store) -> TimeIndex:
    """Return the times of the last lines of any program before the nodes were lost."""
    losses = enumerate(find_node_losses(store))
    return TimeIndex(make_row(id=place, node=loss.node, ts=loss.last_line) for place, loss in losses if loss.last_line)


def _make_silence(node: str, began: float, ended: float) -> Period:
    return Period("silent", began, ended, label("No log messages"), None, node)


def _add_proof(store: Store, node: str, period: Period) -> Period:
    """Return a period with a line: its own, that of a daemon, or else the last one in or before it."""
    if period.proof is not None:
        return period
    if period.kind == "running" and (event := cite_any_daemon(store, node, Frame(period.began, period.ended))):
        return period._replace(proof=event)
    times = load_event_times(store)[node]
    at = times.last(before=(period.ended if period.kind == "running" else period.began) + 0.0005) or times.first()
    row = store.one(LAST_EVENT, node, at) if at is not None else None
    return period._replace(proof=row.id if row else None)


def _end_with_boot(reset: Period, boots: list[_Boot]) -> Period:
    """Return the time after an unclean end up to the entry of the boot, which a finding may date by another line."""
    following = (boot.began for boot in boots if reset.began <= boot.began <= reset.ended + SAME_BOOT_S)
    return reset._replace(ended=next(following, reset.ended))


def _list_boots(store: Store, node: str, frame: Frame) -> list[_Boot]:
    """Return the boots in a frame and the next one.  Each begins with its entry, and ends when systemd says so."""
    entries = list_entries(store, ["booted"], node, Frame(frame.since - LONGEST_BOOT_S, frame.until))
    entries += filter(None, [find_next_entry(store, "booted", node, frame.until)])
    boots: list[_Boot] = []
    for place, entry in enumerate(entries):
        limit = min([entry.ts + LONGEST_BOOT_S, *(later.ts for later in entries[place + 1 : place + 2])])
        spans = list_boot_spans(store, node, entry.ts, limit)
        ended = next((span.ended for span in spans if span.is_exact and span.began <= entry.ts + SAME_BOOT_S), None)
        boot = _Boot(entry.ts, ended, entry.proofs[0])
        boots.append(boot._replace(ended=None) if _spans_shutdown(store, node, boot) else boot)
    return boots


def _spans_shutdown(store: Store, node: str, boot: _Boot) -> bool:
    """Return whether the duration that systemd logged cannot be that of this boot, as in a container."""
    if boot.ended is None:
        return False
    return any(
        one.began < boot.began + ROUNDING_S < one.until - SAME_BOOT_S < boot.ended
        for one in list_host_shutdowns(store, node)
    )


def _find_silence(store: Store, node: str, booted: float) -> Period | None:
    last = load_event_times(store)[node].last(before=booted - ROUNDING_S)
    if last is None:
        return None
    last_line = _index_last_lines(store).last(node, booted - ROUNDING_S)
    return _make_silence(node, max(last, last_line.ts) if last_line else last, booted)


def _draw_shutdown(store: Store, shutdown: HostShutdown, boots: list[_Boot]) -> Iterator[Period]:
    """Yield a shutdown up to its last message, and the time until the next sign of a boot."""
    following = (boot.began for boot in boots if shutdown.began < boot.began <= shutdown.until + ROUNDING_S)
    booted = next(following, shutdown.until)
    last = load_event_times(store)[shutdown.node].last(before=booted - ROUNDING_S) or -inf
    entry = find_citing_entry(store, ["host-shutdown"], shutdown.proof)
    began = entry.ts if entry else shutdown.began
    last = max(last, began)
    yield Period("operation", began, last, label("Shutdown", "Stop"), shutdown.proof, shutdown.node)
    if booted < shutdown.began + LONGEST_SHUTDOWN_S:
        yield _make_silence(shutdown.node, last, booted)._replace(labels=label("Reboot, no log messages", "Reboot"))


def _draw_boot(node: str, boot: _Boot) -> Period:
    if boot.ended is None:
        return Period("event", boot.began, boot.began, label("Booted"), boot.proof, node)
    return Period("operation", boot.began, boot.ended, label("Boot"), boot.proof, node)
