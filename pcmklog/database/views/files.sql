create view files as
select
  s.path as file, s.node, s.role, s.format, s.bytes, s.lines, s.parsed, s.classified,
  to_timestamp(case when s.mtime between 0 and epoch(date '9999-01-01') then s.mtime end) as modified,
  o.path as same_as, s.note
from main.source s left join main.source o on o.id = s.same_as
order by s.id;

comment on view files is 'Every file of the bundle, whether it was read or not';
comment on column files.file is 'The path in the bundle';
comment on column files.node is 'The node on which the file was collected';
comment on column files.role is 'log, config, extract (repeats lines of logs), text or binary';
comment on column files.format is 'The format of a log, or the kind of another file if it is known';
comment on column files.bytes is 'The size of the file';
comment on column files.lines is 'The number of lines';
comment on column files.parsed is 'The number of lines whose time and program could be read';
comment on column files.classified is 'The number of lines with a known message';
comment on column files.modified is 'When the file was last changed, according to the bundle';
comment on column files.same_as is 'The first file with the same content';
comment on column files.note is 'Remarks on how the file was read';
