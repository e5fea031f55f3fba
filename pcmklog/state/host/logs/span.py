"""Find the time range of all cluster and system logs in a bundle."""

from math import inf

from pcmklog.database.wrapped_lines import MAX_PASTE_LINES
from pcmklog.ingest.files.excerpts import may_be_unordered
from pcmklog.state.host.logs.copied_services import map_copied_service_lines
from pcmklog.state.host.logs.system_logs import read_system_logs
from pcmklog.store import Store


def find_log_span(store: Store, first: float | None, last: float | None) -> tuple[float | None, float | None]:
    """Return the range, given the earliest and the latest time that the scanner found.

    The scanner reads the time of only some lines. In copied text, any other line may be earlier or later.
    Lines from the log of a service do not count, because they show nothing of the cluster.
    """
    if first is None or last is None or not may_be_unordered(store):
        return first, last
    copied = map_copied_service_lines(store)
    times = [line.ts for line in read_system_logs(store, None, -inf, inf, MAX_PASTE_LINES) if line.proof not in copied]
    return min([first, *times]), max([last, *times])
