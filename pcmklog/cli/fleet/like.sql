-- Some causes are found in several ways, and so have several kinds.  Their class makes them one.
create or replace temp macro class_of(reason, causes) as coalesce(reason, case
  when list_has_any(causes, ['concluded (storage-full)', 'effect stands (filled)', 'effect stands (shrunk)']) then 'no space'
  when list_has_any(causes, ['unmanaged', 'no place (no recovery)']) then 'recovery switched off'
end);

-- Each incident as the set of what it had, each trait with its weight; rare traits count more than those of many incidents.
-- The label is what the reader sees.  Traits that only refine the ranking, such as kinds of claims, have none.
-- An archive has too many traits to hold them, so each statement streams them from the view.
create or replace temp view trait as (
  select f.bundle, f.incident, f.code || ' ' || replace(f.name, '-', ' ') as trait,
    max(case f.severity when 'critical' then 3.0 when 'error' then 2.0 when 'warning' then 1.0 else 0.3 end) as weight,
    replace(f.name, '-', ' ') || ' (' || f.code || ')' as label
  from findings f where f.incident is not null group by f.bundle, f.incident, f.code, f.name
  union all
  select f.bundle, f.incident, f.cause || ' led to ' || f.code, 2.0, null from findings f
  where f.incident is not null and f.cause is not null and f.severity <> 'info' group by all
  union all
  select bundle, i.id, unnest([
    ('began with ' || i.root, 3.0, null),
    ('above all ' || i.headline, 2.0, null),
    (case when i.cause_rejected is not true then 'cause: ' || class_of(i.reason, i.causes) end, 6.0,
      'cause: ' || class_of(i.reason, i.causes)),
    ('stack ' || b.stack, 0.5, 'stack ' || b.stack),
    ('Pacemaker ' || regexp_extract(b.pacemaker, '^\d+\.\d+'), 0.5, 'Pacemaker ' || regexp_extract(b.pacemaker, '^\d+\.\d+'))
  ]::struct(trait text, weight double, label text)[], recursive := true)
  from incidents i left join bundles b using (bundle)
  union all
  select bundle, id, 'cause: ' || unnest(causes), 4.0 / len(causes), null from incidents
  where len(causes) > 0 and cause_rejected is not true
  union all
  select bundle, id, 'message ' || unnest(messages), 0.5, null from incidents
);

create or replace temp table weighed as
select trait, weight,
  weight * ln(1 + (select count(*) from incidents) / sum(count(*)) over (partition by trait)) as worth
from trait where trait is not null group by trait, weight;

create or replace temp table wanted as
select trait, label, worth from trait join weighed using (trait, weight)
where bundle = getvariable('bundle') and incident = getvariable('incident');

create or replace temp table overlap as
with priced as materialized (
  select o.*, (select sum(least(t.worth, o.worth)) from wanted t where t.trait = o.trait) as shared from weighed o
)
select bundle, incident, sum(shared) / ((select sum(worth) from wanted) + sum(worth) - sum(shared)) as likeness
from trait join priced using (trait, weight) where bundle <> getvariable('bundle')
group by bundle, incident having sum(shared) is not null;

-- The same fault with the same error text halves the distance, unless the causes are known to differ.
create or replace temp table same_error as
select distinct f.bundle, f.incident, 0.5 as share
from findings f join incidents i on i.bundle = f.bundle and i.id = f.incident
join incidents given on given.bundle = getvariable('bundle') and given.id = getvariable('incident') and given.headline = f.code
where getvariable('error') <> '' and contains(f.title, getvariable('error')) and coalesce(
  case when i.cause_rejected or given.cause_rejected then true end,
  class_of(i.reason, i.causes) = class_of(given.reason, given.causes),
  len(i.causes) = 0 or len(given.causes) = 0 or list_has_any(i.causes, given.causes),
  true
);

create or replace temp table most_alike as
-- `recurring_lines` has how many cited lines of an incident the bundle has too; all of them halve the distance.
with recurring as (
  select bundle, incident, r.lines / len(i.cited) as share
  from recurring_lines r join incidents i using (bundle) where i.id = r.incident and bundle <> getvariable('bundle')
),
likeness as (
  select bundle, incident, e.share is not null as has_error,
    1 - (1 - coalesce(o.likeness, 0)) * (1 - coalesce(r.share, 0) / 2) * (1 - coalesce(e.share, 0)) as likeness
  from overlap o full join recurring r using (bundle, incident) left join same_error e using (bundle, incident)
),
-- Of equally like incidents, one with notes comes first.  Equal sums may differ in their last digits.
ranked as (
  select l.*, round(l.likeness, 9) as score, i.cause_rejected is not null as has_notes
  from likeness l join incidents i on i.bundle = l.bundle and i.id = l.incident
  qualify row_number() over (partition by l.bundle order by score desc, has_notes desc, incident) = 1
)
select l.* from ranked l join bundles b using (bundle)
order by score desc, has_notes desc, added, name, bundle limit getvariable('most');

set variable shown = (select list(bundle) from most_alike);

create or replace temp table shown as from trait where list_contains(getvariable('shown'), bundle);

with compared as materialized (
  select bundle, trait, label, worth, trait in (select trait from wanted) as common
  from shown join most_alike using (bundle, incident) join weighed using (trait, weight)
)
select b.name, b.path, b.customer, b.cluster, b.stack, b.corosync, b.pacemaker, m.incident, i.began, i.title, m.likeness,
  b.bundle, b.case_notes, i.causes is not null as has_causes, m.has_error,
  (select list(t.label order by t.worth desc, t.trait) from wanted t
   where t.label is not null and t.trait in (select trait from compared c where c.bundle = b.bundle)) as common,
  (select list(c.label order by c.worth desc, c.trait) from compared c
   where c.label is not null and c.bundle = b.bundle and not c.common) as only_there,
  (select list(t.label order by t.worth desc, t.trait) from wanted t
   where t.label is not null and t.trait not in (select trait from compared c where c.bundle = b.bundle)) as only_here
from most_alike m join bundles b using (bundle) join incidents i on i.bundle = m.bundle and i.id = m.incident
order by m.score desc, m.has_notes desc, b.added, b.name, b.bundle
