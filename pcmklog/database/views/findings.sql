create view findings as
select
  id, incident,
  to_timestamp(ts) as time, to_timestamp(until) as until,
  node, nodes, severity, code, name, title, explanation, advice, caused_by, cluster,
  file, line, text,
  resources, nullif(operation, '') as operation, nullif(daemon, '') as daemon, pid, nullif(variant, '') as variant,
  link_basis, link_by
from main.finding
order by try_cast(substr(id, 2) as integer);

comment on view findings is 'What the rules found: one row a fault, with the log line that proves it best';
comment on column findings.id is 'f1, f2 ...: the number of the finding in every report';
comment on column findings.incident is 'The incident that it belongs to; null for remarks';
comment on column findings.time is 'When it happened';
comment on column findings.until is 'When it ended, or when it was seen last';
comment on column findings.node is 'The node that it befell; null for the whole cluster';
comment on column findings.nodes is 'All nodes that it concerns';
comment on column findings.severity is 'critical, error, warning or info';
comment on column findings.code is 'The rule: `pcmklog rules show CODE` has its page';
comment on column findings.name is 'The name of the rule';
comment on column findings.title is 'What happened, in one sentence';
comment on column findings.explanation is 'What it means';
comment on column findings.advice is 'What to do';
comment on column findings.caused_by is 'The findings that led to it';
comment on column findings.link_basis is 'Whether the link to its cause is logged or inferred';
comment on column findings.link_by is 'The kind of id or name that it shares with its cause, or time window';
comment on column findings.cluster is 'The cluster, where the bundle has several';
comment on column findings.file is 'Where the best proof stands';
comment on column findings.line is 'The number of its line in that file';
comment on column findings.text is 'That line';
comment on column findings.resources is 'The resources that it is about';
comment on column findings.operation is 'Their operation: start, stop, monitor ...';
comment on column findings.daemon is 'The program that it is about';
comment on column findings.pid is 'The process of that program';
comment on column findings.variant is 'The form of the fault, where its rule knows several';
