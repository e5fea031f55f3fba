-- A short log may have been copied together from several logs, so its first and last lines need not limit its time.
update source set first_ts = least(first_ts, span.first), last_ts = greatest(last_ts, span.last)
from (
  select w.source, min(e.ts) as first, max(e.ts) as last from witness w join event e on e.id = w.event
  where w.rank = 1 group by w.source
) span
where span.source = source.id and source.first_ts is not null;
