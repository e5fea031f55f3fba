-- The facts of the cluster, each once; what many rules read.  Needs event_order.sql.

create table wording as
select * from (select row_number() over () as fact, text, fields from raw_event)
where fact in (select longest from event_order);

create table event as
select
  o.id::bigint as id,        -- in the order of `logged`, and in that of the files where timestamps overlap
  o.node,                    -- null when no file says whose line it is
  o.logged as ts,            -- seconds since 1970 UTC on the cluster clock (aligned.sql corrects it)
  o.logged,                  -- the same as the node itself wrote it
  o.digits,                  -- decimals of the stamp; -1 when the line has no stamp of its own
  s.daemon,                  -- program as logged: crmd, pacemaker-controld, corosync, systemd ...
  o.role,                    -- what it does, whatever its name: controller, messaging, mcp ...; or empty
  s.subsystem,               -- Corosync's: TOTEM, pcmk ...
  o.pid,
  s.kind,
  s.template,
  s.level,                   -- emerg alert crit error warning notice info debug trace, or empty
  coalesce(l.text, s.text) as text,
  coalesce(l.fields, s.fields) as fields,   -- JSON: fields->>'child'
  s.source, s.line           -- the most precise witness
from (select row_number() over () as fact, * from raw_event) s
join event_order o using (fact)
left join wording l on l.fact = o.longest;

-- every line that tells an event; rank 1 is the most precise
create table witness as
select o.id::bigint as event, f.source, f.line, l.rank
from fact_leader l join fact f on f.id = l.fact join event_order o using (leader);

update source set classified = c.n
from (select source, count(*) as n from raw_event where kind <> 'log.unexplained' group by source) c
where c.source = source.id;

drop table ranked_fact;
drop table backlog_start;
drop table beside;
drop table placed;
drop table fact_leader;
drop table event_order;
drop table wording;
drop table same_fact;
