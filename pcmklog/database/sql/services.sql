-- The services that the cluster ran: where, and when each was down.  Times are seconds since 1970 UTC on the cluster clock.

-- one row per resource whose operations are logged
create table service (
  resource varchar,
  form varchar,           -- primitive, clone (several copies), promotable (a clone with promoted copies), connection (to a
                          -- Pacemaker Remote node), fencing (a fence device)
  parent varchar,         -- the group, clone or bundle that it is part of, where the configuration says so
  nodes varchar[],        -- where it runs at the end of the logs; empty: nowhere; null: not in this log
  promoted varchar[],     -- where it is promoted then; null: it has no such role, or not in this log
  since double,           -- the last change of these
  event bigint,           -- the line that says so
  downtime double         -- seconds in all that it was down, as far as the logs show both ends
);

-- when a service was down: no copy of it ran on any node, or none was promoted
create table outage (
  resource varchar,
  form varchar,           -- as in service
  role varchar,           -- started, or promoted where only the promoted copy was missing
  cause varchar,          -- failed (an operation or the service itself), node lost, no quorum, recovery (stopped while
                          -- the cluster recovered from a failure), stopped (on request, or to be moved), removed,
                          -- paused (its node stood still), no writes (the primary ran, and could not complete writes)
  began double,           -- the best estimate; see `basis`
  ended double,           -- null: no later start in this log
  seconds double,
  source varchar,         -- the node where it ran before
  target varchar,         -- the node where it ran after; null: no later start in this log
  began_event bigint, ended_event bigint,  -- with which the cluster caused or noticed it, and confirmed its end
  parent varchar,         -- its group
  earliest double,        -- the bounds of `began`; null: the logs give none
  latest double,
  basis varchar,          -- seen (a line dates the begin), assumed (estimated within the bounds)
  sign varchar,           -- what dates the begin: operation (its stop, a failed start), slow stop (a clean stop that
                          -- reached the service 3 seconds or more after the request), last words (of
                          -- the service), monitor (it failed within an interval before), last line (of its node), no
                          -- response (of its node, by the peers' token timer), fencing, noticed (the loss of its node),
                          -- pause (of its machine), silence (of all programs during a pause of Corosync: it may have run on),
                          -- write error (of a primary), secondary lost (for which the primary waited)
  noticed double,         -- when the cluster found it gone; null where the cluster itself stopped it
  stopped double,         -- when its stop had ended or failed
  requested double,       -- when the cluster first asked to start or promote it again, or for the starts directly before that
  fenced double,          -- when the node where it ran had been fenced
  is_coarse boolean,      -- the timestamps have whole seconds
  is_end_seen boolean,    -- false: it was found running at `ended`, and an earlier start may be missing in the logs
  is_removed boolean,     -- the resource was removed from the configuration; `ended` is then if it was created again
  is_partial boolean,     -- other copies may have run on nodes whose logs are missing or begin after their start
  stalled double,         -- when its last start elsewhere failed, if `target` was out of the cluster then
  resumed double,         -- when the cluster first asked for a start on `target` after that
  unseen_on varchar,      -- the nodes that may have run it meanwhile and whose logs are missing, separated by spaces
  reason varchar,         -- why its service was down: failure, fencing, move, failback, stop
  starting_on varchar,    -- the node on which its start, or that of its group, has no result when the logs end
  stop_requested double,  -- when the cluster asked for its stop, if a line of the service, its agent or systemd dates `began`
  confirmed double,       -- when the cluster had the result of its start, if such a line dates `ended`
  began_log integer, began_line integer,  -- the source and number of the line that dates `began`; null: see began_event
  ended_log integer, ended_line integer   -- the same for `ended`
);

-- when a copy of a resource had a role on a node; starts count from their result, and stops from their request
create table resource_run (
  resource varchar,
  role varchar,           -- started, promoted; a promoted copy has a row of each
  node varchar,
  since double,           -- null: its start is not in the logs
  until double,           -- null: to the end of the logs
  ending varchar,         -- as outage.cause; unknown: the node left the cluster without stopping it
  since_event bigint, until_event bigint,
  first_seen double,      -- `since`, or else when it was found running
  stopped double,         -- when a stop had ended there, or a monitor found it stopped; `until` is when it went down
  stopped_event bigint
);
