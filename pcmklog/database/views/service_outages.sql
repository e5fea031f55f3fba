create view service_outages as
select
  service, incident, occasion, to_timestamp(began) as began, to_timestamp(ended) as ended, min_seconds, max_seconds,
  resource, role
from main.service_outage
order by began, service;

comment on view service_outages is 'When a service was down: the rows that the totals of the reports add up';
comment on column service_outages.service is 'A group, or a resource that is in no group';
comment on column service_outages.incident is 'The ID of its incident; null if it belongs to none';
comment on column service_outages.occasion is 'unplanned (in an incident), planned (during planned work), or other (an orderly stop that is neither)';
comment on column service_outages.began is 'When it went down; this is an estimate if the two durations differ';
comment on column service_outages.ended is 'When it was running again; null: not in these logs';
comment on column service_outages.min_seconds is 'The shortest duration that the logs allow, in whole seconds; 0 if it has no end';
comment on column service_outages.max_seconds is 'The longest duration that the logs allow; null if they give no bound';
comment on column service_outages.resource is 'The member of the group, if only that member was down; otherwise the service';
comment on column service_outages.role is 'started, or promoted where only the promoted copy was missing';
