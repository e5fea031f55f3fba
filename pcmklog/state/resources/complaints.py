"""What resource agents complained of where no result of an operation says what became of it.

An agent's line names its resource.  The operation is the one that the cluster asked for, or the function that the agent
names; else what the line speaks of tells it.
"""

import re
from collections.abc import Iterable
from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import unknown_first
from pcmklog.common.windows import OPERATION_S, ROUNDING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.once import once_per_bundle
from pcmklog.database.rows import get_first_field, make_row
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Event
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.trouble_words import ERROR_WORDS
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.resources.operations import ResourceOperation, select_operations
from pcmklog.store import Query, Row, Store, once

# These patterns judge what an agent and its commands print.  They are used in SQL too, and ignore case.
# Pacemaker's mark for no output, lines without a word, the warning of `su` for an account that has no home, and the
# report that all output of a command was empty.  The nginx agent reports each `include` pattern that matches no file.
NOISE = (
    r"^-- empty --$|^[-=*#_. ]*$|cannot change directory to /nonexistent\b|warning: setlocale: "
    r"|^ls: cannot access \x27/etc/nginx/[\w./-]*\*[\w.]*\x27: No such file"
    r"|^(?:[^\x27]*\b(?:stderr|stdout|output)(?: [a-z ]+ \x27[^\x27]*\x27)?(?: is| was)?:? \x27\x27)+\W*$"
)
# Scripts look for files that need not exist, and go on; a carriage return at the end of their lines stops none.
HARMLESS_WORDS = (
    r"warning|deprecat|ignor|\\r.: command not found|"
    r"^(?:cat|mv|rm|ls|cp|ln|grep|sed|awk|ch(?:own|mod)|touch|stat|kill|ps|head|tail|readlink): "
)
# Errors of the shell and the system.  A script goes on after them, so what it prints later is their consequence.
SPECIFIC_WORDS = (
    r": (?:command )?not found|syntax error|no such file or directory|permission denied|no space left"
    r"|read-only file system|already in use|error while loading shared"
)

