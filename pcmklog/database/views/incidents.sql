create view incidents as
select
  id, severity, to_timestamp(began) as began, to_timestamp(ended) as ended, round(ended - began, 3) as seconds,
  title, headline, root, nodes, findings, services
from main.incident;

comment on view incidents is 'Findings that belong together in time and cause: the open ones first, then those with the greatest impact';
comment on column incidents.id is 'i1, i2 ...';
comment on column incidents.severity is 'The severity of its most severe finding';
comment on column incidents.began is 'When it began';
comment on column incidents.ended is 'When the last of it was over';
comment on column incidents.seconds is 'How long it took';
comment on column incidents.title is 'The title that the reports give the incident';
comment on column incidents.headline is 'The id of that finding';
comment on column incidents.root is 'The finding that it began with';
comment on column incidents.nodes is 'The nodes that it concerns';
comment on column incidents.findings is 'Its findings, each cause before its effects';
comment on column incidents.services is 'The resources that were unavailable';
