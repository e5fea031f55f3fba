"""Renumber the events of each second in which the order of their timestamps contradicts one of their files."""

import numpy as np

from pcmklog.ingest.time.message_order import Copies, Intervals, order_messages
from pcmklog.store import Store

# All copies of the events of such seconds.  A line without a timestamp has the one of the line above it.
CONTESTED_COPIES = """
with stamped as (
  select id, node, source, if(source in (from upwards), -line, line) as position,
    round(logged * 1e6)::bigint as since,
    case when digits >= 0 then least(digits, 6) when since % 1000000 = 0 then 0 else 6 end as decimals,
    since + pow(10, 6 - decimals)::bigint as until
  from fact where logged is not null and node is not null
), copies as (
  select o.id, f.* exclude (id), e.since as event_since, e.until as event_until,
    hash(f.node, e.since // 1000000) as second
  from event_order o join stamped e on e.id = o.fact
  join fact_leader l using (leader) join stamped f on f.id = l.fact
), contested as (
  select second from copies
  where event_since < until and event_until > since
  qualify lag(id) over (partition by source, node, since order by position) > id
)
select c.id, event_since, event_until, dense_rank() over (order by -s.lines, c.source, c.node) as file,
  position, since, until
from copies c join source s on s.id = c.source where second in (from contested)
"""
RENUMBER = "update event_order set id = r.new_id from renumbered r where r.id = event_order.id; drop table renumbered"


def restore_file_order(store: Store) -> None:
    """Correct the ids in the table `event_order`; `within.sql` later adapts the times to them."""
    events, event_since, event_until, files, positions, since, until = store.arrays(CONTESTED_COPIES)
    if not len(events):
        return
    ids, first_copies, numbers = np.unique(events, return_index=True, return_inverse=True)
    order, _ = order_messages(
        Intervals(event_since[first_copies], event_until[first_copies]),
        Copies(numbers, files, positions, Intervals(since, until)),
    )
    store.execute("create temp table renumbered (id bigint, new_id bigint)")
    store.insert("renumbered", {"id": ids[order].tolist(), "new_id": ids.tolist()})
    store.execute(RENUMBER)
