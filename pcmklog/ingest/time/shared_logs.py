"""Attribute the lines of a log of several machines: a central syslog, or the merged log of a crm_report.

Each line of it names its host, and has the time of that host's clock.
"""

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

import numpy as np

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import group_rows
from pcmklog.database.speakers import count_events_by_host
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.ingest.time.node_clock import NodeClock, get_own_clock
from pcmklog.parsers import formats
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.ingest.scanner.headers import HeadParser

PRIORITY = compile_lazily(rb"<\d{1,3}>(?:1 )?")
MAX_NAME_BYTES = 64  # bytes of a name
# The hosts of logs with several nodes, and which node each is; a name that several nodes have is that of the log's.
HOSTS = """
with named as (
  select r.source, r.host,
    coalesce(a.node, case when list_contains(?::varchar[], lower(r.host)) then s.node end, r.host) as node
  from (select distinct source, host from raw_event where host <> '') r left join node_alias a on a.host = r.host
  join source s on s.id = r.source
)
from named where source in (select source from named group by source having count(distinct node) > 1)
order by source, host
"""


@once
def map_hosts_to_nodes(store: Store) -> Mapping[int, Mapping[str, str]]:
    """Return the node of each host name, by the id of each log that has several nodes."""
    found: dict[int, dict[str, str]] = {}
    shared = len(group_rows(count_events_by_host(store), "source", "host")) > len(
        group_rows(count_events_by_host(store), "source")
    )
    for row in store.rows(HOSTS, sorted(get_host_keys(store).shared)) if shared else ():
        found.setdefault(row.source, {})[row.host] = row.node
    return found


def read_line_hosts(text: bytes, starts: np.ndarray, ends: np.ndarray) -> tuple[list[str], np.ndarray]:
    """Return the hosts that lines name, and each line's index into them; one without has that of the line before.

    What stands behind the timestamp is parsed once for each spelling.
    """
    from pcmklog.ingest.scanner.headers import HeadParser, classify_timestamps, find_timestamp_ends  # noqa: PLC0415 - few bundles have such a log

    block = np.frombuffer(text, np.uint8)
    timestamps = starts.copy()
    for index in np.flatnonzero(block[starts] == ord("<")).tolist():  # as in a converted journal
        if priority := PRIORITY.match(text, starts[index]):
            timestamps[index] = priority.end()
    begins = np.minimum(find_timestamp_ends(block, timestamps, classify_timestamps(block, timestamps)) + 1, ends)
    reach = np.arange(MAX_NAME_BYTES)
    words = block[np.minimum(begins[:, None] + reach, len(block) - 1)]
    over = np.maximum.accumulate((words <= ord(" ")) | (reach >= (ends - begins)[:, None]), axis=1)
    spelled = np.where(over, 0, words).astype(np.uint8).view(f"S{MAX_NAME_BYTES}").ravel()
    _, first, which = np.unique(spelled, return_index=True, return_inverse=True)
    heads = HeadParser(formats())
    parsed = [_parse_host(heads, text, int(starts[index]), int(ends[index])) for index in first.tolist()]
    names = [*dict.fromkeys(filter(None, parsed))]
    numbers = np.array([names.index(name) if name else -1 for name in parsed])[which.ravel()]
    known = np.maximum.accumulate(np.where(numbers >= 0, np.arange(len(numbers)), -1))
    return names, np.where(known >= 0, numbers[known], -1)


def _parse_host(heads: HeadParser, text: bytes, start: int, end: int) -> str:
    parts = heads.split_line(text, start, end)
    return heads.get_head(text, parts, (start, start), 0)[0].host if parts.header else ""


def measure_clock_spread(store: Store) -> float:
    """Return the seconds by which the clocks of the nodes in one log differ at most."""
    clocks = ([get_own_clock(store, node) for node in nodes.values()] for nodes in map_hosts_to_nodes(store).values())
    return max(map(_measure_difference, clocks), default=0.0)


def _measure_difference(clocks: Sequence[NodeClock]) -> float:
    ahead = [clock.utc_offset_s + clock.zone_s + clock.offset_s for clock in clocks]
    return max(ahead) - min(ahead) + max(clock.swing_s for clock in clocks)
