-- Take the hosts' routine of quiet hours out of `fact`; ingest/identity/routine.py says what stays, and why.
-- Needs routine_limit, which has one row.

-- `what` is equal for the repeats of a line.  Those that `may_go` tell that something of the host went as it should.
create temp table sorted_fact as
with told as (
  select f.id, f.node, f.source, f.line, f.logged, f.key, r.daemon, r.kind, r.text,
    r.level in ('', 'notice', 'info', 'debug', 'trace') as is_mild,
    -- what systemd starts and stops for a login; any other process than 1 is the manager of a user
    case when r.daemon = 'systemd' then coalesce(r.pid, 1) <> 1 or regexp_matches(r.text,
      '^(?:(?:Start|Stopp)(?:ed|ing) |Finished )?(?:(?:session-\w+\.scope|user(?:-runtime-dir)?@\d+\.service'
      || '|user-\d+\.slice|run-user-\d+\.mount)(?:: Deactivated|: Succeeded|: Consumed| - |\.*$)'
      || '|(?i:Session \w+ of user|User Manager for UID|User Slice of|User Runtime Directory) )'
    ) else false end as is_login
  from (select row_number() over () as id, daemon, pid, kind, level, text from raw_event) r
  join fact f using (id)
  where f.logged is not null
), judged as (
  select told.*, case when is_mild and node is not null and (is_login or list_contains(l.kinds, kind))
    then not regexp_matches(text, '(?i)cluster|corosync|pacemaker|sbd') else false end as may_go
  from told cross join routine_limit l
)
select id, node, source, line, logged, floor(logged / 3600)::bigint as hour, is_mild, may_go,
  case
    when not may_go then hash(node, daemon, kind, regexp_replace(text, '[0-9]+', '', 'g'))
    when is_login or kind = 'clock.synchronised' then hash(node, kind, is_login)
    else key
  end as what
from judged;

create temp table frequent as
select distinct what from sorted_fact where may_go
group by what, source having count(*) >= (select repeats from routine_limit);

-- The hours of whatever is neither routine nor there day and night, the last of each node, and those beside them.
create temp table busy_hour as
with everyday as (
  select what from sorted_fact group by what
  having bool_and(is_mild) and count(distinct hour) >= (select hours from routine_limit)
), busy as (
  select hour from sorted_fact anti join frequent using (what) anti join everyday using (what)
  union select max(hour) from sorted_fact group by node
)
select distinct hour + step as hour from busy cross join (values (-1), (0), (1)) steps(step);

create table skipped_fact as
with stepped as (
  select id, source, line, hour, lag(id) over written as previous, logged - lag(logged) over written as silence
  from sorted_fact window written as (partition by source order by line)
), silences as (
  select unnest(max([silence, id, previous]::double[])[2:3])::bigint as id from stepped
  where silence is not null group by source, hour
), falls as (
  select source, max(line) as line from stepped where silence <= -(select fall_s from routine_limit) group by source
), stretches as (   -- quiet hours, each with the last busy one before it
  select hour, max(if(b.hour is null, null, hour)) over (order by hour) as stretch, b.hour is null as is_quiet
  from (select hour from sorted_fact union select hour from busy_hour) left join busy_hour b using (hour)
), quiet as (
  select id, node, source, line, logged, what, coalesce(stretch, -1) as stretch
  from sorted_fact semi join frequent using (what) join stretches using (hour) where is_quiet
), ends as (
  select what, stretch, min(logged) as first, max(logged) as last from quiet group by all
)
select q.id, q.node, q.logged
from quiet q join ends e using (what, stretch) left join falls f using (source) anti join silences using (id)
where q.logged > e.first and q.logged < e.last and q.line > coalesce(f.line, 0);

delete from fact where id in (select id from skipped_fact);

drop table sorted_fact;
drop table frequent;
drop table busy_hour;
drop table routine_limit;
