"""Read the lines from a service's log file that somebody copied together with a cluster or system log."""

from collections.abc import Iterator

from pcmklog.ingest.files.excerpts import is_short_copy
from pcmklog.ingest.shapes.records import split_after_timestamp
from pcmklog.ingest.time.node_clock import NodeClock, get_clock
from pcmklog.model import Line
from pcmklog.parsers.software.meanings import read_service_line
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.service_logs import find_service_logs
from pcmklog.store import Row, Store, once


@once
def map_copied_service_lines(store: Store) -> dict[Line, LogLine]:
    """Return these lines of a short input by their place. They have their own time and program, but no node."""
    logs = [source for source in store.sources if source.role == "log" and source.same_as is None]
    if not (logs and is_short_copy(store)):
        return {}
    files = [(source, get_clock(store, source.node)) for source in logs]
    files += [(log.source, log.clock) for log in find_service_logs(store)]
    return {line.proof: line for source, clock in files for line in _read_service_lines(store, source, clock)}


def _read_service_lines(store: Store, source: Row, clock: NodeClock) -> Iterator[LogLine]:
    for line in store.whole_lines(source.id):
        service_line = read_service_line(line.text)
        if service_line and (timestamp := clock.find_timestamp(service_line.text)):
            record = split_after_timestamp(service_line.text, timestamp, service_line.software.name)
            yield LogLine(clock.place(timestamp), None, source.path, Line(source.id, line.first), *record)
