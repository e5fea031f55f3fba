"""What resource agents complained of where no result of an operation says what became of it.

An agent's line names its resource.  The operation is the one that the cluster asked for, or the function that the agent
names; else what the line speaks of tells it.
"""

from __future__ import annotations

import re

from pcmklog.database.near import Near
from pcmklog.database.rows import hole
from pcmklog.model import Event
from pcmklog.state.resources.reasons import OP_KEY
from pcmklog.store import Query, Row, Store, once

# Excerpts may lack the result: what the agent of a resource said just before the cluster stopped it there.
COMPLAINTS = Query(
    requires="agent.complained",
    sql="""
select distinct on (c.node, c.fields->>'rsc', round(c.ts / 60)) c.id, c.ts, c.node, c.fields->>'rsc' as rsc,
  false as unnamed, c.text,
  s.id as sent, 'monitor' as task
from event c join event s on s.kind = 'resource.action_sent' and s.fields->>'node' = c.node
  and s.fields->>'op_key' = (c.fields->>'rsc') || '_stop_0' and s.ts between c.ts and c.ts + 10
where c.kind = 'agent.complained'
order by c.node, c.fields->>'rsc', round(c.ts / 60), c.ts, c.id
""",
)
# What commands print when they fail.
FAILS = (
    r"\bfail|\berror\b|cannot|can.t\b|could ?n.t|could not|unable|denied|refused|timed out|no such|not found|\bbusy\b"
    r"|\bwrong\b|\bbad\b|invalid|\bno route\b|unreachable|not permitted|already (?:in use|exists)|traceback"
)
# Scripts look for files that need not exist, and go on; a carriage return at the end of their lines stops none.
SPARED = (
    r"warning|deprecat|ignor|\\r.: command not found|"
    r"^(?:cat|mv|rm|ls|cp|ln|grep|sed|awk|ch(?:own|mod)|touch|stat|kill|ps|head|tail|readlink): "
)
# ... or end before it: what an agent said last, and the operation that it was asked for.
UNANSWERED = Query(
    requires="agent.complained | process.said",
    sql=r"""
with complaint as (
  select node, coalesce(fields->>'rsc', fields->>'agent') as rsc, max(id) as id,
    bool_and(fields->>'rsc' is null) as unnamed, arg_max(coalesce(fields->>'task', ''), id) as task
  from event where kind = 'agent.complained' and node is not null and level <> 'warning'
    and not contains(text, 'trying cleanup with TERM')   -- the first of several tries
  group by all
  union all  -- exit reasons, and what the commands of an agent print; in a whole log monitors do so that succeed.  A
  -- probe may find that a resource is not installed
  select node, rsc, max(id), false, arg_max(task, id) from (
    select id, node, op_key, coalesce(fields->>'text', text) as said,
      coalesce(fields->>'rsc', regexp_extract(op_key, '^(.+?)_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1)) as rsc,
      coalesce(fields->>'action', regexp_extract(op_key, '_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1)) as task
    from (select *, coalesce(OP_KEY, '') as op_key from event where kind = 'process.said')
  )
  where node is not null and task <> '' and rsc <> '' and op_key not like '%!_monitor!_0' escape '!' and (
    said like 'ocf-exit-reason:%' or regexp_matches(said, FAILS, 'i')
    and not regexp_matches(said, SPARED, 'i')
    and (task <> 'monitor' or (select coalesce(sum(lines), 0) <= 60 from source where role in ('log', 'text'))))
  group by all
  union all  -- the controller repeats only what operations printed that failed; a probe fails where nothing runs
  select node, regexp_extract(op_key, '^(.+?)_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1) as rsc, max(id),
    false, arg_max(regexp_extract(op_key, '_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1), id)
  from (select *, OP_KEY as op_key from event where kind = 'process.said')
  where fields->>'node' is not null
    and fields->>'text' not like 'ocf-exit-reason:%' and op_key not like '%!_monitor!_0' escape '!'
  group by all
), result as (
  select regexp_replace(
      coalesce(fields->>'rsc', regexp_extract(fields->>'op_key', '^(.+?)_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1)),
      ':\d+$', '') as rsc, max(id) as last
  from event where kind in ('resource.ok', 'resource.failed', 'resource.timed_out', 'resource.result',
    'resource.not_running', 'resource.unexpected_result', 'transition.action_confirmed') group by 1
), asked as (
  select id, fields->>'node' as node, fields->>'op_key' as op_key from event where kind = 'resource.action_sent'
)
select c.id, e.ts, c.node, c.rsc, c.unnamed,
  regexp_replace(coalesce(e.fields->>'text', e.text), '^ocf-exit-reason:', '') as text,
  max(a.id) as sent,
  coalesce(nullif(any_value(c.task), ''), if(ends_with(arg_max(a.op_key, a.id), '_monitor_0'), 'probe', null),
    regexp_extract(arg_max(a.op_key, a.id), '_(migrate_to|migrate_from|[a-z-]+)_\d+$', 1)) as task
from complaint c join event e using (id) left join result r on r.rsc = regexp_replace(c.rsc, ':\d+$', '')
left join asked a on a.node = c.node and a.id < c.id and starts_with(a.op_key, c.rsc || '_')
where (r.last is null or (r.last < c.id and a.id > r.last))
  -- the cluster goes on only when the operation succeeded
  and not exists (select 1 from asked b where b.id > c.id and starts_with(b.op_key, c.rsc || '_'))
group by all order by e.ts, c.id
""".replace("FAILS", f"'{FAILS}'")
    .replace("SPARED", f"'{SPARED}'")
    .replace("OP_KEY", OP_KEY),
)
# What a line speaks of, by operation; the first word in it counts.  Without one the agent mostly refused its
# parameters, or missed a program or file, which shows when the resource is started.
SPEAKS_OF = {
    "start": r"""\b(?:parameters?|OCF_RESKEY_\w+|please|must|misconfigured|not\ (?:installed|configured|supported))\b
        |\b(?:start|(?:re)?activat|mount(?:ing)?\b|creat|launch|enabl|attach|import|load\b|add(?:ing)?\b|assembl|regist)""",
    "promote": r"\bpromot(?!ed\b)|take\ ?over\b",
    "demote": r"\bdemot(?!ed\b)",
    "stop": r"""\b(?:stop|shut(?:ting)?\ ?down|kill|un?mount|un-?export|deactivat|detach|remov|delet|releas)
        |still\ (?:up|active|alive|running|mounted)|\b(?:bring|set)\ .*\ down\b|failed\ to\ exit|device\ is\ busy""",
    "monitor": r"""\b(?:monitor|prob(?:e|ing)\b|status|health|checking|respon[sd]|unreachable|no\ longer|unexpected)
        |(?:\bnot|n't|\bstopped)\ (?:\w+\ )?(?:running|mounted|working|active|answer)|\blost\b
        |\b(?:is|are|went)\ (?:down|dead|gone)\b
        |\bhas\ (?:failed|crashed|died)|\bcrashed\b|\bdaemon\b.*\bdead""",
}
DEFAULT_TASK = "start"
AT_ONCE = 1.0  # seconds
RUNS = 120.0  # seconds from what an agent said to the result of that operation
SAID = ("process.said", "agent.complained", "agent.signalled", "mount.failed")
WELL = ("resource.ok", "agent.unmounted")
RESULTS = (*WELL, "resource.not_running", "resource.failed", "resource.timed_out", "resource.result")
KEY = re.compile(r"(.+?)_(migrate_to|migrate_from|[a-z-]+)_(\d+)")
WORDS = {task: re.compile(words, re.IGNORECASE | re.VERBOSE) for task, words in SPEAKS_OF.items()}


