-- The lines of the host and the applications by shape.  Made by `state/host/logs/shapes.py` from `placed_shape`
-- when the first question is asked, and not saved.

-- lines of one shape in one file, see raw_shape.  What another system log of the node has of the same shape and time
-- is left out; of a row that lies partly in that time, in proportion
create temp table shape_count as
with file as (
  select p.node, p.program, p.shape, p.source, min(p.first_ts) as began, max(p.last_ts) as ended,
    any_value(s.first_ts) as file_began, any_value(s.last_ts) as file_ended
  from placed_shape p join source s on s.id = p.source
  where s.role = 'log' and p.shape <> 0
  group by all
), covered as (
  -- a copy may be stamped two seconds later; a file that begins where the others end has none
  select node, program, shape, source, max(ended) over earlier + 2 as until
  from file
  window earlier as (
    partition by node, program, shape order by began, ended desc, source
    rows between unbounded preceding and 1 preceding
  )
  qualify max(file_ended) over earlier > file_began or max(file_began) over earlier >= file_began
)
select
  nullif(p.node, '') as node,
  p.program,
  p.level,
  p.shape,
  case when p.first_ts <= c.until then ceil((p.lines - 1) * (p.last_ts - c.until) / (p.last_ts - p.first_ts))
    else p.lines end::integer as lines,
  greatest(p.first_ts, c.until) as first_ts,
  p.last_ts,
  p.source,
  case when p.first_ts <= c.until then p.last_line else p.line end as line   -- one of them: the first, if it is known
from placed_shape p left join covered c using (node, program, shape, source)
where c.until is null or p.last_ts > c.until;

drop table placed_shape;

-- the lines of a row before a time; those between its first and its last are taken as evenly spread
create or replace temp macro count_earlier(lines, first_ts, last_ts, ts) as
case when last_ts < ts then lines when first_ts < ts then ceil((lines - 1) * (ts - first_ts) / (last_ts - first_ts))
  else 0 end::bigint;
