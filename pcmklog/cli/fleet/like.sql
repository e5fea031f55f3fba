-- Each incident as the set of what it had, each trait with its weight; rare traits count more than those of many incidents.
with trait as (
  select f.bundle, f.incident, f.code || ' ' || replace(f.name, '-', ' ') as trait,
    max(case f.severity when 'critical' then 3.0 when 'error' then 2.0 when 'warning' then 1.0 else 0.3 end) as weight
  from findings f where f.incident is not null group by f.bundle, f.incident, f.code, f.name
  union all
  select f.bundle, f.incident, f.cause || ' led to ' || f.code, 2.0 from findings f
  where f.incident is not null and f.cause is not null and f.severity <> 'info' group by all
  union all
  select bundle, id, 'began with ' || root, 3.0 from incidents
  union all
  select bundle, id, 'above all ' || headline, 2.0 from incidents
  union all
  select bundle, id, 'cause: ' || reason, 6.0 from incidents where reason is not null and cause_rejected is not true
  union all
  select bundle, id, 'cause: ' || unnest(causes), 4.0 / len(causes) from incidents
  where len(causes) > 0 and cause_rejected is not true
  union all
  select bundle, id, 'message ' || unnest(messages), 0.5 from incidents
  union all
  select i.bundle, i.id, 'stack ' || b.stack, 0.5 from incidents i join bundles b using (bundle) where b.stack is not null
  union all
  select i.bundle, i.id, 'Pacemaker ' || regexp_extract(b.pacemaker, '^\d+\.\d+'), 0.5
  from incidents i join bundles b using (bundle) where b.pacemaker is not null
),
rarity as (
  select trait, ln(1 + (select count(*) from incidents) / count(*)) as rare from trait group by trait
),
weighed as (select t.*, weight * rare as worth from trait t join rarity using (trait)),
sum_of as (select bundle, incident, sum(worth) as worth from weighed group by all),
wanted as (select trait, worth from weighed where bundle = $bundle and incident = $incident),
shared as (
  select o.bundle, o.incident, sum(least(t.worth, o.worth)) as worth
  from wanted t join weighed o using (trait) where o.bundle <> $bundle group by all
),
overlap as (
  select s.bundle, s.incident, s.worth / ((select sum(worth) from wanted) + o.worth - s.worth) as likeness
  from shared s join sum_of o using (bundle, incident)
),
-- The variable names an incident once for each cited line that the bundle has too; all of them halve the distance.
recurring as (
  select bundle, incident, count(*) / any_value(len(i.cited)) as share
  from (select unnest(getvariable('recurring')::struct(bundle text, incident text)[], recursive := true)) r
  join incidents i using (bundle) where i.id = r.incident and bundle <> $bundle group by all
),
likeness as (
  select bundle, incident, 1 - (1 - coalesce(o.likeness, 0)) * (1 - coalesce(r.share, 0) / 2) as likeness
  from overlap o full join recurring r using (bundle, incident)
),
-- Of equally like incidents, one with notes comes first.  Equal sums may differ in their last digits.
ranked as (
  select l.*, round(l.likeness, 9) as score, i.cause_rejected is not null as has_notes
  from likeness l join incidents i on i.bundle = l.bundle and i.id = l.incident
),
most_alike as materialized (
  select b.*, l.incident, l.likeness, l.score, l.has_notes from ranked l join bundles b using (bundle)
  qualify row_number() over (partition by bundle order by score desc, has_notes desc, incident) = 1
  order by score desc, has_notes desc, added, name limit $most
),
compared as (
  select m.bundle, t.trait, t.worth, t.trait in (select trait from wanted) as common
  from most_alike m join weighed t using (bundle, incident)
)
select b.name, b.path, b.customer, b.cluster, b.stack, b.corosync, b.pacemaker, b.incident, i.began, i.title, b.likeness,
  b.bundle, b.case_notes, i.causes is not null as has_causes,
  (select list(t.trait order by t.worth desc, t.trait) from wanted t
   where t.trait in (select trait from compared c where c.bundle = b.bundle)) as common,
  (select list(c.trait order by c.worth desc, c.trait) from compared c where c.bundle = b.bundle and not c.common) as only_there,
  (select list(t.trait order by t.worth desc, t.trait) from wanted t
   where t.trait not in (select trait from compared c where c.bundle = b.bundle)) as only_here
from most_alike b join incidents i on i.bundle = b.bundle and i.id = b.incident
order by b.score desc, b.has_notes desc, b.added, b.name
