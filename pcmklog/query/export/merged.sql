-- Every line of all logs on one clock, with what is known of it, and the findings between them.
-- DuckDB formats the time in UTC many times faster than Python does.
select strftime(make_timestamp(epoch_us(time)), '%Y-%m-%dT%H:%M:%S.%f+00:00') as datetime, * exclude (time)
from (
  select
    l.time, 'Logged' as timestamp_desc, l.text as message, l.node, e.daemon, e.pid, e.level, e.kind, l.file, l.line,
    null::varchar[] as tag
  from log l left join events e using (file, line)
  where l.time is not null
  union all
  select
    time, 'Finding', id || ' ' || severity || ' ' || code || ': ' || title, node, null, null, severity, name, file, line,
    [id, code, severity]
  from findings
  where time is not null
)
order by time, file, line
