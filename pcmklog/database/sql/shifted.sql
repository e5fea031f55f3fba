-- Clocks that were set or drift: each event by its own offset.  A timestamp of whole seconds is not moved by a slight
-- offset, nor if the clock was never wrong by a second.
update event set ts = logged - c.zone_s
  - if(event.digits <= 0 and event.logged % 1 = 0 and (abs(s.offset_s) < 0.05 or s.largest < 1), 0, s.offset_s)
from (
  select x.event, x.offset_s, max(abs(x.offset_s)) over (partition by e.node) as largest
  from event_shift x join event e on e.id = x.event
) s, clock c
where s.event = event.id and c.node = event.node;

update source set first_ts = first_ts + e.constant - e.first_offset, last_ts = last_ts + e.constant - e.last_offset
from (
  select w.source, any_value(c.offset_s) as constant,
    arg_min(s.offset_s, w.line) as first_offset, arg_max(s.offset_s, w.line) as last_offset
  from event_shift s join event v on v.id = s.event join witness w on w.event = s.event join clock c on c.node = v.node
  group by w.source
) e
where e.source = source.id and first_ts is not null;
