create view processes as
select
  l.node, l.daemon, nullif(l.role, '') as role, l.pid, p.pid as parent,
  to_timestamp(l.began) as began, to_timestamp(l.ended) as ended, round(l.ended - l.began, 3) as seconds,
  l.how, l.status, l.signal, l.version
from main.life l left join main.life p on p.id = l.forked_by;

comment on view processes is 'Each run of a daemon of the cluster';
comment on column processes.node is 'The node';
comment on column processes.daemon is 'The program as it logs';
comment on column processes.role is 'What it does, whatever its name';
comment on column processes.pid is 'Its process id';
comment on column processes.parent is 'The process that started it';
comment on column processes.began is 'When it started; null: before the logs begin';
comment on column processes.ended is 'When it ended; null: it was running when the logs end';
comment on column processes.seconds is 'How long it ran';
comment on column processes.how is 'How it ended: stopped, exited, killed, refused, failed, lost; running, unknown';
comment on column processes.status is 'Its exit status';
comment on column processes.signal is 'The signal that ended it';
comment on column processes.version is 'Its release';
