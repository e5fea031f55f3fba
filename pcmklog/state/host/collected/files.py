"""Tell which files of a bundle are read near incidents."""

from math import inf

from pcmklog.common.windows import DAY_S
from pcmklog.state.hana.own_view import HANA_OUTPUT
from pcmklog.state.host.boots import machine_history
from pcmklog.state.host.collected.outputs import find_outputs
from pcmklog.state.host.logs.service_logs import find_service_logs
from pcmklog.state.host.measurements import chrony, counters, sar
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store

OUTPUTS = (
    machine_history.LAST,
    machine_history.BOOT_LIST,
    machine_history.EVENT_LOG,
    sar.REPORT,
    chrony.TRACKING,
    chrony.TRACKING_LOG,
    counters.STATISTICS,
    counters.BONDING,
    HANA_OUTPUT,
)


def find_named_outputs(store: Store) -> set[int]:
    """Return the ids of the files whose name and content are those of a known command's output."""
    return {row.id for output in OUTPUTS for row in find_outputs(store, output) if output.path.search(row.path)}


def find_current_logs(store: Store) -> set[int]:
    """Return the ids of the services' logs that have lines of the time of the cluster's logs, give or take a day."""
    first, last = find_coverage(store).find_extent() or (inf, -inf)
    since, until = first - DAY_S, last + DAY_S
    return {log.source.id for log in find_service_logs(store) if any(log.read(store, since, until))}
