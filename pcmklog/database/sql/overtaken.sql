-- An event whose line syslog wrote late gets the time of another file.  It must not overtake what stands before it in
-- that file: where the same syslog dates such a line after the event, that timestamp lags too.
update same_fact set is_late = true where fact in (
  with copies as (
    select w.leader, w.is_late is true as is_late, f.id, f.source, f.line, f.logged
    from same_fact w join fact f on f.id = w.fact where f.digits >= 0
  ), pairs as (
    select own.source, own.line, own.logged, own.leader,
      other.id, other.source as syslog, other.logged as written, other.is_late
    from copies own join copies other on other.leader = own.leader and other.logged > own.logged
    where not own.is_late and other.source in (select source from copies where is_late)
  ), moved as (
    select source, line, syslog, max(logged) over (partition by leader) as logged from pairs where is_late
  )
  select p.id from pairs p
  asof join moved m on m.source = p.source and m.syslog = p.syslog and m.line > p.line
  where p.logged <= m.logged and m.logged < p.written
);
