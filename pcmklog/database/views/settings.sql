create view settings as
select t.node, replace(t.file, ' backup', '') as kind, t.path, t.value, s.path as file,
  t.line + s.first_line - 1 as line
from main.setting t join main.source s on s.id = t.source;

comment on view settings is 'The values of all configuration and inventory files';
comment on column settings.node is 'The node whose file it is; null for files of the whole cluster';
comment on column settings.kind is 'corosync.conf, cluster.conf, cib.xml, packages, hosts ...';
comment on column settings.path is 'The way to the value: totem.token, nodelist.node[1].ring0_addr, property.stonith-enabled';
comment on column settings.value is 'The value';
comment on column settings.file is 'Where it stands';
comment on column settings.line is 'The number of its line in that file';
