-- The operations of resources.  Times are seconds since 1970 UTC on the cluster clock.

-- one row per event that tells of an operation; several daemons tell of the same one, see `stage`
create table resource_operation (
  event bigint,
  ts double,              -- null: the line has no timestamp
  node varchar,           -- where the operation ran
  resource varchar,       -- without the number of a clone's instance
  instance integer,       -- that number; the scheduler logs it, the executor only in old releases
  task varchar,           -- start, stop, promote, demote, migrate_to, migrate_from, monitor, probe, notify, cancel ...
  interval double,        -- seconds between the runs of a recurring monitor; null: none, or the line does not say
  stage varchar,          -- request (of the DC, the controller or the executor), output (of the agent), exit (the executor
                          -- saw the agent end), result (the controller got it), confirmation (the DC got it), record (a
                          -- failure that the scheduler, a fail count or another cluster manager has on record)
  result varchar,         -- ok, not running, promoted, timed out, not installed, cancelled, pending, failed; null for a
                          -- request and for output
  rc integer,             -- the exit status, where it is logged
  status varchar,         -- the result in the words of the line, in lower case; or empty
  reason varchar,         -- the exit reason; or empty
  timeout_text varchar,   -- after how long it timed out: 20000ms, 1m30s
  time_text varchar,      -- when a recorded failure happened, as the line writes it
  name varchar,           -- the resource as the line writes it: db:1
  observer varchar,       -- the node that logged it
  daemon varchar,
  kind varchar,           -- of the event
  is_coarse boolean       -- the timestamp has whole seconds
);

-- needs resource.*, executor.operation, executor.timed_out, transition.action_confirmed, process.said, process.exited,
-- process.timed_out, rgmanager.service_relocating, attrd.set
insert into resource_operation
with staged as (
  select id, ts, digits, node as observer, daemon, kind, text, fields,
    case
      when kind in ('resource.action_sent', 'resource.execution_requested') then 'request'
      when kind = 'executor.operation' then if((fields->>'rc') is null, 'request', 'exit')
      when kind = 'process.said' then 'output'
      when kind in ('executor.timed_out', 'process.timed_out', 'process.exited') then 'exit'
      when kind in ('resource.ok', 'resource.not_running', 'resource.failed', 'resource.timed_out', 'resource.result',
        'resource.cancelled') then 'result'
      when kind in ('transition.action_confirmed', 'resource.unexpected_result') then 'confirmation'
      else 'record'
    end as stage,
    coalesce(case
      when kind = 'attrd.set' then replace(substr(fields->>'name', 12), '#', '_')  -- fail-count-vip#monitor_10000
      when kind = 'process.timed_out' then fields->>'what'
      when kind = 'process.exited' then regexp_replace(fields->>'child', ':(\w+)$', '_\1_0')
      -- in `web-1-vip_start_0` only the name of the node tells where that of the resource begins
      when kind = 'process.said' and (fields->>'node') <> node and starts_with(text, node || '-')
        then regexp_extract(text[length(node) + 2:], '^(\S+):\d+ ', 1)
      else regexp_replace(fields->>'op_key', '_(pre|post)_notify_[a-z]+_0$', '_notify_0')
    end, '') as key
  from event
  where kind in (
      'resource.action_sent', 'resource.execution_requested', 'executor.operation', 'executor.timed_out', 'process.said',
      'resource.ok', 'resource.not_running', 'resource.failed', 'resource.timed_out', 'resource.result',
      'resource.cancelled', 'transition.action_confirmed', 'resource.unexpected_result', 'resource.failure_recorded',
      'resource.failcount_updated', 'resource.start_failed', 'resource.stop_failed', 'resource.monitor_failed',
      'resource.migrate_failed'
    )
    or (kind = 'process.timed_out' and role <> 'fencer')
    or (kind = 'process.exited' and regexp_matches(text, ':(start|stop|promote|demote) process .* code [1-9]'))
    or (kind = 'resource.unrecoverable' and (fields->>'at') is not null)
    -- rgmanager relocates a service "that failed" when it could not be started
    or (kind = 'rgmanager.service_relocating' and text like '#71:%')
    or (kind = 'attrd.set' and fields->>'name' like 'fail-count-%#%' and regexp_matches(fields->>'new', '^([1-9]|INF)'))
), parsed as (
  select *, split_operation_key(key) as parts, try_cast(fields->>'rc' as integer) as rc,
    lower(coalesce(fields->>'result', '')) as status
  from staged where not ends_with(key, '_last_failure_0')
), named as (
  select *, coalesce(fields->>'rsc', parts.resource) as name, split_part(status, ' (', 1) as word,
    -- `action` may be the number of the operation in its transition
    coalesce(fields->>'task', nullif(regexp_replace(fields->>'action', '^\d+$', ''), ''),
      case kind when 'resource.start_failed' then 'start' when 'rgmanager.service_relocating' then 'start'
        when 'resource.stop_failed' then 'stop' when 'resource.monitor_failed' then 'monitor'
        when 'resource.migrate_failed' then 'migrate_to' end,
      parts.task) as action
  from parsed
), numbered as (
  -- as strip_instance in parsers/resource_names.py: `vm:100` is a guest
  select *, if(regexp_full_match(name, '(vm|ct|pvevm|service|):\d+'), '', regexp_extract(name, ':\d+$')) as suffix
  from named where name <> '' and action <> ''
)
select id, ts, coalesce(fields->>'node', observer), name[:length(name) - length(suffix)], try_cast(suffix[2:] as integer),
  if(action = 'monitor' and parts.interval_ms = '0', 'probe', action),
  nullif(try_cast(regexp_extract(if(key = '', text, key), '_monitor_(\d+)(\s|$)', 1) as double), 0) / 1000,
  stage,
  case
    when stage in ('request', 'output') then null
    when kind = 'resource.cancelled' then 'cancelled'
    -- in place of a result it says why none was awaited: `arrived late`, `initiated by a different DC`
    when kind = 'transition.action_confirmed' and not contains(text, ') confirmed: ') then 'pending'
    when kind = 'resource.ok' or word = 'ok' or rc = 0 then 'ok'
    when kind = 'resource.not_running' or word = 'not running' or rc = 7 then 'not running'
    when word in ('promoted', 'master') and not contains(status, ' (failed)') or rc = 8 then 'promoted'
    when ends_with(kind, '.timed_out') or starts_with(word, 'timed out') then 'timed out'
    when word in ('cancelled', 'pending', 'not installed') then word
    when word = 'done' then 'pending'
    else 'failed'
  end,
  rc, status, coalesce(fields->>'reason', ''), coalesce((fields->>'ms') || 'ms', fields->>'after'), fields->>'at',
  name, observer, daemon, kind, digits <= 0
from numbered order by id;
