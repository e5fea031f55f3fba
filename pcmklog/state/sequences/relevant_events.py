"""Select the events that sequences depend on: those that matter by their kind, and each daemon's first and last line.

Between two milestones of a run, nothing depends on how often a daemon logged.
"""

from itertools import groupby

from pcmklog.common.windows import TRAILING_LINES_S
from pcmklog.model import Event
from pcmklog.state.sequences import companions, endings, node_profile, stack_detection
from pcmklog.state.sequences.model import list_step_kinds
from pcmklog.state.sequences.run_tracker import RunTracker
from pcmklog.store import Store

# A stretch goes from one milestone to the next, in two parts: the first holds what may trail an end.
RELEVANT = """
create temp table relevant as
with marked as (
  select id, node, ts, source, line, daemon, subsystem, pid, kind in (select unnest(?::varchar[])) as is_milestone,
    kind in (select unnest(?::varchar[])) or (kind = 'attrd.set' and fields->>'name' = '#feature-set') as is_informative
  from event where node is not null
), placed as (
  select *, row_number() over mine as n, sum(is_milestone::int) over mine as stretch,
    ts < max(case when is_milestone then ts end) over mine + ?::double as trails
  from marked
  window mine as (partition by node order by ts nulls first, id rows unbounded preceding)
)
select id from placed where is_milestone or is_informative
union
select unnest([arg_min(id, n), arg_max(id, n)]) from placed
group by node, stretch, trails, daemon, subsystem, pid, ts is null
"""


def select_relevant_events(store: Store) -> dict[str, list[Event]]:
    """Return the relevant events by node, in order of time; those without a time come first."""
    informative = {
        *list_step_kinds(),
        *companions.list_milestone_kinds(),
        *stack_detection.STACK_KINDS,
        *node_profile.PROFILE_KINDS,
        *endings.ALIVE_KINDS,
    }
    store.execute(RELEVANT, sorted(RunTracker.HANDLERS), sorted(informative), TRAILING_LINES_S)
    events = sorted(store.events_where("id in (from relevant)"), key=lambda event: event.node or "")
    store.execute("drop table relevant")
    return {node or "": [*group] for node, group in groupby(events, lambda event: event.node)}
