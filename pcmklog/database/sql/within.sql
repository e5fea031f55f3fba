-- A timestamp is an interval, and the ids have the order of a node's events within a second.  So an event that follows
-- one with a later timestamp gets the time of that event.
update event set ts = above.ts
from (
  select id, max(ts) over earlier as ts
  from event where logged is not null and node is not null
  window earlier as (partition by node, floor(logged) order by id rows unbounded preceding)
  qualify max(logged) over earlier > logged
) above
where above.id = event.id and above.ts > event.ts and above.ts - event.ts < 2;