def complaints(store: Store) -> list[Row]:
    """The lines with node, resource and operation; those that name no resource come last, no operation before them."""
    stopped = store.rows(COMPLAINTS)
    said = [*(row for row in stopped if row.sent < row.id), *store.rows(UNANSWERED)]  # maybe in the stop itself
    events = store.known([row.id for row in said]) if said else {}
    rows = [row for row in stopped if row.sent > row.id]
    rows += (row for row in said if not ended_well(store, events[row.id]))
    return sorted(rows, key=lambda row: (bool(row.unnamed), not row.task))


def task_of(text: str) -> str:
    """The operation that failed, from what its agent said.

    >>> [task_of(text) for text in ("Couldn't unmount /srv", "nfsd is not running", "no such device: eth9")]
    ['stop', 'monitor', 'start']
    """
    found = [(match.start(), task) for task, words in WORDS.items() if (match := words.search(text))]
    return min(found)[1] if found else DEFAULT_TASK


@once
def _said(store: Store) -> Near:
    return Near.with_undated(e for e in store.events("agent.complained") if e.level != "warning")


def operation(store: Store, row: Row) -> str:
    """That of a complaint; where its line speaks of none, the agent's line just before may.  Else empty."""
    near = _said(store).between([row.node], (row.ts or 0.0) - AT_ONCE, row.ts or 0.0)
    texts = (row.text, *(e.text for e in reversed(near) if e.id < row.id and hole(e, "rsc", "agent") == row.rsc))
    return next((task_of(text) for text in texts if any(words.search(text) for words in WORDS.values())), "")


def ended_well(store: Store, said: Event) -> bool:
    """Whether an agent wrote the line in an operation that succeeded.

    The next result of its resource counts; the output of an operation may also stand just behind its result.  The stop
    with which the cluster recovers from a failure excuses nothing that came before it.
    """
    if said.kind not in SAID or said.node is None:
        return False
    (rsc, task), at = _operation_of(said), said.ts or 0.0
    near = _results(store).between([said.node], at - AT_ONCE, at + RUNS)
    results = [result for result in near if rsc and _operation_of(result)[0] == rsc]
    later = [result for result in results if (result.ts, result.id) > (at, said.id)]
    if task:
        own = [result for result in results[: len(results) - len(later) + 1] if _operation_of(result)[1] == task]
        return bool(own) and all(map(_is_good, own))
    if not later or not _is_good(later[0]):
        return False
    done = _operation_of(later[0])[1]
    return done in ("start", "promote", "probe") or done == task_of(said.text)


@once
def _results(store: Store) -> Near:
    events = store.events(*RESULTS, "executor.operation")
    return Near.with_undated(e for e in events if e.kind in RESULTS or "rc" in e.fields)


def _is_good(result: Event) -> bool:
    """A probe is to find that a resource does not run."""
    stopped = result.kind == "resource.not_running" or result.fields.get("result", "").lower().startswith("not running")
    absent = stopped and _operation_of(result)[1] == "probe"
    return absent or result.kind in WELL or (result.kind == "executor.operation" and result.fields["rc"] == "0")


def _operation_of(event: Event) -> tuple[str, str]:
    """The resource, without the number of its instance, and the operation, as far as a line names them."""
    if key := KEY.fullmatch(event.fields.get("op_key", "")):
        rsc, task = key[1], "probe" if key.group(2, 3) == ("monitor", "0") else key[2]
    else:
        rsc = hole(event, "rsc") or event.daemon.partition("(")[2].removesuffix(")")
        task = "stop" if event.kind in ("agent.signalled", "agent.unmounted") else hole(event, "task", "action") or ""
    return rsc.partition(":")[0], task
