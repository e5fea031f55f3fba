"""Whose lines stand in a log of several machines: a central syslog, or the merged log of a crm_report.

Each line of it names its host, and has the time of that host's clock.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

import numpy as np

from pcmklog.database.rows import grouped
from pcmklog.database.speakers import speakers
from pcmklog.parsers import formats
from pcmklog.store import Row, Store, once

if TYPE_CHECKING:
    from pcmklog.ingest.scanner.headers import Heads

PRIORITY = re.compile(rb"<\d{1,3}>(?:1 )?")
LONGEST = 64  # bytes of a name
# The hosts of logs with several nodes: which node each is, and what is known of its clock.
HOSTS = """
with said as (
  select r.source, r.host, coalesce(a.node, r.host) as node
  from (select distinct source, host from raw_event where host <> '') r left join node_alias a on a.host = r.host
)
select s.source, s.host, s.node, z.zone, coalesce(z.utc_offset, 0) as utc_offset, coalesce(k.zone_s, 0) as zone_s,
  coalesce(k.offset_s, 0) as offset_s, coalesce(k.given, false) as given,
  u.swing is not null as unsteady, coalesce(u.swing, 0) as swing
from said s left join node_zone z on z.node = s.node left join clock k on k.node = s.node
left join (
  select node, max(offset_s) - min(offset_s) as swing from event_shift x join event e on e.id = x.event group by node
) u on u.node = s.node
where s.source in (select source from said group by source having count(distinct node) > 1)
order by s.source, s.host
"""
Hosts = Mapping[str, Row]


@once
def hosts(store: Store) -> Mapping[int, Hosts]:
    """By the number of a log of several nodes: its hosts by their names."""
    found: dict[int, dict[str, Row]] = {}
    shared = len(grouped(speakers(store), "source", "host")) > len(grouped(speakers(store), "source"))
    for row in store.rows(HOSTS) if shared else ():
        found.setdefault(row.source, {})[row.host] = row
    return found


def named(text: bytes, starts: np.ndarray, ends: np.ndarray) -> tuple[list[str], np.ndarray]:
    """The hosts that the lines name, and for each line the number of its own; that of the line before if it has none.

    What stands behind the stamp is parsed once for each spelling.
    """
    from pcmklog.ingest.scanner.headers import Heads, classify_stamps, find_stamp_ends  # noqa: PLC0415 - few bundles have such a log

    block = np.frombuffer(text, np.uint8)
    stamps = starts.copy()
    for index in np.flatnonzero(block[starts] == ord("<")).tolist():  # as in a converted journal
        if priority := PRIORITY.match(text, starts[index]):
            stamps[index] = priority.end()
    begins = np.minimum(find_stamp_ends(block, stamps, classify_stamps(block, stamps)) + 1, ends)
    reach = np.arange(LONGEST)
    words = block[np.minimum(begins[:, None] + reach, len(block) - 1)]
    over = np.maximum.accumulate((words <= ord(" ")) | (reach >= (ends - begins)[:, None]), axis=1)
    spelled = np.where(over, 0, words).astype(np.uint8).view(f"S{LONGEST}").ravel()
    _, first, which = np.unique(spelled, return_index=True, return_inverse=True)
    heads = Heads(formats())
    said = [_host(heads, text, int(starts[index]), int(ends[index])) for index in first.tolist()]
    names = [*dict.fromkeys(filter(None, said))]
    numbers = np.array([names.index(name) if name else -1 for name in said])[which.ravel()]
    known = np.maximum.accumulate(np.where(numbers >= 0, np.arange(len(numbers)), -1))
    return names, np.where(known >= 0, numbers[known], -1)


def _host(heads: Heads, text: bytes, start: int, end: int) -> str:
    parts = heads.parts(text, start, end)
    return heads.head(text, parts, (start, start), 0)[0].host if parts.header else ""


def spread(known: Mapping[int, Hosts]) -> float:
    """Seconds by which the clocks of one log differ at most."""
    return max((_differ([*each.values()]) for each in known.values()), default=0.0)


def _differ(rows: Sequence[Row]) -> float:
    ahead = [row.utc_offset + row.zone_s + row.offset_s for row in rows]
    return float(max(ahead) - min(ahead) + max(row.swing for row in rows))
