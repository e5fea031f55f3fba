create view outages as
select
  resource, role, cause, to_timestamp(began) as began, to_timestamp(ended) as ended, round(seconds, 3) as seconds,
  source as from_node, target as to_node, basis, to_timestamp(earliest) as began_earliest,
  to_timestamp(latest) as began_latest, to_timestamp(noticed) as noticed, to_timestamp(fenced) as fenced, reason,
  coalesce(parent, resource) as service, incident
from main.outage left join main.outage_owner using (resource, role, began)
order by outage.began, resource;

comment on view outages is 'When a resource ran nowhere, or was promoted nowhere';
comment on column outages.resource is 'The resource';
comment on column outages.role is 'started, or promoted where only the promoted copy was missing';
comment on column outages.cause is 'failed, node lost, no quorum, recovery (stopped because something else had failed), stopped (on request, or to be moved), paused (its node stood still, or may have), or removed (from the configuration)';
comment on column outages.began is 'When it went down, according to the service or systemd if they logged it; see basis';
comment on column outages.ended is 'When it was up again, according to the service or systemd if they logged it; null: not in these logs';
comment on column outages.seconds is 'How long it was down';
comment on column outages.from_node is 'Where it ran before';
comment on column outages.to_node is 'Where it ran after';
comment on column outages.basis is 'seen: a line dates the begin; assumed: it is estimated within its bounds';
comment on column outages.began_earliest is 'The earliest that it can have gone down; null: the logs give no bound';
comment on column outages.began_latest is 'The latest that it can have gone down';
comment on column outages.noticed is 'When the cluster found it gone; null where the cluster itself stopped it';
comment on column outages.fenced is 'When the node where it ran had been fenced';
comment on column outages.reason is 'Why its service was down: failure, fencing, move (an orderly one), failback (to a node that had just rejoined), or stop (a clean one, without a move)';
comment on column outages.service is 'Its group, or else the resource itself. To add up the downtime of a service, use the view service_outages';
comment on column outages.incident is 'The ID of the incident that it belongs to; null if it belongs to none';
