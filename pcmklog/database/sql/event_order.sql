-- Which fact leads each event, and the order of the events.

-- Of several witnesses the most precise stamp leads, then the fullest file: so that events of one second keep the order
-- that they have in that file.  The longest has all words: syslog cuts the detail behind ` | `.
-- A stamp that lags never leads.  The journal goes before syslog: it has the time at which a program sent its line.
create temp table ranked_fact (id bigint, rank bigint, leader bigint, longest bigint, pid integer);

-- needs same_fact
insert into ranked_fact
with many as (
  select w.leader, list_sort(list((
      w.is_late is true, -f.digits, r.format <> 'syslog-rfc5424' or f.role = 'kernel',
      -r.lines, -f.length, f.source, f.line, f.id
    ))) as ranks,
    min((-f.length, -f.digits, -r.lines, f.source, f.line, f.id))[6] as longest,
    -- Corosync's own file has the pid of the process that opened it, syslog that of the daemon
    min(f.pid) filter (f.role = 'messaging' and (r.format like 'syslog%' or r.format like 'journal%')) as pid
  from same_fact w join fact f on f.id = w.fact join source r on r.id = f.source
  group by w.leader having count(*) > 1
)
select unnest(ranks)[8], unnest(range(1, len(ranks) + 1)), leader, longest, pid from many;

create table fact_leader as
select f.id as fact, coalesce(k.leader, f.id) as leader, coalesce(k.rank, 1) as rank,
  nullif(k.longest, f.id) as longest, k.pid
from fact f left join ranked_fact k using (id);

-- A line of a file of whole seconds that another file leads: what only the first one has stands beside it.
create temp table beside (source integer, logged double, line bigint, lead_source integer, lead_line bigint);

-- needs same_fact
insert into beside
select f.source, f.logged, f.line, p.source, p.line
from fact_leader w join fact f on f.id = w.fact
join fact_leader l on l.leader = w.leader and l.rank = 1 join fact p on p.id = l.fact
where w.rank > 1 and f.digits = 0 and p.logged = f.logged and p.source <> f.source;

create temp table placed (fact bigint, lead_source integer, lead_line bigint, side integer);

-- needs beside
insert into placed
select f.id as fact, coalesce(a.lead_source, z.lead_source) as lead_source, coalesce(a.lead_line, z.lead_line) as lead_line,
  case when a.source is not null then 1 else -1 end as side
from (select id, source, logged, line from fact where source in (select source from beside)) f
asof left join beside a on a.source = f.source and a.logged = f.logged and f.line >= a.line
asof left join beside z on z.source = f.source and z.logged = f.logged and f.line <= z.line
where a.source is not null or z.source is not null;

-- the events in the order of `logged`, those of one second in the order of their leading files;
-- ingest/time/message_order.py corrects it where another file contradicts it
create table event_order as
select row_number() over () as id, * from (
  select f.id as fact, l.leader, l.longest, f.node, f.logged, f.digits, f.role, coalesce(l.pid, f.pid) as pid
  from fact_leader l join fact f on f.id = l.fact
  left join placed p on p.fact = l.fact
  left join upwards u on u.source = coalesce(p.lead_source, f.source)
  where l.rank = 1
  order by f.logged nulls first, coalesce(p.lead_source, f.source),
    case when u.source is null then 1 else -1 end * coalesce(p.lead_line, f.line), coalesce(p.side, 0),
    f.source, f.line
);
