"""Errors in the logs that no finding explains: an all-clear must not stand beside a line that names one."""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.findings.aftermath import find_aftermath
from pcmklog.incidents.window import Window
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE, Finding
from pcmklog.rules.engine.suppress import explain_harmless, list_usual_errors
from pcmklog.rules.known.lines import find_harmless_problem
from pcmklog.state.host.logs.routine import Routine, find_boot_routine
from pcmklog.store import Query, Row, Store

MAX_LISTED_TEXTS = 20
BATCH = 1000  # events that are fetched at once
# The controller only warns that no action of a transition could be run any more, though some were left (`Transition
# failed: terminated`), or no fencing.  Beside findings it is one of their consequences.
LEFT = ("transition.failed", "transition.ended", "ipc.fencer_lost")
ERRORS = "select kind, list(id) as ids from event where level in ('emerg', 'alert', 'crit', 'error') group by kind"
"""Mostly shows that all are explained, in a tenth of the time of `OPEN`."""
# Equal texts but for numbers are one; those of the cluster's own daemons tell more than those of the machine.  Of many
# equal lines a finding has the first among its evidence: it explains the others of that node as well.
OPEN = """
with said as (
  select e.id, e.kind, e.ts, e.node, e.daemon, e.level, e.text, coalesce(d.family, '') = 'system' as system,
    regexp_replace(left(e.text, 400), '0x[0-9a-fA-F]+|[0-9]+', '#', 'g') as words,
    e.id in (select unnest(?::bigint[])) as used
  from event e left join daemon d on d.name = e.daemon
  where (e.level in ('emerg', 'alert', 'crit', 'error') or (list_contains(?::varchar[], e.kind)
    and (e.kind <> 'ipc.fencer_lost' or e.level <> 'info')
    and (e.kind <> 'transition.ended' or e.text like '%): Terminated%'))) and not list_contains(?::varchar[], e.kind)
    and not regexp_full_match(e.text, 'Failed: [0-9]+ units')  -- the head of `systemctl status`, and no fence agent
)
select daemon, level, arg_min(text, id) as text, count(*) as often, min(id) as event, min(ts) as ts,
  list_sort(list_distinct(list(node))) as nodes,
  case when bool_and(kind <> 'log.unexplained') then list(id order by id) end as events
from said s
where (?::double is null or ts between ? and ?) and id not in (select unnest(?::bigint[])) and not exists (
  select 1 from said u where u.used and u.words = s.words and u.daemon = s.daemon
    and u.node is not distinct from s.node
)
group by daemon, level, words, system
order by list_position(['emerg', 'alert', 'crit', 'error', 'warning'], level), system, often desc, event
"""
FAILED_UNITS = Query(
    requires="unit.start_failed",
    sql="""
select concat_ws(' ', fields->>'unit', fields->>'description') as name, list(ts order by ts) as times, list(id) as ids
from event where kind = 'unit.start_failed' and ts is not null group by name, node
""",
)
NEEDED_UNIT = compile_lazily(
    r"(?i)cluster|corosync|pacemaker|heartbeat|watchdog|network|firewall|(?:nf|ip6?)tables|iscsi|multipath|storage"
    r"|\b(?:sbd|pcs|booth|dlm|fenc|pve|drbd|c?lvm|nfs|rpc|ceph|gluster|zfs|md(?:adm|mon)|mount|file ?system|wicked|ifup"
    r"|chrony|ntp|time ?sync|d-?bus|libvirt|docker|podman)"
)
"""Units of the cluster, and of the network, storage, time and runtimes that it relies on."""


class OpenLine(NamedTuple):
    """An error that stands in the logs and in no finding: how often, where, and the first event that says it."""

    daemon: str
    level: str
    text: str
    often: int
    event: int
    at: float | None
    nodes: tuple[str, ...]


def find_open_lines(store: Store, findings: Sequence[Finding], window: Window | None = None) -> list[OpenLine]:
    """Return the errors that no finding explains, the gravest first; with a window, only those in it."""
    used = sorted({proof for finding in findings for proof in finding.evidence if isinstance(proof, int)})
    since, until = window[:2] if window else (None, None)
    routine = Routine(faults=sorted(one.at for one in findings if one.at is not None and one.severity in GRAVE))
    excused = sorted({*find_aftermath(store, findings), *_find_routine_failures(store, routine)})
    left, usual, explained = [] if findings else [*LEFT], list_usual_errors(), {*used, *excused}
    if not store.has(*left) and all(kind in usual or explained.issuperset(ids) for kind, ids in store.rows(ERRORS)):
        return []
    excused += find_boot_routine(store, routine)
    rows = store.rows(OPEN, used, left, sorted(usual), since, since, until, excused)
    first = store.known([row.event for row in rows])

    def is_harmless(row: Row) -> bool:
        if not row.events:
            return find_harmless_problem(store, first[row.event]) is not None
        return bool(explain_harmless(store, first[row.event])) and _are_harmless(store, row.events[1:])

    return [
        OpenLine(row.daemon, row.level, row.text, row.often, row.event, row.ts, tuple(n for n in row.nodes if n))
        for row in rows
        if not is_harmless(row)
    ]


def _find_routine_failures(store: Store, routine: Routine) -> Iterator[int]:
    """Yield the failed starts of the units that have no tie to the cluster.

    If the cluster had a fault, such a unit may still have played a part, unless it keeps failing on some node.
    """
    rows = store.rows(FAILED_UNITS)
    names = {row.name for row in rows if not routine.faults or routine.is_recurring(row.times).is_yes}
    if names and not is_excerpt(store):
        unrelated = {name for name in names if not _is_tied_to_cluster(store, name)}
        yield from (event for row in rows if row.name in unrelated for event in row.ids)


def _is_tied_to_cluster(store: Store, unit: str) -> bool:
    """Return whether the name or description of a unit has a resource, its program, or what a cluster needs."""
    from pcmklog.state.resources.outside.units import map_units  # noqa: PLC0415 - only where a unit keeps failing

    managed = (name.removesuffix(".service") for names in map_units(store).values() for name in names)
    names = {*managed, *map_units(store), *(row.resource for row in store.table("resource_run"))}
    return bool(NEEDED_UNIT.search(unit)) or any(re.search(rf"(?i)\b{re.escape(name)}\b", unit) for name in names)


def _are_harmless(store: Store, ids: Sequence[int]) -> bool:
    """Return whether all these known messages are normal among their neighbours."""
    batches = (store.known(ids[start : start + BATCH]) for start in range(0, len(ids), BATCH))
    return all(explain_harmless(store, event) for batch in batches for event in batch.values())
