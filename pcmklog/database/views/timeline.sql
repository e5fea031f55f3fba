create view timeline as
select
  n as number, to_timestamp(ts) as time, node, subject, kind, text, is_routine, to_timestamp(earliest) as earliest,
  to_timestamp(latest) as latest, details, file, line
from main.timeline_entry
order by n;

comment on view timeline is 'What happened in the cluster: one row for each event, as `pcmklog timeline` prints it';
comment on column timeline.number is 'The order of the events';
comment on column timeline.time is 'When it happened; this is an estimate if latest is not null';
comment on column timeline.node is 'The node that it happened on; null if it concerns the whole cluster';
comment on column timeline.subject is 'host, software, membership, fencing, service or administration';
comment on column timeline.kind is 'What happened, such as booted, fenced or service-down';
comment on column timeline.text is 'The event in one sentence';
comment on column timeline.is_routine is 'Whether it only accompanies another event, as a change of the DC does';
comment on column timeline.earliest is 'The earliest possible time of an estimate; null if the logs give no bound';
comment on column timeline.latest is 'The latest possible time of an estimate';
comment on column timeline.details is 'The fields of its kind as JSON, such as resource, peer or command';
comment on column timeline.file is 'The file with the line that shows it';
comment on column timeline.line is 'The number of that line';