# Excerpts may lack the result: what the agent of a resource said just before the cluster stopped it there.
BEFORE_STOP = Query(
    requires="agent.complained",
    sql="""
select distinct on (c.node, c.fields->>'rsc', round(c.ts / 60)) c.id, c.ts, c.node, c.fields->>'rsc' as rsc,
  false as unnamed, false as is_bare, c.text,
  s.event as sent, 'monitor' as task
from event c join resource_operation s on s.kind = 'resource.action_sent' and s.node = c.node
  and s.name = (c.fields->>'rsc') and s.task = 'stop' and s.ts between c.ts and c.ts + 10
where c.kind = 'agent.complained'
order by c.node, c.fields->>'rsc', round(c.ts / 60), c.ts, c.id
""",
)
# What commands print when they fail.
FAILURE_WORDS = (
    rf"{ERROR_WORDS}|\bfail|unable|\bbusy\b|\bwrong\b|\bbad\b|\bno route\b|unreachable|not permitted"
    r"|already (?:in use|exists)|traceback"
)
# Output that itself says that an operation failed; the group is that operation.
OPERATION = "(start|stop|promote|demote|monitor)"
FAILED_TO = rf"(?:fail\w* to|cannot|can.t|could ?n.t|could not|unable to|did not) {OPERATION}\b"
HAS_FAILED = rf"\b{OPERATION}(?:ing|ping|up)?\b[^:;]*\bfailed"
# ... or end before it: what an agent said last, and the operation that it was asked for.
UNANSWERED = Query(
    requires="agent.complained | process.said",
    sql=r"""
with output as (
  select o.event as id, o.observer as node, o.name as rsc, o.task, coalesce(e.fields->>'text', e.text) as said,
    (e.fields->>'node') is not null as is_repeated,
    o.task = arg_max(o.task, o.event) over own and coalesce(max(e.ts) over own - e.ts <= 1, true) as is_of_last_run
  from resource_operation o join event e on e.id = o.event and e.kind = 'process.said'
  -- a probe may find that a resource is not installed
  where o.stage = 'output' and o.observer is not null and (o.task <> 'probe' or (e.fields->>'op_key') is null)
    and not regexp_matches(coalesce(e.fields->>'text', e.text), NOISE, 'i')
  window own as (partition by o.observer, o.name)
), complaint as (
  select node, coalesce(fields->>'rsc', fields->>'agent') as rsc, max(id) as id,
    bool_and(fields->>'rsc' is null) as unnamed, arg_max(coalesce(fields->>'task', ''), id) as task, false as is_bare
  from event where kind = 'agent.complained' and node is not null and level <> 'warning'
    and not contains(text, 'trying cleanup with TERM')   -- the first of several tries
    and coalesce(fields->>'rsc', fields->>'agent') is not null   -- else it is not known what failed
  group by all
  union all  -- exit reasons, and what the commands of an agent print; in a whole log monitors do so that succeed
  select node, rsc, if(bool_or(is_repeated or said like 'ocf-exit-reason:%'), max(id),
    coalesce(min(id) filter (is_of_last_run and regexp_matches(said, SPECIFIC_WORDS, 'i')), max(id))
  ), false, arg_max(task, id), not bool_or(
    is_repeated or said like 'ocf-exit-reason:%'
    or task in (regexp_extract(lower(said), FAILED_TO, 1), regexp_extract(lower(said), HAS_FAILED, 1)))
  from output where (
    said like 'ocf-exit-reason:%' or regexp_matches(said, FAILURE_WORDS, 'i')
    and not regexp_matches(said, HARMLESS_WORDS, 'i')
    and (task <> 'monitor' or (select coalesce(sum(lines), 0) <= 60 from source where role in ('log', 'text'))))
  group by all
  union all  -- the controller repeats only what operations printed that failed
  select node, rsc, max(id), false, arg_max(task, id), false from output
  where is_repeated and said not like 'ocf-exit-reason:%'
  group by all
), result as (
  select resource as rsc, max(event) as last from resource_operation
  where stage in ('result', 'confirmation') and kind <> 'resource.cancelled' group by resource
), asked as (
  select event as id, node, name, task from resource_operation where kind = 'resource.action_sent'
)
select c.id, e.ts, c.node, c.rsc, c.unnamed, c.is_bare,
  regexp_replace(coalesce(e.fields->>'text', e.text), '^ocf-exit-reason:', '') as text,
  max(a.id) as sent,
  coalesce(nullif(any_value(c.task), ''), arg_max(a.task, a.id)) as task
from complaint c join event e using (id) left join result r on r.rsc = regexp_replace(c.rsc, ':\d+$', '')
left join asked a on a.node = c.node and a.id < c.id and a.name = c.rsc
where (r.last is null or (r.last < c.id and a.id > r.last))
  -- the cluster goes on only when the operation succeeded
  and not exists (select 1 from asked b where b.id > c.id and b.name = c.rsc)
group by all order by e.ts, c.id
""".replace("FAILURE_WORDS", f"'{FAILURE_WORDS}'")
    .replace("HARMLESS_WORDS", f"'{HARMLESS_WORDS}'")
    .replace("SPECIFIC_WORDS", f"'{SPECIFIC_WORDS}'")
    .replace("NOISE", f"'{NOISE}'")
    .replace("FAILED_TO", f"'{FAILED_TO}'")
    .replace("HAS_FAILED", f"'{HAS_FAILED}'"),
)
# What a line speaks of, by operation; the first word in it counts.  Without one the agent mostly refused its
# parameters, or missed a program or file, which shows when the resource is started.
TASK_WORDS = {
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
HAS_STOPPED = compile_lazily(r"^(?!.*(?:\bnot|n't) )[\w :-]+ stopped\.?$")
DEFAULT_TASK = "start"
AGENT_KINDS = ("process.said", "agent.complained", "agent.signalled", "mount.failed")
RESULTS = "stage = 'result' and kind <> 'resource.cancelled' or stage = 'exit' and kind = 'executor.operation'"
TASK_PATTERNS = {task: compile_lazily(words, re.IGNORECASE | re.VERBOSE) for task, words in TASK_WORDS.items()}


@once_per_bundle
def list_complaints(store: Store) -> list[Row]:
    """Return the errors of agents that no result accounts for; those without a task or a resource come last.

    A row `is_bare` if it is output on stderr, and neither its wording nor the controller says that anything failed.
    """
    stopped = store.rows(BEFORE_STOP)
    said = [*(row for row in stopped if row.sent < row.id), *store.rows(UNANSWERED)]  # maybe in the stop itself
    events = store.known([row.id for row in said]) if said else {}
    rows = [row for row in stopped if row.sent > row.id and not _is_answered(store, row)]
    rows += (row for row in said if not is_from_success(store, events[row.id]))
    return sorted(rows, key=lambda row: (bool(row.unnamed), not row.task))


def _is_answered(store: Store, complaint: Row) -> bool:
    """Return whether the log shows that what an agent said before a stop was no failure.

    It does if the next result, before that stop, is the expected one.  A recurring monitor logs its result only when it
    changes: so it also does in a whole log that has a good result before the complaint, and next that of the stop.
    """
    results = _index_results(store).between([complaint.node], complaint.ts - OPERATION_S, complaint.ts + OPERATION_S)
    own = [row for row in results if row.resource == strip_instance(complaint.rsc)]
    before = [row for row in own if row.id < complaint.id]
    after = next((row for row in own if row.id > complaint.id), None)
    if after is None or not _is_good(after):
        return False
    if after.task != "stop":
        return bool(after.id < complaint.sent)
    return bool(before) and _is_good(before[-1]) and not is_excerpt(store)


def guess_task(text: str) -> str:
    """Guess from an agent's message which operation failed.

    >>> [guess_task(text) for text in ("Couldn't unmount /srv", "nfsd is not running", "no such device: eth9")]
    ['stop', 'monitor', 'start']
    """
    found = [(match.start(), task) for task, words in TASK_PATTERNS.items() if (match := words.search(text))]
    return min(found)[1] if found else DEFAULT_TASK


@once
def _index_errors(store: Store) -> TimeIndex:
    return TimeIndex(e for e in store.events("agent.complained") if e.level != "warning")


def find_task(store: Store, row: Row) -> str:
    """Return the operation that a complaint, or the agent's line just before it, speaks of; "" if none."""
    near = _index_errors(store).around(row.node, row.ts, before=ROUNDING_S)
    texts = (
        row.text,
        *(e.text for e in reversed(near) if e.id < row.id and get_first_field(e, "rsc", "agent") == row.rsc),
    )
    return next((guess_task(text) for text in texts if any(words.search(text) for words in TASK_PATTERNS.values())), "")


def is_from_success(store: Store, said: Event) -> bool:
    """Return whether an agent wrote the line in an operation that succeeded.

    The next result of its resource counts; the output of an operation may also stand just behind its result.  The stop
    with which the cluster recovers from a failure excuses nothing that came before it.
    """
    if said.kind not in AGENT_KINDS or said.node is None:
        return False
    rsc, task = _find_operation(store, said)
    near = _index_results(store).around(said.node, said.ts, before=ROUNDING_S, after=OPERATION_S)
    results = [result for result in near if rsc and result.resource == rsc]
    later = [result for result in results if (unknown_first(result.ts), result.id) > (unknown_first(said.ts), said.id)]
    if task:
        own = [result for result in results[: len(results) - len(later) + 1] if result.task == task]
        return all(map(_is_good, own)) if own else task == "stop" and is_reported_stopped(store, said)
    if not later or not _is_good(later[0]):
        return False
    done = later[0].task
    return done in ("start", "promote", "probe") or done == guess_task(said.text)


@once
def _index_results(store: Store) -> TimeIndex:
    """Index the results of operations; an unmounted file system counts as that of its stop."""
    unmounts = (
        make_row(id=event.id, ts=event.ts, node=event.node, resource=_get_resource(event), task="stop", result="ok")
        for event in store.events("agent.unmounted")
    )
    results = (row._replace(node=row.observer) for row in select_operations(store, RESULTS, is_placed=False))
    return TimeIndex((*results, *unmounts))


def _is_good(result: ResourceOperation) -> bool:
    """Return whether an operation succeeded; a probe is to find that a resource does not run."""
    is_absent = result.task == "probe" and result.result in ("not running", "not installed")
    return result.result in ("ok", "promoted") or is_absent


def _find_operation(store: Store, event: Event) -> tuple[str, str]:
    """Return the resource and the operation that an agent's line belongs to, as far as it names them."""
    if event.kind == "process.said" and (row := _index_output(store).get(event.id)):
        return row.resource, row.task
    task = "stop" if event.kind == "agent.signalled" else get_first_field(event, "task", "action")
    return _get_resource(event), task or _find_repeating_task(store, event)


def _find_repeating_task(store: Store, event: Event) -> str:
    """Return the operation in whose output the executor repeats a line of an agent."""
    text = event.fields.get("text") or event.text
    near = _index_said(store).around(event.node or "", event.ts, after=ROUNDING_S)
    rows = (_index_output(store).get(one.id) for one in near if text in one.text)
    return next((row.task for row in rows if row and row.resource == _get_resource(event)), "")


@once
def _index_said(store: Store) -> TimeIndex:
    return TimeIndex(store.events("process.said"))


def is_reported_stopped(store: Store, said: Event) -> bool:
    """Return whether, in an excerpt without the result, the next line of an agent says that the service stopped."""
    near = read_lines(store, said.node, said.ts, said.ts + ROUNDING_S) if said.ts and is_excerpt(store) else []
    return bool(near) and near[-1].level == "info" and HAS_STOPPED.search(near[-1].message) is not None


@once
def _index_output(store: Store) -> dict[int, ResourceOperation]:
    return {row.event: row for row in select_operations(store, "stage = 'output'", is_placed=False)}


def _get_resource(event: Event) -> str:
    return strip_instance(get_first_field(event, "rsc") or event.daemon.partition("(")[2].removesuffix(")"))


@lru_cache(4096)
def is_noise(text: str) -> bool:
    """Return whether a line of output says nothing about its operation."""
    return re.search(NOISE, text, re.IGNORECASE) is not None


def find_first_error(lines: Iterable[str]) -> str | None:
    """Return the first specific error in the output of one operation.

    >>> find_first_error(["cat: a.pid: No such file or directory", "line 9: ip: command not found", "invalid address"])
    'line 9: ip: command not found'
    """
    specific = (line for line in lines if re.search(SPECIFIC_WORDS, line, re.IGNORECASE))
    return next((line for line in specific if not re.search(HARMLESS_WORDS, line, re.IGNORECASE)), None)
