create view causes as
select incident, role, to_timestamp(ts) as time, node, text, reason, basis, file, line, grade
from main.diagnosis order by n;

comment on view causes is 'Why the most severe incidents happened, what was ruled out, and how to fix them';
comment on column causes.incident is 'The id of the incident';
comment on column causes.role is 'trigger, cause, before (an earlier act that touched the cause), clue, worse, ruled out or fix';
comment on column causes.time is 'When it was logged';
comment on column causes.node is 'The node that logged it';
comment on column causes.text is 'The line, or a sentence';
comment on column causes.reason is 'The class of a cause: no space, permission, address in use ...';
comment on column causes.basis is 'Whether its link to the incident is logged, inferred, or only the same time';
comment on column causes.file is 'Where the line is';
comment on column causes.line is 'The number of the line in that file';
comment on column causes.grade is 'Whether it is a cause, only the failure, or a suspect';
