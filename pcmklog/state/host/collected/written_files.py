"""The files of the nodes that were written in the time of the logs, by the times of their copies and by listings."""

from collections import Counter
from typing import NamedTuple

from pcmklog.model import Line
from pcmklog.state.host.collected.collection import is_section
from pcmklog.state.host.collected.file_times import read_file_times
from pcmklog.state.host.collected.outputs import NO_SETTING, map_node_files
from pcmklog.state.host.peers.peer_files import OWN_FILE
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store, once

MANY = 12  # files of a node in one minute, from which on an installer or a copy wrote them
COLLECTOR_WRITES_S = 5.0  # before the end of the logs, in which the collector itself writes files


class WrittenFile(NamedTuple):
    """The last modification of a file, on the cluster's clock."""

    path: str
    node: str
    ts: float
    proof: Line


@once
def list_written_files(store: Store) -> list[WrittenFile]:
    """Return the files in order of time; those of an installer or of the collector are left out."""
    offsets = {row.node: row.offset_s or 0.0 for row in store.table("clock")}
    coverage = find_coverage(store)
    spans = {row.name: extent for row in store.table("node") if (extent := coverage.find_extent(row.name))}
    files = {
        (file.path, node): WrittenFile(file.path, node, file.ts, file.proof)
        for node in spans
        for file in read_file_times(store, node, lambda path: path.startswith("/etc/") and not NO_SETTING.search(path))
    }
    for path, copies in map_node_files(store).items():
        for node, row in copies.items():
            if row.mtime and node in spans and not is_section(row):
                files[path, node] = WrittenFile(path, node, row.mtime - offsets.get(node, 0.0), Line(row.id, 1))
    inside = [
        file for file in files.values() if spans[file.node][0] < file.ts < spans[file.node][1] - COLLECTOR_WRITES_S
    ]
    counts = Counter((file.node, file.ts // 60) for file in inside)
    kept = (file for file in inside if counts[file.node, file.ts // 60] < MANY and not OWN_FILE.search(file.path))
    return sorted(kept, key=lambda file: file.ts)
