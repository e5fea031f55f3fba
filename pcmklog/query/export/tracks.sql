-- Bars on named tracks, in groups: what happened when, with the details that a click shows.
with bars as (
  select
    1 as rank, 'Cluster' as section, 1 as place, 'Incidents' as track, id || ': ' || title as name, began, ended,
    to_json({severity: severity, services: services, findings: findings}) as details, null::varchar[] as causes, null as id
  from incidents
  union all by name
  select
    1 as rank, 'Cluster' as section, 2 as place, 'Findings' as track, id || ' ' || code || ': ' || title as name,
    time as began, coalesce(until, time) as ended,
    to_json({severity: severity, node: node, explanation: explanation, advice: advice, file: file, line: line, text: text})
      as details,
    caused_by as causes, id
  from findings
  union all by name
  select
    1 as rank, 'Cluster' as section, 3 as place, 'Fencing' as track,
    concat_ws(' ', action, 'of', target, '(' || outcome || ')') as name, asked as began, coalesce(ended, asked) as ended,
    to_json({asked_by: asked_by, client: client, reason: reason, device: device, executor: executor, error: error}) as details
  from fencing
  union all by name
  select
    1 as rank, 'Cluster' as section, 4 as place, 'Changes of the configuration' as track,
    coalesce(command, tool, 'changed') as name, time as began, time as ended,
    to_json({node: node, "user": "user", edits: edits, version: version}) as details
  from changes
  union all by name
  select
    2 as rank, 'Resources' as section, 0 as place, resource as track,
    'unavailable: ' || cause || if(role = 'started', '', ' (' || role || ')') as name,
    began, ended, to_json({from_node: from_node, to_node: to_node, seconds: seconds}) as details
  from outages
  union all by name
  select
    3 as rank, node as section, 1 as place, 'Startups and shutdowns' as track, kind || ' ' || id || ': ' || outcome as name,
    began, ended, to_json({layers: layers, stack: stack, steps: steps, deviations: deviations}) as details
  from startups
  union all by name
  select
    3 as rank, node as section, 2 as place,
    if(aspect = 'dc', 'DC', upper(aspect[1]) || aspect[2:]) as track,
    value as name, since as began, until as ended, null as details
  from states where aspect in ('dc', 'quorum', 'members', 'standby', 'maintenance') and value <> 'unknown'
  union all by name
  select
    3 as rank, node as section, 3 as place, daemon as track, daemon || coalesce(' [' || pid || ']', '') || ': ' || how as name,
    began, ended, to_json({version: version, status: status, signal: signal, parent: parent}) as details
  from processes
), span as (
  select to_timestamp($first) as first, to_timestamp($last) as last   -- of the lines of all logs
)
select
  section, track, name, details::varchar as details, causes, id,
  epoch_ns(coalesce(began, first)) as began, epoch_ns(greatest(coalesce(ended, last), coalesce(began, first))) as ended
from bars, span
where coalesce(began, first) is not null and section is not null
order by rank, section, place, track, began, ended desc
